"""Who can still gain from a resit that has a cap, or that replaces only a failed or excused score."""

from collections.abc import Collection, Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.rules_versions import RULES_VERSION
from lms_cluster.classroom.standing.stored_grades import counting_grades, newest_grades
from lms_cluster.classroom.standing.stored_rules import assignments_in, limited_resits, stored_weights
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.submissions import Submission
from storage.state.sets import among


def resit_takers(
    assignments: Sequence[Assignment], students: Collection[str], version: int = RULES_VERSION
) -> dict[int, set[str]]:
    """Maps the number of each such resit among the assignments to the students who may need it. That is
    everybody except those whose released grades for the first try are too good to be replaced."""
    takers: dict[int, set[str]] = {}
    for past_term in sorted({row.past_term for row in assignments}):
        stored = stored_weights(past_term)
        for number in sorted(limited_resits(stored, version).intersection(row.number for row in assignments)):
            takers[number] = set()
            for rule in stored.rules.rules:
                if ids.ASSIGNMENT.id(number) in rule.source.assignment_ids:
                    takers[number] |= _replaceable(rule, stored.groups, students)
    return takers


def _replaceable(
    rule: lms.TotalRule, groups: Sequence[lms.GradeGroup], students: Collection[str]
) -> set[str]:
    """The students with a score that the rule could replace, or with none yet."""
    limit = rule.below or rule.cap
    if not limit and rule.replaces != lms.REPLACED_EXCUSED:
        return set(students)
    numbers = [ids.ASSIGNMENT.number(each) or 0 for each in assignments_in(rule.work, groups)]
    named = Assignment.select().where(among(Assignment.number, numbers))
    first_tries = list(named.where(Assignment.withdrawn_ms.is_null()))
    settled = set(students if first_tries else ())
    for row in first_tries:
        theirs = (Submission.assignment == row.number) & among(Submission.student, students)
        settled &= {
            grade.student
            for grade in counting_grades(newest_grades(theirs, released=True), best=row.best_attempt)
            if not grade.excused and 100 * 100 * grade.score >= limit * row.maximum
        }
    return set(students) - settled
