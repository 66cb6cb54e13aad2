"""Only the course knows whether "the project" is one of its assignments, or only in its syllabus."""

from dataclasses import replace

from bot.core.declarations.understanding import Reading
lazy from bot.understanding.guess import Guess
lazy from bot.understanding.message import Message
lazy from bot.understanding.values.implied import assignments_named_in


async def record_or_syllabus(message: Message, guess: Guess) -> Reading | None:
    if guess.intent.name == "tutor.weights" and len(assignments_named_in(message.source)) == 1:
        points = await message.reading(guess, "assignments.points")
        return points and replace(points, probability=guess.probability)
    if guess.is_staff or guess.family != "assignments" or not message.course.assignments:
        return None
    named = message.assignments_named(guess, guess.intent.name)
    if not named or any(named):
        return None
    whole_list, questions = await message.reading(guess), await message.question(guess)
    return replace(questions[0], probability=1.0, others=[whole_list]) if whole_list and questions else None
