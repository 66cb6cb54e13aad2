"""The exams to which the minimums of the course total admit."""

from bot.chat import Chat
from bot.client import GradeWeights, RuleWork, TotalRule


def assignments_in(work: RuleWork, weights: GradeWeights) -> list[str]:
    groups = (group for group in weights.groups if group.name in work.group_names)
    return [*work.assignment_ids, *(id_ for group in groups for id_ in group.assignment_ids)]


def exams_of(rule: TotalRule, weights: GradeWeights) -> list[str]:
    return assignments_in(rule.admits_to, weights) if rule.admits_to else []


async def exams_with_admission(chat: Chat) -> list[str]:
    """Returns the ids of the assignments."""
    if not (weights := await chat.lms.grade_weights()):
        return []
    return list(dict.fromkeys(id_ for rule in weights.rules for id_ in exams_of(rule, weights)))
