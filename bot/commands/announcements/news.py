"""/news: what has happened in the course lately, and what a student has missed."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import TypedDict

from bot.arguments.days import since_arg
from bot.chat import Chat
from bot.client import Announcement, Assignment, Grade, Material, Thread, ThreadSelection
from bot.commands.announcements import router
from bot.commands.assignments.assignment_lines import assignment_row, overdue_row, own_work
from bot.commands.assignments.staff_tasks import staff_tasks, task_list
from bot.commands.materials.overview import material_row
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.blocks import Listing, Row
from bot.core.dates import elapsed
from bot.core.declarations.roles import STAFF, STUDENTS
from bot.core.i18n import N_, _
from bot.core.messages import Reply, Role
from bot.core.richtext import Content, Text, quote
from bot.replies import button, card
from bot.replies.grade_lines import grade_points, whole_feedback

LATELY = timedelta(days=7)
ITEMS_MAX = 3
"""The items shown under each heading."""
NEWEST_READ = 50
EXCERPT_CHARACTERS = 300


class NewsArgs(TypedDict):
    since: datetime | None


@router.command(
    "news",
    N_("show what is new, by default in the last seven days"),
    "/news monday",
    STUDENTS | STAFF,
    since_arg,
    aside=True,
    title=N_("News"),
    shows_own_record=True,
)
async def show_news(chat: Chat, values: NewsArgs) -> Reply:
    since = values["since"] or chat.calendar.now() - LATELY
    assignments = await chat.lms.get_all(Assignment)
    sections = {
        _("Announcements"): await _announcements(chat, since),
        **await _assignments(chat, assignments, since),
        _("New materials"): await _materials(chat, since),
        **(await _for_student(chat, since) if chat.role is Role.STUDENT else {}),
    }
    details: list[Content] = []
    for heading, rows in sections.items():
        if rows:
            details += [Listing(rows[:ITEMS_MAX], heading), *phrases.and_more(len(rows) - ITEMS_MAX)]
    tasks = await staff_tasks(chat, assignments) if chat.role is Role.INSTRUCTOR else []
    details += [task_list(tasks, _("Waiting for you"))] if tasks else []
    when = chat.calendar.absolute(since)
    return card(
        _("New since {when}", when=when) if details else _("Nothing is new since {when}", when=when),
        *details,
        buttons=[menu_button("announcements")],
    )


def announcement_row(chat: Chat, announcement: Announcement, characters: int = EXCERPT_CHARACTERS) -> Row:
    return Row(
        announcement.author,
        when=chat.calendar.day(announcement.announced_at),
        body=_beginning(announcement.text, characters),
        button=button(
            phrases.item_label(announcement.id, announcement.text), "announcements", announcement.id
        ),
    )


def grade_row(grade: Grade, characters: int = EXCERPT_CHARACTERS) -> Row:
    return Row(
        grade.assignment_label,
        [grade_points(grade)],
        body=_beginning(whole_feedback(grade), characters),
        button=button(grade.assignment_label, "grades", grade.assignment_id),
    )


@dataclass(frozen=True, slots=True)
class StaffAnswer:
    id: str
    """The thread's id."""
    question: str
    author: str
    text: str
    at: datetime
    is_message: bool = False
    """It is the first post of a thread that staff have begun."""


def staff_answer(thread: Thread) -> StaffAnswer | None:
    """The newest answer of the staff, or else the message with which they have begun the thread."""
    if (post := thread.staff_reply) and post.posted_at:
        return StaffAnswer(
            thread.id, thread.naming_text, post.author, thread.preview_of(post), post.posted_at
        )
    if thread.is_staff_message and (post := thread.question).posted_at:
        return StaffAnswer(thread.id, post.text, post.author, "", post.posted_at, is_message=True)
    return None


async def read_staff_answers(chat: Chat, limit: int) -> list[StaffAnswer]:
    """The answers in the student's own and followed threads, the newest first."""
    threads = await chat.lms.threads(limit, ThreadSelection.FOLLOWED)
    return [answer for each in threads if (answer := staff_answer(each))]


def answer_row(answer: StaffAnswer, characters: int = EXCERPT_CHARACTERS) -> Row:
    label = phrases.item_label(answer.id, answer.question)
    opens = button(label, "questions", answer.id)
    return Row(label, [answer.author], body=_beginning(answer.text, characters), button=opens)


def released_at(grade: Grade) -> datetime:
    return grade.released_at or grade.graded_at


def _beginning(text: str, characters: int) -> Text | None:
    return quote(phrases.excerpt(" ".join(text.split()), characters)) if text.strip() else None


async def _announcements(chat: Chat, since: datetime) -> list[Row]:
    found = await chat.lms.get_all(Announcement, since=since)
    return [announcement_row(chat, each) for each in reversed(found)]


async def _materials(chat: Chat, since: datetime) -> list[Row]:
    found = await chat.lms.get_all(Material)
    return [
        material_row(each) for each in reversed(found) if each.published_at >= since and not each.withdrawn
    ]


async def _assignments(chat: Chat, found: Sequence[Assignment], since: datetime) -> dict[str, list[Row]]:
    """The overdue, upcoming and new assignments, by heading. Overdue ones are listed regardless of
    `since`."""
    now, own = chat.calendar.now(), await own_work(chat)
    missed: list[Row] = []
    soon: list[Row] = []
    new: list[Row] = []
    for each in sorted(
        (each for each in found if not each.withdrawn), key=lambda each: abs(elapsed(each.due, now))
    ):
        row = assignment_row(chat, each, own)
        opened = each.rules.opens or each.created_at
        is_settled = each.submissions or each.resit_needed is False
        is_offered = (each.extra_credit or each.rules.on_paper) and not is_settled
        if chat.role is Role.STUDENT and each.is_missing:
            missed.append(overdue_row(chat, each, own))
        elif (
            chat.role is Role.STUDENT
            and (each.is_owed or is_offered)
            and not each.past_due
            and elapsed(now, each.due) <= LATELY
        ):
            soon.append(row)
        elif opened is not None and since <= opened <= now:
            new.append(row)
    return {_("Overdue"): missed, _("Due soon"): soon, _("New assignments"): new}


async def _for_student(chat: Chat, since: datetime) -> dict[str, list[Row]]:
    grades = await chat.lms.get_all(Grade)
    answers = [answer for answer in await read_staff_answers(chat, NEWEST_READ) if answer.at >= since]
    return {
        _("New grades"): [grade_row(each) for each in reversed(grades) if released_at(each) >= since],
        _("Messages for you"): [answer_row(answer) for answer in answers if answer.is_message],
        _("Answered by an instructor"): [answer_row(answer) for answer in answers if not answer.is_message],
    }
