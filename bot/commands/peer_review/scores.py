"""The points of a review: what a reviewer is asked for, and how they are shown."""

from bot import arguments
from bot.client import Assignment, PeerReview, ReviewScore
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from bot.core.phrases import format_points
from bot.core.richtext import Text, lines, quote


def criteria_of(assignment: Assignment) -> list[ReviewScore]:
    """Without a rubric, there is one criterion without a name. Without points, there is none."""
    rubric = [
        ReviewScore(criterion=line.criterion, maximum=100 * line.points) for line in assignment.rules.rubric
    ]
    return rubric or ([ReviewScore(maximum=assignment.maximum)] if assignment.maximum else [])


def name_of(score: ReviewScore) -> str:
    return score.criterion or _("Points")


def out_of(earned: int, maximum: int) -> str:
    return f"{format_points(earned)} / {format_points(maximum)}"


def read_score(typed: str, criterion: ReviewScore) -> int:
    """Returns hundredths of a point. Raises BadValue."""
    earned: int = arguments.points(typed)
    if earned > criterion.maximum:
        raise BadValue(
            _(
                "{criterion}: the maximum is {points}.",
                criterion=name_of(criterion),
                points=format_points(criterion.maximum),
            )
        )
    return earned


def review_body(review: PeerReview) -> Text:
    scores = " · ".join(f"{each.criterion} {out_of(each.earned, each.maximum)}" for each in review.scores)
    return lines(*([scores] if scores else []), quote(review.feedback))
