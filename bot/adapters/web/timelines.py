"""The messages that each browser shows, and their changes, for which its pages wait.

As in Zulip, the queue of changes is in memory. A page whose queue is gone reads the latest messages again.
"""

import asyncio
import re
import secrets
from collections import deque
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from cachetools import FIFOCache

from bot.adapters.web.limits import BROWSER_POLLS_MAX
from bot.state.history import IDS_PER_SECOND, Json, Message
from bot.state.store import BotStore

PAGE_MESSAGES = 50
CHANGES_MAX = 200
QUEUE_SECONDS = 600.0
"""The queue of a browser is dropped if no page has read it for so long."""
TRANSIENT_SECONDS = 3600.0
TRANSIENT_MAX = 12
"""In one chat."""
TRANSIENT_CHATS_MAX = 1_000
NEWEST = 2**62

_CURSOR = re.compile(r"[0-9a-f]{32}-[0-9]{1,20}")


@dataclass(slots=True)
class _Queue:
    read_at: float
    name: str
    """Begins with the name of the store."""
    position: int = 0
    changed: dict[int, int] = field(default_factory=dict)
    """The position of the last change by message, the latest last."""
    dropped: int = 0
    """The changes up to this position are no longer known."""
    waiting: deque[asyncio.Future[bool]] = field(default_factory=deque)

    def wake(self) -> None:
        self.position += 1
        for poll in self.waiting:
            if not poll.done():
                poll.set_result(True)


