"""Reads the course total that a student aims for: a letter, a percentage, or "pass"."""

import re
from typing import NamedTuple

from bot.arguments.letter_scales import exact_percent
from bot.arguments.number_scales import numbers_summary
from bot.client import LetterScale
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from bot.core.numbers import parse_percent

PASS = "pass"  # noqa: S105
_PASSING = frozenset({PASS, "passed", "bestehen", "bestanden"})
_FAILING = frozenset({"f", "fx", "fail", "failed", "nichtbestanden", "5", "5+", "5-"})
_FAILING_IF_LAST = _FAILING | {"6", "u", "np", "nc"}
_NUMBER = re.compile(r"\d{1,3}(?:\.\d{1,2})?", re.ASCII)
_GRADE_MAX = 20
"""A higher number is a percentage, also without the sign."""


class Goal(NamedTuple):
    value: str | int
    """A letter of the scale, or hundredths of a percent."""
    notes: tuple[str, ...] = ()
    """How the words were understood, if that is not obvious."""

    @property
    def label(self) -> str:
        return self.value if isinstance(self.value, str) else exact_percent(self.value)


def read_goal(words: str, scale: LetterScale) -> Goal:
    """Raises BadValue if the words are neither a percentage nor one letter of the scale."""
    names, wanted = [letter.name for letter in scale.letters], _folded(words)
    if name := letter_called(words, scale):
        return Goal(name)
    if wanted in _PASSING and scale.pass_mark:
        return Goal(scale.pass_mark)
    number = wanted.removesuffix("%")
    if _NUMBER.fullmatch(number) and (number != wanted or parse_percent(number) > 100 * _GRADE_MAX):
        return Goal(parse_percent(number))
    if not names:
        raise BadValue(_("This course has no letter grades and no pass mark here, so I need a percentage."))
    if scale.numbers:
        unknown = _("“{goal}” is not a grade of this course.", goal=phrases.shorten(words))
        raise BadValue(f"{unknown} {letters_line(scale)}")
    if wanted not in _PASSING:
        unknown = _("“{goal}” is not a letter of this course.", goal=phrases.shorten(words))
        raise BadValue(f"{unknown} {letters_line(scale)}")
    if not (lowest := _lowest_passing(names)):
        raise BadValue(f"{_('I do not know which letters pass.')} {letters_line(scale)}")
    note = _("I take {letter} as the lowest passing grade. The syllabus may ask for more.", letter=lowest)
    return Goal(lowest, (note,))


def letter_called(words: str, scale: LetterScale) -> str:
    """The letter as the scale spells it. Empty unless exactly one fits."""
    names, wanted = [letter.name for letter in scale.letters], _folded(words)
    same = [name for name in names if name == words] or [name for name in names if _folded(name) == wanted]
    return same[0] if len(same) == 1 else ""


def letters_line(scale: LetterScale) -> str:
    if scale.numbers:
        return numbers_summary(scale.numbers)
    return _("The letters are: {letters}.", letters="; ".join(letter.name for letter in scale.letters))


def _lowest_passing(names: list[str]) -> str:
    """The lowest letter that passes, if the names say which fail. `names` begins with the highest."""
    if named := [name for name in names if _folded(name) in _PASSING]:
        return named[-1]
    if _folded(names[-1]) not in _FAILING_IF_LAST:
        return ""
    return next((name for name in reversed(names[:-1]) if _folded(name) not in _FAILING), "")


def _folded(name: str) -> str:
    """The same for "b +" and "B+", and for "2", "2,0" and "2.0"."""
    plain = re.sub("[–−]", "-", "".join(name.casefold().split())).replace(",", ".")
    return re.sub(r"(?<=\d)\.0+$|(?<=\d\.\d)0$", "", plain)
