"""A student's overview: what is due, what is new, and this week's materials."""

import asyncio
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from bot.chat import Chat
from bot.client import (
    Announcement,
    Assignment,
    Event,
    Forum,
    Grade,
    ListSlice,
    Material,
    TeamRatings,
    Thread,
    User,
    Week,
)
from bot.commands.announcements.news import (
    LATELY,
    StaffAnswer,
    announcement_row,
    answer_row,
    grade_row,
    read_staff_answers,
    released_at,
    staff_answer,
)
from bot.commands.assignments.assignment_lines import OwnWork, assignment_row, urgent_badge, with_held_work
from bot.commands.assignments.rating_links import owed_ratings, ratings_to_do
from bot.commands.course.terms import latest_term_name
from bot.commands.materials.overview import material_row
from bot.commands.overview.hints import hints_for
from bot.commands.overview.kept import Kept
from bot.commands.overview.layout import overview_reply
from bot.commands.routing import menu_button
from bot.content.week_groups import current_week
from bot.core.blocks import Badge, Listing, Row, Tone
from bot.core.dates import elapsed
from bot.core.declarations.overview import Place, Screen
from bot.core.i18n import _
from bot.core.messages import Button, Role
from bot.replies import button
from bot.replies.drafts import assignment_of
from bot.replies.review_lines import reviews_to_write
from protos import lms_pb2 as lms
from protos.rules.topics import TOPIC_OF_EVENT

DUE_SHOWN = 5
NEWS_SHOWN = 3
MATERIALS_SHOWN = 6
QUESTIONS_READ = 10
EXCERPT_CHARACTERS = 140

_ABOUT_EVERYTHING = frozenset(
    {
        lms.EVENT_KIND_ACCOUNT_CHANGED,
        lms.EVENT_KIND_TERM_ENDED,
        lms.EVENT_KIND_TERM_STARTED,
        lms.EVENT_KIND_TAKEN_BACK,
    }
)
ABOUT_THREADS = frozenset(kind for name, kind in lms.EventKind.items() if "_THREAD_" in name)
_WITHOUT_WORK = frozenset({"ask", "followup", "note_look", "personal", "rate", "settings"})
"""Frequent writes that change neither what is due nor a grade."""
_IN_THREADS = frozenset(
    {"change_thread", "edit_post", "mark_threads_read", "post", "reply_in_thread", "start_thread", "thread"}
)


@dataclass(frozen=True, slots=True)
class _Dated:
    row: Row
    at: datetime
    place: str
    item: str


def look_key(place: str, item: str) -> str:
    """Returns the key of ChatState.looked_at for one item. The key of the whole list is the place's name."""
    return f"{place}:{item}"


