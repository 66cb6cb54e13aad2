"""The conditions on students that depend on the course: "below average", "a B or better", "missing"."""

from __future__ import annotations

from bot.client import Assignment, Selection
from bot.commands.gradebook.goals import read_goal
from bot.core.phrases import plain_points
from bot.understanding.values.number_words import in_figures, read_number, read_percent, written
from bot.understanding.values.numbers import SHARES, as_grade
from bot.understanding.values.slot import Slot


def _assignment(slot: Slot) -> Assignment | None:
    return next((each for each in slot.course.assignments if each.id in slot.row.values()), None)


async def read_limit(slot: Slot) -> list[str]:
    word = slot.one("word") or as_grade(slot.one("letter"))
    if word == "average":
        return await _average(slot)
    if word and word not in SHARES:
        scale = (await slot.chat.lms.course_rules()).letters
        goal = read_goal(word, scale).value
        return [
            f"{plain_points(each.from_hundredths)}%" for each in scale.letters if each.name == goal
        ] or slot.give_up()
    typed, assignment = SHARES.get(word) or slot.one(), _assignment(slot)
    if (percent := read_percent(typed)) is not None:
        return [f"{written(percent)}%"]
    points, _slash, whole = map(read_number, in_figures(typed).partition("/"))
    if points is None:
        return [typed]
    if whole and not (assignment and assignment.maximum == 100 * whole):
        return [f"{written(round(100 * points / whole, 2))}%"]
    return [written(points) + "%" * (slot.earlier.endswith("%") and not whole)]


async def _average(slot: Slot) -> list[str]:
    if assignment := _assignment(slot):
        return [plain_points((await slot.chat.lms.statistics(assignment.id)).mean_hundredths)]
    average = (await slot.chat.lms.select_students(Selection())).average_total
    return slot.give_up() if average is None else [f"{plain_points(average)}%"]


async def read_state(slot: Slot) -> list[str]:
    """People also call work missing that is not due yet."""
    state, assignment = slot.one(), _assignment(slot)
    return ["outstanding" if state == "missing" and assignment and not assignment.past_due else state]
