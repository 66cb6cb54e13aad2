"""Brings the store up to date with the records in the cluster. The store may be empty, or outdated."""

import asyncio
import time
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial

from bot.client import FoundChat, LmsClient, LmsError
from bot.core.chat_state import (
    NEXT_MESSAGE,
    ChatState,
    Session,
    Settings,
    fingerprint,
    using_locale,
    with_username,
)
from bot.core.command import Command
from bot.core.dialogs.access import asks_secret
from bot.core.dispatch import moves
from bot.core.engine import Engine
from bot.core.messages import ChatGone, Reply, Role
from bot.core.retries import send_with_retry
from bot.core.richtext import plain
from bot.state.standby.keeper import RETRY_SECONDS, position
from bot.state.standby.seals import Content, Seal
from bot.state.store import BotStore, Notified
from protos.lms_pb2 import ChatRecord
from protos.shared.logs import Logger

log = Logger(__name__)

Opened = tuple[FoundChat, Content]


def with_record(state: ChatState, found: FoundChat, token: str) -> ChatState:
    """The state with the record's session or request to join, and with its settings if those are newer."""
    if found.has_ended:
        state = replace(state, session=None)
    elif found.user is None or not (found.cursor or token == state.token):
        # If the request was approved, the user is still to be told.
        state = replace(state, session=None, join_token=token)
    else:
        if token == state.token:
            state = with_username(state, found.user.username)
        else:
            state = replace(state, changes=(), past_term=0, past_term_name="")
        join_token = "" if token == state.join_token else state.join_token
        state = replace(state, session=Session.of(found.user, token, ""), join_token=join_token)
    # Earlier releases have not dated the settings.
    has_none = state.settings == Settings() and not state.settings.changed_ms
    is_newer = has_none or found.settings.changed_ms > state.settings.changed_ms
    settings = found.settings if is_newer else state.settings
    return replace(
        state,
        settings=settings,
        language=state.language or found.app_language,
        browser_zone=state.browser_zone or found.browser_zone,
    )


def note_move(store: BotStore, chat: str, state: ChatState, now: float) -> None:
    """Saves the state of a chat that another bot has served."""
    store.keep_on_reply(chat, NEXT_MESSAGE, "")
    store.save(chat, moves.after_move(state, now))


class SealedChats:
    """The chats of a service whose bots have one secret."""

    def __init__(
        self,
        client: LmsClient,
        store: BotStore,
        seal: Seal,
        commands: Mapping[str, Command],
        mini_app_bot_id: int = 0,
    ) -> None:
        """With `mini_app_bot_id`, the users of private chats can sign in to that bot's Mini App."""
        self._mini_app_bot_id = mini_app_bot_id
        self._commands = commands
        self._client = client
        self._store = store
        self._seal = seal

    def describe(self, chat: str, state: ChatState) -> ChatRecord:
        record = position(self._store.first_position(chat, state.session) if state.session else Notified())
        has_draft = bool(state.own_drafts) or state.has_lost_draft
        content = Content(chat, state.access, has_draft, secrets_until=self._secrets_until(state))
        record.key, record.sealed = self._seal.key, self._seal.close(content)
        if self._mini_app_bot_id and int(chat) > 0:  # a private chat has the id of its user
            record.telegram_bot_id, record.telegram_user_id = self._mini_app_bot_id, int(chat)
        return record

    def _secrets_until(self, state: ChatState) -> float:
        dialog = state.dialog
        command = self._commands.get(dialog.command) if dialog else None
        return dialog.expires_at if dialog and command and asks_secret(command) else state.secrets_until

    async def restore(self, *, after_another: bool) -> None:
        """`after_another`: another bot has acted since this store was last used. Only then does it wait
        for the nodes."""
        while True:
            try:
                return self._restore(await self._client.chats_with(self._seal.key), after_another)
            except LmsError as error:
                log.warning("the chats are not restored yet", why=str(error))
                if not after_another:
                    return None
            await asyncio.sleep(RETRY_SECONDS)

    def _restore(self, all_found: Sequence[FoundChat], after_another: bool) -> None:
        by_chat: defaultdict[str, list[Opened]] = defaultdict(list)
        for found in all_found:
            if content := self._seal.open(found.sealed):
                by_chat[content.chat].append((found, content))
        chat_of = {session.token: chat for chat, session in self._store.sessions()}
        with self._store.transaction():
            for chat, records in by_chat.items():
                # A group gets a new id when it grows.
                if (known_as := chat_of.get(records[-1][1].token, chat)) != chat:
                    if not after_another:
                        continue
                    self._store.move(known_as, chat)
                self._restore_chat(chat, records, after_another)

    def _restore_chat(self, chat: str, records: Sequence[Opened], after_another: bool) -> None:
        """The latest record decides, unless the store knows what has happened after it."""
        before, (found, content) = self._store.load(chat), records[-1]
        is_signed_out = fingerprint(content.token) == before.signed_out
        found = replace(found, has_ended=found.has_ended or is_signed_out)
        is_unsaved = bool(before.access) and all(before.access != each.token for _found, each in records)
        is_later = is_unsaved and found.has_ended and not after_another
        has_ended_here = found.has_ended and content.token == before.token and not after_another
        # The next command of such a chat says that its session has ended.
        state = before if is_later or has_ended_here else with_record(before, found, content.token)
        self._client.unended_sessions.update(
            each.token
            for old, each in records
            if old.user and not old.has_ended and each.token != state.access
        )
        has_advanced = self._advance(chat, found)
        is_outdated = has_advanced or (state.access, state.settings) != (before.access, before.settings)
        if after_another or is_outdated:
            has_lost_draft = (content.has_draft or state.has_lost_draft) and not found.has_ended
            secrets_until = max(state.secrets_until, content.secrets_until)
            state = replace(state, has_lost_draft=has_lost_draft, secrets_until=secrets_until)
            note_move(self._store, chat, state, time.time())

    def _advance(self, chat: str, found: FoundChat) -> bool:
        """Moves the position in the notifications to that of the record. Returns whether it was behind."""
        if found.user is None or not found.cursor:
            return False
        names = (found.user.username, *found.user.former_usernames)
        known = next(
            (each for name in names if (each := self._store.notified(chat, name)).cursor), Notified()
        )
        cursor = max(found.cursor, known.cursor or found.cursor, key=_order)
        ahead = frozenset(each for each in known.ahead | found.ahead if _order(each) > _order(cursor))
        self._store.save_notified(chat, found.user.username, Notified(cursor, ahead))
        return cursor != known.cursor


def _order(cursor: str) -> tuple[int, ...]:
    return tuple(map(int, cursor.split(".")))


async def recover_drafts(store: BotStore, engine: Engine) -> None:
    """Reads the drafts that chats had with another bot. Reports missing ones, also in quiet hours,
    because the work may be due."""
    for chat, session in list(store.sessions()):
        if session.role is Role.GROUP or not store.load(chat).has_lost_draft:
            continue
        try:
            async with engine.turn(chat):
                if engine.attempts:
                    await engine.attempts.refresh(chat)
                if (state := store.load(chat)).has_lost_draft:
                    with using_locale(state):
                        await send_with_retry(partial(engine.send, chat, Reply(plain(moves.LOST_DRAFT))))
                    store.save(chat, replace(store.load(chat), has_lost_draft=False))
        except ChatGone:
            log.info("a chat no longer receives messages", chat=chat)
        except Exception:
            log.exception("a chat was not told of its lost draft", chat=chat)
