"""Final grades that are numbers, such as 1.0 to 7.0. Each step of the range becomes a letter."""

from bisect import bisect_right
from collections.abc import Sequence
from fractions import Fraction
from functools import lru_cache
from math import ceil

from lms_cluster.classroom.gradebook.group_shares import FULL
from lms_cluster.classroom.points import points_text
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from protos.limits import SCALE_NUMBER_MAX, SCALE_STEPS_MAX


def check_numbers(numbers: lms.NumberScale, fields: Fields) -> None:
    span, highest = abs(numbers.best - numbers.worst), max(numbers.best, numbers.worst)
    if highest > 100 * SCALE_NUMBER_MAX:
        fields.wrong("numbers", "OUT_OF_RANGE", min=0, max=SCALE_NUMBER_MAX, sent=points_text(highest))
    elif not (span and numbers.step) or span % numbers.step:
        step, worst, best = map(points_text, (numbers.step, numbers.worst, numbers.best))
        fields.wrong("numbers", "SCALE_STEP", step=step, worst=worst, best=best)
    elif span // numbers.step > SCALE_STEPS_MAX:
        fields.wrong("numbers", "SCALE_TOO_FINE", max=SCALE_STEPS_MAX, sent=span // numbers.step)
    elif numbers.HasField("pass_mark") and numbers.pass_mark not in _grades(numbers)[1:]:
        fields.wrong("numbers", "PASS_MARK_NOT_IN_SCALE", mark=points_text(numbers.pass_mark))
    elif numbers.pass_from >= FULL or (numbers.pass_from and not numbers.HasField("pass_mark")):
        fields.wrong("numbers", "SCALE_PASS_FROM")


def as_letters(numbers: lms.NumberScale) -> lms.LetterScale:
    letters = [
        lms.Letter(name=_name(grade, numbers), from_hundredths=ceil(FULL * border))
        for grade, border in zip(_grades(numbers), _borders(numbers.SerializeToString()), strict=True)
    ]
    pass_mark = _name(numbers.pass_mark, numbers) if numbers.HasField("pass_mark") else ""
    return lms.LetterScale(letters=reversed(letters), pass_mark=pass_mark, numbers=numbers)


def number_for(total: Fraction, numbers: lms.NumberScale) -> str:
    """A `total` of 1 is 100 %."""
    return _name(_grades(numbers)[bisect_right(_borders(numbers.SerializeToString()), total) - 1], numbers)


def _grades(numbers: lms.NumberScale) -> range:
    """In hundredths, the worst first."""
    step = numbers.step if numbers.best > numbers.worst else -numbers.step
    return range(numbers.worst, numbers.best + step, step)


@lru_cache(maxsize=8)
def _borders(serialized: bytes) -> Sequence[Fraction]:
    """The lowest total for each grade, the worst first."""
    numbers = lms.NumberScale.FromString(serialized)
    return [Fraction(), *(_border(grade, numbers) for grade in _grades(numbers)[1:])]


def _border(grade: int, numbers: lms.NumberScale) -> Fraction:
    grades = _grades(numbers)
    halfway = grade - Fraction(grades.step, 2)
    if not numbers.pass_from:
        origin = 0 if numbers.best > numbers.worst else numbers.worst
        return Fraction(halfway - origin, numbers.best - origin)
    passing = Fraction(numbers.pass_from, FULL)
    if grade == numbers.pass_mark:
        return passing  # Nobody passes by rounding if the syllabus names the total.
    if grades.index(grade) < grades.index(numbers.pass_mark):
        return passing * Fraction(halfway - numbers.worst, numbers.pass_mark - numbers.worst)
    return passing + (1 - passing) * Fraction(halfway - numbers.pass_mark, numbers.best - numbers.pass_mark)


def _name(grade: int, numbers: lms.NumberScale) -> str:
    """All grades of a scale have the same number of decimals."""
    whole, hundredths = divmod(grade, 100)
    if numbers.step % 10 or numbers.worst % 10:
        return f"{whole}.{hundredths:02}"
    return f"{whole}.{hundredths // 10}" if numbers.step % 100 or numbers.worst % 100 else str(whole)
