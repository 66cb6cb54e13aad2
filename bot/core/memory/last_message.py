"""What the bot remembers of a chat's last message, so that the next one can refer to it. It is kept in memory
only."""

import time
from collections.abc import Callable
from dataclasses import dataclass

from cachetools import TTLCache

from bot.core.messages import Incoming

KEPT_SECONDS = 3600.0
VALUES_MAX = 2_000
GO_ON = "goon"
"""The kind of the button that has the held message handled as usual."""
DISTRESS_INTENT = "distress"
"""The intent of the dialog that sends a message of distress to the instructors."""


@dataclass(frozen=True, slots=True)
class Distress:
    """The last message showed distress."""

    tag: str
    """Identifies the message in the data of the buttons below the reply."""
    text: str = ""
    """The text that the user can send to the instructors, with messages of distress directly before it. Empty
    for work, and for what may be a password."""
    held: Incoming | None = None
    """The message, as long as the bot has done nothing with it and nothing else has happened in the chat."""


@dataclass(frozen=True, slots=True)
class Held:
    """The last message was not used, because it is unclear what it answers. The fields are those of
    Distress."""

    tag: str
    held: Incoming


@dataclass(frozen=True, slots=True)
class AwaitedFiles:
    """The reply to the last message had this Reply.on_files."""

    call: str


LastMessage = Distress | Held | AwaitedFiles


def message_to_go_on_with(last: LastMessage | None, press: Incoming) -> Incoming | None:
    """The held message, if its author has pressed the button to go on."""
    if not isinstance(last, Distress | Held) or last.held is None or press.sender != last.held.sender:
        return None
    return last.held if press.press == f"{GO_ON}:{last.tag}" else None


class RecentValues[T](TTLCache[str, T]):
    """Values that are forgotten after KEPT_SECONDS, for example one for each chat. They leave the memory with
    the next write, or with `expire`."""

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        super().__init__(VALUES_MAX, KEPT_SECONDS, clock)
