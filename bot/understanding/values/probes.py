"""Tries what some words would mean under a tag, without a call to the classroom."""

from dataclasses import dataclass

from bot.arguments.days import day_of
from bot.core.command import Command
from bot.core.declarations.meanings import Meaning, Sort
from bot.understanding.tags import EXCEPT, Span
from bot.understanding.values import names
from bot.understanding.values.items import titled
from bot.understanding.values.loose_dates import LooseDate
from bot.understanding.values.number_words import read_period, read_score
from bot.understanding.values.people import SELECTING
from bot.understanding.values.readers import meaning_of
from bot.understanding.values.slot import Source
from documents.language.person_names import people_like
from documents.language.words import folded

NAMES = frozenset({Sort.PEOPLE, Sort.SECTION, Sort.ITEM})
SCORES = frozenset({Sort.MARKS, Sort.LIMIT, Sort.GRADE, Sort.SCORE})
CHARACTERS_MAX = 120
_PARTS = {
    "student": Meaning(Sort.PEOPLE),
    "assignment": Meaning(Sort.ITEM, letters="A"),
    "material": Meaning(Sort.ITEM, letters="M"),
    "date": Meaning(Sort.DATE),
}
_CONDITIONS = {arg.name: arg for arg in SELECTING}


@dataclass(frozen=True, slots=True)
class Probe:
    source: Source
    command: Command

    def meaning(self, span: Span) -> Meaning | None:
        """None if the words of the span are not read as a value."""
        arg = self.command.arg(span.arg)
        if span.fixed or arg is None:
            return Meaning(Sort.PEOPLE) if span.tag == EXCEPT else None
        own = meaning_of(arg)
        if span.part in {"", "more"} or own.sort is Sort.COLUMNS:
            return own
        if own.sort is Sort.PEOPLE and span.part in _CONDITIONS:
            return meaning_of(_CONDITIONS[span.part])
        return _PARTS.get(span.part, Meaning(Sort.WORD))

    def sort(self, span: Span) -> Sort | None:
        meaning = self.meaning(span)
        return meaning.sort if meaning else None

    def values(self, span: Span) -> set[object]:
        """All that the span can mean. They are only for comparing. Only short values have any."""
        meaning, typed, course = self.meaning(span), self.source.typed(span), self.source.course
        if meaning is None or not 0 < len(typed) <= CHARACTERS_MAX:
            return set()
        if meaning.sort is Sort.ITEM:
            return set(titled(self.source, typed, meaning.letters))
        if meaning.sort in NAMES:
            users = course.users if meaning.sort is Sort.PEOPLE else ()
            people = people_like(typed, {user.username: user.display_name for user in users})
            return set(people or names.sections_like(typed, course.sections))
        if (meaning.unit or meaning.sort is Sort.DATE) and (period := read_period(typed)):
            return {period}
        if meaning.sort is Sort.DATE:
            calendar, said = self.source.chat.calendar, LooseDate.of(typed)
            return {said} if said.is_valid(day_of(calendar.now(), calendar)) else set()
        score = read_score(typed) if meaning.sort in {*SCORES, Sort.NUMBER} else ""
        return {score} if score else set()


def is_in_title(probe: Probe, span: Span) -> bool:
    """Whether the words are a part of a title, or a whole title without its spaces, as Chinese is typed."""
    if probe.sort(span) is not Sort.ITEM:
        return False
    course, typed = probe.source.course, folded(probe.source.typed(span))
    titles = [folded(each.title) for each in course.assignments]
    titles += [folded(each.title) for each in course.materials]
    return any(typed in title or typed == title.replace(" ", "") for title in titles)
