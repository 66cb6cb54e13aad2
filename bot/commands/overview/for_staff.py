"""The overview of instructors, assistants and administrators: what waits, and what is coming."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import datetime, timedelta

from bot.arguments.sections import chosen_sections, describe_sections
from bot.arguments.weeks import week_name
from bot.chat import Chat
from bot.client import (
    Assignment,
    Event,
    Forum,
    ListSlice,
    Progress,
    PublicationState,
    Regrade,
    Scheduled,
    User,
    Week,
)
from bot.commands.announcements.news import LATELY
from bot.commands.assignments.staff_tasks import Task, TaskKind, join_tasks, staff_tasks, task_list
from bot.commands.course.terms import latest_term_name
from bot.commands.overview.hints import hints_for
from bot.commands.overview.layout import overview_reply
from bot.commands.questions.personal_threads import thread_button
from bot.commands.questions.thread_lists import read_waiting
from bot.commands.routing import menu_button
from bot.core.blocks import Badge, Listing, Row, Tone
from bot.core.dates import elapsed
from bot.core.declarations.overview import Place, Screen
from bot.core.declarations.roles import MAY_ANNOUNCE
from bot.core.i18n import _, ngettext
from bot.core.messages import Button, Role
from bot.replies import button
from bot.replies.publication import state_badge
from bot.replies.scheduled import scheduled_label
from documents.language.name_order import name_list

FRESH = timedelta(seconds=30)
"""No event tells of what colleagues save through another process, so a visible page asks this often."""
SOON = timedelta(days=3)
"""Earlier than this, hardly anybody has handed in."""
COMING_SHOWN = 6
OUTSTANDING_SHOWN = 2
NAMES_SHOWN = 3


class StaffOverview:
    """It keeps nothing: it has only counts, which few people read and most events change."""

    def note_event(self, event: Event) -> bool:
        return bool(event.kind)

    def note_write(self, command: str, work: object) -> bool:
        return True

    async def screen(self, chat: Chat, looked_at: Mapping[str, float]) -> Screen:
        screen = await (_teaching if chat.role is Role.INSTRUCTOR else _administering)(chat)
        name = (await chat.lms.account()).name
        hints = hints_for(Role.ASSISTANT if Role.ASSISTANT in chat.roles else chat.role)
        return replace(screen, term=await latest_term_name(chat), name=name, hints=hints)


async def _teaching(chat: Chat) -> Screen:
    assignments = await chat.lms.get_all(Assignment)
    sections = await chosen_sections(chat, None)
    forum = await chat.lms.get_only(Forum)
    tasks = await staff_tasks(chat, assignments, sections, forum)
    students = (await chat.lms.get_part(Progress, ListSlice(0, 1))).total
    incomplete = [each for each in assignments if each.submissions < students]
    limited = chat.in_sections(sections)
    tasks = [await _opening_directly(limited, each, forum) for each in tasks]
    outstanding = {each.id: await _outstanding(limited, each) for each in _nearest(limited, incomplete)}
    overdue = (outstanding.get(each.id) for each in assignments if each.past_due)
    has_published = any(each.is_published for each in assignments)
    weeks = await chat.lms.get_all(Week)
    first_steps = [] if has_published or Role.ASSISTANT in chat.roles else [_first_steps(students, weeks)]
    caught_up = [] if tasks or first_steps else [_("You're all caught up.")]
    reply = overview_reply(
        *describe_sections(sections),
        *caught_up,
        task_list(tasks, _("Waiting for you")),
        *first_steps,
        Listing(list(filter(None, overdue)), _("Not handed in")),
        Listing(await _coming(chat, assignments, weeks, outstanding), _("Coming up")),
        buttons=_shortcuts(),
    )
    to_grade = sum(task.count for task in tasks if task.kind is TaskKind.GRADING)
    course, of_class = _("Course"), _("Class")
    places = (
        Place(menu_button("questions"), forum.waiting),
        Place(menu_button("materials"), group=course),
        Place(menu_button("assignments"), group=course),
        Place(button(_("Polls and attendance"), "polls"), group=course),
        Place(menu_button("pending"), to_grade, of_class),
        Place(button(_("Gradebook"), "gradebook"), group=of_class),
        Place(button(_("Students"), "students"), group=of_class),
        Place(menu_button("course")),
    )
    return Screen(reply, places, chat.calendar.now() + FRESH)


async def _coming(
    chat: Chat,
    assignments: Sequence[Assignment],
    weeks: Sequence[Week],
    outstanding: Mapping[str, Row | None],
) -> list[Row]:
    """The next deadlines and publications. An assignment that is due soon names who has not handed in, and
    no other row displaces it."""
    calendar, dated = chat.calendar, list[tuple[datetime, Row]]()

    def add_publication(at: datetime | None, opener: Button) -> None:
        if at and at > calendar.now():
            badge = state_badge(PublicationState.SCHEDULED)
            dated.append((at, Row(opener.label, when=calendar.when(at), badge=badge, button=opener)))

    for each in assignments:
        opener = button(each.label, "assignments", each.id)
        if each.state is PublicationState.SCHEDULED and not each.rules.awaited_week_id:
            add_publication(each.publish_at, opener)
        elif each.state is PublicationState.PUBLISHED and not each.past_due:
            row = Row(each.label, when=calendar.when_due(each.due, _("due")), button=opener)
            dated.append((each.due, outstanding.get(each.id) or row))
    for week in weeks:
        if not week.stopped:
            add_publication(week.publish_at, button(week_name(week.number, week.title), "materials"))
    for item in await chat.lms.get_all(Scheduled):
        if not (item.awaits_week or item.stopped):
            add_publication(
                item.delayed_until or item.at, button(scheduled_label(item), "scheduled", item.id)
            )
    shown = sorted(dated, key=lambda each: (each[1] not in outstanding.values(), each[0]))[:COMING_SHOWN]
    return [row for _at, row in sorted(shown, key=lambda each: each[0])]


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
    return [*by_state[True][-1:], *by_state[False][:OUTSTANDING_SHOWN]]


async def _outstanding(chat: Chat, assignment: Assignment) -> Row | None:
    missing = await chat.lms.get_part(
        User, ListSlice(0, NAMES_SHOWN), enabled_role="student", without_work=assignment.id, with_zeros=True
    )
    if not missing.total:
        return None
    names = name_list(student.name for student in missing.items)
    if others := missing.total - len(missing.items):
        names = _("{names} and {count} more", names=names, count=others)
    may_write = not assignment.past_term and (chat.roles & MAY_ANNOUNCE or chat.options.sections)
    return Row(
        assignment.label,
        [
            ngettext(
                "{count} student has not handed in", "{count} students have not handed in", missing.total
            ),
            names,
        ],
        chat.calendar.when_due(assignment.due, _("was due") if assignment.past_due else _("due")),
        button=button(assignment.label, "outstanding", assignment.id),
        actions=[button(_("Send a message"), "message", f"outstanding={assignment.id}")] if may_write else [],
    )


def _shortcuts() -> list[Button]:
    """An assistant loses those that need a permission."""
    return [
        button(_("Write an announcement"), "announce"),
        *map(menu_button, ("newassignment", "newquiz", "upload", "preparepoll", "takeattendance")),
        *map(menu_button, ("invite", "announcements")),
    ]


def _first_steps(students: int, weeks: Sequence[Week]) -> Listing:
    has_week = any(week.published for week in weeks)
    steps = (
        (menu_button("invite"), _("One link for all students"), "people", students > 0),
        (button(_("Publish a week"), "week"), _("Files, assignments and quizzes"), "book", has_week),
    )
    done = Badge(_("Done"), Tone.GOOD)
    rows = [
        Row(step.label, [detail], badge=done if is_done else None, button=step, picture=picture)
        for step, detail, picture, is_done in steps
    ]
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
        state, buttons = _("You're all caught up."), [add_user, invite, teach]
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


async def _opening_directly(chat: Chat, task: Task, forum: Forum) -> Task:
    """A task that would open a list of one item opens that item."""
    opener, first = task.button, ListSlice(0, 1)
    if task.kind is TaskKind.INBOX and forum.unanswered == 1:
        for thread in (await read_waiting(chat, first)).items:
            opener = thread_button(thread.id)
    elif task.kind is TaskKind.REGRADING and task.count == 1:
        for request in (await chat.lms.get_part(Regrade, first, pending=True)).items:
            opener = button(task.line, "gradenext", f"request={request.id}")
    return replace(task, button=opener)
