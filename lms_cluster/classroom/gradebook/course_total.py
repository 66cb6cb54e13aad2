"""Calculates a course total from one student's grades.

Each step is monotonic in the scores, and where a rule leaves a choice, the highest total counts. So a higher
score never lowers a total or a letter. The exception is a resit that only a failed score admits to.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from fractions import Fraction
from functools import lru_cache
from types import MappingProxyType
from typing import NamedTuple

from lms_cluster.classroom import ids
from lms_cluster.classroom.gradebook.group_shares import (
    FULL,
    Change,
    Dropping,
    GroupShare,
    Score,
    group_share,
    most_harmful,
    numbers_of,
    rounded,
    sum_of,
    weight_of,
    weighted_mean,
    with_full_credit,
)
from lms_cluster.classroom.gradebook.letters import failing_letters, letter_for_exact, name_in
from lms_cluster.classroom.gradebook.total_rules import LOWER, ONLY_ONE
from lms_cluster.classroom.standing.stored_rules import (
    MINIMUMS,
    REPLACING_EXCUSES,
    assignments_in,
    counted_by_rules,
    extra_by_rules,
)
from protos import lms_pb2 as lms
from protos.rules.pass_marks import DEFAULT_PASS_PERCENT


class Result(NamedTuple):
    """The grade that counts for an assignment. The numbers are in hundredths of a point."""

    earned: int
    deducted: int
    maximum: int
    excused: bool
    for_student: bool = False

    @property
    def score(self) -> int:
        return self.earned - self.deducted


class Task(NamedTuple):
    """An assignment that can get a grade."""

    maximum: int
    pass_percent: int = 0


@lru_cache(maxsize=4096)
def _score_of(result: Result) -> Score:
    """Many students have the same result, and a look-up is faster than a new tuple."""
    return Score(result.score, result.maximum)


def course_total(
    groups: Sequence[lms.GradeGroup],
    results: Mapping[int, Result],
    dropping: Dropping = most_harmful,
    *,
    rules: Sequence[lms.TotalRule] = (),
    extra_credit: Mapping[int, int] = MappingProxyType({}),
    scale: lms.LetterScale | None = None,
    tasks: Mapping[int, Task] = MappingProxyType({}),
    joined_after: frozenset[int] = frozenset(),
) -> lms.CourseTotal:
    """`results` are by assignment number, without withdrawn assignments. `extra_credit` has the maximum of
    each assignment that is extra credit. Only a rule that counts passed assignments needs `tasks` and
    `joined_after`."""
    calculation = Calculation(groups, rules, {}, extra_credit, tasks, dropping, joined_after)
    calculation = calculation.with_results(results)
    outcomes = calculation.outcomes()
    best = max(outcomes, key=_height)
    total = _message(best)
    minimums = (calculation.minimum(rule, outcomes) for rule in rules if rule.kind in MINIMUMS)
    total.applied.extend(filter(None, minimums))
    if best.total is not None:
        _finish(total, best.total, scale or lms.LetterScale())
    return total


class _Scores(NamedTuple):
    by_number: Mapping[int, Score]
    changes: Sequence[Change] = ()

    def share(self, number: int) -> Fraction | None:
        score = self.by_number.get(number)
        return score.share if score and score.maximum else None

    def changed_by(self, rule: lms.TotalRule, number: int, share: Fraction, maximum: int = 0) -> _Scores:
        """`maximum` is needed for an assignment without a score."""
        if share == (before := self.share(number)):
            return self
        maximum = maximum or self.by_number[number].maximum
        changes = [*self.changes, Change(rule, before, share, number)]
        return _Scores({**self.by_number, number: Score(share * maximum, maximum)}, changes)

    def replaced_by(self, rule: lms.TotalRule, number: int, source: Fraction) -> _Scores:
        return self.changed_by(rule, number, _replaced(self.by_number[number].share, source, rule))


class _Outcome(NamedTuple):
    scores: _Scores
    groups: Sequence[GroupShare]
    weights: Sequence[int]
    total: Fraction | None
    changes: Sequence[Change] = ()


@dataclass(frozen=True, slots=True)
class Calculation:
    groups: Sequence[lms.GradeGroup]
    rules: Sequence[lms.TotalRule]
    results: Mapping[int, Result]
    extra_credit: Mapping[int, int]
    tasks: Mapping[int, Task]
    dropping: Dropping = most_harmful
    joined_after: frozenset[int] = frozenset()
    """The assignments that were due before the student joined. They count only if they have a grade."""

    def with_results(self, results: Mapping[int, Result]) -> Calculation:
        if within := numbers_of(extra_by_rules(self.rules)):
            results = {
                number: each._replace(maximum=0) if number in within else each
                for number, each in results.items()
            }
        return replace(self, results=results)

    def outcomes(self) -> list[_Outcome]:
        """One for each choice that the rules leave."""
        within = numbers_of(extra_by_rules(self.rules))
        # Otherwise, one good piece of extra credit would be worth more than it and a second, weaker one.
        scores = {
            number: Score(0, maximum) for number, maximum in self.extra_credit.items() if number not in within
        }
        scores |= {number: _score_of(result) for number, result in self.results.items() if not result.excused}
        return [self.outcome(each) for each in self.replaced(self.curved(_Scores(scores)))]

    def curved(self, scores: _Scores) -> _Scores:
        for rule in self._rules(lms.RULE_KIND_CURVE):
            for number in self.numbers(rule.work):
                if share := scores.share(number):
                    whole = scores.by_number[number].maximum if rule.in_points else FULL
                    scores = scores.changed_by(rule, number, share + Fraction(rule.amount, whole))
        for rule in self._rules(lms.RULE_KIND_FLOOR):
            for number in self.numbers(rule.work):
                if (share := scores.share(number)) is not None:
                    whole = scores.by_number[number].maximum if rule.in_points else FULL
                    scores = scores.changed_by(rule, number, max(share, Fraction(rule.amount, whole)))
        for rule in self._rules(lms.RULE_KIND_FULL):
            for number in numbers_of(rule.work.assignment_ids):
                if share := scores.share(number):
                    credit = with_full_credit(share, scores.by_number[number].maximum, rule)
                    scores = scores.changed_by(rule, number, credit)
        return scores

    def replaced(self, curved: _Scores) -> list[_Scores]:
        """Returns the scores once for each that can be replaced as the lowest. A source counts as it was
        before any replacement, so two rules cannot feed each other."""
        rules = self._rules(lms.RULE_KIND_REPLACE)
        groups = self._shares(curved) if any(rule.source.group_names for rule in rules) else []
        sources = [(rule, share) for rule in rules if (share := _source_of(rule, curved, groups)) is not None]
        scores = curved
        for rule, source in sources:
            for number, result in self._results(rule.work) if rule.replaces in REPLACING_EXCUSES else ():
                if result.excused and source >= (scores.share(number) or 0):
                    scores = scores.changed_by(rule, number, source, result.maximum)
        for rule, source in sources:
            if rule.replaces in LOWER:
                limit = Fraction(rule.below, FULL) or source
                for number in _below(limit, scores, numbers_of(rule.work.assignment_ids)):
                    scores = scores.replaced_by(rule, number, source)
        for rule, source in sources:
            if rule.replaces in ONLY_ONE and (
                rule.replaces == lms.REPLACED_LOWEST or self._took_all(rule.work)
            ):
                lower = self._candidates(_below(source, scores, self.numbers(rule.work)), scores)
                return [scores.replaced_by(rule, number, source) for number in lower] or [scores]
        return [scores]

    def outcome(self, scores: _Scores) -> _Outcome:
        """Calculates the groups, and their total with the best weighting."""
        groups = before = self._shares(scores)
        for rule in self._rules(lms.RULE_KIND_REPLACE):
            if rule.replaces in LOWER and (source := _source_of(rule, scores, before)) is not None:
                groups = [
                    each.changed_by(rule, _replaced(each.share, source, rule))
                    if each.group.name in rule.work.group_names and each.share is not None
                    else each
                    for each in groups
                ]
        weights = [weight_of(group) for group in self.groups]
        usual = _weighted_total(groups, weights)
        outcomes = [_Outcome(scores, groups, weights, usual)]
        for rule in self._rules(lms.RULE_KIND_WEIGHTING):
            other = dict(zip(rule.work.group_names, rule.weights, strict=True))
            weights = [other.get(group.name, weight_of(group)) for group in self.groups]
            if (total := _weighted_total(groups, weights)) is not None:
                outcomes.append(_Outcome(scores, groups, weights, total, [Change(rule, usual, total)]))
        return max(outcomes, key=_height)

    def minimum(self, rule: lms.TotalRule, outcomes: Sequence[_Outcome] = ()) -> lms.AppliedRule | None:
        """None if no grade counts for it. It is met if any outcome meets it, and its percentage counts as it
        is shown. `outcomes` only saves their calculation."""
        if rule.kind == lms.RULE_KIND_MISSED:
            results = self._results(rule.work)
            missed = sum(not (each.earned or each.excused) for _, each in results)
            return lms.AppliedRule(rule=rule, after=missed, unmet=missed > rule.count) if results else None
        exam = dict(self._results(rule.admits_to))
        if exam and self._rules(lms.RULE_KIND_REPLACE):
            before_exam = {number: each for number, each in self.results.items() if number not in exam}
            outcomes = self.with_results(before_exam).outcomes()
        outcomes = outcomes or self.outcomes()
        if rule.kind == lms.RULE_KIND_PASSED:
            return self._passed(rule, outcomes, is_final=bool(exam))
        shares = (_share_of(rule.work, each.scores, each.groups) for each in outcomes)
        known = [rounded(FULL * share) for share in shares if share is not None]
        return lms.AppliedRule(rule=rule, after=max(known), unmet=max(known) < rule.amount) if known else None

    def expected(self, work: lms.RuleWork) -> list[int]:
        """The assignments that the student has to do."""
        left_out = {number for number, each in self.results.items() if each.excused}
        left_out |= self.joined_after - self.results.keys()
        return [number for number in self.numbers(work) if number in self.tasks and number not in left_out]

    def ungraded(self, work: lms.RuleWork) -> list[int]:
        return [number for number in self.expected(work) if number not in self.results]

    def stand_ins(self, work: lms.RuleWork) -> dict[int, list[int]]:
        """Maps each excused assignment that a rule replaces to the expected work which takes its place."""
        excused = {number for number, each in self._results(work) if each.excused and number in self.tasks}
        found: dict[int, list[int]] = {}
        for rule in self._rules(lms.RULE_KIND_REPLACE) if excused else ():
            if rule.replaces in REPLACING_EXCUSES and (sources := self.expected(rule.source)):
                for number in sorted(excused.intersection(self.numbers(rule.work))):
                    found.setdefault(number, []).extend(sources)
        return found

    def to_pass(self, work: lms.RuleWork) -> list[int]:
        """The assignments that can be passed, also by a resit in place of an excuse."""
        return [*self.expected(work), *self.stand_ins(work)]

    def _passed(
        self, rule: lms.TotalRule, outcomes: Sequence[_Outcome], *, is_final: bool
    ) -> lms.AppliedRule | None:
        """Until the exam has a grade, it is unmet only if the open work cannot meet it. With fewer
        assignments than it needs, more must be coming."""
        if not (is_final or self._results(rule.work)):
            return None
        marks = {
            number: rule.amount or 100 * (self.tasks[number].pass_percent or DEFAULT_PASS_PERCENT)
            for number in self.to_pass(rule.work)
        }
        existing = sum(number in self.tasks for number in self.numbers(rule.work))
        if existing and not marks:
            return None
        passed = max(
            sum(rounded(FULL * (each.scores.share(number) or 0)) >= mark for number, mark in marks.items())
            for each in outcomes
        )
        needed = rule.count or len(marks)
        awaited = sum(self.results.keys().isdisjoint(own) for own in self.stand_ins(rule.work).values())
        # Work that is not expected stays open, so that staff decide, and nobody fails because of an excuse.
        reachable = passed + (existing - len(marks) if rule.count else 0)
        if not is_final:
            reachable += len(self.ungraded(rule.work)) + awaited
        is_possible = reachable >= needed or (not is_final and existing < needed)
        return lms.AppliedRule(rule=rule, after=passed, unmet=not is_possible)

    def _candidates(self, lowest_first: Sequence[int], scores: _Scores) -> list[int]:
        """Of a group's assignments with the same maximum, replacing the lowest is best, unless another rule
        reads one of them alone, or only a share is replaced."""
        if any(rule.share or rule.kind == lms.RULE_KIND_PASSED for rule in self.rules):
            return list(lowest_first)
        places: dict[int, int | str] = {
            number: group.name for group in self.groups for number in numbers_of(group.assignment_ids)
        }
        places |= {number: number for number in numbers_of(counted_by_rules(self.rules))}
        first: dict[tuple[int | str | None, int], int] = {}
        for number in lowest_first:
            first.setdefault((places.get(number), scores.by_number[number].maximum), number)
        return list(first.values())

    def _rules(self, *kinds: int) -> list[lms.TotalRule]:
        return [rule for rule in self.rules if rule.kind in kinds]

    def _shares(self, scores: _Scores) -> list[GroupShare]:
        return [group_share(group, scores.by_number, self.rules, self.dropping) for group in self.groups]

    def numbers(self, work: lms.RuleWork) -> list[int]:
        return numbers_of(assignments_in(work, self.groups))

    def _results(self, work: lms.RuleWork) -> list[tuple[int, Result]]:
        found = ((number, self.results.get(number)) for number in self.numbers(work))
        return [(number, result) for number, result in found if result and result.maximum]

    def _took_all(self, work: lms.RuleWork) -> bool:
        return all(each.earned and not each.excused for _, each in self._results(work))


def _below(limit: Fraction, scores: _Scores, numbers: Sequence[int]) -> list[int]:
    """The assignments with a share below the limit, the lowest first."""
    shares = [(share, number) for number in numbers if (share := scores.share(number)) is not None]
    return [number for share, number in sorted(shares) if share < limit]


def _source_of(rule: lms.TotalRule, scores: _Scores, groups: Sequence[GroupShare]) -> Fraction | None:
    share = _share_of(rule.source, scores, groups)
    return min(share, Fraction(rule.cap, FULL)) if share and rule.cap else share


def _replaced(own: Fraction, source: Fraction, rule: lms.TotalRule) -> Fraction:
    applies = rounded(FULL * own) < rule.below if rule.below else own < source
    return own + (source - own) * Fraction(rule.share or FULL, FULL) if applies else own


def _share_of(work: lms.RuleWork, scores: _Scores, groups: Sequence[GroupShare]) -> Fraction | None:
    """Groups count by their weights, or equally if they have none. Assignments count by their points."""
    if numbers := numbers_of(work.assignment_ids):
        points = sum_of(
            {number: scores.by_number[number] for number in numbers if number in scores.by_number}
        )
        return points.share if points.maximum else None
    named = (each for each in groups if each.group.name in work.group_names)
    shares = [(weight_of(each.group), each.share) for each in named if each.share is not None]
    if not any(weight for weight, _ in shares):
        shares = [(1, share) for _, share in shares]
    return weighted_mean(shares) if shares else None


def _weighted_total(groups: Sequence[GroupShare], weights: Sequence[int]) -> Fraction | None:
    counted, on_top, rest = [], Fraction(), FULL
    for each, weight in zip(groups, weights, strict=True):
        if each.is_bonus:
            on_top += Fraction(weight, FULL)
            rest -= 0 if each.group.extra_credit else min(weight, rest)
        elif each.share is not None and each.group.extra_credit:
            on_top += Fraction(weight, FULL) * min(each.share, Fraction(1))
        elif each.share is not None and weight:
            counted.append((weight, each.share))
    return weighted_mean(counted) * Fraction(rest, FULL) + on_top if counted else None


def _height(outcome: _Outcome) -> Fraction:
    return Fraction(-1) if outcome.total is None else outcome.total


def _finish(total: lms.CourseTotal, exact: Fraction, scale: lms.LetterScale) -> None:
    """Adds the letter, and the limits of the minimums that are not met."""
    total.failed = any(each.unmet and each.rule.keeps_grade for each in total.applied)
    unmet = [each.rule for each in total.applied if each.unmet and not each.rule.keeps_grade]
    limits = [rule.percent_hundredths for rule in unmet if rule.HasField("percent_hundredths")]
    if limits and min(limits) < total.percent_hundredths:
        total.calculated_hundredths, total.percent_hundredths = total.percent_hundredths, min(limits)
    total.letter = letter_for_exact(min([exact, *(Fraction(each, FULL) for each in limits)]), scale)
    if unmet and (names := [letter.name for letter in scale.letters]):
        default = next(iter(failing_letters(scale)), names[-1])
        caps = (rule.letter for rule in unmet if not rule.HasField("percent_hundredths"))
        at_most = {total.letter, *(name_in(scale, cap) if cap else default for cap in caps)}
        total.letter = next((name for name in reversed(names) if name in at_most), "")


def _percent(share: Fraction | None) -> int | None:
    return None if share is None else rounded(FULL * share)


def _message(outcome: _Outcome) -> lms.CourseTotal:
    total = lms.CourseTotal(
        percent_hundredths=_percent(outcome.total),
        groups=map(_group_total, outcome.groups, outcome.weights, strict=False),
    )
    of_groups = (change for group in outcome.groups for change in group.changes)
    for change in (*outcome.scores.changes, *of_groups, *outcome.changes):
        total.applied.add(
            rule=change.rule,
            assignment_id=ids.ASSIGNMENT.id(change.assignment) if change.assignment else "",
            group=change.group,
            before=_percent(change.before),
            after=_percent(change.after),
        )
    return total


def _group_total(earned: GroupShare, weight: int) -> lms.GroupTotal:
    score = rounded(earned.points.score)
    return lms.GroupTotal(
        name=earned.group.name,
        weight=weight // 100,
        weight_hundredths=weight % 100,
        score_hundredths=score,
        points_max=earned.points.maximum // 100,
        hundredths_max=earned.points.maximum % 100,
        dropped=map(ids.ASSIGNMENT.id, earned.dropped),
        extra_credit=earned.group.extra_credit,
        fixed_bonus=earned.is_bonus,
        percent_hundredths=_percent(earned.share) if earned.changes or score != earned.points.score else None,
    )
