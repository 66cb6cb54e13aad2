"""The text and the buttons of a reply, as the JSON from which a page draws them."""

import re
from collections.abc import Callable, Mapping
from dataclasses import fields, is_dataclass
from datetime import datetime
from enum import Enum
from functools import cache
from itertools import groupby, pairwise
from types import UnionType
from typing import Any

from bot.adapters.folding import folded_buttons
from bot.core.blocks import Attached, Blocks, InPanel, Rearranged
from bot.core.declarations.args import Choice
from bot.core.i18n import LazyText
from bot.core.messages import Button, Reply, Weight
from bot.core.references import plain_titles
from bot.core.richtext import Block, Span, Style, Text
from bot.state.history import Json
from documents.formulas.typed import typed_formulas

_BREAK = Span("\n")
_NEXT_WORD = re.compile("_(.)")


def spans(text: Text) -> list[Json]:
    return [*map(_span, text.spans)]


def _span(span: Span) -> Json:
    """A quote with formulas also has `pieces`. A span with marks has `runs` instead: the `pieces` of each
    marked or unmarked part."""
    shown: Json = {"text": span.text, "style": span.style.value, "detail": span.detail}
    if span.is_command:
        shown["commands"] = [span.text]
    if span.deadline:
        shown["deadline"] = as_json(span.deadline)
    formulas = typed_formulas(span.text) if span.style is Style.QUOTE else []
    if span.marks:
        shown["runs"] = [
            {"pieces": _pieces(span.text, start, end, formulas), "marked": is_marked}
            for start, end, is_marked in span.runs(formulas)
        ]
    elif formulas:
        shown["pieces"] = _pieces(span.text, 0, len(span.text), formulas)
    return shown


def _pieces(text: str, start: int, end: int, formulas: list[tuple[int, int]]) -> list[str]:
    """Cuts a range of the text so that every second piece is a formula."""
    cuts = [at for formula in formulas if start <= formula[0] < end for at in formula]
    return [text[low:high] for low, high in pairwise((start, *cuts, end))]


def button(shown: Button) -> Json:
    drawn = {"label": shown.label, "data": shown.data}
    if shown.weight is not Weight.PLAIN:
        drawn["weight"] = shown.weight.value
    if shown.turns:
        drawn["turns"] = shown.turns.value
    return drawn


def buttons(reply: Reply) -> list[list[Json]]:
    folded = folded_buttons(reply)
    return [
        [button(each) | ({"isFolded": True} if each.data in folded else {}) for each in row]
        for row in reply.buttons
    ]


def proofs(reply: Reply) -> list[Json]:
    return [{"receipt": proof.receipt, "heading": list(proof.heading)} for proof in reply.proofs]


def blocks(text: Text) -> list[Json]:
    """The blocks, and those of the kind "Text" for the spans between them. Nothing if it has only spans."""
    return _blocks(text) if any(isinstance(part, Block) for part in text.parts) else []


def _blocks(text: Text) -> list[Json]:
    found: list[Json] = []
    for is_span, group in groupby(text.parts, lambda part: isinstance(part, Span)):
        parts = list(group)
        if not is_span:
            found += [drawn for each in parts if isinstance(each, Block) for drawn in _drawn(each)]
            continue
        # A block begins and ends its lines itself.
        shown = [at for at, each in enumerate(parts) if each not in (_BREAK, Span(""))]
        if shown:
            found.append({"kind": "Text", "spans": spans(Text(tuple(parts[shown[0] : shown[-1] + 1])))})
    return found


def _drawn(block: Block) -> list[Json]:
    if isinstance(block, Rearranged):
        return _blocks(block.in_page)
    drawn = {"kind": block.name_in_page or type(block).__name__, **_fields(block)}
    is_empty = isinstance(block, InPanel) and not (drawn["blocks"] or block.opener)
    return [] if is_empty or isinstance(block, Attached) else [drawn]


def _fields(value: Any) -> Json:
    if isinstance(value, Choice):
        return {"value": value.value, "label": value.label}
    if isinstance(value, InPanel):
        content = [] if value.opener else _blocks(value.content)
        return {"blocks": content, "opener": value.opener, "buttons": as_json(value.buttons)}
    return {key: as_json(getattr(value, name)) for key, name in _keys_and_names(value.__class__)}


@cache
def _keys_and_names(kind: type) -> list[tuple[str, str]]:
    return [(camel_case(each.name), each.name) for each in fields(kind)]


def as_json(value: object) -> object:
    kind: type = type(value)
    convert = _conversion_of(kind)
    return convert(value) if convert else value


_CONVERSIONS: Mapping[type | UnionType, Callable[[Any], object]] = {
    Text: spans,
    Blocks: lambda value: _blocks(value.content),
    Button: button,
    tuple | list: lambda items: [*map(as_json, items)],
    Enum: lambda member: member.value,
    datetime: lambda moment: round(1000 * moment.timestamp()),
    LazyText: lambda text: plain_titles(str(text)),
    bytes: bytes.hex,
}


@cache
def _conversion_of(kind: type) -> Callable[[Any], object] | None:
    """None for a type that JSON has."""
    known = (convert for base, convert in _CONVERSIONS.items() if issubclass(kind, base))
    return next(known, _fields if is_dataclass(kind) else None)


@cache
def camel_case(name: str) -> str:
    return _NEXT_WORD.sub(lambda found: found[1].upper(), name)
