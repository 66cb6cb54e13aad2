"""Test runs as they are read. A student gets the report only through `shown_report`."""

from functools import cache, partial

from lms_cluster.classroom import ids
from lms_cluster.classroom.autograding.points import can_count
from lms_cluster.classroom.autograding.queue import runs
from lms_cluster.classroom.autograding.visibility import (
    failure_reason,
    is_over_for_class,
    published_among,
    shown_report,
)
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import collection
from lms_cluster.classroom.permissions import STAFF, STUDENT
from lms_cluster.classroom.submissions.submissions import of_students
from lms_cluster.classroom.times import timestamp
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment, is_of_published
from storage.state.models.autograding import Autograder, SubmissionRun
from storage.state.models.submissions import Submission
from storage.state.sets import among


@collection(
    lms.KIND_TEST_RUN,
    ids=ids.SUBMISSION,
    noun="test run",
    see_all=STAFF,
    see_own=STUDENT,
    action="see test runs",
    filters=["assignment_id", "student"],
)
def find_test_runs(search: Search) -> list[lms.Item]:
    work = Submission.number, Submission.assignment, Submission.student
    ordinal = Submission.attempt, Submission.set_aside_attempt
    query = of_students(runs(SubmissionRun, *work, *ordinal, can_count().alias("can_count")), search)
    if search.own:
        query = query.where(is_of_published(Submission.assignment))
    if not (rows := list(search.page(query, SubmissionRun.submission))):
        return []
    tested = Autograder.select(Autograder, Assignment).join(Assignment)
    tested = tested.where(among(Autograder.assignment, {row.submission.assignment_id for row in rows}))
    autograders = {each.assignment_id: each for each in tested}
    names = shown_names(row.submission.student_id for row in rows)
    published = published_among(row.submission_id for row in rows) if search.own else set()
    is_over = cache(is_over_for_class)
    items = []
    for row in rows:
        submission, autograder = row.submission, autograders[row.submission.assignment_id]
        run = lms.TestRun(
            submission_id=ids.SUBMISSION.id(row.submission_id),
            assignment_id=ids.ASSIGNMENT.id(autograder.assignment_id),
            assignment_title=autograder.assignment.title,
            student=submission.student_id,
            student_name=names[submission.student_id],
            attempt=submission.ordinal,
            state=_state(row, search),
            finished_at=timestamp(row.finished_ms) if row.finished_ms else None,
        )
        if run.state == lms.TEST_RUN_STATE_DEFERRED:
            run.starts_at.CopyFrom(timestamp(row.slot_ms))
        if run.state == lms.TEST_RUN_STATE_FAILED:
            run.failure_reason = failure_reason(lms.TestReport.FromString(row.failure))
        if not search.own:
            _describe_for_staff(run, row, autograder)
        elif row.finished_ms:
            is_published = row.submission_id in published
            shown = shown_report(
                lms.TestReport.FromString(row.report),
                autograder.settings,
                is_over=partial(is_over, autograder.assignment, search.now_ms, is_published=is_published),
                is_published=is_published,
            )
            run.report.CopyFrom(shown)
        if search.keys is None and run.HasField("report"):
            _remove_outputs(run.report)
        items.append(lms.Item(id=run.submission_id, test_run=run))
    return items


def _state(row: SubmissionRun, search: Search) -> lms.TestRunState.ValueType:
    if row.finished_ms and (search.own or not (row.ticket or row.failure)):
        return lms.TEST_RUN_STATE_FINISHED
    if row.failure:
        return lms.TEST_RUN_STATE_FAILED
    if row.deferred and not row.can_count:  # type: ignore[attr-defined]
        return lms.TEST_RUN_STATE_SKIPPED
    is_early = row.deferred and row.slot_ms > search.now_ms
    return lms.TEST_RUN_STATE_DEFERRED if is_early else lms.TEST_RUN_STATE_QUEUED


def _describe_for_staff(run: lms.TestRun, row: SubmissionRun, autograder: Autograder) -> None:
    if row.failure or row.finished_ms:
        run.report.ParseFromString(row.failure or row.report)
    if row.earned is not None:
        run.earned = row.earned
    run.outdated = bool(row.finished_ms) and row.version != autograder.version


def _remove_outputs(report: lms.TestReport) -> None:
    report.output = report.stdout = ""
    for test in report.tests:
        test.message = test.output = ""
