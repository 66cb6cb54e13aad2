"""Finds a region between two markers, such as BEGIN ANSWER and END ANSWER, in the text of any format.

The first words of its line make a marker, whatever follows them. A sentence can begin with the same words,
so a marker must be in capitals or have its end. A region with only a placeholder is for the student's answer.
"""

from __future__ import annotations

import re
from collections.abc import Sequence

from documents.hidden.conditions import SOLUTION
from documents.hidden.markers import is_placeholder

_SUBJECT = rf"(?:[a-z]{{2,10}}+[ _-])?(?:{SOLUTION}|sol|ans|hidden[ _-]tests?|instructor|teacher|staff)"


def _marker(verbs: str) -> re.Pattern[str]:
    words = (
        rf"(?:{verbs})(?:[ _:-]{{1,3}}(?:of[ _])?(?:the[ _])?)?{_SUBJECT}|{_SUBJECT}[ _:-]{{1,3}}(?:{verbs})"
    )
    return re.compile(rf"(?i)(?:^|\s(?:#|//|/\*|--|%))[^\w`\"“]*+(?P<words>{words})(?![^\W\d_])")


_BEGIN, _END = _marker("begins?|starts?"), _marker("ends?|stop")
_ONLY_A_GAP = re.compile(r"(?i)(?:[\w., ]++(?:=|<-)|return)? ?(?:\.{3}|_{3,}|None|NULL|NA)?;?(?: ?#.*)?")


def marker_of_region(lines: Sequence[str]) -> str:
    """Returns the first line that begins a region with contents, or nothing."""
    start = None
    for at, line in enumerate(lines):
        if start is not None and _END.search(line):
            if _has_contents(lines[start + 1 : at]):
                return lines[start]
            start = None
        elif _BEGIN.search(line):
            if start is not None and _is_certain(lines[start:at]):
                return lines[start]
            start = at
    return lines[start] if start is not None and _is_certain(lines[start:]) else ""


def _is_certain(lines: Sequence[str]) -> bool:
    """Whether the first line begins a region although that has no end."""
    marker = _BEGIN.search(lines[0])
    is_for_students = "YOUR" in lines[0].upper()
    return bool(marker and marker["words"].isupper() and not is_for_students and _has_contents(lines[1:2]))


def _has_contents(lines: Sequence[str]) -> bool:
    return not all(is_placeholder(line) or _ONLY_A_GAP.fullmatch(line) for line in lines)
