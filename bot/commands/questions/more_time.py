"""/moretime: a student's request for a later due date."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from functools import partial
from typing import TypedDict

from bot import arguments
from bot.arguments.timely_work import on_open_work
from bot.chat import Chat
from bot.client import Assignment, NewThread, NewTimeRequest, Thread, ThreadAudience
from bot.commands.assignments.assignments import find_assignment, require_not_withdrawn
from bot.commands.questions import router
from bot.commands.questions.personal import TEXT
from bot.commands.questions.personal_threads import message_lines, readers, thread_button, withdrawal_buttons
from bot.core import phrases
from bot.core.bad_values import BadValue, NotThisArgument
from bot.core.blocks import facts
from bot.core.date_reader import FOLDED_DAY_WORDS
from bot.core.dates import Calendar, elapsed
from bot.core.declarations.arg_kinds import DateArg, ItemArg
from bot.core.declarations.args import Choice
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.listeners import with_item
from bot.core.declarations.roles import STUDENTS
from bot.core.dialogs.questions import CHOICES_MAX
from bot.core.errors import BadArgument, unless_failed
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Button, Reply
from bot.core.richtext import quote
from bot.core.turn import repeatable
from bot.replies import card, saved_card
from documents.language.words import split

OFFERED_DAYS = (1, 3, 7)
LATER_MAX = timedelta(days=366)
"""A later date is a typo in the year."""


async def _assignment_choices(chat: Chat, values: object) -> list[Choice]:
    """The assignments whose due dates are nearest to now."""
    found = [each for each in await chat.lms.get_all(Assignment, without_counts=True) if not each.withdrawn]
    now = chat.calendar.now()
    found.sort(key=lambda each: abs(elapsed(each.due, now)))
    nearest = sorted(found[:CHOICES_MAX], key=lambda each: each.due)
    labels = Counter(phrases.shorten(each.title) for each in nearest)
    return [
        Choice(each.id, label if labels[label] == 1 else each.label)
        for each in nearest
        for label in [phrases.shorten(each.title)]
    ]


def _assignment_id(word: str) -> str:
    """Any other word begins the text, also a number: "2 exams this week"."""
    try:
        return arguments.item_id("A")(word)
    except BadValue as bad:
        raise NotThisArgument(str(bad)) from bad


def _date(calendar: Calendar, words: str) -> datetime:
    """A faulty date such as "31 feb" is refused. Other words begin the text."""
    try:
        return calendar.parse_any(words)
    except BadValue as bad:
        is_meant = all(word.text in FOLDED_DAY_WORDS or not word.text.isalpha() for word in split(words))
        raise (BadValue if is_meant else NotThisArgument)(str(bad)) from bad


async def _require_assignment(chat: Chat, assignment_id: str) -> None:
    assignment = await find_assignment(chat, assignment_id)
    require_not_withdrawn(assignment, phrases.quoted(assignment.title))


def later_dates(calendar: Calendar, due: datetime) -> list[Choice]:
    """One day, three days and a week after the due date, at the same time of day in the course. If it has
    passed, they are counted from today."""
    local = due.astimezone(calendar.course_zone)
    passed = max(0, (calendar.now().astimezone(calendar.course_zone).date() - local.date()).days)
    return [
        Choice(
            calendar.in_utc(later),
            ngettext(
                "{count} day more: {when}", "{count} days more: {when}", days, when=calendar.absolute(later)
            ),
        )
        for days in (passed + each for each in OFFERED_DAYS)
        for later in [local + timedelta(days=days)]
    ]


class ChosenAssignment(TypedDict):
    assignment: str


async def _date_choices(chat: Chat, values: ChosenAssignment) -> list[Choice]:
    return later_dates(chat.calendar, (await find_assignment(chat, values["assignment"])).due)


class MoreTimeSoFar(TypedDict):
    text: str | None


def _as_personal_message(chat: Chat, values: MoreTimeSoFar) -> Sequence[Button]:
    words = {"text": values["text"]} if values["text"] else {}
    return [repeatable.instead(chat, _("Just send a personal message"), "personal", words)]


class MoreTimeArgs(TypedDict):
    assignment: str
    due: datetime
    text: str | None


async def preview_request(chat: Chat, values: MoreTimeArgs) -> Reply:
    assignment, due = await find_assignment(chat, values["assignment"]), values["due"]
    title, shown = phrases.quoted(assignment.title), chat.calendar.deadline
    if due <= chat.calendar.now():
        raise BadArgument("due", _("{when} is in the past.", when=shown(due)))
    if due <= assignment.due:
        too_early = _(
            "You already have until {when} for {assignment}.", when=shown(assignment.due), assignment=title
        )
        raise BadArgument("due", too_early)
    if due > max(assignment.due, chat.calendar.now()) + LATER_MAX:
        raise BadArgument(
            "due", _("{when} is more than a year away. Please check the year.", when=shown(due))
        )
    return card(
        _("Ask for more time for {assignment}, under your name?", assignment=title),
        facts((_("Current due date"), shown(assignment.due)), (_("Requested"), shown(due))),
        *([quote(values["text"])] if values["text"] else []),
        readers(asks_for_time=True),
    )


@router.command(
    "moretime",
    N_("ask for a later due date, under your name"),
    '/moretime A1 "fri 18:00" I have the flu.',
    STUDENTS,
    ItemArg(
        "assignment",
        N_("For which assignment do you need more time?"),
        parse=_assignment_id,
        choices=_assignment_choices,
        known=arguments.only_choice(_assignment_choices),
        check=_require_assignment,
        label=N_("Assignment"),
        other_ways=_as_personal_message,
    ),
    lambda calendar: DateArg(
        "due",
        N_("Until when? Choose a date, or type one such as fri 18:00."),
        parse=partial(_date, calendar),
        quoted_before_text=True,
        choices=_date_choices,
        label=N_("New due date"),
        other_ways=_as_personal_message,
        calendar=calendar,
    ),
    replace(
        TEXT, prompt=N_("What do you want to add, such as the reason?"), required=False, label=N_("Reason")
    ),
    confirm=Confirmation(preview_request, label=N_("Send")),
    label=N_("Ask for more time"),
    recipient=with_item(lambda item: _("Request for more time for {item}", item=item)),
    sentence_fit=on_open_work,
)
async def request_time(chat: Chat, values: MoreTimeArgs) -> Reply:
    text = values["text"] or ""
    receipt = await chat.lms.post(
        chat.request_id,
        NewThread(
            text=text,
            audience=ThreadAudience.INSTRUCTORS,
            time_request=NewTimeRequest(assignment_id=values["assignment"], due=values["due"]),
        ),
    )
    thread = await unless_failed(chat.lms.get(Thread, receipt.item))
    sent = saved_card(
        receipt,
        _("Sent to the instructors under your name"),
        *(message_lines(thread, chat.calendar) if thread else ()),
        _("Your due date stays the same until the request is granted. You will be notified of the decision."),
        buttons=[thread_button(receipt.item), *(withdrawal_buttons(thread) if thread else ())],
    )
    return replace(sent, on_reply=f"followup:{receipt.item}")
