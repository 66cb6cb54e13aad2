"""What an undo does to grades, beyond what the seeded test of all reverses compares."""

import pytest

from lms_cluster.classroom.write_reports import restored_by
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.grading.hiding import hide, notifications, read_notifications, undo
from tests.lms_cluster.classroom.grading.marking import DUE_MS, comment, mark, seen, summary, task
from tests.lms_cluster.classroom.quizzes.quizzing import pending, points
from tests.lms_cluster.course import MINUTE_MS, Course, at

pytestmark = pytest.mark.slow


@pytest.fixture
def handed_in(course: Course) -> Course:
    """Ann has S1, and bob S2."""
    course.accepted("grace", create_assignment=task())
    for student in ("ann", "bob"):
        course.submission(student, "A1")
    return course


def refusal(course: Course, write: lms.PostResponse) -> str:
    return course.refused("grace", undo={"undo_ids": [write.report.undo_id]}).reason


def sentences(course: Course, write: lms.PostResponse) -> list[str]:
    with course.classroom.reading():
        return [each.english for each in restored_by([write.report.undo_id]).restores]


def test_all_steps_are_undone_in_reverse_order(handed_in: Course) -> None:
    course = handed_in
    steps = [
        lambda: course.grade("S1", 5),
        lambda: course.release("A1"),
        lambda: course.grade("S1", 7, version=1),
        lambda: course.release("A1"),
        lambda: course.grade("S1", 9, version=2),
        lambda: hide(course),
        lambda: course.release("A1"),
        lambda: hide(course, "ann"),
    ]

    def state() -> object:
        grades = course.get("grace", lms.KIND_GRADE).items
        return (
            points(course),
            [(summary(each.grade), each.grade.released) for each in grades],
            pending(course),
        )

    done = [(state(), step()) for step in steps]
    for before, write in reversed(done):
        undo(course, write)
        assert state() == before
    assert course.grade("S1", 3).item.grade.version > 3


def test_an_undone_release_takes_back_only_its_own_grades_and_says_who_saw_them(handed_in: Course) -> None:
    course = handed_in
    course.grade("S1", 5)
    course.release("A1")
    course.grade("S2", 6)
    release = course.release("A1")
    restored = "Bob has the draft grade 6 / 20 for A1 again."
    assert sentences(course, release) == [restored]
    read_notifications(course, "bob")
    with_count = ["Students who have already seen their grade, as far as we know: 1.", restored]
    assert sentences(course, release) == with_count
    undo(course, release)
    assert sentences(course, release) == with_count
    assert (points(course), points(course, "bob"), notifications(course, "bob")) == ([5], [], 0)


def test_no_undo_overwrites_a_colleagues_grade(handed_in: Course) -> None:
    course = handed_in
    first = course.grade("S1", 5)
    release = course.release("A1")
    hiding = hide(course)
    course.grade("S1", 8, version=1, grader="alan")
    assert {refusal(course, each) for each in (first, release, hiding)} == {"UNDO_CHANGED_BY"}
    assert (seen(course).points, points(course)) == (8, [])


def test_the_refusal_names_the_way_to_take_back_the_zeros_of_the_others(course: Course) -> None:
    course.accepted("grace", create_assignment=task())
    course.now_ms = DUE_MS + 5 * MINUTE_MS
    ann, bob = ({"assignment_id": "A1", "student": each} for each in ("ann", "bob"))
    rows = [each | {"recorded": True} for each in (ann, bob)]
    zeros = course.accepted("grace", import_grades={"grades": rows, "missing_work": True})
    course.accepted("alan", grade=ann | {"points": 5, "version": 1})
    course.release("A1")
    message = course.refused("grace", undo={"undo_ids": [zeros.report.undo_id]}).message
    assert "use /hidegrades" in message
    assert "clear draft grades in the gradebook" in message
    hide(course, "bob")
    course.accepted("grace", enter_scores={"edits": [bob | {"value": -1, "seen_maximum": 2000}]})
    assert (points(course, "grace"), points(course, "bob")) == ([5], [])


def test_a_grade_does_not_come_back_out_of_another_maximum(handed_in: Course) -> None:
    course = handed_in
    course.grade("S1", 5)
    course.release("A1")
    zero = course.grade("S1", 0, version=1)
    course.accepted(
        "alan", change_assignment={"assignment_id": "A1", "assignment": task({"clarity": 16, "proof": 24})}
    )
    assert refusal(course, zero) == "UNDO_CHANGED"


def test_a_grade_with_an_open_regrade_request_is_not_deleted(handed_in: Course) -> None:
    first = handed_in.accepted("grace", grade={"submission_id": "S1", "points": 5, "release": True})
    handed_in.accepted("ann", request_regrade={"assignment_id": "A1", "reason": "Page 2."})
    assert refusal(handed_in, first) == "UNDO_HAS_REGRADE"


def test_an_undone_save_gives_the_grader_their_comments_back(handed_in: Course) -> None:
    course, change = handed_in, {"mark": {"comment": comment("Vague.", -200, "clarity")}}
    course.accepted("grace", claim={"submission_id": "S1"})
    before = course.accepted("grace", claim={"submission_id": "S1", **change}).piece
    undo(course, course.accepted("grace", grade_piece={"submission_id": "S1", "earned": 1800, "stop": True}))
    assert pending(course) == ["S1", "S2"]
    assert course.accepted("grace", claim={"submission_id": "S1"}).piece == before


def test_an_undone_excuse_brings_back_points_comments_and_scores(handed_in: Course) -> None:
    course = handed_in
    before = summary(mark(course, "S1", comment("Vague.", -200, "clarity")))
    edit = {"assignment_id": "A1", "student": "ann", "value": -2, "seen_value": 1800, "seen_attempt": 1}
    undo(course, course.accepted("grace", enter_scores={"edits": [edit | {"seen_maximum": 2000}]}))
    assert (summary(seen(course)), seen(course).grader) == (before, "Alan")


def test_a_zero_that_comes_back_still_ends_with_an_extension(course: Course) -> None:
    course.accepted("grace", create_assignment=task())
    course.now_ms = DUE_MS + 5 * MINUTE_MS
    row = {"assignment_id": "A1", "student": "ann"}
    course.accepted("grace", import_grades={"grades": [row | {"recorded": True}], "missing_work": True})
    cleared = row | {"value": -1, "seen_maximum": 2000}
    undo(course, course.accepted("grace", enter_scores={"edits": [cleared]}))
    assert points(course, "grace") == [0]
    course.accepted("grace", grant_extension=row | {"due": at(course.now_ms + 60 * MINUTE_MS)})
    assert points(course, "grace") == []
