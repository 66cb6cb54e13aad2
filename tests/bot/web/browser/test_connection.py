"""Nothing is lost or doubled when the connection, the page or the server goes away."""

import asyncio

import pytest
from playwright.async_api import Route, expect

from bot.core import long_work
from bot.core.messages import Button, Reply, StreamedReply
from bot.core.richtext import plain
from lms_cluster.api.writes import Writes
from lms_cluster.errors import lms_error
from tests.bot.course_folder.syncing import zipped
from tests.bot.web.browser.tabs import Tab
from tests.bot.web.documents import Course
from tests.bot.web.room import announce

pytestmark = pytest.mark.asyncio(loop_scope="module")

FIRST_IN_VIEW = """() => {
    const top = document.getElementById("history").getBoundingClientRect().top;
    const messages = [...document.querySelectorAll(".message")];
    const first = messages.find((each) => each.getBoundingClientRect().top >= top);
    return [first.dataset.id, Math.round(first.getBoundingClientRect().top)];
}"""
WITHOUT_FIELDS = """() => {
    const post = fetch;
    window.fetch = (path, init) => post(path, { ...init, body: init?.body?.replace(',"blocks":true', "") });
}"""
"""The page then gets a quiz question by question, as it does during an upgrade."""
BUTTON_TAKES_CLICKS_AT_FIRST = """() => { window.takesClicks = new Promise((resolve) => {
    new MutationObserver(() => {
        const last = [...document.querySelectorAll(".message")].findLast((m) => m.innerText.includes("Two?"));
        const button = last?.querySelector(".buttons button");
        if (button) resolve(getComputedStyle(button).pointerEvents !== "none");
    }).observe(document.body, {childList: true, subtree: true});
}) }"""
TRANSLATE = """(message) => {
    const walker = document.createTreeWalker(message, NodeFilter.SHOW_TEXT), texts = [];
    while (walker.nextNode()) texts.push(walker.currentNode);
    const font = (textContent) => Object.assign(document.createElement("font"), {textContent});
    for (const text of texts) text.replaceWith(font(text.data));
}"""
COPIED = "(text) => (getSelection().selectAllChildren(text), getSelection().toString())"


async def lose_one_response(tab: Tab, path: str) -> None:
    async def lose(route: Route) -> None:
        await route.fetch()
        await route.abort()

    await tab.intercept(path, lose)


async def test_a_dropped_connection_a_reload_and_a_restart_lose_and_double_nothing(site, monkeypatch) -> None:
    grace, ada = await site.other("grace"), await site.open("ada")
    page, banner = ada.page, ada.page.get_by_text("No connection. Trying again")
    ada.failures_allowed = "ERR_"
    await page.context.set_offline(True)
    await expect(banner).to_be_visible()
    await ada.send("/whoami")
    await ada.attach("notes.txt", b"Why?")
    await ada.send("/ask instructor Is this right?")
    await ada.box.fill("  Half a\nthought ")
    await expect(ada.own("/whoami")).to_contain_text("Waiting for the connection")
    await announce(grace, "No lecture today.")

    await lose_one_response(ada, "api/messages")
    await lose_one_response(ada, "api/uploads?*")
    await page.context.set_offline(False)
    await expect(banner).to_have_count(0)
    await ada.shows("No lecture today.")
    await expect(page.locator(".unsent")).to_have_count(0)
    await expect(ada.own("notes.txt")).to_have_count(1)
    await expect(ada.own("/whoami")).to_have_count(1)
    await expect(ada.replies().filter(has=page.get_by_text("Download my data"))).to_have_count(1)
    await expect(ada.box).to_have_value("  Half a\nthought ")

    is_cut = True
    await ada.route("api/messages", lambda route: route.abort() if is_cut else route.fallback())
    await ada.send("/materials")
    await expect(ada.own("/materials")).to_contain_text("Waiting for the connection")
    await ada.box.fill("Still writing")
    await ada.attach("kept.txt", b"kept")
    await expect(page.locator(".attachments small")).to_have_text("4 B")
    await page.reload()
    await expect(ada.box).to_have_value("Still writing")
    await expect(page.locator(".attachments")).to_contain_text("kept.txt")
    await expect(page.get_by_text("Please reload")).to_have_count(0)
    await site.stop()
    monkeypatch.setattr("bot.adapters.web.static.page_version", lambda: "newer")
    is_cut = False
    await expect(banner).to_be_visible()
    await site.start()
    await ada.shows("No materials")
    await expect(page.get_by_text("Please reload")).to_be_visible()
    await ada.screenshot("upgraded")
    await announce(grace, "The room has changed.")
    await ada.shows("The room has changed.")
    for once in (ada.own("/materials"), ada.replies("No materials"), ada.replies("No lecture today.")):
        await expect(once).to_have_count(1)
    await expect(ada.box).to_have_value("Still writing")


