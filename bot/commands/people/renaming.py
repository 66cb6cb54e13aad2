"""/rename: another user name or full name for somebody."""

from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.arguments.people import USER, require_user, user_label
from bot.chat import Chat
from bot.client import NewName
from bot.commands.people import router
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import facts
from bot.core.command import Present
from bot.core.declarations.arg_kinds import ButtonOption, TextArg
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.roles import ADMINISTRATORS
from bot.core.i18n import N_, _
from bot.core.messages import Reply
from bot.replies import button, card, saved_card
from protos.limits import DISPLAY_NAME_CHARACTERS_MAX

_full_name = arguments.bounded(DISPLAY_NAME_CHARACTERS_MAX)


def _new_name(words: str) -> tuple[str, str]:
    """The user name and the full name in `bliskov`, `Barbara Liskov` or `bliskov Barbara Liskov`. An empty
    one keeps its current value."""
    first, _space, others = words.strip().partition(" ")
    if not others:
        return arguments.username(first), ""
    return (first, _full_name(others)) if arguments.USERNAME.fullmatch(first) else ("", _full_name(words))


class RenameArgs(TypedDict):
    username: str
    name: tuple[str, str] | None
    newusername: str | None
    fullname: str | None


def _names(values: RenameArgs) -> tuple[str, str]:
    username, name = values["name"] or ("", "")
    return values["newusername"] or username, values["fullname"] or name


async def _present(chat: Chat, values: RenameArgs) -> Present:
    user = await require_user(chat, values["username"])
    stored = {"newusername": user.username, "fullname": user.display_name}
    return Present(stored, {name: word for name, word in zip(stored, _names(values), strict=True) if word})


async def preview_renaming(chat: Chat, values: RenameArgs) -> Reply:
    user = await require_user(chat, values["username"])
    username, name = _names(values)
    username, name = username or user.username, name or user.display_name
    if (username, name) == (user.username, user.display_name):
        raise BadValue(_("{username} already has this name.", username=user.username))
    changes = facts(
        (_("User name"), f"{user.username} → {username}" if username != user.username else None),
        (_("Name"), f"{user.display_name} → {name}" if name != user.display_name else None),
    )
    sign_in = [
        _("They sign in with the new user name. Their password and everything else stay the same."),
        _("Nobody else can get the user name {username}.", username=user.username),
    ]
    return card(
        _("Rename {name}?", name=user_label(user)),
        changes,
        *(sign_in if username != user.username else []),
        _("They are notified."),
    )


@router.command(
    "rename",
    N_("change a user name or a full name"),
    "/rename barbara bliskov",
    ADMINISTRATORS,
    replace(USER, label=N_("User")),
    TextArg(
        "name",
        N_("What is the new user name or full name? You can also type both."),
        parse=_new_name,
        meaning=Meaning(Sort.NEW_NAME),
        replaced_by=("newusername", "fullname"),
    ),
    ButtonOption("fullname", _full_name, prompt=N_("What is their full name?"), label=N_("Full name")),
    ButtonOption(
        "newusername", arguments.username, prompt=N_("What is the new user name?"), label=N_("User name")
    ),
    present=_present,
    confirm=Confirmation(preview_renaming),
    title=N_("Rename a user"),
)
async def rename(chat: Chat, values: RenameArgs) -> Reply:
    username, name = _names(values)
    receipt = await chat.lms.post(
        chat.request_id,
        NewName(username=values["username"], new_username=username or values["username"], display_name=name),
    )
    user = receipt.item
    return saved_card(
        receipt,
        _("Renamed {name}", name=user_label(user)),
        buttons=[button(phrases.open_item(user.username), "users", user.username)],
    )
