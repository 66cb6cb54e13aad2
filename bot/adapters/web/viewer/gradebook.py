"""The gradebook in the panel of released pages: a page of students, by family name."""

from functools import partial

from bot.adapters.web.responses import Refusal
from bot.adapters.web.viewer import workers
from bot.adapters.web.viewer.jobs import Job, Place
from bot.arguments.sections import describe_sections, only_sections
from bot.chat import Chat
from bot.client import Assignment, Progress
from bot.content.tables.gradebook import (
    grades_table,
    read_scores,
    students_at_once,
)
from bot.core.i18n import _
from bot.core.messages import GRADEBOOK, Role
from bot.replies import read_page
from bot.replies.people_lists import in_name_order, nobody_matches


async def gradebook_view(chat: Chat, sections: tuple[str, ...], page: int, words: str | None) -> bytes:
    """If `words` is None, the table has the whole class on one page. Raises LmsError and Refusal."""
    if chat.role is not Role.INSTRUCTOR:
        raise Refusal(403, _("There is nothing to show here."))
    with only_sections(sections):
        assignments = await chat.lms.get_all(Assignment, without_counts=True)
        size = students_at_once(assignments)
        students, pages = await _students(chat, page, size, words)
        book = await read_scores(chat, assignments, students)
    notes = [*describe_sections(sections)]
    if not all(grade.released for grade in book.grades.values()):
        notes.append(_("* marks draft grades, which students do not see yet."))
    if words and not students:
        notes.append(nobody_matches(words))
    shown = await workers.run(Job("", b"", Place(), rows=tuple(map(tuple, grades_table(book, students)))))
    return shown.response(pictures={}, links={}, notes=notes, byStaff=False, pages=pages)


async def _students(chat: Chat, page: int, size: int, words: str | None) -> tuple[list[Progress], int]:
    """Returns the students on the page, and the number of pages."""
    if words is None:
        return in_name_order(
            await chat.lms.get_all(Progress), lambda each: (each.student_name, each.student)
        ), 1
    fetch = partial(chat.lms.get_part, Progress, words=words)
    found = await read_page(fetch, page, GRADEBOOK, size=size, by_family_name=True)
    return list(found.items), max(1, -(-found.total // size))
