"""Passages about tides, with gold answers and replies that quote them."""

from tutor.evaluation.course import Course
from tutor.evaluation.dataset import Gold, GoldIndex, LabelledQuestion
from tutor.evaluation.systems import Response
from tutor.types import Quote

SPRING = "Spring tides come when Sun and Moon pull in one line."
NEAP = "Neap tides come when they pull at right angles."
TIDES = LabelledQuestion("q1", "sea", "When are spring tides?", True, ("tides.md",), (SPRING,), "")
NOTHING = LabelledQuestion("q2", "sea", "How high are the tides in Rome?", False, (), (), "near_miss")


def gold(course: Course, asked: LabelledQuestion) -> Gold:
    return GoldIndex(course).find(asked)


def quoting(course: Course, text: str, confidence: float = 0.9) -> Response:
    """An answer that quotes `text` from its passage."""
    passage = next(each for each in course.passages if text in each.text)
    start = passage.offset + passage.text.index(text)
    return Response((), confidence, text, ((passage, Quote(0, text, start, start + len(text))),), 0.1, 0.2)
