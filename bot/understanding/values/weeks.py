"""Weeks and terms."""

from pathlib import PurePosixPath

from bot.arguments.days import day_of
from bot.arguments.weeks import week_in, week_named, week_of
from bot.client import Term, Week
from bot.content.week_groups import current_week
from bot.core.errors import unless_failed
from bot.understanding.tags import EXCEPT, Span
from bot.understanding.values.loose_dates import read_stretch
from bot.understanding.values.names import names_like
from bot.understanding.values.number_words import in_figures, read_number, read_position
from bot.understanding.values.slot import Slot
from documents.language.names_nouns import KINDS


async def _titles(slot: Slot) -> dict[int, str]:
    weeks = await slot.job.once("weeks", lambda: unless_failed(slot.chat.lms.get_all(Week)))
    return slot.course.week_titles | {week.number: week.title for week in weeks or ()}


def _from_current(slot: Slot, step: int) -> int | None:
    _name, materials = current_week(slot.course.materials, slot.chat.calendar.now())
    current = week_of(materials[0]) if materials else None
    return None if current is None else current + step


def _relative(slot: Slot, typed: str) -> int | None:
    today = day_of(slot.chat.calendar.now(), slot.chat.calendar)
    days = read_stretch(typed.removesuffix("'s"), today)
    return _from_current(slot, (days[1] - today).days // 7) if days else None


async def week_number(slot: Slot, typed: str) -> int | None:
    """Reads "week three", "last week", "the first week" and a title."""
    for number in week_in(PurePosixPath(in_figures(typed))), _relative(slot, typed):
        if number is not None:
            return number
    title = " ".join(word for word in typed.split() if KINDS.get(word.lower()) != "week")
    if not title.isdecimal() and len(found := names_like(title, await _titles(slot))) == 1:
        return found[0]
    count = read_number(typed)
    return None if count is None else int(count)


async def _weeks_in(slot: Slot, span: Span) -> list[str]:
    if span.fixed == "all":
        return [each.removeprefix("W") for each in await slot.choices()]
    if span.fixed == "that":
        shown = (
            [slot.earlier] if slot.earlier else [each for each in slot.recent.items if each.startswith("W")]
        )
        return shown if len(shown) == 1 else []
    if span.fixed:
        number = _from_current(slot, int(span.fixed == "next"))
        return [] if number is None else [str(number)]
    number = await week_number(slot, slot.typed(span))
    return [slot.typed(span) if number is None else str(number)]


async def read_weeks(slot: Slot) -> list[str]:
    found = [week for span in slot.take("") for week in await _weeks_in(slot, span)]
    for span in slot.job.tagged(EXCEPT):
        left_out = await _weeks_in(slot, span)
        if left_out and set(left_out) < set(found):
            found = [week for week in found if week not in left_out]
            slot.job.taken.add(span)
    return found or slot.unclear()


async def read_topic(slot: Slot) -> list[str]:
    """A week wins over other words."""
    for span in slot.spans:
        typed = slot.typed(span)
        if week := week_named(in_figures(typed)) or _relative(slot, typed):
            slot.job.taken.add(span)
            return [f"Week {week}"]
    return [slot.one()]


async def read_term(slot: Slot) -> list[str]:
    terms = await slot.chat.lms.get_all(Term)
    titles = [term.name for term in terms]
    if slot.has("position"):
        at = read_position(slot.one("position"), len(titles))
        return slot.give_up() if at is None else [titles[at]]
    if (word := slot.one()) == "latest":
        return [term.name for term in terms if term.ended_at][-1:] or slot.give_up()
    found = names_like(word, {title: title for title in titles})
    return found if len(found) == 1 and not word.isdecimal() else [word]
