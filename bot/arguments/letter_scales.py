"""Reads a scale of letter grades as syllabi write it, and describes it."""

import re
from collections import Counter
from collections.abc import Sequence
from contextlib import suppress

from bot import arguments
from bot.arguments.named_lists import named_items
from bot.arguments.number_scales import conversion_line, is_number_scale, numbers_summary, pass_mark_line
from bot.client import (
    CourseRules,
    Letter,
    LetterScale,
)
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Table
from bot.core.declarations.inputs import Cells, Column, Kind, Rows
from bot.core.i18n import N_, _, percentage
from bot.core.numbers import parse_percent
from bot.core.parsing.parser import quote
from bot.core.richtext import Content
from protos.limits import LETTER_CHARACTERS_MAX, LETTERS_MAX

EXAMPLE = "A 90, B 80, C 70, D 60, F"
STANDARD = "A 93, A- 90, B+ 87, B 83, B- 80, C+ 77, C 73, C- 70, D+ 67, D 63, D- 60, F"
NUMERIC_NAME_MAX = 20
"""The highest number that can be the name of a grade, such as 1.3 or 15."""

_DASHES = str.maketrans(dict.fromkeys("‐‑‒–—−", "-"))
_NUMBER = r"(?<![\d.,])[0-9]{1,3}(?:[.,][0-9]{1,3})?(?!\d)"
_SEPARATOR = re.compile(r"[;\n]|,(?!\d)|(?<!\d),")
_RANGE = re.compile(rf"({_NUMBER})\s*+%?\s*+(?:-|to|bis)\s*({_NUMBER})")
_BELOW = re.compile(
    r"(?:<=?|≤|\b(?:below|under|less than|unter|weniger als)\b)\s*\d"
    r"|\d\s*+%?\s*+(?:or|and|oder|und) (?:below|less|lower|under|weniger)",
    re.IGNORECASE,
)
_FILLERS = re.compile(
    r"\b(?:from|to|or|and|above|higher|more|up|at|least|over|below|under|less|lower|than|percent|otherwise|else"
    r"|ab|bis|oder|und|mehr|über|unter|darunter|weniger|als|prozent|sonst)\b",
    re.IGNORECASE,
)
_NAME = re.compile(r"[^\W\d_]+(?:[ /][^\W\d_]{2,})*(?:[+*]|-)?")
_NEXT_LETTER = re.compile(r"(?<=[\d%])\s+(?=[A-F][+-]?(?:[\s:=]|$))")
_HEADING = re.compile(
    r"\A(?:[\s|:,;%()]*+(?:letter|grade|grading|scale|percent|percentage|range|score|note|prozent)s?\b)+"
    r"[ \t|:%()]*(?=[;\n]|(?-i:[A-F])\b)",
    re.IGNORECASE,
)
"""The usual names of columns, which are recognized also in one line with the first letter."""
_NAME_AND_BORDER = re.compile(
    rf"(?P<name>[^|()<>≤≥=%\"]{{1,{LETTER_CHARACTERS_MAX}}}?)(?: ?[:=]| from| ab)? "
    rf"(?P<border>{_NUMBER} ?%?(?: ?(?:-|to|bis) ?{_NUMBER} ?%?)?)"
)


def scale_in_use(rules: CourseRules) -> LetterScale:
    """The letters, or the number grades as letters."""
    return rules.number_grades or rules.letters


def parse_scale(words: str) -> tuple[Letter, ...]:
    """Reads "A 90, B 80, F", "A: 93-100", "90% ≤ A- < 93%", "1,3 ab 90" and "standard". The highest letter
    comes first. Raises BadValue."""
    if is_number_scale(words):
        raise BadValue(_("For a range of numbers, type {command}", command=f"/scale {words.strip()}"))
    items = list(named_items(words, ";", r" \d"))
    if len(items) > 1 and any(name for name, _rest in items):
        return _falling(
            [
                Letter(name=name, from_hundredths=arguments.percent(rest)) if name else _letter(rest.strip())
                for name, rest in items
            ]
        )
    words = STANDARD if words.strip().casefold() == "standard" else words.translate(_DASHES)
    entries = [each.strip(" \t|•") for each in _SEPARATOR.split(_HEADING.sub("", words))]
    entries = [each for each in entries if each.strip(" \r|:-=")]
    if len(entries) == 1:
        entries = _NEXT_LETTER.split(entries[0])
    letters = [_letter(entry) for entry in _without_heading(entries)]
    if len(letters) < 2:
        raise _not_a_letter(words)
    return _falling(letters)


def _falling(letters: Sequence[Letter]) -> tuple[Letter, ...]:
    return tuple(sorted(letters, key=lambda letter: -letter.from_hundredths))


def _without_heading(entries: list[str]) -> list[str]:
    """Words without a number above the highest letter are a heading. A scale that rises can begin with the
    name of its lowest letter."""
    first = next((at for at, entry in enumerate(entries) if re.search(r"\d", entry)), 0)
    bounds = [_letter(entry).from_hundredths for entry in entries[first:]]
    if first == 0 or 0 in bounds:
        return entries[first:]
    is_lowest = bounds == sorted(bounds) or len(entries[first - 1]) <= 2
    return entries[first - 1 :] if is_lowest else entries[first:]


