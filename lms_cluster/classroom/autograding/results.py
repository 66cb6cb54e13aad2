"""Records what the leader has learned from runners: a result, a failure, or that there is no runner."""

from collections.abc import Sequence
from typing import NamedTuple

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import existing_assignment
from lms_cluster.classroom.autograding.alerts import Cause, alert
from lms_cluster.classroom.autograding.points import can_count, follow_results
from lms_cluster.classroom.autograding.queue import TRIAL, is_runnable, of_piece, runs
from lms_cluster.classroom.autograding.reports import check_report, proves_tests, score_of, with_failure
from lms_cluster.classroom.autograding.settings import existing_autograder, part_of, settings_for_runner
from lms_cluster.classroom.autograding.trials import finish_trial, judge_checks, learn_from_trials
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import CLUSTER
from lms_cluster.classroom.submissions.claims import PIECE
from protos import lms_pb2 as lms
from protos.command_pb2 import RecordTestResult, ReportMissingRunner
from storage.state.models.assignments import Assignment
from storage.state.models.autograding import Autograder, SubmissionRun, Trial
from storage.state.models.submissions import Submission
from storage.state.sets import among, tuples, update_rows

TRIES = 3
"""A run has failed when runners have failed at it so often."""
FIRST_PAUSE_MS = 60_000
"""Afterwards it is repeated with pauses that double."""
PAUSE_MS_MAX = 3_600_000

declare_event(
    lms.EVENT_KIND_RERUN_FINISHED,
    of=lms.KIND_AUTOGRADER,
    mail=MailText(en="The tests have run again", de="Die Tests sind erneut gelaufen"),
)
declare_event(lms.EVENT_KIND_TEST_RUN_DELAYED, of=lms.KIND_TEST_RUN, mail=None)
declare_event(
    lms.EVENT_KIND_TEST_RUN_FINISHED,
    of=lms.KIND_TEST_RUN,
    mail=MailText(en="Your work was tested", de="Deine Abgabe wurde getestet"),
)


class _Member(NamedTuple):
    """A submission that gets the result."""

    number: int
    student: str
    assignment: int
    failures: int
    has_result: bool
    has_failed: bool
    can_count: bool


@command(
    "record_test_result",
    roles=CLUSTER,
    action="record the result of a test run",
    label="a test run ends",
    once=False,
)
def record_test_result(data: RecordTestResult, context: ApplyContext) -> lms.PostResponse:
    """Every result changes the run's ticket. So a second one, or one of earlier tests, finds nothing."""
    check_report(data.report)
    report, tries = with_failure(data.report), TRIES if data.was_interrupted else 1
    if not 0 < data.ticket < context.index:
        return context.accepted()
    if (number := TRIAL.number(data.run_id)) is not None:
        for trial in list(Trial.select().where(Trial.number == number, Trial.ticket == data.ticket)):
            _record_trial(trial, report, tries, context)
        return context.accepted()
    run = SubmissionRun
    work = run.submission, Submission.student, Submission.assignment, run.failures
    rows = runs(*work, run.finished_ms > 0, fn.LENGTH(run.failure) > 0, can_count())
    rows = rows.where(of_piece(ids.SUBMISSION.number(data.run_id) or 0), run.ticket == data.ticket)
    if members := list(map(_Member._make, tuples(rows.order_by(run.submission)))):
        assignment = existing_assignment(ids.ASSIGNMENT.id(members[0].assignment))
        autograder = existing_autograder(assignment)
        if report.failure:
            _record_failure(autograder, members, report, members[0].failures + tries, context)
        else:
            _record_result(autograder, assignment, members, report, context)
        end_finished_rerun(autograder, context)
    return context.accepted()


def _record_trial(trial: Trial, report: lms.TestReport, tries: int, context: ApplyContext) -> None:
    trial.failures += tries
    if report.failure == lms.RUN_FAILURE_RUNNER and trial.failures < TRIES:
        trial.ticket = context.index
        trial.save()
        return
    finish_trial(trial, report, context)
    same_tests = Autograder.select().where(Autograder.tests == trial.tests_id)
    for autograder in list(same_tests.order_by(Autograder.assignment)):
        if learn_from_trials(autograder) | judge_checks(autograder, trial, report):
            autograder.save()
            follow_results(autograder, autograder.assignment, context)


