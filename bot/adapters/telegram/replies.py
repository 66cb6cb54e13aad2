"""Sends replies: messages with buttons, files, and text that is shown while it is written."""

import asyncio
import hashlib
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import count, groupby
from typing import Literal, Protocol

from telegram import (
    Bot,
    InlineKeyboardMarkup,
    InputFile,
    InputMediaDocument,
    InputMediaPhoto,
    InputMediaVideo,
    LinkPreviewOptions,
    Message,
)
from telegram.constants import ParseMode, PollType
from telegram.error import BadRequest, Forbidden, InvalidToken, RetryAfter, TelegramError

from bot.adapters.telegram.api_calls import ChatCalls, html, is_error, reply_in, sendable, topic_in
from bot.adapters.telegram.button_tokens import ButtonTokens
from bot.adapters.telegram.formulas import readable, with_readable_formulas
from bot.adapters.telegram.keyboards import NO_BUTTONS, Keyboard
from bot.adapters.telegram.mini_app import MiniApp
from bot.adapters.telegram.pieces import fits, pieces_of
from bot.adapters.telegram.shown_messages import ShownMessages
from bot.core.messages import ATTACHMENT_BYTES_MAX, OutgoingFile, Poll, Reply, StreamedReply
from bot.core.richtext import Text, plain
from bot.core.waiting import wait_at_most
from protos.shared.logs import Logger

log = Logger(__name__)

Kind = Literal["picture", "video", "document"]


CAPTION_UNITS_MAX = 1024

_POLL = "poll "
_NO_PREVIEW = LinkPreviewOptions(is_disabled=True)
PICTURE_BYTES_MAX = 10 * 1024 * 1024
ALBUM_FILES_MAX = 10
UPLOAD_SECONDS = 60.0
TURN_SECONDS = 300.0

DRAFT_INTERVAL_SECONDS = 1.0
# A draft disappears after thirty seconds.
DRAFT_REFRESH_SECONDS = 20.0
# Telegram rejects more frequent edits.
EDIT_INTERVAL_SECONDS = 1.5
# In a group edits count towards the limit of twenty messages per minute.
GROUP_EDIT_INTERVAL_SECONDS = 6.0


