"""Sends a chat's changes of its drafts to the nodes, and shows the chat what the nodes have.

The nodes have the drafts. `ChatState.drafts` is what the chat shows, and where that differs from
`ChatState.stored_drafts`, a change is still to be sent. So a chat collects work during an outage too.

A chat reads the drafts after a move to another bot, after a sign-in, before a reminder, for /submit and
/submissions, and before each message while it has a draft. Another device sees a file that is still being
uploaded, and cannot hand in without a decision about it. The nodes also store a draft's last message and its
request (DraftCard). So after a crash, a repeated message only shows the card, and a repeated press gets the
receipt.
"""

import asyncio
from collections.abc import Callable, Container, Iterable
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import NoReturn

from bot.client import LmsClient, LmsError
from bot.client.drafts import COMMAND, as_dialog, as_message, as_stored, change_to
from bot.client.uploads import described
from bot.content.files.photos import reduced
from bot.core.chat_state import ChatState, Dialog, StoredDraft, fingerprint, using_locale
from bot.core.dispatch.progress import DIALOG_BUTTONS, own_messages
from bot.core.drafts.draft_versions import version_of
from bot.core.drafts.drafts import DRAFTS_MAX, recent_draft
from bot.core.engine import Engine
from bot.core.files.file_content import part_of, spooled
from bot.core.i18n import _
from bot.core.memory.last_message import RecentValues
from bot.core.messages import Adapter, FileRef, FileUnavailable, Incoming, Mark, Reply, Role
from bot.core.parsing.vocabulary import confirms
from bot.core.registry import Registry
from bot.core.richtext import plain
from bot.state.migrations.cluster_drafts import convert_document, without_dropped
from bot.state.standby.keeper import RETRY_SECONDS
from bot.state.store import BotStore
from protos import lms_pb2 as lms
from protos.limits import DRAFT_FILE_BYTES_MAX, FILE_BYTES_MAX
from protos.shared.logs import Logger

log = Logger(__name__)

WAIT_SECONDS = 3.0
"""Without an answer of the nodes, the chat goes on with the drafts that it has."""
UPLOAD_SECONDS = 20.0
"""A student cannot hand in before the card is there, so slower files are uploaded in the background."""
CHATS_AT_ONCE = 8
_TEMPORARY = frozenset({"UNAVAILABLE", "UNKNOWN", "RESOURCE_EXHAUSTED"})


