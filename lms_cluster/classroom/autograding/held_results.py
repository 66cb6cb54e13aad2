"""Finds the results that wait for the staff, because they would replace a person's grade of another attempt.

The content of the attempts plays no part: no comparison can tell whether the reason for that grade is gone.
"""

from collections.abc import Iterable

from peewee import JOIN, fn

from lms_cluster.classroom.context import without_index
from lms_cluster.classroom.standing.grade_versions import is_newest
from lms_cluster.classroom.standing.stored_grades import newest_grades
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.autograding import SubmissionRun
from storage.state.models.grading import GradeVersion
from storage.state.models.submissions import Submission
from storage.state.sets import among, grouped


def _select_graded_attempts() -> CompiledSelect[SubmissionRun]:
    """It pairs submissions that have points from the tests with the other attempts that a person has graded.
    A zero for missing work is no grade of an attempt."""
    run, tested = SubmissionRun, Submission.alias()
    by_person = ~GradeVersion.by_tests & ~GradeVersion.excused
    grade = GradeVersion.select().where(GradeVersion.submission == Submission.number, is_newest(), by_person)
    query = run.select(run.submission, run.earned, Submission.number)
    query = query.join(tested, JOIN.CROSS).join(Submission, JOIN.CROSS)
    return CompiledSelect(
        query.where(
            run.submission.in_(LIST_PARAMETER),
            run.earned.is_null(False),
            tested.number == run.submission,
            Submission.assignment == tested.assignment,
            Submission.student == tested.student,
            Submission.number != tested.number,
            without_index(Submission.submitted_ms) > 0,
            Submission.set_aside_attempt == 0,
            fn.EXISTS(grade),
        )
    )


_graded_attempts = _select_graded_attempts()


def has_graded_attempt(submission: int) -> bool:
    """Tells whether a person has graded another attempt than this one, which has points from the tests."""
    return bool(_graded_attempts.tuples([submission]).fetchall())


def replacing_results(assignment: Assignment, counting: Iterable[int]) -> dict[int, int]:
    """Of these submissions, which can count, returns the points of those whose result would count instead of
    a person's grade. If the best attempt counts, only more points would."""
    rows = _graded_attempts.tuples(sorted(counting)).fetchall()
    if not rows or not assignment.best_attempt:
        return {number: earned for number, earned, _ in rows}
    grades = newest_grades(among(Submission.number, {other for _, _, other in rows}))
    given = grouped((number, grades[other].earned) for number, _, other in rows)
    return {number: earned for number, earned, _ in rows if earned > max(given[number])}


def held_results(assignment: Assignment, counting: Iterable[int]) -> set[int]:
    """Of the replacing results, returns those that would add a grade, or raise one from the tests."""
    if not (results := replacing_results(assignment, counting)):
        return set()
    grades = newest_grades(among(Submission.number, results))
    return {
        number
        for number, earned in results.items()
        if number not in grades or (grades[number].by_tests and grades[number].earned < earned)
    }
