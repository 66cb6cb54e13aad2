"""Collects what differs for scripts, and derives their registry from that of people."""

from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field, replace
from typing import Any, Concatenate

from bot.chat import Chat
from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.declarations.args import Arg
from bot.core.declarations.confirmation import Confirm, Confirmation
from bot.core.declarations.replaceable import HasRegistry, Replaceable
from bot.core.messages import Reply
from bot.core.registry import Registry

ChangeCommand = Callable[[Command], Command]
ChangeArg = Callable[[Arg], Arg]
ChangeReply = Callable[[Chat, Dialog, Reply], Awaitable[Reply]]


@dataclass(slots=True)
class Translations:
    _commands: list[tuple[str, ChangeCommand]] = field(default_factory=list)
    _replies: list[ChangeReply] = field(default_factory=list)
    _functions: dict[object, Callable[..., Any]] = field(default_factory=dict)

    def command(self, name: str) -> Callable[[ChangeCommand], ChangeCommand]:
        """The function gets the declaration of `/name`, and returns the one for scripts."""

        def declare(change: ChangeCommand) -> ChangeCommand:
            self._commands.append((name, change))
            return change

        return declare

    def argument(self, command: str, name: str) -> Callable[[ChangeArg], ChangeArg]:
        """The function gets an argument of the command, and returns the one for scripts."""

        def declare(change: ChangeArg) -> ChangeArg:
            self._commands.append((command, lambda today: _with_changed_arg(today, name, change)))
            return change

        return declare

    def always_ask(self, command: str, name: str) -> None:
        """A script is asked for this argument even if the bot can work out its value."""
        self.argument(command, name)(lambda arg: replace(arg, known=None))

    def reply(self, change: ChangeReply) -> ChangeReply:
        """The function gets each question, card and result of a script's dialog before it is sent."""
        self._replies.append(change)
        return change

    def instead_of[C: HasRegistry, **P, R](
        self, function: Replaceable[C, P, R]
    ) -> Callable[[Callable[Concatenate[C, P], R]], Callable[Concatenate[C, P], R]]:
        """For a script, the decorated function is called in the place of `function`."""

        def declare(replacement: Callable[Concatenate[C, P], R]) -> Callable[Concatenate[C, P], R]:
            self._functions[function] = replacement
            return replacement

        return declare

    def registry(self, today: Registry) -> Registry:
        """Raises KeyError if a translation names a command or an argument that does not exist."""
        commands = dict(today.commands)
        for name, change in self._commands:
            commands[name] = change(commands[name])
        return replace(today, commands=commands, replacements=self._functions, reply_changes=self._replies)


def with_card(command: Command, card: Confirm) -> Command:
    """Returns the command with another card. The rest of its confirmation stays."""
    confirm = replace(command.confirm, card=card) if command.confirm else Confirmation(card)
    return replace(command, confirm=confirm)


def _with_changed_arg(command: Command, name: str, change: ChangeArg) -> Command:
    if command.arg(name) is None:
        raise ValueError(f"/{command.name} has no argument {name}")
    return replace(command, args=tuple(change(arg) if arg.name == name else arg for arg in command.args))
