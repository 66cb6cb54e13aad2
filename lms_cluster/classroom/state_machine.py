"""Applies commands: checks the session and the role, runs the command once, and stores its outcome."""

import hashlib
from collections.abc import Callable, Iterable
from dataclasses import replace
from functools import partial

from google.protobuf.message import Message

from lms_cluster.classroom.audit import record_action
from lms_cluster.classroom.autograding.points import follow_persons_grades
from lms_cluster.classroom.autograding.queue import queue_new_work
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.course.impossible_schedules import require_possible_schedules
from lms_cluster.classroom.deadline_minutes import FOREVER_MS, exact_until
from lms_cluster.classroom.effect import Effect, find_effects, preview_message
from lms_cluster.classroom.file_approvals import approve
from lms_cluster.classroom.gradebook.calculations import (
    follow_changes,
    has_outdated_grades,
    update_outdated_grades,
)
from lms_cluster.classroom.grading.draft_guard import require_no_draft
from lms_cluster.classroom.grading.effects import score_effect
from lms_cluster.classroom.names import names_by_rules
from lms_cluster.classroom.old_logs.conversion import convert_state
from lms_cluster.classroom.old_logs.handlers import handler_for
from lms_cluster.classroom.old_logs.scores_before_rules_10 import run_by_earlier_rules
from lms_cluster.classroom.operations import COMMANDS, AuditPolicy, CommandType
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.publishing.notifications import keep_preparation_silent
from lms_cluster.classroom.retractions import record_retractions
from lms_cluster.classroom.rules_versions import (
    CALCULATIONS_VERSION,
    EXERCISES_VERSION,
    FIXED_UNICODE_VERSION,
    LARGE_FILES_VERSION,
    POSSIBLE_SCHEDULES_VERSION,
    PUBLICATION_VERSION,
    RETRACTIONS_VERSION,
    SHORT_REFUSALS_VERSION,
    STANDING_VERSION,
    WHOLE_MINUTES_VERSION,
)
from lms_cluster.classroom.standing.earlier_work import exact_until_ms
from lms_cluster.classroom.standing.recalculation import ScoreChange, recalculate_grades
from lms_cluster.classroom.submissions.counted_time import quiz_disclosures, require_no_new_disclosure
from lms_cluster.classroom.submissions.second_look import note_press, refused_press
from lms_cluster.classroom.teams.attempt_preview import preview_attempt
from lms_cluster.classroom.teams.effects import AFTER_CUTOFF
from lms_cluster.classroom.times import utc_offset_changes
from lms_cluster.classroom.validation import Fields
from lms_cluster.classroom.write_reports import gets_report, presumed_report, restored_by, run_with_report
from lms_cluster.errors import LmsError, lms_error
from protos.command_pb2 import Command, Outcome
from protos.effects import digest_of
from protos.lms_pb2 import PostResponse
from protos.shared import fixed_unicode
from storage.state.connection import undo_entry_changes
from storage.state.history import applied_index
from storage.state.idempotency import find_outcome, last_expired_ms, store_outcome
from storage.state.touched import recording


def apply_command(command: Command, index: int, term: int) -> Outcome:
    """Applies one entry, inside Classroom.apply. An error is an outcome too, and leaves no rows behind."""
    try:
        return _in_context(command, index, term, _run_once)
    except LmsError as error:
        return error.outcome()


def read_effects(command: Command) -> PostResponse:
    """Previews a command without running it, so a reading of the classroom is enough. Raises LmsError."""
    return _in_context(command, applied_index() + 1, 0, _only_effects).accepted


def _in_context(
    command: Command, index: int, term: int, run: Callable[[Command, CommandType, ApplyContext], Outcome]
) -> Outcome:
    kind = command.WhichOneof("data")
    if kind is None:
        raise lms_error("UNKNOWN_COMMAND")
    declared = COMMANDS[kind]
    signed_in = None if declared.roles is None else principal_of(command.token_sha256)
    context = ApplyContext(
        index, term, command.time_ms, signed_in, command.token_sha256, command.version, command.made_ms
    )
    context.accepted_ms = command.accepted_ms
    context.work_arrived_ms, context.work_shown_ms = command.work_arrived_ms, command.work_shown_ms
    context.agreed_dates = tuple(command.agreed_dates)
    context.follows_solution = command.follows_solution
    context.is_preview = command.preview_effects
    if command.refused_request_id and kind == "submit":
        context.pressed_ms, context.is_last_press = refused_press(command, context)
    with (
        utc_offset_changes(lambda: command.utc_offset_changes),
        names_by_rules(command.version),
        fixed_unicode.enabled(command.version >= FIXED_UNICODE_VERSION),
        exact_until(exact_until_ms() if command.version >= WHOLE_MINUTES_VERSION else FOREVER_MS),
    ):
        return run(command, declared, context)


