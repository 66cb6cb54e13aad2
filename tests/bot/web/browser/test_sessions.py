"""Signing in and out, links, and the keyboard."""

import asyncio
import re
import time

import pytest
from playwright.async_api import Route, expect

from bot.client import LmsClient, LmsError
from bot.state.erased_people import ErasedPeople
from tests.bot.web.browser.devices import (
    FIRST_LOAD_BYTES_MAX,
    kept_by,
    next_tab,
    stored_files,
    until_stored_files,
)
from tests.bot.web.browser.tabs import PHONE, SECONDS_MAX, Tab
from tests.bot.web.client import text_of
from tests.bot.web.room import handed_in, set_assignment
from tests.world import PEOPLE

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def refuse_sign_out(tab: Tab) -> None:
    tab.page.once("dialog", lambda question: question.dismiss())
    async with tab.page.expect_event("dialog") as asked:
        await tab.from_account("Sign out")
    assert "not sent" in (await asked.value).message


async def test_what_is_typed_around_a_sign_in_goes_to_its_place_and_a_sign_out_leaves_nothing(site) -> None:
    ada = await site.open()
    page, password = ada.page, PEOPLE["ada"].password
    ada.failures_allowed = "ERR_|409"
    await ada.shows("Welcome")
    await expect(page.locator(".working")).to_have_count(0)
    held = await ada.hold("api/messages", times=2)
    await ada.box.focus()
    await page.keyboard.type(f"/login ada\n{password[:9]}")
    await (await held.get()).continue_()
    await expect(ada.password).to_be_focused()
    await page.keyboard.type(f"{password[9:]}\n/whoami\nA private thought")
    assert "horse" not in await kept_by(ada)
    await (await held.get()).continue_()
    await ada.shows("Download my data")
    await expect(ada.box).to_have_value("A private thought")
    assert "horse" not in await kept_by(ada)

    await refuse_sign_out(ada)
    await expect(ada.box).to_have_value("A private thought")
    await ada.attach("private.txt", b"private")
    await ada.say("A private thought", "Hand in, or get help?")
    await ada.own().get_by_role("button", name="Open private.txt").click()
    await expect(ada.panel).to_be_visible()
    await ada.box.fill("/password old horse")
    await page.wait_for_function("() => localStorage.length + sessionStorage.length === 0")

    # Another tab has a message that it cannot send, and a draft.
    other = Tab(await page.context.new_page(), ada.url)
    await other.page.goto(ada.url)
    await other.route("api/messages", lambda route: route.abort())
    await other.send("/ask instructor A private question")
    await other.box.fill("Another private thought")
    await other.page.wait_for_function("() => JSON.stringify({...localStorage}).includes('encrypted')")
    assert "private" not in await other.page.evaluate("JSON.stringify({...sessionStorage, ...localStorage})")

    await refuse_sign_out(ada)
    page.once("dialog", lambda question: question.accept())
    await ada.from_account("Sign out")
    for tab in (ada, other):
        await expect(tab.page.locator(".titles")).to_contain_text("Not signed in")
        await expect(tab.panel).to_have_count(0)
        assert re.findall(r"private|horse|Download my data|Signed in as", await kept_by(tab)) == []
        assert await tab.page.evaluate("sessionStorage.length") == 0
        for key in ("Control+z", "Control+z", "Control+Shift+z"):
            await tab.box.press(key)
            assert await tab.box.input_value() == ""


