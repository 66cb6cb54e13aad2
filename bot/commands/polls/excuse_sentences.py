"""The tagger cannot know that an excuse to remove is for a coming meeting. /attendance can remove those."""

from dataclasses import replace

from bot.client import Register
from bot.core.declarations.understanding import Reading
from bot.core.errors import unless_failed
lazy from bot.understanding.guess import Guess
lazy from bot.understanding.message import Message


async def coming_excuse(message: Message, guess: Guess) -> Reading | None:
    if guess.intent.name != "remove_excuse":
        return None
    registers = await unless_failed(message.chat.lms.get_all(Register)) or []
    if not any(register.advance_excuses for register in registers):
        return None
    student = [span for span in message.tagged.spans(guess.request, "attendance") if span.arg == "student"]
    reading = await message.reading(guess, "attendance", student)
    return reading and replace(reading, probability=guess.probability)
