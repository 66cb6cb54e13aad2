"""Handles updates of all chats concurrently, and shows the user that the bot is working."""

import asyncio
from collections import Counter, defaultdict
from collections.abc import Awaitable, Callable, Collection, Coroutine, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, replace
from typing import Any

from telegram import Bot, Update
from telegram.constants import ChatAction, ReactionEmoji
from telegram.error import TelegramError
from telegram.ext import BaseUpdateProcessor

from bot.adapters.telegram.api_calls import PLACE, ChatCalls, topic_in
from bot.adapters.telegram.background import BackgroundTasks
from bot.adapters.telegram.button_tokens import ButtonTokens
from bot.adapters.telegram.double_taps import DoubleTaps
from bot.adapters.telegram.incoming import Edits, MessageGrouping, incoming_of, place_of
from bot.adapters.telegram.last_replies import LastReplies
from bot.adapters.telegram.pressed_button import PRESSED, PressedButton
from bot.adapters.telegram.rate_limits import RateLimiter
from bot.adapters.telegram.receiver import UPDATES_MAX
from bot.adapters.telegram.shown_messages import ShownMessages
from bot.core.messages import ChatGone, Handler, Incoming, Mark
from protos.shared.logs import Logger

log = Logger(__name__)

# More than the core's queue for one chat, so that the core can ask the user to slow down. An album counts as
# one.
MESSAGES_PER_SENDER_MAX = 48

REACTIONS = {Mark.RECEIVED: ReactionEmoji.EYES, Mark.SAVED: ReactionEmoji.THUMBS_UP}

# Telegram shows "typing" for five seconds. Most answers are faster than TYPING_AFTER_SECONDS.
TYPING_AFTER_SECONDS = 0.5
TYPING_INTERVAL_SECONDS = 4.5
# After this time the message gets a reaction until it is answered.
LONG_SECONDS = 2.0

ANSWERING: ContextVar[bool] = ContextVar("answering", default=False)
"""Whether the current task answers a message or a button. Otherwise it sends a notification."""


class UpdateProcessor(BaseUpdateProcessor):
    """Processes updates concurrently, so that a slow answer blocks no other chat.

    The updates of one chat start in their order, and the core's lock keeps that order. The number of updates
    is limited for each user and each chat; updates over the limit are dropped.
    """

    def __init__(self, handled: Callable[[int], None]) -> None:
        """`handled` is called with the id of every update, unless it was cancelled."""
        super().__init__(max_concurrent_updates=UPDATES_MAX)
        self._handled = handled
        self._running: defaultdict[int, Counter[str]] = defaultdict(Counter)
        """The updates of each message that are being processed, by the id of the user and of the chat."""
        self._tasks: set[asyncio.Task[Any]] = set()

    async def initialize(self) -> None:
        """Nothing to do."""

    async def shutdown(self) -> None:
        """Cancel the remaining updates."""
        for task in self._tasks:
            task.cancel()
        await asyncio.gather(*self._tasks, return_exceptions=True)

    async def do_process_update(self, update: object, coroutine: Awaitable[Any]) -> None:
        assert isinstance(update, Update)  # noqa: S101 - the inbox queues nothing else
        senders = {each.id for each in (update.effective_sender, update.effective_chat) if each}
        message = (update.message and update.message.media_group_id) or f"update {update.update_id}"
        if all(self._has_capacity(sender, message) for sender in senders):
            await self._process(senders, message, coroutine)
        else:
            log.warning("somebody sends too many updates; one was dropped", senders=sorted(senders))
            if isinstance(coroutine, Coroutine):
                coroutine.close()
        self._handled(update.update_id)

    def _has_capacity(self, sender: int, message: str) -> bool:
        running = self._running.get(sender, Counter())
        return message in running or len(running) < MESSAGES_PER_SENDER_MAX

    async def _process(self, senders: Collection[int], message: str, coroutine: Awaitable[Any]) -> None:
        for sender in senders:
            self._running[sender][message] += 1
        task = asyncio.current_task()
        assert task is not None  # noqa: S101 - a coroutine runs in a task
        self._tasks.add(task)
        try:
            await coroutine
        finally:
            self._tasks.discard(task)
            for sender in senders:
                self._running[sender] -= Counter([message])
                if not self._running[sender]:
                    del self._running[sender]


