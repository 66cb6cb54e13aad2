"""Converts Telegram's updates into Incoming messages.

Messages that belong together are joined: the files of an album, and the pieces of a text that Telegram's app
has split.
"""

import asyncio
import re
from collections.abc import Callable, Coroutine, Sequence
from contextlib import suppress
from dataclasses import replace
from string import ascii_lowercase
from typing import Any
from weakref import WeakValueDictionary

from cachetools import LRUCache
from telegram import (
    Animation,
    Audio,
    CallbackQuery,
    Document,
    Message,
    PhotoSize,
    PollAnswer,
    Update,
    User,
    Video,
    VideoNote,
    Voice,
)
from telegram.constants import ChatType
from telegram.ext.filters import StatusUpdate

from bot.adapters.telegram.api_calls import Place, sendable
from bot.adapters.telegram.pieces import MESSAGE_UNITS_MAX
from bot.adapters.telegram.receiver import EARLIEST_DATE, WAY_SECONDS
from bot.adapters.telegram.replies import ALBUM_FILES_MAX, poll_key
from bot.adapters.telegram.rich_messages import EMBEDDED
from bot.adapters.telegram.typed_text import shown_text, typed_text
from bot.core.memory.last_message import RecentValues
from bot.core.messages import FileRef, FromGroup, Incoming, Moment, View
from bot.core.parsing.parser import UNKNOWN_TYPE
from bot.core.richtext import units

# In a group "/help@some_bot" is for that bot only.
_ADDRESSED = re.compile(r"/\w+@(\w+)")

FILE_NAME_CHARACTERS_MAX = 200
# The parts arrive together. After this pause the message is complete.
TOGETHER_SECONDS = 0.7
# After a downtime old messages also arrive together, so their dates are compared too.
SENT_SECONDS_MAX = 1.0
# The apps split after a paragraph, a sentence or a word, some of them from the middle on.
CUT_UNITS_MIN = MESSAGE_UNITS_MAX // 2
# They remove at most a blank line at the split.
GAP_UNITS_MAX = 2
CONTENTS_KEPT_MAX = 50_000
Handle = Callable[[Sequence[Update]], Coroutine[Any, Any, None]]


def incoming_of(updates: Sequence[Update], adapter: str, username: str) -> Incoming | None:
    """The message to the bot `username`; None if there is none.

    `updates` are one update, or the parts of an album or of a long text. Telegram's service messages are
    ignored, and edited messages are left to `Edits`. A message of an unknown kind is `unreadable`, so that
    its sender gets a reply.
    """
    query, vote = updates[0].callback_query, updates[0].poll_answer
    if query is not None:
        return _pressed(updates[0], query, adapter)
    if vote is not None:
        return _voted(updates[0], vote, adapter)
    messages = [update.message for update in updates if update.message is not None]
    if not messages:
        return None
    chat, request_id = str(messages[0].chat.id), str(updates[0].update_id)
    if supergroup := messages[0].migrate_to_chat_id:
        return Incoming(adapter, chat, request_id, group=FromGroup(moved_to=str(supergroup)))
    worded = _with_words(messages)[0]
    text, shown = _text(messages, typed_text), _text(messages, shown_text)
    unformatted = shown if shown != text else ""
    answered = _answered(worded, username)
    private = worded.chat.type == ChatType.PRIVATE
    mention = None if private else re.search(rf"(?<!\S)@{re.escape(username)}\b[:,]?", text, re.IGNORECASE)
    if mention is not None:
        text = f"{text[: mention.start()]}{text[mention.end() :]}".strip()
    # Members of a group talk to each other.
    is_for_bot = private or mention or answered or text.startswith("/")
    addressee = _ADDRESSED.match(text)
    is_for_another = addressee and addressee[1].lower() != username.lower()
    if is_for_another or not is_for_bot or StatusUpdate.ALL.check_update(updates[0]):
        return None
    files = tuple(file for message in messages for file in _files(message))
    # An anonymous administrator writes as the group.
    sender = "" if worded.sender_chat else _sender(worded.from_user)
    return Incoming(
        adapter,
        chat,
        request_id,
        text=text,
        unformatted=unformatted,
        sent_at=max(map(_sent_at, messages)),
        # In a private chat, the messages of both sides are numbered in one sequence.
        view=View(Moment(messages[0].message_id, _sent_at(messages[0]))) if text or files else None,
        files=files,
        forwarded=any(message.forward_origin is not None for message in messages),
        unreadable=not (text or files or mention),
        message=str(worded.message_id),
        reply_to=str(answered.message_id) if answered else "",
        replied=(answered.text or "") if answered else "",
        group=None if private else FromGroup(worded.chat.title or "", sender, bool(mention or addressee)),
        language=_language(worded.from_user),
        parts=tuple(str(update.update_id) for update in updates) if len(updates) > 1 else (),
    )


