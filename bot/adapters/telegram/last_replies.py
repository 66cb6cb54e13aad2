"""Keeps a private chat short: the next step of a dialog replaces the last one, and spent buttons go.

This is in memory only. After a restart, a reply is a new message, and earlier ones keep their actions.
"""

from dataclasses import dataclass, replace

from cachetools import LRUCache

from bot.adapters.telegram.pressed_button import PressedButton
from bot.adapters.telegram.rate_limits import RateLimiter
from bot.adapters.telegram.shown_messages import ShownMessages
from bot.core.blocks import Listing, Table
from bot.core.declarations.confirmation import AMEND
from bot.core.dispatch.progress import DIALOG_BUTTONS
from bot.core.messages import Reply
from bot.core.richtext import Block, Style, Text

CHATS_MAX = 4_000
WATCHING_SECONDS = 15.0
"""After a longer wait the user may have left the chat, and an edit would not notify them."""


@dataclass(frozen=True, slots=True)
class _Last:
    message: str = ""
    replaced_after: tuple[str, ...] = ()
    """If the data of its pressed button starts with one of these, the reply takes its place."""


class LastReplies:
    def __init__(self, shown: ShownMessages, limiter: RateLimiter) -> None:
        self._shown = shown
        self._limiter = limiter
        self._last = LRUCache[str, _Last](CHATS_MAX)

    def keep_in_place(self, chat: str) -> None:
        """Nothing replaces the last reply any longer, for example because another message is below it."""
        if last := self._last.get(chat):
            self._last[chat] = replace(last, replaced_after=())

    def take_step(self, chat: str, reply: Reply, pressed: PressedButton | None) -> str:
        """The message that the reply replaces, or "". It is returned once, so a retry is a new message."""
        last = self._last.get(chat, _Last())
        self.keep_in_place(chat)
        # A refusal is read beside the step. The others cannot be edits, or must be noticed as new.
        if reply.refused or reply.files or reply.poll or reply.next_message or reply.is_notification:
            return ""
        if pressed is None or pressed.message != last.message or pressed.seconds > WATCHING_SECONDS:
            return ""
        return last.message if pressed.data.startswith(last.replaced_after) else ""

    async def note(
        self, chat: str, reply: Reply, messages: tuple[str, ...], pressed: PressedButton | None
    ) -> None:
        """The reply was sent as `messages`. Removes the actions that it has made needless."""
        if int(chat) < 0 or not messages or reply.is_notification:
            return
        before = self._last.get(chat, _Last()).message
        self._last[chat] = _Last(messages[-1], _replaced_after(reply) if len(messages) == 1 else ())
        if reply.refused:
            return
        for message in {before, pressed.message if pressed else before}.difference(messages):
            buttons = self._shown.buttons(chat, message)
            press = pressed.data if pressed and pressed.message == message else ""
            spent = _spent(buttons.actions, reply, press, is_above=message == before)
            # These buttons still work, so they stay while the bot is busy.
            if spent and await self._limiter.admits_sign():
                self._shown.change_buttons(chat, message, buttons.without(spent.__contains__))


def _spent(actions: frozenset[str], reply: Reply, press: str, *, is_above: bool) -> frozenset[str]:
    """A pressed action is spent if it has saved something. The message right above the reply also loses those
    that the reply repeats, and those that only name a command, as the menu does."""
    repeated = actions & {each.data for row in reply.buttons for each in row}
    is_new_version = repeated and actions - repeated == {press}  # as after a switch in /settings
    used = actions & {press} if reply.saved or is_new_version else frozenset[str]()
    return used | repeated | {each for each in actions if ":" not in each} if is_above else used


def _replaced_after(reply: Reply) -> tuple[str, ...]:
    if not reply.is_step or reply.files:
        return ()
    return (f"{AMEND}:",) if _has_details(reply.text) else DIALOG_BUTTONS


def _has_details(card: Text) -> bool:
    """Whether the card has more than its result would repeat: a list, a table, or a second quote, such as the
    tutor's passage below the user's question. Then only a new version of the card replaces it."""
    quotes = sum(span.style in {Style.QUOTE, Style.CODE} for span in card.spans)
    return quotes > 1 or _has_list(card)


def _has_list(text: Text) -> bool:
    blocks = (part for part in text.parts if isinstance(part, Block) and part.has_text)
    return any(isinstance(each, Listing | Table) or _has_list(each.text) for each in blocks)
