"""At the desk, no part gets points without a decision on it."""

import pytest
from playwright.async_api import expect

from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.desk import (
    COMMON_VIEWERS,
    RUBRIC,
    SENTENCES,
    after_the_test,
    at_desk,
    check_that_sentences_save_nothing,
    comment,
    from_menu,
    is_idle_at,
    keys,
    pile,
    saved_parts,
    type_in_rhythm,
)
from tests.bot.web.browser.tabs import PHONE, script_of
from tests.bot.work_to_grade import points
from tests.seeds import seeds

pytestmark = pytest.mark.asyncio(loop_scope="module")

HAS_FIRST_SCRIPT = "() => performance.getEntries().some(({ name }) => name.includes('/early_keys-'))"


@pytest.mark.parametrize("seed", seeds(4))
@pytest.mark.parametrize("viewer", COMMON_VIEWERS)
async def test_sentences_pauses_and_reloads_save_nothing(site: Site, viewer: str, seed: int) -> None:
    await check_that_sentences_save_nothing(site, viewer, seed)


async def test_a_remark_undoes_only_the_digits_that_it_continues(site: Site) -> None:
    await pile(site)
    tab = await at_desk(site)
    await keys(tab, "-2 units\n", 18)
    await keys(tab, "1", 20)
    for typed, words in {
        "1…-1 sloppy": "sloppy",
        "1-1 sloppy": "sloppy",
        "1 +1 neat": "neat",
        "1…sloppy": "sloppy",
        "1…↻sloppy": "sloppy",
        "1… …sloppy": "sloppy",
        "1  …sloppy": "sloppy",
        "1…1st step": "1st step",
        "1 …11 …is odd": "11 is odd",
        "1…1… unit": "1 unit",
        "1…5 more": "5 more",
    }.items():
        await tab.page.keyboard.press("Escape")
        await type_in_rhythm(tab, typed)
        await expect(tab.page.get_by_role("textbox", name="Comment"), typed).to_have_value(words)
        await tab.button("Discard").click()
        await keys(tab, "", 18)
        await keys(tab, "1", 20)
    await type_in_rhythm(tab, "1…-1 sloppy")
    await keys(tab, "\n", 17)
    await tab.type("\n")
    await is_idle_at(tab, "S2")
    assert await points(site.client) == {"ada": 17}


async def test_text_outside_a_field_reaches_the_editor_whole_and_changes_no_points(site: Site) -> None:
    await pile(site)
    tab = await at_desk(site, permissions=["clipboard-read", "clipboard-write"])
    page, words = tab.page, tab.page.get_by_role("textbox", name="Comment")
    await keys(tab, "-2 units\n", 18)
    for sentence in SENTENCES[2:]:
        await page.locator(".desk-save").focus()
        await type_in_rhythm(tab, sentence)
        await keys(tab, "", 18)
        await expect(words).to_have_value(sentence)
        await tab.button("Discard").click()
    await page.evaluate("navigator.clipboard.writeText('-1 Pasted.')")
    await page.keyboard.press("ControlOrMeta+v")
    await keys(tab, "\n", 17)

    requests = await tab.hold("api/actions/leave_piece")
    await tab.type("⌥s")
    await type_in_rhythm(tab, "1 too early")
    await (await requests.get()).continue_()
    await expect(words).to_have_value("1 too early")
    await expect(comment(tab, "units")).not_to_be_checked()
    await tab.button("Discard").click()

    for field in (tab.box, page.locator("#desk-feedback")):
        await field.fill("Half a")
        await page.reload()
        await tab.desk_shows("S2")
        await page.keyboard.type(" thought")
        await expect(field).to_have_value("Half a thought")
    assert await points(site.client) == {}


