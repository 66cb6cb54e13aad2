"""Tells staff whether their write has changed anything, whether it notifies, and whether it can be undone.

Apply finds the facts. The accepting node adds the sentences, so that their wording is in no history hash.
"""

from collections.abc import Callable, Sequence

from google.protobuf.message import Message

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import sentences_of
from lms_cluster.classroom.events import declare_event
from lms_cluster.classroom.operations import CommandType
from lms_cluster.classroom.permissions import ADMINISTRATOR, STAFF
from lms_cluster.classroom.reversal import (
    REVERSES,
    changes_since,
    reversals_with,
    store_reversal,
    stored_changes,
    values_before,
)
from lms_cluster.classroom.rules_versions import RETRACTIONS_VERSION, UNDO_VERSION
from lms_cluster.errors import translatable
from protos import lms_pb2 as lms
from protos.command_pb2 import Command
from protos.limits import RESTORES_DESCRIBED_MAX
from storage.state.events import Audience, drop_events_of_entry, entry_has_events
from storage.state.row_changes import RowChanges

declare_event(lms.EVENT_KIND_TAKEN_BACK, of=lms.KIND_MATERIAL, mail=None, find=lambda search: [])


def gets_report(declared: CommandType, context: ApplyContext) -> bool:
    """A student must not learn whether a write has notified anybody."""
    author = context.signed_in
    is_by_staff = author is not None and not author.roles.isdisjoint(STAFF | ADMINISTRATOR)
    return is_by_staff and declared.comes_from_clients and context.version >= UNDO_VERSION


def run_with_report[T](
    run: Callable[[], tuple[lms.PostResponse, T]], command: Command, context: ApplyContext
) -> tuple[lms.PostResponse, T]:
    """Stores what the command replaces, and adds the report to its response. A command that changes none of
    its declared values notifies nobody."""
    name = str(command.WhichOneof("data"))
    # The first entry after an upgrade can have notices about that, which must not be dropped.
    before = [] if context.has_notified else values_before(name, getattr(command, name), context)
    taken_back_before = context.takes_back, context.takes_back_from, context.retracted
    with RowChanges() as rows:
        response, result = run()
    report = lms.WriteReport()
    if not before:
        report.unchanged = rows.are_none and not context.counts_as_change
    elif changes := changes_since(before):
        report.can_undo = True
        report.undo_id = store_reversal(name, command.request_id, changes, context)
    else:
        report.unchanged = True
        drop_events_of_entry(context.index)
    report.notifies = context.has_notified and entry_has_events(context.index)
    if report.unchanged:
        context.takes_back, context.takes_back_from, context.retracted = taken_back_before
    elif context.takes_back and context.version < RETRACTIONS_VERSION:
        context.notify(lms.EVENT_KIND_TAKEN_BACK, "", Audience.COURSE, "")
    response.report.CopyFrom(report)
    return response, result


def presumed_report(declared: CommandType, data: Message, context: ApplyContext) -> lms.WriteReport:
    """For a preview that does not run the command."""
    can_undo = declared.name in REVERSES and bool(values_before(declared.name, data, context))
    return lms.WriteReport(can_undo=can_undo, notifies=True)


def restored_by(undo_ids: Sequence[str]) -> lms.WriteReport:
    """The sentences that say what the undoing of these writes restores. Of a value that several have changed,
    only the oldest counts."""
    changes = [change for reversal in reversals_with(undo_ids) for change in stored_changes(reversal)]
    oldest = {(change.kind.name, key): change for change in changes for key in change.earlier}
    restored = [
        each
        for change in changes
        if any(oldest[change.kind.name, key] is change for key in change.earlier)
        for each in change.kind.describe(change.earlier)
    ]
    described = sentences_of(restored[:RESTORES_DESCRIBED_MAX])
    return lms.WriteReport(restores=described, restores_count=len(restored))


def add_finality(report: lms.WriteReport, declared: CommandType, posted: Message) -> None:
    reason = declared.final(posted) if callable(declared.final) else declared.final
    if reason and not report.can_undo and not report.unchanged:
        report.final.CopyFrom(translatable(reason))
