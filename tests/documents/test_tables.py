"""What the reader of workbooks makes of cells, and of the ways to hide them."""

import random
from datetime import date, time, timedelta

import pytest
from openpyxl import Workbook
from openpyxl.comments import Comment
from openpyxl.styles import Color, Font, PatternFill

from documents.hidden.findings import Unseen
from documents.tables.workbook import read_workbook
from tests.documents.office_files import saved

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("value", "code", "text"),
    [
        (4711, "000000", "004711"),
        (410231, "#,##0.00", "410231"),
        (7.25, "0", "7.25"),
        (0.7 + 0.1, "General", "0.8"),
        (0.85, "0%", "85%"),
        (85, '0"%"', "85"),
        (0, "0;-0;;@", "0"),
        (1234567890123450, "0", "1.23456789012345e+15"),
        (1234567890123456, "0", "1234567890123456"),
        (date(2026, 1, 2), "d-mmm", "2026-01-02"),
        (time(3, 1), "h:mm", "03:01:00"),
        (timedelta(hours=2), "[h]:mm", "2:00:00"),
        ("410231_x000D_", "@", "410231"),
        (False, "General", "FALSE"),
        ("=B1+1", "General", "=B1+1"),
    ],
)
def test_a_cell_keeps_its_meaning(value: object, code: str, text: str) -> None:
    book = Workbook()
    book.active.cell(1, 1, value).number_format = code
    assert read_workbook(saved(book)).sheets[0].rows[0].visible == (text,)


@pytest.mark.parametrize(
    ("ink", "paper", "is_unseen"),
    [
        ("FFFFFF", None, True),
        (Color(theme=0), None, True),
        (None, "FF000000", True),
        ("FFFFFF", "000080", False),
    ],
)
def test_text_in_the_colour_of_its_cell_needs_a_yes(ink: object, paper: str | None, is_unseen: bool) -> None:
    book = Workbook()
    cell = book.active.cell(1, 1, 42)
    cell.font, cell.fill = Font(color=ink), PatternFill("solid", paper) if paper else PatternFill()
    assert read_workbook(saved(book)).hidden == ({Unseen.TEXT} if is_unseen else set())


@pytest.mark.parametrize("seed", range(30))
def test_exactly_the_cells_that_a_spreadsheet_shows_are_visible(seed: int) -> None:
    chance, book = random.Random(seed), Workbook()
    sheet, kinds = book.active, set()
    shown = {sheet.cell(row, column, f"w{row}{column}") for row in range(2, 7) for column in range(1, 6)}
    for way in chance.sample(["row", "height", "columns", "format", "sheet", "comment"], seed % 4):
        cell = sheet.cell(chance.randint(2, 6), chance.randint(1, 5))
        kinds.add({"sheet": Unseen.SHEETS, "comment": Unseen.COMMENTS}.get(way, Unseen.ROWS))
        if way in {"row", "height"}:
            setattr(sheet.row_dimensions[cell.row], *(("hidden", True) if way == "row" else ("height", 1e-9)))
            shown -= set(sheet[cell.row])
        elif way == "columns":
            sheet.column_dimensions.group("B", "D", hidden=True)
            shown = {each for each in shown if each.column in {1, 5}}
        elif way == "format":
            cell.number_format = ";;;"
            shown.discard(cell)
        elif way == "sheet":
            other = book.create_sheet("Key")
            other["A1"], other.sheet_state = "secret", chance.choice(["hidden", "veryHidden"])
        else:
            cell.comment = Comment("secret", "Grace")
    read = read_workbook(saved(book))
    visible = {cell for each in read.sheets for row in each.rows for cell in row.visible if cell}
    assert (visible, read.hidden) == ({each.value for each in shown}, kinds)
