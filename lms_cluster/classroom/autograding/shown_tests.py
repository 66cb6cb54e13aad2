"""Finds out whether students have seen further tests, so that an extension or a release asks.

Students talk to each other, so it plays no part whose grade was released.
"""

from functools import partial

from peewee import fn

from lms_cluster.classroom.autograding.queue import counting_work, runs
from lms_cluster.classroom.autograding.visibility import shown_report
from lms_cluster.classroom.deadline_minutes import last_ms
from lms_cluster.classroom.standing.grade_versions import is_newest
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.autograding import Autograder, SubmissionRun
from storage.state.models.grading import FormerRelease, GradeVersion
from storage.state.models.submissions import Submission
from storage.state.sets import tuples, values


def _first_release_ms(assignment: Assignment) -> int | None:
    """A release that was taken back counts too."""
    grades = GradeVersion.select(fn.MIN(GradeVersion.released_ms)).join(Submission)
    grades = grades.where(Submission.assignment == assignment.number, ~GradeVersion.excused)
    excuse = GradeVersion.select().where(
        GradeVersion.submission == FormerRelease.submission,
        GradeVersion.version == FormerRelease.version,
        GradeVersion.excused,
    )
    former = FormerRelease.select(fn.MIN(FormerRelease.released_ms))
    former = former.where(FormerRelease.assignment == assignment.number, ~fn.EXISTS(excuse))
    return min(filter(None, [grades.scalar(), former.scalar()]), default=None)


def may_have_shown_tests(autograder: Autograder, now_ms: int) -> bool:
    """Extensions play no part, because a late one hides tests again that students have already seen."""
    assignment = autograder.assignment
    is_published = _first_release_ms(assignment) is not None
    has_end = is_published or bool(assignment.cutoff_ms)
    is_over = has_end and last_ms(assignment.cutoff_ms or assignment.due_ms) < now_ms
    if not (is_over or is_published):
        return False
    reports = values(runs(SubmissionRun.report).where(Submission.assignment == assignment.number))
    return any(_shows_more(each, autograder, is_over=is_over, is_published=is_published) for each in reports)


def _shows_more(report: bytes, autograder: Autograder, *, is_over: bool, is_published: bool = True) -> bool:
    shown = partial(shown_report, lms.TestReport.FromString(report), autograder.settings)
    return shown(is_over=lambda: is_over, is_published=is_published) != shown()


def drafts_after_shown_tests(autograder: Autograder) -> list[int]:
    """Returns the numbers of such submissions that have a draft grade."""
    assignment = autograder.assignment
    if (released_ms := _first_release_ms(assignment)) is None:
        return []
    draft = GradeVersion.select().where(
        GradeVersion.submission == Submission.number, is_newest(), GradeVersion.released_ms.is_null()
    )
    later = runs(SubmissionRun.submission, Submission.submitted_ms, SubmissionRun.report).where(
        counting_work(assignment), Submission.submitted_ms > released_ms, fn.EXISTS(draft)
    )
    return sorted(
        number
        for number, submitted_ms, report in tuples(later)
        if _shows_more(report, autograder, is_over=last_ms(assignment.due_ms) < submitted_ms)
    )
