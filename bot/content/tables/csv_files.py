"""Tables as spreadsheets write and read them: CSV files and workbooks.

`documents.tables` reads the rows. Sizes are bounded, because the file comes
from a chat. Writes UTF-8 with a byte order mark, so that Excel recognises it.
"""

import codecs
import csv
import io
import re
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from bot.client import LmsError
from bot.content.files.code_pages import guess_remark
from bot.content.tables.two_headers import first_of_two, joined_names
from bot.core import phrases
from bot.core.bad_values import BadFiles
from bot.core.i18n import AnyText, _, ngettext
from bot.core.richtext import without_control_characters
from documents import text_files
from documents.archives import ArchiveError, Fault, has_member
from documents.tables import COLUMNS_MAX, Row, delimited, header_row
from documents.tables.workbook import is_workbook, read_workbook
from protos.limits import ROSTER_ROWS_MAX, TEXT_CHARACTERS_MAX

FILE_BYTES_MAX = 2 * 1024 * 1024
PART_BYTES_MAX = FILE_BYTES_MAX // 2
"""The size of exported files. They can grow until they are imported again."""
ROWS_MAX = ROSTER_ROWS_MAX
CELL_CHARACTERS_MAX = TEXT_CHARACTERS_MAX
PROBLEMS_SHOWN = 10

_FORMULA_START = re.compile(r"'*(?:\s*[=+\-@]|[\t\r])")
"""The start of a cell that a spreadsheet runs as a formula, also after apostrophes: these are escaped again,
so that reading the file restores them."""
_BEFORE_FORMULAS = re.compile(r"(?<![;\s'\"])[;\s'\"]++(?=[=+\-@])")
"""The characters between a delimiter and a formula. Possessive, so that a cell full of line breaks takes
linear time."""
_DELIMITER = re.compile(r".*[;\t\r\n]\s*", re.DOTALL)
"""Where a spreadsheet with another delimiter than the comma starts a new cell. Quotes can follow."""
_CONTROL = re.compile(r"[\x01-\x08\x0b\x0c\x0e-\x1f\x7f-\x84\x86-\x9f]")
_NUMBER = re.compile(r"[\d.,]+")
_ROW_FIELD = re.compile(r"(?:rows|grades)\[(\d+)\](?:\.(?:rubric\.)?(.+))?")


@dataclass(frozen=True, slots=True)
class Problem:
    """An error in one line of a file. Lines are counted from 1."""

    line: int
    sentence: AnyText

    def __str__(self) -> str:
        return _("line {line}: {problem}", line=self.line, problem=self.sentence)


class BadSheet(BadFiles):
    """The file is rejected. The message lists the errors by line."""

    def __init__(self, problems: Sequence[Problem]) -> None:
        self.problems = tuple(problems)
        headline = ngettext(
            "The file has {count} error. Nothing was changed.",
            "The file has {count} errors. Nothing was changed.",
            len(self.problems),
        )
        super().__init__("\n".join([headline, *phrases.first_lines(problems, PROBLEMS_SHOWN)]))


@dataclass(frozen=True, slots=True)
class ImportedTable:
    """The table in a CSV file or workbook that a user has sent. `columns` are the names in its header,
    each once, trimmed. Rows without any content are left out."""

    columns: tuple[str, ...]
    rows: tuple[Row, ...]
    remark: str
    """A warning if the encoding was guessed, cells are hidden or the header has two rows, else empty."""
    header_line: int = 1


def read_rows(content: bytes) -> tuple[list[Row], str]:
    """All rows with content, and a remark for the card. Raises BadFiles if this is not a table."""
    if len(content) > FILE_BYTES_MAX:
        raise BadFiles(
            _(
                "The file is too large ({size}); the limit is {size_max}.",
                size_max=phrases.format_size(FILE_BYTES_MAX),
                size=phrases.format_size(len(content)),
            )
        )
    if is_workbook(content):
        rows, remark = _first_table(content)
    elif has_member(content, "content.xml"):
        raise BadFiles(_("I cannot read this workbook. Save it as CSV and send that file."))
    elif content.startswith(b"PK\x03\x04"):
        raise BadFiles(_("This is a zip archive. Send the CSV file in it, or use /importfeedback."))
    else:
        text, remark = _decoded(content)
        _require_text(text)
        rows = _rows(text)
    return rows, remark


