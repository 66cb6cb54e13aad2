"""The adapter for Telegram. It uses python-telegram-bot for the Bot API, but not its conversation
handlers."""

import asyncio
import re
from collections.abc import Awaitable, Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import partial
from typing import Any, Protocol

from telegram import (
    Bot,
    BotCommand,
    BotCommandScope,
    BotCommandScopeAllGroupChats,
    BotCommandScopeChat,
    BotCommandScopeDefault,
    Update,
)
from telegram.error import BadRequest, InvalidToken, NetworkError, RetryAfter, TelegramError
from telegram.ext import Application, CallbackContext, TypeHandler
from telegram.helpers import create_deep_linked_url

from bot.adapters.telegram.absences import AbsenceWatch
from bot.adapters.telegram.api_calls import PLACE, ChatCalls, retry_seconds, with_retry
from bot.adapters.telegram.background import BackgroundTasks
from bot.adapters.telegram.button_tokens import ButtonTokens, LongButtons
from bot.adapters.telegram.downloads import download
from bot.adapters.telegram.formulas import readable
from bot.adapters.telegram.groups import GroupFeatures, KnownTopics
from bot.adapters.telegram.http_client import HttpClient
from bot.adapters.telegram.last_replies import LastReplies
from bot.adapters.telegram.mini_app import MiniApp
from bot.adapters.telegram.pressed_button import PRESSED
from bot.adapters.telegram.rate_limits import RateLimiter
from bot.adapters.telegram.receiver import Inbox, Polling, Receiver
from bot.adapters.telegram.replies import ReplySender, ReplyStreamer, SentFiles, is_poll_key
from bot.adapters.telegram.shown_messages import ShownMessages
from bot.adapters.telegram.update_handler import ANSWERING, Reactions, UpdateHandler, UpdateProcessor
from bot.core.context import using
from bot.core.i18n import LANGUAGES, N_, _, using_language
from bot.core.messages import (
    Awaited,
    Capabilities,
    ChatGone,
    FileRef,
    Handler,
    Mark,
    Refused,
    Reply,
    Role,
    StreamedReply,
)
from bot.core.richtext import plain
from bot.core.waiting import wait_at_most
from documents.large_files import Content
from protos.shared.logs import Logger, keep_only_warnings_of

log = Logger(__name__)

DOWNLOAD_BYTES_MAX = 20 * 1024 * 1024
STOP_SECONDS = 10.0

UNKNOWN_TOKEN = "Telegram knows no bot with this token."  # noqa: S105 -- a sentence


DESCRIPTION = N_(
    "Your course in a chat: read the materials, hand in your work, see your grades, and ask questions. "
    "Press START, then sign in with the user name from your school."
)
SUMMARY = N_("Your course in a chat: materials, work, grades and questions.")

Menus = Callable[[frozenset[Role]], Sequence[tuple[str, str]]]
"""Returns the names and summaries of a role's commands."""


class Sent(SentFiles, KnownTopics, LongButtons, Protocol):
    """Telegram's ids of what the bot has sent and created, and the data of its long buttons."""


class CannotStart(ConnectionError):
    """Telegram is unreachable or rejects the token."""


