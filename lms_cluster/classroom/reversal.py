"""How a write is undone: a feature declares the values that it may change, and how they are restored.

The state machine reads these values before and after the write, and stores those that differ.
"""

import hashlib
import json
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

from google.protobuf.message import Message

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.operations import COMMANDS, register
from lms_cluster.classroom.rules_versions import FULL_WEEK_VERSION
from lms_cluster.classroom.times import DAY_MS
from lms_cluster.errors import LmsError, lms_error
from protos import lms_pb2 as lms
from protos.limits import UNDO_DAYS
from storage.state.connection import PARAMETER, CompiledStatement, insert_of
from storage.state.models.undo import ChangedValue, ReplacedContent, Reversal, value_name
from storage.state.sets import among, insert_rows, records

LIFETIME_MS = UNDO_DAYS * DAY_MS
_EARLIER_ENTRIES_MAX = 100_000
"""Before FULL_WEEK_VERSION, an undo also ended after this many log entries."""

_insert = CompiledStatement(insert_of(Reversal))
_delete_expired, _delete_expired_contents = (
    CompiledStatement(table.delete().where((table.log_index <= PARAMETER) | (table.time_ms <= PARAMETER)))
    for table in (Reversal, ReplacedContent)
)


@dataclass(frozen=True, eq=False)
class Restorable[Key, Value]:
    """A kind of value that an undo restores. All commands that change such values share it.

    Keys and values are None, booleans, integers, texts, or tuples of these. A value is what somebody has set.
    It has no version or time of a write, because those do not come back."""

    name: str
    """A key of VALUES in protos/effects/."""
    read: Callable[[Sequence[Key]], Mapping[Key, Value]]
    """Returns the current values. A key that it leaves out has the value None."""
    restore: Callable[[Mapping[Key, Value], ApplyContext], None]
    """Gets the earlier values of the keys that the write has changed, and notifies those whom they concern.
    It can raise LmsError."""
    describe: Callable[[Mapping[Key, Value]], Iterable[Effect]]
    """Says what `restore` does, with sentences of RESTORED in protos/effects/. It also runs after the undo.
    The sentences are not stored, so they can change in any release."""
    warn: Callable[[Mapping[Key, Value], ApplyContext], Iterable[Effect]] | None = None
    """Returns the effects of `restore`."""
    way_on: str = "edit"
    """What to do if an undo is refused: a key of WORDS["way_on"] in protos/texts.py."""

    def __post_init__(self) -> None:
        register(RESTORABLES, self.name, self)

    def at(self, keys: Iterable[Key]) -> Keys:
        return Keys(self, sorted(set(keys), key=json.dumps))

    def added(self, key: Key, value: Value) -> Keys:
        """For a command that always adds this value if it is accepted. Nothing has to be read then."""
        return Keys(self, [key], {key: value})

    def changed_since(self, author: str = "") -> LmsError:
        """The refusal of an undo. `author` is the name of who has changed a value, if it is known."""
        if author:
            return lms_error("UNDO_CHANGED_BY", author=author, changed=self.name, way_on=self.way_on)
        return lms_error("UNDO_CHANGED", changed=self.name, way_on=self.way_on)


class Keys(NamedTuple):
    kind: Restorable[Any, Any]
    keys: Sequence[Any]
    added: Mapping[Any, Any] | None = None

    def before(self) -> Mapping[Any, Any]:
        return {} if self.added else self._read()

    def after(self) -> Mapping[Any, Any]:
        return self.added or self._read()

    def _read(self) -> Mapping[Any, Any]:
        return self.kind.read(self.keys) if self.keys else {}


class Change(NamedTuple):
    """The values of one kind that a write has changed, by key."""

    kind: Restorable[Any, Any]
    earlier: Mapping[Any, Any]
    new: Mapping[Any, Any]


FindKeys = Callable[[Any, ApplyContext], Iterable[Keys]]
Values = list[tuple[Keys, Mapping[Any, Any]]]

RESTORABLES: dict[str, Restorable[Any, Any]] = {}
REVERSES: dict[str, FindKeys] = {}
"""By the field of Command."""