@dataclass(eq=False, repr=False)
class NodeAttempts:
    """The engine's Attempts. Call `attach` first."""

    client: LmsClient
    store: BotStore
    registry: Registry
    adapter: Adapter
    clock: Callable[[], float]
    engine: Engine = field(init=False)

    def __post_init__(self) -> None:
        self._behind: set[str] = set()
        """The chats whose last call or upload has failed."""
        self._uploaded = RecentValues[lms.File]()
        """By `_upload_key`, until an entry names them."""

    def attach(self, engine: Engine) -> None:
        self.engine, engine.attempts = engine, self

    async def run(self) -> NoReturn:
        for chat, _session in self.store.sessions():
            if self._changes(chat, state := self.store.load(chat)) or _to_upload(state):
                self._behind.add(chat)
        while True:
            await self.catch_up()
            await asyncio.sleep(RETRY_SECONDS)

    async def catch_up(self) -> None:
        chats = iter(list(self._behind))

        async def work() -> None:
            for chat in chats:
                self._behind.discard(chat)
                try:
                    await self._upload(chat, self.store.load(chat), None)
                    async with self.engine.turn(chat):
                        await self.refresh(chat)
                except Exception:
                    log.exception("the drafts of a chat are not stored", chat=chat)

        await asyncio.gather(*(work() for _each in range(CHATS_AT_ONCE)))

    async def before(self, incoming: Incoming) -> None:
        chat, state = incoming.chat, self.store.load(incoming.chat)
        is_collecting = _drafts(state) or (state.dialog and state.dialog.command == COMMAND)
        if is_collecting or state.moved_at or chat in self._behind:
            hands_in = incoming.press.startswith(("confirm:", "repeat:"))
            if command := self.registry.commands.get(COMMAND):
                hands_in |= confirms(incoming.text.strip(), command)
            reopens = state.moved_at and not (incoming.absence or incoming.press.startswith(DIALOG_BUTTONS))
            await self.refresh(chat, reopens=bool(reopens), hands_in=hands_in)

    async def after(self, chat: str) -> None:
        if chat not in self._behind and self._changes(chat, state := self.store.load(chat), with_card=True):
            self._save_state(chat, (await self._send(chat, state, WAIT_SECONDS))[0])

    async def save(self, chat: str, state: ChatState) -> tuple[ChatState, bool]:
        small: dict[str, bytes] = {}
        try:
            async with asyncio.timeout(UPLOAD_SECONDS):
                await self._upload(chat, state, small)
        except TimeoutError:
            self._behind.add(chat)
        state, is_sent = await self._send(chat, state, max(WAIT_SECONDS, UPLOAD_SECONDS), small)
        return state, is_sent and not _to_upload(state)

    async def with_others(self, chat: str, state: ChatState) -> ChatState:
        with suppress(LmsError, TimeoutError):
            async with asyncio.timeout(WAIT_SECONDS):
                own, _dropped = await self._read(state)
            known = {each.origin for each in state.drafts} | _stored(state).keys()
            for draft in _newest(own, known, DRAFTS_MAX - 1 - len(state.drafts)):
                state = self._showing(chat, state, draft, own.index)
        return state

    async def refresh(self, chat: str, *, reopens: bool = False, hands_in: bool = False) -> None:
        """With `reopens`, the draft that was open with another process is opened again."""
        state = self.store.load(chat)
        if not (state.session and state.session.role is Role.STUDENT and COMMAND in self.registry.commands):
            return
        try:
            # A hand-in needs the nodes anyway, and must not miss a part because they are slow.
            async with asyncio.timeout(None if hands_in else WAIT_SECONDS):
                own, dropped = await self._read(state)
                sent = self._with_uploads(state)
                for change in self._changes(chat, sent, dropped=dropped):
                    own = await self.client.as_user(state.token).change_draft(change)
        except (LmsError, TimeoutError) as error:
            self._note_failure(chat, error)
            return
        self._forget_uploads(sent)
        await self._show(chat, own, hands_in=hands_in)
        if _to_upload(self.store.load(chat)) and not _to_upload(sent):
            self._behind.add(chat)  # the upload was for an entry that has moved
        recent = recent_draft(self.store.load(chat), self.clock()) if reopens else None
        if recent and any((each.key, each.card.open_in) == (recent.origin, _id(chat)) for each in own.drafts):
            await self.engine.resume(chat, recent)

    def _save_state(self, chat: str, state: ChatState) -> None:
        """It does not wait for the disk, because the nodes have what is new in it."""
        with self.store.transaction(syncs=False):
            self.store.save(chat, state)

    # --- to the nodes ---

    def _message(self, chat: str, state: ChatState, draft: Dialog) -> lms.Draft:
        """A move closes the dialog, whatever the user was doing."""
        is_open = state.moved_at or (state.dialog and state.dialog.origin == draft.origin)
        return as_message(draft, self.store.adapter, _id(chat) if is_open else "")

    def _changes(
        self, chat: str, state: ChatState, *, with_card: bool = False, dropped: Container[str] = ()
    ) -> list[lms.DraftChange]:
        """Drafts that have ended come last, because their parts may have moved into another."""
        stored, changes = _stored(state), []
        for each in _drafts(state):
            known = stored.pop(each.origin, None)
            draft = each if known else without_dropped(self.registry.commands[COMMAND], each, dropped)
            message = self._message(chat, state, draft)
            changes.append(change_to(message, known or StoredDraft(each.origin, ""), with_card=with_card))
        for known in stored.values():
            changes.append(
                change_to(lms.Draft(key=known.origin, assignment_id=known.item), known, with_card=False)
            )
        return [each for each in changes if each]

    async def _send(
        self, chat: str, state: ChatState, seconds: float, small: dict[str, bytes] | None = None
    ) -> tuple[ChatState, bool]:
        """The reply is already written, so the parts of other devices wait for the next `refresh`."""
        sent, small = self._with_uploads(state), small or {}
        try:
            async with asyncio.timeout(seconds):
                for change in self._changes(chat, sent, with_card=True):
                    change.new_file = next(
                        filter(None, (small.get(each.file.sha256) for each in change.entries)), b""
                    )
                    own = await self.client.as_user(state.token).change_draft(change)
                    draft = next((each for each in sent.drafts if each.origin == change.key), None)
                    message = self._message(chat, sent, draft) if draft else lms.Draft(key=change.key)
                    state = _with(state, change.key, draft, as_stored(message, state.username, own.index))
        except (LmsError, TimeoutError) as error:
            self._note_failure(chat, error)
            self._forget_uploads(sent, small)
            return _maybe_stored(state, self._changes(chat, state)), False
        self._forget_uploads(sent)
        return state, True

    async def _upload(self, chat: str, state: ChatState, small: dict[str, bytes] | None) -> None:
        """The last file goes into `small` instead, by its digest, if it can be a part of the next write."""
        client, files = self.client.as_user(state.token), _to_upload(state)
        for file in (each for each in files if _upload_key(state, each) not in self._uploaded):
            try:
                async with client.room_for(min(file.size, FILE_BYTES_MAX)):
                    content = await spooled(await self.adapter.fetch(file))
                media_type, content = await reduced(file, content)
                if small is not None and file is files[-1] and len(content) <= DRAFT_FILE_BYTES_MAX:
                    stored = await described(file.name, media_type, content)
                    small[stored.sha256] = part_of(content, 0, len(content))
                else:
                    stored = await client.upload(file.name, media_type, content)
            except FileUnavailable:
                continue  # the hand-in tries again, and reports it
            except LmsError as error:
                self._note_failure(chat, error)
                if error.code in _TEMPORARY:
                    return
            else:
                uploaded = lms.File(sha256=stored.sha256, media_type=media_type, size=stored.size)
                self._uploaded[_upload_key(state, file)] = uploaded

    def _with_uploads(self, state: ChatState) -> ChatState:
        def uploaded(file: FileRef) -> FileRef:
            found = None if file.sha256 else self._uploaded.get(_upload_key(state, file))
            return (
                replace(file, sha256=found.sha256, media_type=found.media_type, size=found.size)
                if found
                else file
            )

        return replace(
            state,
            drafts=tuple(replace(each, files=tuple(map(uploaded, each.files))) for each in state.drafts),
        )

    def _forget_uploads(self, state: ChatState, only: Container[str] | None = None) -> None:
        for file in (file for each in state.drafts for file in each.files):
            if file.sha256 and (only is None or file.sha256 in only):
                self._uploaded.pop(_upload_key(state, file), None)

    def _note_failure(self, chat: str, error: LmsError | TimeoutError) -> None:
        if isinstance(error, TimeoutError) or error.code in _TEMPORARY:
            self._behind.add(chat)

    # --- from the nodes ---

    async def _read(self, state: ChatState) -> tuple[lms.OwnDrafts, set[str]]:
        client = self.client.as_user(state.token)
        found = await client.drafts()
        dropped = await convert_document(client, self.registry.commands[COMMAND], found)
        return found.own, dropped

    def _showing(self, chat: str, state: ChatState, draft: lms.Draft, index: int) -> ChatState:
        """The state with the nodes' version of the draft. The same work keeps its card and its request."""
        shown = next((each for each in state.drafts if each.origin == draft.key), None)
        if shown and shown.username != state.username:
            return state
        # Another device can have moved a file to this draft before this chat has uploaded it.
        held = (*_drafts(state), *_drafts(self.store.load(chat)))
        handles = {file.handle for each in held for file in each.files if not file.is_elsewhere}
        found = as_dialog(draft, state.username, self.store.adapter, handles)
        if shown and version_of(shown) == version_of(found):
            timing = found.timing if found.timing.pressed_at and not shown.timing.refused else shown.timing
            shown = shown.with_timing(pressed_at=timing.pressed_at, refused=timing.refused)
            found = replace(shown, files=found.files, texts=found.texts).with_timing(
                sent=found.timing.sent | shown.timing.sent, typed=found.timing.typed | shown.timing.typed
            )
        known = _stored(state).get(draft.key) or as_stored(self._message(chat, state, found), "", 0)
        stored = replace(as_stored(draft, state.username, index), card=known.card)
        return _with(state, draft.key, found, known if replace(known, index=index) == stored else stored)

    async def _show(self, chat: str, own: lms.OwnDrafts, *, hands_in: bool) -> None:
        before = state = self.store.load(chat)
        found, outdated = {each.key: each for each in own.drafts}, []
        for shown in _drafts(before):
            draft = found.get(shown.origin, lms.Draft())
            is_own_request = (draft.card.request_id, draft.card.work_digest) == (
                shown.request_id,
                version_of(shown),
            )
            if draft.entries:
                state = self._showing(chat, state, draft, own.index)
            elif not (hands_in and is_own_request):  # its repetition gets the receipt
                state = _with(state, shown.origin, None, None)
            if not any(
                (each.origin, version_of(each)) == (shown.origin, version_of(shown)) for each in state.drafts
            ):
                outdated.append(shown)
                retries = (each for each in state.repeatable if each.origin != shown.origin or is_own_request)
                state = replace(state, repeatable=tuple(retries))
        known = {each.origin for each in state.drafts}
        for origin, stored in _stored(state).items():
            if origin not in known and stored.entries:
                state = _with(state, origin, None, StoredDraft(origin, state.username, own.index))
        for draft in _newest(own, known, DRAFTS_MAX - len(known)):
            state = self._showing(chat, state, draft, own.index)
        state = replace(state, has_lost_draft=state.has_lost_draft and not _drafts(state))
        if state != before:
            await self._replace_cards(chat, state, outdated)

    async def _replace_cards(self, chat: str, state: ChatState, outdated: list[Dialog]) -> None:
        origins = {each.origin for each in outdated}
        closed = state.dialog.origin if state.dialog and state.dialog.origin in origins else ""
        changed = next((each for each in state.drafts if each.origin == closed), None)
        if state.waiting and state.waiting.origin in origins:
            state = replace(state, waiting=None)
        if closed:  # as after a move, a text for a draft that is gone must not go to the tutor
            state = replace(state, dialog=None, moved_at=state.moved_at if changed else self.clock())
        self._save_state(chat, state)
        for draft in outdated:
            if draft.shown.card and self.adapter.capabilities.has_history:
                await self.adapter.delete(chat, draft.shown.card)
            elif draft.shown.card:  # Telegram deletes no old message
                self.adapter.remove_buttons(chat, draft.shown.card, DIALOG_BUTTONS)
            self.adapter.mark(chat, own_messages(file.message for file in draft.files), Mark.NONE)
        if changed:
            await self.engine.resume(chat, changed)
        elif closed:
            with using_locale(state):
                text = _("Your draft was handed in or deleted meanwhile. Your work is in /submissions.")
                await self.engine.send(chat, Reply(plain(text)))