class TelegramAdapter:
    """`base_url` is that of another Bot API server, for example "http://127.0.0.1:8081"."""

    name = "telegram"

    def __init__(
        self,
        token: str,
        base_url: str | None,
        menus: Menus,
        sent: Sent,
        inbox: Inbox,
        receiver: Receiver | None = None,
        file_bytes_max: int = DOWNLOAD_BYTES_MAX,
        on_name: Callable[[str], None] = lambda name: None,
        mini_app: MiniApp | None = None,
    ) -> None:
        """Polls for updates by default. `file_bytes_max` is the server's limit for files from users.
        `on_name` is called with the bot's user name, as Telegram reports it."""
        self._on_name = on_name
        self._file_bytes_max = file_bytes_max
        self.capabilities = Capabilities(
            deletes=True,
            download_bytes_max=file_bytes_max,
            edits=True,
            follows_links=True,
            shrinks_pictures=True,
            shows_pictures=True,
        )
        # The library logs URLs with the token, and updates, which may contain passwords.
        keep_only_warnings_of("telegram")
        self._inbox = inbox
        self._is_initialized = asyncio.Event()
        self.absences = AbsenceWatch(inbox)
        self._receiver = receiver or Polling()
        self._processor = UpdateProcessor(inbox.handled)
        limiter = RateLimiter()
        builder = (
            Application.builder()
            .token(token)
            .request(HttpClient(inbox.permit))
            .get_updates_request(HttpClient(inbox.permit))
            .rate_limiter(limiter)
            .concurrent_updates(self._processor)
            .updater(None)
            .job_queue(None)
        )
        if base_url:
            base = base_url.rstrip("/")
            builder = builder.base_url(f"{base}/bot").base_file_url(f"{base}/file/bot")
        self._application: Application[Any, Any, Any, Any, Any, Any] = builder.build()
        self._bot = self._application.bot
        calls = ChatCalls()
        tokens = ButtonTokens(sent)
        self._background = background = BackgroundTasks()
        self._shown = ShownMessages(self._bot, calls, background)
        self._last_replies = LastReplies(self._shown, limiter)
        self._sender = ReplySender(self._bot, calls, sent, tokens, self._shown, mini_app)
        self._groups = GroupFeatures(self._bot, calls, sent)
        self._streamer = ReplyStreamer(self._bot, self._sender)
        self._reactions = Reactions(self._bot, calls, background)
        self._command_menus = CommandMenus(self._bot, menus, background)
        self._updates = UpdateHandler(
            self._bot,
            self.name,
            self._reactions,
            self._shown,
            tokens,
            self._last_replies,
            limiter,
            background,
        )

    # --- input ---

    async def run(self, handle: Handler) -> None:
        """After a cancellation it finishes the current answers, within STOP_SECONDS. Raises CannotStart."""

        async def handle_update(update: Update, context: object) -> None:
            if await self._inbox.permit.until_held():
                await self._updates.handle(update, handle)

        self._application.add_handler(TypeHandler(Update, handle_update))
        self._application.add_error_handler(_log_failure)
        try:
            await self._initialize()
            self._is_initialized.set()
            await self._listen()
        except InvalidToken:
            # The library's message contains the token.
            raise CannotStart(UNKNOWN_TOKEN) from None
        except BadRequest as refusal:
            raise CannotStart(f"Telegram rejects the bot: {refusal.message}") from refusal
        except NetworkError as failure:
            raise CannotStart(f"Telegram cannot be reached: {failure}") from failure
        finally:
            self._background.cancel()
            await self._application.shutdown()
            await self._bot.shutdown()

    async def _initialize(self) -> None:
        """Raises CannotStart if the server does not say who the bot is. Telegram does; emulators may not."""
        try:
            await with_retry(self._application.initialize)
        except TypeError as error:
            missing = re.findall(r"'(\w+)'", str(error))
            if not missing:
                raise
        else:
            missing = [] if self._bot.username else ["username"]
        if missing:
            raise CannotStart(f"The Bot API server's answer to getMe lacks {', '.join(missing)}.")
        self._on_name(self._bot.username)
        log.info(f"the bot is at https://t.me/{self._bot.username}")  # `lmsctl server telegram` waits for it

    async def _listen(self) -> None:
        self._inbox.open(self._bot, self._application.update_queue)
        try:
            await self._application.start()
            self._command_menus.show_everywhere()
            try:
                await self._receiver.run(self._bot, self._inbox, self.absences.listening)
            finally:
                await self._stop()
        finally:
            self._inbox.close()

    async def _stop(self) -> None:
        self._updates.stop()
        if not await wait_at_most(STOP_SECONDS, self._application.stop()):
            log.warning("some answers were not finished in time; the next run repeats them")
            await self._processor.shutdown()

    # --- output ---

    async def send(self, chat: str, reply: Reply) -> tuple[str, ...]:
        await self._is_initialized.wait()  # a notification can be due at the start
        pressed = PRESSED.get()
        if pressed is not None and reply.notice:
            # A notice can have a vote. If it comes too late for its button, a group must not get it.
            stays_at_button = int(chat) < 0 and not reply.refused
            if await pressed.notify(readable(reply.text).plain) or stays_at_button:
                return ()
        if step := self._last_replies.take_step(chat, reply, pressed):
            with _final_refusals():
                messages = await self._sender.rewrite(chat, step, reply)
        else:
            messages = await self._send_new(chat, reply)
        self._after_reply(chat, reply, messages)
        await self._last_replies.note(chat, reply, messages, pressed)
        return messages

    async def _send_new(self, chat: str, reply: Reply) -> tuple[str, ...]:
        in_group = reply.in_group
        with _final_refusals(), using(PLACE, PLACE.get()):  # a topic is entered for this reply only
            if in_group.topic is not None:
                await self._groups.enter(chat, in_group.topic)
            messages = await self._sender.send(chat, reply)
            is_unpinned = in_group.pinned and messages and not await self._groups.pin(chat, messages[0])
            if is_unpinned and in_group.introduces_bot:
                await self._sender.send(chat, Reply(plain(_how_to_allow_pins())))
            if in_group.introduces_bot and not await self._groups.gets_all_messages(chat):
                await self._sender.send(chat, Reply(plain(_how_to_address(self._bot.username))))
        return messages

    async def edit(self, chat: str, message: str, reply: Reply) -> tuple[str, ...]:
        self._last_replies.keep_in_place(chat)
        with _final_refusals():
            messages = await self._sender.rewrite(chat, message, reply)
        self._after_reply(chat, reply, messages)
        return messages

    async def stream(self, chat: str, reply: StreamedReply) -> tuple[str, ...]:
        self._last_replies.keep_in_place(chat)
        with _final_refusals():
            messages = await self._streamer.show(chat, reply)
        if reply.final.in_group.topic is not None:
            self._groups.remember(chat, reply.final.in_group.topic)
        self._after_reply(chat, reply.final, messages)
        await self._last_replies.note(chat, reply.final, messages, PRESSED.get())
        return messages

    async def delete(self, chat: str, message: str) -> None:
        with _final_refusals():
            await self._sender.delete(chat, message)

    def _after_reply(self, chat: str, reply: Reply, messages: Sequence[str]) -> None:
        """Update the menu, the reactions and the pressed button."""
        pressed = PRESSED.get()
        if pressed is not None:
            pressed.replied(messages)
        if reply.menu is not None:
            self._command_menus.show(chat, reply.menu)
        if ANSWERING.get():  # after a notification, the bot still expects the same input
            self._reactions.expect(chat, reply.awaits is Awaited.SECRET)

    def mark(self, chat: str, messages: Sequence[str], mark: Mark) -> None:
        for message in messages:
            self._reactions.mark(chat, message, mark)

    def remove_buttons(self, chat: str, message: str, data: Sequence[str]) -> None:
        self._shown.remove_buttons(chat, message, data)

    def close_question(self, chat: str, messages: Sequence[str]) -> None:
        if is_poll_key(messages[-1]):
            self._shown.close_poll(chat, messages[0])
        else:
            self._shown.remove_buttons(chat, messages[-1], ("",))

    # --- files ---

    async def fetch(self, file: FileRef) -> Content:
        return await download(self._bot, file, self._file_bytes_max)

    def sign_in_link(self, code: str) -> str:
        return create_deep_linked_url(self._bot.username, code)


