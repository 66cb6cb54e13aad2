"""Staff correct files and names where the page shows them."""

import pytest
from playwright.async_api import expect

from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.tabs import PHONE, Tab
from tests.bot.web.documents import Course

pytestmark = pytest.mark.asyncio(loop_scope="module")

DESKTOP = {"width": 1366, "height": 768}


def text_file(name: str, text: str) -> dict[str, object]:
    return {"name": name, "mimeType": "text/plain", "buffer": text.encode()}


async def test_a_material_is_replaced_on_its_page_and_restored_in_the_chat(site: Site) -> None:
    notes = await Course(site.client).publish("notes.md", "# Herons\nThey nest alone.", "Week 2 notes")
    grace = await site.open("grace", viewport=DESKTOP, fragment=f"#materials/{notes}")
    await expect(grace.view).to_contain_text("They nest alone.")
    await grace.screenshot("replace-page")
    await grace.view_button("Replace the file").click()
    corrected = text_file("notes.md", "# Herons\nThey nest in colonies.")
    await grace.task.locator("input[type=file]").first.set_input_files(corrected)
    await grace.check_screen("replace-form")
    await grace.task.get_by_role("button", name="Publish", exact=True).click()
    await expect(grace.view).to_contain_text("They nest in colonies.")
    await grace.screenshot("replace-done")
    await grace.page.get_by_role("button", name="Undo").last.click()
    await expect(grace.view).to_contain_text("They nest alone.")

    phone = await site.open("grace", **PHONE)
    await phone.say(f"/withdrawmaterial {notes}", "Withdraw")
    await phone.press("Withdraw", "Withdrew")
    await phone.visit(f"/materials {notes}", "Withdrawn")
    await phone.screenshot("restore")
    await phone.press("Restore", "Restore and publish")


async def test_a_file_of_an_assignment_is_replaced_on_its_page(site: Site) -> None:
    grace = await site.open("grace", viewport=DESKTOP, fragment="#assignments")
    await grace.view_button("New assignment").click()
    await grace.task.get_by_label("Title").fill("Census")
    await grace.task.get_by_label("Points").first.fill("5")
    await grace.task.locator("input[type=date]").first.fill("2037-11-01")
    files = [text_file("task.txt", "Count."), text_file("data.txt", "1 2")]
    await grace.task.locator("input[type=file]").first.set_input_files(files)
    group = grace.task.get_by_label("Group in the course total")
    await expect(group).to_contain_text("The course has no groups yet")
    await group.scroll_into_view_if_needed()
    await grace.screenshot("no-groups")
    await grace.press("Save unpublished", "Saved “Census” unpublished")
    await grace.page.goto(f"{grace.url}#assignments/A1")
    await grace.view_button("More actions").click()
    await grace.view_button("Replace a file").click()
    await grace.task.locator("input[type=file]").first.set_input_files(text_file("task.txt", "Count all."))
    await grace.check_screen("replace-task-form")
    await grace.press("Save", "Change Census?")
    await grace.press("Confirm", "Changed Census")
    await expect(grace.view).to_contain_text("data.txt")


async def test_the_form_of_rename_has_both_names(site: Site) -> None:
    root = await site.open("root", **PHONE)
    await root.say("/rename linus", "Full name")
    await expect(root.page.get_by_label("User name")).to_have_value("linus")
    await root.page.get_by_label("Full name").fill("linus van Pelt")
    await root.check_screen("rename-form")
    await root.press("Save", "Linus → linus van Pelt")
    await root.press("Confirm", "Renamed")


async def test_a_card_closes_when_another_window_asks_and_choices_leave_no_main_button(site: Site) -> None:
    notes = await Course(site.client).publish("notes.md", "They nest alone.", "Notes")
    grace = await site.open("grace", viewport=DESKTOP)
    await grace.say(f"/withdrawmaterial {notes}", "Withdraw")
    await grace.press("Withdraw", "Withdrew")
    await grace.page.goto(f"{grace.url}#materials/{notes}")
    await grace.view_button("Restore").click()
    await expect(grace.task).to_contain_text("Restore and publish")

    other = Tab(await grace.page.context.new_page(), grace.url)
    await other.page.goto(f"{grace.url}#gradebook")
    await other.choose("Import")
    grades = text_file("grades.csv", "username,Lab 1\nada,7\n")
    await other.task.locator("input[type=file]").first.set_input_files(grades)
    await expect(other.task).to_contain_text("Which assignment")
    await expect(grace.task).to_have_count(0)

    main_button = other.task.locator(".task-answer .primary")
    await expect(main_button).to_have_count(0)
    await other.task.locator("#task-answer").fill("Essay")
    await expect(main_button).to_have_text("Send")
