"""Titles instead of ids: reads those that a reply refers to, and finds items by them."""

import asyncio
import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Protocol

from bot.arguments import number_of
from bot.arguments.named_lists import QUOTED_NAME
from bot.chat import Chat
from bot.client import (
    Announcement,
    Assignment,
    Grade,
    LmsClient,
    LmsError,
    Material,
    PublicationState,
    Regrade,
    Scheduled,
    Submission,
    Thread,
    Week,
)
from bot.core import phrases, references
from bot.core.declarations.args import Arg
from bot.core.errors import unless_failed
from bot.core.i18n import _
from bot.core.messages import Reply, Role
from documents.language.name_search import Fit, called
from protos.limits import TITLE_CHARACTERS_MAX
from protos.shared.logs import Logger

log = Logger(__name__)

SECONDS_MAX = 5.0
READS_MAX = 20
"""The most items that are read one by one for the titles of a reply."""
QUOTED = re.compile(r'["“„”]([^"“„”]+)["“”]')


def work_label(submission_id: str, students: str, assignment: str) -> str:
    """ "Ada · Clocks". `assignment` is its label."""
    return references.reference(submission_id, _work_of(students, assignment))


def submission_label(submission: Submission, *, for_staff: bool) -> str:
    return references.reference(submission.id, _submission_title(submission, for_staff))


def _submission_title(submission: Submission, for_staff: bool) -> str:
    """ "Ada · Clocks", from the second attempt on with its number. Students read "Clocks (attempt 1)"."""
    title = phrases.item_label(submission.assignment_id)
    if for_staff:
        names = [member.display_name for member in submission.team] or [submission.student_name]
        title = _work_of(phrases.names_together(names), title)
    if submission.recorded or submission.held or (for_staff and submission.attempt == 1):
        return title
    return _("{work} (attempt {attempt})", work=title, attempt=submission.attempt)


def _work_of(students: str, assignment: str) -> str:
    return _("{student} · {assignment}", student=students, assignment=assignment)


async def with_titles(reply: Reply, lms: LmsClient, role: Role) -> Reply:
    """The reply as people read it. A title that cannot be read now, or not by this user, stays an id."""
    if (shown := references.resolved_if_titled(reply)) is not None:
        return shown
    tried: set[str] = set()
    try:
        async with asyncio.timeout(SECONDS_MAX):
            # The title of a submission refers to that of its assignment.
            while ids := [each for each in references.untitled(reply) if each not in tried]:
                tried.update(ids)
                reply = references.with_titles(reply, await _read_titles(lms, ids, role))
    except (LmsError, TimeoutError) as error:
        log.info("a reply is sent without some titles", error=type(error).__name__)
    return references.resolved(reply)


async def _read_titles(lms: LmsClient, ids: Sequence[str], role: Role) -> dict[str, str]:
    titles: dict[str, str] = {}
    if sum(each.startswith("A") for each in ids) > 1:
        titles = {each.id: each.title for each in await lms.get_all(Assignment, without_counts=True)}
    others = [each for each in ids if each not in titles][:READS_MAX]
    found = await asyncio.gather(*(_read_title(lms, each, role) for each in others))
    return titles | dict(zip(others, found, strict=True))


async def _read_title(lms: LmsClient, item_id: str, role: Role) -> str:
    title = ""
    try:
        match item_id[0]:
            case "A":
                title = (await lms.get(Assignment, item_id)).title
            case "M":
                title = (await lms.get(Material, item_id)).title
            case "Q":
                title = phrases.beginning(await _question(lms, item_id))
            case "N":
                title = phrases.beginning((await lms.get(Announcement, item_id)).text)
            case "S":
                title = _submission_title(await lms.get(Submission, item_id), role is Role.INSTRUCTOR)
            case "R":
                assignment = phrases.item_label((await lms.get(Regrade, item_id)).assignment_id)
                title = _("Regrade request for {assignment}", assignment=assignment)
    except LmsError as error:
        log.info("an item has no title", item=item_id, code=error.code, reason=error.reason)
    return title


class Titled(Protocol):
    """An assignment or a material, or what a search knows of one."""

    @property
    def id(self) -> str: ...

    @property
    def title(self) -> str: ...

    @property
    def withdrawn(self) -> bool: ...