def read(content: bytes) -> ImportedTable:
    """Raises BadFiles if this is not a CSV file, and BadSheet with all errors."""
    rows, remark = read_rows(content)
    if any(row.hidden for row in rows):
        remark = " ".join([_("The sheet has hidden rows or columns. I have read them too."), remark]).strip()
    # Some programs write a title and a date above the column names.
    header = header_row([row.cells for row in rows])
    upper = first_of_two(rows, header)
    rows = _without_empty_columns(rows[header if upper is None else upper :])
    if len(rows) < 2:
        raise BadFiles(_("The file has no rows below the column names."))
    if upper is not None:
        first, second, *below = rows
        rows = [replace(second, cells=joined_names(first.cells, second.cells)), *below]
        both = _("I read lines {first} and {second} as column names.", first=first.line, second=second.line)
        remark = f"{both} {remark}".strip()
    columns = _columns(rows[0], rows[1:3])
    problems: list[Problem] = []
    found = [_with_all_columns(row, len(columns), problems) for row in rows[1:]]
    if len(problems) > PROBLEMS_SHOWN and _is_prose(rows):
        raise BadFiles(_("This file is a text, not a table. Nothing was changed."))
    if problems:
        raise BadSheet(problems)
    return ImportedTable(columns, tuple(found), remark, rows[0].line)


def _is_prose(rows: Sequence[Row]) -> bool:
    """Most rows of a table have the same number of cells, also if its column names are faulty."""
    widths = Counter(len(row.cells) for row in rows if len(row.cells) > 1)
    return 2 * max(widths.values(), default=0) < len(rows)


def write(rows: Iterable[Sequence[str]]) -> bytes:
    """A CSV file with these rows. Formulas are escaped, and control characters removed."""
    return codecs.BOM_UTF8 + b"".join(map(_line, rows))


def write_in_parts(rows: Sequence[Sequence[str]]) -> list[bytes]:
    """Splits the rows into files that `read` accepts. Each starts with the first row, the column names."""
    head = codecs.BOM_UTF8 + _line(rows[0])
    parts = [[head]]
    size = len(head)
    for line in map(_line, rows[1:]):
        if len(parts[-1]) > ROWS_MAX or size + len(line) > PART_BYTES_MAX:
            parts.append([head])
            size = len(head)
        parts[-1].append(line)
        size += len(line)
    return [b"".join(part) for part in parts]


def _line(row: Sequence[str]) -> bytes:
    out = io.StringIO(newline="")
    csv.writer(out, lineterminator="\r\n").writerow(
        # First the control characters: a formula may follow them.
        [escape_formulas(without_control_characters(cell)) for cell in row]
    )
    return out.getvalue().encode()


def escape_formulas(cell: str) -> str:
    """Puts an apostrophe before formulas. `read` removes it."""
    whole = _BEFORE_FORMULAS.sub(_escape_after_delimiter, cell)
    return f"'{whole}" if _FORMULA_START.match(whole) else whole


def _unescape_formulas(cell: str) -> str:
    whole = cell[1:] if cell.startswith("'") and _FORMULA_START.match(cell, 1) else cell
    return _BEFORE_FORMULAS.sub(_unescape_after_delimiter, whole)


def _escape_after_delimiter(between: re.Match[str]) -> str:
    """Inserts an apostrophe after the last delimiter."""
    at = _last_delimiter_end(between)
    return f"{between[0][:at]}'{between[0][at:]}" if at else between[0]


def _unescape_after_delimiter(between: re.Match[str]) -> str:
    at = _last_delimiter_end(between)
    is_escaped = at and between[0].startswith("'", at)
    return between[0][:at] + between[0][at + 1 :] if is_escaped else between[0]


def _last_delimiter_end(between: re.Match[str]) -> int:
    """The position after the last delimiter; 0 if there is none."""
    cut = _DELIMITER.match(between[0])
    return cut.end() if cut else 0


def _decoded(content: bytes) -> tuple[str, str]:
    """The text, and a warning if the encoding was guessed."""
    try:
        decoded = text_files.decode(content)
    except UnicodeDecodeError:
        raise BadFiles(_("This is not a CSV file: it contains binary data.")) from None
    return decoded.text, guess_remark(decoded)


def _require_text(text: str) -> None:
    for pattern, sentence in (
        (re.compile("\0"), _("NUL byte found. Save the file as CSV (UTF-8) again.")),
        (_CONTROL, _("Control character found.")),
    ):
        if match := pattern.search(text):
            line_breaks = re.findall(r"\r\n?|\n", text[: match.start()])
            raise BadSheet([Problem(len(line_breaks) + 1, sentence)])


def _rows(text: str) -> list[Row]:
    """Rows that are not empty. Raises BadSheet."""
    rows = delimited.read_rows(text, strict=True)
    try:
        return _bounded(Row(row.line, tuple(map(_unescape_formulas, row.cells))) for row in rows)
    except delimited.BadRow as error:
        raise BadSheet([Problem(error.line, _describe_csv_error(error))]) from None


