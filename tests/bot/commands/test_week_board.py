"""What staff do with weeks and unpublished items in the page."""

from datetime import timedelta

import pytest

from bot.client import Material, NewMaterial, NewScheduledMaterial, NewWeekPublication
from bot.client.weeks import week_id
from bot.commands.places import coursework, threads, weeks
from bot.commands.places.views import PlaceRequest
from bot.content.week_groups import groups_of
from bot.core.bad_values import BadValue
from bot.core.declarations.actions import Nothing
from tests.bot.commands.conftest import Clock
from tests.bot.commands.sync.term_folder import Chats
from tests.bot.course_folder.folders import build
from tests.bot.course_folder.syncing import request_id

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("action", "change", "expected"),
    [
        (weeks.name_week, weeks.WeekTitle(1, "Birds"), ["Birds", "Week 2"]),
        (weeks.order_weeks, weeks.WeekOrder((2, 1)), ["Week 2", "Week 1"]),
        (weeks.rename_item, weeks.ItemTitle("M2", "Bats"), ["Week 1", "Week 2"]),
    ],
)
async def test_students_see_the_changes_of_weeks_that_only_titles_have_named(
    chat: Chats, clock: Clock, action, change, expected
) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    for title in ("Week 1 notes", "Week 2 notes"):
        file = await grace.lms.upload("notes.txt", "text/plain", title.encode())
        await grace.lms.post(request_id(), NewMaterial(title=title, file=file))
    await grace.run("week")
    for _attempt in range(2):
        await action(grace, change)
    groups = sorted(groups_of(await ada.lms.get_all(Material), clock()), key=lambda group: group.rank)
    assert [group.name for group in groups] == expected


async def test_the_card_announces_a_hold_and_a_new_title_does_not_end_it(chat: Chats, clock: Clock) -> None:
    grace = await chat("grace")
    await grace.lms.add_assignment(request_id(), "Count", "All.", 5, clock() + timedelta(days=9))
    file = await grace.lms.upload("scan.txt", "text/plain", b"42")
    await grace.lms.post(
        request_id(),
        NewScheduledMaterial(
            awaited_week_id=week_id(1), material=NewMaterial(title="Count solutions", file=file)
        ),
    )
    card = (await grace.card("publishweek", week="1", when="now")).text.plain
    assert "“Count solutions” will be put on hold" in card
    assert "Students get" not in card
    await grace.lms.post(request_id(), NewWeekPublication(week_id=week_id(1), now=True))
    await grace.run("week")
    with pytest.raises(BadValue, match="on hold"):
        await weeks.rename_item(grace, weeks.ItemTitle("P1", "For later"))


async def test_an_unpublished_assignment_is_not_shown_as_open_work(chat: Chats, clock: Clock) -> None:
    grace = await chat("grace")
    await build(grace, clock)
    page = await coursework.assignments(grace, PlaceRequest(item="A1"))
    labels = [button.label for button in page.buttons]
    assert labels[0] == "Open the week"
    assert {"Set teams", "Grant an extension", "Publish"} <= set(labels)
    assert "Hand in for a student" not in labels
    assert "notified" not in (await grace.card("withdrawassignment", assignment="A1")).text.plain
    assert [subject.label for subject in (await threads.thread_form(grace, Nothing())).subjects] == ["herons"]


async def test_a_new_week_with_a_used_title_is_refused_but_its_retry_is_not(chat: Chats) -> None:
    grace = await chat("grace")
    file = await grace.lms.upload("notes.txt", "text/plain", b"Notes.")
    await grace.lms.post(request_id(), NewMaterial(title="Week 1 notes", file=file))
    await grace.run("week")
    for _attempt in range(2):
        assert await weeks.name_week(grace, weeks.WeekTitle(None, "Birds")) == weeks.OneWeek(2)
    for title in ("Birds", "Week 1"):
        await grace.run("week")
        with pytest.raises(BadValue, match=f"already a week “{title}”"):
            await weeks.name_week(grace, weeks.WeekTitle(None, title))
