"""Finds an exception that the tagger has taken for a further name, as in "everybody but Ken"."""

import re
from dataclasses import replace

from bot.understanding.tags import EXCEPT, OLD, Span
from bot.understanding.values.probes import NAMES, Probe
from documents.language.words import NEGATIONS, split

_MARK = re.compile(
    r"\b(?:except(?: for)?|excluding|apart from|other than|(?:but|aber) (?:not|nicht)|au(?:ß|ss)er"
    r"|but (?:don['’]?t|do not) (?!forget)\w+|(?P<but>but)) (?:the )?",
    re.IGNORECASE,
)
_LINK = re.compile(r"\W*(?:and|or|und|oder)?\W*", re.IGNORECASE)


def with_marked_exceptions(probe: Probe, spans: list[Span]) -> list[Span]:
    """A command with several lists of people can have the exception in one of them: the absent."""
    source = probe.source
    if sum(bool(arg.people) for arg in probe.command.args) > 1:
        return spans
    place = source.place or range(len(source.text))
    for mark in _MARK.finditer(source.text, place.start, place.stop):
        before = [span for span in spans if span.end <= mark.start()]
        later = sorted(set(spans).difference(before), key=lambda span: span.start)
        after = [span for span in later if span.end > mark.end()]
        if any(span.start < mark.start() for span in later):
            continue  # the words are a part of a text
        follows_all = any(
            span.fixed == "all" and _LINK.fullmatch(source.text[span.end : mark.start()]) for span in before
        )
        names = _names_at(probe, mark.end(), after)
        if follows_all and not after:
            names = [Span(EXCEPT, mark.end(), place.stop)]
        if mark["but"] and not (follows_all or _ends_request(probe, mark, names, spans)):
            continue
        if names:
            kept = (span for span in (*before, *after) if span not in names)
            spans = sorted(
                [*kept, *(replace(span, tag=EXCEPT) for span in names)], key=lambda span: span.start
            )
    return spans


def _names_at(probe: Probe, start: int, spans: list[Span]) -> list[Span]:
    names: list[Span] = []
    for span in spans:
        is_listed = _LINK.fullmatch(probe.source.text[names[-1].end if names else start : span.start])
        if not is_listed or probe.sort(span) not in NAMES or (names and span.tag != names[0].tag):
            break
        names.append(span)
    return names


def _ends_request(probe: Probe, mark: re.Match[str], names: list[Span], spans: list[Span]) -> bool:
    """ "But" makes no exception in "Ada gets 10 but Ben 12", and in "not Ada but Ben"."""
    source = probe.source
    is_negated = any(word.text in NEGATIONS for word in split(source.text[: mark.start()]))
    if not names or source.words or is_negated or any(span.tag == OLD for span in spans):
        return False
    return not any(map(str.isalnum, source.text[names[-1].end : mark.endpos]))