async def test_the_next_tab_completes_a_sign_out_that_had_no_connection(site) -> None:
    """Without a password, a sign-out would ask first."""
    root = site.client.as_user((await site.client.login("root", PEOPLE["root"].password)).token)
    code = (await root.reset_password("reset-of-ada", "ada")).item.code
    ada = await site.open(**PHONE)
    await ada.shows("Welcome")
    await ada.say(f"/start {code}", "no password yet")
    ada.failures_allowed, context = "ERR_", ada.page.context
    await ada.say("/whoami", "Download my data")
    await expect(ada.page.locator(".working")).to_have_count(0)
    await site.stop()  # with `set_offline`, a tab could still send while it closes
    await ada.send("A message that waits")
    await refuse_sign_out(ada)
    ada.page.once("dialog", lambda question: question.accept())
    await ada.from_account("Sign out")
    await expect(ada.page.get_by_role("heading")).to_have_text(["Signing out…"])
    await ada.screenshot("signing-out")
    await ada.page.close()
    await site.start()

    tab = Tab(await context.new_page(), ada.url)
    held = await tab.hold("api/messages")
    await tab.page.goto(ada.url)
    await expect(tab.page.get_by_role("heading")).to_have_text(["Signing out…"])
    assert "Download my data" not in await tab.page.content()
    await (await held.get()).continue_()
    await expect(tab.page.locator(".titles")).to_contain_text("Not signed in")
    assert await tab.page.evaluate("localStorage.length") == 0


async def test_closing_a_tab_with_a_waiting_message_or_a_full_storage_asks_first(site) -> None:
    ada = await site.open("ada")
    await ada.page.evaluate("() => { Storage.prototype.setItem = () => { throw new Error() } }")
    await ada.box.fill("My answer")
    assert not await ada.page.evaluate("dispatchEvent(new Event('beforeunload', {cancelable: true}))")

    held = await ada.hold("api/messages")
    await ada.send("My answer")
    await held.get()
    async with ada.page.expect_event("dialog") as question:
        await ada.page.close(run_before_unload=True)
    await (await question.value).dismiss()
    await expect(ada.own("My answer")).to_be_visible()


@pytest.mark.parametrize(("command", "button"), [("/disable grace", "Confirm"), ("/erase ada", "Erase")])
async def test_the_panel_and_the_screen_readers_log_go_with_the_history(
    site, tmp_path, monkeypatch, command, button
) -> None:
    monkeypatch.setattr("bot.state.erased_people.CHECK_SECONDS_MAX", None)
    grace, root = await site.open("grace"), await site.other("root")
    grace.failures_allowed = "401"
    await grace.say("/whoami", "Download my data")
    await grace.attach("private.txt", b"private words")
    await grace.send("")
    await grace.own().get_by_role("button", name="Open private.txt").click()
    await expect(grace.panel).to_contain_text("private words")
    await expect(grace.page.get_by_role("log")).to_contain_text("Signed in as grace")
    await root.say(command)
    await root.press(button)
    await ErasedPeople(site.client, site.served.adapter.store, tmp_path / "history").check_briefly()
    await expect(grace.panel).to_have_count(0)
    await expect(grace.page.get_by_role("log")).not_to_contain_text("Signed in as grace")


async def test_unsent_text_waits_for_its_author_when_a_session_ends_without_a_sign_out(site) -> None:
    tab, root = await site.open("ada"), await site.other("root")
    tab.failures_allowed = "401|409"
    titles = tab.page.locator(".titles")
    await expect(tab.page.locator(".working")).to_have_count(0)
    await tab.box.fill("A long answer")
    await tab.page.context.clear_cookies()
    await tab.box.press("Enter")
    await expect(titles).to_contain_text("Not signed in")
    await tab.page.reload()  # as a sign-in with a provider does
    await tab.shows("Welcome")
    await expect(tab.box).to_have_value("")
    await tab.sign_in("ada")
    await expect(tab.box).to_have_value("A long answer")

    await root.say("/disable ada")
    await root.press("Confirm")
    await tab.shows_sign_in()
    await expect(tab.box).to_have_value("")
    await tab.sign_in("linus")
    assert "long answer" not in await kept_by(tab)


async def test_a_password_that_another_tab_asks_for_does_not_take_the_draft(site) -> None:
    ada = await site.open("ada")
    await expect(ada.page.locator(".working")).to_have_count(0)
    await ada.box.fill("A long answer")
    await ada.page.evaluate("dispatchEvent(new Event('blur'))")  # Playwright gives every tab the focus
    other = Tab(await ada.page.context.new_page(), ada.url)
    await other.page.goto(ada.url)
    await other.send("/password")
    await expect(ada.page.get_by_label("Current password")).to_have_value("")
    await other.page.locator(".composer").get_by_role("button", name="Cancel").click()
    await expect(ada.box).to_have_value("A long answer")