def _id(chat: str) -> str:
    return fingerprint(chat)[:16]


def _drafts(state: ChatState) -> list[Dialog]:
    return [each for each in state.own_drafts if each.command == COMMAND]


def _stored(state: ChatState) -> dict[str, StoredDraft]:
    return {each.origin: each for each in state.stored_drafts if each.username == state.username}


def _to_upload(state: ChatState) -> list[FileRef]:
    return [file for each in _drafts(state) for file in each.files if not (file.sha256 or file.is_elsewhere)]


def _upload_key(state: ChatState, file: FileRef) -> str:
    return f"{fingerprint(state.token)} {file.message} {file.handle}"


def _newest(own: lms.OwnDrafts, known: Container[str], count: int) -> Iterable[lms.Draft]:
    others = [each for each in own.drafts if each.entries and each.key not in known]
    return sorted(others, key=lambda each: each.card.open_until_ms)[max(0, len(others) - count) :]


def _maybe_stored(state: ChatState, changes: Iterable[lms.DraftChange]) -> ChatState:
    """The nodes may have these entries, so their removal must be sent. An empty digest repeats them."""
    for change in changes:
        known = _stored(state).get(change.key) or StoredDraft(
            change.key, state.username, item=change.assignment_id
        )
        entries = known.entries | {each.key: "" for each in change.entries}
        draft = next((each for each in state.drafts if each.origin == change.key), None)
        state = _with(state, change.key, draft, replace(known, entries=entries))
    return state


def _with(state: ChatState, origin: str, draft: Dialog | None, stored: StoredDraft | None) -> ChatState:
    """Replaces a draft, also in its dialog. An empty one is remembered only while that is open."""

    def following(dialog: Dialog | None) -> Dialog | None:
        if dialog is None or draft is None or dialog.origin != origin:
            return dialog
        return replace(dialog, words=draft.words, files=draft.files, texts=draft.texts, timing=draft.timing)

    drafts = {each.origin: each for each in state.drafts} | {origin: draft}
    known = {each.origin: each for each in state.stored_drafts} | {origin: stored}
    opened = state.dialog and state.dialog.origin
    return replace(
        state,
        dialog=following(state.dialog),
        drafts=tuple(filter(None, drafts.values())),
        stored_drafts=tuple(
            each for each in known.values() if each and (each.entries or each.origin == opened)
        ),
    )
