"""Makes the files of a hand-in from those of a draft. Photos become one PDF, as graders expect a scan."""

import asyncio
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import replace
from functools import partial
from hashlib import sha256
from pathlib import PurePath
from typing import NamedTuple

from bot.chat import Chat
from bot.client import AnswerPlace, File, MarkPlace
from bot.client.uploads import described
from bot.core.files.file_content import Spool, digest_of, spooled
from bot.core.i18n import _, ngettext
from bot.core.messages import FileRef, FileUnavailable, Role
from bot.core.phrases import file_line, format_size
from bot.core.previews.rehearsal import REHEARSING
from bot.replies import ReadyFile, ready_file, upload_files, upload_ready
from documents import worker
from documents.errors import ExtractionError
from documents.jpeg import START
from documents.large_files import Content, Output
from documents.photo_pages import (
    PAGE_BYTES_MAX,
    Page,
    as_file,
    as_page,
    bare_page,
    is_damaged,
    pdf_of,
    ready_page,
)
from documents.without_metadata import write_without_metadata
from protos.limits import CHUNK_BYTES, FILE_BYTES_MAX, FILES_MAX, PHOTOS_MAX
from protos.shared.text_caches import text_cache

PDF_NAME = "photos.pdf"
JPEG = "image/jpeg"
_HEIC = (".heic", ".heif")
_PICTURES = (".jpg", ".jpeg", ".png", ".webp", *_HEIC)

_converting = ThreadPoolExecutor(2, "photos")
"""Decoding a photo from a phone's camera takes about 100 MB."""
_stripping = ThreadPoolExecutor(2, "metadata")
"""Each holds a whole photo twice."""


class Work(NamedTuple):
    files: list[File]
    uploads: list[ReadyFile]
    """Those of the files that the nodes do not have yet."""
    answer_places: list[AnswerPlace]


def is_picture(file: FileRef) -> bool:
    return file.photo or file.name.lower().endswith(_PICTURES)


def is_photo(file: FileRef) -> bool:
    """Other pictures keep their names and bytes, because a report or a program may refer to them."""
    return file.photo or _is_heic(file)


def _is_heic(file: FileRef) -> bool:
    return file.name.lower().endswith(_HEIC) or file.media_type.startswith("image/hei")


def joined_photos(files: Sequence[FileRef]) -> list[FileRef]:
    """The photos that become one PDF. If there would be too many files, all pictures do."""
    photos = list(filter(is_photo, files))
    if len(files) - len(photos) + bool(photos) > FILES_MAX:
        photos = list(filter(is_picture, files))
    return photos if len(photos) > 1 else []


def too_many(files: Sequence[FileRef], count: int = 0) -> str:
    """Why the files cannot be handed in, if so. `count` is their number after the photos are joined."""
    photos = len(joined_photos(files))
    if photos > PHOTOS_MAX:
        return _(
            "You have {count} photos; the limit is {limit}. Remove some.", count=photos, limit=PHOTOS_MAX
        )
    if (count := count or len(files) - photos + bool(photos)) > FILES_MAX:
        return _(
            "You have {count} files; the limit is {limit}. Remove some, or send them as a zip file.",
            count=count,
            limit=FILES_MAX,
        )
    return ""


def describe_files(files: Sequence[FileRef]) -> list[str]:
    """A line for each file, and one for the photos together."""
    photos = joined_photos(files)
    shown = [file_line(file.name, file.size) for file in files if file not in photos]
    if photos:
        size = format_size(sum(photo.size for photo in photos))
        count = ngettext("{count} photo", "{count} photos", len(photos))
        line = _("{photos}, {size}: handed in as one PDF, a page for each", photos=count, size=size)
        shown.insert(files.index(photos[0]), line)
    return shown


def handed_in_names(files: Sequence[FileRef]) -> set[str]:
    """The names under which the files can appear in a submission."""
    converted = {_jpeg_name(file) for file in files if is_photo(file) or file.turns}
    return {file.name for file in files} | converted | ({PDF_NAME} if joined_photos(files) else set())


def _jpeg_name(file: FileRef) -> str:
    return f"{PurePath(file.name).stem}.jpg"


async def is_readable(file: FileRef, content: Content) -> bool:
    """A complete JPEG is not decoded, and the conversion of another photo is kept for the hand-in. Raises
    ExtractionError."""
    if await asyncio.wrap_future(_stripping.submit(bare_page, content)):
        return True
    if is_photo(file) and await _converted_page(content):
        return True
    return not await asyncio.wrap_future(_converting.submit(worker.run, partial(is_damaged, content)))


