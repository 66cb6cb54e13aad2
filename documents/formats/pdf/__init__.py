"""PDF. `reader` has the text, and `page_picture` the pages as they look."""

import re
import zlib
from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import islice

from documents.errors import ExtractionError
from documents.formats import PDF_SIGNATURE, Format, Reader
from documents.hidden.findings import Unseen
from documents.large_files import PDF_BYTES_MAX, Content, require_at_most
from documents.model import Section, Styled
from documents.office import signs_in
lazy import documents.formats.pdf.page_picture as pictures
lazy from documents.formats.pdf.emphasis import styled_lines
lazy from documents.formats.pdf.invisible import invisible_parts
lazy from documents.formats.pdf.reader import opened_pdf, read_pdf
lazy from documents.formats.pdf.revisions import deleted_lines

_PDF_OBJECTS = re.compile(rb"/ObjStm\b[^>]{0,300}+>>\s*+stream\r?\n")
_SIGNS = {
    Unseen.TEXT: rb"/OFF\s*+\[\s*+\d|/BaseState\s*+/OFF",  # layers that are switched off
    Unseen.EMBEDDED: rb"/Subtype\s*+/FileAttachment\b",
}
_SETTINGS = (".joboptions", ".xmp", ".icc")
"""The programs that make PDFs attach such files by themselves."""
OBJECT_BYTES_MAX = 50 * 1024 * 1024


def _read(content: Content) -> list[Section]:
    require_at_most(content, PDF_BYTES_MAX)
    return read_pdf(content)


def draw_page(content: Content, number: int, quotes: Sequence[str]) -> bytes:
    """A JPEG. A job for a worker, which a node can name without loading the libraries."""
    return pictures.page_picture(content, number, quotes)


def draw_excerpt(content: Content, number: int, excerpt: str, quotes: Sequence[str]) -> bytes:
    """As `draw_page`. Empty if the excerpt needs no picture."""
    picture = pictures.drawn_excerpt(content, number, excerpt, quotes)
    return pictures.as_jpeg(picture) if picture else b""


def _first_pages(content: bytes, pages: int) -> list[Section]:
    """Keeps the running headers, which can call the file a solution. Raises ExtractionError."""
    found = []
    for number, page in enumerate(islice(opened_pdf(content), pages), 1):
        found.append(Section(f"page {number}", "", page.get_textpage().get_text_bounded()))
        page.close()
    return found


def _object_streams(content: bytes) -> Iterator[bytes]:
    """A PDF may compress the descriptions of its layers and attachments."""
    bytes_left = OBJECT_BYTES_MAX
    for stream in _PDF_OBJECTS.finditer(content):
        end = content.find(b"endstream", stream.end())
        bytes_left -= end - stream.end()
        if end < 0 or bytes_left <= 0:
            return
        with suppress(zlib.error):
            objects = zlib.decompressobj().decompress(content[stream.end() : end], bytes_left)
            bytes_left -= len(objects)
            yield objects


def unseen_parts(content: bytes) -> Iterator[Unseen | str]:
    yield from signs_in([content, *_object_streams(content)], _SIGNS)
    if not all(name.lower().endswith(_SETTINGS) for name in _attachments(content)):
        yield Unseen.EMBEDDED
    yield from invisible_parts(content)
    if deleted := next(deleted_lines(content), ""):
        yield from (Unseen.REVISIONS, deleted)


def _attachments(content: bytes) -> list[str]:
    try:
        document = opened_pdf(content)
    except ExtractionError:
        return []
    return [document.get_attachment(at).get_name() for at in range(document.count_attachments())]


def _styled(content: bytes) -> Iterator[Styled]:
    return styled_lines(content)


PDF = Reader(
    Format.PDF,
    (".pdf",),
    _read,
    signature=PDF_SIGNATURE,
    unseen=unseen_parts,
    styled=_styled,
    read_large=_read,
    skim=_first_pages,
    imports=(f"{__name__}.reader", f"{__name__}.emphasis"),
)