class Timelines:
    """Only the messages for the user who is signed in, and those for visitors, can be read or changed."""

    def __init__(self, store: BotStore, clock: Callable[[], float]) -> None:
        self._store = store
        self._history = store.history
        self._clock = clock
        self._name = store.name
        self._last_id = store.history.last_id()
        self._queues: dict[str, _Queue] = {}
        self._transient = FIFOCache[str, dict[int, Message]](TRANSIENT_CHATS_MAX)
        """By chat: the messages that are in memory only. The chat with the latest one is dropped last."""
        self.writing: dict[str, list[Json]] = {}
        """By chat: the spans of the reply that is being written."""

    def new_id(self) -> int:
        self._last_id = max(self._last_id + 1, int(self._clock() * IDS_PER_SECOND))
        return self._last_id

    # --- messages ---

    def add(self, chat: str, message: Message, *, transient: bool = False) -> None:
        """Also stores a message that was transient."""
        if transient:
            kept = self._transient[chat] = self._transient.pop(chat, {})
            kept[message.id] = message
            if len(kept) > TRANSIENT_MAX:
                self.note_change(chat, kept.pop(next(iter(kept))).id)
        else:
            self._history.put(chat, message)
            self._transient.get(chat, {}).pop(message.id, None)
        self.note_change(chat, message.id)

    def replace(self, chat: str, message: Message) -> None:
        self.add(chat, message, transient=self.is_transient(chat, message.id))

    def is_transient(self, chat: str, message_id: int) -> bool:
        return message_id in self._transient.get(chat, ())

    def delete(self, chat: str, message_id: int) -> None:
        if self._transient.get(chat, {}).pop(message_id, None) is None and self.get(chat, message_id):
            self._history.delete(message_id)
        self.note_change(chat, message_id)

    def get(self, chat: str, message_id: int) -> Message | None:
        return self._get(chat, self._store.username(chat), message_id)

    def get_all(self, chat: str, message_ids: Sequence[int]) -> list[Message]:
        username, transient = self._store.username(chat), self._transient.get(chat, {})
        in_memory = [self._get(chat, username, each) for each in message_ids if each in transient]
        return [*self._history.get_all(chat, username, message_ids), *filter(None, in_memory)]

    def before(self, chat: str, message_id: int = NEWEST) -> tuple[list[Message], bool]:
        """The latest messages before this one, and whether there are older ones."""
        username = self._store.username(chat)
        transient = self._transient.get(chat, {}).values()
        found = [
            *self._history.before(chat, username, message_id, PAGE_MESSAGES + 1),
            *(each for each in transient if each.id < message_id and each.username in {"", username}),
        ]
        return sorted(found, key=lambda each: each.id)[-PAGE_MESSAGES:], len(found) > PAGE_MESSAGES

    def _get(self, chat: str, username: str, message_id: int) -> Message | None:
        if message := self._transient.get(chat, {}).get(message_id):
            return message if message.username in {"", username} else None
        return self._history.get(chat, username, message_id)

    # --- changes ---

    def cursor(self, chat: str) -> str:
        """The position after all changes so far."""
        if (queue := self._queues.get(chat)) is None:
            queue = self._queues[chat] = _Queue(self._clock(), self._name + secrets.token_hex(8))
        queue.read_at = self._clock()
        return f"{queue.name}-{queue.position}"

    def is_current(self, chat: str, cursor: str) -> bool:
        return chat in self._queues and cursor == self.cursor(chat)

    def is_read(self, chat: str) -> bool:
        """Whether a page has followed the chat lately."""
        return chat in self._queues

    def is_foreign(self, cursor: str) -> bool:
        """Whether a process with another store has given a page this cursor."""
        return _CURSOR.fullmatch(cursor) is not None and not cursor.startswith(self._name)

    async def wait(self, chat: str, cursor: str, seconds: float) -> bool:
        """Returns when something has changed after the cursor, or after `seconds`. Returns False if another
        page of the browser has taken the place of this one."""
        if not self.is_current(chat, cursor):
            return True
        waiting = self._queues[chat].waiting
        unanswered = [poll for poll in waiting if not poll.done()]
        if len(unanswered) >= BROWSER_POLLS_MAX:
            unanswered[0].set_result(False)
        poll: asyncio.Future[bool] = asyncio.get_running_loop().create_future()
        waiting.append(poll)
        try:
            async with asyncio.timeout(seconds):
                return await poll
        except TimeoutError:
            return True
        finally:
            waiting.remove(poll)

    def changes(self, chat: str, cursor: str) -> tuple[list[Message], list[int]] | None:
        """The messages that have changed after the cursor, and the deleted ids; None if that is unknown."""
        queue = self._queues.get(chat)
        name, _dash, position = cursor.partition("-")
        if queue is None or name != queue.name or not (position.isdecimal() and len(position) < 20):
            return None
        if not queue.dropped <= int(position) <= queue.position:
            return None
        username = self._store.username(chat)
        ids = sorted(each for each, at in queue.changed.items() if at > int(position))
        found = {each: self._get(chat, username, each) for each in ids}
        return [*filter(None, found.values())], [each for each in ids if found[each] is None]

    def wake(self, chat: str) -> None:
        """Something other than a message has changed."""
        if queue := self._queues.get(chat):
            queue.wake()

    def reset(self, chat: str) -> None:
        """The pages read everything again."""
        if queue := self._queues.pop(chat, None):
            queue.wake()

    def reset_all(self) -> None:
        for chat in list(self._queues):
            self.reset(chat)

    def forget_transient(self, chat: str) -> None:
        self._transient.pop(chat, None)
        self.writing.pop(chat, None)

    def sweep(self) -> None:
        """Forgets old transient messages, and queues that nobody reads."""
        now = self._clock()
        for chat, kept in list(self._transient.items()):
            for message_id in [each for each in kept if each / IDS_PER_SECOND < now - TRANSIENT_SECONDS]:
                self.delete(chat, message_id)
            if not kept:
                del self._transient[chat]
        for chat in [chat for chat, queue in self._queues.items() if queue.read_at < now - QUEUE_SECONDS]:
            self.reset(chat)

    def note_change(self, chat: str, message_id: int) -> None:
        if queue := self._queues.get(chat):
            queue.wake()
            queue.changed.pop(message_id, None)
            queue.changed[message_id] = queue.position
            if len(queue.changed) > CHANGES_MAX:
                queue.dropped = queue.changed.pop(next(iter(queue.changed)))
