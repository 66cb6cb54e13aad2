"""What waits for an instructor or an assistant."""

from collections import Counter
from collections.abc import Awaitable, Sequence
from dataclasses import dataclass
from enum import Enum, auto
from typing import Any

from bot.arguments.sections import chosen_sections
from bot.arguments.weeks import week_name
from bot.chat import Chat
from bot.client import (
    Assignment,
    Autograder,
    Forum,
    Grade,
    ListSlice,
    LmsError,
    LtiExchange,
    Regrade,
    Scheduled,
    Submission,
    TimedAttempt,
    Week,
    Window,
)
from bot.commands.assignments import sent_earlier
from bot.commands.invitations.requests import waiting_requests
from bot.commands.routing import menu_button
from bot.content.autograder.overview import blocked_lines
from bot.core.blocks import Listing, Row
from bot.core.declarations.roles import INSTRUCTORS, MAY_ASSIGN, MAY_EXTEND, MAY_RELEASE
from bot.core.errors import ignoring
from bot.core.i18n import _, ngettext
from bot.core.messages import Button
from bot.replies import button, total_group
from bot.replies.lms_exchange import exchange_button, not_arrived
from bot.replies.quiz_rules import lost_time_buttons, writers_button
from bot.replies.scheduled import scheduled_label, why_stopped, why_week_stopped

RELEASES_SHOWN = 3
_FIRST = ListSlice(0, 1)


class TaskKind(Enum):
    """The tasks that the overview treats in a way of their own."""

    GRADING = auto()
    INBOX = auto()
    REGRADING = auto()


@dataclass(frozen=True, slots=True)
class Task:
    count: int
    line: str
    button: Button
    detail: str = ""
    actions: Sequence[Button] = ()
    kind: TaskKind | None = None


def task_list(tasks: Sequence[Task], heading: str = "") -> Listing:
    rows = [Row(each.line, [each.detail], button=each.button, actions=each.actions) for each in tasks]
    return Listing(rows, heading)


async def staff_tasks(
    chat: Chat,
    assignments: Sequence[Assignment],
    sections: Sequence[str] | None = None,
    forum: Forum | None = None,
) -> list[Task]:
    """Returns the tasks that the user may see and do. `assignments` must have been read with their counts.
    `sections` are by default those of an assistant."""
    one_per_team = ListSlice(0, 1, one_per_team=True)
    if sections is None:
        sections = await chosen_sections(chat, None)
    limited = chat.in_sections(sections)
    ungraded = await _count(limited.lms.get_part(Submission, one_per_team, pending=True))
    held = await _held_tasks(limited)
    regrades = await regrade_tasks(limited)
    given = (each for each in assignments if chat.roles & MAY_RELEASE and not each.withdrawn)
    releases = [_release(each, await drafts_of(limited, each)) for each in given if not each.scores_held]
    missing = await _missing_work_tasks(limited, assignments) if chat.roles & MAY_RELEASE else []
    forum = forum or await chat.lms.get_only(Forum)
    questions, requests = forum.unanswered - forum.time_requests, forum.time_requests
    to_grade = ngettext("{count} submission to grade", "{count} submissions to grade", ungraded)
    tasks = [
        *await _lost_time_tasks(chat, assignments),
        *await _stopped_publication_tasks(chat),
        *await _blocked_test_tasks(chat, assignments),
        *group_tasks(chat, assignments),
        Task(
            ungraded,
            to_grade,
            menu_button("pending"),
            actions=[menu_button("gradenext").primary],
            kind=TaskKind.GRADING,
        ),
        *_few([each for each in releases if each.count]),
        *missing,
        Task(
            questions,
            ngettext("{count} question to answer", "{count} questions to answer", questions),
            menu_button("inbox"),
            kind=TaskKind.INBOX,
        ),
        Task(
            requests,
            ngettext("{count} request for more time", "{count} requests for more time", requests),
            menu_button("inbox"),
            kind=TaskKind.INBOX,
        ),
        Task(
            forum.needs_review,
            ngettext("{count} thread to review", "{count} threads to review", forum.needs_review),
            button(_("To review"), "questions", "show=review"),
        ),
        *regrades,
        *await join_tasks(chat),
        *held,
        *await _lms_tasks(chat),
    ]
    return [task for task in tasks if task.count]


