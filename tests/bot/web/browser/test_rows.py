"""The rows of forms in the page."""

import pytest
from playwright.async_api import Locator, expect

from tests.bot.web.browser.tabs import PHONE

pytestmark = pytest.mark.asyncio(loop_scope="module")

NAME = 'Part 1: "why", how'
IS_STORED = "() => dispatchEvent(new Event('beforeunload', {cancelable: true}))"


async def test_a_rubric_is_written_with_the_keyboard_and_outlives_a_reload(site) -> None:
    tab = await site.open("grace", **PHONE)
    keys, rubric = tab.page.keyboard, tab.page.get_by_role("group", name="Rubric")
    names, points = rubric.get_by_label("Criterion"), rubric.get_by_label("Points")
    await tab.say("/newassignment Essay 20 2037-11-03", "Due date")
    await tab.page.get_by_label("Instructions").fill("Write.")
    await tab.button("Add a criterion").focus()
    for at, row in enumerate([("Spare", "1"), ("Style", "eight"), (NAME, "12")]):
        await keys.press("Enter")
        await expect(names.nth(at)).to_be_focused()
        await keys.insert_text(row[0])
        await keys.press("Tab")
        await keys.insert_text(row[1])
    await tab.button("Move row 3 up").press("Enter")
    await expect(tab.button("Move row 2 up")).to_be_focused()
    await tab.button("Remove row 1").press("Enter")
    await expect(names).to_have_count(2)
    await tab.page.wait_for_function(IS_STORED)
    await tab.page.reload()

    await expect(names.first).to_have_value(NAME)
    await tab.button("Publish").click()
    await expect(points.last).to_have_accessible_description("“eight” is not a whole number.")
    await expect(points.last).to_be_focused()
    await tab.check_screen("rows-rubric-phone")
    await points.last.fill("8")
    await expect(rubric.get_by_role("status")).to_have_text("Sum: 20")
    await tab.press("Publish", "Published Essay")
    await tab.say("/changeassignment Essay", "Assignment settings")
    await tab.button("Add a criterion").click()
    await tab.press("Save", "You have changed nothing.")
    await points.nth(1).fill("9")
    await tab.press("Save", f"→ {NAME} 12, Style 9")


@pytest.mark.long
async def test_assignments_and_people_are_chosen_by_name(site) -> None:
    other = await site.other("alan")
    for title in ("Clocks", "Final exam"):
        await other.say(f'/newassignment "{title}" 10 2037-11-01 Add.')
        await other.press("Confirm")
    tab = await site.open("grace")
    form = tab.page.locator("form.form")
    await tab.say('/weights Homework 100: "Clocks" others=none', "like this?")
    await tab.button("Edit").click()
    await tab.button("Remove Clocks").click()
    await form.get_by_role("combobox").fill("l")
    await expect(form.get_by_role("option", selected=True)).to_have_text("Clocks")
    await tab.screenshot("rows-all")
    await form.get_by_role("option", name="All 2 with “l”").click()
    await tab.button("Remove Final exam").click()
    await expect(tab.button("Remove Clocks")).to_be_visible()
    await tab.button("Add a group").click()
    row = form.get_by_role("group", name="Row 2")
    await row.get_by_label("Group").fill(NAME)
    await row.get_by_label("Weight").fill("2,5")
    await expect(form.locator("output").first).to_have_text("Sum: 102.5 · Not assigned: 1")
    await row.get_by_role("combobox").click()
    await expect(row.get_by_role("option")).to_have_text(["Final exam"])
    await tab.check_screen("rows-groups")
    await row.get_by_role("option").click()
    await row.get_by_label("Extra credit").check()
    await expect(form.locator("output").first).to_have_text("Sum: 100")
    await tab.resize(PHONE["viewport"])
    await tab.screenshot("rows-groups-phone")
    await tab.press("Save", "extra credit, up to 2.5%")
    await expect(await tab.press("Confirm", "Saved the course total")).to_contain_text(NAME)

    await tab.say("/setteams Clocks", "Add a team")
    await tab.button("Add a team").click()
    members = form.get_by_role("combobox", name="Members")
    await expect(form.locator("output")).to_have_text("Not assigned: 3")
    await members.fill("lin")
    await members.press("Enter")
    await expect(tab.button("Remove Linus")).to_be_visible()
    await members.fill("d")
    await members.press("Escape")
    await tab.press("Save", "Choose “d” from the list")
    await expect(form.get_by_text("Choose “d”")).to_be_focused()
    await tab.check_screen("rows-teams-phone")
    for key in ("ArrowDown", "ArrowDown", "Enter"):
        await members.press(key)
    await tab.press("Save", "Edsger and Linus")


