"""The pages of an assignment, of the work and of its grade show what is open, and lead on."""

import pytest

from tests.bot.web.client import Json, Page, text_of
from tests.bot.web.forms import begin, column, submit
from tests.bot.web.room import Room, set_assignment

pytestmark = pytest.mark.slow


async def place(page: Page, name: str, item: str = "") -> Json:
    return (await page.act(name, {"item": item}))["result"]


async def buttons(page: Page, name: str, item: str) -> dict[str, str]:
    return {button["label"]: button["data"] for button in (await place(page, name, item))["buttons"]}


async def with_work(room: Room) -> tuple[Page, Page]:
    grace, ada = await room.open("grace"), await room.open("ada")
    await set_assignment(grace)
    await ada.say("/submit A1 My essay.")
    await ada.press("Hand in")
    return grace, ada


async def test_a_comment_reaches_the_instructors_and_names_the_work(room: Room) -> None:
    grace, ada = await with_work(room)
    press = (await buttons(ada, "assignments", "A1"))["Comment on my work"]
    assert (await buttons(ada, "submissions", "S1"))["Comment on my work"] == press
    await begin(ada, press)
    assert ada.chat["recipient"]["name"] == "Private comment on Essay (attempt 1)"
    await ada.say("Page 2 is blurry.")
    await ada.press("Send")
    await grace.shows("Essay (attempt 1): Page 2 is blurry.")
    linus = await room.open("linus")
    assert "blurry" not in str(await place(linus, "assignments", "A1"))
    assert "blurry" not in text_of(await linus.say("/questions Q1"))
    assert (await linus.say("/personal submission=S1 Mine."))["kind"] == "refusal"


async def test_more_time_can_be_asked_for_after_handing_in_and_is_shown_while_it_waits(room: Room) -> None:
    grace, ada = await with_work(room)
    form = await begin(ada, (await buttons(ada, "assignments", "A1"))["Ask for more time"])
    assert column(form, "kind")["assignment"] == "fixed"
    await submit(ada, form, assignment="A1", due="2037-11-09 18:00")
    await ada.press("Send")
    assert "asked for time until Mon 9 Nov" in str(await place(ada, "assignments", "A1"))
    await grace.shows("asks for more time")
    await grace.press("Decline")
    assert "asked for time" not in str(await place(ada, "assignments", "A1"))


async def test_the_page_of_an_assignment_has_its_teams_and_invitations(room: Room) -> None:
    grace, ada = await with_work(room)
    assert "Teams" not in await buttons(grace, "assignments", "A1")
    await grace.say("/setteams A1 up to 3")
    await grace.press("Confirm")
    assert (await buttons(grace, "assignments", "A1"))["Teams"] == "teams:A1"
    await submit(ada, await begin(ada, "team:A1"), assignment="A1", partners="linus")
    assert "invited: Linus" in str(await place(ada, "assignments", "A1"))
    linus = await room.open("linus")
    assert "team:T1:join" in str(await place(linus, "assignments", "A1"))
    assert "Your team" not in text_of(await linus.say("/assignments A1"))
    await grace.say("/setteams A1 ada+linus")
    await grace.press("Confirm")
    assert "Your team: Ada and Linus" in text_of(await linus.say("/assignments A1"))
    assert "Ada and Linus" in str(await place(ada, "assignments", "A1"))


async def test_a_grade_leads_to_the_work_and_staff_see_its_open_regrade(room: Room) -> None:
    grace, ada = await with_work(room)
    await grace.say("/grade S1 7 Good.")
    await grace.say("/release A1")
    await grace.say("yes")
    assert (await buttons(ada, "grades", "A1"))["Your work"] == "submissions:S1"
    assert "Comment on my work" in await buttons(ada, "submissions", "S1")
    await ada.say("/regrade A1 Please read page 2.")
    for name, item in [("assignments", "A1"), ("pending", "A1"), ("pending", "")]:
        shown = str(await place(grace, name, item))
        assert "1 regrade request" in shown
        assert "Nothing to grade" not in shown