def _with_words(messages: Sequence[Message]) -> list[Message]:
    """The parts that have a text or a caption, a caption with a command first. Or else the first part."""
    worded = [message for message in messages if message.text or message.caption]
    return sorted(worded, key=lambda message: not (message.caption or "").startswith("/")) or [messages[0]]


def _text(messages: Sequence[Message], read: Callable[[Sequence[Message]], str]) -> str:
    """Joins the pieces of a long text. Of an album, each caption is a paragraph."""
    if messages[0].text:
        return read(messages)
    return "\n\n".join(dict.fromkeys(read([message]) for message in _with_words(messages)))


def place_of(update: Update) -> Place | None:
    """Where in a group something was written or pressed."""
    message = update.effective_message
    if message is None or message.chat.type == ChatType.PRIVATE:
        return None
    # Outside of topics message_thread_id identifies a chain of replies.
    thread = message.message_thread_id if message.is_topic_message else None
    return Place(message.chat.id, thread, None if update.callback_query else message.message_id)


def _pressed(update: Update, query: CallbackQuery, adapter: str) -> Incoming | None:
    if query.message is None or not query.data:
        return None
    chat = query.message.chat
    if earliest := update.api_kwargs.get(EARLIEST_DATE, 0.0):
        # However long other updates have waited, this press was made after its button was sent.
        earliest = max(earliest, query.message.date.timestamp() - WAY_SECONDS)
    return Incoming(
        adapter,
        str(chat.id),
        str(update.update_id),
        press=query.data,
        sent_at=earliest,
        pressed_on=str(query.message.message_id),
        group=None if chat.type == ChatType.PRIVATE else FromGroup(sender=_sender(query.from_user)),
        language=_language(query.from_user),
    )


class Edits:
    """Reads edits of messages in private chats. What it needs of the originals is kept in memory only,
    because a message can be a password."""

    def __init__(self) -> None:
        self._hashes = LRUCache[tuple[int, int], int](CONTENTS_KEPT_MAX)
        """The hash of each message's content, by chat and message."""
        self._albums = RecentValues[tuple[str, list[Message]]]()
        """The Incoming.message and the parts of each recent album, by its media_group_id."""

    def keep_album(self, updates: Sequence[Update], incoming: Incoming) -> None:
        """The core knows an album as one message, but Telegram reports the edit of a single part."""
        parts = [update.message for update in updates if update.message]
        if len(parts) > 1 and parts[0].media_group_id:
            self._albums[parts[0].media_group_id] = (incoming.message, parts)

    def incoming_of(self, update: Update, adapter: str) -> Incoming | None:
        """The whole message after the edit. None if it has neither text nor files: Telegram also reports each
        move of a live location."""
        edit = update.edited_message
        if edit is None or edit.chat.type != ChatType.PRIVATE or not (shown_text([edit]) or _files(edit)):
            return None
        message, parts = str(edit.id), [edit]
        album = self._albums.get(edit.media_group_id or "")
        if album is not None and edit in album[1]:  # messages with the same id are equal
            message, parts = album
            parts[parts.index(edit)] = edit
        return Incoming(
            adapter,
            str(edit.chat.id),
            str(update.update_id),
            text=_text(parts, typed_text),
            files=tuple(file for part in parts for file in _files(part)),
            edited=True,
            sent_at=_sent_at(edit),
            message=message,
            language=_language(edit.from_user),
        )

    def changes_nothing(self, update: Update) -> bool:
        """Whether the update is an edit without a change, which Telegram reports when somebody reacts to a
        message. Call it with every update, in their order."""
        message = update.message or update.edited_message
        if message is None or message.chat.type != ChatType.PRIVATE:
            return False
        attachment = message.photo[-1] if message.photo else message.effective_attachment
        content = hash((typed_text([message]), getattr(attachment, "file_unique_id", "")))
        key = (message.chat.id, message.message_id)
        before = self._hashes.get(key)
        self._hashes[key] = content
        return update.edited_message is not None and content == before


