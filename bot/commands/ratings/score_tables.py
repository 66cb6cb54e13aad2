"""Shows the scores that one student has given."""

from bot.client import RatedMember, TeamRatings
from bot.core.blocks import Table
from bot.core.i18n import _


def criterion_names(ratings: TeamRatings) -> list[str]:
    return [name or _("Contribution") for name in ratings.criteria]


def score_table(ratings: TeamRatings, rater: RatedMember) -> Table:
    """`ratings` has only the rater's team."""
    given = {(each.student, each.criterion): str(each.score) for each in rater.given}
    rows = [
        [
            member.display_name,
            *(given.get((member.username, place), "") for place in range(len(ratings.criteria))),
        ]
        for member in ratings.teams[0].members
    ]
    return Table([_("Member"), *criterion_names(ratings)], rows if given else [])
