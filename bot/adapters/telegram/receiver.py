"""Receives updates from Telegram, by polling or as a webhook, and stores them until they are handled.

Telegram delays further updates until the previous ones are confirmed, so they are confirmed as soon as they
are stored. After a crash the bot handles the stored updates again; the core ignores duplicates by their
request id.
"""

import asyncio
import json
import secrets
import sqlite3
import time
import warnings
from collections.abc import Callable, Sequence
from datetime import datetime
from hmac import compare_digest
from pathlib import Path
from types import TracebackType
from typing import Any, NoReturn, Protocol

from telegram import Bot, Update
from telegram.error import Conflict, EndPointNotFound, InvalidToken, TelegramError, TimedOut
from telegram.warnings import PTBUserWarning
from tornado.httpserver import HTTPServer
from tornado.iostream import IOStream, StreamClosedError
from tornado.netutil import bind_sockets
from tornado.web import Application, RequestHandler

from bot.adapters.telegram.api_calls import retry_seconds, with_retry
from bot.adapters.telegram.permit import ALWAYS, Permit
from bot.adapters.telegram.rich_messages import with_rich_message_read
from bot.state.private_files import make_private
from protos.shared.logs import Logger

log = Logger(__name__)


UPDATES_MAX = 1024
EARLIEST_DATE = "homeroom_earliest_date"
"""A field that the inbox adds to each update, because presses and votes have no date."""
WAY_SECONDS = 2.0
"""The time that an update may need from the user's phone to a bot that is listening."""
PAGE_UPDATES_MAX = 100
DELETE_SECONDS = 0.5
DELETED_AT_ONCE_MAX = 16

# `place` is the order of arrival. Update ids are not ordered: after a week without updates they can be lower.
_SCHEMA = "CREATE TABLE IF NOT EXISTS received (place INTEGER PRIMARY KEY, id INTEGER UNIQUE, written TEXT)"
_LISTENED_SCHEMA = "CREATE TABLE IF NOT EXISTS listened (one INTEGER PRIMARY KEY, at REAL)"
ALLOWED_UPDATES = (Update.MESSAGE, Update.EDITED_MESSAGE, Update.CALLBACK_QUERY, Update.POLL_ANSWER)
LONG_POLL_SECONDS = 10
ANSWER_SECONDS = 5
# Telegram answers a repeated request within half a second with a single update.
PAUSE_SECONDS_MIN = 1.0
PAUSE_SECONDS_MAX = 30.0
SECRET_HEADER = "X-Telegram-Bot-Api-Secret-Token"  # noqa: S105 -- its name
# The number of updates that Telegram sends at the same time.
TELEGRAM_CONNECTIONS_MAX = 100
# More than that, since connections close with a delay.
CONNECTIONS_MAX = 128
BODY_BYTES_MAX = 1024 * 1024
BODY_SECONDS = 30.0
IDLE_SECONDS = 600.0
RETRY_AFTER_SECONDS = 1
WEBHOOK_CHECK_SECONDS = WAY_SECONDS
"""A press can wait unnoticed between two checks, and must still count as made in time."""


