"""How an assignment counts in the course total: in a group, as a resit, or not at all. Only the definition
of the total stores that.

A stored definition without `uncounted` is from before GROUP_CHOICE_VERSION. In it, all work that is in no
group and no rule does not count.
"""

from collections.abc import Collection, Iterable

from lms_cluster.classroom import ids
from lms_cluster.classroom.quiz_content.quiz_questions import quizzes_of
from lms_cluster.classroom.rules_versions import GROUP_CHOICE_VERSION
from lms_cluster.classroom.standing.stored_rules import (
    assignments_in,
    counted_by_rules,
    extra_by_rules,
    grade_groups,
    newest_weights,
    stored_weights,
)
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import TOTAL_RULES_MAX
from storage.state.models.assignments import Assignment
from storage.state.models.grading import GradeVersion
from storage.state.models.submissions import Submission
from storage.state.sets import among, values


def group_names(past_term: int) -> dict[str, str]:
    """Maps the id of each assignment in a group to the group's name."""
    return {id_: group.name for group in grade_groups(past_term) for id_ in group.assignment_ids}


def counted_work(weights: lms.NewGradeWeights) -> set[str]:
    """The ids of the assignments in a group or in a rule."""
    grouped = {id_ for group in weights.groups for id_ in group.assignment_ids}
    return grouped.union(counted_by_rules(weights.rules.rules))


def without_choice(weights: lms.NewGradeWeights, assignment_ids: Iterable[str]) -> list[str]:
    """Returns those of the assignments of which the definition says neither that they count, nor that they
    do not."""
    if not (weights.groups and weights.HasField("uncounted")):
        return []
    decided = counted_work(weights).union(weights.uncounted.assignment_ids)
    return [id_ for id_ in assignment_ids if id_ not in decided]


def needing_group(weights: lms.NewGradeWeights, assignment_ids: Iterable[str]) -> list[str]:
    """Returns the graded work without a choice. Practice quizzes and work without points need none."""
    if not (
        numbers := [ids.ASSIGNMENT.number(each) or 0 for each in without_choice(weights, assignment_ids)]
    ):
        return []
    rows = Assignment.select(Assignment.number, Assignment.points, Assignment.hundredths)
    rows = rows.where(among(Assignment.number, numbers), Assignment.withdrawn_ms.is_null())
    graded = sorted(row.number for row in rows if row.maximum)
    practice = {number for number, quiz in quizzes_of(graded).items() if quiz.practice}
    return [ids.ASSIGNMENT.id(number) for number in graded if number not in practice]


def require_group(assignment: Assignment, version: int) -> None:
    """Is called before a release. Raises LmsError NEEDS_GROUP."""
    id_ = ids.ASSIGNMENT.id(assignment.number)
    if (
        version >= GROUP_CHOICE_VERSION
        and not assignment.past_term
        and needing_group(stored_weights(0), [id_])
    ):
        raise lms_error("NEEDS_GROUP", assignment=id_)


def set_uncounted(weights: lms.NewGradeWeights, assignment_ids: Collection[str]) -> None:
    """Records that these assignments do not count, except those in a group or in a rule."""
    uncounted = set(assignment_ids) - counted_work(weights)
    weights.uncounted.SetInParent()
    weights.uncounted.assignment_ids[:] = sorted(uncounted)


def keep_graded_work_uncounted() -> None:
    """Converts the current term's definition. Ungrouped work with a grade stays out of the total, and other
    ungrouped work needs a group."""
    weights = stored_weights(0)
    if weights.groups and not weights.HasField("uncounted"):
        graded = Submission.select(Submission.assignment).join(GradeVersion)
        rows = Assignment.select(Assignment.number).where(Assignment.past_term == 0)
        set_uncounted(weights, [*map(ids.ASSIGNMENT.id, values(rows.where(Assignment.number.in_(graded))))])
        _amend(weights)


