"""What the replies to one message have said. The engine stores a part of it after the message."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from bot.core.chat_state import (
    INVITED_REPLY,
    NEXT_MESSAGE,
    ONLY_ALLOWED,
    Dialog,
)
from bot.core.messages import (
    LineBelow,
    Reply,
)
from bot.core.turn import dialog_steps as steps
from bot.core.turn.recent import Sight


@dataclass(slots=True)
class Outcome:
    last_shown: int = 0
    """The id of the last reply's first message; 0 if that reply was an edit."""
    has_saved: bool = False
    has_refused: bool = False
    is_last_refused: bool = False
    holds_line: bool = False
    """The user was asked which prompt the message is for."""
    calls: list[tuple[str, Mapping[str, str]]] = field(default_factory=list)
    """The commands that have replied without a refusal, with their words."""
    saved_by: set[str] = field(default_factory=set)
    """Those of them that have saved something."""
    saved_messages: list[str] = field(default_factory=list)
    """The user's messages whose content was saved."""
    on_reply: dict[str, str] = field(default_factory=dict)
    """Reply.on_reply by the id of the message that was sent, and Reply.next_message as NEXT_MESSAGE."""
    unfinished: dict[tuple[str, ...], Reply] = field(default_factory=dict)
    """The replies with an unfinished part, by the ids of their messages."""
    replaced: list[str] = field(default_factory=list)
    """The bot's messages that show something else now."""
    sight: Sight | None = None
    """The people and items that the replies have shown."""
    draft_titles: dict[str, str] = field(default_factory=dict)
    """The titles on the draft's card that was shown, by the items' ids."""

    def note(self, reply: Reply, messages: tuple[str, ...], replaced: str, running: Dialog | None) -> None:
        """The reply was sent as `messages`, in the place of the bot's message `replaced` if there is one."""
        if running is not None and not reply.refused:
            self.calls.append((running.command, running.words))
            self.saved_by |= {running.command} if reply.saved else set()
        if running is not None and reply.saved:
            self.saved_messages += steps.content_messages(running)
        self.last_shown = next(
            (int(each) for each in messages[:1] if each != replaced and each.isdecimal()), 0
        )
        self.is_last_refused = reply.refused
        self.has_saved |= reply.saved
        self.has_refused |= reply.refused and not reply.notice
        self.replaced += [replaced] if replaced else []
        if reply.unfinished and messages:
            self.unfinished[messages] = reply
        self._note_calls(reply, messages)

    def _note_calls(self, reply: Reply, messages: Sequence[str]) -> None:
        """Notes the commands that get an answer to the reply."""
        if reply.on_reply:
            self.on_reply.update(dict.fromkeys(messages, reply.on_reply))
        if reply.line_below is LineBelow.INVITED:
            self.on_reply[INVITED_REPLY] = reply.on_reply
        elif reply.line_below is LineBelow.ALLOWED:
            self.on_reply[INVITED_REPLY] = ONLY_ALLOWED + reply.on_reply
        if reply.next_message is not None:
            self.on_reply[NEXT_MESSAGE] = reply.next_message
