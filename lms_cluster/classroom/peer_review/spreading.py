"""Chooses the work for a reviewer, so that all work ends with about as many reviews."""

from collections.abc import Mapping, Sequence, Set
from typing import NamedTuple

PLANNED_MAX = 24
"""Only the last reviews of a class can run into a dead end, so only these are planned."""


class Demand(NamedTuple):
    """What a student is still expected to ask for."""

    reviews: int
    barred: Set[int]
    """The pieces that they may not get."""


def least_reviewed(loads: Mapping[int, int], demands: Mapping[str, Demand], reviewer: str) -> int | None:
    """`loads` has the number of reviews by piece, in the order that breaks the last ties. Among the least
    reviewed, it prefers work that others cannot take: the last reviewer must not be left with their own."""
    own = demands[reviewer]
    allowed = [piece for piece in loads if piece not in own.barred]
    if not allowed:
        return None
    others = [demand for student, demand in demands.items() if student != reviewer and demand.reviews]
    blocked = dict.fromkeys(loads, 0)
    for demand in others:
        for piece in demand.barred & blocked.keys():
            blocked[piece] += demand.reviews
    least = min(loads[piece] for piece in allowed)
    tied = sorted((piece for piece in allowed if loads[piece] == least), key=lambda piece: -blocked[piece])
    coming = own.reviews + sum(demand.reviews for demand in others)
    if coming > PLANNED_MAX or len(tied) > PLANNED_MAX:
        return tied[0]
    share = (sum(loads.values()) + coming) // len(loads)
    lacking = {piece: share - load for piece, load in loads.items() if load < share}

    def shortfall(piece: int) -> int:
        wanted = {other: count - (other == piece) for other, count in lacking.items()}
        return _unmet(wanted, [Demand(own.reviews - 1, own.barred | {piece}), *others])

    return min(tied, key=shortfall) if len(lacking) <= PLANNED_MAX else tied[0]


def _unmet(wanted: Mapping[int, int], demands: Sequence[Demand]) -> int:
    """Counts the wanted reviews that a maximum matching leaves without a reviewer."""
    planned: list[list[int]] = [[] for _ in demands]

    def find_reviewer(piece: int, tried: set[int]) -> bool:
        for place, (demand, pieces) in enumerate(zip(demands, planned, strict=True)):
            if place in tried or piece in demand.barred or piece in pieces:
                continue
            tried.add(place)
            if len(pieces) < demand.reviews:
                pieces.append(piece)
                return True
            for at, other in enumerate(pieces):
                if find_reviewer(other, tried):
                    pieces[at] = piece
                    return True
        return False

    return sum(not find_reviewer(piece, set()) for piece, count in wanted.items() for _ in range(count))
