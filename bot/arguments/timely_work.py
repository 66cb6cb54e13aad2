"""Which assignments a command makes sense for now. Commands declare these as their `sentence_fit`."""

from collections.abc import Sequence

from bot.chat import Chat
from bot.client import Assignment
from bot.core.declarations.args import Words
from bot.core.declarations.understanding import Suitability


async def on_open_work(chat: Chat, words: Words, named: Sequence[Assignment]) -> Suitability:
    is_open = all(each.has_opened and not each.past_due for each in named)
    return Suitability.FITS if is_open else Suitability.UNTIMELY


async def on_grades(chat: Chat, words: Words, named: Sequence[Assignment]) -> Suitability:
    """Work that students cannot see has no grades."""
    if not all(each.is_published for each in named):
        return Suitability.IMPOSSIBLE
    return Suitability.FITS if all(each.past_due for each in named) else Suitability.UNTIMELY
