"""What waits for an instructor or an assistant."""

from __future__ import annotations

from collections.abc import Awaitable, Sequence
from dataclasses import dataclass
from typing import Any

from bot.chat import Chat
from bot.client import Assignment, LmsError, Part, Window
from bot.commands.assignments import sent_earlier
from bot.commands.invitations.requests import list_button, waiting_requests
from bot.commands.routing import menu_button
from bot.core.command import MAY_RELEASE
from bot.core.i18n import _, ngettext
from bot.core.messages import Button
from bot.replies import button

_FIRST = Part(0, 1)


@dataclass(frozen=True, slots=True)
class Task:
    count: int
    line: str
    button: Button


async def staff_tasks(chat: Chat, assignments: Sequence[Assignment]) -> list[Task]:
    """Returns the tasks that the user may see and do. `assignments` must have been read with their counts."""
    lms, one_per_team = chat.lms, Part(0, 1, one_per_team=True)
    ungraded = await _count(lms.submissions_part(one_per_team, pending=True))
    held = await _count(lms.submissions_part(one_per_team, sent_earlier=True))
    questions = await _count(lms.waiting_queries(_FIRST))
    regrades = await _count(lms.regrades_part(_FIRST, pending=True))
    joining = await _count(waiting_requests(chat))
    tasks = [
        Task(
            ungraded,
            ngettext("{count} submission to grade", "{count} submissions to grade", ungraded),
            menu_button("pending"),
        ),
        *(_release(each) for each in assignments if chat.roles & MAY_RELEASE and not each.withdrawn),
        Task(
            questions,
            ngettext("{count} question to answer", "{count} questions to answer", questions),
            menu_button("inbox"),
        ),
        Task(
            regrades,
            ngettext("{count} regrade request", "{count} regrade requests", regrades),
            menu_button("regrades"),
        ),
        Task(
            joining,
            ngettext("{count} person asks to join", "{count} people ask to join", joining),
            list_button(),
        ),
        Task(held, sent_earlier.headline(held), sent_earlier.list_button()),
    ]
    return [task for task in tasks if task.count]


def _release(assignment: Assignment) -> Task:
    line = ngettext(
        "{count} draft grade for {assignment} to release",
        "{count} draft grades for {assignment} to release",
        assignment.drafts,
        assignment=assignment.label,
    )
    release = button(_("Release {assignment}", assignment=assignment.label), "release", assignment.id)
    return Task(assignment.drafts, line, release)


async def _count(reading: Awaitable[Window[Any] | Sequence[Any]]) -> int:
    """Counts the items of a list. Returns 0 if the user may not read it, or the nodes do not have it yet."""
    try:
        found = await reading
    except LmsError as error:
        if error.code != "PERMISSION_DENIED" and not error.needs_upgrade:
            raise
        return 0
    return found.total if isinstance(found, Window) else len(found)
