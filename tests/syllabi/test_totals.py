"""Five public syllabi, entered in the chat, against totals that were calculated without Homeroom.

The CSV files have invented students; a blank is missing work, or a resit that was not taken.
HOMEROOM_SYLLABI names a folder with other files. docs/evaluation.md has the sources and the assumptions.
"""

import csv
import io
import os
from fractions import Fraction
from pathlib import Path
from typing import NamedTuple

import pytest

from bot.client import ImportedGrade, MinimumState, Selection, StudentList
from tests.bot.everybody import conversations

pytestmark = pytest.mark.slow

FOLDER = Path(os.environ.get("HOMEROOM_SYLLABI") or Path(__file__).parent)


class Scheme(NamedTuple):
    points: dict[str, int]
    groups: str
    rules: str
    scale: str
    out_of: int = 100


def series(name: str, *points: int) -> dict[str, int]:
    return {f"{name}{number}": each for number, each in enumerate(points, 1)}


def titles(name: str, count: int) -> str:
    return " ".join(f'"{name}{number}"' for number in range(1, count + 1))


SCHEMES = {
    "gatech": Scheme(
        series("hw", *[20] * 12)
        | series("poll", *[1] * 12)
        | series("quiz", *[10] * 10)
        | series("midterm", 100, 100, 100)
        | {"final": 100},
        f"Homework 5 drop 2: {titles('hw', 12)}; Polls 5 drop 3: {titles('poll', 12)}; "
        f"Quizzes 15 drop 1: {titles('quiz', 10)}; Midterms 45: {titles('midterm', 3)}; "
        'Exam 30: "final"',
        "replace lowest Midterms: Exam share 50%; missed Exam: 0",
        "/letters exact=yes passmark=D A 90, B 80, C 70, D 60, F",
    ),
    "standrews": Scheme(
        dict.fromkeys(("essay", "blog", "prospectus", "presentation"), 20)
        | series("handout", *[1] * 5)
        | {"outline": 1},
        'Essay 50: "essay"; Blog 20: "blog"; Prospectus 15: "prospectus"; Talk 15: "presentation"; '
        f"Handouts 0: {titles('handout', 5)}",
        "passed Handouts: 3 else keep; passed outline: all else keep",
        "/scale 0 to 20 step 0.1 pass 7",
        20,
    ),
    "amsterdam": Scheme(
        dict.fromkeys(("midterm", "midterm_resit", "project", "project_resit"), 10),
        'Exam 30: "midterm"; Paper 70: "project"',
        "resit midterm: midterm_resit below 55%; resit project: project_resit below 55% max 60%; "
        "minimum Exam: 55%; minimum Paper: 55%",
        "/scale 1 to 10 step 0.1 pass 5.5",
        10,
    ),
    "hurtado": Scheme(
        dict.fromkeys(("repaso", "avance", "prueba", "examen"), 7) | series("sorpresa", *[7] * 6),
        f'Review 8: "repaso"; Quizzes 12 drop 1: {titles("sorpresa", 6)}; Draft 25: "avance"; '
        'Test 30: "prueba"; Exam 25: "examen"',
        "floor Review, Quizzes, Draft, Test, Exam: 1 point; replace excused Review, Test: Exam; "
        "admission Review, Quizzes, Draft, Test: 3.5/7 for Exam; missed Review, Draft, Test: 0 for Exam; "
        "minimum Exam: 3/7",
        "/scale 1 to 7 step 0.1 pass 4",
        7,
    ),
    "bielefeld": Scheme(
        series("sheet", 10, 10, 20, 10, 15, 10, 25, 10, 20, 10) | {"exam": 100, "exam_resit": 100},
        f'Klausur 100: "exam"; Sheets 0: {titles("sheet", 10)}',
        "passed Sheets: 6 at 60% else keep; resit exam: exam_resit below 50%",
        "/letters passmark=4.0 1.0 95; 1.3 90; 1.7 85; 2.0 80; 2.3 75; 2.7 70; 3.0 65; 3.3 60; 3.7 55; "
        "4.0 50; 5.0 0",
    ),
}


@pytest.mark.parametrize("name", SCHEMES)
async def test_totals_grades_passes_and_admissions_agree(name: str, tmp_path: Path) -> None:
    scheme = SCHEMES[name]
    students = list(csv.DictReader(io.StringIO((FOLDER / f"{name}.csv").read_text())))
    async with conversations(tmp_path) as chats:
        await chats.sign_in("grace")
        for line in (
            *(
                f"/newassignment {title} {points} +2d paper=yes Room 1."
                for title, points in scheme.points.items()
            ),
            f'/weights {scheme.groups} rules="{scheme.rules}"',
            scheme.scale,
        ):
            await chats.say("grace", line)
            await chats.press("grace", "Confirm")
        assert not [reply.text.plain for reply in chats.told("grace") if reply.refused]
        lms = chats.classroom.client.as_user(chats.classroom.open_session("grace"))
        for row in students:
            chats.classroom.seat(row["student"], row["student"], "student", "purple walrus")
        for number, title in enumerate(scheme.points, 1):
            cells = {row["student"]: row[title] for row in students if row[title] or "resit" not in title}
            grades = [_grade(student, f"A{number}", cell) for student, cell in cells.items()]
            await lms.import_grades(f"the-grades-of-{title}", grades)
        found = {row.username: row for row in (await lms.get_only(StudentList, selection=Selection())).rows}
    differences = []
    for row in students:
        own = found[row["student"]]
        admission = [each for each in own.minimums if each.rule.admits_to or each.rule.keeps_grade]
        ours = {
            "expected_grade": "not completed" if name == "amsterdam" and own.failed else own.letter,
            "expected_passed": "no" if own.failed else "yes",
            "expected_admitted": "yes" if all(each.state is MinimumState.MET for each in admission) else "no",
        }
        total = int(10_000 * Fraction(row["expected_total"]) / scheme.out_of + Fraction(1, 2))
        if own.total != total or any(row.get(column, value) != value for column, value in ours.items()):
            differences.append((row, own.total, ours))
    assert students
    assert not differences


def _grade(student: str, assignment_id: str, cell: str) -> ImportedGrade:
    earned = None if cell == "EX" else int(100 * Fraction(cell or 0))
    return ImportedGrade(assignment_id, student, 0, earned, excused=cell == "EX", recorded=True)
