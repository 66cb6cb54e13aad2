"""Finds the units that have the words of a question and do not answer it. They are never quoted."""

import re
from collections.abc import Iterator

from tutor.exercises import exercise_starts
from tutor.keywords import terms
from tutor.types import Passage
from tutor.units import Unit, units
from tutor.wording import RULE_TERMS, Query

_POINTER = re.compile(
    r"(?:(?:next|last) (?:time|lecture)|up next|coming up|upcoming|today|nächstes mal|letztes mal)(?::|$)",
    re.IGNORECASE,
)
_CONTENTS = re.compile(r"(?:table of )?contents|agenda|inhaltsverzeichnis", re.IGNORECASE)
_NAME = re.compile(r"(?:[^\s\d]+ ){0,3}[^\s\d]+")
_ASKS_FOR_PLAN = re.compile(
    r"\b(?:next|last|upcoming|today|when|due|readings?|topics?|cover\w*|agenda|contents"
    r"|nächste\w*|letzte\w*|wann)\b",
    re.IGNORECASE,
)


def non_answer_starts(query: Query, passage: Passage) -> set[int]:
    """The offsets of exercises, and of pointers to other places. These also announce deadlines and quizzes,
    so they can answer a question on how the course is run."""
    is_on_plan = _ASKS_FOR_PLAN.search(query.core) or not RULE_TERMS.isdisjoint(terms(query.core))
    pointers = () if is_on_plan else _pointers(passage)
    return exercise_starts(query, passage) | {each.start for each in pointers}


def _pointers(passage: Passage) -> Iterator[Unit]:
    """Lines such as "Next time: …" on a page or slide, with what they list, and a slide that only names a
    subject. An announcement can be news."""
    if not passage.place.startswith(("page", "slide")):
        return
    is_listed = _CONTENTS.fullmatch(passage.heading) or _POINTER.fullmatch(passage.heading)
    is_title = passage.text == passage.heading and _NAME.fullmatch(passage.heading)
    end = None
    for unit in units(passage.text):
        follows = end is not None and passage.text.count("\n", end, unit.start) <= 1
        points = is_listed or is_title or follows or _POINTER.match(unit.text.partition("\n")[0])
        end = unit.end if points else None
        if end is not None:
            yield unit