@dataclass(eq=False, repr=False)  # the repr of a Bot has its token
class UpdateHandler:
    """Passes updates to the core, and shows "typing" and reactions meanwhile."""

    bot: Bot
    adapter: str
    reactions: Reactions
    shown: ShownMessages
    tokens: ButtonTokens
    last_replies: LastReplies
    limiter: RateLimiter
    background: BackgroundTasks

    def __post_init__(self) -> None:
        self._grouping = MessageGrouping()
        self._edits = Edits()
        self._double_taps = DoubleTaps(self.shown)
        self._presses: set[tuple[object, ...]] = set()
        """The keys of the presses that are not answered yet."""

    async def handle(self, update: Update, handle: Handler) -> None:
        """Raises what `handle` raises."""
        if self._edits.changes_nothing(update):
            return
        if update.callback_query is None:
            await self._grouping.handle(update, lambda updates: self._handle(updates, handle))
            return
        pressed = PressedButton(update.callback_query, self.shown, self.tokens)
        self.background.start(pressed.stop_loading())
        if self._double_taps.ignores(pressed) or pressed.unfold():
            pressed.replied()
            return
        if pressed.key in self._presses:
            # People press again when nothing happens. The reply to the first press answers both.
            return
        self._presses.add(pressed.key)
        PRESSED.set(pressed)
        try:
            await self._grouping.handle(update, lambda updates: self._handle(updates, handle))
            pressed.remove_used_buttons()
        finally:
            self._presses.discard(pressed.key)
            pressed.replied()

    def stop(self) -> None:
        """Start no further messages; the next run handles them."""
        self._grouping.stop()

    async def _handle(self, updates: Sequence[Update], handle: Handler) -> None:
        incoming = incoming_of(updates, self.adapter, self.bot.username)
        incoming = incoming or self._edits.incoming_of(updates[0], self.adapter)
        if incoming is None:
            return
        self._edits.keep_album(updates, incoming)
        if incoming.press:
            incoming = replace(incoming, press=self.tokens.expanded(incoming.chat, incoming.press))
        else:
            self.last_replies.keep_in_place(incoming.chat)
        ANSWERING.set(True)
        PLACE.set(place_of(updates[0]))
        meanwhile = [asyncio.create_task(self._show_typing(incoming.chat))]
        if incoming.message and not incoming.edited and not self.reactions.expects_secret(incoming.chat):
            meanwhile.append(asyncio.create_task(self._mark_when_long(incoming)))
        try:
            with ExitStack() as answering:
                # A command in a group can be answered in the private chat.
                for chat in filter(None, (incoming.chat, incoming.sender)):
                    answering.enter_context(self.limiter.answering(int(chat)))
                await handle(incoming)
        finally:
            for showing in meanwhile:
                showing.cancel()

    async def _mark_when_long(self, incoming: Incoming) -> None:
        """Marks the message until this is cancelled. A mark that the core has set meanwhile stays."""
        await asyncio.sleep(LONG_SECONDS)
        if await self.limiter.admits_sign():
            with self.reactions.working_on(incoming.chat, incoming.message):
                await asyncio.Event().wait()

    async def _show_typing(self, chat: str) -> None:
        await asyncio.sleep(TYPING_AFTER_SECONDS)
        while True:
            try:
                if await self.limiter.admits_sign():
                    await self.bot.send_chat_action(int(chat), ChatAction.TYPING, topic_in(int(chat)))
            except TelegramError as failure:
                log.debug("cannot show typing", why=str(failure))
            await asyncio.sleep(TYPING_INTERVAL_SECONDS)


class Reactions:
    """Shows the marks of the user's messages. Errors are only logged."""

    def __init__(self, bot: Bot, calls: ChatCalls, background: BackgroundTasks) -> None:
        self._bot = bot
        self._calls = calls
        self._secret_next: set[str] = set()
        self._working: set[tuple[str, str]] = set()
        """Messages that are marked only until they are answered."""
        self._background = background
        """Nobody waits for a reaction, because Telegram can demand long pauses for them."""

    def expect(self, chat: str, secret: bool) -> None:
        """A `secret` message will be deleted, so it gets no reaction."""
        if secret:
            self._secret_next.add(chat)
        else:
            self._secret_next.discard(chat)

    def expects_secret(self, chat: str) -> bool:
        return chat in self._secret_next

    @contextmanager
    def working_on(self, chat: str, message: str) -> Iterator[None]:
        """Mark the message as received until the block ends, or until it gets another mark."""
        self.mark(chat, message, Mark.RECEIVED)
        self._working.add((chat, message))
        try:
            yield
        finally:
            if (chat, message) in self._working:
                self.mark(chat, message, Mark.NONE)

    def mark(self, chat: str, message: str, mark: Mark) -> None:
        key = chat, message
        is_shown = mark is Mark.RECEIVED and key in self._working
        self._working.discard(key)
        if not is_shown:
            self._background.start(self._react(chat, message, mark, self._background.latest.get(key)), key)

    async def _react(self, chat: str, message: str, mark: Mark, after: asyncio.Task[None] | None) -> None:
        if after is not None:
            # The last reaction replaces the others.
            await asyncio.wait([after])
        try:
            await self._calls.with_retry(
                chat, lambda to: self._bot.set_message_reaction(to, int(message), REACTIONS.get(mark))
            )
        except (TelegramError, ChatGone) as refusal:
            log.debug("cannot show a reaction", why=str(refusal))
