"""Judges the hidden slides and the speaker notes of a presentation in any format."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from documents.hidden.conditions import SOLUTION
from documents.hidden.findings import Unseen
from documents.hidden.phrases import begins_answer
from documents.solution_sections import EXERCISE

DIVIDER_WORDS_MAX = 3
"""A slide with so few words, such as "Backup slides", only divides the deck."""
SHORT_ANSWER_WORDS_MAX = 15

_WEB_ADDRESS = re.compile(r"https?://\S+")
"""Notes often have only the source of a picture."""
_CONFIDENTIAL = re.compile(
    r"(?i)\b(?:exams?|midterms?|finals|quiz(?:zes)?|(?:the|next|on) (?:final|test)(?! [a-z]{4})"
    r"|klausur\w*|prüfung\w*|examen|partiel|grades?|grading|rubric|fail(?:ed|ing) the"
    r"|cheat(?:ed|ing)|plagiari\w+|accommodations?|passwords?|passcode|confidential|secret|vertraulich"
    r"|(?:instructors?|teachers?|staff|tas?) only|note to self|not for (?:the )?students"
    r"|(?:do not|don.t|never) (?:tell|show|share|reveal|mention|post|give|distribute)"
    rf"|(?:correct|right|model) (?:{SOLUTION}|option|choice)|(?:is|are) (?:correct|the right one))\b"
)
"""Words about exams, and about what only staff should know."""
_ANSWER = re.compile(rf"(?i)\b(?:{SOLUTION})(?: \d+)?(?: ?[:=]| (?:is|ist|est|es|key|should be)\b)")
_GRADED_WORK = re.compile(
    rf"(?i)\b(?:homework|hw|pset|problem set|assignment|{EXERCISE}\w*|lab|problem|question) ?#?\d"
)
_TASK = re.compile(
    rf"(?i)\W*+(?:[\w-]+ )?(?:{EXERCISE}\w*|quiz|poll|clicker|homework|practice|activity|your turn|try it"
    r"|question|problem|task|true or false)(?: (?:question|problem)s?)?(?: ?#?\d| ?[:!?–-]|$)"
    r"|Q ?\d|\(?B[.)] |.*___"
)
_VALUE = re.compile(r"(?i)\W*+(?:[a-f]|true|false|yes|no|(?:\w+ ?= ?)?-?\d[\d.,/]*+ ?\S{0,5})\W*+")


class Slide(NamedTuple):
    lines: Sequence[str]
    notes: Sequence[str]
    has_picture: bool
    is_hidden: bool


def unshown_parts(slides: Sequence[Slide]) -> Iterator[Unseen]:
    shown = {line for slide in slides if not slide.is_hidden for line in slide.lines}
    for slide in slides:
        if slide.is_hidden and (slide.has_picture or _has_content([*set(slide.lines) - shown])):
            yield Unseen.SLIDES
        notes = [words for line in slide.notes if (words := " ".join(_WEB_ADDRESS.sub("", line).split()))]
        if any(re.search(r"\w", line) for line in notes):
            yield Unseen.NOTES if _may_be_secret(notes, slide) else Unseen.NARRATION


def _has_content(lines: Sequence[str]) -> bool:
    text = " ".join(lines)
    is_divider = len(lines) <= 1 and len(text.split()) <= DIVIDER_WORDS_MAX
    return not is_divider or bool(re.search(rf"(?i)[\d=]|{SOLUTION}", text) or _CONFIDENTIAL.search(text))


def _may_be_secret(notes: Sequence[str], slide: Slide) -> bool:
    """The notes of a slide with a task are its answer, whatever their words."""
    text = " ".join(notes)
    if _CONFIDENTIAL.search(text) or _ANSWER.search(text) or _GRADED_WORK.search(text):
        return True
    if any(begins_answer(line) or _VALUE.fullmatch(line) for line in notes):
        return True
    asks = any(line.endswith("?") for line in slide.lines[-1:])
    return any(map(_TASK.match, slide.lines)) or (asks and len(text.split()) <= SHORT_ANSWER_WORDS_MAX)
