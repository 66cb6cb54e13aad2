"""Reads the JSON of an action as its request type. Every field must be known, of its type, and bounded."""

from collections.abc import Mapping
from dataclasses import MISSING, dataclass, fields, is_dataclass
from datetime import UTC, datetime
from enum import Enum
from functools import cache
from types import NoneType, UnionType
from typing import Annotated, Any, Literal, Union, get_args, get_origin, get_type_hints

from bot.adapters.web.drawing import camel_case
from bot.client.types import VALUES
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from bot.core.parsing.parser import LINE_CHARACTERS_MAX, BadLine, clean_line

ITEMS_MAX = 1_000
NUMBERS = range(2**31)
MILLISECONDS = range(2**43)
"""Times from 1970 to 2248."""
_NAME_CHARACTERS_MAX = 40


@dataclass(frozen=True, slots=True)
class DataField:
    name: str
    type: Any
    is_required: bool


@cache
def fields_of(kind: Any) -> Mapping[str, DataField]:
    """Returns the fields of a dataclass by their names in the page."""
    names = VALUES if kind.__module__.startswith("bot.client.") else None
    hints = get_type_hints(kind, localns=names, include_extras=True)
    return {
        camel_case(each.name): DataField(
            each.name, hints[each.name], each.default is MISSING and each.default_factory is MISSING
        )
        for each in fields(kind)
    }


def decoded(kind: Any, value: object, path: str = "data") -> Any:
    """Raises BadValue. The second argument of `Annotated` is a range, or a function that checks the value."""
    origin, args = get_origin(kind), get_args(kind)
    if origin is Annotated:
        rule = args[1]
        return _number(value, rule, path) if isinstance(rule, range) else rule(decoded(args[0], value, path))
    if origin in {Union, UnionType}:
        (present,) = (each for each in args if each is not NoneType)
        return None if value is None else decoded(present, value, path)
    if origin is tuple:
        if not isinstance(value, list) or len(value) > ITEMS_MAX:
            raise _unreadable(path)
        return tuple(decoded(args[0], each, f"{path}[{at}]") for at, each in enumerate(value))
    if origin is Literal or kind is bool:
        return _one_of(value, args or (True, False), path)
    return _record(kind, value, path) if is_dataclass(kind) else _scalar(kind, value, path)


def _record(kind: Any, value: object, path: str) -> object:
    if not isinstance(value, dict):
        raise _unreadable(path)
    known = fields_of(kind)
    missing = [name for name, each in known.items() if each.is_required and name not in value]
    if wrong := value.keys() - known.keys() or missing:
        raise _unreadable(f"{path}.{min(wrong)[:_NAME_CHARACTERS_MAX]}")
    return kind(**{known[key].name: decoded(known[key].type, value[key], f"{path}.{key}") for key in value})


def _scalar(kind: Any, value: object, path: str) -> object:
    if kind is str:
        return _text(value, path)
    if kind is int:
        return _number(value, NUMBERS, path)
    if kind is datetime:
        return datetime.fromtimestamp(_number(value, MILLISECONDS, path) / 1000, UTC)
    if isinstance(kind, type) and issubclass(kind, Enum):
        return kind(_one_of(value, tuple(each.value for each in kind), path))
    raise TypeError(f"{path}: a request cannot have a {kind}")


def _text(value: object, path: str) -> str:
    if not isinstance(value, str):
        raise _unreadable(path)
    if (count := len(value) - LINE_CHARACTERS_MAX) > 0:
        raise BadValue(_("The text is too long by {count} characters.", count=count))
    try:
        clean_line(value)
    except BadLine as bad:
        raise BadValue(str(bad)) from None
    return value.replace("\r\n", "\n")


def _number(value: object, allowed: range, path: str) -> int:
    if type(value) is not int or value not in allowed:
        raise _unreadable(path)
    return value


def _one_of(value: object, allowed: tuple[object, ...], path: str) -> object:
    if not any(type(value) is type(each) and value == each for each in allowed):
        raise _unreadable(path)
    return value


def _unreadable(path: str) -> BadValue:
    return BadValue(_("I cannot read the field {name} of this request. Please reload the page.", name=path))
