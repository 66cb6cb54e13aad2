"""HTML: the visible text, with a section for each heading. Other formats are first converted to HTML."""

from __future__ import annotations

import re
from dataclasses import dataclass, field

from lxml import etree, html

from documents.formulas.latex import formula_as_text
from documents.formulas.markup import formula_text, index_text
from documents.layout import (
    CELL_BORDER,
    HEADER,
    carries_fact,
    heading_path,
    is_labelled_fact,
)
from documents.model import Section, numbered_sections
from documents.text import COLOUR_CODE, code, decode

UNSEEN = (
    *("script", "style", "noscript", "template", "head", "svg", "nav"),
    *("iframe", "object", "select", "textarea", "datalist", "noembed", "noframes", "title"),
)
HIDDEN = etree.XPath(
    "//*[@hidden or contains(translate(@style, 'DISPLAYNOE \t\n', 'displaynoe'), 'display:none')]"
)
NAVIGATION = etree.XPath(
    " | ".join(
        [
            "//*[@role = 'navigation']",
            "//*[self::div or self::ul][@id = 'toc' and not(contains(@class, 'section'))]",
        ]
        + [
            f"//{tag}[contains(concat(' ', normalize-space(@class), ' '), ' {name} ')]"
            for tag, name in (("span", "mw-editsection"), ("sup", "reference"), ("a", "headerlink"))
        ]
    )
)
"""What wikis and documentation tools add: tables of contents, "[edit]", "[3]" and "¶"."""
HEADINGS = frozenset({"h1", "h2", "h3", "h4", "h5", "h6"})
INLINE = frozenset(
    {"a", "abbr", "b", "bdi", "bdo", "cite", "code", "data", "del", "dfn", "em", "font", "i", "ins", "kbd"}
    | {"label", "mark", "q", "s", "samp", "small", "span", "strong", "sub", "sup", "time", "tt", "u", "var"}
    | {"wbr"}
)
"""Elements that do not start a new line."""
NOT_IN_DATA = ("table", "pre", *HEADINGS)
"""A table with one of these elements is for layout."""
BOLD = ("b", "strong")
BOLD_HEADING = "h7"
"""A short paragraph in bold, which many authors use instead of a heading."""
HEADING_WORDS_MAX = 12
CELL_WORDS_MAX = 300
REPEATED_WORDS_MAX = 10
"""A short cell that spans several rows is repeated in each."""

_MATHJAX = re.compile(r"\\\((.{1,2000}?)\\\)|\\\[(.{1,2000}?)\\\]", re.DOTALL)
_NOT_IN_XML = re.compile(
    "[\x00-\x08\x0b\x0c\x0e-\x1f\x7f\ufffe\uffff]"
    "|&#(?:x0*(?:[0-8bcef]|1[0-9a-f])|0*(?:[0-8]|1[124-9]|2[0-9]|3[01]));",
    re.IGNORECASE,
)
"""Characters that the parser reads, but refuses to write."""
_SPACES = re.compile(r"\s+")
_DECLARED = re.compile(
    rb"<(?:meta[^>]*?charset|\?xml[^>]*?encoding)\s*=\s*[\"']?\s*([\w.:-]{1,40})", re.IGNORECASE
)
_DECLARED_WITHIN = 4096


def read_html(content: bytes) -> list[Section]:
    """Raises ExtractionError."""
    declared = _DECLARED.search(content[:_DECLARED_WITHIN])
    return sections_of(decode(content, declared[1].decode() if declared else ""))


def sections_of(text: str) -> list[Section]:
    """The sections of a page. Raises ExtractionError."""
    # The text is already decoded. The parser must not read the encoding from a meta element.
    parser = html.HTMLParser(encoding="utf-8", no_network=True, remove_comments=True, remove_pis=True)
    text = _NOT_IN_XML.sub(" ", COLOUR_CODE.sub("", text))
    root = html.document_fromstring(text.encode(), parser=parser)
    _write_formulas(root)
    etree.strip_elements(root, *UNSEEN, with_tail=False)
    for element in [*HIDDEN(root), *NAVIGATION(root)]:
        if element.getparent() is not None:
            element.drop_tree()
    for element in root.iter("sup", "sub"):
        _write_index(element)
    for items in root.iter("ul", "ol"):
        _mark_items(items)
    for table in [table for table in root.iter("table") if _is_data_table(table)]:
        _join_cells(table)
    for paragraph in root.iter("p"):
        if _is_bold_heading(paragraph):
            paragraph.tag = BOLD_HEADING
    return _sections(_parts(root))


def _write_formulas(root: html.HtmlElement) -> None:
    for picture in list(root.iter("img")):
        source = picture.get("data-equation-content") or (picture.get("alt") or "").partition("LaTeX: ")[2]
        if source:  # as Canvas exports it
            picture.tail = f"{formula_as_text(source)}{picture.tail or ''}"
            picture.drop_tree()
    for element in root.iter("p", "div", "span", "li", "td", "th", "dd", "dt"):
        element.text = element.text and _MATHJAX.sub(_formula_shown, element.text)
    for element in root.iter():
        element.tail = element.tail and _MATHJAX.sub(_formula_shown, element.tail)
    for formula in list(root.iter("math")):
        words = formula_text(formula)
        place = formula
        # Wikipedia hides the markup and shows a picture of the formula.
        while place.getparent() is not None and "mwe-math-" in (place.getparent().get("class") or ""):
            place = place.getparent()
        place.tail = f"{words}{place.tail or ''}"
        place.drop_tree()


