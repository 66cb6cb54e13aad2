"""Answers to "what is due this week" and "what is left to do"."""

from collections.abc import Sequence
from dataclasses import dataclass

from bot.arguments.days import Days, day_of
from bot.chat import Chat
from bot.client import Assignment, TeamRatings
from bot.commands.assignments.assignment_lines import OwnWork, assignment_row, overdue_row, own_work
from bot.commands.assignments.rating_links import owed_ratings, ratings_to_do
from bot.commands.assignments.staff_tasks import staff_tasks, task_list
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.blocks import Listing
from bot.core.i18n import _, ngettext
from bot.core.messages import Reply, Role
from bot.core.richtext import Content
from bot.replies import PAGE_ITEMS, card
from bot.replies.review_lines import reviews_left, reviews_to_write


@dataclass(frozen=True, slots=True)
class _Agenda:
    """Each list is sorted by due date."""

    own: OwnWork
    within: Sequence[Assignment]
    """Due on the days that were asked for, or else from now on. Past dates only if the days are over."""
    overdue: Sequence[Assignment]
    """What the student has not handed in and still can."""
    following: Sequence[Assignment]
    """The next one, if none is within the days."""
    to_review: Sequence[Assignment] = ()
    """The student has peer reviews to write for these."""
    ratings: Sequence[TeamRatings] = ()
    """The ratings of teammates that the student owes within the days."""


async def what_is_due(chat: Chat, assignments: Sequence[Assignment], days: Days | None) -> Reply:
    agenda = await _agenda(chat, assignments, days, with_done=True)
    count = sum(not agenda.own.is_done(each) for each in agenda.within) + len(agenda.ratings)
    if agenda.within and not (count or agenda.overdue):
        headline = _("Nothing is left to do {when}.", when=days.name) if days else _("Nothing is left to do.")
    elif days is None and count:
        headline = ngettext("{count} assignment is due", "{count} assignments are due", count)
    elif days is None:
        headline = _("Nothing is due.")
    elif count:
        headline = ngettext(
            "{count} assignment is due {when}", "{count} assignments are due {when}", count, when=days.name
        )
    else:
        headline = _("Nothing is due {when}.", when=days.name)
    return _agenda_card(chat, headline, agenda)


async def what_is_overdue(chat: Chat, assignments: Sequence[Assignment]) -> Reply:
    """Lists a student's missing work, including what can no longer be handed in."""
    agenda = await _agenda(chat, assignments, None, with_done=False)
    missed = [each for each in assignments if each.is_missing]
    count = ngettext("{count} assignment is overdue", "{count} assignments are overdue", len(missed))
    shown = _Agenda(agenda.own, missed, (), () if missed else agenda.within[:1])
    return _agenda_card(chat, count if missed else _("Nothing is overdue."), shown)


async def what_is_left(chat: Chat, assignments: Sequence[Assignment], days: Days | None) -> Reply:
    if chat.role is Role.INSTRUCTOR:
        return await _what_waits(chat, assignments, days)
    if chat.role is not Role.STUDENT:
        return await what_is_due(chat, assignments, days)
    agenda = await _agenda(chat, assignments, days, with_done=False)
    count = len(agenda.within) + len(agenda.ratings)
    if days is None:
        count += len(agenda.overdue)
        left = ngettext("{count} assignment is left to do", "{count} assignments are left to do", count)
        headline = left if count else _("Nothing is left to do.")
    elif count:
        headline = ngettext(
            "{count} assignment is left to do {when}",
            "{count} assignments are left to do {when}",
            count,
            when=days.name,
        )
    elif agenda.overdue:
        headline = _("Only overdue work is left to do {when}.", when=days.name)
    else:
        headline = _("Nothing is left to do {when}.", when=days.name)
    return _agenda_card(chat, headline, agenda)


async def _what_waits(chat: Chat, assignments: Sequence[Assignment], days: Days | None) -> Reply:
    tasks = await staff_tasks(chat, assignments)
    count = sum(task.count for task in tasks)
    waiting = ngettext("{count} thing waits for you", "{count} things wait for you", count)
    agenda = await _agenda(chat, assignments, days, with_done=True)
    due = agenda.within[:PAGE_ITEMS] if days else ()
    return card(
        waiting if tasks else _("You're all caught up."),
        task_list(tasks),
        Listing([assignment_row(chat, each, agenda.own) for each in due], _("Due soon")),
        buttons=[menu_button("assignments")],
    )


async def _agenda(
    chat: Chat, assignments: Sequence[Assignment], days: Days | None, *, with_done: bool
) -> _Agenda:
    own, calendar, now = await own_work(chat), chat.calendar, chat.calendar.now()
    given = sorted((each for each in assignments if not each.withdrawn), key=lambda each: each.due)
    listed = [each for each in given if with_done or not own.is_done(each)]
    upcoming = [each for each in listed if not each.past_due]
    are_over = days is not None and days.last < day_of(now, calendar)
    within = [
        each
        for each in (listed if are_over else upcoming)
        if days is None or days.include(each.due, calendar)
    ]
    overdue = [
        each
        for each in listed
        if chat.role is Role.STUDENT and each.is_missing
        if each.is_open and each not in within
    ]
    owed = await owed_ratings(chat, given) if chat.role is Role.STUDENT else []
    ratings = [each for each in owed if days is None or days.include(each.due, calendar)]
    to_review = [
        each
        for each in given
        if each.reviews_left
        and each.reviews_end
        and (days is None or days.include(each.reviews_end, calendar))
    ]
    return _Agenda(own, within, overdue, () if within else upcoming[:1], to_review, ratings)


def _agenda_card(chat: Chat, headline: str, agenda: _Agenda) -> Reply:
    if agenda.to_review and not (agenda.within or agenda.overdue):
        headline = reviews_left(sum(each.reviews_left for each in agenda.to_review))
    details: list[Content] = []
    for heading, listed in (
        ("", agenda.within),
        (_("Overdue, but still accepted"), agenda.overdue),
        (_("Due next"), agenda.following),
    ):
        row = overdue_row if listed is agenda.overdue else assignment_row
        details.append(Listing([row(chat, each, agenda.own) for each in listed[:PAGE_ITEMS]], heading))
        details += phrases.and_more(len(listed) - PAGE_ITEMS)
    details.append(reviews_to_write(agenda.to_review[:PAGE_ITEMS], chat.calendar))
    details += ratings_to_do(chat, agenda.ratings)
    return card(headline, *details, buttons=[menu_button("assignments")])
