"""The one route of all actions and queries. See PROTOCOL.md."""

import asyncio
import re
from dataclasses import asdict, replace
from functools import partial
from typing import Any, cast

from aiohttp import web

from bot.adapters.web import drawing, limits
from bot.adapters.web.action_data import decoded
from bot.adapters.web.adapter import WebAdapter
from bot.adapters.web.chat_routes import ANSWER_SECONDS, GIVEN_UP_SECONDS, REQUEST_ID, require_owner
from bot.adapters.web.field_times import FieldTimes
from bot.adapters.web.responses import Refusal, bad_request, body_of, field_of, json_response
from bot.adapters.web.visitors import browser_of, language_of, page_cursor, signed_in
from bot.client import LmsError
from bot.core.chat_state import ChatState
from bot.core.context import using
from bot.core.declarations.actions import Action
from bot.core.dispatch.action_runner import ActionCall, ActionOutcome, run_action
from bot.core.i18n import _
from bot.core.memory.listed_people import LISTED, Listed
from bot.core.messages import FileRef, Frontend, Incoming
from bot.core.turn.conversation import ChatConversation
from bot.core.turn.recent import TICKS
from bot.state.history import Json

_FIELDS = frozenset({"id", "owner", "data", "effects", "repeatsAfterMs"})
_WITH_WAIT = _FIELDS | {"waitedMs", "wasOffline"}
_DIGEST = re.compile(r"[0-9a-f]{1,16}")
_OTHER_PLACES = frozenset({"thread", TICKS})
"""The queries for an open thread and for ticked students. Other places are named like their commands."""


