"""The first screen of the web chat. `bot.commands.overview` makes it, and the adapter gets it from the
registry."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, Protocol

from bot.core.declarations.running_chat import AnyChat
from bot.core.messages import Button, Reply

TOPICS = ("materials", "work", "questions")
"""Each place of the page follows the changes of one of these."""


@dataclass(frozen=True, slots=True)
class Place:
    """An entry of the bar. `count` is the number of things that wait there."""

    button: Button
    count: int = 0
    group: str = ""
    """The heading above it. On a phone, each group is one entry."""


@dataclass(frozen=True, slots=True)
class Screen:
    reply: Reply
    places: tuple[Place, ...]
    changes_at: datetime | None = None
    """When it is outdated without any event, as at a deadline."""
    term: str = ""
    """The name of the user's latest term. Empty while the course has only one."""
    name: str = ""
    """The user's full name."""
    hints: Mapping[str, str] = field(default_factory=dict)
    """By the data of a place's button, a sentence that the bot understands there."""


class Overview(Protocol):
    """That of one session. It keeps what it has read, and reads a part again after that has changed."""

    async def screen(self, chat: AnyChat, looked_at: Mapping[str, float]) -> Screen:
        """`looked_at` is ChatState.looked_at. Raises LmsError."""
        ...

    def note_event(self, event: Any) -> bool:
        """Takes an event of the user's stream. Returns whether the screen may have changed."""
        ...

    def note_write(self, command: str, work: object) -> bool:
        """The user has saved something with this command. `work` is the chat's `saved_work`. Returns the
        same as `note_event`."""
        ...


class OverviewSource(Protocol):
    def begin(self, chat: AnyChat) -> Overview: ...

    def topics(self, event: Any) -> tuple[str, ...]:
        """Returns those of TOPICS that the event changes."""
        ...

    def subject(self, command: str, words: Mapping[str, str]) -> str:
        """The key of ChatState.looked_at for a reply of this call; empty if it shows nothing that can be
        new."""
        ...
