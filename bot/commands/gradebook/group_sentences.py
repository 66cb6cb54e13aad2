"""Reads the groups of the course total from a sentence, or from the table of a syllabus."""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from decimal import Decimal
from itertools import groupby

from bot.arguments.grade_groups import group_rows
from bot.arguments.titles import items_called
from bot.core.declarations.meanings import Meaning, Reader, Sort
from bot.core.i18n import _
from bot.core.turn import form_rows
from documents.language.name_search import Fit
lazy from bot.understanding.tags import EXCEPT, UNUSED, Span
lazy from bot.understanding.values.items import assignments_in, titled
lazy from bot.understanding.values.number_words import plain_number, read_number, read_percent, written
lazy from bot.understanding.values.probes import Probe
lazy from bot.understanding.values.row_lists import with_whole_rows
lazy from bot.understanding.values.slot import Slot, Source, records
lazy from bot.understanding.values.tables import row_named

Group = dict[str, str]
"""The cells of a row, by the parts of the tags."""
_COLUMNS = ("name", "number", "assignment", "drop", "extra")
_PARTS = (*_COLUMNS, "count", "each", "best", "points")
_REST = "rest"
_AND = re.compile(r" (?:and|und|&|\+) (?:(?:the|der|die|das) )?", re.IGNORECASE)
_COUNT_BEFORE = re.compile(r"\b(?:the|your|their) ([2-9]|two|three|four) $", re.IGNORECASE)
_SENTENCE = re.compile(r"(?:(?<=[.;!] )|(?<=\n))[^\W\d](?:[^.;!\n]|\.(?=\S))+")
_CLAUSE_END = re.compile(r"[,;.\n]|\b(?:and|und|plus)\b")


async def with_listed_groups(probe: Probe, spans: list[Span]) -> list[Span]:
    """A name alone is no rule. In "drop the lowest quiz", it is that of the group, which has none."""
    groups, rules = ([span.part for span in spans if span.arg == arg] for arg in ("groups", "rules"))
    if groups and rules == ["name"] and "name" not in groups:
        spans = [replace(span, tag="groups.name") if span.arg == "rules" else span for span in spans]
    spans = [_with_count(probe.source.text, span) for span in with_whole_rows(probe.source, spans)]
    return [*spans, *_unread_sentences(probe.source, spans)]


def _unread_sentences(source: Source, spans: Sequence[Span]) -> list[Span]:
    """What a syllabus says after its weights is a further rule, even if it has no name or number."""
    place = source.place or range(len(source.text))
    found = _SENTENCE.finditer(source.text, spans[0].end, place.stop) if spans else ()
    return [
        Span(UNUSED, *each.span())
        for each in found
        if each[0].count(" ") > 1
        and all(span.end <= each.start() or each.end() <= span.start for span in spans)
    ]


def _with_count(text: str, span: Span) -> Span:
    """The tagger can overlook the number in "the two lowest"."""
    count = _COUNT_BEFORE.search(text, 0, span.start) if span.tag == "groups.drop=1" else None
    return Span("groups.drop", *count.span(1)) if count else span


def groups_in(source: Source, word: str) -> dict[str, Group]:
    rows = form_rows.cells_in(group_rows(source.course.assignments), word)
    return {cells[0]: dict(zip(_COLUMNS, cells, strict=True)) for cells in rows}


def groups_word(source: Source, groups: Mapping[str, Group]) -> str:
    cells = [[group[part] for part in _COLUMNS] for group in groups.values()]
    return form_rows.word_for(group_rows(source.course.assignments), cells)


def add_groups(source: Source, groups: dict[str, Group], names: Iterable[str]) -> None:
    """A new group gets the free assignments that only its name fits, or whose titles have that name. The
    command asks about the others."""
    fitting = {name: _work_called(source, name) for name in names if name not in groups}
    placed = " ".join(group["assignment"] for group in groups.values()).split()
    groups |= {name: dict.fromkeys(_COLUMNS, "") | {"name": name} for name in fitting}
    for work in (each for each in source.course.assignments if each.id not in placed):
        found = [name for name, ids in fitting.items() if work.id in ids]
        found = [name for name in found if items_called(name, [work], Fit.ALL_WORDS)] or found
        if len(found) == 1:
            _move(groups, [work.id], found[0])


async def read_groups(slot: Slot) -> list[str]:
    """What is not named stays, unless the named weights are the whole 100."""
    source = slot.job.source
    if slot.take("summed"):
        every = " ".join(each.id for each in source.course.assignments)
        return [form_rows.word_for(group_rows(), [(_("All work"), "100", every, "", "")])]
    groups = groups_in(source, await slot.current())
    for span in slot.job.tagged(EXCEPT):
        ids = titled(source, slot.typed(span))
        if groups.pop(row_named(slot.typed(span), groups), None):
            slot.job.taken.add(span)
        elif len(ids) == 1:
            _move(groups, ids, "")
            slot.job.taken.add(span)
    said, moved = await _said(slot, groups)
    _scale_points(said)
    if _is_whole_total(said):
        groups = {
            name: each
            for name, each in groups.items()
            if name in said or each["extra"] or each["number"] == "0"
        }
    add_groups(source, groups, said)
    for name, cells in said.items():
        groups[name] |= cells
        _move(groups, moved.get(name, ()), name)
    for group in groups.values():
        if group["number"] == _REST:
            group["number"] = written(max(Decimal(), 100 - sum(_weights(groups), Decimal())))
    return [groups_word(source, groups)] if said or slot.job.tagged(EXCEPT) else [slot.earlier]


