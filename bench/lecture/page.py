"""A page of the web chat, without a browser. It makes the requests of bot/adapters/web/PROTOCOL.md."""

import asyncio
import hashlib
import math
import mimetypes
import re
import time
import uuid
from collections import Counter
from collections.abc import AsyncIterator, Callable, Coroutine, Iterable, Mapping, Sequence
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass, field
from functools import partial
from http import HTTPStatus
from random import Random
from string import ascii_lowercase
from typing import Any

import aiohttp

from bench.lecture.overview import Json, Overview

RETRY_SECONDS = 1.0
TRANSIT_SECONDS = 45.0
OUTBOX_MAX = 100
WHOLE_BYTES_MAX, PART_BYTES = 1 << 20, 8 << 20
"""As in the page's uploads.ts."""
UPLINK_STEP_SECONDS = 0.1
SAVED_MARK = "Saved"
"""What a field of a quiz shows instead of a reply."""
_START = re.compile(r"quiz:(A\d+):question=1/(\d+)/(\d+):step=start")


class Refused(Exception):
    """The server has refused a request, and a retry would not help."""


@dataclass(slots=True)
class Traffic:
    """The totals of all pages."""

    requests: Counter[str] = field(default_factory=Counter)
    too_fast: int = 0
    """Requests that the server asked to repeat later."""
    changes: int = 0
    """Sent messages, received events, and requests for the overview."""


@dataclass(frozen=True, slots=True)
class PageMessage:
    id: int
    text: str
    buttons: dict[str, str] = field(default_factory=dict)
    """The data of each label."""
    quiz: Json = field(default_factory=dict)
    """Its block `QuizPage`, if it has one."""

    @property
    def labels(self) -> list[str]:
        return list(self.buttons)


@dataclass(frozen=True, slots=True)
class _Upload:
    query: dict[str, str]
    content: bytes


@dataclass(frozen=True, slots=True)
class _Unsent:
    body: Json
    uploads: list[_Upload] = field(default_factory=list)


@dataclass(slots=True)
class _Sheet:
    assignment: str
    title: str
    card: Json
    files: Sequence[_Upload]
    uploading: asyncio.Task[list[object]]
    is_pressed: bool = False
    stamp: str = ""


