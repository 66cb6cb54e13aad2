"""Votes share their tables with drafts and with attempts at quizzes."""

import json
from contextlib import closing
from pathlib import Path

import pytest

from lms_cluster.classroom.files import DRAFTS_AT_ONCE
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.privacy.export import own_data
from lms_cluster.classroom.quizzes.attempt_rows import quiz_without_help
from lms_cluster.classroom.submissions.drafts import ENDED_KEPT, drafts_of
from protos import lms_pb2 as lms
from protos.limits import DRAFTS_KEPT_MS, OPEN_DRAFTS_MAX
from storage.state.blobs import unused_files
from storage.state.connection import bound_database
from storage.state.models.attempts import Attempt, Entry
from storage.state.sets import tuples
from tests.lms_cluster.classroom.polls import CLEAR, ask, close, practice, seen, vote
from tests.lms_cluster.classroom.quizzes.quizzing import HOUR, LEADER, TERM, quiz, scheduled
from tests.lms_cluster.classroom.quizzes.timed import outage, publish, start
from tests.lms_cluster.classroom.submissions.drafts import change
from tests.lms_cluster.course import Course, at, token

pytestmark = pytest.mark.slow

LECTURES = OPEN_DRAFTS_MAX + 1


def other_work(course: Course) -> list[object]:
    """Ann writes a draft, and a timed quiz with an outage. Returns what can be read after each step."""
    found: list[object] = []

    def look() -> None:
        found.append(scheduled(course))
        for reader in ("ann", "grace"):
            for kind in (lms.KIND_ASSIGNMENT, lms.KIND_SUBMISSION, lms.KIND_GRADE):
                found.append(course.get(reader, kind))
            for asked in ({}, {"assignment_id": "A1", "lost_time": True}):
                listed = course.get(reader, lms.KIND_TIMED_ATTEMPT, filter=asked).items
                found.append([each.timed_attempt for each in listed])
        with course.classroom.reading():
            found.append((drafts_of("ann"), quiz_without_help("ann", course.now_ms), unused_files()))

    new = quiz(LEADER, TERM)
    new.MergeFrom(lms.NewAssignment(due=at(course.now_ms + HOUR), cutoff=at(course.now_ms + HOUR)))
    new.quiz.settings.CopyFrom(lms.QuizSettings(limit_minutes=10, shuffle_choices=True))
    course.accepted("grace", create_assignment=new)
    look()
    change(course, entries=[{"key": "L1", "file": course.upload("ann", b"Mine.")}])
    assert start(course) == ""
    course.accepted("ann", answer_quiz={"assignment_id": "A1", "attempt": 1, "choices": [0]})
    outage(course, 2)
    course.accepted("ann", report_outage={"seconds": 60})
    look()
    outage(course, 60)
    outage(course, 25 * 60)
    assert course.ids("grace", lms.KIND_SUBMISSION) == ["S1"]
    course.accepted("", delete_uploads={"expired_drafts": True})
    look()
    return found


def test_votes_change_neither_the_results_nor_the_cost_of_drafts_and_quizzes(tmp_path: Path) -> None:
    def after_votes(count: int) -> tuple[list[object], int]:
        course, steps = Course(tmp_path / f"{count}.db"), []
        with closing(course.classroom):
            # A refused vote gives all logs the same length.
            vote(course, "ann", ask(course, **CLEAR, in_group=True), 0 if count else 9)
            for left in reversed(range(LECTURES)):
                course.now_ms += 11 * HOUR
                vote(course, "ann", ask(course), 0 if left < count else 9)
            with course.classroom.reading():
                assert Entry.select().count() == count + bool(count)
                for database in (bound_database(), course.classroom._writer):
                    database.connection().set_progress_handler(lambda: steps.append(1), 1)
            return other_work(course), len(steps)

    without, few, many = map(after_votes, (0, 1, LECTURES))
    assert without[0] == many[0]
    assert few[1] == many[1]


@pytest.mark.parametrize("in_group", [False, True])
def test_a_vote_outlasts_drafts_and_a_late_one_is_not_kept(course: Course, in_group: bool) -> None:
    change(course, "a")
    vote(course, "ann", ask(course, **CLEAR, in_group=in_group), 1)
    for key in range(ENDED_KEPT + 2):
        change(course, key=str(key), removed=["L1"])
    course.now_ms += DRAFTS_KEPT_MS + 365 * 24 * HOUR
    for _ in range(0, ENDED_KEPT + 3, DRAFTS_AT_ONCE):
        course.accepted("", delete_uploads={"expired_drafts": True})
    assert vote(course, "ann", "L1", 0) == vote(course, "bob", "L1", 0) == "POLL_CLOSED"
    with course.classroom.reading():
        assert tuples(Attempt.select(Attempt.student, Entry.answer).left_outer_join(Entry)) == [("ann", "1")]


def test_taking_a_vote_back_leaves_the_other_votes_and_the_attendance(course: Course) -> None:
    practice(course, TERM)
    vote(course, "ann", ask(course), 1)
    poll = ask(course, assignment_id="A1", question_number=1)
    for student in ("ann", "bob") * 2:
        assert vote(course, student, poll, 0, toggle=True).present
    assert [seen(course, "grace", each).votes for each in ("L1", poll)] == [1, 0]


@pytest.mark.parametrize("whole_term", [False, True])
def test_votes_are_in_the_own_export_and_go_with_an_erasure(course: Course, whole_term: bool) -> None:
    def exported(reader: str) -> list[tuple[str, str]]:
        with course.classroom.reading():
            data = json.loads(own_data(principal_of(token(reader)), course.now_ms))
        return [(each["key"], each["answer"]) for each in data.get("entry", ())]

    publish(course)
    start(course)
    for poll in (ask(course), ask(course, **CLEAR, in_group=True)):
        vote(course, "ann", poll, 1)
        vote(course, "bob", poll, 0)
    close(course, "L1")
    assert (exported("ann"), exported("grace")) == ([("L1", "1"), ("L2", "1")], [])
    if whole_term:
        copies = [
            {"assignment_id": "A1", "due": at(course.now_ms + HOUR), "cutoff": at(course.now_ms + HOUR)}
        ]
        course.accepted(
            "grace", start_term={"assignments": copies, "name": "Next", "starts": at(course.now_ms)}
        )
    asked = {"past_term": 1} if whole_term else {"person": "ann"}
    course.accepted("root", erase=course.get("root", lms.KIND_ERASURE, filter=asked).items[0].erasure.request)
    with course.classroom.reading():
        left = Attempt.select(Attempt.assignment, Entry.answer).left_outer_join(Entry)
        assert tuples(left.order_by(Attempt.number)) == [
            (1, None),
            *([] if whole_term else [(None, "0")] * 2),
        ]
