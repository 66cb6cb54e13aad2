"""Regions, checking the graders and corrections, in Chromium."""

import pytest
from playwright.async_api import expect
from pypdfium2 import PdfDocument

from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.desk import RUBRIC, at_desk, comment, from_menu, keys, open_grid, pile, scores
from tests.bot.web.browser.tabs import DESKTOP, PHONE
from tests.bot.web.documents import Course
from tests.bot.work_to_grade import points
from tests.lms_cluster.course_files import pdf

pytestmark = pytest.mark.asyncio(loop_scope="module")

SHOWS_REGION = """() => {
    const [page, bar] = [".leaf[data-at='2']", ".file-bar"]
        .map((each) => document.querySelector(each).getBoundingClientRect());
    const gap = page.top + 0.42 * page.height - bar.bottom;
    return gap >= 0 && gap < 60;
}"""


async def test_every_paper_opens_at_the_questions_region_and_hides_its_name_field(site: Site) -> None:
    course = Course(site.client)
    task = await course.assign(rubric=RUBRIC)
    for student in ("ada", "linus"):
        await course.hand_in(
            student, task, {"exam.pdf": pdf([f"Name: {student}"], [""] * 20 + ["Proof"], ["End"])}
        )
    tab = await at_desk(site, **DESKTOP)
    page, picker = tab.page, tab.page.get_by_role("dialog").get_by_role("application")
    await from_menu(tab, "Outline the questions and the name")
    await picker.drag_to(picker, source_position={"x": 300, "y": 100}, target_position={"x": 30, "y": 30})
    await expect(tab.button("clarity not outlined")).to_have_attribute("aria-pressed", "true")
    await tab.check_screen("desk-regions")
    await tab.button("proof not outlined").click()
    await tab.button("Next page").click()
    await picker.focus()
    for key in ("Enter", *["ArrowDown"] * 20, "Shift+ArrowDown", "Enter"):
        await page.keyboard.press(key)
    await tab.button("Done").click()
    await expect(tab.button("proof, page 2")).to_be_visible()

    await tab.button("Hide names").click()
    await expect(page.locator(".leaf[data-at='1'] .name-cover")).to_be_visible()
    await expect(page.locator(".desk")).not_to_contain_text("ada", ignore_case=True)
    await tab.check_screen("desk-cover")
    async with page.expect_download() as download:
        await page.get_by_role("link", name="Download File 1.pdf").click()
    copy = PdfDocument(await (await download.value).path())
    assert [each.get_textpage().get_text_bounded() for each in copy] == ["", "Proof", "End"]

    await from_menu(tab, "Outline the questions and the name")
    await page.get_by_label("The name field is on every page").check()
    await tab.check_screen("desk-every-page")
    await tab.button("Done").click()
    await expect(page.locator(".leaf .name-cover")).to_have_count(3)
    async with page.expect_download() as download:
        await page.get_by_role("link", name="Download File 1.pdf").click()
    copy = PdfDocument(await (await download.value).path())
    assert [each.get_textpage().get_text_bounded() for each in copy] == ["", "", ""]

    await from_menu(tab, "proof", "Grade by question")
    await tab.button("Save 12 / 12").click()
    await tab.desk_shows("S2")
    await page.wait_for_function(SHOWS_REGION)


@pytest.mark.long
async def test_comments_keep_their_digits_and_graded_work_is_checked_by_grader_and_comment(
    site: Site,
) -> None:
    await pile(site, rubric=RUBRIC)
    alan = await site.other("alan")
    await alan.say("/grade S2 8 12")
    tab = await site.open("grace", **DESKTOP)
    page = tab.page
    for part, words in (("proof", "-3 Gap."), ("clarity", "-1 Odd.")):
        await tab.send(f"/gradenext A1 part={part}")
        await tab.desk_shows("S1")
        await tab.type(f"⌥c{words}\n\n")
        await tab.desk_shows("S3")
        await page.keyboard.type("1\n")
        await page.locator(".desk-end").get_by_role("button", name="Back to the chat").click()
    await page.evaluate("sessionStorage.clear(); location.hash = 'submissions/A1'")
    await page.reload()
    await expect(page.locator(".row", has_text="Draft grade").filter(has_text="16 / 20")).to_have_count(2)
    await tab.check_screen("submissions-scores")
    await tab.choose("Check graded work")
    await tab.desk_shows("S1")
    await expect(page.get_by_label("Submission 1 of 3")).to_be_visible()
    await expect(page.locator(".desk-digit")).to_have_text(["1", "1"])
    await tab.check_screen("desk-check")
    for key, following in (("Alt+s", "S2"), ("Alt+b", "S1")):
        await page.keyboard.press(key)
        await tab.desk_shows(following)
    await page.get_by_label("Grader").select_option("Alan")
    await tab.desk_shows("S2")
    await page.get_by_label("Grader").select_option("")
    await page.get_by_role("combobox", name="Comment").select_option("C1")
    await tab.desk_shows("S1")
    await keys(tab, "⌥q1", 19)
    await page.keyboard.press("Enter")
    await tab.desk_shows("S3")
    await expect(page.get_by_label("Submission 1 of 1")).to_be_visible()
    await page.get_by_role("combobox", name="Question").select_option("clarity")
    await expect(tab.button("Save 7 / 8")).to_be_visible()
    await tab.resize(PHONE["viewport"])
    await tab.check_screen("desk-check-phone")
    assert await points(site.client) == {"ada": 19, "linus": 20, "edsger": 16}


@pytest.mark.long
async def test_one_key_takes_over_the_earlier_grading_and_a_new_maximum_scales_it(site: Site) -> None:
    course = Course(site.client)
    task = await course.assign(rubric=RUBRIC)
    await course.hand_in("ada", task, {"a.py": "print(1)"})
    tab = await at_desk(site, **DESKTOP)
    await tab.type("⌥c-3 proof: Gap.\n\n")
    await expect(tab.page.locator(".desk-end")).to_be_visible()
    await course.hand_in("ada", task, {"a.py": "print(2)"})
    await tab.send("/gradenext A1")
    await tab.desk_shows("S2")
    await expect(tab.page.locator(".desk-earlier")).to_contain_text("Attempt 1 got 17 / 20.")
    await tab.check_screen("desk-earlier")
    await keys(tab, "⌥t", 17)
    await expect(comment(tab, "Gap.")).to_be_checked()
    await tab.page.keyboard.press("Enter")
    await expect(tab.page.locator(".desk-end")).to_be_visible()

    await tab.send("/changeassignment A1 rubric clarity:8,proof:24")
    await tab.shows("29 / 32")
    await tab.button("Scale instead").click()
    await tab.shows("26 / 32")
    await tab.check_screen("rescoring")
    await tab.button("Confirm").click()
    await tab.shows("Changed Sorting")
    assert await points(site.client) == {"ada": 26}


@pytest.mark.long
async def test_work_that_is_opened_from_the_gradebook_leads_back_to_it(site: Site) -> None:
    await pile(site)
    tab = await open_grid(site)
    for label, cell in (("Back to the gradebook", "to grade"), ("Save 20 / 20", "20*")):
        await tab.page.keyboard.press("Control+Enter")
        await tab.desk_shows("S1")
        await tab.button(label).click()
        await expect(scores(tab).first).to_have_text(cell)
        await expect(scores(tab).first).to_be_focused()