def _voted(update: Update, vote: PollAnswer, adapter: str) -> Incoming | None:
    """The bot sends polls to private chats only, whose id is that of the user."""
    if vote.user is None or not vote.option_ids:
        return None
    return Incoming(
        adapter,
        str(vote.user.id),
        str(update.update_id),
        # A bare "c" could also be the text of another choice.
        text=" ".join(f"{ascii_lowercase[option]})" for option in vote.option_ids),
        reply_to=poll_key(vote.poll_id),
        sent_at=update.api_kwargs.get(EARLIEST_DATE, 0.0),
        language=_language(vote.user),
    )


def _sent_at(message: Message) -> float:
    """The time is that of Telegram's servers, not that of the sender's device."""
    return (message.edit_date or message.date).timestamp()


def _answered(message: Message, username: str) -> Message | None:
    """The bot's message that this one replies to."""
    answered = message.reply_to_message
    if answered is None or answered.from_user is None or answered.from_user.username != username:
        return None
    return answered


def _language(person: User | None) -> str:
    return (person.language_code or "") if person is not None else ""


def _sender(person: User | None) -> str:
    """The id of a private chat is that of the person."""
    return str(person.id) if person is not None else ""


def _files(message: Message) -> tuple[FileRef, ...]:
    """The files of a message. Photos and recordings have no name, and get one. Stickers, locations and
    contacts are not files."""
    number = message.message_id
    if message.photo:
        # The same picture in several sizes; the last one is the largest.
        photo = message.photo[-1]
        return (replace(_file(f"photo-{number}.jpg", "image/jpeg", photo), photo=True),)
    if message.voice is not None:
        return (
            _file(f"voice-{number}.ogg", _readable(message.voice.mime_type) or "audio/ogg", message.voice),
        )
    if message.video_note is not None:
        return (_file(f"video-{number}.mp4", "video/mp4", message.video_note),)
    named = message.document or message.video or message.audio or message.animation
    if named is None:
        return tuple(file for each in message.api_kwargs.get(EMBEDDED, ()) for file in _files(each))
    name = _readable(named.file_name) or f"file-{number}"
    return (_file(name, _readable(named.mime_type) or UNKNOWN_TYPE, named),)


def _file(
    name: str, media_type: str, sent: PhotoSize | Voice | VideoNote | Document | Video | Audio | Animation
) -> FileRef:
    return FileRef(name, media_type, sent.file_size or 0, sent.file_id)


def _readable(name: str | None) -> str:
    """One line, shortened before the file's extension."""
    line = "".join(character if character.isprintable() else " " for character in sendable(name or ""))
    line = " ".join(line.split())
    if len(line) <= FILE_NAME_CHARACTERS_MAX:
        return line
    stem, dot, ending = line.rpartition(".")
    if not dot or len(ending) > 16:
        return line[:FILE_NAME_CHARACTERS_MAX]
    return f"{stem[: FILE_NAME_CHARACTERS_MAX - len(ending) - 1]}.{ending}"


