"""A table with one question in each row, such as the templates of Kahoot and Quizizz."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import chain
from string import ascii_lowercase

from bot.client import QuizQuestion
from bot.content.quiz_formats.accounting import Aside, Imported, Line, Reading
from bot.content.quiz_formats.imported import (
    PICTURE,
    choice_key,
    essay_key,
    import_question,
    opinion_key,
    other_kind,
    true_or_false,
)
from bot.content.quiz_formats.matching import matching_key, split_pair
from bot.content.quiz_formats.typed_answers import parse_key
from bot.content.tables.spoilt_cells import may_be_spoilt, please_check
from bot.content.tables.two_headers import joined_names
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from documents.tables import COLUMNS_MAX, TITLE_ROWS_MAX, Row

_COLUMNS = {
    "kind": r"(question |frage)?(type|typ)$",
    "explanation": r"(answer )?(explanation|erklärung|feedback|rationale)",
    "points": r"(points?|punkte|marks?)\b",
    "wrong": r"(incorrect|wrong|distract|falsch)",
    "right": r"(correct|right|richtig|korrekt|lösung|solution|key$|answer key|answers?$|antwort$)",
    "choice": r"(?:answer |antwort)?(?:answer|option|choice|antwort|möglichkeit) ?(\d{1,4}|[a-l])\b|([a-l])$",
    "other_choices": r"(opt|option(s|en)?|choices?)(\b|\d|[a-l]$)",
    "picture": r"(question )?(image|picture|media|bild)( ?(link|url))?$",
    "question": r"(question|frage|prompt)(?! ?(#|no\b|nr\b|number|id\b))",
}
"""How the header of each kind of column begins. The first pattern that matches counts."""
_KINDS = {
    "essay": "essay|open|freitext",
    "opinion": "poll|survey|opinion|umfrage",
    "matching": "match|zuordn",
}
_COLUMN_WORD = re.compile("option|answer|choice", re.IGNORECASE)


@dataclass(frozen=True, slots=True)
class _Row:
    choices: list[str]
    """In the order of their numbers, with the empty ones."""
    places: dict[str, int]
    """The place of each choice, by the number and the letter of its column."""
    lines: dict[str, list[Line]]
    """The filled cells for each kind of column in _COLUMNS."""
    source: Row

    @property
    def kind(self) -> str:
        kind = self.first("kind").lower()
        return next((name for name, words in _KINDS.items() if re.search(words, kind)), kind)

    def used(self) -> list[Line]:
        """The cells that its question is made of."""
        answers: dict[str, int | None]
        has_own_text = self.filled("wrong") or ("blank" in self.kind and self.filled("right"))
        if self.kind == "essay":
            answers = {}
        elif self.kind in {"opinion", "matching"}:
            answers = {"choice": None}
        elif has_own_text or not self.filled("choice"):
            answers = {"right": None, "wrong": None}
        else:
            answers = {"right": 1, "choice": None}
        counts = dict.fromkeys(("kind", "question", "points", "explanation"), 1) | answers
        return [line for column, count in counts.items() for line in self.lines.get(column, [])[:count]]

    def first(self, column: str) -> str:
        return next(iter(self.filled(column)), "")

    def filled(self, column: str) -> list[str]:
        if column == "choice":
            return list(filter(None, self.choices))
        return [line.text for line in self.lines.get(column, ())]

    def readings(self) -> dict[str, frozenset[int]]:
        """Maps each notation that fits the right answer to the choices that it then means. The notations
        are "text", "number" (2), "letter" (B) and "column" (Option B)."""
        right = self.first("right")
        place = "column" if _COLUMN_WORD.match(right) else "number" if right[:1].isdecimal() else "letter"
        readings = {place: self._by_place(), "text": self._by_text()}
        return {notation: chosen for notation, chosen in readings.items() if chosen}

    def _by_place(self) -> frozenset[int]:
        """The right choices, if they are named by numbers or letters."""
        choices, places = self.choices, set()
        right = re.sub(r"^(\d+)\.0+$", r"\1", self.first("right").lower())  # Spreadsheets make 2.0 of 2.
        for word in re.findall(r"[^\s,;.)]+", _COLUMN_WORD.sub("", right)):
            place = self.places.get(word, len(choices))
            if place >= len(choices) or not choices[place]:
                return frozenset()
            places.add(place)
        return frozenset(places)

    def _by_text(self) -> frozenset[int]:
        choices, right = self.choices, self.first("right")
        folded = right.casefold()
        same = [at for at, text in enumerate(choices) if text and text.casefold() == folded]
        return frozenset([at for at in same if choices[at] == right] or same)


def read_table(rows: Sequence[Row]) -> Reading:
    """Raises BadValue if it lacks the columns."""
    for at, header in enumerate(rows[:TITLE_ROWS_MAX]):
        header_rows = rows[at : at + 2] if _names_choices_below(rows[at : at + 2]) else [header]
        names = joined_names(header.cells, header_rows[-1].cells)[:COLUMNS_MAX]
        columns = list(map(_column, names))
        # Without its choices, the letter of the right one would become a typed answer.
        lacks_choices = "other_choices" in columns and not {"choice", "wrong"} & set(columns)
        if {"question", "right"} <= set(columns) and not lacks_choices:
            # In Kahoot's template, one of the right choices is enough.
            one_is_enough = "(s)" in names[columns.index("right")]
            numbers = _choice_numbers(names)
            places = _places(sorted(numbers.values()))
            below = [
                _Row(_choices(numbers, row), places, _by_column(columns, row), row)
                for row in rows[at + len(header_rows) :]
            ]
            unread = [
                Aside([line], _("The column “{name}” is not read.", name=phrases.shorten(names[line.place])))
                for row in below
                for line in row.lines.get("", ())
            ]
            parts = chain[Imported | Aside](
                [*(Aside(_lines(row)) for row in header_rows), *unread],
                _read(below, one_is_enough=one_is_enough),
            )
            return Reading([line for row in rows for line in _lines(row)], parts)
    raise BadValue(
        _(
            "A table needs the columns “Question” and “Correct”, and for choices “Option 1”, "
            "“Option 2” and so on."
        )
    )


def _names_choices_below(rows: Sequence[Row]) -> bool:
    """Whether the second row continues the header, as "A", "B" and "C" do below one heading "Answers"."""
    if len(rows) < 2:
        return False
    upper, lower = (row.cells[:COLUMNS_MAX] for row in rows)
    above, below = ([_column(name) for name in names if name] for names in (upper, lower))
    has_choices = {"choice", "wrong"} & set(above)
    return "question" in above and not has_choices and all(below) and below.count("choice") > 1


def _plain(name: str) -> str:
    return " ".join(name.lower().replace("_", " ").split())


def _column(name: str) -> str:
    return next((column for column, start in _COLUMNS.items() if re.match(start, _plain(name))), "")


def _choice_numbers(names: Sequence[str]) -> dict[int, int]:
    """Maps the position of each column of choices to its number: 2 for "Option 2" and for "B". Raises
    BadValue."""
    positions: dict[int, int] = {}
    for position, name in enumerate(names):
        if match := re.match(_COLUMNS["choice"], _plain(name)):
            label = match[1] or match[2]
            number = int(label) if label.isdecimal() else ascii_lowercase.index(label) + 1
            if positions.setdefault(number, position) != position:
                raise BadValue(
                    _(
                        "The columns “{first}” and “{second}” name the same choice. Rename or remove one.",
                        first=phrases.shorten(names[positions[number]]),
                        second=phrases.shorten(name),
                    )
                )
    return {position: number for number, position in positions.items()}


def _places(numbers: Sequence[int]) -> dict[str, int]:
    """Maps the number and the letter of each choice to its index. "a" is "Option 0" if the table has one."""
    letters = dict(enumerate(ascii_lowercase, start=0 if 0 in numbers else 1))
    places = {str(number): place for place, number in enumerate(numbers)}
    return places | {letters[number]: place for place, number in enumerate(numbers) if number in letters}


def _choices(numbers: dict[int, int], row: Row) -> list[str]:
    return [row.cells[at] if at < len(row.cells) else "" for at in sorted(numbers, key=numbers.__getitem__)]


def _lines(row: Row) -> list[Line]:
    return [Line(row.line, cell, place) for place, cell in enumerate(row.cells) if cell]


def _by_column(columns: Sequence[str], row: Row) -> dict[str, list[Line]]:
    lines: dict[str, list[Line]] = {}
    for line in _lines(row):
        if line.place < len(columns):
            lines.setdefault(columns[line.place], []).append(line)
    return lines


def _read(rows: Sequence[_Row], *, one_is_enough: bool) -> Iterator[Imported]:
    # Among the choices 2, 3 and 4, "2" can be the first or the second. The other rows tell.
    notations = {"number"} if one_is_enough else set()
    notations.update(*(readings for readings in map(_Row.readings, rows) if len(readings) == 1))
    remark = _check_counting(rows) if "number" in notations else ""
    remarks = [remark] if remark else []
    for row in rows:
        if row.first("question") or row.filled("choice"):
            key = partial(_key, row, notations, one_is_enough=one_is_enough)
            text = row.first("question") + (PICTURE if row.filled("picture") else "")
            spoilt = [line for line in row.used() if may_be_spoilt(line.text, row.source)]
            read = import_question(
                text,
                key,
                row.used(),
                points=row.first("points"),
                explanation=row.first("explanation"),
                losses=[Aside([line], please_check(line.text)) for line in spoilt],
            )
            whole = list(chain.from_iterable(row.lines.values()))
            yield replace(read, remarks=remarks) if read.question else replace(read, lines=whole)


def _check_counting(rows: Sequence[_Row]) -> str:
    """Returns a remark if the numbers of the right choices may count from 0, unlike the columns. Raises
    BadValue if one of them is 0."""
    rows = [row for row in rows if row.filled("choice") and "0" not in row.places]
    if any(re.fullmatch(r"0(\.0+)?", row.first("right")) for row in rows):
        raise BadValue(
            _(
                "A right answer is 0. If the table counts choices from 0, name their columns “Option 0”, "
                "“Option 1” and so on. Otherwise use the letter of that choice."
            )
        )
    # Counted from 0, the number of the last choice would name none.
    if not rows or any(len(row.filled("choice")) - 1 in row.readings().get("number", ()) for row in rows):
        return ""
    return _(
        "I read the right answer 1 as the first choice. If the table counts choices from 0, name their "
        "columns “Option 0”, “Option 1” and so on."
    )


def _key(row: _Row, notations: set[str], *, one_is_enough: bool) -> QuizQuestion:
    """`notations`: how the unambiguous rows of the table name their right choices."""
    shown = (
        line for each in ("question", "choice", "wrong", "explanation") for line in row.lines.get(each, ())
    )
    if any(line.place in row.source.hidden for line in shown):
        raise BadValue(_("Students would see cells that are hidden in the workbook. Unhide or delete them."))
    if row.kind == "essay":
        return essay_key()
    if row.kind == "opinion":
        return opinion_key(row.filled("choice"))
    if row.kind == "matching":
        return matching_key(list(map(split_pair, row.filled("choice"))))
    if re.search(r"draw|order", row.kind):
        raise other_kind(row.kind)
    return _right_answers(row, notations, one_is_enough=one_is_enough)


def _right_answers(row: _Row, notations: set[str], *, one_is_enough: bool) -> QuizQuestion:
    right, kind = row.filled("right"), row.kind
    if row.filled("wrong"):
        choices = sorted([(text, True) for text in right] + [(text, False) for text in row.filled("wrong")])
        return choice_key(choices, choose_all=len(right) > 1)
    if "blank" in kind:
        return parse_key([f'"{text}"' for text in right or row.filled("choice")] or [""])
    if not row.filled("choice"):
        if row.first("right").lower() in {"true", "false", "wahr", "falsch"}:
            return true_or_false(is_true=right[0].lower() in {"true", "wahr"})
        return parse_key(right or [""])
    readings = row.readings()
    meanings = {readings[each] for each in (notations & readings.keys()) or readings}
    if len(meanings) > 1:
        raise BadValue(_("Its right answer can mean a text or a column. Use its letter, as in “Option B”."))
    chosen = next(iter(meanings), frozenset())
    if right and not chosen:
        raise BadValue(_("Its right answer is not one of its choices."))
    choices = [(text, at in chosen) for at, text in enumerate(row.choices) if text]
    return choice_key(choices, choose_all=len(chosen) > 1 and not one_is_enough)
