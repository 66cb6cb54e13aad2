"""How a command takes lines of text that the user sends without naming it."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass
from typing import Any

from bot.core.bad_values import BadValue
from bot.core.declarations.running_chat import Conversation

KEEPS_TEXT = ":ask=yes"
"""The end of a Reply.next_message that stores any text as work, which the user can remove again."""
KEEPS_ESSAY = f":draft=add{KEEPS_TEXT}"
"""The same, if the work can be long."""


class MayBeAnswer(BadValue):
    """A plain message fits Reply.next_message, but so would any other. The user gets this question, and a
    button with `label` that answers as a reply to `on_reply` does. Without a label it can no longer be
    used as an answer. Either way, another meaning of the message is only offered."""

    def __init__(self, question: str, label: str = "", on_reply: str = "") -> None:
        super().__init__(question)
        self.label = label
        self.on_reply = on_reply


RecipientName = Callable[[Mapping[str, str], str], str]
"""Gets the words so far, and the title of the first argument's item if there is one. May return nothing."""


def with_item(name: Callable[[str], str]) -> RecipientName:
    """A name that needs the title of the item."""
    return lambda _words, item: item and name(item)


@dataclass(frozen=True, slots=True)
class Subject:
    """What the lines that answer a command are about, such as a student's work."""

    args: tuple[str, ...]
    """The arguments that identify it, of which only the first is needed. Other named words of a
    Reply.next_message may change while it stays."""
    name: Callable[[Conversation[Any], Mapping[str, str]], Awaitable[str]]
    """Returns its name for a button from the words so far, or nothing if they do not name it yet."""
    is_graded: bool = False
