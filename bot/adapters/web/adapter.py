"""The Adapter of the web chat: turns what a page posts into an Incoming, and replies into messages."""

import asyncio
import re
import time
from collections.abc import Awaitable, Callable, Container, Coroutine, Sequence
from contextlib import suppress
from contextvars import Context, ContextVar
from dataclasses import asdict, dataclass, field, replace
from functools import partial
from itertools import takewhile
from typing import Any

from bot.adapters.web import drawing, forms, sources, tasks
from bot.adapters.web.arrivals import Arrivals
from bot.adapters.web.browsers import ADAPTER, Browsers
from bot.adapters.web.field_times import WAIT_SECONDS
from bot.adapters.web.idle_time import IdleTime
from bot.adapters.web.kept_archives import encoded_members
from bot.adapters.web.live_polls import LivePolls
from bot.adapters.web.overviews import Overviews
from bot.adapters.web.place_reads import PlaceReads
from bot.adapters.web.recipients import Recipients
from bot.adapters.web.records import Records
from bot.adapters.web.retractions import Retractions
from bot.adapters.web.settings import WebSettings
from bot.adapters.web.timelines import NEWEST, Timelines
from bot.client import Event, LivePoll, LmsClient
from bot.client.classmates import ON_CLASSMATES
from bot.client.reads import READS
from bot.core.chat_state import ChatState, Session
from bot.core.context import PROGRESS_LINE
from bot.core.declarations.arg_kinds import SecretArg
from bot.core.dialogs import access
from bot.core.dispatch import dispatcher
from bot.core.dispatch.action_runner import ActionCall, ActionOutcome
from bot.core.dispatch.progress import ONCE_BUTTONS, own_messages, works_once
from bot.core.drafts import draft_versions
from bot.core.engine import Engine
from bot.core.i18n import _
from bot.core.memory.last_message import RecentValues
from bot.core.messages import (
    Awaited,
    Capabilities,
    FileRef,
    FileUnavailable,
    Handler,
    Incoming,
    Mark,
    OutgoingFile,
    Refused,
    Reply,
    Role,
    SentForm,
    StreamedReply,
    web_link,
)
from bot.core.parsing.parser import BadLine
from bot.core.phrases import shorten
from bot.core.registry import Registry
from bot.core.richtext import plain
from bot.core.turn.conversation import ChatConversation
from bot.core.turn.dialog_steps import lasts_until, source_messages, tag
from bot.state.attempts import NodeAttempts
from bot.state.group_commit import without_sync
from bot.state.history import Json, Message
from bot.state.kept_files import NoRoom
from bot.state.store import BotStore
from documents.large_files import Content

QUOTED_CHARACTERS_MAX = 100
RECENT_MESSAGES = 4
PIECE_SECONDS = 0.15
"""A reply that is being written is sent at most so often."""
QUICK_SECONDS = 0.3
"""The changes of a chat wait so long for the reply to a new message. Its sender's page shows it already."""
STOP_SECONDS = 8.0
PICTURE_TYPES = frozenset({"image/png", "image/jpeg", "image/gif", "image/webp"})

_PLAIN_CALL = re.compile(r"[a-z]+(:[A-Z][0-9]{1,9})?")


@dataclass(slots=True)
class _Turn:
    """What the core has done about one message."""

    first_id: int
    """The id of the user's message. Those of the replies are larger."""
    is_hidden: bool
    """The replies are not shown."""
    opens: str = ""
    """The press, if it only asks for a list or an item."""
    """What the fields get instead of a message."""
    is_transient: bool = False
    has_saved: bool = False
    changes_place: bool = False
    """A new or an edited reply says that something was saved."""
    waits: bool = False
    """A reply waits for the next message. That ends the open dialog without saving it."""
    edited: set[str] = field(default_factory=set)
    form: str = ""
    """The message whose form was sent. The reply takes its place."""
    step: tasks.Step | None = None
    """Set while a request of a task is handled."""
    classmates: set[str] = field(default_factory=set)
    """Those whose items were read."""


_turn: ContextVar[_Turn | None] = ContextVar("turn", default=None)


