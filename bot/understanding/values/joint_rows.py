"""One question about several assignments: "late with Lab A and below 50% on Lab B"."""

import re
from collections.abc import Sequence
from itertools import pairwise

from bot.arguments.further_rows import ALSO, FURTHER_ROWS_MAX, rows_word
from bot.core.i18n import _
from bot.understanding.tags import Span
from bot.understanding.values.people import ABOUT_WORK
from bot.understanding.values.probes import Probe
from bot.understanding.values.slot import Job, Row
from documents.language.words import NEGATIONS, split

_AND = re.compile(r"\b(?:and|und|but|aber|yet|nor|noch|sowie|as well as|als auch|also|auch)\b|[,;&+]", re.I)
_OR = re.compile(r"\b(?:or|oder|vs|versus)\b|/", re.I)


def _assignments(job: Job) -> list[Span]:
    """Empty unless a selection of students names several."""
    if not (job.command.arg(ALSO.name) and job.command.arg("assignment")):
        return []
    probe, found = Probe(job.source, job.command), dict[object, Span]()
    for span in (span for span in job.spans if span.tag == "assignment"):
        ids, typed = probe.values(span), job.source.typed(span)
        if len(ids) == 1 or typed[-1:].isdecimal():
            found.setdefault(frozenset(ids) or typed, span)
    return list(found.values()) if len(found) > 1 else []


def clauses_by_assignment(job: Job, spans: Sequence[Span]) -> list[list[Span]]:
    """Each assignment with its own conditions, or else those of its neighbour. Empty for other requests."""
    if not (named := _assignments(job)):
        return []
    free, conditions = job.source.free_text(spans), [span for span in spans if span.arg in ABOUT_WORK]
    borders = [0]
    for first, second in pairwise(named):
        links = [
            link.start() for each in (_AND, _OR) for link in each.finditer(free, first.end, second.start)
        ]
        has_conditions = any(first.end <= span.start < second.start for span in conditions)
        is_negated = any(word.text in NEGATIONS for word in split(free[first.end : second.start]))
        if not has_conditions and (is_negated or not links):
            _refuse(job)
        borders.append(max(links, default=first.end))
    own = [
        [span for span in conditions if start <= span.start < end]
        for start, end in pairwise([*borders, len(free)])
    ]
    common = [span for span in spans if span.tag != "assignment" and span not in conditions]
    return [[span, *next(filter(None, (*own[at::-1], *own)), ()), *common] for at, span in enumerate(named)]


def _refuse(job: Job) -> None:
    job.refusal = _(
        "I cannot compare assignments, or combine them in this way. Give each its own condition, as in "
        "“who got over 15 on Lab 1 and under 10 on Lab 2?”. /gradebook has all scores."
    )


def joint(job: Job, rows: list[Row]) -> list[Row]:
    """One row if all must hold together. Alternatives, and assignments without a condition, stay apart."""
    if not job.command.arg(ALSO.name) or len(rows) < 2:
        return rows
    named = _assignments(job)
    is_selection = bool(named) and all(ABOUT_WORK & row.keys() for row in rows)
    if not (is_selection or all("score" in row and "goal" not in row for row in rows)):
        return rows
    key, own = ("assignment", ABOUT_WORK) if is_selection else ("on", frozenset({"score"}))
    places = named or job.spans
    if _OR.search(job.source.free_text(job.spans), places[0].end, places[-1].start):
        return rows
    known = {each.id for each in job.source.course.assignments}.intersection(row.get(key) for row in rows)
    if len(known) != len(rows) or len(rows) > FURTHER_ROWS_MAX:
        if is_selection:
            job.refusal = _("I am not sure which assignment you mean.")
        return rows
    further = ({name: word for name, word in row.items() if name in {key, *own}} for row in rows[1:])
    return [rows[0] | {ALSO.name: rows_word(further)}]
