"""/news: what has happened in the course lately, and what a student has missed."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta

from bot.arguments.days import since_arg
from bot.chat import Chat
from bot.client import Assignment, Part
from bot.commands.announcements import router
from bot.commands.assignments.staff_tasks import staff_tasks
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.command import STAFF, STUDENTS, Values
from bot.core.dates import elapsed
from bot.core.i18n import N_, _
from bot.core.messages import Button, Reply, Role
from bot.core.richtext import Text, bold, quote
from bot.replies import button, card
from bot.replies.grade_lines import grade_points

LATELY = timedelta(days=7)
ITEMS_MAX = 3
"""The items shown under each heading."""
NEWEST_READ = 50
EXCERPT_CHARACTERS = 300

_Entry = tuple[Text | str, Button | None]


@router.command(
    "news",
    N_("show what is new, by default in the last seven days"),
    "/news monday",
    STUDENTS | STAFF,
    since_arg,
    aside=True,
)
async def show_news(chat: Chat, values: Values) -> Reply:
    since = values["since"] or chat.calendar.now() - LATELY
    assignments = await chat.lms.assignments()
    sections = {
        _("Announcements"): await _announcements(chat, since),
        **_assignments(chat, assignments, since),
        _("New materials"): await _materials(chat, since),
        **(await _for_student(chat, since) if chat.role is Role.STUDENT else {}),
    }
    details: list[Text | str] = []
    for heading, entries in sections.items():
        if entries:
            shown = (text for text, _button in entries[:ITEMS_MAX])
            details += ["", bold(heading), *shown, *phrases.and_more(len(entries) - ITEMS_MAX)]
    tasks = await staff_tasks(chat, assignments) if chat.role is Role.INSTRUCTOR else []
    details += ["", bold(_("Waiting for you")), *(task.line for task in tasks)] if tasks else []
    when = chat.calendar.absolute(since)
    return card(
        _("New since {when}", when=when) if details else _("Nothing is new since {when}", when=when),
        *details,
        buttons=[
            *_first_buttons(list(sections.values())),
            *(task.button for task in tasks),
            menu_button("announcements"),
        ],
    )


def _first_buttons(sections: Sequence[Sequence[_Entry]]) -> list[Button]:
    return list(dict.fromkeys(first for entries in sections if entries and (first := entries[0][1])))


def _entry(command: str, item_id: str, title: str, remark: str = "") -> _Entry:
    label = phrases.item_label(item_id, title)
    return f"{label}, {remark}" if remark else label, button(label, command, item_id)


async def _announcements(chat: Chat, since: datetime) -> list[_Entry]:
    latest = await chat.lms.announcements_part(Part(0, NEWEST_READ, newest_first=True))
    new = (each for each in latest.items if each.announced_at >= since)
    return [(quote(phrases.excerpt(each.text, EXCERPT_CHARACTERS)), None) for each in new]


async def _materials(chat: Chat, since: datetime) -> list[_Entry]:
    found = await chat.lms.materials()
    new = (each for each in reversed(found) if each.published_at >= since and not each.withdrawn)
    return [_entry("materials", each.id, each.title) for each in new]


def _assignments(chat: Chat, found: Sequence[Assignment], since: datetime) -> dict[str, list[_Entry]]:
    """The overdue, upcoming and new assignments, by heading. Overdue ones are listed regardless of
    `since`."""
    now = chat.calendar.now()
    missed: list[_Entry] = []
    soon: list[_Entry] = []
    new: list[_Entry] = []
    for each in sorted(
        (each for each in found if not each.withdrawn), key=lambda each: abs(elapsed(each.due, now))
    ):
        entry = _entry("assignments", each.id, each.title, _("due {when}", when=chat.calendar.due(each.due)))
        opened = each.rules.opens or each.created_at
        is_offered = (each.extra_credit or each.rules.on_paper) and not each.submissions
        if chat.role is Role.STUDENT and each.is_missing:
            missed.append(entry)
        elif (
            chat.role is Role.STUDENT
            and (each.is_owed or is_offered)
            and not each.past_due
            and elapsed(now, each.due) <= LATELY
        ):
            soon.append(entry)
        elif opened is not None and since <= opened <= now:
            new.append(entry)
    return {_("Overdue"): missed, _("Due soon"): soon, _("New assignments"): new}


async def _for_student(chat: Chat, since: datetime) -> dict[str, list[_Entry]]:
    grades = await chat.lms.grades()
    questions = await chat.lms.queries_part(Part(0, NEWEST_READ, newest_first=True))
    return {
        _("New grades"): [
            _entry("grades", each.assignment_id, each.assignment_title, grade_points(each))
            for each in reversed(grades)
            if (each.released_at or each.graded_at) >= since
        ],
        _("Answered by an instructor"): [
            _entry("questions", each.id, each.text)
            for each in questions.items
            if any(not one.by_tutor and one.answered_at and one.answered_at >= since for one in each.answers)
        ],
    }
