"""Adds the student's last attempt to a draft, so that they send only what was wrong or missing."""

import asyncio
from dataclasses import replace
from functools import partial

from bot.chat import Chat
from bot.client import File, Submission
from bot.content.files.photos import JPEG, PDF_NAME
from bot.core.bad_values import BadValue
from bot.core.chat_state import Dialog, TextPart
from bot.core.drafts.drafts import with_files
from bot.core.files.file_content import Spool, part_of
from bot.core.i18n import _
from bot.core.messages import ELSEWHERE, FileRef
from bot.core.turn.dialog_steps import new_request, source_messages
from bot.replies.drafts import assignment_of
from documents import worker
from documents.errors import ExtractionError
from documents.large_files import Output
from documents.photo_pages import pages_in
from protos.limits import PHOTOS_MAX, TEXT_CHARACTERS_MAX

SOURCE = f"attempt{ELSEWHERE}"
"""With the submission's id, it is the message of these parts."""


def has_given(file: FileRef) -> bool:
    return file.message.startswith(SOURCE)


def is_in(draft: Dialog) -> bool:
    return any(each.startswith(SOURCE) for each in source_messages(draft))


async def added_to(chat: Chat, draft: Dialog) -> Dialog:
    """Its parts come first. A file whose name the draft has is left out. Raises BadValue and LmsError."""
    attempts = (
        await chat.lms.get_all(Submission, assignment_id=assignment_of(draft)) if assignment_of(draft) else []
    )
    if is_in(draft) or not attempts:
        return draft
    work = max(attempts, key=lambda each: each.attempt)
    if work.text:
        text = "\n\n".join(filter(None, [work.text, draft.words.get("text")]))
        if len(text) > TEXT_CHARACTERS_MAX:
            raise BadValue(_("Together, the two texts are too long. Remove the new one first."))
        later = (replace(each, end=each.end + len(work.text) + 2) for each in draft.texts)
        texts = TextPart(SOURCE + work.id, len(work.text)), *later
        draft = replace(draft, words={**draft.words, "text": text}, texts=texts)
    corrected = {each.name for each in draft.files if not each.photo}
    files = [
        each for file in work.files if file.name not in corrected for each in await _parts(chat, work, file)
    ]
    sent = {**draft.timing.sent, SOURCE + work.id: chat.incoming.sent_at or chat.calendar.now().timestamp()}
    return new_request(with_files(draft, (*files, *draft.files))).with_timing(sent=sent)


async def _parts(chat: Chat, work: Submission, file: File) -> list[FileRef]:
    """The file, or the photos that it was made of."""

    def part(stored: File) -> FileRef:
        described = stored.name, stored.media_type, stored.size, f"{stored.sha256} {stored.name}"
        return FileRef(*described, SOURCE + work.id, sha256=stored.sha256, is_elsewhere=True)

    answers = [
        (each.criterion, each.place.page)
        for each in work.answer_places
        if each.place and each.place.sha256 == file.sha256
    ]
    if file.name == PDF_NAME and (photos := await _photos(chat, work, file)):
        return [
            replace(
                part(photo),
                photo=True,
                turns=turns,
                answers=tuple((name, 1) for name, at in answers if at == page),
            )
            for page, (photo, turns) in enumerate(photos, 1)
        ]
    own = await chat.lms.upload_again(work.id, file)  # a teammate may have uploaded it
    return [replace(part(own), answers=tuple(answers))]


async def _photos(chat: Chat, work: Submission, pdf: File) -> list[tuple[File, int]]:
    """Uploads the photos of the PDF, and returns them with their turns."""
    spool, photos, offset = Spool(), [], 0
    job = partial(pages_in, await chat.lms.content_of(work.id, pdf), Output(spool.file.write), PHOTOS_MAX)
    try:
        pages = await asyncio.to_thread(worker.run, job)
    except ExtractionError:
        return []
    for number, (size, turns) in enumerate(pages, 1):
        jpeg = await asyncio.to_thread(part_of, spool.finish(), offset, size)
        photos.append((await chat.lms.upload(f"page-{number}.jpg", JPEG, jpeg), turns))
        offset += size
    return photos
