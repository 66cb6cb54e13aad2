"""Notifies those who wait for approval of the decision, and signs them in.

They have no session, and so no event stream. One call asks for all of them. The token of a request is in the
state of its chat until the message is sent, so a restart loses nothing.
"""

import asyncio
from collections.abc import Container
from dataclasses import replace

from bot.client import JoinState, JoinStatus, LmsClient, LmsError
from bot.commands.invitations.join import REJECTED, approved
from bot.commands.routing import Notice
from bot.core.chat_state import Session, using_locale
from bot.core.declarations.sign_in_ways import PASSWORDS_AND_LINKS, SignInWays
from bot.core.engine import Engine
from bot.core.i18n import _
from bot.core.messages import ChatGone, Reply
from bot.core.retries import send_with_retry
from bot.notifications.event_messages import as_message
from bot.state.store import BotStore, StoreFailed
from protos.shared.logs import Logger

log = Logger(__name__)

POLL_SECONDS = 1.0


class Approvals:
    def __init__(
        self, client: LmsClient, store: BotStore, engine: Engine, ways: SignInWays = PASSWORDS_AND_LINKS
    ) -> None:
        self._ways = ways
        self._client = client
        self._store = store
        self._engine = engine
        self._concluding: set[str] = set()

    async def run(self, only: Container[str] | None = None) -> None:
        """Checks all waiting chats, or `only` these, until it is cancelled."""
        async with asyncio.TaskGroup() as tasks:
            while True:
                await asyncio.sleep(POLL_SECONDS)
                for chat, token, status in await self._decided(only):
                    # A chat that is slow delays no other.
                    self._concluding.add(chat)
                    tasks.create_task(self._conclude(chat, token, status))

    async def check(self, chat: str) -> None:
        """Checks one chat before its message is handled: the user may just have been approved."""
        for decided in await self._decided(None, chat):
            await self._conclude(*decided)

    async def _decided(self, only: Container[str] | None, one: str = "") -> list[tuple[str, str, JoinStatus]]:
        """The chats that need not wait any longer, with their tokens. `one`: the only chat to read."""
        try:
            waiting = [
                (chat, token, is_signed_in)
                for chat, token, is_signed_in in self._store.join_tokens(one)
                if chat not in self._concluding and (only is None or chat in only)
            ]
            if not waiting:
                return []
            statuses = await self._client.join_statuses([token for _chat, token, _signed_in in waiting])
        except (LmsError, StoreFailed) as error:
            log.warning("cannot check the requests to join", why=str(error))
            return []
        return [
            (chat, token, status)
            for (chat, token, is_signed_in), status in zip(waiting, statuses, strict=True)
            if is_signed_in or status.state is not JoinState.WAITING
        ]

    async def _conclude(self, chat: str, token: str, status: JoinStatus) -> None:
        """After an error, the next round tries again."""
        try:
            async with self._engine.turn(chat):
                if self._store.load(chat).join_token == token:
                    await self._end_waiting(chat, token, status)
        except LmsError as error:
            log.warning("a request to join has to wait", chat=chat, why=str(error))
        except Exception:
            log.exception("a request to join failed", chat=chat)
        finally:
            self._concluding.discard(chat)

    async def _end_waiting(self, chat: str, token: str, status: JoinStatus) -> None:
        state = replace(self._store.load(chat), join_token="")
        if state.session is not None:
            # They have signed in by another way.
            await self._client.withdraw_join_request(token, chat)
            self._store.save(chat, state)
            return
        if status.session is None:
            # A message of this chat may have asked meanwhile.
            (status,) = await self._client.join_statuses([token])
        with using_locale(state):
            if status.state is JoinState.WAITING:
                return
            if status.state is JoinState.REJECTED:
                await self._send(chat, as_message(Notice(_("Your request was not approved"), str(REJECTED))))
            if (granted := status.session) is not None:
                await self._engine.before_sign_in()
                user = granted.user
                session = Session.of(user, token, granted.first_cursor)
                # An open dialog can only be one to sign in or to join.
                state = replace(
                    state,
                    session=session,
                    ended_token="",
                    dialog=None,
                    changes=(),
                    past_term=0,
                    past_term_name="",
                )
                welcome = as_message(approved(user, self._ways))
                await self._send(chat, replace(welcome, menu=session.roles).for_reader(user.username))
        self._store.save(chat, state)
        self._engine.on_reader(chat, state.session)
        self._engine.on_session(chat, state.session)

    async def _send(self, chat: str, message: Reply) -> None:
        try:
            await send_with_retry(lambda: self._engine.send(chat, message))
        except ChatGone:
            log.info("a chat no longer receives messages", chat=chat)