class Inbox:
    """An SQLite file with mode 0600, because messages can contain passwords."""

    _bot: Bot
    _queue: asyncio.Queue[Any]
    _database: sqlite3.Connection

    def __init__(self, path: Path, clock: Callable[[], float] = time.time, permit: Permit = ALWAYS) -> None:
        """`clock` returns seconds since the epoch."""
        self._path = path
        self.permit = permit
        self.clock = clock
        self._unhandled: set[int] = set()
        self._leftover: set[int] = set()
        """The ids of the updates that are handled, but not deleted yet."""
        self._deleting: asyncio.TimerHandle | None = None
        self.listened_at = 0.0
        """The last time of `keep_listened_at` in an earlier run; 0 if there is none."""

    def begin_anew(self, listened_at: float) -> None:
        """Before `open`, if another bot has listened until then. Stored updates are older than those that it
        has handled, and could undo them. Raises OSError."""
        for path in (self._path, self._path.with_name(f"{self._path.name}-journal")):
            path.unlink(missing_ok=True)
        self.listened_at = listened_at

    def open(self, bot: Bot, queue: asyncio.Queue[Any]) -> None:
        """Put the stored updates into `queue`, and all new ones. Raises OSError."""
        self._bot, self._queue = bot, queue
        make_private(self._path)
        self._database = sqlite3.connect(self._path)
        try:
            # Deleted messages must not remain in any file, as they would in a write-ahead log.
            self._database.execute("PRAGMA journal_mode=DELETE")
            self._database.execute("PRAGMA secure_delete=ON")
            self._database.execute(_SCHEMA)
            self._database.execute(_LISTENED_SCHEMA)
            listened = self._database.execute("SELECT at FROM listened").fetchone()
            left = self._database.execute("SELECT id, written FROM received ORDER BY place").fetchall()
        except sqlite3.DatabaseError as error:
            self._database.close()
            raise OSError(f"{self._path}: {error}") from error
        self.listened_at = listened[0] if listened else self.listened_at
        for update_id, written in left:
            self._unhandled.add(update_id)
            update = self._read(json.loads(written))
            if update is None:
                self.handled(update_id)
            else:
                queue.put_nowait(update)

    def close(self) -> None:
        self._delete_leftover()
        self._database.close()

    def take(self, documents: Sequence[Any], waiting_since: float = 0.0) -> bool:
        """Store updates in Telegram's JSON format. Returns whether they can be confirmed.

        Invalid updates and duplicates are dropped. If they may have waited for the bot,
        `waiting_since` says since when.
        """
        if not self.permit.is_held:
            return False
        date = {EARLIEST_DATE: (waiting_since or self.clock()) - WAY_SECONDS}
        documents = [each | date if isinstance(each, dict) else each for each in documents]
        written = [json.dumps(document) for document in documents]
        read = zip(map(self._read, documents), written, strict=True)
        new = [(update, text) for update, text in read if update and update.update_id not in self._unhandled]
        if len(self._unhandled) + len(new) > UPDATES_MAX:
            log.warning("too many updates are waiting; new ones are rejected", waiting=len(self._unhandled))
            return False
        if new and not self._keep([(update.update_id, text) for update, text in new]):
            return False
        for update, _ in new:
            self._unhandled.add(update.update_id)
            self._queue.put_nowait(update)
        return True

    def handled(self, update_id: int) -> None:
        """Delete the update in a moment, together with others: each commit waits for the disk."""
        self._unhandled.discard(update_id)
        # The core remembers only the latest request ids, so a handled update must not stay here for long.
        self._leftover.add(update_id)
        if len(self._leftover) >= DELETED_AT_ONCE_MAX:
            self._delete_leftover()
        elif self._deleting is None:
            self._deleting = asyncio.get_running_loop().call_later(DELETE_SECONDS, self._delete_leftover)

    def _delete_leftover(self) -> None:
        if self._deleting is not None:
            self._deleting.cancel()
            self._deleting = None
        try:
            with self._database:
                self._database.executemany(
                    "DELETE FROM received WHERE id = ?", [(leftover,) for leftover in self._leftover]
                )
            self._leftover.clear()
        except sqlite3.DatabaseError as error:
            log.warning("handled updates could not be deleted yet", count=len(self._leftover), why=str(error))

    @property
    def is_empty(self) -> bool:
        return not self._unhandled

    def keep_listened_at(self, at: float) -> None:
        """Updates have reached the bot until then, in seconds since the epoch."""
        try:
            with self._database:
                self._database.execute("INSERT OR REPLACE INTO listened (one, at) VALUES (1, ?)", (at,))
        except sqlite3.DatabaseError as error:
            log.warning("the time could not be stored", why=str(error))

    def _keep(self, updates: Sequence[tuple[int, str]]) -> bool:
        """Store all updates or none."""
        try:
            with self._database:
                self._database.executemany(
                    "INSERT OR REPLACE INTO received (id, written) VALUES (?, ?)", updates
                )
        except sqlite3.DatabaseError as error:
            log.error("updates could not be stored; Telegram will send them again", why=str(error))
            return False
        self._leftover.difference_update(update_id for update_id, _ in updates)
        return True

    def _read(self, document: Any) -> Update | None:
        """Parses an update; None if it is invalid. Its content is not logged."""
        try:
            return Update.de_json(with_rich_message_read(document), self._bot)
        except Exception as unreadable:
            log.error("an update is invalid", error=type(unreadable).__name__)
            return None


