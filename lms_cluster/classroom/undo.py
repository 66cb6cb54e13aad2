"""Undoes recent writes of the author, unless somebody has changed one of their values since."""

from collections.abc import Iterator

from lms_cluster.classroom.audit import note_undone
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import COMMANDS, command
from lms_cluster.classroom.people.accounts import ACCOUNT_EVENTS
from lms_cluster.classroom.permissions import ADMINISTRATOR, STAFF
from lms_cluster.classroom.reversal import Change, last_expired, reversals_with, stored_changes
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from storage.state.events import drop_events_of_entry, entry_has_events
from storage.state.models.undo import ChangedValue, Reversal, value_name
from storage.state.retractions import items_of_entry
from storage.state.sets import among, values


@command(
    "undo",
    posted="undo",
    roles=STAFF | ADMINISTRATOR,
    action="undo their changes",
    label="a change is undone",
    correctable=True,
)
def undo(data: lms.NewUndo, context: ApplyContext) -> lms.PostResponse:
    reversals = _own_reversals(data, context)
    for reversal in reversals:
        COMMANDS[reversal.command].require_role(context.author)
        changes = stored_changes(reversal)
        for change in changes:
            _require_no_later_write(reversal, change, context)
            _require_same_values(change)
        for kind, earlier, _ in changes:
            kind.restore(earlier, context)
        context.takes_back |= entry_has_events(reversal.log_index)
        # The id of an account is its username, which must not outlast an erasure.
        if item_ids := items_of_entry(reversal.log_index, without_kinds=ACCOUNT_EVENTS):
            context.take_back(*item_ids)
        drop_events_of_entry(reversal.log_index)
        Reversal.update(is_undone=True).where(Reversal.log_index == reversal.log_index).execute()
    note_undone(sorted(each.log_index for each in reversals), context)
    return context.accepted()


@effects_of("undo")
def _undo_effects(data: lms.NewUndo, context: ApplyContext) -> Iterator[Effect]:
    for reversal in _own_reversals(data, context):
        COMMANDS[reversal.command].require_role(context.author)
        for kind, earlier, _ in stored_changes(reversal):
            yield from kind.warn(earlier, context) if kind.warn else ()


def _own_reversals(data: lms.NewUndo, context: ApplyContext) -> list[Reversal]:
    """Raises LmsError INVALID_FIELD, UNDO_EXPIRED, ALREADY_UNDONE."""
    if not data.undo_ids:
        raise invalid_field("undo_ids", "EMPTY")
    expired_index, expired_ms = last_expired(context)
    reversals = [
        each
        for each in reversals_with(data.undo_ids)
        if each.author == context.author.username
        and each.log_index > expired_index
        and each.time_ms > expired_ms
    ]
    if len(reversals) != len(set(data.undo_ids)):
        raise lms_error("UNDO_EXPIRED")
    if any(each.is_undone for each in reversals):
        raise lms_error("ALREADY_UNDONE")
    return reversals


def _require_no_later_write(reversal: Reversal, change: Change, context: ApplyContext) -> None:
    """A colleague who has changed a value and changed it back has decided for it too. Raises LmsError."""
    is_same = among(ChangedValue.name, (value_name(change.kind.name, key) for key in change.earlier))
    later = ChangedValue.select(ChangedValue.reversal).where(
        is_same, ChangedValue.reversal > reversal.log_index
    )
    writes = Reversal.select(Reversal.author).where(Reversal.log_index.in_(later), ~Reversal.is_undone)
    authors = values(writes.order_by(Reversal.log_index))
    if others := [each for each in authors if each != context.author.username]:
        raise change.kind.changed_since(shown_names(others)[others[-1]])
    if authors:
        raise lms_error("UNDO_LATER_FIRST", changed=change.kind.name)


def _require_same_values(change: Change) -> None:
    """Finds the changes by students, and by writes that cannot be undone. Raises LmsError."""
    current = change.kind.read(list(change.new))
    if any(current.get(key) != value for key, value in change.new.items()):
        raise change.kind.changed_since()
