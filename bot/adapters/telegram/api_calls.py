"""Calls to the Bot API: retries, the meaning of errors, and the format of texts."""

import asyncio
import re
from collections.abc import Awaitable, Callable
from contextvars import ContextVar
from dataclasses import dataclass
from datetime import timedelta
from html import escape

from telegram import ReplyParameters
from telegram.constants import ParseMode
from telegram.error import BadRequest, ChatMigrated, Forbidden, NetworkError, RetryAfter, TelegramError

from bot.core.messages import ChatGone
from bot.core.richtext import Span, Style, Text, without_control_characters
from protos.shared.logs import Logger

log = Logger(__name__)


RETRY_PAUSES_SECONDS = (0.5, 2.0)

# Errors after which the chat no longer accepts any message. Forbidden is another one: the bot was blocked or
# removed.
_GONE = (
    "chat not found",
    "not enough rights to send text messages",
    "have no rights to send a message",
    "need administrator rights",
    "chat_write_forbidden",
    "chat_send_plain_forbidden",
    "chat_restricted",
    "chat_admin_required",
    "user_banned_in_channel",
    "topic_closed",
    "topic_deleted",
)
# The bot can still write outside of such a topic.
_TOPIC_GONE = ("message thread not found", "topic_closed", "topic_deleted")


@dataclass(frozen=True, slots=True)
class Place:
    """Where in a group the bot writes."""

    group: int
    thread: int | None
    """The message_thread_id of a topic; None outside of topics."""
    answered: int | None = None
    """The message that the bot answers."""


PLACE: ContextVar[Place | None] = ContextVar("place", default=None)
"""Where the current task writes; None in private chats."""
_TAGS = {
    Style.BOLD: "b",
    Style.ITALIC: "i",
    Style.CODE: "code",
    Style.QUOTE: "blockquote",
    Style.SPOILER: "tg-spoiler",
}


async def with_retry[T](call: Callable[[], Awaitable[T]]) -> T:
    """Retry `call` after network errors.

    A message may be sent twice, if the first request arrived; that is better than none. The rate limiter
    handles the pauses that Telegram demands. Raises ChatGone, BadRequest, and the error of the last attempt.
    """
    for pause in RETRY_PAUSES_SECONDS:
        try:
            return await _once(call)
        except BadRequest:
            raise
        except NetworkError as failure:
            log.warning("Telegram did not answer; retrying", error=type(failure).__name__)
            await asyncio.sleep(pause)
    return await _once(call)


async def _once[T](call: Callable[[], Awaitable[T]]) -> T:
    try:
        return await call()
    except Forbidden as gone:
        raise ChatGone(str(gone)) from gone
    except BadRequest as refusal:
        if is_error(refusal, *_GONE):
            raise ChatGone(str(refusal)) from refusal
        raise


class ChatCalls:
    """Calls for one chat. A group that becomes a supergroup gets a new id, which this class remembers."""

    def __init__(self) -> None:
        self._moved: dict[str, int] = {}

    async def with_retry[T](self, chat: str, call: Callable[[int], Awaitable[T]]) -> T:
        """Calls `call` with the chat's current id, with retries. If its topic is closed, writes outside of
        it."""
        try:
            return await with_retry(lambda: call(self._moved.get(chat, int(chat))))
        except (BadRequest, ChatGone) as refusal:
            if topic_in(int(chat)) is None or not is_error(refusal, *_TOPIC_GONE):
                raise
            log.info("a topic of a chat was closed", chat=chat)
            PLACE.set(None)
            return await self.with_retry(chat, call)
        except ChatMigrated as moved:
            log.info("a chat has a new id", chat=chat, new_id=moved.new_chat_id)
            self._moved[chat] = moved.new_chat_id
        return await with_retry(lambda: call(self._moved[chat]))

    async def formatted[T](
        self, chat: str, text: Text, show: Callable[[int, str, str | None], Awaitable[T]]
    ) -> T:
        """Call `show` with the chat's id, the text as HTML and the parse mode, or with plain text if Telegram
        cannot parse the HTML."""
        try:
            return await self.with_retry(chat, lambda to: show(to, html(text), ParseMode.HTML))
        except BadRequest as refusal:
            if not is_error(refusal, "can't parse entities"):
                raise
            log.warning("Telegram cannot parse the HTML", why=str(refusal))
            return await self.with_retry(chat, lambda to: show(to, sendable(text.plain), None))


def topic_in(chat: int) -> int | None:
    """The message_thread_id for messages to this chat."""
    place = PLACE.get()
    return place.thread if place is not None and place.group == chat else None


def reply_in(chat: int) -> ReplyParameters | None:
    """In groups answers refer to the question, because others may write meanwhile."""
    place = PLACE.get()
    if place is None or place.group != chat or place.answered is None:
        return None
    return ReplyParameters(place.answered, allow_sending_without_reply=True)


def is_error(refusal: Exception, *phrases: str) -> bool:
    """Errors of the Bot API have no codes, only messages."""
    return any(phrase in str(refusal).lower() for phrase in phrases)


def retry_seconds(failure: TelegramError) -> float:
    """The pause that Telegram demands; 0 if none."""
    if not isinstance(failure, RetryAfter):
        return 0.0
    demanded = failure.retry_after
    return demanded.total_seconds() if isinstance(demanded, timedelta) else float(demanded)


def html(text: Text) -> str:
    """Only styles become tags; the text is escaped."""
    parts: list[str] = []
    for span in text.spans:
        if span.marks:
            parts.append(_with_marks(span))
            continue
        written = escape(sendable(span.text), quote=False)
        if parts and parts[-1].endswith("</blockquote>") and written.startswith(" "):
            # Telegram shows a quote as a block, and what follows it on a new line.
            written = f"\n{written[1:]}"
        tag = _TAGS.get(span.style.basic)
        parts.append(f"<{tag}>{written}</{tag}>" if tag and span.text.strip() else written)
    return "".join(parts)


def _with_marks(span: Span) -> str:
    """Marks are bold. Telegram allows no style within code, so marked lines of code become a quote."""
    is_code = span.style is Style.CODE
    whole_lines = [line.span() for line in re.finditer(".+", span.text)] if is_code else []
    parts = []
    for start, end, is_marked in span.runs(whole_lines):
        written = html(Text((Span(span.text[start:end], Style.CODE if is_code else Style.PLAIN),)))
        tag = "blockquote" if is_code else "b"
        parts.append(f"<{tag}>{written}</{tag}>" if is_marked else written)
    return "".join(parts) if is_code else f"<blockquote>{''.join(parts)}</blockquote>"


def sendable(words: str) -> str:
    """Removes control characters, and replaces lone surrogates, which have no UTF-8 encoding."""
    return without_control_characters(words).encode("utf-8", "replace").decode()
