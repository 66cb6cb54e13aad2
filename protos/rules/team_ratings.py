"""What the nodes and their clients both know about the ratings of teammates."""

from typing import Final

from protos.limits import TEAM_SIZE_MAX

SCORE_MAX: Final = 5
CRITERIA_MAX: Final = 5
SCORES_MAX: Final = TEAM_SIZE_MAX * CRITERIA_MAX
"""The scores in one request."""
CRITERIA_CHARACTERS_MAX: Final = 200
COMMENT_CHARACTERS_MAX: Final = 2_000
CAP_PERCENT_MAX: Final = 200
OTHER_RATERS_MIN: Final = 2
"""A student knows their own ratings. With only one other rater, their grade would reveal that rating."""


def criteria_in(text: str) -> list[str]:
    """Splits NewAssignment.rating_criteria. The default is one criterion, whose name is empty."""
    return [name for part in text.split(",") if (name := part.strip(" "))] or [""]