@pytest.mark.long
async def test_the_reader_keeps_their_place_while_older_and_new_messages_arrive(site) -> None:
    grace, ada = await site.other("grace"), await site.open("ada")
    page, log = ada.page, ada.page.get_by_role("log")
    same = await site.other("edsger")
    same.cookies = {cookie["name"]: cookie["value"] for cookie in await page.context.cookies()}
    await page.goto("about:blank")
    await same.load()
    for _ in range(40):
        await same.say("/whoami")
    await page.goto(f"{ada.url}#chat")
    messages = page.locator(".message")
    await expect(messages).to_have_count(50)
    await expect(messages.last).to_be_in_viewport()

    held = await ada.hold("api/messages?before=*")
    # A key would scroll with an animation. The page ignores scrolling in a frame in which its layout changes.
    while held.empty():
        await ada.history.evaluate(
            "(list) => { list.scrollTop = 0; return new Promise(requestAnimationFrame) }"
        )
    place = await page.evaluate(FIRST_IN_VIEW)
    await (await held.get()).continue_()
    await expect(ada.own("/whoami")).to_have_count(40)
    await expect(log).to_be_empty()
    top = (await page.locator(f"[data-id='{place[0]}']").bounding_box())["y"]
    assert top == pytest.approx(place[1], abs=2)

    place = await page.evaluate(FIRST_IN_VIEW)
    ada.failures_allowed = "ERR_"
    await site.stop()
    await site.start()
    await announce(grace, "The room has changed.")
    await expect(page).to_have_title("(1) Distributed systems")
    await expect(log.get_by_text("The room has changed.")).to_have_count(1)
    assert await page.evaluate(FIRST_IN_VIEW) == place
    await ada.button("New messages: 1").click()
    await expect(ada.replies("The room has changed.")).to_be_in_viewport(ratio=1)
    await expect(page).to_have_title("Distributed systems")

    await page.set_viewport_size({"width": 400, "height": 330})
    await expect(ada.replies("The room has changed.")).to_be_in_viewport()
    await ada.send("/help")
    long = ada.replies().last
    await expect(long).not_to_contain_text("The room has changed.")
    await expect(long.locator("strong").first).to_be_in_viewport()
    await ada.button("Go to the end").click()
    await expect(long.get_by_role("button").last).to_be_in_viewport()


@pytest.mark.long
async def test_a_reply_is_shown_while_it_is_written_and_counted_while_the_tab_is_hidden(site) -> None:
    ada = await site.open("ada", fragment="#chat")
    page, adapter, pieces = ada.page, site.served.adapter, asyncio.Queue[str]()
    (chat,) = (chat for chat in adapter.store.chats() if adapter.store.username(chat) == "ada")
    whole = "It begins here." + "\nIt goes on." * 60

    async def written():
        while piece := await pieces.get():
            yield plain(piece)

    streaming = asyncio.create_task(adapter.stream(chat, StreamedReply(written(), Reply(plain(whole)))))
    pieces.put_nowait("It begins here.")
    await expect(page.locator("[data-id=writing]")).to_have_text("It begins here.")
    await expect(page.get_by_role("log")).not_to_contain_text("It begins")
    pieces.put_nowait("")
    await streaming
    reply = await ada.shows("It goes on.")
    await expect(ada.history.get_by_text("It begins here.")).to_have_count(1)
    await expect(page.get_by_role("log").get_by_text("It begins here.")).to_have_count(1)
    await expect(ada.button("Go to the end")).to_be_visible()
    assert 0 <= (await reply.bounding_box())["y"] - (await ada.history.bounding_box())["y"] < 30

    await ada.button("Go to the end").click()
    set_hidden = """(value) => {
        Object.defineProperty(document, "hidden", {value, configurable: true});
        document.dispatchEvent(new Event("visibilitychange"));
    }"""
    await page.evaluate(set_hidden, True)
    for text in ("One.", "Two."):
        await adapter.send(chat, Reply(plain(text)))
    await expect(page).to_have_title("(2) Distributed systems")
    await page.evaluate(set_hidden, False)
    await expect(page).to_have_title("Distributed systems")


