"""Finds work that was handed in after a release had shown further tests, so that the next release asks.

Students talk to each other, so it plays no part whose grade was released.
"""

from __future__ import annotations

from functools import partial
from operator import lt

from peewee import fn

from lms_cluster.classroom.autograding.queue import counting_work, runs
from lms_cluster.classroom.autograding.visibility import shown_report
from lms_cluster.classroom.standing.grade_versions import is_newest
from protos import lms_pb2 as lms
from protos.shared.deadlines import last_ms
from storage.state.models.autograding import Autograder, SubmissionRun
from storage.state.models.grading import GradeVersion
from storage.state.models.submissions import Submission
from storage.state.sets import tuples


def drafts_after_shown_tests(autograder: Autograder) -> list[int]:
    """Returns the numbers of such submissions that have a draft grade."""
    assignment, settings = autograder.assignment, autograder.settings
    grades = GradeVersion.select(fn.MIN(GradeVersion.released_ms)).join(Submission)
    released_ms = grades.where(Submission.assignment == assignment.number, ~GradeVersion.excused).scalar()
    if released_ms is None:
        return []
    draft = GradeVersion.select().where(
        GradeVersion.submission == Submission.number, is_newest(), GradeVersion.released_ms.is_null()
    )
    later = runs(SubmissionRun.submission, Submission.submitted_ms, SubmissionRun.report).where(
        counting_work(assignment), Submission.submitted_ms > released_ms, fn.EXISTS(draft)
    )
    numbers = []
    for number, submitted_ms, content in tuples(later):
        shown = partial(shown_report, lms.TestReport.FromString(content), settings)
        is_late = partial(lt, last_ms(assignment.due_ms), submitted_ms)
        if shown(is_over=is_late, is_published=True) != shown():
            numbers.append(number)
    return sorted(numbers)
