"""After any order of marking, repricing, new attempts, team changes, late penalties, imports and releases,
the points equal what the student's comments add up to, and no student sees a draft's comment."""

import re
from decimal import Decimal

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.grading.marking import DAY_MS
from tests.lms_cluster.classroom.marks_model.model import Version, Work
from tests.lms_cluster.classroom.marks_model.steps import STUDENTS, Run, notes_in
from tests.lms_cluster.classroom.privacy.traces import exported
from tests.lms_cluster.course import Course
from tests.seeds import seeds

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("seed", seeds(40))
def test_points_equal_their_comments_and_no_student_sees_those_of_a_draft(course: Course, seed: int) -> None:
    run = Run(course, seed)
    for number, step in enumerate(run.steps()):
        print(number, step.__name__)
        step()
        _check(run)
        if step == run.change_comment:
            _check_other_reads(run, STUDENTS[number % len(STUDENTS)])
    for student in STUDENTS:
        _check_other_reads(run, student)


def _check(run: Run) -> None:
    of_staff = run.grades("grace")
    assert of_staff.keys() == {work.id for work in run.model.works.values() if work.newest}
    for student in STUDENTS:
        own, works = (
            run.grades(student),
            [each for each in run.model.works.values() if each.student == student],
        )
        assert own.keys() == {work.id for work in works if work.released}
        due = run.due(student)
        for work in works:
            if work.released:
                _check_grade(run, own[work.id], work.released, work, due)
            if work.newest:
                assert of_staff[work.id].released == (work.draft is None)
                _check_grade(run, of_staff[work.id], work.newest, work, due)


def _check_grade(run: Run, grade: lms.Grade, expected: Version, work: Work, due: int) -> None:
    words = [expected.feedback, *(note.text for note in expected.notes)]
    assert sorted(re.findall(r"word\d+", grade.feedback)) == sorted(filter(None, words))
    written = sum(100 * Decimal(each) for each in re.findall(r"[-+][\d.]+", grade.feedback.replace("−", "-")))
    assert grade.excused == (expected.points is None)
    if expected.points is None:
        assert written == 0
        work.has_criteria = False
        return
    points, maximum = 100 * grade.points + grade.hundredths, run.model.maximum
    assert (points, notes_in(grade.marks)) == (expected.points, sorted(expected.notes))
    if expected.notes:
        assert grade.adjustment == points - run.model.points(expected.notes)
        assert (
            points == maximum + sum(note.amount for note in expected.notes) + grade.waived + grade.adjustment
        )
        assert points == maximum + written
    in_criteria = frozenset(note for note in expected.notes if note.criterion)
    work.has_own_total |= points != run.model.points(in_criteria)
    assert grade.rubric or not work.has_criteria
    if grade.rubric and not work.has_own_total:
        assert points == sum(100 * each.points + each.hundredths for each in grade.rubric)
    days = max(0, -((due - work.time) // DAY_MS))
    assert grade.deducted_hundredths == min(points, min(days, 10) * maximum // 10)


def _check_other_reads(run: Run, student: str) -> None:
    """The export has all comments that were ever released, and neither it nor a notification has another."""
    allowed = {word for reader, word in run.model.released_words if reader == student and word}
    assert set(re.findall(r"word\d+", exported(run.course, student).decode())) == allowed
    assert set(re.findall(r"word\d+", str(run.course.events(student)))) <= allowed
