"""Parts of lists, receipts, and the conversion between protobuf messages and values."""

import base64
import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, fields, is_dataclass, replace
from datetime import UTC, datetime, timedelta
from enum import Enum
from functools import cache, partial
from operator import attrgetter
from string import Formatter
from types import NoneType
from typing import Any, NamedTuple, cast, get_args, get_type_hints

from google.protobuf.message import Message
from google.protobuf.timestamp_pb2 import Timestamp

from bot.client import derived, values
from bot.client.values import File, TestRun, WithoutTeam
from bot.core.i18n import AnyText, LazyText
from bot.core.previews import effect_values
from bot.core.previews.effects import Effect
from bot.core.previews.score_changes import ScoreChanges
from bot.core.previews.write_reports import WriteReport
from bot.core.references import reference
from bot.core.richtext import changes_direction
from bot.core.sentences import StoredName
from documents.language.words import words_of
from protos import lms_pb2
from protos.effects import KINDS
from protos.effects.kind import EffectKind
from protos.texts import TEXTS, UNSENT_VALUES, WORDS

VALUES: Mapping[str, Any] = vars(values) | vars(derived) | {"ScoreChanges": ScoreChanges}
"""The classes of the values, by the name of their message."""

_ITEMS_NAMED = frozenset({"assignment", "item", "material", "newest", "question", "regrade", "submission"})
"""The values of the nodes' messages that people read as titles."""
_ITEM_ID = re.compile(r"[AMNQRS][1-9][0-9]{0,8}")
_TIME = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d.*")


@dataclass(frozen=True, slots=True)
class ListSlice:
    """Which rows of a list the nodes return: `size` rows after the first `skip`, in the order chosen here."""

    skip: int
    size: int
    newest_first: bool = False
    one_per_team: bool = False
    """Of submissions with the same work, only the first one. Its team are the members whose submissions are
    in the list."""
    longest_waiting_first: bool = False
    """Sorts questions by how long they have waited for an instructor."""
    by_family_name: bool = False
    """Sorts users and progress, and each assignment's submissions and teams."""


@dataclass(frozen=True, slots=True)
class Window[T]:
    items: tuple[T, ...]
    total: int
    """The length of the whole list."""


@dataclass(frozen=True, slots=True)
class Receipt[T]:
    """The result of a write, and its position in the replicated log."""

    item: T
    index: int
    term: int
    skipped_files: tuple[str, ...] = ()
    """For a material that is a zip archive: the first of its files that were not read."""
    skipped_count: int = 0
    notes: tuple[str, ...] = ()
    """About the parts of its file that students get, and that need no yes."""
    without_text: bool = False
    """The nodes could read no text in the material."""
    unread: AnyText = ""
    """What is wrong with the file, unless it is a scan or of a kind that has no text."""
    test_run: TestRun | None = None
    """For a submission to an assignment with tests."""
    changed: int = 0
    """For a write that concerns many rows, such as grades: how many have changed."""
    teammates: tuple[effect_values.Person, ...] = ()
    """For an extension or another attempt: the other members of the team who have got it too."""
    without_team: WithoutTeam | None = None
    """For a preview of teams: the students who would have no partner."""
    report: WriteReport = WriteReport()  # noqa: RUF009 -- it is frozen


@dataclass(frozen=True, slots=True)
class ImportCounts:
    """How many rows were new, changed something, or changed nothing."""

    added: int
    changed: int
    unchanged: int
    dropped: tuple[str, ...] = ()
    """The usernames of the first students whom a roster has disabled."""


def from_message[T](kind: type[T], message: Message, **given: object) -> T:
    """Convert a protobuf message into the dataclass `kind`.

    Fields correspond by name, or by the name in their metadata ("message"). A nested dataclass that the
    message has no field for is read from the message itself, unless it is optional or in a tuple. `given`
    values take precedence.
    """
    result: dict[str, object] = {}
    for name, read in _readers(cast(Any, kind), message.DESCRIPTOR):
        if name in given:
            result[name] = given[name]
        elif read is not None:
            result[name] = read(message)
    return kind(**result)