class MessageGrouping:
    """Passes on each chat's updates in their order, and the parts of one message together.

    The caption of an album, which may be a command, can be on any of its parts.
    """

    def __init__(self) -> None:
        self._locks: WeakValueDictionary[int, asyncio.Lock] = WeakValueDictionary()
        self._incomplete: dict[tuple[int, str], _Parts] = {}
        self._stopped = False

    async def handle(self, update: Update, handle: Handle) -> None:
        """Returns when the whole message was handled. Is cancelled if that was."""
        chat = update.effective_chat.id if update.effective_chat else 0
        key = chat, _message_key(update.message)
        parts = self._incomplete.get(key)
        if parts is not None and parts.take(update):
            await asyncio.shield(parts.handled)
            return
        text = self._incomplete.get((chat, _text_key(update.effective_user)))
        if text is not None:
            # The pieces of a text are consecutive, so another message of the user ends it.
            text.end()
        parts = _Parts(update)
        if parts.may_grow:
            self._incomplete[key] = parts
        try:
            await self._in_turn(chat, key, parts, handle)
        except asyncio.CancelledError:
            parts.handled.cancel()
            raise
        finally:
            if not parts.handled.done():
                parts.handled.set_result(None)

    def stop(self) -> None:
        """Cancel the messages that are not being handled yet: the next run may get their missing parts."""
        self._stopped = True
        for parts in self._incomplete.values():
            parts.end()

    async def _in_turn(self, chat: int, key: tuple[int, str], parts: _Parts, handle: Handle) -> None:
        """Only the start is ordered here; the core has a lock for the rest."""
        try:
            async with self._locks.setdefault(chat, asyncio.Lock()):
                await parts.wait_until_complete()
                if self._stopped:
                    raise asyncio.CancelledError
                handling = asyncio.create_task(handle(parts.updates))
        finally:
            if self._incomplete.get(key) is parts:
                del self._incomplete[key]
        await handling


class _Parts:
    """The parts of one message so far."""

    def __init__(self, first: Update) -> None:
        self.updates = [first]
        self.handled: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._changed = asyncio.Event()
        self._ended = False

    @property
    def may_grow(self) -> bool:
        last = self.updates[-1].message
        if last is None or self._ended:
            return False
        if last.media_group_id:
            return len(self.updates) < ALBUM_FILES_MAX
        return units(last.text or "") > CUT_UNITS_MIN

    def take(self, update: Update) -> bool:
        """Add the update if it is the next part."""
        last, message = self.updates[-1].message, update.message
        if not self.may_grow or last is None or message is None:
            return False
        if not message.media_group_id and not _goes_on(self.updates[0].message, last, message):
            return False
        self.updates.append(update)
        self._changed.set()
        return True

    def end(self) -> None:
        """The message is complete."""
        self._ended = True
        self._changed.set()

    async def wait_until_complete(self) -> None:
        with suppress(TimeoutError):
            while self.may_grow:
                self._changed.clear()
                async with asyncio.timeout(TOGETHER_SECONDS):
                    await self._changed.wait()


def _goes_on(first: Message | None, last: Message, message: Message) -> bool:
    """Whether `message` can be the next piece of a split text.

    If in doubt, it is not: the user notices an answer to half a text. But two joined texts could show a
    student what was written for another one.
    """
    text = message.text or ""
    together = units(last.text or "") + GAP_UNITS_MAX + units(text)
    return (
        # A text that fits into one message is not split.
        together > MESSAGE_UNITS_MAX
        and not text.startswith("/")
        and _replied_to(message) in (None, _replied_to(first))
        and (message.date - last.date).total_seconds() <= SENT_SECONDS_MAX
    )


def _replied_to(message: Message | None) -> int | None:
    answered = message.reply_to_message if message else None
    return answered.message_id if answered else None


def _message_key(message: Message | None) -> str:
    """Identifies the album or text that a message can be a part of."""
    if message is None:
        return ""
    if message.media_group_id:
        return f"album {message.media_group_id}"
    return _text_key(message.from_user) if message.text else ""


def _text_key(writer: User | None) -> str:
    return f"text of {writer.id if writer else 0}"
