"""Brings a chat's drafts up to date with what the user has done with other bots and in other browsers."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace

from bot.client import LmsClient, LmsError, Submission
from bot.core import dialog as steps
from bot.core.chat_state import ChatState, Dialog, using_locale
from bot.core.draft_versions import version_of
from bot.core.drafts import DRAFTS_MAX, part_keys, recent_draft, text_of, with_drafts
from bot.core.engine import Engine
from bot.core.errors import ignoring
from bot.core.file_content import collected
from bot.core.i18n import _
from bot.core.messages import Adapter, FileRef, Incoming, Mark, Reply, Role, StoredFile
from bot.core.progress import DIALOG_BUTTONS
from bot.core.registry import Registry
from bot.core.richtext import plain
from bot.core.waiting import wait_at_most
from bot.replies.drafts import assignment_of
from bot.state.standby.draft_copy import SERVICES, DraftCopy, merged, read, was_open
from bot.state.standby.draft_keeper import DraftKeeper
from bot.state.store import BotStore
from documents.large_files import Content

WAIT_SECONDS = 3.0
"""Without an answer of the nodes, the chat goes on with the drafts that it has."""


@dataclass(eq=False, repr=False)
class SharedDrafts:
    """The engine's DraftCopies. Call `attach` first, and the other methods in the chat's turn."""

    client: LmsClient
    store: BotStore
    registry: Registry
    adapter: Adapter
    keeper: DraftKeeper
    clock: Callable[[], float]
    engine: Engine = field(init=False)

    def __post_init__(self) -> None:
        self._unread: set[str] = set()
        """The chats that have not got their drafts since a move or a sign-in."""

    def attach(self, engine: Engine) -> None:
        self.engine, engine.draft_copies = engine, self

    async def save_locally(self, chat: str, state: ChatState) -> None:
        with self.store.transaction(syncs=False):
            self.store.save(chat, state)
        await self.store.sync()

    async def save(self, chat: str, state: ChatState) -> bool:
        return await self.keeper.save(chat, state)

    def after(self, chat: str) -> None:
        self.keeper.note(chat)

    async def download(self, state: ChatState, file: FileRef) -> Content | None:
        digest = (await self.keeper.find(state)).digests.get(file.handle)
        return (
            await collected(self.client.as_user(state.token).read(StoredFile("", digest))) if digest else None
        )

    async def refresh(self, chat: str) -> None:
        await self._pull(chat, is_arrival=True)

    async def after_move(self, chat: str) -> None:
        """Also opens the draft that was open with the other process."""
        await self._reopen(chat, await self._pull(chat, is_arrival=True))

    async def _reopen(self, chat: str, copy: DraftCopy | None) -> None:
        draft = recent_draft(self.store.load(chat), self.clock())
        if copy and draft and was_open(copy, chat, draft):
            await self.engine.resume(chat, draft)

    async def before(self, incoming: Incoming) -> None:
        chat, state = incoming.chat, self.store.load(incoming.chat)
        # A hand-in needs the nodes anyway, and must not miss a part because they are slow.
        is_patient = incoming.press.startswith("confirm:")
        if incoming.press == "logout" or incoming.text.strip().lower() == "/logout":
            # The next sign-in may be with another process.
            await wait_at_most(WAIT_SECONDS, self.keeper.save_noted(chat))
        elif state.moved_at or chat in self._unread:  # the other process may have saved more since the move
            copy = await self._pull(chat, is_arrival=True, is_patient=is_patient)
            if not (incoming.absence or incoming.press.startswith(DIALOG_BUTTONS)):
                await self._reopen(chat, copy)
        elif state.own_drafts:
            await self._pull(chat, is_arrival=False, is_patient=is_patient)

    async def begun_elsewhere(self, state: ChatState, *, reads: bool) -> Sequence[Dialog]:
        if state.session is None or state.session.role is not Role.STUDENT:
            return ()
        seen = merged(self.registry.commands, self._seen_last(state, self.store.adapter), state)
        if not (reads or _unknown(seen, state, DRAFTS_MAX - 1)):
            return ()
        try:
            async with asyncio.timeout(WAIT_SECONDS):
                copy = merged(self.registry.commands, await self._find_on_arrival(state), state)
                others = _unknown(copy, state, DRAFTS_MAX - 1)
                return [*filter(None, [await self._unless_handed_in(state, each, copy) for each in others])]
        except (LmsError, TimeoutError):
            return ()

    def is_in_other_service(self, state: ChatState, draft: Dialog) -> bool:
        copies = [self._seen_last(state, each) for each in SERVICES if each != self.store.adapter]
        return any(assignment_of(each) == assignment_of(draft) for copy in copies for each in copy.drafts)

    def _seen_last(self, state: ChatState, service: str) -> DraftCopy:
        saved = self.client.as_user(state.token).recent_drafts()
        return read(self.registry.commands, saved, state.username, service) if saved else DraftCopy(service)

    async def _find_on_arrival(self, state: ChatState) -> DraftCopy:
        """Another chat of the user may have ended a draft, and not have saved that yet."""
        saved = await self.keeper.find(state)
        if not _unknown(merged(self.registry.commands, saved, state), state, DRAFTS_MAX):
            return saved
        for chat, session in self.store.sessions():
            if session.username == state.username and session.token != state.token:
                await self.keeper.save_noted(chat)
        return await self.keeper.find(state)

    async def _pull(self, chat: str, *, is_arrival: bool, is_patient: bool = False) -> DraftCopy | None:
        """Only on arrival does the chat get drafts that it has not known."""
        state = self.store.load(chat)
        if state.session is None or state.session.role is not Role.STUDENT:
            return None
        if is_arrival:
            self._unread.add(chat)
        try:
            async with asyncio.timeout(None if is_patient else WAIT_SECONDS):
                saved = await (self._find_on_arrival if is_arrival else self.keeper.find)(state)
                copy = merged(self.registry.commands, saved, state)
                others = _unknown(copy, state, DRAFTS_MAX) if is_arrival else []
                known = {each.origin for each in (*state.drafts, *others)}
                drafts = [each for each in copy.drafts if each.origin in known]
                checked = [
                    await self._unless_handed_in(state, each, copy) if is_arrival else each for each in drafts
                ]
        except (LmsError, TimeoutError):
            return None
        self._unread.discard(chat)
        if state.has_lost_draft and saved.drafts:
            self.store.save(chat, replace(self.store.load(chat), has_lost_draft=False))
        await self._install(chat, drafts, [*filter(None, checked)], is_arrival=is_arrival)
        return copy

    async def _unless_handed_in(self, state: ChatState, draft: Dialog, copy: DraftCopy) -> Dialog | None:
        """A process can die between a hand-in and its copy. After other work for the same assignment, the
        draft is kept, but is no longer recent."""
        work = await self._latest_work(state, assignment_of(draft)) if assignment_of(draft) else None
        if work is None or (work.arrived_at or work.submitted_at).timestamp() < steps.sent_at(draft):
            return draft
        text = text_of(self.registry.commands[draft.command], draft)
        files = [copy.digests.get(file.handle) for file in draft.files]
        if (work.text, [file.sha256 for file in work.files]) == (text, files):
            return None
        return replace(draft, expires_at=min(draft.expires_at, self.clock()))

    async def _latest_work(self, state: ChatState, assignment_id: str) -> Submission | None:
        with ignoring("NOT_FOUND"):
            attempts = await self.client.as_user(state.token).submissions(assignment_id)
            return max(attempts, key=lambda each: each.attempt, default=None)
        return None

    async def _install(
        self, chat: str, found: Sequence[Dialog], drafts: Sequence[Dialog], *, is_arrival: bool
    ) -> None:
        """`drafts` are those of `found` that are not handed in."""
        before = self.store.load(chat)
        own = {each.origin: each for each in before.own_drafts}
        same = {each.origin for each in drafts if _content(each) == _content(own.get(each.origin))}
        outdated = [each for each in own.values() if each.origin not in same]
        if not (outdated or (is_arrival and found)):
            return
        kept = [
            replace(own[each.origin], expires_at=each.expires_at)
            if each.origin in same
            else each.with_shown(card="")
            for each in drafts
        ]
        of_others = [each for each in before.drafts if each.origin not in own]
        state = with_drafts(replace(before, drafts=(*of_others, *found)), (*of_others, *kept))
        for each in outdated:
            state = _without_dialogs_of(state, each)
        closed = before.dialog.origin if before.dialog and state.dialog is None else ""
        changed = next((each for each in kept if each.origin == closed), None)
        # As after a move, a text for the draft that is gone must not go to the tutor.
        self.store.save(chat, replace(state, moved_at=self.clock()) if closed and not changed else state)
        self.keeper.note(chat)
        for each in outdated:
            await self._retire_card(chat, each)
        if changed:
            await self.engine.resume(chat, changed)
        elif closed or len(drafts) < len(found):
            with using_locale(state):
                text = _("Your draft was handed in or deleted meanwhile. /submissions shows your work.")
                await self.engine.send(chat, Reply(plain(text)))

    async def _retire_card(self, chat: str, draft: Dialog) -> None:
        """Removes the card or its buttons, and the marks that say that its files are not saved yet."""
        if draft.shown.card and self.adapter.capabilities.has_history:
            await self.adapter.delete(chat, draft.shown.card)
        elif draft.shown.card:  # Telegram deletes no old message
            self.adapter.remove_buttons(chat, draft.shown.card, DIALOG_BUTTONS)
        self.adapter.mark(chat, [file.message for file in draft.files if file.message], Mark.NONE)


def _unknown(copy: DraftCopy, state: ChatState, total_max: int) -> list[Dialog]:
    """Returns the newest drafts that the chat lacks and has room for."""
    known = {each.origin for each in state.drafts}
    others = [each for each in copy.drafts if each.origin not in known]
    return others[max(0, len(known) + len(others) - total_max) :]


def _content(draft: Dialog | None) -> object:
    return draft and (version_of(draft), part_keys(draft), draft.timing.pressed_at, draft.timing.refused)


def _without_dialogs_of(state: ChatState, draft: Dialog) -> ChatState:
    def other(dialog: Dialog | None) -> Dialog | None:
        return dialog if dialog and dialog.origin != draft.origin else None

    repeatable = tuple(filter(other, state.repeatable))
    return replace(state, dialog=other(state.dialog), waiting=other(state.waiting), repeatable=repeatable)
