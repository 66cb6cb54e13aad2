"""The course total: groups of assignments with weights, as the instructors define them.

Every definition is kept. The newest one of a term applies.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from fractions import Fraction
from typing import NamedTuple

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.names import shown_name
from lms_cluster.classroom.times import timestamp
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from storage.state.events import Audience
from storage.state.models import Assignment, GradeWeights, User

WEIGHTS_ID = "weights"
"""The id of the only item."""
GROUPS_MAX = 20
GROUP_NAME_MAX = 50


class Result(NamedTuple):
    """The grade that counts for an assignment. The numbers are in hundredths of a point."""

    earned: int
    deducted: int
    maximum: int
    excused: bool

    @property
    def score(self) -> int:
        """In hundredths of a point."""
        return self.earned - self.deducted


def course_total(groups: Sequence[lms.GradeGroup], results: Mapping[int, Result]) -> lms.CourseTotal:
    """`results`: by assignment number, without withdrawn ones."""
    total = lms.CourseTotal(groups=[_group_total(group, results) for group in groups])
    counted = [group for group in total.groups if _maximum(group)]
    if counted:
        shares = (Fraction(group.weight * group.score_hundredths, _maximum(group)) for group in counted)
        share = sum(shares, Fraction()) / sum(group.weight for group in counted)
        total.percent_hundredths = int(10_000 * share + Fraction(1, 2))
    return total


def _maximum(group: lms.GroupTotal) -> int:
    """In hundredths of a point."""
    return 100 * group.points_max + group.hundredths_max


def _group_total(group: lms.GradeGroup, results: Mapping[int, Result]) -> lms.GroupTotal:
    numbers = (ids.ASSIGNMENT.number(each) or 0 for each in group.assignment_ids)
    counted = {number: results[number] for number in numbers if number in results}
    counted = {number: result for number, result in counted.items() if not result.excused}
    # Of equal percentages, the one with more points. An assignment without points has no percentage.
    lowest_first = sorted(
        (Fraction(result.score, result.maximum), -result.maximum, number)
        for number, result in counted.items()
        if result.maximum
    )
    dropped = sorted(number for _, _, number in lowest_first[:-1][: group.drop_lowest])
    kept = [result for number, result in counted.items() if number not in dropped]
    points_max, hundredths_max = divmod(sum(result.maximum for result in kept), 100)
    return lms.GroupTotal(
        name=group.name,
        weight=group.weight,
        score_hundredths=sum(result.score for result in kept),
        points_max=points_max,
        hundredths_max=hundredths_max,
        dropped=map(ids.ASSIGNMENT.id, dropped),
    )


def grade_groups(past_term: int) -> Sequence[lms.GradeGroup]:
    """Empty if there is no definition."""
    newest = _newest(past_term)
    return () if newest is None else _groups(newest)


def _newest(past_term: int) -> GradeWeights | None:
    """Joined with its author."""
    rows = GradeWeights.select(GradeWeights, User).join(User).where(GradeWeights.past_term == past_term)
    newest: GradeWeights | None = rows.order_by(GradeWeights.number.desc()).first()
    return newest


def _groups(row: GradeWeights) -> Sequence[lms.GradeGroup]:
    return lms.NewGradeWeights.FromString(bytes(row.content)).groups


def set_weights(data: lms.NewGradeWeights, context: ApplyContext) -> lms.PostResponse:
    _check(data.groups)
    row = _create(data.groups, context)
    context.detail = ", ".join(f"{group.name} {group.weight}" for group in data.groups)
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
    return lms.GradeGroup(
        name=group.name,
        weight=group.weight,
        drop_lowest=group.drop_lowest,
        assignment_ids=[ids_[each] for each in group.assignment_ids if each in ids_],
    )


def _create(groups: Sequence[lms.GradeGroup], context: ApplyContext) -> GradeWeights:
    content = lms.NewGradeWeights(groups=groups).SerializeToString(deterministic=True)
    return GradeWeights.create(content=content, author=context.author.username, set_ms=context.now_ms)


def _check(groups: Sequence[lms.GradeGroup]) -> None:
    """Raises LmsError INVALID_FIELD."""
    fields = Fields()
    if len(groups) > GROUPS_MAX:
        fields.wrong("groups", "TOO_MANY", max=GROUPS_MAX, sent=len(groups))
        fields.done()
    given = Assignment.select(Assignment.number)
    given = given.where((Assignment.past_term == 0) & Assignment.withdrawn_ms.is_null())
    existing = {ids.ASSIGNMENT.id(number) for (number,) in given.tuples().iterator()}
    grouped: set[str] = set()
    for place, group in enumerate(groups):
        fields.line(f"groups[{place}].name", group.name, GROUP_NAME_MAX)
        if not 1 <= group.weight <= 100:
            fields.wrong(f"groups[{place}].weight", "OUT_OF_RANGE", min=1, max=100, sent=group.weight)
        for id_ in group.assignment_ids:
            if id_ not in existing or id_ in grouped:
                reason = "IN_TWO_GROUPS" if id_ in grouped else "NO_SUCH_ASSIGNMENT"
                fields.wrong(f"groups[{place}].assignment_ids", reason, assignment=id_)
            grouped.add(id_)
        most = max(0, len(group.assignment_ids) - 1)
        if group.drop_lowest > most:
            fields.wrong(f"groups[{place}].drop_lowest", "TOO_MANY_DROPPED", group=group.name, max=most)
    total = sum(group.weight for group in groups)
    if groups and total != 100:
        fields.wrong("groups", "WEIGHTS_TOTAL", sent=total)
    if len({group.name.casefold() for group in groups}) < len(groups):
        fields.wrong("groups", "GROUP_REPEATED")
    fields.done()


def find_weights(search: Search) -> list[lms.Item]:
    row = _newest(search.past_term)
    wanted = search.keys is None or WEIGHTS_ID in search.keys
    beyond = isinstance(search.after, str) and search.after >= WEIGHTS_ID
    if row is None or not wanted or beyond:
        return []
    return [_item(row, shown_name(row.author))]


def _item(row: GradeWeights, author: str) -> lms.Item:
    """Without withdrawn assignments."""
    given = Assignment.select(Assignment.number).order_by(Assignment.number)
    given = given.where((Assignment.past_term == row.past_term) & Assignment.withdrawn_ms.is_null())
    every = [ids.ASSIGNMENT.id(number) for (number,) in given.tuples().iterator()]
    groups = [_with_assignments(group, dict(zip(every, every, strict=True))) for group in _groups(row)]
    grouped = {id_ for group in groups for id_ in group.assignment_ids}
    data = lms.GradeWeights(
        groups=groups,
        ungrouped=[id_ for id_ in every if id_ not in grouped],
        author=author,
        set_at=timestamp(row.set_ms),
    )
    return lms.Item(id=WEIGHTS_ID, grade_weights=data)
