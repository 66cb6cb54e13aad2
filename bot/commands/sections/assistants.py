"""/assistants: lists them, and changes what one may do."""

import re
from collections.abc import Mapping
from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.arguments.people import require_user, user_label
from bot.arguments.sections import describe_place, describe_sections
from bot.chat import Chat
from bot.client import NewStaffChange, User
from bot.commands.routing import menu_button
from bot.commands.sections import router
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Badge, Listing, Row, Tone
from bot.core.declarations.arg_kinds import PeopleArg
from bot.core.declarations.args import Option
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.naming import People
from bot.core.declarations.roles import ADMINISTRATORS, INSTRUCTORS
from bot.core.i18n import N_, LazyText, _, ngettext
from bot.core.messages import Reply, Role
from bot.replies import PAGE, as_saved, button, card, read_page

MEANINGS: Mapping[str, LazyText] = {
    Role.MAY_ASSIGN.value: N_("create, change and withdraw assignments; set teams and weights"),
    Role.MAY_EXTEND.value: N_("extend due dates and allow attempts"),
    Role.MAY_RELEASE.value: N_("release grades"),
    Role.MAY_PUBLISH.value: N_("publish and withdraw materials"),
    Role.MAY_ANNOUNCE.value: N_("write to the whole class"),
    Role.MAY_END_TERM.value: N_("end the term"),
}


def _permissions(words: str) -> list[str]:
    """The beginning of a name is enough."""
    if words.casefold() == "all":
        return list(MEANINGS)
    permissions = []
    for word in re.findall(r"[^\s,]+", words.casefold()) or [""]:
        meant = [name for name in MEANINGS if name.startswith(word)]
        if len(meant) != 1:
            raise BadValue(
                _(
                    "“{word}” is not a permission. Choose from {permissions}.",
                    word=phrases.shorten(word),
                    permissions=", ".join(MEANINGS),
                )
            )
        permissions += meant
    return permissions


class AssistantsArgs(TypedDict):
    page: int | None
    username: str | None
    allow: list[str] | None
    forbid: list[str] | None
    role: str | None


@router.command(
    "assistants",
    N_("list the assistants, or change what one may do"),
    "/assistants barbara allow=release",
    INSTRUCTORS | ADMINISTRATORS,
    PAGE,
    PeopleArg(
        "username", N_("Which assistant?"), arguments.username, required=False, people=People("everybody")
    ),
    replace(
        arguments.list_arg(
            "allow", N_("What may they do from now on? Permissions with commas, or all."), _permissions
        ),
        meaning=Meaning(Sort.LIST, separator=","),
    ),
    replace(
        arguments.list_arg("forbid", N_("What may they no longer do?"), _permissions),
        meaning=Meaning(Sort.LIST, separator=","),
    ),
    Option("role", N_("For administrators: assistant or instructor?"), arguments.role),
    aside=True,
    label=N_("Assistants"),
)
async def assistants(chat: Chat, values: AssistantsArgs) -> Reply:
    username, allow, forbid, role = values["username"], values["allow"], values["forbid"], values["role"]
    if not (allow or forbid or role):
        return (
            _staff_card(chat, await require_user(chat, username))
            if username
            else await _list(chat, values["page"])
        )
    if username is None:
        raise BadValue(_("Name the assistant first, for example /assistants barbara allow=release."))
    receipt = await chat.lms.post(
        chat.request_id,
        NewStaffChange(username=username, allow=allow or (), forbid=forbid or (), role=role or ""),
    )
    return as_saved(_staff_card(chat, receipt.item), receipt)


async def _list(chat: Chat, page: int | None) -> Reply:
    shown = await read_page(
        lambda part: chat.lms.get_part(User, part, enabled_role=Role.ASSISTANT.value),
        page,
        "assistants",
        by_family_name=True,
    )
    if not shown.total:
        return card(
            _("The course has no assistants."),
            _("An administrator adds them with /adduser, or with the role TA in a roster."),
            buttons=[menu_button("sections")],
        )
    return shown.card(
        ngettext("{count} assistant", "{count} assistants", shown.total),
        Listing([*map(_assistant_row, shown.items)]),
    )


def _assistant_row(user: User) -> Row:
    opening = button(phrases.shorten(user.name), "assistants", user.username).about(user.username)
    return Row(user.display_name, [user.username, *describe_place(user)], button=opening)


def _staff_card(chat: Chat, user: User) -> Reply:
    headline = f"{user_label(user)}, {phrases.role_name(user.shown_role)}"
    sections = describe_sections(user.sections)
    if not user.assistant:
        buttons = [menu_button("assistants")]
        if Role.ADMINISTRATOR in chat.roles and user.role == Role.INSTRUCTOR.value and not user.administers:
            buttons.insert(
                0,
                button(_("Make an assistant"), "assistants", user.username, "role=assistant").about(
                    user.username
                ),
            )
        return card(headline, *sections, buttons=buttons)
    return card(
        headline,
        *sections,
        _("Assistants grade, answer questions, and write to their sections. The rest needs a permission:"),
        Listing([_permission_row(user, name) for name in MEANINGS]),
    )


def _permission_row(user: User, permission: str) -> Row:
    """Its button allows or forbids the permission."""
    if permission in user.permissions:
        label, option, short = _("Forbid {permission}", permission=permission), "forbid", _("Forbid")
        badge = Badge(_("Allowed"), Tone.GOOD)
    else:
        label, option, short = _("Allow {permission}", permission=permission), "allow", _("Allow")
        badge = Badge(_("Not allowed"))
    switch = button(label, "assistants", user.username, f"{option}={permission}").about(user.username)
    return Row(permission, [str(MEANINGS[permission])], badge=badge, actions=[switch], action_label=short)