def _how_to_allow_pins() -> str:
    return _(
        "I cannot pin messages here. To have announcements pinned, make me an administrator of this "
        "group with the right to pin messages. With the right to delete messages, I also remove "
        "passwords that somebody types here by mistake."
    )


def _how_to_address(bot: str) -> str:
    return _(
        "Telegram does not show me all messages of this group. Add my name to commands, as in /ask@{bot}, or "
        "choose them from the menu. If you make me an administrator of the group, a plain /ask always works.",
        bot=bot,
    )


@contextmanager
def _final_refusals() -> Iterator[None]:
    """A retry after BadRequest does not help."""
    try:
        yield
    except BadRequest as refusal:
        raise Refused(refusal.message) from refusal


async def _log_failure(update: object, context: CallbackContext[Any, Any, Any, Any]) -> None:
    log.error("an update was not answered", exc_info=context.error)


class CommandMenus:
    """The menus of commands in Telegram's apps. They are set in the background, and errors are only
    logged."""

    def __init__(self, bot: Bot, menus: Menus, background: BackgroundTasks) -> None:
        self._bot = bot
        self._menus = menus
        self._background = background

    def show_everywhere(self) -> None:
        """Set the menus of private chats and of groups in all languages; Telegram chooses by the user's
        language."""
        self._show_everywhere()
        for language in LANGUAGES:
            with using_language(language):
                self._show_everywhere(language)

    def show(self, chat: str, roles: frozenset[Role]) -> None:
        scope = BotCommandScopeChat(int(chat))
        if Role.ANYONE in roles:
            self._begin(chat, lambda: self._bot.delete_my_commands(scope))
        else:
            commands = self._commands(roles)
            self._begin(chat, lambda: self._bot.set_my_commands(commands, scope))

    def _show_everywhere(self, language: str | None = None) -> None:
        self._begin(
            f"description {language}", partial(self._describe, str(DESCRIPTION), str(SUMMARY), language)
        )
        menus: tuple[tuple[BotCommandScope, Role], ...] = (
            (BotCommandScopeDefault(), Role.ANYONE),
            (BotCommandScopeAllGroupChats(), Role.GROUP),
        )
        for scope, role in menus:
            commands = self._commands(frozenset({role}))
            self._begin(
                f"{scope.type} {language}",
                partial(self._bot.set_my_commands, commands, scope, language_code=language),
            )

    async def _describe(self, description: str, summary: str, language: str | None) -> None:
        """What people see before they press START, and in the bot's profile. Telegram allows few changes."""
        if (await self._bot.get_my_description(language)).description != description:
            await self._bot.set_my_description(description, language)
        if (await self._bot.get_my_short_description(language)).short_description != summary:
            await self._bot.set_my_short_description(summary, language)

    def _begin(self, place: str, show: Callable[[], Awaitable[object]]) -> None:
        """`place` is a chat or a language. A new menu replaces one that is not set there yet."""
        if earlier := self._background.latest.get(place):
            earlier.cancel()
        self._background.start(_set_menu(show), place)

    def _commands(self, roles: frozenset[Role]) -> list[BotCommand]:
        described = BotCommand.MAX_DESCRIPTION
        return [BotCommand(name, summary[:described]) for name, summary in self._menus(roles)]


async def _set_menu(show: Callable[[], Awaitable[object]]) -> None:
    """Retry for as long as Telegram demands pauses."""
    while True:
        try:
            await with_retry(show)
            return
        except RetryAfter as flood:
            log.info("a menu is set later", why=str(flood))
            await asyncio.sleep(retry_seconds(flood))
        except (TelegramError, ChatGone) as failure:
            log.warning("a menu could not be set", why=str(failure))
            return
