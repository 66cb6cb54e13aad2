"""An instructor changes settings without a command, and stays in the place."""

import pytest
from playwright.async_api import expect

pytestmark = pytest.mark.asyncio(loop_scope="module")

DESKTOP, PHONE = {"width": 1366, "height": 768}, {"width": 390, "height": 800}


async def test_settings_are_changed_where_they_are_shown(site) -> None:
    grace = await site.open("grace", viewport=DESKTOP)

    async def finish(*shown: str) -> None:
        await grace.page.keyboard.press("Escape")
        await expect(grace.task).to_be_hidden()
        for words in shown:
            await expect(grace.view).to_contain_text(words)
        assert grace.page.url.endswith("#course")

    await grace.place("Settings").click()
    await expect(grace.view).to_contain_text("until the term ends")
    await grace.check_screen("settings-empty")
    await grace.view_button("Edit: Title").click()
    await grace.task.get_by_label("Title").fill("Soils")
    await grace.screenshot("settings-title-form")
    await grace.press("Save", "The course is now called “Soils”.")
    await expect(grace.page.locator(".header")).to_contain_text("Soils")
    await finish("Soils")
    await grace.view_button("Edit: Time zone").click()
    await grace.task.get_by_label("Time zone").fill("Berlin")
    await grace.press("Save", "No deadline moves")
    await grace.screenshot("settings-zone-card")
    await grace.press("Confirm", "is now Europe/Berlin")
    await finish("Europe/Berlin")
    await grace.view_button("Edit: Late days").click()
    await grace.task.get_by_label("Free late days of each student").fill("5")
    await grace.task.get_by_label("At most on one assignment").fill("2")
    await grace.screenshot("settings-form")
    await grace.press("Save", "5 free late days for the term")
    await grace.button("Confirm").click()
    await expect(grace.view).to_contain_text("5 days")
    await grace.screenshot("settings-saved")
    await finish("2 days")
    await grace.view_button("Edit: Letter grades").click()
    await grace.press("Begin with A to F", "Use these letter grades?")
    await expect(grace.page.get_by_text("Cancelled /letters")).to_have_count(0)
    await grace.press("Confirm", "Saved the letter grades")
    await finish("A 93; A- 90")

    await grace.resize(PHONE)
    await grace.from_account("Settings")
    await grace.view_button("Edit: Posts to the class").click()
    await grace.task.get_by_role("combobox").select_option("held")
    await grace.screenshot("settings-phone-form")
    await grace.press("Save", "posts to the class wait for approval")
    await finish("Posts wait for approval")

    await grace.view_button("New term").click()
    await grace.task.get_by_label("Name of the new term").fill("Spring 2038")
    await grace.task.get_by_label("Its first day").fill("2038-02-15")
    await grace.task.get_by_label("First day of the current term").fill("2037-09-14")
    await grace.press("Continue", "Start the term Spring 2038?")
    await grace.press("Confirm", "has started")
    await grace.screenshot("settings-phone-term")
    await finish("Spring 2038")
    await expect(grace.page.locator(".header")).to_contain_text("Spring 2038")
    await grace.screenshot("settings-phone")
    await grace.view_button("Past terms").click()
    await grace.task.get_by_role("button", name="1: 2037-09").click()
    await expect(grace.page.locator(".header")).to_contain_text("Past term: 2037-09")
    await finish("The settings of a past term cannot be changed.")
    await grace.check_screen("settings-phone-past")


@pytest.mark.long
@pytest.mark.parametrize(("weight", "reply"), [("100", "Calculate the course total"), ("90", "add up to")])
async def test_weights_that_are_not_confirmed_outlast_another_setting(site, weight: str, reply: str) -> None:
    other = await site.other("alan")
    for line in ("/newassignment Poster 10 2020-01-01 paper=yes Hall.", "/weights Labs 100: A1"):
        await other.say(line)
        await other.press("Confirm")
    grace = await site.open("grace", fragment="#course", viewport=DESKTOP)
    row, unsent = grace.task.get_by_role("group", name="Row 1"), grace.button("Unsent: Weights")
    await grace.view_button("Edit: Weights").click()
    await row.get_by_label("Group").fill("Practicals")
    await row.get_by_label("Weight").fill(weight)
    await grace.press("Save", reply)

    await grace.view_button("Edit: Letter grades").click()
    await expect(unsent).to_be_visible()
    await grace.screenshot("settings-unsent")
    await grace.press("Begin with A to F", "Use these letter grades?")
    await grace.press("Confirm", "Saved the letter grades")
    await grace.view_button("Edit: Weights").click()
    await expect(row.get_by_label("Group")).to_have_value("Practicals")
    await expect(row.get_by_label("Weight")).to_have_value(weight)
    await grace.screenshot("settings-unsent-form")
    await grace.page.reload()
    await row.get_by_label("Weight").fill("100")
    await grace.press("Save", "Calculate the course total")
    await grace.button("Confirm").click()
    await expect(grace.view).to_contain_text("Practicals 100%")

    # Values that the user has confirmed or cancelled do not come back.
    await grace.view_button("Edit: Weights").click()
    await row.get_by_label("Group").fill("Seminars")
    await grace.press("Save", "Calculate the course total")
    await grace.button("Cancel").click()
    await expect(grace.task).to_be_hidden()
    await grace.view_button("Edit: Letter grades").click()
    await expect(grace.task.get_by_label("Pass mark")).to_be_visible()
    await expect(unsent).to_be_hidden()