def reverse_of[Find: FindKeys](*commands: str) -> Callable[[Find], Find]:
    """Declares the function that names the values which these commands may change, in the order in which they
    are restored. It runs before the command, and only reads. The values must cover all that the request does.
    If it yields nothing, that request cannot be undone."""

    def declare(find: Find) -> Find:
        function: FindKeys = find
        for command in commands:
            register(REVERSES, command, function)
        return find

    return declare


def run_request(command: str, data: Message, context: ApplyContext) -> lms.PostResponse:
    """Runs an ordinary request as a part of an undo. Raises LmsError."""
    declared = COMMANDS[command]
    declared.require_role(context.author)
    return declared.handler(data, context)


def packed_field(message: Message, path: str) -> str:
    """A field as a value, or "" if it is not set. `path` can name an inner field, as "quiz.practice"."""
    outer, _, name = path.partition(".")
    if name:
        return packed_field(getattr(message, outer), name)
    only = type(message)(**{field.name: value for field, value in message.ListFields() if field.name == path})
    return only.SerializeToString(deterministic=True).hex()


def set_packed_field(message: Message, path: str, value: str) -> None:
    outer, _, name = path.partition(".")
    if name:
        set_packed_field(getattr(message, outer), name, value)
    else:
        message.ClearField(path)
        message.MergeFromString(bytes.fromhex(value))


def values_before(command: str, data: Message, context: ApplyContext) -> Values:
    """An invalid request has no values. The command itself says why it is refused."""
    if (find := REVERSES.get(command)) is None:
        return []
    try:
        return [(each, each.before()) for each in find(data, context)]
    except LmsError:
        return []


def changes_since(before: Values) -> list[Change]:
    changes = []
    for named, earlier in before:
        new = named.after()
        if keys := [key for key in named.keys if earlier.get(key) != new.get(key)]:
            changes.append(
                Change(
                    named.kind, {key: earlier.get(key) for key in keys}, {key: new.get(key) for key in keys}
                )
            )
    return changes


def store_reversal(command: str, request_id: str, changes: Sequence[Change], context: ApplyContext) -> str:
    """Returns its id. The log index alone could name another write after the restore of a backup."""
    undo_id = hashlib.sha256(f"{context.index} {request_id}".encode()).hexdigest()[:16]
    rows = [(kind.name, [(key, earlier[key], new[key]) for key in earlier]) for kind, earlier, new in changes]
    expired = last_expired(context)
    if _delete_expired.run(*expired):
        _delete_expired_contents.run(*expired)
    encoded = json.dumps(rows, separators=(",", ":"))
    _insert.run(context.index, undo_id, context.author.username, command, encoded, context.now_ms, False)
    names = {value_name(kind.name, key) for kind, earlier, _ in changes for key in earlier}
    insert_rows([ChangedValue.name, ChangedValue.reversal], [(name, context.index) for name in sorted(names)])
    return undo_id


def last_expired(context: ApplyContext) -> tuple[int, int]:
    """The log index and the time up to which writes can no longer be undone."""
    index = 0 if context.version >= FULL_WEEK_VERSION else context.index - _EARLIER_ENTRIES_MAX
    return index, context.now_ms - LIFETIME_MS


def reversals_with(undo_ids: Sequence[str]) -> list[Reversal]:
    """The newest first."""
    return records(Reversal.select().where(among(Reversal.undo_id, undo_ids)).order_by(-Reversal.log_index))


def stored_changes(reversal: Reversal) -> list[Change]:
    return [
        Change(
            RESTORABLES[name], {key: earlier for key, earlier, _ in rows}, {key: new for key, _, new in rows}
        )
        for name, rows in _with_tuples(json.loads(reversal.changes))
    ]


def earlier_values[Key, Value](
    kind: Restorable[Key, Value], undo_ids: Sequence[str], author: str
) -> Mapping[Key, Value]:
    """The values of one kind that the author's undo of these writes would restore."""
    return {
        key: value
        for reversal in reversals_with(undo_ids)
        if reversal.author == author and not reversal.is_undone
        for change in stored_changes(reversal)
        if change.kind is kind
        for key, value in change.earlier.items()
    }


def _with_tuples(value: Any) -> Any:
    return tuple(map(_with_tuples, value)) if isinstance(value, list) else value


def forget_reversals() -> None:
    """For a command after which keys could name somebody else, or values must be gone."""
    Reversal.delete().execute()
    ReplacedContent.delete().execute()