async def test_a_personal_link_needs_a_tap_and_an_invitation_does_not(site) -> None:
    root = await site.other("root")
    await root.say("/adduser barbara student Barbara Liskov")
    code = re.search(r"#start=([\w-]+)", text_of(await root.press("A sign-in link")))[1]
    invitation = re.search(r"#start=(join-\w+)", text_of(await root.say("/invite")))[1]

    tab = await site.open(fragment=f"#start={invitation}")
    await expect(tab.page.get_by_label("Full name")).to_have_attribute("autocomplete", "name")
    await tab.screenshot("join")
    assert tab.page.url == tab.url
    await tab.say("/cancel", "Cancel")
    await tab.sign_in("ada")
    await tab.box.fill("Only for Ada")
    await tab.page.goto(f"{tab.url}#start={code}")
    await expect(tab.page.locator(".link-card")).to_contain_text("You are signed in as ada.")
    assert code not in await kept_by(tab)
    await tab.press("Sign in with this link", "Welcome, Barbara Liskov")
    assert re.findall(f"{code}|Only for Ada", await kept_by(tab)) == []

    await tab.press("Choose a password", "What is your new password?")
    await expect(tab.password).to_have_attribute("autocomplete", "new-password")
    await tab.password.fill("half a pass")
    await tab.page.locator(".composer").get_by_role("button", name="Cancel").click()
    await expect(tab.box).to_be_focused()
    await expect(tab.box).to_have_value("")


async def test_the_tab_that_has_created_the_course_needs_no_tap_for_its_link(site) -> None:
    root = await site.other("root")
    await root.say("/adduser frances instructor Frances Allen")
    code = re.search(r"#start=([\w-]+)", text_of(await root.press("A sign-in link")))[1]
    tab = await site.open()
    await tab.shows("Welcome")
    leave_setup_page = """code => {
        sessionStorage.setItem("homeroom-founder", code);
        history.replaceState(null, "", `#start=${code}`);
    }"""
    await tab.page.evaluate(leave_setup_page, code)
    await tab.page.reload()
    await tab.shows("Welcome, Frances Allen")
    await expect(tab.page.get_by_label("New password", exact=True)).to_be_focused()
    assert code not in await kept_by(tab)


async def test_a_browser_that_refuses_the_cookie_is_told_so(site) -> None:
    tab = await site.open()
    await tab.shows("Welcome")
    tab.failures_allowed = "401"

    async def without_cookie(route: Route) -> None:
        await tab.page.context.clear_cookies()
        response = await route.fetch(headers={"Origin": tab.url.removesuffix("/class/")})
        await tab.page.context.clear_cookies()
        await route.fulfill(status=response.status, json=await response.json())

    await tab.route("api/**", without_cookie)
    await tab.page.reload()
    await expect(tab.page.get_by_role("status")).to_contain_text("allow its cookie")
    await expect(tab.box).to_have_count(0)


