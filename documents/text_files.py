"""Text files and CSV tables as programs save them. Nodes and bot read every file alike."""

from __future__ import annotations

import codecs
import csv
import io
import re
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import date, datetime, time
from itertools import islice
from typing import Any

DELIMITERS = ("\t", ";", ",")
"""The first one counts if several fit: every row can contain a name such as "Diallo, Amara"."""
ROWS_COMPARED = 20
COLUMNS_MAX = 200
TITLE_ROWS_MAX = 20
DIGITS_MAX = 15
"""Excel rounds longer numbers."""
CELLS_MAX = 4_000_000
"""The cells of a workbook, including the empty cells and rows before others."""
WORKBOOK_CHARACTERS_MAX = 32_000_000
"""The characters of all cells together. Any number of cells can refer to the same long text."""
_FRONT_MATTER = re.compile(
    r"(?:---[ \t]*\n(?:(?!\s*\n).*\n)*?(?:---|\.\.\.)|\+\+\+\n(?=\w+ *=)(?:.*\n)*?\+\+\+)[ \t]*(?:\n|$)"
)
"""Settings in YAML or TOML for the program that makes a page of a Markdown file."""
_CHUNK_HEADER = re.compile(r"^([ \t>]*+`{3,}+)( *+\{.*\}[ \t]*+)$", re.MULTILINE)
_TITLE_SETTING = re.compile(r"^title *+[:=](.*)", re.MULTILINE)

_MARKS = (
    (codecs.BOM_UTF8, "utf-8"),
    # Before UTF-16, whose mark is the start of this one.
    (codecs.BOM_UTF32_LE, "utf-32"),
    (codecs.BOM_UTF32_BE, "utf-32"),
    (codecs.BOM_UTF16_LE, "utf-16"),
    (codecs.BOM_UTF16_BE, "utf-16"),
)
_UTF_16 = (
    ("utf-16-le", re.compile(rb"(?:[\t\n\r -~]\0){2}")),
    ("utf-16-be", re.compile(rb"(?:\0[\t\n\r -~]){2}")),
)
"""How UTF-16 without a byte order mark begins."""
_NAMED_DELIMITER = re.compile(r'"?sep=([,;\t])"?[,;\t ]*(?=[\r\n])', re.IGNORECASE)
_WESTERN = "cp1252"
_BEYOND_ASCII = re.compile(rb"[\x80-\xff]")
_LETTER = re.compile(rb"[A-Za-z\x80-\xff]")
_ACCENTED_MAX = 0.3
"""The share of accented letters in Western text. More means that the text is in another alphabet."""


@dataclass(frozen=True, slots=True)
class Decoded:
    text: str
    """Without a byte order mark."""
    guessed: bool
    """The file is not UTF-8 and does not say what it is."""


def decode(content: bytes, declared: str = "") -> Decoded:
    """Reads UTF-8, UTF-16, UTF-32, the `declared` encoding, or else Windows-1252.

    Raises UnicodeDecodeError for other encodings and binary data.
    """
    for mark, encoding in _MARKS:
        if content.startswith(mark):
            return Decoded(content.decode(encoding).removeprefix("\ufeff"), guessed=False)
    for encoding, start in _UTF_16:
        if start.match(content):
            return Decoded(content.decode(encoding), guessed=False)
    if declared:
        with suppress(LookupError, ValueError):  # a wrong declaration is common, even "undefined"
            return Decoded(content.decode(declared), guessed=False)
    try:
        return Decoded(content.decode("utf-8"), guessed=False)
    except UnicodeDecodeError:
        if len(_BEYOND_ASCII.findall(content)) > _ACCENTED_MAX * len(_LETTER.findall(content)):
            raise
        return Decoded(content.decode(_WESTERN), guessed=True)


