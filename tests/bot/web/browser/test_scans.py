"""From a copier's file to the students' papers."""

from uuid import uuid4

import pytest
from playwright.async_api import expect

from bench.copier import Copier, blank_exam, stack_of
from bot.client import NewPaperMatch
from tests.bot.web.browser.desk import from_menu
from tests.bot.web.browser.tabs import PHONE
from tests.bot.web.scans import stored_scans, uploaded, with_exam

pytestmark = pytest.mark.asyncio(loop_scope="module")


def pdf(name: str, content: bytes) -> dict:
    return {"name": name, "mimeType": "application/pdf", "buffer": content}


async def name_paper(tab, number: int, keys: str) -> None:
    await expect(tab.page.locator(".scans-columns:has(.cut-out) h3")).to_contain_text(f"Paper {number}")
    await tab.page.keyboard.type(keys)


async def test_a_stack_with_mistakes_reaches_its_students(site) -> None:
    client, copier = await with_exam(site.classroom), Copier(exam := blank_exam(4), 70)
    sheets = [sheet for name in ("Linus", "Ada", "Edsger", "") for sheet in copier.paper(name)]
    sheets[1] = sheets[1].rotate(180)
    scans = [copier.scan(each) for each in sheets]
    grace = await site.open("grace")
    page, place = grace.page, grace.page.locator("#place")
    await page.goto(f"{grace.url}#assignments/A1")
    await grace.button("Upload scans").click()
    files = [pdf("1.pdf", stack_of([*scans[:6], *scans[7:]])), pdf("2.pdf", stack_of([scans[6]]))]
    await place.get_by_label("The copier's PDF files").set_input_files(files)
    await place.get_by_label("Or the blank exam").set_input_files(pdf("exam.pdf", exam))
    await expect(place.locator(".pdf-field")).to_have_text(["1.pdf, 2.pdf", "exam.pdf"])
    await grace.screenshot("scans-upload")
    await grace.button("Upload and split").click()
    await expect(place).to_contain_text("Papers to check: 3 of 5", timeout=90_000)
    await expect(grace.button("Page 2: turned upright").locator("img")).to_be_visible()
    await grace.check_screen("scans-pages")
    await place.get_by_role("group", name="Paper 5").get_by_role("button", name="Page 3").click()
    await expect(place.locator(".whole-page")).to_be_visible()
    await grace.screenshot("scans-page")
    await grace.button("Move this page").click()
    await expect(place).to_contain_text("Papers to check: 1 of 4")
    await grace.button("Keep as shown").click()
    await grace.button("Continue to the names").click()
    await place.get_by_label("The name field is on every page").check()
    await expect(place.get_by_role("application")).to_be_visible()
    await grace.check_screen("scans-name-field")
    for key in ("ArrowDown", "ArrowDown", "Enter"):
        await place.get_by_role("application").press(key)
    await name_paper(grace, 1, "a")
    await grace.check_screen("scans-names")
    async with page.expect_response("**/match_paper"):
        await page.keyboard.type("d\n")
    await name_paper(grace, 2, "")
    await page.reload()
    await name_paper(grace, 2, "ad1")
    await expect(page.get_by_role("dialog")).to_contain_text("Ada has a paper already")
    await grace.screenshot("scans-question")
    await grace.button("Confirm").click()
    await expect(place.locator(".tabs .option-count")).to_have_text("3")
    await client.post(
        uuid4().hex,
        NewPaperMatch(id="X3", seen_sha256=(await client.paper("X3")).file.sha256, student="edsger"),
    )
    await name_paper(grace, 3, "li\n")
    await expect(page.get_by_role("dialog")).to_contain_text("Paper 3: This paper has just changed.")
    await page.keyboard.press("Escape")
    await grace.button("Skip").click()
    await name_paper(grace, 1, "li\n")
    for words in ("Students without a paper: 0", "Papers without a student: 1", "Paper 3 · Edsger"):
        await expect(place).to_contain_text(words)
    await grace.screenshot("scans-summary")
    await expect(grace.button("Add the questions")).to_be_visible()
    await grace.button("Grade with hidden names").click()
    await grace.desk_shows("S2")
    await expect(grace.button("Show names")).to_be_visible()
    await expect(page.locator(".leaf[data-at='2'] .name-cover")).to_be_attached()
    await from_menu(grace, "Outline the questions and the name")
    await grace.button("Add the questions").click()
    await expect(grace.button("Add a criterion")).to_be_in_viewport()
    for number, name in enumerate(("Clocks", "Logs"), 1):
        await grace.button("Add a criterion").click()
        row = page.get_by_role("group", name=f"Row {number}")
        await row.get_by_role("textbox", name="Criterion").fill(name)
        await row.get_by_role("textbox", name="Points").fill("10")
    await grace.screenshot("scans-questions")
    await grace.press("Save", "Change Midterm?")
    await grace.press("Confirm", "Changed Midterm")
    await grace.button("Back to the desk").click()
    await grace.desk_shows("S2")
    await expect(page.locator(".desk-card")).to_contain_text("Clocks")
    colleague = await site.open("alan")
    await colleague.send("/gradenext A1")
    await expect(colleague.button("Save 10 / 10")).to_be_visible()
    await page.goto(f"{grace.url}#pending/A1")
    await expect(place).to_contain_text("Submission 3")
    await expect(place).not_to_contain_text("Edsger")
    assert [each.student for each in await client.papers("A1")] == ["linus", "ada", "edsger", ""]
    assert await stored_scans(client, scans) == [[*range(at, at + 4)] for at in range(0, 16, 4)]
    await client.put_grade(uuid4().hex, "S2", 17, "", 0, release=True)
    ada = await site.other("ada")
    await ada.say("/grades A1")
    assert scans[6] in await ada.download((await ada.press("Your paper"))["files"][0])


@pytest.mark.long
async def test_one_correction_splits_pages_without_print_again(site) -> None:
    client, copier = await with_exam(site.classroom), Copier(blank_exam(1), 50)
    scans = [copier.scan(copier.written(copier.empty())) for _ in range(8)]
    await uploaded(await site.other("alan"), {"a.pdf": stack_of(scans)}, 3)
    assert await stored_scans(client, scans) == [[0, 1, 2], [3, 4, 5], [6, 7]]
    grace = await site.open("grace", **PHONE)
    await grace.page.goto(f"{grace.url}#scans/A1")
    await grace.button("Show all papers").click()
    await grace.page.get_by_role("button", name="Page 3").first.click()
    await grace.button("Split again from here").click()
    await grace.button("Confirm").click()
    await expect(grace.page.locator(".scans-dialog")).to_have_count(0, timeout=90_000)
    await grace.check_screen("scans-phone")
    assert await stored_scans(client, scans) == [[0, 1], [2, 3, 4], [5, 6, 7]]
