"""Reads the JSON of an action as its request type. Every field must be known, of its type, and bounded."""

from collections.abc import Callable, Mapping
from dataclasses import MISSING, dataclass, fields, is_dataclass
from datetime import UTC, datetime
from enum import Enum
from functools import cache
from types import GenericAlias, NoneType
from typing import (
    Annotated,
    Any,
    Literal,
    NotRequired,
    TypedDict,
    Union,
    get_args,
    get_origin,
    get_type_hints,
)

from pydantic import AfterValidator, Field, TypeAdapter, ValidationError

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


def decoded(kind: Any, value: object) -> Any:
    """Raises BadValue."""
    try:
        return _validator(kind).validate_python(value, strict=True, extra="forbid")
    except ValidationError as errors:
        error = errors.errors()[0]
    if isinstance(cause := error.get("ctx", {}).get("error"), BadValue):
        raise cause
    path = (f"[{at}]" if isinstance(at, int) else f".{at[:_NAME_CHARACTERS_MAX]}" for at in error["loc"])
    name = "".join(["data", *path])
    raise BadValue(_("I cannot read the field {name} of this request. Please reload the page.", name=name))


@cache
def _validator(kind: Any) -> TypeAdapter[Any]:
    return TypeAdapter(_as_json(kind))


def _as_json(kind: Any) -> Any:
    """The type as the page sends it, with its limits. The second argument of `Annotated` is a range, or a
    function that checks the value."""
    origin, args = get_origin(kind), get_args(kind)
    if origin is Annotated:
        return _number(args[1]) if isinstance(args[1], range) else _then(_as_json(args[0]), args[1])
    if origin is Union:
        (present,) = (each for each in args if each is not NoneType)
        return _as_json(present) | None
    if origin is tuple:
        items = GenericAlias(list, _as_json(args[0]))
        return _then(Annotated[items, Field(max_length=ITEMS_MAX, fail_fast=True)], tuple)
    if origin is Literal or kind is bool:
        return kind
    return _record(kind) if is_dataclass(kind) else _scalar(kind)


def _record(kind: Any) -> Any:
    known = fields_of(kind)
    types = {
        key: _as_json(each.type) if each.is_required else NotRequired[_as_json(each.type)]
        for key, each in known.items()
    }
    record = TypedDict(kind.__name__, types)  # type: ignore[misc]
    return _then(record, lambda values: kind(**{known[key].name: values[key] for key in values}))


def _scalar(kind: Any) -> Any:
    if kind is str:
        return _then(str, _text)
    if kind is int:
        return _number(NUMBERS)
    if kind is datetime:
        return _then(_number(MILLISECONDS), lambda value: datetime.fromtimestamp(value / 1000, UTC))
    if isinstance(kind, type) and issubclass(kind, Enum):
        return _then(Literal[*(each.value for each in kind)], kind)
    raise TypeError(f"a request cannot have a {kind}")


def _number(allowed: range) -> Any:
    return Annotated[int, Field(ge=allowed.start, lt=allowed.stop)]


def _then(kind: Any, convert: Callable[[Any], object]) -> Any:
    # pydantic would pass its own object to a second parameter of `convert`.
    return Annotated[kind, AfterValidator(lambda value: convert(value))]  # noqa: PLW0108


def _text(value: str) -> str:
    if (count := len(value) - LINE_CHARACTERS_MAX) > 0:
        raise BadValue(_("The text is too long by {count} characters.", count=count))
    try:
        clean_line(value)
    except BadLine as bad:
        raise BadValue(str(bad)) from None
    return value.replace("\r\n", "\n")
