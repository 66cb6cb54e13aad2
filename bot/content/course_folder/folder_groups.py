"""How a folder's assignments count in the course total, if their entries name no group."""

from collections.abc import Sequence

from bot.arguments.total_groups import likely_group
from bot.client import Assignment, AssignmentRules, GradeWeights, Placement, TotalRule
from bot.content.course_folder.folder_assignments import FolderAssignment
from bot.content.course_folder.steps import Plan
from bot.replies.rule_lines import MINIMUMS


async def likely_groups(plan: Plan) -> dict[str, str]:
    """Maps the place of each such graded assignment to its likely group, or to an empty name if none fits.
    It leaves out work that a rule of the folder names, and is empty without a course total."""
    declared, tasks = plan.contents.weights, plan.contents.assignments
    weights = await plan.lms.grade_weights()
    if declared.groups:
        rules = declared.rules or (weights.rules if weights else ())
        weights = GradeWeights(groups=tuple(declared.groups), rules=tuple(rules), set_at=plan.calendar.now())
    in_rules = _named_in(declared.rules or ())
    unplaced = [
        each
        for each in tasks
        if not (each.group or each.practice or each.place in in_rules) and each.content.maximum
    ]
    if weights is None or not unplaced:
        return {}
    known = [*await plan.lms.get_all(Assignment, without_counts=True), *map(_as_assignment, tasks)]
    return {
        each.place: likely_group(each.content.title, weights, known, is_quiz=bool(each.questions))
        for each in unplaced
    }


def _named_in(rules: Sequence[TotalRule]) -> set[str]:
    works = (rule.source or rule.work for rule in rules if rule.source or rule.kind in MINIMUMS)
    return {place for work in works for place in work.assignment_ids}


def _as_assignment(task: FolderAssignment) -> Assignment:
    return Assignment(
        title=task.content.title,
        rules=AssignmentRules(group=task.group or ""),
        everybodys_due=task.content.due,
        questions=len(task.questions),
        placement=Placement(),
    )
