"""The text and the buttons of a reply, as the JSON from which a page draws them."""

from __future__ import annotations

import re
from dataclasses import fields, is_dataclass
from enum import Enum
from itertools import groupby
from typing import Any

from bot.core.blocks import InPanel
from bot.core.messages import Button, Weight
from bot.core.richtext import Block, Span, Text
from bot.history import Json

_BREAK = Span("\n")
_NEXT_WORD = re.compile("_(.)")


def spans(text: Text) -> list[Json]:
    return [{"text": each.text, "style": each.style.value, "detail": each.detail} for each in text.spans]


def button(shown: Button) -> Json:
    weight = {} if shown.weight is Weight.PLAIN else {"weight": shown.weight.value}
    return {"label": shown.label, "data": shown.data, **weight}


def blocks(text: Text) -> list[Json]:
    """The blocks, and those of the kind "Text" for the spans between them. Nothing if it has only spans."""
    return _blocks(text) if any(isinstance(part, Block) for part in text.parts) else []


def _blocks(text: Text) -> list[Json]:
    found: list[Json] = []
    for is_span, group in groupby(text.parts, lambda part: isinstance(part, Span)):
        parts = list(group)
        if not is_span:
            found += [{"kind": type(each).__name__, **_fields(each)} for each in parts]
            continue
        # A block begins and ends its lines itself.
        shown = [at for at, each in enumerate(parts) if each not in (_BREAK, Span(""))]
        if shown:
            found.append({"kind": "Text", "spans": spans(Text(tuple(parts[shown[0] : shown[-1] + 1])))})
    return found


def _fields(value: Any) -> Json:
    if isinstance(value, InPanel):
        return {"blocks": _blocks(value.content)}
    return {_camel_case(each.name): _value(getattr(value, each.name)) for each in fields(value)}


def _value(value: object) -> object:
    match value:
        case Text():
            return spans(value)
        case Button():
            return button(value)
        case Enum():
            return value.value
        case tuple() | list():
            return [*map(_value, value)]
    return _fields(value) if is_dataclass(value) else value


def _camel_case(name: str) -> str:
    return _NEXT_WORD.sub(lambda found: found[1].upper(), name)
