"""What a student sees of a report. Every read, event and export gets it from `shown_report`."""

from collections.abc import Callable, Iterable

from peewee import fn

from lms_cluster.classroom.deadline_minutes import last_ms
from lms_cluster.classroom.deadlines.due_dates import DueDates, Extensions
from lms_cluster.classroom.deadlines.opening import opening_clock_ms
from lms_cluster.classroom.standing.grade_versions import is_newest
from protos import lms_pb2 as lms
from protos.limits import SUBMISSION_DELAY_MAX_MS
from protos.rules.failure_reasons import FailureReason
from storage.state.models.assignments import Assignment
from storage.state.models.autograding import SubmissionRun
from storage.state.models.grading import GradeVersion
from storage.state.models.submissions import Submission
from storage.state.sets import among, values


def shown_report(
    report: lms.TestReport,
    settings: lms.AutograderSettings,
    *,
    is_over: Callable[[], bool] = lambda: False,
    is_published: bool = False,
) -> lms.TestReport:
    """Builds a new report, so that a later field is hidden until it is named here. `is_over` tells whether
    tests for after the due date are shown."""

    def is_shown(own: lms.TestVisibility.ValueType) -> bool:
        visibility = own or report.visibility or settings.visibility or lms.TEST_VISIBILITY_VISIBLE
        if visibility == lms.TEST_VISIBILITY_AFTER_DUE_DATE:
            return is_over()
        if visibility == lms.TEST_VISIBILITY_AFTER_PUBLISHED:
            return is_published
        return visibility == lms.TEST_VISIBILITY_VISIBLE

    shown = lms.TestReport()
    if report.failure:
        return shown
    shown.tests.extend(test for test in report.tests if is_shown(test.visibility))
    if is_shown(report.visibility):
        shown.output, shown.exceeded = report.output, report.exceeded
        shown.findings.extend(report.findings)
    if is_shown(report.stdout_visibility or lms.TEST_VISIBILITY_HIDDEN):
        shown.stdout = report.stdout
    return shown


def failure_reason(report: lms.TestReport) -> str:
    """Returns all that a student learns from the report of a failure."""
    return report.output if report.failure and report.output in set(FailureReason) else ""


def end_ms(dates: DueDates) -> int:
    """From when no work counts as handed in before the cut-off, or without one before the due date."""
    return last_ms(dates.cutoff_ms or dates.due_ms) + SUBMISSION_DELAY_MAX_MS + 1


def is_over_for_class(assignment: Assignment, now_ms: int, *, is_published: bool) -> bool:
    """Students talk to each other, so a test that one of them sees is known to those with an extension.
    Without a cut-off, late work never ends by itself, so the grade must be released too."""
    dates = list(Extensions([assignment.number]).of_class(assignment))
    has_end = is_published or all(each.cutoff_ms for each in dates)
    return has_end and max(map(end_ms, dates)) <= opening_clock_ms(assignment, now_ms)


def published_among(submissions: Iterable[int]) -> set[int]:
    """The submissions with a released grade, except where a later result has led to a draft."""
    follows_result = (GradeVersion.graded_ms >= SubmissionRun.finished_ms) | is_newest()
    released = GradeVersion.select().where(
        GradeVersion.submission == Submission.number, GradeVersion.released_ms.is_null(False), follows_result
    )
    runs = SubmissionRun.select(SubmissionRun.submission).join(Submission)
    return set(values(runs.where(among(SubmissionRun.submission, submissions), fn.EXISTS(released))))
