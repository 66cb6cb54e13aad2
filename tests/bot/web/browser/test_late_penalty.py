"""The default late penalty, from Settings to a new assignment."""

import pytest
from playwright.async_api import expect

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def test_steps_are_entered_as_rows_and_fill_the_form_of_a_new_assignment(site) -> None:
    grace = await site.open("grace", viewport={"width": 1366, "height": 900})
    page, form = grace.page, grace.page.locator("form.form:visible")
    await page.get_by_role("navigation").get_by_text("Settings").click()
    await page.get_by_role("row").filter(has_text="Default late penalty").get_by_role("button").click()
    for percent in ("10", "30"):
        await form.get_by_role("button", name="Add a penalty").click()
        await form.get_by_label("Percent off").last.fill(percent)
    await expect(form.get_by_label("When").last).to_have_value("after")
    await form.get_by_role("button", name="Save").click()
    await expect(form.locator(".field-error")).to_contain_text("A rate must be the only row")
    await form.get_by_label("When").first.select_option(label="At once")
    await form.get_by_role("textbox").first.fill("3")
    await grace.check_screen("late-steps")
    await form.get_by_role("button", name="Save").click()
    await expect(grace.task.get_by_role("listitem")).to_contain_text(["3 free late days", "30% in all"])
    await grace.screenshot("late-card")
    await page.get_by_role("button", name="Confirm").click()
    await expect(grace.view).to_contain_text("30% in all")

    await page.set_viewport_size({"width": 390, "height": 844})
    await grace.say("/newassignment Essay 5 2037-11-03", "Late penalty")
    await expect(form.get_by_label("Percent off").last).to_have_value("30")
    await form.get_by_label("Instructions").fill("Write.")
    await form.get_by_label("Percent off").last.scroll_into_view_if_needed()
    await grace.check_screen("late-steps-phone")
    for number in (2, 1):
        await form.get_by_role("button", name=f"Remove row {number}").click()
    await expect(await grace.press("Publish", "Published Essay")).to_contain_text("accepted without penalty")
