"""A live poll on the projector and on the students' phones."""

from __future__ import annotations

import pytest
from playwright.async_api import expect

from tests.bot.web.browser.tabs import PHONE

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def test_a_class_votes_twice_with_one_tap_and_the_projector_names_nobody(site) -> None:
    ada, grace = await site.open("ada", **PHONE), await site.open("grace")
    await grace.say(
        "/poll Who elects a leader among $2f + 1$ servers? the clients / a majority / `node-1`", "is open"
    )
    await grace.button("Projector view").click()
    ballot, count = ada.page.locator(".ballot"), grace.page.locator(".projector-count")
    await ballot.get_by_role("button", name="the clients").tap()
    await expect(ballot).to_contain_text("Your vote is counted. You are marked present.")
    await expect(count).to_have_text("1")

    await grace.button("Require a room code").click()
    code = await grace.page.get_by_text("Room code").locator("strong").inner_text()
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
    await grace.screenshot("poll-projector-open")
    assert not [
        each for each in ("race", "Ada", "inus", "early", "%") if each in await grace.page.inner_text("body")
    ]

    await grace.button("Close the poll").click()
    await expect(ballot).to_contain_text("50% (1)")
    await grace.button("Ask again").click()
    await ballot.get_by_role("button", name="a majority").tap()
    await expect(ballot).to_contain_text("Your vote is counted.")
    await ada.page.reload()
    await expect(ballot.get_by_role("button", pressed=True)).to_contain_text("a majority")
    await grace.button("Close the poll").click()
    await expect(grace.page.get_by_role("listitem").nth(1)).to_contain_text("100% (1)before: 50%")
    await grace.check_screen("poll-projector-result")
    await ada.screenshot("poll-phone-result")

    await grace.button("New poll").click()
    await grace.page.get_by_label("Question").fill("Is it clear?")
    await grace.button("Open the poll").click()
    await expect(ballot.get_by_role("button", name="Yes")).to_be_visible()
    await expect(ada.history).not_to_contain_text("Who elects")

    await grace.page.goto(f"{site.served.url}#attendance/D1")
    await grace.view.get_by_role("button", name="Mark absent").first.click()
    await expect(grace.page.locator("#place")).to_contain_text("entered by staff")
    await grace.screenshot("attendance")


async def test_the_poll_appears_although_the_query_had_the_cookie_from_before_the_sign_in(site) -> None:
    await (await site.other("grace")).say("/poll Who leads? one / all")
    ada = await site.open("ada", **PHONE)
    await expect(ada.page.locator(".ballot")).to_be_visible()  # so no real 401 follows the staged one
    await ada.intercept("api/actions/current_poll", lambda route: route.fulfill(status=401, json={}))
    await ada.page.reload()
    await expect(ada.page.locator(".ballot")).to_contain_text("Who leads?")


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
