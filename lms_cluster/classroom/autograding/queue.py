"""The queue of test runs: which work is owed a run, and from when. The leader hands it out to runners."""

from collections.abc import Collection, Sequence
from typing import Any, NamedTuple

from peewee import JOIN, Expression, ModelSelect, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import existing_assignment
from lms_cluster.classroom.autograding.points import can_count, follow_results, withdraw_drafts
from lms_cluster.classroom.autograding.settings import (
    autograder_of,
    existing_autograder,
    part_of,
    settings_for_runner,
)
from lms_cluster.classroom.autograding.visibility import end_ms
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadlines.due_dates import due_dates
from lms_cluster.classroom.files import files_of
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.people.erased_users import erased_usernames
from lms_cluster.classroom.submissions.claims import PIECE
from lms_cluster.classroom.times import DAY_MS, timestamp
from protos import lms_pb2 as lms
from protos.runner_pb2 import Run
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.autograding import Autograder, SubmissionRun, Trial, TrialFile
from storage.state.models.submissions import Submission, SubmissionFile
from storage.state.sets import among, grouped, insert_rows, tuples, update_rows, values

TRIAL = ids.IdKind("V", "trial")


class Waiting(NamedTuple):
    """A run that a runner can take now."""

    id: str
    """That of a trial, or of the submission of whoever handed in."""
    ticket: int
    """A result counts only while the run has this ticket."""
    owner: str
    """A username, or for a rerun the assignment's id. Owners take turns."""
    environment: str
    delayed: bool
    """It was reported that no runner takes it, or that needs no report."""
    in_rerun: bool = False
    is_exercise: bool = False
    awaits_check: bool = False
    """No runner gets it until the set-up of its tests was checked."""


def is_runnable(now_ms: Any) -> Expression:
    """A condition on the rows of `runs`. It has `now_ms` twice."""
    has_turn = ~SubmissionRun.deferred | ((SubmissionRun.slot_ms <= now_ms) & can_count())
    is_queued = (SubmissionRun.ticket > 0) & Assignment.withdrawn_ms.is_null()
    condition: Expression = is_queued & (has_turn & (SubmissionRun.retry_ms <= now_ms))
    return condition


def runs(*columns: Any) -> ModelSelect[SubmissionRun]:
    """Selects from SubmissionRun, joined with Submission and Assignment."""
    return SubmissionRun.select(*columns).join(Submission).join(Assignment)


def of_piece(piece: int) -> Expression:
    """A condition on Submission: it has this work."""
    condition: Expression = (Submission.number == piece) | (Submission.team_submission == piece)
    return condition


_runnable = CompiledSelect(
    runs(
        PIECE,
        SubmissionRun.ticket,
        Submission.student,
        Submission.assignment,
        SubmissionRun.in_rerun,
        Autograder.environment,
        SubmissionRun.delayed,
        fn.LENGTH(Autograder.exercise),
    )
    .join(Autograder)
    .where(is_runnable(PARAMETER))
    .order_by(SubmissionRun.ticket, SubmissionRun.submission)
)
_trials = CompiledSelect(
    Trial.select(
        Trial.number,
        Trial.ticket,
        Trial.author,
        Trial.environment,
        fn.LENGTH(Trial.exercise),
        Trial.setup_check,
        Trial.assignment,
    )
    .where(Trial.ticket > 0)
    .order_by(Trial.ticket)
)
_new_work = CompiledSelect(
    Submission.select(Submission.assignment, Submission.number, PIECE, Submission.student)
    .where(Submission.number.in_(LIST_PARAMETER))
    .order_by(Submission.number)
)
_attempts = CompiledSelect(
    runs(
        SubmissionRun.submission,
        Submission.student,
        SubmissionRun.slot_ms,
        (fn.LENGTH(SubmissionRun.failure) == 0) & (~SubmissionRun.deferred | Assignment.best_attempt),
    )
    .where(Submission.assignment == PARAMETER, Submission.student.in_(LIST_PARAMETER))
    .order_by(SubmissionRun.slot_ms)
)
_QUEUED = SubmissionRun.submission, SubmissionRun.ticket, SubmissionRun.slot_ms, SubmissionRun.deferred


