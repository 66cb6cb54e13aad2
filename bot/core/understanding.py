"""What the core needs to know about a plain message. `bot.understanding` implements it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import TYPE_CHECKING, Any, Protocol

from bot.core.chat_state import Dialog
from bot.core.messages import Reply

if TYPE_CHECKING:
    from bot.core.command import Conversation


class Sense(Enum):
    COMMAND = auto()
    QUESTION = auto()
    """On the course. It has a command too."""
    ANSWER = auto()
    """Values for the open dialog."""
    REMARK = auto()
    """A greeting, thanks."""
    CANCEL = auto()
    SECRET = auto()
    """Probably a password."""


@dataclass(frozen=True, slots=True)
class Reading:
    """One meaning of a plain message."""

    sense: Sense
    probability: float
    intent: str = ""
    label: str = ""
    """Of the button that chooses it. For a remark: the reply."""
    command: str = ""
    words: Mapping[str, str] = field(default_factory=dict)
    """By argument."""


class Understanding(Protocol):
    async def read(
        self, conversation: Conversation[Any], line: str, dialog: Dialog | None = None
    ) -> Sequence[Reading]:
        """The likely meanings, the best first; none if it has none for this user. Saves nothing."""
        ...

    async def card(self, conversation: Conversation[Any], dialog: Dialog) -> Reply | None:
        """The card for a dialog with an intent, if its command shows none. None if it saves nothing."""
        ...