async def _said(slot: Slot, groups: Mapping[str, Group]) -> tuple[dict[str, Group], dict[str, list[str]]]:
    """Returns the new cells and the assignments to move, both by the name of the group."""
    said: dict[str, Group] = {}
    moved: dict[str, list[str]] = {}
    for record in _records(slot.job.source.text, slot.take(*_PARTS)):
        fits = {span: await assignments_in(slot, span) for span in record.pop("assignment", ())}
        words = {part: slot.word(span) for part, (span,) in record.items()}
        cells = _cells(words)
        name = _name(words.get("name", ""), groups)
        if name not in groups and cells.keys() == {"drop"}:
            name = _group_with(slot.job.source, name, {**groups, **said})
        if not (name or "number" in cells):
            slot.give_up([*fits, *(span for (span,) in record.values())])
            continue
        if "best" in words and "drop" not in cells:
            slot.give_up(record["best"])
        said[name] = said.get(name, {}) | cells
        for span, ids in fits.items():
            is_clear = len(ids) == 1 or (ids and slot.typed(span).endswith("s"))
            moved.setdefault(name, []).extend(ids if is_clear else slot.give_up([span]))
    return said, moved


def _group_with(source: Source, typed: str, groups: Mapping[str, Group]) -> str:
    """In "drop the lowest homework", the group may be called "Assignments"."""
    ids = {*_work_called(source, typed)}
    having = [name for name, group in groups.items() if ids & {*group.get("assignment", "").split()}]
    name = row_named(typed, groups)
    return having[0] if name not in groups and len(having) == 1 else name


def _records(text: str, spans: Sequence[Span]) -> list[dict[str, list[Span]]]:
    """A clause with a name of its own is about another group: "exams 60%, drop the lowest homework"."""
    ends = [found.start() for found in _CLAUSE_END.finditer(text)]
    ends = [at for at in ends if not any(span.start <= at < span.end for span in spans)]
    runs: list[list[Span]] = [[]]
    for _count, of_clause in groupby(spans, lambda span: sum(at < span.start for at in ends)):
        clause = list(of_clause)
        if all(any(span.part == "name" for span in each) for each in (clause, runs[-1])):
            runs.append([])
        runs[-1] += clause
    return [record for run in runs for record in records(run, lists=("assignment",))]


def _name(typed: str, groups: Mapping[str, Group]) -> str:
    """A group that still lacks its weight also answers to a longer name, or to none."""
    name = row_named(typed, groups) if typed else ""
    waiting = (each for each, group in groups.items() if not group["number"])
    meant = (each for each in waiting if not typed or row_named(each, [typed]) == typed)
    return name if name and name in groups else next(meant, name)


def _cells(words: Mapping[str, str]) -> Group:
    """Reads also "3 exams at 15% each", and "the best 8 of 10"."""
    cells = {
        part: plain_number(words[part]) for part in ("number", "drop", "extra", "points") if part in words
    }
    count, best = (read_number(words.get(part, "")) for part in ("count", "best"))
    if count and best and best < count:
        cells["drop"] = written(count - best)
    if "each" in words and "number" not in cells:
        each = read_percent(words["each"]) or read_number(words["each"])
        counted = best or (count and count - (read_number(cells.get("drop", "")) or 0))
        cells["number"] = written(each * counted) if each and counted else ""
    if "points" in cells:
        cells["number"] = ""
    return cells


def _scale_points(said: Mapping[str, Group]) -> None:
    """Points become weights if every group has some."""
    points = [read_number(cells.pop("points", "")) or Decimal() for cells in said.values()]
    if len(points) > 1 and all(points):
        shares = [round(100 * each / sum(points), 2) for each in points[:-1]]
        for cells, share in zip(said.values(), [*map(written, shares), _REST], strict=True):
            cells["number"] = share


def _weights(groups: Mapping[str, Group]) -> list[Decimal]:
    numbers = (each["number"] for each in groups.values() if "number" in each and not each.get("extra"))
    return [read_number(each) or Decimal() for each in numbers]


def _is_whole_total(said: Mapping[str, Group]) -> bool:
    has_rest = any(cells.get("number") == _REST for cells in said.values())
    return len(weights := _weights(said)) > 1 and (has_rest or sum(weights) == 100)


def _move(groups: Mapping[str, Group], ids: Sequence[str], name: str) -> None:
    for group in groups.values():
        staying = [each for each in group["assignment"].split() if each not in ids]
        group["assignment"] = " ".join([*staying, *(ids if name and group["name"] == name else ())])


def _work_called(source: Source, name: str) -> list[str]:
    """The assignments that fit the name of a group, or a part of "Homework 1 and the quiz"."""
    parts = [name] if items_called(name, source.course.assignments, Fit.ALL_WORDS) else _AND.split(name)
    noun = parts[0].rstrip("0123456789")  # "Lab 1 and 2"
    found = (titled(source, noun + part if part.isdecimal() else part) for part in parts if part)
    return list(dict.fromkeys(each for ids in found for each in ids))


GROUPS = Meaning(Sort.GROUPS, reader=Reader(read_groups, " ".join((*_PARTS, "summed")), subtracts=True))
