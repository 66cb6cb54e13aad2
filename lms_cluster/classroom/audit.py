"""The audit log: which actions were taken, by whom, and where they are in the log."""

import re
from collections.abc import Iterator, Sequence

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignment_versions import changes_by_entry
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import COMMANDS, AuditPolicy, collection, command
from lms_cluster.classroom.people.accounts import current_username
from lms_cluster.classroom.permissions import ADMINISTRATOR
from lms_cluster.classroom.times import timestamp
from lms_cluster.errors import translatable
from protos import lms_pb2 as lms
from protos.command_pb2 import RecordBackup, RecordTransfer
from protos.texts import ACTIONS
from storage.state.connection import CompiledStatement, insert_of
from storage.state.models.assignments import Assignment, Extension
from storage.state.models.course import OPERATOR, Audit
from storage.state.models.grading import GradeVersion
from storage.state.models.submissions import Submission
from storage.state.sets import among, values

_insert = CompiledStatement(insert_of(Audit))


@command(
    "record_transfer",
    roles=ADMINISTRATOR,
    action="transfer leadership",
    label="an administrator transfers the leadership",
)
@command("record_backup", roles=ADMINISTRATOR, action="make backups", label="an administrator saves a backup")
def record_operation(data: RecordTransfer | RecordBackup, context: ApplyContext) -> lms.PostResponse:
    return context.accepted(lms.Item(id=data.node_id))


def record_action(context: ApplyContext, command: str, object_id: str) -> None:
    """No record says who asked a question. `reveal` is the only way to find out, and is recorded."""
    _insert.run(
        context.index,
        context.term,
        _author(context, COMMANDS[command].audit),
        command,
        context.object or object_id,
        context.detail,
        context.now_ms,
    )


def note_undone(entries: Sequence[int], context: ApplyContext) -> None:
    """The record of an undo names the entries, and their object if they have the same."""
    objects = set(values(Audit.select(Audit.object).where(among(Audit.log_index, entries))))
    context.action, context.object = "", objects.pop() if len(objects) == 1 else ""
    context.detail = _undone(entries).english


def _undone(entries: Sequence[int]) -> lms.Text:
    first = Audit.get_or_none(Audit.log_index == entries[0])
    return translatable("UNDONE", action=first.command if first else "", entries=" ".join(map(str, entries)))


def _author(context: ApplyContext, policy: AuditPolicy) -> str:
    if policy is AuditPolicy.OPERATOR:
        return OPERATOR
    return context.author.username if policy is AuditPolicy.BY_NAME else ""


@collection(
    lms.KIND_AUDIT,
    ids=ids.AUDIT,
    see_all=ADMINISTRATOR,
    action="see the audit",
    filters=["object", "operator", "person", "since"],
)
def find_audit_records(search: Search) -> list[lms.Item]:
    query = Audit.select().order_by(Audit.log_index.desc()).limit(search.limit)
    if search.keys is not None:
        query = query.where(Audit.log_index.in_(search.keys))
    if search.after is not None:
        query = query.where(Audit.log_index < search.after)
    wanted = search.filter
    if wanted.person:
        query = query.where(Audit.username == current_username(wanted.person))
    if wanted.operator:
        query = query.where(Audit.username == OPERATOR)
    if wanted.object:
        object_ = current_username(wanted.object)
        among = fn.INSTR(fn.PRINTF(", %s, ", Audit.detail), f", {object_}, ")
        query = query.where((Audit.object == object_) | ((Audit.object == "") & (among > 0)))
    query = search.since(query, Audit.time_ms)
    rows = list(query)
    names = shown_names(row.username for row in rows)
    changed = [row.log_index for row in rows if row.command == "change_assignment"]
    changes = changes_by_entry(changed, search.principal)
    return [audit_item(row, names.get(row.username, ""), changes.get(row.log_index)) for row in rows]


def audit_item(row: Audit, display_name: str, change: lms.AssignmentChange | None = None) -> lms.Item:
    """`display_name` is the author's, and empty for nameless records."""
    by_operator = row.username == OPERATOR
    data = lms.Audit(
        username="" if by_operator else row.username,
        display_name=display_name,
        deed=ACTIONS.get(row.command, row.command),
        object=row.object,
        detail=row.detail,
        index=row.log_index,
        term=row.term,
        time=timestamp(row.time_ms),
        operator=by_operator,
        command=row.command,
        detail_text=next((text for text in _detail_texts(row) if text.english == row.detail), None),
        change=change,
    )
    return lms.Item(id=str(row.log_index), audit=data)


def _detail_texts(row: Audit) -> Iterator[lms.Text]:
    """Yields the translatable texts that the stored English `row.detail` may stand for."""
    match row.command:
        case "set_disabled":
            yield translatable("DISABLED")
            yield translatable("ENABLED")
        case "change_team_membership":
            yield translatable("JOINED_TEAM")
            yield translatable("LEFT_TEAM")
        case "grant_extension":
            for extension in Extension.select().where(Extension.number == ids.EXTENSION.number(row.object)):
                assignment = ids.ASSIGNMENT.id(extension.assignment_id)
                yield translatable("EXTENDED", assignment=assignment, username=extension.student_id)
        case "undo":
            if entries := re.findall(r"[0-9]+", row.detail):
                yield _undone([int(each) for each in entries])
        case "release":
            released = GradeVersion.select().where(GradeVersion.released_ms == row.time_ms)
            yield translatable("RELEASED", count=released.count())
        case "grade":
            versions = (
                GradeVersion.select(GradeVersion.points, Assignment.points).join(Submission).join(Assignment)
            )
            versions = versions.where(GradeVersion.submission == ids.SUBMISSION.number(row.object))
            for points, points_max in versions.tuples().iterator():
                yield translatable("GRADED", points=points, points_max=points_max)
                yield translatable("GRADED_AND_RELEASED", points=points, points_max=points_max)
            yield translatable("RELEASED", count=1)
