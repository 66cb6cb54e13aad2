"""What the user works on is on the screen, uncovered and current."""

import re
from datetime import UTC, datetime, timedelta
from uuid import uuid4

import pytest
from playwright.async_api import Locator, expect

from bot.client import AssignmentRules, RubricLine
from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.coursework import QUESTIONS, add_photos
from tests.bot.web.browser.desk import at_desk, pile, problem
from tests.bot.web.browser.tabs import PHONE, Tab
from tests.bot.web.documents import Course
from tests.bot.web.room import set_assignment

pytestmark = pytest.mark.asyncio(loop_scope="module")

LAPTOP = {"viewport": {"width": 1366, "height": 768}}
NARROW = PHONE | {"viewport": {"width": 390, "height": 844}}
WITH_KEYBOARD = {"width": 390, "height": 480}
_IS_UNCOVERED = """(element) => {
    const { left, width, top, bottom } = element.getBoundingClientRect();
    const x = left + width / 2;
    return [top + 2, bottom - 2].every((y) => element.contains(document.elementFromPoint(x, y)));
}"""


async def expect_uncovered(element: Locator) -> None:
    await element.page.wait_for_function(_IS_UNCOVERED, arg=await element.element_handle())


async def visit_fields(tab: Tab, area: Locator) -> None:
    """Goes down and up through the fields, while a keyboard takes half of the screen."""
    fields = area.locator("textarea, input.input, select").filter(visible=True)
    await fields.first.focus()
    await tab.resize(WITH_KEYBOARD)
    await expect_uncovered(fields.first)
    found = await fields.all()
    for field in (*found, *reversed(found)):
        await field.focus()
        await expect_uncovered(field)
    await tab.resize(NARROW["viewport"])


