"""The page tells the bot what it showed when a line was begun."""

import pytest
from playwright.async_api import expect

from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.tabs import PHONE, Tab
from tests.bot.web.room import set_assignment
from tests.bot.work_to_grade import hand_in, points

pytestmark = pytest.mark.asyncio(loop_scope="module")

GRADE = "7 The proof is missing."


async def grader(site: Site, **options) -> Tab:
    await set_assignment(await site.other("alan"))
    await hand_in(site.client)
    return await site.open("grace", **options)


async def move_on_in_another_tab(tab: Tab) -> None:
    other = Tab(await tab.page.context.new_page(), tab.url)
    await other.page.goto(tab.url)
    await other.say("/grade S2", "Cancelled")
    await other.page.close()
    await expect(tab.replies("How many points")).to_have_count(2)


async def test_a_line_reaches_no_other_student_unasked_after_a_reload(site: Site) -> None:
    tab = await grader(site, **PHONE)
    await tab.say("/grade S1", "How many points")
    await tab.box.fill(GRADE)
    await move_on_in_another_tab(tab)
    await tab.page.reload()
    await expect(tab.box).to_have_value(GRADE)
    await tab.press("Send", "I have not used")
    await tab.check_screen("held-line")
    assert await points(site.client) == {}
    await tab.press("For Linus · Essay", "Graded Linus · Essay")
    assert await points(site.client) == {"linus": 7}


@pytest.mark.long
async def test_typing_over_a_line_begins_another(site: Site) -> None:
    tab = await grader(site)
    await tab.say("/grade S1", "How many points")
    await tab.box.fill(GRADE)
    await move_on_in_another_tab(tab)
    await tab.box.select_text()
    await tab.page.keyboard.type("9\n")
    await tab.shows("Graded Linus · Essay")


@pytest.mark.long
async def test_one_tab_may_be_ahead_of_the_bot(site: Site) -> None:
    tab = await grader(site)
    await tab.say("/grade", "Which submission?")
    await tab.box.fill("4")
    await tab.press("Linus · Essay", "How many points")
    await tab.press("Send", "Graded Linus · Essay")
    requests = await tab.hold("api/messages")
    await tab.box.press_sequentially("/grade S3\n5\n/grade S1\n7")
    await (await requests.get()).continue_()
    await expect(tab.replies("How many points")).to_have_count(3)
    await tab.press("Send", "Graded Ada · Essay")
    assert await points(site.client) == {"ada": 7, "linus": 4, "edsger": 5}
