"""Uploads and posts a hand-in. If the upload is slow or fails, the nodes first note the time of the press."""

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import datetime
from secrets import token_hex

from bot.arguments import assignment_rules
from bot.chat import Chat
from bot.client import Assignment, LmsClient, LmsError, Receipt, Submission
from bot.client.drafts import ending
from bot.client.errors import NO_QUORUM
from bot.content.files.office_pages import convert_if_idle
from bot.content.files.photos import ready_work, too_many, with_fewer_photos
from bot.core.chat_state import Dialog
from bot.core.errors import unless_failed
from bot.core.files.file_content import part_of
from bot.core.i18n import _
from bot.core.messages import FileRef, FileUnavailable
from bot.core.previews.effects import Consent, EffectsChanged
from bot.replies import ReadyFile, upload_ready
from protos.limits import ANSWER_PLACES_MAX, DRAFT_FILE_BYTES_MAX

PATIENCE_SECONDS = 2.0
"""A faster upload saves the extra write."""


_CLOSED_REASONS = frozenset({"NOT_OPEN", "CLOSED", "ATTEMPTS_USED"})
"""Errors whose dates are in UTC."""

type _HandIn = Callable[[LmsClient, str], Awaitable[object]]
"""Posts the work with this client and request id."""


async def hand_in_work(
    chat: Chat,
    assignment_id: str,
    text: str,
    files: Sequence[FileRef],
    sent_at: datetime | None,
    *,
    draft: Dialog | None = None,
    note_id: str = "",
) -> Receipt[Submission]:
    """Turns the files into a submission, which ends the draft. A caller that keeps nothing between its tries
    gives each the same `note_id`, under which the nodes note the time. Raises EffectsChanged, LmsError and
    FileUnavailable."""
    work, consent = await ready_work(chat, files), chat.options.consent or Consent()
    if why := too_many(files, len(work.files)):
        raise FileUnavailable(why)
    shorter_files = await with_fewer_photos(chat, files) if consent.only_time else []

    async def hand_in(lms: LmsClient, request_id: str, new_file: bytes = b"") -> Receipt[Submission]:
        return await lms.submit(
            request_id,
            assignment_id=assignment_id,
            text=text,
            files=tuple(work.files),
            sent_at=sent_at,
            shorter_files=shorter_files,
            answer_places=work.answer_places[:ANSWER_PLACES_MAX],
            draft=ending(draft) if draft else None,
            new_file=new_file,
        )

    # A repetition must be the same request, and the nodes can get a draft's files meanwhile.
    uploads, small = (work.uploads, b"") if draft else _without_small_file(work.uploads)
    digests = {each.sha256 for each in work.files}
    is_edited = any(each.is_editable and each.sha256 not in digests for each in files)
    if is_edited:
        chat = chat.with_times(replace(chat.options.times, work=None))
    lms = chat.lms.reading_ahead((Assignment, assignment_id)) if chat.has_history else chat.lms
    try:
        await _upload_in_time(chat, uploads, hand_in, note_id)
        receipt = await hand_in(lms, chat.request_id, new_file=b"" if consent.only_time else small)
        chat.saved_work = lms.already_read(Assignment, assignment_id)
    except LmsError as error:
        if error.reason in _CLOSED_REASONS:
            raise await with_local_dates(chat, assignment_id, error) from error
        raise
    convert_if_idle(chat, receipt.item)
    return receipt


def _without_small_file(uploads: Sequence[ReadyFile]) -> tuple[Sequence[ReadyFile], bytes]:
    """One small file can be a part of the write, which saves the nodes another one."""
    small = next((each for each in uploads if len(each.content) <= DRAFT_FILE_BYTES_MAX), None)
    others = [each for each in uploads if each is not small]
    return others, part_of(small.content, 0, len(small.content)) if small else b""


async def with_local_dates(chat: Chat, assignment_id: str, error: LmsError) -> LmsError:
    """The error with dates in the time zone of the chat, if the assignment can be read."""
    assignment = await unless_failed(chat.lms.get(Assignment, assignment_id))
    reason = assignment and assignment_rules.refusal(assignment, chat.calendar)
    return LmsError(error.code, error.reason, reason) if reason else error


async def _upload_in_time(chat: Chat, files: Sequence[ReadyFile], hand_in: _HandIn, note_id: str) -> None:
    """Uploads the files, and has the time noted if that is slow. Raises LmsError and FileUnavailable."""
    if not files:
        return
    consent = chat.options.consent or Consent()
    uploading = asyncio.create_task(upload_ready(chat, files))
    try:
        await asyncio.wait([uploading], timeout=PATIENCE_SECONDS)
        if not consent.refused_request and (not uploading.done() or _is_outage(uploading.exception())):
            consent.refused_request = await _note_time(chat, hand_in, note_id or token_hex(16))
        await uploading
        consent.refused_request = consent.refused_request or note_id  # the nodes ignore an unknown one
    except LmsError as error:
        if not (consent.refused_request and _is_outage(error)):
            raise
        why = _("The course servers could not store your files.")
        kept = _("Your work is not handed in yet. It keeps its time if you try again within a day.")
        message = f"{why if error.reason == NO_QUORUM else error.message}\n{kept}"
        raise LmsError(error.code, "TIME_KEPT", message) from error
    finally:
        uploading.cancel()


def _is_outage(error: BaseException | None) -> bool:
    return isinstance(error, LmsError) and error.code == "UNAVAILABLE"


async def _note_time(chat: Chat, hand_in: _HandIn, request_id: str) -> str:
    """Returns the id of the request whose refusal has the time; empty if there is none."""
    consent = Consent(only_time=True)
    with suppress(EffectsChanged, LmsError):  # the hand-in reports other refusals
        await hand_in(chat.lms.with_consent(consent), request_id)
    return consent.refused_request
