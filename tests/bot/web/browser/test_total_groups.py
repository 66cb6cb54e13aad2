"""The group of new work in the course total, on the page."""

import pytest
from playwright.async_api import expect

from tests.bot.web.browser.coursework import Editor
from tests.bot.web.browser.tabs import PHONE
from tests.bot.web.client import text_of

pytestmark = pytest.mark.asyncio(loop_scope="module")

GROUP = "Group in the course total"


async def test_new_work_gets_a_group_and_the_gradebook_says_why_a_total_is_missing(site) -> None:
    other = await site.other("alan")
    await other.say("/newassignment Poster 10 2020-01-01 paper=yes Hall.")
    await other.press("Confirm")
    grace = await site.open("grace", viewport={"width": 1366, "height": 768})
    await grace.say("/weights Labs 40 drop 1:; Exams 60:", "In which group of the course total does “Poster”")
    await grace.check_screen("group-of-left-out-work")
    await grace.press("Does not count", "Does not count: Poster")
    await grace.press("Confirm", "Saved the course total")
    form = grace.page.locator("form.form").last
    await grace.say("/newassignment", GROUP)
    await form.get_by_label("Title").fill("Lab 1")
    await form.get_by_label("Points").first.fill("10")
    await form.get_by_label("Due date").first.fill("2037-11-01")
    await form.get_by_label("Instructions").first.fill("Measure.")
    await expect(form.get_by_label(GROUP).locator("option")).to_contain_text(
        ["Labs", "Exams", "Does not count"]
    )
    await grace.check_screen("group-form")
    await expect(await grace.press("Publish", "Publish the assignment")).to_contain_text("Labs")
    await grace.press("Confirm", "Published Lab 1")

    await grace.place("Gradebook").click()
    row = grace.view.get_by_role("row").nth(1).get_by_role("gridcell")
    await row.nth(1).click()
    await grace.page.keyboard.type("5\n")
    await expect(row.first).to_contain_text("!")
    await row.first.click()
    await expect(grace.view.locator(".grid-bar")).to_contain_text("the graded work does not count")
    await grace.check_screen("group-grid")

    phone = await site.open("grace", **PHONE)
    await phone.say("/changeassignment Poster group", GROUP)
    await phone.page.get_by_label(GROUP).last.select_option("Exams")
    await phone.check_screen("group-change")
    await phone.press("Save", "the course totals are recalculated")
    await phone.check_screen("group-card")
    await phone.press("Confirm", "Changed Poster")

    await phone.say("/newassignment", GROUP)
    form = phone.page.locator("form.form").last
    await form.get_by_label("Title").fill("Field report")
    await form.get_by_label("Points").first.fill("10")
    await form.get_by_label("Due date").first.fill("2037-11-01")
    await form.get_by_label("Instructions").first.fill("Count.")
    await phone.press("Publish", "In which group of the course total does “Field report” count?")
    await phone.check_screen("group-question")
    await phone.press("Exams", "Counts in")

    await grace.place("Assignments").click()
    await grace.view_button("New quiz").click()
    editor = Editor(grace)
    await editor.place.get_by_label("Title").fill("Colours")
    await editor.place.locator("#edit-closes").fill("2037-11-01")
    await editor.field("Question").fill("Which colour?")
    await editor.field("Answer 1").focus()
    await editor.keys.type("green\nblue")
    await editor.field("Answer 1 is right").check()
    await expect(editor.field(GROUP)).to_have_value("")
    await editor.press("Continue", "Choose a group, or that it does not count.")
    await grace.check_screen("group-editor")
    await editor.field(GROUP).select_option("Labs")
    await editor.press("Continue", "Counts in")
    await editor.place.get_by_role("button", name="Publish the quiz").click()
    await expect(editor.place).to_contain_text("Grant an extension")
    assert "Lab 1, Colours" in text_of(await other.say("/weights"))