async def reduced(file: FileRef, content: Content) -> tuple[str, Content]:
    """The media type and the content to store. A photo loses its metadata. HEIC and huge photos become a JPEG
    when they arrive, so that they delay no hand-in."""
    if not is_photo(file):
        return file.media_type, content
    page = await _ready_page(content)
    if page is None and (_is_heic(file) or len(content) > PAGE_BYTES_MAX or content.startswith(START)):
        # A panorama is not converted, and a busy server may convert nothing.
        page = await _converted_page(content) or await asyncio.wrap_future(
            _stripping.submit(bare_page, content)
        )
    return (JPEG, await _as_file(page)) if page else (file.media_type, content)


async def upload_for_post(chat: Chat, files: Sequence[FileRef]) -> tuple[File, ...]:
    """A camera's photo becomes a smaller JPEG, which every browser can show. If that fails, it stays."""
    if REHEARSING.get():
        return await upload_files(chat, files)
    uploads = []
    for file in files:
        ready = await ready_file(chat, file)
        is_of_camera = _is_heic(file) or file.name.lower().endswith((".jpg", ".jpeg"))
        with suppress(ExtractionError):
            if is_of_camera and (jpeg := await _as_jpeg(ready.content)):
                ready = ReadyFile(await described(_jpeg_name(file), JPEG, jpeg), jpeg, file)
        uploads.append(ready)
    return await upload_ready(chat, uploads)


async def upload_anonymously(chat: Chat, files: Sequence[FileRef]) -> tuple[File, ...]:
    """Uploads the files without their metadata. Raises FileUnavailable if that cannot be removed."""
    if REHEARSING.get():
        return await upload_files(chat, files)
    uploads = []
    for file in files:
        ready = await ready_file(chat, file)
        picture_type, bare = await asyncio.wrap_future(
            _converting.submit(_without_metadata, file, ready.content)
        )
        if bare:
            ending = ".jpg" if picture_type == JPEG else ".png"
            name = PurePath(file.name).stem + ending if picture_type else file.name
            ready = ReadyFile(await described(name, picture_type or file.media_type, bare), bare, file)
        else:
            why = _(
                "{name} can have your name in its properties, and I cannot remove them. Attach a PDF, a "
                "screenshot or single files of code. With /personal, the instructors get any file under "
                "your name.",
                name=file.name,
            )
            raise FileUnavailable(why, file)
        uploads.append(ready)
    return await upload_ready(chat, uploads)


def _without_metadata(file: FileRef, content: Content) -> tuple[str, Content]:
    """The content is empty if the file itself is the obstacle. Raises FileUnavailable otherwise."""
    spool = Spool()
    try:
        return worker.run(partial(write_without_metadata, content, Output(spool.file.write))), spool.finish()
    except ExtractionError as error:
        if error.may_be_temporary:
            why = _(
                "I could not remove your name from {name} just now. Please send it again.", name=file.name
            )
            raise FileUnavailable(why, file) from error
        return "", b""


async def ready_work(chat: Chat, files: Sequence[FileRef]) -> Work:
    """The PDF takes the place of the first photo. One that is no good as a page stays a file."""
    pages, work = await _fitting(chat, await _pages(chat, files), {}), Work([], [], [])
    for at, file in enumerate(files):
        if at not in pages:
            stored, content = await _single(chat, file)
            answers = list(file.answers)
        elif at == min(pages):
            content = await asyncio.to_thread(_spooled_pdf, list(pages.values()))
            stored = await described(PDF_NAME, "application/pdf", content)
            answers = [
                (name, page) for page, each in enumerate(pages, 1) for name, _one in files[each].answers
            ]
        else:
            continue
        work.files.append(stored)
        work.uploads.extend([ReadyFile(stored, content, None if at in pages else file)] if content else [])
        for name, page in sorted(answers, key=lambda each: each[1]):
            work.answer_places.append(
                AnswerPlace(criterion=name, place=MarkPlace(sha256=stored.sha256, page=page))
            )
    return work


