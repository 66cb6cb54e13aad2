"""The routes with which a page reads its chat and writes in it. See PROTOCOL.md."""

import asyncio
import json
import re
import secrets
import time
from dataclasses import asdict, replace

from aiohttp import web

from bot import arguments
from bot.adapters.web import forms, limits, provider_routes, short_sessions, static, tasks
from bot.adapters.web.action_data import decoded
from bot.adapters.web.adapter import WebAdapter
from bot.adapters.web.browsers import digest
from bot.adapters.web.field_times import typed_at
from bot.adapters.web.limits import Rate
from bot.adapters.web.responses import Refusal, bad_request, body_of, field_of, json_response
from bot.adapters.web.texts import translations
from bot.adapters.web.upload_routes import file_bytes_max
from bot.adapters.web.visitors import (
    BROWSER,
    address_of,
    browser_of,
    check_session_briefly,
    conversation_of,
    is_mini_app,
    language_of,
    page_cursor,
    renew_cookie,
    session_key,
    set_cookie,
    signed_in,
    storage_key,
)
from bot.adapters.web.zones import BrowserZones
from bot.client import LmsError
from bot.content.files.stamps import ChosenWork, Press, press_of
from bot.core.chat_state import ChatState
from bot.core.declarations.roles import INSTRUCTORS
from bot.core.dialogs.access import signs_in
from bot.core.dispatch.completion import Completer
from bot.core.i18n import _, current_language, duration, set_language
from bot.core.memory.last_message import RecentValues
from bot.core.messages import Delay, FileRef, FileUnavailable, Frontend, Incoming, Moment, View
from bot.core.parsing.parser import LINE_CHARACTERS_MAX, BadLine, clean_line, link_as_command
from bot.core.registry import Registry
from bot.replies.drafts import assignment_of
from bot.state.history import IDS_PER_SECOND, Json, Message
from protos.limits import FILE_BYTES_MAX
from protos.shared.web_addresses import is_loopback

POLL_SECONDS = 25.0
"""Proxies give up after a minute."""
ANSWER_SECONDS = 20.0
GIVEN_UP_SECONDS = 30.0
"""After this time, a proxy or a page may have taken its request to another process."""
PAUSE_SECONDS = 5
VIEW_REQUESTS_MAX = 16
COMPLETED_CHARACTERS_MAX = 500

REQUEST_ID = re.compile(r"[A-Za-z0-9-]{16,64}")
_MESSAGE_ID = re.compile(r"[0-9]{1,18}")
_UPLOAD_ID = re.compile(r"[0-9a-f]{32}")
_FILE_FIELDS = ("name", "mediaType", "size", "picture")
_PROXY_HEADERS = ("Forwarded", "X-Forwarded-For", "X-Real-IP", "Via")


