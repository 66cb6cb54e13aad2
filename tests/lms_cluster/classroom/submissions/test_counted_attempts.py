"""Staff let an earlier attempt count, with its own lateness and grade."""

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.peer_review.essay import Essay
from tests.lms_cluster.course import START_MS, Course, at

pytestmark = pytest.mark.slow

HOUR = 3_600_000
DUE = START_MS + HOUR
ESSAY = {"title": "Essay", "points": 20, "due": at(DUE), "late": {"percent": 50, "interval_seconds": 86400}}


def two_attempts(course: Course, **rules: object) -> None:
    """Ann hands in S1 in time, and S2 late."""
    course.accepted("grace", create_assignment=ESSAY | rules)
    course.submission("ann", "A1")
    course.now_ms = DUE + HOUR
    course.submission("ann", "A1")


def count(course: Course, submission: str) -> str:
    """Returns the id with which it is undone."""
    return course.accepted("grace", count_attempt={"submission_id": submission}).report.undo_id


def undo(undo_id: str) -> lms.NewUndo:
    return lms.NewUndo(undo_ids=[undo_id])


def score(course: Course, student: str = "ann") -> int:
    (progress,) = course.get(student, lms.KIND_PROGRESS).items
    return progress.progress.score_hundredths


def to_grade(course: Course) -> list[str]:
    return course.ids("grace", lms.KIND_SUBMISSION, filter={"pending": True})


def test_the_timely_attempt_is_graded_without_a_penalty_although_the_late_one_has_a_grade(
    course: Course,
) -> None:
    two_attempts(course)
    course.grade("S2", 20)
    course.release("A1")
    assert (score(course), course.one("grace", lms.KIND_SUBMISSION, "S1").submission.replaced_by) == (
        1000,
        "S2",
    )
    assert course.refused("ann", count_attempt={"submission_id": "S1"}).reason == "WRONG_ROLE"

    count(course, "S1")
    assert (to_grade(course), course.ids("ann", lms.KIND_GRADE)) == (["S1"], [])
    assert course.refused("grace", grade={"submission_id": "S2", "version": 1}).reason == "EARLIER_ATTEMPT"
    course.grade("S1", 18)
    course.accepted("grace", release={"submission_id": "S1"})
    assert (score(course), course.ids("ann", lms.KIND_SUBMISSION)) == (1800, ["S1"])
    (aside,) = course.get("ann", lms.KIND_SUBMISSION, filter={"not_counting": True}).items
    assert (aside.submission.attempt, aside.submission.set_aside, aside.submission.held) == (2, True, False)
    assert lms.EVENT_KIND_ATTEMPT_COUNTED in [event.kind for event in course.events("ann")]

    count(course, "S2")
    assert score(course) == 1000


def test_late_days_come_back_and_an_undo_spends_them_again(course: Course) -> None:
    course.accepted("grace", set_course_rules={"late_days": {"days": 1}})
    two_attempts(course)
    course.accepted("grace", create_assignment=ESSAY | {"title": "Lab", "due": at(DUE + 2 * HOUR)})
    course.now_ms += 3 * HOUR
    course.grade(course.submission("ann", "A2"), 20)
    course.release("A2")
    assert score(course) == 1000
    undo_id = count(course, "S1")
    assert score(course) == 2000
    course.accepted("grace", undo=undo(undo_id))
    assert (score(course), to_grade(course)) == (1000, ["S2"])


def test_an_attempt_that_is_set_aside_stays_used(course: Course) -> None:
    two_attempts(course, attempts_max=3)
    undo_id = count(course, "S1")
    assert course.one("ann", lms.KIND_ASSIGNMENT, "A1").assignment.attempts_left == 1
    third = course.submission("ann", "A1")
    assert (course.one("ann", lms.KIND_SUBMISSION, third).submission.attempt, to_grade(course)) == (
        3,
        [third],
    )
    assert course.refused("ann", submit={"assignment_id": "A1", "text": "More."}).reason == "ATTEMPTS_USED"
    assert course.refused("grace", undo=undo(undo_id)).reason == "UNDO_CHANGED"


def test_it_counts_for_the_whole_team(course: Course) -> None:
    course.accepted("grace", create_assignment=ESSAY)
    course.accepted("grace", set_teams={"assignment_id": "A1", "teams": [{"members": ["ann", "bob"]}]})
    course.submission("ann", "A1")
    course.now_ms = DUE + HOUR
    course.submission("bob", "A1")
    undo_id = count(course, "S1")
    assert to_grade(course) == ["S1", "S2"]
    course.accepted("grace", grade_team={"grade": {"submission_id": "S2", "points": 15, "release": True}})
    assert (score(course), score(course, "bob")) == (1500, 1500)
    course.accepted("grace", undo=undo(undo_id))
    assert to_grade(course) == ["S3", "S4"]


def test_a_grade_for_other_points_does_not_come_back(course: Course) -> None:
    two_attempts(course)
    course.grade("S2", 20)
    undo_id = count(course, "S1")
    course.accepted("grace", change_assignment={"assignment_id": "A1", "assignment": ESSAY | {"points": 10}})
    assert course.refused("grace", undo=undo(undo_id)).reason == "ATTEMPT_OUTDATED"


def test_nothing_is_chosen_where_the_best_attempt_counts(course: Course) -> None:
    two_attempts(course, best_attempt=True)
    assert not course.one("grace", lms.KIND_SUBMISSION, "S1").submission.replaced_by
    assert course.refused("grace", count_attempt={"submission_id": "S1"}).reason == "BEST_ATTEMPT_COUNTS"


def test_an_earlier_attempt_at_a_quiz_counts_and_the_next_one_has_a_new_number(course: Course) -> None:
    question = {"text": "Who leads?", "choices": ["One", "All"], "right": [0], "points": 2}
    quiz = {"title": "Votes", "points": 2, "due": at(DUE), "cutoff": at(DUE), "attempts_max": 3}
    course.accepted("grace", create_assignment=quiz | {"quiz": {"questions": [question]}})

    def answer(attempt: int, choice: int) -> None:
        course.accepted("ann", answer_quiz={"assignment_id": "A1", "attempt": attempt, "choices": [choice]})

    answer(1, 0)
    answer(2, 1)
    assert score(course) == 0
    count(course, "S1")
    assert (score(course), course.one("ann", lms.KIND_QUIZ, "A1").quiz.attempt) == (200, 3)
    answer(3, 1)
    assert score(course) == 0


def test_an_undo_brings_back_every_attempt_that_was_set_aside_with_it(course: Course) -> None:
    two_attempts(course)
    course.submission("ann", "A1")
    count(course, "S2")
    course.grade("S2", 20)
    course.release("A1")
    count(course, "S3")
    assert score(course) == 1000
    course.accepted("grace", undo=undo(count(course, "S1")))
    assert (score(course), course.ids("ann", lms.KIND_SUBMISSION)) == (1000, ["S1", "S2", "S3"])


def test_a_reviewer_whose_last_attempt_is_set_aside_can_send_their_review(course: Course) -> None:
    essay = Essay(course, "ann bob")
    course.submission("ann", "A1")
    review = essay.claim("ann")
    count(course, "S1")
    assert not essay.can_hand_in("ann")
    course.accepted("ann", write_review={"id": review, "earned": 1500, "feedback": "Clear."})
