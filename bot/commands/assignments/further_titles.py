"""Checks the titles in a sentence, because the card of a false one would publish an assignment."""

import re
from dataclasses import replace

from documents.language.words import LINKING_WORDS, folded, split, words_of
lazy from bot.understanding.tags import UNUSED, Span
lazy from bot.understanding.values.probes import Probe

INSTRUCTIONS = "instructions"
_LISTING = words_of("and also plus then another und auch sowie dann")


def without_false_titles(probe: Probe, spans: list[Span]) -> list[Span]:
    if probe.source.words:
        return spans
    on_paper = [
        span
        for span in spans
        if span.tag == "title" and folded(probe.source.typed(span)).split() == ["on", "paper"]
    ]
    spans = [replace(span, tag="paper=yes") if span in on_paper else span for span in spans]
    return _with_task(probe, _without_existing_titles(probe, spans))


def _without_existing_titles(probe: Probe, spans: list[Span]) -> list[Span]:
    """The second title in "add Lab 2, with the rules of Lab 1" is no further assignment to create."""
    existing = {folded(each.title) for each in probe.source.course.assignments}
    titles = [span for span in spans if span.tag == "title"]
    old = [span for span in titles if folded(probe.source.typed(span)) in existing]
    return [replace(span, tag=UNUSED) if span in old else span for span in spans] if old != titles else spans


def _with_task(probe: Probe, spans: list[Span]) -> list[Span]:
    """A further assignment is listed with the first, is named like it, or has values of its own. Any other
    title is a part of the task: "add Lab 2, 10 points, write a parser"."""
    titles, text = [span for span in spans if span.tag == "title"], probe.source.text
    tags = [span.tag for span in spans if span not in titles]
    if len(titles) != 2 or len(set(tags)) < len(tags):
        return spans
    first, second = ({word.text for word in split(probe.source.typed(span))} for span in titles)
    before = max(span.end for span in spans if span.start < titles[1].start)
    lead = re.split(r"[,;:.\n]", text[before : titles[1].start])[-1].lstrip()
    words = {word.text for word in split(lead)}
    if first & second or words & _LISTING or not words - LINKING_WORDS:
        return spans
    task = Span(UNUSED if INSTRUCTIONS in tags else INSTRUCTIONS, titles[1].start - len(lead), titles[1].end)
    return [task if span == titles[1] else span for span in spans]
