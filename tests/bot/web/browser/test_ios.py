"""Chromium with the habits of iOS: a page ends without `beforeunload` or `pagehide`, and the system closes
its connections to IndexedDB (https://github.com/enketo/enketo/pull/1576)."""

import pytest
from playwright.async_api import expect

from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.coursework import QUESTIONS, field
from tests.bot.web.browser.desk import comment, keys, pile
from tests.bot.web.browser.devices import until_stored_files
from tests.bot.web.browser.tabs import PHONE, SECONDS_MAX, Tab, script_of
from tests.bot.web.room import handed_in, set_assignment
from tests.bot.work_to_grade import points
from tests.lms_cluster.course_files import zipped
from tests.waiting import eventually

pytestmark = [pytest.mark.asyncio(loop_scope="module"), pytest.mark.usefixtures("probe")]

IOS = """{
  for (const type of ["beforeunload", "pagehide"])
    addEventListener(type, (event) => event.stopImmediatePropagation());
  const { open } = IDBFactory.prototype, { put } = IDBObjectStore.prototype;
  window.ios = { connections: [], lostWrites: 0 };
  IDBFactory.prototype.open = function (...given) {
    const request = open.apply(this, given);
    request.addEventListener("success", () => ios.connections.push(request.result));
    return request;
  };
  IDBObjectStore.prototype.put = function (...given) {
    const request = put.apply(this, given);
    if (ios.lostWrites-- > 0)
      request.addEventListener("success", () => (this.transaction.abort(), this.transaction.db.close()));
    return request;
  };
}"""
COPIES = """async () => {
  const { chat, copies, decryptJson } = await import("./static/probe.js");
  const read = copies().map(({ encrypted }) => encrypted && decryptJson(chat.state, encrypted));
  return JSON.stringify(await Promise.all(read));
}"""
HOME_SCREEN = """
  navigator.standalone = true;
  navigator.canShare = () => true;
  navigator.share = async ({ files: [file] }) => {
    if (!window.isRecentTap) throw new DOMException("", "NotAllowedError");
    window.shared = [file.name, await file.text()];
  };"""
WARNING = "Keep this page open"


async def on_ios(site: Site, username: str, **options) -> Tab:
    tab = await site.open(username, **options)
    tab.failures_allowed = "ERR_"
    await tab.page.context.add_init_script(IOS)
    await tab.page.reload()
    await tab.page.wait_for_function("() => ios.connections.length > 0")
    return tab


async def until_kept(tab: Tab, words: str) -> None:
    async def is_kept() -> bool:
        return words in await tab.page.evaluate(COPIES)

    await eventually(is_kept, SECONDS_MAX)


async def end_and_return(tab: Tab) -> None:
    address = tab.page.url
    await tab.page.goto("about:blank")
    await tab.page.context.set_offline(False)
    await tab.page.goto(address)


@pytest.mark.parametrize(
    "fault",
    ["ios.connections.forEach((each) => each.close())", "ios.lostWrites = 1"],
    ids=["idle", "writing"],
)
async def test_text_and_files_outlast_a_closed_database_and_the_page(site: Site, fault: str) -> None:
    await set_assignment(await site.other("grace"))
    ada = await on_ios(site, "ada", **PHONE)
    await ada.say("/submit Essay One.", "Hand in Essay")
    await ada.page.context.set_offline(True)
    await ada.page.evaluate(fault)
    await ada.attach("proof.txt", b"By induction.")
    await ada.send("The second part.")
    await ada.box.fill("The third part.")
    await until_kept(ada, "The third part.")
    await until_stored_files(ada, 1)
    await expect(ada.page.get_by_text(WARNING)).to_have_count(0)
    await end_and_return(ada)
    await ada.shows("proof.txt")
    await expect(ada.box).to_have_value("The third part.")
    await ada.box.fill("")
    await ada.press("Hand in", "Handed in")
    ((text, files),) = await handed_in(site.client)
    assert ("The second part." in text, files) == (True, [b"By induction."])


@pytest.mark.long
@pytest.mark.parametrize("returns", ["database", "network"])
async def test_the_page_warns_until_a_file_is_stored_or_uploaded(site: Site, returns: str) -> None:
    await set_assignment(await site.other("grace"))
    ada = await on_ios(site, "ada", **PHONE)
    await ada.page.context.set_offline(True)
    await ada.page.evaluate("ios.lostWrites = Infinity")
    await ada.attach("proof.txt", b"By induction.")
    await expect(ada.page.get_by_text(WARNING)).to_be_visible()
    await ada.screenshot("not-kept")
    if returns == "database":
        await ada.page.evaluate("ios.lostWrites = 0; document.dispatchEvent(new Event('visibilitychange'))")
    else:
        await ada.page.context.set_offline(False)
    await expect(ada.page.get_by_text(WARNING)).to_have_count(0)
    await end_and_return(ada)
    await expect(ada.page.get_by_text("proof.txt").first).to_be_visible()
    await ada.say("/submit Essay", "Hand in Essay")
    await ada.press("Hand in", "Handed in")
    assert await handed_in(site.client) == [("", [b"By induction."])]