def _only_effects(command: Command, declared: CommandType, context: ApplyContext) -> Outcome:
    _require_permission(declared, context)
    data = getattr(command, declared.name)
    if command.HasField("submit"):
        preview = preview_attempt(data, context)
    else:
        preview = preview_message(find_effects(declared.name, data, context))
    if context.pressed_ms:
        preview.pressed_at.FromMilliseconds(context.pressed_ms)
    report = presumed_report(declared, data, context) if gets_report(declared, context) else None
    return Outcome(accepted=PostResponse(preview=preview, report=report))


def _require_permission(declared: CommandType, context: ApplyContext) -> None:
    if context.signed_in is not None:
        declared.require_role(context.signed_in)
        declared.require_in_class(context.signed_in)


def _run_once(command: Command, declared: CommandType, context: ApplyContext) -> Outcome:
    """Runs a command once for each author and request id. A repeated one gets the stored outcome."""
    if not declared.once or (context.signed_in is None and not command.request_id):
        return _run(command, declared, context)
    fields = Fields()
    fields.request_id(command.request_id)
    fields.done()
    fingerprint = _fingerprint(declared, getattr(command, declared.name))
    earlier = find_outcome(_username(context), command.request_id, context.index)
    if earlier is None:
        if 0 < command.first_sent_ms <= last_expired_ms(context.index):
            raise lms_error("REQUEST_TOO_OLD")

        def store(outcome: Outcome) -> None:
            serialised = outcome.SerializeToString(deterministic=True)
            store_outcome(_username(context), command.request_id, fingerprint, context.index, serialised)

        try:
            outcome = _run(command, declared, context)
        except LmsError as error:
            is_short = context.version >= SHORT_REFUSALS_VERSION
            refusal = error.stored_short() if is_short else error.stored()
            if error.reason == "EFFECTS_CHANGED" and command.HasField("submit"):
                note_press(refusal, command.submit, context)
            store(Outcome(refused=refusal))
            raise
        store(outcome)
        return outcome
    if earlier.fingerprint != fingerprint:
        raise lms_error("REQUEST_ID_REUSED")
    return Outcome.FromString(earlier.outcome)


def _username(context: ApplyContext) -> str:
    """The author's username, which the command itself can change."""
    return "" if context.signed_in is None else context.signed_in.username


def _run(command: Command, declared: CommandType, context: ApplyContext) -> Outcome:
    """Raises LmsError, and leaves no rows behind then."""
    _require_permission(declared, context)
    data = getattr(command, declared.name)
    try:
        if context.version < STANDING_VERSION:
            accepted = run_by_earlier_rules(declared, data, context)
        else:
            if declared.is_for_staff or command.HasField("update_calculated_grades"):
                _update_calculated_grades(context)
            accepted = _run_as_shown(command, declared, data, context)
            needs_look = command.check_held_work and context.has_doubtful_release
            if command.keep_scores and (accepted.HasField("score_changes") or needs_look):
                raise lms_error("SCORES_WOULD_CHANGE")
            if context.version >= RETRACTIONS_VERSION:
                record_retractions(context)
    except LmsError:
        undo_entry_changes()
        raise
    approve(command.approved_files)
    if getattr(data, "dry_run", False):
        undo_entry_changes()
    elif declared.audit is not AuditPolicy.NOT:
        record_action(context, context.action or declared.name, accepted.item.id)
    return Outcome(accepted=accepted)


def _update_calculated_grades(context: ApplyContext) -> None:
    """It is no part of the command, so neither its effects nor its undo include it."""
    if context.version >= CALCULATIONS_VERSION and has_outdated_grades(context.now_ms):
        with recording() as touched:
            update_outdated_grades(context)
        recalculate_grades(touched, PostResponse(), context)


