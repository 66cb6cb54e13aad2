"""Removes from a chat's history what its reader may no longer see. The nodes decide what that is."""

import asyncio
import time
from collections.abc import Sequence
from dataclasses import dataclass, field, replace

from cachetools import LRUCache

from bot.adapters.web import drawing, limits, sources
from bot.adapters.web.timelines import NEWEST, Timelines
from bot.client import Event, Grade, LmsClient, LmsError, RecheckSource
from bot.client.events import log_index_of
from bot.core.chat_state import ChatState, using_locale
from bot.core.i18n import _
from bot.core.registry import Registry
from bot.core.richtext import plain
from bot.notifications.event_messages import rewritten
from bot.state.history import Json, Message
from bot.state.store import BotStore
from protos import lms_pb2
from protos.rules.topics import REPLACING_EVENTS
from protos.shared.logs import Logger

log = Logger(__name__)

CHECK_SECONDS = 3.0
RETRY_SECONDS = 10.0
CHECKS_MAX = 3
"""For one request. More can be taken back while the nodes answer."""


@dataclass(slots=True)
class _Chat:
    retracted: int = 0
    """The log index of the last retraction that the chat's event stream has brought."""
    checked: dict[int, int] = field(default_factory=dict)
    """For each message with sources that a page may have: the log index up to which it is current."""
    withheld: set[int] = field(default_factory=set)
    """The messages for which pages have got a substitute, because the nodes did not answer."""
    retry_at: float = 0.0
    checking: asyncio.Lock = field(default_factory=asyncio.Lock)


