"""A client's word about when work was sent changes nothing until an instructor accepts it."""

from typing import Any

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.course import MINUTE_MS, START_MS, Course, at

pytestmark = pytest.mark.slow

HOUR = 3_600_000
DUE, CUTOFF = START_MS + HOUR, START_MS + 5 * HOUR


@pytest.fixture(autouse=True)
def team_assignment(course: Course) -> None:
    """Late work loses 10 % per hour. Ann and Bob are a team."""
    late = lms.LatePolicy(percent=10, interval_seconds=3600)
    new = lms.NewAssignment(title="Elections", points=20, due=at(DUE), cutoff=at(CUTOFF), late=late)
    course.accepted("grace", create_assignment=new)
    team = lms.NewTeam(members=["ann", "bob"])
    course.accepted("grace", set_teams=lms.NewTeams(assignment_id="A1", teams=[team]))


def work(sent_ms: int, text: str = "Because.") -> dict[str, Any]:
    return {"submit": lms.NewSubmission(assignment_id="A1", text=text, sent_at=at(sent_ms))}


def acceptance(submission: str) -> dict[str, Any]:
    return {"accept_sent_time": lms.NewSentTimeAcceptance(submission_id=submission)}


def sent_earlier(course: Course) -> list[str]:
    window = lms.Window(one_per_team=True)
    return course.ids("grace", lms.KIND_SUBMISSION, filter={"sent_earlier": True}, window=window)


def test_the_time_counts_for_the_team_and_its_grades_once_it_is_accepted(course: Course) -> None:
    course.now_ms = DUE + 2 * HOUR
    handed_in = course.accepted("ann", **work(DUE - 1)).item.submission
    assert (handed_in.late_percent, handed_in.HasField("if_accepted")) == (20, True)
    grade = lms.NewGrade(submission_id="S1", points=18, release=True)
    course.accepted("grace", grade_team=lms.NewTeamGrade(grade=grade))
    assert course.one("bob", lms.KIND_GRADE, "S2").grade.deducted_hundredths == 400
    assert sent_earlier(course) == ["S1"]
    assert course.refused("ann", **acceptance("S1")).reason == "WRONG_ROLE"

    assert course.accepted("grace", **acceptance("S2")).effects.released_grades == 2
    for student, id_ in (("ann", "S1"), ("bob", "S2")):
        seen = course.one(student, lms.KIND_SUBMISSION, id_).submission
        assert (seen.late, seen.sent_accepted, seen.submitted_at) == (False, True, at(DUE - 1))
        assert course.one(student, lms.KIND_GRADE, id_).grade.deducted_hundredths == 0
        assert lms.EVENT_KIND_SENT_TIME_ACCEPTED in [event.kind for event in course.events(student)]
    assert sent_earlier(course) == []
    assert course.get("root", lms.KIND_AUDIT).items[0].audit.command == "accept_sent_time"
    assert course.refused("grace", **acceptance("S1")).reason == "NOT_SENT_EARLIER"


@pytest.mark.parametrize("sent_ms", [CUTOFF, START_MS - 1, 0])
def test_an_impossible_time_is_ignored_and_the_work_is_kept(course: Course, sent_ms: int) -> None:
    course.now_ms = DUE + HOUR
    assert not course.accepted("ann", **work(sent_ms)).item.submission.HasField("sent_at")
    assert course.refused("grace", **acceptance("S1")).reason == "NOT_SENT_EARLIER"


def test_a_retry_is_the_same_request_with_or_without_the_time(course: Course) -> None:
    course.now_ms += 1_000
    first = course.accepted("ann", "one-request", **work(START_MS))
    again = lms.NewSubmission(assignment_id="A1", text="Because.")
    assert course.accepted("ann", "one-request", submit=again) == first
    assert sent_earlier(course) == [], "it was in time anyway"


def test_work_that_arrives_after_the_cut_off_is_held_and_replaces_nothing(course: Course) -> None:
    course.submission("ann", "A1", "Draft.")
    course.now_ms = CUTOFF + HOUR
    assert course.refused("ann", **work(CUTOFF + MINUTE_MS)).reason == "CLOSED"
    held = course.accepted("ann", **work(DUE - 1, "Final.")).item
    assert (held.id, held.submission.held, held.submission.attempt) == ("S3", True, 0)
    assert course.ids("grace", lms.KIND_SUBMISSION, filter={"pending": True}) == ["S1", "S2"]
    assert course.refused("grace", grade=lms.NewGrade(submission_id="S3")).reason == "SUBMISSION_HELD"
    course.accepted("grace", grade_team=lms.NewTeamGrade(grade=lms.NewGrade(submission_id="S1", points=5)))
    assert course.ids("grace", lms.KIND_GRADE) == ["S1", "S2"]
    assert sent_earlier(course) == ["S3"]

    counted = course.accepted("grace", **acceptance("S3")).item.submission
    assert (counted.text, counted.attempt, counted.late, counted.held) == ("Final.", 2, False, False)
    assert (counted.sha256, len(counted.team)) == (held.submission.sha256, 2)
    assert course.ids("grace", lms.KIND_SUBMISSION, filter={"pending": True}) == ["S5", "S6"]
    assert course.refused("grace", **acceptance("S4")).reason == "NOT_SENT_EARLIER"


def test_held_work_is_missing_and_never_replaces_what_was_sent_later(course: Course) -> None:
    course.now_ms = CUTOFF + HOUR
    course.accepted("ann", **work(DUE - 2, "First."))
    course.accepted("ann", **work(DUE - 1, "Second."))
    assert {"ann", "bob"} <= set(course.ids("grace", lms.KIND_USER, filter={"without_work": "A1"}))
    assert course.one("grace", lms.KIND_STATISTICS, "A1").statistics.missing == 2
    course.accepted("grace", **acceptance("S3"))
    assert course.refused("grace", **acceptance("S1")).reason == "EARLIER_ATTEMPT"
    assert sent_earlier(course) == []


def test_a_time_more_than_a_week_ago_does_not_open_a_closed_assignment(course: Course) -> None:
    course.now_ms = DUE + 7 * 24 * HOUR
    assert course.refused("ann", **work(DUE - 1)).reason == "CLOSED"


def test_a_later_attempt_replaces_no_held_work_if_the_best_one_counts(course: Course) -> None:
    new = lms.NewAssignment(title="Logs", points=20, due=at(DUE), cutoff=at(CUTOFF), best_attempt=True)
    course.accepted("grace", create_assignment=new)
    course.now_ms = CUTOFF + HOUR
    for text, sent_ms in (("Better.", DUE - 2), ("Worse.", DUE - 1)):
        course.accepted("ann", submit=lms.NewSubmission(assignment_id="A2", text=text, sent_at=at(sent_ms)))
    worse = course.accepted("grace", **acceptance("S2")).item.id
    assert sent_earlier(course) == ["S1"]
    grade = lms.NewGrade(submission_id=worse, points=5, release=True)
    assert course.outcome("grace", grade=grade, keep_scores=True, check_held_work=True).HasField("refused")
    better = course.accepted("grace", **acceptance("S1")).item
    assert (better.submission.text, better.submission.late) == ("Better.", False)
    assert course.ids("grace", lms.KIND_SUBMISSION, filter={"pending": True}) == [worse, better.id]
