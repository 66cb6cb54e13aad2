"""Reads the names of a course from the classroom."""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Sequence
from dataclasses import dataclass

from bot.chat import Chat
from bot.client import Assignment, LmsError, Material, User
from bot.core.dates import elapsed
from bot.core.messages import Role
from bot.understanding.names import Names
from protos.shared.names import Item

log = logging.getLogger(__name__)

SECONDS_MAX = 5.0


@dataclass(frozen=True, slots=True)
class Course:
    assignments: Sequence[Assignment] = ()
    materials: Sequence[Material] = ()
    users: Sequence[User] = ()
    """The people whom the user can name in a command."""

    def names(self, chat: Chat) -> Names:
        now = chat.calendar.now()
        return Names(
            [
                Item(
                    each.id,
                    each.title,
                    bool(each.questions),
                    (-elapsed(each.due, now)).total_seconds(),
                    each.rules.on_paper,
                    each.instructions,
                )
                for each in self.assignments
            ],
            [Item(each.id, each.title) for each in self.materials],
            {each.username: each.display_name for each in self.users},
        )


async def read_course(chat: Chat) -> Course:
    """Returns an empty course if the classroom cannot be read now. The command then reports why."""
    if not chat.signed_in:
        return Course()
    lms = chat.lms
    try:
        async with asyncio.timeout(SECONDS_MAX):
            # Together, they share one round of messages between the nodes.
            assignments, materials = await asyncio.gather(
                lms.assignments(counts=False),
                lms.materials(),
            )
            users = [] if chat.role in {Role.STUDENT, Role.GROUP} else await lms.users()
    except (LmsError, TimeoutError) as error:
        log.info("a message is read without the names of the course: %s", type(error).__name__)
        return Course()
    return Course(
        [each for each in assignments if not each.withdrawn],
        [each for each in materials if not each.withdrawn],
        [each for each in users if Role.ADMINISTRATOR in chat.roles or each.role == Role.STUDENT.value],
    )
