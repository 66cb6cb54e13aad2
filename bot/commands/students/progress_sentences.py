"""Only the course knows whether "the labs" are a group of its total, or only in its syllabus."""

from dataclasses import replace

from bot.core.declarations.understanding import Reading
lazy from bot.understanding.course_words import NameKind
lazy from bot.understanding.guess import Guess
lazy from bot.understanding.message import Message
lazy from bot.understanding.values.implied import assignments_named_in


async def weight_of_group(message: Message, guess: Guess) -> Reading | None:
    if guess.intent.name != "tutor.weights" or len(assignments_named_in(message.source)) == 1:
        return None
    matches = message.course.words.matches(message.tagged.inputs.words)
    if not any(NameKind.GROUP in each for each in matches):
        return None
    total = await message.reading(guess, "progress.total", ())
    return total and replace(total, probability=guess.probability)
