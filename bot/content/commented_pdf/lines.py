"""Breaks text into lines, and these into runs of one font and one direction."""

import unicodedata
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cache
from itertools import groupby
from pathlib import Path

from bot.content.commented_pdf import fonts
from bot.content.commented_pdf.formulas import Formula, typeset
from documents.formulas.typed import typed_formulas

LEADING = 1.4
_MIRRORED = str.maketrans("()[]{}<>«»≤≥", ")(][}{><»«≥≤")
_SIDES = {"L": "L", "R": "R", "AL": "R", "EN": "N", "AN": "N"}
"""Left to right, right to left, or a number."""

Atom = str | Formula
"""A character or a formula."""


@dataclass(frozen=True, slots=True)
class Run:
    text: str
    font: fonts.Font
    is_reversed: bool
    width: float


@dataclass(frozen=True, slots=True)
class Line:
    runs: list[Run | Formula]
    """From left to right."""
    size: float
    ascent: float
    height: float

    @property
    def width(self) -> float:
        return sum(run.width for run in self.runs)


def lines_of(text: str, font: str, size: float, width: float) -> Iterator[Line]:
    """Breaks the text, at spaces if possible. Formulas are typeset, except in code."""
    for atoms in _paragraphs(text, font, size, width):
        levels, start, used = _levels(atoms), 0, 0.0
        widths = [size * _width(each, font) if isinstance(each, str) else each.width for each in atoms]
        for at, atom in enumerate(atoms):
            used += widths[at]
            stays = atom == " " or (isinstance(atom, str) and fonts.is_attached(atom))
            while used > width and at > start and not stays:
                cut = next((each for each in range(at, (start + at) // 2, -1) if atoms[each - 1] == " "), at)
                yield _line(atoms[start:cut], levels[start:cut], font, size)
                start, used = cut, sum(widths[cut : at + 1])
        yield _line(atoms[start:], levels[start:], font, size)


def _paragraphs(text: str, font: str, size: float, width: float) -> list[list[Atom]]:
    text = unicodedata.normalize("NFC", text).expandtabs(4)
    atoms: list[Atom] = list(text)
    for start, end in [] if font == fonts.FIXED else reversed(typed_formulas(text)):
        if formula := typeset(text[start:end], size, width):
            atoms[start:end] = [formula]
    paragraphs: list[list[Atom]] = [[]]
    for atom in atoms:
        if atom == "\n":
            paragraphs.append([])
        elif isinstance(atom, Formula):
            paragraphs[-1].append(atom)
        elif unicodedata.category(atom) != "Cc":
            paragraphs[-1].append(atom if fonts.font_of(atom, font) else fonts.MISSING)
    return paragraphs


@cache
def _width(character: str, font: str) -> float:
    """Joined letters are mostly narrower."""
    is_accent = unicodedata.category(character) == "Mn"
    return 0 if is_accent else fonts.width_of(character, fonts.font_of(character, font), 1)


def _levels(atoms: Sequence[Atom]) -> list[int]:
    """Simplifies Unicode's bidirectional algorithm. An odd level runs from right to left."""
    classes = [unicodedata.bidirectional(each) if isinstance(each, str) else "ON" for each in atoms]
    sides = [_SIDES.get(each, "") for each in classes]
    if "R" not in sides:
        return [0] * len(atoms)
    base = strong = next(each for each in sides if each in {"L", "R"})
    for at, name in enumerate(classes):
        joins_number = name == "ET" or (name in {"CS", "ES"} and sides[at + 1 : at + 2] == ["N"])
        if at and (name == "NSM" or (joins_number and sides[at - 1] == "N")):
            sides[at] = sides[at - 1]
        elif sides[at] == "N" and strong == "L":
            sides[at] = "L"
        strong = sides[at] if sides[at] in {"L", "R"} else strong
    level = {"L": 0 if base == "L" else 2, "R": 1, "N": 2}
    around = [base, *(each.replace("N", "R") for each in sides), base]
    levels: list[int] = []
    for side, group in groupby(sides):
        count = len(list(group))
        before, after = around[len(levels)], around[len(levels) + count + 1]
        levels += [level[side or (before if before == after else base)]] * count
    opened = []
    for at, atom in enumerate(atoms):
        if atom == "(":
            opened.append(at)
        elif atom == ")" and opened:
            levels[at] = levels[opened.pop()]
    return levels


def _line(atoms: Sequence[Atom], levels: Sequence[int], font: str, size: float) -> Line:
    runs = list(_runs(atoms, levels, font, size))
    for lowest in (2, 1):
        groups = groupby(runs, lambda each: each[0] >= lowest)  # noqa: B023
        runs = [each for turns, group in groups for each in list(group)[:: -1 if turns else 1]]
    formulas = [each for each in atoms if isinstance(each, Formula)]
    ascent = max([size, *(each.ascent for each in formulas)])
    descent = max([size * (LEADING - 1), *(each.descent for each in formulas)])
    return Line([run for _level, run in runs], size, ascent, ascent + descent)


def _runs(
    atoms: Sequence[Atom], levels: Sequence[int], wanted: str, size: float
) -> Iterator[tuple[int, Run | Formula]]:
    chosen = zip(levels, _fonts(atoms, wanted), atoms, strict=True)
    for (level, font), group in groupby(chosen, lambda each: each[:2]):
        own = [each[2] for each in group]
        yield from ((level, each) for each in own if isinstance(each, Formula))
        if text := "".join(each for each in own if isinstance(each, str)):
            if level % 2 and isinstance(font, str):
                text = text[::-1].translate(_MIRRORED)
            yield level, Run(text, font, bool(level % 2), fonts.width_of(text, font, size))


def _fonts(atoms: Sequence[Atom], wanted: str) -> Iterator[fonts.Font]:
    """Spaces, accents and joiners stay in a drawn run, whose letters they connect."""
    font: fonts.Font = ""
    for atom in atoms:
        if isinstance(atom, Formula):
            font = ""
        elif not (
            isinstance(font, Path) and (atom == " " or fonts.is_attached(atom)) and fonts.can_draw(font, atom)
        ):
            font = fonts.font_of(atom, wanted)
        yield font
