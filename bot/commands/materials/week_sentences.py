"""Reads "move the slides to week 2". The tagger has no such intent, and takes it for a request about the
week or its materials, for an upload, or for a correction of the last upload."""

from collections.abc import Sequence

from bot.arguments.titles import id_of
from bot.arguments.weeks import week_meant, week_named, week_of
from bot.core.declarations.understanding import Reading
from documents.language.words import LINKING_WORDS, NEGATIONS, split
lazy from bot.understanding.guess import Guess
lazy from bot.understanding.intents import CORRECTION
lazy from bot.understanding.message import OFFERED_MIN, Message
lazy from bot.understanding.tags import EXCEPT, Span

CHANGE_WEEK, PUBLISH_WEEK, UPLOAD, MATERIALS = "change_week", "publish_week", "upload", "materials"
WORDS_MAX = 16


async def moved_material(message: Message, guess: Guess) -> Reading | None:
    """None unless the only values are a material and, after it, a week in which it is not."""
    if not _may_be_move(message, guess):
        return None
    name, text = guess.intent.name, message.text
    is_correction = name == CORRECTION
    spans = message.tagged.spans(guess.request, f"/{UPLOAD}" if is_correction else name)
    week = week_named(text[spans[-1].start : spans[-1].end]) if spans else None
    if week is None or any(span.arg == EXCEPT for span in spans):
        return None
    item, place = _material_in(message, spans[-1].start)
    if any(span.start not in place and not _is_week_of(message, span, item) for span in spans[:-1]):
        return None
    is_listed = item and text[place.stop : spans[-1].start].strip().lower() in {"and", "und"}
    # "The slides belong in week 3" begins with the material, unlike "open the slides in week 3".
    is_first = LINKING_WORDS.issuperset(word.text for word in split(text[: place.start]))
    if is_listed or (name == MATERIALS and (text.endswith("?") or not is_first)):
        return None
    if not item and _follows_upload(message) and guess.probability_of(CORRECTION) >= OFFERED_MIN:
        item = _only([each for each in message.recent.items if each.startswith("M")])
    moved = next((each for each in message.course.materials if each.id == item), None)
    if moved is None or week_of(moved) == week_meant(str(week), message.course.week_titles):
        return None
    return message.reading_with(CHANGE_WEEK, guess.probability, {"week": str(week), "material": item})


def _may_be_move(message: Message, guess: Guess) -> bool:
    name, words = guess.intent.name, split(message.text)
    if message.chat.incoming.files or len(words) > WORDS_MAX or any(word.text in NEGATIONS for word in words):
        return False
    if name == CORRECTION:
        return _follows_upload(message)
    return name in {CHANGE_WEEK, PUBLISH_WEEK} or (name in {UPLOAD, MATERIALS} and not guess.is_sure)


def _follows_upload(message: Message) -> bool:
    last = message.recent.request
    return bool(last and last.command == UPLOAD and message.recent.is_saved)


def _material_in(message: Message, end: int) -> tuple[str, range]:
    """The id of the material with the longest title before `end`, and where that is."""
    words = split(message.text[:end])
    places = (range(first.start, last.end) for at, first in enumerate(words) for last in words[at:])
    for place in sorted(places, key=len, reverse=True):
        typed = message.text[place.start : place.stop]
        has_id = any(each.id == typed for each in message.course.materials)
        if item := typed if has_id else id_of(typed, message.course.materials):
            return item, place
    return "", range(0)


def _is_week_of(message: Message, span: Span, item: str) -> bool:
    """The first week in "from week 3 to week 2"."""
    week = week_named(message.text[span.start : span.end])
    return week is not None and any(
        each.id == item and week_of(each) == week for each in message.course.materials
    )


def _only(ids: Sequence[str]) -> str:
    return ids[0] if len(set(ids)) == 1 else ""