class ReplySender:
    """The methods raise ChatGone."""

    def __init__(
        self,
        bot: Bot,
        calls: ChatCalls,
        sent: SentFiles,
        tokens: ButtonTokens,
        shown: ShownMessages,
        mini_app: MiniApp | None,
    ) -> None:
        self._mini_app = mini_app
        self._bot = bot
        self._calls = calls
        self._tokens = tokens
        self._shown = shown
        self._uploads = Uploads(bot, calls, sent)

    async def send(self, chat: str, reply: Reply) -> tuple[str, ...]:
        """Returns the ids of the messages with the text, or that of the last file if there is no text. For a
        poll also its `poll_key`."""
        return await self._with_mini_app(chat, with_readable_formulas(reply), partial(self._send, chat))

    async def _with_mini_app[T](self, chat: str, reply: Reply, show: Callable[[Reply], Awaitable[T]]) -> T:
        """An address that Telegram refuses must not cost the message."""
        if self._mini_app is not None and int(chat) > 0:
            try:
                return await show(self._mini_app.with_buttons(reply))
            except BadRequest as refusal:
                if not is_error(refusal, "web app url", "button_url_invalid"):
                    raise
                log.warning("the Mini App is off, because Telegram refuses the web address", why=str(refusal))
                self._mini_app = None
        return await show(reply)

    async def _send(self, chat: str, reply: Reply) -> tuple[str, ...]:
        # Groups have negative ids.
        if reply.poll is not None and fits(reply.poll.description) and int(chat) > 0:
            try:
                return await self._send_poll(chat, reply.poll)
            except BadRequest as refusal:
                log.info("a poll is sent as text with buttons", why=str(refusal))
        buttons = Keyboard.of(reply, chat, self._bot.username, self._tokens)
        if len(reply.files) == 1 and reply.files[0].takes_caption and fits(reply.text, CAPTION_UNITS_MAX):
            message = await self._uploads.send(chat, reply.files[0], reply.text, buttons.markup)
            self._shown.keep_buttons(chat, message, buttons)
            return (message,)
        messages = await self.write_all(chat, pieces_of(reply.text), buttons)
        file = await self._uploads.send_all(chat, reply.files)
        return messages or ((file,) if file else ())

    async def _send_poll(self, chat: str, poll: Poll) -> tuple[str, ...]:
        buttons = Keyboard.of_buttons(poll.buttons, chat, self._bot.username, self._tokens)

        async def show(to: int, written: str, parse_mode: str | None) -> Message:
            return await self._bot.send_poll(
                to,
                sendable(poll.question),
                [sendable(option) for option in poll.options],
                is_anonymous=False,
                type=PollType.QUIZ if poll.right else PollType.REGULAR,
                allows_multiple_answers=poll.several,
                allows_revoting=False,
                correct_option_ids=poll.right or None,  # type: ignore[arg-type]  # expects literals
                explanation=sendable(poll.explanation) or None,
                description=written or None,
                description_parse_mode=parse_mode,
                reply_markup=buttons.markup,
                message_thread_id=topic_in(to),
            )

        message = await self._calls.formatted(chat, poll.description, show)
        sent = (str(message.message_id),)
        return (*sent, poll_key(message.poll.id)) if message.poll else sent

    async def rewrite(self, chat: str, message: str, reply: Reply) -> tuple[str, ...]:
        """Replace a message, and send the rest of a long reply after it. Returns all ids.

        If Telegram does not allow the edit, the reply is sent as a new message. One that finishes the message
        raises BadRequest instead.
        """
        return await self._with_mini_app(
            chat, with_readable_formulas(reply), partial(self._rewrite, chat, message)
        )

    async def _rewrite(self, chat: str, message: str, reply: Reply) -> tuple[str, ...]:
        first, *rest = pieces_of(reply.text) or [plain("…")]
        buttons = Keyboard.of(reply, chat, self._bot.username, self._tokens)
        if reply.delivery.finishes:
            if rest:  # further messages would be below later ones
                return (
                    await self.write_all(chat, pieces_of(reply.brief), NO_BUTTONS)
                    if reply.brief
                    else (message,)
                )
            # Only its text changes: buttons that are spent or unfolded stay so.
            is_known = self._shown.knows(chat, message)
            await self.edit(
                chat, message, first, self._shown.buttons(chat, message) if is_known else buttons.unfolded()
            )
            return (message,)
        messages: tuple[str, ...] = (message,)
        try:
            await self.edit(chat, message, first, NO_BUTTONS if rest else buttons)
        except BadRequest as refusal:
            log.info("a message is sent again instead of edited", why=str(refusal))
            rest = [first, *rest]
            messages = ()
        messages += await self.write_all(chat, rest, buttons)
        await self._uploads.send_all(chat, reply.files)
        return messages

    async def write_all(self, chat: str, pieces: list[Text], buttons: Keyboard) -> tuple[str, ...]:
        """The last piece gets the buttons."""
        written = [await self.write(chat, piece, NO_BUTTONS) for piece in pieces[:-1]]
        return (*written, await self.write(chat, pieces[-1], buttons)) if pieces else ()

    async def write(self, chat: str, piece: Text, buttons: Keyboard) -> str:
        async def show(to: int, written: str, parse_mode: str | None) -> Message:
            return await self._bot.send_message(
                to,
                written,
                parse_mode=parse_mode,
                reply_markup=buttons.markup,
                link_preview_options=_NO_PREVIEW,
                message_thread_id=topic_in(to),
                reply_parameters=reply_in(to),
            )

        message = str((await self._calls.formatted(chat, piece, show)).message_id)
        self._shown.keep(chat, message, piece, buttons)
        return message

    async def edit(self, chat: str, message: str, piece: Text, buttons: Keyboard) -> None:
        """Raises BadRequest if the message was deleted or is too old."""
        if self._shown.shows(chat, message, piece, buttons):
            return

        async def show(to: int, written: str, parse_mode: str | None) -> object:
            return await self._bot.edit_message_text(
                written,
                to,
                int(message),
                parse_mode=parse_mode,
                reply_markup=buttons.markup,
                link_preview_options=_NO_PREVIEW,
            )

        await self._shown.settled(chat, message)
        try:
            await self._calls.formatted(chat, piece, show)
        except BadRequest as refusal:
            if not is_error(refusal, "message is not modified"):
                raise
        self._shown.keep(chat, message, piece, buttons)

    async def delete(self, chat: str, message: str) -> None:
        """Raises BadRequest without the right to delete it."""
        try:
            await self._calls.with_retry(chat, lambda to: self._bot.delete_message(to, int(message)))
        except BadRequest as refusal:
            if not is_error(refusal, "message to delete not found"):
                raise
        self._shown.deleted(chat, message)