@pytest.mark.parametrize(
    "late",
    [script_of("index.html"), script_of("desk/screen.tsx"), "api/actions/open_piece"],
    ids=["page", "desk", "work"],
)
async def test_a_sentence_stays_whole_while_the_page_loads(site: Site, late: str) -> None:
    await pile(site)
    tab = await at_desk(site)
    await keys(tab, "-2 units\n", 18)
    start = after_the_test()
    await type_in_rhythm(tab, "1", start)
    await keys(tab, "", 20)
    requests = await tab.hold(late)
    await tab.page.reload(wait_until="commit")
    request = await requests.get()
    await tab.page.wait_for_function(HAS_FIRST_SCRIPT)
    await tab.page.evaluate("(path) => import(`./${path}`).then(() => {})", script_of("desk/early_keys.ts"))
    await type_in_rhythm(tab, "st step? See 1", start)
    await request.continue_()
    await is_idle_at(tab, "S1")
    await keys(tab, "\n", 18)
    await expect(tab.page.get_by_role("textbox", name="Comment")).to_have_value("1st step? See 1")
    assert await points(site.client) == {}


@pytest.mark.parametrize(("option", "saved"), [("", [8, 12]), ("part=proof", [12])])
async def test_a_correct_answer_takes_one_key(site: Site, option: str, saved: list[int]) -> None:
    course, tab = await pile(site, rubric=RUBRIC), await site.open("grace")
    await tab.send(f"/gradenext A1 {option}")
    for submission in ("S1", "S2", "S3"):
        await tab.desk_shows(submission)
        await tab.page.keyboard.press("Enter")
    await expect(tab.page.locator(".desk-end")).to_be_visible()
    assert await saved_parts(course) == [saved] * 3


async def test_any_device_resumes_the_question_and_the_whole_asks_about_unread_parts(site: Site) -> None:
    course = await pile(site, rubric=RUBRIC)
    laptop = await at_desk(site, viewport={"width": 1366, "height": 768})
    await from_menu(laptop, "proof", "Grade by question")
    await laptop.button("Save 12 / 12").click()
    await laptop.desk_shows("S2")
    await laptop.button("Stop").click()
    await laptop.page.locator(".desk-end").get_by_role("button", name="Back to the chat").click()

    phone = await site.open("grace", **PHONE | {"viewport": {"width": 390, "height": 750}})
    await phone.send("/gradenext")
    await laptop.button("Continue grading").click()
    for tab in (phone, laptop):
        await tab.desk_shows("S2")
        await expect(tab.button("Save 12 / 12")).to_be_visible()

    for name, tab in (("phone", phone), ("laptop", laptop)):
        await tab.send("/gradenext submission=S1")
        await tab.desk_shows("S1")
        await expect(tab.button("clarity not graded")).to_be_attached()
        await tab.check_screen(f"desk-undecided-{name}")
        await tab.button("Save all parts…").click()
        await expect(tab.page.get_by_role("dialog")).to_contain_text("nobody has graded them: clarity.")
        await tab.page.keyboard.type("ok \n")
        await tab.screenshot(f"desk-undecided-question-{name}")
    assert await saved_parts(course) == [[12]]
    await laptop.button("Confirm").click()
    await laptop.desk_shows("S2")
    assert await points(site.client) == {"ada": 20}
    await expect(laptop.button("Save all parts…")).to_be_visible()
    await laptop.page.get_by_role("button", name="All parts", exact=True).click()
    await expect(laptop.button("Save 20 / 20")).to_be_visible()


async def test_a_break_keeps_the_section_and_the_hidden_names(site: Site) -> None:
    await pile(site)
    tab = await site.open("grace")
    await tab.say("/sections Lab add=linus", "Lab")
    await tab.send("yes")
    await tab.send("/gradenext A1 section=Lab names=hidden")
    await tab.desk_shows("S2")
    await tab.button("Stop").click()
    await tab.page.locator(".desk-end").get_by_role("button", name="Back to the chat").click()
    await tab.page.reload()
    await tab.button("Continue grading").click()
    await tab.desk_shows("S2")
    await expect(tab.button("Show names")).to_be_visible()


async def test_a_new_device_hides_the_names_until_the_grader_shows_them(site: Site) -> None:
    await pile(site)
    tab = await at_desk(site)
    for pressed, offered in (("Hide names", "Show names"), ("Show names", "Hide names")):
        await tab.button(pressed).click()
        await expect(tab.button(offered)).to_be_visible()
        tab = await at_desk(site)
        await expect(tab.button(offered)).to_be_visible()
