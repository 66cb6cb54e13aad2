"""A release gives the zeros for missing work, and so does the close of a quiz without essays."""

from typing import Any

import pytest

from lms_cluster.classroom.rules_versions import NINTH_RULES_VERSION
from lms_cluster.classroom.times import DAY_MS
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.papers import match, stack
from tests.lms_cluster.classroom.quizzes.quizzing import (
    CLOSES,
    ESSAY,
    HOUR,
    LEADER,
    TERM,
    quiz,
    scheduled,
    take,
)
from tests.lms_cluster.classroom.quizzes.timed import tick
from tests.lms_cluster.classroom.syllabus.grading_rules import record
from tests.lms_cluster.course import Course, at

pytestmark = pytest.mark.slow


def add_students(course: Course, *names: str) -> None:
    for name in names:
        user = {"username": name, "display_name": name.title(), "role": lms.ROLE_STUDENT}
        course.accepted("root", add_user=user)


def overdue_work(course: Course, **fields: Any) -> None:
    new = {"title": "Project", "points": 20, "due": at(course.now_ms + DAY_MS)}
    course.accepted("grace", create_assignment=new | fields)
    course.now_ms += 2 * DAY_MS


def extend(course: Course, student: str, due_ms: int) -> None:
    course.accepted("grace", grant_extension={"assignment_id": "A1", "student": student, "due": at(due_ms)})


def zeros(course: Course) -> list[str]:
    grades = [item.grade for item in course.get("grace", lms.KIND_GRADE).items]
    found = [each for each in grades if each.recorded and not (each.points or each.excused)]
    assert all(each.released for each in found)
    return sorted(each.student for each in found)


def offered(course: Course) -> int:
    items = course.get("grace", lms.KIND_ASSIGNMENT, filter={"lacks_zeros": True}).items
    return sum(item.assignment.due_zeros for item in items)


def test_only_those_who_owe_the_work_get_a_zero(course: Course) -> None:
    add_students(course, "excused", "extended", "disabled")
    overdue_work(course)
    add_students(course, "newcomer")
    course.submission("bob", "A1")
    record(course, "A1", "excused", excused=True)
    extend(course, "extended", course.now_ms + DAY_MS)
    course.accepted("root", set_disabled={"username": "disabled", "disabled": True})
    assert offered(course) == 1
    assert course.release("A1").released == 2
    assert zeros(course) == ["ann"]
    assert [event.kind for event in course.events("ann")][-1] == lms.EVENT_KIND_GRADE_RELEASED
    assert (offered(course), course.release("A1").released) == (0, 0)
    course.now_ms += 2 * DAY_MS
    assert offered(course) == course.release("A1").released == 1
    assert zeros(course) == ["ann", "extended"]


def test_the_card_names_the_students_and_comes_back_if_they_change(course: Course) -> None:
    overdue_work(course)
    request = course.command("grace", release={"assignment_id": "A1"})
    request.preview_effects = True
    preview = course.classroom.preview(request).accepted.preview
    (effect,) = preview.effects
    assert (effect.listed, effect.text.reason) == (True, "GIVES_ZEROS")
    assert "Ann" in str(effect.text) and "Bob" in str(effect.text)
    course.submission("bob", "A1")
    press = course.command("grace", release={"assignment_id": "A1"})
    press.effects_digest = preview.digest
    assert course.apply(press)[0].refused.reason == "EFFECTS_CHANGED"


def test_a_section_or_one_grade_concerns_nobody_else(course: Course) -> None:
    add_students(course, "cy")
    course.accepted("grace", set_sections={"usernames": ["cy"], "sections": ["B"]})
    overdue_work(course)
    record(course, "A1", "bob", points=5)
    course.accepted("grace", release={"submission_id": "S1"})
    assert zeros(course) == []
    course.accepted("grace", release={"assignment_id": "A1", "sections": ["b"]})
    assert zeros(course) == ["cy"]


def test_an_undo_takes_the_zeros_back_and_a_hand_in_ends_one(course: Course) -> None:
    overdue_work(course)
    course.accepted("grace", undo={"undo_ids": [course.release("A1").report.undo_id]})
    assert (zeros(course), course.ids("ann", lms.KIND_GRADE), offered(course)) == ([], [], 2)
    course.release("A1")
    extend(course, "ann", course.now_ms + DAY_MS)
    assert zeros(course) == ["bob"]


