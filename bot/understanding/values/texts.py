"""Values that are words of the sentence."""

from __future__ import annotations

import re
from dataclasses import replace
from itertools import pairwise

from bot.understanding.address import end_of_address, latest_start_of_comment, start_of_comment
from bot.understanding.intents import Template, family
from bot.understanding.mentions import Kind
from bot.understanding.model import Model
from bot.understanding.sentence import Sentence
from bot.understanding.values.source import Source, likeliest, value
from bot.understanding.wording import FILLERS, wording
from protos.shared.names_nouns import NOUNS
from protos.shared.words import folded

SENT_TEXTS = frozenset({"text", "letter", "comment", "work"})
"""The values that go to a person."""
_FOUND_BY_MODEL = frozenset({"text", "comment", "title", "work", "subject", "partners", "username"})
_NEW_CLAUSE = re.compile(
    r"\w+ing|which|where|when|but|then|because|available|opens|starts|begins|closes|ends|expires|deadline"
    r"|aber|dann|f(ä|ae?)llig|startet|beginnt|endet|schlie(ß|ss)t|abgabe|frist"
)
_TERMS = frozenset(kind.value for kind in (Kind.TITLE, Kind.TOPIC, Kind.EITHER))
_CALLED = frozenset({"called", "named", "titled", "namens"})
_QUOTES = "\"“”„«»'"


def text_place(model: Model, sentence: Sentence, intent: str, template: Template) -> range:
    """Returns the value of `Source.text`. The model only says whether there is a text, and where it is for
    the search for other values: `address` decides what goes to a person."""
    names = template.value_names
    if "text" in names and (start := end_of_address(sentence)):
        return range(start, len(sentence.text))
    place = range(0) if names.isdisjoint(_FOUND_BY_MODEL) else model.text_place(sentence, intent)
    if "comment" in names and (latest := latest_start_of_comment(sentence, has_points="points" in names)):
        return range(min(latest, place.start) if place else latest, len(sentence.text))
    if "title" in names and (place := place or _noun_as_title(sentence)):
        return range(place.start, _end_of_title(sentence, place.stop, family(intent)))
    return place


def _end_of_title(sentence: Sentence, end: int, name: str) -> int:
    """The model stops at a word of any command, as in "Midterm review". A title goes on until a mark, a
    value, a new clause or a word of its own family `name`."""
    for token in (each for each in sentence.tokens if each.start >= end):
        word = token.text
        is_wording = word in FILLERS or word in wording(name) or _NEW_CLAUSE.fullmatch(word)
        if is_wording or not (word.isalpha() or word in _TERMS) or not sentence.text[end - 1].isalnum():
            break
        end = token.end
    return end


def _noun_as_title(sentence: Sentence) -> range:
    """The model reads no capitals, so it takes the title in "new homework Lab report" for a kind of work."""
    title = range(0)
    for before, word in pairwise(sentence.tokens):
        is_noun = before.text in NOUNS and word.text in NOUNS
        if (is_noun or before.text in _CALLED) and (title or sentence.text[word.start].isupper()):
            title = range(title.start or word.start, word.end)
        elif title:
            break
    return title


@value
def find_message(source: Source) -> str:
    return source.sentence.text


@value
def find_letter(source: Source) -> str:
    """The whole message, without an address at its beginning."""
    return _text_from(source, end_of_address(source.sentence))


@value
def find_text(source: Source) -> str:
    """The message without its address, or nothing if it has no text to send: "make an announcement"."""
    return find_letter(source) if source.text else ""


@value
def find_comment(source: Source) -> str:
    """The text without the words that say which item it is about, and with how many points."""
    sentence, before = source.sentence, source.sentence.text[: source.text.start].rstrip()
    latest = len(before.rstrip(_QUOTES[:-1]))
    start = start_of_comment(sentence, latest, has_points="points" in source.words) if source.text else 0
    return _text_from(source, start) if start else find_text(source)


def _text_from(source: Source, start: int) -> str:
    """Returns the rest of the message. After an address, quotation marks around it are removed."""
    source.taken.append(range(len(source.sentence.text)))
    text = source.sentence.text[start:].strip()
    return _unquoted(text) if start else text


def _unquoted(text: str) -> str:
    is_quoted = len(text) > 1 and text[0] in _QUOTES and text[-1] in _QUOTES
    return text[1:-1].strip() if is_quoted and not set(text[1:-1]) & set(_QUOTES[:-1]) else text


@value
def find_title(source: Source) -> str:
    """The words that the model has found, which can be anywhere in the message."""
    whole, place = source.sentence.text, source.text
    title = _unquoted(whole[place.start : place.stop].strip().lstrip(":,").strip())
    # A mark at the end of the message belongs to it.
    return title + whole[place.stop :] if title and not whole[place.stop :].strip("?!. ") else title


@value
def find_work(source: Source) -> str:
    """The text to hand in. It has to follow a colon, so that no remark is handed in."""
    head, colon, rest = source.sentence.text.partition(":")
    return rest.strip() if source.text and colon and source.text.start >= len(head) else ""


@value
def find_subject(source: Source) -> str:
    anywhere = replace(source, text=range(0))
    if found := likeliest(source.mentions(Kind.MATERIAL)) or likeliest(anywhere.mentions(Kind.MATERIAL)):
        source.take(*(each for each in anywhere.mentions(Kind.MATERIAL) if each.value == found))
        return next((each.title for each in source.course.materials if each.id == found), "")
    return find_title(source).rstrip("?!. ")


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
        if await source.chat.lms.materials(kept, limit=1):
            return kept
    return " ".join(words)
