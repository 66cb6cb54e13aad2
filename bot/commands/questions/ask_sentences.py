"""Finds the wish to leave out the name in a message for the instructors."""

from bot.core.declarations.understanding import Reading
from documents.language.words import NEGATIONS, split
lazy from bot.understanding.guess import Guess
lazy from bot.understanding.message import Message
lazy from bot.understanding.tags import ORDER


async def anonymous_message(message: Message, guess: Guess) -> Reading | None:
    """The words of an order reach nobody, so the wish for anonymity would be lost without a word."""
    if guess.intent.name != "ask_instructor.personal":
        return None
    orders = (span for span in message.tagged.spans(guess.request, guess.intent.name) if span.tag == ORDER)
    words = {word.text for span in orders for word in split(message.text[span.start : span.end])}
    is_wished = NEGATIONS.isdisjoint(words) and any(word.startswith("anonym") for word in words)
    return await message.reading(guess, "ask_instructor.private") if is_wished else None
