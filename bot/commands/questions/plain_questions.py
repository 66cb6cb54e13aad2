"""Questions in plain words that a command answers, so that nobody has to be asked."""

from __future__ import annotations

import re

from bot.core.i18n import N_, words_in_all_languages

_WHEN = words_in_all_languages(N_("when until"))
_DUE = words_in_all_languages(N_("due deadline"))
_ASSIGNMENT_ID = re.compile(r"\ba ?([1-9]\d{0,8})\b", re.IGNORECASE | re.ASCII)
WORDS_MAX = 8
"""A longer message asks for more than the date."""


def command_for(question: str) -> str:
    """The due date is in /assignments: "When is A2 due?" opens A2. "When is the essay due?" is for /ask,
    since only the classroom knows whether an assignment or the syllabus has the date. Returns button data,
    or nothing."""
    words = re.findall(r"[^\W_]+", question.casefold())
    named = _ASSIGNMENT_ID.search(question)
    asks_date = len(words) <= WORDS_MAX and not (_WHEN.isdisjoint(words) or _DUE.isdisjoint(words))
    return f"assignments:A{named[1]}" if named and asks_date and question.count("?") == 1 else ""
