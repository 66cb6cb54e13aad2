"""A student rates their team in one grid."""

import re
from uuid import uuid4

import pytest
from playwright.async_api import expect

from bot.client import NewTeamRating, TeammateScore, TeamRatings
from tests.bot.web.browser.tabs import PHONE

pytestmark = pytest.mark.asyncio(loop_scope="module")

COMMENT = 'Linus said "x=1".\nThen he left.'


async def test_all_ratings_and_the_comment_outlast_a_reload_and_are_sent_with_one_press(site) -> None:
    grace = await site.other("grace")
    rules = 'ratings=2037-11-13 ratingcriteria="Effort, Communication"'
    for line in (f"/newassignment Bridge 20 2037-11-03 {rules} Build it.", "/setteams A1 ada edsger linus"):
        await grace.say(line)
        await grace.press("Confirm")
    ada = await site.open("ada", **PHONE)
    await ada.say("/rateteam Bridge", "Send ratings")
    rows = ada.page.get_by_role("radiogroup")
    await expect(rows).to_have_count(6)
    for score in range(5):
        await rows.nth(score).get_by_label(str(score)).check()
    await ada.press("Send ratings", "Choose a rating in every row.")
    await ada.check_screen("ratings-phone")
    await ada.page.get_by_label("Comment for the staff").fill(COMMENT)
    await ada.page.wait_for_function("() => dispatchEvent(new Event('beforeunload', {cancelable: true}))")
    await ada.page.reload()
    await expect(rows.nth(4).get_by_label("4")).to_be_checked()
    await ada.page.get_by_role("radiogroup", name="Communication: You").get_by_label("5").check()
    await ada.press("Send ratings", "You have rated your team")

    (ratings,) = await site.client.as_user(site.classroom.open_session("ada")).get_all(TeamRatings)
    (own,) = (each for each in ratings.teams[0].members if each.username == "ada")
    given = {(each.student, each.criterion): each.score for each in own.given}
    assert (sorted(given.values()), given["ada", 0], given["ada", 1]) == ([0, 1, 2, 3, 4, 5], 2, 5)
    assert own.comment == COMMENT
    await ada.press("Edit", "Send ratings")
    await expect(rows.last.get_by_label("5")).to_be_checked()
    await expect(ada.page.get_by_label("Comment for the staff")).to_have_value(COMMENT)


@pytest.mark.long
async def test_a_student_reads_that_ratings_have_changed_the_grade(site) -> None:
    grace = await site.other("grace")
    for line in (
        "/newassignment Bridge 20 2037-11-03 ratings=2037-11-13 Build it.",
        "/setteams A1 ada edsger linus",
    ):
        await grace.say(line)
        await grace.press("Confirm")
    scores = [
        TeammateScore(student=name, score=score) for name, score in (("ada", 2), ("edsger", 4), ("linus", 4))
    ]
    for name in ("edsger", "linus"):
        client = site.client.as_user(site.classroom.open_session(name))
        await client.post(uuid4().hex, NewTeamRating(assignment_id="A1", scores=scores))
    await client.submit(uuid4().hex, "A1", "A beam.", ())
    await grace.say("/ratinggrades A1")
    await grace.press("Save as draft grades")
    await grace.say("/grade A1 ada 15")
    await grace.press("Give the whole team these points")
    await grace.say("/release A1")
    await grace.press("Release")
    ada = await site.open("ada", **PHONE)
    await ada.page.goto(f"{ada.url}#grades/A1")
    await expect(ada.page.locator("#place")).to_contain_text("9 / 20")
    await ada.screenshot("rated-grade")
    await expect(ada.page.locator("#place")).to_contain_text(re.compile(r"Ratings of teammates\W*−6"))
