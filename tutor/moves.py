"""Recognises what a message asks for without naming a subject: more, an example, a reason, and so on.

The message is compared with the examples in moves.toml: by meaning, and by words until the embedding model is
loaded. A request that names an example, code or a formula is recognised by `requests`.
"""

import re
import tomllib
from dataclasses import dataclass
from functools import cache
from itertools import groupby
from pathlib import Path

from documents.language.languages import is_english
from documents.language.scripts import word_count
from tutor.index import Index
from tutor.keywords import terms
from tutor.requests import WANTED, is_frame, is_request
from tutor.wording import is_full_question, refers_back

SIMILARITY_MIN = 0.6
"""A message has the move of the closest example if they are this similar."""
FOREIGN_SIMILARITY_MIN, FOREIGN_WORDS_MAX = 0.85, 4
"""The multilingual model finds all short texts similar: questions with a subject reach 0.83."""

NAME_TERMS_MAX = 3
LEAD_WORDS_MAX = 8
CHANGE = "change"
"""The move that announces a new subject."""
ASIDE, CLARIFICATION, EXAMPLE, MORE = "aside", "clarification", "example", "more"
_IN_ANY_LANGUAGE = frozenset({MORE, EXAMPLE, CLARIFICATION, "reason", "method", "acknowledgement"})
"""The multilingual model confuses the other moves with subjects, as in "What is risk?"."""

_WORD = re.compile(r"\w+")
_CLAUSE_END = re.compile(r"(?<=[,;:.!?])\s+|\s+[-–—]\s+")


@dataclass(frozen=True, slots=True)
class Move:
    name: str
    examples: tuple[str, ...]
    question: str = ""
    """The question that is ranked, with the placeholder {subject} or {statement}. Empty if the move only asks
    to read on."""
    missing: str = ""
    """For an example, code or a formula: the reply if the materials have none. The bot translates it."""


def move_called(name: str) -> Move:
    return next(each for each in _moves() if each.name == name)


def named_move(message: str, subject: str = "") -> Move | None:
    """Returns the move that the message names, if its other words are those of a request or the subject."""
    text, found = " ".join(_WORD.findall(re.sub("['’]", "", message.lower()))), []
    for example, move in _wanted():
        if example in text:
            text, count = re.subn(rf"\b{example}s?\b", WANTED, text)
            found += [move] * count
    if not found:
        return None
    known = _aside_terms().union(terms(subject))
    words = [each for each in text.split() if each == WANTED or known.isdisjoint(terms(each))]
    named = max(found, key=_moves().index)  # "example code" is code
    return named if is_request([word for word, _ in groupby(words)]) else None


@cache
def _wanted() -> list[tuple[str, Move]]:
    """The examples that can stand in a request, the longest first. "Show me" can also lead to a subject."""
    found = [(example, move) for move in _moves() if move.missing for example in move.examples]
    return sorted((each for each in found if not is_frame(each[0].split())), key=lambda each: -len(each[0]))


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

    moves = [each for each in _by_meaning() if not multilingual or each.name in _IN_ANY_LANGUAGE]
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
    return [term for term in terms(text) if term not in _aside_terms()]


def without_lead(message: str, index: Index | None) -> tuple[str, bool]:
    """Removes what only leads in, such as "ok, got it." Also returns whether that announces a new subject."""
    text, changes = message, False
    while len(clauses := _CLAUSE_END.split(text, maxsplit=1)) > 1 and content_terms(clauses[1]):
        move = None if own_terms(clauses[0]) else move_of(clauses[0], index)
        if content_terms(clauses[0]) and (move is None or move.question):
            break
        text, changes = clauses[1], changes or (move is not None and move.name == CHANGE)
    words = text.split()
    for at in range(2, min(len(words), LEAD_WORDS_MAX)):
        lead, rest = " ".join(words[:at]), " ".join(words[at:])
        begins_subject = content_terms(words[at]) or is_full_question(" ".join(words[at : at + 2]))
        if terms(words[at - 1]) or not (begins_subject and content_terms(lead) and own_terms(rest)):
            continue
        if not own_terms(lead) and _announces_change(lead):
            return rest, True
    return text, changes


def _announces_change(lead: str) -> bool:
    said = set(content_terms(lead))
    return any(said == set(content_terms(each)) and _has(lead, each) for each in move_called(CHANGE).examples)


def _has(text: str, example: str) -> bool:
    return " ".join(_words(example)) in " ".join(_words(text))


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
    return frozenset(term for move in _by_meaning() for example in move.examples for term in terms(example))


@cache
def _aside_terms() -> frozenset[str]:
    return frozenset(terms(" ".join(move_called(ASIDE).examples)))


def _by_meaning() -> list[Move]:
    """Code and formulas must be named: many subjects are close to them in meaning."""
    return [each for each in _moves() if each.name == EXAMPLE or not (each.missing or each.name == ASIDE)]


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
            each.get("missing", ""),
        )
        for name, each in written.items()
    )
