"""The weights and the rules of the course total in a course file."""

from collections import Counter
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, replace

from bot import arguments
from bot.arguments.total_rules import Names, named_resits, parse_rules
from bot.client import GradeGroup, RuleWork, TotalRule
from bot.content.course_folder.course_file import CourseFile, Table
from bot.content.course_folder.folder_assignments import FolderAssignment
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from bot.core.numbers import parse_percent
from bot.core.phrases import shorten
from bot.settings.setting import NONE
from protos.limits import DROPPED_MAX, WEIGHTS_ROUNDING_MAX

WEIGHT_KEYS = ("group", "rules")


@dataclass(frozen=True, slots=True)
class FolderWeights:
    """What is empty or None stays as it is in the course."""

    groups: list[GradeGroup]
    """Without their assignments."""
    rules: list[TotalRule] | None = None
    """They have the places of assignments instead of ids."""


def read_weights(file: CourseFile) -> FolderWeights:
    top = file.top
    groups = [_group(table) for table in file.entries("group")]
    total = sum(100 * each.weight + each.weight_hundredths for each in groups if not each.extra_credit)
    if groups and abs(total - 100 * 100) > WEIGHTS_ROUNDING_MAX:
        top.wrong("group", _("The weights add up to {total}, not to 100.", total=f"{total / 100:g}"))
    if "rules" in top.values:
        top.require("group")
    return FolderWeights(groups)


def with_rules(weights: FolderWeights, top: Table, tasks: Sequence[FolderAssignment]) -> FolderWeights:
    """Adds the rules of the course total, which name the folder's groups and assignments."""
    if "rules" not in top.values:
        return weights
    names = names_in_file(weights.groups, [(each.place, each.content.title, each.entry_id) for each in tasks])
    read = top.all("rules", lambda words: (parse_rules(words, names), named_resits(words, names)))
    rules = [rule for found, _resits in read for rule in found]
    resits = {place for _found, places in read for place in places}
    for task in tasks:
        if task.place in resits and task.group and task.group != NONE:
            top.wrong("rules", _("“{title}” is a resit, so remove its group.", title=task.content.title))
    for work in (each for rule in rules for each in (rule.work, rule.source or RuleWork())):
        for name in sorted({*work.group_names} - {*names.groups} | {*work.assignment_ids} - {*names.titles}):
            top.wrong(
                "rules", _("No group or assignment of the folder has the name “{name}”.", name=shorten(name))
            )
    return replace(weights, rules=rules)


def names_in_file(groups: Sequence[GradeGroup], tasks: Sequence[tuple[str, str, str]]) -> Names:
    """`tasks` has a key, the title and the `id` of each. Those that share a title are named by their `id`."""
    counts = Counter(title.strip().casefold() for _key, title, _id in tasks)
    titles = {key: title if counts[title.strip().casefold()] == 1 else id_ for key, title, id_ in tasks}
    return Names([each.name for each in groups], titles)


def _group(table: Table) -> GradeGroup:
    table.allow(("name", "weight", "drop", "extra_credit"))
    table.require("name", "weight")
    weight, hundredths = divmod(table.get("weight", _percent) or 0, 100)
    drop = table.get("drop", arguments.whole_number(0, DROPPED_MAX)) or 0
    is_extra = bool(table.get("extra_credit", arguments.yes_or_no))
    return GradeGroup(
        name=table.get("name", str.strip) or "",
        weight=weight,
        assignment_ids=(),
        drop_lowest=drop,
        weight_hundredths=hundredths,
        extra_credit=is_extra,
    )


def _percent(words: str) -> int:
    """Parses a percentage into hundredths of a percent."""
    with suppress(ValueError):
        if (hundredths := parse_percent(words.strip().removeprefix("+"))) <= 100 * 100:
            return hundredths
    raise BadValue(_("“{words}” is not a percentage.", words=shorten(words)))