class ChatRoutes:
    def __init__(self, adapter: WebAdapter) -> None:
        self._adapter = adapter
        self._store = adapter.store
        self._timelines = adapter.timelines
        self._zones = BrowserZones(adapter)
        self._completer = Completer(adapter.registry, time.monotonic)
        self._new_browsers = Rate(limits.NEW_BROWSERS_MAX, adapter.clock)
        self._visitor_messages = Rate(limits.VISITOR_POSTS_MAX, adapter.clock)
        self._wrong_passwords = Rate(limits.WRONG_PASSWORDS_MAX, adapter.clock)
        self._wrong_for_user = Rate(limits.WRONG_PASSWORDS_FOR_USER_MAX, adapter.clock)
        self._to_repeat = RecentValues[tuple[int, float]](adapter.clock)
        """The hash and the time of a message that the page has to repeat."""

    def add_to(self, routes: web.RouteTableDef) -> None:
        routes.get("/api/chat", allow_head=False)(self._snapshot)
        routes.get("/api/events", allow_head=False)(self._events)
        routes.get("/api/overview", allow_head=False)(self._overview)
        routes.get("/api/messages", allow_head=False)(self._older)
        routes.post("/api/messages")(self._post)
        routes.post("/api/completions")(self._completions)
        routes.post("/api/own-device")(self._stay_signed_in)
        routes.post("/api/demo")(self._open_demo_account)

    # --- reading ---

    async def _snapshot(self, request: web.Request) -> web.Response:
        adapter, settings = self._adapter, self._adapter.settings
        key = token = ""
        file_bytes = FILE_BYTES_MAX
        if BROWSER in request:
            chat, cookie = request[BROWSER].chat, ""
            token = self._store.load(chat).token
            file_bytes, key, *_checked = await asyncio.gather(
                file_bytes_max(adapter, self._store.load(chat)),
                storage_key(adapter, token),
                check_session_briefly(adapter, chat, with_record=True),
                adapter.retractions.check_page(chat),
            )
            adapter.browsers.note_use(request[BROWSER])
            await adapter.until_durable(chat)
        else:
            _count(self._new_browsers, address_of(request))
            await short_sessions.end_closed_session(request)
            request[BROWSER], cookie = adapter.browsers.create()
            chat = request[BROWSER].chat
        await self._zones.note(chat, request.headers.get("Homeroom-Zone", ""))
        state, browser = self._store.load(chat), adapter.browsers.of(chat)
        set_language(state.settings.language, language_of(request))
        messages, more = self._timelines.before(chat)
        accounts = settings.demo_accounts if _is_from_this_machine(request) else ()
        has_titles = request.headers.get("Homeroom-Titles") == current_language()
        response = json_response(
            {
                "pageVersion": static.page_version(),
                "language": current_language(),
                "texts": translations(current_language()),
                "commandTitles": None if has_titles else _command_titles(adapter.registry),
                "user": browser.username if browser else "",
                "owner": _owner(chat, state),
                "browser": digest(chat)[:16],
                "storageKey": key if browser and browser.username and token == state.token else "",
                "sessionKey": session_key(state.token) if browser and browser.username else "",
                "hasEnded": _has_ended(state),
                "endsWithBrowser": bool(browser and browser.username and browser.ends_at)
                and not is_mini_app(request),
                "messages": self._all_shown(chat, messages),
                "more": more,
                "limits": {
                    "textCharacters": LINE_CHARACTERS_MAX,
                    "files": limits.FILES_MAX,
                    "fileBytes": file_bytes,
                    "syncs": bool(state.session and state.session.roles & INSTRUCTORS),
                },
                "accounts": [
                    {"username": a.username, "name": a.name, "role": a.role, "examples": a.examples}
                    for a in accounts
                ],
                **self._position(chat, state),
                "recipient": await self._recipient(request),
            }
        )
        if cookie:
            set_cookie(request, response, cookie)
        return response

    async def _events(self, request: web.Request) -> web.Response:
        chat, cursor = browser_of(request).chat, request.query.get("after", "")
        if "hidden" not in request.query and self._timelines.is_current(chat, cursor):
            self._adapter.records.note_seen(chat)
        await self._adapter.retractions.check_outdated(chat)
        if not await self._timelines.wait(chat, cursor, POLL_SECONDS):
            return json_response({"pause": PAUSE_SECONDS})
        await self._adapter.until_quick_reply(chat)
        # A page ignores the buttons of a card until the press that has led to it is acknowledged.
        await self._adapter.until_durable(chat)
        await self._adapter.retractions.check_outdated(chat)
        changes = self._timelines.changes(chat, cursor)
        if changes is None:
            return json_response({"reset": True})
        messages, deleted = changes
        position = self._position(chat, self._store.load(chat))
        changed = {"messages": self._all_shown(chat, messages), "deleted": deleted, **position}
        return json_response({**changed, "recipient": await self._recipient(request)})

    async def _recipient(self, request: web.Request) -> Json | None:
        """Await it last, so that all fields of a response describe the same moment."""
        return await self._adapter.recipients.shown(conversation_of(request))

    def _all_shown(self, chat: str, messages: list[Message]) -> list[Json]:
        current = (self._adapter.retractions.shown(chat, each) for each in messages)
        return [_shown(each, self._timelines.is_transient(chat, each.id)) for each in current]

    def _position(self, chat: str, state: ChatState) -> Json:
        services = self._adapter.registry.services
        course_zone = services.calendar.course_zone.key if services else ""
        return {
            "course": services.course_title if services else "",
            "zones": {"own": state.time_zone or course_zone, "course": course_zone},
            "cursor": self._timelines.cursor(chat),
            "moment": self._timelines.new_id(),
            "secret": self._adapter.asked_secret(state),
            "credentials": self._adapter.credentials(state),
            "writing": self._timelines.writing.get(chat),
            "asks": bool(state.open_question) or self._has_open_dialog(state),
            "prompt": tasks.open_prompt(self._adapter.registry, state, self._adapter.clock()),
            "overview": self._adapter.overviews.version(chat),
            "takenBack": self._adapter.retractions.last_index(chat),
            "poll": self._adapter.polls.shown_in(chat),
        }

    def _has_open_dialog(self, state: ChatState) -> bool:
        return state.dialog is not None and self._adapter.clock() < state.dialog.expires_at

    async def _overview(self, request: web.Request) -> web.Response:
        """Messages go before updates, but not before a page that has no overview yet."""
        if "fresh" in request.query or not self._adapter.overviews.has(browser_of(request).chat):
            return await self._read_overview(request)
        async with self._adapter.idle_time.turn(POLL_SECONDS):
            return await self._read_overview(request)

    async def _read_overview(self, request: web.Request) -> web.Response:
        """Without a read, the chat's event stream is what notices the end of the session."""
        chat = signed_in(request)
        try:
            overview = await self._adapter.overviews.read(chat, is_fresh="fresh" in request.query)
        except LmsError as error:
            if error.code == "UNAUTHENTICATED":
                await self._adapter.engine.report_ended(chat.incoming.chat, chat.token)
            raise
        if self._store.load(chat.incoming.chat).token != chat.token:
            raise Refusal(403, _("Please sign in first."))
        return json_response({**overview, "owner": _owner(chat.incoming.chat, chat.state)})

    async def _older(self, request: web.Request) -> web.Response:
        chat, before = browser_of(request).chat, request.query.get("before", "")
        if not _MESSAGE_ID.fullmatch(before):
            raise bad_request()
        await asyncio.gather(
            check_session_briefly(self._adapter, chat),
            self._adapter.retractions.check_page(chat, int(before)),
        )
        messages, more = self._timelines.before(chat, int(before))
        return json_response({"messages": self._all_shown(chat, messages), "more": more})

    async def _completions(self, request: web.Request) -> web.Response:
        line = field_of(await body_of(request), "line", "")
        chat = conversation_of(request)
        found = await self._completer.suggestions(chat, line) if len(line) <= COMPLETED_CHARACTERS_MAX else []
        return json_response({"suggestions": [*map(asdict, found)]})

    # --- writing ---

    async def _post(self, request: web.Request) -> web.Response:
        browser, body = browser_of(request), await body_of(request)
        chat, request_id = browser.chat, field_of(body, "id", "")
        if not REQUEST_ID.fullmatch(request_id):
            raise bad_request()
        # Only now: a client that sends its body slowly must not get an earlier time.
        sent_at = self._sent_at(chat, body)
        if "pressed" in body and (press := await self._press_for(request, body)):
            sent_at, body = press.at, {**body, "waitedMs": int(1000 * (press.at - press.claimed_at))}
        if request_id not in self._store.load(chat).handled:
            self._store.database.require_room()  # or the reply would wait for room, and the page for it
        self._adapter.browsers.note_use(browser)
        try:
            async with asyncio.timeout(ANSWER_SECONDS):
                # One message at a time, so that the guards see the state in which it will be handled.
                while request_id not in (state := self._store.load(chat)).handled:
                    if earlier := self._adapter.running(chat):
                        await asyncio.wait([earlier])
                        continue
                    task = self._receive(request, body, state, sent_at)
                    await asyncio.wait([task])
                    if task.cancelled():
                        raise limits.too_busy()
                    task.result()
                    break
                else:  # an earlier request has brought the message, and may still wait for the disk
                    await self._store.sync()
        except TimeoutError:
            return json_response({}, 202)
        state, line = self._store.load(chat), Incoming(self._adapter.name, chat, request_id)
        self._refuse_copy(request, state, request_id)
        fields: Json = {}
        if body.get("adds"):
            fields["addedTo"] = self._adapter.added_to(chat, state, request_id)
        if self._adapter.engine.held_lines.has(line, state.token):
            fields["held"] = True
        return await self._handled(request, **fields)

    def _sent_at(self, chat: str, body: Json) -> float:
        """Raises Refusal after this process has hung: the user may have gone on elsewhere, and an old draft
        must not replace their newer work. The page repeats the message, which keeps its time."""
        now, age = self._adapter.clock(), self._adapter.arrivals.age_seconds()
        content = hash(json.dumps({**body, "waitedMs": 0, "wasOffline": 0}, sort_keys=True))
        earlier = self._to_repeat.pop(chat, None)
        sent_at = earlier[1] if earlier and earlier[0] == content else now - age
        if age > GIVEN_UP_SECONDS:
            self._to_repeat[chat] = (content, sent_at)
            raise limits.too_busy()
        return sent_at

    async def _press_for(self, request: web.Request, body: Json) -> Press | None:
        """Hand in was pressed on a draft's card while this addition waited for an upload. Raises Refusal."""
        chat, pressed = signed_in(request), field_of(body, "pressed", dict[str, object]())
        work, dialog = decoded(ChosenWork, pressed.get("work")), chat.state.dialog
        is_for_draft = (
            body["line"] == f'/submit "{work.assignment}"'
            if "line" in body
            else body.get("adds") and dialog and dialog.origin and assignment_of(dialog) == work.assignment
        )
        if not is_for_draft or "press" in body or field_of(body, "text", "") != work.text:
            return None
        files = self._uploads(field_of(body, "files", list[object]()), chat.username)
        try:
            return await press_of(chat, work, field_of(pressed, "stamp", ""), files)
        except FileUnavailable:
            return None

    def _refuse_copy(self, request: web.Request, state: ChatState, request_id: str) -> None:
        """Another tab of the same browser has the new cookie when it tries again."""
        if self._adapter.browsers.may_be_copy(browser_of(request), state, request_id):
            raise limits.too_busy()

    def _receive(
        self, request: web.Request, body: Json, state: ChatState, sent_at: float
    ) -> asyncio.Task[None]:
        """Raises Refusal."""
        adapter, chat = self._adapter, browser_of(request).chat
        if adapter.is_stopping:
            raise limits.too_busy()
        self._refuse_copy(request, state, body["id"])
        require_owner(body, chat, state)
        if field_of(body, "secret", False) and not adapter.asked_secret(state):
            raise Refusal(409, _("I was no longer waiting for a password, so I ignored that."))
        incoming = Incoming(adapter.name, chat, body["id"], language=language_of(request), sent_at=sent_at)
        incoming = replace(
            incoming,
            frontend=Frontend.PAGE if field_of(body, "blocks", False) else Frontend.OTHER,
            delay=Delay(
                was_offline=field_of(body, "wasOffline", False),
                typed_at=typed_at(body, sent_at) if "waitedMs" in body else 0.0,
            ),
        )
        if press := field_of(body, "press", ""):
            incoming = replace(incoming, press=press, pressed_on=_message_id(body, "pressedOn"))
            if view := _view_in(body):
                incoming = adapter.with_own_parts(incoming, state, view.before or ())
        elif line := field_of(body, "line", ""):
            if values := field_of(body, "values", dict[str, object]()):
                line = forms.call_of(adapter.registry.commands.get(line[1:]), values)
            files = self._uploads(field_of(body, "files", list[object]()), state.username)
            incoming = self._from_fields(replace(incoming, files=files), line, _message_id(body, "pressedOn"))
        elif query := field_of(body, "provider", ""):
            incoming = provider_routes.returned(request, incoming, query)
        else:
            files = self._uploads(field_of(body, "files", list[object]()), state.username)
            text, reply_to = _text_in(body, state), _message_id(body, "replyTo")
            incoming = replace(incoming, text=text, files=files, reply_to=reply_to, view=_view_in(body))
            incoming = replace(incoming, is_addition=field_of(body, "adds", False))
            left = field_of(field_of(body, "view", dict[str, object]()), "left", "")
            incoming = adapter.recipients.addressed(incoming, state, left)
            seconds = adapter.arrivals.take_delay(file.handle for file in files)
            delay = replace(incoming.delay, upload_seconds=seconds)
            incoming = replace(incoming, sent_at=sent_at - seconds, delay=delay)
        if len(press) > LINE_CHARACTERS_MAX or not (press or incoming.text or incoming.files):
            raise bad_request()
        if not browser_of(request).username:
            _count(self._visitor_messages, address_of(request))
        dialog = state.dialog if adapter.asked_secret(state) else None
        if dialog and signs_in(adapter.registry.commands[dialog.command]) and not _leaves_dialog(incoming):
            username = arguments.username(dialog.words["username"])
            return self._attempt_sign_in(incoming, address_of(request), username)
        return adapter.receive(incoming, page_task=_task_in(body))

    def _from_fields(self, incoming: Incoming, line: str, message: str) -> Incoming:
        """The line is always a command, so it never answers a question that has come meanwhile."""
        if not (message and self._adapter.is_command(line)):
            raise bad_request()
        return replace(incoming, text=line, pressed_on=message)

    def _attempt_sign_in(self, incoming: Incoming, address: str, username: str) -> asyncio.Task[None]:
        """The core limits the attempts of a chat, but anybody can begin a new one. An attempt counts as wrong
        while it runs."""
        counted = (self._wrong_passwords, address), (self._wrong_for_user, (address, username))
        if seconds := max(rate.seconds_to_wait(key) for rate, key in counted):
            text = _("Too many wrong attempts. You can sign in again in {span}.", span=duration(seconds))
            raise Refusal(429, text)
        for rate, key in counted:
            rate.count(key)
        before = self._store.load(incoming.chat)

        def take_back(_task: object) -> None:
            after = self._store.load(incoming.chat)
            if after.wrong_passwords <= before.wrong_passwords and after.locked_until == before.locked_until:
                for rate, key in counted:
                    rate.take_back(key)

        task = self._adapter.receive(incoming)
        task.add_done_callback(take_back)
        return task

    def _uploads(self, keys: list[object], username: str) -> tuple[FileRef, ...]:
        if len(keys) > limits.FILES_MAX:
            raise Refusal(413, _("A message can have at most {count} files.", count=limits.FILES_MAX))
        if not all(isinstance(key, str) and _UPLOAD_ID.fullmatch(key) for key in keys):
            raise bad_request()
        found = [self._store.files.find(str(key), username) for key in keys]
        if not all(file and file.size == self._store.files.received(file.handle) for file in found):
            raise Refusal(410, _("I no longer have a file of this message. Please attach it again."))
        return tuple(filter(None, found))

    async def _stay_signed_in(self, request: web.Request) -> web.Response:
        signed_in(request)
        chat, body = browser_of(request).chat, await body_of(request)
        require_owner(body, chat, self._store.load(chat))
        return await short_sessions.stay_signed_in(request)

    async def _open_demo_account(self, request: web.Request) -> web.Response:
        """Types /login and the password, as the user could."""
        adapter, chat = self._adapter, browser_of(request).chat
        username = field_of(await body_of(request), "username", "")
        accounts = adapter.settings.demo_accounts if _is_from_this_machine(request) else ()
        account = next((each for each in accounts if each.username == username), None)
        if account is None:
            raise Refusal(404, _("There is no such account in the demo."))
        if adapter.running(chat):
            raise limits.too_busy()

        def typed(text: str) -> Incoming:
            return Incoming(adapter.name, chat, secrets.token_hex(16), text, language=language_of(request))

        await asyncio.shield(adapter.receive(typed(f"/login {account.username}"), hides_replies=True))
        if adapter.asked_secret(self._store.load(chat)):
            await asyncio.shield(adapter.receive(typed(account.password)))
        return await self._handled(request)

    async def _handled(self, request: web.Request, **fields: object) -> web.Response:
        """A page that still waits for the events of another process would not get the reply."""
        is_foreign = self._timelines.is_foreign(page_cursor(request))
        response = json_response(fields | ({"reset": True} if is_foreign else {}))
        await renew_cookie(request, response)
        return response


