"""The values that a sentence gives to a command. An intent names them in braces: `student={student}`."""

from __future__ import annotations

import logging
import re
from collections import Counter
from collections.abc import Awaitable, Callable
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from inspect import isawaitable

from bot.client import Assignment, LmsError, Part
from bot.commands.common.sections import all_sections, sections_called
from bot.commands.routing import Chat
from bot.core.command import BadValue
from bot.core.messages import Role
from bot.understanding.course import Course
from bot.understanding.intents import Template
from bot.understanding.mentions import Kind, Mention
from bot.understanding.names import QUIZZES, WORK
from bot.understanding.sentence import Sentence
from bot.understanding.times import UNTIL, period
from bot.understanding.vocabulary import Vocabulary
from bot.understanding.words import number, split, words_of

log = logging.getLogger(__name__)

KEYWORDS_MAX = 8
QUESTIONS_READ = 50
_QUOTES = "\"“”„«»'"
_AFTER_SECTION = re.compile(r"\b(?:section|(?:übungs)?gruppe)((?: [\w.-]*\w){1,3})", re.IGNORECASE)
_SHORT_WORDS = words_of("is in on of to by at as so it im am an zu")
_POINTS = words_of("point points pt pts p marks punkt punkte punkten pkt out of von /")
_EARLIER = words_of("earlier sooner forward frueher vor vorziehen vorverlegen")
_TOPICS = words_of(
    "materials assignments grades answers announcements reminders submissions questions noten "
    "ankuendigungen erinnerungen abgaben"
)


@dataclass(slots=True)
class Source:
    """A sentence, and what its values are looked up in."""

    chat: Chat
    course: Course
    sentence: Sentence
    vocabulary: Vocabulary
    text: range = range(0)
    """The characters of the text to send. Names and dates in it are no values."""
    words: dict[str, str] = field(default_factory=dict)
    """The values so far, by argument."""

    def mentions(self, *kinds: Kind) -> list[Mention]:
        outside = (
            each for each in self.sentence.mentions if self.sentence.place(each).start not in self.text
        )
        return sorted((each for each in outside if each.kind in kinds), key=lambda each: each.start)

    def word(self, at: int) -> str:
        return self.sentence.words[at].text if 0 <= at < len(self.sentence.words) else ""

    def says(self, words: frozenset[str]) -> bool:
        return any(each.text in words and each.start not in self.text for each in self.sentence.tokens)

    def unknown_words(self) -> list[str]:
        """As typed: the terms of the subject, and names."""
        tokens = (each for each in self.sentence.tokens if each.start not in self.text)
        terms = {
            Kind.TITLE.value,
            Kind.TOPIC.value,
            Kind.EITHER.value,
            Kind.ASSIGNMENT.value,
            Kind.QUIZ.value,
        }
        return [
            self.sentence.text[each.start : each.end][:60]
            for each in tokens
            if each.text in terms or (each.text.isalpha() and each.text not in self.vocabulary)
        ][:KEYWORDS_MAX]


Value = Callable[[Source], str | Awaitable[str]]
"""Returns an empty text if the sentence has no such value."""
VALUES: dict[str, Value] = {}
TEXTS = frozenset({"text", "message", "work", "subject", "partners", "username", "keywords", "search"})
"""The values that are words of the sentence."""


def _value(find: Value) -> Value:
    VALUES[find.__name__.removeprefix("_")] = find
    return find


async def find_values(template: Template, source: Source, *, with_texts: bool = True) -> dict[str, str]:
    """By argument. The command asks for the others."""
    found = {}
    for arg, word in template.words.items():
        if not word.startswith("{"):
            found[arg] = word
        for name in value_names(word):
            if (
                arg not in found
                and (with_texts or name not in TEXTS)
                and (value := await _find(name, source))
            ):
                found[arg] = source.words[arg] = value
    return found


def value_names(word: str) -> list[str]:
    return word[1:-1].split("|") if word.startswith("{") else []


async def _find(name: str, source: Source) -> str:
    try:
        found = VALUES[name](source)
        return await found if isawaitable(found) else found
    except LmsError as error:
        log.info("no value for %s: %s %s", name, error.code, error.reason)
        return ""