async def test_files_are_dropped_pasted_cancelled_and_refused(site, monkeypatch) -> None:
    ada = await site.open()
    page, attached, alert = ada.page, ada.page.locator(".attachments .file"), ada.page.locator(".problem")

    async def give(event: str, name: str, size: int, count: int = 1) -> None:
        await ada.box.evaluate(
            """(box, [type, name, size, count]) => {
                const data = new DataTransfer();
                while (count--) data.items.add(new File([new Uint8Array(size)], name));
                const init = {bubbles: true, cancelable: true, dataTransfer: data, clipboardData: data};
                box.dispatchEvent(new (type === "drop" ? DragEvent : ClipboardEvent)(type, init));
            }""",
            [event, name, size, count],
        )

    await ada.shows("Welcome")
    await give("drop", "early.txt", 1)
    await expect(alert).to_have_text("Sign in before you send a file.")
    await ada.sign_in("ada")
    await give("drop", "film.mp4", 101 * 2**20)
    await expect(alert).to_have_text("film.mp4 is too large: the limit is 100 MB.")
    await give("drop", "many.txt", 1, count=51)
    await expect(alert).to_have_text("A message can have at most 50 files.")
    await expect(attached).to_have_count(0)

    async with page.expect_response("**/api/uploads?name=image.png&photo=1"):
        await give("paste", "image.png", 10)
    await ada.button("Remove image.png").click()
    await expect(ada.box).to_be_focused()

    await ada.limit_uploads(200_000)
    await give("drop", "slow.bin", 15 * 2**20)
    await ada.send("With this file.")
    await expect(ada.own().get_by_role("progressbar")).not_to_have_js_property("value", 0)
    await ada.screenshot("uploading")
    await ada.button("Cancel").click()
    await expect(ada.box).to_have_value("With this file.")
    await ada.button("Remove slow.bin").click()

    # However often the page uploads the file, the server no longer has it when the message arrives.
    monkeypatch.setattr(site.served.adapter.store.files, "find", lambda key, username: None)
    await give("drop", "gone.txt", 10)
    ada.failures_allowed = "410"
    await ada.button("Send").click()
    await expect(alert).to_contain_text("Not sent: I no longer have a file")
    await expect(ada.box).to_have_value("With this file.")

    # What the user has begun to write meanwhile is not replaced.
    held = await ada.hold("api/messages")
    await ada.button("Send").click()
    await ada.box.fill("Next.")
    await (await held.get()).continue_()
    await expect(ada.own("With this file.")).to_contain_text("Not sent: I no longer have a file")
    await ada.check_screen("refused")
    await ada.button("Edit").click()
    await expect(ada.box).to_have_value("With this file.\nNext.")