class Page:
    def __init__(self, traffic: Traffic, random: Random, uplink_bytes_per_second: float = 0.0) -> None:
        self.starts_by_action = False
        self._uplink = uplink_bytes_per_second
        self._sheet: _Sheet | None = None
        self._tasks: set[asyncio.Task[None]] = set()
        self.on_shown: Callable[[PageMessage], None] = lambda message: None
        self.poll_shown = asyncio.Event()
        self._traffic = traffic
        self._outbox: asyncio.Queue[_Unsent] = asyncio.Queue(OUTBOX_MAX)
        self._albums: dict[str, list[_Upload]] = {}
        self._pressed: set[int] = set()
        self._texts: dict[int, str] = {}
        self._snapshot: Json = {}
        self._overview = Overview(self._read_overview, random)
        self._is_current = asyncio.Event()
        """Cleared while the snapshot is read again, because a message needs its `owner`."""

    # --- what the student does ---

    def say(self, text: str, *, secret: bool = False) -> None:
        self._outbox.put_nowait(_Unsent({"text": text, "secret": secret}))

    def send_file(self, name: str, content: bytes, caption: str) -> None:
        self._outbox.put_nowait(_Unsent({"text": caption}, [_Upload({"name": name}, content)]))

    def send_photo(self, content: bytes, caption: str, album: str) -> None:
        """Photos of an album that are sent at once become one message."""
        if self._outbox.empty() or album not in self._albums:
            self._albums[album] = []
            self._outbox.put_nowait(_Unsent({"text": caption}, self._albums[album]))
        self._albums[album].append(_Upload({"name": "image.jpg", "photo": "1"}, content))

    def open_sheet(self, assignment: str, files: Mapping[str, bytes], photos: Sequence[bytes]) -> None:
        """Chooses the files as soon as the sheet is shown. It is a message with the id 0 here."""
        chosen = [_Upload({"name": name}, content) for name, content in files.items()]
        chosen += [_Upload({"name": "image.jpg", "photo": "1"}, content) for content in photos]

        async def show() -> None:
            body = {"owner": self._snapshot["owner"], "data": {"assignment": assignment}}
            sheet = (await self._request("POST", "api/actions/work_sheet", json=body))["result"]
            uploading = asyncio.create_task(self._upload_all(chosen))
            self._sheet = _Sheet(assignment, sheet["title"], sheet["card"], chosen, uploading)
            self.on_shown(PageMessage(0, f"Hand in {sheet['title']}", {"Hand in": ""}))

        self._begin(show())

    def tap(self, message: PageMessage, label: str) -> None:
        """As in the real page, a message takes no second press while the first is under way."""
        if self._sheet and not message.id:
            if not self._sheet.is_pressed:
                self._sheet.is_pressed = True
                self._begin(self._hand_in(self._sheet))
        elif message.id not in self._pressed:
            self._pressed.add(message.id)
            if self.starts_by_action and (start := _START.fullmatch(message.buttons[label])):
                self._begin(self._start(start, message.id))
            else:
                self._outbox.put_nowait(_Unsent({"press": message.buttons[label], "pressedOn": message.id}))

    async def _start(self, button: re.Match[str], message: int) -> None:
        shown = {"quiz": button[1], "attempt": int(button[2]), "version": int(button[3])}
        await self._act("start_quiz", {"shown": shown, "message": message})

    async def _hand_in(self, sheet: _Sheet) -> None:
        files = [
            {
                "name": each.query["name"],
                "sha256": hashlib.sha256(each.content).hexdigest(),
                "photo": "photo" in each.query,
                "turns": 0,
            }
            for each in sheet.files
        ]
        work = {"assignment": sheet.assignment, "text": "", "files": files}
        sheet.stamp = sheet.stamp or (await self._act("press_hand_in", work))["stamp"]
        data = {"work": work, "uploads": await sheet.uploading, "stamp": sheet.stamp, "title": sheet.title}
        data["refused"] = sheet.card["refused"]
        result = await self._act("hand_in", data, effects=sheet.card["effects"])
        if result["card"]:  # such as for work that has become late
            sheet.card, sheet.is_pressed = result["card"], False
            self.on_shown(PageMessage(0, _texts_in(sheet.card["details"]), {"Hand in": ""}))
        else:
            self.on_shown(PageMessage(0, _texts_in(result["receipt"])))

    async def _act(self, name: str, data: Json, **fields: object) -> Any:
        """Returns the result. Raises Refused, unless the refusal has a new card."""
        body = {"id": str(uuid.uuid4()), "owner": self._snapshot["owner"], "data": data, **fields}
        outcome = await self._request("POST", f"api/actions/{name}", json=body)
        if outcome.keys() & {"refusal", "question"} and not outcome.get("result", {}).get("card"):
            raise Refused(f"{name} was refused: {outcome}")
        return outcome.get("result")

    def _begin(self, work: Coroutine[None, None, None]) -> None:
        async def run() -> None:
            self._traffic.changes += 1
            try:
                await work
            except Refused as refused:
                self.on_shown(PageMessage(0, str(refused)))

        self._tasks.add(task := asyncio.create_task(run()))
        task.add_done_callback(self._tasks.discard)

    def vote(self, message: PageMessage, option: int) -> None:
        """Chooses a radio button of a quiz's first question."""

        async def save() -> None:
            self.on_shown(PageMessage(0, await self.save(message.quiz, 0, option, time.time())))

        self._begin(save())

    async def save(self, quiz: Json, question: int, option: int, clicked_at: float) -> str:
        """Returns the mark below the question. Raises Refused."""
        self._traffic.changes += 1
        data = {
            "shown": _shown(quiz),
            "question": question,
            "kind": "one",
            "words": ascii_lowercase[option],
            "replaces": 0,
        }
        body = {"id": str(uuid.uuid4()), "owner": self._snapshot["owner"], "data": data}
        # As deadlines.ts does, so that a slow request does not date the click after the end.
        changed_at = min(clicked_at, (quiz["endsAt"] or math.inf) / 1000 - TRANSIT_SECONDS)
        outcome = await self._request("POST", "api/actions/save_answer", changed_at, json=body)
        return str(outcome.get("refusal", SAVED_MARK))

    async def vote_in_poll(self, poll: str, choice: int) -> Json:
        """Returns the outcome. Raises Refused."""
        self._traffic.changes += 1
        body = {
            "id": str(uuid.uuid4()),
            "owner": self._snapshot["owner"],
            "data": {"poll": poll, "choice": choice},
        }
        return await self._request("POST", "api/actions/vote", json=body)

    async def read_attempt(self, quiz: Json) -> None:
        body = {"owner": self._snapshot["owner"], "data": _shown(quiz)}
        await self._request("POST", "api/actions/quiz_attempt", json=body)

    # --- the protocol ---

    async def has_action(self, name: str) -> bool:
        async with self._http.post(f"api/actions/{name}", json={}) as response:
            return response.status != HTTPStatus.NOT_FOUND

    @asynccontextmanager
    async def opened(self, url: str, files: Iterable[str]) -> AsyncIterator[None]:
        """Loads the files and the chat, then sends and receives. Raises Refused."""
        # unsafe: accepts cookies from an IP address.
        jar, headers = aiohttp.CookieJar(unsafe=True), {"Origin": url.rstrip("/"), "Accept-Language": "en"}
        async with aiohttp.ClientSession(url, cookie_jar=jar, headers=headers) as self._http:
            for file in files:
                async with self._http.get(file, raise_for_status=True) as response:
                    await response.read()
            await self._read_snapshot()
            tasks = [*map(asyncio.create_task, (self._receive(), self._send_all(), self._overview.follow()))]
            try:
                yield
            finally:
                for task in tasks:
                    task.cancel()
                await asyncio.wait(tasks)

    async def _read_snapshot(self) -> None:
        self._is_current.clear()
        self._snapshot = await self._request("GET", "api/chat")
        self._show(self._snapshot["messages"])
        self._overview.note(self._snapshot)
        self._is_current.set()
        if self._snapshot["user"] and "poll" in self._snapshot:
            body = {"owner": self._snapshot["owner"], "data": {}}
            ask = partial(self._request, "POST", "api/actions/current_poll", json=body)
            try:
                await ask()
            except Refused:  # as `query` in actions.ts does, if the sign-in has just renewed the cookie
                await ask()

    async def _read_overview(self, path: str) -> Json | None:
        self._traffic.requests["overview"] += 1
        self._traffic.changes += 1
        with suppress(aiohttp.ClientError):
            async with self._http.get(path, raise_for_status=True) as response:
                screen: Json = await response.json()
                return screen
        return None

    async def _receive(self) -> None:
        while True:
            try:
                events = await self._request("GET", "api/events", params={"after": self._snapshot["cursor"]})
                if events.get("reset"):
                    await self._read_snapshot()
                elif "pause" in events:
                    await asyncio.sleep(events["pause"])
                else:
                    self._snapshot |= {
                        name: events[name] for name in ("cursor", "overview") if name in events
                    }
                    self._overview.note(self._snapshot)
                    self._show(events["messages"])
                    if events.get("poll"):
                        self.poll_shown.set()
            except Refused as refused:
                print(f"A page gets no more messages: {refused}", flush=True)
                self.on_shown(PageMessage(0, str(refused)))
                return

    def _show(self, messages: list[Json]) -> None:
        for each in messages:
            self._traffic.changes += 1
            text = "".join(span["text"] for span in each["spans"])
            # A message also comes again when its buttons are removed.
            if not each["own"] and self._texts.get(each["id"]) != text:
                self._texts[each["id"]] = text
                buttons = {button["label"]: button["data"] for row in each["buttons"] for button in row}
                quizzes = [block for block in each.get("blocks", ()) if block["kind"] == "QuizPage"]
                self.on_shown(PageMessage(each["id"], text, buttons, *quizzes))

    async def _send_all(self) -> None:
        while True:
            unsent = await self._outbox.get()
            self._traffic.changes += 1
            try:
                await self._is_current.wait()
                body = {"id": str(uuid.uuid4()), "owner": self._snapshot["owner"], "blocks": True}
                body |= unsent.body
                if unsent.uploads:
                    body["files"] = await self._upload_all(unsent.uploads)
                await self._request("POST", "api/messages", json=body)
            except Refused as refused:
                self.on_shown(PageMessage(0, str(refused)))
            self._pressed.discard(unsent.body.get("pressedOn", 0))

    async def _upload_all(self, uploads: Sequence[_Upload]) -> list[object]:
        return [await self._upload(each) for each in uploads]

    async def _upload(self, upload: _Upload) -> object:
        headers = {"Content-Type": mimetypes.guess_type(upload.query["name"])[0] or ""}
        post, size = partial(self._request, "POST", headers=headers), len(upload.content)
        if size <= WHOLE_BYTES_MAX:
            return (await post("api/uploads", params=upload.query, data=upload.content))["id"]
        stored, offset = await post("api/uploads", params={**upload.query, "size": size}), 0
        while offset < size:
            part = upload.content[offset : offset + PART_BYTES]
            response = await post(f"api/uploads/{stored['id']}", params={"offset": offset}, data=part)
            offset = response["received"]
        return stored["id"]

    async def _request(self, method: str, path: str, changed_at: float = 0.0, **options: Any) -> Json:
        """Repeats the request until it succeeds. Raises Refused."""
        while True:
            if changed_at:
                options["json"]["waitedMs"] = int(1000 * (time.time() - changed_at))
            self._traffic.requests[path.split("/")[1]] += 1
            sent = options | self._throttled(options) if self._uplink and "data" in options else options
            try:
                async with self._http.request(method, path, **sent) as response:
                    body: Json = await response.json()
            except aiohttp.ClientError:
                await asyncio.sleep(RETRY_SECONDS)
                continue
            if response.status == HTTPStatus.OK:
                return body
            if "Retry-After" in response.headers:
                self._traffic.too_fast += 1
                await asyncio.sleep(float(response.headers["Retry-After"]))
            elif response.status != HTTPStatus.ACCEPTED:
                raise Refused(f"{path} was refused with {response.status}: {body['error']}")

    def _throttled(self, options: Json) -> Json:
        """The options that send the request's content at the speed of the uplink."""
        content, step = options["data"], math.ceil(self._uplink * UPLINK_STEP_SECONDS)

        async def pieces() -> AsyncIterator[bytes]:
            began = time.monotonic()
            for start in range(0, len(content), step):
                end = min(start + step, len(content))
                await asyncio.sleep(began + end / self._uplink - time.monotonic())
                self._traffic.changes += 1
                yield content[start:end]

        return {"data": pieces(), "headers": options["headers"] | {"Content-Length": str(len(content))}}


def _texts_in(value: object) -> str:
    """The words of a result, whichever blocks it has."""
    if isinstance(value, dict):
        return str(value["text"]) if isinstance(value.get("text"), str) else _texts_in(list(value.values()))
    return "".join(map(_texts_in, value)) if isinstance(value, list) else ""


def _shown(quiz: Json) -> Json:
    return {name: quiz[name] for name in ("quiz", "attempt", "version")}
