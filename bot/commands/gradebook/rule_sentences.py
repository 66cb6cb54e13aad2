"""Reads a rule of the course total from a sentence, as a row of the form. What is not said stays empty."""

import re
from collections.abc import Collection, Sequence
from dataclasses import replace

from bot.arguments.rule_rows import RuleRow, group_item, named_groups, rule_rows
from bot.arguments.total_rules import Names
from bot.client import Replaced
from bot.commands.gradebook.group_sentences import add_groups, groups_in, groups_word
from bot.core.declarations.meanings import Meaning, Reader, Sort
from bot.core.turn import form_rows
lazy from bot.understanding.tags import Span
lazy from bot.understanding.values.items import assignments_in
lazy from bot.understanding.values.number_words import POINTS, in_figures, plain_number, read_percent
lazy from bot.understanding.values.numbers import as_grade
lazy from bot.understanding.values.slot import Job, Slot
lazy from bot.understanding.values.tables import row_named

_REPLACED = {each.value.replace("_", "-"): each.value for each in Replaced}
_OPTIONS = {"below": "below", "max": "cap", "share": "share", "each": "each"}
"""The cells for these parts of the tags."""
_AMOUNTS = ("added", "full", "least", "dropped", "missed", "floor", "passed")
"""A row shows the one that its kind has."""
_PASSING = re.compile(r"\b(?:pass(?:ed|ing)?|bestehen|bestanden)\b", re.IGNORECASE)


async def read_rules(slot: Slot) -> list[str]:
    """Adds a rule, or changes or removes the one of the same kind for the same work and exam."""
    slot, rules = _with_possible_parts(slot), _rules_in(await slot.current())
    groups = groups_in(slot.job.source, slot.row.get("groups", "")) or slot.course.groups
    work, source, exam = [await _work(slot, part, groups) for part in ("name", "source", "exam")]
    removes, said = slot.one("remove"), _kind(slot)
    if slot.earlier and rules and rules[-1].kind == "replace" and not (rules[-1].source or source):
        work, source = "", work  # it answers which work replaces
    kind = said.get("kind", "") or (_implied_kind(slot) if work and not removes else "")
    same = [
        rule
        for rule in rules
        if kind in {"", rule.kind}
        and (not work or {*work.split()} == {*(rule.work or rule.groups or rule.bonus).split()})
        and (rule.exam == exam or not (exam if removes else kind and work))
    ]
    if removes:
        kept = [rule for rule in rules if rule not in same]
        return [_word(kept) or slot.arg.none_word] if len(same) == 1 else slot.give_up()
    if not (kind and work):
        same = same[-1:] if (slot.earlier or len(same) == 1) and not (kind and source) else []
        if not (same or kind):
            return slot.give_up()
    rule = same[0] if same and not (kind and work) else RuleRow(kind, work, work, work)
    rule = _with_values(slot, rule._replace(source=source or rule.source, exam=exam or rule.exam, **said))
    if rule.replaces == Replaced.LOWER.value and await _is_resit(slot, rule.source):
        rule = rule._replace(replaces=Replaced.LOWER_OR_EXCUSED.value)
    return [_word([*(each for each in rules if each not in same), rule])]


async def add_named_groups(job: Job, row: dict[str, str]) -> None:
    """A rule can name groups that the course does not have yet. They get rows that ask for their weights."""
    if not any(span.tag in {"rules.name", "rules.source", "rules.exam"} for span in job.spans):
        return
    present = await job.present(row)
    groups = groups_in(job.source, row.get("groups") or (present.words["groups"] if present else ""))
    named = [name for rule in _rules_in(row.get("rules", "")) for name in named_groups(rule)]
    if not groups.keys() >= set(named):
        add_groups(job.source, groups, named)
        row["groups"] = groups_word(job.source, groups)


def _rules_in(word: str) -> list[RuleRow]:
    return [RuleRow(*cells) for cells in form_rows.cells_in(rule_rows(Names()), word)]


def _word(rules: Sequence[RuleRow]) -> str:
    return form_rows.word_for(rule_rows(Names()), rules)


