"""Titles instead of ids: reads those that a reply refers to, and accepts them as arguments."""

from __future__ import annotations

import asyncio
import logging
import re
from collections.abc import Iterable, Sequence
from dataclasses import replace

from bot.client import Assignment, LmsClient, LmsError, Material, Submission
from bot.commands.common.replies import all_pages, button
from bot.commands.routing import Chat
from bot.core import parser, phrases, references
from bot.core.command import Arg, Command
from bot.core.i18n import _
from bot.core.messages import Button, Reply, Role
from protos.limits import TITLE_CHARACTERS_MAX
from protos.shared.names import Item, Spelling, name_assignments
from protos.shared.words import split, words_of

log = logging.getLogger(__name__)

SECONDS_MAX = 5.0
READS_MAX = 20
"""The most items that are read one by one for the titles of a reply."""
_QUOTED = re.compile(r'["“„”]([^"“„”]+)["“”]')
_AS_TYPED = Spelling(is_common=lambda word: False, resembles=lambda typed, word: False)
_BESIDE_NAMES = words_of("the my for der die das mein meine fuer")


def work_label(submission_id: str, students: str, assignment: str) -> str:
    """ "Ada's Clocks". `assignment` is its label."""
    return references.reference(submission_id, _work_of(students, assignment))


def submission_label(submission: Submission, *, for_staff: bool) -> str:
    return references.reference(submission.id, _submission_title(submission, for_staff))


def open_work_button(submission: Submission, *, for_staff: bool) -> Button:
    label = _("Open {item}", item=submission_label(submission, for_staff=for_staff))
    return button(label, "submissions", submission.id)


def _submission_title(submission: Submission, for_staff: bool) -> str:
    """ "Ada's Clocks", from the second attempt on with its number. Students read "Clocks (attempt 1)"."""
    title = phrases.item_label(submission.assignment_id)
    if for_staff:
        names = [member.display_name for member in submission.team] or [submission.student_name]
        title = _work_of(phrases.names_together(names), title)
    if submission.recorded or submission.held or (for_staff and submission.attempt == 1):
        return title
    return _("{work} (attempt {attempt})", work=title, attempt=submission.attempt)


def _work_of(students: str, assignment: str) -> str:
    return _("{student}'s {assignment}", student=students, assignment=assignment)


async def with_titles(reply: Reply, lms: LmsClient, role: Role) -> Reply:
    """The reply as people read it. A title that cannot be read now, or not by this user, stays an id."""
    tried: set[str] = set()
    try:
        async with asyncio.timeout(SECONDS_MAX):
            # The title of a submission refers to that of its assignment.
            while ids := [each for each in references.untitled(reply) if each not in tried]:
                tried.update(ids)
                reply = references.with_titles(reply, await _read_titles(lms, ids, role))
    except (LmsError, TimeoutError) as error:
        log.info("a reply is sent without some titles: %s", type(error).__name__)
    return references.resolved(reply)


async def _read_titles(lms: LmsClient, ids: Sequence[str], role: Role) -> dict[str, str]:
    titles: dict[str, str] = {}
    if sum(each.startswith("A") for each in ids) > 1:
        titles = {each.id: each.title for each in await _assignments(lms)}
    others = [each for each in ids if each not in titles][:READS_MAX]
    found = await asyncio.gather(*(_read_title(lms, each, role) for each in others))
    return titles | dict(zip(others, found, strict=True))


async def _read_title(lms: LmsClient, item_id: str, role: Role) -> str:
    title = ""
    try:
        match item_id[0]:
            case "A":
                title = (await lms.assignment(item_id)).title
            case "M":
                title = (await lms.material(item_id)).title
            case "Q":
                title = phrases.beginning((await lms.query(item_id)).text)
            case "N":
                title = phrases.beginning((await lms.announcement(item_id)).text)
            case "S":
                title = _submission_title(await lms.submission(item_id), role is Role.INSTRUCTOR)
            case "R":
                assignment = phrases.item_label((await lms.regrade(item_id)).assignment_id)
                title = _("Regrade request for {assignment}", assignment=assignment)
    except LmsError as error:
        log.info("no title for %s: %s %s", item_id, error.code, error.reason)
    return title


def id_of(title: str, items: Iterable[Assignment | Material]) -> str:
    """The id of the only item with this title, which may be in quotes; empty if there is none, or several. A
    withdrawn one counts only if it is the only one."""
    quoted = _QUOTED.fullmatch(title.strip())
    wanted = [each.casefold().split() for each in (title, quoted[1] if quoted else title)]
    found = [each for each in items if each.title.casefold().split() in wanted]
    found = [each for each in found if not each.withdrawn] or found
    return found[0].id if len(found) == 1 else ""


