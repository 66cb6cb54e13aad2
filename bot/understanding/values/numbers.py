"""Points and dates."""

from __future__ import annotations

import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import datetime, timedelta
from decimal import Decimal
from itertools import dropwhile, takewhile

from bot.core.command import BadValue
from bot.core.date_phrases import WEEKDAY_WORDS
from bot.core.dates import ZONE_NAME
from bot.core.grader_words import DEDUCTION
from bot.core.phrases import plain_points
from bot.core.vocabulary import corrects_number
from bot.understanding.mentions import Kind, Mention
from bot.understanding.times import TIME_TOKENS, UNTIL, period, time_words
from bot.understanding.values.source import Source, value
from bot.understanding.values.things import find_submission
from bot.understanding.wording import MARKS
from protos.shared.words import Word, number, split, words_of

YESTERDAY = words_of("yesterday gestern")
_POINTS = words_of("point points pt pts p marks punkt punkte punkten pkt out of von /")
_OF = words_of("of von /")
_EARLIER = words_of("earlier sooner forward frueher vor vorziehen vorverlegen")
_ZONE = re.compile(
    rf"[ ,(]*({ZONE_NAME}|[a-z]+/[a-z_]+|eastern|central|pacific|ortszeit"
    r"|(?!(?:more|extra|this|in|on|the) )[a-z]+ time)\b",
    re.IGNORECASE,
)
_LINKS_BEFORE = words_of("a an the of on from and or am ab vor und oder")
_LINKS_AFTER = _LINKS_BEFORE | words_of(", ( - + @ at in by around until till plus um gegen bis")
"""The words that can join two parts of one date."""
_OTHER_NUMBER = re.compile(r"(?:section|gruppe|worth) \w+|\b\w{1,9} ?(?:points?|pts?|marks|punkt|pkt)", re.I)
_SIGN = re.compile(r"(?:^[-+−–] ?|[ (][-+−–])$")
_PERCENT = words_of("% percent prozent")
_GERMAN_CHANGES = words_of("abziehen abgezogen verloren gutschreiben")
"""These verbs follow their number."""
_CHANGES = words_of("""
    lost lose loses deduct deducted deduction dock docked subtract remove off away minus plus penalty penalize
    penalise bonus another extra verliert zieh ziehe abzug punktabzug weitere
""")
_AFTER_DIFFERENCE = words_of("""
    away more less fewer extra additional bonus back higher lower ab mehr weniger dazu zurueck
    bonuspunkt bonuspunkte zusatzpunkte extrapunkte
""")
_BEFORE_RESULT = (MARKS - {":"}) | words_of("to so gets and but auf also bekommt und aber")
_AMOUNT = r"(?<!\S)([0-9]{1,4}(?:[.,][0-9][0-9]?)?)"
_UNIT = r"(?:points?|pts?|marks?|punkte?)\b"
_DIFFERENCES = {
    sign: re.compile(
        rf"{_AMOUNT} (?:(?:{words}) {_UNIT}|{_UNIT} (?:{words})\b)"
        rf"|\b(?:{verbs}) [^,;:]{{1,80}}? (?:by|um) {_AMOUNT}(?: {_UNIT}|\.?$)",
        re.IGNORECASE,
    )
    for sign, words, verbs in (
        (1, "more|extra|additional|back|mehr|weitere", "raise|increase|erhöhe"),
        (-1, "fewer|less|weniger", "lower|reduce|decrease|senke"),
    )
}
"""The words "lost 3 points" are left out, because they can count from the maximum."""
_COMPARES = re.compile(r"\b(?:than|als)\b", re.IGNORECASE)


@value
def find_points(source: Source) -> str:
    """A number that is no part of a name, a date or a difference. Of several, the one before "points"
    counts."""
    in_mentions = {
        at
        for each in source.sentence.mentions
        if not each.hidden and (each.end - each.start > 1 or each.kind is Kind.TIME)
        for at in range(each.start, each.end)
    }
    candidates = []
    for at, word in enumerate(source.sentence.words):
        digits = re.fullmatch(r"(\d{1,4}(?:[.,]\d\d?)?)(?:/\d+)?", word.text, re.ASCII)
        # "3 of them" are no points.
        has_maximum = source.word(at + 2)[:1].isdigit() or bool(number(source.word(at + 2)))
        has_unit = source.word(at + 1) in (_POINTS if has_maximum else _POINTS - _OF)
        count = (
            digits[1] if digits else "0" if word.text in {"zero", "null"} else has_unit and number(word.text)
        )
        is_old_or_maximum = source.word(at - 1) in {"of", "von", "from", "statt", "/"}
        if (
            count
            and at not in in_mentions
            and word.start not in source.text
            and not _is_difference(source, at)
        ):
            is_signed = _SIGN.search(source.sentence.text, 0, word.start)
            if is_signed or source.word(at + 1) in _PERCENT:
                return ""  # "-3" and "80 %" are not the points themselves
            candidates.append((is_old_or_maximum, not has_unit, at, str(count)))
    if not candidates:
        return ""
    *_rank, at, points = min(candidates)
    if corrects_number(source.sentence.text[source.sentence.words[at].end :]):
        return ""
    end = at + 1
    while source.word(end) in _POINTS or (source.word(end - 1) in _OF and _is_maximum(source, end)):
        end += 1
    source.take_words(at, end)
    return points


