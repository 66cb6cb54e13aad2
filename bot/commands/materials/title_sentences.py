"""A message that is only the title of a material opens it. The tagger would take it for a question."""

from bot.arguments.titles import id_of
from bot.core.declarations.understanding import Reading
lazy from bot.understanding.guess import FLOOR, Guess
lazy from bot.understanding.message import Message


async def typed_title(message: Message, guess: Guess) -> Reading | None:
    material = None if guess.is_sure else id_of(message.text, message.course.materials)
    return message.reading_with("materials", FLOOR, {"which": material}) if material else None
