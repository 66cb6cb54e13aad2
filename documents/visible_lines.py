"""The lines of a document in any format, each with its place and its level as a heading."""

import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from documents import fences
from documents.model import BLOCKS, Block, Element, Section
from documents.text import clean

LINE_CHARACTERS_MAX = 300
LEVEL_MAX = 6
PICTURE = "\ufffc"
"""Stands for a picture or a drawing."""

_HEADING = re.compile(r"[ >]*+(#{1,6}) ")
_HEADING_TAG = re.compile(r"<h([1-6])\b[^<>]*+>")
_TITLE = re.compile(r"""(?m)^(?:sub)?title: *+["']?(.*?)["']?$""")
_TAG = re.compile(r"<[a-z][^<>]*+>")
_MARKUP = re.compile(
    r"</?(?!img|svg|iframe|video|embed|object|a [^<>]*?href)[a-z][^<>]*+>"
    r"|\{[#.:-][^{}]*+\}|\[\d++\w\w\]|&nbsp;"
    rf"|^(?:{fences.BACKTICKS}|{fences.COLONS}).*"
)
_ACCENTS = {"´": "\u0301", "¨": "\u0308"}
_LOOSE_ACCENT = re.compile(r" ?([´¨]) ?([aeiouAEIOU])")
"""Older PDFs of LaTeX have the accent before its letter."""


class Line(NamedTuple):
    text: str
    level: int
    """It is 0 unless the line is marked as a heading."""
    place: str
    """The place of its section, such as "page 2", if the format has sections."""


def visible_lines(parts: Iterable[Block | str]) -> Iterator[Line]:
    """Leaves out empty lines, and shortens long ones."""
    for part in parts:
        place = part.place if isinstance(part, Section) else ""
        text = _HEADING_TAG.sub(lambda tag: f"\n{'#' * int(tag[1])} ", _as_markdown(part))
        text = _with_titles_as_headings("\n".join(re.sub("</h[1-6]>", "\n", text).splitlines()))
        # Outside Markdown, tildes underline or decorate a heading.
        for whole, in_code in fences.lines(text, fences.blocks(text, [fences.BACKTICKS])):
            line = _MARKUP.sub("", whole.removesuffix("\n"))[:LINE_CHARACTERS_MAX]
            if not line.isascii():
                line = clean(_LOOSE_ACCENT.sub(lambda found: found[2] + _ACCENTS[found[1]], line))
            heading = _HEADING.match(line)
            level = 0
            if heading:
                # A comment in a block of code does not end the section around it.
                line, level = _TAG.sub("", line[heading.end() :]), LEVEL_MAX if in_code else len(heading[1])
            if words := " ".join(line.replace("**", "").split()).strip("#> "):
                yield Line(words, level, place)


def _with_titles_as_headings(text: str) -> str:
    """Rewrites the title and the subtitle in the front matter of Markdown."""
    if not text.startswith("---\n"):
        return text
    front, end, body = text.partition("\n---")
    return _TITLE.sub(r"# \1", front) + end + body


def _as_markdown(part: Block | str) -> str:
    """Keeps the markup by which a heading differs from a link, an item and the name of a column."""
    if not isinstance(part, Element):
        return part if isinstance(part, str) else f"# {part.heading}\n{part.text}"
    children = [_as_markdown(child) for child in part.children]
    text = "".join(children)
    if part.kind == "heading":
        text = f"{'#' * min(LEVEL_MAX, part.values['level'] or 1)} {text.strip().strip('[]')}"
    elif part.kind == "item" and not text.startswith("\n#"):
        text = f"{part.values.get('marker', '-')} {text.strip()}"
    elif part.kind == "row" and not any("\n" in cell.strip() for cell in children):
        text = " | ".join(cell.strip() for cell in children)
    elif part.kind == "link" and part.values.get("address") and re.search(r"\w", text):
        text = f"[{text}]"
    elif part.kind in {"picture", "missing"}:
        text = PICTURE
    return f"\n{text}\n" if part.kind in BLOCKS else text
