"""How a package of `bot.commands` declares its commands and notifications, and how they are found."""

import pkgutil
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, field, replace
from functools import cache
from importlib import import_module
from typing import Any, TypedDict, Unpack

from bot.chat import Chat
from bot.client import Assignment, Event
from bot.commands.topics import Topic
from bot.core.command import Command, Present, Run, SubmitLabel
from bot.core.dates import Calendar
from bot.core.declarations.actions import Action, Adapt, Perform
from bot.core.declarations.args import Arg, Declared, Words
from bot.core.declarations.collecting import DraftCollector
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.listeners import Listener, RecipientName, Subject
from bot.core.declarations.understanding import Addressee, Reading, Suitability
from bot.core.i18n import LazyText
from bot.core.messages import (
    Button,
    Proof,
    Reply,
    Role,
    Unfinished,
)
from bot.core.richtext import Text
from bot.replies import button
from protos.lms_pb2 import EventKind
from protos.rules.topics import TOPIC_OF_EVENT
lazy from bot.understanding.tags import Span
lazy from bot.understanding.values.probes import Probe
lazy from bot.understanding.values.slot import Job

AnyArg = Arg | Callable[[Calendar], Arg]
"""An argument with a date is a function of the course's calendar."""


@dataclass(frozen=True, slots=True)
class Notice:
    """The content of a notification."""

    headline: str
    details: Text | str = ""
    buttons: tuple[tuple[Button, ...], ...] | Button = ()
    on_reply: str = ""
    """As Reply.on_reply."""
    unfinished: Unfinished | None = None
    """A part of the details."""
    invites_reply: bool = False
    proofs: tuple[Proof, ...] = ()


type Notify[Item] = Callable[[Event, Item, Calendar], Notice | None]
"""Gets the event, its item, and the calendar when it is read. Returns None if the user needs no message."""


@dataclass(frozen=True, slots=True)
class Notification:
    item: type
    write: Notify[Any]


class Options(TypedDict, total=False):
    """The optional fields of Command, which describes them."""

    label: LazyText
    title: LazyText
    lists: tuple[str, ...]
    for_instructors: LazyText
    aside: bool
    for_sender: bool
    confirm: Confirmation
    collector: DraftCollector
    listener: Listener
    present: Callable[[Chat, Declared], Awaitable[Present | None]]
    submit_label: SubmitLabel
    subject: Subject
    recipient: RecipientName
    sentence_tags: Callable[[Probe, list[Span]], Awaitable[list[Span]]]
    sentence_row: Callable[[Job, dict[str, str]], Awaitable[None]]
    sentence_fit: Callable[[Chat, Words, Sequence[Assignment]], Awaitable[Suitability]]
    sentence_claim: Callable[[Any, Any], Awaitable[Reading | None]]  # `Message` would load NumPy
    shows_own_record: bool
    writes_to: Addressee
    only_shows: Callable[[Chat, Declared], bool]
    sentence_card: Callable[[Chat, Declared], Awaitable[Reply | None]]
    begun_by_question: bool


@dataclass(slots=True)
class Router:
    """Each package has one, named `router`, in its `__init__.py`."""

    topic: Topic
    actions: list[Action] = field(default_factory=list)
    notifications: dict[EventKind.ValueType, Notification] = field(default_factory=dict)
    _declared: list[tuple[Command, tuple[AnyArg, ...]]] = field(default_factory=list)

    def command[Handler: Run](
        self,
        name: str,
        summary: LazyText,
        example: str,
        roles: frozenset[Role],
        *args: AnyArg,
        **options: Unpack[Options],
    ) -> Callable[[Handler], Handler]:
        """Makes the function the handler of `/name`."""

        def declare(handler: Handler) -> Handler:
            command = Command(name, summary, example, handler, roles, topic=self.topic.key, **options)
            self._declared.append((command, args))
            return handler

        return declare

    def action[Performer: Perform](
        self,
        name: str,
        roles: frozenset[Role],
        *,
        adapt: Adapt | None = None,
        writes: bool = True,
        is_field: bool = False,
    ) -> Callable[[Performer], Performer]:
        """Lets the page call the function, whose annotations name the dataclasses of request and result."""

        def declare(perform: Performer) -> Performer:
            self.actions.append(Action(name, roles, perform, writes, adapt, is_field))
            return perform

        return declare

    def query[Performer: Perform](
        self, name: str, roles: frozenset[Role], *, adapt: Adapt | None = None
    ) -> Callable[[Performer], Performer]:
        """Declares an action that only reads. It does not wait for the chat's turn."""
        return self.action(name, roles, adapt=adapt, writes=False)

    def notification[Item](
        self, item: type[Item], *kinds: EventKind.ValueType
    ) -> Callable[[Notify[Item]], Notify[Item]]:
        """Makes the function write the notification for these kinds of events, which are about an `item`.
        Each kind needs its `topic` in protos/lms/events.proto."""
        for kind in kinds:
            if kind not in TOPIC_OF_EVENT:
                raise ValueError(f'Add [(topic) = "…"] to {EventKind.Name(kind)} in protos/lms/events.proto.')

        def declare(write: Notify[Item]) -> Notify[Item]:
            self.notifications |= dict.fromkeys(kinds, Notification(item, write))
            return write

        return declare

    def commands(self, calendar: Calendar) -> list[Command]:
        return [
            replace(command, args=tuple(arg if isinstance(arg, Arg) else arg(calendar) for arg in args))
            for command, args in self._declared
        ]


@cache
def routers() -> tuple[Router, ...]:
    """Imports every module of `bot.commands`, so a new one needs no entry in a list."""
    root = import_module("bot.commands")
    modules = [import_module(each.name) for each in pkgutil.walk_packages(root.__path__, "bot.commands.")]
    return tuple(each.router for each in modules if hasattr(each, "__path__") and hasattr(each, "router"))


@cache
def labels() -> dict[str, LazyText]:
    """Command.label by the name of the command."""
    declared = (command for router in routers() for command, _args in router._declared)
    return {command.name: command.label for command in declared if command.label}


@cache
def actions() -> dict[str, Action]:
    found: dict[str, Action] = {}
    for action in (each for router in routers() for each in router.actions):
        if found.setdefault(action.name, action) is not action:
            raise ValueError(f"two actions are named {action.name}")
    return found


@cache
def notifications() -> dict[EventKind.ValueType, Notification]:
    return {kind: each for router in routers() for kind, each in router.notifications.items()}


def menu_button(command: str, *words: str) -> Button:
    """A button that sends `/command word word`, with the command's standard label."""
    return button(labels()[command], command, *words)
