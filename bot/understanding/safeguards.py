"""Steps in where a wrong tag would cost points or a part of the work, or widen an audience."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace

from bot.core.command import Command
from bot.core.declarations.meanings import Sort
from bot.core.declarations.understanding import Reading
from bot.core.parsing.grader_words import DEDUCTION
from bot.core.turn.dialog_steps import text_arg
from bot.understanding.guess import REGRADE
from bot.understanding.tags import EXCEPT, NEW, OLD, ORDER, UNUSED, Span
from bot.understanding.unused import WORDS_MAX, WordCheck
from bot.understanding.values import Filled, Source
from bot.understanding.values.probes import NAMES, Probe
from bot.understanding.wording import is_known, is_order_of, resembles_example
from documents.language.words import folded, split

_EXCEPTION = re.compile(r"\b(?:(?:exception for|ausnahme für) \w+|von \w+ nicht\b)", re.IGNORECASE)


def safe_spans(command: Command, text: str, place: range, spans: Sequence[Span]) -> Sequence[Span]:
    """Work and a student's reason go on to the end of the request."""
    work = text_arg(command) if command.collects else None
    if command.name == REGRADE:
        work = command.arg("reason")
    if work and spans and spans[-1].tag == work.name:
        return [*spans[:-1], replace(spans[-1], end=place.stop)]
    return _without_deductions(text, spans) if command.grades else spans


def with_whole_reason(reading: Reading, source: Source, filled: Filled) -> Reading:
    """If a student says more around the reason for a regrade than the mere order, the grader reads it all."""
    values = (span for span in filled.spans if span.arg in reading.words)
    if "reason" not in reading.words or reading.more_rows or is_order_of(REGRADE, source.free_text(values)):
        return reading
    request = source.text[source.place.start : source.place.stop] if source.place else source.text
    return replace(reading, words={**reading.words, "reason": request.strip()}, unused=())


def swallowed_words(probe: Probe, filled: Filled) -> Iterator[range]:
    """The unusual words within a span that no value has. Names match loosely, so "hw2 quokka" fits hw2.
    Orders, numbers and single words are read loosely too, but any known word can be part of their wording,
    as in "3 tries"."""
    used = folded(" ".join([*(word for row in filled.rows for word in row.values()), *filled.matched]))
    for span in filled.spans:
        words = split(probe.source.text[span.start : span.end])[:WORDS_MAX]
        is_name = probe.sort(span) in {*NAMES, Sort.NEW_NAME, Sort.OFFERED}
        has_wording = span.tag == ORDER or probe.sort(span) in {Sort.NUMBER, Sort.WORD}
        has_given_value = len(words) == 1 and (span.arg in filled.rows[0] or probe.values(span))
        is_topic = span.part == "topic"
        if not is_topic and (not (is_name or has_wording) or has_given_value or span.tag == EXCEPT):
            continue
        if has_wording and not is_topic:
            words = [word for word in words if word.text.isalpha() and not is_known(word.text)]
        for word, matches in zip(words, probe.source.course.words.matches(words), strict=True):
            is_plain = word.text.isalnum() and not probe.source.text[span.start + word.start].isupper()
            if is_plain and not (matches or word.text in used or resembles_example(word.text)):
                yield range(span.start + word.start, span.start + word.end)


def exceptions_to_release(command: Command, text: str, spans: Sequence[Span]) -> list[range]:
    """Students read a release at once, so these count whatever their tags are, also in a later sentence."""
    if command.name != "release" or not spans:
        return []
    return [range(*found.span()) for found in _EXCEPTION.finditer(text, spans[0].end)]


def with_short_orders(check: WordCheck, spans: Sequence[Span]) -> Sequence[Span]:
    """The words of an order reach nobody, so it must not take a part of the text with it."""
    found, text_start = [], len(check.text)
    for span in spans:
        if span.tag == ORDER and span.start >= text_start and span.end < len(check.text.rstrip(" .?!")):
            continue
        end = check.end_of_order(span) if span.tag == ORDER else span.end
        if end == span.end:
            found.append(span)
        elif span.start < end and span.end < len(check.text.rstrip(" .?!")):
            found.append(replace(span, end=end))
            text_start = end
    return found


def _without_deductions(text: str, spans: Sequence[Span]) -> Sequence[Span]:
    """As in a typed command, "lost 3 points" is no grade of 3."""
    for found in DEDUCTION.finditer(text):
        inside = [span for span in spans if found.start() <= span.start < found.end()]
        if any(span.tag in {"points", "points.number"} for span in inside):
            lost = Span(UNUSED, found.start(), max(found.end(), inside[-1].end))
            spans = [*(span for span in spans if span not in inside), lost]
    return spans


def with_exceptions(check: WordCheck, spans: Sequence[Span]) -> Sequence[Span]:
    """In a new request, people whom nobody replaces are left out: "release it, not Ada's"."""
    if all(span.tag != OLD for span in spans) or any(span.arg == NEW for span in spans):
        return spans
    people = [span for span in spans if check.names_people(range(span.start, span.end))]
    if any(span.tag != OLD for span in people):
        return spans
    return [replace(span, tag=EXCEPT) if span in people else span for span in spans]
