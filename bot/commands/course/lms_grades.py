"""The part of /course that chooses which grades the LMS gets, and shows what has not arrived."""

from bot import arguments
from bot.chat import Chat
from bot.client import LtiExchange, LtiGrades, NewLtiGrades
from bot.commands.routing import menu_button
from bot.core.blocks import Listing, Row
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.roles import INSTRUCTORS, STAFF
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Reply
from bot.replies import button, card
from bot.replies.lms_exchange import OPTION, SHOW, exchange_button, not_arrived

_CHOICES = {
    LtiGrades.ASSIGNMENTS: N_("Each assignment"),
    LtiGrades.TOTAL: N_("Only the total"),
    LtiGrades.NOTHING: N_("No grades"),
}
_SENDING = (LtiGrades.ASSIGNMENTS, LtiGrades.TOTAL)
CHOICE = ButtonOption(OPTION, arguments.one_of(SHOW, *(each.value for each in _CHOICES)))


async def rows(chat: Chat) -> list[Row]:
    if not chat.roles & STAFF or (exchange := await chat.lms.get_first(LtiExchange)) is None:
        return []
    chosen = str(_CHOICES[exchange.grades or LtiGrades.NOTHING])
    return [Row(_("Grades for the LMS"), [chosen], actions=[exchange_button()], action_label=_("Open"))]


async def preview(chat: Chat, word: str) -> Reply | None:
    """Another choice clears the grades that were sent."""
    exchange = await chat.lms.get_first(LtiExchange) if chat.roles & INSTRUCTORS else None
    if exchange is None or exchange.grades not in _SENDING or word in (SHOW, exchange.grades.value):
        return None
    return card(
        _("Clear the grades that were sent to the LMS?"),
        _("Grades for the LMS: {choice}", choice=_CHOICES[LtiGrades(word)]),
    )


async def run(chat: Chat, word: str) -> Reply:
    if word != SHOW:
        await chat.lms.post(chat.request_id, NewLtiGrades(grades=LtiGrades(word)))
    if (exchange := await chat.lms.get_first(LtiExchange)) is None:
        return card(_("No course of an LMS is connected."), buttons=[menu_button("course")])
    choices = [
        button(label, "course", f"{OPTION}={grades.value}")
        for grades, label in _CHOICES.items()
        if grades != exchange.grades and chat.roles & INSTRUCTORS and not chat.options.past_term
    ]
    failures = [
        Row(
            not_arrived(each.count), [str(each.reason), ", ".join(each.assignments), ", ".join(each.students)]
        )
        for each in exchange.failures
    ]
    roster = [Row(str(exchange.roster_problem))] if exchange.roster_problem else []
    return card(
        _("Grades for the LMS: {choice}", choice=_CHOICES[exchange.grades or LtiGrades.NOTHING]),
        _("The LMS gets only released grades. Another choice clears those that were sent."),
        *_progress(exchange, is_new=word != SHOW),
        Listing(failures),
        Listing(roster, _("Roster")),
        buttons=[*choices, exchange_button(_("Refresh")), menu_button("course")],
    )


def _progress(exchange: LtiExchange, *, is_new: bool) -> list[str]:
    if is_new:
        return [_("Saved. The LMS is updated in a moment.")]
    if count := exchange.waiting - sum(each.count for each in exchange.failures):
        return [ngettext("{count} grade is being sent.", "{count} grades are being sent.", count)]
    return [_("No grade is waiting.")] if exchange.grades in _SENDING and not exchange.waiting else []
