"""Posts about accounts, for which the accepting node hashes a password or creates one-time codes."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import KW_ONLY, dataclass
from functools import partial

from lms_cluster.api.auth import Caller, PasswordCheck, Passwords, digest, new_token, require_permission
from lms_cluster.api.limits import Deadline
from lms_cluster.classroom.mail.links import signs_in_by_mail
from lms_cluster.classroom.people.accounts import credentials_of, is_connected
from lms_cluster.classroom.people.authentications import require_recent_sign_in
from lms_cluster.classroom.people.sign_in_links import LINK_MS, links_in_force, users_without_access
from lms_cluster.classroom.rules_versions import PROOF_VERSION
from lms_cluster.errors import invalid_field
from lms_cluster.node.replication import Proposer, Reader
from protos import lms_pb2 as lms
from protos.command_pb2 import AddUser, Command, CreateLinkCodes, LinkCodeDigest, ResetPassword
from protos.limits import LINK_CODES_MAX
from storage.state.history import applied_index
from storage.state.idempotency import find_outcome

OWN_LINK_MS = 10 * 60 * 1000
Codes = dict[str, str]
"""One-time codes by username."""


@dataclass(eq=False, repr=False)
class AccountWrites:
    proposer: Proposer
    reader: Reader
    passwords: Passwords
    check: PasswordCheck
    _: KW_ONLY
    has_provider: bool

    def __post_init__(self) -> None:
        self.kinds = {
            "user": self._add_user,
            "link_codes": self._create_link_codes,
            "password": self._set_password,
            "password_reset": self._reset_password,
            "password_replacement": self._replace_password,
            "own_link": self._create_own_link,
        }
        """The handler for each field of PostRequest."""

    async def _add_user(
        self, request: lms.PostRequest, token_sha256: bytes, deadline: Deadline
    ) -> lms.PostResponse:
        await require_permission(self.reader, token_sha256, "add_user", deadline)
        new = request.user
        roles = frozenset({new.role})
        password_hash = await self.passwords.hash(new.password, "password", roles) if new.password else ""
        command = self.proposer.command_for(request, token_sha256)
        command.add_user.CopyFrom(
            AddUser(
                username=new.username,
                display_name=new.display_name,
                role=new.role,
                password_hash=password_hash,
            )
        )
        return await self.proposer.propose(command, deadline)

    async def _create_link_codes(
        self, request: lms.PostRequest, token_sha256: bytes, deadline: Deadline
    ) -> lms.PostResponse:
        await require_permission(self.reader, token_sha256, "create_link_codes", deadline)
        command = self.proposer.command_for(request, token_sha256)
        usernames: Iterable[str] = request.link_codes.usernames
        if request.link_codes.newcomers:
            # At most one batch; a further request creates codes for the rest.
            newcomers = await self.reader.read(partial(users_without_access, self.reader.now_ms()))
            usernames = newcomers[:LINK_CODES_MAX]
        codes = [(username, new_token()) for username in usernames]
        command.create_link_codes.CopyFrom(
            CreateLinkCodes(
                codes=[_link_code_digest(*code) for code in codes],
                lifetime_ms=LINK_MS,
                newcomers=request.link_codes.newcomers,
            )
        )
        return await self._with_codes(command, dict(codes), deadline)

    async def _reset_password(
        self, request: lms.PostRequest, token_sha256: bytes, deadline: Deadline
    ) -> lms.PostResponse:
        await require_permission(self.reader, token_sha256, "reset_password", deadline)
        command = self.proposer.command_for(request, token_sha256)
        username = request.password_reset.username
        return await self._with_new_link(command, command.reset_password, username, deadline)

    async def _replace_password(
        self, request: lms.PostRequest, token_sha256: bytes, deadline: Deadline
    ) -> lms.PostResponse:
        principal = await require_permission(self.reader, token_sha256, "replace_password", deadline)
        # The new link gives the whole account, so the caller must have just shown the exposed secret.
        self._require_recent_sign_in(token_sha256)
        command = self.proposer.command_for(request, token_sha256)
        return await self._with_new_link(command, command.replace_password, principal.username, deadline)

    async def _create_own_link(
        self, request: lms.PostRequest, token_sha256: bytes, deadline: Deadline
    ) -> lms.PostResponse:
        principal = await require_permission(self.reader, token_sha256, "create_own_link", deadline)
        command, code = self.proposer.command_for(request, token_sha256), new_token()
        command.create_own_link.code_sha256 = digest(code)
        command.create_own_link.lifetime_ms = OWN_LINK_MS
        if self.proposer.rules_version() >= PROOF_VERSION:
            command.create_own_link.passwords_off = not self.passwords.allowed_for(principal.roles)
        return await self._with_codes(command, {principal.username: code}, deadline)

    async def _with_new_link(
        self, command: Command, reset: ResetPassword, username: str, deadline: Deadline
    ) -> lms.PostResponse:
        """`reset` is the part of `command` that gets the link."""
        code = new_token()
        reset.CopyFrom(ResetPassword(code=_link_code_digest(username, code), lifetime_ms=LINK_MS))
        return await self._with_codes(command, {username: code}, deadline)

    async def _set_password(
        self, request: lms.PostRequest, token_sha256: bytes, deadline: Deadline
    ) -> lms.PostResponse:
        principal = await require_permission(self.reader, token_sha256, "set_password", deadline)
        new = request.password
        password_hash = await self.passwords.hash(new.new_password, "new_password", principal.roles)
        is_retry = self.reader.read_now(partial(has_stored_outcome, principal.username, request.request_id))
        if not is_retry:  # after the first attempt, the old password is no longer valid
            await self._check_old(principal.username, new.old_password, token_sha256)
            if new.old_password == new.new_password:
                raise invalid_field("new_password", "PASSWORD_UNCHANGED")
        command = self.proposer.command_for(request, token_sha256)
        command.set_password.password_hash = password_hash
        return await self.proposer.propose(command, deadline)

    async def _check_old(self, username: str, password: str, token_sha256: bytes) -> None:
        """Somebody without a password signs in again instead, if they can do that by themselves. Raises
        LmsError INVALID_FIELD, SIGN_IN_NOT_RECENT, and LOCKED after too many wrong ones."""
        known = self.reader.read_now(lambda: credentials_of(username))
        if known is not None and not known.password_hash:
            if password:
                raise invalid_field("old_password", "PASSWORD_NOT_SET")
            if self.reader.read_now(partial(self._can_sign_in_again, username)):
                self._require_recent_sign_in(token_sha256)
            return
        session = Caller("", token_sha256.hex())
        if not await self.check.matches(username, known, password, session):
            raise invalid_field("old_password", "PASSWORD_WRONG")

    def _can_sign_in_again(self, username: str) -> bool:
        return (self.has_provider and is_connected(username)) or signs_in_by_mail(username)

    def _require_recent_sign_in(self, token_sha256: bytes) -> None:
        self.reader.read_now(partial(require_recent_sign_in, token_sha256, self.reader.now_ms()))

    async def _with_codes(self, command: Command, codes: Codes, deadline: Deadline) -> lms.PostResponse:
        """Adds the one-time codes to the response. A retry gets the first outcome, in which its own codes are
        not valid."""
        response = await self.proposer.propose(command, deadline)
        digests = {username: digest(code) for username, code in codes.items()}
        in_force = self.reader.read_now(lambda: links_in_force(list(digests.values())))
        for link in response.link_codes:
            if digests.get(link.username) in in_force:
                link.code = codes[link.username]
        return response


def has_stored_outcome(username: str, request_id: str) -> bool:
    return find_outcome(username, request_id, applied_index()) is not None


def _link_code_digest(username: str, code: str) -> LinkCodeDigest:
    return LinkCodeDigest(username=username, code_sha256=digest(code))
