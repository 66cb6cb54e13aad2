"""Trials: an instructor runs tests on a solution, and sees what a student would."""

from collections.abc import Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import existing_assignment
from lms_cluster.classroom.autograding.queue import TRIAL
from lms_cluster.classroom.autograding.reports import (
    has_all_points,
    maximum_if_passed,
    points_for,
    proves_tests,
    score_of,
)
from lms_cluster.classroom.autograding.runners import environment_exists
from lms_cluster.classroom.autograding.settings import (
    autograder_of,
    checked_settings,
    existing_autograder,
    give_same_results,
    have_same_tests,
    part_of,
)
from lms_cluster.classroom.autograding.visibility import shown_report
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.files import all_attached
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.permissions import INSTRUCTOR, STAFF
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from protos.command_pb2 import StartTrial
from protos.limits import POINTS_MAX, SCORE_UNIT
from storage.state.models.assignments import Assignment
from storage.state.models.autograding import Autograder, Trial, TrialFile
from storage.state.sets import insert_rows, values

TRIALS_KEPT = 10
"""Of each author."""

declare_event(
    lms.EVENT_KIND_TRIAL_FINISHED,
    of=lms.KIND_TRIAL,
    mail=MailText(en="Your trial of the tests has finished", de="Dein Probelauf der Tests ist fertig"),
)


@command(
    "start_trial",
    posted="trial",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_ASSIGNMENTS,
    action="try tests",
    label="{author} tries tests",
    correctable=True,
    has_effects=False,
    fingerprint=lambda data: data.request,
)
def start_trial(data: StartTrial, context: ApplyContext) -> lms.PostResponse:
    request = data.request
    assignment = existing_assignment(request.assignment_id) if request.assignment_id else None
    if assignment is None or request.HasField("settings"):
        settings = checked_settings(request.settings, data.archive, assignment, context)
        has_setup_script = data.archive.has_setup_script
    else:
        autograder = existing_autograder(assignment)
        settings, has_setup_script = autograder.settings, autograder.has_setup_script
    fields = Fields()
    fields.points("points", request.points, POINTS_MAX)
    if not request.files:
        fields.wrong("files", "EMPTY")
    files = all_attached(request.files, context, fields)
    trial = _new_trial(settings, assignment, context)
    trial.has_setup_script, trial.points = has_setup_script, trial.points if assignment else request.points
    trial.save()
    rows = [
        (trial.number, place, file.sha256, file.name, file.media_type) for place, file in enumerate(files)
    ]
    insert_rows(TrialFile._meta.sorted_fields, rows)
    own = Trial.select(Trial.number).where(Trial.author == trial.author_id, Trial.setup_check == 0)
    oldest = values(own.order_by(Trial.number))[:-TRIALS_KEPT]
    TrialFile.delete().where(TrialFile.trial.in_(oldest)).execute()
    Trial.delete().where(Trial.number.in_(oldest)).execute()
    return context.accepted(_item(trial, in_full=False))


def _new_trial(
    settings: lms.AutograderSettings, assignment: Assignment | None, context: ApplyContext
) -> Trial:
    return Trial(
        author=context.author.username,
        assignment=assignment,
        tests=settings.tests.sha256,
        environment=settings.environment,
        content=settings.SerializeToString(deterministic=True),
        exercise=settings.exercise.SerializeToString(deterministic=True),
        points=0 if assignment is None else part_of(assignment, settings).points,
        started_ms=context.now_ms,
        ticket=context.index,
    )


def start_checks(autograder: Autograder, assignment: Assignment, context: ApplyContext) -> None:
    """Tries new tests on the starter files and the solution in their archive, instead of earlier checks."""
    settings, started = autograder.settings, []
    for check, is_possible in (
        (lms.SETUP_CHECK_STARTER, settings.exercise.has_starter),
        (lms.SETUP_CHECK_SOLUTION, settings.exercise.solution_files),
    ):
        if is_possible:
            trial = _new_trial(settings, assignment, context)
            trial.has_setup_script, trial.setup_check = autograder.has_setup_script, check
            trial.save()
            started.append(trial.number)
    delete_checks(assignment, kept=started)  # only now, so that the new ones have other numbers


def delete_checks(assignment: Assignment, kept: Sequence[int] = ()) -> None:
    checks = (Trial.assignment == assignment.number) & (Trial.setup_check > 0)
    Trial.delete().where(checks, Trial.number.not_in(kept)).execute()


def finish_trial(trial: Trial, report: lms.TestReport, context: ApplyContext) -> None:
    trial.ticket, trial.report = 0, report.SerializeToString(deterministic=True)
    trial.save()
    context.notify_each(lms.EVENT_KIND_TRIAL_FINISHED, [(TRIAL.id(trial.number), trial.author_id)])


