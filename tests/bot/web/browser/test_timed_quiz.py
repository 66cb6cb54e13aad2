"""A quiz with a time limit, on the phones of a student and an instructor."""

import re
import time
from datetime import UTC, datetime, timedelta

import pytest
import pytest_asyncio
from playwright.async_api import expect

from bot.client import NewAddedTime, Submission, TimedAttempt
from lms_cluster.classroom.quizzes import outages
from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.coursework import field
from tests.bot.web.browser.tabs import PHONE
from tests.bot.web.timed_quizzes import publish
from tests.solo.classroom import seated

pytestmark = pytest.mark.asyncio(loop_scope="module")


@pytest_asyncio.fixture(loop_scope="module")
async def site(browser, tmp_path, monkeypatch):
    """The clocks of the nodes and the bot are ahead by `site.ahead[0]`. A jump is no outage."""
    monkeypatch.setattr(outages, "OUTAGE_MIN_MS", 10**9)
    ahead = [timedelta()]
    async with seated(lambda: datetime.now(UTC) + ahead[0]) as classroom:
        site = Site(browser, classroom, tmp_path)
        site.ahead = ahead
        await site.start(clock=lambda: time.time() + ahead[0].total_seconds(), moves_calendar=True)
        try:
            async with site.visitors:
                yield site
        finally:
            await site.stop()


async def test_the_page_counts_down_gets_more_time_and_keeps_the_last_words(site) -> None:
    staff = site.client.as_user(site.classroom.open_session("grace"))
    await publish(staff, datetime.now(UTC) + timedelta(hours=2))
    ada, grace = await site.open("ada", **PHONE), await site.open("grace", **PHONE)
    slow = timedelta(hours=3)
    await ada.page.context.clock.set_system_time(datetime.now(UTC) - slow)

    async def skip_to_end(seconds: int) -> None:
        (attempt,) = await staff.get_all(TimedAttempt)
        ahead = site.ahead[0] + timedelta(milliseconds=attempt.left_ms, seconds=seconds)
        # The device goes first: a page that has already got the server's new time would jump twice.
        await ada.page.context.clock.set_system_time(datetime.now(UTC) + ahead - slow)
        site.ahead[0] = ahead

    await grace.send("/assignments Raft")
    await grace.view_button("Who is writing").click()
    await grace.shows("Nobody is writing")
    await ada.say("/quiz Raft", "You have 20 min.")
    await expect(ada.history).not_to_contain_text("Who elects")
    await ada.check_screen("timed-start-phone")
    started = await ada.hold("api/actions/start_quiz")
    await ada.page.get_by_role("button", name="Start", exact=True).click()
    await expect(ada.page.get_by_role("button", name="Start", exact=True)).to_be_disabled()
    await (await started.get()).continue_()
    await expect(field(ada, 0)).to_be_in_viewport()
    await expect(ada.history).not_to_contain_text("You have 20 min.")
    await ada.screenshot("timed-started-phone")
    timer, essay = ada.page.get_by_role("timer"), field(ada, 2).get_by_role("textbox")
    await field(ada, 0).get_by_label("a majority").check()
    await expect(grace.page.locator(".writers .row")).to_contain_text("1 answer")
    await grace.check_screen("timed-writers-phone")
    await ada.page.reload()
    await essay.scroll_into_view_if_needed()
    await expect(timer).to_have_text(re.compile(r"1\d:\d\d left"))
    await expect(timer).to_be_in_viewport()
    await ada.check_screen("timed-running-phone")

    await grace.press("Add time for all", "How many more minutes?")
    await essay.focus()
    await grace.press("10 min", "Added time cannot be taken back.")
    await grace.press("Confirm", "Added 10 min for 1 student")
    await expect(timer).to_have_text(re.compile(r"2\d:\d\d left"))
    await expect(essay).to_be_focused()
    await expect(essay).to_be_in_viewport()

    await skip_to_end(-55)
    await ada.shows("Last minute")
    await essay.fill("Two majorities overlap.")
    await expect(field(ada, 2).get_by_role("status")).to_contain_text("Saved")
    await ada.check_screen("timed-ending-phone")
    await skip_to_end(1)
    await expect(ada.page.get_by_text("Time is up. Your saved answers count.")).to_be_in_viewport()
    await expect(essay).not_to_be_editable()
    await ada.check_screen("timed-up-phone")

    await staff.post("one-more-minute-for-ada", NewAddedTime(assignment_id="A1", student="ada", minutes=1))
    await expect(essay).to_be_editable()
    held = await ada.hold("api/actions/save_answer")
    await essay.fill("Any two majorities overlap.")
    await skip_to_end(1)
    await expect(essay).not_to_be_editable()
    await (await held.get()).continue_()
    await expect(field(ada, 2)).to_contain_text("Your instructors have it")
    await skip_to_end(120)
    site.classroom.run_scheduled()
    await ada.shows("This attempt is handed in")
    await ada.screenshot("timed-ended-phone")
    (counted,) = await staff.get_all(Submission, assignment_id="A1")
    (listed,) = await staff.get_all(Submission, assignment_id="A1", sent_earlier=True)
    assert "Two majorities" in (await staff.get(Submission, counted.id)).text
    assert "Any two majorities" in (await staff.get(Submission, listed.id)).text
