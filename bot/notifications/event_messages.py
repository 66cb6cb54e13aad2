"""Turns events into messages. The texts are in the `notifications` modules of `bot.commands`."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime, timedelta

from bot.arguments.titles import with_titles
from bot.client import Assignment, Event, Extension, LmsClient, Material, Submission, TestRun, Trial
from bot.client.classmates import classmates_in
from bot.commands.assignments import sent_earlier
from bot.commands.materials.notifications import many_published
from bot.commands.quizzes.writers import with_losses
from bot.commands.routing import Notice, notifications
from bot.commands.submissions.notifications import many_received
from bot.core.chat_state import Session
from bot.core.dates import Calendar
from bot.core.i18n import ngettext
from bot.core.messages import AMBIGUOUS, Button, Delivery, LineBelow, Reply, Role, Weight
from bot.core.richtext import join, plain
from bot.replies.notices import notification_card, without_bell
from protos import lms_pb2
from protos.rules.topics import TOPIC_OF_EVENT

DIGEST_BUTTONS_MAX = 10
DIGEST_INTERVAL = timedelta(days=1)
AWAITED_SECONDS = 15 * 60
SUBMISSIONS_MAX = 3
"""More submissions at a time have one notification."""
MATERIALS_MAX = 3
"""More new materials at a time have one notification."""


def notification(event: Event, calendar: Calendar) -> Reply | None:
    """The message for an event; None if the user needs none. `calendar.now` is when it will be read."""
    declared = notifications().get(event.kind)
    if declared is None or not isinstance(event.item, declared.item):
        return None
    notice = declared.write(event, event.item, calendar)
    if notice is None:
        return None
    return replace(as_message(notice), delivery=Delivery(classmates=classmates_in(event.item)))


async def completed(
    reply: Reply, event: Event, lms: LmsClient, roles: frozenset[Role], now: datetime
) -> Reply | None:
    """Adds the facts that need further reads, and removes the buttons that the reader may not use."""
    if isinstance(event.item, Assignment) and event.kind == lms_pb2.EVENT_KIND_TIME_LOST:
        return await with_losses(reply, lms, event.item, now)
    return sent_earlier.offered_to(roles, reply) if isinstance(event.item, Submission) else reply


def new_material(event: Event) -> Material | None:
    is_new = event.kind == lms_pb2.EVENT_KIND_MATERIAL_PUBLISHED
    return event.item if is_new and isinstance(event.item, Material) else None


def new_submission(event: Event) -> Submission | None:
    is_new = event.kind == lms_pb2.EVENT_KIND_SUBMISSION_RECEIVED
    return event.item if is_new and isinstance(event.item, Submission) else None


def together(notices: Sequence[tuple[Event, Reply]], *, lists_materials: bool) -> Reply:
    """Returns one message for the notifications of these events."""
    materials = [material for event, _ in notices if (material := new_material(event))]
    submissions = [submission for event, _ in notices if (submission := new_submission(event))]
    if lists_materials and len(notices) == len(materials) > MATERIALS_MAX:
        replies = [as_message(many_published(materials))]
    elif len(submissions) > SUBMISSIONS_MAX:
        others = [reply for event, reply in notices if not new_submission(event)]
        replies = [*others, as_message(many_received(submissions))]
    else:
        replies = [reply for _, reply in notices]
    # Each shows the current state of its item, so two events of one item can have equal notifications.
    replies = list(dict.fromkeys(replies))
    message = replies[0] if len(replies) == 1 else digest(replies)
    cursors = tuple(event.cursor for event, _ in notices)
    return replace(message, delivery=replace(message.delivery, events=cursors))


async def rewritten(
    events: Sequence[Event], lms: LmsClient, session: Session, calendar: Calendar
) -> Reply | None:
    """Writes a message of a history again, from the current items of its events. Raises LmsError."""
    notices = []
    for event in events:
        reply = notification(event, calendar)
        if reply := reply and await completed(reply, event, lms, session.roles, calendar.now()):
            notices.append((event, reply))
    if not notices:
        return None
    return await with_titles(together(notices, lists_materials=True), lms, session.role)


def as_message(notice: Notice) -> Reply:
    details = plain(notice.details) if isinstance(notice.details, str) else notice.details
    buttons = ((notice.buttons,),) if isinstance(notice.buttons, Button) else notice.buttons
    below = [details] if details.plain else []
    return replace(
        notification_card(notice.headline, *below, buttons=buttons),
        on_reply=notice.on_reply,
        unfinished=notice.unfinished,
        proofs=notice.proofs,
        line_below=LineBelow.INVITED if notice.invites_reply else LineBelow.UNRELATED,
    )


def topic(event: Event) -> str:
    """The topic in the settings, for muting; empty if it cannot be muted."""
    return TOPIC_OF_EVENT.get(event.kind, "")


def is_urgent(event: Event, now: datetime) -> bool:
    """Whether something is due within a day, so that a digest may be too late."""
    if event.kind in {lms_pb2.EVENT_KIND_DUE_SOON, lms_pb2.EVENT_KIND_POLL_OPENED}:
        return True
    return isinstance(event.item, Assignment | Extension) and event.item.due - now <= DIGEST_INTERVAL


def is_awaited(event: Event, active_at: float, now: datetime) -> bool:
    """Whether it is an explanation or the result of tests for a user who has just written. It is then sent
    like a reply, also in quiet hours. So is news about a time limit that is running."""
    if event.kind in {lms_pb2.EVENT_KIND_TIME_ADDED, lms_pb2.EVENT_KIND_TIME_LOST}:
        return True
    is_result = isinstance(event.item, TestRun | Trial) or event.kind in {
        lms_pb2.EVENT_KIND_RERUN_FINISHED,
        lms_pb2.EVENT_KIND_EXPLANATION_ENDED,
    }
    return is_result and now.timestamp() - active_at < AWAITED_SECONDS


def may_be_outdated(event: Event) -> bool:
    """Whether it says that something was not done, or quotes a post that staff can hide. Either can change
    before the notification is sent."""
    return event.kind in {
        lms_pb2.EVENT_KIND_THREAD_REPLIED,
        lms_pb2.EVENT_KIND_THREAD_NEEDS_REVIEW,
        lms_pb2.EVENT_KIND_DUE_SOON,
        lms_pb2.EVENT_KIND_TUTOR_DELAYED,
        lms_pb2.EVENT_KIND_TUTOR_OFF,
    }


def digest(messages: Sequence[Reply]) -> Reply:
    """One message for all of them, with the first buttons. A reply to it is only possible if it has one
    question."""
    rows = list(dict.fromkeys(row for each in messages for row in each.buttons))
    count = ngettext("{count} notification", "{count} notifications", len(messages))
    title = notification_card(count, buttons=tuple(rows[:DIGEST_BUTTONS_MAX]))
    on_replies = {each.on_reply for each in messages if each.on_reply}
    on_reply = on_replies.pop() if len(on_replies) == 1 else AMBIGUOUS
    reply = replace(title, text=join((title.text, *map(without_bell, messages)), "\n\n"), on_reply=on_reply)
    classmates = frozenset(name for each in messages for name in each.delivery.classmates)
    proofs = tuple(proof for message in messages for proof in message.proofs)
    reply = replace(reply, proofs=proofs, delivery=Delivery(classmates=classmates))
    # None of several notifications is the next step.
    return reply.changing_buttons(lambda each: replace(each, weight=Weight.PLAIN))
