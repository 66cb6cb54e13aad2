"""What a grader types while a piece is open: points with feedback, or a comment with a deduction."""

from __future__ import annotations

import re
from collections.abc import Sequence

from bot.client import Assignment, Comment, Deduction, GivenGrade, RubricLine
from bot.commands.common import arguments
from bot.commands.grading.rubric_input import (
    Marks,
    one_number_or_two,
    parse_marks,
    points_arg,
    read_grade,
    split_by_rubric,
)
from bot.core import phrases
from bot.core.command import BadValue
from bot.core.i18n import _
from bot.core.parser import BadLine, split_answer
from protos.limits import COMMENT_CHARACTERS_MAX

_DEDUCTION = re.compile(
    r"(?P<before>[^\n]{0,101}?)[:\s]*(?<![\w.,])[-−–—]\s?(?P<amount>\d{1,4}(?:[.,]\d{1,2})?|[.,]\d{1,2})"
    r"(?![.,]?\d)(?:\s?(?:points?|pts?|punkte?|p)\b)?(?!\w)[\s:,;.]*(?P<after>.*)",
    re.DOTALL | re.IGNORECASE,
)
_AT_THE_END = re.compile(r"(?P<text>.*\S)\s+\(\s*(?P<deduction>[^()]*[-−–—]\s?[\d.,]+)\s*\)\.?", re.DOTALL)
"""As students see it: "Say why. (proof −2)"."""
_SEPARATOR = re.compile(r"\s*[:,;–—-]\s*|\s+|$")


def read_line(line: str, assignment: Assignment) -> GivenGrade | Comment:
    """The deduction of a comment has no criterion if the line names none. Raises BadValue."""
    line = line.strip()
    typed = (
        _comment_with_deduction(line, assignment.rules.rubric) or _grade(line, assignment) or Comment(line)
    )
    if isinstance(typed, Comment) and len(typed.text) > COMMENT_CHARACTERS_MAX:
        raise BadValue(
            _(
                "A comment has at most {count} characters. For longer feedback, type the points before it.",
                count=COMMENT_CHARACTERS_MAX,
            )
        )
    return typed


def _comment_with_deduction(line: str, rubric: Sequence[RubricLine]) -> Comment | None:
    """Reads "-2 proof: Say why", "proof -2 Say why" and "Say why (proof -2)". In "Try n = -1" there is
    none."""
    if end := _AT_THE_END.fullmatch(line):
        found = _DEDUCTION.fullmatch(end["deduction"])
        criterion = criterion_called(found["before"], rubric) if found else ""
        if found and (criterion or not found["before"]):
            return _comment(end["text"], criterion, found["amount"])
    found = _DEDUCTION.fullmatch(line)
    if found is None:
        return None
    if not found["before"]:
        criterion, text = _split_criterion(found["after"], rubric)
        return _comment(text, criterion, found["amount"])
    criterion = criterion_called(found["before"], rubric)
    return _comment(found["after"], criterion, found["amount"]) if criterion else None


def _comment(text: str, criterion: str, amount: str) -> Comment:
    if not text:
        raise BadValue(_("Say what the points are deducted for, as in: -2 The base case is missing."))
    hundredths = arguments.points(f"0{amount}" if amount[0] in ".," else amount)
    return Comment(text, (Deduction(criterion, hundredths),) if hundredths else ())


def criterion_called(words: str, rubric: Sequence[RubricLine]) -> str:
    """By its name, or by three letters or more at the start of a word. Empty unless only one fits."""
    wanted = " ".join(words.casefold().split())
    names = [line.criterion for line in rubric]
    found = [name for name in names if name == words] or [name for name in names if name.casefold() == wanted]
    if not found and len(wanted) >= 3:
        found = [name for name in names if f" {wanted}" in f" {name.casefold()}"]
    return found[0] if len(found) == 1 else ""


def _split_criterion(text: str, rubric: Sequence[RubricLine]) -> tuple[str, str]:
    """A name without a colon stays in the text, as in "proof is incomplete"."""
    name, colon, rest = text.partition(":")
    if colon and (criterion := criterion_called(name.strip(), rubric)):
        return criterion, rest.strip()
    for line in sorted(rubric, key=lambda line: -len(line.criterion)):
        end = len(line.criterion)
        if text[:end].casefold() == line.criterion.casefold() and _SEPARATOR.match(text, end):
            return line.criterion, text
    return "", text


def _grade(line: str, assignment: Assignment) -> GivenGrade | None:
    """None if the line does not begin with points."""
    rubric = assignment.rules.rubric
    # With a number for each criterion, commas are decimal commas.
    if len(rubric) > 1 and (scores := re.match(rf"(?:\d+(?:,\d+)?(?:\s+|$)){{{len(rubric)}}}", line)):
        line = scores[0].replace(",", ".") + line[scores.end() :]
    try:
        points, feedback = split_answer(points_arg(required=True), line)
        marks = parse_marks(points)
    except (BadLine, BadValue):
        if re.match(r"[+\d][\d.,+/%]*(\s|$)", line):
            raise BadValue(_how_to_type_points(assignment)) from None
        return None
    if marks.scores and marks.scores[0][0] and not criterion_called(marks.scores[0][0], rubric):
        return None  # "Line:12 never runs"
    is_unclear = one_number_or_two(marks, rubric) is not None
    if is_unclear or (len(rubric) > 1 and not _is_complete(split_by_rubric(rubric, marks), assignment)):
        raise BadValue(_how_to_type_points(assignment))
    given = read_grade(assignment, marks, feedback)
    if given.earned > assignment.maximum and not given.bonus:
        raise BadValue(_how_to_type_points(assignment))
    return given


def _is_complete(marks: Marks, assignment: Assignment) -> bool:
    """One number could be the score of the first criterion, or the first word of a comment."""
    if marks.points is None:
        return len(marks.scores) == len(assignment.rules.rubric)
    return marks.excused or marks.out_of is not None


def _how_to_type_points(assignment: Assignment) -> str:
    rubric, most = assignment.rules.rubric, phrases.format_points(assignment.maximum)
    if len(rubric) < 2:
        return _("Type 0 to {points_max} points, or {points_max}+1 for a bonus.", points_max=most)
    return _(
        "Type a score for each criterion ({criteria}), as in {example}. For the total alone, type {total}.",
        criteria=", ".join(line.criterion for line in rubric),
        example=" ".join(str(line.points) for line in rubric),
        total=f"{most}/{most}",
    )