def _count(rate: Rate, address: str) -> None:
    """Raises Refusal at the limit."""
    if seconds := rate.seconds_to_wait(address):
        text = _("Too many requests from your network. Please try again in {span}.", span=duration(seconds))
        raise Refusal(429, text)
    rate.count(address)


def _text_in(body: Json, state: ChatState) -> str:
    """A visitor's link becomes its command, whose code is not kept. Raises Refusal for a text that the core
    would not read, so that it is not kept either."""
    text = field_of(body, "text", "")
    try:
        line = clean_line(text)
    except BadLine as bad:
        raise Refusal(400, str(bad)) from None
    command = link_as_command(line)
    return command if command != line and state.session is None else text


def _task_in(body: Json) -> str:
    task = field_of(body, "task", "")
    if task and not REQUEST_ID.fullmatch(task):
        raise bad_request()
    return task


def _view_in(body: Json) -> View | None:
    if "view" not in body:
        return None
    view = field_of(body, "view", dict[str, object]())

    def moment(name: str) -> Moment:
        last_id = int(_message_id(view, name) or 0)
        return Moment(last_id, (last_id + 1) / IDS_PER_SECOND)

    def request_ids(name: str) -> frozenset[str]:
        ids = field_of(view, name, list[object]())[-VIEW_REQUESTS_MAX:]
        return frozenset(each for each in ids if isinstance(each, str) and REQUEST_ID.fullmatch(each))

    return View(moment("sent"), moment("began"), request_ids("before"), request_ids("meanwhile"))


