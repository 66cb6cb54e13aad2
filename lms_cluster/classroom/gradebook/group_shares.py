"""What a student has earned in one group of the course total. A share is exact, and 1 is 100 %."""

from collections.abc import Callable, Mapping, Sequence
from fractions import Fraction
from functools import lru_cache
from typing import NamedTuple

from lms_cluster.classroom import ids
from lms_cluster.classroom.standing.stored_rules import extra_by_rules
from protos import lms_pb2 as lms

FULL = 10_000
"""100 %, in hundredths of a percent."""


class Score(NamedTuple):
    """In hundredths of a point. Rules can give fractions of these."""

    score: int | Fraction
    maximum: int

    @property
    def share(self) -> Fraction:
        return Fraction(self.score, self.maximum)


class Change(NamedTuple):
    """A rule has changed the share of an assignment, of a group, or else the total."""

    rule: lms.TotalRule
    before: Fraction | None
    after: Fraction
    assignment: int = 0
    group: str = ""


class GroupShare(NamedTuple):
    group: lms.GradeGroup
    points: Score
    dropped: Sequence[int]
    share: Fraction | None
    """None if no grade counts yet."""
    changes: Sequence[Change] = ()
    is_bonus: bool = False

    def changed_by(self, rule: lms.TotalRule, share: Fraction) -> GroupShare:
        if share == self.share:
            return self
        change = Change(rule, self.share, share, group=self.group.name)
        return self._replace(share=share, changes=[*self.changes, change])


Dropping = Callable[[Mapping[int, Score], int], list[int]]
"""A rule that returns the assignment numbers of at most so many results, which are then dropped."""


def lowest_percentages(results: Mapping[int, Score], count: int) -> list[int]:
    """Drops the lowest percentages, and of equal ones that with more points. A result without a maximum has
    no percentage. One result with a maximum always stays."""
    if not count:
        return []
    lowest_first = sorted(
        (Fraction(result.score, result.maximum), -result.maximum, number)
        for number, result in results.items()
        if result.maximum
    )
    return [number for _, _, number in lowest_first[:-1][:count]]


def most_harmful(results: Mapping[int, Score], count: int) -> list[int]:
    """Drops the results without which the percentage is highest, so that more points never lower it. With
    different maxima, these need not be the lowest percentages.

    Dinkelbach's method: drop the results that are furthest below the current percentage, in points, until
    that does not raise it any more.
    """
    dropped = lowest_percentages(results, count)
    while dropped:
        score, maximum = sum_of(results, dropped)
        furthest_first = sorted(
            (result.score * maximum - score * result.maximum, number)
            for number, result in results.items()
            if result.maximum
        )
        better = [number for _, number in furthest_first[: len(dropped)]]
        if Fraction(*sum_of(results, better)) <= Fraction(score, maximum):
            break
        dropped = better
    return dropped


def sum_of(results: Mapping[int, Score], dropped: Sequence[int] = ()) -> Score:
    """The total score and the total maximum of the results that are not dropped."""
    score: int | Fraction = 0
    maximum = 0
    for number, result in results.items():
        if number not in dropped:
            score += result.score
            maximum += result.maximum
    return Score(score, maximum)


def group_share(
    group: lms.GradeGroup, scores: Mapping[int, Score], rules: Sequence[lms.TotalRule], dropping: Dropping
) -> GroupShare:
    own = {rule.kind: rule for rule in rules if group.name in rule.work.group_names}
    if bonus := own.get(lms.RULE_KIND_BONUS):
        change = Change(bonus, None, Fraction(1), group=group.name)
        return GroupShare(group, Score(0, 0), (), None, [change], is_bonus=True)
    ranks = own.get(lms.RULE_KIND_RANKS) or own.get(lms.RULE_KIND_EQUAL)
    counted = {number: scores[number] for number in numbers_of(group.assignment_ids) if number in scores}
    result = _by_points(group, counted, rules, lowest_percentages if ranks else dropping)
    if (share := result.share) is None:
        return result
    if ranks:
        share = _by_rank(counted, result.dropped, ranks.weights if ranks.kind == lms.RULE_KIND_RANKS else [1])
        result = result.changed_by(ranks, share)
    if full := own.get(lms.RULE_KIND_FULL):
        result = result.changed_by(full, with_full_credit(share, result.points.maximum, full))
    return result


def _by_points(
    group: lms.GradeGroup, scores: Mapping[int, Score], rules: Sequence[lms.TotalRule], dropping: Dropping
) -> GroupShare:
    """Adds up the points once more for each rule that changes which of them count, to show its effect."""
    left_out, count = set(numbers_of(extra_by_rules(rules))), group.drop_lowest

    def added_up() -> GroupShare:
        counted = {number: score for number, score in scores.items() if number not in left_out}
        dropped = sorted(dropping(counted, count))
        points = sum_of(counted, dropped)
        return GroupShare(group, points, dropped, points.share if points.maximum else None)

    result = added_up()
    for rule in rules:
        if rule.kind == lms.RULE_KIND_DROP and group.name in rule.work.group_names:
            count = max(count, sum(each.maximum > 0 for each in scores.values()) * rule.amount // FULL)
        elif rule.kind == lms.RULE_KIND_EXTRA:
            left_out.difference_update(numbers_of(rule.work.assignment_ids))
        else:
            continue
        before, result = result, added_up()
        if result.share is not None:
            result = result._replace(changes=before.changed_by(rule, result.share).changes)
    return result


def _by_rank(scores: Mapping[int, Score], dropped: Sequence[int], weights: Sequence[int]) -> Fraction:
    """Points for work without a maximum have no rank, and come on top."""
    shares = sorted(each.share for number, each in scores.items() if each.maximum and number not in dropped)
    ranked = [(weights[min(rank, len(weights) - 1)], share) for rank, share in enumerate(shares)]
    bonus = sum(each.score for each in scores.values() if not each.maximum)
    return weighted_mean(ranked) + Fraction(bonus, sum_of(scores).maximum)


def with_full_credit(share: Fraction, maximum: int, rule: lms.TotalRule) -> Fraction:
    """While fewer points are graded than full credit needs, the share of these counts."""
    needed = Fraction(min(rule.amount, maximum), maximum) if rule.in_points else Fraction(rule.amount, FULL)
    return min(Fraction(1), Fraction(share, needed))


def weighted_mean(shares: Sequence[tuple[int, Fraction]]) -> Fraction:
    """`shares` has pairs of a weight and a share. Some weight is above 0."""
    return Fraction(sum(weight * share for weight, share in shares), sum(weight for weight, _ in shares))


def weight_of(group: lms.GradeGroup) -> int:
    """In hundredths of a percent."""
    return 100 * group.weight + group.weight_hundredths


def numbers_of(assignment_ids: Sequence[str]) -> list[int]:
    return list(map(_number_of, assignment_ids))


@lru_cache(maxsize=1024)
def _number_of(assignment_id: str) -> int:
    """The total of each student reads the same ids."""
    return ids.ASSIGNMENT.number(assignment_id) or 0


def rounded(value: int | Fraction) -> int:
    """Rounds halves up."""
    return (2 * value.numerator + value.denominator) // (2 * value.denominator)