def _best(mentions: list[Mention]) -> str:
    """The value that the mentions point to; empty if two are as likely."""
    weights: Counter[str] = Counter()
    for each in mentions:
        weights[each.value] += round(100 * each.weight)
    ranked = [*weights.most_common(2), ("", 0), ("", 0)]
    return ranked[0][0] if ranked[0][1] > ranked[1][1] else ""


# --- texts ---


@_value
def _message(source: Source) -> str:
    return source.sentence.text


@_value
def _text(source: Source) -> str:
    """As typed, without the quotation marks around it."""
    whole, place = source.sentence.text, source.text
    text = whole[place.start : place.stop].strip().lstrip(":,").strip()
    if text and text[0] in _QUOTES and text[-1] in _QUOTES and not set(text[1:-1]) & set(_QUOTES[:-1]):
        text = text[1:-1].strip()
    # A mark at the end of the message belongs to the text.
    return text + whole[place.stop :] if text and not whole[place.stop :].strip("?!. ") else text


@_value
def _work(source: Source) -> str:
    """Only after a colon, so that no remark is handed in."""
    head, colon, rest = source.sentence.text.partition(":")
    return rest.strip() if source.text and colon and source.text.start >= len(head) else ""


@_value
def _subject(source: Source) -> str:
    if found := _best(source.mentions(Kind.MATERIAL)) or _best(
        replace(source, text=range(0)).mentions(Kind.MATERIAL)
    ):
        return next((each.title for each in source.course.materials if each.id == found), "")
    return str(_text(source)).rstrip("?!. ")


@_value
def _partners(source: Source) -> str:
    return re.sub(r" (?:and|und|&) ", ", ", str(_subject(source)))


@_value
def _username(source: Source) -> str:
    name = str(_subject(source))
    return "" if " " in name else name


@_value
def _keywords(source: Source) -> str:
    return " ".join(source.unknown_words())


# --- things and people ---


def _one_of(source: Source, candidates: list[Assignment]) -> str:
    """An id counts even if it is no candidate: the command then says what is wrong with it."""
    ids = {each.id for each in candidates}
    named = source.mentions(Kind.ASSIGNMENT, Kind.QUIZ)
    if named:
        return _best(named)
    titled = [each for each in source.mentions(Kind.TITLE) if each.value in ids]
    return _best(titled or _by_instructions(source, candidates))


def _by_instructions(source: Source, candidates: list[Assignment]) -> list[Mention]:
    """ "The Lamport homework" is the one whose instructions have this term."""
    words = source.sentence.words
    terms = {
        word.text
        for at, word in enumerate(words)
        if word.text.isalpha() and word.text not in source.vocabulary and word.start not in source.text
        if source.word(at + 1 + (source.word(at + 1) == "-")) in WORK
    }
    found = (
        each for each in candidates if terms and terms & {word.text for word in split(each.instructions)}
    )
    return [Mention(Kind.TITLE, 0, 0, each.id) for each in found]


@_value
def _assignment(source: Source) -> str:
    """Also a quiz."""
    if source.says(QUIZZES):
        quizzes = [each for each in source.course.assignments if each.questions]
        return str(_quiz(source)) or (quizzes[0].id if len(quizzes) == 1 else "")
    if source.says(WORK):
        return str(_homework(source))
    return _one_of(source, list(source.course.assignments))


@_value
def _any_assignment(source: Source) -> str:
    """Also one in the text."""
    return str(_assignment(replace(source, text=range(0))))


@_value
def _homework(source: Source) -> str:
    return _one_of(source, [each for each in source.course.assignments if not each.questions])


@_value
def _quiz(source: Source) -> str:
    return _one_of(source, [each for each in source.course.assignments if each.questions])


@_value
def _material(source: Source) -> str:
    return _best(source.mentions(Kind.MATERIAL)) or _best(source.mentions(Kind.TOPIC))


@_value
async def _search(source: Source) -> str:
    """The only material with the sentence's terms, or the terms if several have them."""
    terms = " ".join(source.unknown_words())
    found = (await source.chat.lms.materials(terms)).items if terms else ()
    return found[0].id if len(found) == 1 else terms if found else ""


@_value
def _person(source: Source) -> str:
    return _best(source.mentions(Kind.PERSON))


