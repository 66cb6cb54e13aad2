"""Finds the values that the tagger has overlooked, where the course or the command's arguments show them."""

import re
from collections.abc import Sequence
from dataclasses import replace
from itertools import pairwise

from bot.core.declarations.inputs import Kind
from bot.core.declarations.meanings import Sort
from bot.understanding.tags import UNUSED, Span
from bot.understanding.values.items import titled
from bot.understanding.values.loose_dates import LooseDate
from bot.understanding.values.number_words import POINTS, in_figures, read_period
from bot.understanding.values.probes import Probe
from bot.understanding.values.readers import meaning_of
from bot.understanding.wording import frequent_words, is_order_of, words_before_arg
from documents.language.names_nouns import PLURALS
from documents.language.words import LINKING_WORDS, NEGATIONS, folded, split

ASK = "ask"
"""The switch with which a command asks for its day, and does not take today."""
SIGNS_MIN = 2
LABEL_WORDS_MAX = 2
DAY_WORDS_MAX = 3
DAY_LETTERS_MIN = 5
"""A shorter word, such as "sat" or "so", is seldom a day."""
_NUMBERED = re.compile(r"(?P<name>.*?(?P<noun>[^\W\d]+) ?)\d+")
_FURTHER_NUMBERS = re.compile(r"(?:, \d+)*,? (?:and|und|&) \d+(?![.,:/]?\w|%)")
_CLAUSE_END = re.compile(r"[,;!?\n]|\.(?: |$)")
_GREETING = re.compile(r"\bguten morgen\b|^morgen(?=[,!]| zusammen)", re.IGNORECASE)
"""The German "Morgen" also means tomorrow."""


def with_overlooked(probe: Probe, spans: list[Span]) -> list[Span]:
    for span in list(spans):
        if listed := _listed_items(probe, span, spans):
            spans = _with(spans, listed)
    spans = _with(spans, _day(probe, spans))
    return _with(spans, _counts(probe, spans))


def _with(spans: list[Span], found: Sequence[Span]) -> list[Span]:
    """The found spans replace those within them."""
    kept = [span for span in spans if not any(_is_within(span, each) for each in found)]
    return sorted([*kept, *found], key=lambda span: span.start) if found else spans


def _is_within(inner: Span, outer: Span) -> bool:
    return outer.start <= inner.start and inner.end <= outer.end


def _listed_items(probe: Probe, first: Span, spans: Sequence[Span]) -> list[Span]:
    """The 2 and the 3 of "labs 1, 2 and 3" are labs, whatever their tags."""
    source, meaning = probe.source, probe.meaning(first)
    if meaning is None or meaning.sort is not Sort.ITEM:
        return []
    numbered = _NUMBERED.fullmatch(source.typed(first))
    rest = _FURTHER_NUMBERS.match(source.free_text(()), first.end)
    if not (numbered and rest):
        return []
    numbers = re.compile(r"\d+").finditer(source.text, *rest.span())
    items = [Span(first.tag, *number.span()) for number in numbers]
    if any(span.start < rest.end() < span.end for span in spans):
        return []  # "lab 1 and 2 days"
    following = re.match(r" ([^\W\d]+)", source.free_text(spans)[rest.end() :])
    fitting = (titled(source, numbered["name"] + source.typed(item), meaning.letters) for item in items)
    signs = (
        folded(numbered["noun"]) in PLURALS,
        all(len(ids) == 1 for ids in fitting),
        not (following and _may_be_value(probe, folded(following[1]))),
    )
    return items if sum(signs) >= SIGNS_MIN else []


def _may_be_value(probe: Probe, word: str) -> bool:
    """Whether the number before this word can be another value: "lab 1 and 2 attempts", or the points in "12
    for lab 1 and 3 for style"."""
    if any(meaning_of(arg).sort is Sort.MARKS for arg in probe.command.args):
        return True
    is_named = any(arg.name == word and meaning_of(arg).sort is Sort.NUMBER for arg in probe.command.args)
    is_measure = re.fullmatch(POINTS, word) or read_period(f"2 {word}")
    return bool(is_named or is_measure) or word not in frequent_words() | LINKING_WORDS


def _day(probe: Probe, spans: Sequence[Span]) -> list[Span]:
    """A command for one day would take today, although the message names another. It asks if there are
    several, or if the day stands apart from the request: "Ada is absent, she is back on Friday"."""
    source, arg = probe.source, next((arg for arg in probe.command.args if arg.kind is Kind.DAY), None)
    if arg is None or not probe.command.arg(ASK) or any(span.arg in {arg.name, ASK} for span in spans):
        return []
    for span in spans:
        if (
            span.tag == UNUSED
            and source.text[: span.start].endswith(" in ")
            and read_period(source.typed(span))
        ):
            return [replace(span, tag=arg.name)]
    free = _GREETING.sub(lambda found: " " * len(found[0]), source.free_text(spans))
    days = _dates(probe, arg.name, free)
    if not days or (len(days) == 1 and "|" in _clause(free, days[0])):
        return days
    return [replace(days[0], tag=f"{ASK}=yes")]


def _dates(probe: Probe, tag: str, free: str) -> list[Span]:
    words, found = split(free), list[Span]()
    for count in range(DAY_WORDS_MAX, 0, -1):
        for first, last in zip(words, words[count - 1 :], strict=False):
            day, typed = Span(tag, first.start, last.end), free[first.start : last.end]
            is_free = "|" not in typed and all(
                each.end <= day.start or day.end <= each.start for each in found
            )
            is_long = is_free and len(LooseDate.of(typed).day) >= DAY_LETTERS_MIN
            if is_long and any(isinstance(each, LooseDate) for each in probe.values(day)):
                found.append(day)
    return found


def _counts(probe: Probe, spans: Sequence[Span]) -> list[Span]:
    """A number is for the argument whose label is its noun: "with one absence" for "Absences allowed"."""
    said, free = {span.arg for span in spans}, probe.source.free_text(spans)
    found = []
    for arg in probe.command.args:
        if not (arg.is_word and arg.label) or arg.name in said or meaning_of(arg).sort is not Sort.NUMBER:
            continue
        label = {word.text for word in split(str(arg.label))}
        counts = [
            Span(arg.name, count.start, count.end)
            for count, noun in pairwise(split(free))
            if label & {noun.text, f"{noun.text}s"} and in_figures(count.text).isdecimal()
        ]
        if len(label) <= LABEL_WORDS_MAX and len(counts) == 1 and _is_ordered(probe, free, counts[0]):
            found += counts
    return found


def _is_ordered(probe: Probe, free: str, count: Span) -> bool:
    """Whether the words before the number and after its noun are those of the examples. "Ada has 3 absences"
    and "one attempt was lost" are statements."""
    before = [word.text for word in split(_CLAUSE_END.split(free[: count.start])[-1])]
    after = [word.text for word in split(_CLAUSE_END.split(free[count.end :])[0])]
    said = " ".join(word for word in after[1:] if word not in frequent_words())
    if NEGATIONS.intersection(before + after) or not is_order_of(probe.command.name, said):
        return False
    return not before or before[-1] in words_before_arg(probe.command.name, count.tag)


def _clause(text: str, span: Span) -> str:
    """The words around the span."""
    return f"{_CLAUSE_END.split(text[: span.start])[-1]} {_CLAUSE_END.split(text[span.end :])[0]}"
