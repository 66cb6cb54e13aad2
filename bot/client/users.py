"""Sessions, the import of a roster, and sign-in links."""

import base64
import hmac
import secrets
from collections.abc import Iterable, Sequence
from hashlib import sha256
from typing import TYPE_CHECKING

import grpc
from google.protobuf.message import Message

from bot.client.derived import Session, User
from bot.client.errors import SESSION_ENDED, lms_error, unexpected_answer
from bot.client.reading import READ_SECONDS
from bot.client.types import ImportCounts, Receipt, from_message, to_message
from bot.client.values import LinkCode, RosterRow
from bot.client.writing import WRITE_SECONDS, Calls, post_request, receipt
from bot.core.errors import LmsError
from protos import lms_pb2

if TYPE_CHECKING:
    from protos.lms_pb2_grpc import LmsServiceAsyncStub

NONCE_BYTES = 32


class UserCalls(Calls):
    async def login(self, username: str, password: str, chat: str = "") -> Session:
        """Wrong passwords of one chat do not lock the account in other chats."""
        # Needs no request id: a retry opens a second session, and the first one does no harm.
        request = lms_pb2.LoginRequest(username=username, password=password)
        response = await self._call(lambda stub: stub.Login, request, READ_SECONDS, self._from_chat(chat))
        return from_message(Session, response)

    async def login_by_link(self, code: str) -> Session:
        """Uses up a one-time sign-in link. Raises LmsError UNAUTHENTICATED with LINK_USED or LINK_EXPIRED."""
        # All attempts send the same nonce, so that a retry gets the session of the first attempt.
        request = lms_pb2.LoginRequest(link_code=code, nonce=secrets.token_bytes(NONCE_BYTES))
        response = await self._call(lambda stub: stub.Login, request, READ_SECONDS, writes=True)
        return from_message(Session, response)

    async def check_launch(self, bot_label: str, init_data: str) -> Session:
        """Returns whom this launch of the Mini App would sign in, without a token. Raises LmsError
        UNAUTHENTICATED."""
        launch = lms_pb2.MiniAppLaunch(bot_label=bot_label, init_data=init_data, only_checks=True)
        request = lms_pb2.LoginRequest(launch=launch)
        headers = self._bearer if self._token else ()
        response = await self._call(lambda stub: stub.Login, request, READ_SECONDS, headers)
        return from_message(Session, response)

    async def login_by_launch(self, bot_label: str, init_data: str) -> Session:
        """Uses up a launch of the Mini App. Raises LmsError UNAUTHENTICATED."""
        launch = lms_pb2.MiniAppLaunch(bot_label=bot_label, init_data=init_data)
        request = lms_pb2.LoginRequest(launch=launch, nonce=secrets.token_bytes(NONCE_BYTES))
        response = await self._call(lambda stub: stub.Login, request, READ_SECONDS, writes=True)
        return from_message(Session, response)

    async def logout_others(self) -> None:
        request = lms_pb2.LogoutRequest(others=True)
        await self._call(lambda stub: stub.Logout, request, WRITE_SECONDS, self._bearer, writes=True)

    async def logout(self) -> None:
        attempts = 0

        async def attempt(stub: LmsServiceAsyncStub, seconds: float) -> None:
            nonlocal attempts
            attempts += 1
            try:
                await stub.Logout(lms_pb2.LogoutRequest(), timeout=seconds, metadata=self._bearer)
            except grpc.aio.AioRpcError as failure:
                # An earlier attempt of this call may have ended the session.
                if lms_error(failure).reason != SESSION_ENDED or attempts == 1:
                    raise

        try:
            await self._with_failover(attempt, WRITE_SECONDS, writes=True)
        except LmsError as error:
            if error.code == "UNAUTHENTICATED":
                self._nodes.unended.discard(self._token)
            else:
                self._nodes.unended.add(self._token)
            raise
        self._nodes.unended.discard(self._token)

    async def account(self) -> User:
        return await self._one(User, lms_pb2.KIND_ACCOUNT, "")

    async def users_of_all_terms(self) -> list[User]:
        return await self.in_current_term().get_all(User, with_left=True)

    async def import_roster(
        self,
        request_id: str,
        rows: Sequence[RosterRow],
        renames: Iterable[Sequence[str]] = (),
        dropped: Sequence[RosterRow] = (),
    ) -> Receipt[ImportCounts]:
        """Imports all rows or none. `renames`: pairs of an old and a new user name, changed first."""
        new = lms_pb2.NewRoster(
            rows=[to_message(lms_pb2.RosterRow, row) for row in rows],
            renames=[lms_pb2.NewName(username=old, new_username=new) for old, new in renames],
            dropped=[to_message(lms_pb2.RosterRow, row) for row in dropped],
        )
        response = await self._post(post_request(request_id, new))
        return receipt(
            response, from_message(ImportCounts, response, dropped=tuple(each.id for each in response.items))
        )

    async def _links(self, request_id: str, new: Message) -> Receipt[tuple[LinkCode, ...]]:
        response = await self._post(post_request(request_id, new))
        return receipt(response, tuple(from_message(LinkCode, link) for link in response.link_codes))

    async def _one_link(self, request_id: str, new: Message) -> Receipt[LinkCode]:
        links = await self._links(request_id, new)
        if len(links.item) != 1:
            raise unexpected_answer()
        return Receipt(links.item[0], links.index, links.term)

    async def reset_password(self, request_id: str, username: str) -> Receipt[LinkCode]:
        return await self._one_link(request_id, lms_pb2.NewPasswordReset(username=username))

    async def replace_password(self, request_id: str) -> Receipt[LinkCode]:
        """After others could read the caller's password or sign-in link: invalidates it, ends all sessions of
        the caller, and creates a new sign-in link."""
        return await self._one_link(request_id, lms_pb2.NewPasswordReplacement())

    async def own_link(self, request_id: str, bot_name: str = "") -> Receipt[LinkCode]:
        """A sign-in link for another chat of the caller, who signs in with the OpenID provider."""
        return await self._one_link(request_id, lms_pb2.NewOwnLink(bot_name=bot_name))

    async def link_group(self, request_id: str, title: str) -> str:
        """Links a group chat to the course. Returns the token of the group's own session, which only reads
        what everybody may read, and asks the tutor."""
        # The same for a repeated request, and as secret as the caller's own token.
        key = hmac.digest(self._token.encode(), f"group {request_id}".encode(), "sha256")
        group_token = base64.urlsafe_b64encode(key).rstrip(b"=").decode()
        new = lms_pb2.NewGroup(title=title, token_sha256=sha256(group_token.encode()).digest())
        await self._post(post_request(request_id, new))
        return group_token
