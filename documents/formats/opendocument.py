"""ODT (a section for each heading) and ODP (a section for each slide, with its notes)."""

import re
from collections import ChainMap
from collections.abc import Iterator, Mapping, Sequence
from functools import cache, lru_cache
from html import escape

from lxml import etree

from documents.archives import Archive
from documents.errors import ExtractionError
from documents.formats import OLE_SIGNATURE, ZIP_SIGNATURE, Format, Reader
from documents.formats.html import html_blocks
from documents.formulas.markup import formula_text
from documents.hidden.colours import BLACK, POINTS_MIN, WHITE, colour_of, looks_alike
from documents.hidden.findings import Unseen
from documents.hidden.slides import Slide, unshown_parts
from documents.model import Element, Section, Styled
from documents.office import (
    SLIDES_MAX,
    STYLES_DEEP_MAX,
    Span,
    covers,
    name_of,
    open_archive,
    parsed_xml,
    parts_named,
    signs_in,
)
from documents.passages import sections_of

_OFFICE = "{urn:oasis:names:tc:opendocument:xmlns:office:1.0}"
_TEXT = "{urn:oasis:names:tc:opendocument:xmlns:text:1.0}"
_DRAW = "{urn:oasis:names:tc:opendocument:xmlns:drawing:1.0}"
_TABLE = "{urn:oasis:names:tc:opendocument:xmlns:table:1.0}"
_PRESENTATION = "{urn:oasis:names:tc:opendocument:xmlns:presentation:1.0}"
_STYLE = "{urn:oasis:names:tc:opendocument:xmlns:style:1.0}"
_FORMAT = "{urn:oasis:names:tc:opendocument:xmlns:xsl-fo-compatible:1.0}"
_FILL, _IS_UNSEEN = f"{_DRAW}fill", "is covered, or beside its slide"
_BOX = [
    f"{{urn:oasis:names:tc:opendocument:xmlns:svg-compatible:1.0}}{each}"
    for each in ("x", "y", "width", "height")
]
_PAGE = [f"{_FORMAT}page-width", f"{_FORMAT}page-height"]
_HREF = "{http://www.w3.org/1999/xlink}href"

_HTML = {
    f"{_TEXT}p": "p",
    f"{_TEXT}list": "ul",
    f"{_TEXT}list-item": "li",
    f"{_TABLE}table": "table",
    f"{_TABLE}table-row": "tr",
    f"{_TABLE}table-cell": "td",
    f"{_DRAW}image": "object",
    f"{_DRAW}control": "object",
    "{urn:openoffice:names:experimental:ooo-ms-interop:xmlns:field:1.0}fieldmark": "object",
    "s": "s",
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
        f"{_OFFICE}annotation",
        f"{_OFFICE}forms",
        f"{_TABLE}covered-table-cell",
    }
)
_SIGNS = {
    Unseen.COMMENTS: rb"<office(?:ooo)?:annotation\b",
    Unseen.CHANGES: rb"<(?:text:changed-region|table:(?:cell-content-change|deletion))\b",
    Unseen.SHEETS: rb'table:display="false"',
    Unseen.ROWS: rb'table:visibility="(?:collapse|filter)"'
    rb"|<table:covered-table-cell[^<>]{0,500}(?<!/)>(?:\s*<text:[^<>]*>){1,4}[^<\s]",
    Unseen.EMBEDDED: rb"<table:dde-link>",
    Unseen.OBJECTS: rb'draw(?:ooo)?:display="none"',
}
_FOOTERS = frozenset({"page-number", "date-time", "footer", "header"})
_EMPHASES = (
    *(_FORMAT + name for name in ("font-weight", "font-style", "color", "background-color")),
    f"{_STYLE}text-underline-style",
)
_PLAIN = frozenset({"normal", "none", "transparent", "#000000", "#ffffff"})
_HIDING = {
    f"{_TEXT}display": {"none", "condition"},
    f"{_PRESENTATION}visibility": {"hidden"},
    f"{_DRAW}display": {"none"},
    "{http://openoffice.org/2010/draw}display": {"none"},
}
"""The attributes of styles, sections and shapes that hide, with those values."""


