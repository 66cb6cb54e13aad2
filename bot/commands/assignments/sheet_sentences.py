"""The tagger cannot know that the name in "replace Five logs with this" is no material's."""

from bot.core.declarations.understanding import Reading
lazy from bot.understanding.guess import Guess
lazy from bot.understanding.message import Message


async def replaced_sheet(message: Message, guess: Guess) -> Reading | None:
    spans = message.tagged.spans(guess.request, "upload") if guess.family == "upload" else ()
    upload = await message.reading(guess) if any(span.arg == "replaces" for span in spans) else None
    name = upload.words.get("replaces", "") if upload else ""
    is_material = any(each.id == name for each in message.course.materials)
    assignments = message.assignments_like(name) if name and not is_material else []
    if len(assignments) != 1:
        return None
    words = {"assignment": assignments[0], "field": "files", "value": "new"}
    return message.reading_with("changeassignment", guess.probability, words)