def _run_as_shown(
    command: Command, declared: CommandType, data: Message, context: ApplyContext
) -> PostResponse:
    """Raises LmsError EFFECTS_CHANGED if the command does not do what its author has seen, unless it is
    refused anyway."""
    if not (command.preview_effects or command.HasField("effects_digest") or command.submit.only_time):
        accepted, _ = _run_by_current_rules(command, declared, data, context)
        _require_shown_texts([], context)
        return accepted
    effects = find_effects(declared.name, data, context)
    if context.made_ms and _digest(effects) != command.effects_digest and AFTER_CUTOFF not in effects:
        # A press can count from before its card was drawn. Work that is less late needs no second look.
        arriving = replace(context, made_ms=0, work_arrived_ms=0)
        if context.version >= LARGE_FILES_VERSION:
            arriving.pressed_ms, arriving.is_last_press = 0, False
        on_arrival = find_effects(declared.name, data, arriving)
        effects = on_arrival if on_arrival and _digest(on_arrival) == command.effects_digest else effects
    accepted, scores = _run_by_current_rules(command, declared, data, context)
    _require_shown_texts(effects, context)
    if declared.is_for_staff or hasattr(data, "dry_run"):  # no other preview knows the scores
        # A card lists only the first effects.
        held = [Effect(reason, student=each) for reason, each in context.released_despite_held_work]
        same = [Effect("IDENTICAL_WORK", students=each) for each in dict.fromkeys(context.identical_work)]
        effects = [*same, *held, *effects, *map(score_effect, scores)]
    if command.preview_effects:
        accepted.preview.CopyFrom(preview_message(effects))
        if accepted.report.undo_id:  # the accepting node could not read it after the rollback
            accepted.report.MergeFrom(restored_by([accepted.report.undo_id]))
    elif command.submit.only_time or (
        _digest(effects) != command.effects_digest and AFTER_CUTOFF not in effects
    ):
        raise lms_error("EFFECTS_CHANGED")
    return accepted


def _require_shown_texts(shown: Iterable[Effect], context: ApplyContext) -> None:
    """Raises LmsError TEXT_NOT_PREVIEWED unless the effects have each text that the class has got."""
    needed = {Effect(reason, text=text).digest for reason, text in context.texts_for_class}
    if needed - {each.digest for each in shown}:
        raise lms_error("TEXT_NOT_PREVIEWED")


def _digest(effects: Iterable[Effect]) -> int:
    return digest_of(each.digest for each in effects)


def _run_by_current_rules(
    command: Command, declared: CommandType, data: Message, context: ApplyContext
) -> tuple[PostResponse, list[ScoreChange]]:
    """Runs the handler with the rules that hold for every command. Raises LmsError."""
    convert_state(context)
    if gets_report(declared, context):
        return run_with_report(partial(_run_handler, declared, data, context), command, context)
    return _run_handler(declared, data, context)


def _run_handler(
    declared: CommandType, data: Message, context: ApplyContext
) -> tuple[PostResponse, list[ScoreChange]]:
    is_by_staff = context.signed_in is not None and context.signed_in.is_staff
    disclosures = quiz_disclosures(context.now_ms) if is_by_staff else {}
    with recording() as touched:
        accepted = handler_for(declared, context.version)(data, context)
        if touched.sources and context.version >= CALCULATIONS_VERSION:
            follow_changes(touched, accepted, context)
    if is_by_staff and context.version >= PUBLICATION_VERSION:
        keep_preparation_silent(context)
    if touched.rescheduled and is_by_staff and context.version >= POSSIBLE_SCHEDULES_VERSION:
        require_possible_schedules(touched.rescheduled)
    if touched.to_test:
        queue_new_work(touched.to_test, accepted, context)
    if touched.overruled and context.version >= EXERCISES_VERSION:
        follow_persons_grades(touched.overruled, context)
    if disclosures:
        require_no_new_disclosure(disclosures, context.now_ms)
    if touched.released and not context.releases_drafts:
        require_no_draft(touched.released)
    return accepted, recalculate_grades(touched, accepted, context)


def _fingerprint(declared: CommandType, data: Message) -> bytes:
    """Digest of the client's request, without what the accepting node added: on a retry, another node adds
    another salt, other codes, or slightly different text."""
    request = declared.fingerprint(data) if declared.fingerprint else data
    if declared.optional:
        request = type(request).FromString(request.SerializeToString())
        for name in declared.optional:
            request.ClearField(name)
    serialised = request.SerializeToString(deterministic=True)
    return hashlib.sha256(declared.name.encode() + b"\0" + serialised).digest()
