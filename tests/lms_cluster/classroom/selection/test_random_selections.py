"""Random selections in random courses, against a plain calculation from the test's own notes."""

from dataclasses import dataclass, field
from fractions import Fraction
from math import floor
from random import Random
from typing import Any

import pytest

from lms_cluster.classroom.times import DAY_MS
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.polls import ask, vote
from tests.lms_cluster.classroom.selection.reading import selected, usernames
from tests.lms_cluster.course import START_MS, Course, at
from tests.seeds import seeds

pytestmark = pytest.mark.slow

STUDENTS = ("ann", "bob", "cleo", "dan", "eve", "finn", "gus", "hana")
TODAY = 12
POINTS = {"A1": 10, "A2": 7, "A3": 30, "A4": 20, "A5": 10}
DUE = {"A1": 2, "A2": 5, "A3": 6, "A4": 9, "A5": 20}
EXAM, TEAMWORK = "A3", "A5"
MEASURES = ("total", "missing", "absences", "attendance", "inactive_days")


@dataclass
class Work:
    due: int
    handed_in: int | None = None
    points: int | None = None
    is_excused: bool = False
    is_released: bool = False

    @property
    def is_done(self) -> bool:
        return bool(self.handed_in or self.points or self.is_excused)


@dataclass
class Student:
    name: str
    section: str
    team: int
    work: dict[str, Work]
    active: int = 0
    attended: list[bool] = field(default_factory=list)


def day_ms(day: int) -> int:
    return START_MS + day * DAY_MS


