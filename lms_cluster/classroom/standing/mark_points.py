"""The points that follow from the comments on a piece of work. All numbers are hundredths of a point."""

from collections.abc import Iterable, Mapping
from fractions import Fraction
from typing import NamedTuple

from protos import lms_pb2 as lms

Exact = int | Fraction
"""Only scaling gives a Fraction."""
DIVISOR_MAX = 10**9


class Missed(NamedTuple):
    """The points that the tests, or the automatic questions of a quiz, have not given."""

    amount: int = 0
    criterion: str = ""
    """Empty if they are missing from the total."""
    remainder: int = 0
    divisor: int = 1

    @classmethod
    def of(cls, exact: Exact, criterion: str, *, rounds_once: bool) -> Missed:
        """Rounds in the student's favour, as the points from the tests are. Scaled work keeps the rest."""
        amount = -rounded(-exact)
        rest = Fraction(exact - amount if rounds_once else 0).limit_denominator(DIVISOR_MAX)
        return cls(amount, criterion, *rest.as_integer_ratio())

    @property
    def rest(self) -> Fraction:
        """The exact amount minus `amount`."""
        return Fraction(self.remainder, self.divisor)


class Start(NamedTuple):
    """The points of a piece of work before any comment."""

    maximum: int
    parts: Mapping[str, int]
    """The maximum of each criterion of the rubric, or of each essay that the student has written."""
    missed: Missed = Missed()
    automatic: int | None = None
    """The automatic points of a quiz with essays. No comment deducts from them."""
    rounds_once: bool = False
    """See `Assignment.rounds_once`. Without it, no adjustment is a Fraction."""


class Tally(NamedTuple):
    earned: int
    parts: Mapping[str, int]
    """The points of each part, rounded by itself. Comments about the total are in none of them."""
    scores: Mapping[str, int]
    """The scores of the rubric. There are none unless they add up to `earned`."""
    waived: int
    """How much of the deductions does not count, because no part and no total falls below 0."""
    rounding: int
    """What `earned` gains because scaled comments count with their exact amounts, not the shown ones."""


def amounts(comment: lms.Comment) -> list[tuple[str, int]]:
    """Returns the criteria of a comment with their points, which are negative for a deduction."""
    deducted = [(each.criterion, -each.amount) for each in comment.deductions]
    return deducted + [(each.criterion, each.amount) for each in comment.bonuses]


def exact_amount(points: lms.Deduction) -> int | Fraction:
    return points.amount + Fraction(points.remainder, points.divisor) if points.divisor else points.amount


def nearest(amount: int | Fraction) -> int:
    """Rounds halves away from 0, so a deduction and an equal bonus cancel each other."""
    size = (2 * abs(amount.numerator) + amount.denominator) // (2 * amount.denominator)
    return size if amount > 0 else -size


def rounded(points: Exact) -> int:
    """Rounds halves up, in the student's favour."""
    return (2 * points + 1) // 2


def rounded_together(parts: Mapping[str, Exact], start: Start) -> dict[str, int]:
    """Rounds the parts so that they add up to their rounded sum. The largest remainders are rounded up. The
    criterion of the tests is rounded by itself, so that it agrees with their report."""
    tested = start.missed.criterion
    shown = {name: rounded(points) if name == tested else points // 1 for name, points in parts.items()}
    missing = rounded(sum(parts.values())) - sum(shown.values())
    others = (name for name in parts if name != tested)
    for name in sorted(others, key=lambda name: shown[name] - parts[name])[:missing]:
        shown[name] += 1
    return shown


def exact_changes(comments: Iterable[lms.Comment]) -> dict[str, int | Fraction]:
    """Returns what the comments add to each criterion that they name."""
    changes: dict[str, int | Fraction] = {}
    for comment in comments:
        for sign, points in ((-1, comment.deductions), (1, comment.bonuses)):
            for each in points:
                changes[each.criterion] = changes.get(each.criterion, 0) + sign * exact_amount(each)
    return changes


def _changes(comments: Iterable[lms.Comment], missed: Missed) -> dict[str, Exact]:
    """Returns the changes by the comments, and by the fraction that the tests' rounded points leave out."""
    changes = exact_changes(comments)
    if missed.remainder:
        changes[missed.criterion] = changes.get(missed.criterion, 0) - missed.rest
    return changes


def _full_points(start: Start) -> dict[str, int]:
    missed = start.missed
    return {name: most - missed.amount * (name == missed.criterion) for name, most in start.parts.items()}


def exact_tally(comments: Iterable[lms.Comment], start: Start) -> tuple[Exact, dict[str, Exact]]:
    """Returns the points of the whole and of each part, before `tally` rounds them."""
    changes, full = _changes(comments, start.missed), _full_points(start)
    changes |= {name: max(changes.get(name, 0), -most) for name, most in full.items()}
    total = start.maximum - start.missed.amount + sum(changes.values())
    return max(start.automatic or 0, total), {name: most + changes[name] for name, most in full.items()}


def tally(comments: Iterable[lms.Comment], start: Start) -> Tally:
    """Adds up the comments, and rounds only the sums. Points for a criterion that the work does not have
    count for the total."""
    comments, missed = list(comments), start.missed
    changes = _changes(comments, missed)
    full = _full_points(start)
    to_hundredths = rounded if start.rounds_once else nearest
    sums = {name: most + to_hundredths(changes.get(name, 0)) for name, most in full.items()}
    parts = {name: max(0, points) for name, points in sums.items()}
    if changes.keys() <= parts.keys() and not start.rounds_once:
        change = sum(parts.values()) - sum(full.values())
    else:
        in_parts = {name: max(changes.get(name, 0), -most) for name, most in full.items()}
        change = to_hundredths(sum((changes | in_parts).values()))
    total = start.maximum - missed.amount + change
    earned = max(start.automatic or 0, total)
    waived = earned - total + sum(parts.values()) - sum(sums.values())
    shown = start.maximum - missed.amount + sum(each for comment in comments for _, each in amounts(comment))
    scores = rounded_together(exact_tally(comments, start)[1], start) if start.rounds_once else parts
    has_scores = start.automatic is None and sum(scores.values()) == earned
    return Tally(earned, parts, scores if has_scores else {}, waived, earned - waived - shown)
