"""Deletes what the bot has stored about people whom the classroom has erased.

The nodes know only when the last erasure was, not whose. So after each one, the bot checks which of the users
in its state still exist. That needs the session of an instructor or an administrator; without one, it forgets
everybody who is not signed in, unless it has a proof of their account.
"""

import asyncio
import re
import sqlite3
from collections.abc import Callable, Iterable, Mapping, Set
from contextlib import AbstractAsyncContextManager, nullcontext, suppress
from dataclasses import replace
from hashlib import sha256
from pathlib import Path

from bot.client import LmsClient, LmsError, User
from bot.client.errors import exhausted
from bot.core.chat_state import ChatState, Dialog
from bot.core.engine import Engine
from bot.core.errors import ignoring
from bot.core.messages import Adapter, Handler, Incoming, Role
from bot.core.waiting import wait_at_most
from bot.state.store import BotStore
from protos.shared.logs import Logger

log = Logger(__name__)

POLL_SECONDS = 10.0
CHECK_SECONDS_MAX = 5.0
"""When the bot starts or ends, and before a sign-in."""
LATE_SECONDS = 60.0
"""A message that is written so long after an erasure can still name the person."""
_USERNAME = re.compile(r"[\w.-]*\w")
_CRITERION = re.compile(r"\.\d+$")
"""It follows the user name in the call that rates a teammate."""

Turn = Callable[[str], AbstractAsyncContextManager[None]]
"""Engine.turn."""


class ErasedPeople:
    """Covers the chats of all adapters in the store, because some may never run again."""

    def __init__(self, client: LmsClient, store: BotStore, history: Path) -> None:
        """`history` is the file with the lines that were typed at the console."""
        self.turn: Turn = lambda chat: nullcontext()
        self.on_erasure: Callable[[], None] = lambda: None
        """Drops what this process has in memory and would store or send later."""
        self._known_ms = store.last_erasure_ms()
        """The last erasure that this process has handled. Another one may share the store."""
        self._confirmed_ms = 0
        """The last erasure that a sign-in has found."""
        self._client = client
        self._store = store
        self._history = history
        self._forgetting = asyncio.Lock()

    async def run(self) -> None:
        """Until it is cancelled."""
        while True:
            await asyncio.sleep(POLL_SECONDS)
            await self._check()

    async def check_briefly(self) -> None:
        await wait_at_most(CHECK_SECONDS_MAX, self._check())

    def guard(self, handle: Handler, engine: Engine, adapter: Adapter) -> Handler:
        """Protects the engine's sign-ins and drafts, and returns the handler for the adapter."""
        has_history = adapter.capabilities.has_history
        if has_history:
            engine.before_sign_in = self._require_forgotten

        async def guarded(incoming: Incoming) -> None:
            if has_history and self._store.load(incoming.chat).session is None:
                await self.check_briefly()  # so that a sign-in need not be refused
            await handle(incoming)
            if engine.attempts is None:
                await self.keep_proof(incoming.chat)

        return guarded

    async def _require_forgotten(self) -> None:
        """Call it before a chat gets the history of a user name, which may have been an erased person's.
        Raises LmsError until the bot has handled every erasure. It waits for no chat's turn."""
        self._confirmed_ms = await self._client.confirmed_erasure_ms()
        if self._confirmed_ms > self._known_ms:
            raise exhausted(maybe_saved=False)

    async def keep_proof(self, chat: str) -> None:
        """Lets drafts that the nodes do not have outlast the erasure of somebody else."""
        state = self._store.load(chat)
        if not (state.session and state.own_drafts) or state.username in state.account_proofs:
            return
        with suppress(LmsError, TimeoutError):
            async with self.turn(chat), asyncio.timeout(CHECK_SECONDS_MAX):
                if key := await self._client.as_user(state.token).storage_key():
                    latest = self._store.load(chat)
                    proofs = {**latest.account_proofs, state.username: sha256(key).hexdigest()}
                    self._store.save(chat, replace(latest, account_proofs=proofs))

    async def _check(self) -> None:
        try:
            erased_ms = max(await self._client.last_erasure_ms(), self._confirmed_ms)
            async with self._forgetting:
                if erased_ms > min(self._known_ms, self._store.last_erasure_ms()):
                    self.on_erasure()
                    await self._forget(erased_ms)
                    self._store.finish_erasure(erased_ms)
                    self._known_ms = erased_ms
        except (LmsError, OSError, sqlite3.OperationalError) as error:
            log.warning("erased people are not forgotten yet", why=str(error))

    async def _forget(self, erased_ms: int) -> None:
        chats = self._chats()
        known = {name for store, chat in chats for name in _usernames(store, chat)}
        existing, staff = await self._signed_in(store.load(chat) for store, chat in chats)
        students = {user.username for user in existing if user.role == Role.STUDENT.value}
        if staff is not None:
            last_uses = _last_uses(chats)
            found = await staff.get_for(User, known | self._store.history.classmates(), with_left=True)
            existing += [user for user in found if not _is_new_owner(user, last_uses)]
        gone = known - {name for user in existing for name in (user.username, *user.former_usernames)}
        owners = {
            proof: name for store, chat in chats for name, proof in store.load(chat).account_proofs.items()
        }
        remaining = await self._client.remaining_accounts(list(owners))
        # An erased account and the next one can have the same user name.
        gone -= set(owners.values()) - {name for proof, name in owners.items() if proof not in remaining}
        # Otherwise this may be a student's own machine, with the export that they have made.
        if staff is not None:
            for path in self._store.downloads_of(gone):
                path.unlink(missing_ok=True)
        await self._forget_in_each(chats, gone)
        # The end of their session may have moved their history to another chat meanwhile.
        chats = self._chats()
        await self._forget_in_each([each for each in chats if _usernames(*each) & gone], gone)
        # What staff have read can be about anybody, and an unused user name may have a new owner by now.
        until = erased_ms / 1000 + LATE_SECONDS
        self._store.history.keep_only(students, until)
        in_use = {handle for store, chat in chats for handle in store.files_in_use([chat])}
        self._store.files.keep_only(students, in_use)
        since = {
            name: user.created_at.timestamp() if user.created_at else 0.0
            for user in existing
            for name in (user.username, *user.former_usernames)
        }
        with self._store.transaction():
            for key in self._store.history.forget_classmates(since, until) - in_use:
                self._store.files.remove(key)
        if self._history.exists():
            self._history.write_bytes(b"")

    def _chats(self) -> list[tuple[BotStore, str]]:
        stores = self._store.of_all_adapters()
        return [(store, chat) for store in stores for chat in store.chats() if not _is_group(store, chat)]

    async def _forget_in_each(self, chats: Iterable[tuple[BotStore, str]], gone: Set[str]) -> None:
        for store, chat in chats:
            async with self.turn(chat):
                _forget_in(store, chat, gone)

    async def _signed_in(self, states: Iterable[ChatState]) -> tuple[list[User], LmsClient | None]:
        """The users whose sessions are valid, and the client of one who may see all users."""
        users: list[User] = []
        staff: LmsClient | None = None
        for session in [state.session for state in states if state.session is not None]:
            client = self._client.as_user(session.token)
            with ignoring("UNAUTHENTICATED"):
                users.append(await client.account())
                staff = staff if session.role is Role.STUDENT else client
        return users, staff


