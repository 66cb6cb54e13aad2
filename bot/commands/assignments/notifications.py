"""Notifications about assignments and quizzes."""

from datetime import datetime

from bot.arguments.assignment_rules import due_fact, points_fact
from bot.client import (
    Assignment,
    Event,
    Extension,
)
from bot.commands.assignments import router
from bot.commands.routing import Notice, menu_button
from bot.core import phrases
from bot.core.blocks import Facts, facts
from bot.core.dates import Calendar
from bot.core.i18n import _
from bot.core.messages import Button
from bot.core.richtext import lines
from bot.replies import button
from bot.replies.assignment_changes import announce_change
from bot.replies.notices import of_event, open_item_button
from protos import lms_pb2 as lms


@router.notification(Assignment, lms.EVENT_KIND_ASSIGNMENT_PUBLISHED)
def published(event: Event, assignment: Assignment, calendar: Calendar) -> Notice:
    title = phrases.quoted(assignment.title)
    if assignment.questions:
        return _quiz(_("New quiz {quiz}", quiz=title), assignment, calendar)
    headline = _("New assignment {assignment}", assignment=title)
    return _assignment(headline, assignment, calendar)


@router.notification(Assignment, lms.EVENT_KIND_ASSIGNMENT_OPENED)
def opened(event: Event, assignment: Assignment, calendar: Calendar) -> Notice:
    title = phrases.quoted(assignment.title)
    if assignment.past_due:  # It was hidden meanwhile.
        return _assignment(_("{assignment} is published again", assignment=title), assignment, calendar)
    if assignment.questions:
        return _quiz(_("Quiz {quiz} is open", quiz=title), assignment, calendar)
    headline = _("Assignment {assignment} is open", assignment=title)
    return _assignment(headline, assignment, calendar)


@router.notification(Assignment, lms.EVENT_KIND_ASSIGNMENT_CHANGED)
def changed(event: Event, assignment: Assignment, calendar: Calendar) -> Notice:
    headline = _("{assignment} has changed", assignment=phrases.quoted(assignment.title))
    change = of_event(event, assignment.changes, lambda each: each.changed_at)
    details = announce_change(change, calendar) if change else []
    if change and "due" in change.fields and assignment.extended_due is not None:
        when = calendar.deadline(assignment.extended_due)
        details.append(_("Your own due date stays the same: {when}", when=when))
    return Notice(headline, lines(*details), open_item_button("assignments", assignment.id, assignment.title))


@router.notification(Assignment, lms.EVENT_KIND_ASSIGNMENT_WITHDRAWN)
def withdrawn(event: Event, assignment: Assignment, calendar: Calendar) -> Notice:
    headline = _("{assignment} was withdrawn", assignment=phrases.quoted(assignment.title))
    details = _(
        "It no longer accepts submissions. You can still see your work and your grade, but they do "
        "not count toward your total."
    )
    return Notice(headline, details, menu_button("assignments"))


@router.notification(Extension, lms.EVENT_KIND_EXTENSION_GRANTED)
def extended(event: Event, extension: Extension, calendar: Calendar) -> Notice:
    headline = _(
        "Your due date for {assignment} has changed", assignment=phrases.item_label(extension.assignment_id)
    )
    details = lines(_due(extension.effective_due, calendar))
    return Notice(headline, details, open_item_button("assignments", extension.assignment_id))


@router.notification(Assignment, lms.EVENT_KIND_SECTION_DUE_CHANGED)
def moved_for_section(event: Event, assignment: Assignment, calendar: Calendar) -> Notice:
    headline = _("Your due date for {assignment} has changed", assignment=phrases.quoted(assignment.title))
    details = lines(_due(assignment.due, calendar))
    return Notice(headline, details, open_item_button("assignments", assignment.id, assignment.title))


@router.notification(Assignment, lms.EVENT_KIND_ATTEMPT_ALLOWED)
def attempt_allowed(event: Event, assignment: Assignment, calendar: Calendar) -> Notice:
    title = phrases.quoted(assignment.title)
    if assignment.questions:
        return _quiz(_("You can take quiz {quiz} again", quiz=title), assignment, calendar)
    headline = _("You can hand in {assignment} again", assignment=title)
    return Notice(headline, lines(_due(assignment.due, calendar)), _hand_in(assignment))


@router.notification(Assignment, lms.EVENT_KIND_DUE_SOON)
def due_soon(event: Event, assignment: Assignment, calendar: Calendar) -> Notice | None:
    title = phrases.quoted(assignment.title)
    # The notification may be late, if the user has just signed in again.
    if assignment.submissions or assignment.is_late_at(calendar.now()):
        return None
    if assignment.rules.on_paper:
        headline = _("{assignment} takes place within a day", assignment=title)
        return _assignment(headline, assignment, calendar)
    if assignment.questions:
        return _quiz(_("Quiz {quiz} closes within a day", quiz=title), assignment, calendar)
    headline = _("{assignment} is due within a day", assignment=title)
    details = _("It is extra credit.") if assignment.extra_credit else _("You have not handed it in yet.")
    return Notice(headline, lines(details, _due(assignment.due, calendar)), _hand_in(assignment))


def _assignment(headline: str, assignment: Assignment, calendar: Calendar) -> Notice:
    details = facts(due_fact(assignment.due, assignment.rules, calendar), points_fact(assignment.maximum))
    return Notice(headline, lines(details), open_item_button("assignments", assignment.id, assignment.title))


def _quiz(headline: str, quiz: Assignment, calendar: Calendar) -> Notice:
    details = facts((_("Closes"), calendar.due(quiz.closes or quiz.due)), points_fact(quiz.maximum))
    return Notice(headline, lines(details), button(_("Start"), "quiz", quiz.id).primary)


def _due(due: datetime, calendar: Calendar) -> Facts:
    return facts((_("Due"), calendar.due(due)))


def _hand_in(assignment: Assignment) -> Button:
    return button(_("Hand in"), "submit", assignment.id).primary
