"""Small actions for the tests of the mechanism, and valid and invalid data for any request type."""

from collections.abc import Iterator
from dataclasses import dataclass, is_dataclass, replace
from datetime import datetime
from enum import Enum
from types import NoneType
from typing import Annotated, Any, Literal, get_args, get_origin

from bot import arguments
from bot.adapters.web.action_data import ITEMS_MAX, decoded, fields_of
from bot.chat import Chat
from bot.client import Announcement, NewAnnouncement
from bot.commands.routing import Router
from bot.commands.topics import TOPICS
from bot.core.bad_values import BadValue
from bot.core.declarations.actions import Nothing, SignedInt
from bot.core.declarations.roles import INSTRUCTORS, SIGNED_IN
from bot.core.messages import Weight
from bot.core.parsing.parser import LINE_CHARACTERS_MAX
from bot.core.registry import Registry

router = Router(TOPICS[0])


@dataclass(frozen=True)
class Words:
    text: str


@dataclass(frozen=True)
class EveryKind:
    item_id: Annotated[str, arguments.item_id("A")]
    words: tuple[Words, ...] = ()
    count: int = 0
    points: SignedInt | None = None
    is_late: bool = False
    due: datetime | None = None
    then: Literal["skip", "stop"] = "skip"
    weight: Weight = Weight.PLAIN


@router.action("sample_announce", INSTRUCTORS)
async def announce(chat: Chat, request: Words) -> Announcement:
    return (await chat.lms.post(chat.request_id, NewAnnouncement(text=request.text))).item


@router.action("sample_hide_names", INSTRUCTORS)
async def hide_names(chat: Chat, request: Nothing) -> Nothing:
    chat.state = replace(chat.state, hides_names=True)
    return request


@router.query("sample_echo", SIGNED_IN)
async def echo(chat: Chat, request: EveryKind) -> EveryKind:
    return request


def add_samples(registry: Registry) -> None:
    registry.actions = {**registry.actions, **{each.name: each for each in router.actions}}


_WORDS = ("1", *(f"{letter}1" for letter in "ASMQRNDCL"), "ada", "UTC", "a" * 64, "", "below")
_KNOWN = {"submissionId": "S1", "assignmentId": "A1", "item": "A1", "part": "", "criterion": ""}
"""With these fields, a request reaches an item of the course."""
_NEVER_VALID = (1.5, 2**64, "\x00", "\ud800", "x" * (LINE_CHARACTERS_MAX + 1), {"unknown": 1})
_EXTREMES = (None, True, -1, 0, 2**31 - 1, "", " ", "²", "9" * 30, "x" * LINE_CHARACTERS_MAX, [])


def is_valid(kind: Any, value: object) -> bool:
    try:
        decoded(kind, value)
    except BadValue:
        return False
    return True


def example_of(kind: Any) -> Any:
    """Valid JSON that has every field."""
    origin, args = get_origin(kind), get_args(kind)
    if origin is Annotated:
        return next(each for each in (example_of(args[0]), *_WORDS) if is_valid(kind, each))
    if origin is Literal or NoneType in args:
        return args[0] if origin is Literal else example_of(args[0])
    if origin is tuple:
        return [example_of(args[0])]
    if is_dataclass(kind):
        return {
            name: _KNOWN[name]
            if name in _KNOWN and is_valid(each.type, _KNOWN[name])
            else example_of(each.type)
            for name, each in fields_of(kind).items()
        }
    return next(iter(kind)).value if issubclass(kind, Enum) else {str: "1", bool: False}.get(kind, 1)


def malformed(data: object) -> Iterator[object]:
    return _with_one_of(data, (*_NEVER_VALID, [0] * (ITEMS_MAX + 1)))


def extreme(data: object) -> Iterator[object]:
    return _with_one_of(data, _EXTREMES)


def _with_one_of(data: object, values: tuple[object, ...]) -> Iterator[object]:
    """The data with each of the values in each place."""
    yield from values
    if isinstance(data, dict):
        yield from ({**data, name: other} for name in data for other in _with_one_of(data[name], values))
    elif isinstance(data, list):
        yield from ([other] for other in _with_one_of(data[0], values))
