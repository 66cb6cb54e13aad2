"""What a card says about moving an assignment to another group of the course total."""

from dataclasses import replace

from bot.chat import Chat
from bot.client import Assignment, weights_change
from bot.core.errors import unless_failed
from bot.core.i18n import _
from bot.core.richtext import Content
from bot.replies.total_changes import total_changes


async def move_lines(chat: Chat, assignment: Assignment, group: str) -> list[Content]:
    """`group` is the one after the change, or empty."""
    if group == assignment.rules.group or (weights := await chat.lms.grade_weights()) is None:
        return []
    if not assignment.graded and not assignment.drafts:
        return []
    groups = []
    for each in weights.groups:
        others = [id_ for id_ in each.assignment_ids if id_ != assignment.id]
        groups.append(replace(each, assignment_ids=(*others, *[assignment.id] * (each.name == group))))
    changes = (
        await unless_failed(total_changes(chat, weights_change(groups, uncounted=[assignment.id]))) or []
    )
    return [_("It has grades, so the course totals are recalculated."), *changes]
