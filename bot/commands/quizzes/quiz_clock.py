"""What a student reads about a time limit: before the start, while it runs, and at its end."""

from collections.abc import Sequence
from datetime import datetime, timedelta

from bot.client import Assignment, Event, Quiz, TimedAttempt
from bot.commands.quizzes import review, router
from bot.commands.quizzes.text_answers import answer_call
from bot.commands.routing import Notice
from bot.core.blocks import Facts
from bot.core.dates import Calendar
from bot.core.i18n import AnyText, _
from bot.core.messages import Button, Reply
from bot.core.phrases import item_label
from bot.core.richtext import Text, bold, lines
from bot.replies import button, card
from protos import lms_pb2 as lms

LAST_SAVE_MS = 1000
"""A page stops so long before the end, so that its last save reaches a node in time."""


def exact_duration(seconds: float) -> str:
    """Returns "20 min" or "4 min 30 s". Rounding to minutes would promise time that is not there."""
    minutes, rest = divmod(round(seconds), 60)
    parts = [_("{count} min", count=minutes)] if minutes else []
    return " ".join([*parts, _("{count} s", count=rest)] if rest or not minutes else parts)


def time_left(attempt: TimedAttempt) -> str:
    return (
        _("{time} left", time=exact_duration(attempt.left_ms / 1000)) if attempt.left_ms else _("Time is up")
    )


def end_of(attempt: TimedAttempt | None, calendar: Calendar) -> datetime | None:
    """Returns the end by the bot's clock, which a page follows. The nodes' clock can differ."""
    if attempt is None:
        return None
    # A page's clock lags a little, and must not show a time that is up as running.
    return calendar.now() + timedelta(
        milliseconds=attempt.left_ms - LAST_SAVE_MS if attempt.left_ms else -60_000
    )


def lost_time(attempt: TimedAttempt | None) -> str:
    if attempt is None or not attempt.lost_seconds:
        return ""
    return _(
        "The course servers were down for {time} of your time. Your instructors can give it back.",
        time=exact_duration(attempt.lost_seconds),
    )


def start_card(
    assignment: Assignment, quiz: Quiz, calendar: Calendar, about: Facts, remarks: Sequence[Text | AnyText]
) -> Reply:
    seconds, time = quiz.seconds_if_started, exact_duration(quiz.seconds_if_started)
    if seconds < quiz.limit_seconds:
        granted = _(
            "If you start now, you have only {time} instead of {limit}, because the quiz closes.",
            time=time,
            limit=exact_duration(quiz.limit_seconds),
        )
    elif quiz.limit_seconds > 60 * assignment.limit_minutes:
        granted = _("You have {time}, including your extra time.", time=time)
    else:
        granted = _("You have {time}.", time=time)
    late_from, end = assignment.late_from, calendar.now() + timedelta(seconds=seconds)
    if assignment.closes != assignment.due and late_from and late_from < end:
        remarks = [*remarks, _("If you answer after the due date, the whole quiz counts as late.")]
    reply = card(
        _("Start {quiz}?", quiz=assignment.title),
        bold(granted),
        _("The time keeps running if you leave. When it is up, your saved answers count."),
        *remarks,
        about,
        buttons=[
            Button(_("Start"), f"{answer_call(assignment, 0, quiz.attempt)}:step={review.START}").primary
        ],
    )
    return reply.on_items(assignment.id).ending_question()


def warning(attempt: TimedAttempt) -> Notice:
    """Says how much time is left, or that it is up."""
    quiz = item_label(attempt.assignment_id)
    saved = _("Saved answers: {count}. They count even if you do not hand in.", count=attempt.answered)
    if attempt.left_ms:
        return Notice(f"{quiz}: {time_left(attempt)}", saved)
    saved = _("Your saved answers count.") if attempt.answered else _("You have saved no answer.")
    return Notice(
        _("Your time for {quiz} is up", quiz=quiz), lines(*filter(None, (saved, lost_time(attempt))))
    )


def time_up_card(attempt: TimedAttempt, remarks: Sequence[Text | AnyText]) -> Reply:
    notice = warning(attempt)
    return card(notice.headline, *remarks, notice.details).ending_question()


@router.notification(TimedAttempt, lms.EVENT_KIND_TIME_ADDED)
def time_added(event: Event, attempt: TimedAttempt, calendar: Calendar) -> Notice | None:
    if not attempt.left_ms:
        return None
    headline = _("You have more time for {quiz}", quiz=item_label(attempt.assignment_id))
    ends = _("Your time ends on {when}.", when=calendar.absolute(attempt.ends_at))
    return Notice(headline, ends, button(_("Continue"), "quiz", attempt.assignment_id))