def waiting_runs(now_ms: int) -> list[Waiting]:
    """Trials, then submissions, each in the order in which they were queued."""
    found, unchecked = {}, set()
    for number, ticket, author, environment, exercise, check, assignment in _trials.tuples():
        id_ = TRIAL.id(number)
        found[id_] = Waiting(id_, ticket, author, environment, bool(check), is_exercise=bool(exercise))
        unchecked |= {assignment} if check else set()
    rows = _runnable.tuples(now_ms, now_ms)
    for piece, ticket, student, assignment, in_rerun, environment, delayed, exercise in rows:
        id_, owner = ids.SUBMISSION.id(piece), ids.ASSIGNMENT.id(assignment) if in_rerun else student
        states = bool(delayed), bool(in_rerun), bool(exercise), assignment in unchecked
        found.setdefault(id_, Waiting(id_, ticket, owner, environment, *states))
    return list(found.values())


def run_for_runner(waiting: Waiting) -> Run:
    """All that a runner learns. Call it in the snapshot of `waiting_runs`."""
    if (number := TRIAL.number(waiting.id)) is not None:
        trial = Trial.get_by_id(number)
        files = files_of(TrialFile.trial, [number])[number]
        started = timestamp(trial.started_ms)
        check = lms.SetupCheck.ValueType(trial.setup_check)
        return Run(
            settings=trial.settings, files=files, points=trial.points, submitted_at=started, setup_check=check
        )
    queued = of_piece(ids.SUBMISSION.number(waiting.id) or 0) & (SubmissionRun.ticket == waiting.ticket)
    rows = Submission.select(Submission, Assignment).join(Assignment).switch(Submission).join(SubmissionRun)
    work = rows.where(queued).order_by(Submission.number).get()
    settings = settings_for_runner(existing_autograder(work.assignment))
    dates = due_dates(work.assignment, work.student_id)
    return Run(
        settings=settings,
        files=files_of(SubmissionFile.submission, [work.number])[work.number],
        text=work.text,
        assignment_title=work.assignment.title,
        points=part_of(work.assignment, settings).points,
        attempt=work.ordinal,
        submitted_at=timestamp(work.submitted_ms),
        due=timestamp(dates.due_ms),
        cutoff=None if dates.cutoff_ms is None else timestamp(dates.cutoff_ms),
    )


def queue_new_work(submissions: Collection[int], response: lms.PostResponse, context: ApplyContext) -> None:
    """The state machine calls it with the attempts that any command has added to assignments with tests."""
    rows = _new_work.tuples(sorted(submissions))
    for number, new in grouped((row[0], row[1:]) for row in rows).items():
        assignment = existing_assignment(ids.ASSIGNMENT.id(number))
        autograder = existing_autograder(assignment)
        earlier = _attempts.tuples(number, sorted({student for _, _, student in new})).fetchall()
        if not assignment.best_attempt:
            withdraw_drafts([row[0] for row in earlier])
        shared = _share_runs([(own, piece) for own, piece, _ in new if piece not in submissions])
        if shared:
            follow_results(autograder, assignment, context, shared)
        slot_ms, handed_in = context.now_ms, ids.SUBMISSION.number(response.item.id)
        for own, piece, student in new:
            if own == piece == handed_in and context.author.username == student:
                used = [time_ms for _, name, time_ms, counts in earlier if name == student and counts]
                slot_ms = _next_slot(autograder, assignment, used, response.test_run, context)
                _describe(response, slot_ms, context)
        fresh = sorted({own for own, _, _ in new} - set(shared))
        insert_rows(_QUEUED, [(own, context.index, slot_ms, slot_ms > context.now_ms) for own in fresh])


