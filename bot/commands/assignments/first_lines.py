"""Sentences that answer a question about one assignment, for the first line of its card."""

from bot.arguments import assignment_rules
from bot.arguments.days import on_day
from bot.chat import Chat
from bot.client import Assignment
from bot.core.dates import Calendar
from bot.core.i18n import _, ngettext
from bot.core.messages import Role

DUE, OPEN, ATTEMPTS, POINTS = "due", "open", "attempts", "points"


def first_line(chat: Chat, assignment: Assignment, about: str | None) -> str:
    """Answers the question that `about` names. Without one, returns the title."""
    title = assignment.label
    if about == DUE:
        return due_line(assignment, chat.calendar)
    if about == OPEN:
        return _is_open(chat, assignment, title)
    if about == ATTEMPTS:
        return _attempts(chat, assignment, title)
    if about == POINTS:
        return ngettext(
            "{assignment} is worth {count} point.",
            "{assignment} is worth {count} points.",
            assignment.maximum / 100,
            assignment=title,
        )
    return title


def due_line(assignment: Assignment, calendar: Calendar) -> str:
    title, when = assignment.label, on_day(assignment.due, calendar)
    if assignment.withdrawn:
        return _("{assignment} was withdrawn.", assignment=title)
    if assignment.past_due:
        return _("{assignment} was due {when}.", assignment=title, when=when)
    if assignment.rules.on_paper:
        return _("{assignment} takes place {when}.", assignment=title, when=when)
    return _("{assignment} is due {when}.", assignment=title, when=when)


def _is_open(chat: Chat, assignment: Assignment, title: str) -> str:
    """Says whether work is accepted. It starts with neither "Yes" nor "No", because it answers both "is it
    still open" and "is it too late"."""
    calendar = chat.calendar
    if refusal := assignment_rules.refusal(assignment, calendar):
        return refusal
    when = on_day(assignment.due, calendar)
    if not assignment.past_due:
        return _("{assignment} is open, and due {when}.", assignment=title, when=when)
    return _("{assignment} still accepts late work. It was due {when}.", assignment=title, when=when)


def _attempts(chat: Chat, assignment: Assignment, title: str) -> str:
    most = assignment.rules.attempts_max
    if chat.role is Role.STUDENT and (refusal := assignment_rules.refusal(assignment, chat.calendar)):
        return refusal
    if not most and assignment.rules.reviews:
        return _(
            "Students can hand in {assignment} again until they begin their peer reviews.", assignment=title
        )
    if not most and assignment.rules.final_grade:
        return _("{assignment} can be handed in again until its grade is released.", assignment=title)
    if not most:
        return _("{assignment} allows any number of attempts.", assignment=title)
    if chat.role is not Role.STUDENT or assignment.attempts_left is None:
        return ngettext(
            "{assignment} allows {count} attempt.",
            "{assignment} allows {count} attempts.",
            most,
            assignment=title,
        )
    return ngettext(
        "You have {count} attempt left for {assignment}.",
        "You have {count} attempts left for {assignment}.",
        assignment.attempts_left,
        assignment=title,
    )
