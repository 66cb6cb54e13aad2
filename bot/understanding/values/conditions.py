"""The conditions on students that depend on the course: "below average", "a B or better", "missing"."""

import re
from dataclasses import replace

from bot.arguments.exams import exams_with_admission
from bot.arguments.goals import PASS, read_goal
from bot.arguments.letter_scales import scale_in_use
from bot.client import Assignment, CourseRules, Selection, StudentList
from bot.core.bad_values import BadValue
from bot.core.phrases import plain_points
from bot.understanding.values.number_words import in_figures, read_number, read_percent, read_score, written
from bot.understanding.values.numbers import SHARES, as_grade, has_unit, is_german_mark
from bot.understanding.values.slot import Job, Row, Slot
from documents.language.words import NEGATIONS, split, words_of

ADMISSION = words_of("admitted admission zugelassen zulassung")


def _assignment(slot: Slot) -> Assignment | None:
    return next((each for each in slot.course.assignments if each.id in slot.row.values()), None)


async def _letter_said(slot: Slot) -> str:
    """A value that is a letter or a mark, and no number of points."""
    typed = as_grade(slot.one())
    if re.fullmatch(r"[A-F][+-]?", typed) or is_german_mark(slot):
        return typed
    if re.fullmatch(r"\d[.,]\d", typed) and not has_unit(slot):
        letters = scale_in_use(await slot.chat.lms.get_only(CourseRules)).letters
        if any(each.name.replace(",", ".") == typed.replace(",", ".") for each in letters):
            return typed
    return ""


async def _percent_of_letter(slot: Slot, word: str) -> list[str]:
    """Where the letter begins. "Above a C" and "a C or worse" count from where it ends."""
    scale = scale_in_use(await slot.chat.lms.get_only(CourseRules))
    try:
        goal = read_goal(word, scale).value
    except BadValue as bad:
        slot.job.refusal = str(bad)
        raise
    limit = next((each.from_hundredths for each in scale.letters if each.name == goal), None)
    if limit is None:
        return []
    if slot.arg.name in {"above", "totalabove", "atmost"} and not slot.has("word"):
        higher = [each.from_hundredths - 1 for each in scale.letters if each.from_hundredths > limit]
        limit = min(higher, default=100 * 100)
    return [f"{plain_points(limit)}%"]


async def read_supposed_score(slot: Slot) -> list[str]:
    """A letter is the lowest score that earns it."""
    scores = []
    for span in slot.take("", "word"):
        word, letter = slot.word(span), await _letter_said(replace(slot, spans=[span]))
        if letter:
            scores += await _percent_of_letter(slot, letter)
        else:
            number = read_number(word)
            scores.append(
                SHARES.get(word) or read_score(word) or (word if number is None else written(number))
            )
    return scores


async def read_limit(slot: Slot) -> list[str]:
    word = slot.one("word") or as_grade(slot.one("letter")) or await _letter_said(slot)
    if word == "average":
        return await _average(slot)
    score = read_score(word)
    if word and word not in SHARES:
        limits = await _percent_of_letter(slot, word)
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
    average = (await slot.chat.lms.get_only(StudentList, selection=Selection())).average_total
    return slot.give_up() if average is None else [f"{plain_points(average)}%"]


async def read_state(slot: Slot) -> list[str]:
    """People also call work missing that is not due yet."""
    state, assignment = slot.one(), _assignment(slot)
    return ["outstanding" if state == "missing" and assignment and not assignment.past_due else state]


async def add_exam(job: Job, row: Row) -> None:
    """ "Who is not admitted?" is about the only exam with an admission. Other conditions would change their
    meaning with an assignment."""
    if not (job.command.arg("minimums") and job.command.arg("assignment")):
        return
    for span in job.spans:
        said = {word.text for word in split(job.source.typed(span))}
        if span.arg not in {"minimums", "state"} or not said & ADMISSION:
            continue
        if span.arg == "state":  # the tagger can take "not admitted" for "not submitted"
            row.pop("state", None)
            row["minimums"] = "unmet" if said & NEGATIONS else "met"
        exams = await exams_with_admission(job.source.chat)
        if len(exams) == 1 and row.keys() - {"section"} == {"minimums"} and not job.unused:
            row["assignment"] = exams[0]


def add_course_result(job: Job, row: Row) -> None:
    """Failing the course is more than a low total: a minimum or a final grade can decide it."""
    if not job.command.arg("passed"):
        return
    for span in job.spans:
        is_total = span.arg.startswith("total") or "assignment" not in row
        if (span.part, span.fixed) == ("word", PASS) and span.arg in row and is_total:
            del row[span.arg]
            row["passed"] = "no" if span.arg in {"below", "totalbelow", "atmost"} else "yes"
