"""Decides by the words around an amount or a date whether it is the old or the new value, or a difference."""

import re
from collections.abc import Sequence
from dataclasses import replace

from bot.core.declarations.inputs import Kind
from bot.core.declarations.meanings import Sort
from bot.understanding.tags import OLD, Span
from bot.understanding.values.number_words import BY_AMOUNT, POINTS
from bot.understanding.values.probes import Probe
from bot.understanding.values.readers import meaning_of

_AMOUNTS = frozenset({Sort.MARKS, Sort.NUMBER, Sort.SIGNED_POINTS})
_NEAR_CHARACTERS = 30
_TO = re.compile(r"\b(?:to|auf) $", re.IGNORECASE)
_DIFFERENCE = re.compile(r"[-+]|\S+ (?:\w+ )?(?:more|extra|less|fewer|mehr|weniger)\b", re.IGNORECASE)
_PLUS = re.compile(r"¦\+ ?\d|(?:^| )\+¦")
_BACK = re.compile(rf"¦\S+ (?:{POINTS} )?(?:back|zurück)\b(?! to \d)|\bback ¦\S+ {POINTS}", re.IGNORECASE)
"""In both, "¦" is where the amount begins."""
_HALF_POINT = re.compile(
    r"(?P<amount>half a) (?:point|mark)\b(?: (?:(?P<more>more|extra)|(?P<less>less|off)))?", re.IGNORECASE
)
_BONUS = re.compile(r"\S+ bonus", re.IGNORECASE)
_FROM = re.compile(r"\b(?:from|von) $", re.IGNORECASE)
_INSTEAD_OF = re.compile(r",? (?:not|instead of|nicht|statt) (?:the |am )?", re.IGNORECASE)
_FOR = re.compile(r"\b(?:for|für) $", re.IGNORECASE)
_OPEN_UNTIL = re.compile(
    r"(?<!not )(?<!n't )\b(?:be|stays?|remains?|is) open (?:until|till?) $", re.IGNORECASE
)
_TAKING = re.compile(r"\b(?:take|nimm)\b", re.IGNORECASE)


def with_changes(probe: Probe, spans: Sequence[Span]) -> list[Span]:
    """ "Raise it to 5" names the new number. "2 points back", "+2" and "by 2 days" are differences."""
    text, found = probe.source.text, list[Span]()
    spans = _with_half_point(probe, spans)
    for span in spans:
        arg = probe.command.arg(span.arg)
        sort = meaning_of(arg).sort if arg and not span.fixed else None
        before, words = text[: span.start][-_NEAR_CHARACTERS:], text[span.start :][:_NEAR_CHARACTERS]
        tag = span.tag
        if sort is Sort.MARKS and probe.source.typed(span) == "+":
            continue
        is_range = arg is not None and arg.kind is Kind.DAY  # "absent from Monday to Wednesday"
        has_successor = not is_range and any(each.tag == tag and each.start > span.start for each in spans)
        if (
            sort in {*_AMOUNTS, Sort.DATE}
            and has_successor
            and _FROM.search(before)
            and not probe.command.aside
        ):
            tag = tag if span.part else OLD
        elif sort in _AMOUNTS and found and _INSTEAD_OF.fullmatch(text, found[-1].end, span.start):
            tag = OLD if probe.sort(found[-1]) is Sort.DATE else tag  # "due on the 25th, not 17"
        elif sort is Sort.MARKS and span.part == "more" and _BONUS.match(words):
            tag = f"{span.arg}.bonus"
        elif tag == "opens" and _OPEN_UNTIL.search(before) and probe.command.arg("due"):
            tag = "due"
        elif sort in _AMOUNTS and span.part in {"more", "less"}:
            tag = span.arg if _TO.search(before) and not _DIFFERENCE.match(words) else tag
        elif sort is Sort.MARKS and not span.part and not _TO.search(before):
            if _BACK.search(f"{before}¦{words}"):
                tag = f"{span.arg}.{'less' if _TAKING.search(before) else 'more'}"
            elif _PLUS.search(f"{before}¦{words}"):
                tag = f"{span.arg}.more"
        elif sort is Sort.DATE and span.part == "after" and (BY_AMOUNT.search(before) or _FOR.search(before)):
            tag = span.arg  # the reader of dates decides whether the days are added
        found.append(replace(span, tag=tag))
    return found


def _with_half_point(probe: Probe, spans: Sequence[Span]) -> Sequence[Span]:
    """Joins the words of "half a point", which is never half of the points."""
    for first in spans:
        arg, found = probe.command.arg(first.arg), _HALF_POINT.match(probe.source.text, first.start)
        if arg and found and meaning_of(arg).sort is Sort.MARKS:
            pieces = [span for span in spans if span.arg == arg.name and span.start in range(*found.span())]
            said = {found.lastgroup, *(span.part for span in pieces)}
            tag = next((f"{arg.name}.{part}" for part in ("more", "less") if part in said), f"{arg.name}=0.5")
            amount = Span(tag, *found.span("amount"))
            return [amount if span == first else span for span in spans if span not in pieces[1:]]
    return spans