def _record_result(
    autograder: Autograder,
    assignment: Assignment,
    members: Sequence[_Member],
    report: lms.TestReport,
    context: ApplyContext,
) -> None:
    numbers, score = [each.number for each in members], score_of(report, settings_for_runner(autograder))
    SubmissionRun.update(
        ticket=0,
        deferred=False,
        delayed=False,
        failures=0,
        retry_ms=0,
        failure=b"",
        report=report.SerializeToString(deterministic=True),
        finished_ms=context.now_ms,
        version=autograder.version,
        score=score.reached,
        max_score=score.maximum,
        is_whole=score.is_whole,
    ).where(among(SubmissionRun.submission, numbers)).execute()
    if autograder.alerts & Cause.NO_RUNNER:
        autograder.alerts &= ~Cause.NO_RUNNER.value
        autograder.save()
    settings = autograder.settings
    if not autograder.proven and proves_tests(
        report, settings, part_of(assignment, settings).points, autograder.tried_score
    ):
        autograder.proven = True
        autograder.save()
        follow_results(autograder, assignment, context)
    else:
        follow_results(autograder, assignment, context, numbers)
    earned = SubmissionRun.select(SubmissionRun.earned).where(SubmissionRun.submission == numbers[0])
    if any(each.can_count for each in members) and earned.scalar() is None:
        unsure = Cause.NO_FULL_SCORE if autograder.proven else Cause.ZEROS_WAIT
        unsure = Cause.FAILED_CHECK if autograder.failed_checks else unsure
        alert(autograder, Cause.STOPPED if score.reached is None else unsure, context)
    _notify([each for each in members if not each.has_result], context)


def _record_failure(
    autograder: Autograder,
    members: Sequence[_Member],
    report: lms.TestReport,
    failures: int,
    context: ApplyContext,
) -> None:
    """An earlier result stays, with its points."""
    is_repeated = report.failure == lms.RUN_FAILURE_RUNNER
    has_failed = failures >= TRIES or not is_repeated
    pause_ms = min(FIRST_PAUSE_MS << min(max(failures - TRIES, 0), 10), PAUSE_MS_MAX)
    SubmissionRun.update(
        ticket=context.index if is_repeated else 0,
        deferred=False,
        delayed=False,
        failures=failures,
        retry_ms=context.now_ms + pause_ms if has_failed and is_repeated else 0,
        failure=report.SerializeToString(deterministic=True) if has_failed else b"",
    ).where(among(SubmissionRun.submission, [each.number for each in members])).execute()
    if has_failed:
        if any(each.can_count for each in members):
            alert(autograder, Cause.FAILED, context)
        _notify([each for each in members if not (each.has_result or each.has_failed)], context)


def _notify(members: Sequence[_Member], context: ApplyContext) -> None:
    events = [(ids.SUBMISSION.id(each.number), each.student) for each in members]
    context.notify_each(lms.EVENT_KIND_TEST_RUN_FINISHED, events)


def rerun_waiting(assignment: int) -> int:
    """The number of runs in the latest rerun that have neither finished nor failed."""
    run = SubmissionRun
    waiting = run.in_rerun & (run.ticket > 0) & (fn.LENGTH(run.failure) == 0)
    count = runs(fn.COUNT(PIECE.distinct())).where(Submission.assignment == assignment, waiting).scalar()
    return int(count)


def end_finished_rerun(autograder: Autograder, context: ApplyContext) -> None:
    if autograder.rerun_by_id is not None and not rerun_waiting(autograder.assignment_id):
        event = ids.ASSIGNMENT.id(autograder.assignment_id), autograder.rerun_by_id
        context.notify_each(lms.EVENT_KIND_RERUN_FINISHED, [event])
        autograder.rerun_by_id = None
        autograder.save()


def end_finished_reruns(context: ApplyContext) -> None:
    """Call it after deleting runs."""
    in_rerun = Autograder.select().where(Autograder.rerun_by.is_null(False))
    for autograder in list(in_rerun.order_by(Autograder.assignment)):
        end_finished_rerun(autograder, context)


@command(
    "report_missing_runner",
    roles=CLUSTER,
    action="report that no runner takes a test run",
    label="test runs wait for a runner",
    once=False,
)
def report_missing_runner(data: ReportMissingRunner, context: ApplyContext) -> lms.PostResponse:
    """Work and the checks of a set-up go on waiting, and other trials fail."""
    run = SubmissionRun
    autograders = Autograder.select().where(Autograder.environment == data.environment)
    rows = runs(run.submission, Submission.student, Submission.assignment, run.finished_ms)
    rows = rows.where(Submission.assignment.in_(autograders.select(Autograder.assignment)), ~run.delayed)
    waiting = sorted(tuples(rows.where(is_runnable(context.now_ms))))
    update_rows([run.delayed], [run.submission], [(True, row[0]) for row in waiting])
    events = [(ids.SUBMISSION.id(number), student) for number, student, _, result in waiting if not result]
    context.notify_each(lms.EVENT_KIND_TEST_RUN_DELAYED, events)
    affected = autograders.where(among(Autograder.assignment, [row[2] for row in waiting]))
    for autograder in list(affected.order_by(Autograder.assignment)):
        alert(autograder, Cause.NO_RUNNER, context)
    trials = Trial.select().where(Trial.ticket > 0, Trial.environment == data.environment)
    trials = trials.where(Trial.setup_check == 0)
    detail = f"No runner with the environment {data.environment} is running."
    for trial in list(trials.order_by(Trial.number)):
        finish_trial(trial, lms.TestReport(failure=lms.RUN_FAILURE_RUNNER, failure_detail=detail), context)
    return context.accepted()
