"""A main button takes all that is typed, at its first press."""

import re

import pytest
from playwright.async_api import expect

from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.coursework import add_photos
from tests.bot.web.browser.desk import RUBRIC, at_desk, open_grid, pile, scores
from tests.bot.web.browser.slips import expire_dialog
from tests.bot.web.browser.tabs import Tab
from tests.bot.web.documents import Course
from tests.bot.web.room import announce, handed_in
from tests.world import PEOPLE

pytestmark = pytest.mark.asyncio(loop_scope="module")

PHONE = {"viewport": {"width": 390, "height": 844}, "is_mobile": True, "has_touch": True}
LAPTOP = {"viewport": {"width": 1366, "height": 768}}
NOTE = "How am I doing?"
"""In the chat, this would be a request."""


async def at_draft(site: Site) -> Tab:
    await Course(site.client).assign()
    tab = await site.open("ada", fragment="#assignments/A1", **PHONE)
    await tab.view_button("Hand in").tap()
    await add_photos(tab, 1)
    await tab.press("Save as draft", "attempt 1?")
    await expect(tab.button("Remove Photo 1")).to_be_visible()
    return tab


async def test_hand_in_takes_the_note_as_typed_or_waits_if_that_is_refused(site: Site) -> None:
    tab = await at_draft(site)
    note = tab.page.get_by_label("Text to add")
    await note.fill(PEOPLE["ada"].password)
    await tab.button("Hand in").tap()
    await tab.shows("password")
    assert await handed_in(site.client) == []

    await tab.view_button("Hand in").dispatch_event("click")
    await note.fill(NOTE)
    await tab.screenshot("hand-in-with-note")
    await tab.task.get_by_role("button", name="Hand in", exact=True).tap()
    await tab.shows("Receipt")
    ((text, files),) = await handed_in(site.client)
    assert (text, len(files)) == (NOTE, 1)


@pytest.mark.long
async def test_hand_in_takes_the_note_also_after_a_long_pause(site: Site) -> None:
    tab = await at_draft(site)
    await tab.page.get_by_label("Text to add").fill(NOTE)
    await expire_dialog(site, tab)
    await announce(await site.other("grace"), "No lecture today.")
    await expect(tab.notice).to_contain_text("No lecture today.")
    await tab.press("Hand in", "Receipt")
    assert [text for text, _files in await handed_in(site.client)] == [NOTE]


@pytest.mark.long
async def test_the_card_in_the_chat_takes_what_the_message_box_has_for_it(site: Site) -> None:
    await Course(site.client).assign()
    tab = await site.open("ada")
    await tab.say("/submit A1 One.", "attempt 1?")
    await tab.box.fill(NOTE)
    await tab.press("Hand in", "Receipt")
    assert await handed_in(site.client) == [(f"One.\n\n{NOTE}", [])]

    await tab.say("/personal I was ill last week.", "I was ill")
    await tab.box.fill("Can we talk?")
    await tab.replies().last.locator("[data-press^='confirm:']").click()
    await expect(await tab.shows("Sent to the instructors")).to_contain_text("Can we talk?")


async def test_a_quiz_is_handed_in_with_the_essay_that_is_still_being_saved(site: Site) -> None:
    grace = await site.other("grace")
    await grace.say("/newquiz Raft +7d", files=[await grace.upload("q.txt", b"Why?\n[essay]\n")])
    await grace.press("Confirm")
    tab = await site.open("ada", **PHONE)
    page = await tab.say("/quiz Raft", "Question 1")
    await tab.say("What is a quorum?", "From the tutor")
    held = await tab.hold("api/actions/save_answer")
    await page.get_by_role("textbox").fill("Majorities overlap.")
    await tab.button("Hand in").tap()
    saving = await held.get()
    await tab.button("Hand in now").tap()
    await tab.shows("Waiting until your answers are saved")
    await saving.continue_()
    await tab.shows("Receipt")
    assert "Majorities overlap." in (await handed_in(site.client))[0][0]


