"""Brings a chat's drafts up to date with what the user has done with other processes and browsers."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace

from bot.adapters.web.timelines import Timelines
from bot.client import LmsClient, LmsError, Submission
from bot.commands.common.drafts import assignment_of
from bot.commands.common.replies import all_pages
from bot.core import dialog as steps
from bot.core import draft_questions, prompts
from bot.core.chat_state import ChatState, Dialog, using_locale
from bot.core.command import Registry
from bot.core.drafts import DRAFTS_MAX, part_keys, recent_draft, text_of, with_drafts
from bot.core.engine import Engine
from bot.core.i18n import _
from bot.core.last_message import RecentValues
from bot.core.messages import Incoming, Reply, Role
from bot.core.richtext import plain
from bot.standby.draft_copy import DraftCopy, merged, own_drafts, was_open
from bot.standby.draft_keeper import DraftKeeper
from bot.store import BotStore

WAIT_SECONDS = 3.0
"""Without an answer of the nodes, the chat goes on with the drafts that it has."""
LATE_COPY_SECONDS = 300.0
"""For so long after a move, the other process may save a draft that this one does not know."""


class SharedDrafts:
    """Call the methods in the chat's turn."""

    engine: Engine

    def __init__(
        self,
        client: LmsClient,
        store: BotStore,
        registry: Registry,
        timelines: Timelines,
        keeper: DraftKeeper,
        clock: Callable[[], float],
    ) -> None:
        self._client = client
        self._store = store
        self._registry = registry
        self._timelines = timelines
        self.keeper = keeper
        self._clock = clock
        self._unread: set[str] = set()
        """The chats that have not got their drafts since a move or a sign-in."""
        self._moved_at = RecentValues[float]()
        self._cards = RecentValues[tuple[int, str]]()
        """By chat and tag: the id from which on all cards show that draft, and an earlier card that does."""

    async def refresh(self, chat: str) -> None:
        """Gives the chat all drafts of its user."""
        await self._pull(chat, is_arrival=True)

    async def after_move(self, chat: str) -> None:
        """Also opens the draft that was open with the other process."""
        self._moved_at.keep(chat, self._clock(), self._clock())
        self._note_cards(chat, self._store.load(chat).drafts)
        copy = await self._pull(chat, is_arrival=True)
        self._note_cards(chat, copy.drafts if copy else ())
        await self._reopen(chat, copy)

    async def _reopen(self, chat: str, copy: DraftCopy | None) -> None:
        draft = recent_draft(self._store.load(chat), self._clock())
        if copy and draft and was_open(copy, chat, draft):
            await self.engine.resume(chat, draft)

    async def before(self, incoming: Incoming, state: ChatState) -> Incoming:
        """Prepares the chat for a message, and returns what the core is to handle."""
        chat = incoming.chat
        if incoming.press == "logout" or incoming.text.strip().lower() == "/logout":
            with suppress(TimeoutError):  # the next sign-in may be with another process
                async with asyncio.timeout(WAIT_SECONDS):
                    await self.keeper.save_now(chat)
        elif state.moved_at or chat in self._unread:  # the other process may have saved more since the move
            await self._reopen(chat, await self._pull(chat, is_arrival=True))
        elif self._clock() < (self._moved_at.get(chat, self._clock()) or 0.0) + LATE_COPY_SECONDS:
            await self.refresh(chat)
        elif state.drafts and chat in self.keeper.copied:
            await self._pull(chat, is_arrival=False)
        elif not state.drafts:
            return incoming
        if tag := self._decided_unseen(incoming):
            return replace(incoming, text="", press=draft_questions.check_again(tag))
        return incoming

    def _decided_unseen(self, incoming: Incoming) -> str:
        """The tag of the draft that the message would confirm or cut, if its card has shown other work."""
        kind, tag, *_rest = *incoming.press.split(":"), ""
        seen = int(incoming.pressed_on or 0)
        if incoming.view and not incoming.press:
            state = self._store.load(incoming.chat)
            if state.dialog and prompts.decides(self._registry, state, incoming):
                kind, tag, seen = "confirm", steps.tag(state.dialog), incoming.view.sent.message
        first_id, card = self._cards.get(f"{incoming.chat} {tag}", self._clock()) or (0, "")
        return (
            tag if kind in {"confirm", "remove", "cancel"} and seen < first_id and str(seen) != card else ""
        )

    async def _pull(self, chat: str, *, is_arrival: bool) -> DraftCopy | None:
        """Only on arrival does the chat get drafts that it has not known."""
        state = self._store.load(chat)
        if state.session is None or state.session.role is not Role.STUDENT:
            return None
        if is_arrival:
            self._unread.add(chat)
        try:
            async with asyncio.timeout(WAIT_SECONDS):
                copy = merged(self._registry.commands, await self.keeper.find(chat, state), state)
                known = {each.origin for each in state.drafts}
                others = [each.origin for each in reversed(copy.drafts) if each.origin not in known]
                known.update(others[: max(0, DRAFTS_MAX - len(known))] if is_arrival else ())
                drafts = [each for each in copy.drafts if each.origin in known]
                checked = [
                    await self._unless_handed_in(state, each, copy) if is_arrival else each for each in drafts
                ]
        except (LmsError, TimeoutError):
            return None
        self._unread.discard(chat)
        await self._install(chat, drafts, [*filter(None, checked)], is_arrival=is_arrival)
        return copy

    async def _unless_handed_in(self, state: ChatState, draft: Dialog, copy: DraftCopy) -> Dialog | None:
        """A process can die between a hand-in and its copy. After other work for the same assignment, the
        draft is kept, but is no longer recent."""
        work = await self._latest_work(state, assignment_of(draft)) if assignment_of(draft) else None
        if work is None or (work.arrived_at or work.submitted_at).timestamp() < steps.sent_at(draft):
            return draft
        text = text_of(self._registry.commands[draft.command], draft)
        files = [copy.digests.get(file.handle) for file in draft.files]
        if (work.text, [file.sha256 for file in work.files]) == (text, files):
            return None
        return replace(draft, expires_at=min(draft.expires_at, self._clock()))

    async def _latest_work(self, state: ChatState, assignment_id: str) -> Submission | None:
        client = self._client.as_user(state.token)
        try:
            attempts = await all_pages(lambda page: client.submissions(assignment_id, page=page))
        except LmsError as error:
            if error.code != "NOT_FOUND":
                raise
            return None
        return max(attempts, key=lambda each: each.attempt, default=None)

    async def _install(
        self, chat: str, found: Sequence[Dialog], drafts: Sequence[Dialog], *, is_arrival: bool
    ) -> None:
        """`drafts` are those of `found` that are not handed in."""
        before = self._store.load(chat)
        own = {each.origin: each for each in own_drafts(before)}
        same = {each.origin for each in drafts if _content(each) == _content(own.get(each.origin))}
        outdated = [each for each in own.values() if each.origin not in same]
        self._note_cards(chat, [each for each in drafts if each.origin not in same])
        if not (outdated or (is_arrival and found)):
            return
        kept = [
            replace(own[each.origin], expires_at=each.expires_at)
            if each.origin in same
            else replace(each, card="")
            for each in drafts
        ]
        of_others = [each for each in before.drafts if each.origin not in own]
        state = with_drafts(replace(before, drafts=(*of_others, *found)), (*of_others, *kept))
        for each in outdated:
            state = _without_dialogs_of(state, each)
            self._hide(chat, each)
        closed = before.dialog.origin if before.dialog and state.dialog is None else ""
        changed = next((each for each in kept if each.origin == closed), None)
        # As after a move, a text for the draft that is gone must not go to the tutor.
        self._store.save(chat, replace(state, moved_at=self._clock()) if closed and not changed else state)
        self.keeper.note(chat, state)
        if changed:
            await self.engine.resume(chat, changed)
        elif closed or len(drafts) < len(found):
            with using_locale(state):
                text = _("Your draft was handed in or deleted meanwhile. /submissions shows your work.")
                await self.engine.send(chat, Reply(plain(text)))

    def _hide(self, chat: str, draft: Dialog) -> None:
        """Deletes the card, and the marks that say that its files are not saved yet."""
        if draft.card.isdecimal():
            self._timelines.delete(chat, int(draft.card))
        for file in draft.files:
            if message := self._timelines.get(chat, int(file.message or 0)):
                self._timelines.replace(chat, replace(message, mark=""))

    def _note_cards(self, chat: str, drafts: Sequence[Dialog]) -> None:
        for each in drafts:
            self._cards.keep(
                f"{chat} {steps.tag(each)}", (self._timelines.new_id(), each.card), self._clock()
            )


def _content(draft: Dialog | None) -> object:
    return draft and (assignment_of(draft), part_keys(draft))


def _without_dialogs_of(state: ChatState, draft: Dialog) -> ChatState:
    def other(dialog: Dialog | None) -> Dialog | None:
        return dialog if dialog and dialog.origin != draft.origin else None

    repeatable = tuple(filter(other, state.repeatable))
    return replace(state, dialog=other(state.dialog), waiting=other(state.waiting), repeatable=repeatable)
