"""Late work waits for staff if it comes after the solution, or after a grade."""

import pytest

from lms_cluster.classroom.rules_versions import NINTH_RULES_VERSION
from protos import lms_pb2 as lms
from tests.lms_cluster.course import MINUTE_MS, START_MS, Course, at

pytestmark = pytest.mark.slow

HOUR = 3_600_000
DUE = START_MS + HOUR


@pytest.fixture(autouse=True)
def assignment(course: Course) -> None:
    late = lms.LatePolicy(percent=10, interval_seconds=3600)
    new = lms.NewAssignment(title="Elections", points=20, due=at(DUE), late=late)
    course.accepted("grace", create_assignment=new)


def hand_in(course: Course, student: str = "ann", **command: object) -> lms.Item:
    return course.accepted(student, None, submit={"assignment_id": "A1", "text": "Because."}, **command).item


def waiting(course: Course) -> list[str]:
    return course.ids("grace", lms.KIND_SUBMISSION, filter={"sent_earlier": True})


def release_grade(course: Course, student: str = "ann", **grade: object) -> None:
    course.accepted("grace", grade={"assignment_id": "A1", "student": student, "release": True, **grade})


def test_work_after_the_solution_is_held_only_if_it_is_late_by_the_students_own_date(course: Course) -> None:
    assert not hand_in(course, follows_solution=True).submission.held
    course.accepted("grace", grant_extension={"assignment_id": "A1", "student": "bob", "due": at(DUE + HOUR)})
    course.now_ms = DUE + HOUR // 2
    assert not hand_in(course, "bob", follows_solution=True).submission.held
    assert not hand_in(course).submission.held

    held = hand_in(course, follows_solution=True)
    assert (held.submission.held, held.submission.held_after) == (True, lms.HELD_AFTER_SOLUTION)
    assert waiting(course) == [held.id]
    assert held.id not in course.ids("grace", lms.KIND_SUBMISSION, filter={"pending": True})
    assert course.refused("grace", grade={"submission_id": held.id, "points": 20}).reason == "SUBMISSION_HELD"


def test_accepted_work_is_as_late_as_when_it_arrived(course: Course) -> None:
    course.now_ms = DUE + HOUR // 2
    held = hand_in(course, follows_solution=True)
    course.now_ms += 5 * HOUR
    accepted = course.accepted("grace", accept_sent_time={"submission_id": held.id}).item
    assert (accepted.submission.attempt, accepted.submission.late_percent) == (1, 10)
    assert course.ids("grace", lms.KIND_SUBMISSION, filter={"pending": True}) == [accepted.id]
    assert waiting(course) == []


def test_work_that_was_turned_down_stays_listed_and_can_be_accepted(course: Course) -> None:
    course.now_ms = DUE + HOUR
    held = hand_in(course, follows_solution=True)
    course.accepted("grace", accept_sent_time={"submission_id": held.id, "decline": True})
    assert waiting(course) == []
    assert course.ids("ann", lms.KIND_SUBMISSION, filter={"not_counting": True}) == [held.id]
    assert course.ids("bob", lms.KIND_SUBMISSION, filter={"not_counting": True}) == []
    course.accepted("grace", accept_sent_time={"submission_id": held.id})
    assert course.ids("ann", lms.KIND_SUBMISSION, filter={"not_counting": True}) == []


@pytest.mark.parametrize("is_hidden", [False, True])
def test_a_released_grade_holds_late_work_and_keeps_counting(course: Course, is_hidden: bool) -> None:
    hand_in(course)
    course.now_ms = DUE + HOUR
    release_grade(course, points=8)
    if is_hidden:
        course.accepted("grace", hide_grades={"assignment_id": "A1"})
    assert hand_in(course).submission.held_after == lms.HELD_AFTER_GRADE
    assert not hand_in(course, "bob").submission.held
    assert [each.grade.points for each in course.get("grace", lms.KIND_GRADE).items] == [8]


