"""Joins the photos of a submission into one PDF with a page for each, as graders expect a scanned text."""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from hashlib import sha256
from io import BytesIO

from PIL import Image, ImageOps, UnidentifiedImageError

from bot.chat import Chat
from bot.client import File
from bot.client.uploads import described
from bot.core.file_content import spooled
from bot.core.i18n import _, ngettext
from bot.core.messages import FileRef
from bot.core.phrases import file_line, format_size
from bot.replies import ReadyFile, ready_file
from protos.limits import FILE_BYTES_MAX

PDF_NAME = "photos.pdf"
SIDE_MAX = 2560
"""In pixels; Telegram's photos are not larger."""
SHORT_SIDE_MIN = 1000
"""A long screenshot that is made narrower cannot be read."""
PIXELS_MAX = 50_000_000
QUALITY = 90
PAGE_INCHES = 11.7
"""The long side of the first page, that of A4."""

_joining = ThreadPoolExecutor(1, "photos")
"""One at a time: decoding a photo from a phone's camera takes about 100 MB."""


def joined_photos(files: Sequence[FileRef]) -> list[FileRef]:
    """The photos that become one PDF. A single one stays as it is."""
    photos = [file for file in files if file.photo and file.size <= FILE_BYTES_MAX]
    return photos if len(photos) > 1 else []


def describe_files(files: Sequence[FileRef]) -> list[str]:
    """A line for each file, and one for the photos together."""
    photos = joined_photos(files)
    shown = [file_line(file.name, file.size) for file in files if file not in photos]
    if photos:
        size = format_size(sum(photo.size for photo in photos))
        count = ngettext("{count} photo", "{count} photos", len(photos))
        shown.append(_("{photos}, {size}: handed in as one PDF, a page for each", photos=count, size=size))
    return shown


async def ready_work(chat: Chat, files: Sequence[FileRef]) -> list[ReadyFile]:
    """The files, with the photos as one PDF. If one is no good as a page, all stay single files."""
    photos = joined_photos(files)
    pdf = await _joined(chat, photos) if photos else None
    single = [await ready_file(chat, file) for file in files if pdf is None or file not in photos]
    return [*single, pdf] if pdf else single


async def with_fewer_photos(chat: Chat, files: Sequence[FileRef]) -> list[File]:
    """Describes each file that replaces the PDF if the student removes the last photos."""
    photos, shorter = joined_photos(files)[:-1], []
    async with chat.lms.room_for(sum(photo.size for photo in photos)):
        contents = [await chat.fetch(photo) for photo in photos]
        for count, photo in enumerate(photos, 1):
            pdf = await asyncio.wrap_future(_joining.submit(_pdf, contents[:count])) if count > 1 else b""
            name, content = (PDF_NAME, pdf) if pdf else (photo.name, contents[count - 1])
            shorter.append(File(sha256=sha256(content).hexdigest(), name=name))
    return shorter


async def _joined(chat: Chat, photos: Sequence[FileRef]) -> ReadyFile | None:
    """None if a photo is no good as a page."""
    async with chat.lms.room_for(sum(photo.size for photo in photos)):
        contents = [await chat.fetch(photo) for photo in photos]
        pdf = await spooled(await asyncio.wrap_future(_joining.submit(_pdf, contents)))
        return ReadyFile(await described(PDF_NAME, "application/pdf", pdf), pdf, photos[-1]) if pdf else None


def _pdf(photos: Sequence[bytes]) -> bytes:
    """Joins the photos, or returns no bytes if one is damaged or would lose something. The result is
    deterministic, so that a repeated request is equal."""
    pdf = BytesIO()
    resolution = 0.0
    for content in photos:
        try:
            with Image.open(BytesIO(content)) as photo:
                if photo.width * photo.height > PIXELS_MAX or not _fits_on_page(photo):
                    return b""
                ImageOps.exif_transpose(photo, in_place=True)
                page = photo.convert("RGB")
        except (UnidentifiedImageError, Image.DecompressionBombError, OSError, SyntaxError, ValueError):
            return b""
        page.thumbnail((SIDE_MAX, SIDE_MAX))
        is_first = not resolution
        resolution = resolution or max(page.size) / PAGE_INCHES
        # One page after the other: decoded photos take much memory.
        page.save(
            pdf,
            "PDF",
            append=not is_first,
            quality=QUALITY,
            resolution=resolution,
            creationDate=None,
            modDate=None,
        )
    return pdf.getvalue()


def _fits_on_page(photo: Image.Image) -> bool:
    """The PDF replaces the originals, and a pasted picture can be anything. Black ink on a transparent
    ground would become a black page."""
    short, long = sorted(photo.size)
    is_too_long = long > SIDE_MAX and short * SIDE_MAX < SHORT_SIDE_MIN * long
    # A camera's MPO file has further versions of the same photo.
    has_frames = photo.format != "MPO" and getattr(photo, "is_animated", False)
    if is_too_long or has_frames or photo.mode.startswith(("I", "F")):
        return False
    return not photo.has_transparency_data or photo.convert("RGBA").getchannel("A").getextrema()[0] == 255
