"""Says why somebody cannot use a command, and which commands take secrets."""

import difflib

from bot.core.chat_state import ChatState
from bot.core.command import Command
from bot.core.declarations.arg_kinds import PasswordArg
from bot.core.declarations.roles import ADMINISTRATORS, NOT_SIGNED_IN
from bot.core.i18n import N_, _, duration
from bot.core.messages import (
    PERMISSIONS,
    Incoming,
    Role,
)
from bot.core.registry import Registry
from bot.core.sentences import CommandName, joined

_ROLES = {
    Role.STUDENT: N_("students"),
    Role.INSTRUCTOR: N_("instructors"),
    Role.ADMINISTRATOR: N_("administrators"),
}


def permission_error(command: Command, state: ChatState, incoming: Incoming, now: float) -> str:
    """Why the command cannot be used here and now; empty if it can."""
    if not incoming.private:
        if command.works_in_groups:
            return ""
        return _("{command} only works in a private chat with me.", command=f"/{command.name}")
    roles = state.session.roles if state.session else NOT_SIGNED_IN
    gives_up_token = command.name == "logout" and bool(state.join_token or state.ended_token)
    if not (roles & command.roles or gives_up_token):
        if state.join_token and not state.session:
            return _(
                "Once your request is approved, you can use {command}.",
                command=CommandName(f"/{command.name}"),
            )
        return wrong_role(command, roles) if state.session else sign_in_first(command)
    if signs_in(command) and now < state.locked_until:
        return _(
            "Too many wrong attempts. You can sign in again in {span}.",
            span=duration(state.locked_until - now),
        )
    return ""


def sign_in_first(command: Command) -> str:
    return _("Please /login first, then {command}.", command=CommandName(f"/{command.name}"))


def wrong_role(command: Command, roles: frozenset[Role]) -> str:
    if command.roles == NOT_SIGNED_IN:
        signed_in = _("You are already signed in here. See /whoami.")
        to_return = _(
            "If your term has ended and you take the course again, use /logout, then open the invitation."
        )
        return joined((signed_in, to_return), " ") if Role.STUDENT in roles else signed_in
    if Role.ASSISTANT in roles and (needed := command.roles & PERMISSIONS):
        return _(
            "For {command} you need the permission “{permission}”. An instructor can give it with "
            "/assistants.",
            command=f"/{command.name}",
            permission=min(each.value for each in needed),
        )
    people = [str(name) for role, name in _ROLES.items() if role in command.roles]
    refusal = _(
        "Only {people} can use {command}.",
        people=_(" and ").join(people),
        command=CommandName(f"/{command.name}"),
    )
    if needs_teaching(command, roles):
        return joined((refusal, _("To become an instructor as well, choose /teach.")), " ")
    if Role.INSTRUCTOR in roles and command.for_instructors:
        return joined((refusal, command.for_instructors), " ")
    return refusal


def needs_teaching(command: Command, roles: frozenset[Role]) -> bool:
    """Whether an administrator can use the command only after /teach."""
    return roles == ADMINISTRATORS and Role.INSTRUCTOR in command.roles and not roles & command.roles


def signs_in(command: Command) -> bool:
    """Whether it asks for a password before the user is signed in."""
    return Role.ANYONE in command.roles and asks_secret(command)


def asks_secret(command: Command) -> bool:
    return any(isinstance(arg, PasswordArg) for arg in command.args)


def may_hold_secret(registry: Registry, line: str) -> bool:
    """Whether the line may contain a password or a one-time code, even after a misspelt command."""
    names = {command.name for command in registry.commands.values() if command.takes_secret}
    harmless = registry.commands.keys() - names
    called = {word[1:41].partition("@")[0].lower() for word in line.split() if word.startswith("/")}
    return any(difflib.get_close_matches(name, names, n=1, cutoff=0.75) for name in called - harmless)
