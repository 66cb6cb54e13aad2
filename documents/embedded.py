"""Finds data that a zipped office file carries without showing it, such as the grades behind a chart."""

import re
from collections.abc import Iterator

from documents.hidden.findings import Unseen
from documents.office import parsed_xml, parts_named, signs_in

UNSHOWN_VALUES_MIN = 10
"""Fewer are labels, or the rest of the sample data of a new chart."""

_WORKBOOKS = r".*/embeddings/.*\.xls[xm]"
_OTHER_FILES = r".*/embeddings/.*\.(?:xlsb?|doc[xm]?|ppt[xm]?)|xl/model/item\.data"
_WITH_OBJECTS = r"(?:word|ppt/slides|xl/worksheets|xl/drawings|META-INF)/[^/]*\.xml|content\.xml"
_OBJECT = (
    rb'[Pp]rogI[Dd]="(?:Excel|Word\.Doc|PowerPoint|Acro|Package)|<w:altChunk\b'
    rb'|<manifest:file-entry(?![^<>]*full-path="/")[^<>]*(?:opendocument\.(?:spreadsheet|text)|oleobject)"'
)
"""An embedded document, of which only a picture is shown. Formulas and drawings are objects too."""


def embedded_data(content: bytes) -> set[Unseen]:
    """Raises ArchiveError."""
    found = signs_in(parts_named(content, _WITH_OBJECTS), {Unseen.EMBEDDED: _OBJECT})
    if any(parts_named(content, _OTHER_FILES)):
        found.add(Unseen.EMBEDDED)
    if len(_behind_charts(content) | _only_in_caches(content)) >= UNSHOWN_VALUES_MIN:
        found.add(Unseen.DATA)
    return found


def _behind_charts(content: bytes) -> set[str]:
    """A chart that was pasted from a workbook can bring all of it along."""
    drawn = set(_values(content, r".*/charts/[^/]*\.xml", ".//{*}pt"))
    books = parts_named(content, _WORKBOOKS) if drawn else ()
    return {value for book in books for value in _cells(book)} - drawn


def _only_in_caches(content: bytes) -> set[str]:
    """Pivot tables and links to other workbooks keep a copy of their source, even if that is deleted."""
    parts = r"xl/(?:pivotCache|externalLinks)/[^/]*\.xml"
    items = (f".//{{*}}{parent}/{{*}}{kind}" for parent in ("sharedItems", "r") for kind in "sn")
    cached = set(_values(content, parts, ".//{*}cell", *items)) - {""}
    return cached and cached - set(_cells(content))


def _cells(workbook: bytes) -> Iterator[str]:
    """Yields the values as they are stored, because their copies have no formats either."""
    texts = list(_values(workbook, r"xl/sharedStrings\.xml", "{*}si"))
    for sheet in parts_named(workbook, r"xl/worksheets/[^/]*\.xml"):
        for cell in parsed_xml(sheet).iter("{*}c"):
            stored = cell.findtext("{*}v") or "".join(each.text or "" for each in cell.iter("{*}t"))
            value = texts[int(stored)] if stored and cell.get("t") == "s" else _comparable(stored)
            if value:
                yield value


def _values(content: bytes, parts: str, *paths: str) -> Iterator[str]:
    for root in map(parsed_xml, parts_named(content, parts)):
        for each in (each for path in paths for each in root.iterfind(path)):
            yield _comparable(each.get("v") or "".join(each.itertext()))


def _comparable(value: str) -> str:
    value = value.strip().lower()
    return f"{float(value):.10g}" if re.fullmatch(r"-?\d+(?:\.\d*)?(?:e[-+]?\d+)?", value) else value
