"""How personal messages and requests for more time are shown in lists, threads and notifications."""

from bot.client import Thread, TimeRequest, TimeRequestState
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


def headline(thread: Thread) -> str:
    """Who has written, and what kind of message it is."""
    if thread.is_staff_message and thread.own:
        return _("Personal message from {name}", name=thread.question.author)
    if thread.is_staff_message:
        return _("{sender} to {student}", sender=thread.question.author, student=thread.asker_name)
    if (request := thread.time_request) is None:
        return (
            _("Your personal message")
            if thread.own
            else _("Personal message from {name}", name=thread.asker_name)
        )
    title = phrases.quoted(request.assignment_title)
    if thread.own:
        return _("Your request for more time for {assignment}", assignment=title)
    return _("{name} asks for more time for {assignment}", name=thread.asker_name, assignment=title)


def message_lines(thread: Thread, calendar: Calendar, *, is_preview: bool = False) -> list[Content]:
    """The student's text, and the dates and the state of a request. A preview cuts a very long text."""
    text = thread.time_request.text if thread.time_request else thread.question.text
    if is_preview:
        text = phrases.excerpt(text, PREVIEW_CHARACTERS)
    if (request := thread.time_request) is None:
        return [quote(text), *file_lines(thread.question.files)]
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


def decision_buttons(thread: Thread) -> list[Button]:
    """The buttons with which staff decide; none unless a request waits."""
    if thread.time_request is None or not thread.time_request.waits:
        return []
    return [
        button(_("Grant"), "decide", thread.id, GRANT).primary,
        another_date_button(thread),
        button(_("Decline"), "decide", thread.id, DECLINE),
    ]


def another_date_button(thread: Thread) -> Button:
    return button(_("Another date"), "decide", thread.id)


def staff_buttons(thread: Thread, *, with_reply: bool = True) -> list[Button]:
    """Returns the decisions on a request, and the button for an answer in words."""
    buttons = list(decision_buttons(thread))
    if with_reply:
        buttons.append(button(_("Answer"), "answer", thread.id))
    if thread.time_request and thread.time_request.replaces:
        buttons.append(button(_("The earlier request"), "questions", thread.time_request.replaces))
    return buttons


def withdrawal_buttons(thread: Thread) -> list[Button]:
    """For the student, until the staff has answered or decided."""
    label = _("Withdraw the message") if thread.is_personal else _("Withdraw the question")
    label = _("Withdraw the request") if thread.time_request else label
    return [button(label, "resolve", thread.id).dangerous] if thread.can_be_withdrawn else []


def thread_button(thread_id: str) -> Button:
    return button(_("Open the conversation"), "questions", thread_id)