def poll_key(poll_id: str) -> str:
    """Votes name the poll, not its message. Never equals the id of a message."""
    return f"{_POLL}{poll_id}"


def is_poll_key(message: str) -> bool:
    return message.startswith(_POLL)


class SentFiles(Protocol):
    """Stores Telegram's ids of sent files."""

    def sent_file(self, key: str) -> str:
        """The file's id; empty if it is unknown."""
        ...

    def keep_sent_file(self, key: str, file_id: str) -> None: ...
    def forget_sent_file(self, key: str) -> None: ...


class Uploads:
    """The methods return the id of the last message, and raise the errors of ChatCalls.

    A file that was sent before is sent by its id, and uploaded again only if Telegram rejects that.
    """

    def __init__(self, bot: Bot, calls: ChatCalls, sent: SentFiles) -> None:
        self._bot = bot
        self._calls = calls
        self._sent = sent
        self._large = asyncio.Lock()
        """One large file is in memory at a time. The rest of a class then gets it by its id."""

    async def send(
        self, chat: str, file: OutgoingFile, caption: Text, markup: InlineKeyboardMarkup | None
    ) -> str:
        """A picture or a video that Telegram rejects is sent as a document."""
        if (kind := _kind(file)) != "document":
            try:
                return await self._in_turn(chat, file, caption, markup, kind)
            except BadRequest as refusal:
                log.info("a file is sent as a document", kind=kind, why=str(refusal))
        return await self._in_turn(chat, file, caption, markup, "document")

    async def _in_turn(
        self, chat: str, file: OutgoingFile, caption: Text, markup: InlineKeyboardMarkup | None, kind: Kind
    ) -> str:
        if file.stream and not self._sent.sent_file(_key(file, kind)):
            async with asyncio.timeout(TURN_SECONDS), self._large:
                if not self._sent.sent_file(_key(file, kind)):
                    return await self._single(chat, file, caption, markup, kind)
        return await self._single(chat, file, caption, markup, kind)

    async def send_all(self, chat: str, files: Sequence[OutgoingFile]) -> str:
        """Sends the files as albums, which cannot have buttons."""
        message = ""
        for together in _albums(files):
            if len(together) > 1:
                try:
                    message = await self._media_group(chat, together)
                    continue
                except BadRequest as refusal:
                    log.info("the files of an album are sent one by one", why=str(refusal))
            for file in together:
                message = await self.send(chat, file, Text(), None)
        return message

    async def _media_group(self, chat: str, files: Sequence[OutgoingFile]) -> str:
        keys = [_key(file, _kind(file)) for file in files]

        async def show(to: int) -> tuple[Message, ...]:
            return await self._bot.send_media_group(
                to,
                [_media(file, self._sent.sent_file(key)) for file, key in zip(files, keys, strict=True)],
                message_thread_id=topic_in(to),
                read_timeout=UPLOAD_SECONDS,
            )

        messages = await self._by_id_or_upload(keys, lambda: self._calls.with_retry(chat, show))
        for key, message in zip(keys, messages, strict=True):
            self._keep(key, message)
        return str(messages[-1].message_id)

    async def _single(
        self,
        chat: str,
        file: OutgoingFile,
        caption: Text,
        markup: InlineKeyboardMarkup | None,
        kind: Kind,
    ) -> str:
        key = _key(file, kind)
        methods: dict[Kind, Callable[..., Awaitable[Message]]] = {
            "picture": self._bot.send_photo,
            "video": partial(self._bot.send_video, supports_streaming=True),
            "document": self._bot.send_document,
        }

        async def show(to: int, written: str, parse_mode: str | None) -> Message:
            return await methods[kind](
                to,
                self._sent.sent_file(key) or _input(await _in_memory(file)),
                caption=written or None,
                parse_mode=parse_mode,
                reply_markup=markup,
                message_thread_id=topic_in(to),
                reply_parameters=reply_in(to),
                read_timeout=UPLOAD_SECONDS,
            )

        message = await self._by_id_or_upload([key], lambda: self._calls.formatted(chat, caption, show))
        self._keep(key, message)
        return str(message.message_id)

    async def _by_id_or_upload[T](self, keys: Sequence[str], send: Callable[[], Awaitable[T]]) -> T:
        """Call `send` again, with the files' content, if Telegram rejects their ids."""
        try:
            return await send()
        except BadRequest:
            stored = [key for key in keys if self._sent.sent_file(key)]
            if not stored:
                raise
            log.info("files are uploaded again")
            for key in stored:
                self._sent.forget_sent_file(key)
            return await send()

    def _keep(self, key: str, message: Message) -> None:
        # The same picture in several sizes; the last one is the largest.
        shown = message.photo[-1] if message.photo else message.video or message.document
        if shown is not None and self._sent.sent_file(key) != shown.file_id:
            self._sent.keep_sent_file(key, shown.file_id)


