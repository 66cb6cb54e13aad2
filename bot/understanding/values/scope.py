"""What a question is about if it names no single assignment: some days, or the latest work."""

from __future__ import annotations

import re
from contextlib import suppress

from bot.arguments import days
from bot.commands.submissions.arrival import ANY, HOMEWORK, QUIZ
from bot.core.command import BadValue
from bot.understanding.mentions import Kind
from bot.understanding.times import period
from bot.understanding.values.source import Source, value
from protos.shared.names_nouns import QUIZZES, WORK
from protos.shared.words import words_of

_NEXT = r"(?:next|nxt|coming|naechste[nr]?|kommende[nr]?)"
_WEEK = r"(?:week|wk|woche)"
_NAMED_DAYS = {
    rf"{_NEXT} {_WEEK}": days.NEXT_WEEK,
    r"weekend|wochenende": days.WEEKEND,
    rf"(?:this|the|current|die|der|diese[r]?) {_WEEK}": days.THIS_WEEK,
    r"(?:this|the|diese[nm]|des) (?:month|monats?)": days.THIS_MONTH,
}
_BY = words_of("by before until till til through bis vor")
_ALL = words_of("all everything every alle alles")
_ANY_WORK = words_of("hw homework assignment assn assig task aufgabe hausaufgabe ha abgabe")
"""Other words for work, such as "essay", tell assignments apart."""
_ARTICLES = words_of("my the our mein meine meinen unser unsere")


@value
def find_days(source: Source) -> str:
    """Returns the days that the sentence asks about, in the form that `days.read_days` reads."""
    calendar, typed = source.chat.calendar, [word.text for word in source.sentence.words]
    today, by = days.day_of(calendar.now(), calendar), days.BY if _BY.intersection(typed) else ""
    for date in source.mentions(Kind.DATE):
        if date.value == "do" and source.word(date.start - 1) == "to":
            continue  # not the German abbreviation of Thursday
        with suppress(BadValue):
            last = days.read_days(calendar, date.value).last
            source.take(date)
            named = {0: days.TODAY, 1: days.TOMORROW}.get((last - today).days, str(last))
            return f"{days.BY}{last}" if (by and last > today) or date.value.startswith("in ") else named
    words = " ".join(source.vocabulary.corrected(word) for word in typed)
    for pattern, name in _NAMED_DAYS.items():
        if found := re.search(rf"\b(?:{pattern})\b", words):
            source.take_words(words.count(" ", 0, found.start()), words.count(" ", 0, found.end()) + 1)
            source.take(*source.mentions(Kind.DATE, Kind.PERIOD)[:1])
            is_later = by and name in {days.NEXT_WEEK, days.WEEKEND}
            return f"{by}{days.read_days(calendar, name).last}" if is_later else name
    periods = source.mentions(Kind.PERIOD)[:1]
    source.take(*periods)
    return f"{days.BY}{today + period(periods[0])}" if periods else ""


@value
def find_latest(source: Source) -> str:
    """The kind of work in "did my homework arrive". Empty if the sentence means all work, or tries to name an
    assignment: an answer about the latest one could then be about another one."""
    if source.mentions(Kind.ASSIGNMENT, Kind.QUIZ, Kind.TITLE, Kind.TOPIC) or source.says(_ALL):
        return ""
    for at, word in enumerate(source.sentence.words):
        is_unknown = word.text.isalpha() and source.vocabulary.corrected(word.text) not in source.vocabulary
        if is_unknown and (source.word(at - 1) in _ARTICLES or source.word(at + 1) in WORK | QUIZZES):
            return ""
    if source.says(WORK - _ANY_WORK) and sum(not each.questions for each in source.course.assignments) > 1:
        return ""
    return QUIZ if source.says(QUIZZES) else HOMEWORK if source.says(WORK) else ANY
