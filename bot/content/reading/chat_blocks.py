"""Writes the blocks of a document as text for the chat, with formulas, pictures and links."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import pairwise

from bot.content.reading.blocks import Block, Kind, include_block, picture_block
from bot.core.i18n import _
from bot.core.phrases import excerpt, shorten
from bot.core.richtext import Span, Style, Text, bold, code, italic, join, quote, table
from documents.addresses import is_web_address
from documents.formulas.latex import formula_as_text
from documents.formulas.markup import index_text
from documents.model import Element, Node, text_of, within
from documents.text_files import without_control_characters

OUTPUT_CHARACTERS_MAX = 600
TABLE_COLUMNS_MAX = 60
"""The width in characters up to which a table is shown in columns."""


def chat_blocks(elements: Iterable[Element]) -> list[Block]:
    """A list is one block with the paragraph directly above it."""
    groups: list[list[Block]] = []
    paragraph_end = -1
    for marker, each in _with_markers(elements):
        if each.kind == "table":
            groups += ([block] for block in _table(each))
        elif each.kind in {"picture", "include"}:
            groups.append([embedded_block(each)])
        elif each.kind == "output":
            groups.append([Block(Kind.TEXT, _output(each))])
        elif each.kind == "code":
            groups.append([Block(Kind.CODE, code(text_of(each), each.values.get("language", "")))])
        else:
            block, (start, end) = _paragraph(each, marker), each.values.get("lines", (0, -1))
            if each.kind == "heading":
                groups.append([replace(block, kind=Kind.HEADING, text=bold(block.text.plain.strip()))])
            elif marker and start == paragraph_end and groups[-1][0].kind is Kind.TEXT:
                groups[-1].append(block)
            else:
                groups.append([block])
            paragraph_end = end
        groups += ([embedded_block(inner)] for inner in within(each, "picture", "include"))
    return [block for block in map(_joined, groups) if block.text.plain.strip()]


def embedded_block(embedded: Element) -> Block:
    """The line that stands for a picture or an include."""
    if embedded.kind == "include":
        return include_block(embedded.values["address"], is_supported=embedded.values["is_supported"])
    return picture_block(embedded.values["address"], caption_of(embedded))


def caption_of(picture: Element) -> str:
    return _paragraph(picture).text.plain


def _with_markers(nodes: Iterable[Node], marker: str = "", depth: int = 0) -> Iterator[tuple[str, Element]]:
    """The blocks in lists and quotes, each with the indented bullet or number before it."""
    for node in nodes:
        if isinstance(node, str):
            continue
        if node.kind == "item":
            yield from _with_markers(node.children, f"{' ' * (depth - 1)}{node.values['marker']} ", depth + 1)
        elif node.kind in {"list", "quote", "box"}:
            yield from _with_markers(node.children, marker, depth + 1)
        else:
            yield marker, node
        marker = marker if node.kind == "code" else ""


def _output(output: Element) -> Text:
    if next(within(output, "missing"), None):
        return italic(_("This output is only in the original file."))
    return quote(excerpt(text_of(output), OUTPUT_CHARACTERS_MAX))


def _paragraph(parent: Element, marker: str = "") -> Block:
    spans = (Span(marker), *_spans(parent.children, Span("")))
    links = tuple(each.values["address"] for each in within(parent, "reference"))
    kind = Kind.CODE if next(within(parent, "code"), None) else Kind.TEXT
    return Block(kind, Text(tuple(span for span in spans if span.text)), links=links)


def _spans(nodes: Sequence[Node], style: Span) -> Iterator[Span]:
    """Single stars stay as typed, since they are often arithmetic."""
    for before, node in pairwise(["", *nodes]):
        if isinstance(node, str):
            yield replace(style, text=node)
        elif node.kind in {"literal", "code"}:
            yield Span(text_of(node), Style.CODE)
        elif node.kind == "formula":
            latex, marks = text_of(node), "$$" if node.values["display"] else "$"
            # A formula without commands is as readable as its text would be.
            text = formula_as_text(latex) if "\\" in latex else latex.strip()
            yield Span(without_control_characters(text), Style.FORMULA, f"{marks}{latex}{marks}")
        elif node.kind == "bold":
            yield from _spans(node.children, Span("", Style.BOLD))
        elif node.kind in {"above", "below"}:
            yield replace(
                style, text=index_text(text_of(node), text_of(before), is_raised=node.kind == "above")
            )
        elif node.kind == "link" or node.values.get("is_doubtful"):
            address = node.values["address"]
            is_link = is_web_address(address) and style.style is not Style.BOLD
            shown = node.children if node.values.get("is_bare") else [*node.children, f" ({address})"]
            yield from _spans(shown, Span("", Style.LINK, address) if is_link else style)
        elif node.kind not in {"picture", "include"}:
            marks = node.values.get("marks", "")
            yield from _spans([marks, *node.children, marks], style)


def _table(parent: Element) -> list[Block]:
    """Shows a table in columns if it fits on a phone, or else each row as a paragraph of labelled cells."""
    rows = [[*map(_paragraph, within(row, "cell"))] for row in within(parent, "row")]
    # Cells beyond those of the header join the last one.
    last = len(rows[0]) - 1
    rows = [[*row[:last], _joined(row[last:], "|")] for row in rows]
    texts = [[cell.text.plain.strip() for cell in row] for row in rows]
    widths = [max(map(len, column)) for column in zip(*texts, strict=True)]
    if sum(widths) + len(" | ") * len(widths) <= TABLE_COLUMNS_MAX or len(rows) == 1:
        lines = "\n".join(" | ".join(map(str.ljust, row, widths, strict=False)).rstrip() for row in texts)
        links = tuple(link for row in rows for cell in row for link in cell.links)
        return [Block(Kind.CODE, table(lines, texts), links=links)]
    labels = [bold(f"{shorten(name, TABLE_COLUMNS_MAX)}: ") if name else Text() for name in texts[0]]
    labelled = (
        [
            replace(cell, text=label + cell.text) if cell.text.spans else cell
            for label, cell in zip(labels, row, strict=True)
        ]
        for row in rows[1:]
    )
    return [*map(_joined, labelled)]


def _joined(blocks: Sequence[Block], separator: str = "\n") -> Block:
    text = join((each.text for each in blocks if each.text.spans), separator)
    return replace(blocks[0], text=text, links=tuple(link for each in blocks for link in each.links))
