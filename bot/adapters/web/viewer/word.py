"""Word files of which the nodes have no text, such as handed-in work.

A grader must not take a missing part for a missing answer. So unknown markup keeps its text, and a note
stands in the place of each drawing.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

from lxml import etree

from bot.adapters.web.viewer.elements import Element, Node, element, note
from bot.core.i18n import _
from bot.core.richtext import without_control_characters
from documents.archives import Archive
from documents.formulas.markup import formula_text
from documents.tables.workbook import UNPACKED_BYTES_MAX

COLUMNS_MAX = 63
"""Word's own limit."""

_WITH_TEXT = re.compile(r"word/(document\d*|endnotes|footnotes)\.xml")
_CHARACTERS = {"tab": "\t", "ptab": "\t", "br": "\n", "cr": "\n", "noBreakHyphen": "-"}
_NO_TEXT = frozenset({"drawing", "pict", "object", "contentPart", "altChunk", "sym"})
_UNSEEN = frozenset({"del", "moveFrom", "Fallback", "pPr"})
_POSITIONS = {"superscript": "above", "subscript": "below"}


def word_element(content: bytes) -> Element:
    """Raises ArchiveError, and what lxml raises."""
    archive, root = Archive(content, UNPACKED_BYTES_MAX), element("prose")
    parser = etree.XMLParser(resolve_entities=False)
    for path in sorted({each.path for each in archive.members if _WITH_TEXT.fullmatch(each.path)}):
        root.children += _content(etree.fromstring(archive.read_part(path), parser))
    return root


def _content(parent: etree._Element) -> list[Node]:
    return [node for child in parent.iterchildren("{*}*") for node in _nodes(child)]


def _nodes(markup: etree._Element) -> Iterator[Node]:
    name = etree.QName(markup).localname
    if name in {"t", "oMath"}:
        yield without_control_characters(formula_text(markup) if name == "oMath" else markup.text or "")
    elif name in _CHARACTERS:
        yield _CHARACTERS[name]
    elif name in _NO_TEXT:
        yield note(_("[Only in the original file: a picture, a drawing or a symbol]"))
        yield from _content(markup)
    elif name == "r":
        yield from _run(markup)
    elif name == "p":
        yield from [element("typed", *content)] if (content := _content(markup)) else []
    elif name in {"tbl", "tr"}:
        yield element("table" if name == "tbl" else "row", *_content(markup))
    elif name == "tc":
        yield element("cell", *_content(markup))
        columns = min(int(_setting(markup, "gridSpan") or 1), COLUMNS_MAX)
        yield from (element("cell") for _column in range(1, columns))
    elif name not in _UNSEEN:
        yield from _content(markup)


def _run(run: etree._Element) -> list[Node]:
    """The text with those styles that change its meaning."""
    nodes = [] if _setting(run, "vanish") else _content(run)
    if position := _POSITIONS.get(_setting(run, "vertAlign")):
        nodes = [element(position, *nodes)]
    for kind, names in (("struck", ("strike", "dstrike")), ("bold", ("b", "u", "highlight"))):
        if any(_setting(run, name) for name in names):
            nodes = [element(kind, *nodes)]
    return nodes


def _setting(markup: etree._Element, name: str) -> str:
    """The value of a property of a run or a cell. Empty if it is missing or turned off."""
    found = markup.find(f"{markup.tag}Pr/{{*}}{name}")
    value = "" if found is None else str(found.get(f"{{{etree.QName(found).namespace}}}val", "1"))
    return "" if value in {"0", "false", "off", "none"} else value