def _key(file: OutgoingFile, kind: Kind) -> str:
    """Identifies a sent file by its content and its name, which Telegram stores with it."""
    version = file.stream.version if file.stream else ""
    digest = hashlib.sha256(f"{kind}{version}\0{sendable(file.name)}\0".encode())
    digest.update(file.content)
    return digest.hexdigest()


def _albums(files: Sequence[OutgoingFile]) -> Iterator[list[OutgoingFile]]:
    """Group files into albums. Telegram does not mix pictures and documents."""
    for _, alike in groupby(files, key=_kind):
        together: list[OutgoingFile] = []
        for file in alike:
            album = [*together, file]
            is_large = (
                any(each.stream for each in album) or sum(each.size for each in album) > ATTACHMENT_BYTES_MAX
            )
            if together and (len(together) == ALBUM_FILES_MAX or is_large):
                yield together
                together = []
            together.append(file)
        yield together


def _kind(file: OutgoingFile) -> Kind:
    """Telegram promises to play only MP4."""
    if file.picture and file.size <= PICTURE_BYTES_MAX:
        return "picture"
    return "video" if file.name.lower().endswith((".mp4", ".m4v")) else "document"


async def _in_memory(file: OutgoingFile) -> OutgoingFile:
    return replace(file, content=b"".join([piece async for piece in file.pieces()]), stream=None)


def _input(file: OutgoingFile, *, attach: bool = False) -> InputFile:
    return InputFile(file.content, sendable(file.name), attach=attach)


def _media(file: OutgoingFile, file_id: str) -> InputMediaPhoto | InputMediaVideo | InputMediaDocument:
    content = file_id or _input(file, attach=True)
    if _kind(file) == "video":
        return InputMediaVideo(content, supports_streaming=True)
    return InputMediaPhoto(content) if _kind(file) == "picture" else InputMediaDocument(content)


