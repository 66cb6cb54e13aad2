"""Reads the points and the feedback of a grade from a sentence. Both can add to the stored grade."""

import re
from contextlib import suppress

from bot.arguments.assignment_rules import typed_criterion
from bot.chat import Chat
from bot.client import Assignment, Grade, LmsError
from bot.commands.grading.graded_work import grade_of_work
from bot.core.bad_values import BadValue
from bot.core.declarations.meanings import Meaning, Reader, Sort
from bot.core.phrases import plain_points
lazy from bot.understanding.values.items import work_parts
lazy from bot.understanding.values.names import names_like
lazy from bot.understanding.values.number_words import (
    in_figures,
    read_number,
    read_percent,
    read_score,
    written,
)
lazy from bot.understanding.values.numbers import SHARES, added, by_difference, is_german_mark
lazy from bot.understanding.values.slot import Slot, records
lazy from bot.understanding.values.texts import read_text

_ADDING = re.compile(r"\b(?:add|append|ps|ergänzen?|hinzu\w*)\b", re.IGNORECASE)


async def stored_grade(chat: Chat, work: str) -> Grade | None:
    """Also of work that was not handed in here, such as "A3 ada"."""
    with suppress(BadValue, LmsError):
        grade = await grade_of_work(chat, work) if work.startswith("S") or " " in work else None
        return None if grade is None or grade.excused else grade
    return None


async def stored_points(chat: Chat, work: str) -> str:
    grade = await stored_grade(chat, work)
    return plain_points(grade.earned) if grade else ""


async def read_marks(slot: Slot) -> list[str]:
    assignment_id, _student = await work_parts(slot, slot.subject)
    assignment = next((each for each in slot.course.assignments if each.id == assignment_id), None)
    if slot.has("name"):
        return await _by_criterion(slot, assignment)
    if is_german_mark(slot):
        return slot.give_up()
    points = in_figures(slot.one() or slot.one("number") or SHARES.get(slot.one("word"), ""))
    points = read_score(points) or points
    if assignment and (percent := read_percent(points)) is not None:
        maximums = [100 * line.points for line in assignment.rules.rubric] or [assignment.maximum]
        points = ",".join(plain_points(round(maximum * percent / 100)) for maximum in maximums)
    if not slot.has("", "number", "word"):
        points = "".join(by_difference(slot, read_number(await stored_points(slot.chat, slot.subject))))
    if points and slot.has("bonus"):
        earned, slash, maximum = points.partition("/")
        bonus = read_number(slot.one("bonus"))
        return slot.give_up() if bonus is None else [f"{earned}+{written(bonus)}{slash}{maximum}"]
    return [points]


async def _by_criterion(slot: Slot, assignment: Assignment | None) -> list[str]:
    """The criteria that are not named keep their points."""
    criteria = [typed_criterion(line.criterion) for line in assignment.rules.rubric] if assignment else []
    grade = await stored_grade(slot.chat, slot.subject)
    scores = (
        {typed_criterion(each.criterion): plain_points(each.earned) for each in grade.rubric} if grade else {}
    )
    scores |= dict(re.findall(r"\s*([^:,]+):([^,]+)", slot.earlier))
    for record in records(slot.take("name", "number", "more", "less")):
        said = {part: slot.word(span) for part, (span,) in record.items()}
        found = names_like(said.get("name", ""), {each: each for each in criteria})
        name = found[0] if len(found) == 1 else said.get("name", "")
        points = read_number(in_figures(said.get("number") or scores.get(name, "")).partition("/")[0])
        more, less = read_number(said.get("more", "0")), read_number(said.get("less", "0"))
        if not name or len(said) < 2 or points is None or more is None or less is None:
            return slot.give_up()
        scores[name] = written(points + more - less)
    return [",".join(f"{name}:{points}" for name, points in scores.items())]


async def add_points(slot: Slot, difference: str) -> list[str]:
    return added(slot, read_number(await stored_points(slot.chat, slot.subject)), difference)


async def read_feedback(slot: Slot) -> list[str]:
    """The text is added if the order around it says so, or the request that it corrects."""
    (text,) = await read_text(slot) or [""]
    if slot.earlier and not slot.has_other_target:
        adds = bool(slot.earlier_difference)
    else:
        adds = bool(_ADDING.search(slot.job.source.free_text(slot.job.spans)))
    return await add_feedback(slot, text) if text and adds and not slot.has("more", "number") else [text]


async def add_feedback(slot: Slot, text: str) -> list[str]:
    """The commands replace the feedback of a grade, so they get the stored one too."""
    grade = await stored_grade(slot.chat, slot.subject)
    return slot.as_sum([f"{grade.written_feedback}\n{text}".strip() if grade else text], text)


MARKS = Meaning(Sort.MARKS, reader=Reader(read_marks, "more less bonus word name number", add=add_points))
FEEDBACK = Meaning(Sort.TEXT, reader=Reader(read_feedback, "more number", add=add_feedback))
