"""The registry is the source of the help, Telegram's menus, the console's completion and docs/commands.md."""

from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Protocol

from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.declarations.actions import Action
from bot.core.declarations.args import Arg, Choice
from bot.core.declarations.overview import OverviewSource
from bot.core.declarations.running_chat import AnyChat, Services
from bot.core.declarations.understanding import PracticeWish, Reading, Signs, StudyReading
from bot.core.messages import (
    PERMISSIONS,
    Button,
    Reply,
    Role,
)
from bot.core.parsing.parser import Arguments
from bot.core.references import resolved

RevokeSecret = Callable[[AnyChat, str], Awaitable[Reply]]
"""Invalidates the password or code in a message. Returns the reply for the group."""


class Titles(Protocol):
    """People read and type titles and names where the classroom has ids and usernames."""

    async def shown(self, chat: AnyChat, reply: Reply) -> Reply:
        """The reply with titles in the place of its references."""
        ...

    async def arguments(self, chat: AnyChat, command: Command, body: str) -> Arguments:
        """The words of a call, with ids for clear titles, and each name in one piece. Raises BadLine."""
        ...

    async def value(self, chat: AnyChat, command: Command, arg: Arg, words: str) -> str:
        """The value of one argument, with ids and usernames. Raises UnclearName and BadValue."""
        ...

    async def choices(self, chat: AnyChat, command: Command, arg: Arg, given: str) -> list[Choice] | None:
        """The people or items that can follow `given` in the value; None if it takes no names."""
        ...

    def usernames(self, chat: AnyChat, words: str) -> list[str]:
        """Those in the value of an argument, which may be the key of a list. Raises BadValue."""
        ...

    def person_fit(self, typed: str, person: Choice) -> int:
        """Returns how well the words fit one of these people, as a `Fit`."""
        ...


class Understanding(Protocol):
    """Reads plain messages. `bot.understanding` implements it."""

    async def read(self, conversation: AnyChat, line: str, dialog: Dialog | None = None) -> Reading | None:
        """None if the line has no meaning for this user. A weak guess is never a command. Saves nothing."""
        ...

    async def is_request(self, conversation: AnyChat, line: str, dialog: Dialog) -> bool:
        """Whether the line is surely worded as one. It may be a password, so it stays in this process."""
        ...

    async def card(self, conversation: AnyChat, dialog: Dialog) -> Reply | None:
        """The card for a dialog with an intent, if its command shows none. None if it saves nothing."""
        ...

    async def with_dates(self, conversation: AnyChat, dialog: Dialog) -> Dialog:
        """Replaces `Dialog.periods` with dates."""
        ...

    def wanted_arg(self, dialog: Dialog) -> str:
        """An optional argument that the dialog's intent still needs; empty if there is none."""
        ...

    async def study_in(self, text: str) -> StudyReading:
        """Needs neither the classroom nor the tutor."""
        ...

    async def practice_wish_in(self, text: str) -> PracticeWish | None:
        """None in doubt. Needs neither the classroom nor the tutor."""
        ...

    async def distress_in(self, text: str, *, after_distress: bool) -> Signs | None:
        """None if the text shows no distress. Needs neither the classroom nor the tutor.

        `after_distress`: the user's previous message did, so that a weaker sign is enough.
        """
        ...


class DistressTexts(Protocol):
    async def reply(self, chat: AnyChat, is_held: bool) -> Reply:
        """The reply to a message of distress."""
        ...

    async def line(self, chat: AnyChat) -> str:
        """The offer of help below the answer to a message with weak signs."""
        ...


@dataclass(slots=True)
class Registry:
    commands: dict[str, Command] = field(default_factory=dict)
    first_steps: Mapping[frozenset[Role], Sequence[str]] = field(default_factory=dict)
    """Commands to offer after input that the bot does not understand."""
    items: Mapping[str, str] = field(default_factory=dict)
    """The command that opens an item, by the letter of its id: `/start A2` is `/assignments A2`."""
    understanding: Understanding | None = None
    """Reads plain messages. Without it, only commands are understood."""
    titles: Titles | None = None
    """None only if no command uses the classroom."""
    revoke_secret: RevokeSecret | None = None
    """Called when a message with a password or a sign-in code stays readable in a group."""
    distress_texts: DistressTexts | None = None
    actions: Mapping[str, Action] = field(default_factory=dict)
    """The actions and queries of the page."""
    overviews: OverviewSource | None = None
    essentials: Mapping[frozenset[Role], Sequence[str]] = field(default_factory=dict)
    """The most important commands of each role."""
    services: Services[Any] | None = None
    """None only if no command uses the classroom."""
    unlisted: frozenset[str] = frozenset()
    """Commands that are of no use in this course. They are never offered, but say why if they are typed."""

    def add(self, commands: Iterable[Command]) -> None:
        for command in commands:
            if command.name in self.commands:
                raise ValueError(f"two commands are named {command.name}")
            if command.aside and (command.confirm or any(arg.required for arg in command.args)):
                raise ValueError(f"/{command.name} asks for input, so it cannot be `aside`")
            self.commands[command.name] = command

    def for_roles(self, roles: frozenset[Role]) -> list[Command]:
        """The commands that one of the roles may use: the essential ones first, the others in the order they
        were added."""
        listed = (each for each in self.commands.values() if each.name not in self.unlisted)
        allowed = {command.name: command for command in listed if roles & command.roles}
        first = [
            allowed.pop(name) for name in self.essentials.get(roles - PERMISSIONS, ()) if name in allowed
        ]
        return [*first, *allowed.values()]

    def command_of(self, data: str) -> Command | None:
        """The command that a button with this data starts."""
        return self.commands.get(data.partition(":")[0].lower())

    def arg_names(self, data: str) -> list[str]:
        """The names of the arguments of a button's command."""
        command = self.command_of(data)
        return [arg.name for arg in command.args] if command else []

    async def with_titles(self, chat: AnyChat, reply: Reply) -> Reply:
        return await self.titles.shown(chat, reply) if self.titles else resolved(reply)

    def without_forbidden(self, reply: Reply, roles: frozenset[Role]) -> Reply:
        """An assistant gets the replies of an instructor, without the buttons that need a permission."""
        if Role.ASSISTANT not in roles:
            return reply

        def is_allowed(button: Button) -> bool:
            command = self.command_of(button.data)
            return command is None or bool(roles & command.roles)

        return reply.keeping_buttons(is_allowed)
