"""The conditions on students that depend on the course: "below average", "a B or better", "missing"."""

from __future__ import annotations

import re
from dataclasses import replace

from bot.client import Assignment, Selection
from bot.commands.gradebook.goals import read_goal
from bot.core.command import BadValue
from bot.core.phrases import plain_points
from bot.understanding.tags import Span
from bot.understanding.values.number_words import in_figures, read_number, read_percent, read_score, written
from bot.understanding.values.numbers import SHARES, as_grade
from bot.understanding.values.slot import Slot

_COMPARISONS = (
    (r"(?:between|zwischen) .* (?:and|und) #", {"atleast": "atmost"}),
    (
        r"(?:at least|mindestens|wenigstens|>=|≥) ?#|#(?: \w+)? (?:or more|oder mehr)|#\+",
        {"above": "atleast", "absences.over": "absences", "missing.over": "missing"},
    ),
    (
        r"(?:more than|\bover|above|mehr als|ueber|>) ?#",
        {"atleast": "above", "absences": "absences.over", "missing": "missing.over"},
    ),
    (r"(?:at most|hoechstens|<=|≤) ?#|#(?: \w+)? (?:or less|or fewer|oder weniger)", {"below": "atmost"}),
    (r"(?:less than|fewer than|under|below|weniger als|unter|<) ?#", {"atmost": "below"}),
)
"""The words around a number, which is "#", and the tags that they correct."""


def with_comparison(text: str, span: Span) -> Span:
    """The words at a limit say whether it is included. Its side is the tagger's, which sees negations."""
    own = re.sub(r"\d[\d.,/%]*", "#", in_figures(text[span.start : span.end]))
    before = in_figures(text[: span.start][-30:])
    if {"or", "oder"}.intersection(before.split()[-3:-1]):  # "at or above"
        return span
    words = f"{before} {own}{text[span.end :][:30].lower()}"
    tags = next((tags for pattern, tags in _COMPARISONS if re.search(pattern, words)), {})
    for wrong, right in tags.items():
        if wrong in {span.tag, span.part} and not span.fixed:
            return replace(span, tag=span.tag.removesuffix(wrong) + right)
    return span


def _assignment(slot: Slot) -> Assignment | None:
    return next((each for each in slot.course.assignments if each.id in slot.row.values()), None)


async def read_limit(slot: Slot) -> list[str]:
    word = slot.one("word") or as_grade(slot.one("letter"))
    if word == "average":
        return await _average(slot)
    score = read_score(word)
    if word and word not in SHARES:
        scale = (await slot.chat.lms.course_rules()).letters
        try:
            goal = read_goal(word, scale).value
        except BadValue as bad:
            slot.job.refusal = str(bad)
            raise
        limits = [f"{plain_points(each.from_hundredths)}%" for each in scale.letters if each.name == goal]
        if limits or not score:
            return limits or slot.give_up()
    typed, assignment = SHARES.get(word) or score or slot.one(), _assignment(slot)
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
