"""Files that contain other files: EPUB books, and ZIP archives of course files."""

from __future__ import annotations

import posixpath
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import PurePosixPath
from urllib.parse import unquote

from lxml import etree

from documents.archives import Archive
from documents.formats.html.reader import read_html
from documents.model import ExtractionError, Section, numbered_sections
from documents.office import open_archive
from documents.text import clean
from protos.material_formats import Format, format_of

NAME_CHARACTERS_MAX = 100

_CONTAINER = "META-INF/container.xml"
_CHAPTERS = frozenset({"application/xhtml+xml", "text/html"})


def read_epub(content: bytes) -> list[Section]:
    """The chapters in reading order. Raises ExtractionError."""
    archive = open_archive(content)
    found = [section for chapter in _chapters(archive) for section in _chapter(archive.read_part(chapter))]
    return numbered_sections((each.heading, each.text) for each in found)


def _chapters(archive: Archive) -> Iterator[str]:
    parser = etree.XMLParser(resolve_entities=False, no_network=True)
    container = etree.fromstring(archive.read_part(_CONTAINER), parser)
    package_name = container.find(".//{*}rootfile").get("full-path")
    package = etree.fromstring(archive.read_part(package_name), parser)
    files = {item.get("id"): item for item in package.iterfind("{*}manifest/{*}item")}
    for reference in package.iterfind("{*}spine/{*}itemref"):
        item = files[reference.get("idref")]
        if item.get("media-type") in _CHAPTERS and "nav" not in item.get("properties", "").split():
            yield posixpath.normpath(PurePosixPath(package_name).parent / unquote(item.get("href")))


def _chapter(page: bytes) -> list[Section]:
    try:
        return read_html(page)
    except (ExtractionError, etree.LxmlError):
        return []  # a cover without text


def read_zip(
    content: bytes, read: Callable[[Format, bytes], list[Section]], skip: Callable[[str], None]
) -> list[Section]:
    """The course files in an archive, in the order of their names. `read` reads a single file, and `skip`
    gets the name of each other file. Raises ExtractionError, also if no file can be read."""
    found, unread, hidden = [], [], set()
    archive = open_archive(content)
    members = [(PurePosixPath(member.path), member) for member in archive.members if not member.is_folder]
    for path, member in sorted(members, key=lambda each: str(each[0])):
        if "__MACOSX" in path.parts:  # attributes of the other files, which macOS never shows
            continue
        if start := _hidden_start(path):
            hidden.add(start)
        elif sections := _member_sections(path, partial(archive.read, member), read):
            found += [(f"{path.name}: {each.heading}".removesuffix(": "), each.text) for each in sections]
        else:
            unread.append(str(path))
    skipped = [_shortened(name) for name in (*unread, *sorted(hidden))]
    if skipped and not found:
        raise ExtractionError("BROKEN_MEMBER", member=skipped[0])
    for name in skipped:
        skip(name)
    return numbered_sections(found)


def _hidden_start(path: PurePosixPath) -> str:
    """The path up to its first hidden name, so that a folder such as .git is named once."""
    for at, part in enumerate(path.parts, 1):
        if part.startswith((".", "~$")):
            return "/".join(path.parts[:at])
    return ""


def _member_sections(
    path: PurePosixPath, content: Callable[[], bytes], read: Callable[[Format, bytes], list[Section]]
) -> list[Section]:
    """The sections of one file of an archive, or none if it has no readable text."""
    format_ = format_of(path.name)
    if format_ is None or format_ is Format.ZIP:
        return []
    try:
        return [each for each in read(format_, content()) if each.heading or each.text.strip()]
    except ExtractionError:
        return []


def _shortened(name: str) -> str:
    shown = " ".join(clean(name).split())
    return shown if len(shown) <= NAME_CHARACTERS_MAX else f"…{shown[1 - NAME_CHARACTERS_MAX :]}"