# _page explains why this is not used.
warnings.filterwarnings("ignore", "Please use 'Bot.get_updates'", PTBUserWarning)


class Receiver(Protocol):
    async def run(self, bot: Bot, inbox: Inbox, listening: Callable[[], None]) -> NoReturn:
        """Put updates into `inbox`, and confirm those that it has stored, until it is cancelled. Calls
        `listening` often for as long as updates can arrive.

        Raises TelegramError and OSError if it cannot start, and InvalidToken at any time.
        """
        ...


class Polling:
    """A request for the next updates confirms the previous ones."""

    async def run(self, bot: Bot, inbox: Inbox, listening: Callable[[], None]) -> NoReturn:
        # Otherwise the webhook of an earlier run would get the updates.
        await with_retry(bot.delete_webhook)
        listening()
        offset, pause = 0, PAUSE_SECONDS_MIN
        # When the bot last had all updates, and whether others have had to wait for it since.
        complete_at, is_behind = inbox.listened_at, True
        while True:
            is_behind |= not inbox.permit.is_held
            try:
                page = await _page(bot, offset)
            except InvalidToken:
                raise
            except TelegramError as failure:
                is_behind = True
                if not isinstance(failure, TimedOut):
                    _log_failure(failure)
                    await asyncio.sleep(retry_seconds(failure) or pause)
                    pause = min(2 * pause, PAUSE_SECONDS_MAX)
                continue
            is_stored = inbox.take(page, complete_at if is_behind else 0.0)
            is_behind = not is_stored or len(page) >= PAGE_UPDATES_MAX
            complete_at = complete_at if is_behind else inbox.clock()
            if is_stored:
                listening()
                pause = PAUSE_SECONDS_MIN
                # After a week without updates Telegram starts with another id, which can be lower.
                offset = page[-1]["update_id"] + 1 if page else offset
            else:
                await asyncio.sleep(PAUSE_SECONDS_MIN)


async def _page(bot: Bot, offset: int) -> list[dict[str, Any]]:
    """The next updates as JSON. Bot.get_updates() fails for all if one is invalid, and logs its content."""
    wanted = {"offset": offset, "timeout": LONG_POLL_SECONDS, "allowed_updates": ALLOWED_UPDATES}
    try:
        page: list[dict[str, Any]] = await bot.do_api_request(
            "get_updates", wanted, read_timeout=LONG_POLL_SECONDS + ANSWER_SECONDS
        )
    except EndPointNotFound:
        # The library raises this for an unknown token.
        raise InvalidToken from None
    return page


def _log_failure(failure: TelegramError) -> None:
    if isinstance(failure, Conflict):
        log.error("another program polls for this bot's updates; please stop it", why=str(failure))
    else:
        log.warning("polling Telegram failed", why=str(failure))


class Webhook:
    """An HTTP server that answers 200 once an update is stored. A reverse proxy with TLS passes requests on
    to it."""

    def __init__(self, url: str, host: str, port: int) -> None:
        """`url` is the public address. Each run adds a random path to it, and has a new secret for Telegram's
        requests."""
        self._url = url.rstrip("/")
        self._host = host
        self._port = port
        self._path = secrets.token_urlsafe(24)
        self._secret = secrets.token_urlsafe(32)

    async def run(self, bot: Bot, inbox: Inbox, listening: Callable[[], None]) -> NoReturn:
        backlog = _Backlog(inbox)
        server = _BoundedServer(
            Application([(r".*", _Handler, {"webhook": self, "backlog": backlog})], log_function=_unlogged),
            max_body_size=BODY_BYTES_MAX,
            max_buffer_size=2 * BODY_BYTES_MAX,
            body_timeout=BODY_SECONDS,
            idle_connection_timeout=IDLE_SECONDS,
        )
        try:
            server.add_sockets(bind_sockets(self._port, self._host))
        except OSError as error:
            raise OSError(f"cannot listen on {self._host} port {self._port}: {error.strerror}") from error
        try:
            await with_retry(
                lambda: bot.set_webhook(
                    f"{self._url}/{self._path}",
                    max_connections=TELEGRAM_CONNECTIONS_MAX,
                    allowed_updates=ALLOWED_UPDATES,
                    secret_token=self._secret,
                )
            )
            log.info(
                "updates sent to the webhook's URL must reach this host and port",
                url=self._url,
                host=self._host,
                port=self._port,
            )
            listening()
            while True:
                if await backlog.is_delivered(bot):
                    listening()
                await asyncio.sleep(WEBHOOK_CHECK_SECONDS)
        finally:
            # Telegram sends later updates again to the next run.
            server.stop()
            await server.close_all_connections()

    def admits(self, path: str, secret: str) -> bool:
        """Whether the request is from Telegram. Takes constant time."""
        known = compare_digest(path.rpartition("/")[2].encode(), self._path.encode())
        return compare_digest(secret.encode(), self._secret.encode()) and known


