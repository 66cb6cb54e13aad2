"""Dates and times. What the parser refuses is passed on, so that the command says why."""

import re
from contextlib import suppress
from dataclasses import replace
from datetime import date, datetime, time, timedelta

from bot import arguments
from bot.arguments.days import BY, day_of
from bot.client import Assignment, Scheduled, Thread
from bot.core.bad_values import BadValue
from bot.core.date_reader import read_month, week_around
from bot.core.declarations.inputs import Kind
from bot.core.declarations.understanding import PERIOD
from bot.settings.assignments import ASSIGNMENT_SETTINGS
from bot.understanding.tags import UNUSED, Span
from bot.understanding.values.loose_dates import LooseDate, read_shift, read_stretch, read_time
from bot.understanding.values.number_words import BY_AMOUNT, in_figures, read_period, says_more
from bot.understanding.values.slot import Slot

_DAY = timedelta(days=1)
_ALMOST_A_YEAR = 330 * _DAY
_NIGHT = "22:00-07:00"
_FOR = re.compile(r"\b(?:for|up to|für|bis zu) $", re.IGNORECASE)
_TO = re.compile(r"\b(?:to|auf) $", re.IGNORECASE)
NEXT_CLAUSE = re.compile(r"[,;:.]| (?:and|but|so|und|aber|-) ")
_REJECTED = re.compile(r"\b(?:not|instead of|rather than|nicht|(?:an)?statt)\b.*", re.IGNORECASE)
_ADDS_OR_ACCEPTS = re.compile(
    r"\b(?:(?P<accepts>accept|allow|take late|^late work|annehm|erlaub)"
    r"|exten|prolong|postpone|delay(?:ed for|\b)|push|(?:more|longer)\b(?! than)"
    r"|verschieb|(?:ver)?länger|mehr\b)",
    re.IGNORECASE,
)
"""The words that say whether a period is added to the present one, or is the whole time for late work."""


def _today(slot: Slot) -> date:
    return day_of(slot.chat.calendar.now(), slot.chat.calendar)


def _moment(slot: Slot, words: str) -> datetime | None:
    with suppress(BadValue):
        return slot.chat.calendar.parse_any(words)
    return None


async def _stored(slot: Slot) -> datetime | None:
    """The date that the command would replace, for the target of this row."""
    client, subject = slot.chat.lms, slot.subject
    if (added := slot.added_before) and (result := _moment(slot, slot.earlier)):
        return result.astimezone(slot.chat.calendar.course_zone) - timedelta(seconds=float(added))
    if slot.job.command.present:
        return _moment(slot, await slot.stored())
    if arguments.is_item_id(subject, "P"):
        return (await client.get(Scheduled, subject)).at
    if arguments.is_item_id(subject, "Q"):
        request = (await client.get(Thread, subject)).time_request
        return request.current_due if request else None
    return await _of_assignment(slot, slot.assignment) if slot.assignment else None


async def _of_assignment(slot: Slot, assignment: Assignment) -> datetime | None:
    if slot.arg.named and slot.arg.name in ASSIGNMENT_SETTINGS.names:
        return _moment(slot, ASSIGNMENT_SETTINGS[slot.arg.name].typed(assignment.content, slot.chat.calendar))
    whose = next((slot.row.get(arg.name, "") for arg in slot.job.command.args if arg.people), "")
    if any(user.username == whose for user in slot.course.users):
        return (await slot.chat.lms.assignment_for(assignment.id, whose)).due
    return next((each.due for each in assignment.section_dues if each.section == whose), assignment.due)


async def _anchor(slot: Slot) -> datetime | None:
    name = slot.meaning.counts_from
    return _moment(slot, slot.row.get(name) or await slot.stored(name)) if name else None


def _moved(slot: Slot, start: datetime | None, period: timedelta | None) -> list[str]:
    if start is None or period is None:
        return slot.give_up()
    # In the course's zone, so that the time of day stays when summer time begins or ends.
    calendar = slot.chat.calendar
    return [calendar.canonical(start.astimezone(calendar.course_zone) + period)]


async def add_seconds(slot: Slot, difference: str) -> list[str]:
    return slot.as_sum(_moved(slot, await _stored(slot), timedelta(seconds=float(difference))), difference)


