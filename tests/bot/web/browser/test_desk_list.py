"""The list of students beside the desk, in Chromium."""

import pytest
from playwright.async_api import Locator, expect

from bot.client import RosterRow
from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.desk import at_desk, comment, keys, pile, problem
from tests.bot.web.browser.tabs import DESKTOP, PHONE, Tab
from tests.bot.web.panels import result
from tests.bot.work_to_grade import points

pytestmark = pytest.mark.asyncio(loop_scope="module")


def class_list(tab: Tab) -> Locator:
    return tab.page.get_by_role("navigation", name="Submissions")


def entry(tab: Tab, name: str) -> Locator:
    return class_list(tab).get_by_role("button", name=name)


@pytest.mark.long
async def test_one_press_opens_other_work_and_keeps_what_was_typed_and_what_a_colleague_has(
    site: Site,
) -> None:
    await pile(site)
    tab = await at_desk(site, **DESKTOP)
    await expect(entry(tab, "Ada")).to_have_attribute("aria-current", "true")
    await keys(tab, "⌥c-2 Gap.\n", 18)
    await tab.page.get_by_label("Feedback").fill("Nearly.")
    await tab.page.get_by_role("button", name="New comment").click()
    await tab.page.keyboard.type("Half a thought")
    await entry(tab, "Linus").click()
    await tab.desk_shows("S2")
    await expect(entry(tab, "Linus")).to_have_attribute("aria-current", "true")

    await result(await site.other("alan"), "open_piece", piece={"submissionId": "S3"})
    await entry(tab, "Edsger").click()
    await expect(problem(tab)).to_contain_text("Somebody else is grading")
    await expect(entry(tab, "Edsger")).to_contain_text("Alan is grading it")
    await tab.desk_shows("S2")
    await keys(tab, "1", 18)
    await tab.page.keyboard.press("Enter")
    await tab.desk_shows("S1")
    await expect(entry(tab, "Linus")).to_contain_text("Draft grade 18 / 20")
    await expect(class_list(tab)).to_contain_text("1 of 3 graded")
    await expect(comment(tab, "Gap.")).to_be_checked()
    await expect(tab.page.get_by_label("Feedback")).to_have_value("Nearly.")
    await expect(tab.page.locator(".desk-unfinished")).to_contain_text("Half a thought")
    await tab.check_screen("desk-list")
    assert await points(site.client) == {"linus": 18}

    await entry(tab, "Ada").focus()
    for key in ("ArrowDown", "ArrowDown", "Enter"):
        await tab.page.keyboard.press(key)
    await tab.desk_shows("S2")
    await tab.resize(PHONE["viewport"])
    await expect(class_list(tab)).to_have_count(0)


async def test_a_large_class_is_searched_and_hidden_names_leave_only_numbers(site: Site) -> None:
    await pile(site)
    rows = [
        RosterRow(username=f"s{at:03}", display_name=f"Student Aalto{at}", role="student")
        for at in range(197)
    ]
    await site.client.as_user(site.classroom.open_session("root")).import_roster("the-roster", rows)
    tab = await at_desk(site, **DESKTOP)
    await expect(class_list(tab).get_by_role("listitem")).to_have_count(200)
    await expect(entry(tab, "Ada")).to_be_in_viewport()
    await tab.screenshot("desk-list-large")
    await class_list(tab).get_by_label("Search by name").fill("eds")
    await expect(class_list(tab).get_by_role("listitem")).to_have_count(1)
    await entry(tab, "Edsger").click()
    await tab.desk_shows("S3")
    await tab.button("Hide names").click()
    await expect(class_list(tab).locator("bdi")).to_have_text([f"Submission {each}" for each in (1, 2, 3)])
    await expect(entry(tab, "Submission 3")).to_have_attribute("aria-current", "true")
