"""Free late days and letter grades."""

import csv
import io
from collections.abc import Iterator
from fractions import Fraction

from bot.core.blocks import Table
from tests.classday.course import Course, Scene, scene
from tests.classday.model import decimal

DAYS = 2
DAYS_PER_ASSIGNMENT = 1
LETTERS = {"A": 85, "B+": Fraction(145, 2), "B": 60, "C": 45, "D": 30, "F": 0}
"""The lowest total of each."""


class CourseRules:
    def __init__(self, course: Course) -> None:
        self._course = course

    def scenes(self) -> Iterator[Scene]:
        yield scene(0, "9:40", "set late days", self._set_late_days)
        yield scene(1, "9:40", "define letters", self._define_letters)

    async def _set_late_days(self) -> None:
        model = self._course.model
        await self._course.instructors[0].do(f"/latedays {DAYS} max={DAYS_PER_ASSIGNMENT}")
        model.late_days, model.late_days_per_assignment = DAYS, DAYS_PER_ASSIGNMENT
        model.notify(model.students, ("rules", "free late days"))

    async def _define_letters(self) -> None:
        scale = ", ".join(f"{name} {decimal(Fraction(lowest))}" for name, lowest in LETTERS.items())
        await self._course.instructors[1].do(f"/letters {scale}")
        self._course.model.notify(self._course.model.students, ("rules", "Letter grades"))


async def rule_differences(course: Course) -> list[str]:
    """Sentences about late days and letters that differ from the model: in what students see, and in the
    gradebook."""
    wrong, spent = [], course.model.late_days_spent()
    (file,) = (await course.instructors[0].do("/gradebook csv")).files
    rows = csv.DictReader(io.StringIO(file.content.decode("utf-8-sig")))
    exported = {row["SIS Login ID"]: row["Current Grade"] for row in rows}
    for student in course.students:
        own = {course.model.assignments[id_].title: days for id_, days in spent[student.chat].items() if days}
        left = f"{DAYS - sum(own.values())} of {DAYS} free late days left"
        table = Table(("Assignment", "Days spent"), [(title, str(days)) for title, days in own.items()])
        expected = [left, *table.text.plain.splitlines()]
        shown = (await student.do("/latedays")).text.plain
        if shown.splitlines()[: len(expected)] != expected:
            wrong.append(f"{student.username} has {expected}, not as in: {shown}")
        total = Fraction(decimal(course.model.course_total(student.chat) or Fraction()))
        letter = next(name for name, lowest in LETTERS.items() if total >= lowest)
        first = (await student.do("/grades")).text.plain.splitlines()[0]
        if not first.endswith(f"({letter})") or exported[student.username] != letter:
            wrong.append(f"{student.username} has {letter}, not {exported[student.username]} or: {first}")
    if not any(any(days.values()) for days in spent.values()):
        wrong.append("nobody has spent a late day")
    return wrong
