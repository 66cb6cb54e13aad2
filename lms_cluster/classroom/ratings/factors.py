"""WebPA's factors. A factor of 1 is an equal share of the team's work."""

from collections.abc import Mapping
from fractions import Fraction
from typing import NamedTuple

from lms_cluster.classroom.standing.mark_points import nearest
from protos.rules.team_ratings import OTHER_RATERS_MIN
from storage.state.sets import grouped

DISPUTED_SPREAD = Fraction(1, 2)
"""Two raters disagree about a member if they differ by half of an equal share."""


class Factor(NamedTuple):
    percent: int
    """It is rounded before any grade, whose further digits would tell more about single ratings."""
    counts: bool
    """Enough others have rated the member that a grade reveals none of their ratings."""
    is_disputed: bool


def factors_of(totals: Mapping[str, Mapping[str, int]]) -> dict[str, Factor]:
    """`totals` has the sum of the criteria by rater and member. Members whom nobody has rated are left out.

    WebPA adds the fractions that a member has got, and multiplies the sum by members / raters. The mean of
    the shares is the same, and is also defined if somebody has joined after others had rated.
    """
    received = grouped(
        (member, (rater, share))
        for rater, given in totals.items()
        for member, share in _shares(given).items()
    )
    factors = {}
    for member, pairs in received.items():
        shares = [share for _, share in pairs]
        factors[member] = Factor(
            nearest(Fraction(100, len(shares)) * sum(shares, Fraction())),
            counts=sum(rater != member for rater, _ in pairs) >= OTHER_RATERS_MIN,
            is_disputed=max(shares) - min(shares) >= DISPUTED_SPREAD,
        )
    return factors


def _shares(given: Mapping[str, int]) -> dict[str, Fraction]:
    """A rater who gives everybody 0 has rated them equally."""
    total = sum(given.values())
    return {
        member: Fraction(len(given) * own, total) if total else Fraction(1) for member, own in given.items()
    }