async def test_the_keyboard_alone_completes_sends_presses_and_changes_the_language(site) -> None:
    ada = await site.open()
    page, keyboard, focused = ada.page, ada.page.keyboard, ada.page.locator(":focus")
    await ada.shows("Welcome")
    sizes = await page.evaluate("performance.getEntries().map((entry) => entry.transferSize ?? 0)")
    assert 0 < sum(sizes) < FIRST_LOAD_BYTES_MAX

    async def go_back_to(label: str) -> None:
        for _ in range(20):
            await keyboard.press("Shift+Tab")
            if (await focused.inner_text()).strip() == label:
                return
        raise AssertionError(f"Shift-Tab does not reach {label}")

    await ada.box.focus()
    await go_back_to("Ada")
    await keyboard.press("Enter")
    await ada.shows("Welcome, Ada")
    await expect(ada.box).to_be_focused()

    await ada.box.fill("/ask instructor  <b>x</b>")
    await keyboard.press("Shift+Enter")
    await keyboard.type("  y?")
    await ada.box.dispatch_event("keydown", {"key": "Enter", "isComposing": True})
    async with page.expect_request("**/api/messages") as sent:
        await keyboard.type(" \n")
    assert (await sent.value).post_data_json["text"] == "/ask instructor  <b>x</b>\n  y? "
    await ada.shows("Asked the instructors")
    await expect(ada.own("<b>x</b>")).to_have_count(1)

    await keyboard.type("/sett")
    await expect(page.get_by_role("option")).to_have_count(1)
    await keyboard.press("Escape")
    await expect(page.get_by_role("option")).to_have_count(0)
    await keyboard.type("i")
    await expect(page.get_by_role("option")).to_have_count(1)
    await keyboard.press("ArrowDown")
    await expect(ada.box).to_have_attribute("aria-activedescendant", "completion-0")
    await keyboard.press("Enter")
    await expect(ada.box).to_have_value("/settings ")
    await keyboard.press("Enter")
    await ada.shows("Settings of this chat")

    held = await ada.hold("api/messages")
    await go_back_to("Switch to Deutsch")
    await keyboard.press("Enter")
    await expect(focused).to_have_attribute("aria-disabled", "true")
    await (await held.get()).continue_()
    await expect(page.locator("html")).to_have_attribute("lang", "de")
    await expect(ada.box).to_have_attribute("placeholder", "Nachricht")
    await expect(page.get_by_role("heading", name="Heute")).to_have_count(1)
    await expect(focused).to_have_count(1)
    await keyboard.type("/whoami\n")
    await expect(page.get_by_role("log")).to_contain_text("Angemeldet als ada")


async def test_the_next_tab_continues_what_a_closed_one_had_not_sent(site) -> None:
    await set_assignment(await site.other("grace"))
    ada = await site.open("ada")
    ada.failures_allowed = "ERR_"
    await ada.say("/submit Essay One.", "Hand in Essay")
    await site.stop()
    await ada.attach("proof.txt", b"By induction.")
    await ada.send("The second part.")
    await ada.box.fill("The third part.")
    await until_stored_files(ada, 1)
    await ada.page.close()
    await site.start()

    tab = await next_tab(ada)
    await tab.shows("proof.txt")
    await expect(tab.box).to_have_value("The third part.")
    await tab.box.press("Enter")
    await tab.shows("The third part.")
    await tab.press("Hand in", "Handed in Essay")
    await until_stored_files(tab, 0)
    assert await handed_in(site.client) == [
        ("One.\n\nThe second part.\n\nThe third part.", [b"By induction."])
    ]


async def test_old_messages_of_closed_tabs_wait_for_the_user_and_a_sign_out_deletes_them(site) -> None:
    first = await site.open("ada", **PHONE)
    first.failures_allowed = "ERR_"
    await first.box.fill("A private thought")
    second, idle = await next_tab(first), await next_tab(first)
    await expect(second.box).to_have_value("")
    await site.stop()
    await second.attach("private.txt", b"private")
    await second.send("/ask instructor A private question")
    await second.box.fill("Another private thought")
    await until_stored_files(second, 1)
    for each in (first, second):
        await each.page.close()
    await site.start()

    await idle.page.context.clock.set_system_time(time.time() + 3600)
    tab = await next_tab(idle)
    await expect(tab.own("Its tab was closed.")).to_have_count(2)
    await expect(tab.box).to_have_value(re.compile(r"^\w+ private thought$"))
    await tab.screenshot("closed-tabs")
    await tab.page.close()
    idle.page.once("dialog", lambda question: question.accept())
    await idle.from_account("Sign out")
    await expect(idle.page.locator(".titles")).to_contain_text("Not signed in")
    await until_stored_files(idle, 0)
    assert await idle.page.evaluate("localStorage.length + sessionStorage.length") == 0


