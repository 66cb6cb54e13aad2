"""/grades below=50%: those of a student's own grades that meet some conditions."""

import operator
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.arguments.letter_scales import exact_percent
from bot.arguments.selection import CONDITIONS, ORDERS, Limit, score_condition
from bot.client import Grade
from bot.core.declarations.args import Option
from bot.core.i18n import N_, _, ngettext

_QUESTIONS = {"below": N_("Below which score? Points, a percentage, or full.")}
_COMPARISONS = {"below": operator.lt, "above": operator.gt, "at_least": operator.ge, "at_most": operator.le}
_SIDES = {"below": "below", "above": "above", "atleast": "at_least", "atmost": "at_most"}
OWN_CONDITIONS = (
    *(
        replace(option, label=None, prompt=_QUESTIONS.get(option.name, option.prompt))
        for option in CONDITIONS
        if option.name in _SIDES
    ),
    Option("sort", N_("In which order? lowest or highest."), arguments.one_of("lowest", "highest")),
)


class OwnConditions(TypedDict):
    below: Limit | None
    above: Limit | None
    atleast: Limit | None
    atmost: Limit | None
    sort: str | None


def typed_options(values: OwnConditions) -> list[str]:
    return [f"{option.name}={value}" for option in OWN_CONDITIONS if (value := values.get(option.name))]


def _limits(values: OwnConditions) -> Iterator[tuple[str, Limit]]:
    for name, side in _SIDES.items():
        if isinstance(limit := values.get(name), Limit):
            yield side, limit


def _percent_hundredths(grade: Grade) -> float:
    return 100 * 100 * grade.score_hundredths / grade.maximum


def with_scores(grades: Iterable[Grade]) -> list[Grade]:
    return [each for each in grades if each.maximum and not (each.excused or each.ended or each.withdrawn)]


def selected(grades: Sequence[Grade], values: OwnConditions) -> list[Grade]:
    def meets(grade: Grade, side: str, limit: Limit) -> bool:
        score = _percent_hundredths(grade) if limit.is_percent else grade.score_hundredths
        return bool(_COMPARISONS[side](score, limit.hundredths))

    found = [grade for grade in grades if all(meets(grade, *limit) for limit in _limits(values))]
    if values["sort"]:
        found.sort(key=_percent_hundredths, reverse=ORDERS[values["sort"]].descending)
    return found


def summary(found: Sequence[Grade], count: int, values: OwnConditions) -> list[str]:
    """The number of these grades among `count`, the conditions, and the average."""
    conditions = [score_condition(*limit) for limit in _limits(values)]
    if values["sort"]:
        conditions.append(str(ORDERS[values["sort"]].label))
    lines = [
        ngettext("{selected} of {count} grade", "{selected} of {count} grades", count, selected=len(found)),
        _("Conditions: {conditions}", conditions=" · ".join(conditions)),
    ]
    if len(found) > 1:
        average = round(sum(map(_percent_hundredths, found)) / len(found))
        lines.append(_("Their average, without weights: {percent}", percent=exact_percent(average)))
    return lines
