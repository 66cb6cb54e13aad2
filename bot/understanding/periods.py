"""Counts "two more days" from the date of an item that the user has named only afterwards."""

from dataclasses import replace

from bot.chat import Chat
from bot.core.bad_values import BadValue
from bot.core.chat_state import Dialog
from bot.core.turn import dialog_steps as steps
from bot.understanding.course import read_course
from bot.understanding.intents import Template
from bot.understanding.tags import Span
from bot.understanding.values import Source, fill


async def with_dates(chat: Chat, dialog: Dialog) -> Dialog:
    """Each period of the dialog becomes a date, or else unused words."""
    command, course = chat.registry.commands[dialog.command], await read_course(chat)
    periods, dialog = dialog.periods, replace(dialog, periods={})
    for arg in (arg for arg in command.args if arg.name in periods.keys() - dialog.words.keys()):
        text = periods[arg.name]
        direction, _space, said = text.partition(" ")
        spans = [
            Span(f"{arg.name}.direction={direction}", 0, len(direction)),
            Span(f"{arg.name}.more", len(direction) + 1, len(text)),
        ]
        filled = await fill(Source(chat, course, text, words=dialog.words), Template(command.name, {}), spans)
        try:
            dialog = steps.fill(dialog, arg, filled.rows[0].get(arg.name, ""), {})
        except BadValue:
            dialog = steps.with_unused(dialog, [said])
    return replace(dialog, periods={})
