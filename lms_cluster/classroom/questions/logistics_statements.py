"""Finds the time or place of an event in announcements and FAQ answers."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from documents.language.words import stem, words_of
from storage.state.search import keywords, stems

QUOTES_MAX = 3
"""One quote is not enough: the newest announcement may cancel the usual hour this week."""
_EVENT = re.compile(
    r"\b(?:office hours?|consultations?|exams?|examinations?|finals?|midterms?|quiz(?:zes)?|tests?|lectures?"
    r"|class(?:es)?|tutorials?|recitations?|seminars?|labs?|sessions?|meetings?|presentations?|field trips?"
    r"|excursions?|sprechstunden?|prüfung(?:en)?|klausur(?:en)?|vorlesung(?:en)?|tutori(?:um|en)"
    r"|exkursion(?:en)?)\b"
)
ASKS_WHERE = re.compile(r"\b(?:where|room|place|building|link|wo|raum|ort)\b")
ASKS_WHEN = re.compile(
    r"\b(?:when|time|day|date|today|tomorrow|week|(?:mon|tues|wednes|thurs|fri)days?"
    r"|wann|uhrzeit|tag|datum|heute|morgen|woche)\b"
)
_ASKS_OTHERWISE = re.compile(
    r"\b(?:an?|why|how|what (?:is|are)(?! (?:the|your) office)|explain|means?|eine?|warum|wie"
    r"|(?:may|can|should) (?:i|we) (?:use|bring))\b"
)
SMALL_TALK = words_of("""
    hi hey hello thanks pls prof professor dr instructor instructors teacher know come go goes held hold
    holds take takes place next upcoming exactly usually regular today tomorrow week time day date room
    building link again now start starts begin begins end ends course monday tuesday wednesday thursday
    friday mondays tuesdays wednesdays thursdays fridays wann wo die der das den im in am ist sind
    findet finden statt heute morgen woche tag raum ort uhrzeit datum
""")
_SAYS_WHERE = re.compile(
    r"\b(?:room|raum|hall|hörsaal|building|gebäude|floor|campus|library|bibliothek|zoom|teams|online|https?)\b",
    re.IGNORECASE,
)
_MONTH = r"(?:jan|feb|mar|mär|apr|may|mai|jun|jul|aug|sep|oct|okt|nov|dec|dez)[a-z]*"
_SAYS_WHEN = re.compile(
    r"\b(?:\d{1,2}[:.]\d\d|\d{1,2} ?(?:am|pm|a\.m|p\.m|o'clock|uhr)|noon|midday|mittags?"
    r"|\d{4}-\d\d-\d\d|\d{1,2}\.\d{1,2}\.|(?:mon|tues|wednes|thurs|fri)days"
    r"|(?:montag|dienstag|mittwoch|donnerstag|freitag)s"
    rf"|\d{{1,2}}(?:st|nd|rd|th|\.)? (?:of )?{_MONTH}|{_MONTH} \d{{1,2}}"
    r"|cancel\w*|entfällt|fällt)\b",
    re.IGNORECASE,
)
_ONLY_ONCE = re.compile(
    r"\b(?:no|not|cancel\w*|moved|instead|today|tomorrow|this week|next week"
    r"|keine?|nicht|entfällt|fällt|verschoben|statt|heute|morgen|diese woche|nächste woche)\b",
    re.IGNORECASE,
)
_SENTENCE = re.compile(r"\S(?:[^\n.!?]|[.!?](?!\s+[A-ZÄÖÜ]|\s*$|\s*\n))*[.!?]*")


@dataclass(frozen=True, slots=True)
class Statement:
    """An announcement or an FAQ answer."""

    id: str
    text: str
    made_ms: int
    question: str = ""
    """The question of an FAQ answer."""


@dataclass(frozen=True, slots=True)
class Quote:
    """A part of the statement's text."""

    statement: Statement
    start: int
    end: int

    @property
    def text(self) -> str:
        return self.statement.text[self.start : self.end]


def find_announced(question: str, statements: Sequence[Statement]) -> list[Quote]:
    """Quotes that answer the question, newest first. Empty if no statement has the time or place. A
    cancellation alone is no answer: the usual hour may be in the materials."""
    asked = question.lower()
    where, when, event = ASKS_WHERE.search(asked), ASKS_WHEN.search(asked), _EVENT.search(asked)
    if event is None or _ASKS_OTHERWISE.search(asked):
        return []
    if not (where or when or "office hours" in asked or event.group() == asked.strip(" ?!.")):
        return []
    says = _SAYS_WHERE if where and not when else _SAYS_WHEN
    subject = {stem(word) for word in keywords(asked) if word not in SMALL_TALK}
    quotes = (quote for each in statements for quote in _quote_about(subject, says, each))
    found = list({quote.text: quote for quote in quotes}.values())
    usual = next((quote for quote in found if not _ONLY_ONCE.search(quote.text)), None)
    if usual is None:
        return []
    newest = found[:QUOTES_MAX]
    return newest if usual in newest else [*newest[:-1], usual]


def _quote_about(subject: set[str], says: re.Pattern[str], statement: Statement) -> Iterator[Quote]:
    """The first sentence that has the subject and the requested time or place."""
    for quote in sentences(statement):
        if says.search(quote.text) and subject <= stems(f"{statement.question} {quote.text}"):
            yield quote
            return


def sentences(statement: Statement) -> Iterator[Quote]:
    return (Quote(statement, *found.span()) for found in _SENTENCE.finditer(statement.text))


def beginning(statement: Statement, characters_max: int) -> Quote:
    """The first whole sentences that fit."""
    ends = (quote.end for quote in sentences(statement) if quote.end <= characters_max)
    return Quote(statement, 0, max(ends, default=min(len(statement.text), characters_max)))
