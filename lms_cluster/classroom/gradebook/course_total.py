"""The course total: groups of assignments with weights, as the instructors define them.

Every definition is kept. The newest one of a term applies.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from fractions import Fraction
from types import MappingProxyType
from typing import NamedTuple

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.gradebook.letters import letter_for
from lms_cluster.classroom.names import shown_name
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.permissions import EVERYONE, INSTRUCTOR
from lms_cluster.classroom.points import points_text
from lms_cluster.classroom.rules_versions import FAIR_POINTS_VERSION
from lms_cluster.classroom.standing.stored_rules import grade_groups, groups_in, newest_weights
from lms_cluster.classroom.times import timestamp
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from protos.limits import GROUP_NAME_MAX, GROUPS_MAX, WEIGHTS_ROUNDING_MAX
from protos.shared import fixed_unicode
from storage.state.events import Audience
from storage.state.models.assignments import Assignment
from storage.state.models.grading import GradeWeights
from storage.state.sets import values

WEIGHTS_ID = "weights"
"""The id of the only item."""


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


Dropping = Callable[[Mapping[int, Result], int], list[int]]
"""A rule that returns the assignment numbers of at most so many results, which are then dropped."""


def lowest_percentages(results: Mapping[int, Result], count: int) -> list[int]:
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


def most_harmful(results: Mapping[int, Result], count: int) -> list[int]:
    """Drops the results without which the percentage is highest, so that more points never lower it. With
    different maxima, these need not be the lowest percentages.

    Dinkelbach's method: drop the results that are furthest below the current percentage, in points, until
    that does not raise it any more.
    """
    dropped = lowest_percentages(results, count)
    while dropped:
        score, maximum = _sums(results, dropped)
        furthest_first = sorted(
            (result.score * maximum - score * result.maximum, number)
            for number, result in results.items()
            if result.maximum
        )
        better = [number for _, number in furthest_first[: len(dropped)]]
        if Fraction(*_sums(results, better)) <= Fraction(score, maximum):
            break
        dropped = better
    return dropped


def _sums(results: Mapping[int, Result], dropped: Sequence[int]) -> tuple[int, int]:
    """The total score and the total maximum of the results that are not dropped."""
    kept = [result for number, result in results.items() if number not in dropped]
    return sum(result.score for result in kept), sum(result.maximum for result in kept)


def course_total(
    groups: Sequence[lms.GradeGroup],
    results: Mapping[int, Result],
    dropping: Dropping = most_harmful,
    *,
    extra_credit: Mapping[int, int] = MappingProxyType({}),
    scale: lms.LetterScale | None = None,
) -> lms.CourseTotal:
    """`results` are by assignment number, without withdrawn assignments. `extra_credit` has the maximum of
    each assignment that is extra credit."""
    # Otherwise, one good piece of extra credit would be worth more than the same and a second, weaker one.
    undone = {
        number: Result(0, 0, maximum, excused=False)
        for number, maximum in extra_credit.items()
        if number not in results or results[number].excused
    }
    total = lms.CourseTotal(groups=[_group_total(group, {**results, **undone}, dropping) for group in groups])
    graded = [group for group in total.groups if _maximum(group)]
    counted = [group for group in graded if not group.extra_credit]
    if counted:
        share = sum(map(_share, counted), Fraction()) / sum(map(weight_of, counted))
        on_top = sum(min(_share(group), Fraction(weight_of(group))) for group in graded if group.extra_credit)
        total.percent_hundredths = int(10_000 * share + on_top + Fraction(1, 2))
        total.letter = letter_for(total.percent_hundredths, scale) if scale else ""
    return total


def _share(group: lms.GroupTotal) -> Fraction:
    """What the student has earned of the group's weight."""
    return Fraction(weight_of(group) * group.score_hundredths, _maximum(group))


def weight_of(group: lms.GradeGroup | lms.GroupTotal) -> int:
    """In hundredths of a percent."""
    return 100 * group.weight + group.weight_hundredths


def _maximum(group: lms.GroupTotal) -> int:
    """In hundredths of a point."""
    return 100 * group.points_max + group.hundredths_max


def _group_total(group: lms.GradeGroup, results: Mapping[int, Result], dropping: Dropping) -> lms.GroupTotal:
    numbers = (ids.ASSIGNMENT.number(each) or 0 for each in group.assignment_ids)
    counted = {number: results[number] for number in numbers if number in results}
    counted = {number: result for number, result in counted.items() if not result.excused}
    dropped = sorted(dropping(counted, group.drop_lowest))
    score, maximum = _sums(counted, dropped)
    points_max, hundredths_max = divmod(maximum, 100)
    return lms.GroupTotal(
        name=group.name,
        weight=group.weight,
        weight_hundredths=group.weight_hundredths,
        score_hundredths=score,
        points_max=points_max,
        hundredths_max=hundredths_max,
        dropped=map(ids.ASSIGNMENT.id, dropped),
        extra_credit=group.extra_credit,
    )


