"""What happens in the course, generated from a seed."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import timedelta
from enum import Enum
from fractions import Fraction
from itertools import cycle
from random import Random

from tests.classday.model import DAY

POINTS = Fraction(20)
PERCENT_A_DAY = 10
MINIMUM_PERCENT = 50
TASK_DAYS = 6
"""From the publication of a task to the last change of its grades."""
QUESTIONS_A_DAY = 5
STUDENTS_MIN = 9


class Habit(Enum):
    """When a student hands in a task."""

    EARLY = "early"
    TWICE = "early, and again on the last day"
    LAST_DAY = "on the last day"
    LATE = "five hours late"
    DAY_LATE = "almost a day late"
    VERY_LATE = "thirty hours late"
    TOO_LATE = "after the cut-off"
    EXTENDED = "with an extension of a day"
    NEVER = "never"


_SHARES = {
    Habit.EARLY: 20,
    Habit.TWICE: 10,
    Habit.LAST_DAY: 35,
    Habit.LATE: 8,
    Habit.DAY_LATE: 5,
    Habit.VERY_LATE: 5,
    Habit.TOO_LATE: 4,
    Habit.EXTENDED: 5,
    Habit.NEVER: 8,
}


@dataclass(frozen=True, slots=True)
class Task:
    """An assignment for everybody. Days count from 0."""

    number: int
    day: int
    """Of its publication."""
    habits: dict[str, Habit]
    """By student."""
    points: dict[str, Fraction]
    """By student, before the late penalty. One gets a bonus above POINTS."""
    missing: dict[str, Fraction | None]
    """The points of students who hand in nothing: None if excused, zero, or those of an oral exam."""
    regrades: Sequence[str]
    """The students who request one."""

    @property
    def title(self) -> str:
        return f"task-{self.number}"

    @property
    def opens_later(self) -> bool:
        return self.number % 2 == 1

    @property
    def due(self) -> timedelta:
        """From midnight of the first day."""
        return (self.day + 2) * DAY + timedelta(hours=18)

    @property
    def opens(self) -> timedelta:
        """From midnight of the first day, if it opens later."""
        return self.day * DAY + timedelta(hours=16)

    @property
    def moved_when_graded(self) -> bool:
        """Whether the due date moves after the grades were released, not before the task is due."""
        return self.number % 2 == 1

    @property
    def moved_due(self) -> timedelta:
        return self.due + (DAY if self.moved_when_graded else timedelta(hours=5, minutes=30))

    def with_habit(self, *habits: Habit) -> list[str]:
        return [student for student, habit in self.habits.items() if habit in habits]


@dataclass(frozen=True, slots=True)
class Plan:
    days: int
    tasks: Sequence[Task]
    questions: Sequence[Sequence[str]]
    """By day: the students who ask an instructor."""
    kills: Sequence[str]
    """By day: the node to kill; "leader" for the current leader."""


def generate(random: Random, students: Sequence[str], days: int) -> Plan:
    """A new task every second day, as long as there is time to grade it."""
    tasks = [
        _task(random, number, day, students)
        for number, day in enumerate(range(0, days - TASK_DAYS + 1, 2), start=1)
    ]
    asking = min(QUESTIONS_A_DAY, len(students) // 4)
    questions = [random.sample(list(students), asking) for _ in range(days)]
    kills = [random.choice(("leader", "leader", "n1", "n2", "n3")) for _ in range(days)]
    return Plan(days, tasks, questions, kills)


def _task(random: Random, number: int, day: int, students: Sequence[str]) -> Task:
    """Every habit occurs at least once if there are enough students, and so do a bonus, a zero and an excused
    student."""
    habits = [*_SHARES, *random.choices(list(_SHARES), list(_SHARES.values()), k=len(students))]
    by_student = dict(zip(random.sample(list(students), len(students)), habits, strict=False))
    points = {student: _points(random) for student in students}
    points[next(iter(by_student))] = POINTS + Fraction(3, 2)
    absent = [student for student, habit in by_student.items() if habit in {Habit.NEVER, Habit.TOO_LATE}]
    missing = dict(zip(absent, cycle((None, Fraction(), Fraction(25, 2))), strict=False))
    graded = [student for student in students if student not in missing]
    return Task(number, day, by_student, points, missing, random.sample(graded, min(2, len(graded))))


def _points(random: Random) -> Fraction:
    """Mostly half points, sometimes hundredths."""
    parts = random.choice((2, 2, 100))
    return Fraction(random.randint(0, int(POINTS) * parts), parts)
