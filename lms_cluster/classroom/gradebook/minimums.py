"""Whether a student has met a minimum of the course total, and what they still need for it."""

from bisect import bisect_left
from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import cache

from lms_cluster.classroom import ids
from lms_cluster.classroom.gradebook.course_total import Calculation, Result
from protos import lms_pb2 as lms

_STEP = 10
"""Needed points are rounded up to so many hundredths."""


class MinimumCheck:
    """Checks one rule for many students. It calculates only the groups that the rule depends on, and only
    once for the same grades."""

    def __init__(self, rule: lms.TotalRule, course: Calculation) -> None:
        replacing = [each for each in course.rules if each.kind == lms.RULE_KIND_REPLACE]
        own, exam = set(course.numbers(rule.work)), set(course.numbers(rule.admits_to))
        sources = [each.source for each in replacing if own.intersection(course.numbers(each.work))]
        read = [rule.work, rule.admits_to]
        if sources:
            read += [work for each in replacing for work in (each.work, each.source)]
        self._read = sorted({number for work in read for number in course.numbers(work)})
        read_ids = set(map(ids.ASSIGNMENT.id, self._read))
        groups = [group for group in course.groups if read_ids.intersection(group.assignment_ids)]
        resits = {number for work in sources for number in course.expected(work)} - own - exam
        self._rule, self._course, self._resits = rule, replace(course, groups=groups), sorted(resits)
        self.exams = exam
        self._known: dict[tuple[object, ...], lms.Minimum] = {}

    def of(self, results: Mapping[int, Result], joined_after: frozenset[int] = frozenset()) -> lms.Minimum:
        key = joined_after, *map(results.get, self._read)
        if key not in self._known:
            read = {number: results[number] for number in self._read if number in results}
            self._known[key] = self._check(
                replace(self._course, joined_after=joined_after).with_results(read)
            )
        return self._known[key]

    def _check(self, student: Calculation) -> lms.Minimum:
        rule, now = self._rule, student.minimum(self._rule)
        minimum = lms.Minimum(rule=rule, state=lms.MINIMUM_STATE_OPEN, so_far=now.after if now else None)
        ungraded = student.ungraded(rule.work)
        resits = [
            number for number in self._resits if number not in student.results.keys() | student.joined_after
        ]
        if not self._course.expected(rule.work):
            return minimum  # None of its work is published yet.
        if rule.kind != lms.RULE_KIND_MISSED and now is None and not student.to_pass(rule.work):
            minimum.without_work = True
            return minimum
        if rule.kind == lms.RULE_KIND_MINIMUM:
            # A resit is named only to those who cannot do without it, or for whom it replaces an excuse.
            stand_ins = {number for own in student.stand_ins(rule.work).values() for number in own}
            open_work = ungraded + [number for number in resits if number in stand_ins]
            _add_points(minimum, student, open_work)
            if minimum.state == lms.MINIMUM_STATE_UNMET and set(resits) - stand_ins:
                _add_points(minimum, student, ungraded + resits)
            return minimum
        if rule.kind == lms.RULE_KIND_PASSED:
            minimum.needed = max(0, (rule.count or len(student.to_pass(rule.work))) - minimum.so_far)
        elif minimum.so_far <= rule.count:
            minimum.needed = max(0, len(ungraded) + minimum.so_far - rule.count)
        best = _with_points(student, resits, _maximum(student, resits)).minimum(rule) if resits else now
        if best and best.unmet:
            minimum.state = lms.MINIMUM_STATE_UNMET
        elif not minimum.needed:
            minimum.state = lms.MINIMUM_STATE_MET
        return minimum


def _add_points(minimum: lms.Minimum, student: Calculation, open_work: Sequence[int]) -> None:
    """Sets the state, and the points that the open work must earn."""
    goal, maximum = minimum.rule.amount, _maximum(student, open_work)
    steps = -(-maximum // _STEP)

    @cache
    def percent(step: int) -> int:
        applied = _with_points(student, open_work, min(maximum, _STEP * step)).minimum(minimum.rule)
        return applied.after if applied else 0

    if percent(0) >= goal:
        minimum.state = lms.MINIMUM_STATE_MET
    elif not open_work and not minimum.HasField("so_far"):
        minimum.without_work = True  # Only the exam to which it admits could replace the excuse.
    elif percent(steps) < goal:
        minimum.state = lms.MINIMUM_STATE_UNMET
    else:
        # Most percentages are linear in the points, which saves the bisection.
        step = -(-steps * (2 * (goal - percent(0)) - 1) // (2 * (percent(steps) - percent(0))))
        if not percent(step - 1) < goal <= percent(step):
            step = bisect_left(range(steps), goal, key=percent)
        minimum.state = lms.MINIMUM_STATE_OPEN
        minimum.needed, minimum.open_maximum = min(maximum, _STEP * step), maximum
        minimum.open_ids.extend(map(ids.ASSIGNMENT.id, open_work))


def _maximum(student: Calculation, work: Sequence[int]) -> int:
    return sum(student.tasks[number].maximum for number in work)


def _with_points(student: Calculation, work: Sequence[int], points: int) -> Calculation:
    """Divides the points among the assignments, in the ratio of their maxima."""
    results, left = dict(student.results), _maximum(student, work)
    for number in work:
        maximum = student.tasks[number].maximum
        earned = points * maximum // left
        results[number] = Result(earned, 0, maximum, excused=False)
        points, left = points - earned, left - maximum
    return student.with_results(results)
