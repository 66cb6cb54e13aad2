"""The last column of an exported table repeats each student's scores, so that an import can tell which cells
were edited.

A cell looks like "ada A1:8.5 A3:EX". It is a text, which spreadsheets leave as it is, and it names its
student, so it stays right if the other columns are sorted without it.
"""

from collections.abc import Mapping, Sequence

from bot.content.tables.csv_files import ImportedTable

COLUMN = "Current Points at export"
"""Canvas ignores a column with "Current Points" in its name."""


def exported_cell(username: str, scores: Mapping[str, str]) -> str:
    """`scores` has the student's cells by assignment id."""
    return " ".join([username, *(f"{id_}:{score}" for id_, score in scores.items() if score)])


def read_exported(sheet: ImportedTable) -> dict[str, Mapping[str, str]]:
    """Returns the exported cells by username and assignment id. A table without the column has none."""
    if COLUMN not in sheet.columns:
        return {}
    place = sheet.columns.index(COLUMN)
    cells = (row.cells[place].split() for row in sheet.rows)
    return {words[0]: _scores(words[1:]) for words in cells if words}


def _scores(words: Sequence[str]) -> dict[str, str]:
    return {id_: score for id_, _colon, score in (word.partition(":") for word in words)}