def items_called[Item: Titled](typed: str, items: Iterable[Item], least: Fit = Fit.INSIDE) -> list[Item]:
    """The items whose titles fit best. Withdrawn ones count only if there is no other."""
    by_id = {each.id: each for each in items}
    found = [by_id[each] for each in called(typed, {id_: each.title for id_, each in by_id.items()}, least)]
    return [each for each in found if not each.withdrawn] or found


def id_or_title_start(label: str, ids: Sequence[str]) -> str:
    """The value for a label such as "A3", which means these `ids`. If it begins several titles, dots mark it
    as the start of a title, so that the command asks which. Ordinary dots would leave it an id."""
    return ids[0] if len(ids) == 1 else f"{label}⋯"


def id_of(title: str, items: Sequence[Titled]) -> str:
    """The id of the only item with this whole title, which may be in quotes; empty if there is none, or
    several."""
    quoted = QUOTED.fullmatch(title.strip())
    found = items_called(title, items, Fit.EXACT) or items_called(
        quoted[1] if quoted else title, items, Fit.WHOLE
    )
    return found[0].id if len(found) == 1 else ""


def with_ids(text: str, items: Sequence[Assignment | Material]) -> str:
    """The text with ids in the place of titles in quotes. What begins a line or follows a semicolon stays: it
    is the name of a list, as in `"Final exam" 60: "Final exam"`."""

    def with_id(found: re.Match[str]) -> str:
        is_name = not found[1] or text[: found.start()].rstrip(" \t")[-1:] in {"", ";", "\n"}
        return found[0] if is_name else id_of(found[1], items) or found[0]

    return re.sub(rf"(?:^|[;\n])[ \t]*+{QUOTED_NAME}|{QUOTED.pattern}", with_id, text)


async def items_of(chat: Chat, letter: str) -> Sequence[Titled]:
    """The assignments or the materials. Empty if they cannot be read now; the command then reports why."""
    if not chat.signed_in:
        return ()
    try:
        return await (_assignments(chat) if letter == "A" else chat.lms.get_all(Material))
    except LmsError as error:
        log.info("a command is read without titles", code=error.code, reason=error.reason)
        return ()


async def _assignments(chat: Chat) -> Sequence[Titled]:
    """A student keeps the grades of unpublished and withdrawn work, so these titles count too."""
    reading = chat.lms.get_all(Assignment, without_counts=True)
    if chat.role is not Role.STUDENT:
        return await reading
    listed, grades = await asyncio.gather(reading, chat.lms.get_all(Grade))
    graded = {each.assignment_id: _Named(each.assignment_id, each.assignment_title, True) for each in grades}
    listed_ids = {each.id for each in listed}
    return [*listed, *(each for each in graded.values() if each.id not in listed_ids)]


class AnyItemArg(Arg):
    """The id or the title of anything that staff publish."""


@dataclass(frozen=True, slots=True)
class _Named:
    id: str
    title: str
    withdrawn: bool = False


async def publishable_items(chat: Chat) -> list[Titled]:
    """For staff. The first words of an announcement are its title. Raises LmsError."""
    if chat.role is not Role.INSTRUCTOR:
        return []
    assignments, materials, scheduled, weeks, announcements = await asyncio.gather(
        chat.lms.get_all(Assignment, without_counts=True),
        chat.lms.get_all(Material),
        chat.lms.get_all(Scheduled),
        chat.lms.get_all(Week),
        chat.lms.get_all(Announcement),
    )
    texts = {each.id: each.text for each in announcements}
    texts |= {each.id: each.announcement.text for each in scheduled if each.announcement}
    return [
        *assignments,
        *(_Named(each.id, each.title, each.state is PublicationState.WITHDRAWN) for each in materials),
        *(
            _Named(each.id, each.material.title)
            for each in scheduled
            if each.material and not each.material_id
        ),
        *(_Named(each.id, each.title) for each in weeks if each.title),
        *(_Named(id_, " ".join(text.split())[:TITLE_CHARACTERS_MAX]) for id_, text in texts.items()),
    ]


def numbered_label(submission_id: str) -> str:
    return _("Submission {number}", number=number_of(submission_id))


def original_id(submission: Submission) -> str:
    """Returns the submission's id or, in a team, that of the member who handed the work in."""
    return submission.team[0].submission_id if submission.team else submission.id


async def _question(lms: LmsClient, thread_id: str) -> str:
    """A group reads its own questions, but no threads."""
    if (thread := await unless_failed(lms.get(Thread, thread_id))) is None:
        return (await lms.tutor_turn(thread_id)).naming_text
    return thread.naming_text
