"""Fractions of points, bonus points, excused students, and grades for work that was not handed in here."""

from typing import Any

import pytest

from protos.lms_pb2 import (
    KIND_ASSIGNMENT,
    KIND_GRADE,
    KIND_PROGRESS,
    KIND_STATISTICS,
    KIND_SUBMISSION,
    Grade,
    ImportedGrade,
    LatePolicy,
    NewAssignment,
    NewAssignmentChange,
    NewGrade,
    NewGradeImport,
    RubricLine,
    RubricScore,
)
from tests.lms_cluster.course import Course, at

pytestmark = pytest.mark.slow

HOUR = 3_600_000


def given(course: Course, **new: Any) -> Grade:
    return course.accepted("grace", grade=NewGrade(**new)).item.grade


def wrong(course: Course, **new: Any) -> dict[str, str]:
    refusal = course.refused("grace", grade=NewGrade(**new))
    return {each.field: each.description for each in refusal.violations}


def imported(course: Course, *rows: ImportedGrade, dry_run: bool = False) -> Any:
    return course.accepted("grace", import_grades=NewGradeImport(grades=rows, dry_run=dry_run))


def rubric_of(*points: int) -> list[RubricScore]:
    """Hundredths for proof and style."""
    return [
        RubricScore(criterion=name, points=score // 100, hundredths=score % 100)
        for name, score in zip(("proof", "style"), points, strict=True)
    ]


@pytest.fixture
def with_rubric(course: Course) -> Course:
    """S1 of ann for A1: proof 15, style 5."""
    rubric = [RubricLine(criterion="proof", points=15), RubricLine(criterion="style", points=5)]
    new = NewAssignment(title="Elections", points=20, due=at(course.now_ms + HOUR), rubric=rubric)
    course.accepted("grace", create_assignment=new)
    course.submission("ann", "A1")
    return course


def test_half_points_count_in_grade_statistics_and_progress(course: Course) -> None:
    course.submission("ann", course.assignment())
    grade = given(course, submission_id="S1", points=8, hundredths=50, release=True)
    assert (grade.points, grade.hundredths) == (8, 50)
    assert course.one("grace", KIND_STATISTICS, "A1").statistics.mean_hundredths == 850
    progress = course.one("ann", KIND_PROGRESS, "ann").progress
    assert (progress.points, progress.points_max, progress.score_hundredths) == (8, 20, 850)
    assert wrong(course, submission_id="S1", points=1, hundredths=100, version=1).keys() == {"hundredths"}


def test_scores_of_a_rubric_can_have_fractions(with_rubric: Course) -> None:
    rubric = rubric_of(1_250, 450)
    assert given(with_rubric, submission_id="S1", points=17, rubric=rubric).rubric == rubric
    sums = wrong(with_rubric, submission_id="S1", points=17, hundredths=5, rubric=rubric, version=1)
    assert sums == {"points": "must be 17, the sum of the rubric's scores, you sent 17.05"}


def test_a_late_penalty_leaves_the_fraction(course: Course) -> None:
    late = LatePolicy(percent=10, interval_seconds=3_600)
    new = NewAssignment(title="Elections", points=20, due=at(course.now_ms + 1), late=late)
    course.accepted("grace", create_assignment=new)
    course.now_ms += HOUR
    course.submission("ann", "A1")
    grade = given(course, submission_id="S1", points=12, hundredths=25)
    assert (grade.points, grade.hundredths, grade.deducted_hundredths) == (12, 25, 200)


def test_more_than_the_maximum_must_be_named_a_bonus(with_rubric: Course) -> None:
    assert wrong(with_rubric, submission_id="S1", points=20, hundredths=50) == {
        "points": "must be 0 to 20, you sent 20.5"
    }
    rubric = rubric_of(1_700, 500)
    assert wrong(with_rubric, submission_id="S1", points=22, rubric=rubric).keys() == {
        "points",
        "rubric.proof",
    }
    assert given(with_rubric, submission_id="S1", points=22, rubric=rubric, bonus=True).points == 22
    assert wrong(with_rubric, submission_id="S1", points=1_001, bonus=True, version=1).keys() == {"points"}


def test_an_assignment_can_change_although_a_grade_has_a_bonus(with_rubric: Course) -> None:
    given(with_rubric, submission_id="S1", points=22, rubric=rubric_of(1_700, 500), bonus=True)
    lines = [RubricLine(criterion="proof", points=10), RubricLine(criterion="style", points=4)]
    new = NewAssignment(title="Quorums", points=14, due=at(with_rubric.now_ms + HOUR), rubric=lines)
    change = NewAssignmentChange(assignment_id="A1", assignment=new)
    refusal = with_rubric.refused("grace", change_assignment=change)
    assert "at least 5 points for style" in refusal.message
    lines[1].points, new.points = 5, 15
    del new.rubric[:]
    new.rubric.extend(lines)
    with_rubric.accepted("grace", change_assignment=NewAssignmentChange(assignment_id="A1", assignment=new))


def test_an_oral_exam_is_graded_without_an_attempt_of_the_student(course: Course) -> None:
    course.assignment()
    grade = given(course, assignment_id="A1", student="ann", points=9, release=True)
    assert (grade.submission_id, grade.recorded, grade.points) == ("S1", True, 9)
    assert course.ids("ann", KIND_GRADE) == ["S1"]
    assert course.ids("ann", KIND_SUBMISSION) == course.ids("grace", KIND_SUBMISSION) == []
    assert course.one("ann", KIND_SUBMISSION, "S1").submission.recorded
    assert course.one("ann", KIND_ASSIGNMENT, "A1").assignment.submissions == 0
    statistics = course.one("grace", KIND_STATISTICS, "A1").statistics
    assert (statistics.submitted, statistics.graded, statistics.late) == (0, 1, 0)
    # A second grade is a new version of the first.
    assert given(course, assignment_id="A1", student="ann", points=10, version=1).submission_id == "S1"


def test_work_handed_in_after_a_zero_is_the_first_attempt(course: Course) -> None:
    course.assignment()
    given(course, assignment_id="A1", student="ann", release=True)
    course.submission("ann", "A1")
    assert course.one("ann", KIND_SUBMISSION, "S2").submission.attempt == 1
    pending = course.get("grace", KIND_SUBMISSION, filter={"pending": True}).items
    assert [item.id for item in pending] == ["S2"]
    assert course.refused("grace", grade=NewGrade(submission_id="S1", version=1)).reason == "EARLIER_ATTEMPT"
    assert given(course, assignment_id="A1", student="ann", points=15).submission_id == "S2"


def test_an_excused_student_has_no_points_and_counts_in_no_total(course: Course) -> None:
    course.assignment()
    grade = given(course, assignment_id="A1", student="ann", excused=True, release=True)
    assert (grade.excused, grade.points, grade.points_max) == (True, 0, 0)
    progress = course.one("ann", KIND_PROGRESS, "ann").progress
    assert (progress.points_max, progress.assignments_graded) == (0, 0)
    course.now_ms += 2 * HOUR
    statistics = course.one("grace", KIND_STATISTICS, "A1").statistics
    assert (statistics.excused, statistics.graded, statistics.missing) == (1, 0, 1)
    assert wrong(course, submission_id="S1", excused=True, points=3, version=1).keys() == {"points"}
    assert not given(course, submission_id="S1", points=3, version=1).excused


def test_only_students_get_a_grade_for_what_they_did_elsewhere(course: Course) -> None:
    course.assignment()
    new = NewGrade(assignment_id="A1", student="alan", points=9)
    assert course.refused("grace", grade=new).message == "There is no student alan."
    assert wrong(course, submission_id="S1", assignment_id="A1", student="ann").keys() == {"assignment_id"}


def test_an_import_can_record_excuse_and_give_a_bonus(course: Course) -> None:
    course.add("carol", 1)
    course.submission("carol", course.assignment())
    rows = (
        ImportedGrade(assignment_id="A1", student="ann", recorded=True),
        ImportedGrade(assignment_id="A1", student="bob", recorded=True, excused=True),
        ImportedGrade(assignment_id="A1", student="carol", points=21, hundredths=50, bonus=True),
    )
    tried = imported(course, *rows, dry_run=True)
    assert [(each.points, each.hundredths) for each in tried.changes] == [(0, 0), (0, 0), (21, 50)]
    assert course.ids("grace", KIND_GRADE) == []
    assert imported(course, *rows).added == 3
    grades = [item.grade for item in course.get("grace", KIND_GRADE).items]
    assert [(each.student, each.points, each.hundredths, each.excused) for each in grades] == [
        ("carol", 21, 50, False),
        ("ann", 0, 0, False),
        ("bob", 0, 0, True),
    ]
    assert imported(course, *rows).unchanged == 3


def test_no_import_gives_a_zero_for_work_that_came_meanwhile(course: Course) -> None:
    course.submission("ann", course.assignment())
    row = ImportedGrade(assignment_id="A1", student="ann", recorded=True)
    refusal = course.refused("grace", import_grades=NewGradeImport(grades=[row]))
    assert (refusal.reason, refusal.violations[0].field) == ("IMPORTED_GRADE_CHANGED", "grades[0].recorded")
    assert course.ids("grace", KIND_GRADE) == []
