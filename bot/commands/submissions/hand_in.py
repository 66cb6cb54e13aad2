"""The page's sheet, on which a student hands in with one action, without a card's round trip or a draft."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime

from bot.chat import Chat
from bot.client import Assignment, LmsError, Submission
from bot.commands.assignments import sent_earlier
from bot.commands.assignments.assignments import find_assignment
from bot.commands.routing import menu_button
from bot.commands.submissions import router
from bot.commands.submissions.content_warnings import content_warnings
from bot.commands.submissions.next_attempt import next_attempt, open_assignment
from bot.commands.submissions.sheet import criteria_of
from bot.commands.submissions.submit import receipt_card, typed_work
from bot.commands.submissions.work_upload import hand_in_work
from bot.content.files.photos import is_picture
from bot.content.files.stamps import ChosenWork, press_of, stamp_for
from bot.content.files.unreadable_pictures import naming_unreadable, unreadable_pictures, unreadable_warning
from bot.core.bad_values import BadValue
from bot.core.blocks import Blocks
from bot.core.declarations.actions import ActionRefused
from bot.core.declarations.roles import STUDENTS
from bot.core.dispatch.distress import PERSONAL
from bot.core.i18n import _
from bot.core.messages import Button, FileRef, FileUnavailable
from bot.core.parsing.parser import safe_file
from bot.core.previews.effects import Consent, EffectsChanged
from bot.core.richtext import Content, lines
from bot.core.turn.passwords import without_passwords
from bot.replies import button
from bot.replies.drafts import assignment_of
from bot.replies.review_lines import hand_in_notes
from protos.limits import FILES_MAX, PHOTOS_MAX


@dataclass(frozen=True, slots=True)
class UploadedWork:
    work: ChosenWork
    uploads: tuple[str, ...]
    """The upload of each file."""


@dataclass(frozen=True, slots=True)
class HandIn(UploadedWork):
    stamp: str
    title: str = ""
    """WorkSheet.title, so that the receipt needs no further read."""
    refused: str = ""
    """WorkCard.refused"""
    only_time: bool = False
    """The student has to read a warning first. The nodes keep the time, and the result has a card."""


@dataclass(frozen=True, slots=True)
class OpenSheet:
    assignment: str


@dataclass(frozen=True, slots=True)
class WorkCard:
    """The attempt, the team and the penalty."""

    headline: str
    details: Blocks
    effects: str
    """For the request `hand_in`."""
    refused: str
    """The request whose time the nodes keep for this work."""


@dataclass(frozen=True, slots=True)
class WorkSheet:
    title: str
    card: WorkCard | None
    """None if the student has a draft, which /submit continues."""
    criteria: Sequence[str] = ()
    has_attempt: bool = False
    is_final: bool = False
    """A hand-in replaces earlier work, or spends one of a few attempts."""
    checks_all: bool = False
    """Otherwise `check_work` finds nothing in a few files with different names, which are neither pictures
    nor Python code, and are not among `known_files`."""
    known_files: Sequence[str] = ()
    files_max: int = FILES_MAX


@dataclass(frozen=True, slots=True)
class WorkWarnings:
    warnings: Blocks
    unreadable: str
    """Names the pictures that graders would not see."""


@dataclass(frozen=True, slots=True)
class Stamped:
    stamp: str


@dataclass(frozen=True, slots=True)
class HandedIn:
    """A refusal has a card, or lacks files, or has no result."""

    receipt: Blocks | None = None
    buttons: Sequence[Button] = ()
    card: WorkCard | None = None
    lacks_files: bool = False
    """Another process has got the uploads."""
    is_held: bool = False
    """The work counts only if an instructor accepts it."""
    is_incomplete: bool = False
    """Graders cannot see one of its pictures."""


@router.query("work_sheet", STUDENTS)
async def work_sheet(chat: Chat, request: OpenSheet) -> WorkSheet:
    stored = (await chat.lms.drafts()).own.drafts
    begun = {each.assignment_id for each in stored if each.entries} | {*map(assignment_of, chat.drafts)}
    if request.assignment in begun:
        return WorkSheet((await find_assignment(chat, request.assignment)).title, None)
    try:
        return await _sheet(chat, request.assignment, None)
    except LmsError as error:
        if error.code != "UNAVAILABLE":  # the assignment gives a better reason, with local dates
            await open_assignment(chat, request.assignment, chat.calendar)
        raise


async def _sheet(chat: Chat, assignment_id: str, sent_at: datetime | None, kept: str = "") -> WorkSheet:
    """`kept` is the request whose time the nodes kept before. A late part does not replace it, because the
    student may remove that part again."""
    reading = chat.reading_ahead((Assignment, assignment_id), (Submission, ""))
    attempt = await next_attempt(reading, assignment_id, sent_at, has_files=True)
    assignment, preview = attempt.assignment, attempt.preview
    listed = [each.text.with_times(chat.calendar.absolute) for each in preview.effects if each.listed]
    details = Blocks(lines(*attempt.details(), *hand_in_notes(assignment), *listed))
    refused = kept if kept and preview.is_late else (chat.options.consent or Consent()).refused_request
    return WorkSheet(
        assignment.title,
        WorkCard(attempt.headline, details, f"{preview.digest:x}", refused),
        criteria_of(assignment),
        has_attempt=bool(attempt.replaced),
        is_final=bool(attempt.replaced or assignment.rules.attempts_max),
        checks_all=bool(attempt.replaced or assignment.student_files or assignment.rules.reviews),
        known_files=sorted({file.sha256 for each in attempt.earlier for file in each.files}),
    )


@router.query("check_work", STUDENTS)
async def check_work(chat: Chat, request: UploadedWork) -> WorkWarnings:
    files, work = _files(chat, request), request.work
    assignment, earlier = await find_assignment(chat, work.assignment), await chat.lms.get_all(Submission)
    warnings = await content_warnings(chat, assignment, earlier, files, work.text)
    return WorkWarnings(Blocks(lines(*warnings)), unreadable_warning(await unreadable_pictures(chat, files)))


@router.action("press_hand_in", STUDENTS, is_field=True)
async def press_hand_in(chat: Chat, request: ChosenWork) -> Stamped:
    """It needs neither the nodes nor the disk, so it works during an election."""
    if without_passwords(chat, request.text) != request.text:
        raise BadValue(_("Your text contains your password. Remove it, and press again."))
    incoming = chat.incoming
    return Stamped(stamp_for(chat, request, int(1000 * incoming.sent_at), int(1000 * incoming.first_sent_at)))


@router.action("hand_in", STUDENTS)
async def hand_in(chat: Chat, request: HandIn) -> HandedIn:
    work, files = request.work, _files(chat, request)
    if not (files or work.text.strip()):
        raise BadValue(_("Please send your work as text or files."))
    text = typed_work(work.text) if work.text.strip() else ""
    consent = replace(
        chat.options.consent or Consent(), refused_request=request.refused, only_time=request.only_time
    )
    unreadable = await unreadable_pictures(chat, files)
    try:
        press = await press_of(chat, request.work, request.stamp, files)
        sent_at = sent_earlier.sent_time(press.claimed_at, chat.calendar) if press else None
        pressed = chat.made_at(press.at if press else chat.incoming.sent_at).with_consent(consent)
        try:
            note_id = f"{chat.request_id}-time"
            receipt = await hand_in_work(pressed, work.assignment, text, files, sent_at, note_id=note_id)
        except EffectsChanged:
            card = (await _sheet(pressed, work.assignment, sent_at, request.refused)).card
            why = _("Not handed in yet. Check this, and press again.")
            raise ActionRefused(why, HandedIn(card=card)) from None
    except FileUnavailable as error:
        raise BadValue(str(error)) from error
    _close_question(chat, work.assignment)
    shown = naming_unreadable(receipt_card(chat, receipt, request.title), unreadable)
    own = button(_("Open your submission"), "submissions", receipt.item.id)
    buttons = [own, menu_button("assignments")]
    if offer := await _offer_of_help(chat, text):
        shown = replace(shown, text=lines(shown.text, offer))
        buttons.insert(0, button(_("Write to an instructor, under my name"), PERSONAL))
    return HandedIn(Blocks(shown.text), buttons, is_held=receipt.item.held, is_incomplete=bool(unreadable))


async def _offer_of_help(chat: Chat, text: str) -> Content:
    """As in the chat, a text with signs of distress is handed in, and gets the reply to these."""
    understanding, texts = chat.registry.understanding, chat.registry.distress_texts
    if not (text and understanding and texts):
        return ""
    if (signs := await understanding.distress_in(text, after_distress=False)) is None:
        return ""
    return await texts.line(chat) if signs.are_weak else (await texts.reply(chat, is_held=False)).text


def _files(chat: Chat, request: UploadedWork) -> list[FileRef]:
    """Raises BadValue and ActionRefused."""
    chosen, uploaded = request.work.files, chat.incoming.files
    if len(chosen) != len(request.uploads) or len(chosen) > PHOTOS_MAX + FILES_MAX:
        raise BadValue(_("A message can have at most {count} files.", count=PHOTOS_MAX + FILES_MAX))
    if len(uploaded) < len(chosen):
        raise ActionRefused(
            _("The upload was interrupted. Attach the file again."), HandedIn(lacks_files=True)
        )
    return [
        safe_file(
            replace(
                file,
                name=each.name,
                photo=each.photo,
                turns=each.turns if is_picture(replace(file, name=each.name, photo=each.photo)) else 0,
                answers=tuple(sorted({(answer.criterion, answer.page) for answer in each.answers})),
            )
        )
        for file, each in zip(uploaded, chosen, strict=True)
    ]


def _close_question(chat: Chat, assignment_id: str) -> None:
    """/submit may still ask for this work. The next line must not become a new draft."""
    asking = chat.state.dialog
    is_empty = asking and asking.command == "submit" and not (asking.files or asking.texts)
    if asking and is_empty and assignment_of(asking) == assignment_id:
        chat.state = replace(chat.state, dialog=None)
