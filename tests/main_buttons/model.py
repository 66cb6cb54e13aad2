"""The right grades and totals, calculated from what people have done. It follows the manual, and imports
nothing from the product."""

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from enum import Enum
from fractions import Fraction
from itertools import combinations
from math import ceil, floor


def rounded(number: Fraction) -> Fraction:
    """Rounds to hundredths, and halves up."""
    return Fraction(floor(100 * number + Fraction(1, 2)), 100)


@dataclass(frozen=True)
class Grade:
    points: Fraction | None
    """Before the late penalty. None is an excuse."""
    criteria: tuple[tuple[str, Fraction], ...] = ()
    is_for_missing_work: bool = False


EXCUSE = Grade(None)
ZERO = Grade(Fraction(0), is_for_missing_work=True)


class View(Enum):
    STAFF = "with draft grades"
    STUDENT = "released grades"


class Undecided(Enum):
    MISSING = "missing"
    HELD = "held"
    UNGRADED = "not graded"


@dataclass
class Record:
    """What has happened in one student's part of one assignment."""

    extension: datetime | None = None
    handed_in: datetime | None = None
    held: datetime | None = None
    """When the work that waits for a decision has arrived."""
    entered: Grade | None = None
    released: Grade | None = None

    def end_zero(self) -> None:
        if self.entered == ZERO:
            self.entered = self.released = None


@dataclass(frozen=True)
class Resit:
    work: Work
    cap: Fraction = Fraction(1)
    share: Fraction = Fraction(1)


@dataclass(eq=False)
class Work:
    title: str
    maximum: int
    due: datetime
    group: str | None
    """None for a resit, and for work that does not count."""
    late_percent: int = 0
    """For each day that has begun."""
    is_on_paper: bool = False
    is_resit: bool = False
    is_withdrawn: bool = False
    has_solution: bool = False
    resit: Resit | None = None
    derive: Callable[[str], Grade | None] | None = None
    """Calculates a student's grade from the reviews, the ratings or the attendance as they are now."""
    records: defaultdict[str, Record] = field(default_factory=lambda: defaultdict(Record), repr=False)

    def due_for(self, student: str) -> datetime:
        return max(self.due, self.records[student].extension or self.due)

    def grade(self, student: str, view: View) -> Grade | None:
        record = self.records[student]
        if view is View.STUDENT:
            return record.released
        return (self.derive(student) if self.derive else None) or record.entered

    def penalty(self, student: str) -> Fraction:
        handed_in = self.records[student].handed_in or self.due
        days = max(0, ceil((handed_in - self.due_for(student)) / timedelta(days=1)))
        return Fraction(self.maximum * self.late_percent * days, 100)

    def score(self, student: str, view: View) -> Fraction | None:
        """Returns None without a grade, and for an excuse."""
        grade = self.grade(student, view)
        if grade is None or grade.points is None:
            return None
        return max(Fraction(0), grade.points - self.penalty(student))

    def awaits_grade(self, student: str) -> bool:
        return self.records[student].handed_in is not None and self.grade(student, View.STAFF) is None


@dataclass
class Group:
    weight: int
    drop: int = 0


@dataclass(frozen=True)
class Result:
    """A student's line in an export, or their final result."""

    percent: Fraction | None
    letter: str
    waits_for: frozenset[str] = frozenset()
    """The titles of the undecided work."""