@dataclass(eq=False, repr=False)
class WebAdapter:
    """`serve` answers browsers until it is cancelled. Call `attach` before `run`."""

    name = ADAPTER
    capabilities = Capabilities(
        deletes=True,
        edits=True,
        has_history=True,
        streams_files=True,
        draws_forms=True,
        syncs_store=True,
    )
    store: BotStore
    registry: Registry
    client: LmsClient
    settings: WebSettings
    serve: Callable[[WebAdapter], Awaitable[None]]
    clock: Callable[[], float] = time.time
    engine: Engine = field(init=False)
    _handle: Handler = field(init=False)

    def __post_init__(self) -> None:
        self.timelines = Timelines(self.store, self.clock)
        self.browsers = Browsers(self.store, self.timelines, self.clock)
        self.place_reads = PlaceReads(self.client)
        self.overviews = Overviews(self.registry, self.timelines, self.place_reads, self.clock)
        self.polls = LivePolls(self.timelines, self.clock)
        self.retractions = Retractions(self.client, self.store, self.timelines, self.registry)
        self.recipients = Recipients(self.registry, self.store, self.clock)
        self.records = Records(self.client, self.store, self.browsers, self.timelines, self.clock)
        self.attempts = self.records.attempts = NodeAttempts(
            self.client, self.store, self.registry, self, self.clock
        )
        self.is_stopping = False
        self.arrivals = Arrivals()
        self.idle_time = IdleTime()
        self._running: dict[str, asyncio.Task[Any]] = {}
        self._quick_until: dict[str, float] = {}
        self._syncing: set[str] = set()
        """The chats whose message is handled, and waits for the disk."""
        self._sheet_requests = RecentValues[str](self.clock)
        """By chat and message: the requests with files from a sheet, which the conversation does not show."""
        self._draft_tasks = RecentValues[Json | None](self.clock)
        """By chat, the task of a draft's card that is being replaced, as after a change on another device."""

    def attach(self, engine: Engine) -> None:
        self.engine = self.records.engine = engine
        self.attempts.attach(engine)
        engine.on_reader, engine.expire_file = self._follow, self.store.files.expire
        engine.on_handled, engine.on_event = self._note_handled, self._note_event

    def _note_event(self, chat: str, event: Event) -> None:
        self.idle_time.note_event()
        self.retractions.note_event(chat, event)
        if isinstance(event.item, LivePoll):
            self.polls.show(chat, event.item)
        else:
            self.overviews.note_event(chat, event)

    def _note_handled(self, conversation: ChatConversation, before: ChatState) -> None:
        self._syncing.add(conversation.incoming.chat)
        self.overviews.note_message(conversation, before)
        self.recipients.note_message(conversation)

    def _follow(self, chat: str, session: Session | None) -> None:
        turn = _turn.get()
        self.overviews.forget(chat)
        self.polls.forget(chat)
        self.retractions.forget(chat)
        self.browsers.follow(chat, session, turn.first_id if turn else NEWEST)
        if session is not None:
            self.records.note_approval(chat, session.since)

    async def run(self, handle: Handler) -> None:
        self._handle = handle
        try:
            await self.serve(self)
        finally:
            # Their pages send them again.
            running = list(self._running.values())
            for task in running:
                task.cancel()
            await asyncio.gather(*running, return_exceptions=True)

    async def prepare_stop(self) -> None:
        """Call it while the server still listens: after that, browsers look for their drafts elsewhere."""
        self.is_stopping = True
        with suppress(TimeoutError):
            async with asyncio.timeout(STOP_SECONDS):
                if self._running:
                    await asyncio.wait(self._running.values(), timeout=STOP_SECONDS / 4)
                await self.attempts.catch_up()

    # --- from the page ---

    def running(self, chat: str) -> asyncio.Task[Any] | None:
        """The task that handles a message or an action of the chat now."""
        return self._running.get(chat)

    async def until_quick_reply(self, chat: str) -> None:
        """Waits if a message of the chat has just begun, so that a page gets it together with its reply."""
        if (task := self._running.get(chat)) and (seconds := self._quick_until[chat] - time.monotonic()) > 0:
            await asyncio.wait([task], timeout=seconds)

    async def until_durable(self, chat: str) -> None:
        """Waits if the chat's last message is handled, but not on the disk yet."""
        if chat in self._syncing and (task := self._running.get(chat)):
            await asyncio.wait([task])

    def asked_secret(self, state: ChatState) -> str:
        """ "current" or "new" if the bot waits for a password; otherwise empty."""
        command = self.registry.commands.get(state.dialog.command) if state.dialog else None
        arg = command.arg(state.dialog.asking) if command and state.dialog else None
        if command is None or arg is None or not isinstance(arg, SecretArg):
            return ""
        return "current" if access.signs_in(command) or arg.name.startswith("old") else "new"

    def credentials(self, state: ChatState) -> Json | None:
        """Whose password the bot waits for, and whether it leads to a new one."""
        if not (state.dialog and self.asked_secret(state)):
            return None
        is_new = not access.signs_in(self.registry.commands[state.dialog.command])
        return {"username": state.dialog.words.get("username", state.username), "isNew": is_new}

    def is_command(self, text: str) -> bool:
        call = dispatcher.parse_command(text.strip())
        return call is not None and call.name in self.registry.commands

    def with_own_parts(self, press: Incoming, state: ChatState, requests: Container[str]) -> Incoming:
        """Hand in can be pressed while messages of the same tab are on their way, and then includes them.
        The press has waited behind them, which must not make it late. `requests` are the ids of the tab's
        latest messages."""
        draft = state.dialog
        if not (draft and draft.origin and press.press.startswith(f"confirm:{tag(draft)}:")):
            return press
        later = (
            each for each in own_messages(source_messages(draft)) if int(each) > int(press.pressed_on or 0)
        )
        own = {each for each in later if self._request_of(press.chat, each) in requests}
        command = self.registry.commands[draft.command]
        if own and press.delay.typed_at:
            last_part = max(draft.timing.sent.get(each, press.sent_at) for each in own)
            press = replace(press, sent_at=max(last_part, press.delay.typed_at, press.sent_at - WAIT_SECONDS))
        return replace(press, press=draft_versions.including(press.press, command, draft, own))

    def _request_of(self, chat: str, message: str) -> str:
        sent = self._find(chat, message)
        return sent.request if sent else self._sheet_requests.get(f"{chat} {message}", "")

    def added_to(self, chat: str, state: ChatState, request_id: str) -> str:
        """The tag of the open dialog, if that has text or files from this request."""
        if state.dialog is None:
            return ""
        parts = (self._find(chat, each) for each in own_messages(source_messages(state.dialog)))
        return tag(state.dialog) if any(each and each.request == request_id for each in parts) else ""

    def receive(
        self, incoming: Incoming, *, hides_replies: bool = False, page_task: str = ""
    ) -> asyncio.Task[None]:
        """Has the core handle a message, while no other of the chat is running. The task goes on if the
        connection is lost."""
        chat, state = incoming.chat, self.store.load(incoming.chat)
        replied, turn = self._find(chat, incoming.reply_to), _Turn(self.timelines.new_id(), hides_replies)
        command = self.registry.command_of(incoming.press)
        if page_task:
            turn.step = tasks.step_of(self.registry, state, incoming, page_task, turn.first_id)
        elif command and not command.confirm and _PLAIN_CALL.fullmatch(incoming.press):
            turn.opens = incoming.press
        incoming = replace(
            incoming,
            message="" if incoming.press else str(turn.first_id),
            reply_to=incoming.reply_to if replied else "",
            replied=replied.text if replied else "",
            sent_at=incoming.sent_at or self.clock(),
        )
        source = self._find(chat, incoming.pressed_on) if incoming.text else None
        if source and forms.is_in(source):
            incoming = replace(incoming, form=SentForm(forms.zone_of(source), forms.present_in(source)))
            turn.form = incoming.pressed_on
        if incoming.text and incoming.pressed_on and incoming.files:
            self._sheet_requests[f"{chat} {incoming.message}"] = incoming.request_id
        is_typed = incoming.message and not (incoming.pressed_on or hides_replies)
        if is_typed and not self._may_be_secret(state, incoming.text):
            # In memory only, until the core has seen that it is neither a password nor a sign of distress.
            own = self._own_message(incoming, state, replied)
            stamp = turn.step.stamp() if turn.step else None
            self.timelines.add(chat, replace(own, task=stamp), transient=True)
        return self._start(chat, self._answer(incoming, state, turn))

    def act(self, incoming: Incoming, call: ActionCall) -> asyncio.Task[ActionOutcome]:
        """Has the core run an action, under the same conditions as a message in `receive`."""

        async def run() -> ActionOutcome:
            READS.set({})
            try:
                with self.idle_time.busy():
                    outcome = await self.engine.act(incoming, call)
                await self.store.sync()
            finally:
                self._syncing.discard(incoming.chat)
            return outcome

        return self._start(incoming.chat, run())

    def _start[T](self, chat: str, work: Coroutine[None, None, T]) -> asyncio.Task[T]:
        task = asyncio.create_task(work, context=Context())
        self._running[chat], self._quick_until[chat] = task, time.monotonic() + QUICK_SECONDS

        def forget(_done: object) -> None:
            del self._running[chat], self._quick_until[chat]

        # The callbacks of a task run in a row, so the next message begins only after those of the caller.
        task.add_done_callback(forget)
        return task

    async def _answer(self, incoming: Incoming, before: ChatState, turn: _Turn) -> None:
        chat = incoming.chat
        _turn.set(turn)
        READS.set({})
        ON_CLASSMATES.set(turn.classmates.update)
        PROGRESS_LINE.set(partial(self._show_progress, chat))
        try:
            with self.idle_time.busy():
                await self._handle(incoming)
            after = self.store.load(chat)
            own = self._find(chat, incoming.message)
            if own and not turn.is_transient:
                self.timelines.add(chat, own)
            if works_once(incoming.press) and incoming.pressed_on not in turn.edited:
                self.remove_buttons(chat, incoming.pressed_on, ONCE_BUTTONS)
            if turn.opens and not (incoming.pressed_on or before.dialog or after.dialog):
                self._delete_earlier_copy(chat, turn)
            self._remove_outdated_form(chat, before, after, turn)
            if turn.step and turn.changes_place:
                self.overviews.note_change(chat)
            if after.settings.language != before.settings.language:
                self.timelines.reset(chat)
            await self.store.sync()
        finally:
            turn.step = None  # work in the background inherits the turn
            self._syncing.discard(chat)
            self.timelines.wake(chat)

    def _show_progress(self, chat: str, line: str) -> None:
        if line:
            self.timelines.writing[chat] = drawing.spans(plain(line))
        else:
            self.timelines.writing.pop(chat, None)
        self.timelines.wake(chat)

    def _delete_earlier_copy(self, chat: str, turn: _Turn) -> None:
        """The same place of the bar again replaces its reply, if nothing has followed that."""
        command, (messages, _more) = self.registry.command_of(turn.opens), self.timelines.before(chat)
        said = [each for each in messages if each.kind != "notification"]
        if not (command and command.aside and said and said[-1].id > turn.first_id and not said[-1].kind):
            return
        earlier = reversed([each for each in said if each.id < turn.first_id])
        for each in takewhile(lambda each: each.opened_by == turn.opens and not each.kind, earlier):
            self.timelines.delete(chat, each.id)

    def _remove_outdated_form(self, chat: str, before: ChatState, after: ChatState, turn: _Turn) -> None:
        """Its values are saved, or a later message of the same dialog has them."""
        left, now_open = before.dialog, after.dialog
        if left is None or (now_open and now_open.shown.card == left.shown.card):
            return
        is_saved = turn.has_saved and not turn.waits and self.clock() < lasts_until(left)
        if now_open.shown.form == left.shown.form if now_open else is_saved:
            self._change(chat, left.shown.card, forms.removed)

    def _may_be_secret(self, state: ChatState, text: str) -> bool:
        if self.asked_secret(state) and not self.is_command(text):
            return True
        call = dispatcher.parse_command(text.strip())
        try:
            return call is not None and dispatcher.may_hold_secret(call, text.strip(), self.registry)
        except BadLine:
            return access.may_hold_secret(self.registry, text)

    def _own_message(self, incoming: Incoming, state: ChatState, replied: Message | None) -> Message:
        files = [
            _file(each.name, each.media_type, each.size, each.media_type in PICTURE_TYPES, key=each.handle)
            for each in incoming.files
        ]
        quoted = None
        if replied and not self.timelines.is_transient(incoming.chat, replied.id):
            quoted = {"id": replied.id, "text": shorten(replied.text, QUOTED_CHARACTERS_MAX)}
        return Message(
            int(incoming.message),
            self.browsers.reader(incoming.chat, state.username),
            own=True,
            spans=drawing.spans(plain(incoming.text)),
            files=files,
            request=incoming.request_id,
            reply_to=quoted,
        )

    # --- Adapter ---

    async def send(self, chat: str, reply: Reply) -> tuple[str, ...]:
        turn = _turn.get()
        if turn is not None and turn.is_hidden and not reply.refused:
            return ()
        message = await self._message(chat, reply)
        if turn is None and tasks.shows_draft(message):
            message = replace(message, task=self._draft_tasks.pop(chat, None))
        if reply.is_summary and not message.task:
            recent = self.timelines.before(chat)[0][-RECENT_MESSAGES:]
            if any(each.spans == message.spans for each in recent):
                return ()
        message = replace(message, id=self.timelines.new_id(), opened_by=turn.opens if turn else "")
        self.timelines.add(chat, message, transient=reply.transient)
        self.retractions.note_sent(chat, message)
        if turn is not None:
            turn.has_saved |= reply.saved
            # A remark, such as that another dialog has expired, can be followed by a refusal.
            goes_on = reply.saved or reply.buttons or reply.awaits is Awaited.SECRET
            if turn.form and (forms.is_in(message) or (goes_on and not (reply.refused or reply.transient))):
                await self.delete(chat, turn.form)
        return (str(message.id),)

    async def edit(self, chat: str, message: str, reply: Reply) -> tuple[str, ...]:
        old = self._find(chat, message)
        if old is None or old.own:
            return () if reply.delivery.finishes else await self.send(chat, reply)
        if reply.saved and not reply.delivery.finishes and self._is_buried_card(chat, old):
            sent = await self.send(chat, reply)
            self.timelines.delete(chat, old.id)
            return sent
        new = replace(await self._message(chat, reply), id=old.id, opened_by=old.opened_by)
        if reply.delivery.finishes:
            classmates = sorted({*old.classmates, *new.classmates})
            new = replace(old, spans=new.spans, blocks=new.blocks, buttons=new.buttons, classmates=classmates)
        if turn := _turn.get():
            turn.edited.add(message)
        else:
            new = replace(new, task=old.task, sources=new.sources or old.sources)
        self.timelines.replace(chat, new)
        self.retractions.note_sent(chat, new)
        return (message,)

    def _is_buried_card(self, chat: str, message: Message) -> bool:
        """Whether it asks for a confirmation above newer messages. Users look for the receipt at the end."""
        is_card = any(
            each["data"].startswith(("confirm:", "anyway:")) for row in message.buttons for each in row
        )
        return is_card and any(each.id > message.id for each in self.timelines.before(chat)[0])

    async def stream(self, chat: str, reply: StreamedReply) -> tuple[str, ...]:
        shown_at = 0.0
        try:
            async for piece in reply.pieces:
                self.timelines.writing[chat] = drawing.spans(piece)
                if time.monotonic() - shown_at >= PIECE_SECONDS:
                    shown_at = time.monotonic()
                    self.timelines.wake(chat)
        finally:
            self.timelines.writing.pop(chat, None)
        return await self.send(chat, reply.final)

    async def delete(self, chat: str, message: str) -> None:
        if found := self._find(chat, message):
            if _turn.get() is None and tasks.shows_draft(found):
                self._draft_tasks[chat] = found.task
            self.timelines.delete(chat, found.id)

    def mark(self, chat: str, messages: Sequence[str], mark: Mark) -> None:
        for message in messages:
            self._change(
                chat, message, lambda old: replace(old, mark="" if mark is Mark.NONE else mark.value)
            )

    def remove_buttons(self, chat: str, message: str, data: Sequence[str]) -> None:
        def without(old: Message) -> Message:
            rows = ([each for each in row if not each["data"].startswith(tuple(data))] for row in old.buttons)
            left = replace(old, buttons=[row for row in rows if row])
            if "cancel:" not in data:
                return left
            return forms.ended(
                replace(left, blocks=[each for each in left.blocks if each["kind"] != "Sheet"])
            )

        self._change(chat, message, without)

    def close_question(self, chat: str, messages: Sequence[str]) -> None:
        for message in messages:
            self.remove_buttons(chat, message, [""])

    async def fetch(self, file: FileRef) -> Content:
        try:
            return await asyncio.to_thread(self.store.files.content, file.handle)
        except OSError:
            gone = _("I no longer have {name}. Please send it again.", name=file.name)
            raise FileUnavailable(gone) from None

    def sign_in_link(self, code: str) -> str:
        return web_link(self.settings.url, code)

    def _find(self, chat: str, message: str) -> Message | None:
        return self.timelines.get(chat, int(message)) if message.isdecimal() else None

    def _change(self, chat: str, message: str, change: Callable[[Message], Message]) -> None:
        with suppress(OSError):
            if (old := self._find(chat, message)) and (new := change(old)) != old:
                self.timelines.replace(chat, new)

    async def _message(self, chat: str, reply: Reply) -> Message:
        """The reply as a message without an id. Raises Refused if its files cannot be kept."""
        if turn := _turn.get():
            turn.is_transient |= reply.transient
            turn.changes_place |= reply.saved
            turn.waits |= bool(reply.next_message)
        reader = self.browsers.reader(
            chat, self.store.username(chat) if reply.delivery.reader is None else reply.delivery.reader
        )
        kinds = {
            "notification": reply.is_notification,
            "refusal": reply.refused,
            "saved": reply.saved and reply.is_receipt,
        }
        answers_request = not (reply.is_notification or reply.is_about_earlier)
        message = Message(
            0,
            reader,
            spans=drawing.spans(reply.text),
            blocks=drawing.blocks(reply.text),
            buttons=drawing.buttons(reply),
            files=[await self._kept(chat, reader, each) for each in reply.files],
            document=asdict(reply.document) if reply.document else None,
            place=asdict(reply.place) if reply.place else None,
            kind=next((kind for kind, applies in kinds.items() if applies), ""),
            takes_reply=bool(reply.on_reply),
            proofs=drawing.proofs(reply),
            classmates=sorted(reply.delivery.classmates.union(turn.classmates if turn else ())),
            task=turn.step.stamp(reply) if turn and turn.step and answers_request else None,
        )
        return replace(message, sources=self._sources_of(chat, reply, message))

    def _sources_of(self, chat: str, reply: Reply, message: Message) -> list[Json]:
        """Staff may read what is hidden, so their replies need none."""
        if reply.delivery.events:
            return sources.of_notification(reply)
        reads, session = READS.get(), self.store.load(chat).session
        is_for_student = message.username and session and session.role is Role.STUDENT
        return sources.of_reply(reply, message, reads) if reads and is_for_student else []

    async def _kept(self, chat: str, username: str, file: OutgoingFile) -> Json:
        described = file.name, file.media_type, file.size, file.picture
        if file.stored is not None:
            return _file(*described, stored=asdict(file.stored))
        content = encoded_members(file.stream.members) if file.stream else file.content

        def write(key: str) -> None:
            with self.store.files.create(key) as opened:
                opened.write(content)

        try:
            key = self.add_file(chat, username, FileRef(file.name, file.media_type, len(content), ""))
            await asyncio.to_thread(write, key)
        except (NoRoom, OSError) as error:
            raise Refused("there is no room on the disk for the file of a reply") from error
        return _file(*described, key=key, listsMembers=file.stream is not None)

    def add_file(self, chat: str, username: str, file: FileRef) -> str:
        """Returns the key of a new kept file. Its row is durable after the next `sync`. Raises NoRoom."""
        in_use = self.store.files_in_use({chat, *self.store.files.chats_of(username)})
        with without_sync(self.store.database):
            return self.store.files.add(chat, username, file, self.clock(), in_use)


def _file(name: str, media_type: str, size: int, picture: bool, **source: object) -> Json:
    return {"name": name, "mediaType": media_type, "size": size, "picture": picture, **source}
