"""What a visitor finds in the demo course."""

import asyncio
from collections import Counter
from collections.abc import Mapping
from datetime import UTC, datetime, timedelta
from functools import partial
from pathlib import Path

import pytest

from bot.client import (
    Announcement,
    Assignment,
    Comment,
    Grade,
    ListSlice,
    LmsClient,
    Material,
    MinimumState,
    Progress,
    Regrade,
    ReviewReport,
    Selection,
    StudentList,
    Submission,
    TeamRatings,
)
from demo import classroom as demo
from demo.assessment.loading import load_assessment
from demo.fifth_week.loading import load_fifth_week
from lms_cluster.dev_cluster.cluster import LocalCluster
from protos.command_pb2 import Command
from tests.query_client import Queries
from tests.solo.classroom import SoloClassroom
from tests.solo.demo_course import ACCOUNTS, fifth_week, load_folder, signed_in

pytestmark = pytest.mark.slow

START = datetime(2026, 11, 3, 12, 0, 45, tzinfo=UTC)
COUNTS = {"assignments": 8, "submissions": 9, "released": 23, "drafts": 3, "questions": 3, "announcements": 2}


async def counts(lms: LmsClient) -> Mapping[str, int]:
    grades = await lms.get_all(Grade)
    return {
        "assignments": len(await lms.get_all(Assignment)),
        "submissions": sum(each.attempt > 0 for each in await lms.get_all(Submission)),
        **Counter("released" if each.released else "drafts" for each in grades),
        "questions": len(await Queries(lms).queries()),
        "announcements": len(await lms.get_all(Announcement)),
    }


async def test_the_course_is_in_its_fifth_week_and_its_open_assignments_are_untouched() -> None:
    now = START
    async with fifth_week(lambda: now) as classroom:
        now += timedelta(minutes=2)
        staff, amara = await signed_in(classroom, "okonkwo"), await signed_in(classroom, "amara")
        assert await counts(staff) == COUNTS
        weights, (own,) = await staff.grade_weights(), await amara.get_all(Progress)
        assert (len(weights.groups), len(weights.rules), weights.ungrouped) == (3, 2, ())
        assert own.total.letter
        assert own.total.applied

        materials = await amara.get_all(Material)
        assert {each.id for each in materials if each.passages} == {f"M{n}" for n in range(1, 13)}
        this_week = [
            each for each in materials if timedelta() <= now - each.placement.week_start < timedelta(7)
        ]
        assert {(each.id, each.placement.week) for each in this_week} == {("M5", 5), ("M6", 5)}

        assignments = {each.id: each for each in await staff.get_all(Assignment)}
        assert {
            id_: (each.title, (each.due - START).days, each.past_due) for id_, each in assignments.items()
        } == {
            "A1": ("Clocks on paper", 7, False),
            "A2": ("A counter that counts once", 14, False),
            "A3": ("Five logs", 21, False),
            "A4": ("Counting nines", -23, True),
            "A5": ("Lost replies", -16, True),
            "A6": ("Retry lab", -6, True),
            "A7": ("Choosing a timeout", 0, True),
            "A8": ("Replication quiz", 3, False),
        }
        work = [each for each in await staff.get_all(Submission) if each.attempt > 0]
        assert {(each.assignment_id, each.late) for each in work} == {("A6", False), ("A7", False)}
        waiting = await staff.get_all(Submission, pending=True)
        assert {Path(file.name).suffix for each in waiting for file in each.files} >= {".pdf", ".jpg", ".py"}
        assert [each.student for each in await staff.get_all(Progress) if each.assignments_graded < 3] == [
            "tavita"
        ]
        assert len(await Queries(staff).queries(pending=True)) == 2
        (request,) = (await staff.get_part(Regrade, ListSlice(0, 10), pending=True)).items
        assert request.messages[0].mark.comment.text.startswith("No jitter")
        assert not any(each.claimed_by for each in waiting)
        assert sorted(
            each.uses for each in await staff.get_all(Comment, assignment_id="A7") if each.deductions
        ) == [1, 1, 2]
        (grade,) = await amara.get_all(Grade, assignment_id="A6")
        assert (grade.earned, [mark.places[0].first_line for mark in grade.marks]) == (1800, [10, 16])

        session = await classroom.client.login("amara", ACCOUNTS["amara"].password)
        assert not session.unseen_cursor, "a chat would begin with old notifications"