class ReplyStreamer:
    """The methods raise ChatGone."""

    def __init__(self, bot: Bot, sender: ReplySender) -> None:
        self._bot = bot
        self._sender = sender
        self._draft_ids = count(1)
        self._supports_drafts = True
        """False once the server has rejected the method."""

    async def show(self, chat: str, reply: StreamedReply) -> tuple[str, ...]:
        """Returns the ids of the final messages."""
        latest = _LatestPiece()
        reading = asyncio.create_task(latest.read(reply.pieces))
        message = ""
        try:
            # Drafts exist in private chats only. Groups have negative ids.
            drafted = self._supports_drafts and int(chat) > 0 and await self._draft(chat, latest, reading)
            if not drafted:
                message = await self._edit(chat, latest)
            await reading
        finally:
            reading.cancel()
            await asyncio.wait([reading])
        if message:
            return await self._sender.rewrite(chat, message, reply.final)
        return await self._sender.send(chat, reply.final)

    async def _draft(self, chat: str, latest: _LatestPiece, reading: asyncio.Task[None]) -> bool:
        """Returns False if a draft is rejected, otherwise at the end of the reply."""
        draft_id = next(self._draft_ids)
        while (piece := await latest.next(DRAFT_REFRESH_SECONDS)) is not None:
            drawing = asyncio.create_task(self._draw(chat, draft_id, piece))
            # The final reply does not wait for a draft.
            await asyncio.wait([drawing, reading], return_when=asyncio.FIRST_COMPLETED)
            if not drawing.done():
                drawing.cancel()
                await asyncio.wait([drawing])
            elif not drawing.result():
                latest.show_again()
                return False
            await latest.rest(DRAFT_INTERVAL_SECONDS)
        return True

    async def _draw(self, chat: str, draft_id: int, piece: Text) -> bool:
        """Shows a draft without retries, since the next draft contains the whole text. Returns False if
        drafts are not possible."""
        try:
            return await self._bot.send_message_draft(
                int(chat), draft_id, html(piece), parse_mode=ParseMode.HTML
            )
        except InvalidToken:
            # The library raises this for "not found", which here means the method.
            log.warning("this Bot API server does not support drafts")
            self._supports_drafts = False
        except (BadRequest, Forbidden, RetryAfter) as refusal:
            log.info("a draft was rejected", why=str(refusal))
        except TelegramError as failure:
            log.info("a draft was not shown", why=str(failure))
            return True
        return False

    async def _edit(self, chat: str, latest: _LatestPiece) -> str:
        """Edit a message until the reply is complete or Telegram rejects an edit. Returns the message's id,
        or ""."""
        message = ""
        interval = EDIT_INTERVAL_SECONDS if int(chat) > 0 else GROUP_EDIT_INTERVAL_SECONDS
        while (piece := await latest.next()) is not None:
            try:
                if message:
                    await self._sender.edit(chat, message, piece, NO_BUTTONS)
                else:
                    message = await self._sender.write(chat, piece, NO_BUTTONS)
            except TelegramError as refusal:
                # The final reply follows anyway.
                log.warning("a streamed reply is shown at its end only", why=str(refusal))
                return message
            await latest.rest(interval)
        return message


class _LatestPiece:
    """The latest piece of the reply. Pieces can arrive faster than they are shown."""

    def __init__(self) -> None:
        self._piece = Text()
        self._fresh = asyncio.Event()
        """Set when there is a new piece, and at the end."""
        self._ended = asyncio.Event()

    async def read(self, pieces: AsyncIterator[Text]) -> None:
        try:
            async for piece in pieces:
                shown = pieces_of(readable(piece))
                if shown and shown[0] != self._piece:
                    self._piece = shown[0]
                    self._fresh.set()
        finally:
            self._ended.set()
            self._fresh.set()

    async def next(self, refresh_seconds: float | None = None) -> Text | None:
        """The next piece to show, or the last one again after `refresh_seconds`; None at the end."""
        await wait_at_most(refresh_seconds if self._piece.spans else None, self._fresh.wait())
        self._fresh.clear()
        return None if self._ended.is_set() else self._piece

    def show_again(self) -> None:
        """The last piece was not shown."""
        self._fresh.set()

    async def rest(self, seconds: float) -> None:
        """Wait for `seconds`, or until the end."""
        await wait_at_most(seconds, self._ended.wait())
