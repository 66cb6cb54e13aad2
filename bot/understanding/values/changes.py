"""Decides by the word before a value whether it is a new one, a further one, or a difference."""

import re
from dataclasses import replace
from itertools import pairwise

from bot.core.declarations.inputs import Kind
from bot.core.declarations.meanings import Sort
from bot.understanding.tags import OLD, Span
from bot.understanding.values.number_words import BY_AMOUNT
from bot.understanding.values.probes import Probe

NEAR_CHARACTERS = 30
TO = re.compile(r"\b(?:to|auf) $", re.IGNORECASE)
_AMOUNTS = frozenset({Sort.MARKS, Sort.NUMBER, Sort.SIGNED_POINTS})
_DIFFERENCE = re.compile(r"[-+]|\S+ (?:\w+ )?(?:more|extra|less|fewer|mehr|weniger)\b", re.IGNORECASE)
_FROM = re.compile(r"\b(?:from|von) $", re.IGNORECASE)
_INSTEAD_OF = re.compile(r",? (?:not|instead of|nicht|statt) (?:the |am )?", re.IGNORECASE)
_FOR = re.compile(r"\b(?:for|für) $", re.IGNORECASE)


def with_changes(probe: Probe, spans: list[Span]) -> list[Span]:
    spans = spans if probe.source.words else _with_whole_lists(probe.source.text, spans)
    return [_as_meant(probe, span) for span in _with_former_values(probe, spans)]


def _as_meant(probe: Probe, span: Span) -> Span:
    """ "Raise it to 5" names the new number. After "by" or "for", the reader of dates decides whether the
    days are added."""
    text, whole = probe.source.text, replace(span, tag=span.arg)
    before, sort = text[: span.start][-NEAR_CHARACTERS:], None if span.fixed else probe.sort(whole)
    if sort in _AMOUNTS and span.part in {"more", "less"}:
        return whole if TO.search(before) and not _DIFFERENCE.match(text, span.start) else span
    is_period = sort is Sort.DATE and span.part == "after"
    return whole if is_period and (BY_AMOUNT.search(before) or _FOR.search(before)) else span


def _with_former_values(probe: Probe, spans: list[Span]) -> list[Span]:
    """The 16 is replaced in "from 16 to 15" and in "due on the 25th, not 16". But "absent from Monday to
    Wednesday" is a range."""

    def is_former(span: Span) -> bool:
        arg, before = probe.command.arg(span.tag), probe.source.text[: span.start][-NEAR_CHARACTERS:]
        is_value = arg and arg.kind is not Kind.DAY and probe.sort(span) in {*_AMOUNTS, Sort.DATE}
        has_successor = any(each.tag == span.tag and each.start > span.start for each in spans)
        return bool(is_value and has_successor and _FROM.search(before)) and not probe.command.aside

    rejected = [
        span
        for day, span in pairwise(spans)
        if _INSTEAD_OF.fullmatch(probe.source.text, day.end, span.start)
        if probe.sort(day) is Sort.DATE and probe.sort(span) in _AMOUNTS
    ]
    return [replace(span, tag=OLD) if span in rejected or is_former(span) else span for span in spans]


def _with_whole_lists(text: str, spans: list[Span]) -> list[Span]:
    """What follows "and" is a further value, and no replaced one, which would vanish."""
    found = spans[:1]
    for before, span in pairwise(spans):
        is_listed = text[before.end : span.start].strip(" ,") in {"and", "und", "&"} and not before.fixed
        found.append(replace(span, tag=before.tag) if span.tag == OLD and is_listed else span)
    return found
