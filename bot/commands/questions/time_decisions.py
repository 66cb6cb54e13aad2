"""/decide: staff grant a request for more time, with its date or another one, or decline it."""

from dataclasses import replace
from datetime import datetime
from functools import partial
from typing import TypedDict

from bot.chat import Chat
from bot.client import Assignment, Thread, TimeRequest
from bot.commands.assignments.extensions import (
    concerns_teammates,
    extension_card,
    extension_result,
    extension_warnings,
)
from bot.commands.questions import router
from bot.commands.questions.more_time import later_dates
from bot.commands.questions.personal_threads import (
    DECLINE,
    GRANT,
    another_date_button,
    headline,
    message_lines,
    outcome,
)
from bot.commands.questions.questions import QUESTION_ID
from bot.commands.questions.thread_lists import as_choices
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.dates import Calendar
from bot.core.declarations.arg_kinds import DateArg
from bot.core.declarations.args import Arg, Choice
from bot.core.declarations.confirmation import Confirmation, NoCard
from bot.core.declarations.inputs import Input, Kind
from bot.core.declarations.roles import MAY_EXTEND
from bot.core.errors import BadArgument
from bot.core.i18n import N_, _, words_in_all_languages
from bot.core.messages import Button, Reply
from bot.core.previews.effects import Preview, collecting_previews, report
from bot.replies import card, saved_card

_WORDS = {GRANT: words_in_all_languages(N_("Grant")), DECLINE: words_in_all_languages(N_("Decline"))}


def _decision(calendar: Calendar, words: str) -> datetime | str:
    """GRANT, DECLINE, or the date to grant instead."""
    typed = words.strip().lower()
    return next((value for value, names in _WORDS.items() if typed in names), "") or calendar.parse_any(words)


async def _waiting(chat: Chat, query_id: str) -> tuple[Thread, TimeRequest]:
    """Raises BadValue unless the question has a request that waits."""
    thread = await chat.lms.get(Thread, query_id)
    if thread.time_request is None:
        raise BadValue(_("This is not a request for more time."))
    if not thread.time_request.waits:
        raise BadValue(outcome(thread.time_request, chat.calendar))
    return thread, thread.time_request


async def _request_choices(chat: Chat, values: object) -> list[Choice]:
    choices = as_choices(await chat.lms.waiting_time_requests())
    if not choices:
        raise BadValue(_("No requests for more time are waiting."))
    return choices


class DecideSoFar(TypedDict):
    request: str


async def _decision_choices(chat: Chat, values: DecideSoFar) -> list[Choice]:
    _thread, request = await _waiting(chat, values["request"])
    return [
        *later_dates(chat.calendar, request.current_due),
        Choice(GRANT, _("As requested: {when}", when=chat.calendar.deadline(request.requested_due))),
        Choice(DECLINE, _("Decline")),
    ]


class DecideArgs(TypedDict):
    request: str
    decision: datetime | str


async def preview_decision(chat: Chat, values: DecideArgs) -> Reply | NoCard:
    """The buttons below a request need no card, unless there is a warning or a team gets the time too."""
    thread, request = await _waiting(chat, values["request"])
    decision = values["decision"]
    is_other_date = isinstance(decision, datetime)
    due = decision if isinstance(decision, datetime) else request.requested_due
    if is_other_date and due <= request.current_due:
        when = chat.calendar.deadline(request.current_due)
        raise BadArgument(
            "decision", _("{student} already has until {when}.", student=thread.asker_name, when=when)
        )
    needs_card = is_other_date or chat.began_plainly
    if decision == DECLINE or due <= request.current_due:
        if not needs_card:
            return NoCard("")
        question = _("Decline this request?") if decision == DECLINE else _("Grant this request?")
        return card(question, headline(thread), *message_lines(thread, chat.calendar))
    assignment = await chat.lms.get(Assignment, request.assignment_id)
    warnings = await extension_warnings(chat, assignment, thread.student, due)
    if not (needs_card or warnings or chat.incoming.press):
        return NoCard("")
    with collecting_previews() as previews:
        await chat.lms.previewing.decide_time_request(
            chat.request_id, thread.id, grant=True, due=due if is_other_date else None
        )
    preview = Preview.sum_of(previews)
    if not (needs_card or warnings or concerns_teammates(preview)):
        return NoCard("")
    report(preview)
    reply = extension_card(chat, assignment, thread.asker_name, due, preview, warnings)
    return replace(reply, buttons=((another_date_button(thread),),))


@router.command(
    "decide",
    N_("grant or decline a request for more time"),
    "/decide Q1 grant",
    MAY_EXTEND,
    Arg("request", N_("Which request?"), parse=QUESTION_ID, choices=_request_choices),
    lambda calendar: DateArg(
        "decision",
        N_("Until when? Choose or type a date, or type grant or decline."),
        parse=partial(_decision, calendar),
        choices=_decision_choices,
        calendar=calendar,
        input=Input(Kind.LINE),
    ),
    confirm=Confirmation(
        preview_decision,
        when=N_("Asks for confirmation of another date, and if the extension may not help as expected."),
    ),
    lists=("inbox",),
    title=N_("Request for more time"),
)
async def decide(chat: Chat, values: DecideArgs) -> Reply:
    decision = values["decision"]
    receipt = await chat.lms.decide_time_request(
        chat.request_id,
        values["request"],
        grant=decision != DECLINE,
        due=decision if isinstance(decision, datetime) else None,
    )
    thread, extension = receipt.item.thread, receipt.item.extension
    request = thread.time_request
    assert request is not None  # noqa: S101 -- the nodes decide nothing else
    named = {
        "student": thread.asker_name,
        "assignment": phrases.quoted(request.assignment_title),
        "when": chat.calendar.deadline(request.current_due),
    }
    details = [_("{student} is notified.", student=thread.asker_name)]
    buttons: list[Button] = []
    if decision == DECLINE:
        result = _("Declined: {assignment} stays due {when} for {student}", **named)
        details.append(_("To give a reason, reply to this message."))
    elif extension is None:
        result = _("{student} already has until {when} for {assignment}", **named)
    else:
        result = _("Granted: {student} has until {when} for {assignment}", **named)
        details, buttons = await extension_result(chat, extension, receipt)
    saved = saved_card(receipt, result, *details, buttons=[*buttons, menu_button("inbox")])
    return replace(saved, on_reply=f"answer:{thread.id}", items=(thread.id,))
