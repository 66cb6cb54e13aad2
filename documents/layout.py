"""The layout of the text, which is the same for all formats.

A blank line separates paragraphs. A list item or table row is one line. A list follows its introduction
directly. Long lists and tables are divided, because a passage of the search consists of whole paragraphs.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from unicodedata import east_asian_width

from documents.language.scripts import UNSPACED, gap_between, word_count

PARAGRAPH_WORDS = 120
UNDIVIDED_WORDS_MAX = 140
"""Dividing would leave a part that is too short to be understood."""
HEADING_CHARACTERS_MAX = 120
INTRODUCTION_WORDS_MAX = 25
FACT_WORDS_MAX = 15
FACTS_MAX = 12
HEADER_CELL_WORDS_MAX = 6
WRAPPED_CHARACTERS_MIN = 55
WRAPPED_WORDS_MIN = 4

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
_LABEL = re.compile(r"[A-Z][\w'’/&-]*(?: [\w'’/&()-]+){0,3}:(?: |$)")
_PROSE = re.compile(r"[\w(\"'“‘]")
_LABELLED = re.compile(r"[^\d:]{2,40}: .*[\d@<]")


def carries_fact(heading: str) -> bool:
    """Whether a heading has a number, such as a date, apart from its numbering. It is then repeated in the
    text, since only the text can be quoted."""
    numbering = None if _NUMBERED.match(heading) else _NUMBERING.match(heading)
    return any(map(str.isdigit, heading[numbering.end() if numbering else 0 :]))


def is_labelled_fact(line: str) -> bool:
    """Whether the line has a label and a number or an address, as "Office hours: Wed 4-5" has."""
    return bool(_LABELLED.match(line))


def is_labelled(line: str) -> bool:
    """Whether the line begins with a label, as "Office: Main Hall" does."""
    return bool(_LABEL.match(line))


def unwrapped(lines: Iterable[str]) -> list[str]:
    """Joins the lines of typed text that were broken only because they were long."""
    result: list[list[str]] = []
    above = ""
    for line in lines:
        text = line.strip()
        words = word_count(above)
        is_full = _width(above) >= WRAPPED_CHARACTERS_MIN and words >= 2 * WRAPPED_WORDS_MIN
        is_unfinished = words >= WRAPPED_WORDS_MIN and (above[-1].isalpha() or above[-1] == ",")
        starts_anew = _ITEM.match(text) or is_labelled(text) or CELL_BORDER in above + text
        if (is_full or (is_unfinished and text[:1].islower())) and _PROSE.match(text) and not starts_anew:
            result[-1] += gap_between(above, text), text
        else:
            result.append([line.rstrip()])
        above = text
    return ["".join(parts) for parts in result]


def _width(line: str) -> int:
    """Returns the columns that the line takes in an editor, where a Chinese character takes two."""
    return len(line) if line.isascii() else sum(1 + (east_asian_width(each) in {"W", "F"}) for each in line)


def heading_path(headings: Sequence[str]) -> str:
    """Joins nested headings, as in "Schedule: Week 3". Parents are left out if it gets too long."""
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
        if lines and paragraphs and _belong_together(paragraphs[-1], lines[0]):
            paragraphs[-1] += lines
        elif lines:
            paragraphs.append(lines)
    parts = ("\n".join(part) for lines in paragraphs for part in _divided(lines))
    return "\n\n".join(parts).replace(HEADER, "")


def _with_dash(line: str) -> str:
    return f"- {line[1:].lstrip()}" if line[0] in BULLETS and line[1:2].isspace() else line


def _belong_together(paragraph: list[str], line: str) -> bool:
    """Whether the line is an item below its introduction or list, or one of several short facts."""
    above = paragraph[-1]
    if _ITEM.match(line):
        is_short = word_count(above) <= INTRODUCTION_WORDS_MAX and CELL_BORDER not in above
        return is_short or above.endswith(":") or bool(_ITEM.match(above))
    are_facts = all(is_labelled(each) and len(each.split()) <= FACT_WORDS_MAX for each in (above, line))
    return are_facts and len(paragraph) < FACTS_MAX and not line.endswith(":")


def _word_count(line: str) -> int:
    return word_count(line) if UNSPACED.search(line) else len(_WORD.findall(line))


def _divided(lines: list[str]) -> Iterator[list[str]]:
    """Divides before list items and table rows. Each part of a table starts with its header."""
    if sum(map(_word_count, lines)) <= UNDIVIDED_WORDS_MAX:
        yield lines
        return
    start = next((at for at, line in enumerate(lines) if HEADER in line), None)
    rows = {at: line.split(CELL_BORDER) for at, line in enumerate(lines) if CELL_BORDER in line}
    if start is None and rows and has_header(list(rows.values())):
        start = min(rows)
    header = [] if start is None or _word_count(lines[start]) > PARAGRAPH_WORDS / 2 else [lines[start]]
    last_row = max(rows, default=len(lines))
    part: list[str] = []
    words, has_entry = 0, False
    for at, line in enumerate(lines):
        count = _word_count(line)
        is_row = at in rows if start is None else start < at <= last_row
        is_entry = is_row or bool(_ITEM.match(line))
        if words + count > PARAGRAPH_WORDS and has_entry and is_entry:
            yield part
            part = [*header] if is_row else []
            words = sum(map(_word_count, part))
        part.append(line)
        words += count
        has_entry = has_entry or is_entry
    yield part


def struck_text(text: str) -> str:
    """Marks text that is crossed out as Markdown does. Without a mark it would read as valid."""
    words = text.strip()
    return text.replace(words, f"~~{words}~~", 1) if words else text
