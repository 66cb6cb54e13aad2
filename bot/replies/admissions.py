"""A student's admission to an exam, for the replies about that exam."""

from bot.arguments.exams import exams_of
from bot.chat import Chat
from bot.client import Progress
from bot.core.errors import unless_failed
from bot.core.messages import Role
from bot.core.richtext import Content
from bot.replies.minimum_lines import minimum_list


async def own_admission(chat: Chat, assignment_id: str) -> list[Content]:
    """The student's minimums for this exam. Empty for other work, and for staff."""
    weights = await unless_failed(chat.lms.grade_weights()) if chat.role is Role.STUDENT else None
    if not weights or not any(assignment_id in exams_of(rule, weights) for rule in weights.rules):
        return []
    minimums = (
        each for own in await unless_failed(chat.lms.get_all(Progress)) or () for each in own.minimums
    )
    return minimum_list([each for each in minimums if assignment_id in exams_of(each.rule, weights)])