@_value
def _student(source: Source) -> str:
    students = {each.username for each in source.course.users if each.role == "student"}
    return _best([each for each in source.mentions(Kind.PERSON) if each.value in students])


@_value
async def _section(source: Source) -> str:
    """The words after "section". "Lab 1" alone could be an assignment."""
    found = (
        each for each in _AFTER_SECTION.finditer(source.sentence.text) if each.start() not in source.text
    )
    match = next(found, None)
    if match is None or source.chat.role is Role.STUDENT:
        return ""
    names, words = [each.id for each in await all_sections(source.chat)], match[1].split()
    for count in range(len(words), 0, -1):
        if len(called := sections_called(" ".join(words[:count]), names)) == 1:
            return called[0]
    # The command then says that there is no such section, instead of using the whole class.
    return words[0] if len(words[0]) < 3 and words[0].casefold() not in _SHORT_WORDS else ""


@_value
async def _submission(source: Source) -> str:
    """By its id, or the student's newest one for the assignment. Without an assignment: their only one, or
    the only one without a grade."""
    student, assignment = str(_student(source)), str(_assignment(source))
    if not student:
        return _best(source.mentions(Kind.SUBMISSION))
    part = Part(0, QUESTIONS_READ, newest_first=True)
    found = (await source.chat.lms.submissions_part(part, assignment, student)).items
    newest = list({each.assignment_id: each for each in reversed(found)}.values())
    meant = newest if len(newest) == 1 else [each for each in newest if not each.graded]
    return meant[0].id if len(meant) == 1 else ""


@_value
def _work_of(source: Source) -> str:
    """As /grade takes it: "A1 ada", or "A1" if no student is named."""
    student, assignment = _student(source), _assignment(source)
    return f"{assignment} {student}".strip() if assignment else ""


@_value
def _graded(source: Source) -> str:
    """The assignment, unless the sentence is about one student's grade."""
    return "" if source.mentions(Kind.PERSON) else str(_assignment(source))


@_value
def _question(source: Source) -> str:
    return _best(source.mentions(Kind.QUESTION))


@_value
async def _last_question(source: Source) -> str:
    found = await source.chat.lms.queries_part(Part(0, 1, newest_first=True))
    return found.items[0].id if found.items else ""


@_value
async def _question_about(source: Source) -> str:
    """The waiting question that has the most terms of the sentence."""
    terms = {word.text[:6] for word in split(" ".join(source.unknown_words())) if len(word.text) > 3}
    waiting = (await source.chat.lms.waiting_queries(Part(0, QUESTIONS_READ))).items
    shared = {each.id: terms & {word.text[:6] for word in split(each.text)} for each in waiting}
    return _best([Mention(Kind.QUESTION, 0, 0, each, len(found)) for each, found in shared.items()])


# --- numbers and dates ---


@_value
def _points(source: Source) -> str:
    """A number that is no part of a name or a date. Of several, the one before "points" counts."""
    taken = {
        at
        for each in source.sentence.mentions
        if not each.hidden and (each.end - each.start > 1 or each.kind is Kind.TIME)
        for at in range(each.start, each.end)
    }
    found = []
    for at, word in enumerate(source.sentence.words):
        digits = re.fullmatch(r"(\d{1,4}(?:[.,]\d\d?)?)(?:/\d+)?", word.text, re.ASCII)
        is_marked = source.word(at + 1) in _POINTS
        count = (
            digits[1] if digits else "0" if word.text in {"zero", "null"} else is_marked and number(word.text)
        )
        is_other = source.word(at - 1) in {"of", "von", "from", "statt", "/"}
        if count and at not in taken and word.start not in source.text:
            found.append((is_other, not is_marked, at, str(count)))
    return min(found)[-1] if found else ""


def _named_date(source: Source) -> Mention | None:
    """Of "from Monday to Friday", the second."""
    dates = [each for each in source.mentions(Kind.DATE) if source.word(each.end) not in _POINTS]
    dates = [each for each in dates if not each.hidden or source.word(each.start - 1) in UNTIL]
    return max(dates, key=lambda each: (_is_goal(source, each), each.start), default=None)


def _is_goal(source: Source, date: Mention) -> bool:
    return not UNTIL.isdisjoint((source.word(date.start - 1), source.word(date.start - 2)))