def _first_table(content: bytes) -> tuple[list[Row], str]:
    """Reads the first sheet with several columns, or else with any content. Raises BadFiles."""
    try:
        sheets = [each for each in read_workbook(content, rows_max=ROWS_MAX + 2).sheets if each.rows]
    except ArchiveError as error:
        if error.fault in (Fault.TOO_LARGE, Fault.XML_ENTITIES):
            raise BadFiles(
                _("This workbook is too large. Send only the sheet that I need, as CSV.")
            ) from error
        raise BadFiles(_("I cannot read this workbook. Save it as CSV and send that file.")) from error
    if not sheets:
        return _bounded([]), ""
    sheet = max(sheets, key=lambda each: any(sum(map(bool, row.cells)) > 1 for row in each.rows))
    rows, remarks = _bounded(sheet.rows), []
    if cells := phrases.shorten(sheet.struck_by_rule):
        remarks.append(
            _("Conditional formatting may cross out cells in {cells}. I have read them too.", cells=cells)
        )
    if sheet.has_stale_results:
        remarks.append(
            _("The saved results of formulas may be out of date. Check them, or recalculate the workbook.")
        )
    return rows, " ".join(remarks)


def _bounded(found: Iterable[Row]) -> list[Row]:
    """Raises BadSheet for more than ROWS_MAX below the column names."""
    rows: list[Row] = []
    for row in found:
        if any(len(cell) > CELL_CHARACTERS_MAX for cell in row.cells):
            raise BadSheet([Problem(row.line, _cell_too_long())])
        rows.append(row)
        if len(rows) > ROWS_MAX + 1:
            problem = _("The file has more than {count} rows. Split it and send the parts.", count=ROWS_MAX)
            raise BadSheet([Problem(row.line, problem)])
    return rows


def _without_empty_columns(rows: list[Row]) -> list[Row]:
    """Removes the columns that people leave empty before or inside a table."""
    used = {place for row in rows for place, cell in enumerate(row.cells) if cell}
    width = max(used, default=-1) + 1
    if len(used) == width:
        return rows
    return [
        replace(row, cells=tuple(cell for place, cell in enumerate(row.cells) if place in used))
        for row in rows
    ]


def _describe_csv_error(error: csv.Error) -> AnyText:
    """The message for a csv.Error, which has no subclasses, only texts."""
    if "field limit" in str(error):
        return _cell_too_long()
    if "end of data" in str(error):
        return _("The closing quotation mark is missing.")
    return _("There is a quotation mark in the middle of a cell.")


def _columns(header: Row, below: Sequence[Row]) -> tuple[str, ...]:
    names = list(header.cells)
    while names and not names[-1]:
        names.pop()
    if len(names) > COLUMNS_MAX:
        too_many = _(
            "The file has {count} columns; the limit is {count_max}.", count=len(names), count_max=COLUMNS_MAX
        )
        raise BadSheet([Problem(header.line, too_many)])
    problems = []
    seen: set[str] = set()
    for number, name in enumerate(names, start=1):
        if not name:
            problems.append(Problem(header.line, _("Column {number} has no name.", number=number)))
        elif name.casefold() in seen:
            problems.append(
                Problem(header.line, _("Two columns are named “{name}”.", name=phrases.shorten(name)))
            )
        seen.add(name.casefold())
    without_numbers = [row.line for row in below if not any(map(_NUMBER.fullmatch, row.cells))]
    if problems and without_numbers:
        hint = _("If line {line} has column names too, put all names into one row.", line=without_numbers[0])
        problems[0] = Problem(header.line, f"{problems[0].sentence} {hint}")
    if problems:
        raise BadSheet(problems)
    return tuple(names)


def _with_all_columns(row: Row, columns: int, problems: list[Problem]) -> Row:
    if any(row.cells[columns:]):
        too_long = _(
            "The row has {found} cells, but there are {columns} columns.",
            found=len(row.cells),
            columns=columns,
        )
        problems.append(Problem(row.line, too_long))
    missing = ("",) * (columns - len(row.cells))
    return replace(row, cells=(*row.cells[:columns], *missing))


def _cell_too_long() -> str:
    return _("A cell has more than {characters_max} characters.", characters_max=CELL_CHARACTERS_MAX)


def row_problems(error: LmsError, lines: Sequence[int], id_column: str = "") -> list[Problem]:
    """The errors of single rows. `lines` are the line numbers of the rows in the request. `id_column`: what
    the file calls the field sourced_id."""
    problems = []
    for field, description in error.violations.items():
        row = _ROW_FIELD.fullmatch(field)
        if row is not None and int(row[1]) < len(lines):
            sentence = str(description)
            column = id_column if row[2] == "sourced_id" else row[2]
            named = f"{column}: {sentence}" if column else sentence
            problems.append(Problem(lines[int(row[1])], named))
    return problems
