"""Compares the exports, the gradebook and the students' grades with the model."""

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from fractions import Fraction

from bot.commands.places.gradebook import GridRequest
from bot.commands.places.views import PlaceRequest
from tests.main_buttons.model import EXCUSE, Model, Result, View, Work
from tests.main_buttons.people import Person, buttons
from tests.main_buttons.tables import Row, tables, without_id

type Cells = dict[tuple[str, str], str]
"""By student and column. Empty cells may be left out."""

PERCENT, LETTER, WAITS_FOR = "percent", "letter", "waits_for"
_ABOUT_STUDENT = {"Student", "ID", "SIS User ID", "SIS Login ID", "Section", "Username", "Full name"}
_FOR_IMPORTS = "Current Points at export"


@dataclass(frozen=True)
class Difference:
    when: str
    place: str
    student: str
    column: str
    shown: str
    right: str

    def __str__(self) -> str:
        cell = f"{self.column} of {self.student}"
        return f"{self.when}, {self.place}: {cell} is {self.shown!r}, not {self.right!r}"


def number(value: Fraction | None) -> str:
    return "" if value is None else f"{float(value):g}"


class Checks:
    def __init__(self, model: Model, staff: Person, students: Mapping[str, Person]) -> None:
        self.differences: list[Difference] = []
        self._model, self._staff, self._students = model, staff, students

    async def everything(self) -> None:
        await self.wide_export("csv")
        await self.wide_export("xlsx")
        await self.long_export()
        await self.export_for_platform("canvas", "SIS Login ID", excused="EX")
        await self.export_for_platform("moodle", "Username", excused="")
        await self.list_of_students()
        await self.gradebook_page()
        for student in self._model.students:
            await self.grades_page(student)
            await self.grades_in_chat(student)
            await self.criteria(student)

    async def wide_export(self, form: str) -> None:
        (rows,) = tables(await self._staff.do(f"/gradebook {form}"))
        shown = _cells(rows, "SIS Login ID", {"Current Score": PERCENT, "Current Grade": LETTER})
        right = self._scores(View.STAFF, excused="EX") | self._results()
        self._compare(f"/gradebook {form}", shown, right)

    async def long_export(self) -> None:
        (rows,) = tables(await self._staff.do("/gradebook long"))
        shown: Cells = {}
        for row in rows:
            student, title = row["username"], row["title"]
            shown[student, title] = "EX" if row["points"] == "excused" else row["score"]
            shown[student, f"criteria in {title}"] = row["rubric"]
            shown[student, PERCENT], shown[student, LETTER] = row["course_total"], row["letter"]
            shown[student, WAITS_FOR] = row.get(WAITS_FOR, "")
        right = self._scores(View.STAFF, excused="EX")
        with_rows = {student for student, _ in right}
        right |= {key: value for key, value in self._results().items() if key[0] in with_rows}
        for work in self._model.current_works:
            for student in self._model.students:
                grade = work.grade(student, View.STAFF)
                scores = (f"{name}:{number(points)}" for name, points in (grade.criteria if grade else ()))
                right[student, f"criteria in {work.title}"] = ", ".join(scores)
        self._compare("/gradebook long", shown, right)

    async def export_for_platform(self, form: str, key: str, *, excused: str) -> None:
        """Students read these scores in Canvas or Moodle, so the main button must export no draft grade."""
        shown: Cells = {}
        for rows in tables(await self._staff.do(f"/gradebook {form}")):
            shown |= _cells(rows, key, {"Homeroom total": PERCENT})
        right = self._scores(View.STUDENT, excused=excused)
        for student in {student for student, _ in right}:
            right[student, PERCENT] = number(self._model.result(student, View.STUDENT).percent)
        self._compare(f"/gradebook {form}", shown, right)

    async def list_of_students(self) -> None:
        (rows,) = tables(await self._staff.do("/exportstudents"))
        shown = {(row["User name"], PERCENT): row["Total (%)"] for row in rows}
        shown |= {(row["User name"], LETTER): row["Letter"] for row in rows}
        shown |= {(row["User name"], WAITS_FOR): row.get("Waits for", "") for row in rows}
        self._compare("/exportstudents", shown, self._results())

    async def gradebook_page(self) -> None:
        grid = await self._staff.in_page("gradebook", GridRequest(row_count=len(self._students)))
        shown: Cells = {}
        right = self._scores(View.STAFF, excused="")
        for row in grid.rows:
            shown |= _total_in(row.total, row.student)
            right |= _result_cells(row.student, self._model.total_on_page(row.student, View.STAFF))
            for column, cell in zip(grid.columns, row.cells, strict=True):
                if cell.value >= 0:
                    shown[row.student, column.title] = number(Fraction(cell.value - cell.deducted, 100))
        self._compare("the page Gradebook", shown, right)

    async def grades_page(self, student: str) -> None:
        page = await self._students[student].in_page("grades", PlaceRequest())
        total = page.details.content.plain.partition("\n")[0]
        graded = [
            (row.title, row.badge.words)
            for each in page.groups
            if each.heading == "Graded"
            for row in each.rows
        ]
        self._compare_own("the page Grades", student, total, graded)

    async def grades_in_chat(self, student: str) -> None:
        person = self._students[student]
        reply = await person.say("/grades")
        text = reply.text.plain
        while following := [each for each in buttons(reply) if each.label.startswith("Next")]:
            reply = await person.press(following[0])
            text += f"\n{reply.text.plain}"
        graded = re.findall(r"^• (.+?) · \d+ \w+ · ([\d.]+ / \d+|excused)", text, re.MULTILINE)
        self._compare_own("/grades", student, text.partition("\n")[0], graded)

    async def criteria(self, student: str) -> None:
        for work in self._model.current_works:
            if (grade := work.grade(student, View.STUDENT)) and grade.criteria:
                text = (await self._students[student].say(f'/grades "{work.title}"')).text.plain
                shown = {(student, name): _first(rf"^{name} +([\d.]+)", text) for name, _ in grade.criteria}
                right = {(student, name): number(points) for name, points in grade.criteria}
                self._compare(f"/grades {work.title}", shown, right)

    def _compare_own(self, place: str, student: str, total: str, graded: Iterable[tuple[str, str]]) -> None:
        shown = {(student, title): score for title, score in graded} | _total_in(total, student)
        right = {(student, work.title): _own_score(work, student) for work in self._model.works}
        right |= _result_cells(student, self._model.total_on_page(student, View.STUDENT))
        self._compare(place, shown, right)

    def _scores(self, view: View, *, excused: str) -> Cells:
        return {
            (student, work.title): excused if grade == EXCUSE else number(work.score(student, view))
            for work in self._model.current_works
            for student in self._model.students
            if (grade := work.grade(student, view))
        }

    def _results(self) -> Cells:
        cells: Cells = {}
        for student in self._model.students:
            cells |= _result_cells(student, self._model.result(student, View.STAFF))
        return cells

    def _compare(self, place: str, shown: Cells, right: Cells) -> None:
        when = f"{self._model.now:%a %d %b %H:%M}"
        for key in sorted(shown.keys() | right.keys()):
            cells = shown.get(key, ""), right.get(key, "")
            if _in_any_order(cells[0]) != _in_any_order(cells[1]):
                self.differences.append(Difference(when, place, *key, *cells))


def _in_any_order(cell: str) -> list[str]:
    return sorted(cell.split(", "))


def _cells(rows: list[Row], key: str, renamed: Mapping[str, str]) -> Cells:
    return {
        (row[key], renamed.get(column) or without_id(column)): cell
        for row in rows
        if row[key]
        for column, cell in row.items()
        if column not in {*_ABOUT_STUDENT, _FOR_IMPORTS}
    }


def _result_cells(student: str, result: Result) -> Cells:
    cells = {PERCENT: number(result.percent), LETTER: result.letter, WAITS_FOR: ", ".join(result.waits_for)}
    return {(student, column): cell for column, cell in cells.items()}


def _total_in(text: str, student: str) -> Cells:
    return {
        (student, PERCENT): _first(r"([\d.]+)%", text),
        (student, LETTER): _first(r"(?:\(|grade )([A-F])\b", text),
    }


def _first(pattern: str, text: str) -> str:
    found = re.search(pattern, text, re.MULTILINE)
    return found[1] if found else ""


def _own_score(work: Work, student: str) -> str:
    grade = work.grade(student, View.STUDENT)
    if grade is None:
        return ""
    return "excused" if grade == EXCUSE else f"{number(work.score(student, View.STUDENT))} / {work.maximum}"
