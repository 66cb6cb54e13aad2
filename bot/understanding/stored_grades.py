"""The grade from which a request such as "two more points for Ada" counts."""

from __future__ import annotations

from bot import arguments
from bot.chat import Chat
from bot.client import Grade
from bot.core.declarations.replaceable import Replaceable
from bot.core.errors import unless_failed
from bot.core.phrases import plain_points


async def stored_grade(chat: Chat, work: str) -> Grade | None:
    is_submission = arguments.is_item_id(work, "S")
    grade = await unless_failed(chat.lms.get(Grade, work)) if is_submission else None
    return None if grade is None or grade.excused else grade


@Replaceable
async def stored_points(chat: Chat, work: str) -> str:
    """Empty for a grade with a rubric, because the user has to say which criterion changes."""
    grade = await stored_grade(chat, work)
    return plain_points(grade.earned) if grade and not grade.rubric else ""
