"""Which assignments a command makes sense for now. Commands declare these as their `sentence_fit`."""

from collections.abc import Sequence

from bot.chat import Chat
from bot.client import Assignment, Grade
from bot.core.declarations.args import Words
from bot.core.declarations.understanding import Suitability
from bot.core.errors import unless_failed


async def on_open_work(chat: Chat, words: Words, named: Sequence[Assignment]) -> Suitability:
    is_open = all(each.has_opened and not each.past_due for each in named)
    return Suitability.FITS if is_open else Suitability.UNTIMELY


async def on_grades(chat: Chat, words: Words, named: Sequence[Assignment]) -> Suitability:
    """Work that students cannot see has no grades."""
    if not all(each.is_published for each in named):
        return Suitability.IMPOSSIBLE
    return Suitability.FITS if all(each.past_due for each in named) else Suitability.UNTIMELY


async def on_own_grade(chat: Chat, words: Words, named: Sequence[Assignment]) -> Suitability:
    graded = {each.assignment_id for each in await unless_failed(chat.lms.get_all(Grade)) or ()}
    is_graded = bool(graded) and graded.issuperset(each.id for each in named)
    return Suitability.EXPECTED if is_graded else await on_grades(chat, words, named)