def delimiter(text: str) -> tuple[str, str]:
    """The delimiter of a table, and the text without Excel's line that names it.

    If there is no such line, it is the one that gives most rows the same number of cells, then the one that
    gives the most cells: texts in a file with semicolons can contain commas, and there can be a title above
    the table.
    """
    if named := _NAMED_DELIMITER.match(text):
        return named[1], text[named.end() :]  # the line break stays, so that lines keep their numbers

    def fit(candidate: str) -> tuple[int, int]:
        widths = Counter(len(row) for row in islice(_with_content(text, candidate), ROWS_COMPARED))
        return max(
            ((rows, columns) for columns, rows in widths.items() if 1 < columns <= COLUMNS_MAX),
            default=(0, 0),
        )

    fits = {candidate: fit(candidate) for candidate in DELIMITERS}
    found = max(DELIMITERS, key=fits.__getitem__) if any(map(any, fits.values())) else ","
    return found, text


class WorkbookRows:
    """Reads the sheets of one workbook that openpyxl opened as read-only, with limits for all together."""

    def __init__(self) -> None:
        self._cells = 0
        self._characters = 0

    def of(
        self, sheet: Any, value_of: Callable[[Any], object] | None = None
    ) -> Iterator[tuple[int, tuple[str, ...]]]:
        """The number and the cells of each row with content, as a spreadsheet would save them in a CSV file.
        `value_of` reads a cell in place of its stored value. Raises ValueError beyond a limit."""
        # Otherwise openpyxl fills every row up to the last column that was ever used, even the 16,384th.
        sheet.reset_dimensions()
        for number, row in enumerate(sheet.iter_rows(values_only=value_of is None), 1):
            values = row if value_of is None else [*map(value_of, row)]
            self._cells += len(values) or 1
            if self._cells > CELLS_MAX:
                raise ValueError(f"more than {CELLS_MAX} cells")
            if not values:
                continue
            self._characters += sum(len(value) for value in values if isinstance(value, str))
            if self._characters > WORKBOOK_CHARACTERS_MAX:
                raise ValueError(f"more than {WORKBOOK_CHARACTERS_MAX} characters")
            cells = tuple("" if value is None else _cell_text(value) for value in values)
            if any(cells):
                yield number, cells


def _cell_text(value: object) -> str:
    if isinstance(value, float) and value.is_integer() and abs(value) < 10**DIGITS_MAX:
        return str(int(value))
    if isinstance(value, bool):
        return str(value).upper()
    if isinstance(value, datetime) and value.time() == time():
        return value.date().isoformat()
    if isinstance(value, datetime | date | time):
        return value.isoformat()
    return str(value).strip()


def header_row(rows: Sequence[Sequence[str]]) -> int:
    """The place of the row with the column names. Programs write titles and dates above it."""
    widths = [sum(map(bool, row)) for row in rows[:TITLE_ROWS_MAX]]
    widest = max(widths, default=0)
    return next((place for place, width in enumerate(widths) if width > 1 and 2 * width >= widest), 0)


def _with_content(text: str, candidate: str) -> Iterator[list[str]]:
    """The rows with this delimiter, up to the first syntax error."""
    with suppress(csv.Error):
        for cells in csv.reader(io.StringIO(text, newline=""), delimiter=candidate):
            if any(cell.strip() for cell in cells):
                yield cells


def with_commonmark_fences(markdown: str) -> str:
    """Removes the backticks in the options of knitr's chunks. CommonMark sees no fence in such a line, and
    would take the text after the chunk for code."""
    return _CHUNK_HEADER.sub(lambda header: header[1] + header[2].replace("`", ""), markdown)


def split_front_matter(markdown: str) -> tuple[str, str]:
    """The title in the front matter, if there is one, and the text after the front matter."""
    settings = _FRONT_MATTER.match(markdown)
    if settings is None:
        return "", markdown
    line = _TITLE_SETTING.search(settings[0])
    title = line[1].strip() if line else ""
    is_quoted = title.startswith(("'", '"')) and title.endswith(title[0])
    return title[1:-1].strip() if is_quoted else title, markdown[settings.end() :]
