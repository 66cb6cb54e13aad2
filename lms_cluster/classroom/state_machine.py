"""Applies commands: checks the session and the role, runs the command once, and stores its outcome."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Mapping
from typing import Any

from google.protobuf.message import Message

from lms_cluster.classroom import (
    accounts,
    announcements,
    answers,
    assignment_changes,
    assignments,
    audit,
    course_total,
    extensions,
    files,
    grades,
    groups,
    material_changes,
    materials,
    questions,
    quizzes,
    reextraction,
    regrades,
    renaming,
    sent_times,
    staged_import,
    team_submissions,
    teams,
    terms,
    time_reset,
    total_corrections,
    tutoring,
)
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.names import names_by_rules
from lms_cluster.classroom.permissions import (
    AuditPolicy,
    Permission,
    permission_for,
    principal_of,
    require_in_class,
    require_role,
)
from lms_cluster.classroom.times import utc_offset_changes
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import LmsError, lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import (
    AddFirstAdministrator,
    AddUser,
    Command,
    CreateLinkCodes,
    Outcome,
    PublishMaterial,
    ReplaceMaterial,
    ResetPassword,
    SetPassword,
)
from storage.state.connection import undo_entry_changes
from storage.state.idempotency import find_outcome, last_expired_ms, store_outcome

_HANDLERS: Mapping[str, Callable[[Any, ApplyContext], lms.PostResponse]] = {
    "create_session": accounts.create_session,
    "end_session": accounts.end_session,
    "add_user": accounts.add_user,
    "add_first_administrator": accounts.add_first_administrator,
    "put_chunk": files.put_chunk,
    "put_file": files.put_file,
    "delete_uploads": files.delete_uploads,
    "publish_material": materials.publish_material,
    "withdraw_material": material_changes.withdraw_material,
    "replace_material": material_changes.replace_material,
    "reextract_material": reextraction.reextract_material,
    "read_material": materials.read_material,
    "create_assignment": assignments.create_assignment,
    "change_assignment": assignment_changes.change_assignment,
    "withdraw_assignment": assignment_changes.withdraw_assignment,
    "grant_extension": extensions.grant_extension,
    "allow_attempt": extensions.allow_attempt,
    "answer_quiz": quizzes.answer_quiz,
    "close_quiz": quizzes.close_quiz,
    "submit": team_submissions.submit_for_team,
    "accept_sent_time": sent_times.accept_sent_time,
    "change_team_membership": teams.change_membership,
    "set_teams": teams.set_teams,
    "grade": grades.grade,
    "grade_team": team_submissions.grade_team,
    "release": grades.release,
    "import_grades": staged_import.import_grades,
    "set_grade_weights": course_total.set_weights,
    "review_totals": total_corrections.review_totals,
    "request_regrade": regrades.request_regrade,
    "reply_regrade": regrades.reply_regrade,
    "ask": questions.ask,
    "follow_up": questions.follow_up,
    "resolve": questions.resolve,
    "rate": questions.rate,
    "reveal": questions.reveal,
    "answer": answers.answer,
    "withdraw": answers.withdraw,
    "endorse": answers.endorse,
    "correct": answers.correct,
    "record_tutor_answer": answers.record_tutor_answer,
    "report_tutor_delay": answers.report_tutor_delay,
    "set_tutoring": tutoring.set_tutoring,
    "announce": announcements.announce,
    "edit_announcement": announcements.edit_announcement,
    "edit_answer": answers.edit_answer,
    "reword_question": answers.reword_question,
    "announce_opening": announcements.announce_opening,
    "remind_of_due": announcements.remind_of_due,
    "start_term": terms.start_term,
    "import_roster": renaming.rename_and_import,
    "create_link_codes": accounts.create_link_codes,
    "set_password": accounts.set_password,
    "reset_password": accounts.reset_password,
    "reset_administrator": accounts.reset_administrator,
    "replace_password": accounts.replace_password,
    "link_group": groups.link_group,
    "set_disabled": accounts.set_disabled,
    "start_teaching": accounts.start_teaching,
    "rename_user": renaming.rename_user,
    "reset_time": time_reset.reset_time,
    "record_transfer": audit.record_operation,
    "record_backup": audit.record_operation,
}

OPTIONAL_FIELDS: Mapping[str, str] = {
    "submit": "sent_at",
    "answer_quiz": "version",
    "import_grades": "missing_work",
}
"""By command: the field that is left out while a node does not know it, so that the command works during an
upgrade. A retry is the same request with or without it."""

_WITH_DRY_RUN = (
    lms.NewRoster,
    lms.NewGradeImport,
    lms.NewGradeWeights,
    lms.NewAssignmentChange,
    lms.NewTeams,
    lms.NewTerm,
)


def apply_command(command: Command, index: int, term: int) -> Outcome:
    """Applies one entry, inside Classroom.apply. An error is an outcome too, and leaves no rows behind."""
    kind = command.WhichOneof("data")
    try:
        rule = permission_for(kind)
        signed_in = None if rule.roles is None else principal_of(command.token_sha256)
        context = ApplyContext(index, term, command.time_ms, signed_in, command.token_sha256, command.version)
        with utc_offset_changes(command.utc_offset_changes), names_by_rules(command.version):
            return _run_once(command, str(kind), rule, context)
    except LmsError as error:
        return error.outcome()


def _run_once(command: Command, kind: str, rule: Permission, context: ApplyContext) -> Outcome:
    """Runs a command once for each author and request id. A repeated one gets the stored outcome."""
    if not rule.once or (context.signed_in is None and not command.request_id):
        return _run(command, kind, rule, context)
    fields = Fields()
    fields.request_id(command.request_id)
    fields.done()
    fingerprint = _fingerprint(kind, getattr(command, kind))
    earlier = find_outcome(_username(context), command.request_id, context.index)
    if earlier is None:
        if 0 < command.first_sent_ms <= last_expired_ms(context.index):
            raise lms_error("REQUEST_TOO_OLD")

        def store(outcome: Outcome) -> None:
            serialised = outcome.SerializeToString(deterministic=True)
            store_outcome(_username(context), command.request_id, fingerprint, context.index, serialised)

        try:
            outcome = _run(command, kind, rule, context)
        except LmsError as error:
            store(Outcome(refused=error.stored()))
            raise
        store(outcome)
        return outcome
    if earlier.fingerprint != fingerprint:
        raise lms_error("REQUEST_ID_REUSED")
    return Outcome.FromString(earlier.outcome)


def _username(context: ApplyContext) -> str:
    """Of the author. A command can change it."""
    return "" if context.signed_in is None else context.signed_in.username


def _run(command: Command, kind: str, rule: Permission, context: ApplyContext) -> Outcome:
    """Raises LmsError, and leaves no rows behind then."""
    if context.signed_in is not None:
        require_role(kind, context.signed_in.roles)
        require_in_class(kind, context.signed_in)
    data = getattr(command, kind)
    try:
        accepted = _HANDLERS[kind](data, context)
    except LmsError:
        undo_entry_changes()
        raise
    if isinstance(data, _WITH_DRY_RUN) and data.dry_run:
        undo_entry_changes()
    elif rule.audit is not AuditPolicy.NOT:
        audit.record_action(context, kind, accepted.item.id)
    return Outcome(accepted=accepted)


def _fingerprint(kind: str, data: Message) -> bytes:
    """Digest of the client's request, without what the accepting node added: on a retry, another node adds
    another salt, other codes, or slightly different text."""
    request: Message = data
    if isinstance(data, PublishMaterial):
        request = data.material
    elif isinstance(data, ReplaceMaterial):
        request = lms.NewMaterialVersion(material_id=data.material_id, material=data.version.material)
    elif isinstance(data, AddUser):
        request = AddUser(username=data.username, display_name=data.display_name, role=data.role)
    elif isinstance(data, AddFirstAdministrator):
        request = AddFirstAdministrator(username=data.username, display_name=data.display_name)
    elif isinstance(data, CreateLinkCodes):
        usernames = [] if data.newcomers else [code.username for code in data.codes]
        request = lms.NewLinkCodes(usernames=usernames, newcomers=data.newcomers)
    elif kind in OPTIONAL_FIELDS:
        request = type(data).FromString(data.SerializeToString())
        request.ClearField(OPTIONAL_FIELDS[kind])
    elif isinstance(data, SetPassword):
        request = SetPassword()
    elif isinstance(data, ResetPassword):
        request = lms.NewPasswordReset(username=data.code.username)
    serialised = request.SerializeToString(deterministic=True)
    return hashlib.sha256(kind.encode() + b"\0" + serialised).digest()
