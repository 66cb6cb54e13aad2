from tests.bot.commands.conftest import calendar, chat, classroom, client, clock, registry, shown_answers

__all__ = ["calendar", "chat", "classroom", "client", "clock", "registry", "shown_answers"]
