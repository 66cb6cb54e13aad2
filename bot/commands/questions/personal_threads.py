"""How personal messages and requests for more time are shown in lists, threads and notifications."""

from __future__ import annotations

from bot.client import Query, TimeRequest, TimeRequestState
from bot.commands.questions.attachments import file_lines
from bot.core import phrases
from bot.core.blocks import facts
from bot.core.dates import Calendar
from bot.core.i18n import N_, _
from bot.core.messages import Button
from bot.core.richtext import Content, quote
from bot.replies import button

GRANT, DECLINE = "grant", "decline"
"""The values of /decide, besides a date."""
ROW_CHARACTERS = 100
"""A question in a list is cut to this length."""
PREVIEW_CHARACTERS = 2_000

STATES = {
    TimeRequestState.WAITING: N_("waiting"),
    TimeRequestState.GRANTED: N_("granted"),
    TimeRequestState.DECLINED: N_("declined"),
    TimeRequestState.WITHDRAWN: N_("withdrawn"),
    TimeRequestState.REPLACED: N_("replaced"),
    TimeRequestState.LAPSED: N_("no longer open"),
}


def readers(*, asks_for_time: bool) -> str:
    if asks_for_time:
        return _(
            "Only the instructors can read it, and assistants who may grant extensions. Classmates never "
            "see it."
        )
    return _("Only the instructors can read it. Assistants and classmates never see it.")


def message_readers(student: str, *, with_assistants: bool) -> str:
    """Who reads a thread that staff have begun."""
    if with_assistants:
        return _("Only {student}, the instructors and the assistants can read the thread.", student=student)
    return _("Only {student} and the instructors can read the thread.", student=student)


def headline(query: Query) -> str:
    """Who has written, and what kind of message it is."""
    if query.sender and query.own:
        return _("Personal message from {name}", name=query.sender)
    if query.sender:
        return _("{sender} to {student}", sender=query.sender, student=query.pseudonym)
    if (request := query.time_request) is None:
        return (
            _("Your personal message")
            if query.own
            else _("Personal message from {name}", name=query.pseudonym)
        )
    title = phrases.quoted(request.assignment_title)
    if query.own:
        return _("Your request for more time for {assignment}", assignment=title)
    return _("{name} asks for more time for {assignment}", name=query.pseudonym, assignment=title)


def list_label(query: Query) -> str:
    """One short line for any question. A personal message has the student's name."""
    if not query.is_personal:
        return query.label
    subject = query.text
    if query.time_request is not None:
        subject = _(
            "More time for {assignment}", assignment=phrases.quoted(query.time_request.assignment_title)
        )
    return phrases.shorten(subject if query.own else f"{query.pseudonym}: {subject}")


def message_lines(query: Query, calendar: Calendar, *, is_preview: bool = False) -> list[Content]:
    """The student's text, and the dates and the state of a request. A preview cuts a very long text."""
    text = query.time_request.text if query.time_request else query.text
    if is_preview:
        text = phrases.excerpt(text, PREVIEW_CHARACTERS)
    if (request := query.time_request) is None:
        return [quote(text), *file_lines(query.files)]
    requested = _("Requested"), calendar.deadline(request.requested_due)
    words = [quote(text)] if text else []
    if not request.waits:
        return [facts(requested), *words, outcome(request, calendar)]
    return [
        facts((_("Current due date"), calendar.deadline(request.current_due)), requested),
        *words,
        *([_("An extension applies to the whole team.")] if request.in_team else []),
        *([_("It replaces an earlier request.")] if request.replaces else []),
    ]


def outcome(request: TimeRequest, calendar: Calendar) -> str:
    """What has become of a request that no longer waits."""
    match request.state:
        case TimeRequestState.GRANTED:
            when = calendar.deadline(request.granted_due or request.requested_due)
            return _("{instructor} has granted time until {when}.", instructor=request.decided_by, when=when)
        case TimeRequestState.DECLINED:
            return _("{instructor} has declined the request.", instructor=request.decided_by)
        case TimeRequestState.WITHDRAWN:
            return _("The request was withdrawn.")
        case TimeRequestState.REPLACED:
            return _("A newer request has replaced this one.")
    return _("The request is no longer open: the assignment was withdrawn, or its term has ended.")


def decision_buttons(query: Query) -> list[Button]:
    """The buttons with which staff decide; none unless a request waits."""
    if query.time_request is None or not query.time_request.waits:
        return []
    return [
        button(_("Grant"), "decide", query.id, GRANT).primary,
        another_date_button(query),
        button(_("Decline"), "decide", query.id, DECLINE),
    ]


def another_date_button(query: Query) -> Button:
    return button(_("Another date"), "decide", query.id)


def staff_buttons(query: Query) -> list[Button]:
    """The decisions on a request, and the button for an answer in words."""
    replaced = query.time_request.replaces if query.time_request else ""
    return [
        *decision_buttons(query),
        button(_("Answer"), "answer", query.id),
        *([button(_("The earlier request"), "questions", replaced)] if replaced else []),
    ]


def withdrawal_buttons(query: Query) -> list[Button]:
    """For the student, until the staff has answered or decided."""
    label = _("Withdraw the message") if query.is_personal else _("Withdraw the question")
    label = _("Withdraw the request") if query.time_request else label
    return [button(label, "resolve", query.id).dangerous] if query.can_be_withdrawn else []


def thread_button(thread_id: str) -> Button:
    return button(_("Open the conversation"), "questions", thread_id)