@pytest.mark.long
async def test_work_is_not_handed_in_without_a_file_that_is_unsent_or_refused(site) -> None:
    assignment, ada = await Course(site.client).assign(), await site.open("ada")
    ada.failures_allowed = "413"
    problem = ada.page.locator(".problem")
    await ada.say(f"/submit {assignment} The first part.", "attempt 1?")
    held = await ada.hold("api/uploads?*")
    await ada.attach("second.txt", b"The second part.")
    await ada.button("Hand in").click()
    await (await held.get()).fulfill(status=413, json={"error": "Too large."})
    await expect(problem).to_contain_text("Not sent: second.txt")
    await expect(ada.button("Hand in")).to_have_attribute("aria-disabled", "false")
    await expect(ada.replies("Receipt")).to_have_count(0)

    await announce(await site.other("grace"), "No lecture today.")
    await ada.shows("No lecture today.")
    await ada.box.fill("/grades")  # this is not for the work
    await ada.button("Hand in").click()  # Playwright dismisses the question
    await expect(problem).to_contain_text("Send your message first")
    ada.page.once("dialog", lambda question: question.accept())
    await ada.press("Hand in", "Receipt")
    await expect(ada.replies().last).to_contain_text("Receipt")
    await expect(ada.button("Hand in")).to_have_count(0)


@pytest.mark.long
async def test_a_double_click_or_a_repeated_text_answers_only_one_question(site) -> None:
    grace, ada = await site.other("grace"), await site.open("ada")
    quiz = "".join(f"{question}\n* yes\n- no\n\n" for question in ("One $x^2$?", "Two?", "Three?"))
    await grace.say("/newquiz Sums +7d", files=[await grace.upload("q.txt", quiz.encode())])
    await grace.press("Confirm")
    await ada.page.evaluate(WITHOUT_FIELDS)
    first = await ada.say("/quiz Sums", "Question 1")
    await expect(ada.box).to_have_attribute("autocapitalize", "none")
    await expect(first.locator(".copied")).to_be_attached()
    assert "One $x^2$?" in " ".join((await first.locator(".spans").evaluate(COPIED)).split())

    await ada.page.evaluate(BUTTON_TAKES_CLICKS_AT_FIRST)
    await ada.press("a", "Two?")
    assert not await ada.page.evaluate("takesClicks")

    held = await ada.hold("api/messages")
    await ada.send("b")
    await ada.send("b")
    await (await held.get()).continue_()
    await ada.shows("I have not used “b”")
    await ada.press("a", "2 / 3")


@pytest.mark.long
async def test_a_card_shows_its_points_in_a_translated_page_and_after_an_arabic_name(site) -> None:
    grace, adapter = await site.open("grace"), site.served.adapter
    (chat,) = (chat for chat in adapter.store.chats() if adapter.store.username(chat) == "grace")

    def card(points: int) -> Reply:
        return Reply(plain(f"ليلى: {points} / 20\nOne is left."), ((Button(f"Save {points}", "help"),),))

    (message,) = await adapter.send(chat, card(20))
    shown = await grace.shows("One is left.")
    await shown.evaluate(TRANSLATE)
    await adapter.edit(chat, message, card(7))
    await expect(grace.button("Save 7")).to_be_visible()
    await expect(shown.locator(".spans")).to_contain_text("\u200e: 7 / 20")
    await expect(shown.locator(".spans")).to_have_attribute("dir", "ltr")


@pytest.mark.long
async def test_long_work_shows_its_wait_also_after_a_reload_and_then_finishes(site, monkeypatch) -> None:
    grace, post = await site.open("grace", viewport={"width": 390, "height": 844}), Writes.post

    async def only_preview(writes: Writes, request, *more: object) -> object:
        if not (request.preview or request.preview_effects):
            raise lms_error("OUTCOME_UNKNOWN")
        return await post(writes, request, *more)

    monkeypatch.setattr(long_work, "QUIET_SECONDS", 0.0)
    await grace.attach("course.zip", zipped({"a.md": "# Input\nRead.", "b.md": "# Loops\nRepeat."}))
    await grace.say("/sync", "Make 2 changes?")
    monkeypatch.setattr(Writes, "post", only_preview)
    await grace.send("yes")
    waiting = grace.page.locator("[data-id=writing]").get_by_text("The course servers are slow")
    await expect(waiting).to_be_visible()
    await grace.page.reload()
    await expect(waiting).to_be_visible()
    await grace.check_screen("slow-servers")
    monkeypatch.setattr(Writes, "post", post)
    await expect(grace.replies("Made 2 changes")).to_have_count(1)
    await expect(waiting).to_be_hidden()