@value
async def find_changed_points(source: Source) -> str:
    """The present grade with the difference in "2 more points" or "lower it by 2". With a rubric, the user
    has to say which criterion changes. A script answers the question for the points."""
    text = source.sentence.text
    found = [
        (sign, each)
        for sign, pattern in _DIFFERENCES.items()
        for each in pattern.finditer(text)
        if source.may_read(each.end() - 1)
    ]
    if len(found) != 1 or source.chat.incoming.may_be_program or _COMPARES.search(text):
        return ""
    work = await find_submission(source)
    grade = await source.chat.lms.grade(work) if work else None
    if grade is None or grade.excused or grade.rubric:
        return ""
    sign, difference = found[0]
    points = grade.earned + sign * int(100 * Decimal("".join(difference.groups("")).replace(",", ".")))
    source.taken.append(range(*difference.span()))
    return plain_points(points) if 0 <= points <= grade.maximum else ""


def _is_difference(source: Source, at: int) -> bool:
    """Whether the number says by how much the points change: "lost 3 points", "2 more"."""
    start = source.sentence.words[at].start
    if any(start in range(*each.span()) for each in DEDUCTION.finditer(source.sentence.text)):
        return True
    words = [source.vocabulary.corrected(each.text) for each in source.sentence.words]
    before = list(takewhile(lambda word: word not in _BEFORE_RESULT, reversed(words[:at])))
    after = list(takewhile(lambda word: word not in MARKS, words[at + 1 :]))
    beside = next(dropwhile(_POINTS.__contains__, after), "")
    if beside in _AFTER_DIFFERENCE or source.word(at - 1) in {"by", "um", "add", "take"}:
        return True
    # A title may have such a word: "Lost updates".
    titles = {words[at] for at in source.places(Kind.ASSIGNMENT, Kind.QUIZ)}
    return bool((_CHANGES - titles).intersection(before) or _GERMAN_CHANGES.intersection(after))


def _is_maximum(source: Source, at: int) -> bool:
    """Whether the word is the number of points that an assignment is worth."""
    return any(source.word(at) == str(each.points) for each in source.course.assignments)


def _dates(source: Source) -> list[Mention]:
    dates = [each for each in source.mentions(Kind.DATE) if source.word(each.end) not in _POINTS]
    return [each for each in dates if not each.hidden or source.word(each.start - 1) in UNTIL]


def _named_date(source: Source) -> Mention | None:
    """Returns the date that the sentence sets: in "from Monday to Friday", the second."""
    return max(_dates(source), key=lambda each: (_follows_until(source, each), each.start), default=None)


def _has_rival(source: Source, date: Mention) -> bool:
    """Whether an earlier date of the sentence may be the wanted one, and `date` a part of the reason: "until
    Monday, I am away until Friday". One after "due" is the old due date."""
    return any(
        each.end <= date.start and each.value != date.value and _follows_until(source, each)
        for each in _dates(source)
        if "due" not in {source.word(each.start - 1), source.word(each.start - 2)}
    )


def _follows_until(source: Source, date: Mention) -> bool:
    return not UNTIL.isdisjoint((source.word(date.start - 1), source.word(date.start - 2)))


def _date_words(source: Source, date: Mention, after: datetime) -> str:
    """Returns all that the sentence says about the date, also a time zone or a second time. The parser must
    get these too: it refuses what it cannot read, and the command then asks.

    A day such as "the 20th" is the first one after `after`.
    """
    sentence, day = source.sentence, date.value
    if day.isdecimal():
        start = after.astimezone(source.chat.calendar.zone).date()
        days = (start + timedelta(days=count) for count in range(1, 63))
        day = next(each for each in days if each.day == int(date.value)).isoformat()
    # Three words can stand between a time and its day: "5pm EST on the 20th".
    times = [each for each in source.mentions(Kind.TIME) if each.end >= date.start - 3]
    times = [each for each in times if source.word(each.start - 1) not in {"from", "von"}]
    parts, words = [date, *times], []
    for part in parts:
        before, behind = _unread_beside(source, part, parts)
        zone = _ZONE.match(sentence.text, sentence.place(part).stop)
        read = day if part is date else time_words(part, source.word(part.start))
        source.taken.append(
            range(sentence.place(part).start, zone.end() if zone else sentence.place(part).stop)
        )
        words += [before, read, zone[1].upper() if zone else behind]
    return " ".join(filter(None, words))


