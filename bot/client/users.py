"""Accounts, sessions, sign-in links, and the audit log."""

from __future__ import annotations

import base64
import hmac
import secrets
from collections.abc import Iterable, Sequence
from datetime import datetime
from hashlib import sha256
from typing import TYPE_CHECKING

import grpc
from google.protobuf.message import Message

from bot.client.connection import (
    READ_SECONDS,
    SESSION_ENDED,
    WRITE_SECONDS,
    Calls,
    lms_error,
    post_request,
    receipt,
    unexpected_answer,
)
from bot.client.derived import Session, User
from bot.client.terms import current_term
from bot.client.types import ImportCounts, ListSlice, Receipt, Window, from_message, to_message, to_timestamp
from bot.client.values import Audit, LinkCode, RosterRow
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
            await self._nodes.call(attempt, WRITE_SECONDS, writes=True)
        except LmsError as error:
            if error.code == "UNAUTHENTICATED":
                self._nodes.unended.discard(self._token)
            else:
                self._nodes.unended.add(self._token)
            raise
        self._nodes.unended.discard(self._token)

    async def account(self) -> User:
        return await self._one(User, lms_pb2.KIND_ACCOUNT, "")

    async def users(self, words: str = "", *, limit: int | None = None) -> list[User]:
        return await self._list(User, lms_pb2.KIND_USER, lms_pb2.Filter(words=words), limit)

    async def users_of_all_terms(self) -> list[User]:
        with current_term():
            return await self._list(User, lms_pb2.KIND_USER, lms_pb2.Filter(with_left=True))

    async def users_among(self, people: Iterable[str], *, all_terms: bool = False) -> list[User]:
        """The users whose user name, former user name, student number or e-mail address is in `people`."""
        return await self._list_of(User, lms_pb2.KIND_USER, people, with_left=all_terms)

    async def students_without_work(self, assignment_id: str, *, with_zeros: bool = False) -> list[User]:
        """The enabled students with neither a submission nor a grade. `with_zeros` adds those who got
        0 points for missing work."""
        wanted = lms_pb2.Filter(
            enabled_role=lms_pb2.ROLE_STUDENT, without_work=assignment_id, with_zeros=with_zeros
        )
        return await self._list(User, lms_pb2.KIND_USER, wanted)

    async def students_without_work_part(self, assignment_id: str, part: ListSlice) -> Window[User]:
        """Those with 0 points for missing work are among them."""
        wanted = lms_pb2.Filter(
            enabled_role=lms_pb2.ROLE_STUDENT, without_work=assignment_id, with_zeros=True
        )
        return await self._window(User, lms_pb2.KIND_USER, wanted, part)

    async def users_with_unused_links(self) -> list[User]:
        """The users who have a valid sign-in link, but neither a password nor a session."""
        return await self._list(User, lms_pb2.KIND_USER, lms_pb2.Filter(unused_link=True))

    async def users_part(self, part: ListSlice, words: str = "") -> Window[User]:
        return await self._window(User, lms_pb2.KIND_USER, lms_pb2.Filter(words=words), part)

    async def enabled_users(self, role: str, part: ListSlice, without_team: str = "") -> Window[User]:
        """`without_team`: only students without a partner for this assignment."""
        wanted = lms_pb2.Filter(enabled_role=_role(role), without_team=without_team)
        return await self._window(User, lms_pb2.KIND_USER, wanted, part)

    async def user_once_named(self, username: str) -> User | None:
        """The user who has or had this username."""
        wanted = lms_pb2.Filter(person=username)
        found = await self._list(User, lms_pb2.KIND_USER, wanted, limit=1)
        return next(iter(found), None)

    async def user(self, username: str) -> User:
        return await self._one(User, lms_pb2.KIND_USER, username)

    async def audit(
        self,
        person: str = "",
        object_: str = "",
        since: datetime | None = None,
        *,
        by_operator: bool = False,
        limit: int | None = None,
    ) -> list[Audit]:
        """The newest first. `person` is the author, `object_` the item or user that was changed."""
        wanted = lms_pb2.Filter(
            person=person,
            object=object_,
            since=to_timestamp(since),
            operator=by_operator,
        )
        return await self._list(Audit, lms_pb2.KIND_AUDIT, wanted, limit)

    async def add_user(
        self, request_id: str, username: str, display_name: str, role: str, password: str
    ) -> Receipt[User]:
        """Without a password the user signs in with a link first."""
        new = lms_pb2.NewUser(
            username=username, display_name=display_name, role=_role(role), password=password
        )
        return await self._write(User, request_id, new)

    async def import_roster(
        self, request_id: str, rows: Sequence[RosterRow], renames: Iterable[Sequence[str]] = ()
    ) -> Receipt[ImportCounts]:
        """Imports all rows or none. `renames`: pairs of an old and a new user name, changed first."""
        new = lms_pb2.NewRoster(
            rows=[to_message(lms_pb2.RosterRow, row) for row in rows],
            renames=[lms_pb2.NewName(username=old, new_username=new) for old, new in renames],
        )
        response = await self._post(post_request(request_id, new))
        return receipt(response, from_message(ImportCounts, response))

    async def make_links(self, request_id: str, usernames: Sequence[str]) -> Receipt[tuple[LinkCode, ...]]:
        """Creates a one-time sign-in link for each user, and revokes their earlier ones."""
        return await self._links(request_id, lms_pb2.NewLinkCodes(usernames=usernames))

    async def make_links_for_newcomers(self, request_id: str) -> Receipt[tuple[LinkCode, ...]]:
        """Creates links for all users who have no password, no session and no valid link."""
        return await self._links(request_id, lms_pb2.NewLinkCodes(newcomers=True))

    async def _links(self, request_id: str, new: Message) -> Receipt[tuple[LinkCode, ...]]:
        response = await self._post(post_request(request_id, new))
        return receipt(response, tuple(from_message(LinkCode, link) for link in response.link_codes))

    async def _one_link(self, request_id: str, new: Message) -> Receipt[LinkCode]:
        links = await self._links(request_id, new)
        if len(links.item) != 1:
            raise unexpected_answer()
        return Receipt(links.item[0], links.index, links.term)

    async def set_password(self, request_id: str, old_password: str, new_password: str) -> Receipt[User]:
        """Sets the caller's password and ends their other sessions. `old_password` is empty if there is
        none."""
        new = lms_pb2.NewPassword(old_password=old_password, new_password=new_password)
        return await self._write(User, request_id, new)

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

    async def start_teaching(self, request_id: str) -> Receipt[User]:
        """Makes the caller, an administrator, an instructor as well."""
        return await self._write(User, request_id, lms_pb2.NewTeaching())

    async def rename(
        self, request_id: str, username: str, new_username: str, display_name: str = ""
    ) -> Receipt[User]:
        """An empty `display_name` does not change it."""
        new = lms_pb2.NewName(username=username, new_username=new_username, display_name=display_name)
        return await self._write(User, request_id, new)

    async def set_disabled(self, request_id: str, username: str, disabled: bool) -> Receipt[User]:
        return await self._write(User, request_id, lms_pb2.NewDisabling(username=username, disabled=disabled))


def _role(name: str) -> lms_pb2.Role.ValueType:
    return lms_pb2.Role.Value(f"ROLE_{name.upper()}")
