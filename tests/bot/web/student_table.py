"""Reads and exports the table of students."""

from io import BytesIO
from uuid import uuid4

from openpyxl import load_workbook

from bot.client import ImportedGrade
from tests.bot.web.client import Json, Page
from tests.bot.web.documents import Course
from tests.bot.web.panels import result
from tests.bot.web.room import Room


def listed(**conditions: str) -> list[Json]:
    return [{"name": name, "value": value} for name, value in conditions.items()]


async def table(page: Page, **conditions: str) -> Json:
    return await result(page, "students", conditions=listed(**conditions))


def workbook_rows(content: bytes) -> list[Json]:
    head, *rows = load_workbook(BytesIO(content)).active.rows
    assert all(cell.data_type != "f" for row in (head, *rows) for cell in row)
    return [{title.value: cell.value for title, cell in zip(head, row, strict=True)} for row in rows]


async def exported(page: Page, buttons: list[Json]) -> list[Json]:
    await page.post(press=next(button["data"] for button in buttons if button["label"] == "Export"))
    await page.poll()
    return workbook_rows(await page.download(page.last["files"][0]))


async def open_assistant(room: Room) -> Page:
    room.classroom.seat("tom", "Tom", "assistant", "purple walrus tom")
    tom = await room.open()
    await tom.sign_in("tom", "purple walrus tom")
    return tom


async def give_points(course: Course, version: int = 0, **points: int) -> None:
    grades = [
        ImportedGrade("A1", student, version=version, earned=100 * earned, recorded=True)
        for student, earned in points.items()
    ]
    await (await course.of("grace")).import_grades(uuid4().hex, grades)
