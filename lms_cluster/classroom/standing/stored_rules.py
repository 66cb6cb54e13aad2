"""The weights, late days and letter grades of a term, as they are stored."""

from collections.abc import Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.rules_versions import EXPECTATIONS_VERSION
from protos import lms_pb2 as lms
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.grading import GradeWeights
from storage.state.models.syllabus import CourseRules

MINIMUMS = (lms.RULE_KIND_MINIMUM, lms.RULE_KIND_MISSED, lms.RULE_KIND_PASSED)
REPLACING_EXCUSES = (lms.REPLACED_EXCUSED, lms.REPLACED_LOWER_OR_EXCUSED)
_rules = CompiledSelect(CourseRules.select(CourseRules.content).where(CourseRules.past_term == PARAMETER))
_newest_weights = CompiledSelect(
    GradeWeights.select()
    .where(GradeWeights.past_term == PARAMETER)
    .order_by(GradeWeights.number.desc())
    .limit(1)
)


def course_rules(past_term: int) -> lms.CourseRules:
    """The term's late days and letter grades. The message is empty if none were set."""
    row = _rules.first(past_term)
    return lms.CourseRules.FromString(bytes(row[0]) if row else b"")


def regrade_deadline_ms(rules: lms.CourseRules, released_ms: int | None) -> int | None:
    """Returns the minute until which a student can request a regrade, or None if there is no limit."""
    if not rules.regrade_days or released_ms is None:
        return None
    return (released_ms // 60_000 + rules.regrade_days * 24 * 60) * 60_000


def store_rules(rules: lms.CourseRules) -> None:
    """Replaces the rules of the current term."""
    CourseRules.delete().where(CourseRules.past_term == 0).execute()
    if rules.ListFields():
        CourseRules.create(past_term=0, content=rules.SerializeToString(deterministic=True))


def newest_weights(past_term: int) -> GradeWeights | None:
    return _newest_weights.row(past_term)


def stored_weights(past_term: int) -> lms.NewGradeWeights:
    """The groups and rules of the term's course total. The message is empty if it is not defined."""
    row = newest_weights(past_term)
    return lms.NewGradeWeights.FromString(bytes(row.content) if row else b"")


def grade_groups(past_term: int) -> Sequence[lms.GradeGroup]:
    """The groups of the term's course total, or none if it is not defined."""
    return stored_weights(past_term).groups


def extra_credit_assignments(past_term: int) -> dict[int, int]:
    """The maximum in hundredths of a point of each one that is not withdrawn, by assignment number."""
    stored = stored_weights(past_term)
    return extra_credit_in(stored.groups, stored.rules.rules)


def voluntary_assignments(past_term: int) -> set[int]:
    """The numbers of extra credit and of resits. A test that only replaces a lower score is for everybody."""
    stored = stored_weights(past_term)
    rules = stored.rules.rules
    resits = [rule for rule in rules if rule.cap or rule.below or rule.replaces in REPLACING_EXCUSES]
    return {*extra_credit_in(stored.groups, rules), *_resits(resits, stored.groups)}


def limited_resits(stored: lms.NewGradeWeights, version: int) -> set[int]:
    """The numbers of the resits that have a cap or a limit, or replace only an excuse."""
    only_excuses = (lms.REPLACED_EXCUSED,) if version >= EXPECTATIONS_VERSION else ()
    rules = [rule for rule in stored.rules.rules if rule.cap or rule.below or rule.replaces in only_excuses]
    return _resits(rules, stored.groups)


def _resits(rules: Sequence[lms.TotalRule], groups: Sequence[lms.GradeGroup]) -> set[int]:
    """A resit has no group, and counts only by replacing another score."""
    resits = {id_ for rule in rules for id_ in rule.source.assignment_ids}
    resits.difference_update(*(group.assignment_ids for group in groups))
    return {ids.ASSIGNMENT.number(each) or 0 for each in resits}


def assignments_in(work: lms.RuleWork, groups: Sequence[lms.GradeGroup]) -> list[str]:
    named = (group for group in groups if group.name in work.group_names)
    return [*work.assignment_ids, *(id_ for group in named for id_ in group.assignment_ids)]


def counted_by_rules(rules: Sequence[lms.TotalRule]) -> list[str]:
    """The assignments that matter even in no group, such as a second try at a test."""
    lists = (rule.work if rule.kind in MINIMUMS else rule.source for rule in rules)
    return list(dict.fromkeys(id_ for work in lists for id_ in work.assignment_ids))


def extra_by_rules(rules: Sequence[lms.TotalRule]) -> list[str]:
    """The ids of the assignments that are extra credit within their groups."""
    return [id_ for rule in rules if rule.kind == lms.RULE_KIND_EXTRA for id_ in rule.work.assignment_ids]


def extra_credit_in(groups: Sequence[lms.GradeGroup], rules: Sequence[lms.TotalRule]) -> dict[int, int]:
    by_groups = [id_ for group in groups if group.extra_credit for id_ in group.assignment_ids]
    numbers = [ids.ASSIGNMENT.number(each) for each in (*by_groups, *extra_by_rules(rules))]
    if not numbers:
        return {}
    rows = Assignment.select().where(Assignment.number.in_(numbers) & Assignment.withdrawn_ms.is_null())
    return {row.number: row.maximum for row in rows}