async def test_the_text_of_an_ended_session_outlives_its_tabs_and_returns_only_to_its_author(site) -> None:
    ada = await site.open("ada")
    ada.failures_allowed = "401|409"
    await ada.box.fill("A long answer")
    await ada.attach("private.txt", b"private words")
    await until_stored_files(ada, 1)
    key = await ada.page.evaluate("fetch('api/chat').then(async (got) => (await got.json()).storageKey)")
    ((_chat, session),) = site.served.adapter.store.sessions()
    await site.client.as_user(session.token).logout()
    await expect(ada.page.locator(".titles")).to_contain_text("Not signed in")
    assert not re.findall("long answer|private", await kept_by(ada))
    await ada.page.close()
    await ada.page.context.clear_cookies()
    visitor = await next_tab(ada)
    await visitor.shows("Welcome")
    assert not re.findall(f"long answer|private|{re.escape(key)}", await kept_by(visitor))
    assert ["private" in each for each in await stored_files(visitor)] == [False]
    await visitor.page.close()
    tab = await next_tab(ada)
    await tab.sign_in("linus")
    await tab.say("/whoami", "Download my data")
    assert not re.findall("long answer|private", await kept_by(tab))
    await tab.page.context.clear_cookies()
    await tab.page.reload()
    await tab.sign_in("ada")
    await expect(tab.box).to_have_value("A long answer")
    await expect(tab.page.locator(".attachments")).to_contain_text("private.txt")


@pytest.mark.parametrize("then", ["press", "next tab"])
async def test_a_hand_in_goes_on_after_its_process_has_lost_its_disk(site, then) -> None:
    await set_assignment(await site.other("grace"))
    ada = await site.open("ada", **PHONE | {"viewport": {"width": 390, "height": 800}})
    ada.failures_allowed = "ERR_|503"
    await ada.say("/submit Essay One.", "Hand in Essay")
    await ada.attach("proof.txt", b"By induction.")
    await ada.say("The second part.", "proof.txt")
    await expect(ada.page.locator(".working")).to_have_count(0)
    await site.stop()
    await (ada.button("Hand in").press("Enter") if then == "press" else ada.page.close())
    site.lose_disk()
    await site.start()
    if then == "next tab":
        ada = await next_tab(ada)
        await ada.shows("The second part.")
        await ada.screenshot("handed-over")
        await ada.press("Hand in", "Handed in Essay")
    await ada.shows("Handed in Essay")
    assert await handed_in(site.client) == [("One.\n\nThe second part.", [b"By induction."])]
    await until_stored_files(ada, 0)
    assert await ada.page.evaluate("localStorage.length") == 0


async def test_a_text_that_is_typed_without_the_accounts_key_is_encrypted_and_outlives_a_reload(site) -> None:
    async def unavailable(_client: LmsClient) -> bytes:
        raise LmsError("UNAVAILABLE", "NO_QUORUM", "no majority")

    with pytest.MonkeyPatch.context() as outage:
        outage.setattr(LmsClient, "storage_key", unavailable)
        ada = await site.open("ada")
        await ada.box.fill("A private thought")
        await ada.page.wait_for_function("() => dispatchEvent(new Event('beforeunload', {cancelable: true}))")
        assert "private" not in await ada.page.evaluate(
            "JSON.stringify({...sessionStorage, ...localStorage})"
        )
    await ada.page.reload()
    await expect(ada.box).to_have_value("A private thought")


async def test_a_message_of_a_closed_tab_is_kept_until_the_server_has_stored_it(site, monkeypatch) -> None:
    await set_assignment(await site.other("grace"))
    ada, arrived = await site.open("ada"), asyncio.Event()
    ada.failures_allowed = "ERR_|503"

    async def hang(_incoming) -> None:
        arrived.set()
        await asyncio.Future()

    monkeypatch.setattr(site.served.adapter, "_handle", hang)
    monkeypatch.setattr("bot.adapters.web.adapter.STOP_SECONDS", 0.1)
    await ada.send("/submit Essay By induction.")
    await ada.box.fill("A second thought. " * 200)
    await asyncio.wait_for(arrived.wait(), SECONDS_MAX)
    await ada.page.wait_for_function("Object.values(localStorage).some((copy) => copy.length > 3600)")
    await ada.page.close()
    tab = await next_tab(ada)
    await expect(tab.box).not_to_be_empty()
    await site.stop()
    await site.start()
    await tab.shows("Hand in Essay")
    await expect(tab.own("By induction.")).to_have_count(1)
