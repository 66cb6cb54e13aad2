"""Reads "give Ada the extension" as the answer to her request. The tagger cannot know that one waits."""

from dataclasses import replace

from bot.core.declarations.understanding import Reading
from bot.core.errors import unless_failed
lazy from bot.understanding.guess import Guess
lazy from bot.understanding.message import Message
lazy from bot.understanding.tags import GENERAL_TAGS
lazy from bot.understanding.values.implied import assignments_named_in


async def waiting_request(message: Message, guess: Guess) -> Reading | None:
    """Only for an extension without a date. An assignment counts if it is named, not if it was just shown."""
    spans = message.tagged.spans(guess.request, "extend") if guess.family == "extend" else ()
    said = sorted(span.arg for span in spans if span.arg not in GENERAL_TAGS)
    extension = await message.reading(guess) if said in (["student"], ["assignment", "student"]) else None
    if extension is None or extension.more_rows or not extension.words.keys() <= {"assignment", "student"}:
        return None
    is_named = "assignment" in said or assignments_named_in(message.source)
    fitting = [
        thread.id
        for thread in await unless_failed(message.chat.lms.waiting_time_requests()) or ()
        if thread.time_request and thread.student == extension.words.get("student")
        if not is_named or thread.time_request.assignment_id == extension.words.get("assignment")
    ]
    # Of several, the command asks which.
    words = {"decision": "grant", **({"request": fitting[0]} if len(fitting) == 1 else {})}
    grant = message.reading_with("decide", guess.probability, words)
    return replace(grant, unused=extension.unused) if fitting else None
