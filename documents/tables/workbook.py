"""Excel workbooks (xlsx): their cells as text, and what is hidden.

openpyxl reads the list of sheets. The rows and texts are read here, because its read-only mode says
neither what is hidden or struck nor which formulas lack a result. It is imported late: it loads slowly.
"""

import re
import warnings
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from datetime import date, datetime, time
from itertools import islice
from typing import Any

lazy from openpyxl.reader.excel import ExcelReader
lazy from openpyxl.styles.numbers import BUILTIN_FORMATS, is_date_format, is_timedelta_format
lazy from openpyxl.utils import column_index_from_string
lazy from openpyxl.utils.datetime import from_excel
lazy from openpyxl.xml.constants import SHARED_STRINGS
lazy from openpyxl.xml.functions import fromstring, iterparse

from documents.archives import Archive, ArchiveError, Fault, has_member
from documents.formulas.markup import index_text
from documents.hidden.findings import Unseen
from documents.layout import struck_text
from documents.tables import Row

DIGITS_MAX = 15
"""Excel rounds longer numbers."""
SHEET_COLUMNS = 16_384
CELLS_MAX = 4_000_000
"""The cells of a workbook, including the empty cells and rows before others."""
CHARACTERS_MAX = 32_000_000
"""The characters of all cells together. Any number of cells can refer to the same long text."""
UNPACKED_BYTES_MAX = 32 * 1024 * 1024
ELEMENTS_MAX = 600_000
"""The limit for the elements of all XML parts together. A cell has two or three, and openpyxl needs hundreds
of bytes for each."""

_MAIN = "{http://schemas.openxmlformats.org/spreadsheetml/2006/main}"
_COLUMN, _ROW, _VALUE = f"{_MAIN}col", f"{_MAIN}row", f"{_MAIN}v"
_STYLES = "xl/styles.xml"
_RETURN = "_x000D_"
"""How Excel stores the carriage return of a pasted line."""
_MERGED = re.compile(rb"""mergeCell\s+ref=["']([A-Z]{1,3})(\d{1,7}):([A-Z]{1,3})(\d{1,7})["']\s*/?>""")
_NOT_CALCULATED = re.compile(
    rb"""<(?:\w+:)?calcPr\b(?:[^<>]*(?:fullCalcOnLoad=["'][1t]|calcCompleted=["'][0f])"""
    rb"""|(?=[^<>]*calcMode=["']manual)[^<>]*calcOnSave=["'][0f])"""
)
"""The workbook says that the stored results of its formulas may be out of date."""
_FORMAT_LITERAL = re.compile(r'"[^"]*"|[\\_*].')
_HIDES_NUMBERS = re.compile(r'[" ;]*|(?:[" ]*;){3}.*')
_HIDES_TEXTS = re.compile(r'(?:[^;]*+;){3}[" ]*')
_FORMAT_CHARACTERS_MAX = 255
_COLOURS = {"theme=0": "FFFFFF", "indexed=9": "FFFFFF", "theme=1": "000000", "indexed=8": "000000"}


_BESIDE_CELLS = {
    Unseen.COMMENTS: re.compile(rb"<(?:\w++:)?(?:comment|threadedComment)\s"),
    # Conditional formatting in white without a fill, or with a format that shows nothing.
    Unseen.TEXT: re.compile(
        rb'<dxf>(?:(?!</dxf>).){0,500}?(?:formatCode=";;;"|(?:rgb="..FFFFFF"|theme="0") ?/></font></dxf>)'
    ),
    Unseen.CHANGES: re.compile(rb"<(?:\w++:)?revisions\b"),
    Unseen.OBJECTS: re.compile(rb"""<(?:\w++:)?cNvPr\b[^<>]*\bhidden=["'](?:1|true)"""),
}


@dataclass(frozen=True, slots=True)
class Worksheet:
    """One tab of a workbook, with the cells of its rows."""

    name: str
    rows: list[Row]
    struck_by_rule: str = ""
    """A range, such as B2:B9, that conditional formatting may cross out. Its condition is not evaluated."""
    has_stale_results: bool = False
    """The workbook marks the saved results of this sheet's formulas as out of date."""


@dataclass(frozen=True, slots=True)
class Workbook:
    sheets: list[Worksheet]
    """Without the hidden ones."""
    hidden: frozenset[Unseen]


@dataclass(slots=True)
class _Merge:
    """A range of cells that shows only the text of its first cell."""

    lines: range
    places: range
    text: str = ""


def is_workbook(content: bytes) -> bool:
    return has_member(content, "xl/workbook.xml")