def _formula_shown(source: re.Match[str]) -> str:
    return formula_as_text(source[1] or source[2])


def _write_index(element: html.HtmlElement) -> None:
    words = element.text_content()
    previous = element.getprevious()
    before = element.getparent().text if previous is None else previous.tail or "".join(previous.itertext())
    # In <b><sup>n</sup></b>, the base is further away.
    shown = index_text(words, before or "x", is_raised=element.tag == "sup")
    if shown != words:
        del element[:]
        element.text = shown


def _mark_items(items: html.HtmlElement) -> None:
    """Puts the bullet or number before each item, as browsers do."""
    start = items.get("start", "1")
    first = int(start) if re.fullmatch("[0-9]{1,6}", start) else 1
    for number, item in enumerate(items.iterchildren("li"), first):
        place = item
        while len(place) and place[0].tag in ("p", "div") and not (place.text or "").strip():
            place = place[0]
        place.text = f"{'-' if items.tag == 'ul' else f'{number}.'} {(place.text or '').lstrip()}"


def _is_data_table(table: html.HtmlElement) -> bool:
    if next(table.iterdescendants(*NOT_IN_DATA), None) is not None:
        return False
    has_columns = any(len(row) > 1 for row in table.iter("tr"))
    word_counts = (len(cell.text_content().split()) for cell in table.iter("td"))
    return has_columns and all(count <= CELL_WORDS_MAX for count in word_counts)


def _join_cells(table: html.HtmlElement) -> None:
    """Puts each row of a data table on one line."""
    lines = [" ".join(caption.text_content().split()) + "\n" for caption in table.iter("caption")]
    rows = [list(row.iter("td", "th")) for row in table.iter("tr")]
    marked = [all(cell.tag == "th" or _is_bold(cell) for cell in row) for row in rows]
    spanning: dict[int, tuple[int, str]] = {}  # by column: the row after the cell, and its text
    for number, row in enumerate(rows):
        texts: list[str] = []
        for cell in row:
            while spanning.get(len(texts), (0, ""))[0] > number:
                texts.append(spanning[len(texts)][1])
            text, span = _cell_text(cell), cell.get("rowspan", "")
            if re.fullmatch("[0-9]{1,4}", span):
                repeated = text if len(text.split()) <= REPEATED_WORDS_MAX else ""
                spanning[len(texts)] = number + int(span), repeated
            texts.append(text)
        if any(texts):
            is_header = number == 0 and marked[0] and not all(marked)
            lines.append(HEADER * is_header + CELL_BORDER.join(texts).rstrip(" |"))
    del table[:]
    table.text = "\n".join(lines)


def _cell_text(cell: html.HtmlElement) -> str:
    for block in cell.iterdescendants():
        if block.tag not in INLINE:
            block.text = f" {block.text or ''}"
            block.tail = f" {block.tail or ''}"
    return " ".join(cell.text_content().split())


def _is_bold(element: html.HtmlElement) -> bool:
    bold = "".join(part.text_content() for part in element.iter(*BOLD))
    return "".join(bold.split()).rstrip(":") == "".join(element.text_content().split()).rstrip(":")


def _is_bold_heading(paragraph: html.HtmlElement) -> bool:
    text = " ".join(paragraph.text_content().split())
    return (
        0 < len(text.split()) <= HEADING_WORDS_MAX
        and _is_bold(paragraph)
        and paragraph.find(".//br") is None
        and not text.endswith((".", "!", ",", ";"))
        and not is_labelled_fact(text)
        and next(paragraph.iterancestors("li", "blockquote"), None) is None
    )


@dataclass
class _Part:
    level: str
    heading: list[str] = field(default_factory=list)
    text: list[str] = field(default_factory=list)


def _parts(root: html.HtmlElement) -> list[_Part]:
    parts = [_Part("")]
    in_heading = False
    in_code = 0
    for event, element in etree.iterwalk(root, events=("start", "end")):
        is_start = event == "start"
        is_heading = element.tag in HEADINGS or element.tag == BOLD_HEADING
        if is_heading:
            in_heading = is_start
            parts += [_Part(element.tag)] if is_start else []
        pieces = parts[-1].heading if in_heading else parts[-1].text
        if not is_heading and element.tag not in INLINE and (is_start or element.tag not in {"br", "li"}):
            pieces.append("\n\n" if element.tag == "table" else "\n")
        if element.tag == "pre":
            in_code += 1 if is_start else -1
        if words := element.text if is_start else element.tail:
            is_rows = element.tag == "table" and is_start
            pieces.append(code(words) if in_code else words if is_rows else _SPACES.sub(" ", words))
    return parts


def _sections(parts: list[_Part]) -> list[Section]:
    """A heading without text is joined to the first heading below it, or else is text."""
    found: list[tuple[str, str]] = []
    parents: list[str] = []
    for part, following in zip(parts, [*parts[1:], _Part("")], strict=True):
        heading, text = " ".join("".join(part.heading).split()), "".join(part.text)
        if heading and not text.strip() and following.level > part.level:
            parents.append(heading)
        elif heading or text.strip() or parents:
            own = [*parents, heading] if heading else parents
            name = heading_path(own) if parents else heading
            quoted = [
                each
                for each in own
                if each.rstrip(": ") not in name
                or is_labelled_fact(each)
                or (part.level == BOLD_HEADING and carries_fact(each))
            ]
            found.append((name, "\n".join([*quoted, text.lstrip("\n")])))
            parents = []
    return numbered_sections(found)