@pytest.mark.long
async def test_rules_name_groups_that_are_not_saved_yet_and_the_student_sees_what_applied(site) -> None:
    other = await site.other("alan")
    for title, points in (("Midterm", 5), ("Final exam", 9)):
        await other.say(f'/newassignment "{title}" 10 2037-11-01 paper=yes Add.')
        await other.press("Confirm")
        await other.say(f'/grade "{title}" ada {points}')
        await other.say(f'/release "{title}"')
        await other.press("Release")
    tab = await site.open("grace")

    async def added(button: str, field: str) -> Locator:
        await tab.button(button).click()
        return tab.page.locator(f"[name={field}] .grid-row").last

    async def choose(row: Locator, label: str, typed: str) -> None:
        await row.get_by_role("combobox", name=label, exact=True).fill(typed)
        await tab.page.keyboard.press("Enter")

    await tab.say("/letters", "Add a letter")
    await tab.press("Begin with A to F", "Use these letter grades?")
    await expect(tab.page.get_by_text("Cancelled /letters")).to_have_count(0)
    await tab.press("Confirm", "Saved the letter grades")
    await tab.say("/weights", "Add a group")
    for name, title in ((NAME, "Midterm"), ("End", "Final")):
        row = await added("Add a group", "groups")
        await row.get_by_label("Group").fill(name)
        await row.get_by_label("Weight").fill("50")
        await choose(row, "Assignments", title)
    row = await added("Add a rule", "rules")
    await choose(row, "With the percentage of", "Final")  # another kind of rule does not send it
    await row.get_by_label("Rule").select_option("weighting")
    for name, weight in (("Part 1", "25"), ("End", "75")):
        await choose(row, "For", name)
        await row.get_by_role("textbox", name=name).fill(weight)
    row = await added("Add a rule", "rules")
    await row.get_by_label("Rule").select_option("minimum")
    await choose(row, "For", "Midterm")
    await row.get_by_role("combobox", name="For", exact=True).click()
    await expect(row.get_by_role("listbox").get_by_role("option")).to_have_text(["Final exam"])
    await row.get_by_label("At least").fill("60")
    await row.get_by_label("Otherwise").fill("Z")
    await tab.press("Save", "needs the letter Z")
    await expect(row).to_contain_text("needs the letter Z")
    await tab.check_screen("rows-rules")
    await row.get_by_label("Otherwise").fill("D")
    await tab.press("Save", "1 student does not meet a minimum.")
    await tab.press("Confirm", "Saved the course total")

    await tab.button("Edit").last.click()
    row = await added("Add a rule", "rules")
    await row.get_by_label("Rule").select_option("curve")
    await choose(row, "For", "Midterm")
    await row.get_by_label("Add to each score").fill("1")
    await row.get_by_label("Unit").select_option("points")
    await tab.resize(PHONE["viewport"])
    await tab.check_screen("rows-rules-phone")
    card = await tab.press("Save", "Who gains")
    await expect(card.get_by_role("row", name="Ada")).to_have_text("Ada80% (D)82.5% (B-)")
    await tab.screenshot("rules-card-phone")
    await tab.press("Confirm", "Saved the course total")

    await tab.say("/finalgrade ada", "the calculated grade counts")
    await tab.page.get_by_role("textbox", name="Final grade").fill("b")
    await tab.press("Save", "needs a reason")
    await tab.page.get_by_label("Reason").fill("An oral exam.")
    await tab.screenshot("final-grade-phone")
    await tab.press("Save", "of Ada to B?")
    await tab.press("Confirm", "Saved the final grade")
    ada = await site.open("ada", **PHONE)
    await expect(await ada.say("/progress about=total", "82.5% (B)")).to_contain_text("75% → 82.5%")
    await ada.screenshot("rules-student-phone")