async def read_date(slot: Slot) -> list[str]:
    return await read_moment(slot, is_past=slot.arg.takes("-7d") and not slot.arg.takes("+7d"))


async def read_moment(slot: Slot, *, is_past: bool) -> list[str]:
    now = slot.chat.calendar.now()
    is_earlier = slot.one("direction") == "earlier"
    said = list(dict.fromkeys(slot.typed(span) for span in slot.take("", "more") if not span.fixed))
    if not said:
        return await _implied(slot, is_past=is_past)
    if read_period(" ".join(said)) is not None and not all(map(read_period, said)):
        said = [" ".join(said)]  # one period in two spans
    # In "two more days, until Friday", the date says it exactly.
    periods = [words for words in said if read_period(words) is not None]
    words = " ".join(each for each in said if each not in periods)
    loose = LooseDate.of(words)
    if (shift := read_shift(words)) is not None and shift % _DAY:
        return _moved(slot, now, shift)
    if read_period(loose.day) is not None:  # "two days, at 5pm"
        periods, loose = [*periods, loose.day], replace(loose, day="")
    if periods and loose.day and not loose.is_valid(now.date()):
        slot.give_up(span for span in slot.spans if slot.typed(span) in periods)
    if periods and not loose.day:
        if len(periods) > 1 or (period := read_period(periods[0])) is None:
            return slot.give_up()
        start = now if is_past else await _start_of_period(slot, is_earlier=is_earlier)
        if start is None and _awaits_item(slot):
            return [f"{PERIOD}{'earlier' if is_earlier else 'later'} {' '.join(said)}"]
        period = -period if is_past or is_earlier else period
        moved = _moved(slot, start, period)
        if not (moved and (loose.time or loose.part_of_day)):
            is_difference = moved and not is_past and start == await _stored(slot)
            return slot.as_sum(moved, str(period.total_seconds())) if is_difference else moved
        loose = replace(loose, day=moved[0].split()[0])
    return [_past(slot, loose) if is_past else await _coming(slot, loose, is_earlier=is_earlier)]


def _awaits_item(slot: Slot) -> bool:
    item = slot.job.command.args[0]
    return slot.arg.kind is Kind.DATE and item.required and not item.takes(slot.subject)


async def _implied(slot: Slot, *, is_past: bool) -> list[str]:
    if after := slot.one("after"):
        return _moved(slot, await _anchor(slot), timedelta() if after == "0" else read_period(after))
    match slot.one("word"):
        case "due":
            due = await _stored(slot)
            return _moved(slot, due and min(due, slot.chat.calendar.now()), timedelta())
        case "now":
            is_dated = is_past or slot.job.command.present
            return _moved(slot, slot.chat.calendar.now(), timedelta()) if is_dated else []
    if slot.one() == "latest":
        days = [day_of(each.started_at, slot.chat.calendar) for each in await slot.chat.lms.lectures()]
        return [str(max(days))] if days else slot.give_up()
    return [slot.one()] if slot.has("") else slot.give_up()


async def _start_of_period(slot: Slot, *, is_earlier: bool) -> datetime | None:
    """None if the item is not known yet, whose date it would be."""
    on_card = _moment(slot, slot.earlier)
    if on_card and (is_earlier or slot.has("more")):
        return on_card
    if slot.meaning.counts_from_now and not slot.has("more"):
        return slot.chat.calendar.now()
    is_length = not slot.has("more") and any(_is_whole_length(slot, span) for span in slot.spans)
    if is_length and (anchor := await _anchor(slot)):
        return anchor  # "accept late work for 5 days" does not add to the days that it has
    if start := await _stored(slot) or await _anchor(slot) or on_card:
        return start
    has_item = any(arg.choices and arg.required and not arg.rest for arg in slot.job.command.args[:1])
    return None if is_earlier or has_item else slot.chat.calendar.now()


