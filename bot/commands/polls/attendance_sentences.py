"""Finds the day of a meeting in a sentence. Without one, the attendance would be saved for today."""

import re
from dataclasses import replace

from bot.arguments.days import day_of
from bot.arguments.weeks import WEEK
from bot.client import Presence, Register
from documents.language.words import split
lazy from bot.understanding.tags import UNUSED, Span
lazy from bot.understanding.unused import WORDS_MAX
lazy from bot.understanding.values.dates import NEXT_CLAUSE, read_moment
lazy from bot.understanding.values.loose_dates import LooseDate
lazy from bot.understanding.values.number_words import read_period
lazy from bot.understanding.values.probes import Probe
lazy from bot.understanding.values.slot import Slot

DAY_WORDS_MAX = 3
DAY_LETTERS_MIN = 5
"""A shorter word, such as "sat" or "so", is seldom a day."""
_CLAUSE_END = re.compile(r"[,;!?\n]|\.(?: |$)")
_GREETING = re.compile(r"\bguten morgen\b|^morgen(?=[,!]| zusammen)", re.IGNORECASE)
"""The German "Morgen" also means tomorrow."""
_FUTURE_TENSE = re.compile(r"(?<!\bI )(?<!\bwe )\b(?:will|won['’]?t|is going to)\b", re.IGNORECASE)
"""Not that of the writer, as in "I will mark her present for Thursday"."""
_PAST_TENSE = re.compile(r"\b(?:was|were|had|did|missed|came|war|waren|hatte?)(?:n['’]?t)?\b", re.IGNORECASE)


async def with_untagged_day(probe: Probe, spans: list[Span]) -> list[Span]:
    """The command asks for the day if the message has several, or if it stands apart from the request: "Ada
    is absent, she is back on Friday"."""
    source = probe.source
    if source.words or any(span.arg == "day" for span in spans):
        return spans
    for span in spans:
        if (
            span.tag == UNUSED
            and source.text[: span.start].endswith(" in ")
            and read_period(source.typed(span))
        ):
            return [replace(each, tag="day") if each == span else each for each in spans]
    free = _GREETING.sub(lambda found: " " * len(found[0]), source.free_text(spans))
    days = _dates(probe, free)
    if not days or (len(days) == 1 and "|" in _clause(free, days[0])):
        return [*spans, *days]
    return [*spans, replace(days[0], tag="ask=yes")]


def _dates(probe: Probe, free: str) -> list[Span]:
    words, found = split(free)[:WORDS_MAX], list[Span]()
    for count in range(DAY_WORDS_MAX, 0, -1):
        for first, last in zip(words, words[count - 1 :], strict=False):
            day, typed = Span("day", first.start, last.end), free[first.start : last.end]
            is_free = "|" not in typed and all(
                each.end <= day.start or day.end <= each.start for each in found
            )
            is_long = is_free and len(LooseDate.of(typed).day) >= DAY_LETTERS_MIN
            if is_long and any(isinstance(each, LooseDate) for each in probe.values(day)):
                found.append(day)
    return found


def _clause(text: str, span: Span) -> str:
    """The words around the span."""
    return f"{_CLAUSE_END.split(text[: span.start])[-1]} {_CLAUSE_END.split(text[span.end :])[0]}"


async def read_day(slot: Slot) -> list[str]:
    return await read_moment(slot, is_past=not await _is_coming_meeting(slot))


async def _is_coming_meeting(slot: Slot) -> bool:
    """ "Thursday" and "the 14th" are the last ones, unless their clause is in the future tense, or an excuse
    fits only the coming day. The argument's parser decides for other days, such as "next Thursday"."""
    if not (spans := [span for span in slot.spans if not span.fixed]):
        return False
    text, calendar = slot.job.source.text, slot.chat.calendar
    said, before = (
        LooseDate.of(" ".join(map(slot.typed, spans))),
        NEXT_CLAUSE.split(text[: spans[0].start])[-1],
    )
    if read_period(said.day) is not None:
        return "in" in f"{before} {slot.typed(spans[0])}".lower().split()[-3:]
    today = day_of(calendar.now(), calendar)
    is_open = said.is_weekday or said.plain_day(today, back=True) != said.plain_day(today, back=False)
    if is_open and _FUTURE_TENSE.search(before + NEXT_CLAUSE.split(text[spans[0].start :])[0]):
        return True
    named = " ".join(slot.row.get(status.value, "") for status in Presence).replace(",", " ").split()
    last = day_of(calendar.parse_nearby(said.day), calendar) if said.is_weekday else today
    if last >= today or len(named) != 1 or _PAST_TENSE.search(text):
        return False
    planned = (
        each for register in await slot.chat.lms.get_all(Register) for each in register.advance_excuses
    )
    if any((each.student, day_of(each.day, calendar)) == (named[0], last + WEEK) for each in planned):
        return True
    return "excused" in slot.row and not any(
        day_of(each.started_at, calendar) == last and each.attendees[0].presence is not Presence.PRESENT
        for each in await slot.chat.lms.lectures(named[0])
    )
