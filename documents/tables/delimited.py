"""CSV files, with commas, semicolons or tabs."""

import csv
import io
import re
from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from itertools import islice

from documents.tables import COLUMNS_MAX, Row

DELIMITERS = ("\t", ";", ",")
"""The first one counts if several fit: every row can contain a name such as "Diallo, Amara"."""
ROWS_COMPARED = 20

_NAMED_DELIMITER = re.compile(r'"?sep=([,;\t])"?[,;\t ]*(?=[\r\n])', re.IGNORECASE)
_DECIMAL_COMMAS = re.compile(r"(?:-?\d++(?:,\d++)?([;\t]))+-?\d++(?:,\d++)?\r?$", re.MULTILINE)
"""A row such as 1,5;2,5. Without a header, the comma would seem to be the delimiter."""


class BadRow(csv.Error):
    def __init__(self, line: int, error: csv.Error) -> None:
        super().__init__(*error.args)
        self.line = line


def read_rows(text: str, *, strict: bool = False) -> Iterator[Row]:
    """Raises BadRow for a huge cell and, if `strict`, for a misplaced quotation mark."""
    if named := _NAMED_DELIMITER.match(text):
        # The line break stays, so that lines keep their numbers.
        return _rows(text[named.end() :], named[1], strict=strict)
    return _rows(text, _delimiter(text), strict=strict)


def _delimiter(text: str) -> str:
    """The one that gives most rows the same number of cells, then the one that gives the most cells: texts in
    a file with semicolons can contain commas, and there can be a title above the table."""
    if numbers := _DECIMAL_COMMAS.match(text):
        return numbers[1]

    def fit(candidate: str) -> tuple[int, int]:
        widths: Counter[int] = Counter()
        with suppress(BadRow):
            widths.update(len(row.cells) for row in islice(_rows(text, candidate), ROWS_COMPARED))
        return max(
            ((rows, columns) for columns, rows in widths.items() if 1 < columns <= COLUMNS_MAX),
            default=(0, 0),
        )

    fits = {candidate: fit(candidate) for candidate in DELIMITERS}
    return max(DELIMITERS, key=fits.__getitem__) if any(map(any, fits.values())) else ","


def _rows(text: str, delimiter: str, *, strict: bool = False) -> Iterator[Row]:
    reader = csv.reader(io.StringIO(text, newline=""), delimiter=delimiter, strict=strict)
    line = 1
    try:
        for written in reader:
            if any(cells := tuple(map(str.strip, written))):
                yield Row(line, cells)
            line = reader.line_num + 1
    except csv.Error as error:
        raise BadRow(line, error) from None
