"""How the sentences of a script are read."""

from __future__ import annotations

from bot.chat import Chat
from bot.commands.for_scripts import scripts
from bot.understanding.stored_grades import stored_points


@scripts.instead_of(stored_points)
async def _ask_for_the_points(chat: Chat, work: str) -> str:
    """After "two more points", a script answers the question for the new grade."""
    return ""
