"""Work that waits for an instructor to accept it: that of late_work.py, and work that was sent before it
arrived, for example while the bot was down. The time of sending is only the bot's word."""

from collections.abc import Sequence
from datetime import UTC, datetime

from bot.arguments.titles import submission_label
from bot.chat import Chat
from bot.client import Assignment, ListSlice, Submission, Window
from bot.commands.assignments import late_work
from bot.core.dates import Calendar
from bot.core.declarations.roles import MAY_EXTEND
from bot.core.i18n import _, duration, ngettext, percentage
from bot.core.messages import Button, Reply, Role
from bot.replies import button
from protos.limits import SENT_AGO_MAX

REASONS_READ = 10
"""So many waiting submissions are read to say why work waits."""


def sent_time(seconds: float | None, calendar: Calendar) -> datetime | None:
    """Converts a Unix time. Returns None if it is unknown, in the future, or too old to be accepted."""
    if not seconds:
        return None
    sent, now = datetime.fromtimestamp(seconds, UTC), calendar.now()
    return sent if now - SENT_AGO_MAX <= sent <= now else None


def advice(assignment: Assignment, calendar: Calendar, first: datetime | None, last: datetime | None) -> str:
    """Tells the student that an instructor can accept the time of a draft whose parts were sent from `first`
    to `last`. Empty if that makes no difference."""
    if first is None or last is None:
        return ""
    is_closed = assignment.closed_since is not None and not assignment.closed_after(calendar.now())
    limit = assignment.closes if assignment.closes and is_closed else assignment.due
    end = assignment.closed_since if is_closed else assignment.late_from
    if end and first < end <= last:
        return _(
            "You sent a part of this after {when}. If you remove that part, an instructor can accept the "
            "time at which you sent the rest.",
            when=calendar.absolute(limit),
        )
    when = calendar.absolute(last)
    if is_closed:
        return _(
            "{assignment} has closed, but you sent this before, on {when}. Hand it in: it counts if an "
            "instructor accepts it.",
            assignment=assignment.label,
            when=when,
        )
    if assignment.lateness_since is not None and last < assignment.lateness_since:
        return _("You sent this on {when}. Hand it in: an instructor can accept that time.", when=when)
    return ""


def mark(submission: Submission) -> list[str]:
    """A short note for lists, if the work is held or was sent earlier than it arrived."""
    if submission.held_after:
        return [late_work.short_reason(submission.held_after)]
    if submission.if_accepted is None or submission.sent_declined:
        return [_("arrived later")] if submission.arrived_at else []
    if submission.overtime_seconds:
        return [_("after the time limit")]
    return [_("sent earlier") if submission.if_accepted.late else _("sent in time")]


def details(submission: Submission, calendar: Calendar, *, for_staff: bool = False) -> list[str]:
    """The times of the work, if the difference between them matters."""
    if submission.held_after:
        return late_work.details(submission, submission.held_after, calendar, for_staff=for_staff)
    found = _acceptance(submission, calendar)
    if submission.arrived_at and not submission.held:
        delay = duration((submission.arrived_at - submission.submitted_at).total_seconds())
        when = calendar.absolute(submission.arrived_at)
        found.append(_("It reached the course servers {delay} later, on {when}.", delay=delay, when=when))
    if for_staff and submission.disclosed_at and submission.if_accepted:
        found.append(
            _(
                "Before it arrived, students got a material, an announcement, an answer in the FAQ, a grade, "
                "a change of the assignment or the right answers of the quiz, on {when}. That may have shown "
                "a solution.",
                when=calendar.absolute(submission.disclosed_at),
            )
        )
    return found


def _acceptance(submission: Submission, calendar: Calendar) -> list[str]:
    if submission.sent_at is None:
        return [_("If more of this attempt has arrived, it is under “To accept”.")] if submission.held else []
    when, then = calendar.absolute(submission.sent_at), submission.if_accepted
    if submission.sent_accepted:
        return [_("An instructor has accepted the time at which it was sent.")]
    if then is None:
        return []
    if not then.late:
        sent = _("Sent in time, on {when}.", when=when)
    elif then.percent:
        sent = _("Sent on {when}: late penalty up to {percent}.", when=when, percent=percentage(then.percent))
    else:
        sent = _("Sent on {when}: after the due date.", when=when)
    if submission.overtime_seconds:
        over = _("Given {delay} after the time was up.", delay=duration(submission.overtime_seconds))
        return [over, *([sent] if then.late else []), _state(submission, calendar)]
    return [sent, _state(submission, calendar)]


def _state(submission: Submission, calendar: Calendar) -> str:
    if submission.sent_declined:
        return _("An instructor has turned that time down.")
    if submission.held_unfinished:
        return _("This attempt was not finished. It counts only if an instructor accepts it.")
    if submission.held:
        arrived = calendar.absolute(submission.submitted_at)
        return _("It arrived on {when}, and counts only if an instructor accepts it.", when=arrived)
    return _("That time counts if an instructor accepts it.")


def accept_buttons(submission: Submission) -> list[Button]:
    """For lists and notifications. Work that may be a copy is accepted only where staff see it."""
    if submission.if_accepted is None or submission.held_after:
        return []
    if submission.if_accepted.late:
        label = _("Accept the time of {submission}", submission=submission_label(submission, for_staff=True))
    else:
        label = _("Accept {submission} as in time", submission=submission_label(submission, for_staff=True))
    return [button(label, "submissions", f"accept={submission.id}")]


def decision_buttons(submission: Submission) -> list[Button]:
    if submission.held and submission.sent_at is None:
        return [list_button()]
    if submission.if_accepted is None:
        return []
    accept = [late_work.accept_button(submission)] if submission.held_after else accept_buttons(submission)
    if submission.sent_declined:
        return accept
    return [*accept, button(_("Turn down"), "submissions", f"decline={submission.id}")]


def offered_to(roles: frozenset[Role], reply: Reply) -> Reply:
    """Removes the buttons that accept a time, unless the reader has the permission."""
    if roles & MAY_EXTEND:
        return reply
    return reply.changing_buttons(lambda each: None if each.data.startswith("submissions:accept=") else each)


def list_button() -> Button:
    return button(_("To accept"), "submissions", "waiting=yes")


async def waiting(chat: Chat, assignment_id: str = "") -> tuple[list[str], list[Button]]:
    """A line and a button for other lists, which do not contain held work."""
    found = await read_waiting(chat, assignment_id, count=REASONS_READ)
    if not found.total:
        return [], []
    line = _("{headline}: {reasons}", headline=headline(found.total), reasons=reasons(found.items))
    return [line], [list_button()]


def reasons(waiting: Sequence[Submission]) -> str:
    """Names each reason once."""
    return "; ".join(dict.fromkeys(note for each in waiting for note in mark(each)))


async def read_waiting(
    chat: Chat, assignment_id: str, student: str = "", count: int = 1
) -> Window[Submission]:
    """Reads the first `count` submissions that wait to be accepted."""
    part = ListSlice(0, count, one_per_team=chat.role is Role.INSTRUCTOR and not student)
    return await chat.lms.get_part(
        Submission, part, assignment_id=assignment_id, student=student, sent_earlier=True
    )


async def waiting_students(chat: Chat, assignment_id: str) -> set[str]:
    """The usernames of those whose work waits to be accepted."""
    found = await chat.lms.get_all(Submission, assignment_id=assignment_id, sent_earlier=True)
    return {each.student for each in found}


def headline(count: int) -> str:
    return ngettext(
        "{count} submission waits for an instructor's decision",
        "{count} submissions wait for an instructor's decision",
        count,
    )
