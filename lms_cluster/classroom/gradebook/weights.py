"""The definition of the course total: groups of assignments with weights, and rules.

Every definition is kept. The newest one of a term applies.
"""

from collections.abc import Container, Iterator, Mapping, Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.total_groups import (
    needing_group,
    set_uncounted,
    weights_with,
)
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.gradebook.group_shares import weight_of
from lms_cluster.classroom.gradebook.letters import scale_of
from lms_cluster.classroom.gradebook.total_rules import (
    check_letters,
    check_rules,
    with_assignments,
)
from lms_cluster.classroom.gradebook.weight_changes import complete
from lms_cluster.classroom.names import shown_name
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.permissions import EVERYONE, INSTRUCTOR
from lms_cluster.classroom.points import points_text
from lms_cluster.classroom.rules_versions import (
    ASSIGNMENT_GROUPS_VERSION,
    FAIR_POINTS_VERSION,
    GROUP_CHOICE_VERSION,
    RULES_VERSION,
    SCALES_VERSION,
)
from lms_cluster.classroom.standing.stored_rules import (
    counted_by_rules,
    course_rules,
    grade_groups,
    newest_weights,
    stored_weights,
)
from lms_cluster.classroom.times import timestamp
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import invalid_field
from protos import lms_pb2 as lms
from protos.limits import DROPPED_MAX, GROUP_NAME_MAX, GROUPS_MAX, WEIGHTS_ROUNDING_MAX
from protos.shared import fixed_unicode
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.events import Audience
from storage.state.models.assignments import IS_PUBLISHED, Assignment
from storage.state.models.grading import GradeWeights
from storage.state.sets import values

WEIGHTS_ID = "weights"
"""The id of the only item."""
_unpublished = CompiledSelect(
    Assignment.select(Assignment.number).where(Assignment.past_term == PARAMETER, ~IS_PUBLISHED)
)

declare_event(
    lms.EVENT_KIND_GRADE_WEIGHTS_CHANGED,
    of=lms.KIND_GRADE_WEIGHTS,
    mail=MailText(
        en="The calculation of the course total has changed",
        de="Die Berechnung des Gesamtergebnisses hat sich geändert",
    ),
)


@command(
    "set_grade_weights",
    posted="grade_weights",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_ASSIGNMENTS,
    action="define the course total",
    label="the course total is defined",
    new_fields={"NewGradeWeights.uncounted": GROUP_CHOICE_VERSION},
)
def set_weights(data: lms.NewGradeWeights, context: ApplyContext) -> lms.PostResponse:
    before = stored_weights(0)
    row = _create(checked_weights(data, context.version), context)
    context.detail = ", ".join(f"{group.name} {points_text(weight_of(group))}" for group in data.groups)
    _notify_class(before, context)
    return context.accepted(_item(row, shown_name(context.author)))


@effects_of("set_grade_weights")
def _set_grade_weights_effects(data: lms.NewGradeWeights, context: ApplyContext) -> Iterator[Effect]:
    if groups := grade_groups(0):
        yield Effect("REPLACES_WEIGHTS", groups, groups=weights_text(groups))
    if rules := current_rules():
        yield Effect("REPLACES_TOTAL_RULES", rules, count=len(rules))


def weights_text(groups: Sequence[lms.GradeGroup]) -> str:
    return ", ".join(f"{each.name} {points_text(weight_of(each))} %" for each in groups)


def restore_weights(weights: lms.NewGradeWeights, context: ApplyContext) -> None:
    """Stores an earlier definition again. Raises LmsError INVALID_FIELD if the scale lacks one of its
    letters by now."""
    before, fields = stored_weights(0), Fields()
    check_letters(weights.rules.rules, scale_of(course_rules(0)), "rules", fields)
    fields.done()
    restored = _definition(weights.groups, weights.rules.rules)
    if context.version >= GROUP_CHOICE_VERSION:
        earlier = weights if weights.HasField("uncounted") else before
        set_uncounted(restored, earlier.uncounted.assignment_ids)
    _create(restored, context)
    _notify_class(before, context)


