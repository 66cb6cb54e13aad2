"""A Bot API server on loopback: the real protocol over HTTP, for one bot and the people of a test."""

import asyncio
import re
import time
from collections import defaultdict
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from itertools import count
from pathlib import Path
from typing import Self

from aiohttp import web
from aiohttp.typedefs import Handler

from tests.bot.telegram.delivery import Delivery
from tests.bot.telegram.flood import FloodControl
from tests.bot.telegram.methods import METHODS
from tests.bot.telegram.protocol import BOT, BotMessage, Json, MessageDraft, Refusal, parameters_of

TOKEN = "4242:AAtest_token_that_no_log_may_show"
PATIENCE_SECONDS = 120.0
LOOK_SECONDS = 0.02


@dataclass(frozen=True, slots=True)
class Call:
    method: str
    parameters: Json


class BotApiServer:
    """What the bot calls is in `calls`; what it said, in `said`. `fail` makes coming calls fail."""

    def __init__(self) -> None:
        self.calls: list[Call] = []
        self.said: list[BotMessage] = []
        self.refused: list[tuple[str, str]] = []
        """Method and description of every refusal."""
        self.deleted: list[tuple[int, int]] = []
        """Chat and id of every message deleted."""
        self.answered_queries: list[str] = []
        self.expired_queries: set[str] = set()
        self.lacks: set[str] = set()
        """Fields that `getMe` leaves out, as some emulators do."""
        self.descriptions: dict[str, str] = {}
        self.summaries: dict[str, str] = {}
        """Of the bot, by language."""
        self.notices: list[tuple[str, str]] = []
        """Id of the query and text of every answer to a tap; the text is shown at the button."""
        self.refuses_web_apps = False
        self.menus: dict[str, list[tuple[str, str]]] = {}
        """Commands by scope: "default" or a chat's id, and a language when they are for one alone."""
        self.blocked: set[int] = set()
        self._changed = asyncio.Event()
        self.on_said: Callable[[BotMessage], None] = lambda message: None
        self.on_edited: Callable[[BotMessage], None] = lambda message: None
        self.round_trip_seconds = 0.0
        """Of the network between the bot and Telegram."""
        self._hanging: list[str] = []
        self._failures: dict[str, list[Refusal]] = defaultdict(list)
        self._message_ids: dict[int, count[int]] = defaultdict(lambda: count(1))
        self.clock: Callable[[], float] = time.time
        """Dates the messages, and ends the wait of updates."""
        self.delivery = Delivery(lambda: self.clock())  # noqa: PLW0108 -- a test can replace it
        self.serves_files = True
        """False for a server that an operator runs: only Telegram's own has the route /file."""
        self.local_folder: Path | None = None
        """With `--local`: getFile names a path in it, and has no limit of size."""
        self.privacy_mode = True
        self.other_bot_wrote_last: set[int] = set()
        """Groups."""
        self.flood: FloodControl | None = None
        """Telegram's limits, when they are enforced."""
        self.files: dict[str, bytes] = {}
        """What people sent, by id."""
        self.sent_files: dict[str, BotMessage] = {}
        """What the bot has uploaded, by id, with the message that it was sent in first."""
        self.moved: dict[int, int] = {}
        """Groups that became supergroups, and their new ids."""
        self.topics: dict[tuple[int, int], str] = {}
        """Titles by group and message_thread_id. A group has topics if `forums` contains it."""
        self.forums: set[int] = set()
        self.rights: set[int] = set()
        """Groups in which the bot is an administrator: it may pin and delete messages, and create topics."""
        self.drafts: list[MessageDraft] = []
        """Every draft shown, the oldest first."""
        self.draft_seconds = 30.0
        """How long a draft stays when it is not shown again."""
        self.drafts_lapsed = 0
        """How many had vanished before they were shown again."""
        self.drafts_known = True
        """Whether this is a server that knows the method."""
        self.reactions: list[tuple[int, int, str]] = []
        """Chat, message and reaction, in the order they were set; "" when one was removed."""
        self._runner: web.AppRunner | None = None
        self.url = ""

    async def __aenter__(self) -> Self:
        application = web.Application(middlewares=[self._far_away], client_max_size=64 * 1024 * 1024)
        application.router.add_post("/bot{token}/{method}", self._called)
        application.router.add_get("/file/bot{token}/{path:.+}", self._downloaded)
        self._runner = web.AppRunner(application, access_log=None, shutdown_timeout=0.1)
        await self._runner.setup()
        site = web.TCPSite(self._runner, "127.0.0.1", 0)
        await site.start()
        host, port = self._runner.addresses[0][:2]
        self.url = f"http://{host}:{port}"
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.delivery.close()
        if self._runner is not None:
            await self._runner.cleanup()

    # --- what a test does ---

    def deliver(self, update: Json) -> Json:
        """Queue an update for the bot. Returns it with its id, which it lacks if the bot does not get it."""
        return self.delivery.deliver(update) if self._may_read(update.get("message")) else update

    def _may_read(self, message: Json | None) -> bool:
        """What privacy mode lets through in a group. A mention is not among it."""
        if message is None or not self.privacy_mode or "migrate_to_chat_id" in message:
            return True
        chat = message["chat"]["id"]
        if chat > 0 or chat in self.rights or message.get("reply_to_message", {}).get("from") == BOT:
            return True
        command = re.match(r"/\w+(?:@(\w+))?", message.get("text") or message.get("caption") or "")
        if command is None:
            return "new_chat_title" in message
        return command[1] == BOT["username"] if command[1] else chat not in self.other_bot_wrote_last

    def deliver_again(self, update: Json) -> Json:
        """Once more, though it was confirmed: as when the confirmation was lost."""
        return self.delivery.deliver_again(update)

    def keep_file(self, content: bytes) -> str:
        """Returns the file's id."""
        file_id = f"file-{len(self.files) + 1}"
        self.files[file_id] = content
        return file_id

    def next_message_id(self, chat: int) -> int:
        return next(self._message_ids[chat])

    def fail(self, method: str, *refusals: Refusal) -> None:
        """The next calls of `method` are refused, first to last."""
        self._failures[method].extend(refusals)

    def hang(self, method: str) -> None:
        """The next call of `method` is not answered at all."""
        self._hanging.append(method)

    def called(self, method: str) -> list[Json]:
        return [call.parameters for call in self.calls if call.method == method]

    def message(self, chat: int, message_id: int) -> BotMessage | None:
        return next((one for one in reversed(self.said) if (one.chat, one.id) == (chat, message_id)), None)

    async def until[T](self, look: Callable[[], T | None]) -> T:
        """What `look` finds, looking again whenever the bot has called. Raises TimeoutError."""
        async with asyncio.timeout(PATIENCE_SECONDS):
            while not (found := look()):
                self._changed.clear()
                with suppress(TimeoutError):
                    # What is not a call, as an answer to a webhook, is noticed by looking again.
                    async with asyncio.timeout(LOOK_SECONDS):
                        await self._changed.wait()
        return found

    # --- the protocol ---

    @web.middleware
    async def _far_away(self, request: web.Request, handler: Handler) -> web.StreamResponse:
        if not self.round_trip_seconds:
            return await handler(request)
        await asyncio.sleep(self.round_trip_seconds / 2)
        response = await handler(request)
        await asyncio.sleep(self.round_trip_seconds / 2)
        return response

    async def _called(self, request: web.Request) -> web.Response:
        method = request.match_info["method"]
        try:
            if request.match_info["token"] != TOKEN:
                raise Refusal(401, "Unauthorized")
            parameters = await parameters_of(request)
            act = METHODS.get(method)
            if act is None:
                raise Refusal(404, "Not Found: method not found")
            self.calls.append(Call(method, parameters))
            self._changed.set()
            if method in self._hanging:
                self._hanging.remove(method)
                await asyncio.Event().wait()
            if self._failures[method]:
                raise self._failures[method].pop(0)
            result = await act(self, parameters)
        except Refusal as refusal:
            self.refused.append((method, refusal.description))
            answer: Json = {"ok": False, "error_code": refusal.code, "description": refusal.description}
            if refusal.parameters:
                answer["parameters"] = refusal.parameters
            return web.json_response(answer, status=refusal.code)
        except ConnectionError:
            # The bot changed its mind: nobody reads an answer.
            return web.Response()
        finally:
            self._changed.set()
        return web.json_response({"ok": True, "result": result})

    async def _downloaded(self, request: web.Request) -> web.Response:
        file_id = request.match_info["path"].removeprefix("documents/")
        if request.match_info["token"] != TOKEN or file_id not in self.files or not self.serves_files:
            return web.json_response({"ok": False, "error_code": 404, "description": "Not Found"}, status=404)
        return web.Response(body=self.files[file_id])