def first_texts(archive: Archive, bytes_read: int) -> list[str]:
    """The texts that were stored first, also hidden ones, found without parsing. Raises ArchiveError."""
    parts = (path for path in ("xl/sharedStrings.xml", "xl/worksheets/sheet1.xml") if path in archive)
    found = (re.findall(rb"<t\b[^<>]*+>([^<]*+)", archive.read_part(path)[:bytes_read]) for path in parts)
    return [text.decode(errors="replace") for text in next(filter(None, found), [])]


def _open_small(content: bytes) -> Archive:
    archive = Archive(content, UNPACKED_BYTES_MAX)
    if sum(part.count(b"<") - part.count(b"</") for _path, part in archive.xml_parts()) > ELEMENTS_MAX:
        raise ArchiveError(Fault.TOO_LARGE)
    return archive


def read_workbook(
    content: bytes, open_archive: Callable[[bytes], Archive] = _open_small, rows_max: int | None = None
) -> Workbook:
    """Reads `rows_max` rows of each sheet. A process with a limit on its memory can pass an `open_archive`
    that accepts larger files. Raises ArchiveError."""
    archive = open_archive(content)
    try:
        return _Reader(archive).read(rows_max)
    except ArchiveError, MemoryError:
        raise
    except Exception as error:  # openpyxl fails in many ways on a file that is not as it expects
        raise ArchiveError(Fault.DAMAGED) from error