def move_to_group(assignment_id: str, name: str, context: ApplyContext) -> bool:
    """With an empty name it does not count. Returns whether the students are notified. Raises LmsError
    INVALID_FIELD."""
    before = stored_weights(0)
    _create(weights_with(assignment_id, name, context.version), context)
    return _notify_class(before, context)


def _notify_class(before: lms.NewGradeWeights, context: ApplyContext) -> bool:
    """Returns False if the change concerns only unpublished work."""
    if _has_unpublished(0) and published_part(before, 0) == published_part(stored_weights(0), 0):
        return False
    kind = lms.EVENT_KIND_GRADE_WEIGHTS_CHANGED
    context.notify(kind, WEIGHTS_ID, Audience.STUDENTS, context.author.username)
    return True


def published_part(
    weights: lms.NewGradeWeights, past_term: int
) -> tuple[list[lms.GradeGroup], list[lms.TotalRule]]:
    """The groups and rules without unpublished assignments."""
    if not (weights.groups and _has_unpublished(past_term)):
        return list(weights.groups), list(weights.rules.rules)
    published = {id_: id_ for id_ in _assignment_ids(past_term, only_published=True)}
    groups = [_with_assignments(group, published) for group in weights.groups]
    return groups, with_assignments(weights.rules.rules, published)


def _has_unpublished(past_term: int) -> bool:
    return _unpublished.first(past_term) is not None


def copy_weights(copies: Mapping[str, str], past_term: int, context: ApplyContext) -> None:
    """Defines the total of the current term as that of a past one. `copies`: the ids of its assignments, and
    those of their copies. Curves were meant for the last class."""
    stored = stored_weights(past_term)
    if groups := [_with_assignments(group, copies) for group in stored.groups]:
        rules = [rule for rule in stored.rules.rules if rule.kind != lms.RULE_KIND_CURVE]
        weights = _definition(groups, with_assignments(rules, copies))
        if context.version >= GROUP_CHOICE_VERSION:
            set_uncounted(weights, [copies[id_] for id_ in stored.uncounted.assignment_ids if id_ in copies])
        _create(weights, context)


def _with_assignments(group: lms.GradeGroup, ids_: Mapping[str, str]) -> lms.GradeGroup:
    """The group with the new ids of its assignments, without those that have none."""
    copy = lms.GradeGroup()
    copy.CopyFrom(group)
    copy.assignment_ids[:] = [ids_[each] for each in group.assignment_ids if each in ids_]
    return copy


def _definition(groups: Sequence[lms.GradeGroup], rules: Sequence[lms.TotalRule]) -> lms.NewGradeWeights:
    return lms.NewGradeWeights(groups=groups, rules=lms.TotalRules(rules=rules) if rules else None)


def _create(weights: lms.NewGradeWeights, context: ApplyContext) -> GradeWeights:
    return GradeWeights.create(
        content=weights.SerializeToString(deterministic=True),
        author=context.author.username,
        set_ms=context.now_ms,
        reviewed=context.version >= FAIR_POINTS_VERSION,
    )


def _assignment_ids(past_term: int, *, only_published: bool = False) -> list[str]:
    """The ids of the term's assignments that are not withdrawn."""
    rows = Assignment.select(Assignment.number).order_by(Assignment.number)
    rows = rows.where(Assignment.past_term == past_term, Assignment.withdrawn_ms.is_null())
    if only_published:
        rows = rows.where(IS_PUBLISHED)
    return [ids.ASSIGNMENT.id(number) for number in values(rows)]


def current_rules() -> list[lms.TotalRule]:
    """The rules of the current term, without withdrawn assignments."""
    return with_assignments(stored_weights(0).rules.rules, {id_: id_ for id_ in _assignment_ids(0)})