def test_a_team_with_held_work_gets_no_zero_until_it_is_turned_down(course: Course) -> None:
    add_students(course, "cy")
    sent_ms = course.now_ms + HOUR
    overdue_work(course, cutoff=at(course.now_ms + DAY_MS))
    course.accepted("grace", set_teams={"assignment_id": "A1", "teams": [{"members": ["ann", "cy"]}]})
    work = course.accepted(
        "ann", submit={"assignment_id": "A1", "text": "Here.", "sent_at": at(sent_ms)}
    ).item
    assert work.submission.held
    course.release("A1")
    assert zeros(course) == ["bob"]
    course.accepted("grace", accept_sent_time={"submission_id": work.id, "decline": True})
    course.release("A1")
    assert zeros(course) == ["ann", "bob", "cy"]


def test_earlier_rules_give_no_zeros(course: Course) -> None:
    overdue_work(course)
    assert not course.accepted("grace", release={"assignment_id": "A1"}, version=NINTH_RULES_VERSION).released


def test_an_exam_gives_zeros_only_when_its_results_are_complete(course: Course) -> None:
    others = ["cy", "dee", "eve", "fay"]
    add_students(course, *others)
    overdue_work(course, on_paper=True)
    for student in ["bob", *others]:
        course.release("A1")
        assert zeros(course) == []
        record(course, "A1", student, points=10)
    course.release("A1")
    assert zeros(course) == ["ann"]
    extend(course, "ann", course.now_ms + DAY_MS)
    assert zeros(course) == []
    course.now_ms += 2 * DAY_MS
    course.release("A1")
    assert zeros(course) == [], "she may have sat the exam on her own date"


def test_a_section_without_results_has_not_missed_the_exam(course: Course) -> None:
    add_students(course, "cy")
    course.accepted("grace", set_sections={"usernames": ["ann"], "sections": ["B"]})
    overdue_work(course, on_paper=True)
    record(course, "A1", "bob", points=10)
    course.release("A1")
    assert zeros(course) == ["cy"]


def test_nobody_has_missed_an_exam_while_a_paper_has_no_student_or_no_grade(course: Course) -> None:
    add_students(course, "cy")
    overdue_work(course, on_paper=True)
    course.accepted("grace", add_papers=stack(course, "a", b"first", b"second"))
    match(course, "X1", "bob")
    record(course, "A1", "bob", points=10)
    record(course, "A1", "cy", points=10)
    assert offered(course) == 0
    match(course, "X2", "cy")
    assert offered(course) == 0
    course.accepted("grace", grade={"submission_id": "S3", "points": 12})
    course.release("A1")
    assert zeros(course) == ["ann"]


def test_a_running_attempt_gets_no_zero(course: Course) -> None:
    course.accepted("grace", create_assignment=quiz(LEADER, TERM))
    take(course, [0])
    course.now_ms = CLOSES + HOUR
    course.release("A1")
    assert zeros(course) == ["bob"]


def test_the_close_of_a_quiz_gives_the_zeros_also_after_an_extension(course: Course) -> None:
    course.accepted("grace", create_assignment=quiz(LEADER))
    take(course, [0])
    course.now_ms = CLOSES
    tick(course)
    assert zeros(course) == []
    course.now_ms += HOUR
    tick(course)
    assert (zeros(course), scheduled(course)) == (["bob"], [])
    extend(course, "bob", course.now_ms + HOUR)
    tick(course)
    assert zeros(course) == []
    course.now_ms += 2 * HOUR
    tick(course)
    assert (zeros(course), scheduled(course)) == (["bob"], [])


@pytest.mark.parametrize("kind", ["practice", "with an essay", "closed before the upgrade"])
def test_some_quizzes_give_no_zeros_by_themselves(course: Course, kind: str) -> None:
    new = quiz(ESSAY if kind == "with an essay" else LEADER)
    new.quiz.practice = kind == "practice"
    stamp = {"version": NINTH_RULES_VERSION} if kind == "closed before the upgrade" else {}
    course.accepted("grace", create_assignment=new, **stamp)
    course.now_ms = CLOSES + HOUR
    tick(course)
    assert (zeros(course), scheduled(course)) == ([], [])
    assert offered(course) == (0 if kind == "practice" else 2)


def test_a_quiz_that_was_withdrawn_at_its_close_gives_no_zeros_when_it_is_restored(course: Course) -> None:
    course.accepted("grace", create_assignment=quiz(LEADER))
    withdrawal = course.accepted("grace", withdraw_assignment={"assignment_id": "A1"})
    course.now_ms = CLOSES + HOUR
    course.accepted("grace", undo={"undo_ids": [withdrawal.report.undo_id]})
    tick(course)
    assert (zeros(course), scheduled(course)) == ([], [])


def test_a_forgotten_teammate_gets_the_work_instead_of_the_zero(course: Course) -> None:
    overdue_work(course)
    course.grade(course.submission("bob", "A1"), 15)
    course.release("A1")
    course.accepted("grace", set_teams={"assignment_id": "A1", "teams": [{"members": ["ann", "bob"]}]})
    assert zeros(course) == []