async def with_fewer_photos(chat: Chat, files: Sequence[FileRef]) -> list[File]:
    """Describes each file that replaces the PDF if the student removes any one photo, or the last ones."""
    pages, shorter = await _pages(chat, files), []
    order, converted = tuple(pages), dict[int, Page]()
    remains = {rest for at in range(len(order)) for rest in (order[:at], order[:at] + order[at + 1 :])}
    for rest in sorted(remains - {()}):
        if len(rest) == 1:
            shorter.append((await _single(chat, files[rest[0]]))[0])
        else:
            fitting = await _fitting(chat, {at: pages[at] for at in rest}, converted)
            digest = await asyncio.to_thread(_pdf_digest, list(fitting.values()))
            shorter.append(File(sha256=digest, name=PDF_NAME))
    return shorter


async def _single(chat: Chat, file: FileRef) -> tuple[File, Content]:
    """No content if the nodes have it."""
    content: Content = b""
    stored = File(sha256=file.sha256, name=file.name, media_type=file.media_type, size=file.size)
    if file.turns or not file.final_sha256:
        media_type, content = await reduced(file, (await ready_file(chat, file)).content)
        if file.turns and (turned := await _converted(content, file.turns)):
            media_type, content = JPEG, turned
        stored = await described(file.name, media_type, content)
    is_converted = stored.media_type == JPEG and (file.turns or is_photo(file))
    if is_converted and not file.name.lower().endswith((".jpg", ".jpeg")):
        stored = replace(stored, name=_jpeg_name(file))
    return stored, content


async def _pages(chat: Chat, files: Sequence[FileRef]) -> dict[int, tuple[Page, int]]:
    """The pages of the PDF with their turns, by the place of their file."""
    photos, pages = joined_photos(files), {}
    for at, file in enumerate(files):
        if file in photos:
            async with chat.lms.room_for(min(file.size, FILE_BYTES_MAX)):
                content = await spooled(await chat.content_of(file))
            if page := await _ready_page(content) or await _converted_page(content):
                pages[at] = page, file.turns
    return pages if len(pages) > 1 else {}


async def _fitting(
    chat: Chat, pages: dict[int, tuple[Page, int]], converted: dict[int, Page]
) -> dict[int, tuple[Page, int]]:
    """Converts the largest photos until the student may upload the PDF, and it is no large file. That would
    be stored more slowly, and not come with a grader's card. `converted` keeps them for further calls."""
    fitting = dict(pages)
    large = sorted((at for at in pages if pages[at][0].shares_chunks), key=lambda at: -len(pages[at][0].jpeg))
    limit = min(FILE_BYTES_MAX, await chat.lms.file_bytes_max(Role.STUDENT)) if large else 0
    for at in large:
        if sum(len(page.jpeg) + CHUNK_BYTES for page, _turns in fitting.values()) + CHUNK_BYTES <= limit:
            break
        page, turns = pages[at]
        if at not in converted:
            converted[at] = await _converted_page(await _as_file(page)) or page
        fitting[at] = converted[at], turns
    return fitting


async def _ready_page(content: Content) -> Page | None:
    page = await asyncio.wrap_future(_stripping.submit(ready_page, content))
    return page and replace(page, jpeg=await spooled(page.jpeg))


async def _as_file(page: Page) -> Content:
    return await spooled(await asyncio.to_thread(as_file, page))


async def _converted_page(content: Content) -> Page | None:
    kept = _kept_page(await asyncio.to_thread(digest_of, content))
    if not kept and (page := await _ready_page(await _converted(content))):
        kept.append(page)
    return kept[0] if kept else None


@text_cache(2 * PHOTOS_MAX)
def _kept_page(_sha256: str) -> list[Page]:
    """The caller fills it, so that previews and the hand-in convert a photo once. Large pages are on disk."""
    return []


async def _converted(content: Content, turns: int = 0) -> Content:
    try:
        return await _as_jpeg(content, turns)
    except ExtractionError:
        return b""


async def _as_jpeg(content: Content, turns: int = 0) -> Content:
    job = partial(as_page, content, turns)
    return await spooled(await asyncio.wrap_future(_converting.submit(worker.run, job)))


def _spooled_pdf(pages: Sequence[tuple[Page, int]]) -> Content:
    spool = Spool()
    spool.file.writelines(pdf_of(pages))
    return spool.finish()


def _pdf_digest(pages: Sequence[tuple[Page, int]]) -> str:
    digest = sha256()
    for part in pdf_of(pages):
        digest.update(part)
    return digest.hexdigest()
