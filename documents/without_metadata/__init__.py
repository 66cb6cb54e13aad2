"""Files without metadata, such as an author, a device or a location. Call these in a worker."""

import re
import struct
from contextlib import suppress
from functools import partial

from documents.archives import Archive, ArchiveError
from documents.large_files import Content, Output
from documents.photo_pages import UNREADABLE, whole
from documents.text_files import decode
from documents.without_metadata.drawings import bare_drawing
from documents.without_metadata.notebooks import bare_notebook
from documents.without_metadata.office import bare_office_file
from documents.without_metadata.opendocument import bare_opendocument, is_opendocument
from documents.without_metadata.pictures import bare_embedded, encoded_again
from documents.without_metadata.recordings import bare_recording
lazy from documents.without_metadata.pdf import bare_pdf

_UNPACKED_BYTES_MAX = 100 * 1024 * 1024
_ZIP_START = b"PK\3\4"
_FAILURES = *UNREADABLE, ArchiveError, LookupError, struct.error
_OF_EDITORS = re.compile(
    r"""name=["']?author|urn:schemas-microsoft|schemas\.openxml|urn:oasis|<rdf:|<metadata|sodipodi|data:image/""",
    re.IGNORECASE,
)
"""Other HTML and XML is code, which its author has read."""
_PDF_START = re.compile(rb"(?:\xef\xbb\xbf)?\s*(?=%PDF-)|[^\0]{1,1024}?(?=%PDF-(?s:.*)%%EOF\s*\Z)")
"""Readers skip what a program has written before a PDF."""
_OF_NOTEBOOKS = re.compile(r'"nbformat"\s*:\s*\d'), re.compile(r'"(?:cells|worksheets)"\s*:\s*\[')
_NO_TEXT = re.compile(
    rb"(?s)PK\x03\x04|\xd0\xcf\x11\xe0|\xff\xd8\xff|\x89PNG|GIF8[79]a|II\*\0|MM\0\*|\0...ftyp|OggS\0"
    rb"|ID3[\2-\4]|RIFF....(?:WAVE|WEBP|AVI )|\s*(?:%!PS|\{\\rtf)"
)
"""How the formats with properties begin, whatever the name of the file is."""


def write_without_metadata(content: Content, output: Output, *, for_review: bool = False) -> str:
    """Writes the content, which can be too large for a worker's result, and returns a picture's type."""
    picture_type, bare = without_metadata(content, for_review=for_review)
    output.write(bare)
    return picture_type


def write_text_for_review(content: Content, output: Output) -> None:
    """For a file that has the name of plain text. That can have any bytes, as a program's output does, so it
    stays as it is unless it is of another format."""
    data = whole(content)
    _type, bare = without_metadata(data, for_review=True)
    output.write(bare if bare or has_properties(data) else data)


def has_properties(data: bytes) -> bool:
    """Whether the content is of a format that can name its author."""
    return bool(_PDF_START.match(data) or _NO_TEXT.match(data) or _is_notebook(_text_of(data) or ""))


def without_metadata(content: Content, *, for_review: bool = False) -> tuple[str, bytes]:
    """Returns the new media type of a picture, and the new content. That is empty if the metadata cannot be
    removed. The result is deterministic, so that a retry is the same request.

    The author of a post can send another file, but that of reviewed work cannot. So `for_review`, an office
    file loses the parts that cannot be cleaned, and any markup counts as text."""
    data = whole(content)
    with suppress(*_FAILURES):
        if before := _PDF_START.match(data):
            return "", bare_pdf(data[before.end() :])
        if data.startswith(_ZIP_START):
            return "", _bare_document(data, for_review=for_review)
        if (text := _text_of(data)) is None:
            return encoded_again(data) or ("", bare_recording(data))
        if _is_notebook(text):
            return "", bare_notebook(text)
        is_of_editor = not for_review and text.startswith("<") and _OF_EDITORS.search(text)
        if not (is_of_editor or text.startswith(("%!PS", "{\\rtf"))):
            return "", data
    return "", b""


def _bare_document(data: bytes, *, for_review: bool, is_embedded: bool = False) -> bytes:
    archive = Archive(data, _UNPACKED_BYTES_MAX)
    bare_part = partial(_part_for_review, is_embedded=is_embedded) if for_review else bare_embedded
    return (bare_opendocument if is_opendocument(archive) else bare_office_file)(archive, bare_part)


def _part_for_review(part: bytes, *, is_embedded: bool) -> bytes:
    """Macros, videos and the objects of other programs become empty. A document has a picture of each such
    object."""
    with suppress(*_FAILURES):
        return bare_embedded(part)
    with suppress(*_FAILURES):
        if part.startswith(_ZIP_START) and not is_embedded:  # such as the workbook of a chart
            return _bare_document(part, for_review=True, is_embedded=True)
        return picture[1] if (picture := encoded_again(part)) else bare_drawing(part)
    return b""


def _is_notebook(text: str) -> bool:
    return text.startswith("{") and all(each.search(text) for each in _OF_NOTEBOOKS)


def _text_of(data: bytes) -> str | None:
    try:
        text = decode(data).text
    except UnicodeDecodeError:
        text = data.decode("latin-1")  # a text has no metadata in any code page
    return None if "\0" in text else text.lstrip()