async def _lost_time_tasks(chat: Chat, assignments: Sequence[Assignment]) -> list[Task]:
    """The attempts at quizzes that wait for a decision after an outage."""
    timed = {each.id: each for each in _current(assignments) if each.limit_minutes and each.is_published}
    if not (timed and chat.roles & MAY_EXTEND):
        return []
    attempts = await chat.lms.get_all(TimedAttempt, lost_time=True)
    waiting = Counter(each.assignment_id for each in attempts if not each.has_ended)
    return [
        Task(
            waiting[id_],
            ngettext(
                "{count} student lost time in an outage",
                "{count} students lost time in an outage",
                waiting[id_],
            ),
            writers_button(id_),
            quiz.label,
            lost_time_buttons(id_)[:1],
        )
        for id_, quiz in timed.items()
    ]


async def _stopped_publication_tasks(chat: Chat) -> list[Task]:
    """The weeks and items that were not published at their time, or will not be."""
    if not chat.roles & INSTRUCTORS:
        return []
    weeks = [
        _on_hold(button(week_name(each.number, each.title), "week", each.id), why_week_stopped())
        for each in await chat.lms.get_all(Week)
        if each.stopped
    ]
    items = [
        _on_hold(button(scheduled_label(each), "scheduled", each.id), why_stopped(each))
        for each in await chat.lms.get_all(Scheduled)
        if each.stopped
    ]
    if (count := len(items)) > RELEASES_SHOWN:
        line = ngettext("{count} scheduled item is on hold", "{count} scheduled items are on hold", count)
        items = [Task(count, line, menu_button("scheduled"))]
    return [*weeks, *items]


def _on_hold(opener: Button, why: str) -> Task:
    return Task(1, opener.label, opener, why)


async def _blocked_test_tasks(chat: Chat, assignments: Sequence[Assignment]) -> list[Task]:
    """The assignments whose tests give some work no points until an instructor acts."""
    if not chat.roles & INSTRUCTORS:
        return []
    tasks = []
    for each in _current(assignments):
        is_incomplete = each.autograded and each.graded < each.submissions
        if is_incomplete and (reasons := blocked_lines(await chat.lms.get(Autograder, each.id))):
            line = _("Work for {assignment} waits without points", assignment=each.label)
            tasks.append(Task(1, line, menu_button("tests", each.id), reasons[0]))
    return tasks


def _current(assignments: Sequence[Assignment]) -> list[Assignment]:
    return [each for each in assignments if not (each.withdrawn or each.past_term)]


def group_tasks(chat: Chat, assignments: Sequence[Assignment]) -> list[Task]:
    """Returns one task for all work that needs a group. Its button leads to the work that is due first."""
    waiting = [each for each in assignments if each.needs_group]
    if not (waiting and chat.roles & MAY_ASSIGN):
        return []
    first, count = min(waiting, key=lambda each: each.due), len(waiting)
    line = ngettext("{count} assignment needs a group", "{count} assignments need a group", count)
    return [Task(count, line, total_group.choice_button(first), first.label)]


async def _held_tasks(chat: Chat) -> list[Task]:
    with ignoring("PERMISSION_DENIED"):
        found = await sent_earlier.read_waiting(chat, "", count=sent_earlier.REASONS_READ)
        line, reasons = sent_earlier.headline(found.total), sent_earlier.reasons(found.items)
        return [Task(found.total, line, sent_earlier.list_button(), reasons)]
    return []


async def _lms_tasks(chat: Chat) -> list[Task]:
    if not chat.roles & INSTRUCTORS or (exchange := await chat.lms.get_first(LtiExchange)) is None:
        return []
    opener = exchange_button()
    tasks = [
        Task(each.count, not_arrived(each.count), opener, str(each.reason)) for each in exchange.failures
    ]
    if exchange.grades is None:
        tasks.append(Task(1, _("Choose which grades the LMS gets"), opener))
    if problem := exchange.roster_problem:
        tasks.append(Task(1, _("The roster may differ from the LMS"), opener, str(problem)))
    return tasks