@pytest.mark.long
async def test_the_answers_of_a_quiz_outlast_the_page(site: Site) -> None:
    grace = await site.other("grace")
    await grace.say("/newquiz Raft +1h", files=[await grace.upload("q.txt", QUESTIONS)])
    await grace.press("Confirm")
    ada = await on_ios(site, "ada", **PHONE)
    await ada.say("/quiz Raft", "Question 5")
    await expect(field(ada, 2).get_by_label("two")).to_be_enabled()
    await ada.page.context.set_offline(True)
    await field(ada, 2).get_by_label("two").check()
    await field(ada, 0).get_by_role("textbox").fill("Majorities overlap.")
    await until_kept(ada, "Majorities overlap.")
    await end_and_return(ada)
    for place in 0, 2:
        await expect(field(ada, place).get_by_role("status")).to_contain_text("Saved")
    await expect(field(ada, 0).get_by_role("textbox")).to_have_value("Majorities overlap.")
    await expect(field(ada, 2).get_by_label("two")).to_be_checked()


@pytest.mark.long
async def test_marks_and_feedback_at_the_desk_outlast_the_page(site: Site) -> None:
    await pile(site)
    tab = await on_ios(site, "grace")
    await tab.send("/gradenext A1")
    await tab.desk_shows("S1")
    await keys(tab, "⌥c-2 No proof.\n", 18)
    await keys(tab, "1", 20)
    await tab.page.context.set_offline(True)
    await comment(tab, "No proof.").check()
    await tab.page.locator("#desk-feedback").fill("Well argued.")
    await until_kept(tab, "Well argued.")
    await end_and_return(tab)
    await tab.desk_shows("S1")
    await keys(tab, "", 18)
    await expect(tab.page.locator("#desk-feedback")).to_have_value("Well argued.")
    await tab.page.keyboard.press("Enter")
    await tab.desk_shows("S2")
    assert await points(site.client) == {"ada": 18}

    await tab.page.evaluate("() => { Storage.prototype.setItem = () => { throw new Error() } }")
    await tab.page.locator("#desk-feedback").fill("Too short.")
    await expect(tab.page.get_by_text(WARNING)).to_be_visible()
    await tab.screenshot("desk-not-kept")


@pytest.mark.long
async def test_a_file_that_was_unticked_stays_so(site: Site) -> None:
    tab = await on_ios(site, "grace")
    files = {f"lectures/{name}.md": f"# {name}\n\n{name} wade." for name in ("Herons", "Egrets")}
    await tab.attach("birds.zip", zipped({"syllabus.md": "# Birds", **files}), "application/zip")
    await tab.say("/sync", "Make 3 changes?")
    box = tab.page.get_by_role("checkbox", name="lectures/Egrets.md", exact=True)
    await box.click()
    await until_kept(tab, "Egrets")
    await end_and_return(tab)
    await expect(box).not_to_be_checked()
    await tab.press("Update preview", "Make 2 changes?")
    await tab.button("Confirm").click()
    await tab.page.wait_for_function("() => !Object.keys(localStorage).some((key) => key.includes('unsent'))")


@pytest.mark.long
async def test_the_app_on_the_home_screen_hands_a_download_to_the_share_sheet(site: Site) -> None:
    grace = await site.other("grace")
    await grace.say("/upload Clocks notify=no", files=[await grace.upload("clocks.md", b"Clocks drift.")])
    ada = await site.open("ada", **PHONE)
    await ada.page.add_init_script(HOME_SCREEN)
    await ada.page.goto("about:blank")
    async with ada.page.expect_response(ada.url + script_of("device/share_sheet.ts")):
        await ada.page.goto(f"{ada.url}#materials/M1")
    await ada.page.get_by_role("link", name="Download clocks.md").click()
    await expect(ada.button("Save or share")).to_be_visible()
    await ada.check_screen("share-sheet")
    await ada.page.evaluate("isRecentTap = true")
    await ada.button("Save or share").click()
    await expect(ada.page.get_by_text("The file is ready.")).to_have_count(0)
    assert await ada.page.evaluate("shared") == ["clocks.md", "Clocks drift."]