class StudentOverview:
    """An event that carries its item replaces that item, and causes no read."""

    def __init__(self) -> None:
        self._assignments = Kept[list[Assignment]]()
        self._grades = Kept[list[Grade]]()
        self._announcements = Kept[list[Announcement]]()
        self._materials = Kept[list[Material]]()
        self._answered = Kept[list[StaffAnswer]]()
        self._forum = Kept[Forum]()
        self._term = Kept[str]()
        self._account = Kept[User]()
        self._ratings = Kept[list[TeamRatings]]()
        self._held = Kept[frozenset[str]]()

    def note_event(self, event: Event) -> bool:
        item, topic = event.item, TOPIC_OF_EVENT.get(event.kind, "")
        parts: Sequence[Kept[Any]] = ()
        is_about_work = topic in {"assignments", "grades"} or event.kind in _ABOUT_EVERYTHING
        self._ratings.change(lambda kept: None if is_about_work else kept)
        self._held.change(lambda kept: None if is_about_work else kept)
        if event.kind in _ABOUT_EVERYTHING:
            parts = (
                self._assignments,
                self._grades,
                self._announcements,
                self._materials,
                self._answered,
                self._forum,
                self._term,
                self._account,
            )
        elif event.kind in ABOUT_THREADS:
            parts = [self._forum]
            self._answered.change(lambda kept: None if _outdates_answers(event, kept) else kept)
        elif isinstance(item, Announcement):
            self._announcements.change(lambda kept: _newest(_with(kept, item)))
        elif isinstance(item, Material):
            is_gone = event.kind == lms.EVENT_KIND_MATERIAL_WITHDRAWN
            self._materials.change(
                lambda kept: _without_material(kept, item) if is_gone else _with(kept, item)
            )
        elif isinstance(item, Week):
            parts = self._materials, self._assignments
        elif isinstance(item, Thread):
            if (answer := staff_answer(item)) is None:
                return False
            parts = [self._forum]
            self._answered.change(lambda kept: _with(kept, answer)[-QUESTIONS_READ:])
        elif isinstance(item, Assignment) and topic != "grades" and not item.withdrawn:
            self._assignments.change(lambda kept: _current(_with(kept, item)))
        elif isinstance(item, Grade):
            parts = [self._grades]
            self._assignments.change(lambda kept: None if _waits(kept, item.assignment_id) else kept)
        elif topic in {"assignments", "grades"}:
            parts = self._assignments, self._grades
        else:
            return False
        for part in parts:
            part.forget()
        return True

    def note_write(self, command: str, work: object) -> bool:
        if command in _IN_THREADS:
            self._forum.forget()
            return True
        if command in _WITHOUT_WORK:
            return False
        self._ratings.forget()
        self._held.forget()
        if isinstance(work, Assignment):
            self._assignments.change(lambda kept: _current(_with(kept, work)))
        else:
            self._assignments.forget()
            self._grades.forget()
        return True

    async def screen(self, chat: Chat, looked_at: Mapping[str, float]) -> Screen:
        now = chat.calendar.now()
        known = [each for each in self._assignments.value or () if _takes_work(each)]
        if any(moment <= now for moment in _deadlines(known)):
            self._assignments.forget()
        assignments, grades, announcements, materials, answered, forum = await asyncio.gather(
            self._assignments.get(lambda: _read_assignments(chat)),
            self._grades.get(lambda: _read_grades(chat)),
            self._announcements.get(lambda: _read_announcements(chat)),
            self._materials.get(lambda: _read_materials(chat)),
            self._answered.get(lambda: _read_answered(chat)),
            self._forum.get(lambda: chat.lms.get_only(Forum)),
        )
        owed = await self._ratings.get(lambda: owed_ratings(chat, assignments))
        owed = [ratings for ratings in owed if now < ratings.late_from]
        assignments = [each for each in assignments if _takes_work(each)]

        def is_new(each: _Dated) -> bool:
            seen = max(looked_at.get(look_key(each.place, each.item), 0.0), looked_at.get(each.place, 0.0))
            return elapsed(each.at, now) <= LATELY and seen < each.at.timestamp()

        def news(heading: str, found: Iterable[_Dated]) -> Listing:
            recent = (each for each in found if elapsed(each.at, now) <= LATELY)
            first = sorted(recent, key=lambda each: (is_new(each), each.at), reverse=True)[:NEWS_SHOWN]
            return Listing([_marked(each.row) if is_new(each) else each.row for each in first], heading)

        graded = [
            _Dated(grade_row(each, EXCERPT_CHARACTERS), released_at(each), "grades", each.assignment_id)
            for each in grades
        ]
        announced = (
            _Dated(
                announcement_row(chat, each, EXCERPT_CHARACTERS), each.announced_at, "announcements", each.id
            )
            for each in announcements
        )
        answers = (
            _Dated(answer_row(each, EXCERPT_CHARACTERS), each.at, "questions", each.id)
            for each in answered
            if not each.is_message
        )
        messages = (
            _Dated(answer_row(message), message.at, "questions", message.id)
            for message in answered
            if message.is_message
        )
        heading, listed = _this_week(materials, now)
        to_read = [
            _Dated(material_row(each, heading), each.published_at, "materials", each.id) for each in listed
        ]
        material_rows = [_marked(each.row) if is_new(each) else each.row for each in to_read]
        is_behind = any(each.is_missing for each in assignments)
        held = await self._held.get(lambda: with_held_work(chat)) if is_behind else frozenset[str]()
        own = OwnWork({each.assignment_id: each for each in grades}, {}, _drafts(chat), held)
        to_do = sorted((each for each in assignments if _is_to_do(each, own)), key=lambda each: each.due)
        to_review = reviews_to_write(assignments, chat.calendar)
        lists = [
            *_due_lists(chat, to_do, own),
            to_review,
            *ratings_to_do(chat, owed),
            news(_("Messages for you"), messages),
            news(_("Grades"), graded),
            news(_("Announcements"), announced),
            news(_("Answered by an instructor"), answers),
            Listing(_first(material_rows, MATERIALS_SHOWN, menu_button("materials")), heading),
        ]
        is_empty = not any(each.rows for each in lists[2:]) and not assignments
        reply = overview_reply(
            *([] if to_do or owed or to_review.rows else [_("Nothing is left to do.")]),
            *([_("Deadlines, grades, announcements and materials will appear here.")] if is_empty else []),
            *lists,
            buttons=[menu_button("ask"), menu_button("announcements")],
        )
        soon = sum(each.is_owed and elapsed(now, each.due) <= LATELY for each in to_do)
        places = (
            Place(menu_button("questions"), forum.unread),
            Place(menu_button("materials"), sum(map(is_new, to_read)), _("Course")),
            Place(menu_button("assignments"), soon, _("Course")),
            Place(button(_("Grades"), "grades"), sum(map(is_new, graded))),
        )
        term = await self._term.get(lambda: latest_term_name(chat))
        name = (await self._account.get(chat.lms.account)).name
        changes = [*_deadlines(assignments), *(ratings.late_from for ratings in owed)]
        return Screen(reply, places, min(changes, default=None), term, name, hints_for(Role.STUDENT))