class _Backlog:
    """Tracks whether updates have had to wait for the webhook, so that presses are dated as with polling."""

    def __init__(self, inbox: Inbox) -> None:
        self._inbox = inbox
        self._complete_at = inbox.listened_at
        """When the bot last had all updates."""
        self._is_behind = True
        self._last_error: datetime | None = None
        self._has_received = False
        """Whether an update has arrived since the last check."""

    def take(self, document: Any) -> bool:
        """Stores an update in the inbox. Returns whether it can be confirmed."""
        # A check is overdue if the network is down, or if this process was paused.
        self._is_behind |= self._inbox.clock() - self._complete_at > WEBHOOK_CHECK_SECONDS + WAY_SECONDS
        is_stored = self._inbox.take([document], self._complete_at if self._is_behind else 0.0)
        self._is_behind |= not is_stored
        self._has_received = True
        return is_stored

    async def is_delivered(self, bot: Bot) -> bool:
        """Asks Telegram whether updates wait: silence does not say whether it can reach the webhook."""
        asked_at = self._inbox.clock()
        try:
            webhook = await bot.get_webhook_info()
        except TelegramError as failure:
            if not self._is_behind:
                log.info("the state of the webhook is unknown", error=type(failure).__name__)
            self._is_behind = True
            return False
        # Pending updates are normal while others arrive. A hanging connection gives no error at first.
        is_stuck = webhook.last_error_date != self._last_error or not self._has_received
        self._last_error, self._has_received = webhook.last_error_date, False
        self._is_behind = webhook.pending_update_count > 0 and (self._is_behind or is_stuck)
        if not self._is_behind:
            self._complete_at = asked_at
        return not self._is_behind


class _Handler(RequestHandler):
    """Answers 404 to requests without path and secret, and logs neither."""

    def initialize(self, webhook: Webhook, backlog: _Backlog) -> None:
        self._webhook = webhook
        self._backlog = backlog

    def set_default_headers(self) -> None:
        self.clear_header("Server")

    async def post(self) -> None:
        if not self._webhook.admits(self.request.path, self.request.headers.get(SECRET_HEADER, "")):
            self.set_status(404)
            return
        try:
            update = json.loads(self.request.body)
        except ValueError, RecursionError:
            update = None
        if not self._backlog.take(update):
            self.set_header("Retry-After", str(RETRY_AFTER_SECONDS))
            self.set_status(503)

    async def get(self) -> None:
        self.set_status(404)

    head = delete = patch = put = options = get

    def log_exception(
        self, typ: type[BaseException] | None, value: BaseException | None, tb: TracebackType | None
    ) -> None:
        """Omits the request line, which contains the secret path."""
        if not isinstance(value, StreamClosedError):
            log.error("a request to the webhook failed", why=repr(value))


class _BoundedServer(HTTPServer):
    def initialize(self, *args: Any, **kwargs: Any) -> None:
        super().initialize(*args, **kwargs)
        self._open = 0

    def handle_stream(self, stream: IOStream, address: tuple[Any, ...]) -> None:
        if self._open >= CONNECTIONS_MAX:
            stream.close()
            return
        self._open += 1
        super().handle_stream(stream, address)

    def on_close(self, server_conn: object) -> None:
        self._open -= 1
        super().on_close(server_conn)


def _unlogged(handler: RequestHandler) -> None:
    """An access log would contain the path."""