def _has_ended(state: ChatState) -> bool:
    return not state.session and bool(state.ended_token or (state.waiting and state.waiting.username))


def _owner(chat: str, state: ChatState) -> str:
    return digest(f"{chat} {state.token}")[:16]


def require_owner(body: Json, chat: str, state: ChatState) -> None:
    """Raises Refusal if the page has made the request for another session."""
    if field_of(body, "owner", "") != _owner(chat, state):
        raise Refusal(409, _("Somebody has signed in or out here meanwhile, so I did not send that."))


def _leaves_dialog(incoming: Incoming) -> bool:
    is_button = incoming.press or incoming.pressed_on or incoming.credential
    return bool(is_button) or incoming.text.strip() == "/cancel"


def _is_from_this_machine(request: web.Request) -> bool:
    return is_loopback(request.remote or "") and not any(name in request.headers for name in _PROXY_HEADERS)


def _message_id(body: Json, name: str) -> str:
    value = str(body.get(name) or "")
    if value and not _MESSAGE_ID.fullmatch(value):
        raise bad_request()
    return value


def _command_titles(registry: Registry) -> dict[str, str]:
    """Returns what the page shows for each command that a sentence names, such as "Sign in" for "/login"."""
    return {f"/{name}": command.page_title for name, command in registry.commands.items()}


def _shown(message: Message, is_transient: bool) -> Json:
    files = [
        {**{name: file[name] for name in _FILE_FIELDS}, "url": f"api/messages/{message.id}/files/{number}"}
        for number, file in enumerate(message.files)
    ]
    return {
        "id": message.id,
        "time": message.id * 1000 // IDS_PER_SECOND,
        "own": message.own,
        "request": message.request,
        "spans": message.spans,
        "blocks": message.blocks,
        "buttons": message.buttons,
        "files": files,
        "document": message.document,
        "kind": message.kind,
        "mark": message.mark,
        "replyTo": message.reply_to,
        "takesReply": message.takes_reply,
        "openedBy": message.opened_by,
        "place": message.place,
        "task": message.task,
        "transient": is_transient,
        "isRevised": message.is_revised,
    }
