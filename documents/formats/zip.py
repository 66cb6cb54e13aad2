"""ZIP archives of course files."""

from collections.abc import Callable
from functools import partial
from pathlib import PurePosixPath

from documents.archives import Archive, emptied
from documents.errors import ExtractionError
from documents.extraction import read_for_students
from documents.formats import ZIP_SIGNATURE, Format, Reader, format_of, reader_of
from documents.large_files import MB, LargeFile
from documents.model import Block, Section, element, numbered_sections
from documents.office import open_archive
from documents.passages import sections_of
from documents.student_copy import UNPACKED_BYTES_MAX
from documents.text import clean

NAME_CHARACTERS_MAX = 100
READ_BYTES_MAX = 64 * MB
"""Of a large archive, the smallest documents are read, up to this size together."""


def read_zip(content: bytes) -> list[Block]:
    """The course files in the order of their names, and the names of all others. Raises ExtractionError, also
    if no file can be read."""
    found, unread, hidden = [], [], set()
    archive = open_archive(content)
    named = zip(archive.readable_paths()[0], archive.members, strict=True)
    members = [(PurePosixPath(path), member) for path, member in named if not path.endswith("/")]
    for path, member in sorted(members, key=lambda each: str(each[0])):
        if "__MACOSX" in path.parts:  # attributes of the other files, which macOS never shows
            continue
        if start := _hidden_start(path):
            hidden.add(start)
        elif sections := _member_sections(path, partial(archive.read, member)):
            found += [(f"{path.name}: {each.heading}".removesuffix(": "), each.text) for each in sections]
        else:
            unread.append(str(path))
    skipped = [_shortened(name) for name in (*unread, *sorted(hidden))]
    if skipped and not found:
        raise ExtractionError("BROKEN_MEMBER", member=skipped[0])
    return [*numbered_sections(found), *(element("skipped", name) for name in skipped)]


def _read_large(content: LargeFile) -> list[Block]:
    room = READ_BYTES_MAX

    def is_read(path: str, size: int) -> bool:
        nonlocal room
        format_ = format_of(path)
        if format_ in {None, Format.ZIP} or (format_ is Format.CSV and size > MB):  # a set of data
            return False
        room -= size
        return room >= 0

    return read_zip(emptied(content, READ_BYTES_MAX, is_read))


def _hidden_start(path: PurePosixPath) -> str:
    """The path up to its first hidden name, so that a folder such as .git is named once."""
    for at, part in enumerate(path.parts, 1):
        if part.startswith((".", "~$")):
            return "/".join(path.parts[:at])
    return ""


def _member_sections(path: PurePosixPath, content: Callable[[], bytes]) -> list[Section]:
    """The sections of one file of an archive, or none if it has no readable text."""
    format_ = format_of(path.name)
    if format_ is None or format_ is Format.ZIP:
        return []
    try:
        blocks = read_for_students(format_, content())
    except ExtractionError:
        return []
    found = sections_of(blocks, infer_headings=not reader_of(format_).has_typed_headings)
    return [each for each in found if each.heading or each.text.strip()]


def _shortened(name: str) -> str:
    shown = " ".join(clean(name).split())
    return shown if len(shown) <= NAME_CHARACTERS_MAX else f"…{shown[1 - NAME_CHARACTERS_MAX :]}"


def _paths(content: bytes, _pages: int) -> list[str]:
    return [f"{member.path}\n" for member in Archive(content, UNPACKED_BYTES_MAX).members]


ZIP = Reader(Format.ZIP, (".zip",), read_zip, signature=ZIP_SIGNATURE, skim=_paths, read_large=_read_large)