@dataclass
class Model:
    now: datetime
    groups: dict[str, Group]
    letters: Mapping[str, int]
    """The lowest total of each letter, the best first."""
    joined: dict[str, datetime] = field(default_factory=dict)
    works: list[Work] = field(default_factory=list)
    has_ended: bool = False

    @property
    def students(self) -> list[str]:
        return list(self.joined)

    @property
    def current_works(self) -> list[Work]:
        return [work for work in self.works if not work.is_withdrawn]

    # What people do.

    def hand_in(self, work: Work, student: str) -> None:
        record = work.records[student]
        has_seen_a_grade = record.released not in {None, ZERO}
        if self.now > work.due_for(student) and (work.has_solution or has_seen_a_grade):
            record.held = self.now
        else:
            record.handed_in = self.now
            record.end_zero()

    def decide(self, work: Work, student: str, *, accepts: bool) -> None:
        """Accepted work is as late as when it arrived."""
        record = work.records[student]
        if accepts:
            record.handed_in = record.held
            record.end_zero()
        record.held = None

    def extend(self, work: Work, student: str, due: datetime) -> None:
        work.records[student].extension = due
        if due > self.now:
            work.records[student].end_zero()

    def excuse(self, work: Work, student: str) -> None:
        """Like a grade, an excuse is a draft until it is released."""
        work.records[student].entered = EXCUSE

    def release(self, work: Work) -> None:
        """An exam on paper gets its zeros only if at most a tenth of the class has no result."""
        missing = [
            each for each in self.students if self.why_no_grade(work, each, View.STAFF) is Undecided.MISSING
        ]
        if not work.is_on_paper or len(missing) <= ceil(len(self.students) / 10):
            for student in missing:
                work.records[student].entered = ZERO
        for student in self.students:
            work.records[student].released = work.grade(student, View.STAFF)

    # What follows from it.

    def is_expected(self, work: Work, student: str) -> bool:
        return not work.is_resit and self.joined[student] < work.due_for(student)

    def why_no_grade(self, work: Work, student: str, view: View) -> Undecided | None:
        """Returns None if the student has a grade, still has time, or need not do the work."""
        record = work.records[student]
        if record.held and work.grade(student, view) == ZERO:
            return Undecided.HELD
        if work.grade(student, view) or self.now <= work.due_for(student):
            return None
        if record.handed_in:
            return Undecided.UNGRADED
        if record.held:
            return Undecided.HELD
        return Undecided.MISSING if self.is_expected(work, student) else None

    def undecided(self, student: str, view: View) -> dict[Work, Undecided]:
        counting = (work for work in self.current_works if work.group or work.is_resit)
        return {work: why for work in counting if (why := self.why_no_grade(work, student, view))}

    def lacks_work(self, student: str, view: View) -> bool:
        return bool({Undecided.MISSING, Undecided.HELD} & set(self.undecided(student, view).values()))

    def total(self, student: str, view: View) -> Fraction | None:
        """Returns the percentage of the grades so far. Groups without a grade are left out."""
        shares = {
            name: best_share(scores, group.drop)
            for name, group in self.groups.items()
            if (scores := list(self.scores(name, student, view)))
        }
        if not shares:
            return None
        weighted = sum(self.groups[name].weight * share for name, share in shares.items())
        return rounded(Fraction(100 * weighted, sum(self.groups[name].weight for name in shares)))

    def scores(self, group: str, student: str, view: View) -> Iterator[tuple[Fraction, int]]:
        """Yields each score that counts in the group, with its maximum."""
        for work in self.current_works:
            if work.group == group and (score := score_with_resit(work, student, view)) is not None:
                yield score, work.maximum

    def letter(self, percent: Fraction | None) -> str:
        return "" if percent is None else next(name for name, low in self.letters.items() if percent >= low)

    def total_on_page(self, student: str, view: View) -> Result:
        """It always has its percentage. Until the term ends, students see a letter despite ungraded work."""
        percent = self.total(student, view)
        if view is View.STUDENT and not self.has_ended and not self.lacks_work(student, view):
            return Result(percent, self.letter(percent))
        return Result(percent, self.result(student, view).letter)

    def result(self, student: str, view: View) -> Result:
        """Undecided work leaves no letter. If it is missing or held, it leaves no percentage either."""
        waits_for = frozenset(work.title for work in self.undecided(student, view))
        percent = None if self.lacks_work(student, view) else self.total(student, view)
        return Result(percent, "" if waits_for else self.letter(percent), waits_for)


def best_share(scores: list[tuple[Fraction, int]], drop: int) -> Fraction:
    """Leaves out the grades without which the percentage is highest. One grade always counts."""
    return max(
        Fraction(sum(score for score, _ in kept), sum(maximum for _, maximum in kept))
        for kept in combinations(scores, max(1, len(scores) - drop))
    )


def score_with_resit(work: Work, student: str, view: View) -> Fraction | None:
    """A resit replaces a lower score or an excuse. It replaces nothing while the first try has no grade."""
    first, resit = work.score(student, view), work.resit
    second = resit.work.score(student, view) if resit else None
    if resit is None or second is None or work.grade(student, view) is None:
        return first
    second = min(second / resit.work.maximum, resit.cap) * work.maximum
    return second if first is None else max(first, first + resit.share * (second - first))
