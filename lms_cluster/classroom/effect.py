"""An effect of a write: something that a person decides about, and that the request alone does not say.

A feature declares its effects with `@effects_of`, beside the command or in the `effects.py` of its domain.
"""

import hashlib
from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import datetime
from typing import Any, Self

from google.protobuf.message import Message

from documents.language.name_order import name_list
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import COMMANDS, register
from lms_cluster.errors import LmsError, shortened, translatable
from protos import lms_pb2 as lms
from protos.effects import KINDS, LISTED, digest_of
from protos.limits import EFFECTS_DESCRIBED_MAX
from protos.shared import fixed_unicode

TEXT_BYTES_MAX = 300
_EFFECT: Any = lms.Effect.DESCRIPTOR
_VALUE_FIELDS = {fixed_unicode.upper(field.name): field for field in _EFFECT.oneofs_by_name["value"].fields}
"""The fields of lms.Effect that have typed values, by the reason of their effect."""


class Effect:
    """Apply compares its digest, so other values or details need a new version of the rules."""

    def __init__(self, reason: str, *details: object, **values: int | str | datetime | Sequence[str]) -> None:
        """`reason` is a key in protos/effects/, whose sentence names the `values`. "student" and "author"
        are usernames, "students" several. `details` count for the digest, but are not in the sentence.

        A digest can be guessed, so the author of the write must be allowed to read all of this."""
        self.reason = reason
        self.values: dict[str, Any] = values
        self.all_values: dict[str, Any] = values
        encoded = _encoded([reason, details, sorted(values.items())])
        self.digest = int.from_bytes(hashlib.sha256(encoded.encode()).digest()[:8])

    def with_values(self, **values: int | Sequence[str]) -> Self:
        """Adds values that the typed message has and the sentence lacks. They do not count for the digest, so
        they must follow from the values and details that do."""
        self.all_values = self.values | values
        return self

    @property
    def usernames(self) -> Sequence[str]:
        one = self.values.get("student") or self.values.get("author")
        return [one] if one else list(self.all_values.get("students", ()))


FindEffects = Callable[[Any, ApplyContext], Iterable[Effect]]

EFFECTS: dict[str, FindEffects] = {}
"""By the field of Command."""
EARLIER_EFFECTS: dict[str, tuple[int, FindEffects]] = {}
"""For a handler in `old_logs/`: the version of the rules that replaced it, and its effects."""


def effects_of[Find: FindEffects](*commands: str) -> Callable[[Find], Find]:
    """Declares the function that finds the effects of these commands. It runs before the command, and only
    reads. It leaves out the clock, new ids, the request's files, and all that would not change a decision.
    The state machine adds the scores that change as a consequence, and held work that a release ignores."""

    def declare(find: Find) -> Find:
        function: FindEffects = find
        for command in commands:
            register(EFFECTS, command, function)
        return find

    return declare


def require_declared_effects() -> None:
    """Raises ValueError unless each command that clients post either has effects or says that it has none."""
    expected = {each.name for each in COMMANDS.values() if each.has_effects and each.comes_from_clients}
    if missing := sorted(expected - EFFECTS.keys()):
        raise ValueError(
            f'Add a function with @effects_of("{missing[0]}"), or has_effects=False to that @command.'
        )
    if surplus := sorted(EFFECTS.keys() - expected):
        raise ValueError(f'@effects_of("{surplus[0]}") needs a @command with `posted`, and with effects.')


def find_effects(command: str, data: Message, context: ApplyContext) -> list[Effect]:
    """An invalid request has no effects. The command itself says why it is refused."""
    if not COMMANDS[command].has_effects:
        return []
    replaced_in, earlier = EARLIER_EFFECTS.get(command, (0, EFFECTS[command]))
    find = earlier if context.version < replaced_in else EFFECTS[command]
    try:
        return list(find(data, context))
    except LmsError:
        return []


def _encoded(value: Any) -> str:
    """An unambiguous encoding, which depends on no library's serialisation."""
    if value is None or isinstance(value, int):
        return "none" if value is None else str(int(value))
    if isinstance(value, str):
        return f"{len(value)}:{value}"
    if isinstance(value, datetime):
        return value.isoformat()
    if isinstance(value, Message):
        return _encoded(sorted((field.number, _encoded(part)) for field, part in value.ListFields()))
    return f"[{' '.join(map(_encoded, value))}]"


def preview_message(effects: Sequence[Effect]) -> lms.Preview:
    digests = [each.digest for each in effects]
    described = effects[:EFFECTS_DESCRIBED_MAX]
    preview = lms.Preview(digest=digest_of(digests), further_digests=digests[EFFECTS_DESCRIBED_MAX:])
    names = _names_in(described)
    for effect in described:
        text, value = _sentence(effect, names), _typed_value(effect, names)
        preview.effects.add(text=text, digest=effect.digest, listed=effect.reason in LISTED, **value)
    return preview


def sentences_of(effects: Sequence[Effect]) -> list[lms.Text]:
    names = _names_in(effects)
    return [_sentence(effect, names) for effect in effects]


def _names_in(effects: Sequence[Effect]) -> Mapping[str, str]:
    """Returns the names of the people in these effects, by username."""
    usernames = [username for effect in effects for username in effect.usernames]
    return shown_names(usernames) if usernames else {}


def _sentence(effect: Effect, names: Mapping[str, str]) -> lms.Text:
    values = dict(effect.values)
    for key, value in values.items():
        if key in {"student", "students", "author"}:
            values[key] = name_list(names.get(username, username) for username in effect.usernames)
        elif isinstance(value, str) and not KINDS[effect.reason].quoted_below:
            values[key] = shortened(value, TEXT_BYTES_MAX)
    return translatable(effect.reason, **values)


def _typed_value(effect: Effect, names: Mapping[str, str]) -> dict[str, Any]:
    """Returns the effect's field of lms.Effect with its content, or nothing if it has no such field."""
    field = _VALUE_FIELDS.get(effect.reason)
    if field is None:
        return {}
    content = {}
    for name in field.message_type.fields_by_name:
        value = effect.all_values[name]
        if name == "student":
            value = _person(value, names)
        elif name == "students":
            value = [_person(username, names) for username in value]
        content[name] = value
    return {field.name: content}


def _person(username: str, names: Mapping[str, str]) -> lms.Person:
    return lms.Person(username=username, name=names.get(username, username))
