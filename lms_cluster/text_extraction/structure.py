"""The layout of the text, which is the same for all formats.

A blank line separates paragraphs. A list item or table row is one line. A list follows its introduction
directly. Long lists and tables are divided, because a passage of the search consists of whole paragraphs.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

PARAGRAPH_WORDS = 120
UNDIVIDED_WORDS_MAX = 140
"""Dividing would leave a part that is too short to be understood."""
HEADING_CHARACTERS_MAX = 120
INTRODUCTION_WORDS_MAX = 25
HEADER_CELL_WORDS_MAX = 6

HEADER = "\ufdd0"
"""Marks the start of a line as the header of a table."""
CELL_BORDER = " | "
BULLETS = frozenset("•◦▪▫■□●○‣⁃∙·➢➤►▶▸▷✓✔❖◆◇♦★☐❑➔→⇒∗") | {chr(code) for code in range(0xF020, 0xF100)}
"""Word gives the characters of symbol fonts private codes."""

_ITEM = re.compile(r"(?:-|\(?(?:\d{1,3}|[a-zA-Z]|[ivx]{2,4})[.)]) ")
_WORD = re.compile(r"\w+")
_BLANK_LINES = re.compile(r"\n\s*\n")
_NUMBERING = re.compile(
    r"\W*(?:(?:section|chapter|part|appendix|kapitel|teil) )?"
    r"(?:[A-Z]\.)?\d{1,2}(?:\.\d{1,2})*(?:[.:)] ?| )(?=[A-Z])",
    re.IGNORECASE,
)
_NUMBERED = re.compile(
    r"\d{1,2}[.)]? (?:[a-z]|(?:Credits?|Units?|Jan|Feb|Mar|Apr|May|Ju[nl]|Aug|Sep|Oct|Nov|Dec)\b)"
)
_LABELLED = re.compile(r"[^\d:]{2,40}: .*[\d@<]")


def carries_fact(heading: str) -> bool:
    """Whether a heading has a number, such as a date, apart from its numbering. It is then repeated in the
    text, since only the text can be quoted."""
    numbering = None if _NUMBERED.match(heading) else _NUMBERING.match(heading)
    return any(map(str.isdigit, heading[numbering.end() if numbering else 0 :]))


def is_labelled_fact(line: str) -> bool:
    """As "Office hours: Wed 4-5"."""
    return bool(_LABELLED.match(line))


def heading_path(headings: Sequence[str]) -> str:
    """As "Schedule: Week 3". Parents are left out if it gets too long."""
    path = headings[-1].rstrip(": ") if headings else ""
    for parent in reversed(headings[:-1]):
        if len(parent) + len(path) > HEADING_CHARACTERS_MAX:
            break
        path = f"{parent.rstrip(': ')}: {path}"
    return path


def has_header(rows: Sequence[Sequence[str]]) -> bool:
    """Whether a first row that is not marked names the columns: it has short texts without numbers, above
    a column of numbers or dates."""
    first, rest = rows[0], rows[1:]
    if any(len(cell.split()) > HEADER_CELL_WORDS_MAX or re.search(r"\d|:(?: |$)|@", cell) for cell in first):
        return False
    return any(
        2 * sum(any(map(str.isdigit, row[column])) for row in rest if column < len(row)) > len(rest)
        for column in range(len(first))
    )


def arrange(text: str) -> str:
    """Applies the layout. Code is left alone, since its spaces are marked."""
    paragraphs: list[list[str]] = []
    for paragraph in _BLANK_LINES.split(text):
        lines = [_with_dash(line.strip(" \t")) for line in paragraph.split("\n") if line.strip()]
        if lines and paragraphs and _ITEM.match(lines[0]) and _leads_to_item(paragraphs[-1][-1]):
            paragraphs[-1] += lines
        elif lines:
            paragraphs.append(lines)
    return "\n\n".join("\n".join(part) for lines in paragraphs for part in _divided(lines)).replace(
        HEADER, ""
    )


def _with_dash(line: str) -> str:
    return f"- {line[1:].lstrip()}" if line[0] in BULLETS and line[1:2].isspace() else line


def _leads_to_item(line: str) -> bool:
    is_short = len(line.split()) <= INTRODUCTION_WORDS_MAX and CELL_BORDER not in line
    return is_short or line.endswith(":") or bool(_ITEM.match(line))


def _words(line: str) -> int:
    return len(_WORD.findall(line))


def _divided(lines: list[str]) -> Iterator[list[str]]:
    """Divides before list items and table rows. Each part of a table starts with its header."""
    if sum(map(_words, lines)) <= UNDIVIDED_WORDS_MAX:
        yield lines
        return
    start = next((at for at, line in enumerate(lines) if CELL_BORDER in line or HEADER in line), None)
    if start is not None and HEADER not in lines[start]:
        rows = [line.split(CELL_BORDER) for line in lines[start:] if CELL_BORDER in line]
        start = start if has_header(rows) else None
    part: list[str] = []
    words, has_entry = 0, False
    for at, line in enumerate(lines):
        count = _words(line)
        is_row = CELL_BORDER in line and at != start
        is_entry = is_row or bool(_ITEM.match(line))
        if words + count > PARAGRAPH_WORDS and has_entry and is_entry:
            yield part
            repeats = (
                is_row and start is not None and start < at and _words(lines[start]) < PARAGRAPH_WORDS / 2
            )
            part = [lines[start]] if repeats and start is not None else []
            words = sum(map(_words, part))
        part.append(line)
        words += count
        has_entry = has_entry or is_entry
    yield part
