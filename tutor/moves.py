"""Recognises what a message asks for without naming a subject: more, an example, a reason, and so on.

The message is compared with the examples in moves.toml: by meaning, and by words until the embedding model is
loaded. A request that names an example, code or a formula is recognised by `requests`.
"""

from __future__ import annotations

import re
import tomllib
from dataclasses import dataclass
from functools import cache
from itertools import groupby
from pathlib import Path

from protos.shared.languages import is_english
from protos.shared.scripts import word_count
from tutor.index import Index
from tutor.keywords import terms
from tutor.requests import WANTED, is_request
from tutor.wording import refers_back

SIMILARITY_MIN = 0.6
"""A message has the move of the closest example if they are this similar."""
FOREIGN_SIMILARITY_MIN, FOREIGN_WORDS_MAX = 0.85, 4
"""The multilingual model finds all short texts similar: questions with a subject reach 0.83."""

NAME_TERMS_MAX = 3
CHANGE = "change"
"""The move that announces a new subject."""
CLARIFICATION, EXAMPLE, MORE = "clarification", "example", "more"
_IN_ANY_LANGUAGE = frozenset({MORE, EXAMPLE, CLARIFICATION, "reason", "method", "acknowledgement"})
"""The multilingual model confuses the other moves with subjects, as in "What is risk?"."""

_WORD = re.compile(r"\w+")
_LINK = re.compile(
    r"\W*(?:(?:ok(?:ay)?|hm+|oh|wait)\W+)*"
    r"(?:(?:and|but|so|or|also|then|vs|(?:what|how) about|same for|und|aber)\W+)+",
    re.IGNORECASE,
)
_ASKS = re.compile(
    r"\b(?:wh(?:at|y|en|ere|ich|o)s?|hows?|is|are|do|does|did|can|could|should|will|if|explain|tell|show|give"
    r"|list|name|define|describe|compare|summari[sz]e|vs)\b(?!\W*$)",
    re.IGNORECASE,
)
_FILLERS = frozenset(
    terms(
        "actually ah alright anyway aren't basically bit bitte btw can't didn't doesn't don't else even "
        "exactly gonna guess happen hey hm hmm idk isn't kind kinda know lol maybe mhm oh ok okay pls really "
        "sry sort still stuff sure thing think tho though thx type uh um version wanna way well won't "
        "something yeah yes"
    )
)


@dataclass(frozen=True, slots=True)
class Move:
    name: str
    examples: tuple[str, ...]
    question: str = ""
    """The question that is ranked, with the placeholder {subject} or {statement}. Empty if the move only asks
    to read on."""
    marks: re.Pattern[str] | None = None
    """Finds the words by which a text gives such an answer."""
    names: re.Pattern[str] | None = None
    """Finds the words by which a message asks for it. Only examples, code and formulas have them."""
    missing: str = ""
    """The reply if the materials have none. The bot translates it."""


def move_called(name: str) -> Move:
    return next(each for each in _moves() if each.name == name)


def named_move(message: str, subject: str = "") -> Move | None:
    """Returns the move that the message names, if its other words are those of a request or the subject."""
    text = " ".join(_WORD.findall(re.sub("['’]", "", message.lower())))
    found = [(move, name[0]) for move in _moves() if move.names for name in move.names.finditer(text)]
    if not found:
        return None
    named = found[-1][0]  # "example code" is code
    known = _FILLERS.union(terms(subject))
    for _, name in found:
        text = re.sub(rf"\b{name.strip()}\b", WANTED, text)
    words = [each for each in text.split() if each == WANTED or known.isdisjoint(terms(each))]
    return named if is_request([word for word, _ in groupby(words)]) else None


def move_of(message: str, index: Index | None) -> Move | None:
    """The move of the closest example; None if no example is close."""
    if named := named_move(message):
        return named
    multilingual = has_foreign_terms(message)
    if multilingual and not (
        index and index.is_foreign(message) and word_count(message) <= FOREIGN_WORDS_MAX
    ):
        return None
    typed = _words(message)
    asked = None
    if index:
        text = message.lower().strip("¿?？؟!！.。 ") if multilingual else " ".join(typed)
        asked = index.question(text, multilingual=multilingual)

    def similarity(example: str) -> float:
        words = _words(example)
        if index is None or asked is None:
            return 2 * len({*words} & {*typed}) / (len({*words}) + len({*typed}))
        return float(asked @ index.question(" ".join(words), multilingual=multilingual))

    moves = [each for each in _moves() if not multilingual or each.name in _IN_ANY_LANGUAGE]
    best, move = max(
        ((similarity(example), move) for move in moves for example in move.examples),
        key=lambda each: each[0],
    )
    return move if best >= (FOREIGN_SIMILARITY_MIN if multilingual else SIMILARITY_MIN) else None


def has_foreign_terms(text: str) -> bool:
    """Whether the text is not English, and has other words than the moves' examples. Its terms then say
    nothing about its subject, because they include its stop words."""
    return not is_english(text) and bool(own_terms(text))


def content_terms(text: str) -> list[str]:
    """The text's terms without fillers, such as "actually" and "stuff"."""
    return [term for term in terms(text) if term not in _FILLERS]


def without_link(text: str) -> str:
    """The text without a beginning such as "and" or "what about"."""
    link = _LINK.match(text)
    return (text[link.end() :] if link else "") or text


def is_full_question(text: str) -> bool:
    return _ASKS.search(text) is not None


def name_in(text: str) -> str:
    """The text without fillers at its ends, if it only names something: "the async kind" names "async"."""
    words = re.findall(r"\w[\w'’-]*", text)
    named = [at for at, word in enumerate(words) if content_terms(word)]
    if not 0 < len(named) <= NAME_TERMS_MAX or is_full_question(text) or refers_back(text):
        return ""
    return " ".join(words[named[0] : named[-1] + 1]) if is_english(text) else ""


def own_terms(text: str) -> list[str]:
    """The text's content terms without those of the moves' examples. These may be terms of a course, too, as
    "cost" is."""
    if named_move(text):
        return []
    return [term for term in content_terms(text) if term not in _example_terms()]


@cache
def _example_terms() -> frozenset[str]:
    return frozenset(term for move in _moves() for example in move.examples for term in terms(example))


def _words(text: str) -> list[str]:
    """The words without fillers, unless there is nothing else."""
    words = _WORD.findall(re.sub("['’]", "", text.lower()))
    return [word for word in words if not terms(word) or content_terms(word)] or words


@cache
def _moves() -> tuple[Move, ...]:
    written = tomllib.loads(Path(__file__).with_name("moves.toml").read_text(encoding="utf-8"))
    return tuple(
        Move(
            name,
            tuple(each.get("examples", ())),
            each.get("question", ""),
            re.compile(rf"\b(?:{each['marks']})\b", re.IGNORECASE) if "marks" in each else None,
            re.compile(rf"\b(?:{each['names']})\b") if "names" in each else None,
            each.get("missing", ""),
        )
        for name, each in written.items()
    )