def _letter(entry: str) -> Letter:
    name, rest = _name_and_rest(entry)
    numbers = re.findall(_NUMBER, rest)
    if span := _RANGE.search(rest):
        # Other numbers are grade points.
        numbers = list(span.groups())
    elif len(numbers) > (2 if re.search("[<≤>≥]", rest) else 1) or re.search(r"\d{4}", rest):
        raise _not_a_letter(entry)
    elif _BELOW.search(rest) and len(numbers) == 1:
        numbers = []
    return Letter(name=name, from_hundredths=min(map(parse_percent, numbers), default=0))


def _name_and_rest(entry: str) -> tuple[str, str]:
    if (found := _NAME_AND_BORDER.fullmatch(" ".join(entry.split()))) and _is_name(*found.groups()):
        return found["name"], found["border"]
    names = list(_NAME.finditer(_FILLERS.sub(_hidden, entry)))
    if not names:
        numbers = re.finditer(_NUMBER, _RANGE.sub(_hidden, entry))
        names = [each for each in numbers if parse_percent(each[0]) <= 100 * NUMERIC_NAME_MAX][:1]
    if not names:
        raise _not_a_letter(entry)
    name = names[0]
    return name[0], f"{entry[: name.start()]} {entry[name.end() :]}"


def _is_name(words: str, border: str) -> bool:
    """Whether all that stands before the border is the name, as "H2A", "2:1" and "30 e lode" are. In
    "A 4.0 93", "F below 60" and "90 1,0" it is not."""
    if re.fullmatch(_NUMBER, words):
        return min(map(parse_percent, re.findall(_NUMBER, border))) > 100 * NUMERIC_NAME_MAX
    last = words.rpartition(" ")[2]
    is_part_of_border = _FILLERS.fullmatch(last) or re.fullmatch(r"[\d.,]+|\W+", last) or _RANGE.search(words)
    return words[0].isalnum() and ": " not in words and not is_part_of_border


def _hidden(found: re.Match[str]) -> str:
    """Masks the match with a text of the same length, so that positions stay the same."""
    return "#" * len(found[0])


def _not_a_letter(words: str) -> BadValue:
    return BadValue(
        _(
            "I cannot read “{words}”. Give each letter with the lowest total that gets it: {example}",
            words=phrases.shorten(words),
            example=EXAMPLE,
        )
    )


def scale_text(scale: LetterScale) -> str:
    """Writes the scale in a form that `parse_scale` reads."""
    rows = _cells(scale.letters)
    plain = "; ".join(map(" ".join, rows))
    with suppress(BadValue):
        if parse_scale(plain) == scale.letters:
            return plain
    return "; ".join(f"{quote(name)} {lowest}" for name, lowest in rows)


def _cells(letters: Sequence[Letter]) -> list[Cells]:
    return [(each.name, phrases.plain_points(each.from_hundredths)) for each in letters]


def _typed(rows: Sequence[Cells]) -> str:
    if len(rows) < 2:
        raise BadValue(_("A scale needs at least two letters."))
    letters = [Letter(name=name, from_hundredths=arguments.percent(lowest)) for name, lowest in rows]
    return scale_text(LetterScale(letters=_falling(letters)))


LETTER_ROWS = Rows(
    (
        Column(N_("Letter"), Kind.LINE, arguments.bounded(LETTER_CHARACTERS_MAX), is_unique=True),
        Column(N_("From (%)"), Kind.DECIMAL, arguments.percent, is_unique=True),
    ),
    lambda words: _cells(parse_scale(words)),
    _typed,
    N_("Add a letter"),
    LETTERS_MAX,
    N_("Each with the lowest total that gets it, in any order. The lowest letter begins at 0."),
)


def scale_lines(scale: LetterScale, students: Counter[str] | None = None) -> list[Content]:
    """`students` adds how many have each letter."""
    if scale.numbers is None:
        return [
            *_letter_lines(scale, students),
            *([pass_mark_line(scale.pass_mark)] if scale.pass_mark else []),
        ]
    lines: list[Content] = [numbers_summary(scale.numbers), conversion_line(scale.numbers)]
    for each in scale.letters:
        if each.name == scale.pass_mark:
            lines.append(
                _("A course total of {percent} passes.", percent=exact_percent(each.from_hundredths))
            )
    if students:
        rows = [(each.name, str(students[each.name])) for each in scale.letters if students[each.name]]
        lines.append(Table((_("Final grade"), _("Students")), rows))
    return lines


def scale_title(scale: LetterScale) -> str:
    return _("Number grades") if scale.numbers else _("Letter grades")


def _letter_lines(scale: LetterScale, students: Counter[str] | None) -> list[Content]:
    *higher, lowest = scale.letters
    head = [_("Letter"), _("Course total")]
    rows = [[each.name, _("from {percent}", percent=exact_percent(each.from_hundredths))] for each in higher]
    rows.append([lowest.name, _("the rest")])
    if students:
        head, rows = [*head, _("Students")], [[*row, str(students[row[0]])] for row in rows]
    if scale.rounded:
        return [Table(head, rows), _("The total is first rounded to a whole percent: 89.5% counts as 90%.")]
    if scale.exact:
        return [
            Table(head, rows),
            _("For the letter, all decimals count: 89.999% is shown as 90%, but is below it."),
        ]
    return [Table(head, rows), _("The total counts as it is shown, with two decimals: 89.99% is below 90%.")]


def exact_percent(hundredths: int) -> str:
    return percentage(phrases.format_points(hundredths))
