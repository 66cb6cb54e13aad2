"""Groups the best units into places, so that a doubtful reply on the subject can be read as one text."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Sequence

from protos.shared.languages import is_english
from tutor.features import Candidate
from tutor.ranking import Ranked, Ranking
from tutor.types import Passage

PLACE_CHARS = 900
"""Units of one section belong together if they begin at most so far apart."""
RIVAL_SHARE_MIN, MARK_SHARE_MIN = 0.3, 0.15
"""A second place needs this share of the best one's odds, and a further mark that of the best mark's."""
FLATTENING = 1.5
"""The scores are divided by this: without a sure answer, their order is less reliable."""
UNITS_MAX, MARKS_MAX = 8, 3


def reads_as_text(passages: Sequence[Passage], ranking: Ranking) -> bool:
    """False for rules of the course, which stand alone and can be anywhere. Nor is the order reliable enough
    by words alone, or in other languages."""
    best = ranking[0].candidate
    leading = {passages[each.candidate.passage].material_id for each in ranking[:2]}
    votes: Counter[str] = Counter()
    for each in ranking:
        votes[passages[each.candidate.passage].material_id] += 1 if each.candidate.is_about_rules else -1
    return (
        all(votes[each] < 0 for each in leading)
        and "window" in best.features
        and is_english(best.window_text)
    )


def in_best_places(passages: Sequence[Passage], ranking: Ranking) -> list[Candidate]:
    """Returns the units to mark, in one place or two. The odds of a place are the sum of its units' odds."""

    def odds(place: Ranking) -> float:
        return sum(math.exp((each.score - ranking[0].score) / FLATTENING) for each in place)

    places: list[list[Ranked]] = []
    for each in (each for each in ranking[:UNITS_MAX] if each.step is ranking[0].step):
        near = (place for place in places if _are_close(passages, place[0].candidate, each.candidate))
        if (place := next(near, None)) is None:
            places.append([each])
        else:
            place.append(each)
    best, *others = sorted(places, key=odds, reverse=True)
    by_window = {id(each.candidate.window): each for each in reversed(best)}.values()
    marked = [each for each in best if each in by_window and odds([each]) >= MARK_SHARE_MIN * odds(best[:1])]
    rivals = [each[0] for each in others[:1] if odds(each) >= RIVAL_SHARE_MIN * odds(best)]
    return [each.candidate for each in (*marked[: MARKS_MAX - len(rivals)], *rivals)]


def _are_close(passages: Sequence[Passage], one: Candidate, other: Candidate) -> bool:
    here, there = passages[one.passage], passages[other.passage]
    distance = abs(here.offset + one.unit.start - there.offset - other.unit.start)
    return (here.material_id, here.heading) == (there.material_id, there.heading) and distance <= PLACE_CHARS
