"""The cells of a notebook in any version of the format."""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, NamedTuple

from documents.text import with_line_feeds

Cell = dict[str, Any]


@contextmanager
def opened(text: str) -> Iterator[tuple[dict[str, Any], list[list[Cell]]]]:
    """The notebook, and the cells of each of its sheets. Raises ValueError for a broken notebook, also if
    that shows only in the `with` block."""
    try:
        notebook = json.loads(text)
        yield notebook, [sheet["cells"] for sheet in notebook.get("worksheets", [notebook])]
    except (AttributeError, LookupError, TypeError, RecursionError) as error:
        raise ValueError("not a notebook") from error


def source_key(cell: Cell) -> str:
    return "input" if "input" in cell else "source"


def source_of(cell: Cell) -> str:
    return with_line_feeds("".join(cell.get(source_key(cell), "")))


class Source(NamedTuple):
    text: str
    is_code: bool
    has_output: bool = False
    """It has run without an error."""


def sources_of(text: str) -> list[Source]:
    """The cells as they were typed. Raises ValueError."""
    with opened(text) as (_notebook, sheets):
        return [
            Source(
                source_of(cell),
                cell.get("cell_type") == "code",
                any(
                    isinstance(each, dict) and each.get("output_type") != "error"
                    for each in cell.get("outputs", ())
                ),
            )
            for cells in sheets
            for cell in cells
        ]


def source_text(text: str) -> str:
    """Raises ValueError."""
    return "\n\n".join(filter(None, (each.text.strip("\n") for each in sources_of(text))))
