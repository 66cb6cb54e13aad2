"""Values that are words of the sentence."""

from __future__ import annotations

import re
from dataclasses import replace

from bot.understanding.mentions import Kind
from bot.understanding.values.source import Source, likeliest, value
from protos.words import folded

_QUOTES = "\"“”„«»'"


@value
def find_message(source: Source) -> str:
    return source.sentence.text


@value
def find_text(source: Source) -> str:
    """As typed, without the quotation marks around it."""
    whole, place = source.sentence.text, source.text
    text = whole[place.start : place.stop].strip().lstrip(":,").strip()
    if text and text[0] in _QUOTES and text[-1] in _QUOTES and not set(text[1:-1]) & set(_QUOTES[:-1]):
        text = text[1:-1].strip()
    # A mark at the end of the message belongs to the text.
    return text + whole[place.stop :] if text and not whole[place.stop :].strip("?!. ") else text


@value
def find_work(source: Source) -> str:
    """Only after a colon, so that no remark is handed in."""
    head, colon, rest = source.sentence.text.partition(":")
    return rest.strip() if source.text and colon and source.text.start >= len(head) else ""


@value
def find_subject(source: Source) -> str:
    if found := likeliest(source.mentions(Kind.MATERIAL)) or likeliest(
        replace(source, text=range(0)).mentions(Kind.MATERIAL)
    ):
        return next((each.title for each in source.course.materials if each.id == found), "")
    return find_text(source).rstrip("?!. ")


@value
def find_partners(source: Source) -> str:
    return re.sub(r" (?:and|und|&) ", ", ", find_subject(source))


@value
def find_username(source: Source) -> str:
    name = find_subject(source)
    return "" if " " in name else name


@value
async def find_keywords(source: Source) -> str:
    """A search needs all of its words, so everyday words are left out until it finds something."""
    words = source.unknown_words()
    rarest = sorted(words, key=lambda word: (source.vocabulary.is_word(folded(word)), -len(word)))
    for count in range(len(words), 0, -1):
        kept = " ".join(word for word in words if word in rarest[:count])
        if (await source.chat.lms.materials(kept)).items:
            return kept
    return " ".join(words)
