"""The highlights of a quote, which are the parts that fit the question best, and their stored form.

The stored form is numbers: the length of the quote, then the start and end of each mark. None of them counts
white space, so marks stay on their words when a new version of the material has other line breaks. A quote
that no longer has that length, as after an erasure, has no marks. Code that changes quotes can ignore them.
"""

import re
from bisect import bisect_left
from collections.abc import Iterable
from itertools import islice

from protos import lms_pb2 as lms
from storage.state.models.tutor import AnswerCitation

MARKS_MAX = 20
"""The limit for one quote, and for one turn of a conversation."""


def stored_marks(quote: str, marks: Iterable[lms.QuoteMark]) -> str:
    """Drops a mark that is blank, leaves the quote, or begins before the end of the previous one."""
    positions = _positions(quote)
    bounds: list[int] = []
    for mark in islice(marks, MARKS_MAX):
        start, end = bisect_left(positions, mark.start), bisect_left(positions, mark.end)
        if max(bounds, default=0) <= start < end and mark.end <= len(quote):
            bounds += start, end
    return " ".join(map(str, (len(positions), *bounds))) if bounds else ""


def marks_of(citation: AnswerCitation) -> list[lms.QuoteMark]:
    if not citation.marks:
        return []
    length, *bounds = map(int, citation.marks.split())
    positions = _positions(citation.quote)
    if length != len(positions):
        return []
    return [
        lms.QuoteMark(start=positions[start], end=positions[end - 1] + 1)
        for start, end in zip(bounds[::2], bounds[1::2], strict=True)
    ]


def _positions(quote: str) -> list[int]:
    """Returns the positions of all characters other than white space."""
    return [at for word in re.finditer(r"\S+", quote) for at in range(*word.span())]
