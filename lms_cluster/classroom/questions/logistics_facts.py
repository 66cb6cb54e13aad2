"""States an assignment's dates, points and rules in sentences."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from lms_cluster.classroom import ids
from lms_cluster.classroom.deadlines.due_dates import DueDates, late_policy
from lms_cluster.classroom.deadlines.opening import has_opened
from lms_cluster.classroom.points import points_text
from lms_cluster.classroom.questions.logistics_questions import Fact
from lms_cluster.classroom.standing.late_days import LateDays
from lms_cluster.classroom.times import utc
from lms_cluster.errors import translatable
from protos import lms_pb2 as lms
from protos.limits import LATE_DAYS_MAX
from storage.state.models.assignments import Assignment

_MINUTE_MS = 60_000
_PENALTIES = {60: "PENALTY_HOUR", 24 * 60: "PENALTY_DAY", 7 * 24 * 60: "PENALTY_WEEK"}
"""The phrase for a late penalty, by its interval in minutes."""
_STEPS = {0: "PENALTY_AT_ONCE", 60: "PENALTY_AFTER_HOUR", 24 * 60: "PENALTY_AFTER_DAY"}
"""The phrase for a step of a late penalty, by the minutes after which it applies."""


@dataclass(frozen=True, slots=True)
class AssignmentFacts:
    assignment: Assignment
    rubric: Sequence[lms.RubricLine]
    now_ms: int
    dates: DueDates
    """For the reading student, or for everybody."""
    attempts_used: int | None
    """By the reading student; None for everybody."""
    late_days: LateDays
    student: str | None

    @property
    def id(self) -> str:
        return ids.ASSIGNMENT.id(self.assignment.number)

    @property
    def has_opened(self) -> bool:
        return has_opened(self.assignment, self.now_ms)

    def is_set(self, fact: Fact) -> bool:
        """False if the instructors have left the default. Their rule may then be in the syllabus."""
        row = self.assignment
        optional = {
            Fact.LATE: row.cutoff_ms is not None or row.late_percent > 0,
            Fact.RUBRIC: bool(self.rubric),
            Fact.ATTEMPTS: row.attempts_max > 0 or row.best_attempt or row.final_grade,
        }
        return optional.get(fact, True) or (row.on_paper and fact is not Fact.RUBRIC)

    def sentences(self, facts: Sequence[Fact]) -> list[lms.Text]:
        """States the facts. Before the assignment opens, it states only the opening time, or the date of an
        exam."""
        if not self.has_opened and not (self.assignment.on_paper and set(facts) == {Fact.DUE}):
            return [translatable("OPENS", when=utc(self.assignment.opens_ms or 0))]
        by_fact = {
            Fact.OPEN: self._open,
            Fact.DUE: self._due,
            Fact.LATE: self._late,
            Fact.POINTS: self._points,
            Fact.RUBRIC: self._rubric,
            Fact.ATTEMPTS: self._attempts,
        }
        if self.assignment.on_paper:
            by_fact |= dict.fromkeys((Fact.OPEN, Fact.DUE, Fact.LATE, Fact.ATTEMPTS), self._on_paper)
        found = [sentence for fact in facts for sentence in by_fact[fact]()]
        return list({sentence.english: sentence for sentence in found}.values())

    def text(self, facts: Sequence[Fact]) -> str:
        """One sentence a line, the first with the title."""
        lines = "\n".join(sentence.english for sentence in self.sentences(facts))
        return f"“{self.assignment.title}”{lines.removeprefix('It')}"

    def _on_paper(self) -> Iterator[lms.Text]:
        reason = "TOOK_PLACE" if self.dates.is_late(self.now_ms) else "TAKES_PLACE"
        yield translatable(reason, when=utc(self.dates.due_ms))

    def _open(self) -> Iterator[lms.Text]:
        if self.dates.cutoff_ms is not None and self.dates.is_closed(self.now_ms):
            yield translatable("CLOSED", when=utc(self.dates.cutoff_ms))
            return
        yield translatable("OPEN")
        yield from self._due()
        yield self._late_work_rule()

    def _due(self) -> Iterator[lms.Text]:
        reason = "WAS_DUE" if self.dates.is_late(self.now_ms) else "DUE"
        due = utc(self.dates.due_ms)
        if self.dates.section:
            yield translatable(f"{reason}_IN_SECTION", when=due, section=self.dates.section)
        elif self.dates.extended:
            yield translatable(f"{reason}_EXTENDED", when=due, everybodys=utc(self.assignment.due_ms))
        else:
            yield translatable(reason, when=due)

    def _late_work_rule(self) -> lms.Text:
        if self.dates.cutoff_ms is None:
            return translatable("LATE_WORK")
        if self.dates.cutoff_ms <= self.dates.due_ms:
            return translatable("NO_LATE_WORK")
        return translatable("LATE_WORK_UNTIL", when=utc(self.dates.cutoff_ms))

    def _late(self) -> Iterator[lms.Text]:
        yield self._late_work_rule()
        policy = late_policy(self.assignment)
        if self.dates.cutoff_ms == self.dates.due_ms:
            return
        if not policy.percent:
            yield translatable("NO_PENALTY")
            return
        if policy.steps:
            yield from (_step(minutes, percent) for minutes, percent in policy.steps)
        else:
            yield _rate(policy.interval_ms // _MINUTE_MS, policy.percent)
        if policy.minimum_percent:
            yield translatable("PENALTY_MINIMUM", minimum=policy.minimum_percent)
        if self.late_days.budget.days:
            yield self._late_days()

    def _late_days(self) -> lms.Text:
        limit = self.late_days.limit(self.assignment)
        if limit == 0:
            return translatable("NO_LATE_DAYS_HERE")
        if self.student is not None:
            return translatable(
                "LATE_DAYS_USABLE", count=self.late_days.days_available(self.assignment, self.student)
            )
        return translatable("LATE_DAYS_FIRST", count=min(self.late_days.budget.days, limit or LATE_DAYS_MAX))

    def _points(self) -> Iterator[lms.Text]:
        points = points_text(self.assignment.maximum)
        yield translatable("POINT") if points == "1" else translatable("POINTS", points=points)

    def _rubric(self) -> Iterator[lms.Text]:
        criteria = ", ".join(f"{line.criterion} {line.points}" for line in self.rubric)
        yield translatable("RUBRIC", rubric=criteria) if criteria else translatable("NO_RUBRIC")

    def _attempts(self) -> Iterator[lms.Text]:
        most = self.dates.attempts_max or self.assignment.attempts_max
        if most == 1:
            yield translatable("ONE_ATTEMPT")
        elif self.assignment.best_attempt:
            yield (
                translatable("BEST_OF_ATTEMPTS", count=most) if most else translatable("BEST_OF_ANY_ATTEMPTS")
            )
        else:
            yield translatable("ATTEMPTS", count=most) if most else translatable("ANY_ATTEMPTS")
        if self.assignment.final_grade:
            yield translatable("FINAL_GRADE")
        if most and self.attempts_used is not None:
            yield translatable("ATTEMPTS_LEFT", count=max(0, most - self.attempts_used))


def _rate(minutes: int, percent: int) -> lms.Text:
    if minutes in _PENALTIES:
        return translatable(_PENALTIES[minutes], percent=percent)
    if minutes % 60:
        return translatable("PENALTY_MINUTES", percent=percent, count=minutes)
    return translatable("PENALTY_HOURS", percent=percent, count=minutes // 60)


def _step(minutes: int, percent: int) -> lms.Text:
    if minutes in _STEPS:
        return translatable(_STEPS[minutes], percent=percent)
    if minutes % 60:
        return translatable("PENALTY_AFTER_MINUTES", percent=percent, count=minutes)
    if minutes % (24 * 60):
        return translatable("PENALTY_AFTER_HOURS", percent=percent, count=minutes // 60)
    return translatable("PENALTY_AFTER_DAYS", percent=percent, count=minutes // (24 * 60))