def _is_group(store: BotStore, chat: str) -> bool:
    session = store.load(chat).session
    return session is not None and session.role is Role.GROUP


def _usernames(store: BotStore, chat: str) -> set[str]:
    """The user names of everybody who has used the chat."""
    state = store.load(chat)
    owners = [state.username, *state.account_proofs, *(each.username for each in state.dialogs)]
    return {*owners, *store.usernames_in(chat)} - {""}


def _last_uses(chats: Iterable[tuple[BotStore, str]]) -> dict[str, float]:
    """By user name. An earlier use proves nothing: a request to join is older than its account."""
    uses = [(store.load(chat).active_at, name) for store, chat in chats for name in _usernames(store, chat)]
    return {name: at for at, name in sorted(uses)}


def _is_new_owner(user: User, last_uses: Mapping[str, float]) -> bool:
    """An erased person's user name can be given again while the bot is down."""
    used_at = max(last_uses.get(name, 0.0) for name in (user.username, *user.former_usernames))
    return user.created_at is not None and 0 < used_at < user.created_at.timestamp()


def _forget_in(store: BotStore, chat: str, gone: Set[str]) -> None:
    """Others lose only dialogs that name an erased person."""

    def names_gone(texts: Iterable[str]) -> bool:
        words = (word for text in texts for word in _USERNAME.findall(text))
        return any(word in gone or _CRITERION.sub("", word) in gone for word in words)

    def kept(dialog: Dialog | None) -> Dialog | None:
        # A draft is somebody's work.
        is_about_them = dialog is not None and not dialog.origin and names_gone(dialog.all_words)
        return None if dialog is None or dialog.username in gone or is_about_them else dialog

    users = _usernames(store, chat)
    store.forget_users(chat, users & gone, lambda command: names_gone([command]))
    if users and users <= gone:
        store.forget_chat(chat)
        return
    state = store.load(chat)
    remaining = replace(
        state,
        session=None if state.session and state.session.username in gone else state.session,
        dialog=kept(state.dialog),
        waiting=kept(state.waiting),
        drafts=tuple(filter(kept, state.drafts)),
        stored_drafts=tuple(each for each in state.stored_drafts if each.username not in gone),
        repeatable=tuple(filter(kept, state.repeatable)),
        later=tuple(
            each
            for each in state.later
            if each.username not in gone
            and not names_gone([each.suggested, *(word for row in each.rows for word in row.values())])
        ),
        prompts=tuple(
            replace(each, key="", call="") if names_gone([each.call]) else each for each in state.prompts
        ),
        account_proofs={name: proof for name, proof in state.account_proofs.items() if name not in gone},
    )
    if remaining != state:
        store.save(chat, remaining)
