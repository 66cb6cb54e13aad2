"""/newregister and /changeregister: the registers of attendance, such as lectures and labs."""

from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.arguments import assignment_rules
from bot.arguments.registers import (
    ASKED_REGISTER,
    FIRST_ID,
    PollShare,
    find_register,
    register_name,
)
from bot.chat import Chat
from bot.client import NewRegister, Register, Section
from bot.commands.polls import router
from bot.commands.routing import menu_button
from bot.core.blocks import Facts, facts
from bot.core.command import Present
from bot.core.declarations.arg_kinds import SkippableChoice
from bot.core.declarations.args import Choice, Option
from bot.core.declarations.inputs import Input, Kind
from bot.core.declarations.roles import MAY_ASSIGN
from bot.core.errors import BadArgument, LmsError
from bot.core.i18n import N_, _, percentage
from bot.core.messages import Reply
from bot.replies import button, card, saved_card
from protos.limits import REGISTER_CHARACTERS_MAX

_BY_SECTION_LABEL = N_("Each section meets on its own")
_NAME = arguments.text_arg(
    "name", N_("What is the register called? For example: Labs"), REGISTER_CHARACTERS_MAX, label=N_("Name")
)
_BY_SECTION = Option(
    "sections",
    N_("Does each section meet on its own? Yes or no."),
    arguments.yes_or_no,
    label=_BY_SECTION_LABEL,
)
_RIGHT = PollShare(
    "right",
    N_("Which share of a meeting's credit is for right answers in polls? For example 50%."),
    assignment_rules.percent,
    label=N_("Credit for right answers (%)"),
    hint=N_(
        "It applies to the polls that you ask from a quiz from now on. Students are told that they count."
    ),
    is_prominent=True,
)


def _settings(register: Register) -> Facts:
    return facts(
        (_BY_SECTION_LABEL, _("yes") if register.by_section else _("no")),
        (_("Credit for right answers"), percentage(register.right_percent)),
    )


async def _save(chat: Chat, new: NewRegister) -> Reply:
    try:
        receipt = await chat.lms.post(chat.request_id, new)
    except LmsError as error:
        if error.reason == "REGISTER_EXISTS":
            raise BadArgument("name", str(error.message)) from error
        raise
    register = receipt.item
    return saved_card(
        receipt,
        _("Saved the register {name}", name=register_name(register)),
        _settings(register),
        *([str(_RIGHT.hint)] if new.right_percent else []),
        buttons=[menu_button("takeattendance", f"register={register.id}")],
    )


async def _section_answers(chat: Chat, values: object) -> list[Choice]:
    no = Choice("no", _("No"))
    return [Choice("yes", _("Yes")), no] if await chat.lms.get_all(Section) else [no]


async def _no_without_sections(chat: Chat, values: object) -> str | None:
    return None if await chat.lms.get_all(Section) else "no"


class NewArgs(TypedDict):
    name: str
    sections: bool
    right: int | None


@router.command(
    "newregister",
    N_("keep attendance separately, such as for labs"),
    "/newregister Labs sections=yes",
    MAY_ASSIGN,
    _NAME,
    SkippableChoice.like(_BY_SECTION, required=True, known=_no_without_sections, choices=_section_answers),
    _RIGHT,
    label=N_("Add a register"),
    submit_label=N_("Add"),
)
async def new_register(chat: Chat, values: NewArgs) -> Reply:
    new = NewRegister(name=values["name"], by_section=values["sections"], right_percent=values["right"])
    return await _save(chat, new)


class WhichRegister(TypedDict):
    register: str


class ChangeArgs(WhichRegister):
    name: str | None
    sections: bool | None
    right: int | None
    remove: bool | None


async def _present(chat: Chat, values: WhichRegister) -> Present:
    register = await find_register(chat, values["register"])
    words = {
        "name": register_name(register),
        "sections": "yes" if register.by_section else "no",
        "right": str(register.right_percent),
    }
    return Present(words, opens=True)


def _changes_nothing(chat: Chat, values: ChangeArgs) -> bool:
    return not (values["name"] or values["remove"]) and values["sections"] is None and values["right"] is None


@router.command(
    "changeregister",
    N_("change a register of attendance"),
    "/changeregister Lectures right=50%",
    MAY_ASSIGN,
    replace(ASKED_REGISTER, named=False, rest=True, input=Input(Kind.LINE)),
    replace(_NAME, required=False, named=True, rest=False),
    _BY_SECTION,
    _RIGHT,
    arguments.yes_no_option("remove", N_("Remove the register? Yes or no.")),
    present=_present,
    only_shows=_changes_nothing,
    label=N_("Attendance settings"),
)
async def change_register(chat: Chat, values: ChangeArgs) -> Reply:
    register = await find_register(chat, values["register"])
    if _changes_nothing(chat, values):
        removal = button(_("Remove the register"), "changeregister", "remove=yes", register.id).dangerous
        example = f"/changeregister {register_name(register)} right=50%"
        how = _("To change it, add name=, sections= or right=. For example: {example}", example=example)
        return card(
            register_name(register),
            _settings(register),
            *([] if chat.incoming.draws_blocks else [how]),
            buttons=[] if register.id == FIRST_ID else [removal],
        )
    if values["remove"]:
        receipt = await chat.lms.post(chat.request_id, NewRegister(register_id=register.id, removed=True))
        return saved_card(receipt, _("Removed the register {name}", name=register_name(register)))
    change = NewRegister(
        register_id=register.id,
        name=values["name"],
        by_section=values["sections"],
        right_percent=values["right"],
    )
    return await _save(chat, change)
