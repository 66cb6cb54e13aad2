"""What a new definition of the course total keeps of the one before it."""

from collections.abc import Collection, Sequence

from lms_cluster.classroom.assignments.total_groups import set_uncounted
from lms_cluster.classroom.gradebook.total_rules import with_assignments
from lms_cluster.classroom.standing.stored_rules import assignments_in
from protos import lms_pb2 as lms


def complete(weights: lms.NewGradeWeights, before: lms.NewGradeWeights, existing: Collection[str]) -> None:
    """Adds what a request cannot name, and takes new resits out of their groups. `existing` has the ids of
    the assignments that are not withdrawn."""
    for group in before.groups:
        if successor := _successor(group, weights, existing):
            successor.assignment_ids.extend(each for each in group.assignment_ids if each not in existing)
    _keep_rules_of_withdrawn_work(weights, before, existing)
    counted_twice = _resits_beside_first_tries(weights) - _resits_beside_first_tries(before)
    for group in weights.groups:
        group.assignment_ids[:] = [each for each in group.assignment_ids if each not in counted_twice]
    set_uncounted(weights, [*before.uncounted.assignment_ids, *weights.uncounted.assignment_ids])


def _successor(
    old: lms.GradeGroup, weights: lms.NewGradeWeights, existing: Collection[str]
) -> lms.GradeGroup | None:
    """Returns the group with the same name, or else the one that has got all its work."""
    bonuses = [rule.work for rule in weights.rules.rules if rule.kind == lms.RULE_KIND_BONUS]
    groups = [each for each in weights.groups if all(each.name not in work.group_names for work in bonuses)]
    members = {each for each in old.assignment_ids if each in existing}
    same = [each for each in groups if each.name == old.name]
    renamed = [each for each in groups if members and members.issubset(each.assignment_ids)]
    return next(iter([*same, *renamed]), None)


def _keep_rules_of_withdrawn_work(
    weights: lms.NewGradeWeights, before: lms.NewGradeWeights, existing: Collection[str]
) -> None:
    """Clients see a rule without its withdrawn assignments, and not at all if it has no others."""
    rules, same_ids = weights.rules.rules, {id_: id_ for id_ in existing}
    for old in before.rules.rules:
        shown = with_assignments([old], same_ids)
        if shown and shown[0] in rules:
            rules[list(rules).index(shown[0])].CopyFrom(old)
        elif not shown and _still_fits(old, weights.groups, before.groups):
            rules.append(old)


def _still_fits(rule: lms.TotalRule, groups: Sequence[lms.GradeGroup], old: Sequence[lms.GradeGroup]) -> bool:
    """Whether the groups that the rule names still exist, and its resit has not joined one."""
    named = {name for work in (rule.work, rule.source, rule.admits_to) for name in work.group_names}
    grouped = {id_ for group in groups for id_ in group.assignment_ids}
    joined = grouped.difference(*(group.assignment_ids for group in old))
    has_groups = bool(groups) and named <= {group.name for group in groups}
    return has_groups and joined.isdisjoint(rule.source.assignment_ids)


def _resits_beside_first_tries(weights: lms.NewGradeWeights) -> set[str]:
    """Returns the ids of the resits that are in one group with the work that they replace. Only a cap or a
    limit shows that it is a resit, because a final exam can replace the midterm of its own group."""
    found: set[str] = set()
    for rule in (each for each in weights.rules.rules if each.cap or each.below):
        first_tries = set(assignments_in(rule.work, weights.groups)).difference(rule.source.assignment_ids)
        for group in weights.groups:
            if not first_tries.isdisjoint(group.assignment_ids):
                found.update(set(rule.source.assignment_ids).intersection(group.assignment_ids))
    return found
