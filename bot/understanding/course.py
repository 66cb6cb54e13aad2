"""Reads the names of a course from the classroom."""

import asyncio
from collections.abc import Sequence
from dataclasses import dataclass, replace

from bot.chat import Chat
from bot.client import Assignment, LmsError, Material, Section, User
from bot.core.errors import unless_failed
from bot.core.messages import Role
from bot.understanding.course_words import CourseWords, NameKind
from protos.shared.logs import Logger
from protos.shared.text_caches import text_cache

log = Logger(__name__)

SECONDS_MAX = 5.0


@dataclass(frozen=True, slots=True)
class Course:
    """Students get no people and no sections."""

    assignments: Sequence[Assignment] = ()
    materials: Sequence[Material] = ()
    users: Sequence[User] = ()
    sections: Sequence[str] = ()
    groups: Sequence[str] = ()
    """The names of the groups of the course total."""
    with_withdrawn: Course | None = None
    """For staff, who can restore what they have withdrawn."""

    @property
    def week_titles(self) -> dict[int, str]:
        items: list[Assignment | Material] = [*self.assignments, *self.materials]
        places = (item.placement for item in items)
        return {place.week: place.week_title for place in places if place.week is not None}

    @property
    def words(self) -> CourseWords:
        if self.with_withdrawn:
            return self.with_withdrawn.words
        names = {
            NameKind.PERSON: [name for user in self.users for name in (user.display_name, user.username)],
            NameKind.SECTION: self.sections,
            NameKind.GROUP: self.groups,
            NameKind.WEEK: list(self.week_titles.values()),
            NameKind.ASSIGNMENT: [each.title for each in self.assignments if not each.questions],
            NameKind.QUIZ: [each.title for each in self.assignments if each.questions],
            NameKind.MATERIAL: [each.title for each in self.materials],
        }
        return _indexed(tuple((kind, tuple(texts)) for kind, texts in names.items()))


@text_cache(8)
def _indexed(names: tuple[tuple[NameKind, tuple[str, ...]], ...]) -> CourseWords:
    return CourseWords(dict(names))


async def read_course(chat: Chat) -> Course:
    """Returns an empty course if the classroom cannot be read now. The command then reports why."""
    if not chat.signed_in:
        return Course()
    try:
        async with asyncio.timeout(SECONDS_MAX):
            # Together, they share one round of messages between the nodes.
            assignments, materials, weights, (users, sections) = await asyncio.gather(
                chat.lms.get_all(Assignment, without_counts=True),
                chat.lms.get_all(Material),
                unless_failed(chat.lms.grade_weights()),
                _names_for_staff(chat),
            )
    except (LmsError, TimeoutError) as error:
        log.info("a message is read without the names of the course", error=type(error).__name__)
        return Course()
    groups = [group.name for group in weights.groups] if weights else []
    whole = Course(assignments, materials, users, sections, groups)
    return replace(
        whole,
        assignments=[each for each in assignments if not each.withdrawn],
        materials=[each for each in materials if not each.withdrawn],
        with_withdrawn=whole if users else None,
    )


async def _names_for_staff(chat: Chat) -> tuple[list[User], list[str]]:
    if chat.role in {Role.STUDENT, Role.GROUP}:
        return [], []
    users, sections = await asyncio.gather(chat.lms.get_all(User), unless_failed(chat.lms.get_all(Section)))
    return users, [section.id for section in sections or ()]