@dataclass(eq=False, repr=False)
class Retractions:
    client: LmsClient
    store: BotStore
    timelines: Timelines
    registry: Registry

    def __post_init__(self) -> None:
        self._chats = LRUCache[str, _Chat](limits.REQUESTS_MAX)

    def note_event(self, chat: str, event: Event) -> None:
        is_first_grade = (
            event.kind == lms_pb2.EVENT_KIND_GRADE_RELEASED
            and isinstance(event.item, Grade)
            and event.item.version == 1
        )
        if event.kind in {lms_pb2.EVENT_KIND_TAKEN_BACK, *REPLACING_EVENTS} and not is_first_grade:
            known = self._of(chat)
            known.retracted = max(known.retracted, log_index_of(event.cursor))
            self.timelines.wake(chat)

    def note_sent(self, chat: str, message: Message) -> None:
        """For a new or rewritten message."""
        if message.sources:
            self._of(chat).checked[message.id] = min(each["index"] for each in message.sources)

    def last_index(self, chat: str) -> int:
        """Changes when the chat's pages have to check their open views."""
        return self._of(chat).retracted

    def forget(self, chat: str) -> None:
        self._chats.pop(chat, None)

    def sweep(self) -> None:
        for chat in [each for each in self._chats if not self.timelines.is_read(each)]:
            self.forget(chat)

    async def check_page(self, chat: str, before: int = NEWEST) -> None:
        """Checks the messages that `Timelines.before` returns, also those that take a deleted one's place."""
        done: set[int] = set()
        while due := {each.id for each in self.timelines.before(chat, before)[0] if each.sources} - done:
            if not await self._check(chat, sorted(due)):
                return
            done |= due

    async def check_outdated(self, chat: str) -> None:
        """Checks the messages that pages have, if anything was taken back since their last check."""
        known = self._of(chat)
        for _attempt in range(CHECKS_MAX):
            due = [each for each, index in known.checked.items() if index < known.retracted or not index]
            if not due or time.monotonic() < known.retry_at or not await self._check(chat, due):
                return

    def shown(self, chat: str, message: Message) -> Message:
        """Returns the message, or a substitute while it may have been taken back. Call it for a page."""
        known = self._of(chat)
        if not message.sources:
            return message
        index = known.checked.setdefault(message.id, 0)
        # A quiz or a draft stays, so that a student can go on during an outage.
        if (index and index >= known.retracted) or not any(each["edits"] for each in message.sources):
            return message
        known.withheld.add(message.id)
        return _with_only(message, _("This message is shown when the course servers answer again."))

    def _of(self, chat: str) -> _Chat:
        if chat not in self._chats:
            self._chats[chat] = _Chat()
        return self._chats[chat]

    async def _check(self, chat: str, message_ids: Sequence[int]) -> bool:
        """Returns whether the nodes have answered. If not, the chat's pages ask again soon."""
        known, state = self._of(chat), self.store.load(chat)
        try:
            async with asyncio.timeout(CHECK_SECONDS), known.checking:
                with using_locale(state):
                    await self._update(chat, state, known, message_ids)
        except (LmsError, TimeoutError, OSError) as error:
            log.info("a history was not checked", chat=chat, error=type(error).__name__)
            known.retry_at = time.monotonic() + RETRY_SECONDS
            asyncio.get_running_loop().call_later(RETRY_SECONDS, self.timelines.wake, chat)
            return False
        return True

    async def _update(self, chat: str, state: ChatState, known: _Chat, message_ids: Sequence[int]) -> None:
        """Raises LmsError."""
        messages = self.timelines.get_all(chat, message_ids)
        for gone in set(message_ids) - {each.id for each in messages if each.sources}:
            known.checked.pop(gone, None)
        lms = self.client.as_user(state.token)
        result = await lms.recheck({_asked(source) for each in messages for source in each.sources})
        for message in messages:
            if not any(
                _asked(each) in result.gone or (each["edits"] and _asked(each) in result.changed)
                for each in message.sources
            ):
                known.checked[message.id] = result.index
                if message.id in known.withheld:
                    self.timelines.note_change(chat, message.id)
            elif "cursor" in message.sources[0]:
                await self._rewrite_notification(chat, state, message)
            else:
                self._remove_reply(chat, message)
            known.withheld.discard(message.id)

    async def _rewrite_notification(self, chat: str, state: ChatState, old: Message) -> None:
        """Writes it again from those of its events that remain. Raises LmsError."""
        lms = self.client.as_user(state.token)
        result = await lms.recheck({*map(_asked, old.sources)}, with_events=True)
        assert self.registry.services is not None  # noqa: S101 -- the web chat has a classroom
        calendar = self.registry.services.calendar
        reply = state.session and await rewritten(result.events, lms, state.session, calendar)
        if self.timelines.get(chat, old.id) != old:
            return  # it has changed meanwhile, or somebody else has signed in
        self._remove_quotes(chat, old)
        if not reply:
            self.timelines.delete(chat, old.id)
            self._of(chat).checked.pop(old.id, None)
            return
        new = replace(
            old,
            spans=drawing.spans(reply.text),
            blocks=drawing.blocks(reply.text),
            buttons=drawing.buttons(reply),
            classmates=sorted({*old.classmates, *reply.delivery.classmates}),
            sources=[{**each, "index": result.index} for each in sources.of_notification(reply)],
            proofs=drawing.proofs(reply),
            is_revised=True,
        )
        self.timelines.replace(chat, new)
        self._of(chat).checked[new.id] = result.index

    def _remove_reply(self, chat: str, old: Message) -> None:
        """Only the receipt of a hand-in stays, which is the student's evidence."""
        current = self.timelines.get(chat, old.id)
        if current is None or current.sources != old.sources:
            return
        receipts = [proof["receipt"] for proof in current.proofs]
        note = _("This reply was removed, because its content has changed or is no longer available.")
        self._remove_quotes(chat, current)
        self.timelines.replace(chat, _with_only(current, "\n".join([note, *receipts])))
        self._of(chat).checked.pop(old.id, None)

    def _remove_quotes(self, chat: str, quoted: Message) -> None:
        for each in self.store.history.quoting(chat, quoted):
            self.timelines.replace(chat, replace(each, reply_to=None))


def _asked(source: Json) -> RecheckSource:
    return RecheckSource(
        item_id=source.get("item", ""), cursor=source.get("cursor", ""), read_index=source["index"]
    )


def _with_only(message: Message, text: str) -> Message:
    """Returns the message with this text instead of all its content."""
    spans = drawing.spans(plain(text))
    return Message(
        message.id, message.username, spans=spans, task=message.task, classmates=[], is_revised=True
    )
