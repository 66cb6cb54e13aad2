"""The columns for the criteria of a rubric, in a file with one row per grade."""

import re
from collections.abc import Mapping, Sequence

from bot.client import Grade, RubricLine
from bot.core import phrases

_MAXIMUM_AT_END = re.compile(r"\((?:max\.? ?)?\d+\)$", re.IGNORECASE)


def column_name(line: RubricLine) -> str:
    """The name includes the maximum, which keeps a criterion such as "name" apart from other columns."""
    return f"{line.criterion} (max {line.points})"


def score_cells(grade: Grade | None, rubric: Sequence[RubricLine]) -> list[str]:
    scores = {each.criterion: phrases.plain_points(each.earned) for each in grade.rubric} if grade else {}
    return [scores.get(line.criterion, "") for line in rubric]


def find_rubric_columns(names: Mapping[int, str], rubric: Sequence[RubricLine]) -> dict[str, int]:
    """The place of each criterion that has a column. `names` are by place. The maximum in a name can be
    missing, or have changed since the export."""
    columns = {}
    for line in rubric:
        exact = [place for place, name in names.items() if name == column_name(line)]
        alike = [place for place, name in names.items() if _is_for(name, line.criterion)]
        if places := exact or alike:
            columns[line.criterion] = places[0]
    return columns


def _is_for(name: str, criterion: str) -> bool:
    return criterion.casefold().split() in (
        name.casefold().split(),
        _MAXIMUM_AT_END.sub("", name).casefold().split(),
    )
