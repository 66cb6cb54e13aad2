"""A live poll on the projector and on the students' phones."""

import pytest
from playwright.async_api import Locator, expect

from tests.bot.web.browser.slips import tap_twice
from tests.bot.web.browser.tabs import PHONE, Tab

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def window_of(tab: Tab, opener: Locator) -> Tab:
    async with tab.page.context.expect_page() as opening:
        await opener.click()
    return Tab(await opening.value, tab.url)


@pytest.mark.long
async def test_a_poll_is_prepared_in_rows_corrected_and_opened_with_one_press(site) -> None:
    grace = await site.open("grace", viewport={"width": 1366, "height": 768})
    await grace.place("Polls").click()
    await expect(grace.view).to_contain_text("No polls yet")
    await grace.screenshot("polls-empty")
    await grace.view_button("Prepare a poll").click()
    await grace.page.get_by_role("textbox", name="Question").fill("Which solves $y' = -y^2$?")
    rows = grace.page.get_by_role("textbox", name="Choice")
    await rows.first.fill("$y = 1 / x$")
    await grace.button("Save and preview").click()
    await expect(grace.page.locator(".rows-error")).to_contain_text("at least two")
    await rows.nth(1).fill("dx/dt=x^2")
    await grace.screenshot("polls-form")
    await grace.button("Save and preview").click()
    choices = grace.view.locator(".poll-preview button")
    await expect(choices.first.locator("math")).to_be_visible()
    await grace.view_button("Edit the poll").click()
    await grace.button("Add a choice").click()
    await rows.nth(2).fill("1 / 2")
    await grace.button("Save").click()
    await expect(choices).to_contain_text(["y", "dx/dt=x^2", "1 / 2"])
    await grace.check_screen("polls-preview")

    await (await site.other("alan")).say("/preparepoll Is it clear? yes / no")
    await grace.resize({"width": 390, "height": 760})
    await grace.place("Course").click()
    await grace.place("Polls").click()
    await grace.view_button("Open the poll").first.click()
    await expect(grace.view_button("Close the poll")).to_be_visible()
    await grace.screenshot("polls-opened-phone")
    await grace.page.goto(f"{grace.url}#polls")
    await (await site.other("ada")).say("/vote c")
    await expect(grace.view.locator("tbody", has_text="Open now")).to_contain_text("1 vote")
    await grace.check_screen("polls-phone")

    await grace.page.evaluate("() => { window.open = () => null }")  # as with a pop-up blocker
    await grace.view_button("Projector view").click()
    await grace.check_screen("polls-blocked")
    wall = await window_of(grace, grace.page.get_by_role("link", name="Open in a new tab"))
    next_poll = wall.button("Open the next prepared poll")
    await tap_twice(wall, wall.button("Close the poll"), wall.page.locator(".poll-rows"), onto=next_poll)
    await expect(grace.view).to_contain_text("Past polls")
    for outdated in ("Open now", "is open", "Close the poll"):
        await expect(grace.page.locator("body")).not_to_contain_text(outdated)
    await next_poll.click()
    await expect(grace.view.locator("tbody", has_text="Open now")).to_contain_text("0 votes")
    await grace.resize({"width": 1366, "height": 768})
    await grace.screenshot("polls-list")


async def test_the_projector_shows_nothing_of_the_page_after_leaving_a_reload_or_a_sign_out(site) -> None:
    grace = await site.open("grace")
    wall = Tab(await grace.page.context.new_page(), grace.url)

    async def shows_only(words: str) -> None:
        await expect(wall.page.locator("main")).to_contain_text(words)
        assert "grace" not in (await wall.page.content()).lower()
        await expect(wall.page.locator("a, nav, #history")).to_have_count(0)

    await wall.page.goto(f"{grace.url}#projector", wait_until="commit")
    await wall.button("Leave the projector view").click()
    await shows_only("You can close this window")
    await shows_only("You are still signed in")
    await wall.check_screen("poll-projector-left")
    await wall.page.reload()
    await shows_only("No poll is open")
    await grace.from_account("Sign out")
    await shows_only("Sign in to the course in another window")


