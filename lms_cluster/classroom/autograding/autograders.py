"""Setting the tests of an assignment, and running them again."""

from collections.abc import Iterator

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import (
    editable_assignment,
    existing_assignment,
    require_not_withdrawn,
)
from lms_cluster.classroom.autograding.overview import autograder_item
from lms_cluster.classroom.autograding.points import follow_results
from lms_cluster.classroom.autograding.queue import (
    counting_work,
    follow_assignment,
    queue_again,
    queue_untested,
)
from lms_cluster.classroom.autograding.results import end_finished_rerun
from lms_cluster.classroom.autograding.settings import (
    autograder_of,
    checked_settings,
    existing_autograder,
    give_same_results,
)
from lms_cluster.classroom.autograding.trials import (
    delete_checks,
    failed_checks,
    learn_from_trials,
    start_checks,
)
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import INSTRUCTOR
from lms_cluster.classroom.quiz_content.quiz_questions import quizzes_of
from lms_cluster.classroom.standing.grade_versions import IS_SCORE_OF_GRADE
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import SetAutograder
from storage.state.models.assignments import Assignment
from storage.state.models.autograding import Autograder, SubmissionRun
from storage.state.models.grading import GradeVersion, RubricScore
from storage.state.models.submissions import Submission
from storage.state.sets import among


@command(
    "set_autograder",
    posted="autograder",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_ASSIGNMENTS,
    action="set tests",
    label="{author} sets tests",
    correctable=True,
    fingerprint=lambda data: data.request,
)
def set_autograder(data: SetAutograder, context: ApplyContext) -> lms.PostResponse:
    assignment = editable_assignment(data.request.assignment_id)
    context.object = ids.ASSIGNMENT.id(assignment.number)
    if data.request.remove:
        existing_autograder(assignment).delete_instance()
        delete_checks(assignment)
        SubmissionRun.delete().where(SubmissionRun.submission.in_(_work_of(assignment))).execute()
        return context.accepted()
    if data.request.accepted_checks:
        return _accept_checks(data.request, assignment, context)
    if quizzes_of([assignment.number]):
        raise lms_error("IS_QUIZ", assignment=context.object)
    if assignment.on_paper:
        raise lms_error("ON_PAPER", assignment=context.object)
    settings = checked_settings(data.request.settings, data.archive, assignment, context)
    autograder = autograder_of(assignment)
    if autograder is None or autograder.settings != settings:
        autograder = _store(autograder, assignment, settings, data.archive.has_setup_script, context)
    return context.accepted(autograder_item(autograder, assignment, context.version))


@effects_of("set_autograder", "rerun_tests")
def _autograder_effects(data: SetAutograder | lms.NewRerun, context: ApplyContext) -> Iterator[Effect]:
    id_ = (data.request if isinstance(data, SetAutograder) else data).assignment_id
    return current_tests(existing_assignment(id_))


def _accept_checks(
    request: lms.NewAutograder, assignment: Assignment, context: ApplyContext
) -> lms.PostResponse:
    row = existing_autograder(assignment)
    if not give_same_results(row.settings, request.settings):
        raise lms_error("TESTS_CHANGED", assignment=context.object)
    row.failed_checks = sum(1 << each for each in failed_checks(row) if each not in request.accepted_checks)
    row.proven |= lms.SETUP_CHECK_PASSABLE in request.accepted_checks
    row.save()
    follow_results(row, assignment, context)
    return context.accepted(autograder_item(row, assignment, context.version))


def _work_of(assignment: Assignment) -> object:
    return Submission.select(Submission.number).where(Submission.assignment == assignment.number)


def _store(
    current: Autograder | None,
    assignment: Assignment,
    settings: lms.AutograderSettings,
    has_setup_script: bool,
    context: ApplyContext,
) -> Autograder:
    before = lms.AutograderSettings() if current is None else current.settings
    row = current or Autograder(assignment=assignment)
    row.tests_id, row.environment = settings.tests.sha256, settings.environment
    row.content, row.has_setup_script = settings.SerializeToString(deterministic=True), has_setup_script
    row.exercise = settings.exercise.SerializeToString(deterministic=True)
    row.author_id = context.author.username
    if not give_same_results(before, settings):
        row.version, row.alerts, row.proven, row.failed_checks = context.index, 0, False, 0
        learn_from_trials(row)
        start_checks(row, assignment, context)
        queue_again(assignment, (SubmissionRun.ticket > 0) | (fn.LENGTH(SubmissionRun.failure) > 0), context)
    elif before.full_score and not settings.full_score:
        # A run that is under way may leave out a file that does not load.
        queue_again(assignment, SubmissionRun.ticket > 0, context)
    row.save(force_insert=current is None)
    if current is None or settings.criterion != before.criterion:
        # A person has graded what the tests fill from now on.
        has_scores = fn.EXISTS(RubricScore.select().where(IS_SCORE_OF_GRADE))
        graded = GradeVersion.submission.in_(_work_of(assignment)) & has_scores
        GradeVersion.update(by_tests=False).where(graded, GradeVersion.by_tests).execute()
    if not 0 < settings.runs_per_day <= before.runs_per_day:
        deferred = SubmissionRun.deferred & SubmissionRun.submission.in_(_work_of(assignment))
        SubmissionRun.update(slot_ms=fn.MIN(SubmissionRun.slot_ms, context.now_ms)).where(deferred).execute()
    follow_assignment(assignment, context)
    return row


@command(
    "rerun_tests",
    posted="rerun",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_ASSIGNMENTS,
    action="run tests again",
    label="the tests of {assignment_id} run again",
    correctable=True,
)
def rerun_tests(data: lms.NewRerun, context: ApplyContext) -> lms.PostResponse:
    assignment = existing_assignment(data.assignment_id)
    require_not_withdrawn(assignment)
    autograder, run = existing_autograder(assignment), SubmissionRun
    queue_untested(assignment, context)
    if autograder.rerun_by_id is None:
        # A rerun that is restarted goes on comparing with the points before it.
        run.update(in_rerun=False).where(run.submission.in_(_work_of(assignment))).execute()
    again = among(run.submission, queue_again(assignment, counting_work(assignment), context))
    run.update(earned_before=run.earned).where(again, ~run.in_rerun).execute()
    run.update(in_rerun=True, deferred=False).where(again).execute()
    autograder.rerun_ms, autograder.rerun_by_id, autograder.alerts = (
        context.now_ms,
        context.author.username,
        0,
    )
    autograder.save()
    end_finished_rerun(autograder, context)
    return context.accepted(autograder_item(autograder, assignment, context.version))


def copy_autograder(assignment: Assignment, copy: Assignment) -> None:
    """Gives the assignment's copy in a new term the same tests."""
    if (row := autograder_of(assignment)) is not None:
        kept = ["tests", "environment", "content", "has_setup_script", "version", "author"]
        kept += ["proven", "tried_score", "exercise", "failed_checks"]
        Autograder.create(assignment=copy, **{name: row.__data__[name] for name in kept})


def current_tests(assignment: Assignment) -> Iterator[Effect]:
    if tests := autograder_of(assignment):
        id_, file = ids.ASSIGNMENT.id(assignment.number), tests.settings.tests.name
        yield Effect("CURRENT_TESTS", tests.settings, assignment=id_, file=file, author=tests.author_id)
