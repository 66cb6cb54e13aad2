"""Decides between the two models where a message may ask to study: the one for commands reads "I got 8,
right?" as a question on grades."""

from __future__ import annotations

from bot.core.understanding import StudyKind, StudyReading
from bot.understanding.guess import FOR_INSTRUCTORS, Guess
from bot.understanding.intents import family

PRACTICE = "practice"
PERSONAL_MIN = 0.25
LIKELY_MIN, SURE_MIN, CERTAIN = 0.7, 0.9, 0.98
"""The probability that a kind needs if the message may be for the instructors, if it may have several
requests, and against the surest command."""

_NOT_STORED = (StudyKind.PRACTICE, StudyKind.TROUBLE)
_CONFUSED_WITH = {
    StudyKind.OUTLINE: {"materials"},
    StudyKind.OWN_RESULT: {"grades", "progress"},
    StudyKind.TASK: {"help", "assignments", "materials"},
    StudyKind.TROUBLE: {"submissions", "submit", "status", "assignments"},
    StudyKind.HANDING_IN: {"submissions", "assignments", FOR_INSTRUCTORS},
    StudyKind.UNCLEAR: {"help"},
    StudyKind.OTHER_WORDS: {"english"},
    StudyKind.PRACTICE: {"quiz", "materials"},
}


def is_studying(study: StudyReading, whole: Guess) -> bool:
    """A sure request for a command stands, unless the kind is surer and the two are often confused."""
    if study.kind in (StudyKind.QUESTION, StudyKind.OTHER):
        return False
    if whole.is_request:
        meant = family(whole.intent)
        if study.kind is StudyKind.OUTLINE and meant == "news":
            return any(map(str.isdigit, study.subject))  # "what did I miss in week 3?"
        is_surer = study.probability >= min(whole.probability, CERTAIN)
        return is_surer and meant in _CONFUSED_WITH.get(study.kind, ())
    for_staff = whole.probability_of(FOR_INSTRUCTORS) + whole.probability_of("regrade")
    return for_staff < PERSONAL_MIN or study.probability >= LIKELY_MIN or study.kind in _NOT_STORED