def _is_whole_length(slot: Slot, period: Span) -> bool:
    """Whether the period is all the time for late work, as in "shorten it to 2 days" and "accept work for 2
    days", and is not added, as in "for 2 more days" and "postpone it for 2 days".

    The nearest clause that says either decides: "do not extend it, but accept work for 2 days". If it says
    both, the days are added, which takes no time from anybody. Words before the date from which the period
    counts are about that date: "extend it to Friday with late work for 2 days".
    """
    values = [span for span in slot.job.spans if span.tag != UNUSED]
    anchors = [span for span in values if span.arg == slot.meaning.counts_from and span.end <= period.start]
    text = slot.job.source.free_text(values)
    before = text[max((span.end for span in anchors), default=0) : period.start]
    after = NEXT_CLAUSE.split(text[period.end :])[0]
    if BY_AMOUNT.search(before) or says_more(" ".join([slot.typed(period), *after.split()[:1]])):
        return False
    if not _FOR.search(before):
        return _TO.search(before) is not None and not after.strip()  # unlike "to 2 days later"
    for clause in reversed(NEXT_CLAUSE.split(before + after)):
        if words := list(_ADDS_OR_ACCEPTS.finditer(clause.strip())):
            return all(word["accepts"] for word in words)
    return True


def _past(slot: Slot, said: LooseDate) -> str:
    day, _space, at = slot.earlier.partition(" ")
    day = said.plain_day(_today(slot), back=True) or day or "today"
    if slot.arg.kind is Kind.DAY or not (said.time or slot.arg.required):
        return day  # "since this morning"
    return f"{day} {said.plain_time(at if ':' in at else '')} {said.zone}".strip()


def _time_of(slot: Slot, said: LooseDate, kept: datetime | None) -> str:
    """Without a time of its own, the date has that of `kept`."""
    calendar, usual = slot.chat.calendar, slot.arg.declared_input.time
    earliest = calendar.on_clock(calendar.now()).split()[1] if said.day in {"today", "heute"} else ""
    # An earlier time also stays if its day was refused.
    default = calendar.on_clock(kept).split()[1] if kept else LooseDate.of(slot.earlier).plain_time(usual)
    return said.with_likely_time(usual, earliest).plain_time(default)


async def _coming(slot: Slot, said: LooseDate, *, is_earlier: bool) -> str:
    """A correction of the day keeps the time, and one of the time keeps the day."""
    calendar, today = slot.chat.calendar, _today(slot)
    now, on_card = calendar.now(), _moment(slot, slot.earlier)
    is_open = (
        said.is_weekday or said.keeps_time or not said.day or said.plain_day(today, back=False) != said.day
    )
    stored = await _stored(slot) if is_open and not slot.meaning.counts_from_now else None
    anchor = await _anchor(slot) if is_open else None
    start = max(now, stored or anchor or now)
    if said.keeps_time and said.day in {"next week", "nächste woche"}:
        weekday = day_of(on_card or stored or now, calendar).weekday()
        next_monday, _sunday = week_around(today + 7 * _DAY)
        said = replace(said, day=str(next_monday + weekday * _DAY))
    kept = on_card or ((stored or anchor) if said.keeps_time else None)
    is_only_day = not (said.time or said.part_of_day or "end" in said.day)  # "the end of May" is at night
    if not kept and slot.job.command.present and is_only_day and said.day not in {"today", "heute"}:
        is_clear = _moment(slot, said.plain_day(today, back=False))
        kept = await _stored(slot) if is_clear else None  # it only moves to another day
    at = _time_of(slot, said, kept)
    # "The 20th" is the one that is nearest to the present date.
    day = said.plain_day(today, back=False, start=max(today, day_of(on_card or start, calendar) - 14 * _DAY))
    if not day and slot.earlier and not on_card:
        day = LooseDate.of(slot.earlier).day
    if not day:
        day = str(day_of(on_card or start, calendar))
        if not (on_card or stored) and (moment := _moment(slot, f"{day} {at}")) and moment <= start:
            day = str(day_of(start, calendar) + _DAY)
    words = " ".join(filter(None, (day, at, said.zone)))
    if said.is_weekday and (stored or anchor):
        after = (stored or anchor or now).astimezone(calendar.zone)
        if is_earlier:
            after = (after - 8 * _DAY).replace(hour=23, minute=59)
        elif stored and not said.time:
            after = after.replace(hour=23, minute=59)
        calendar = replace(calendar, now=lambda: max(after, now))
    try:
        return calendar.canonical(_just_past(slot, words) or calendar.parse_any(words))
    except BadValue:
        return words


