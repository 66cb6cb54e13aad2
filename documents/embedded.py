"""Finds data that a zipped office file carries without showing it, such as the grades behind a chart."""

from __future__ import annotations

import re
from collections.abc import Iterator
from posixpath import basename
from urllib.parse import unquote

from documents.archives import Archive
from documents.hidden.findings import Unseen
from documents.office import UNPACKED_BYTES_MAX, parsed_xml, parts_named, signs_in

_WORKBOOKS = r".*/embeddings/.*\.xls[xm]"
_OTHER_FILES = r".*/embeddings/.*\.(?:xlsb?|doc[xm]?|ppt[xm]?)|xl/model/item\.data"
_WITH_OBJECTS = r"(?:word|ppt/slides|xl/worksheets|xl/drawings|META-INF)/[^/]*\.xml|content\.xml"
_OBJECT = (
    rb'[Pp]rogI[Dd]="(?:Excel|Word\.Doc|PowerPoint|Acro|Package)|<w:altChunk\b'
    rb'|<manifest:file-entry(?![^<>]*full-path="/")[^<>]*(?:opendocument\.(?:spreadsheet|text)|oleobject)"'
)
"""An embedded document, of which only a picture is shown. Formulas and drawings are objects too."""
_CROPPED = (
    rb'<a:srcRect\b[^<>]*="(?:\d{5}|[5-9]\d{3})"|fo:clip="rect\([^"]*(?<![-.\d])(?:[1-9]|0\.[2-9])'
    rb'|\bcrop(?:top|bottom|left|right)="(?:(?:[3-9]|\d\d)\d{3}f|0?\.(?:[1-9]|0[5-9])|(?:[5-9]|\d\d)[.\d]*%)'
)
"""A picture that has lost more than a thin border: 5% of a side, or 0.2 units in OpenDocument."""


def embedded_data(content: bytes) -> set[Unseen]:
    """Raises ArchiveError."""
    found = signs_in(
        parts_named(content, _WITH_OBJECTS), {Unseen.EMBEDDED: _OBJECT, Unseen.CROPPED: _CROPPED}
    )
    if any(parts_named(content, _OTHER_FILES)) or _charts_keep_more(content) or _caches_keep_more(content):
        found.add(Unseen.EMBEDDED)
    if _keeps_deleted_parts(content) or _keeps_deleted_pictures(content):
        found.add(Unseen.DELETED)
    return found


def _keeps_deleted_parts(content: bytes) -> bool:
    """Some programs delete only the reference to a slide, a sheet or a picture."""
    unused = set()

    def is_read(path: str) -> bool:
        if re.fullmatch(r"(?:ppt|word|xl)/(?:slides|worksheets|media)/[^/]+\.(?!bin)\w+", path):
            unused.add(basename(path).lower())
        return path.endswith((".xml", ".rels"))

    archive = Archive(content, UNPACKED_BYTES_MAX, only=is_read)
    lists = [each.path for each in archive.members if each.path.endswith(".rels")]
    for path in lists:
        owner = path.replace("_rels/", "").removesuffix(".rels")
        values = (
            set(re.findall(rb"""=["']([\w.-]+)""", archive.read_part(owner))) if owner in archive else None
        )
        for link in parsed_xml(archive.read_part(path)):
            is_among_slides = link.get("Type", "").endswith("/slide") and owner.startswith("ppt/slides/")
            if not is_among_slides and (values is None or link.get("Id", "").encode() in values):
                unused.discard(basename(unquote(link.get("Target", ""))).lower())
    return bool(lists and unused)


def _keeps_deleted_pictures(content: bytes) -> bool:
    """In OpenDocument, the text or a style names each picture that is used. The manifest lists them all."""
    unused = set()

    def is_read(path: str) -> bool:
        if re.fullmatch(r"(?:Pictures|media)/.*\.\w+", path):
            unused.add(basename(path))
        return basename(path) in {"content.xml", "styles.xml"}

    archive = Archive(content, UNPACKED_BYTES_MAX, only=is_read)
    for part in archive.members if unused else ():
        links = parsed_xml(archive.read_part(part.path)).xpath("//@*[local-name() = 'href']")
        unused -= {basename(name) for link in links for name in (link, unquote(link))}
    return "content.xml" in archive and bool(unused)


def _charts_keep_more(content: bytes) -> bool:
    """A chart that was pasted from a workbook can bring all of it along."""
    drawn = set(_values(content, r".*/charts/[^/]*\.xml", ".//{*}pt"))
    # The first cell of a chart's own table is a label that is not drawn.
    return any(set(_cells(book, without="A1")) - drawn for book in parts_named(content, _WORKBOOKS))


def _caches_keep_more(content: bytes) -> bool:
    """Pivot tables and links to other workbooks keep a copy of their source, even if that is deleted."""
    parts = r"xl/(?:pivotCache|externalLinks)/[^/]*\.xml"
    items = (f".//{{*}}{parent}/{{*}}{kind}" for parent in ("sharedItems", "r") for kind in "sn")
    cached = set(_values(content, parts, ".//{*}cell", *items)) - {""}
    return bool(cached and cached - set(_cells(content)))


def _cells(workbook: bytes, without: str = "") -> Iterator[str]:
    """Yields the values as they are stored, because their copies have no formats either."""
    texts = list(_values(workbook, r"xl/sharedStrings\.xml", "{*}si"))
    for sheet in parts_named(workbook, r"xl/worksheets/[^/]*\.xml"):
        for cell in parsed_xml(sheet).iter("{*}c"):
            stored = cell.findtext("{*}v") or "".join(each.text or "" for each in cell.iter("{*}t"))
            value = texts[int(stored)] if stored and cell.get("t") == "s" else _comparable(stored)
            if value and cell.get("r") != without:
                yield value


def _values(content: bytes, parts: str, *paths: str) -> Iterator[str]:
    for root in map(parsed_xml, parts_named(content, parts)):
        for each in (each for path in paths for each in root.iterfind(path)):
            yield _comparable(each.get("v") or "".join(each.itertext()))


def _comparable(value: str) -> str:
    value = value.strip().lower()
    return f"{float(value):.10g}" if re.fullmatch(r"-?\d+(?:\.\d*)?(?:e[-+]?\d+)?", value) else value