async def _work(slot: Slot, part: str, groups: Collection[str]) -> str:
    found = []
    for span in slot.take(part):
        name, ids = row_named(slot.typed(span), groups), await assignments_in(slot, span)
        is_group = name in groups and (len(ids) != 1 or name.casefold() == slot.typed(span).casefold())
        if ids and not is_group and (groups or len(ids) == 1):
            found += ids
        elif span.fixed:
            slot.give_up([span])
        else:
            found.append(group_item(name))
    return " ".join(dict.fromkeys(found))


def _kind(slot: Slot) -> dict[str, str]:
    """The cells that the words for the kind of the rule fill."""
    kind = slot.one("kind")
    if kind in _REPLACED:
        return {"kind": "replace", "replaces": _REPLACED[kind]}
    return {"kind": "missed", "missed": "0"} if kind == "taken" else {"kind": kind} if kind else {}


def _implied_kind(slot: Slot) -> str:
    """Only an admission has an exam, only a replacement has a source or its options, and only a minimum is
    about passing."""
    if slot.has("exam"):
        is_count = any(in_figures(each).isdecimal() for each in slot.words("number"))
        return "passed" if is_count else "minimum"
    if slot.has("source", "below", "max", "share"):
        return "replace"
    return "minimum" if _PASSING.search(slot.job.source.free_text(slot.spans)) else ""


def _with_values(slot: Slot, rule: RuleRow) -> RuleRow:
    said = [each for each in slot.words("number") if not re.fullmatch(POINTS, each)]
    cells = {cell: plain_number(word) for part, cell in _OPTIONS.items() if (word := slot.one(part))}
    if numbers := [*map(plain_number, said)]:
        is_share = read_percent(said[-1]) is not None
        if rule.kind == "passed" and is_share:
            cells["each"] = numbers.pop()
        cells |= dict.fromkeys(_AMOUNTS, " ".join(numbers)) | {"ranks": " ".join(numbers)}
        cells["weights"] = " ".join(map("=".join, zip(rule.groups.split(), numbers, strict=False)))
        keeps_unit = in_figures(said[-1]).isdecimal() and (rule.added or rule.full or rule.floor)
        cells["unit"] = "%" if is_share else rule.unit if keeps_unit else "points"
    if limit := as_grade(slot.one("otherwise")):
        cells["limit"] = "" if limit == "F" else limit  # failing is the default, also without letters
    return rule._replace(**cells)


async def _is_resit(slot: Slot, source: str) -> bool:
    """Work without a group counts only through its rule, so it must count for an excused student too."""
    weights = await slot.chat.lms.grade_weights()
    return not source or (weights is not None and source in weights.ungrouped)


def _with_possible_parts(slot: Slot) -> Slot:
    """Moves words to the part that they can be. "Half" is no work, and only a replacement has a source."""
    spans: list[Span] = []
    kinds = {span.fixed for span in slot.spans if span.part == "kind"}
    has_no_source = kinds and kinds.isdisjoint(_REPLACED)
    shares = [span for span in slot.spans if read_percent(slot.typed(span)) is not None]
    for span in slot.spans:
        part = span.part
        if span.fixed == "passed" and "minimum" in kinds and shares:
            slot.job.taken.add(span)  # in "at least 45% to pass", the course is passed
            continue
        if part in {"name", "exam"} and span in shares:
            part = "number"
        elif part == "source" and has_no_source and not slot.has("name"):
            part = "name"
        elif part == "name" and has_no_source and _follows_work(slot, span, spans):
            part = "exam"
        if part != span.part:
            slot.job.taken.add(span)
        spans.append(span if part == span.part else replace(span, tag=f"{span.arg}.{part}"))
    return replace(slot, spans=spans)


def _follows_work(slot: Slot, span: Span, before: Sequence[Span]) -> bool:
    """The exam in "half of the quiz points for the final"."""
    is_after_for = re.search(r"\b(?:for|für) (?:\w{3} )?$", slot.job.source.text[: span.start])
    return bool(is_after_for) and [each.part for each in before[-1:]] == ["name"] and not slot.has("exam")


RULES = Meaning(
    Sort.RULES,
    reader=Reader(read_rules, "kind name number source otherwise remove below max share each exam"),
)
