"""Steps in where a wrong tag would cost points or a part of the work, or widen an audience."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from bot.core.command import Command
from bot.core.declarations.meanings import Sort
from bot.core.turn.dialog_steps import text_arg
from bot.understanding.tags import EXCEPT, NEW, OLD, ORDER, Span
from bot.understanding.unused import WORDS_MAX, WordCheck
from bot.understanding.values import Filled
from bot.understanding.values.probes import NAMES, Probe
from bot.understanding.wording import is_known, resembles_example
from documents.language.words import folded, split


def with_whole_work(command: Command, place: range, spans: Sequence[Span]) -> Sequence[Span]:
    """Work goes on to the end of the request."""
    work = text_arg(command) if command.collects else None
    return (
        [*spans[:-1], replace(spans[-1], end=place.stop)]
        if work and spans and spans[-1].tag == work.name
        else spans
    )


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


def with_exceptions(check: WordCheck, spans: Sequence[Span]) -> Sequence[Span]:
    """In a new request, people whom nobody replaces are left out: "release it, not Ada's"."""
    if all(span.tag != OLD for span in spans) or any(span.arg == NEW for span in spans):
        return spans
    people = [span for span in spans if check.names_people(range(span.start, span.end))]
    if any(span.tag != OLD for span in people):
        return spans
    return [replace(span, tag=EXCEPT) if span in people else span for span in spans]