def enrol(course: Course, random: Random) -> list[Student]:
    for name in STUDENTS[2:]:
        course.add(name, lms.ROLE_STUDENT)
    for task, points in POINTS.items():
        new = {"title": task, "points": points, "due": at(day_ms(DUE[task])), "on_paper": task == EXAM}
        course.accepted("grace", create_assignment={"instructions": "Work.", **new})
    places = random.sample(STUDENTS, len(STUDENTS))
    teams = [{"members": places[first : first + 2]} for first in range(0, len(places), 2)]
    course.accepted("grace", set_teams={"assignment_id": TEAMWORK, "teams": teams})
    students = []
    for name in STUDENTS:
        work = {task: Work(due) for task, due in DUE.items()}
        students.append(Student(name, random.choice("XY"), places.index(name) // 2, work))
        course.accepted("grace", set_sections={"usernames": [name], "sections": [students[-1].section]})
        for task in random.sample(["A1", "A2", "A4"], random.randrange(2)):
            work[task].due += random.choice([2, 15])
            new = {"assignment_id": task, "student": name, "due": at(day_ms(work[task].due))}
            course.accepted("grace", grant_extension=new)
    return students


def play(course: Course, students: list[Student], random: Random) -> None:
    for day in range(1, TODAY):
        course.now_ms = day_ms(day)
        if day in (1, 3, 6):
            poll, present = ask(course), random.sample(STUDENTS, 5)
            for student in students:
                student.attended.append(student.name in present)
                if student.name in present:
                    vote(course, student.name, poll, 0)
                    student.active = day
        for student in random.sample(students, 3):
            task = random.choice(["A1", "A2", "A4"])
            if not student.work[task].handed_in:
                course.submission(student.name, task)
                student.work[task].handed_in = student.active = day
    course.now_ms = day_ms(TODAY)
    for student in students:
        for task in random.sample(["A1", "A2", EXAM, "A4"], random.choice([0, 2, 3, 3, 4])):
            work = student.work[task]
            work.is_excused, work.is_released = random.random() < 0.15, random.random() < 0.5
            if not work.is_excused:
                work.points = random.choice([0 if work.due < TODAY else 1, 3, 6, POINTS[task]])
            grade = {"points": work.points, "excused": work.is_excused, "release": work.is_released}
            course.accepted("grace", grade={"assignment_id": task, "student": student.name, **grade})


def states(student: Student, task: str, everybody: list[Student]) -> set[int]:
    work = student.work[task]
    has_grade = work.is_excused or work.points is not None
    is_overdue = not work.is_done and work.due < TODAY
    half_have_results = 2 * sum(other.work[task].is_done for other in everybody) >= len(everybody)
    holds = {
        lms.CELL_STATE_DRAFT: has_grade and not work.is_released,
        lms.CELL_STATE_LATE: (work.handed_in or 0) > work.due and not work.is_excused,
        lms.CELL_STATE_MISSING: is_overdue and task != EXAM,
        lms.CELL_STATE_MISSED_EXAM: is_overdue and task == EXAM and half_have_results,
        lms.CELL_STATE_UNGRADED: work.handed_in and not has_grade,
        lms.CELL_STATE_EXCUSED: work.is_excused,
        lms.CELL_STATE_EMPTY: not has_grade,
        lms.CELL_STATE_HANDED_IN: work.handed_in or work.points,
        lms.CELL_STATE_OUTSTANDING: not work.is_done,
        lms.CELL_STATE_GRADED: work.points is not None,
    }
    return {state for state, is_true in holds.items() if is_true}


def divided(part: int, whole: int) -> int | None:
    return floor(Fraction(part, whole) + Fraction(1, 2)) if whole else None


def figures(student: Student, task: str, everybody: list[Student]) -> dict[str, Any]:
    graded = {name: work.points for name, work in student.work.items() if work.points is not None}
    missed = {lms.CELL_STATE_MISSING, lms.CELL_STATE_MISSED_EXAM}
    return {
        "name": student.name,
        "section": student.section,
        "total": divided(10_000 * sum(graded.values()), sum(POINTS[name] for name in graded)),
        "missing": sum(bool(missed & states(student, name, everybody)) for name in POINTS),
        "absences": student.attended.count(False),
        "attendance": divided(10_000 * sum(student.attended), len(student.attended)),
        "inactive_days": TODAY - student.active,
        "score": 100 * graded[task] if task in graded else None,
        "score_percent": Fraction(10_000 * graded[task], POINTS[task]) if task in graded else None,
    }


def meets(student: Student, name: str, wanted: Any, task: str, everybody: list[Student]) -> bool:
    tasks = [task] if task else list(POINTS)
    match name:
        case "usernames" | "words":
            return student.name in wanted
        case "sections":
            return student.section in wanted
        case "teammate":
            return TEAMWORK in tasks and student.team == everybody[STUDENTS.index(wanted)].team
        case "states":
            return any(states(student, one, everybody) & set(wanted) for one in tasks)
        case "extension":
            return any(student.work[one].due > DUE[one] for one in tasks) == wanted
    value = figures(student, task, everybody)[name]
    return (
        value is not None
        and wanted.get("above", -1) < value < wanted.get("below", 10**6)
        and wanted.get("at_least", 0) <= value <= wanted.get("at_most", 10**6)
    )


def random_conditions(random: Random, task: str, known: list[dict[str, Any]]) -> dict[str, Any]:
    conditions: dict[str, Any] = {
        "usernames": random.sample(STUDENTS, 5),
        "words": random.choice(["cleo", "gus"]),
        "sections": [random.choice("XY")],
        "teammate": random.choice(STUDENTS),
        "states": random.sample(lms.CellState.values()[1:], random.randint(1, 2)),
        "extension": random.random() < 0.5,
    }
    for measure in (*MEASURES, *(["score", "score_percent"] if task else [])):
        sides = random.sample(["below", "above", "at_least", "at_most"], random.choice([1, 1, 2]))
        # Somebody's own value is the limit, so the borders are tried.
        conditions[measure] = {side: int(random.choice(known)[measure] or 0) for side in sides}
    return {name: conditions[name] for name in random.sample([*conditions, "states"], random.randint(1, 3))}


def check_users_without_work(course: Course, task: str) -> None:
    """Filter.without_work has its own SQL. /missing reads it without those who already have a zero."""
    outstanding = selected(course, assignment_id=task, states=[lms.CELL_STATE_OUTSTANDING]).rows
    for with_zeros in (True, False):
        wanted = {"enabled_role": lms.ROLE_STUDENT, "without_work": task, "with_zeros": with_zeros}
        users = course.get("grace", lms.KIND_USER, filter=wanted).items
        rows = [row for row in outstanding if with_zeros or not row.work.HasField("score")]
        assert {item.id: item.user.has_more_time for item in users} == {
            row.username: row.work.has_more_time for row in rows
        }


@pytest.mark.parametrize("seed", seeds(30, in_every_run=2))
def test_a_selection_agrees_with_a_plain_calculation(course: Course, seed: int) -> None:
    random = Random(seed)
    students = enrol(course, random)
    play(course, students, random)
    if seed % 2:
        group = {"name": "All", "weight": 100, "assignment_ids": list(POINTS)}
        course.accepted("grace", set_grade_weights={"groups": [group]})
    sizes = set()
    for _ in range(100):
        task = random.choice(["", "", *POINTS])
        known = [figures(student, task, students) for student in students]
        conditions = random_conditions(random, task, known)
        order, descending = random.choice(list(known[0])), random.random() < 0.5
        matching = [
            row
            for student, row in zip(students, known, strict=True)
            if all(meets(student, *condition, task, students) for condition in conditions.items())
        ]
        expected = [row for row in matching if row[order] is not None]
        expected.sort(key=lambda row: row[order], reverse=descending)
        expected += [row for row in matching if row[order] is None]

        sections = conditions.pop("sections", ())
        selection = {"assignment_id": task, "sort_by": order, "descending": descending, **conditions}
        found = selected(course, sections=sections, **selection)
        assert usernames(found) == [row["name"] for row in expected], selection
        for row, wanted in zip(found.rows, expected, strict=True):
            assert [getattr(row, name) for name in MEASURES] == [wanted[name] or 0 for name in MEASURES]
            if task:
                assert set(row.work.states) == states(students[STUDENTS.index(row.username)], task, students)
        for measure, average in (("total", found.average_total), ("score", found.average_score)):
            values = [row[measure] for row in expected if row[measure] is not None]
            assert average == (divided(sum(values), len(values)) or 0)
        grid = course.get("grace", lms.KIND_GRADE_GRID, filter={"selection": selection, "sections": sections})
        assert [row.username for row in grid.items[0].grade_grid.students] == usernames(found)
        sizes.add(len(expected))
    assert len(sizes) > 5
    for task in POINTS:
        check_users_without_work(course, task)