def checked_weights(data: lms.NewGradeWeights, version: int = RULES_VERSION) -> lms.NewGradeWeights:
    """Returns the definition that this request would store. Raises LmsError INVALID_FIELD."""
    existing = set(_assignment_ids(0))
    rules = current_rules() if data.groups and not data.HasField("rules") else list(data.rules.rules)
    named = {name for rule in rules for name in (*rule.work.group_names, *rule.source.group_names)}
    _check_groups(data.groups, existing, named, version)
    check_rules(rules, data.groups, existing, scale_of(course_rules(0)), version)
    weights = _definition(data.groups, rules)
    if version >= GROUP_CHOICE_VERSION:
        if unknown := [id_ for id_ in data.uncounted.assignment_ids if id_ not in existing]:
            raise invalid_field("uncounted", "NO_SUCH_ASSIGNMENT", assignment=unknown[0])
        set_uncounted(weights, data.uncounted.assignment_ids)
        complete(weights, stored_weights(0), existing)
    return weights


def _check_groups(
    groups: Sequence[lms.GradeGroup], existing: Container[str], in_rules: Container[str], version: int
) -> None:
    fields = Fields()
    fields.at_most("groups", len(groups), GROUPS_MAX)
    fields.done()
    grouped: set[str] = set()
    for place, group in enumerate(groups):
        fields.line(f"groups[{place}].name", group.name, GROUP_NAME_MAX)
        fields.points(f"groups[{place}].weight_hundredths", group.weight_hundredths, 99)
        is_unused = not (weight_of(group) or group.name in in_rules)
        if is_unused and version >= SCALES_VERSION:
            fields.wrong(f"groups[{place}].weight", "WEIGHT_ZERO", group=group.name)
        elif is_unused or weight_of(group) > 10_000:
            sent = points_text(weight_of(group))
            fields.wrong(f"groups[{place}].weight", "OUT_OF_RANGE", min=1, max=100, sent=sent)
        for id_ in group.assignment_ids:
            if id_ not in existing or id_ in grouped:
                reason = "IN_TWO_GROUPS" if id_ in grouped else "NO_SUCH_ASSIGNMENT"
                fields.wrong(f"groups[{place}].assignment_ids", reason, assignment=id_)
            grouped.add(id_)
        most = max(0, len(group.assignment_ids) - 1)
        if version >= ASSIGNMENT_GROUPS_VERSION:
            fields.at_most(f"groups[{place}].drop_lowest", group.drop_lowest, DROPPED_MAX, "TOO_HIGH")
        elif group.drop_lowest > most:
            fields.wrong(f"groups[{place}].drop_lowest", "TOO_MANY_DROPPED", group=group.name, max=most)
    total = sum(weight_of(group) for group in groups if not group.extra_credit)
    if groups and all(group.extra_credit for group in groups):
        fields.wrong("groups", "ONLY_EXTRA_CREDIT")
    elif groups and abs(total - 10_000) > WEIGHTS_ROUNDING_MAX:
        fields.wrong("groups", "WEIGHTS_TOTAL", sent=points_text(total))
    if len({fixed_unicode.casefold(group.name) for group in groups}) < len(groups):
        fields.wrong("groups", "GROUP_REPEATED")
    fields.done()


@collection(lms.KIND_GRADE_WEIGHTS, noun="weights", see_all=EVERYONE)
def find_weights(search: Search) -> list[lms.Item]:
    row = newest_weights(search.past_term)
    if row is None or not search.includes(WEIGHTS_ID):
        return []
    return [_item(row, shown_name(row.author), only_published=search.principal.sees_only_open)]


def _item(row: GradeWeights, author: str, *, only_published: bool = False) -> lms.Item:
    """The definition as clients see it, without withdrawn assignments."""
    every = {id_: id_ for id_ in _assignment_ids(row.past_term, only_published=only_published)}
    stored = lms.NewGradeWeights.FromString(bytes(row.content))
    rules = with_assignments(stored.rules.rules, every)
    groups = [_with_assignments(group, every) for group in stored.groups]
    grouped = {id_ for group in groups for id_ in group.assignment_ids}.union(counted_by_rules(rules))
    data = lms.GradeWeights(
        groups=groups,
        rules=rules,
        ungrouped=[id_ for id_ in every if id_ not in grouped],
        need_group=needing_group(stored, every),
        author=author,
        set_at=timestamp(row.set_ms),
    )
    return lms.Item(id=WEIGHTS_ID, grade_weights=data)