def to_message[M: Message](kind: type[M], value: Any, **given: object) -> M:
    """Convert a dataclass into a message that has all its fields, and the `given` ones."""
    message: Any = kind
    return cast(M, message(**_message_fields(value, kind.DESCRIPTOR) | given))


def message_with[M: Message](kind: type[M], **values: object) -> M:
    """A message that has only these fields. Their values can be dataclasses."""
    message: Any = kind
    descriptors = kind.DESCRIPTOR.fields_by_name
    converted = {name: _message_value(value, descriptors[name]) for name, value in values.items()}
    return cast(M, message(**converted))


def file_from(message: lms_pb2.File) -> File:
    """Removes characters that reverse the direction of text: with them a program can look like a document."""
    name = "".join("_" if changes_direction(character) else character for character in message.name)
    return replace(from_message(File, message), name=name)


def translation(message: str, english: str, metadata: Mapping[str, str], suffix: str = "") -> AnyText:
    """The `message` of a reason, with its values. `english` if the message is empty or a value is missing.

    The key of a value in `metadata` is its name in the message, followed by `suffix`.
    """
    filled: dict[str, object] = {}
    for _literal, name, spec, _conversion in Formatter().parse(message):
        if name is not None:
            value = metadata.get(name + suffix, "")
            if not value:
                return english
            filled[name] = int(value) if spec else _metadata_value(name, value)
    return LazyText(message, **filled) if message else english


def text_from(message: lms_pb2.Text) -> LazyText:
    text = translation(TEXTS.get(message.reason, ""), message.english, {**UNSENT_VALUES, **message.metadata})
    return text if isinstance(text, LazyText) else LazyText("{text}", text=text)


def effect_from(message: lms_pb2.Effect) -> Effect:
    """An effect of a later release has only its English sentence."""
    value = None
    if field := message.WhichOneof("value"):
        content = getattr(message, field)
        value = from_message(getattr(effect_values, content.DESCRIPTOR.name), content)
    kind = KINDS.get(message.text.reason) or EffectKind(message.text.english)
    return Effect(kind, value, text_from(message.text), message.digest, message.listed)


def _metadata_value(name: str, value: str) -> object:
    if name in WORDS:
        return LazyText(WORDS[name].get(value, value))
    if name in _ITEMS_NAMED and _ITEM_ID.fullmatch(value):
        return reference(value)
    return datetime.fromisoformat(value) if _TIME.fullmatch(value) else value


def to_timestamp(moment: datetime | None) -> Timestamp | None:
    if moment is None:
        return None
    result = Timestamp()
    result.FromDatetime(moment.astimezone(UTC))
    return result


def to_text(request: Message) -> str:
    """Encodes a request in Base64, so that a dialog can store it until the user confirms."""
    return base64.b64encode(request.SerializeToString(deterministic=True)).decode()


def to_file(file: File) -> lms_pb2.File:
    return to_message(lms_pb2.File, file)


class _Field(NamedTuple):
    name: str
    source: str
    type: Any
    """For a tuple, the type of its elements."""
    optional: bool
    repeated: bool


@cache
def _fields(kind: type) -> tuple[_Field, ...]:
    hints = get_type_hints(kind, localns=VALUES)
    return tuple(
        _Field(
            field.name,
            source=field.metadata.get("message", field.name),
            type=next(iter(get_args(hints[field.name])), hints[field.name]),
            optional=NoneType in get_args(hints[field.name]),
            repeated=Ellipsis in get_args(hints[field.name]),
        )
        for field in fields(kind)
    )


def _message_fields(value: Any, descriptor: Any) -> dict[str, object]:
    return {
        field.source: _message_value(getattr(value, field.name), descriptor.fields_by_name[field.source])
        for field in _fields(value.__class__)
    }


