"""Lists in the page."""

from datetime import timedelta

import pytest
from playwright.async_api import expect

from tests.bot.web.browser.tabs import PHONE
from tests.bot.web.documents import Course

pytestmark = pytest.mark.asyncio(loop_scope="module")

MARKUP = '<script>alert(1)</script> "a:b" \\'


async def test_a_list_is_searched_in_its_place_and_a_row_opens_its_item(site) -> None:
    grace = await site.other("grace")
    for number in range(1, 10):
        title = MARKUP.replace("\\", "\\\\").replace('"', '\\"') if number == 9 else f"Sheet {number}"
        await grace.say(f'/newassignment "{title}" 20 +{number}d Compute it.')
        await grace.press("Confirm")
    ada = await site.open("ada", **PHONE)
    await grace.say("/newassignment Proof 20 +110min Prove it.")
    await grace.press("Confirm")
    await expect(ada.overview.locator(".badge.bad")).to_have_text("Due within 2 hours")
    place = await ada.visit("show me all assignments", MARKUP)
    rows, search = place.locator(".row"), place.get_by_role("searchbox")
    await expect(rows).to_have_count(10)
    await expect(place.locator(".badge.bad")).to_have_text("Due within 2 hours")
    await expect(ada.replies("10 assignments")).not_to_contain_text("Sheet")
    await ada.check_screen("list-phone")

    await search.fill("sheet")
    await expect(rows).to_have_count(8)
    await grace.say('/newassignment "Sheet 10" 20 +10d Count it.')
    await grace.press("Confirm")
    await expect(rows).to_have_count(9)
    await expect(search).to_be_focused()

    await rows.last.click()
    await expect(ada.reader).to_contain_text("Count it.")
    await ada.check_screen("assignment-phone")
    await ada.page.go_back()
    await expect(search).to_have_value("sheet")
    await expect(rows.last).to_be_in_viewport()


@pytest.mark.long
async def test_the_gradebook_on_a_phone_follows_a_colleague(site, monkeypatch) -> None:
    monkeypatch.setattr("bot.commands.overview.for_staff.FRESH", timedelta(hours=1))
    course = Course(site.client)
    await course.hand_in("linus", await course.assign(), {"a.txt": "My proof."})
    grace, elsewhere = await site.open("grace", **PHONE), await site.other("grace")
    await grace.place("Class").tap()
    await grace.place("Gradebook").tap()
    names = grace.view.get_by_role("rowheader")
    await expect(names).to_have_text(["Ada ada", "Edsger edsger", "Linus linus"])
    await elsewhere.say("/grade S1 7")
    await expect(grace.view.get_by_role("gridcell").last).to_have_text("7*")
    await grace.check_screen("gradebook-phone")
    await grace.view.get_by_role("searchbox").fill("LÍN")
    await expect(names).to_have_text(["Linus linus"])
    await grace.view.get_by_role("searchbox").fill("xyz")
    await expect(grace.view).to_contain_text("No student matches these filters.")

    await grace.visit("/submissions", "1 submission")
    await grace.view.get_by_role("listitem").tap()
    await grace.button("Open a.txt").tap()
    await expect(grace.panel).to_contain_text("My proof.")
    await grace.page.go_back()
    await expect(grace.panel).to_have_count(0)
    await expect(grace.view).to_contain_text("Current grade")


@pytest.mark.long
async def test_formulas_in_a_question_are_typeset_unless_they_define_commands(site) -> None:
    ada = await site.other("ada")
    await ada.say(r"/ask instructor Is $\def\a{b}\a$ or $x^2$ worth $5 and $6? $$\frac{1}{2}$$ See `$y$`.")
    grace = await site.open("grace", **PHONE)
    inbox = await grace.visit("/inbox", "Unanswered 1")
    await inbox.locator(".thread-rows button").tap()
    question = grace.view.locator(".post")
    await expect(question.locator("math")).to_have_count(2)
    await expect(question).to_contain_text(r"Is $\def\a{b}\a$ or")
    await expect(question).to_contain_text("worth $5 and $6?")
    await expect(question.locator("code")).to_have_text("$y$")


@pytest.mark.long
async def test_the_button_of_a_setting_says_what_it_does(site) -> None:
    ada = await site.open("ada", **PHONE)
    await ada.say("/settings", "Switch to Deutsch")
    await ada.press("Turn on: Daily digest", "at 18:00")
    await expect(ada.button("Turn off: Daily digest")).to_have_text("Turn off")