@command(
    "set_grade_weights",
    posted="grade_weights",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_ASSIGNMENTS,
    action="define the course total",
    label="the course total is defined",
    since=8,
    new_fields={"GradeGroup.weight_hundredths": 9, "GradeGroup.extra_credit": 9},
)
def set_weights(data: lms.NewGradeWeights, context: ApplyContext) -> lms.PostResponse:
    _check(data.groups)
    row = _create(data.groups, context)
    context.detail = ", ".join(f"{group.name} {points_text(weight_of(group))}" for group in data.groups)
    kind = lms.EVENT_KIND_GRADE_WEIGHTS_CHANGED
    context.notify(kind, WEIGHTS_ID, Audience.STUDENTS, context.author.username)
    return context.accepted(_item(row, shown_name(context.author)))


def copy_weights(copies: Mapping[str, str], past_term: int, context: ApplyContext) -> None:
    """Defines the total of the current term as that of a past one. `copies`: the ids of its assignments, and
    those of their copies."""
    groups = [_with_assignments(group, copies) for group in grade_groups(past_term)]
    if groups:
        _create(groups, context)


def _with_assignments(group: lms.GradeGroup, ids_: Mapping[str, str]) -> lms.GradeGroup:
    """The group with the new ids of its assignments, without those that have none."""
    copy = lms.GradeGroup()
    copy.CopyFrom(group)
    copy.assignment_ids[:] = [ids_[each] for each in group.assignment_ids if each in ids_]
    return copy


def _create(groups: Sequence[lms.GradeGroup], context: ApplyContext) -> GradeWeights:
    content = lms.NewGradeWeights(groups=groups).SerializeToString(deterministic=True)
    return GradeWeights.create(
        content=content,
        author=context.author.username,
        set_ms=context.now_ms,
        reviewed=context.version >= FAIR_POINTS_VERSION,
    )


def _assignment_ids(past_term: int) -> list[str]:
    """The ids of the term's assignments that are not withdrawn."""
    rows = Assignment.select(Assignment.number).order_by(Assignment.number)
    rows = rows.where(Assignment.past_term == past_term, Assignment.withdrawn_ms.is_null())
    return [ids.ASSIGNMENT.id(number) for number in values(rows)]


def _check(groups: Sequence[lms.GradeGroup]) -> None:
    """Raises LmsError INVALID_FIELD."""
    fields = Fields()
    fields.at_most("groups", len(groups), GROUPS_MAX)
    fields.done()
    existing = set(_assignment_ids(0))
    grouped: set[str] = set()
    for place, group in enumerate(groups):
        fields.line(f"groups[{place}].name", group.name, GROUP_NAME_MAX)
        fields.points(f"groups[{place}].weight_hundredths", group.weight_hundredths, 99)
        if not 0 < weight_of(group) <= 10_000:
            sent = points_text(weight_of(group))
            fields.wrong(f"groups[{place}].weight", "OUT_OF_RANGE", min=1, max=100, sent=sent)
        for id_ in group.assignment_ids:
            if id_ not in existing or id_ in grouped:
                reason = "IN_TWO_GROUPS" if id_ in grouped else "NO_SUCH_ASSIGNMENT"
                fields.wrong(f"groups[{place}].assignment_ids", reason, assignment=id_)
            grouped.add(id_)
        most = max(0, len(group.assignment_ids) - 1)
        if group.drop_lowest > most:
            fields.wrong(f"groups[{place}].drop_lowest", "TOO_MANY_DROPPED", group=group.name, max=most)
    total = sum(weight_of(group) for group in groups if not group.extra_credit)
    if groups and all(group.extra_credit for group in groups):
        fields.wrong("groups", "ONLY_EXTRA_CREDIT")
    elif groups and abs(total - 10_000) > WEIGHTS_ROUNDING_MAX:
        fields.wrong("groups", "WEIGHTS_TOTAL", sent=points_text(total))
    if len({fixed_unicode.casefold(group.name) for group in groups}) < len(groups):
        fields.wrong("groups", "GROUP_REPEATED")
    fields.done()


@collection(
    lms.KIND_GRADE_WEIGHTS, noun="weights", see_all=EVERYONE, events=[lms.EVENT_KIND_GRADE_WEIGHTS_CHANGED]
)
def find_weights(search: Search) -> list[lms.Item]:
    row = newest_weights(search.past_term)
    if row is None or not search.includes(WEIGHTS_ID):
        return []
    return [_item(row, shown_name(row.author))]


def _item(row: GradeWeights, author: str) -> lms.Item:
    """The definition as clients see it, without withdrawn assignments."""
    every = _assignment_ids(row.past_term)
    groups = [_with_assignments(group, dict(zip(every, every, strict=True))) for group in groups_in(row)]
    grouped = {id_ for group in groups for id_ in group.assignment_ids}
    data = lms.GradeWeights(
        groups=groups,
        ungrouped=[id_ for id_ in every if id_ not in grouped],
        author=author,
        set_at=timestamp(row.set_ms),
    )
    return lms.Item(id=WEIGHTS_ID, grade_weights=data)
