"""The part of the model that calculates grades from reviews, ratings and attendance."""

from dataclasses import dataclass, field
from datetime import date
from fractions import Fraction
from statistics import mean, median

from tests.main_buttons.model import EXCUSE, Grade, View, Work, rounded

FACTOR_MAX = Fraction(110, 100)
TEAMMATES_MIN = 2
"""A factor counts only if so many teammates have rated the member."""


@dataclass
class Review:
    id: str
    reviewer: str
    author: str
    points: Fraction
    is_hidden: bool = False


@dataclass
class Reviews:
    work: Work
    each: int
    """How many reviews a student owes."""
    written: list[Review] = field(default_factory=list)

    def received(self, author: str) -> list[Review]:
        return [review for review in self.written if review.author == author and not review.is_hidden]

    def hide(self, review: Review) -> None:
        """Work without a review has no median, not even a released one."""
        review.is_hidden = True
        if self.work.grade(review.author, View.STAFF) is None:
            self.work.records[review.author].released = None

    def median(self, author: str) -> Grade | None:
        """A grade from staff stays as it is."""
        points = [review.points for review in self.received(author)]
        if self.work.records[author].entered or not points:
            return None
        return Grade(rounded(median(points)))

    def for_reviewing(self, reviewer: str, maximum: int) -> Grade:
        if self.work.grade(reviewer, View.STAFF) == EXCUSE:
            return EXCUSE
        count = sum(review.reviewer == reviewer and not review.is_hidden for review in self.written)
        return Grade(rounded(Fraction(maximum * count, self.each)))


@dataclass
class Ratings:
    work: Work
    given: dict[str, dict[str, int]] = field(default_factory=dict)
    """By the rater, and then by the member."""

    def factor(self, member: str) -> Fraction:
        shares = {
            rater: scores[member] / mean(map(Fraction, scores.values()))
            for rater, scores in self.given.items()
            if member in scores
        }
        has_enough = len(shares.keys() - {member}) >= TEAMMATES_MIN
        return rounded(mean(shares.values())) if has_enough else Fraction(1)

    def adjusted(self, member: str) -> Grade | None:
        of_team = self.work.records[member].entered
        if of_team is None or not of_team.points:
            return None
        points = rounded(of_team.points * min(self.factor(member), FACTOR_MAX))
        return Grade(min(points, Fraction(self.work.maximum)))

    def in_column(self, member: str, maximum: int) -> Grade:
        return Grade(maximum * min(self.factor(member), Fraction(1)))


@dataclass
class Attendance:
    free_absences: int
    meetings: dict[date, dict[str, str]] = field(default_factory=dict)
    """The status of each student whom the meeting expected."""

    def grade(self, student: str, maximum: int) -> Grade:
        statuses = [each[student] for each in self.meetings.values() if student in each]
        present, absent = statuses.count("present"), statuses.count("absent")
        if not present + absent:
            return EXCUSE
        counted = max(1, present + absent - self.free_absences)  # The weakest meetings are dropped.
        return Grade(rounded(Fraction(maximum * min(present, counted), counted)))
