"""Decides which files become pages, and makes the copy that LibreOffice gets. Read files only in a worker."""

from __future__ import annotations

import re
from pathlib import PurePosixPath

from documents.addresses import recording_type
from documents.archives import emptied, sizes_in
from documents.extraction import in_memory
from documents.formats import OLE_SIGNATURE, ZIP_SIGNATURE, Format, format_of, reader_of
from documents.hidden.findings import Unseen
from documents.large_files import Content, whole
from documents.office import UNPACKED_BYTES_MAX, open_archive

ENDINGS = (
    ".docx",
    ".docm",
    ".doc",
    ".odt",
    ".rtf",
    ".pptx",
    ".ppsx",
    ".ppt",
    ".odp",
    ".xlsx",
    ".xls",
    ".ods",
)
_RTF_SIGNATURE = rb"{\rtf"
_DRAWN_IN_WORKBOOK = re.compile("xl/(?:charts|media)/")


def ending_of(name: str) -> str:
    return PurePosixPath(name).suffix.lower()


def can_have_pages(name: str, *, is_work: bool) -> bool:
    """Any other file than handed-in work has pages only if its hidden parts can be removed first."""
    if is_work:
        return ending_of(name) in ENDINGS
    return bool((format_ := format_of(name)) and reader_of(format_).visible_parts)


def source_of(name: str, content: Content, *, is_work: bool) -> bytes | None:
    """Returns None for a workbook without charts and pictures, which is easier to read as a table. For a
    broken file it may raise anything."""
    format_ = format_of(name)
    if is_work and any(map(content.startswith, (OLE_SIGNATURE, _RTF_SIGNATURE))):
        return whole(content, UNPACKED_BYTES_MAX)
    if not content.startswith(ZIP_SIGNATURE):
        raise ValueError("LibreOffice would print the bytes as text")
    if format_ is Format.WORKBOOK and not has_drawings(content):
        return None
    source = emptied(content, UNPACKED_BYTES_MAX, lambda path, _size: not recording_type(path))
    if not is_work and format_ and (visible_parts := reader_of(format_).visible_parts):
        return open_archive(source).copy_with(visible_parts(source))
    return source


def has_drawings(workbook: Content) -> bool:
    return any(map(_DRAWN_IN_WORKBOOK.match, sizes_in(workbook)))


def has_unprinted_parts(format_: str, content: Content) -> bool:
    """Returns whether the file has notes, comments or hidden slides, which its pages lack."""
    reader = reader_of(format_)
    try:
        found = reader.unseen(in_memory(reader, content)) if reader.unseen else ()
        return any(each in {Unseen.NOTES, Unseen.COMMENTS, Unseen.SLIDES} for each in found)
    except Exception:  # LibreOffice reads more files than our readers, such as a renamed .doc
        return False
