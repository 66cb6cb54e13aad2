"""Reads "undo the zeros" as /undo. The tagger cannot know that these are the user's last change."""

from bot.core.declarations.understanding import Reading
from bot.core.messages import UNDO
from bot.core.parsing.vocabulary import is_undo_label
lazy from bot.understanding.guess import Guess
lazy from bot.understanding.message import Message


async def last_change(message: Message, guess: Guess) -> Reading | None:
    dialog, commands = message.chat.state.dialog, {each.command for each in guess.intent.templates}
    is_last = any(each.command in commands and each.undo_ids for each in message.chat.state.changes[-1:])
    if dialog or not is_last or not any(map(is_undo_label, message.text.split())):
        return None
    if any(not span.fixed for span in message.tagged.spans(guess.request, guess.intent.name)):
        return None  # it names somebody or something, which may be another change
    return message.reading_with(UNDO, guess.probability, {})