class _Reader:
    def __init__(self, archive: Archive) -> None:
        # Its warnings quote cells and names, which must not reach the log.
        warnings.filterwarnings("ignore", module="openpyxl")
        self._hidden: set[Unseen] = set()
        self._column_number = column_index_from_string
        self._cells = self._characters = 0
        self._book = ExcelReader(archive.copy_for_library(self._note_hidden), keep_links=False)
        self._book.read_manifest()
        self._book.read_workbook()
        self._texts = list(self._shared_texts())
        self._is_calculated = not _NOT_CALCULATED.search(
            archive.read_part(self._book.parser.workbook_part_name)
        )
        styles = fromstring(archive.read_part(_STYLES) if _STYLES in archive else b"<none/>")
        self._formats = _formats(styles)
        self._striking = {str(at) for at, each in enumerate(styles.findall("{*}dxfs/*")) if _strikes(each)}
        self._struck_by_rule: dict[str, str] = {}
        self._has_stale_results = False

    def _shared_texts(self) -> Iterator[tuple[str, str]]:
        """Yields each text as an ordinary cell shows it, and as a struck one does."""
        if part := self._book.package.find(SHARED_STRINGS):
            for _event, element in iterparse(self._book.archive.open(part.PartName[1:])):
                if element.tag == f"{_MAIN}si":
                    yield _rich_text(element, is_struck=False), _rich_text(element, is_struck=True)
                    element.clear()

    def _note_hidden(self, path: str, part: bytes) -> bytes:
        if not path.startswith("xl/worksheets/sheet"):
            self._hidden.update(kind for kind, sign in _BESIDE_CELLS.items() if sign.search(part))
        return part

    def read(self, rows_max: int | None) -> Workbook:
        sheets = []
        for sheet, part in self._book.parser.find_sheets():
            if sheet.state in {"hidden", "veryHidden"}:
                self._hidden.add(Unseen.SHEETS)
            elif part.target in self._book.valid_files and "chartsheet" not in part.Type:
                self._has_stale_results = False
                rows = list(islice(self._rows(part.target), rows_max))
                struck = self._struck_by_rule.get(part.target, "")
                sheets.append(Worksheet(sheet.name, rows, struck, self._has_stale_results))
        return Workbook(sheets, frozenset(self._hidden))

    def _rows(self, path: str) -> Iterator[Row]:
        line, hidden_columns = 0, set[int]()
        waiting, merges = self._merges(path), list[_Merge]()
        for _event, element in iterparse(self._book.archive.open(path)):
            if element.tag == _COLUMN and self._is_hidden(element, "width"):
                places = range(int(element.get("min")) - 1, min(int(element.get("max")), SHEET_COLUMNS))
                self._count(len(places))
                hidden_columns.update(places)
            elif element.tag.endswith("}conditionalFormatting"):
                if _strikes(element) or any(rule.get("dxfId") in self._striking for rule in element):
                    self._struck_by_rule[path] = element.get("sqref") or element.findtext("{*}sqref", "")
            elif element.tag == _ROW:
                above, line = line, int(float(element.get("r", line + 1)))
                row = self._row(line, element, hidden_columns)
                element.clear()
                while waiting and waiting[-1].lines.start <= line:
                    merges.append(waiting.pop())
                if merges := [each for each in merges if line in each.lines]:
                    row = self._merged(row, merges)
                self._count(abs(line - above) + len(row.cells), sum(map(len, row.cells)))
                if any(row.cells):
                    yield row

    def _merges(self, path: str) -> list[_Merge]:
        """Returns the lowest one first. A sheet lists them after its rows, so they are searched for."""
        found = []
        for merge in _MERGED.finditer(self._book.archive.read(path)):
            left, right = (self._column_number(each.decode()) for each in merge.group(1, 3))
            found.append(_Merge(range(int(merge[2]), int(merge[4]) + 1), range(left - 1, right)))
        return sorted(found, key=lambda each: -each.lines.start)

    def _merged(self, row: Row, merges: list[_Merge]) -> Row:
        """Drops what merged cells cover, and repeats their text in each row that has content of its own."""
        texts, repeated = dict(enumerate(row.cells)), {}
        for merge in merges:
            first = merge.places.start
            covered = range(first, min(merge.places.stop, len(row.cells)))
            self._count(len(covered) or 1)
            if row.line == merge.lines.start:
                merge.text, covered = "" if first in row.hidden else texts.get(first, ""), covered[1:]
            elif merge.text:
                repeated[first] = merge.text
            if {texts.pop(place, "") for place in covered} - {"", merge.text}:
                self._hidden.add(Unseen.ROWS)
        return replace(row, cells=_in_order(texts | repeated if any(texts.values()) else {}))

    def _count(self, cells: int, characters: int = 0) -> None:
        self._cells += cells
        self._characters += characters
        if self._cells > CELLS_MAX or self._characters > CHARACTERS_MAX:
            raise ArchiveError(Fault.TOO_LARGE)

    def _is_hidden(self, row_or_column: Any, size: str) -> bool:
        is_hidden = row_or_column.get("hidden") in {"1", "true"} or float(row_or_column.get(size) or 1) < 0.1
        if is_hidden:
            self._hidden.add(Unseen.ROWS)
        return is_hidden

    def _row(self, line: int, row: Any, hidden_columns: set[int]) -> Row:
        texts, hidden, uncalculated = {}, set(), set()
        place, is_hidden = -1, self._is_hidden(row, "ht")
        for cell in row.findall(f"{_MAIN}c"):
            letters = cell.get("r", "").rstrip("0123456789")
            place = self._column_number(letters) - 1 if letters else place + 1
            if not len(cell):
                continue  # it has only a style
            # Some programs name a style that they do not save.
            format_ = self._formats.get(cell.get("s", "0"), _GENERAL)
            text = self._text(cell, format_)
            may_be_stale = not self._is_calculated and cell.find(f"{_MAIN}f") is not None
            # XlsxWriter saves 0 as the result of every formula.
            lacks_value = not text or (may_be_stale and cell.findtext(_VALUE) == "0")
            if lacks_value and (formula := _formula_without_result(cell)):
                text = formula
                uncalculated.add(text)
            elif may_be_stale:
                self._has_stale_results = True
            if text and (is_hidden or place in hidden_columns or format_.hides(cell.get("t", "n"))):
                self._hidden.add(Unseen.ROWS)
                hidden.add(place)
            elif text and format_.is_faint:
                self._hidden.add(Unseen.TEXT)
            texts[place] = text
        return Row(line, _in_order(texts), frozenset(hidden), frozenset(uncalculated))

    def _text(self, cell: Any, format_: _Format) -> str:
        kind, stored = cell.get("t", "n"), str(cell.findtext(_VALUE, "")).strip()
        if kind == "inlineStr":
            return "".join(
                _rich_text(each, is_struck=format_.is_struck) for each in cell.findall(f"{_MAIN}is")
            )
        if stored and kind == "s":
            return self._texts[int(stored)][format_.is_struck]
        value = self._value(kind, stored, format_)
        return struck_text(value) if format_.is_struck else value

    def _value(self, kind: str, stored: str, format_: _Format) -> str:
        if stored and kind == "b":
            return "FALSE" if stored == "0" else "TRUE"
        if stored and kind == "n":
            return format_.date(stored, self._book.wb.epoch) if format_.is_date else format_.number(stored)
        return stored.removesuffix("T00:00:00") if kind == "d" else stored


