"""The notices for a group that is linked to the course. They contain only what everybody may read."""

from dataclasses import replace

from bot.client import Announcement, Assignment, Event, Material, Thread, Week
from bot.commands.questions.answers import answer_text, unfinished_answer
from bot.commands.routing import Notice, menu_button
from bot.core.blocks import facts
from bot.core.dates import Calendar
from bot.core.i18n import _
from bot.core.messages import InGroup, Opens, Reply, Topic
from bot.core.phrases import quoted
from bot.core.richtext import lines, quote
from bot.notifications.event_messages import as_message, notification
from bot.replies import button
from protos import lms_pb2

_ASSIGNMENT_EVENTS = frozenset(
    {
        lms_pb2.EVENT_KIND_ASSIGNMENT_PUBLISHED,
        lms_pb2.EVENT_KIND_ASSIGNMENT_OPENED,
        lms_pb2.EVENT_KIND_ASSIGNMENT_CHANGED,
        lms_pb2.EVENT_KIND_ASSIGNMENT_WITHDRAWN,
        lms_pb2.EVENT_KIND_DUE_SOON,
    }
)


def group_notice(event: Event, calendar: Calendar) -> Reply | None:
    """The notice for an event; None if the group needs none. Its buttons open the private chat."""
    is_pinned = False
    match event.item:
        case Announcement():
            reply = notification(event, calendar)
            if reply is not None:
                buttons = (*reply.buttons, (menu_button("ask"),))
                reply = replace(reply, buttons=buttons)
                is_pinned = event.kind == lms_pb2.EVENT_KIND_ANNOUNCEMENT
        case Material() | Week():
            reply = notification(event, calendar)
        case Assignment() as assignment if event.kind == lms_pb2.EVENT_KIND_DUE_SOON and not (
            assignment.questions or assignment.rules.on_paper
        ):
            reply = _due_soon(assignment, calendar)
        case Assignment() if event.kind in _ASSIGNMENT_EVENTS:
            reply = notification(event, calendar)
        case Thread() as thread:
            return _answer(event, thread, calendar)
        case _:
            return None
    if reply is None:
        return None
    rows = tuple(tuple(replace(each, opens=Opens.PRIVATE) for each in row) for row in reply.buttons)
    topic = Topic(event.item.id, event.item.label) if isinstance(event.item, Assignment) else None
    return replace(reply, buttons=rows, in_group=InGroup(topic, is_pinned), on_reply="")


def _due_soon(assignment: Assignment, calendar: Calendar) -> Reply | None:
    """Groups have their own reminder: that for students says that they have not handed in yet."""
    if assignment.is_late_at(calendar.now()):
        return None
    headline = _("{assignment} is due within a day", assignment=quoted(assignment.title))
    due = lines(facts((_("Due"), calendar.due(assignment.due))))
    return as_message(Notice(headline, due, button(_("Hand in"), "submit", assignment.id)))


def _answer(event: Event, thread: Thread, calendar: Calendar) -> Reply | None:
    """The notice with the answer to a question that was asked in the group."""
    match event.kind:
        case lms_pb2.EVENT_KIND_QUERY_ANSWERED:
            headline = _("{query} was answered", query=thread.label)
        case lms_pb2.EVENT_KIND_ANSWER_REVIEWED | lms_pb2.EVENT_KIND_ANSWER_EDITED:
            headline = _("The answer to {query} was checked by an instructor", query=thread.label)
        case _:
            return None
    if not thread.answers:
        return None
    text = lines(quote(thread.question.text), answer_text(thread.answer_details[-1], calendar))
    return replace(
        as_message(Notice(headline, text)),
        in_group=InGroup(Topic(thread.id)),
        unfinished=unfinished_answer(thread, calendar),
    )