@pytest.mark.long
async def test_a_form_takes_the_names_that_are_typed_and_not_chosen(site: Site) -> None:
    tab = await site.open("grace")
    await Course(site.client).assign()
    await tab.say("/setteams A1", "Add a team")
    members = tab.page.get_by_role("combobox", name="Members")
    for at, name in enumerate(("lin", "Ada")):
        await tab.button("Add a team").click()
        await members.nth(at).fill(name)
        await expect(tab.page.get_by_role("listbox").get_by_role("option").first).to_be_visible()
        await members.nth(at).press("Escape")
    await tab.button("Save").click()
    await expect(tab.button("Confirm")).to_be_visible()
    for name in ("Linus", "Ada"):
        await expect(tab.replies().last).to_contain_text(name)


async def test_the_desk_adds_up_and_saves_the_comment_in_its_editor(site: Site) -> None:
    await pile(site, rubric=RUBRIC)
    tab = await at_desk(site, **LAPTOP)
    clarity, proof, adjustment, total = (
        tab.page.get_by_role("textbox", name=name) for name in ("clarity", "proof", "Adjustment", "Points")
    )

    async def shows(*figures: str) -> None:
        await expect(tab.page.locator(".desk-save")).to_contain_text(f"Save {figures[-1]} / 20")
        for field, figure in zip((clarity, proof, adjustment, total), figures, strict=True):
            await expect(field).to_have_value(figure)

    for field, typed, figures in (
        (proof, "10", ("8", "10", "", "18")),
        (adjustment, "-1", ("8", "10", "−1", "17")),
        (total, "19", ("8", "10", "+1", "19")),
        (adjustment, "", ("8", "10", "", "18")),
    ):
        await field.fill(typed)
        await field.press("Enter")
        await shows(*figures)
    await tab.screenshot("desk-figures")
    await tab.button("New comment").click()
    await tab.page.keyboard.type("-2 Vague.")
    await tab.page.locator(".desk-save").click()
    await expect(tab.page.locator(".desk-editor")).to_contain_text("Which criterion?")
    await tab.page.get_by_label("Criterion").select_option("clarity")
    await tab.page.locator(".desk-save").click()
    await tab.desk_shows("S2")
    await tab.page.keyboard.press("Alt+b")
    await tab.desk_shows("S1")
    await shows("6", "10", "", "16")

    grid = await open_grid(site)
    held = await grid.hold("api/actions/enter_scores")
    await grid.page.keyboard.type("18")
    await grid.view_button("Release draft grades").click()
    saving = await held.get()
    await expect(grid.page.get_by_role("dialog")).to_contain_text("Saving…")
    await saving.continue_()
    card = await grid.shows("18 / 20")
    await expect(card).not_to_contain_text(re.compile("Adjustment|Added by the grader"))
    await expect(scores(grid).first).to_contain_text("18")


async def test_typed_points_without_criteria_or_deductions_have_no_adjustment(site: Site) -> None:
    await pile(site)
    tab = await at_desk(site)
    adjustment = tab.page.get_by_role("textbox", name="Adjustment")
    await tab.type("⌥p4\n")
    await expect(tab.page.locator(".desk-save")).to_contain_text("Save 4 / ")
    await expect(adjustment).to_be_hidden()
    await tab.type("\n")
    await tab.desk_shows("S2")
    await tab.type("⌥a-1\n")
    await expect(adjustment).to_have_value("−1")


@pytest.mark.long
async def test_a_vote_takes_the_room_code_that_is_typed(site: Site) -> None:
    grace = await site.other("grace")
    await grace.say("/poll code=yes Is it clear? yes / no")
    tab = await site.open("ada", **PHONE)
    await tab.page.locator(".ballot").get_by_role("button", name="yes").tap()
    await tab.page.get_by_label("type the room code").fill("0000")
    async with tab.page.expect_request("**/api/actions/vote") as vote:
        await tab.page.locator(".ballot").get_by_role("button", name="no").tap()
    assert {"choice": 1, "code": "0000"}.items() <= (await vote.value).post_data_json["data"].items()