def _is_resit(rule: lms.TotalRule) -> bool:
    """Whether the rule makes its source a resit, if that is in no group."""
    has_form = rule.replaces == lms.REPLACED_LOWER_OR_EXCUSED or rule.cap or rule.below
    return rule.kind == lms.RULE_KIND_REPLACE and bool(has_form and rule.source.assignment_ids)


def weights_with(assignment_id: str, name: str, version: int) -> lms.NewGradeWeights:
    """Returns the current definition with the assignment in this group. With an empty name it does not
    count. Raises LmsError INVALID_FIELD."""
    weights, fields = stored_weights(0), Fields()
    if version >= GROUP_CHOICE_VERSION and name and assignment_id not in group_names(0):
        _end_resit(weights, assignment_id, fields)
    for group in weights.groups:
        others = [each for each in group.assignment_ids if each != assignment_id]
        group.assignment_ids[:] = [*others, assignment_id] if group.name == name else others
    if name and all(group.name != name for group in weights.groups):
        fields.wrong("group", "NO_SUCH_GROUP")
    for rule in weights.rules.rules:
        if rule.kind == lms.RULE_KIND_BONUS and name in rule.work.group_names:
            fields.wrong("group", "GROUP_IS_BONUS", group=name)
        if all(assignment_id in assignments_in(work, weights.groups) for work in (rule.work, rule.admits_to)):
            fields.wrong("group", "GROUP_ADMITS_TO_IT", group=name)
    fields.done()
    if version >= GROUP_CHOICE_VERSION:
        set_uncounted(weights, [*weights.uncounted.assignment_ids, assignment_id])
    return weights


def _end_resit(weights: lms.NewGradeWeights, assignment_id: str, fields: Fields) -> None:
    """A resit can join a group only if its first try is withdrawn. It then loses its rule."""
    for rule in list(weights.rules.rules):
        if _is_resit(rule) and assignment_id in rule.source.assignment_ids:
            numbers = [ids.ASSIGNMENT.number(each) for each in rule.work.assignment_ids]
            first_tries = Assignment.select().where(Assignment.number.in_(numbers))
            if rule.work.group_names or first_tries.where(Assignment.withdrawn_ms.is_null()).exists():
                fields.wrong("group", "RESIT_IN_GROUP")
                return
            weights.rules.rules.remove(rule)


def join_group(assignment_id: str, name: str, version: int) -> None:
    """Adds a new assignment. With an empty name it does not count. Raises LmsError INVALID_FIELD."""
    _amend(weights_with(assignment_id, name, version))


def add_resit(assignment_id: str, resit: lms.Resit, version: int) -> None:
    """Adds the rule for a new assignment. Raises LmsError INVALID_FIELD."""
    weights, fields, first_try = stored_weights(0), Fields(), resit.first_try_id
    is_in_group = first_try != assignment_id and first_try in group_names(0)
    if not is_in_group or Assignment.get_by_id(ids.ASSIGNMENT.number(first_try)).withdrawn_ms is not None:
        fields.wrong("resit.first_try_id", "RESIT_NEEDS_GROUP")
    elif first_try in extra_by_rules(weights.rules.rules):
        fields.wrong("resit.first_try_id", "RULE_NAMES_BONUS")
    if version >= GROUP_CHOICE_VERSION and assignment_id in group_names(0):
        fields.wrong("group", "RESIT_IN_GROUP")
    fields.at_most("resit.cap", resit.cap, 10_000, "TOO_HIGH")
    fields.at_most("rules", len(weights.rules.rules) + 1, TOTAL_RULES_MAX)
    fields.done()
    weights.rules.rules.add(
        kind=lms.RULE_KIND_REPLACE,
        work=lms.RuleWork(assignment_ids=[first_try]),
        source=lms.RuleWork(assignment_ids=[assignment_id]),
        replaces=lms.REPLACED_LOWER_OR_EXCUSED,
        cap=resit.cap,
    )
    _amend(weights)


def _amend(weights: lms.NewGradeWeights) -> None:
    """New work changes no total, so the definition keeps its author and its date."""
    if row := newest_weights(0):
        row.content = weights.SerializeToString(deterministic=True)
        row.save()
