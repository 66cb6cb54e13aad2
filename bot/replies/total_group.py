"""The group of an assignment in the course total, on forms and cards.

A person who names no group for new work gets a proposal, which a card shows before it is saved. A script gets
none, because its release had none.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import Any

from bot.arguments.total_groups import find_group, likely_group, open_groups
from bot.chat import Chat
from bot.client import Assignment, current_term
from bot.core.dates import Calendar
from bot.core.declarations.arg_kinds import SkippableChoice
from bot.core.declarations.args import Arg, Choice, Choices
from bot.core.declarations.replaceable import Replaceable
from bot.core.declarations.roles import MAY_ASSIGN
from bot.core.errors import unless_failed
from bot.core.i18n import N_, _
from bot.core.messages import Button
from bot.replies import button
from bot.settings.assignments import ASSIGNMENT_SETTINGS
from bot.settings.setting import NONE

GROUP = ASSIGNMENT_SETTINGS["group"]
Propose = Callable[[Any, Any], Awaitable[str]]


@dataclass(frozen=True, slots=True)
class Chosen:
    name: str
    """Empty for no group."""
    notes: list[str]
    """For the card, below its facts."""


async def group_choices(chat: Chat, values: object = None) -> list[Choice]:
    with current_term():
        return [Choice(name, name) for name in open_groups(await chat.lms.grade_weights())]


async def choices_with_none(chat: Chat, values: object = None) -> list[Choice]:
    return [*await group_choices(chat), Choice(NONE, _("No group"))]


def arg(propose: Propose, choices: Choices = choices_with_none) -> Callable[[Calendar], Arg]:
    """The option for new work. Its field begins with the proposal, and a course without groups has none."""
    hint = N_("Empty: a group that fits is proposed before you publish.")
    return GROUP.arg(SkippableChoice, choices=choices, known=propose, hint=hint)


@Replaceable
async def by_title(chat: Chat, title: str | None, *, is_quiz: bool = False) -> str:
    """The likely group for work with this title."""
    if not title:
        return ""
    with current_term():
        if (weights := await chat.lms.grade_weights()) is None:
            return ""
        return likely_group(
            title, weights, await chat.lms.get_all(Assignment, without_counts=True), is_quiz=is_quiz
        )


@Replaceable
async def of_original(chat: Chat, assignment_id: str) -> str:
    """The likely group for a copy of this assignment. The group of a past term may be gone."""
    name = (await chat.lms.get(Assignment, assignment_id)).rules.group
    return next((each.value for each in await group_choices(chat) if each.value == name), "")


async def choose(chat: Chat, named: str | None, proposal: str) -> Chosen:
    """Raises BadArgument."""
    with current_term():
        weights = await chat.lms.grade_weights()
    name = find_group(proposal if named is None else named, weights)
    if name and named is None:
        return Chosen(name, [_("The group is a proposal. Name another one, or none, to change it.")])
    return Chosen(name, [in_no_group()] if weights and not name else [])


def in_no_group() -> str:
    return _("It is in no group, so it does not count in the course total.")


def detail(name: str) -> str:
    """For new work in a list."""
    return _("counts in {group}", group=name) if name else _("in no group, so it does not count")


async def offer(chat: Chat, assignment_id: str) -> tuple[list[str], list[Button]]:
    """The note and the button for saved work that does not count. Both are empty if a read fails."""
    weights = await unless_failed(chat.lms.grade_weights())
    if weights is None or assignment_id not in weights.ungrouped:
        return [], []
    choice = button(_("Choose a group"), "changeassignment", assignment_id, GROUP.name)
    return [in_no_group()], [choice] if chat.roles & MAY_ASSIGN else []
