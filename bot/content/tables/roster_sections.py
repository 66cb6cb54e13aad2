"""Reads the sections of a roster: which columns have them, and which names a cell has."""

import re
from collections import Counter
from collections.abc import Iterable, Sequence, Set

from bot.content.tables.columns import PLACEHOLDERS, plain

_SECTION = re.compile(
    r"(course|class|lab|registration|discussion|recitation)?sections?(names?|\(s\))?|sec\.?|lab|recitation|discussion"
    r"|(tutorial|lab|seminar|practical|exercise)(group)?|(übungs|praktikums|seminar|tutoriums)gruppe|übung|tutorium"
)
_SECTION_ID = re.compile(r"section(id|number|no\.?|code|#)|sissectionid|childcourseid|crn")
_GROUP = re.compile(r"(groups?|gruppen?)(name)?\d?")
_CLASS = re.compile(r"class|klasse|period|cohort\d?")
_NOTHING = PLACEHOLDERS | {"nogroup", "nogroups", "keinegruppe", "keinegruppen"}
_SEPARATOR = re.compile(
    r"[;|\n]|,(?![^()]{0,200}+\))(?!\s*\d\d?(?::\d\d|\s*[-–]\s*\d|\s*[ap]m\b))", re.IGNORECASE
)
"""Separates the sections in a cell, but not at the commas of "Lab (Mon, room 2)" and "Mon, 10:15"."""
_AND = re.compile(r" (?:and|und) ")
_BARE = re.compile(r"\d+|\w\d*")
CELL_CHARACTERS_READ = 3_000
"""More could keep the patterns busy for long."""


def section_columns(names: Sequence[str]) -> list[int]:
    """The positions of the columns with sections. Names are preferred to ids, groups and classes."""
    for kind in (_SECTION, _SECTION_ID, _GROUP, _CLASS):
        if found := [place for place, name in enumerate(names) if kind.fullmatch(plain(name))]:
            return found
    return []


def read_sections(columns: Sequence[str], rows: Sequence[Sequence[str]]) -> list[tuple[str, ...]]:
    """The sections in each row, which has a cell for each of the `columns`. With the columns "Lab" and
    "Discussion", the cells "1" and "1" are "Lab 1" and "Discussion 1"."""
    are_alike = len({re.sub(r"\d", "", plain(name)) for name in columns}) < 2
    parts = [[_parts(cell) for cell in row] for row in rows]
    alone = {part for row in parts for cell in row for part in cell if not _AND.search(part)}
    found = []
    for row in parts:
        names = [
            name if are_alike or not _BARE.fullmatch(name) else f"{column} {name}"
            for column, cell in zip(columns, row, strict=True)
            for part in cell
            for name in _joined_by_and(part, alone)
        ]
        found.append(tuple(dict.fromkeys(names)))
    return found


def _parts(cell: str) -> list[str]:
    first, *more = (
        " ".join(part.replace(",", " ").split()) for part in _SEPARATOR.split(cell[:CELL_CHARACTERS_READ])
    )
    parts = [first, *(part.removeprefix("and ") for part in more)]
    return [part for part in parts if plain(part) not in _NOTHING]


def _joined_by_and(part: str, alone: Set[str]) -> list[str]:
    """Canvas writes two sections as "Lab 1 and Lecture 2", but "Logic and Sets 2" is one."""
    for match in _AND.finditer(part):
        pair = [part[: match.start()], part[match.end() :]]
        if not alone.isdisjoint(pair) or all(re.search(r"\d|\b[A-Z]$", name) for name in pair):
            return pair
    return [part]


def count_members(sections: Iterable[Sequence[str]]) -> list[tuple[str, int]]:
    """The size of each section, sorted by name. Names that differ only in case are one section."""
    spelling: dict[str, str] = {}
    counts = Counter(spelling.setdefault(name.casefold(), name) for own in sections for name in own)
    return sorted(counts.items())
