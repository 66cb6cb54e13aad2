"""Decides between the two models where a message may ask to study: the one for commands reads "I got 8,
right?" as a question on grades."""

from __future__ import annotations

from bot.core.understanding import StudyKind, StudyReading
from bot.understanding.guess import FOR_INSTRUCTORS, Guess
from bot.understanding.intents import family

PRACTICE = "practice"
PERSONAL_MIN = 0.25
SURE_MIN, LIKELY_MIN = 0.9, 0.7
"""The probability that a kind needs against a command, and for a message that may be for the instructors."""

_NOT_STORED = (StudyKind.PRACTICE, StudyKind.TROUBLE)
_CONFUSED_WITH = {
    StudyKind.OUTLINE: {"materials", "news"},
    StudyKind.OWN_RESULT: {"grades", "progress"},
    StudyKind.TASK: {"help", "assignments", "materials"},
    StudyKind.TROUBLE: {"submissions", "submit", "status", "assignments"},
    StudyKind.HANDING_IN: {"submissions", "assignments", FOR_INSTRUCTORS},
    StudyKind.UNCLEAR: {"help"},
    StudyKind.OTHER_WORDS: {"english"},
    StudyKind.PRACTICE: {"quiz", "materials"},
}


def is_studying(study: StudyReading, whole: Guess) -> bool:
    """A sure request for a command stands, unless its model is known to confuse the two."""
    if study.kind in (StudyKind.QUESTION, StudyKind.OTHER):
        return False
    if whole.is_request:
        least = LIKELY_MIN if family(whole.intent) in ("submissions", FOR_INSTRUCTORS) else SURE_MIN
        names_week = any(map(str.isdigit, study.subject))
        is_sure = study.probability >= least or (study.kind is StudyKind.OUTLINE and names_week)
        return is_sure and family(whole.intent) in _CONFUSED_WITH.get(study.kind, ())
    for_staff = whole.probability_of(FOR_INSTRUCTORS) + whole.probability_of("regrade")
    return for_staff < PERSONAL_MIN or study.probability >= LIKELY_MIN or study.kind in _NOT_STORED