async def test_a_class_votes_twice_with_one_tap_and_the_projector_names_nobody(site) -> None:
    ada, grace = await site.open("ada", **PHONE), await site.open("grace")
    await grace.visit(
        "/poll Who elects a leader among $2f + 1$ servers? the clients / a majority / `node-1`", "Votes"
    )
    wall = await window_of(grace, grace.view_button("Projector view"))
    ballot, count = ada.page.locator(".ballot"), wall.page.locator(".projector-count")
    await ballot.get_by_role("button", name="the clients").tap()
    await expect(ballot).to_contain_text("Your vote is counted. You are marked present.")
    await expect(count).to_have_text("1")

    await wall.button("Require a room code").click()
    code = await wall.page.get_by_text("Room code").locator("strong").inner_text()
    await ballot.get_by_label("room code").fill(code)
    await ada.check_screen("poll-phone")
    await ballot.get_by_role("button", name="Send").tap()
    await expect(ballot).to_contain_text("You are marked present.")
    # He scans the QR code, and has to sign in first.
    linus = await site.open("linus", fragment=f"#vote/{code}", **PHONE)
    await linus.page.get_by_role("button", name="a majority").tap()
    await expect(linus.page.locator(".ballot")).to_contain_text("You are marked present.")
    await linus.say("/ask instructor Why so early?", "instructors")
    await expect(count).to_have_text("2")
    await wall.screenshot("poll-projector-open")
    assert not [
        each for each in ("race", "Ada", "inus", "early", "%") if each in await wall.page.inner_text("body")
    ]

    await wall.button("Close the poll").click()
    await expect(ballot).to_contain_text("50% (1)")
    await wall.button("Ask again").click()
    await ballot.get_by_role("button", name="a majority").tap()
    await expect(ballot).to_contain_text("Your vote is counted.")
    await ada.page.reload()
    await expect(ballot.get_by_role("button", pressed=True)).to_contain_text("a majority")
    await wall.button("Close the poll").click()
    await expect(wall.page.get_by_role("listitem").nth(1)).to_contain_text("100% (1)before: 50%")
    await wall.check_screen("poll-projector-result")
    await ada.screenshot("poll-phone-result")

    await wall.button("New poll").click()
    await wall.page.get_by_label("Question").fill("Is it clear?")
    await wall.button("Open the poll").click()
    await expect(ballot.get_by_role("button", name="Yes")).to_be_visible()
    await expect(ada.history).not_to_contain_text("Who elects")

    assert wall.problems == []
    await grace.page.goto(f"{site.served.url}#attendance/D1")
    await grace.view.get_by_role("checkbox", name="Ada").uncheck()
    await expect(grace.page.locator("#place")).to_contain_text("Saved")
    await grace.screenshot("attendance")


@pytest.mark.long
async def test_the_poll_appears_although_the_query_had_the_cookie_from_before_the_sign_in(site) -> None:
    await (await site.other("grace")).say("/poll Who leads? one / all")
    ada = await site.open("ada", **PHONE)
    await expect(ada.page.locator(".ballot")).to_be_visible()  # so no real 401 follows the staged one
    await ada.intercept("api/actions/current_poll", lambda route: route.fulfill(status=401, json={}))
    await ada.page.reload()
    await expect(ada.page.locator(".ballot")).to_contain_text("Who leads?")


@pytest.mark.long
async def test_a_slow_read_of_the_poll_does_not_undo_the_mark_of_a_vote(site) -> None:
    ada, grace = await site.open("ada", **PHONE), await site.other("grace")
    await grace.say("/poll Who leads? one / all")
    ballot = ada.page.locator(".ballot")
    await expect(ballot).to_be_visible()
    held = await ada.hold("api/actions/current_poll")
    await grace.press("Require a room code")
    reading = await held.get()
    before_the_vote = await reading.fetch()
    await ballot.get_by_role("button", name="one").tap()
    await expect(ballot).to_contain_text("Your vote is counted.")
    async with ada.page.expect_request("**/current_poll"):
        await reading.fulfill(response=before_the_vote)
    await expect(ballot).to_contain_text("Your vote is counted.")
