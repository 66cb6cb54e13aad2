"""The rules of the course total as the rows of a form. A row shows only the columns of its kind."""

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple
from urllib.parse import quote, unquote

from bot import arguments
from bot.arguments.total_rules import (
    COUNT,
    KEEP,
    PASSED_COUNT,
    Names,
    letter_or_percent,
    letter_or_percent_text,
    parse_rules,
    parse_share,
    parse_weights,
    rule_text,
    with_limit,
)
from bot.client import Replaced, RuleKind, RuleWork, TotalRule
from bot.core.bad_values import BadValue
from bot.core.declarations.inputs import ROW_NAME, Cells, Column, Kind, Rows
from bot.core.i18n import N_, LazyText, _
from bot.core.phrases import item_label, plain_points
from protos.limits import TOTAL_RULES_MAX

_KINDS = {
    "replace": N_("A resit, or another score that replaces one"),
    "weighting": N_("Other weights, if they are better"),
    "ranks": N_("Weights by rank"),
    "equal": N_("Assignments weigh the same"),
    "full": N_("Full credit at a share of the points"),
    "drop": N_("Drop a share of the grades"),
    "extra": N_("Extra credit within a group"),
    "bonus": N_("A fixed bonus for everybody"),
    "curve": N_("A curve, which can pass 100%"),
    "floor": N_("A lowest possible score"),
    "minimum_each": N_("A minimum in each part, such as each exam"),
    "minimum": N_("A minimum in one part, or in several together"),
    "passed": N_("A number of passed assignments"),
    "missed": N_("A limit on missed work"),
}
_REPLACED = {
    "lower": N_("If it is lower"),
    "excused": N_("If it is excused"),
    "lower_or_excused": N_("If it is lower or excused"),
    "lowest": N_("Only the lowest"),
    "lowest_if_all_taken": N_("Only the lowest, if none was missed"),
}
_UNITS = {"%": N_("Percent"), "points": N_("Points")}
_PERCENT_MINIMUMS = ("minimum_each", "minimum")
_MINIMUMS = (*_PERCENT_MINIMUMS, "missed", "passed")


class RuleRow(NamedTuple):
    kind: str
    work: str = ""
    groups: str = ""
    bonus: str = ""
    replaces: str = "lower"
    source: str = ""
    weights: str = ""
    ranks: str = ""
    added: str = ""
    full: str = ""
    unit: str = "%"
    least: str = ""
    dropped: str = ""
    missed: str = ""
    floor: str = ""
    below: str = ""
    cap: str = ""
    share: str = ""
    passed: str = ""
    each: str = ""
    exam: str = ""
    limit: str = ""


def rule_rows(names: Names) -> Rows:
    titles = tuple((id_, item_label(id_, title)) for id_, title in names.titles.items())
    work = Column(N_("For"), Kind.SEVERAL, _item, titles, names_from="groups")
    columns = (
        _choice(N_("Rule"), _KINDS),
        replace(work, only_for=("replace", "full", "curve", "floor", "extra", *_MINIMUMS)),
        replace(work, choices=(), only_for=("weighting", "ranks", "equal", "drop")),
        replace(work, label=N_("Group with its weight and no assignments"), choices=(), only_for=("bonus",)),
        _choice(N_("Replace the score"), _REPLACED, "replace"),
        replace(work, label=N_("With the percentage of"), only_for=("replace",)),
        Column(N_("Weight (%)"), Kind.FOR_EACH, _weights_by_item, only_for=("weighting",)),
        Column(N_("Weights, lowest score first: 10 14 14"), Kind.LINE, parse_weights, only_for=("ranks",)),
        Column(N_("Add to each score"), Kind.DECIMAL, arguments.percent, only_for=("curve",)),
        Column(N_("Full credit at"), Kind.DECIMAL, arguments.percent, only_for=("full",)),
        _choice(N_("Unit"), _UNITS, "curve", "full", "floor"),
        Column(N_("At least (%)"), Kind.DECIMAL, arguments.percent, only_for=_PERCENT_MINIMUMS),
        Column(N_("Lowest grades to drop (%)"), Kind.DECIMAL, arguments.percent, only_for=("drop",)),
        Column(N_("Zeros allowed"), Kind.NUMBER, COUNT, only_for=("missed",)),
        Column(N_("Each score counts as at least"), Kind.DECIMAL, arguments.percent, only_for=("floor",)),
        Column(
            N_("Or only below (%), even by a lower score"),
            Kind.DECIMAL,
            parse_share,
            required=False,
            only_for=("replace",),
        ),
        Column(
            N_("It counts as at most (%)"), Kind.DECIMAL, parse_share, required=False, only_for=("replace",)
        ),
        Column(
            N_("It replaces only this share (%)"),
            Kind.DECIMAL,
            parse_share,
            required=False,
            only_for=("replace",),
        ),
        Column(N_("How many, if not all"), Kind.NUMBER, PASSED_COUNT, required=False, only_for=("passed",)),
        Column(N_("Each with at least (%)"), Kind.DECIMAL, parse_share, required=False, only_for=("passed",)),
        replace(work, label=N_("Admits to"), required=False, only_for=_MINIMUMS),
        Column(
            N_("Otherwise at most, such as C- or 45%"),
            Kind.LINE,
            letter_or_percent,
            required=False,
            only_for=_MINIMUMS,
        ),
    )

    def read(words: str) -> list[Cells]:
        rows = map(_cells, parse_rules(words, names))
        return [[each.shown(cell, row) for each, cell in zip(columns, row, strict=True)] for row in rows]

    hint = N_(
        "Only if your syllabus has them. A rule is either for groups or for single assignments. "
        "You see who gains and who loses before anything is saved."
    )
    return Rows(columns, read, _typed, N_("Add a rule"), TOTAL_RULES_MAX, hint)


