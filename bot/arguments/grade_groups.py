"""The groups of the course total, as typed and as the rows of a form."""

import re
from collections.abc import Collection, Sequence
from dataclasses import replace

from bot import arguments
from bot.arguments.named_lists import named_items
from bot.arguments.titles import with_ids
from bot.client import Assignment, GradeGroup
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.inputs import Cells, Column, Kind, Rows
from bot.core.i18n import N_, _, words_in_all_languages
from bot.core.numbers import parse_percent
from bot.core.parsing.parser import quote
from protos.limits import DROPPED_MAX, GROUP_NAME_MAX, GROUPS_MAX

EXAMPLE = '/weights Homework 40 drop 1: "Clocks" "Logs" "Votes"; Exam 60: "Final exam"'
_DROP = "|".join(sorted(words_in_all_languages(N_("drop"))))
_GROUP = re.compile(
    r"(?P<name>.*?[^\s:,])[\s:,]++(?P<extra>\+\s*+)?(?P<weight>[0-9]{1,3}(?:[.,][0-9]{1,20})?)\s*+%?"
    rf"(?:,?\s*+(?:{_DROP})\s++(?:(?:the\s++)?lowest\s*+)?(?P<drop>\d{{0,2}}))?\s*+:?\s*+(?P<ids>A\d.*|(?<=:))",
    re.IGNORECASE | re.DOTALL,
)
_IDS = re.compile(r"A(\d{1,9})(?:\s*[-–]\s*A?(\d{1,9}))?", re.IGNORECASE)


def parse_groups(words: str, existing: Collection[str]) -> list[GradeGroup]:
    """Reads "Homework 40 drop 1: A1-A4; Exam 60: A5; Bonus +3: A6". `existing`: assignment ids. Raises
    BadValue."""
    items = named_items(words, ";\n", r"[ :,]++\+?\d")
    return [_group(name, rest.strip(), existing) for name, rest in items if rest.strip()]


def _group(name: str, words: str, existing: Collection[str]) -> GradeGroup:
    """`name` is given if it was in quotes. A group without assignments ends with its colon."""
    found = _GROUP.fullmatch(f"… {words}" if name else words)
    rest = "" if found is None else _IDS.sub("", found["ids"]).strip(" ,\t")
    if found is None or rest:
        raise BadValue(
            _(
                "I cannot read the group “{group}”. It needs a name, a weight, and the exact titles of its "
                "assignments in quotes. Example: {example}",
                group=phrases.shorten(f"{name} {words}".strip()),
                example=EXAMPLE,
            )
        )
    ids: list[str] = []
    for first, last in _IDS.findall(found["ids"]):
        if last:
            numbers = sorted(map(arguments.number_of, existing))
            ids += [f"A{number}" for number in numbers if int(first) <= number <= int(last)]
        else:
            ids.append(f"A{int(first)}")
    drop = 0 if found["drop"] is None else int(found["drop"] or 1)
    weight, hundredths = divmod(parse_percent(found["weight"]), 100)
    return GradeGroup(
        name=name + found["name"][1:] if name else found["name"],
        weight=weight,
        assignment_ids=tuple(ids),
        drop_lowest=drop,
        weight_hundredths=hundredths,
        extra_credit=bool(found["extra"]),
    )


def groups_text(groups: Sequence[GradeGroup], assignments: Sequence[Assignment]) -> str:
    """An assignment has its id if its title would be read as something else."""
    quoted = {each.id: f'"{each.title}"' for each in assignments}
    names = {key: title for key, title in quoted.items() if with_ids(f": {title}", assignments) == f": {key}"}
    titled = (
        replace(group, assignment_ids=tuple(names.get(key, key) for key in group.assignment_ids))
        for group in groups
    )
    return _typed([*map(_cells, titled)])


def group_rows(assignments: Sequence[Assignment] = ()) -> Rows:
    titles = {each.id: phrases.item_label(each.id, each.title) for each in assignments if not each.withdrawn}
    withdrawn = {each.id for each in assignments if each.withdrawn}

    def read(words: str) -> list[Cells]:
        return [_cells(each, withdrawn) for each in parse_groups(with_ids(words, assignments), titles)]

    columns = (
        Column(N_("Group"), Kind.LINE, arguments.bounded(GROUP_NAME_MAX), is_unique=True),
        Column(N_("Weight (%)"), Kind.DECIMAL, arguments.percent, is_summed=True),
        Column(
            N_("Assignments"), Kind.SEVERAL, arguments.item_id("A"), tuple(titles.items()), required=False
        ),
        Column(
            N_("Lowest grades to drop"), Kind.NUMBER, arguments.whole_number(0, DROPPED_MAX), required=False
        ),
        Column(N_("Extra credit"), Kind.SWITCH, arguments.one_of("yes"), required=False, leaves_sum=True),
    )
    hint = N_("The weights add up to 100. Extra credit comes on top.")
    return Rows(columns, read, _typed, N_("Add a group"), GROUPS_MAX, hint, is_ordered=True)


def _cells(group: GradeGroup, left_out: Collection[str] = ()) -> Cells:
    weight = phrases.plain_points(100 * group.weight + group.weight_hundredths)
    ids = " ".join(each for each in group.assignment_ids if each not in left_out)
    return group.name, weight, ids, str(group.drop_lowest or ""), "yes" * group.extra_credit


def _typed(rows: Sequence[Cells]) -> str:
    lines = []
    for name, weight, ids, drop, extra in rows:
        is_plain = ids and name.replace(" ", "").isalpha()
        share = "+" * bool(extra) + phrases.plain_points(arguments.percent(weight))
        dropped = f" drop {int(drop)}" if drop else ""
        lines.append(f"{name if is_plain else quote(name)} {share}{dropped}: {ids}".strip())
    return "\n".join(lines)
