"""Sets aside the spans that only stand beside the real value, so that they are shown and not asked about."""

import re
from collections.abc import Sequence
from dataclasses import replace

from bot.core.declarations.meanings import Sort
from bot.understanding.tags import Span
from bot.understanding.values.loose_dates import LooseDate
from bot.understanding.values.number_words import start_of_all
from bot.understanding.values.probes import NAMES, Probe
from bot.understanding.values.slot import Job
from documents.language.words import NEGATIONS, split

LIKELIER_BY = 0.25
"""Of two dates or numbers for one argument, one counts alone if its tag is so much likelier."""
_UNTIL = ("until ", "till ", "bis ")


def without_strays(job: Job, clause: Sequence[Span]) -> list[Span]:
    """The name of a person or a section always stays."""
    probe, kept = Probe(job.source, job.command), []
    for span in clause:
        others = [each for each in clause if each.tag == span.slot and each != span]
        if span.fixed == "that" and (name := _antecedent(probe, span, others)):
            recent = job.source.recent
            if probe.sort(name) is Sort.ITEM or probe.values(name).issuperset(recent.people):
                job.taken.add(span)
        elif any(_is_part_of(probe, span, other) for other in clause):
            job.taken.add(span)
        elif not any(_gives_way(probe, span, other) for other in others):
            kept.append(span)
    return kept


def _antecedent(probe: Probe, pronoun: Span, others: Sequence[Span]) -> Span | None:
    """In "Ada is ill, give her a week", "her" is nobody from the last reply. In "Ada and them", they are."""
    before = [span for span in others if span.end <= pronoun.start and probe.sort(span) in NAMES]
    if not (before and probe.values(before[-1])):
        return None
    between = probe.source.text[before[-1].end : pronoun.start]
    return before[-1] if re.search(r"\w.*[,.;:]|[.;:]", between) or len(between.split()) > 3 else None


def _is_part_of(probe: Probe, word: Span, other: Span) -> bool:
    """ "Them all" and "all problem sets" are one value each, and not two."""
    if not word.fixed or word.slot != other.slot or probe.sort(replace(word, tag=word.slot)) is not Sort.ITEM:
        return False
    if word.fixed == "all":
        return other.fixed != "that" and start_of_all(probe.source.text, other.start) == word.start
    (_start, end), (start, _end) = sorted([(word.start, word.end), (other.start, other.end)])
    return (word.fixed, other.fixed) == ("that", "all") and probe.source.text[end:start].strip() in {"", "of"}


def _gives_way(probe: Probe, span: Span, other: Span) -> bool:
    sort, typed = probe.sort(span), probe.source.typed(span)
    if sort not in {Sort.ITEM, Sort.DATE, Sort.NUMBER, Sort.MARKS} or len(real := probe.values(other)) != 1:
        return False
    own = probe.values(span)
    if sort is Sort.ITEM:
        arg = probe.command.arg(span.arg)
        return not (typed.isdecimal() or (arg and not span.part and arg.takes(typed))) and (
            not own or own > real
        )
    if sort is Sort.DATE and not (LooseDate.of(typed).day and LooseDate.of(probe.source.typed(other)).day):
        return False  # a day and its time
    if sort is Sort.DATE and (_is_in_reason(probe, span, other) or _is_in_reason(probe, other, span)):
        return own != real and other.start < span.start
    (_start, end), (start, _end) = sorted([(span.start, span.end), (other.start, other.end)])
    if probe.source.text[end:start].strip(" ,") in {"or", "oder"}:
        return False  # the writer has to choose
    return own != real and other.probability >= span.probability + LIKELIER_BY


def _is_in_reason(probe: Probe, later: Span, first: Span) -> bool:
    """Whether the request goes on with a clause of its own: "make it Thursday, he works Wednesdays"."""
    rest, _comma, clause = probe.source.text[first.end : later.start].partition(",")
    is_end = probe.source.text[: first.start].lower().endswith(_UNTIL)
    is_clause = len(clause.split()) > 1 and "," not in clause
    if not (is_clause and probe.values(first) and (probe.source.words or is_end)):
        return False
    own_clause = probe.source.text[: first.start].rpartition(",")[2] + rest  # "not Monday, make it Friday"
    return all(word.text == "no" or word.text not in {*NEGATIONS, "cant"} for word in split(own_clause))