def _choice(label: LazyText, choices: dict[str, LazyText], *kinds: str) -> Column:
    parse = arguments.one_of(*choices)
    return Column(
        label, Kind.CHOICE, parse, tuple(choices.items()), preset=next(iter(choices)), only_for=kinds
    )


def _item(word: str) -> str:
    return word if word.startswith(ROW_NAME) else arguments.item_id("A")(word)


def _items(work: RuleWork) -> list[str]:
    return [*map(group_item, work.group_names), *work.assignment_ids]


def group_item(name: str) -> str:
    return ROW_NAME + quote(name, safe="!*'()")


def named_groups(row: RuleRow) -> Sequence[str]:
    return _work(f"{row.work} {row.groups} {row.bonus} {row.source} {row.exam}").group_names


def _work(cell: str) -> RuleWork:
    items = [*map(_item, cell.split())]
    return RuleWork(
        group_names=tuple(
            unquote(each.removeprefix(ROW_NAME)) for each in items if each.startswith(ROW_NAME)
        ),
        assignment_ids=tuple(each for each in items if not each.startswith(ROW_NAME)),
    )


def _weights_by_item(cell: str) -> tuple[tuple[str, int], ...]:
    pairs = (each.partition("=") for each in cell.split())
    return tuple((item, arguments.percent(weight)) for item, _sign, weight in pairs)


def _cells(rule: TotalRule) -> RuleRow:
    items, weights, amount = _items(rule.work), [*map(plain_points, rule.weights)], plain_points(rule.amount)
    return RuleRow(
        kind=rule.kind.value,
        work=" ".join(items),
        groups=" ".join(items),
        bonus=" ".join(items),
        replaces=rule.replaces.value if rule.replaces else "",
        source=" ".join(_items(rule.source or RuleWork())),
        weights=" ".join(map("=".join, zip(items, weights, strict=False))),
        ranks=" ".join(weights),
        added=amount,
        full=amount,
        unit="points" if rule.in_points else "%",
        least=amount,
        dropped=amount,
        missed=str(rule.count),
        floor=amount,
        below=plain_points(rule.below) if rule.below else "",
        cap=plain_points(rule.cap) if rule.cap else "",
        share=plain_points(rule.share) if rule.share else "",
        passed=str(rule.count or ""),
        each=amount if rule.amount else "",
        exam=" ".join(_items(rule.admits_to or RuleWork())),
        limit=letter_or_percent_text(KEEP if rule.keeps_grade else rule.letter, rule.percent_hundredths),
    )


def _rule(row: RuleRow) -> TotalRule:
    weights = parse_weights(row.ranks)
    if by_item := dict(_weights_by_item(row.weights)):
        if not by_item.keys() >= set(row.groups.split()):
            raise BadValue(_("Give a weight for each group that you have chosen."))
        weights = tuple(by_item[each] for each in row.groups.split())
    rule = TotalRule(
        kind=RuleKind(row.kind.lower()),
        work=_work(row.work or row.groups or row.bonus),
        source=_work(row.source) if row.source else None,
        replaces=Replaced(row.replaces.lower()) if row.source else None,
        amount=parse_share(row.each)
        if row.each
        else arguments.percent(row.added or row.floor or row.full or row.least or row.dropped or "0"),
        in_points=row.unit != "%",
        weights=weights,
        count=COUNT(row.missed or row.passed or "0"),
        below=parse_share(row.below) if row.below else 0,
        cap=parse_share(row.cap, rounds_up=True) if row.cap else 0,
        share=parse_share(row.share) if row.share else 0,
        admits_to=_work(row.exam) if row.exam else None,
    )
    return with_limit(rule, row.limit)


def _rules(row: RuleRow) -> list[TotalRule]:
    """A minimum in each part is stored as one rule for each."""
    if row.kind.lower() != "minimum_each":
        return [_rule(row)]
    return [_rule(row._replace(kind="minimum", work=item)) for item in row.work.split()]


def _typed(rows: Sequence[Cells]) -> str:
    return "\n".join(rule_text(rule, Names()) for cells in rows for rule in _rules(RuleRow(*cells)))
