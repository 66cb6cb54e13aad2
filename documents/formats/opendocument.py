"""ODT (a section for each heading) and ODP (a section for each slide, with its notes)."""

from __future__ import annotations

from collections.abc import Sequence
from html import escape

from lxml import etree

from documents.archives import Archive
from documents.formats.html.reader import sections_of
from documents.formulas.markup import formula_text
from documents.model import SLIDES_MAX, ExtractionError, Section
from documents.office import open_archive

_OFFICE = "{urn:oasis:names:tc:opendocument:xmlns:office:1.0}"
_TEXT = "{urn:oasis:names:tc:opendocument:xmlns:text:1.0}"
_DRAW = "{urn:oasis:names:tc:opendocument:xmlns:drawing:1.0}"
_TABLE = "{urn:oasis:names:tc:opendocument:xmlns:table:1.0}"
_PRESENTATION = "{urn:oasis:names:tc:opendocument:xmlns:presentation:1.0}"
_STYLE = "{urn:oasis:names:tc:opendocument:xmlns:style:1.0}"
_FORMAT = "{urn:oasis:names:tc:opendocument:xmlns:xsl-fo-compatible:1.0}"
_HREF = "{http://www.w3.org/1999/xlink}href"

_HTML = {
    f"{_TEXT}p": "p",
    f"{_TEXT}list": "ul",
    f"{_TEXT}list-item": "li",
    f"{_TABLE}table": "table",
    f"{_TABLE}table-row": "tr",
    f"{_TABLE}table-cell": "td",
    "ol": "ol",
    "b": "b",
    "sup": "sup",
    "sub": "sub",
}
BLANKS_MAX = 200
"""The most blanks in a row. A document states their number, which can be huge."""
_CHARACTERS = {f"{_TEXT}s": " ", f"{_TEXT}tab": "\t", f"{_TEXT}line-break": "<br>"}
_UNSEEN = frozenset(
    {
        f"{_TEXT}tracked-changes",
        f"{_TEXT}table-of-content",
        f"{_TEXT}note-citation",
        f"{_TEXT}hidden-text",
        f"{_OFFICE}annotation",
        f"{_OFFICE}forms",
        f"{_TABLE}covered-table-cell",
    }
)


def read_document(content: bytes) -> list[Section]:
    """Raises ExtractionError."""
    archive = open_archive(content)
    return _sections(_body(archive), archive)


def _xml(archive: Archive, name: str) -> etree._Element:
    parser = etree.XMLParser(resolve_entities=False, no_network=True, huge_tree=True)
    return etree.fromstring(archive.read_part(name), parser)


def _body(archive: Archive) -> etree._Element:
    root = _xml(archive, "content.xml")
    _mark_styles(root, [root, _xml(archive, "styles.xml")] if "styles.xml" in archive else [root])
    return root.find(f"{_OFFICE}body")


def _mark_styles(root: etree._Element, styles: Sequence[etree._Element]) -> None:
    """Gives raised, lowered and bold texts and numbered lists the names of HTML."""
    names = {}
    for style in (style for part in styles for style in part.iter(f"{_STYLE}style")):
        for properties in style.iterfind(f"{_STYLE}text-properties"):
            position = properties.get(f"{_STYLE}text-position", "0%").split()[0]
            if properties.get(f"{_FORMAT}font-weight") == "bold":
                names[style.get(f"{_STYLE}name")] = "b"
            if position.strip("0%"):
                names[style.get(f"{_STYLE}name")] = "sub" if position.startswith(("sub", "-")) else "sup"
    for span in root.iter(f"{_TEXT}span"):
        span.tag = names.get(span.get(f"{_TEXT}style-name"), span.tag)
    numbered = {
        style.get(f"{_STYLE}name")
        for part in styles
        for style in part.iter(f"{_TEXT}list-style")
        if len(style) and style[0].tag == f"{_TEXT}list-level-style-number"
    }
    for items in list(root.iter(f"{_TEXT}list")):
        if items.get(f"{_TEXT}style-name") in numbered:
            items.tag = "ol"
    for paragraph in list(root.iter(f"{_TEXT}p")):
        if names.get(paragraph.get(f"{_TEXT}style-name")) == "b" and not len(paragraph):
            etree.SubElement(paragraph, "b").text, paragraph.text = paragraph.text, None


def read_slides(content: bytes) -> list[Section]:
    """Raises ExtractionError."""
    archive = open_archive(content)
    pages = list(_body(archive).iter(f"{_DRAW}page"))
    if len(pages) > SLIDES_MAX:
        raise ExtractionError("TOO_MANY_SLIDES", max=SLIDES_MAX)
    found = []
    for number, page in enumerate(pages, 1):
        heading = ""
        for frame in page.iter(f"{_DRAW}frame"):
            if frame.get(f"{_PRESENTATION}class") == "title" and not heading:
                heading = " ".join("".join(frame.itertext()).split())
                frame.getparent().remove(frame)
        parts = _sections(page, archive)
        texts = [part.text if part.heading in part.text else f"{part.heading}\n{part.text}" for part in parts]
        found.append(Section(f"slide {number}", heading, "\n".join(texts)))
    return found


def _sections(body: etree._Element, archive: Archive) -> list[Section]:
    return sections_of(f"<html><body>{_as_html(body, archive)}</body></html>")


def _as_html(element: etree._Element, archive: Archive) -> str:
    if not isinstance(element.tag, str) or element.tag in _UNSEEN:
        return ""
    if element.tag in _CHARACTERS:
        return _CHARACTERS[element.tag] * min(int(element.get(f"{_TEXT}c", "1")), BLANKS_MAX)
    if element.tag == f"{_DRAW}object":
        return escape(_formula(element, archive))
    parts = [escape(element.text or "")]
    for child in element:
        parts += [_as_html(child, archive), escape(child.tail or "")]
    inner = "".join(parts)
    if element.tag == f"{_TEXT}note":
        return f" ({inner})"
    name = _HTML.get(element.tag, "")
    if element.tag == f"{_TEXT}h":
        name = f"h{min(6, int(element.get(f'{_TEXT}outline-level', '1')))}"
    elif name == "p" and element.getparent().tag == f"{_TEXT}note-body":
        name = "span"
    elif name == "p" and element.get(f"{_TEXT}style-name") == "Title":
        name = "h1"
    elif name == "td":
        rows = escape(element.get(f"{_TABLE}number-rows-spanned", "1"))
        is_header = element.getparent().getparent().tag == f"{_TABLE}table-header-rows"
        return f"<th>{inner}</th>" if is_header else f'<td rowspan="{rows}">{inner}</td>'
    return f"<{name}>{inner}</{name}>" if name else inner


def _formula(element: etree._Element, archive: Archive) -> str:
    """The text of an embedded formula; empty for other objects."""
    try:
        root = _xml(archive, f"{element.get(_HREF, '').removeprefix('./')}/content.xml")
    except KeyError:
        return ""
    return formula_text(root) if etree.QName(root).localname == "math" else ""
