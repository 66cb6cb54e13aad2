"""The overview of instructors, assistants and administrators: what waits, and who has not handed in."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import timedelta

from bot.arguments.sections import chosen_sections, describe_sections, only_sections
from bot.chat import Chat
from bot.client import Assignment, Event, Forum, ListSlice, Progress, User
from bot.commands.announcements.news import LATELY
from bot.commands.assignments.staff_tasks import join_tasks, staff_tasks, task_list
from bot.commands.course.terms import latest_term_name
from bot.commands.overview.layout import overview_reply
from bot.commands.routing import menu_button
from bot.core.blocks import Listing, Row
from bot.core.context import SECTIONS
from bot.core.dates import elapsed
from bot.core.declarations.overview import Place, Screen
from bot.core.declarations.roles import MAY_ANNOUNCE
from bot.core.i18n import _, ngettext
from bot.core.messages import Button, Role
from bot.core.richtext import plain
from bot.replies import button
from protos.shared.name_order import name_list

FRESH = timedelta(seconds=30)
"""No event tells of what colleagues save through another process, so a visible page asks this often."""
SOON = timedelta(days=3)
"""Earlier than this, hardly anybody has handed in."""
COMING_SHOWN = 2
NAMES_SHOWN = 3


class StaffOverview:
    """It keeps nothing: it has only counts, which few people read and most events change."""

    def note_event(self, event: Event) -> bool:
        return bool(event.kind)

    def note_write(self, command: str, work: object) -> bool:
        return True

    async def screen(self, chat: Chat, looked_at: Mapping[str, float]) -> Screen:
        screen = await (_teaching if chat.role is Role.INSTRUCTOR else _administering)(chat)
        return replace(screen, term=await latest_term_name(chat))


async def _teaching(chat: Chat) -> Screen:
    assignments = await chat.lms.get_all(Assignment)
    sections = await chosen_sections(chat, None)
    forum = await chat.lms.get_only(Forum)
    tasks = await staff_tasks(chat, assignments, sections, forum)
    students = (await chat.lms.get_part(Progress, ListSlice(0, 1))).total
    incomplete = [each for each in assignments if each.submissions < students]
    with only_sections(sections):
        outstanding = [await _outstanding(chat, each) for each in _nearest(chat, incomplete)]
    has_published = any(each.is_published for each in assignments)
    first_steps = [] if has_published or Role.ASSISTANT in chat.roles else [_first_steps()]
    reply = overview_reply(
        *describe_sections(sections),
        task_list(tasks, _("Waiting for you")) if tasks else _("Nothing waits for you."),
        Listing(list(filter(None, outstanding)), _("Not handed in")),
        *first_steps,
        _course(chat),
    )
    places = (
        Place(menu_button("pending"), sum(each.count for each in tasks if each.button.data == "pending")),
        Place(menu_button("questions"), forum.waiting),
        Place(button(_("Gradebook"), "gradebook")),
    )
    others = (
        *map(menu_button, ("assignments", "submissions", "materials", "polls")),
        button(_("Students"), "students"),
    )
    users = [menu_button("users")] if Role.ADMINISTRATOR in chat.roles else []
    return Screen(reply, places, chat.calendar.now() + FRESH, (*others, *users, menu_button("course")))


def _nearest(chat: Chat, assignments: Sequence[Assignment]) -> list[Assignment]:
    """The last deadline if it was this week, and the next ones if they are soon."""
    now = chat.calendar.now()
    required = (
        each
        for each in sorted(assignments, key=lambda each: each.due)
        if each.has_opened and not (each.withdrawn or each.extra_credit or each.rules.on_paper)
        if each.maximum and -SOON <= elapsed(each.due, now) <= LATELY
    )
    by_state: dict[bool, list[Assignment]] = {True: [], False: []}
    for each in required:
        by_state[each.past_due].append(each)
    return [*by_state[True][-1:], *by_state[False][:COMING_SHOWN]]


async def _outstanding(chat: Chat, assignment: Assignment) -> Row | None:
    missing = await chat.lms.get_part(
        User, ListSlice(0, NAMES_SHOWN), enabled_role="student", without_work=assignment.id, with_zeros=True
    )
    if not missing.total:
        return None
    names = name_list(student.name for student in missing.items)
    if others := missing.total - len(missing.items):
        names = _("{names} and {count} more", names=names, count=others)
    may_write = not assignment.past_term and (chat.roles & MAY_ANNOUNCE or SECTIONS.get())
    return Row(
        assignment.label,
        [ngettext("{count} student", "{count} students", missing.total)],
        chat.calendar.when_due(assignment.due, _("was due") if assignment.past_due else _("due")),
        body=plain(names),
        button=button(assignment.label, "outstanding", assignment.id),
        actions=[button(_("Send a message"), "message", f"outstanding={assignment.id}")] if may_write else [],
    )


def _course(chat: Chat) -> Listing:
    """The lists that a phone's bar lacks. An assistant loses the buttons that need a permission."""
    users = [(menu_button("users"),)] if Role.ADMINISTRATOR in chat.roles else []
    rows: Sequence[Sequence[Button]] = (
        (menu_button("assignments"), menu_button("newassignment"), menu_button("newquiz")),
        (menu_button("submissions"),),
        (menu_button("materials"), menu_button("upload"), button(_("Publish a week"), "week")),
        (menu_button("announcements"), button(_("Write an announcement"), "announce")),
        (menu_button("polls"), menu_button("preparepoll")),
        (menu_button("attendance"), menu_button("takeattendance")),
        (button(_("Students"), "students"), menu_button("invite"), menu_button("teams")),
        *users,
        (menu_button("course"),),
    )
    return Listing([Row(first.label, button=first, actions=others) for first, *others in rows], _("Course"))


def _first_steps() -> Listing:
    steps = (
        (menu_button("invite"), _("One link for all students")),
        (button(_("Publish a week"), "week"), _("Files, assignments and quizzes")),
    )
    rows = [Row(step.label, [detail], button=step) for step, detail in steps]
    return Listing(rows, _("First steps"))


async def _administering(chat: Chat) -> Screen:
    students, instructors = [
        (await chat.lms.get_part(User, ListSlice(0, 1), enabled_role=role.value)).total
        for role in (Role.STUDENT, Role.INSTRUCTOR)
    ]
    tasks = await join_tasks(chat)
    counted = (
        (ngettext("{count} student", "{count} students", students), Role.STUDENT),
        (ngettext("{count} instructor", "{count} instructors", instructors), Role.INSTRUCTOR),
    )
    add_user, invite, teach = map(menu_button, ("adduser", "invite", "teach"))
    if instructors:
        state, buttons = _("Nothing waits for you."), [add_user, invite, teach]
    else:
        state = _("Nobody teaches this course yet. Teach it yourself, or add an instructor.")
        buttons = [teach.primary, add_user, invite]
    reply = overview_reply(
        task_list(tasks, _("Waiting for you")) if tasks else state,
        Listing([Row(line, button=button(line, "users", role.value)) for line, role in counted], _("Users")),
        buttons=buttons,
    )
    places = (Place(menu_button("users")), Place(button(_("Servers"), "status")), Place(menu_button("audit")))
    return Screen(reply, (*places, Place(menu_button("course"))), chat.calendar.now() + FRESH)