def read_document(content: bytes) -> list[Element]:
    """Of a flat format, which is only screened, it gives just the paragraphs."""
    if not content.startswith((ZIP_SIGNATURE, OLE_SIGNATURE)):
        paragraphs = parsed_xml(content).iter(f"{_TEXT}p", f"{_TEXT}h")
        return [Element("paragraph", ["".join(each.itertext())]) for each in paragraphs]
    archive = open_archive(content)
    return html_blocks(_as_html(_body(archive), archive))


def _parts(content: bytes) -> list[bytes]:
    """Also reads the flat formats, which are one XML file."""
    is_zipped = content.startswith((ZIP_SIGNATURE, OLE_SIGNATURE))
    return list(parts_named(content, r"(?:content|styles)\.xml")) if is_zipped else [content]


def styled_paragraphs(content: bytes) -> Iterator[Styled]:
    roots = [*map(parsed_xml, _parts(content))]
    styles = _Styles(roots)

    def runs(markup: etree._Element) -> Iterator[tuple[str, frozenset[str]]]:
        settings = ChainMap(*styles.around(markup))
        formats = frozenset(
            name + settings[name] for name in _EMPHASES if settings.get(name, "none") not in _PLAIN
        )
        yield " " if markup.tag in _CHARACTERS else markup.text or "", formats
        for child in markup:
            yield from runs(child) if child.tag.startswith(_TEXT) else ()
            yield child.tail or "", formats

    for paragraph in (each for root in roots for each in root.iter(f"{_TEXT}p", f"{_TEXT}h")):
        yield Styled(list(runs(paragraph)), name_of(paragraph.getparent()) in {"list-item", "table-cell"})


def unseen_parts(content: bytes) -> Iterator[Unseen | str]:
    parts = _parts(content)
    yield from signs_in(parts, _SIGNS)
    roots = [*map(parsed_xml, parts)]
    styles = _Styles(roots)
    for body in (body for root in roots for body in root.iter(f"{_OFFICE}body")):
        yield from unshown_parts([_as_slide(page, styles) for page in body.iter(f"{_DRAW}page")])
        yield from [Unseen.TEXT] * _remove_hidden(body, styles)
        for markup in body.iter(f"{_TEXT}p", f"{_TEXT}h", f"{_TEXT}span"):
            if (words := "".join(markup.xpath("text()"))) and _is_invisible(styles.around(markup)):
                yield words


def _as_slide(page: etree._Element, styles: _Styles) -> Slide:
    lines: list[str] = []
    notes: list[str] = []
    for paragraph in page.iter(f"{_TEXT}p", f"{_TEXT}h"):
        around = list(paragraph.iterancestors())
        if not any(each.get(f"{_PRESENTATION}class") in _FOOTERS for each in around):
            is_note = any(each.tag == f"{_PRESENTATION}notes" for each in around)
            if text := "".join(paragraph.itertext()).strip():
                (notes if is_note else lines).append(text)
    has_picture = next(page.iter(f"{_DRAW}image", f"{_DRAW}object", f"{_DRAW}path"), None) is not None
    return Slide(lines, notes, has_picture, bool(_hides(styles.of(page)) or _hides(page)))


def visible_parts(content: bytes) -> dict[str, bytes]:
    archive = open_archive(content)
    parts = {
        name: parsed_xml(archive.read_part(name)) for name in ("styles.xml", "content.xml") if name in archive
    }
    styles = _Styles(list(parts.values()))
    for root in parts.values():
        etree.strip_elements(root, f"{_TEXT}tracked-changes", with_tail=False)
        for shown in list(root.iter(f"{_OFFICE}body", f"{_OFFICE}master-styles")):
            _remove_hidden(shown, styles)
        for emptied in [each for each in root.iter(f"{_DRAW}page") if not (each.attrib or len(each))]:
            emptied.getparent().remove(emptied)
    return {name: etree.tostring(root) for name, root in parts.items()}


