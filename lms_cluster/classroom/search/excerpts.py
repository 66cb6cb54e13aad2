"""Cuts the passage of a hit out of its text, around the matching words."""

import re
from typing import Final

from lms_cluster.classroom.search.found import WholeHit
from protos import lms_pb2 as lms
from storage.state.word_query import Marks

CHARACTERS_MAX: Final = 200
LEAD_CHARACTERS_MAX: Final = 80
"""Before the first mark."""
_MARKS_COMPARED_MAX: Final = 30
_SENTENCE_BORDER: Final = re.compile(r"[.!?]\s+|[。！？]|\n\s*")
_SPACE: Final = re.compile(r"\s+")


def with_excerpt(whole: WholeHit, marks: Marks) -> lms.SearchHit:
    hit, text = whole.hit, whole.text
    first_start, first_end = _best_mark(text, marks[:_MARKS_COMPARED_MAX])
    start, hit.cut_before = _start(text, first_start)
    end, hit.cut_after = _end(text, first_end, start + CHARACTERS_MAX)
    hit.passage = text[start:end].rstrip()
    for low, high in marks:
        if start <= low and high <= end:
            hit.marks.add(start=low - start, end=high - start)
    hit.position = 1000 * (whole.offset + first_start) // max(whole.length, len(text), 1)
    return hit


def _best_mark(text: str, marks: Marks) -> tuple[int, int]:
    """The first mark that has the most different words close after it."""

    def different_words(mark: tuple[int, int]) -> int:
        reach = mark[0] + CHARACTERS_MAX - LEAD_CHARACTERS_MAX
        return len({text[low:high].casefold() for low, high in marks if mark[0] <= low and high <= reach})

    return max(marks, key=different_words, default=(0, 0))


def _start(text: str, mark_start: int) -> tuple[int, bool]:
    """Where the excerpt begins, and whether that is within a sentence."""
    earliest = max(0, mark_start - LEAD_CHARACTERS_MAX)
    if borders := list(_SENTENCE_BORDER.finditer(text, earliest, mark_start)):
        return borders[-1].end(), False
    if earliest == 0:
        return 0, False
    space = _SPACE.search(text, earliest, mark_start)
    return (space.end() if space else earliest), True


def _end(text: str, mark_end: int, latest: int) -> tuple[int, bool]:
    """Where the excerpt ends, and whether that is within a sentence."""
    if len(text) <= latest:
        return len(text), False
    if borders := list(_SENTENCE_BORDER.finditer(text, mark_end, latest)):
        return borders[-1].end(), False
    spaces = list(_SPACE.finditer(text, mark_end, latest))
    return (spaces[-1].start() if spaces else latest), True
