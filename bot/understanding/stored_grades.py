"""The grade from which a request such as "two more points for Ada" counts."""

from contextlib import suppress

from bot.chat import Chat
from bot.client import Grade, LmsError
from bot.commands.grading.graded_work import grade_of_work
from bot.core.bad_values import BadValue
from bot.core.phrases import plain_points


async def stored_grade(chat: Chat, work: str) -> Grade | None:
    """Also of work that was not handed in here, such as "A3 ada"."""
    with suppress(BadValue, LmsError):
        grade = await grade_of_work(chat, work) if work.startswith("S") or " " in work else None
        return None if grade is None or grade.excused else grade
    return None


async def stored_points(chat: Chat, work: str) -> str:
    grade = await stored_grade(chat, work)
    return plain_points(grade.earned) if grade else ""
