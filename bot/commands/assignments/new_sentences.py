"""Assignments as a syllabus describes them: with a span of time, in a series, and without an order."""

import re
from dataclasses import replace
from datetime import time, timedelta

from bot.commands.assignments.further_titles import without_false_titles
from bot.core.declarations.understanding import Reading
from bot.core.phrases import capitalize
lazy from bot.understanding.guess import Guess
lazy from bot.understanding.message import Message
lazy from bot.understanding.tags import ORDER, Span
lazy from bot.understanding.values.families import RANGE, family, is_plural
lazy from bot.understanding.values.items import assignment_items
lazy from bot.understanding.values.loose_dates import LooseDate, read_time
lazy from bot.understanding.values.number_words import read_period
lazy from bot.understanding.values.probes import Probe
lazy from bot.understanding.values.slot import Job, Row
lazy from documents.language.names_nouns import PLURALS
lazy from documents.language.words import content_words, folded, number

NEW, CHANGE = "newassignment", "changeassignment"
SERIES_MAX = 20
_DATES = ("due", "opens", "cutoff")
_HOURS = re.compile(
    r"(?:\b(?:from|between|at|von) )?(?<![\w:./-])(?P<start>\d\d?(?::\d\d)?(?: ?[ap]m)?)"
    r" ?(?:to|until|till|and|bis|-|–) ?(?P<end>\d\d?(?::\d\d)? ?(?P<half>[ap]m|uhr)|\d\d?:\d\d|noon)\b",
    re.IGNORECASE,
)
_EVERY = re.compile(r"(?:every|each|jeden|weekly on) (?:other |second )?", re.IGNORECASE)
_WEEKLY = re.compile(
    r"\b(?:(?:every|each|jeden?) (?:mon|tue|wed|thu|fri|sat|sun|week|woche|\w+tag|mittwoch)"
    r"|weekly|(?:one|once) (?:a|per) week|wöchentlich|\w+days)",
    re.IGNORECASE,
)
_FORTNIGHTLY = re.compile(r"every (?:other|second|two|2)|biweekly|fortnight|alle (?:zwei|2)", re.IGNORECASE)


def _with_whole_ranges(text: str, spans: list[Span]) -> list[Span]:
    """The title "labs 2" goes on with "to 7"."""
    for each in RANGE.finditer(text):
        titles = (span for span in spans if span.tag == "title" and span.start < each.start() <= span.end + 1)
        title = next(titles, None)
        if title and title.end < each.end() and is_plural(folded(text[title.start : each.start()].strip())):
            others = [span for span in spans if span.end <= title.start or each.end() <= span.start]
            spans = [*others, replace(title, end=each.end())]
    return spans


async def with_plain_days(probe: Probe, spans: list[Span]) -> list[Span]:
    """Takes "every" and "from 6 to 8pm" out of the dates. `complete_work` reads these words."""
    text, found = probe.source.text, []
    for span in _with_whole_ranges(text, without_false_titles(probe, spans)):
        every = _EVERY.match(text, span.start) if span.tag in _DATES else None
        found.append(replace(span, start=every.end()) if every and every.end() < span.end else span)
    if len(all_hours := list(_HOURS.finditer(probe.source.free_text(())))) != 1:
        return found
    start, end = all_hours[0].span()
    before = [replace(span, end=min(span.end, start)) for span in found if span.start < start]
    after = [replace(span, start=max(span.start, end)) for span in found if span.end > end]
    dates = [span for span in (*before, *after) if span.tag in _DATES]
    days = [span for span in dates if probe.values(span) and LooseDate.of(probe.source.typed(span)).day]
    if len(days) != 1:
        return found
    others = [span for span in (*before, *after) if span not in dates]
    return [*others, replace(days[0], tag="due"), Span(ORDER, start, end)]


def _times(hours: re.Match[str]) -> tuple[time, time] | None:
    """The "pm" of "6-8pm" counts for both, unlike that of "11-1pm"."""
    end = read_time(hours["end"])
    starts = map(read_time, (f"{hours['start']} {hours['half'] or ''}", hours["start"]))
    return next(((start, end) for start in starts if start and end and start < end), None)


