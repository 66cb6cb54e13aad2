"""Late work after a solution, and an earlier attempt that counts, on the page."""

import pytest
from playwright.async_api import expect

from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.tabs import PHONE
from tests.bot.web.forms import confirmed

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def test_staff_accept_work_after_the_solution_and_then_count_the_earlier_attempt(site: Site) -> None:
    staff, student = await site.other("grace"), await site.other("ada")
    await confirmed(staff, "/newassignment Proofs 10 +1d Prove it.")
    await confirmed(staff, "/changeassignment A1 due=2020-01-01")
    await student.say("/submit A1 My own.")
    await student.press("Hand in")
    solution = await staff.upload("proofs.md", b"By induction.")
    await staff.say('/upload "Proofs solutions" notify=no', files=[solution])

    ada = await site.open("ada", fragment="#submit/A1", **PHONE)
    await expect(ada.view).to_contain_text("late work counts only if an instructor accepts it")
    await ada.page.get_by_label("Or write your answer").fill("By induction.")
    await ada.check_screen("held-sheet")
    await expect(await ada.hand_in()).to_contain_text("The solution has been published")
    await ada.check_screen("held-receipt")

    grace = await site.open("grace", viewport={"width": 1366, "height": 768})
    await expect(grace.overview).to_contain_text("late, after the solution was published")
    await grace.check_screen("held-overview")
    await grace.overview.get_by_role("button", name="1 submission waits").click()
    await grace.page.get_by_role("button", name="Ada · Proofs").last.click()
    await expect(grace.view).to_contain_text("it may be a copy. Should it count anyway?")
    await grace.check_screen("held-question")
    await grace.choose("Accept despite the solution")
    await grace.shows("Accepted Ada · Proofs (attempt 2)")

    await grace.visit("/submissions S3", "An instructor has accepted it")
    await grace.choose("All attempts")
    await grace.view_button("Ada · Proofs").click()
    await grace.check_screen("earlier-attempt")
    await grace.choose("Count attempt 1")
    await grace.shows("Attempt 2 of Ada no longer counts.")
    await grace.check_screen("count-attempt-card")
    await grace.press("Confirm", "Attempt 1 counts now")
    await ada.page.goto(f"{ada.url}#submissions")
    await expect(ada.view).to_contain_text("Does not count")
    await ada.check_screen("set-aside")