def _share_runs(copies: Sequence[tuple[int, int]]) -> list[int]:
    """Gives new members of teams the run that their work has. `copies`: (submission, piece). Returns the
    submissions that have got one."""
    if not copies:
        return []
    key, *columns = SubmissionRun._meta.sorted_fields
    pieces = {piece for _, piece in copies}
    same = among(Submission.number, pieces) | among(Submission.team_submission, pieces)
    rows = runs(PIECE, *columns).where(same).order_by(SubmissionRun.submission)
    known = {piece: row for piece, *row in tuples(rows)}
    shared = [(own, *known[piece]) for own, piece in copies if piece in known]
    insert_rows((key, *columns), shared)
    return [row[0] for row in shared]


def _next_slot(
    autograder: Autograder,
    assignment: Assignment,
    used: Sequence[int],
    run: lms.TestRun,
    context: ApplyContext,
) -> int:
    """When the author's new work is tested, at the latest after their cut-off. `used` has the times of their
    earlier runs, in order. Sets `run.runs_left`."""
    if not (limit := autograder.settings.runs_per_day):
        return context.now_ms
    recent = [time_ms for time_ms in used if time_ms > context.now_ms - DAY_MS]
    run.runs_left = max(0, limit - len(recent) - 1)
    if len(recent) < limit:
        return context.now_ms
    dates, slot_ms = due_dates(assignment, context.author.username), recent[-limit] + DAY_MS
    return slot_ms if dates.cutoff_ms is None else min(slot_ms, end_ms(dates))


def _describe(response: lms.PostResponse, slot_ms: int, context: ApplyContext) -> None:
    run, work = response.test_run, response.item.submission
    run.submission_id, run.assignment_id, run.attempt = response.item.id, work.assignment_id, work.attempt
    run.student, run.student_name, run.state = work.student, work.student_name, lms.TEST_RUN_STATE_QUEUED
    if slot_ms > context.now_ms:
        run.state = lms.TEST_RUN_STATE_DEFERRED
        run.starts_at.CopyFrom(timestamp(slot_ms))


def counting_work(assignment: Assignment) -> Expression:
    """A condition on Submission joined with Assignment: an attempt of the class that can count."""
    condition: Expression = (Submission.assignment == assignment.number) & (Submission.attempt > 0)
    condition &= Submission.student.not_in(erased_usernames())
    return condition & Submission.student.in_(class_list(assignment.past_term)) & can_count()


def queue_untested(assignment: Assignment, context: ApplyContext) -> None:
    """Queues the work that can count and has no run, because it is older than the tests."""
    work = Submission.select(Submission.number, PIECE).join(Assignment)
    work = work.switch(Submission).join(SubmissionRun, JOIN.LEFT_OUTER)
    untested = work.where(counting_work(assignment), SubmissionRun.submission.is_null())
    missing = tuples(untested.order_by(Submission.number))
    shared = set(_share_runs(missing))
    insert_rows(_QUEUED, [(own, context.index, 0, False) for own, _ in missing if own not in shared])


def queue_again(assignment: Assignment, condition: Expression, context: ApplyContext) -> list[int]:
    """Gives a new ticket to the runs with this condition, and to those of their teams. So a run that is under
    way no longer counts. Returns their submissions."""
    of_assignment = Submission.assignment == assignment.number
    pieces = values(runs(PIECE).where(of_assignment, condition))
    numbers = sorted(values(runs(SubmissionRun.submission).where(of_assignment, among(PIECE, pieces))))
    run = SubmissionRun
    columns = run.ticket, run.failures, run.retry_ms, run.failure, run.delayed
    update_rows(columns, [run.submission], [(context.index, 0, 0, b"", False, each) for each in numbers])
    return numbers


def follow_assignment(assignment: Assignment, context: ApplyContext) -> None:
    """Call it after a change of the assignment or its tests."""
    if (autograder := autograder_of(assignment)) is not None:
        queue_untested(assignment, context)
        follow_results(autograder, assignment, context)