def _unread_beside(source: Source, part: Mention, parts: Sequence[Mention]) -> tuple[str, str]:
    """Returns the text before and behind one of the `parts` of a date that also says something about time:
    "half" in "half a day", "at 5" in "Friday at 5"."""
    sentence, place = source.sentence, source.sentence.place(part)
    other_numbers = (range(*each.span()) for each in _OTHER_NUMBER.finditer(sentence.text))
    known = [source.text, *other_numbers, *map(sentence.place, parts)]

    def unread(tokens: list[Word], links: frozenset[str]) -> Word | None:
        token = next(dropwhile(lambda each: each.text in links, tokens), None)
        if token is None or any(token.start in each for each in known):
            return None
        return token if token.text in TIME_TOKENS or number(token.text) else None

    first = unread([each for each in reversed(sentence.tokens) if each.start < place.start], _LINKS_BEFORE)
    last = unread([each for each in sentence.tokens if each.start >= place.stop], _LINKS_AFTER)
    before = sentence.text[first.start : place.start] if first else ""
    behind = sentence.text[place.stop : last.end] if last else ""
    return before.strip(), behind.strip()


def _canonical(source: Source, date: Mention, after: datetime) -> str:
    """A weekday is the first one after `after`. Raises BadValue."""
    calendar, named = source.chat.calendar, {word.text for word in split(date.value)}
    if not named.isdisjoint(WEEKDAY_WORDS) and named.isdisjoint({"week", "woche"}):
        calendar = replace(calendar, now=lambda: after)
    return calendar.canonical(calendar.parse_any(_date_words(source, date, after)))


@value
def find_date(source: Source) -> str:
    date, now = _named_date(source), source.chat.calendar.now()
    if date is None:
        return ""
    try:
        return _canonical(source, date, now)
    except BadValue:
        return _date_words(source, date, now)  # the command says what is wrong with it


async def _old_due(source: Source) -> datetime | None:
    """Returns the current due date: that of the student or the section, if the sentence names one."""
    wanted, whose = source.words.get("assignment"), source.words.get("student")
    assignment = next((each for each in source.course.assignments if each.id == wanted), None)
    if assignment is None:
        return None
    if whose and any(each.username == whose for each in source.course.users):
        return (await source.chat.lms.assignment_for(assignment.id, whose)).due
    return next((each.due for each in assignment.section_dues if each.section == whose), assignment.due)


@value
async def find_due(source: Source) -> str:
    """A new due date of the assignment. A period and a weekday count from the old one."""
    calendar, date, periods = source.chat.calendar, _named_date(source), source.mentions(Kind.PERIOD)
    if date is not None and _has_rival(source, date):
        return ""
    old = await _old_due(source)
    is_earlier = source.says(_EARLIER)
    if periods and not (date and _follows_until(source, date)):
        # In "two more days, I was ill for a week", either period may be the wanted one.
        has_rival = len({each.value for each in periods}) > 1
        if old is None or has_rival or any(_unread_beside(source, periods[-1], periods[-1:])):
            return ""
        source.take(periods[-1])
        span = -period(periods[-1]) if is_earlier else period(periods[-1])
        # In the course's zone, so that the time of day stays when summer time begins or ends.
        return calendar.canonical(old.astimezone(calendar.course_zone) + span)
    if date is not None and old is not None and not is_earlier:
        with suppress(BadValue):
            end_of_day = old.astimezone(calendar.zone).replace(hour=23, minute=59)
            return _canonical(source, date, max(end_of_day, calendar.now()))
    return find_date(source)


@value
async def find_wanted_due(source: Source) -> str:
    """The due date that a student asks for. Who cannot do the work before Sunday asks for Sunday."""
    tokens = list(source.sentence.tokens)
    for at, token in enumerate(tokens):
        if token.text == "before" and not (at and tokens[at - 1].text in TIME_TOKENS):
            tokens[at] = replace(token, text="until")
    return await find_due(replace(source, sentence=replace(source.sentence, tokens=tokens)))


@value
def find_since(source: Source) -> str:
    """A date in the past."""
    if source.says(YESTERDAY):
        source.take_literally(" ".join(YESTERDAY))
        calendar = source.chat.calendar
        return str(calendar.now().astimezone(calendar.zone).date() - timedelta(days=1))
    if periods := source.mentions(Kind.PERIOD):
        source.take(periods[0])
        return f"-{max(1, period(periods[0]).days)}d"
    with suppress(BadValue):
        for each in source.mentions(Kind.DATE):
            source.take(each)
            return source.chat.calendar.canonical(source.chat.calendar.parse_since(each.value))
    return ""
