"""The blocks that every reader gives. They have no markup, so users' text stays text.

DESIGN.md lists the kinds of elements with their values.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from typing import Any

DRAWING = "[TikZ]"
"""Stands in the text of a LaTeX file for a drawing that is made by commands."""
DOUBTFUL = "[⚠]"
"""In the text of a PDF, before a part of a formula that may differ from the page."""


BLOCKS = frozenset(
    {"heading", "paragraph", "typed", "box", "quote", "code", "rule", "list", "item", "table", "row", "cell"}
)
"""The kinds that begin a new line."""


@dataclass(slots=True)
class Element:
    kind: str
    children: list[Node] = field(default_factory=list)
    values: dict[str, Any] = field(default_factory=dict)

    def as_json(self) -> dict[str, Any]:
        return {"kind": self.kind, "children": self.children, **self.values}


@dataclass(frozen=True, slots=True)
class Section:
    """A part of a file that has only lines of text, such as a page."""

    place: str
    """As in "page 2", "slide 4", "section 3", "lines 1-38"."""
    heading: str
    text: str


@dataclass(frozen=True, slots=True)
class Styled:
    """A paragraph with the formats that blocks lack, such as colours."""

    runs: list[tuple[str, frozenset[str]]]
    """Each piece of its text, with names for the formats of that piece."""
    is_item: bool


Node = Element | str
Block = Element | Section


def element(kind: str, *children: Node, **values: object) -> Element:
    return Element(kind, list(children), values)


def numbered_sections(parts: Iterable[tuple[str, str]]) -> list[Section]:
    """Makes a section of each heading and text."""
    return [Section(f"section {number}", heading, text) for number, (heading, text) in enumerate(parts, 1)]


def within(parent: Element, *kinds: str) -> Iterator[Element]:
    """The elements of these kinds at any depth, in the order of the text."""
    for child in parent.children:
        if isinstance(child, Element):
            if child.kind in kinds:
                yield child
            yield from within(child, *kinds)


def text_of(node: Node) -> str:
    return node if isinstance(node, str) else "".join(map(text_of, node.children))


def plain_text(parts: Iterable[Block | str]) -> str:
    """All words, with a line for each block."""

    def lines(part: Block | str) -> str:
        if isinstance(part, Element):
            return plain_text(part.children) + "\n" * (part.kind in BLOCKS)
        return part if isinstance(part, str) else f"{part.heading}\n{part.text}\n"

    return "".join(map(lines, parts))
