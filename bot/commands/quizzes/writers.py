"""Shows staff who is writing a quiz with a time limit, and who has lost time in an outage."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from typing import Annotated

from bot import arguments
from bot.chat import Chat
from bot.client import Assignment, Event, LmsClient, TimedAttempt, User
from bot.commands.quizzes import router
from bot.commands.quizzes.quiz_clock import exact_duration, time_left
from bot.commands.routing import Notice
from bot.core import phrases
from bot.core.blocks import Badge, Listing, Row, Search, Tone
from bot.core.dates import Calendar
from bot.core.declarations.roles import MAY_EXTEND
from bot.core.errors import unless_failed
from bot.core.i18n import _, ngettext
from bot.core.messages import Button, Reply
from bot.core.richtext import Block, Text, lines
from bot.replies import button, card
from bot.replies.quiz_rules import lost_time_buttons, writers_button
from protos import lms_pb2 as lms

ROWS_MAX = 40
NAMES_IN_NOTIFICATION = 10


@dataclass(frozen=True, slots=True)
class FindWriters:
    quiz: Annotated[str, arguments.item_id("A")]
    words: str


@dataclass(frozen=True, slots=True)
class Writers(Block):
    """`page/writers.tsx` keeps it current."""

    request: FindWriters
    summary: str
    rows: Sequence[Row]
    more: Sequence[str]
    buttons: Sequence[Button]

    @property
    def text(self) -> Text:
        return lines(self.summary, Listing(self.rows).text, *self.more)


@router.query("quiz_writers", MAY_EXTEND)
async def find_writers(chat: Chat, request: FindWriters) -> Writers:
    attempts = await chat.lms.get_all(TimedAttempt, assignment_id=request.quiz)
    found = [each for each in attempts if arguments.has_words(request.words, each.student_name, each.student)]
    found.sort(key=lambda each: (not each.lost_seconds, each.student_name.casefold()))
    buttons = lost_time_buttons(request.quiz) if any(each.lost_seconds for each in attempts) else ()
    return Writers(
        request,
        ngettext("{count} student is writing.", "{count} students are writing.", len(attempts))
        if attempts
        else _("Nobody is writing."),
        [*map(_row, found[:ROWS_MAX])],
        phrases.and_more(len(found[ROWS_MAX:])),
        [*buttons, button(_("Add time for all"), "addtime", request.quiz)] if attempts else [],
    )


def _row(attempt: TimedAttempt) -> Row:
    label = _("Add time for {student}", student=attempt.student_name)
    return Row(
        attempt.student_name,
        [time_left(attempt), ngettext("{count} answer", "{count} answers", attempt.answered)],
        badge=Badge(_loss(attempt), Tone.WARNING) if attempt.lost_seconds else None,
        actions=[
            button(label, "addtime", attempt.assignment_id, f"student={attempt.student}").about(
                attempt.student
            )
        ],
        action_label=_("Add time"),
    )


def _loss(attempt: TimedAttempt) -> str:
    return _("lost {time}", time=exact_duration(attempt.lost_seconds))


async def writers_card(chat: Chat, assignment: Assignment, words: str) -> Reply:
    writers = await find_writers(chat, FindWriters(assignment.id, words))
    search = Search(writers_button(assignment.id).data, _("Name"), words)
    hint = _("For one student: /addtime {quiz} 5 NAME", quiz=assignment.id)
    hints = [hint] if writers.rows and not chat.incoming.draws_blocks else []
    return card(assignment.label, search, writers, *hints, buttons=writers.buttons)


@router.notification(Assignment, lms.EVENT_KIND_TIME_LOST)
def time_lost(event: Event, assignment: Assignment, calendar: Calendar) -> Notice:
    return Notice(
        _("The course servers were down during {quiz}", quiz=assignment.label),
        "",
        (lost_time_buttons(assignment.id), (writers_button(assignment.id),)),
    )


async def with_losses(reply: Reply, client: LmsClient, quiz: Assignment, now: datetime) -> Reply | None:
    """Adds the students to the notification of an outage. Returns None if nothing is left to decide."""
    attempts = await unless_failed(client.get_all(TimedAttempt, assignment_id=quiz.id, lost_time=True))
    absent = await unless_failed(client.get_all(User, enabled_role="student", without_work=quiz.id))
    if attempts is None or absent is None:
        return reply
    named, buttons = _losses(attempts), () if all(each.has_ended for each in attempts) else reply.buttons
    end = now + timedelta(minutes=quiz.limit_minutes)
    if names := sorted(each.name for each in absent if not each.has_begun and each.due and each.due < end):
        named.append(_("These students have not started, and their full time no longer fits:"))
        named += phrases.first_lines(names, NAMES_IN_NOTIFICATION)
        move = button(_("Dates and rules"), "changeassignment", quiz.id)
        buttons = (*buttons, (move, button(_("Grant an extension"), "extend", quiz.id)))
    return replace(reply, text=lines(reply.text, *named), buttons=buttons) if named else None


def _losses(attempts: Sequence[TimedAttempt]) -> list[str]:
    hit = sorted(attempts, key=lambda each: -each.lost_seconds)

    def named(have_ended: bool) -> list[str]:
        found = (f"{each.student_name}: {_loss(each)}" for each in hit if each.has_ended == have_ended)
        return phrases.first_lines(found, NAMES_IN_NOTIFICATION)

    running, ended = named(have_ended=False), named(have_ended=True)
    waits = _("Open attempts wait until you decide, for a day at most.")
    hint = _("These attempts ran out meanwhile. You can allow another one with /allowattempt.")
    return [*([waits, *running] if running else []), *([hint, *ended] if ended else [])]
