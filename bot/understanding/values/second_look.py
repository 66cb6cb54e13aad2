"""Compares the tags with what the command needs and the course has, and mends those that cannot be right."""

import re
from dataclasses import replace
from itertools import pairwise

from bot.core.command import Command
from bot.core.date_reader import WEEKDAYS
from bot.core.declarations.inputs import Kind
from bot.core.declarations.meanings import Sort
from bot.core.messages import Role
from bot.understanding.tags import NEW, OLD, UNUSED, Span
from bot.understanding.values.changes import with_changes
from bot.understanding.values.late_rules import with_late_rule
from bot.understanding.values.loose_dates import read_time
from bot.understanding.values.names import series_like
from bot.understanding.values.number_words import start_of_all
from bot.understanding.values.overlooked import with_overlooked
from bot.understanding.values.probes import Probe
from bot.understanding.values.readers import meaning_of
from bot.understanding.values.slot import Source
from documents.language.names_nouns import PLURALS
from documents.language.words import LINKING_WORDS, NEGATIONS, folded, split, words_of

WORDS_MAX = 60
"""A longer message gets no second look."""
INSTRUCTIONS = "instructions"
_LISTING = words_of("and also plus then another und auch sowie dann")


def reconsidered(source: Source, command: Command, spans: list[Span]) -> list[Span]:
    probe = Probe(source, command)
    # The command's own name sets no switch: "publish it" is not about the FAQ.
    spans = [span for span in spans if span.fixed != "yes" or folded(source.typed(span)) != command.name]
    spans = [_as_whole_kind(probe, span) for span in with_changes(probe, spans)]
    spans = with_late_rule(source, command, _with_day_and_time_apart(source, spans))
    if source.words or len(split(source.text)) > WORDS_MAX:
        return spans
    spans = _with_whole_lists(source, spans)
    spans = _with_task(probe, _without_existing_titles(probe, _with_removals(probe, spans)))
    spans = _with_reworded(probe, spans)
    spans = with_overlooked(probe, spans)
    return [_as_switch(probe, _as_series(probe, span)) for span in spans]


def _as_whole_kind(probe: Probe, span: Span) -> Span:
    """For staff, "the labs" are all labs, and not the one that was shown last."""
    arg, source = probe.command.arg(span.tag), probe.source
    if not (arg and arg.required) or probe.command.aside or source.chat.role is Role.STUDENT:
        return span
    is_plural = probe.sort(span) is Sort.ITEM and folded(source.typed(span)) in PLURALS
    has_numbers = re.match(r"\W*\w?\d", source.text[span.end :])  # "labs 1 and 2"
    is_whole = is_plural and not has_numbers and len(probe.values(span)) > 1
    return replace(span, tag=f"{span.tag}=all") if is_whole else span


def _as_switch(probe: Probe, span: Span) -> Span:
    """A title that is only the end of a switch's label, as "on paper" is, means that switch."""
    typed = folded(probe.source.typed(span))
    switches = (arg for arg in probe.command.args if arg.kind is Kind.SWITCH and arg.label)
    meant = [arg.name for arg in switches if " " in typed and folded(str(arg.label)).endswith(f" {typed}")]
    return replace(span, tag=f"{meant[0]}=yes") if span.tag == "title" and meant else span


def _without_existing_titles(probe: Probe, spans: list[Span]) -> list[Span]:
    """The second title in "add Lab 2, with the rules of Lab 1" is no further assignment to create."""
    if probe.command.arg("assignment") or not probe.command.arg("due"):
        return spans
    existing = {folded(each.title) for each in probe.source.course.assignments}
    titles = [span for span in spans if span.tag == "title"]
    old = [span for span in titles if folded(probe.source.typed(span)) in existing]
    return [replace(span, tag=UNUSED) if span in old else span for span in spans] if old != titles else spans


def _with_task(probe: Probe, spans: list[Span]) -> list[Span]:
    """A further assignment is listed with the first, is named like it, or has values of its own. Any other
    title is a part of the task: "add Lab 2, 10 points, write a parser"."""
    titles, text = [span for span in spans if span.tag == "title"], probe.source.text
    tags = [span.tag for span in spans if span not in titles]
    if len(titles) != 2 or not probe.command.arg(INSTRUCTIONS) or len(set(tags)) < len(tags):
        return spans
    first, second = ({word.text for word in split(probe.source.typed(span))} for span in titles)
    before = max(span.end for span in spans if span.start < titles[1].start)
    lead = re.split(r"[,;:.\n]", text[before : titles[1].start])[-1].lstrip()
    words = {word.text for word in split(lead)}
    if first & second or words & _LISTING or not words - LINKING_WORDS:
        return spans
    task = Span(UNUSED if INSTRUCTIONS in tags else INSTRUCTIONS, titles[1].start - len(lead), titles[1].end)
    return [task if span == titles[1] else span for span in spans]


def _with_day_and_time_apart(source: Source, spans: list[Span]) -> list[Span]:
    """In "I meant Thursday at 2pm", each replaces its like in the text."""
    if any(span.tag == OLD for span in spans):
        return spans
    found: list[Span] = []
    for span in spans:
        parts = re.fullmatch(r"(\w+),? (?:at |um )?(.+)", source.text[span.start : span.end])
        if span.tag == NEW and parts and parts[1].lower() in WEEKDAYS and read_time(parts[2]):
            found += (
                replace(span, start=span.start + parts.start(n), end=span.start + parts.end(n))
                for n in (1, 2)
            )
        else:
            found.append(span)
    return found


def _with_reworded(probe: Probe, spans: list[Span]) -> list[Span]:
    """Of two texts for a comment, the first says which comment gets the second."""
    if probe.command.arg("comment") and [span.tag for span in spans] == ["text", "text"]:
        return [replace(spans[0], tag="comment"), spans[1]]
    return spans


def _with_whole_lists(source: Source, spans: list[Span]) -> list[Span]:
    """What follows "and" is a further value, and no replaced one, which would vanish."""
    found = spans[:1]
    for before, span in pairwise(spans):
        is_listed = source.text[before.end : span.start].strip(" ,") in {"and", "und", "&"}
        found.append(
            replace(span, tag=before.tag) if span.tag == OLD and is_listed and not before.fixed else span
        )
    return found


def _with_removals(probe: Probe, spans: list[Span]) -> list[Span]:
    """Nothing can be added to a whole list, so the choices after "everything except" leave it."""
    for at, (whole, first) in enumerate(pairwise(spans), 1):
        arg = probe.command.arg(whole.slot)
        is_whole_list = arg and whole.fixed == "all" and meaning_of(arg).sort is Sort.LIST
        if is_whole_list and _has_negation(probe.source.text[whole.end : first.start]):
            added, removed = f"{whole.slot}=", f"{whole.slot}.remove="
            return spans[:at] + [replace(span, tag=span.tag.replace(added, removed)) for span in spans[at:]]
    return spans


def _has_negation(text: str) -> bool:
    return any(word.text in NEGATIONS for word in split(text))


def _as_series(probe: Probe, span: Span) -> Span:
    """A name that fits several assignments needs no question after "all"."""
    arg, start = probe.command.arg(span.tag), start_of_all(probe.source.text, span.start)
    if start is None or not (arg and arg.required) or probe.sort(span) is not Sort.ITEM:
        return span
    whole = replace(span, tag=f"{span.tag}=all", start=start)
    titles = {each.id: each.title for each in probe.source.course.assignments}
    series = series_like(probe.source.typed(whole), titles)
    return whole if series and probe.values(span) == set(series) else span