def _just_past(slot: Slot, words: str) -> datetime | None:
    """An exam on paper is often entered afterwards. So on 3 January, "2 Jan" is not in the next year."""
    calendar = slot.chat.calendar
    is_exam = slot.arg.name == "due" and any(span.tag == "paper=yes" for span in slot.job.spans)
    if is_exam and calendar.parse_any(words) > calendar.now() + _ALMOST_A_YEAR:
        with suppress(BadValue):
            day = day_of(calendar.parse_since(words), calendar)
            return calendar.parse_any(f"{day} {calendar.on_clock(calendar.parse_any(words)).split()[1]}")
    return None


def days_meant(slot: Slot, typed: str) -> set[date]:
    """The days by which an item can be described. "Friday" is the last one and the next one."""
    calendar, today, said = slot.chat.calendar, _today(slot), LooseDate.of(typed)
    if ends := read_stretch(said.day, today) or read_stretch(said.day.removesuffix("s"), today):
        return {ends[0] + count * _DAY for count in range((ends[1] - ends[0]).days + 1)}
    days = set()
    for back, parse in (True, calendar.parse_since), (False, calendar.parse_any):
        with suppress(BadValue):
            days.add(day_of(parse(said.plain_day(today, back=back) or "today"), calendar))
    return days


def days_since(slot: Slot, typed: str) -> list[str]:
    """Counts today too. A month begins with its first day."""
    past = [day for day in days_meant(slot, typed) or days_meant(slot, f"1 {typed}") if day <= _today(slot)]
    return [str((_today(slot) - min(past)).days + 1)] if past else slot.give_up()


async def read_days(slot: Slot) -> list[str]:
    found, today = [], _today(slot)
    for typed in slot.words(""):
        said = LooseDate.of(typed)
        is_limit = typed.lower().startswith((BY, "before ", "until ", "til", "bis ", "vor "))
        ends, parsed = read_stretch(said.day, today), slot.arg.takes(typed) and slot.arg.parse(typed)
        if not (ends or parsed):
            ends = read_month(re.sub("^i[nm] ", "", said.day), today)
        if ends and ends[0] > today and typed.lower().startswith(("before ", "vor ")):
            found.append(f"{today} - {ends[0] - _DAY}")
        elif parsed and ends in {None, (parsed.first, parsed.last)}:
            found.append(typed)
        elif period := read_period(typed):
            found.append(f"{today} - {today + period}")
        elif ends:
            found.append(f"{today if is_limit else ends[0]} - {ends[1]}")
        else:
            found.append(BY * is_limit + (said.plain_day(today, back=False) or typed))
    return found


def _on_clock(typed: str) -> str:
    at = read_time(typed)
    return typed if at is None else f"{at:%H:%M}"


async def read_time_of_day(slot: Slot) -> list[str]:
    """The clause can say which half of the day an hour is in: "every evening at 7"."""
    said, text = " ".join(dict.fromkeys(slot.words(""))), slot.job.source.text
    if re.fullmatch(r"(?:at |um )?[1-9]\d?(?::\d\d)?(?: uhr| o'?clock)?", in_figures(said)):
        before, after = text[: slot.spans[0].start], text[slot.spans[-1].end :]
        clause = f"{NEXT_CLAUSE.split(before)[-1]} {NEXT_CLAUSE.split(after)[0]}"
        with_part = f"{said} {LooseDate.of(_REJECTED.sub('', clause)).part_of_day}".strip()
        said = with_part if read_time(with_part) else said
    return [_on_clock(said)]


async def read_hours(slot: Slot) -> list[str]:
    """An end that is not said stays as it is. "From 10 to 7" begins in the evening."""
    begin, _dash, end = (slot.one() or await slot.current() or _NIGHT).partition("-")
    first, last = in_figures(slot.one("from")), slot.one("until") or end
    at, until = read_time(first), read_time(last)
    if at and re.fullmatch(r"[1-9]\d?(?::\d\d)?", first) and (until or time()) <= at < time(13):
        first = f"{(at.hour + 12) % 24}:{at.minute:02}"
    return [f"{_on_clock(first or begin)}-{_on_clock(last)}"]
