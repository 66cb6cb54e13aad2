"""Removes the location from the pictures in a file: a picture itself, a PDF, a text or an archive.

Only an archive changes its size. Everything else in the file stays as it is.
"""

import re
from base64 import b64decode, b64encode
from contextlib import suppress
from typing import Final

from documents import tar_archives
from documents.archives import DEPTH_MAX, Archive, ArchiveError, sizes_in, write_copy
from documents.large_files import MB, PDF_BYTES_MAX, Content, Output, opened, whole
from documents.locations.pictures import Steps, is_picture, without_location
from protos.limits import FILE_BYTES_MAX

START_BYTES: Final = 16
UNPACKED_BYTES_MAX: Final = 400 * MB
WORKER_STEPS: Final = 3_000_000
MEMBER_STEPS: Final = 5
IN_PROCESS_TEXT_BYTES_MAX: Final = MB

_ZIPS = (".zip", ".docx", ".pptx", ".xlsx", ".odt", ".odp", ".ods", ".odg", ".epub", ".pages", ".key")
_TEXTS = (".ipynb", ".html", ".htm", ".md", ".svg")
_PICTURES = (
    *(".jpg", ".jpeg", ".jpe", ".jfif", ".png", ".gif", ".webp", ".heic", ".heif", ".hif", ".avif", ".jxl"),
    *(".tif", ".tiff", ".dng", ".cr2", ".nef", ".arw"),
)
_EMBEDDED_PICTURE = re.compile(rb"(?:/9j/|iVBORw0KGgo|UklGR)[A-Za-z0-9+/]{100,}+={0,2}")
"""JPEG, PNG and WebP in Base64."""


def is_archive(name: str) -> bool:
    """Whether the copy of this file can have another size."""
    return name.lower().endswith((*_ZIPS, *tar_archives.ENDINGS))


def may_have_location(name: str, start: bytes) -> bool:
    return is_picture(start) or start.startswith(b"%PDF") or is_archive(name) or name.lower().endswith(_TEXTS)


def needs_worker(name: str, content: Content) -> bool:
    """Searching a single picture or PDF for a few bytes takes less time than asking a worker."""
    bytes_max = IN_PROCESS_TEXT_BYTES_MAX if name.lower().endswith(_TEXTS) else FILE_BYTES_MAX
    return is_archive(name) or len(content) > bytes_max


def write_without_location(name: str, content: Content, output: Output) -> None:
    """Writes nothing if there is no location, or if the file is damaged, encrypted or too large."""
    with suppress(ArchiveError, ValueError):
        steps = Steps(WORKER_STEPS) if needs_worker(name, content) else Steps()
        _Cleaner(steps).write(name, content, output, 0)


class _Cleaner:
    """All archives in one file share the limits."""

    def __init__(self, steps: Steps) -> None:
        self._steps = steps
        self._bytes_left = UNPACKED_BYTES_MAX

    def write(self, name: str, content: Content, output: Output, depth: int) -> None:
        self._steps.take()
        start = opened(content).read(START_BYTES)
        if start.startswith(b"PK") and name.lower().endswith(_ZIPS):
            if depth < DEPTH_MAX and (changed := self._changed_members(content, depth)):
                write_copy(content, changed, output)
        elif len(content) <= PDF_BYTES_MAX and may_have_location(name, start):
            data = whole(content, PDF_BYTES_MAX)
            if (cleaned := self._cleaned(name, data, depth)) != data:
                output.write(cleaned)

    def _cleaned(self, name: str, data: bytes, depth: int) -> bytes:
        if is_picture(data) or data.startswith(b"%PDF"):
            return without_location(data, self._steps)
        if name.lower().endswith(tar_archives.ENDINGS):
            return self._cleaned_tar(data, depth) if depth < DEPTH_MAX else data
        return data if is_archive(name) else _EMBEDDED_PICTURE.sub(self._cleaned_base64, data)

    def _changed_members(self, content: Content, depth: int) -> dict[str, bytes]:
        self._steps.take(MEMBER_STEPS * len(sizes_in(content)))
        archive = Archive(content, self._bytes_left, only=_may_have_picture)
        self._bytes_left -= archive.unpacked_size
        members = (
            (each.path, self._member(each.path, archive.read(each), depth)) for each in archive.members
        )
        return {path: cleaned for path, cleaned in members if cleaned}

    def _cleaned_tar(self, data: bytes, depth: int) -> bytes:
        tar = tar_archives.read(data, self._bytes_left)
        self._bytes_left -= sum(len(file.content) for file in tar.files)
        self._steps.take(MEMBER_STEPS * len(tar.files))
        is_changed = False
        for file in tar.files:
            if _may_have_picture(file.path) and (cleaned := self._member(file.path, file.content, depth)):
                file.content, is_changed = cleaned, True
        return tar_archives.packed(tar) if is_changed else data

    def _member(self, path: str, content: bytes, depth: int) -> bytes:
        """Returns nothing unless the content changes."""
        parts: list[bytes] = []
        with suppress(ArchiveError, ValueError):
            self.write(path, content, Output(parts.append), depth + 1)
            return b"".join(parts)
        return b""

    def _cleaned_base64(self, found: re.Match[bytes]) -> bytes:
        self._steps.take(MEMBER_STEPS)
        length = len(found[0]) - len(found[0]) % 4
        picture = b64decode(found[0][:length])
        cleaned = without_location(picture, self._steps)
        return found[0] if cleaned == picture else b64encode(cleaned) + found[0][length:]


def _may_have_picture(path: str) -> bool:
    return is_archive(path) or path.lower().endswith((*_PICTURES, *_TEXTS, ".pdf"))