def _add_hours(job: Job, row: Row) -> None:
    """An exam on paper takes place at its start. Other work opens then, and is due at the end."""
    for span in job.tagged(ORDER):
        hours, day = _HOURS.fullmatch(job.source.typed(span)), row.get("due", "").partition(" ")[0]
        if not (hours and day and (times := _times(hours))):
            job.failed.add(span)
        elif row.get("paper") == "yes":
            row["due"] = f"{day} {times[0]:%H:%M}"
        else:
            row["opens"], row["due"] = (f"{day} {each:%H:%M}" for each in times)


def _series(title: str) -> list[str]:
    """The titles of "labs 2 to 7" and "eight weekly labs". "Exercises 1-5 on limits" is one title."""
    first, _space, name = title.partition(" ")
    numbers = range(1, (number(folded(first)) or 0) + 1) if is_plural(folded(name)) else range(0)
    if (found := RANGE.search(title)) and found.end() == len(title):
        name, numbers = title[: found.start()].strip(), range(int(found["first"]), int(found["last"]) + 1)
    if not (name and 1 < len(numbers) <= SERIES_MAX):
        return []
    singular = re.sub(r"(?<=zz)es$|(?<!s)s$", "", re.sub("ies$", "y", name)).replace("uizz", "uiz")
    return [f"{capitalize(singular)} {each}" for each in numbers]


def _add_series(job: Job, row: Row) -> None:
    """Without a rhythm, "Exercises 1-5" is one assignment. A mere weekday follows the member before."""
    text, calendar = job.source.text, job.source.chat.calendar
    titles, due = _series(row.get("title", "")), job.values(row)["due"]
    step = timedelta(weeks=2 if _FORTNIGHTLY.search(text) else 1)
    if not (titles and due and (_WEEKLY.search(text) or _FORTNIGHTLY.search(text))):
        return
    name = content_words(titles[0])[:-1]
    earlier = [each.due for each in job.source.course.assignments if content_words(each.title)[:-1] == name]
    said = LooseDate.of(" ".join(job.source.typed(span) for span in job.spans if span.tag == "due"))
    shift = timedelta()
    while said.is_weekday and earlier and (due + shift - max(earlier)).days < 1:
        shift += timedelta(weeks=1)
    dates = {name: moment for name, moment in job.values(row).items() if name in _DATES and moment}
    rows = [
        row
        | {"title": title}
        | {
            name: calendar.canonical(moment.astimezone(calendar.course_zone) + shift + at * step)
            for name, moment in dates.items()
        }
        for at, title in enumerate(titles)
    ]
    row |= rows[0]
    job.more_rows += rows[1:]


async def complete_work(job: Job, row: Row) -> None:
    _add_hours(job, row)
    if "cutoff" in row and not job.source.words:
        row.setdefault("due", row["cutoff"])
    _add_series(job, row)


async def described_work(message: Message, guess: Guess) -> Reading | None:
    """ "Lab 2 is due Friday" creates or changes, depending on whether the course has a Lab 2."""
    if guess.family not in {NEW, CHANGE} or not guess.starts_command:
        return None
    own, other = ("title", "assignment") if guess.family == NEW else ("assignment", "title")
    spans = message.tagged.spans(guess.request, guess.intent.name)
    names = [span for span in spans if span.slot == own and span.fixed in {"", "all"}]
    typed = [message.text[span.start : span.end] for span in names]
    is_statement = bool(names) and not content_words(message.text[guess.request.start : names[0].start])
    if guess.family == NEW:
        titles = [content_words(each.title) for each in message.course.assignments]
        is_other = is_statement and all(content_words(name) in titles for name in typed)
    else:
        dates = [message.text[span.start : span.end] for span in spans if span.tag in _DATES]
        has_date = any(read_period(each) is None for each in dates)
        is_whole = bool(names) and has_date and (is_statement or any(span.tag == "points" for span in spans))
        is_other = is_whole and all(_is_new(message, name) for name in typed)
    if not is_other:
        return None
    retagged = [replace(span, tag=other) if span in names else span for span in spans]
    reading = await message.reading(guess, CHANGE if guess.family == NEW else NEW, retagged)
    return replace(reading, probability=guess.probability) if reading and reading.intent else None


def _is_new(message: Message, name: str) -> bool:
    if _series(name):
        return not family(name, assignment_items(message.source))
    is_many = any(word in PLURALS or word in {"all", "every", "everything"} for word in content_words(name))
    return not (is_many or message.assignments_like(name))
