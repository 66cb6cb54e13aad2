"""The only readers of tables: `delimited.read_rows` for CSV files, `workbook.read_workbook` for xlsx."""

from collections.abc import Sequence
from dataclasses import dataclass

COLUMNS_MAX = 200
TITLE_ROWS_MAX = 20


@dataclass(slots=True)  # a frozen one takes several times as long to create
class Row:
    """A row with content. `cells` are trimmed, and include the hidden ones."""

    line: int
    """Where the row begins, counted from 1."""
    cells: tuple[str, ...]
    hidden: frozenset[int] = frozenset()
    """The places of the cells whose content a spreadsheet does not show."""
    uncalculated: frozenset[str] = frozenset()
    """The cells that show a formula, because the workbook was saved without its result."""

    @property
    def visible(self) -> tuple[str, ...]:
        if not self.hidden:
            return self.cells
        return tuple("" if place in self.hidden else cell for place, cell in enumerate(self.cells))


def header_row(rows: Sequence[Sequence[str]]) -> int:
    """The place of the row with the column names. Programs write titles and dates above it."""
    widths = [sum(map(bool, row)) for row in rows[:TITLE_ROWS_MAX]]
    widest = max(widths, default=0)
    return next((place for place, width in enumerate(widths) if width > 1 and 2 * width >= widest), 0)