@pytest.mark.parametrize("grade", [{"points": 0}, {"excused": True}])
def test_neither_a_zero_for_missing_work_nor_an_excuse_holds_work(
    course: Course, grade: dict[str, object]
) -> None:
    course.now_ms = DUE + HOUR
    release_grade(course, "ann", **grade)
    assert not hand_in(course).submission.held
    assert not hand_in(course).submission.held


def test_a_draft_grade_holds_nothing(course: Course) -> None:
    course.grade(hand_in(course).id)
    course.now_ms = DUE + HOUR
    assert not hand_in(course).submission.held


def test_the_grade_of_a_teammate_holds_the_work_of_the_whole_team(course: Course) -> None:
    course.accepted("grace", set_teams={"assignment_id": "A1", "teams": [{"members": ["ann", "bob"]}]})
    hand_in(course)
    release_grade(course, points=8)
    course.now_ms = DUE + HOUR
    first, second = hand_in(course, "bob"), hand_in(course, "ann")
    assert waiting(course) == [each.submission_id for each in second.submission.team]
    refusal = course.refused("grace", accept_sent_time={"submission_id": first.id})
    assert refusal.reason == "HELD_WORK_REPLACED"
    accepted = course.accepted("grace", accept_sent_time={"submission_id": second.id}).item.submission
    assert (accepted.attempt, len(accepted.team)) == (2, 2)


def test_an_allowed_attempt_is_not_held_but_the_next_one_is(course: Course) -> None:
    hand_in(course)
    course.now_ms = DUE + HOUR
    release_grade(course, points=8)
    course.accepted("grace", allow_attempt={"assignment_id": "A1", "student": "ann"})
    assert not hand_in(course, follows_solution=True).submission.held
    assert hand_in(course, follows_solution=True).submission.held


def test_earlier_rules_hold_nothing(course: Course) -> None:
    hand_in(course)
    course.now_ms = DUE + HOUR
    release_grade(course, points=8)
    assert not hand_in(course, version=NINTH_RULES_VERSION).submission.held


@pytest.mark.parametrize("is_accepted", [False, True])
def test_a_zero_gives_no_letter_while_held_work_waits(course: Course, is_accepted: bool) -> None:
    group = {"name": "Essays", "weight": 100, "assignment_ids": ["A1"]}
    course.accepted("grace", set_grade_weights={"groups": [group]})
    letters = [{"name": "A", "from_hundredths": 5000}, {"name": "F"}]
    course.accepted("grace", set_course_rules={"letters": {"letters": letters}})

    def letter() -> str:
        return course.one("grace", lms.KIND_PROGRESS, "ann").progress.draft_total.letter

    course.now_ms = DUE + HOUR
    course.release("A1")
    assert letter() == "F"
    held = hand_in(course, follows_solution=True)
    assert letter() == ""
    course.accepted("grace", accept_sent_time={"submission_id": held.id, "decline": not is_accepted})
    if is_accepted:
        assert course.ids("ann", lms.KIND_GRADE) == []
        release_grade(course, points=20)
    assert letter() == ("A" if is_accepted else "F")


def test_a_first_attempt_that_the_solution_overtakes_is_stored_and_can_count_as_in_time(
    course: Course,
) -> None:
    course.now_ms = DUE + 2 * MINUTE_MS
    course.material("Elections solutions")
    held = hand_in(course, follows_solution=True, made_ms=DUE - 1, effects_digest=0)
    assert (held.submission.held, held.submission.sent_at) == (True, at(DUE - 1))
    assert not course.accepted("grace", accept_sent_time={"submission_id": held.id}).item.submission.late


def test_newer_held_work_replaces_the_older_unless_that_was_sent_in_time(course: Course) -> None:
    course.now_ms = DUE + HOUR
    held = []
    for sent_ms in (DUE - 1, course.now_ms - 2, course.now_ms - 1):
        work = {"assignment_id": "A1", "text": "Because.", "sent_at": at(sent_ms)}
        held.append(course.accepted("ann", submit=work, follows_solution=True).item.id)
    assert waiting(course) == [held[0], held[2]]
