from tests.bot.commands.conftest import calendar, chat, classroom, client, clock, registry, shown_answers
from tests.bot.web.conftest import at_any_speed, room

__all__ = [
    "at_any_speed",
    "calendar",
    "chat",
    "classroom",
    "client",
    "clock",
    "registry",
    "room",
    "shown_answers",
]
