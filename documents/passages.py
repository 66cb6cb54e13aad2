"""Writes blocks as sections of plain text, which the tutor searches and quotes."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field

from documents.formulas.latex import formula_as_text
from documents.formulas.markup import index_text
from documents.language.scripts import word_count
from documents.layout import (
    CELL_BORDER,
    HEADER,
    carries_fact,
    heading_path,
    is_labelled_fact,
    struck_text,
    unwrapped,
)
from documents.model import BLOCKS, Block, Element, Node, Section, numbered_sections, text_of, within
from documents.text import code

BOLD_LEVEL = 7
"""The level of a short paragraph in bold, which many authors use instead of a heading."""
HEADING_WORDS_MAX = 12
CELL_WORDS_MAX = 300
REPEATED_WORDS_MAX = 10
"""A short cell that spans several rows is repeated in each."""

_WRAP = "\ufdd1"
"""A line break in the source of a paragraph."""
_WITHOUT_TEXT = frozenset({"output", "margin"})


def sections_of(blocks: Sequence[Block], *, infer_headings: bool = True) -> list[Section]:
    """A section for each heading, unless the reader has made sections itself."""
    if found := [each for each in blocks if isinstance(each, Section)]:
        return found
    writer = _Writer(infer_headings=infer_headings)
    writer.write(each for each in blocks if isinstance(each, Element))
    if infer_headings:
        return _with_parents(writer.parts)
    return numbered_sections(
        (each.heading, each.text) for each in writer.parts if each.heading or each.text.strip()
    )


@dataclass
class _Part:
    level: int = 0
    heading: str = ""
    pieces: list[str] = field(default_factory=list)

    @property
    def text(self) -> str:
        lines = "".join(self.pieces).split("\n")
        return "\n".join("\n".join(unwrapped(each.split(_WRAP))) if _WRAP in each else each for each in lines)


class _Writer:
    def __init__(self, *, infer_headings: bool = False) -> None:
        self.parts = [_Part()]
        self._infer_headings = infer_headings
        self._marker = ""
        """The bullet or number that comes before the next words."""

    def write(self, nodes: Iterable[Node], *, is_nested: bool = False) -> None:
        for node in nodes:
            if isinstance(node, str):
                self._add(node.replace("\xa0", " "))
            elif node.kind == "heading" or (
                self._infer_headings and not is_nested and _is_bold_heading(node)
            ):
                if heading := _line(node):
                    self.parts.append(_Part(node.values.get("level", BOLD_LEVEL), heading))
                self._add("\n\n")
            elif (text := self._text(node)) is not None:
                self._add(text)
            elif node.kind == "struck" and not any(within(node, *BLOCKS)):
                inner = _Writer()
                inner.write(node.children)
                self._add(struck_text("".join(inner.parts[0].pieces)))
            elif node.kind == "item":
                self._add("\n")
                self._marker = f"{node.values['marker']} "
                self.write(node.children, is_nested=True)
                self._marker = ""
            elif node.kind not in _WITHOUT_TEXT:
                border = "\n" * (node.kind in BLOCKS)
                self._add(border)
                self.write(node.children, is_nested=is_nested or node.kind == "quote")
                self._add(border)

    def _add(self, text: str) -> None:
        if self._marker and text.strip():
            text, self._marker = self._marker + text.lstrip(), ""
        if text:
            self.parts[-1].pieces.append(text)

    def _text(self, node: Element) -> str | None:
        """The text of an element that is more than that of its children."""
        match node.kind:
            case "code":
                return "\n" + code(text_of(node)) + "\n"
            case "formula":
                return formula_as_text(text_of(node)).replace("\n", "; ")
            case "above" | "below":
                before = "".join(self.parts[-1].pieces[-1:])
                return index_text(text_of(node), before, is_raised=node.kind == "above")
            case "table" if node.values.get("is_data") or _is_data_table(node):
                return "\n".join(["\n", *_rows(node), "\n"])
            case "markup" | "literal":
                return str(node.values.get("effect", text_of(node).replace("\n", " ")))
        return _WRAP if node.kind == "wrap" else None


def _line(parent: Element) -> str:
    writer = _Writer()
    writer.write(parent.children)
    return " ".join(" ".join(f"{part.heading} {part.text}" for part in writer.parts).split())


def _is_data_table(table: Element) -> bool:
    """Other tables are for layout."""
    if next(within(table, "table", "code", "heading"), None):
        return False
    has_columns = any(len(row.children) > 1 for row in within(table, "row"))
    return has_columns and all(len(text_of(cell).split()) <= CELL_WORDS_MAX for cell in within(table, "cell"))


def _rows(table: Element) -> Iterator[str]:
    """Puts each row of a data table on one line."""
    rows = [list(within(row, "cell")) for row in within(table, "row")]
    marked = [all(cell.values.get("is_header") or _is_bold(cell) for cell in row) for row in rows]
    spanning: dict[int, tuple[int, str]] = {}  # by column: the row after the cell, and its text
    for number, row in enumerate(rows):
        texts: list[str] = []
        for cell in row:
            while spanning.get(len(texts), (0, ""))[0] > number:
                texts.append(spanning[len(texts)][1])
            text = _line(cell)
            repeated = text if len(text.split()) <= REPEATED_WORDS_MAX else ""
            spanning[len(texts)] = number + cell.values.get("rows", 1), repeated
            texts.append(text)
        if any(texts):
            is_header = number == 0 and marked[0] and not all(marked)
            yield HEADER * is_header + CELL_BORDER.join(texts).rstrip(" |")


def _is_bold(parent: Element) -> bool:
    bold = "".join(map(text_of, within(parent, "bold")))
    return "".join(bold.split()).rstrip(":") == "".join(text_of(parent).split()).rstrip(":")


def _is_bold_heading(block: Element) -> bool:
    text = text_of(block) if block.kind in {"paragraph", "typed"} else ""
    words = " ".join(text.split())
    return (
        0 < word_count(text) <= HEADING_WORDS_MAX
        and _is_bold(block)
        and "\n" not in text
        and not words.endswith(tuple(".!,;。！，；।"))
        and not is_labelled_fact(words)
    )


def _with_parents(parts: list[_Part]) -> list[Section]:
    """A heading without text is joined to the first heading below it, or else is text."""
    found: list[tuple[str, str]] = []
    parents: list[str] = []
    for part, following in zip(parts, [*parts[1:], _Part()], strict=True):
        heading, text = part.heading, part.text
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
                or (part.level == BOLD_LEVEL and carries_fact(each))
            ]
            found.append((name, "\n".join([*quoted, text.lstrip("\n")])))
            parents = []
    return numbered_sections(found)
