"""Shows a student their draft: its files for the sheet, and the work that the grader would get.

The files are made as a hand-in makes them, so the preview is the work itself.
"""

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from typing import Any

from bot.adapters.web.responses import Refusal, bad_request
from bot.adapters.web.viewer import workers
from bot.adapters.web.viewer.items import handed_in_pictures
from bot.adapters.web.viewer.jobs import TYPED, Job, Place
from bot.adapters.web.viewer.office import with_pages
from bot.chat import Chat
from bot.content.files.photos import Work, ready_work
from bot.content.files.stored_content import content_of
from bot.core.chat_state import Dialog
from bot.core.drafts.draft_versions import version_of
from bot.core.drafts.drafts import file_keys
from bot.core.i18n import _
from bot.core.messages import FileRef, FileUnavailable, StoredFile
from documents.large_files import Content
from protos.shared.text_caches import text_cache

PREFIX = "draft-"
"""With the version of a draft, it is the id of an item."""


async def describe(chat: Chat, item_id: str) -> dict[str, Any]:
    text = [{"name": _("Text"), "sha256": ""}] if _draft(chat, item_id).texts else []
    files = [{"name": each.name, "sha256": each.sha256} for each in (await _work(chat, item_id)).files]
    return {"title": _("Preview: not handed in yet"), "parts": [*text, *files], "comments": None}


async def part_view(chat: Chat, item_id: str, sha256: str, place: Place) -> bytes:
    work = await _work(chat, item_id)
    job = Job("", _draft(chat, item_id).words.get("text", "").encode(), place, TYPED)
    if sha256:
        if (file := next((each for each in work.files if each.sha256 == sha256), None)) is None:
            raise bad_request()
        content = next((each.content for each in work.uploads if each.file == file), None)
        job = Job(file.name, content or await _stored(chat, sha256), place, is_work=True, version=sha256)
    with ExitStack() as stack:
        shown = await workers.run(await with_pages(chat, job, stack))
    pictures = handed_in_pictures(item_id, work.files, shown) if place.member is None else {}
    return shown.response(pictures=pictures, links={}, notes=[], byStaff=False)


def file_of(chat: Chat, key: str) -> FileRef | None:
    files = {
        known: file for each in chat.drafts for known, file in zip(file_keys(each), each.files, strict=True)
    }
    return files.get(key)


async def file_view(chat: Chat, file: FileRef | None, place: Place) -> bytes:
    """A file of a draft or an upload, as it was sent. The page rotates it."""
    if file is None:
        raise Refusal(404, _("That file is not in your draft."))
    with _refusing():
        is_remote = file.sha256 and file.is_elsewhere
        content = await (_stored(chat, file.sha256) if is_remote else chat.content_of(file))
    shown = await workers.run(Job(file.name, content, place, is_work=True))
    return shown.response(pictures={}, links={}, notes=[], byStaff=False)


async def _stored(chat: Chat, sha256: str) -> Content:
    return await content_of(chat.lms, await chat.lms.streamed_file(StoredFile("", sha256)))


def _draft(chat: Chat, item_id: str) -> Dialog:
    for draft in chat.drafts:
        if PREFIX + version_of(draft) == item_id:
            return draft
    raise Refusal(404, _("Your draft has changed. Open the preview again."))


async def _work(chat: Chat, item_id: str) -> Work:
    draft = _draft(chat, item_id)
    if not (kept := _kept_work(chat.token, item_id)):
        with _refusing():
            kept.append(await ready_work(chat, draft.files))
    return kept[0]


@text_cache(8)
def _kept_work(_token: str, _item_id: str) -> list[Work]:
    """The caller fills it, so that the photos are not joined again for each page."""
    return []


@contextmanager
def _refusing() -> Iterator[None]:
    try:
        yield
    except FileUnavailable as error:
        raise Refusal(404, str(error)) from None
