"""An assignment's group in the course total. It is stored only in the definition of the total."""

from __future__ import annotations

from lms_cluster.classroom.standing.stored_rules import (
    assignments_in,
    grade_groups,
    newest_weights,
    stored_weights,
)
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms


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
    """Adds a new assignment. That changes no total, so the definition keeps its author and its date. Raises
    LmsError INVALID_FIELD."""
    weights = weights_with(assignment_id, name)
    if row := newest_weights(0):
        row.content = weights.SerializeToString(deterministic=True)
        row.save()
