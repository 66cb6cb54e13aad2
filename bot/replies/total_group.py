"""The group of an assignment in the course total, on forms and cards.

New work gets the group that fits, which a card shows before it is saved. If none does, the bot asks.
"""

from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, replace
from typing import Any, TypedDict

from bot.arguments.total_groups import DOES_NOT_COUNT, find_group, likely_group, open_groups
from bot.chat import Chat
from bot.client import Assignment, AssignmentContent, Quiz
from bot.client.coursework import assignment_change
from bot.core.dates import Calendar
from bot.core.declarations.arg_kinds import SkippableChoice
from bot.core.declarations.args import Arg, Choice, Choices, PartQuestion
from bot.core.declarations.roles import MAY_ASSIGN
from bot.core.errors import BadArgument, unless_failed
from bot.core.i18n import N_, _
from bot.core.messages import Button, Reply
from bot.replies import button, card
from bot.settings.assignments import ASSIGNMENT_SETTINGS
from bot.settings.setting import NONE

GROUP = ASSIGNMENT_SETTINGS["group"]
Propose = Callable[[Any, Any], Awaitable[str | None]]
"""Returns the name of a group, NONE for work that does not count, an empty text for work that needs no
choice, or None if the user has to choose."""


@dataclass(frozen=True, slots=True)
class Chosen:
    name: str
    """Empty for no group."""
    uncounted: bool
    notes: list[str]
    """For the card, below its facts."""


async def group_choices(chat: Chat, values: object = None) -> list[Choice]:
    return [Choice(name, name) for name in open_groups(await chat.lms.in_current_term().grade_weights())]


async def choices_with_none(chat: Chat, values: object = None) -> list[Choice]:
    return [*await group_choices(chat), Choice(NONE, str(DOES_NOT_COUNT), is_extra=True)]


class _NewWork(TypedDict):
    title: str | None
    group: str | None


class _GroupOption(SkippableChoice):
    def needs_field(self, choices: Sequence[Choice]) -> bool:
        """In a course without groups, the field says where they are added."""
        return len(choices) != 1 or not choices[0].value


async def _choices_for_new_work(chat: Chat, values: object) -> list[Choice]:
    choices = await choices_with_none(chat)
    return choices if len(choices) > 1 else [Choice("", _("The course has no groups yet"))]


def arg(propose: Propose, choices: Choices = _choices_for_new_work) -> Callable[[Calendar], Arg]:
    """The option for new work. Its field begins with the proposal."""

    async def known(chat: Chat, values: object) -> str | None:
        return await propose(chat, values) or None

    async def question(chat: Chat, values: _NewWork) -> PartQuestion | None:
        if values["group"] or await propose(chat, values) is not None:
            return None
        return PartQuestion(which_group(values["title"] or ""), str, whole=True)

    hint = N_("Empty: the group that fits its title. Add groups in Weights.")
    return GROUP.arg(_GroupOption, choices=choices, known=known, parts=question, hint=hint)


def which_group(title: str) -> str:
    return _("In which group of the course total does “{title}” count?", title=title)


async def by_title(chat: Chat, title: str | None, *, is_quiz: bool = False) -> str | None:
    """Returns the likely group for graded work with this title, as a `Propose` does."""
    lms = chat.lms.in_current_term()
    if not title or (weights := await lms.grade_weights()) is None:
        return ""
    assignments = await lms.get_all(Assignment, without_counts=True)
    return likely_group(title, weights, assignments, is_quiz=is_quiz) or None


async def of_original(chat: Chat, original: Assignment, title: str | None) -> str | None:
    """Returns the likely group for a copy, as a `Propose` does. The group of a past term may be gone."""
    names = [each.value for each in await group_choices(chat)]
    if original.rules.group in names:
        return original.rules.group
    if names and original.rules.uncounted:
        return NONE
    if not original.maximum or (original.questions and (await chat.lms.get(Quiz, original.id)).practice):
        return ""
    return await by_title(chat, title, is_quiz=bool(original.questions))


async def choose(chat: Chat, named: str | None, proposal: str | None) -> Chosen:
    """Raises BadArgument."""
    if not named and proposal is None:
        raise BadArgument("group", _("Choose a group, or that it does not count."))
    weights = await chat.lms.in_current_term().grade_weights()
    words = named or proposal or ""
    name = find_group(words, weights)
    uncounted = bool(weights and words and not name)
    return Chosen(name, uncounted, [does_not_count()] if uncounted else [])


def put(content: AssignmentContent, name: str, *, uncounted: bool) -> AssignmentContent:
    return replace(content, rules=replace(content.rules, group=name, uncounted=uncounted and not name))


def does_not_count() -> str:
    return _("It does not count in the course total.")


def detail(name: str | None) -> str:
    """Describes a proposal for new work in a list."""
    if name is None:
        return _("needs a group before its grades are released")
    return _("counts in {group}", group=name) if name else _("does not count")


def choice_button(assignment: Assignment) -> Button:
    label = _("Choose a group for {assignment}", assignment=assignment.label)
    return button(label, "changeassignment", assignment.id, GROUP.name)


def needed_for_release(chat: Chat, assignment: Assignment) -> Reply:
    why = _("{assignment} needs a group before its grades are released.", assignment=assignment.label)
    buttons = [choice_button(assignment).primary] if chat.roles & MAY_ASSIGN else []
    return replace(card(why, buttons=buttons), refused=True)


async def for_column(chat: Chat, column_id: str, title: str) -> str:
    """Returns the group that the card of a new calculated column proposes, or an empty text."""
    return "" if column_id else await by_title(chat, title) or ""


async def place_column(chat: Chat, assignment_id: str, name: str) -> tuple[list[str], list[Button]]:
    """Puts a calculated column that needs a group into the one of its card. Returns a line that says so, or
    else the button for the choice. The column is saved already, so a failure is no error."""
    column = await unless_failed(chat.lms.get(Assignment, assignment_id)) if assignment_id else None
    if not (column and column.needs_group and chat.roles & MAY_ASSIGN):
        return [], []
    if name:
        change = assignment_change(column.id, column.version, column.content, group=name)
        if await unless_failed(chat.lms.change_assignment(f"{chat.request_id}-group", change)):
            return [_("It counts in {group}.", group=name)], []
    return [], [choice_button(column).primary]
