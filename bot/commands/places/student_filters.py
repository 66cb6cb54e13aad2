"""The filters of the table of students and of the gradebook. They are the options of /students.

The server names the fields and parses them, so a new condition needs no code in the page.
"""

import asyncio
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Annotated

from bot import arguments
from bot.arguments.registers import register_name
from bot.arguments.sections import SECTION, chosen_sections
from bot.arguments.selection import CONDITIONS, MINIMUM_CHOICES, STATES, parsed_conditions, selection_of
from bot.chat import Chat
from bot.client import GradeGrid, GridFilter, Register, Selection
from bot.commands.places import router
from bot.core import phrases
from bot.core.declarations.actions import Nothing
from bot.core.declarations.args import Choice
from bot.core.declarations.roles import STAFF
from bot.core.errors import BadArgument
from bot.core.i18n import _

_NAMES = (SECTION.name, *(option.name for option in CONDITIONS))
_WITHOUT_FIELD = ("search", "behind", "sort", "names")
"""The page has its own controls for these: a search, a switch, the heads of the columns, and ticks."""


@dataclass(frozen=True, slots=True)
class TypedCondition:
    name: Annotated[str, arguments.one_of(*_NAMES)]
    value: str


@dataclass(frozen=True, slots=True)
class StudentFilter:
    conditions: tuple[TypedCondition, ...] = ()
    sort_by: str = ""
    descending: bool = False


@dataclass(frozen=True, slots=True)
class ReadCondition:
    name: str
    words: str
    """What the condition means, or else why it was left out."""
    is_valid: bool


@dataclass(frozen=True, slots=True)
class AppliedFilter:
    selection: Selection
    sections: tuple[str, ...]
    conditions: Sequence[ReadCondition] = ()


async def applied_filter(chat: Chat, wanted: StudentFilter) -> AppliedFilter:
    """Leaves out each invalid condition, so that the page can name it at its field and keep the others."""
    typed = {condition.name: condition.value.strip() for condition in wanted.conditions}
    problems = []
    while True:
        try:
            with arguments.blaming(SECTION.name):
                sections = await chosen_sections(chat, typed.get(SECTION.name) or None)
            chosen = await selection_of(chat, parsed_conditions(typed))
            break
        except BadArgument as bad:
            (name,) = bad.violations
            if typed.pop(name, None) is None:
                raise
            problems.append(ReadCondition(name, str(bad.message), is_valid=False))
    selection = chosen.selection
    if wanted.sort_by or wanted.descending:
        selection = replace(selection, sort_by=wanted.sort_by, descending=wanted.descending)
    valid = [ReadCondition(name, words, is_valid=True) for name, words in chosen.words.items()]
    return AppliedFilter(selection, sections, [*valid, *problems])


@dataclass(frozen=True, slots=True)
class FilterField:
    name: str
    label: str
    choices: Sequence[Choice] | None
    """None for a typed value."""
    hint: str


@dataclass(frozen=True, slots=True)
class FilterFields:
    fields: Sequence[FilterField]


@router.query("filter_fields", STAFF)
async def filter_fields(chat: Chat, request: Nothing) -> FilterFields:
    without_rows = chat.lms.get_only(GradeGrid, selection=Selection(), grid=GridFilter(row_count=0))
    grid, registers = await asyncio.gather(without_rows, chat.lms.get_all(Register))
    choices = {
        "assignment": [
            Choice(column.assignment_id, phrases.item_label(column.assignment_id, column.title))
            for column in grid.columns
        ],
        "state": [Choice(name, str(state.label)) for name, state in STATES.items()],
        "minimums": [Choice(name, str(choice.label)) for name, choice in MINIMUM_CHOICES.items()],
        "passed": [Choice("no", _("failing the course")), Choice("yes", _("passing the course"))],
        "extension": [Choice("yes", _("with an extension")), Choice("no", _("without an extension"))],
        "register": [Choice(register.id, register_name(register)) for register in registers],
        "team": [Choice(student.username, student.name) for student in grid.students],
    }
    hints = {
        **dict.fromkeys(("below", "above", "atleast", "atmost"), _("points or %")),
        **dict.fromkeys(("totalbelow", "totalabove", "attendance"), "%"),
        **dict.fromkeys(("missing", "absences", "inactive"), _("at least")),
    }
    left_out = _WITHOUT_FIELD if len(registers) > 1 else (*_WITHOUT_FIELD, "register")
    return FilterFields(
        [
            FilterField(option.name, str(option.label), choices.get(option.name), hints.get(option.name, ""))
            for option in CONDITIONS
            if option.name not in left_out
        ]
    )