async def _read_assignments(chat: Chat) -> list[Assignment]:
    return _current(await chat.lms.get_all(Assignment, without_counts=True))


async def _read_grades(chat: Chat) -> list[Grade]:
    """The grades that count. The list is sorted by attempt."""
    counting = (each for each in await chat.lms.get_all(Grade) if not (each.outdone or each.withdrawn))
    return list({each.assignment_id: each for each in counting}.values())


async def _read_announcements(chat: Chat) -> list[Announcement]:
    return _newest((await chat.lms.get_part(Announcement, ListSlice(0, NEWS_SHOWN, newest_first=True))).items)


async def _read_materials(chat: Chat) -> list[Material]:
    """Keeps those that are or will be of the current week."""
    found, now = await chat.lms.get_all(Material), chat.calendar.now()
    shown = {each.id for each in _this_week(found, now)[1]}
    return [each for each in found if each.id in shown or (each.placement.week_start or now) > now]


async def _read_answered(chat: Chat) -> list[StaffAnswer]:
    return (await read_staff_answers(chat, QUESTIONS_READ))[::-1]


def _outdates_answers(event: Event, kept: Sequence[StaffAnswer]) -> bool:
    """The event of a thread that has become private has no item."""
    if not isinstance(thread := event.item, Thread):
        return bool(kept)
    return thread.answered_by_staff or any(each.id == thread.id for each in kept)


def _with[Item: (Announcement, Assignment, Material, StaffAnswer)](
    items: Sequence[Item], item: Item
) -> list[Item]:
    return list(({each.id: each for each in items} | {item.id: item}).values())


def _without_material(materials: Sequence[Material], gone: Material) -> list[Material] | None:
    """After the last one of a week, the week before is the current one."""
    return None if [each.id for each in materials] == [gone.id] else [m for m in materials if m.id != gone.id]


def _newest(announcements: Iterable[Announcement]) -> list[Announcement]:
    return sorted(announcements, key=lambda each: each.announced_at)[-NEWS_SHOWN:]