@pytest.mark.long
async def test_the_further_ways_to_assess_are_added_once() -> None:
    async with fifth_week(lambda: START) as classroom:
        load = partial(load_assessment, partial(signed_in, classroom), lambda: START)
        await load()
        staff = await signed_in(classroom, "okonkwo")
        before = await counts(staff)
        await load()
        assert await counts(staff) == before
        amara = await signed_in(classroom, "amara")
        (reviewed,) = [each for each in await amara.get_all(Assignment) if each.reviews_left == 2]
        first, *_others = (await staff.get(ReviewReport, reviewed.id)).works
        assert (first.author_names, first.disputed) == (("Amara Diallo",), True)
        assert [each.is_owed for each in await amara.get_all(TeamRatings)] == [True]
        (dmitri,) = (
            await staff.get_only(StudentList, selection=Selection(minimum_states=(MinimumState.UNMET,)))
        ).rows
        assert (dmitri.username, dmitri.letter, dmitri.failed) == ("dmitri", "5.4", True)
        (carmen,) = await staff.get_all(Progress, student="carmen")
        assert [(each.before, each.after) for each in carmen.total.applied if each.rule.cap] == [
            (6_000, 7_000)
        ]


async def test_an_interrupted_load_is_completed_and_keeps_what_a_visitor_did() -> None:
    now = START
    async with SoloClassroom(lambda: now) as classroom:
        await load_folder(classroom, lambda: now)
        load = partial(load_fifth_week, partial(signed_in, classroom), lambda: now)
        loading = asyncio.create_task(load())

        def interrupt(command: Command) -> None:
            if command.HasField("submit"):
                loading.cancel()

        classroom.after_each(interrupt)
        with pytest.raises(asyncio.CancelledError):
            await loading
        classroom.after_each(lambda command: None)
        staff, emeka = await signed_in(classroom, "lindqvist"), await signed_in(classroom, "emeka")
        await staff.put_grade("the-visitors-grade", "A6 mei", 20, "Mine.", 0, release=True)
        await emeka.submit("the-visitors-work", "A7", "Mine.", ())

        for _start in range(2):
            now += timedelta(days=1)
            assert [refusal.reason for refusal in await load()] == ["GRADE_CHANGED"]
            assert await counts(staff) == COUNTS
        assert [each.feedback for each in await staff.get_all(Grade, assignment_id="A6", student="mei")] == [
            "Mine."
        ]
        assert [each.text for each in await emeka.get_all(Submission, assignment_id="A7")] == ["Mine."]


@pytest.mark.long
async def test_a_slow_load_has_all_work_and_none_is_late() -> None:
    now = START

    def take_long(_command: Command) -> None:
        nonlocal now
        now += timedelta(seconds=40)

    async with SoloClassroom(lambda: now) as classroom:
        await load_folder(classroom, lambda: now)
        classroom.after_each(take_long)
        # Each request arrives 31 seconds after it was made.
        assert await load_fifth_week(partial(signed_in, classroom), lambda: now - timedelta(seconds=31)) == []
        staff = await signed_in(classroom, "okonkwo")
        assert await counts(staff) == COUNTS
        assert not any(each.late for each in await staff.get_all(Submission) if each.attempt > 0)


async def test_the_demo_of_an_earlier_release_gets_nothing_new(tmp_path: Path) -> None:
    cluster = LocalCluster.create(tmp_path, 1)
    (tmp_path / "seeded").touch()
    async with SoloClassroom() as classroom:
        for each in ACCOUNTS.values():
            classroom.seat(each.username, each.display_name, each.role, each.password)
        before = classroom.kinds.copy()
        await demo.load_course(cluster, classroom.client, ACCOUNTS)
        await demo.add_fifth_week(tmp_path, classroom.client, ACCOUNTS)
        assert classroom.kinds == before