def _message_value(value: Any, descriptor: Any) -> object:
    if descriptor.is_repeated and value is not None:
        return [_single_value(each, descriptor) for each in value]
    return _single_value(value, descriptor)


def _single_value(value: Any, descriptor: Any) -> object:
    if isinstance(value, datetime):
        return to_timestamp(value)
    if isinstance(value, timedelta):
        return int(value.total_seconds())
    if value is not None and descriptor.enum_type is not None:
        name = value.name if isinstance(value, Enum) else value.upper() or "UNSPECIFIED"
        return _prefix(descriptor) + name
    return _message_fields(value, descriptor.message_type) if is_dataclass(value) else value


@cache
def _readers(kind: type, descriptor: Any) -> tuple[tuple[str, Callable[[Any], object] | None], ...]:
    """How to read each field of the dataclass; None if the message has no such field. Determined only once,
    because long lists have tens of thousands of fields."""
    return tuple((field.name, _reader(field, descriptor)) for field in _fields(kind))


def _reader(field: _Field, message: Any) -> Callable[[Any], object] | None:
    descriptor = message.fields_by_name.get(field.source)
    if descriptor is None:
        return None if field.optional or field.repeated else _nested(field.type)
    get, convert = attrgetter(descriptor.name), _conversion(field, descriptor)
    if descriptor.is_repeated:
        return lambda message: tuple([convert(each) for each in get(message)])
    if field.optional and descriptor.has_presence:
        return lambda message: convert(get(message)) if message.HasField(descriptor.name) else None
    return get if convert is _unchanged else lambda message: convert(get(message))


def _conversion(field: _Field, descriptor: Any) -> Callable[[Any], object]:
    if descriptor.enum_type is not None:
        return _enum_conversion(field, descriptor)
    if field.type is str and _is_name_of_person(descriptor):
        return _stored_name
    return _CONVERSIONS.get(field.type) or _nested(field.type) or _unchanged


def _is_name_of_person(descriptor: Any) -> bool:
    if descriptor.name == "name":
        return "username" in descriptor.containing_type.fields_by_name
    return descriptor.name in _NAMES_OF_PEOPLE


def _stored_name(name: str) -> str:
    return StoredName(name) if "," in name or "，" in name else name


def _nested(kind: Any) -> Callable[[Any], object] | None:
    """The conversion into `kind` if that is a dataclass, otherwise None."""
    return partial(from_message, kind) if isinstance(kind, type) and is_dataclass(kind) else None


def _unchanged(value: object) -> object:
    return value


_NAMES_OF_PEOPLE = words_of(
    "author author_names claimed_by decided_by display_name distinct_name endorsed_by grader graders "
    "handed_in_by_name other_graders own_name paused_by reviewer_name student_name"
)
"""The fields of the contract that hold a full name."""
_CONVERSIONS: Mapping[type, Callable[[Any], object]] = {
    datetime: lambda value: value.ToDatetime(UTC),
    timedelta: lambda value: timedelta(seconds=value),
    File: file_from,
    LazyText: text_from,
}


def _enum_conversion(field: _Field, descriptor: Any) -> Callable[[int], object]:
    """Protobuf's RATING_HELPFUL becomes Rating.HELPFUL, or "helpful" if the field is a str.

    An unknown number becomes None if the field is optional, otherwise UNKNOWN or the first member.
    """
    numbers = descriptor.enum_type.values_by_number
    prefix = _prefix(descriptor)
    names = {number: value.name.removeprefix(prefix) for number, value in numbers.items() if number}
    if field.type is str:
        return lambda number: names.get(number, "").lower()
    members: type[Enum] = field.type
    default = None if field.optional else members.__members__.get("UNKNOWN") or next(iter(members))
    return lambda number: members.__members__.get(names.get(number, ""), default)


def _prefix(descriptor: Any) -> str:
    """The beginning that all values of the field's enum share, such as "RATING_"."""
    return str(descriptor.enum_type.values_by_number[0].name.removesuffix("UNSPECIFIED"))
