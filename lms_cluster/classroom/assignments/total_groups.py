"""An assignment's group in the course total, and its rule as a resit. Only the definition of the total
stores them."""

from __future__ import annotations

from lms_cluster.classroom import ids
from lms_cluster.classroom.standing.stored_rules import (
    assignments_in,
    extra_by_rules,
    grade_groups,
    newest_weights,
    stored_weights,
)
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from protos.limits import TOTAL_RULES_MAX
from storage.state.models.assignments import Assignment


def group_names(past_term: int) -> dict[str, str]:
    """Maps the id of each assignment in a group to the group's name."""
    return {id_: group.name for group in grade_groups(past_term) for id_ in group.assignment_ids}


def weights_with(assignment_id: str, name: str) -> lms.NewGradeWeights:
    """Returns the current definition with the assignment in this group, or in none for an empty name. Raises
    LmsError INVALID_FIELD."""
    weights, fields = stored_weights(0), Fields()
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
    return weights


def join_group(assignment_id: str, name: str) -> None:
    """Adds a new assignment. Raises LmsError INVALID_FIELD."""
    _amend(weights_with(assignment_id, name))


def add_resit(assignment_id: str, resit: lms.Resit) -> None:
    """Adds the rule for a new assignment. Raises LmsError INVALID_FIELD."""
    weights, fields, first_try = stored_weights(0), Fields(), resit.first_try_id
    is_in_group = first_try != assignment_id and first_try in group_names(0)
    if not is_in_group or Assignment.get_by_id(ids.ASSIGNMENT.number(first_try)).withdrawn_ms is not None:
        fields.wrong("resit.first_try_id", "RESIT_NEEDS_GROUP")
    elif first_try in extra_by_rules(weights.rules.rules):
        fields.wrong("resit.first_try_id", "RULE_NAMES_BONUS")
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