class _Styles:
    def __init__(self, parts: Sequence[etree._Element]) -> None:
        def named(kind: str) -> dict[str, etree._Element]:
            return {each.get(f"{_STYLE}name"): each for part in parts for each in part.iter(_STYLE + kind)}

        self._named, self._masters, self._layouts = named("style"), named("master-page"), named("page-layout")
        self._settings = cache(self._resolved)
        self.around = lru_cache(STYLES_DEEP_MAX)(self._around)

    def of(self, markup: etree._Element) -> dict[str, str]:
        """The settings that its styles give it, also those that they inherit."""
        names = [name for key, name in markup.items() if key.endswith("}style-name")]
        return {key: value for name in names for key, value in self._settings(name).items()}

    def _around(self, markup: etree._Element | None) -> list[dict[str, str]]:
        """Its settings and those of the elements around it, the nearest first, as far as they have any."""
        if markup is None:
            return []
        own, slide = [self.of(markup)], markup.getparent()
        if (
            slide is not None
            and (master := self._masters.get(slide.get(f"{_DRAW}master-page-name"))) is not None
        ):
            own += self._on_slide(markup, master)
        return [*filter(None, own), *self.around(slide)]

    def _on_slide(self, shape: etree._Element, master: etree._Element) -> Iterator[dict[str, str]]:
        """The settings of what lies behind the shape."""
        if spans := _spans(shape):
            layout = self._layouts.get(master.get(f"{_STYLE}page-layout-name"), ())
            for sides in filter(None, (_lengths(each, _PAGE) for each in layout)):
                if any(end < 0 or start > side for (start, end), side in zip(spans, sides, strict=True)):
                    yield {_IS_UNSEEN: "true"}
            for other in shape.itersiblings():
                if _is_blank_box(other) and covers(_spans(other), spans) and _is_opaque(self.of(other)):
                    yield {_IS_UNSEEN: "true"}
            for other in (*shape.itersiblings(preceding=True), *reversed(master)):
                if covers(_spans(other), spans):
                    yield self.of(other) if other.find(f"{_DRAW}image") is None else {_FILL: "bitmap"}
        yield self.of(master) | self.of(shape.getparent())

    def _resolved(self, name: str, depth: int = STYLES_DEEP_MAX) -> dict[str, str]:
        if (style := self._named.get(name)) is None or not depth:
            return {}
        inherited = self._resolved(style.get(f"{_STYLE}parent-style-name"), depth - 1)
        return inherited | {key: value for each in style for key, value in each.items()}


def _lengths(markup: etree._Element, names: Sequence[str]) -> list[float]:
    """Empty unless it has all of them. A file has one unit."""
    found = [re.match(r"-?\d*\.?\d+", markup.get(name, "")) for name in names]
    return [float(each[0]) for each in found if each] if all(found) else []


def _spans(shape: etree._Element) -> list[Span]:
    box = _lengths(shape, _BOX)
    return [(start, start + size) for start, size in zip(box[:2], box[2:], strict=True)]


def _is_blank_box(shape: etree._Element) -> bool:
    kinds = "".join(each.get(f"{_DRAW}type", "") for each in shape)
    return "rect" in kinds + name_of(shape) and not "".join(shape.itertext()).strip()


def _is_opaque(settings: Mapping[str, str]) -> bool:
    return settings.get(_FILL, "none") != "none" and settings.get(f"{_DRAW}opacity", "100%") == "100%"


def _is_invisible(around: Sequence[dict[str, str]]) -> bool:
    """Whether text with these settings is out of sight, tiny, or in the colour of its background."""

    def nearest(name: str) -> str:
        return next((each[name] for each in around if name in each), "")

    size, ink = nearest(f"{_FORMAT}font-size"), colour_of(nearest(f"{_FORMAT}color"))
    if nearest(_IS_UNSEEN) or (size.endswith("pt") and float(size[:-2]) < POINTS_MIN):
        return True
    if around and f"{_FORMAT}background-color" in around[0]:
        ink = ink or BLACK  # not every program turns it white on a dark marker
    for settings in around if ink else ():
        if (fill := settings.get(_FILL, "none")) != "none":
            return fill == "solid" and looks_alike(ink, colour_of(settings.get(f"{_FILL}-color", "")))
        if paper := colour_of(settings.get(f"{_FORMAT}background-color", "")):
            return looks_alike(ink, paper)
    return looks_alike(ink, WHITE)


