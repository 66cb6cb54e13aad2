"""A small gradebook, and a reader for its export."""

from dataclasses import replace
from datetime import UTC, datetime

from bot.client import Assignment, AssignmentRules, Grade, Placement, RubricScore, User
from bot.content.tables import csv_files
from bot.content.tables.grade_files import FoundGrades, read_grades
from bot.content.tables.gradebook import Gradebook

NOW = datetime(2026, 11, 3, 12, 30, tzinfo=UTC)
ADA = User(username="ada", display_name="=Ada", role="student", sourced_id="007")
LINUS = User(username="linus", display_name="Linus", role="student")


def assignment(id_: str, points: int = 20) -> Assignment:
    return Assignment(
        id=id_,
        title=f"Work {id_}",
        instructions="",
        points=points,
        everybodys_due=NOW,
        submissions=0,
        rules=AssignmentRules(),
        extended_due=None,
        placement=Placement(),
    )


def graded(student: User, assignment_id: str, points: int, deducted: int = 0, released: bool = True) -> Grade:
    return Grade(
        id=f"S{points}",
        assignment_id=assignment_id,
        assignment_title=f"Work {assignment_id}",
        student=student.username,
        student_name=student.display_name,
        points=points,
        points_max=20,
        feedback="+Good",
        version=2,
        released=released,
        grader="Grace",
        graded_at=NOW,
        deducted_hundredths=deducted,
        late_percent=20 if deducted else 0,
        rubric=(RubricScore(criterion="clarity", points=points),),
    )


def book(*grades: Grade) -> Gradebook:
    found = {(grade.student, grade.assignment_id): grade for grade in grades}
    attempts = {grade.id: grade for grade in grades}
    return Gradebook((ADA, LINUS), (assignment("A1"), assignment("A2")), found, attempts)


BOOK = book(
    graded(ADA, "A1", 18, deducted=450), graded(ADA, "A2", 7, released=False), graded(LINUS, "A2", 20)
)


def read(content: str | bytes, of: Gradebook = BOOK) -> FoundGrades:
    raw = content.encode() if isinstance(content, str) else content
    return read_grades(csv_files.read(raw), of)


NAMED = replace(BOOK, students=(replace(ADA, display_name="Ada Lovelace"), LINUS))
TITLED = replace(
    NAMED,
    assignments=(replace(assignment("A1"), title="Two clocks"), replace(assignment("A2"), title="Logs")),
)
