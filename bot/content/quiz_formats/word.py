"""The text of a Word document, with the numbers, letters and bullets of its lists."""

import re
from collections.abc import Iterable, Iterator
from itertools import groupby
from operator import itemgetter
from string import ascii_lowercase

from bot.content.quiz_formats.imported import GAP, PICTURE
from documents.extraction import read_for_students
from documents.formats import Format
from documents.model import BLOCKS, Block, Element, Node, text_of, within

_LABEL = re.compile(
    r"\s*(?:=|(?:correct )?(?:answer|ans|antwort|lösung) ?:).*|[-*\s]*(?:\[.\]|\(?\w{1,3}[.)]|\w+:)?",
    re.IGNORECASE,
)
"""The start of a line that says what the line is, or all of a line with the answer."""


def word_text(content: bytes) -> tuple[str, bool, list[str]]:
    """Returns the text, whether some underlining was dropped, and the paragraphs with crossed-out words or a
    drop-down list. A job for a worker. Raises ExtractionError."""
    paragraphs = list(_paragraphs(read_for_students(Format.WORD, content)))
    unsettled = [
        text_of(each)
        for each in paragraphs
        if "".join(map(text_of, within(each, "struck", "chosen"))).strip()
    ]
    return "\n".join(_lines(paragraphs)), any(_paragraph_text(each)[1] for each in paragraphs), unsettled


def _paragraphs(blocks: Iterable[Block | str]) -> Iterator[Element]:
    """Without headers and footnotes, which can have the answers."""
    for block in blocks:
        if not isinstance(block, Element) or block.kind == "margin" or block.values.get("form") == "note":
            continue
        yield from (
            [block] if block.kind in {"typed", "heading", "item", "code"} else _paragraphs(block.children)
        )


def _lines(paragraphs: Iterable[Element]) -> Iterator[str]:
    number = letter = 0
    for paragraph in paragraphs:
        text, form = _paragraph_text(paragraph)[0], paragraph.values.get("form", "")
        star, rest = ("*", text[1:].lstrip()) if text.startswith("*") else ("", text)
        if not text.strip():
            yield ""
        elif not form and paragraph.kind == "heading":
            letter = 0
            yield f"\n## {text}"
        elif form.endswith("Letter"):
            yield f"{star}{ascii_lowercase[letter % 26]}. {rest}"
            letter += 1
        elif form == "bullet":
            yield f"{star or '-'} {rest}"
        else:
            letter = 0
            number += form == "decimal"
            yield f"\n{number}. {text}" if form == "decimal" else text


def _paragraph_text(paragraph: Element) -> tuple[str, bool]:
    """Returns the text with _underlining_, and whether some underlining was dropped. A choice that is
    underlined as a whole would give the answer away."""
    lines, underlined = [], bytearray()
    runs = list(_runs(paragraph))
    for text, is_underlined in runs:
        underlined += bytes([is_underlined]) * len(text)
    start, is_lost = 0, False
    for line in "".join(text for text, _is_marked in runs).split("\n"):
        flags = underlined[start : start + len(line)]
        lines.append(_with_underlining(line, flags) if any(flags) else line)
        is_lost |= any(flags) and lines[-1] == line
        start += len(line) + 1
    return "\n".join(lines), is_lost


def _with_underlining(line: str, flags: bytearray) -> str:
    """`flags`: for each character, whether it is underlined."""
    start = label.end() if (label := _LABEL.match(line)) else 0
    if all(flags[at] for at in range(start, len(line)) if line[at].isalnum()):
        return line
    parts = [line[:start]]
    for is_underlined, group in groupby(zip(line[start:], flags[start:], strict=True), key=itemgetter(1)):
        text = "".join(character for character, _flag in group)
        if is_underlined and text != " ":
            text = text.replace(text.strip(), f"_{text.strip()}_") if text.strip() else GAP
        parts.append(text)
    return "".join(parts)


def _runs(node: Node, *, is_underlined: bool = False) -> Iterator[tuple[str, bool]]:
    if isinstance(node, str):
        yield node, is_underlined
    elif node.kind in {"missing", "equation"}:
        yield PICTURE, is_underlined
    elif next(within(node, "noted"), node).kind != "noted" or node.kind in BLOCKS:
        # The mark of a footnote is left out, since it can give a choice away.
        yield {"above": "^", "below": "_"}.get(node.kind, ""), is_underlined
        for child in node.children:
            yield from _runs(child, is_underlined=is_underlined or node.kind == "underlined")
