"""The sheet on the card of a draft, on which a page arranges the files and marks the answers."""

import time
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Annotated

from bot.chat import Chat
from bot.client import Assignment
from bot.commands.assignments.assignments import find_assignment
from bot.commands.submissions import router
from bot.content.files.photos import is_picture, joined_photos
from bot.content.files.stamps import SheetAnswer
from bot.core.bad_values import BadValue
from bot.core.chat_state import Dialog
from bot.core.declarations.roles import STUDENTS
from bot.core.drafts.draft_versions import version_of
from bot.core.drafts.drafts import file_keys, with_files
from bot.core.i18n import _
from bot.core.messages import Button, FileRef
from bot.core.richtext import Block, Text
from bot.core.turn.dialog_steps import refused_request, tag
from bot.replies.drafts import assignment_of
from protos.limits import ANSWER_PLACES_MAX


@dataclass(frozen=True, slots=True)
class SheetFile:
    key: str
    name: str
    """Empty for a photo without a name of its own."""
    is_picture: bool
    turns: int
    answers: Sequence[SheetAnswer]


@dataclass(frozen=True, slots=True)
class SheetFiles:
    files: Sequence[SheetFile]
    version: str
    made_at: float
    """A page gets these from the card and from its actions, and shows the latest."""


@dataclass(frozen=True, slots=True)
class HandInSheet(Block):
    """The controls on the card of a draft, with which a student orders and rotates the files, and selects the
    pages of each answer."""

    name_in_page = "Sheet"  # stored messages have this name

    draft: str
    assignment: str
    criteria: Sequence[str]
    work: SheetFiles
    replaced: Sequence[Button]
    """The buttons of the card that the sheet has its own for."""
    is_empty: bool
    """Files that are chosen now need no draft."""

    @property
    def text(self) -> Text:
        return Text()


def criteria_of(assignment: Assignment) -> list[str]:
    return [each.criterion for each in assignment.rules.rubric if each.criterion != assignment.test_criterion]


def sheet_files(draft: Dialog) -> SheetFiles:
    files = [
        SheetFile(
            key,
            "" if file.photo else file.name,
            is_picture(file),
            file.turns,
            [SheetAnswer(*each) for each in file.answers],
        )
        for key, file in zip(file_keys(draft), draft.files, strict=True)
    ]
    return SheetFiles(files, version_of(draft), time.time())


def without(draft: Dialog, at: int) -> Dialog:
    return with_files(draft, draft.files[:at] + draft.files[at + 1 :])


async def moved(chat: Chat, draft: Dialog, at: int, place: int) -> Dialog:
    """Raises BadValue."""
    files = list(draft.files)
    files.insert(max(0, place), files.pop(at))
    if joined_photos(files) != joined_photos(draft.files):
        await _require_no_kept_time(chat, draft)
        draft = draft.with_timing(refused="")  # the next card has the nodes note the new PDF
    return with_files(draft, files)


async def turned(chat: Chat, draft: Dialog, at: int, turns: int) -> Dialog:
    """Raises BadValue."""
    if not is_picture(draft.files[at]):
        raise BadValue(_("Only photos and pictures can be rotated."))
    await _require_no_kept_time(chat, draft)
    return _with_file(draft, at, replace(draft.files[at], turns=turns % 4))


async def _require_no_kept_time(chat: Chat, draft: Dialog) -> None:
    """The nodes know the work of an earlier press by its digests."""
    if refused_request(draft) and (await find_assignment(chat, assignment_of(draft))).past_due:
        raise BadValue(
            _("With that change, your work would not count from your first press. Hand it in as it is.")
        )


def _with_file(draft: Dialog, at: int, file: FileRef) -> Dialog:
    return with_files(draft, (*draft.files[:at], file, *draft.files[at + 1 :]))


# Each request says how the file is to be, so a repetition changes nothing.


@dataclass(frozen=True, slots=True)
class FileOfDraft:
    draft: str
    file: str


@dataclass(frozen=True, slots=True)
class MoveFile(FileOfDraft):
    place: int
    """From 0."""


@dataclass(frozen=True, slots=True)
class RotateFile(FileOfDraft):
    turns: Annotated[int, range(4)]


@dataclass(frozen=True, slots=True)
class MarkPages(FileOfDraft):
    answers: tuple[SheetAnswer, ...]


@router.action("remove_file", STUDENTS)
async def remove_file(chat: Chat, request: FileOfDraft) -> SheetFiles:
    draft = _draft(chat, request)
    if draft is None or request.file not in file_keys(draft):
        return sheet_files(draft) if draft else SheetFiles((), "", time.time())
    return _kept(chat, without(*_found(chat, request)))


@router.action("move_file", STUDENTS)
async def move_file(chat: Chat, request: MoveFile) -> SheetFiles:
    return _kept(chat, await moved(chat, *_found(chat, request), request.place))


@router.action("rotate_file", STUDENTS)
async def rotate_file(chat: Chat, request: RotateFile) -> SheetFiles:
    return _kept(chat, await turned(chat, *_found(chat, request), request.turns))


@router.action("mark_pages", STUDENTS)
async def mark_pages(chat: Chat, request: MarkPages) -> SheetFiles:
    draft, at = _found(chat, request)
    criteria = criteria_of(await find_assignment(chat, assignment_of(draft)))
    answers = sorted({(each.criterion, each.page) for each in request.answers if each.criterion in criteria})
    draft = _with_file(draft, at, replace(draft.files[at], answers=tuple(answers)))
    if sum(len(each.answers) for each in draft.files) > ANSWER_PLACES_MAX:
        raise BadValue(_("You can select at most {count} pages.", count=ANSWER_PLACES_MAX))
    return _kept(chat, draft)


def _draft(chat: Chat, request: FileOfDraft) -> Dialog | None:
    return next((each for each in chat.drafts if tag(each) == request.draft), None)


def _found(chat: Chat, request: FileOfDraft) -> tuple[Dialog, int]:
    if (draft := _draft(chat, request)) is None or request.file not in file_keys(draft):
        raise BadValue(_("That file is not in your draft."))
    return draft, file_keys(draft).index(request.file)


def _kept(chat: Chat, draft: Dialog) -> SheetFiles:
    chat.changed_draft = draft
    return sheet_files(draft)
