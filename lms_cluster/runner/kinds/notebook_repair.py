"""Gives a submitted notebook the instructor's metadata and test cells again.

nbgrader finds cells by their metadata. It stops at a copied cell, and gives 0 for a test that it does not
find. The student's cells stay in their order, so they run as with "Run all".
"""

import json
import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any, Final, NamedTuple

from lms_cluster.runner.reports import BrokenTests
from protos.rules.failure_reasons import FailureReason

_HIDDEN: Final = re.compile(r"(?m)^.*BEGIN HIDDEN TESTS[\s\S]*?(?:END HIDDEN TESTS.*|\Z)")
_CELLS_MAX: Final = 2_000


class _Cell(NamedTuple):
    type: str
    text: str
    marks: dict[str, Any]
    """This is nbgrader's metadata."""
    name: str
    """This is its grade_id."""
    released: str
    """This is the text without hidden tests and white space."""


@dataclass
class Repair:
    content: bytes = b""
    damage: list[str] = field(default_factory=list)
    doubtful: set[str] = field(default_factory=set)
    """These test cells may fail only because of the damage."""


def repaired(name: str, source: bytes, submitted: bytes) -> Repair:
    """Raises BrokenTests."""
    if not (instructors := _read(source)):
        raise BrokenTests(f"Your {name} cannot be read. Save it with Jupyter, and send the tests again.")
    if not (students := _read(submitted)):
        raise BrokenTests(
            f"The submitted {name} cannot be read as a notebook. Ask the student for another copy.",
            FailureReason.DAMAGED_NOTEBOOK,
        )
    (given, metadata), cells = instructors, students[0]
    places, repair = _places(given, cells), Repair()
    ordered = {(place, len(given)): _written(cell.type, cell.text, {}) for place, cell in enumerate(cells)}
    last, lacks_answer, is_unclear = -1, False, False
    for number, (cell, place) in enumerate(zip(given, places, strict=True)):
        last = max(last, -1 if place is None else place)
        if not cell.name:
            continue
        copies, is_answer = [each for each in cells if each.name == cell.name], cell.marks.get("solution")
        if len(copies) != 1:
            repair.damage.append(f"{cell.name} is {'copied' if copies else 'missing or has no metadata'}")
        is_unclear |= cell.type == "code" and len({each.released for each in copies}) > 1
        following = min(
            (each for each in places[number:] if each is not None and each > last), default=len(cells)
        )
        if place is not None:
            ordered[place, len(given)] = _written(cell.type, cells[place].text, cell.marks)
        elif is_answer:
            lacks_answer = True
            is_unclear |= cell.type == "code" and following == last + 1  # it may be retyped below its test
        else:  # nbgrader fills in its text. A test must follow a retyped answer, and given code precede it.
            ordered[following if cell.marks.get("grade") else last + 1, number] = _written(
                cell.type, "", cell.marks
            )
        if not is_answer and (is_unclear or (lacks_answer and place is None)):
            repair.doubtful.add(cell.name)
    notebook = {"cells": [ordered[key] for key in sorted(ordered)], "metadata": metadata}
    repair.content = json.dumps(notebook | {"nbformat": 4, "nbformat_minor": 4}).encode()
    return repair


def for_otter(submitted: bytes) -> bytes:
    """Otter starts the kernel that the notebook names, such as conda-base-py, but a run has one Python. It
    also refuses tests in a notebook without OK_FORMAT, which its old versions did not write."""
    with suppress(ValueError, KeyError, TypeError, AttributeError, RecursionError):
        notebook = json.loads(submitted)
        metadata = notebook["metadata"]
        if (kernel := metadata.get("kernelspec", {})).get("language") == "python":
            kernel["name"] = "python3"
        metadata.get("otter", {}).setdefault("OK_FORMAT", True)
        return json.dumps(notebook).encode()
    return submitted


def _places(given: Sequence[_Cell], cells: Sequence[_Cell]) -> list[int | None]:
    """Returns the position of each given cell among the student's, by its name or else by its text."""
    places: list[int | None] = []
    names, free = {cell.name for cell in given} - {""}, dict(enumerate(cells))
    for cell in given:
        fits = {
            place: (bool(each.name), each.type == cell.type, each.released == cell.released)
            for place, each in free.items()
            if (each.name == cell.name if each.name in names else each.released == cell.released != "")
        }
        # Like nbgrader, this takes the last copy. Equal texts without a name are taken in their order.
        best = max(
            fits, key=lambda place: (fits[place], place if cells[place].name else -place), default=None
        )
        places.append(best)
        if best is not None:
            del free[best]
    return places


def _read(content: bytes) -> tuple[list[_Cell], object] | None:
    """Returns the cells and the notebook's metadata, or None if it is no notebook."""
    cells = []
    try:
        notebook = json.loads(content.decode(errors="replace"), strict=False)
        if len(notebook["cells"]) > _CELLS_MAX:
            return None
        for cell in notebook["cells"]:
            text, marks = "".join(cell["source"]), (cell.get("metadata") or {}).get("nbgrader") or {}
            is_marked = any(map(marks.get, ("grade", "solution", "locked", "task")))
            name = str(marks.get("grade_id", "")) if is_marked else ""
            released = "".join(_HIDDEN.sub("", text).split())
            cells.append(_Cell(str(cell["cell_type"]), text, marks, name, released))
    except ValueError, KeyError, TypeError, AttributeError, RecursionError:
        return None
    return cells, notebook.get("metadata", {})


def _written(type_: str, text: str, marks: dict[str, Any]) -> dict[str, object]:
    cell: dict[str, object] = {"cell_type": type_, "source": text, "metadata": marks and {"nbgrader": marks}}
    return cell | {"outputs": [], "execution_count": None} if type_ == "code" else cell
