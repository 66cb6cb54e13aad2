"""A new attempt after grading: whether there is one, and what its grader gets from the earlier one."""

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.grading.graders import edit, note, save, words
from tests.lms_cluster.classroom.grading.marking import comment, mark, summary, task
from tests.lms_cluster.course import Course

pytestmark = pytest.mark.slow


def test_the_earlier_grading_is_taken_over_once_with_its_places_in_unchanged_files(course: Course) -> None:
    course.accepted("grace", create_assignment=task())
    same, old, new = (course.upload("ann", name.encode(), name) for name in ("a.txt", "b.txt", "c.txt"))
    course.accepted("ann", submit={"assignment_id": "A1", "files": [same, old]})
    places = [
        {"mark": {"id": "C1", "add_place": {"sha256": each.sha256, "first_line": 1}}} for each in (same, old)
    ]
    own = {"mark": note("Odd.", clarity=100)}, {"adjustment": -200}, {"own_feedback": "See me."}
    first = mark(course, "S1", comment("Gap.", -300, "proof"), *places, *own)
    course.accepted("ann", submit={"assignment_id": "A1", "files": [same, new]})

    piece = edit(course, "alan", "S2")
    assert piece.earned == 2000
    assert piece.earlier == lms.EarlierGrading(
        attempt=1, earned=1400, feedback=first.feedback, can_take_over=True
    )
    for _ in range(2):
        piece = edit(course, "alan", "S2", take_over=True)
    assert not piece.earlier.can_take_over
    grade = save(course, "alan", piece).item.grade
    assert summary(grade) == summary(first)
    assert [place.name for place in grade.marks[0].places] == ["a.txt"]
    assert not edit(course, "alan", "S2").HasField("earlier")


def test_the_grader_of_a_part_takes_over_only_that_and_keeps_their_own_words(course: Course) -> None:
    course.accepted("grace", create_assignment=task())
    mark(
        course,
        course.submission("ann", "A1"),
        {"mark": note("Gap.", proof=300)},
        comment("Odd.", -100, "clarity"),
    )
    course.submission("ann", "A1", "Never graded.")
    third = course.submission("ann", "A1", "Again.")
    edit(course, "alan", third, part="proof", mark=note("New."))
    assert edit(course, "alan", third, part="proof", take_over=True).earned == 900
    assert words(edit(course, "alan", third)) == ["New.", "Gap."]


def test_a_final_grade_ends_the_attempts_of_its_student_until_staff_allow_one(course: Course) -> None:
    course.accepted("grace", create_assignment=task(final_grade=True))
    course.grade(course.submission("ann", "A1"))
    course.grade(course.submission("ann", "A1", "A draft ends nothing."))
    course.accepted("grace", grade={"assignment_id": "A1", "student": "bob", "points": 0})
    course.release("A1")
    course.submission("bob", "A1", "Neither does a zero for missing work.")
    again = {"assignment_id": "A1", "text": "Again."}
    for _ in range(2):
        assert course.one("ann", lms.KIND_ASSIGNMENT, "A1").assignment.closed_by_grade
        assert course.refused("ann", submit=again).reason == "ATTEMPTS_USED"
        course.accepted("grace", allow_attempt={"assignment_id": "A1", "student": "ann"})
        course.accepted("ann", submit=again)