def judge_checks(autograder: Autograder, trial: Trial, report: lms.TestReport) -> bool:
    """Updates `failed_checks` after a trial, and returns whether they have changed. Another solution that
    passes makes up for that of the archive."""
    settings, before = autograder.settings, autograder.failed_checks
    if trial.assignment_id != autograder.assignment_id or not give_same_results(trial.settings, settings):
        return False
    points = part_of(autograder.assignment, settings).points
    score = score_of(report, settings)
    has_all = has_all_points(score, settings, points)
    if trial.setup_check == (lms.SETUP_CHECK_STARTER if has_all else lms.SETUP_CHECK_SOLUTION):
        autograder.failed_checks |= 1 << trial.setup_check
        if trial.setup_check == lms.SETUP_CHECK_SOLUTION:
            autograder.proven |= (score.reached or 0) > 0  # the instructor is now asked about the rest
    elif has_all and proves_tests(report, settings, points, score.maximum):
        autograder.failed_checks &= ~(1 << lms.SETUP_CHECK_SOLUTION)
    return bool(autograder.failed_checks != before)


def failed_checks(autograder: Autograder) -> list[lms.SetupCheck.ValueType]:
    return [check for check in lms.SetupCheck.values() if autograder.failed_checks >> check & 1]


def learn_from_trials(autograder: Autograder) -> bool:
    """Sets `proven` and `tried_score`, and returns whether either has changed. Old trials are deleted, so it
    also takes the score that is stored for the same tests."""
    settings, before = autograder.settings, (autograder.proven, autograder.tried_score)
    stored = Autograder.select().where(Autograder.tests == autograder.tests_id)
    scores = [each.tried_score for each in stored if have_same_tests(each.settings, settings)]
    for trial in list(Trial.select().where(Trial.tests == autograder.tests_id)):
        report = lms.TestReport.FromString(trial.report)
        # Tests can skip what the starter files lack, which would make the full score too low.
        has_skipped = any(test.status == lms.TEST_STATUS_SKIPPED for test in report.tests)
        is_unfinished = trial.setup_check == lms.SETUP_CHECK_STARTER and has_skipped
        if have_same_tests(trial.settings, settings) and not is_unfinished:
            scores.append(maximum_if_passed(report))
        if give_same_results(trial.settings, settings) and not is_unfinished:
            score, points = score_of(report, settings), part_of(autograder.assignment, settings).points
            autograder.proven |= proves_tests(report, settings, points, score.maximum)
    autograder.tried_score = max(scores, default=0)
    return before != (autograder.proven, autograder.tried_score)


@collection(lms.KIND_TRIAL, ids=TRIAL, see_own=STAFF, action="see trials")
def find_trials(search: Search) -> list[lms.Item]:
    rows = Trial.select().where(Trial.author == search.principal.username, Trial.number > (search.after or 0))
    if search.keys is not None:
        rows = rows.where(Trial.number.in_(search.keys))
    page = rows.order_by(Trial.number).limit(search.limit)
    return [_item(row, in_full=search.keys is not None) for row in list(page)]


def _item(row: Trial, *, in_full: bool) -> lms.Item:
    trial = lms.Trial(
        assignment_id="" if row.assignment_id is None else ids.ASSIGNMENT.id(row.assignment_id),
        settings=row.settings,
        has_setup_script=row.has_setup_script,
        environment_exists=environment_exists(row.environment),
        state=lms.TEST_RUN_STATE_QUEUED,
        earned_max=100 * row.points,
        setup_check=lms.SetupCheck.ValueType(row.setup_check),
    )
    if row.setup_check and row.assignment and (autograder := autograder_of(row.assignment)):
        trial.needs_decision = row.setup_check in failed_checks(autograder)
    if not row.ticket:
        report = lms.TestReport.FromString(row.report)
        trial.state = lms.TEST_RUN_STATE_FAILED if report.failure else lms.TEST_RUN_STATE_FINISHED
        score = score_of(report, trial.settings)
        points = row.points or min(-(-(score.maximum or score.reached or 0) // SCORE_UNIT), POINTS_MAX)
        trial.earned_max = 100 * max(points, 0)
        if points > 0 and (earned := points_for(score, trial.settings, points, score.maximum)) is not None:
            trial.earned = earned
        if in_full:
            trial.report.CopyFrom(report)
            trial.student_report.CopyFrom(shown_report(report, trial.settings))
    return lms.Item(id=TRIAL.id(row.number), trial=trial)
