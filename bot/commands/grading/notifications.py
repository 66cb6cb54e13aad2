"""Notifications about grades and regrade requests."""

from bot.client import Assignment, Event, Grade, Regrade
from bot.commands.grading import router
from bot.commands.routing import Notice
from bot.core import phrases
from bot.core.dates import Calendar
from bot.core.i18n import _
from bot.core.messages import Button, Subject
from bot.core.richtext import Text, lines
from bot.replies import button
from bot.replies.grade_lines import (
    OUTDONE,
    grade_points,
    grade_score,
    regrade_deadline,
    whole_feedback,
)
from bot.replies.mark_lines import about_mark
from bot.replies.notices import excerpt_of, of_event
from protos import lms_pb2 as lms


@router.notification(Grade, lms.EVENT_KIND_GRADE_RELEASED)
def released(event: Event, grade: Grade, calendar: Calendar) -> Notice:
    if grade.excused:
        headline = _("You are excused from {title}", title=grade.assignment_title)
    elif grade.pass_percent:
        headline = _("{title} was graded: {result}", title=grade.assignment_title, result=grade_score(grade))
    else:
        headline = _(
            "{title} was graded: {points} of {points_max}",
            title=grade.assignment_title,
            points=phrases.format_points(grade.score_hundredths),
            points_max=phrases.format_points(grade.maximum),
        )
    details = excerpt_of(whole_feedback(grade))
    if grade.marks and grade.deducted_hundredths:
        details = lines(grade_points(grade), details)
    if grade.previous_score == grade.score_hundredths:
        details = lines(_("The grade was revised, and your score stays the same."), details)
    elif grade.previous_score is not None:
        before = phrases.format_points(grade.previous_score)
        details = lines(_("Your previous score was {points}.", points=before), details)
    if deadline := regrade_deadline(grade, calendar):
        details = lines(details, *deadline)
    return _grade_notice(grade, headline, details)


@router.notification(Grade, lms.EVENT_KIND_GRADE_RECALCULATED)
def recalculated(event: Event, grade: Grade, calendar: Calendar) -> Notice:
    headline = _(
        "Your score for {title} is now {points} of {points_max}",
        title=grade.assignment_title,
        points=phrases.format_points(grade.score_hundredths),
        points_max=phrases.format_points(grade.maximum),
    )
    if grade.pass_percent:
        headline = _(
            "Your result for {title} is now: {result}",
            title=grade.assignment_title,
            result=grade_score(grade),
        )
    return _grade_notice(grade, headline, _("It was recalculated because a date or a rule has changed."))


@router.notification(Assignment, lms.EVENT_KIND_ZERO_ENDED)
def zero_ended(event: Event, assignment: Assignment, calendar: Calendar) -> Notice:
    headline = _("Your 0 points for {title} no longer count", title=assignment.title)
    return Notice(headline, _("The work no longer counts as missing."))


def _grade_notice(grade: Grade, headline: str, details: Text | str) -> Notice:
    if grade.outdone:
        headline = f"{headline}. {OUTDONE}"
    return Notice(headline, details, button(_("Grades"), "grades", grade.assignment_id))


@router.notification(Regrade, lms.EVENT_KIND_REGRADE_REQUESTED)
def regrade_requested(event: Event, regrade: Regrade, calendar: Calendar) -> Notice | None:
    if regrade.withdrawn:
        return None
    message = of_event(
        event, [each for each in regrade.messages if each.by_student], lambda each: each.written_at
    )
    headline = _(
        "{student} requests a regrade of {assignment}",
        student=regrade.student_name,
        assignment=phrases.item_label(regrade.assignment_id, regrade.assignment_title),
    )
    words = lines(*about_mark(message.mark), excerpt_of(message.text)) if message else ""
    return Notice(
        headline,
        words,
        _open_request(regrade, regrade.student_name, "gradenext:request="),
        f"resolve:{regrade.id}:close=no",
    )


@router.notification(Regrade, lms.EVENT_KIND_REGRADE_REPLIED)
def regrade_replied(event: Event, regrade: Regrade, calendar: Calendar) -> Notice:
    replies = [each for each in regrade.messages if not each.by_student]
    message = of_event(event, replies, lambda each: each.written_at)
    title = phrases.item_label(regrade.assignment_id, regrade.assignment_title)
    if regrade.resolved and (message is None or message is regrade.messages[-1]):
        headline = _("Your regrade request for {title} was closed", title=title)
    else:
        headline = _("Your regrade request for {title} was answered", title=title)
    on_reply = "" if regrade.resolved else f"regrade:{regrade.assignment_id}"
    words = excerpt_of(message.text) if message else ""
    return Notice(headline, words, _open_request(regrade, regrade.assignment_title), on_reply)


def _open_request(regrade: Regrade, name: str, call: str = "regrades:") -> Button:
    """`name` tells it from the other buttons of a digest."""
    label = _("Open the request: {name}", name=phrases.item_label(regrade.id, name))
    return Button(label, call + regrade.id, subject=Subject((regrade.id, regrade.assignment_id)))