def _moment(source: Source, date: Mention, after: datetime) -> datetime:
    """A weekday is the first one after the day of `after`. Raises BadValue."""
    calendar, words = source.chat.calendar, date.value
    day = after.astimezone(calendar.zone).date()
    if words.isdecimal():
        days = (day + timedelta(days=count) for count in range(1, 63))
        words = next(each for each in days if each.day == int(words)).isoformat()
    if (times := source.mentions(Kind.TIME)) and times[0].start >= date.end:
        words = f"{words} {times[0].value}"
    moment = calendar.parse_any(words)
    # Only a weekday moves by a week when it is read a week later.
    later = replace(calendar, now=lambda: calendar.now() + timedelta(days=7))
    is_weekday = not re.search(r"^in |to|morgen|heute|week|woche", words) and later.parse_any(words) != moment
    while is_weekday and abs(later.parse_any(words) - calendar.parse_any(words)).days < 9 and moment <= after:
        moment = _shifted(source, moment, timedelta(days=7))
    return moment


def _shifted(source: Source, moment: datetime, span: timedelta) -> datetime:
    """The time of day stays when summer time begins or ends."""
    return moment.astimezone(source.chat.calendar.zone) + span


@_value
def _date(source: Source) -> str:
    date, calendar = _named_date(source), source.chat.calendar
    if date is None:
        return ""
    try:
        return calendar.canonical(_moment(source, date, calendar.now()))
    except BadValue:
        return date.value  # the command says what is wrong with it


@_value
def _due(source: Source) -> str:
    """A new due date of the assignment. A period and a weekday count from the old one."""
    calendar, date, periods = source.chat.calendar, _named_date(source), source.mentions(Kind.PERIOD)
    old = next(
        (each.due for each in source.course.assignments if each.id == source.words.get("assignment")), None
    )
    is_earlier = source.says(_EARLIER)
    if periods and not (date and _is_goal(source, date)):
        span = -period(periods[-1]) if is_earlier else period(periods[-1])
        return calendar.canonical(_shifted(source, old, span)) if old else ""
    if date is not None and old is not None and not is_earlier:
        with suppress(BadValue):
            end_of_day = old.astimezone(calendar.zone).replace(hour=23, minute=59)
            return calendar.canonical(_moment(source, date, max(end_of_day, calendar.now())))
    return str(_date(source))


@_value
def _since(source: Source) -> str:
    """A date in the past."""
    if periods := source.mentions(Kind.PERIOD):
        return f"-{max(1, period(periods[0]).days)}d"
    with suppress(BadValue):
        for each in source.mentions(Kind.DATE):
            return source.chat.calendar.canonical(source.chat.calendar.parse_since(each.value))
    return ""


# --- settings ---


def _times_of_day(source: Source) -> list[str]:
    times = {each.start: each.value for each in source.mentions(Kind.TIME)}
    for at, word in enumerate(source.sentence.words):
        if at not in times and re.fullmatch(r"\d\d?(:\d\d)?(-\d\d?(:\d\d)?)?", word.text, re.ASCII):
            times[at] = word.text
    return [each for at in sorted(times) for each in times[at].split("-")]


@_value
def _time(source: Source) -> str:
    return next(iter(_times_of_day(source)), "18:00")


@_value
def _hours(source: Source) -> str:
    """From 22:00 to 7:00, as far as the sentence does not say otherwise."""
    times = _times_of_day(source)
    if len(times) == 1:
        times = ["22:00", *times] if source.says(words_of("before until till vor bis")) else [*times, "07:00"]
    begin, end = times[:2] or ("22:00", "07:00")
    # "From 11 to 8" begins in the evening.
    return f"{int(begin) + 12 if begin in {'8', '9', '10', '11'} else begin}-{end}"


@_value
def _topics(source: Source) -> str:
    typed = (
        source.sentence.text[each.start : each.end] for each in source.sentence.words if each.text in _TOPICS
    )
    return ",".join(typed) or "all"


@_value
def _zone(source: Source) -> str:
    found = re.search(r"\w+/\w+", source.sentence.text)
    return found[0] if found else " ".join(source.unknown_words())


@_value
def _file_form(source: Source) -> str:
    return "csv" if source.says(words_of("csv canvas")) else "xlsx"
