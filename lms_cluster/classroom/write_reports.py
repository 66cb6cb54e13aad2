"""Tells staff whether their write has changed anything, whether it notifies, and whether it can be undone.

Apply finds the facts. The accepting node adds the sentences, so that their wording is in no history hash.
"""

from __future__ import annotations

from collections.abc import Sequence

from google.protobuf.message import Message

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import sentences_of
from lms_cluster.classroom.operations import CommandType
from lms_cluster.classroom.permissions import ADMINISTRATOR, STAFF
from lms_cluster.classroom.reversal import (
    REVERSES,
    changes_since,
    store_reversal,
    stored_changes,
    values_before,
)
from lms_cluster.classroom.rules_versions import UNDO_VERSION
from lms_cluster.classroom.undo import reversals_with
from lms_cluster.errors import translatable
from protos import lms_pb2 as lms
from protos.limits import RESTORES_DESCRIBED_MAX
from storage.state.connection import count_changed_rows
from storage.state.events import drop_events_of_entry, entry_has_events


def gets_report(declared: CommandType, context: ApplyContext) -> bool:
    """A student must not learn whether a write has notified anybody."""
    author = context.signed_in
    is_by_staff = author is not None and not author.roles.isdisjoint(STAFF | ADMINISTRATOR)
    return is_by_staff and bool(declared.posted) and context.version >= UNDO_VERSION


class WatchedWrite:
    """Create it before the command runs."""

    def __init__(self, declared: CommandType, data: Message, context: ApplyContext) -> None:
        self._command, self._context = declared.name, context
        self._values = values_before(declared.name, data, context)
        self._rows = count_changed_rows()

    def finish(self, request_id: str) -> lms.WriteReport:
        """Stores what the command has replaced. If it has changed nothing, nobody is notified."""
        report, context = lms.WriteReport(), self._context
        if not self._values:
            report.unchanged = count_changed_rows() == self._rows
        elif changes := changes_since(self._values):
            report.can_undo = True
            report.undo_id = store_reversal(self._command, request_id, changes, context)
        else:
            report.unchanged = True
            drop_events_of_entry(context.index)
        report.notifies = entry_has_events(context.index)
        return report


def presumed_report(declared: CommandType, data: Message, context: ApplyContext) -> lms.WriteReport:
    """For a preview that does not run the command."""
    can_undo = declared.name in REVERSES and bool(values_before(declared.name, data, context))
    return lms.WriteReport(can_undo=can_undo, notifies=True)


def restored_by(undo_ids: Sequence[str]) -> lms.WriteReport:
    """The sentences that say what the undoing of these writes restores."""
    restored = [
        each
        for reversal in reversals_with(undo_ids)
        for kind, earlier, _ in stored_changes(reversal)
        for each in kind.describe(earlier)
    ]
    described = sentences_of(restored[:RESTORES_DESCRIBED_MAX])
    return lms.WriteReport(restores=described, restores_count=len(restored))


def add_finality(report: lms.WriteReport, declared: CommandType, posted: Message) -> None:
    reason = declared.final(posted) if callable(declared.final) else declared.final
    if reason and not report.can_undo and not report.unchanged:
        report.final.CopyFrom(translatable(reason))