def with_ids(text: str, items: Sequence[Assignment | Material]) -> str:
    """The text with ids in the place of titles in quotes. What begins a line or follows a semicolon stays: it
    is the name of a list, as in `"Final exam" 60: "Final exam"`."""

    def with_id(found: re.Match[str]) -> str:
        is_name = text[: found.start()].rstrip(" \t")[-1:] in {"", ";", "\n"}
        return found[0] if is_name else id_of(found[1], items) or found[0]

    return _QUOTED.sub(with_id, text)


class CourseTitles:
    """The core's `Titles`."""

    async def shown(self, chat: Chat, reply: Reply) -> Reply:
        if not chat.signed_in:
            return references.resolved(reply)
        return await with_titles(reply, chat.lms, chat.role)

    async def arguments(self, chat: Chat, command: Command, body: str) -> parser.Arguments:
        given = parser.parse_arguments(body, command.args)
        args = [arg for arg in command.args if _letter(arg)]
        first = next((arg for arg in args if not arg.named), None)
        if first is not None and body.strip() and not first.takes(given.words.get(first.name, "")):
            item_id, rest = await _title_at_start(chat, first, body)
            if item_id:
                given = parser.parse_arguments(f"{item_id} {rest}", command.args)
            elif command.collects and _letter(first) == "A":
                given = await _as_name(chat, first, body.strip()) or given
        words = dict(given.words)
        for arg in args:
            if arg.name in words:
                words[arg.name] = await self.value(chat, arg, words[arg.name])
        return replace(given, words=words)

    async def value(self, chat: Chat, arg: Arg, words: str) -> str:
        if not _letter(arg) or arg.takes(words):
            return words
        item_id, rest = await _title_at_start(chat, arg, words)
        with_id = f"{item_id} {rest}".strip()
        return with_id if item_id and arg.takes(with_id) else words


async def material_called(chat: Chat, words: str) -> str:
    """The id of the only material with exactly this title; empty if there is none."""
    return id_of(words, await _items(chat, "M")) if words else ""


async def _title_at_start(chat: Chat, arg: Arg, text: str) -> tuple[str, str]:
    """The id for the longest title with which the text begins, and the rest. The id is empty if there is
    none, or if several items have that title. A colon or a comma may follow the title."""
    items = await _items(chat, _letter(arg))
    if (quoted := _QUOTED.match(text)) and (item_id := id_of(quoted[1], items)):
        return item_id, text[quoted.end() :].strip()
    titles = {tuple(each.title.casefold().split()) for each in items}
    for count in sorted({len(title) for title in titles}, reverse=True):
        words = text.split(maxsplit=count)
        for title in (typed := " ".join(words[:count])), typed.rstrip(":,"):
            if tuple(title.casefold().split()) in titles:
                return id_of(title, items), "".join(words[count:])
    return "", text


async def _as_name(chat: Chat, arg: Arg, text: str) -> parser.Arguments | None:
    """The arguments if the whole text is a short name of an assignment: "/submit mini", "/submit hw2".
    It is then no work. If several assignments fit, it is shown as unused, and the command asks."""
    if len(text) > TITLE_CHARACTERS_MAX or not any(map(str.isalpha, text)):
        return None
    words, assignments = split(text), await _items(chat, "A")
    items = [Item(each.id, each.title) for each in assignments if not each.withdrawn]
    names = name_assignments(text, words, items, _AS_TYPED)
    ids = {id_ for name in names for id_ in name.ids} & {each.id for each in items}
    named = {at for name in names for at in name.places}
    if not ids or any(at not in named and word.text not in _BESIDE_NAMES for at, word in enumerate(words)):
        return None
    return parser.Arguments({arg.name: min(ids)}) if len(ids) == 1 else parser.Arguments({}, unused=(text,))


async def _items(chat: Chat, letter: str) -> Sequence[Assignment | Material]:
    """The assignments or the materials. Empty if they cannot be read now; the command then reports why."""
    if not chat.signed_in:
        return ()
    try:
        if letter == "A":
            return await _assignments(chat.lms)
        materials = await all_pages(lambda page: chat.lms.materials(page=page))
    except LmsError as error:
        log.info("a command is read without titles: %s %s", error.code, error.reason)
        return ()
    return materials


def _letter(arg: Arg) -> str:
    """Returns "A" or "M" if the argument takes only ids of assignments or of materials, else an empty
    text."""
    if arg.rest or arg.files or arg.secret:
        return ""
    letters = [letter for letter in "AM" if arg.takes(f"{letter}1")]
    return letters[0] if len(letters) == 1 else ""


async def _assignments(lms: LmsClient) -> list[Assignment]:
    return await all_pages(lambda page: lms.assignments(counts=False, page=page))
