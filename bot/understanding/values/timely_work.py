"""Which assignments a command makes sense for now: open ones for an extension, past ones for a release."""

from bot.client import Assignment
from documents.language.words import words_of

_ON_OPEN_WORK = words_of(
    "addtime changeassignment changequiz extend message moretime outstanding setteams submit team"
)
_ON_GRADES = words_of("deductions download gradenext grades hidegrades missing pending regrade release stats")


def is_timely(command: str, assignment: Assignment) -> bool:
    if command in _ON_OPEN_WORK:
        return assignment.has_opened and not assignment.past_due
    return command not in _ON_GRADES or assignment.past_due


def is_impossible(command: str, assignment: Assignment) -> bool:
    """Work that students cannot see has no grades."""
    return command in _ON_GRADES and not assignment.is_published
