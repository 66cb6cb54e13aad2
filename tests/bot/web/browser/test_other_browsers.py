"""One short walk in Firefox and one in WebKit. All other tests of the page use Chromium."""

import pytest

from bot.client import Submission
from tests.bot.web.browser.webdriver import window
from tests.bot.web.serving import serving
from tests.solo.demo_course import ACCOUNTS, fifth_week, signed_in

ENTER = "\ue007"


@pytest.mark.parametrize(("engine", "width"), [("firefox", 1280), ("webkit", 500)])
async def test_a_student_signs_in_asks_hands_in_and_reads(engine, width, tmp_path) -> None:
    (tmp_path / "home").mkdir()
    (work := tmp_path / "herons.txt").write_text("Twelve herons.")
    async with (
        fifth_week() as classroom,
        serving(classroom.client, tmp_path) as served,
        window(engine, tmp_path / "home") as page,
    ):
        await page.open(served.url, width, 900)
        await page.type("[autocomplete=username]", "bilal")
        await page.type("[autocomplete=current-password]", ACCOUNTS["bilal"].password + ENTER)
        await page.find("#overview", "Replication quiz")

        await page.press(".bar a", "Grades")
        await page.find("#place", "Retry lab")
        await page.run("location.hash = 'assignments'")
        await page.press("#place .menu > button")
        await page.find(".menu-items button")
        await page.press("#place .menu > button")
        await page.press("#place button", "Five logs")
        await page.press("#place button.primary", "Hand in")
        await page.choose_file("Add files", work)
        await page.find(".work-sheet", work.name)
        await page.press(".work-decision button", "Hand in")
        await page.find(".work-receipt", "Receipt")

        await page.type("textarea#input", f"show me the materials{ENTER}")
        await page.press("#place button", "Time and clocks")
        await page.find(".panel .prose", "Lamport")
        assert await page.problems() == []

        handed_in = await (await signed_in(classroom, "bilal")).get_all(Submission)
        assert (work.name, 14) in [(file.name, file.size) for each in handed_in for file in each.files]