@pytest.mark.parametrize(("comments", "criteria"), [(6, 4), (20, 10)])
async def test_the_desk_shows_points_and_feedback_beside_the_comments(
    site: Site, comments: int, criteria: int
) -> None:
    rubric = [RubricLine(criterion=f"Part {number}", points=20 // criteria) for number in range(criteria)]
    await pile(site, rubric=tuple(rubric))
    grace = await site.other("grace")
    piece = (await grace.act("open_pile", {"assignment": "A1"}))["result"]["desk"]["work"]["piece"]
    for number in range(comments):
        words = f"Remark {number}: say why the assumption about the clocks can fail."
        await grace.act("write_comment", {"piece": piece, "wording": {"words": words, "points": 0}})
    tab = await at_desk(site, **LAPTOP)
    page, rows = tab.page, tab.page.locator(".desk-comments > li")
    await expect(rows).to_have_count(comments)
    for shown in (rows.first, tab.button("New comment"), page.locator("#desk-total, #desk-feedback").first):
        await expect_uncovered(shown)
    await expect_uncovered(rows.nth(5))
    await expect_uncovered(page.get_by_label(f"Part {criteria - 1}"))
    await rows.last.locator("input").focus()
    await expect_uncovered(page.locator("#desk-feedback"))

    await page.get_by_label("Part 1").fill("9")
    await page.keyboard.press("Enter")
    await expect(problem(tab)).to_contain_text(f"Part 1: must be 0 to {20 // criteria}, you sent 9")
    await expect(page.locator(".desk [aria-invalid=true]")).to_have_value("9")
    await expect_uncovered(page.locator("#desk-feedback"))
    await tab.check_screen(f"desk-{comments}-comments")

    await page.get_by_label("Part 1").fill("1")
    await page.keyboard.press("Control+Enter")
    await tab.desk_shows("S2")
    await expect(page.locator(".desk [aria-invalid=true]")).to_have_count(0)
    undo = page.locator(".desk-status").get_by_role("button", name="Undo")
    await tab.screenshot(f"desk-{comments}-saved")
    size = await undo.bounding_box()
    await page.locator(".desk-note").evaluate("(note) => note.append(' A long title.'.repeat(20))")
    assert (await undo.bounding_box())["width"] == size["width"]


async def test_nothing_covers_the_note_or_hand_in_on_a_phone(site: Site) -> None:
    grace = await site.other("grace")
    await set_assignment(grace)
    tab = await site.open("ada", fragment="#assignments/A1", **NARROW)
    await tab.view_button("Hand in").tap()
    await add_photos(tab, 1, 2, 3)
    note, hand_in = tab.page.get_by_label("Text to add"), tab.view_button("Hand in")
    await note.focus()
    await tab.type("Page 2 is sideways.\nSo is page 1.\nSorry.")
    await expect_uncovered(note)
    await visit_fields(tab, tab.view)
    before = await hand_in.bounding_box()

    await grace.say("/announce We meet in the big hall.")
    await grace.press("Confirm")
    await expect(tab.notice).to_contain_text("big hall")
    assert await hand_in.bounding_box() == before
    await expect_uncovered(hand_in)
    await tab.check_screen("note-phone")

    held = await tab.hold("api/actions/hand_in")
    await hand_in.tap()
    await expect(tab.view).to_contain_text("The course's server is not answering yet.")
    await (await held.get()).continue_()
    await expect(tab.receipt).to_contain_text("Handed in")


async def test_no_bar_covers_a_field_of_a_form_a_thread_the_desk_or_a_quiz(site: Site) -> None:
    await pile(
        site, rubric=(RubricLine(criterion="clarity", points=8), RubricLine(criterion="proof", points=12))
    )
    staff = await site.other("grace")
    await staff.say("/newquiz Terms +7d", files=[await staff.upload("quiz.txt", QUESTIONS)])
    await staff.press("Confirm")

    grace = await site.open("grace", fragment="#assignments/A1", **NARROW)
    await grace.choose("Edit")
    await visit_fields(grace, grace.task)
    await grace.task.get_by_role("button", name="Close", exact=True).first.tap()
    await grace.send("/gradenext A1")
    await grace.desk_shows("S1")
    await grace.screenshot("desk-phone")
    await visit_fields(grace, grace.page.locator(".desk-card"))

    ada = await site.open("ada", fragment="#questions/new", **NARROW)
    await visit_fields(ada, ada.view)
    await ada.say("/quiz Terms", "Question 5")
    await visit_fields(ada, ada.page.locator(".quiz"))


async def test_times_count_down_without_a_request(site: Site) -> None:
    grace, due = await Course(site.client).of("grace"), datetime.now(UTC) + timedelta(minutes=45, seconds=59)
    rubric = (RubricLine(criterion="clarity", points=8), RubricLine(criterion="proof", points=12))
    await grace.add_assignment(uuid4().hex, "Essay", "Write.", 20, due, AssignmentRules(rubric=rubric))
    tab = await site.open("ada", fragment="#assignments/A1", **NARROW)
    await expect(tab.view.locator(".page-facts")).to_contain_text(re.compile(r"in 4\d minutes"))
    assert "clarity (8 points)\nproof (12 points)" in await tab.view.inner_text()
    await tab.check_screen("assignment-counting")
    await tab.view_button("Hand in").tap()
    await expect(tab.view).to_contain_text(re.compile(r"Due\s*in 4\d minutes"))

    tab.failures_allowed = "ERR_"
    await tab.page.context.set_offline(True)
    for left, words in ((4.9, "in [1-4] minutes?"), (-10.1, r"1\d minutes ago")):
        await tab.page.context.clock.set_fixed_time(due - timedelta(minutes=left))
        await expect(tab.view).to_contain_text(re.compile(rf"Due\s*{words}"))


async def test_a_wrong_password_is_refused_in_view(site: Site) -> None:
    tab = await site.open(**PHONE | {"viewport": WITH_KEYBOARD})
    form = tab.page.get_by_role("form", name="Sign in")
    await form.get_by_label("User name").fill("ada")
    await form.get_by_label("Password").fill("a mistyped secret")
    await tab.page.keyboard.press("Enter")
    await expect(form.get_by_role("alert")).to_have_text("Wrong user name or password.")
    await expect_uncovered(form.get_by_role("alert"))
    await expect_uncovered(form.get_by_label("Password"))
    await tab.screenshot("wrong-password")


@pytest.mark.parametrize("has_https", [True, False])
async def test_the_invitation_is_copied(site: Site, has_https: bool) -> None:
    tab = await site.open("grace", permissions=["clipboard-read", "clipboard-write"], **LAPTOP)
    if not has_https:
        await tab.page.evaluate("navigator.clipboard.writeText = undefined")
    card = await tab.say("/invite", "Invitation to")
    await card.get_by_role("button", name="Copy", exact=True).click()
    await expect(card.get_by_role("button", name="Copied")).to_be_visible()
    assert (
        await tab.page.evaluate("navigator.clipboard.readText()") == await card.locator("code a").inner_text()
    )
    await tab.check_screen("invitation-copied")
