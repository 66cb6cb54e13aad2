"""Reads and describes final grades that are numbers: "1 to 7 step 0.1 pass 4"."""

import re
from collections.abc import Sequence

from bot import arguments
from bot.client import NumberScale
from bot.core.bad_values import BadValue
from bot.core.declarations.inputs import Cells, Column, Kind, Rows
from bot.core.i18n import N_, _, percentage
from bot.core.phrases import format_points, plain_points, shorten

EXAMPLE = "1 to 10 step 0.1 pass 5.5"
_CHARACTERS_MAX = 200
_NUMBER = r"(?<![0-9])([0-9]{1,4}(?:[.,][0-9]{1,2})?)(?![0-9])"
_SMALL_WORD = (
    "(?:a|an|the|and|with|is|are|as|of|in|on|at|from|to|for|you|we|it|here|need|needs|needed|being|counts"
    "|grades?|marks?|scale|und|mit|ist|man|von|ab|bei|zum|die|der|eine?|noten?)"
)
_GAP = rf"[ =:]*(?:{_SMALL_WORD}[ =:]+)*"
_RANGE = re.compile(rf"{_NUMBER} ?(?:to|bis|[-–]) ?{_NUMBER}")
_PERCENTAGE = re.compile(rf"{_NUMBER} ?%")
_STEP_WORD = r"\b(?:steps?|increments?|schritte?n?)\b"
_MARK_WORD = r"\b(?:pass(?:es|ing|mark)?|bestanden|besteh(?:t|en|ensgrenze))\b"
_ONE_DECIMAL = re.compile(r"\b(?:one|1) decimal(?: place)?\b")
_FILLING = re.compile(rf"(?:[ ,;.:()|]|\b{_SMALL_WORD}\b)*")


def _take(text: str, *patterns: str | re.Pattern[str]) -> tuple[tuple[str, ...], str]:
    """Returns the numbers of the first pattern that the text has, and the text with "|" in its place."""
    for pattern in patterns:
        if found := re.search(pattern, text):
            return found.groups(), f"{text[: found.start()]}|{text[found.end() :]}"
    return ("",), text


def _parts(words: str) -> tuple[str, ...] | None:
    """Returns the worst grade, the best, the step, the pass mark and its total, which come in any order.
    None if the range is missing, or if other words or numbers could change the meaning."""
    if len(words) > _CHARACTERS_MAX:
        return None
    ends, rest = _take(_ONE_DECIMAL.sub("step 0.1", " ".join(words.lower().split())), _RANGE)
    (total,), rest = _take(rest, _PERCENTAGE)
    (step,), rest = _take(rest, _STEP_WORD + _GAP + _NUMBER, rf"{_NUMBER} {_STEP_WORD}")
    (mark,), rest = _take(rest, _MARK_WORD + _GAP + _NUMBER, _NUMBER + _GAP + _MARK_WORD)
    is_whole = len(ends) == 2 and (mark or not total) and _FILLING.fullmatch(rest)
    return (*ends, step, mark, total) if is_whole else None


def is_number_scale(words: str) -> bool:
    """The range must come first, because "A" and "Pass" are also names of grades."""
    begins_with_range = _RANGE.match(re.sub(r"^(?:from|von) ", "", " ".join(words.lower().split())))
    return bool(begins_with_range and _parts(words))


def parse_numbers(words: str) -> NumberScale:
    """Without a step, "1.0 to 7.0" has tenths and "1 to 7" whole numbers. Raises BadValue."""
    if not (found := _parts(words)):
        raise BadValue(
            _(
                "I cannot read “{words}”. Give the worst grade, the best, the step and the pass mark: "
                "{example}. For a table of grades, use /letters.",
                words=shorten(words),
                example=EXAMPLE,
            )
        )
    worst, best, step, mark, total = found
    decimals = max(len(each.replace(",", ".").partition(".")[2]) for each in (worst, best, mark))
    return NumberScale(
        worst=arguments.points(worst),
        best=arguments.points(best),
        step=arguments.points(step) if step else (100, 10, 1)[decimals],
        pass_mark=arguments.points(mark) if mark else None,
        pass_from=arguments.percent(total) if total else 0,
    )


def numbers_text(numbers: NumberScale) -> str:
    """Writes what `parse_numbers` reads."""
    return _typed([_cells(numbers)]) if numbers != NumberScale() else "none"


def _cells(numbers: NumberScale) -> Cells:
    values = numbers.worst, numbers.best, numbers.step, numbers.pass_mark, numbers.pass_from or None
    return tuple("" if each is None else plain_points(each) for each in values)


def _typed(rows: Sequence[Cells]) -> str:
    *grades, total = rows[0]
    worst, best, step, mark = (each and plain_points(arguments.points(each)) for each in grades)
    if total and not mark:
        raise BadValue(_("Give the pass mark that this total earns."))
    at = total and f" at {plain_points(arguments.percent(total))}%"
    return f"{worst} to {best} step {step}" + (mark and f" pass {mark}{at}")


NUMBER_ROW = Rows(
    (
        Column(N_("Worst grade"), Kind.DECIMAL, arguments.points),
        Column(N_("Best grade"), Kind.DECIMAL, arguments.points),
        Column(N_("In steps of"), Kind.DECIMAL, arguments.points),
        Column(N_("Pass mark"), Kind.DECIMAL, arguments.points, required=False),
        Column(N_("Passes from (%)"), Kind.DECIMAL, arguments.percent, required=False),
    ),
    lambda words: [_cells(parse_numbers(words))],
    _typed,
    hint=N_("Leave “Passes from (%)” empty if you grade each assignment on this scale too."),
)


def numbers_summary(numbers: NumberScale) -> str:
    worst, best, step = map(format_points, (numbers.worst, numbers.best, numbers.step))
    text = _("From {worst} (worst) to {best} (best), in steps of {step}.", worst=worst, best=best, step=step)
    return text if numbers.pass_mark is None else f"{text} {pass_mark_line(format_points(numbers.pass_mark))}"


def pass_mark_line(grade: str) -> str:
    return _("The pass mark is {grade}.", grade=grade)


def conversion_line(numbers: NumberScale) -> str:
    worst, best = format_points(numbers.worst), format_points(numbers.best)
    if numbers.best > numbers.worst and not numbers.pass_from:
        return _("The grade is the course total times {best}, rounded to the nearest step.", best=best)
    passing = [(numbers.pass_from, format_points(numbers.pass_mark or 0))] if numbers.pass_from else []
    pairs = (
        f"{percentage(format_points(total))} → {grade}"
        for total, grade in ((0, worst), *passing, (100 * 100, best))
    )
    return _(
        "The course total is converted linearly, and rounded to the nearest step: {pairs}.",
        pairs="; ".join(pairs),
    )
