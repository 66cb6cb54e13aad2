"""The argument `divide=` of /pending, and the shares that /pending shows."""

import re
from collections.abc import Sequence

from bot import arguments
from bot.chat import Chat
from bot.client import Division, NewDivision, User
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Table
from bot.core.declarations.arg_kinds import PeopleArg
from bot.core.declarations.naming import People
from bot.core.i18n import N_, _, words_in_all_languages
from bot.core.messages import Reply
from bot.core.richtext import Content
from bot.replies import saved_card

_EVENLY = words_in_all_languages(N_("evenly even"))
_BY_SECTION = words_in_all_languages(N_("sections section"))


async def _is_method(chat: Chat, how: str) -> bool:
    return how.lower() in _EVENLY | _BY_SECTION


DIVIDE = PeopleArg(
    "divide",
    N_("How is the grading divided? Type sections, evenly, or the graders with commas."),
    parse=arguments.bounded(2_000),
    goes_on=lambda so_far, word: so_far.endswith(",") or word.startswith(","),
    people=People("staff", several=True, unless=_is_method),
    required=False,
    named=True,
)


async def divide(chat: Chat, assignment_id: str, how: str) -> Reply:
    if not assignment_id:
        raise BadValue(_("Name the assignment, as in /pending “Clocks” divide=evenly."))
    graders = []
    if not await _is_method(chat, how):
        staff = [
            user for user in await chat.lms.get_all(User) if user.role != "student" and not user.disabled
        ]
        graders = [_grader(name.strip(), staff) for name in re.split(r"[,;]", how) if name.strip()]
    evenly = how.lower() not in _BY_SECTION
    receipt = await chat.lms.post(
        chat.request_id, NewDivision(assignment_id=assignment_id, graders=graders, evenly=evenly)
    )
    start = menu_button("gradenext", assignment_id).primary
    if not receipt.item.shares:
        return saved_card(
            receipt, _("No grader has a section, so all of them grade from one pile."), buttons=[start]
        )
    return saved_card(receipt, *_described(receipt.item), buttons=[start])


def _grader(name: str, staff: Sequence[User]) -> str:
    """The username. Raises BadValue."""
    if all(user.username != name.lower() for user in staff):
        raise BadValue(
            _(
                "Who is “{name}”? Type sections, evenly, or some of these with commas: {usernames}",
                name=phrases.shorten(name),
                usernames=", ".join(user.username for user in staff if user.role == "instructor"),
            )
        )
    return name.lower()


async def shares_of(chat: Chat, assignment_id: str) -> list[Content]:
    """What /pending shows about the shares, unless no share has work left."""
    division = await chat.lms.get(Division, assignment_id)
    return [*_described(division)] if division and any(each.left for each in division.shares) else []


def _described(division: Division) -> tuple[str, Table]:
    rows = [
        (f"{each.grader} ({', '.join(each.sections)})" if each.sections else each.grader, str(each.left))
        for each in division.shares
    ]
    if division.unassigned:
        rows.append((_("Any grader"), str(division.unassigned)))
    headline = _("Divided evenly") if division.evenly else _("Divided by section")
    return headline, Table((_("Grader"), _("Left to grade")), rows)
