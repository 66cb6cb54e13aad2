"""Extracts text from course files.

Files are untrusted: parsers run only in a separate process (`python -m documents.extraction`) with
limited memory and time.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import PurePath

from protos.errors import FIELD_ERRORS
from protos.material_formats import Format, format_of

EXTRACTION_VERSION = 4
"""Increase it when files give a better text than before: nodes then extract stored materials again."""

TEXT_BYTES_MAX = 2 * 1024 * 1024
"""The limit for all headings and texts of a file together, in UTF-8."""

SKIPPED_FILES_MAX = 50
SLIDES_MAX = 1000

PDF_SIGNATURE = b"%PDF-"
PDF_SIGNATURE_WITHIN = 1024
"""PDF readers accept this much before the signature."""
RTF_SIGNATURE = b"{\\rtf"
RTF_SIGNATURE_WITHIN = 16
ZIP_SIGNATURE = b"PK\x03\x04"
OLE_SIGNATURE = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"
"""Word and PowerPoint files before 2007, and encrypted ones of today."""


class ExtractionError(Exception):
    """The file has no usable text. `reason` is a key of FIELD_ERRORS, whose message has the `values` and the
    file name."""

    def __init__(self, reason: str, **values: str | int) -> None:
        super().__init__(FIELD_ERRORS[reason].format(file="", **values).strip())
        self.reason = reason
        self.values = values


@dataclass(frozen=True, slots=True)
class Section:
    place: str
    """As in "page 2", "slide 4", "section 3", "lines 1-38"."""
    heading: str
    text: str


@dataclass(frozen=True, slots=True)
class Extracted:
    sections: list[Section]
    skipped_files: list[str]
    """The first SKIPPED_FILES_MAX files of a zip archive that were not read."""
    skipped_count: int


PICTURES = frozenset(
    {".png", ".jpg", ".jpeg", ".gif", ".webp", ".heic", ".heif", ".tif", ".tiff", ".bmp", ".svg"}
)
ZIPPED = frozenset(
    {Format.WORD, Format.SLIDES, Format.WORKBOOK, Format.DOCUMENT, Format.PRESENTATION}
    | {Format.EPUB, Format.ZIP}
)


def numbered_sections(parts: Iterable[tuple[str, str]]) -> list[Section]:
    """Makes a section of each heading and text."""
    return [Section(f"section {number}", heading, text) for number, (heading, text) in enumerate(parts, 1)]


def format_named(name: str) -> Format:
    """The format for a file name. Raises ExtractionError."""
    if PurePath(name).suffix.lower() in PICTURES:
        raise ExtractionError("PICTURE")
    format_ = format_of(name)
    if format_ is None:
        raise ExtractionError("UNKNOWN_FORMAT", formats=", ".join(Format))
    return format_


def check_content(format_: Format, content: bytes) -> None:
    """Raises ExtractionError if the content does not match the file name."""
    if format_ is Format.PDF:
        if PDF_SIGNATURE not in content[:PDF_SIGNATURE_WITHIN]:
            raise ExtractionError("NOT_IN_FORMAT", format="PDF")
    elif format_ in ZIPPED:
        if content.startswith(OLE_SIGNATURE):
            raise ExtractionError("ENCRYPTED_OR_OLD", format=format_.upper())
        if not content.startswith(ZIP_SIGNATURE):
            raise ExtractionError("NOT_IN_FORMAT", format=format_.upper())
    elif format_ is Format.RTF:
        if RTF_SIGNATURE not in content[:RTF_SIGNATURE_WITHIN]:
            raise ExtractionError("NOT_IN_FORMAT", format="RTF")
    elif content.startswith((PDF_SIGNATURE, ZIP_SIGNATURE, OLE_SIGNATURE)):
        raise ExtractionError("NOT_TEXT")
