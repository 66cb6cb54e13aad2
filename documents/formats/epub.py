"""EPUB: the chapters of a book in reading order."""

import posixpath
import re
from collections.abc import Iterator
from contextlib import suppress
from pathlib import PurePosixPath
from urllib.parse import unquote

from documents.archives import Archive
from documents.errors import ExtractionError
from documents.formats import ZIP_SIGNATURE, Format, Reader
from documents.formats.html import html_blocks
from documents.hidden.findings import Findings, RemovedPart, Unseen
from documents.hidden.markup import filter_html
from documents.model import Section, numbered_sections
from documents.office import open_archive, parsed_xml
from documents.passages import sections_of
from documents.text import decode
from documents.text_files import readable

_CONTAINER = "META-INF/container.xml"
_CHAPTERS = frozenset({"application/xhtml+xml", "text/html"})
_SHORT_COMMENT = re.compile(r"<!--(.{0,300}?)-->")
_WITHOUT_TEXT = re.compile(r"\s*+(?:[^\w\s*+✓✔✅☑←]|<(?:link|meta)\b[^<>]*+>|(?:INVISIBLE [A-Z]++))?\s*+")
"""A tag that is switched off, or what tools for formulas note about a sign. A tick may mark an answer."""


def read_epub(content: bytes) -> list[Section]:
    found = [each for page in _pages(content, Findings()) for each in sections_of(html_blocks(page))]
    return numbered_sections((each.heading, each.text) for each in found)


def unseen_parts(content: bytes) -> list[Unseen]:
    findings = Findings()
    list(_pages(content, findings))
    removed = [Unseen.COMMENTS if part is RemovedPart.COMMENT else Unseen.TEXT for part in findings.removed]
    return removed + [Unseen.TEXT] * bool(findings.marker)


def _pages(content: bytes, findings: Findings) -> Iterator[str]:
    """The chapters without their hidden parts."""
    archive = open_archive(content)
    sheets = {
        posixpath.basename(each.path): readable(archive.read(each))
        for each in archive.members
        if each.path.endswith(".css")
    }
    for chapter in _chapters(archive):
        with suppress(ExtractionError):  # a cover without text
            page = _SHORT_COMMENT.sub(_unless_empty, decode(archive.read_part(chapter)))
            yield filter_html(page, findings, [css for name, css in sheets.items() if name in page])


def _unless_empty(comment: re.Match[str]) -> str:
    return "" if _WITHOUT_TEXT.fullmatch(comment[1]) else comment[0]


def _chapters(archive: Archive) -> Iterator[str]:
    container = parsed_xml(archive.read_part(_CONTAINER))
    package_name = container.find(".//{*}rootfile").get("full-path")
    package = parsed_xml(archive.read_part(package_name))
    files = {item.get("id"): item for item in package.iterfind("{*}manifest/{*}item")}
    for reference in package.iterfind("{*}spine/{*}itemref"):
        item = files[reference.get("idref")]
        if item.get("media-type") in _CHAPTERS and "nav" not in item.get("properties", "").split():
            yield posixpath.normpath(PurePosixPath(package_name).parent / unquote(item.get("href")))


EPUB = Reader(Format.EPUB, (".epub",), read_epub, signature=ZIP_SIGNATURE, unseen=unseen_parts)