async def regrade_tasks(chat: Chat, assignment_id: str = "") -> list[Task]:
    count = await _count(chat.lms.get_part(Regrade, _FIRST, pending=True, assignment_id=assignment_id))
    line = ngettext("{count} regrade request", "{count} regrade requests", count)
    return [Task(count, line, menu_button("regrades"), kind=TaskKind.REGRADING)] if count else []


async def join_tasks(chat: Chat) -> list[Task]:
    joining = await _count(waiting_requests(chat))
    line = ngettext("{count} person asks to join", "{count} people ask to join", joining)
    return [Task(joining, line, menu_button("approve"))] if joining else []


async def drafts_of(chat: Chat, assignment: Assignment) -> int:
    """The number of draft grades in the sections that the command is limited to."""
    if not (assignment.drafts and chat.options.sections):
        return assignment.drafts
    grades = await chat.lms.get_all(Grade, assignment_id=assignment.id)
    # Sorted by submission: a later attempt overwrites an earlier one.
    return sum(not each.released for each in {grade.student: grade for grade in grades}.values())


async def zeros_to_release(chat: Chat) -> dict[str, int]:
    """By assignment id: how many zeros for missing work its release would give in the chosen sections."""
    return {each.id: each.due_zeros for each in await chat.lms.assignments_lacking_zeros() if each.due_zeros}


async def to_release(chat: Chat, assignments: Sequence[Assignment]) -> list[Assignment]:
    """Those that have draft grades, or zeros to give. They must have been read with their counts."""
    zeros = await zeros_to_release(chat)
    return [
        each
        for each in assignments
        if not each.withdrawn and (each.id in zeros or await drafts_of(chat, each))
    ]


def release_assignment_button(assignment: Assignment) -> Button:
    return button(_("Release {assignment}", assignment=assignment.label), "release", assignment.id)


async def _missing_work_tasks(chat: Chat, assignments: Sequence[Assignment]) -> list[Task]:
    """The missing work that no release of draft grades is going to cover, as after an extension."""
    finished = {
        each.id
        for each in assignments
        if each.past_due and not (each.drafts or each.scores_held)
        if each.released_grades or not each.submissions
    }
    found = await chat.lms.assignments_lacking_zeros() if finished else []
    lacking = [each for each in found if each.id in finished]
    tasks = [
        Task(each.due_zeros, _zeros_line(each.due_zeros), release_assignment_button(each), each.label)
        for each in lacking
        if each.due_zeros
    ]
    if len(tasks) > RELEASES_SHOWN:
        count = sum(each.count for each in tasks)
        detail = ngettext("{count} assignment", "{count} assignments", len(tasks))
        tasks = [Task(count, _zeros_line(count), button(_("Release grades"), "release"), detail)]
    for exam in lacking:
        if exam.rules.on_paper and not exam.due_zeros:
            count = exam.overdue_students
            tasks.append(Task(count, no_grade(count), button(exam.label, "assignments", exam.id), exam.label))
    return tasks


def _zeros_line(count: int) -> str:
    return ngettext(
        "{count} zero for missing work to release", "{count} zeros for missing work to release", count
    )


def no_grade(count: int) -> str:
    return ngettext("{count} student has no grade", "{count} students have no grade", count)


def _release(assignment: Assignment, count: int) -> Task:
    line = ngettext("{count} draft grade to release", "{count} draft grades to release", count)
    return Task(count, line, release_assignment_button(assignment), assignment.label)


def _few(releases: Sequence[Task]) -> Sequence[Task]:
    """Many rows would push the questions off the screen, so one row leads to their list."""
    if len(releases) <= RELEASES_SHOWN:
        return releases
    count = sum(each.count for each in releases)
    line = ngettext("{count} draft grade to release", "{count} draft grades to release", count)
    detail = ngettext("{count} assignment", "{count} assignments", len(releases))
    return [Task(count, line, button(line, "pending"), detail)]


async def _count(reading: Awaitable[Window[Any] | Sequence[Any]]) -> int:
    """Counts the items of a list. Returns 0 if the user may not read it."""
    try:
        found = await reading
    except LmsError as error:
        if error.code != "PERMISSION_DENIED":
            raise
        return 0
    return found.total if isinstance(found, Window) else len(found)
