"""Finds a region between two markers, such as BEGIN ANSWER and END ANSWER, in the text of any format.

The first words of its line make a marker, whatever follows them. A sentence can begin with the same words,
so a marker must be in capitals or have its end. A region with only a placeholder is for the student's answer.
"""

import re
from collections.abc import Sequence
from itertools import pairwise

from documents.hidden.conditions import SOLUTION
from documents.hidden.markers import is_gap
from documents.visible_lines import Line

PLACEHOLDER_WORDS_MAX = 20

_SUBJECT = rf"(?:[a-z]{{2,10}}+[ _-])?(?:{SOLUTION}|sol|ans|hidden[ _-]tests?|instructor|teacher|staff)"


def _marker(verbs: str) -> re.Pattern[str]:
    words = (
        rf"(?:{verbs})(?:[ _:-]{{1,3}}(?:of[ _])?(?:the[ _])?)?{_SUBJECT}|{_SUBJECT}[ _:-]{{1,3}}(?:{verbs})"
    )
    return re.compile(rf"(?i)(?:^|\s(?:#|//|/\*|--|%))[^\w`\"“]*+(?P<words>{words})(?![^\W\d_])")


_BEGIN, _END = _marker("begins?|starts?"), _marker("ends?|stop")
_RESULT = re.compile(r"(?:[=≈]|\bis) ?-?\d")
_COMMENT_SIGNS = ("//", "/*", "*", "%", "--")
"""A comment that begins with "#" is read as a heading."""


def marker_of_region(lines: Sequence[Line]) -> str:
    """Returns the first line that begins a region with contents, or nothing."""
    starts = [at for at, line in enumerate(lines) if _BEGIN.search(line.text)]
    for start, following in pairwise([*starts, len(lines)]):
        marker, rest = lines[start].text, lines[start + 1 : following]
        end = next((at for at, line in enumerate(rest) if _END.search(line.text)), None)
        if end is None and not _needs_no_end(marker):
            continue
        if _has_contents(marker, rest[: 1 if end is None else end]):
            return marker
    return ""


def _needs_no_end(marker: str) -> bool:
    """An exam on paper says "START YOUR ANSWER HERE"."""
    found = _BEGIN.search(marker)
    return bool(found and found["words"].isupper() and not re.search(r"\b(?:YOUR|HERE)\b", marker))


def _is_prose_with_answer(line: Line) -> bool:
    """A solution can say "your" or "here" too. It has a result, or is longer than a placeholder."""
    if line.level or re.search(r"#|//|/\*", line.text) or line.text.startswith(_COMMENT_SIGNS):
        return False
    return bool(_RESULT.search(line.text)) or len(line.text.split()) > PLACEHOLDER_WORDS_MAX


def _has_contents(marker: str, lines: Sequence[Line]) -> bool:
    """A region that addresses the student can have hints and a frame around its gap."""
    gaps = [is_gap(line.text) and not _is_prose_with_answer(line) for line in lines]
    if "your" not in marker.lower():
        return not all(gaps)
    return not any(gaps) and not all(line.level or line.text.startswith(_COMMENT_SIGNS) for line in lines)