def _body(archive: Archive) -> etree._Element:
    parts = [parsed_xml(archive.read_part(name)) for name in ("styles.xml", "content.xml") if name in archive]
    body = parts[-1].find(f"{_OFFICE}body")
    _remove_hidden(body, _Styles(parts))
    _mark_styles(body, parts)
    return body


def _hides(markup: Mapping[str, str]) -> bool | None:
    """None if it does not say."""
    return next((markup.get(name) in values for name, values in _HIDING.items() if markup.get(name)), None)


def _remove_hidden(markup: etree._Element, styles: _Styles, is_hidden: bool = False) -> bool:
    """Returns whether it had hidden text. A span can show itself in a hidden paragraph."""
    if (by_style := _hides(styles.of(markup))) is not None:
        is_hidden = by_style
    is_text = markup.tag.startswith(_TEXT)
    is_field = markup.tag == f"{_TEXT}hidden-text" or markup.find(f"{_TEXT}hidden-paragraph") is not None
    if is_field or _hides(markup) or (is_hidden and not is_text):
        had_words = is_field or bool("".join(markup.itertext()).strip() or [*markup.iter(f"{_DRAW}frame")])
        markup.clear(keep_tail=True)
        return had_words and not (by_style and markup.tag == f"{_DRAW}page")
    found = [_remove_hidden(child, styles, is_hidden) for child in markup.iterchildren("*")]
    if is_hidden:
        found += [bool(each.strip()) for each in markup.xpath("text()")]
        markup.text = None
        for child in markup:
            child.tail = None
    return any(found)


def _mark_styles(root: etree._Element, styles: Sequence[etree._Element]) -> None:
    """Gives raised, lowered, struck and bold texts and numbered lists the names of HTML."""
    names = {}
    for style in (style for part in styles for style in part.iter(f"{_STYLE}style")):
        for properties in style.iterfind(f"{_STYLE}text-properties"):
            position = properties.get(f"{_STYLE}text-position", "0%").split()[0]
            if properties.get(f"{_FORMAT}font-weight") == "bold":
                names[style.get(f"{_STYLE}name")] = "b"
            if properties.get(f"{_STYLE}text-line-through-style", "none") != "none":
                names[style.get(f"{_STYLE}name")] = "s"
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
        if (name := names.get(paragraph.get(f"{_TEXT}style-name"))) in {"b", "s"} and not len(paragraph):
            etree.SubElement(paragraph, name).text, paragraph.text = paragraph.text, None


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
        parts = sections_of(html_blocks(_as_html(page, archive)))
        texts = [part.text if part.heading in part.text else f"{part.heading}\n{part.text}" for part in parts]
        found.append(Section(f"slide {number}", heading, "\n".join(texts)))
    return found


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
        root = parsed_xml(archive.read_part(f"{element.get(_HREF, '').removeprefix('./')}/content.xml"))
    except KeyError:
        return ""
    return formula_text(root) if etree.QName(root).localname == "math" else ""


DOCUMENT = Reader(
    Format.DOCUMENT,
    (".odt",),
    read_document,
    signature=ZIP_SIGNATURE,
    unseen=unseen_parts,
    visible_parts=visible_parts,
    styled=styled_paragraphs,
    related_endings=(".ods", ".odg", ".ott", ".otp", ".ots", ".fodt", ".fodp", ".fods"),
)
PRESENTATION = Reader(
    Format.PRESENTATION,
    (".odp",),
    read_slides,
    signature=ZIP_SIGNATURE,
    unseen=unseen_parts,
    visible_parts=visible_parts,
    styled=styled_paragraphs,
)
