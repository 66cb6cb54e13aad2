"""Reads "give Ada the extension" as the answer to her request. The tagger cannot know that one waits."""

from collections.abc import Sequence
from dataclasses import replace

from bot.core.declarations.understanding import Reading
from bot.core.errors import unless_failed
from bot.core.i18n import _
from bot.understanding.intents import intents
from bot.understanding.tags import GENERAL_TAGS, Span
from bot.understanding.values.implied import assignments_named_in
from bot.understanding.values.slot import Source

EXTEND, DECIDE = "extend", "decide"
_TARGETS = frozenset({"student", "assignment"})


async def for_waiting_request(source: Source, reading: Reading, spans: Sequence[Span]) -> Reading:
    """Only for an extension without a date. An assignment counts if it is named, not if it was just shown."""
    said = {span.arg for span in spans} - GENERAL_TAGS
    if reading.intent != EXTEND or reading.more_rows or "student" not in reading.words:
        return reading
    if not _TARGETS.issuperset({*said, *reading.words}):
        return reading
    is_named = "assignment" in said or assignments_named_in(source)
    fitting = [
        thread.id
        for thread in await unless_failed(source.chat.lms.waiting_time_requests()) or ()
        if thread.time_request and thread.student == reading.words["student"]
        if not is_named or thread.time_request.assignment_id == reading.words.get("assignment")
    ]
    if not fitting:
        return reading
    intent = intents()[DECIDE]
    # Of several, the command asks which.
    words = {**intent.templates[0].fixed_words, **({"request": fitting[0]} if len(fitting) == 1 else {})}
    return replace(reading, intent=DECIDE, label=_(intent.label), command=DECIDE, words=words, others=())
