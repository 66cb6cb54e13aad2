"""The text of a course file, as the nodes store it for the search, the tutor and the chat."""

import re
from collections.abc import Sequence
from dataclasses import dataclass

from documents.addresses import is_picture
from documents.archives import ArchiveError, emptied
from documents.errors import CRASHED, TOO_BIG, CannotCheck, ExtractionError
from documents.formats import ZIP_SIGNATURE, Format, Reader, format_of, reader_of, readers
from documents.large_files import PDF_BYTES_MAX, TEXT_FILE_BYTES_MAX, Content, LargeFile, whole
from documents.layout import arrange
from documents.model import Block, Element, Section, plain_text, text_of
from documents.office import UNPACKED_BYTES_MAX, extraction_error
from documents.passages import sections_of
from documents.student_copy import student_file
from documents.text import clean

EXTRACTION_VERSION = 9
"""Increase it when files give a better text than before: nodes then extract stored materials again."""

TEXT_BYTES_MAX = 2 * 1024 * 1024
"""The limit for all headings and texts of a file together, in UTF-8."""

SKIPPED_FILES_MAX = 50

_MEDIA = re.compile(
    r"(?i)(?:^|/)(?:media|pictures|images|audio|video|fonts)/(?!.*\.(?:xml|rels|x?html?|css)$)"
)


@dataclass(frozen=True, slots=True)
class Extracted:
    sections: list[Section]
    skipped_files: list[str]
    """The first SKIPPED_FILES_MAX files of a zip archive that were not read."""
    skipped_count: int
    damaged_line: int = 0


def format_named(name: str) -> str:
    """The format for a file name. Raises ExtractionError."""
    if is_picture(name):
        raise ExtractionError("PICTURE")
    format_ = format_of(name)
    if format_ is None:
        raise ExtractionError("UNKNOWN_FORMAT", formats=", ".join(readers()))
    return format_


def extracted(format_: str, content: Content) -> Extracted:
    """The sections that have text, without hidden parts. Run it in a worker. Raises ExtractionError."""
    reader = reader_of(format_)
    # The students' copy can have other line numbers.
    damaged_line = reader.damaged_line(in_memory(reader, content)) if reader.damaged_line else 0
    blocks = read_for_students(format_, content)
    found = sections_of(blocks, infer_headings=not reader.has_typed_headings)
    cleaned = (Section(s.place, clean(s.heading).replace("\n", " "), clean(arrange(s.text))) for s in found)
    sections = [section for section in cleaned if section.heading or section.text]
    if not sections:
        raise ExtractionError("NO_TEXT")
    if not reader.has_typed_headings or not any(section.text for section in sections):
        # Only text is searched and quoted.
        sections = [Section(each.place, each.heading, each.text or each.heading) for each in sections]
    if sum(len(s.heading.encode()) + len(s.text.encode()) for s in sections) > TEXT_BYTES_MAX:
        raise ExtractionError("TOO_MUCH_TEXT", max=TEXT_BYTES_MAX // 1024 // 1024)
    skipped = [text_of(each) for each in blocks if isinstance(each, Element) and each.kind == "skipped"]
    return Extracted(sections, skipped[:SKIPPED_FILES_MAX], len(skipped), damaged_line)


def in_memory(reader: Reader, content: Content) -> bytes:
    """What a reader needs of a document. A large office file loses its pictures and recordings, and a large
    archive all but its paths. Run it in a worker. Raises ExtractionError and ArchiveError."""
    if isinstance(content, LargeFile) and reader.signature and content.startswith(ZIP_SIGNATURE):
        is_archive = reader.format is Format.ZIP
        return emptied(content, UNPACKED_BYTES_MAX, lambda path, _: not (is_archive or _MEDIA.search(path)))
    return whole(content, PDF_BYTES_MAX if reader.format is Format.PDF else TEXT_FILE_BYTES_MAX)


def read_for_students(format_: str, content: Content) -> Sequence[Block]:
    """The blocks of the students' copy. Run it in a worker. Raises ExtractionError."""
    reader = reader_of(format_)
    try:
        if isinstance(content, LargeFile) and reader.read_large:
            return reader.read_large(content)
        content = in_memory(reader, content)
        reader.check(content)
        return reader.read(_without_hidden(format_, content) if reader.without_hidden else content)
    except MemoryError:
        raise ExtractionError(TOO_BIG) from None
    except RecursionError:
        raise ExtractionError("NESTED_TOO_DEEPLY") from None
    except ArchiveError as error:
        raise extraction_error(error) from error
    except ExtractionError:
        raise
    except Exception as error:  # parsers fail in many ways on a file that is not as they expect
        raise ExtractionError("BROKEN_FILE", format=format_.upper()) from error


def _without_hidden(format_: str, content: bytes) -> bytes:
    """Raises CannotCheck, or ExtractionError if saving the file as UTF-8 would help."""
    try:
        return student_file(format_, content).content
    except CannotCheck as error:
        if isinstance(cause := error.__cause__, ExtractionError) and cause.reason == "NOT_UTF8":
            raise cause from None
        raise


def beginning(format_: str, content: Content, pages: int, characters: int) -> str:
    """The first lines of what students would get, by which a folder is screened. Empty for a broken text
    or PDF. Run it in a worker. Raises ExtractionError."""
    reader = reader_of(format_)
    try:
        content = in_memory(reader, content)
        shown = student_file(format_, content).content if reader.without_hidden else content
        return plain_text(reader.skim(shown, pages) if reader.skim else reader.read(shown))[:characters]
    except MemoryError:
        raise
    except Exception as error:
        if reader.signature and not reader.skim:
            raise ExtractionError(CRASHED) from error  # an office program may still open it
        return ""
