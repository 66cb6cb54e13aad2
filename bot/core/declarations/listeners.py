"""How a command takes lines of text that the user sends without naming it."""

from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable
from dataclasses import dataclass

from bot.core.bad_values import BadValue
from bot.core.declarations.args import Words
from bot.core.declarations.running_chat import AnyChat
from bot.core.declarations.understanding import Reading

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


class Listener:
    """Decides whether a line of text is for its command. A *call* is a command with its first arguments, in
    the form of a button's data, such as "vote:L1". The line becomes its last argument."""

    async def why_ended(self, chat: AnyChat, words: Words) -> str:
        """Is called before the command's prompt or draft gets a line. If its item has ended, returns a
        sentence that says so, and the line is handled as a new message. Otherwise returns an empty text."""
        return ""

    async def doubt_about_text(self, chat: AnyChat, words: Words) -> MayBeAnswer | None:
        """If the lasting question is for an optional free text, returns what to ask about a line that may
        mean something else. After "no" or "cancel", the core runs its `on_reply` without a text.
        With None, the command gets every line."""
        return None

    async def claims_line(self, chat: AnyChat, line: str) -> str:
        """Is called for a line without a meaning of its own, such as a number, that nothing waits for.
        Returns the call that gets it, or an empty text."""
        return ""


class AnswerListener(Listener, ABC):
    """For a command whose text is a student's answer, which can be any line and must not get lost. The core
    masks passwords in that text, and does not look for mistyped options in it."""

    @abstractmethod
    async def awaits_text(self, chat: AnyChat, reading: Reading) -> str:
        """Is called before the bot acts on a plain message. If that may answer a question which is open in
        another chat, returns the call that gets it. Otherwise returns an empty text."""

    @abstractmethod
    async def note_held(self, chat: AnyChat, line: str) -> None:
        """Is called for a plain message that the core holds, for whatever reason. Must not store the line."""

    @abstractmethod
    async def on_leave(self, chat: AnyChat, words: Words) -> None:
        """Is called when the user cancels the command's prompt."""


RecipientName = Callable[[Words, str], str]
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
    name: Callable[[AnyChat, Words], Awaitable[str]]
    """Returns its name for a button from the words so far, or nothing if they do not name it yet."""
    is_graded: bool = False
