"""The title and the time zone that staff set, beside those of cluster.toml."""

from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

import pytest

from bot.app import open_classroom
from bot.client import Assignment, LmsClient, LmsError, NewCourseDetails
from bot.client.course_details import KnownDetails
from bot.config import from_addresses
from lms_cluster.classroom.course.details import course_zone
from protos import lms_pb2
from tests.solo.classroom import SoloClassroom, seated
from tests.solo.summer_time import BERLIN, TENTH_A_DAY
from tests.waiting import eventually
from tests.world import PEOPLE

pytestmark = pytest.mark.slow


def signed_in(classroom: SoloClassroom, username: str) -> LmsClient:
    return classroom.client.as_user(classroom.open_session(username))


async def test_another_bot_follows_without_a_restart() -> None:
    async with seated() as classroom, open_classroom(from_addresses(classroom.address)) as bot:

        async def shown() -> tuple[str, str]:
            await bot.client.last_erasure_ms()  # as every bot does regularly
            due = bot.registry.commands["newassignment"].arg("due")
            assert bot.calendar.course_zone.key in str(due.prompt)
            return bot.registry.services.course_title, bot.calendar.course_zone.key

        assert await shown() == ("Homeroom", "UTC")
        await signed_in(classroom, "root").post("the-title", NewCourseDetails(title="Soils"))
        assert await shown() == ("Soils", "UTC")
        await signed_in(classroom, "grace").post("the-zone", NewCourseDetails(time_zone="Asia/Tokyo"))
        assert await shown() == ("Soils", "Asia/Tokyo")
        assert (await bot.client.login("grace", PEOPLE["grace"].password, "sync")).time_zone == "Asia/Tokyo"


def test_a_bot_ignores_a_node_that_is_behind_but_follows_a_restored_backup() -> None:
    known = KnownDetails()

    def title_after(number: str, **details: object) -> str:
        known.note_status(lms_pb2.GetClusterStatusResponse(cluster_numbers=[number], course_details=details))
        return known.title()

    assert title_after("1", title="New", version=2) == title_after("1", title="Old", version=1) == "New"
    assert title_after("2", title="Old", version=1) == "Old"


@pytest.mark.parametrize(
    ("username", "request_", "reason"),
    [
        ("ada", NewCourseDetails(title="Mine"), "WRONG_ROLE"),
        *(("grace", NewCourseDetails(title=each), "INVALID_FIELD") for each in (" ", "a\nb", "x" * 101)),
        *(
            ("grace", NewCourseDetails(time_zone=each), "INVALID_FIELD")
            for each in ("", "Europe", "localtime")
        ),
    ],
)
async def test_the_nodes_refuse_invalid_values(
    username: str, request_: NewCourseDetails, reason: str
) -> None:
    async with seated() as classroom:
        with pytest.raises(LmsError) as refusal:
            await signed_in(classroom, username).post("the-change", request_)
        assert refusal.value.reason == reason


async def test_an_edited_key_replaces_its_own_setting_for_good() -> None:
    async with seated() as classroom:
        change = NewCourseDetails(title="Soils", time_zone="Asia/Tokyo")
        await signed_in(classroom, "grace").post("the-change", change)
        state = classroom.state()
    async with SoloClassroom(state=state, time_zone="Europe/Berlin") as edited:
        await eventually(lambda: edited.kinds["follow_configuration"])
        state = edited.state()
    async with SoloClassroom(state=state) as edited_back:
        await edited_back.client.origin()
        known = edited_back.client.course_details
        assert (known.title(), known.time_zone()) == ("Soils", None)
        with edited_back.reading():
            assert course_zone(ZoneInfo("UTC")).key == "UTC"


@pytest.mark.parametrize(("changed_on", "percent"), [(20, 20), (27, 10)])
async def test_a_day_of_25_hours_counts_by_the_zone_of_its_time(changed_on: int, percent: int) -> None:
    due = datetime(2026, 10, 24, 23, 59, tzinfo=BERLIN).astimezone(UTC)
    time = due - timedelta(days=9)
    async with seated(lambda: time, time_zone="Europe/Berlin") as classroom:
        grace, ada = signed_in(classroom, "grace"), signed_in(classroom, "ada")
        await grace.add_assignment("the-assignment", "Essay", "", 10, due, TENTH_A_DAY)
        steps = {
            due + timedelta(hours=25): lambda: ada.submit("the-work", "A1", "Text", ()),
            due.replace(day=changed_on): lambda: grace.post("the-zone", NewCourseDetails(time_zone="UTC")),
        }
        for moment in sorted(steps):
            time = moment
            await steps[moment]()
        assert (await grace.put_grade("the-grade", "S1", 10, "", 0)).item.late_percent == percent
        assert (await ada.get(Assignment, "A1")).due == due