def _rich_text(text: Any, *, is_struck: bool) -> str:
    """Marks what is struck, raised or lowered. A run without a font has that of its cell."""
    pieces = [""]
    for run in (text, *text.findall(f"{_MAIN}r")):
        words, font = run.findtext(f"{_MAIN}t", "").replace(_RETURN, ""), run.find(f"{_MAIN}rPr")
        position = None if font is None else font.find(f"{_MAIN}vertAlign")
        if words.strip() and position is not None and position.get("val") != "baseline":
            words = index_text(words, pieces[-1], is_raised=position.get("val") == "superscript")
        pieces.append(struck_text(words) if (is_struck if font is None else _strikes(font)) else words)
    return "".join(pieces).replace("_x005F_", "_").strip()


def _strikes(font: Any) -> bool:
    return any(each.get("val") not in {"0", "false"} for each in font.iter(f"{_MAIN}strike"))


def _in_order(texts: dict[int, str]) -> tuple[str, ...]:
    return tuple(texts.get(place, "") for place in range(max(texts, default=-1) + 1))


def _formula_without_result(cell: Any) -> str:
    """Programs other than spreadsheets save formulas without results. An empty text is a result."""
    formula = cell.findtext(f"{_MAIN}f")
    has_result = cell.get("t") in {"str", "s"} and cell.find(_VALUE) is not None
    return "" if formula is None or has_result else f"={formula or '…'}"


@dataclass(frozen=True, slots=True)
class _Format:
    """How a cell is shown. Only what changes its meaning is applied: a number keeps all its decimals."""

    code: str = "General"
    is_date: bool = False
    is_duration: bool = False
    is_percent: bool = False
    is_struck: bool = False
    is_faint: bool = False
    """The text has the colour of its cell. The style of a table may still show it."""

    def hides(self, kind: str) -> bool:
        """A code has sections for positive numbers, negative ones, zero and texts, so ;;; shows nothing."""
        return ";" in self.code and bool(
            (_HIDES_NUMBERS if kind == "n" else _HIDES_TEXTS).fullmatch(self.code)
        )

    def number(self, stored: str) -> str:
        if self.is_percent:
            return f"{100 * float(stored):.12g}%"
        if len(stored.rstrip("0")) > DIGITS_MAX and stored.isdecimal():
            return stored  # no spreadsheet has rounded it
        # Binary fractions make 17.499999999999996 of 17.5.
        text = f"{float(stored):.{DIGITS_MAX}g}"
        return text.zfill(len(self.code)) if text.isdecimal() and not self.code.strip("0") else text

    def date(self, stored: str, epoch: datetime) -> str:
        try:
            value = from_excel(float(stored), epoch, timedelta=self.is_duration)
        except OverflowError, ValueError:
            return "#VALUE!"
        return value.isoformat().removesuffix("T00:00:00") if isinstance(value, date | time) else str(value)


_GENERAL = _Format()


def _formats(root: Any) -> dict[str, _Format]:
    """The format of each style, by its number."""
    codes = BUILTIN_FORMATS | {
        int(each.get("numFmtId")): (each.get("formatCode") or _GENERAL.code)[:_FORMAT_CHARACTERS_MAX]
        for each in root.findall(f"{_MAIN}numFmts/{_MAIN}numFmt")
    }
    formats = {
        id_: _Format(
            code, is_date_format(code), is_timedelta_format(code), "%" in _FORMAT_LITERAL.sub("", code)
        )
        for id_, code in codes.items()
    }
    inks = _colours(root.findall("{*}fonts/*"), "{*}color", "000000")
    struck = {str(number) for number, font in enumerate(root.findall("{*}fonts/*")) if _strikes(font)}
    papers = _colours(root.findall("{*}fills/*"), "*[@patternType='solid']/{*}fgColor", "FFFFFF")
    return {
        str(number): replace(
            formats.get(int(each.get("numFmtId", 0)), _GENERAL),
            is_struck=each.get("fontId") in struck,
            is_faint=inks.get(each.get("fontId")) == papers.get(each.get("fillId"), "FFFFFF"),
        )
        for number, each in enumerate(root.findall(f"{_MAIN}cellXfs/{_MAIN}xf"))
    }


def _colours(fonts_or_fills: list[Any], path: str, default: str) -> dict[str, str]:
    """The colour of each, by its number, in a form that can be compared."""
    colours = {}
    for number, each in enumerate(fonts_or_fills):
        values: dict[str, str] = next((colour.attrib for colour in each.iterfind(path)), {})
        name = " ".join(f"{key}={value}" for key, value in sorted(values.items()))
        colours[str(number)] = values.get("rgb", "")[-6:].upper() or _COLOURS.get(name, name) or default
    return colours