class ActionRoutes:
    def __init__(self, adapter: WebAdapter) -> None:
        self._adapter = adapter
        self._field_times = FieldTimes(adapter.clock)
        self._running: dict[tuple[str, str], asyncio.Task[ActionOutcome]] = {}
        """By the chat and the page's id, so that a repetition waits for the first attempt."""

    def add_to(self, routes: web.RouteTableDef) -> None:
        routes.post("/api/actions/{name}")(self._post)

    async def _post(self, request: web.Request) -> web.Response:
        signed_in(request)
        action = self._adapter.registry.actions.get(request.match_info["name"])
        if action is None:
            raise Refusal(404, _("Homeroom was updated. Please reload this page."))
        body = await body_of(self._with_limit(request, action))
        chat = _admitted(request, action, body)
        call = self._call(action, body)
        is_place = action.name in self._adapter.registry.commands or action.name in _OTHER_PLACES
        lists: list[Listed] = []
        try:
            if action.is_field:
                outcome = await self._save_field(request, chat.state, call, body)
            else:
                chat.incoming = replace(chat.incoming, files=self._uploads(call, chat.username))
                async with asyncio.timeout(ANSWER_SECONDS):
                    if action.writes:
                        outcome = await self._write(request, call, body, chat.incoming.files)
                    else:
                        with using(LISTED, lists):
                            outcome = await (self._read_place if is_place else run_action)(chat, call)
        except TimeoutError:
            if action.writes:
                return json_response({}, 202)
            raise limits.too_busy() from None
        except LmsError as error:
            if error.code == "UNAUTHENTICATED":
                await self._adapter.engine.report_ended(chat.incoming.chat, chat.token)
            raise
        require_owner(body, chat.incoming.chat, self._adapter.store.load(chat.incoming.chat))
        if is_place and not (action.writes or outcome.reply.refused):
            self._adapter.engine.memories.note_place(
                chat, action.name, call.request, outcome.reply.result, lists
            )
        shown = _shown(outcome)
        is_in_turn = action.writes and not action.is_field
        if is_in_turn and (change := self._adapter.overviews.own_change(chat.incoming.chat)):
            shown["overview"] = change
        is_foreign = self._adapter.timelines.is_foreign(page_cursor(request))
        return json_response(shown | ({"reset": True} if is_foreign else {}))

    async def _read_place(self, chat: ChatConversation, call: ActionCall) -> ActionOutcome:
        fields = asdict(cast(Any, call.request))
        item = fields.pop("item", "") or fields.pop("thread", "")
        async with self._adapter.place_reads.visit(chat, f"{call.action.name} {fields}", item) as reading:
            return await run_action(reading, call)

    def _with_limit(self, request: web.Request, action: Action) -> web.Request:
        """A type of request can allow its roles a larger body with `BYTES_MAX`."""
        bytes_max = getattr(action.request_type, "BYTES_MAX", 0)
        is_larger = bytes_max and signed_in(request).roles & action.roles
        return request.clone(client_max_size=bytes_max) if is_larger else request

    def _uploads(self, call: ActionCall, username: str) -> tuple[FileRef, ...]:
        """The user's complete files among those that the request names in its property `uploads`."""
        kept = self._adapter.store.files
        found = (kept.find(key, username) for key in getattr(call.request, "uploads", ()))
        return tuple(file for file in found if file and file.size == kept.received(file.handle))

    def _call(self, action: Action, body: Json) -> ActionCall:
        """Raises Refusal and BadValue."""
        effects, age_ms = field_of(body, "effects", "0"), field_of(body, "repeatsAfterMs", 0)
        lacks_id = action.writes and not REQUEST_ID.fullmatch(field_of(body, "id", ""))
        if (
            lacks_id
            or body.keys() - (_WITH_WAIT if action.is_field else _FIELDS)
            or not _DIGEST.fullmatch(effects)
        ):
            raise bad_request()
        now_ms = int(1000 * self._adapter.clock())
        first_sent = max(1000, now_ms - age_ms) / 1000 if age_ms > 0 else 0.0
        return ActionCall(
            action, decoded(action.request_type, body.get("data")), int(effects, 16), first_sent
        )

    async def _save_field(
        self, request: web.Request, state: ChatState, call: ActionCall, body: Json
    ) -> ActionOutcome:
        """Raises TimeoutError. A field names the revision that it replaces, so it needs no order."""
        adapter, browser = self._adapter, browser_of(request)
        sent_at = adapter.clock() - adapter.arrivals.age_seconds()
        if adapter.browsers.may_be_copy(browser, state, body["id"]):
            raise limits.too_busy()
        adapter.browsers.note_use(browser)
        incoming = Incoming(adapter.name, browser.chat, body["id"], frontend=Frontend.PAGE, sent_at=sent_at)
        try:
            async with asyncio.timeout(ANSWER_SECONDS):
                with adapter.idle_time.busy():
                    return await adapter.engine.save_field(
                        self._field_times.dated(incoming, body), state, call
                    )
        except TimeoutError, LmsError:
            self._field_times.note_outage(browser.chat, sent_at)
            raise

    async def _write(
        self, request: web.Request, call: ActionCall, body: Json, files: tuple[FileRef, ...]
    ) -> ActionOutcome:
        """Takes its turn among the messages of the chat."""
        adapter, browser, age = self._adapter, browser_of(request), self._adapter.arrivals.age_seconds()
        key, sent_at = (browser.chat, body["id"]), adapter.clock() - age
        if key not in self._running:
            adapter.store.database.require_room()
        adapter.browsers.note_use(browser)
        while key not in self._running and (earlier := adapter.running(browser.chat)):
            await asyncio.wait([earlier])
        if (task := self._running.get(key)) is None:
            state = _admitted(request, call.action, body).state
            is_copy = adapter.browsers.may_be_copy(browser, state, body["id"])
            if adapter.is_stopping or is_copy or age > GIVEN_UP_SECONDS:
                raise limits.too_busy()
            incoming = Incoming(
                adapter.name,
                *key,
                files=files,
                frontend=Frontend.PAGE,
                language=language_of(request),
                sent_at=sent_at,
            )
            task = self._running[key] = adapter.act(incoming, call)
            task.add_done_callback(partial(self._forget, key))
        await asyncio.wait([task])
        if task.cancelled():
            raise limits.too_busy()
        return task.result()

    def _forget(self, key: tuple[str, str], task: asyncio.Task[ActionOutcome]) -> None:
        del self._running[key]
        if not task.cancelled():
            task.exception()  # If no request waits for it, the page's repetition meets the error again.


def _admitted(request: web.Request, action: Action, body: Json) -> ChatConversation:
    """Raises Refusal."""
    chat = signed_in(request)
    require_owner(body, chat.incoming.chat, chat.state)
    if not chat.roles & action.roles:
        raise Refusal(403, _("Your role in this course does not allow that."))
    chat.incoming = replace(chat.incoming, frontend=Frontend.PAGE)
    chat.state = replace(chat.state, language=language_of(request) or chat.state.language)
    return chat


def _shown(outcome: ActionOutcome) -> Json:
    reply = outcome.reply
    if outcome.effects is not None:
        return {"question": {"spans": drawing.spans(reply.text), "effects": f"{outcome.effects:x}"}}
    result = {} if reply.result is None else {"result": drawing.as_json(reply.result)}
    result |= {"undo": outcome.undo} if outcome.undo else {}
    return result | ({"refusal": reply.text.plain, "reason": outcome.reason} if reply.refused else {})
