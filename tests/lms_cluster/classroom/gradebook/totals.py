"""Sets the rules for totals, and reads totals and statistics."""

from random import Random
from typing import Any

from bot.arguments.grade_groups import parse_groups
from bot.arguments.total_rules import Names, parse_rules
from bot.client.types import to_message
from lms_cluster.classroom.gradebook.course_total import Result
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.syllabus.grading_rules import record, scale
from tests.lms_cluster.course import Course

BORDERS = {"A": 9_000, "B": 8_000, "C": 6_750, "D": 5_000, "F": 0}
GROUPS = "Tests 60: A1 A2; Final 40: A3"


def statistics(course: Course) -> lms.Statistics:
    return course.one("grace", lms.KIND_STATISTICS, "A1").statistics


def ask(course: Course, student: str = "ann", **question: Any) -> lms.Progress:
    return course.get(student, lms.KIND_PROGRESS, filter={"total_question": question}).items[0].progress


def give(course: Course, task: str, score: int, *, release: bool = True) -> None:
    """`score` is in hundredths of a point. Replaces Ann's grade."""
    grades = course.get("grace", lms.KIND_GRADE, filter={"assignment_id": task, "student": "ann"}).items
    version = grades[0].grade.version if grades else 0
    points, hundredths = divmod(score, 100)
    record(course, task, "ann", points=points, hundredths=hundredths, release=release, version=version)


def random_course(course: Course, random: Random) -> list[str]:
    """Returns Ann's open assignments."""
    groups, open_work = [], []
    first = random.randint(10, 60)
    for name, weight in (("Homework", first), ("Labs", 70 - first), ("Exams", 30), ("Bonus", 4)):
        maxima = [random.choice((7, 10, 25, 120)) for _ in range(random.randint(2, 3))]
        tasks = [course.assignment(maximum) for maximum in maxima]
        drop, is_extra = random.randint(0, 1), name == "Bonus"
        groups.append(
            lms.GradeGroup(
                name=name, weight=weight, assignment_ids=tasks, drop_lowest=drop, extra_credit=is_extra
            )
        )
        for task, maximum in zip(tasks, maxima, strict=True):
            fate = random.random()
            if fate < 0.4 or (name == "Exams" and task == tasks[0]):
                open_work.append(task)
            elif fate < 0.5:
                record(course, task, "ann", excused=True, release=True)
            else:
                give(course, task, random.randint(45 * maximum, 100 * maximum))
    course.accepted("grace", set_grade_weights={"groups": groups})
    letters = scale(*BORDERS.items(), rounded=random.random() < 0.5)
    course.accepted("grace", set_course_rules={"letters": letters})
    return open_work


def rules_of(words: str) -> list[lms.TotalRule]:
    return [to_message(lms.TotalRule, each) for each in parse_rules(words, Names())]


def weights(rules: str | None, groups: str = GROUPS) -> lms.NewGradeWeights:
    return lms.NewGradeWeights(
        groups=[to_message(lms.GradeGroup, each) for each in parse_groups(groups, ())],
        rules=None if rules is None else lms.TotalRules(rules=rules_of(rules)),
    )


def results_of(points: str) -> dict[int, Result]:
    """A1 to A4 have 10, 30, 100 and 20 points. "x" is excused, and "-" has no grade."""
    return {
        number: Result(0 if word == "x" else 100 * int(word), 0, 100 * maximum, excused=word == "x")
        for number, (word, maximum) in enumerate(zip(points.split(), (10, 30, 100, 20), strict=False), 1)
        if word != "-"
    }