def _current(assignments: Iterable[Assignment]) -> list[Assignment]:
    return [
        replace(each, instructions="")
        for each in assignments
        if (_takes_work(each) or each.rules.ratings_due) and not (each.withdrawn or each.past_term)
    ]


def _takes_work(assignment: Assignment) -> bool:
    return assignment.is_open or bool(assignment.reviews_left) or not assignment.past_due


def _waits(assignments: Iterable[Assignment], assignment_id: str) -> bool:
    """Whether a grade for this assignment can change what is to do."""
    return any(
        (each.id == assignment_id and each.is_owed) or each.resit_needed is not None for each in assignments
    )


def _deadlines(assignments: Sequence[Assignment]) -> list[datetime]:
    """When the state of work or reviews that are to do changes. Only the nodes say what it is then."""
    waiting = (each for each in assignments if each.is_owed or not each.submissions)
    moments = [each.closes if each.past_due else each.late_from for each in waiting]
    moments += [each.late_from for each in assignments if each.rules.reviews and not each.past_due]
    moments += [each.reviews_end for each in assignments if each.reviews_left]
    return list(filter(None, moments))


def _drafts(chat: Chat) -> frozenset[str]:
    return frozenset(map(assignment_of, chat.drafts))


def _is_to_do(assignment: Assignment, own: OwnWork) -> bool:
    if assignment.begun or assignment.id in own.drafts:
        return True
    if assignment.is_owed:
        return not own.waits(assignment)
    if assignment.resit_needed is False:
        return False
    return not (assignment.past_due or assignment.submissions or assignment.id in own.grades)


def _due_lists(chat: Chat, to_do: Sequence[Assignment], own: OwnWork) -> list[Listing]:
    """Open quizzes and drafts are shown, however late they are due."""
    overdue = [_due_row(chat, each, own) for each in reversed(to_do) if each.is_missing]
    coming = [each for each in to_do if not each.is_missing]
    begun = (each for each in coming if each.id in own.drafts or (each.questions and each.can_hand_in))
    shown = [*coming[:DUE_SHOWN], *(each for each in begun if each not in coming[:DUE_SHOWN])]
    return [
        Listing(_first(overdue, NEWS_SHOWN, button("", "assignments", "about=overdue")), _("Overdue")),
        Listing([_due_row(chat, each, own) for each in shown[: 2 * DUE_SHOWN]], _("Due next")),
    ]


def _due_row(chat: Chat, assignment: Assignment, own: OwnWork) -> Row:
    """The heading says what the badge would. A quiz begins on its card."""
    row, urgent = assignment_row(chat, assignment, own), urgent_badge(chat, assignment)
    if not assignment.can_hand_in or assignment.rules.on_paper:
        return row
    if assignment.begun:
        return replace(row, badge=urgent or row.badge, button=button(assignment.label, "quiz", assignment.id))
    if assignment.questions:
        return replace(row, badge=urgent or Badge(_("Quiz")), actions=())
    hand_in = button(_("Hand in {assignment}", assignment=assignment.label), "submit", assignment.id)
    return replace(row, badge=urgent, actions=[hand_in], action_label=_("Hand in"))


def _this_week(materials: Sequence[Material], now: datetime) -> tuple[str, list[Material]]:
    """A heading, the materials of the course's current week, and others of the last seven days."""
    name, listed = current_week(materials, now)
    ids = {each.id for each in listed}
    recent = [
        each
        for each in reversed(materials)
        if each.id not in ids and elapsed(each.published_at, now) <= LATELY
        if not (listed and each.placement.path)  # a folder is published with its other weeks
    ]
    return name if listed and not recent else _("This week's materials"), [*listed, *recent]


def _marked(row: Row) -> Row:
    return replace(row, badge=Badge(_("New"), Tone.NEW))


def _first(rows: Sequence[Row], count: int, all_of_them: Button) -> Sequence[Row]:
    if len(rows) <= count + 1:
        return rows
    label = _("{count} more", count=len(rows) - count)
    return [*rows[:count], Row(label, button=replace(all_of_them, label=label))]
