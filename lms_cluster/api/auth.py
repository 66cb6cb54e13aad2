"""Passwords, session tokens, signing in and out."""

import asyncio
import base64
import hmac
import secrets
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from hashlib import sha256
from unicodedata import normalize

from argon2 import PasswordHasher
from argon2.exceptions import InvalidHashError, VerificationError

from lms_cluster.api.errors import Context
from lms_cluster.api.init_data import verified
from lms_cluster.api.limits import WRONG_PER_ADDRESS_MAX, Admission, Deadline, LoginLimiter
from lms_cluster.classroom.course.details import course_zone
from lms_cluster.classroom.operations import COMMANDS
from lms_cluster.classroom.people.accounts import (
    Credentials,
    credentials_of,
    existing_user,
    unseen_cursor,
    user_item,
)
from lms_cluster.classroom.people.mini_app_sessions import chat_session, require_fresh, was_opened_from
from lms_cluster.classroom.people.sign_in_links import may_sign_in_by_link
from lms_cluster.classroom.permissions import ADMINISTRATOR, Principal, Roles
from lms_cluster.errors import LmsError, invalid_field, lms_error
from lms_cluster.node.replication import Proposer, Reader
from protos import lms_pb2 as lms
from protos.command_pb2 import Command, CreateSession, EndSession
from protos.limits import PASSWORD_CHARACTERS_MAX, PASSWORD_CHARACTERS_MIN
from protos.shared.logs import Logger
from storage.state.events import Cursor

TOKEN_BYTES = 32
SCHEME = "Bearer "
HEADER_CHARACTERS_MAX = 256
HASHES_AT_ONCE = 2
HASHES_WAITING_MAX = 64
HASHER = PasswordHasher(time_cost=2, memory_cost=19 * 1024, parallelism=1)
USERNAME_CHARACTERS_MAX = 64
"""Longer names do not exist, and get no record in the limiter."""
LINK_CODE_CHARACTERS_MAX = 64
NONCE_BYTES = 32
CHAT_HEADER = "homeroom-chat"
COMPARE_HEADER = "homeroom-compare-password"

_log = Logger(__name__)


def new_token() -> str:
    return secrets.token_urlsafe(TOKEN_BYTES)


def token_for_link(link_code: str, nonce: bytes) -> str:
    """The session token of a sign-in by a one-time link. All attempts with the same nonce get the same token,
    so a lost response does not lose the link."""
    return base64.urlsafe_b64encode(hmac.digest(nonce, link_code.encode(), "sha256")).rstrip(b"=").decode()


def _nonce_of(request: lms.LoginRequest) -> bytes:
    """Raises LmsError INVALID_FIELD."""
    if request.nonce and len(request.nonce) != NONCE_BYTES:
        raise invalid_field("nonce", "WRONG_LENGTH", expected=NONCE_BYTES, sent=len(request.nonce))
    return request.nonce or secrets.token_bytes(NONCE_BYTES)


def digest(token: str) -> bytes:
    """SHA-256. Tokens are random, so a fast hash is safe."""
    return sha256(token.encode()).digest()


def session_token_sha256(context: Context) -> bytes:
    """The digest of the token in the header "authorization: Bearer TOKEN". Raises LmsError SESSION_ENDED."""
    header = _header(context, "authorization")
    if not header.startswith(SCHEME) or len(header) > HEADER_CHARACTERS_MAX:
        raise lms_error("SESSION_ENDED")
    return digest(header.removeprefix(SCHEME))


def optional_token_sha256(context: Context) -> bytes:
    """Empty for a call without a token."""
    return session_token_sha256(context) if _header(context, "authorization") else b""


def compares_password(context: Context) -> bool:
    return bool(_header(context, COMPARE_HEADER))


def _header(context: Context, name: str) -> str:
    metadata = context.invocation_metadata() or ()
    return next((value for key, value in metadata if key == name and isinstance(value, str)), "")


@cache
def _dummy_hash(hasher: PasswordHasher) -> str:
    return hasher.hash("nobody has this password")


class Passwords:
    """Hashes passwords with argon2id, in threads, a few at a time. Every password passes here, with the
    roles of its user, so this is where `administrators_only` holds.

    The cost is one that OWASP recommends: 19 MiB and two passes.
    """

    def __init__(self, hasher: PasswordHasher = HASHER, *, administrators_only: bool = False) -> None:
        self._administrators_only = administrators_only
        self._hasher = hasher
        self._threads = ThreadPoolExecutor(HASHES_AT_ONCE, thread_name_prefix="passwords")
        self._admission = Admission(HASHES_WAITING_MAX, "TOO_MANY_LOGINS")
        self._dummy = _dummy_hash(hasher)

    def allowed_for(self, roles: Roles) -> bool:
        return not self._administrators_only or bool(roles & ADMINISTRATOR)

    async def hash(self, password: str, field: str, roles: Roles) -> str:
        """A new salted hash. Raises LmsError INVALID_FIELD naming `field`, PASSWORDS_OFF, TOO_MANY_LOGINS."""
        if not self.allowed_for(roles):
            raise lms_error("PASSWORDS_OFF")
        low, high = PASSWORD_CHARACTERS_MIN, PASSWORD_CHARACTERS_MAX
        if not low <= len(password) <= high:
            raise invalid_field(field, "LENGTH_OUT_OF_RANGE", min=low, max=high, sent=len(password))
        with self._admission.admitted():
            return await self._in_thread(lambda: self._hasher.hash(normalize("NFC", password)))

    async def verify(self, user: Credentials | None, password: str) -> bool:
        """Takes as long for an unknown user, and for one without a password, as for a wrong password. Raises
        LmsError."""
        if len(password) > PASSWORD_CHARACTERS_MAX:
            return False
        password_hash = user.password_hash if user and self.allowed_for(user.roles) else ""
        with self._admission.admitted():
            matches = await self._in_thread(lambda: self._matches(password_hash or self._dummy, password))
        return matches and bool(password_hash)

    def close(self) -> None:
        self._threads.shutdown(wait=False, cancel_futures=True)

    def _matches(self, password_hash: str, password: str) -> bool:
        """Keyboards encode accents differently. Releases up to 0.5.0 hashed a password as it was typed."""
        for form in dict.fromkeys((normalize("NFC", password), password)):
            with suppress(VerificationError, InvalidHashError):
                return self._hasher.verify(password_hash, form)
        return False

    async def _in_thread[T](self, work: Callable[[], T]) -> T:
        return await asyncio.get_running_loop().run_in_executor(self._threads, work)


@dataclass(frozen=True, slots=True)
class Caller:
    """Where a password comes from."""

    address: str
    """The network address, without the port."""
    chat: str = ""
    """Distinguishes the chats of one bot. The client chooses it, so it only divides an address."""

    @classmethod
    def of(cls, context: Context) -> Caller:
        # The peer has the form "ipv4:127.0.0.1:50000".
        return cls(context.peer().rpartition(":")[0], _header(context, CHAT_HEADER)[:HEADER_CHARACTERS_MAX])


class PasswordCheck:
    """Verifies passwords of accounts, and slows down guessing.

    Wrong passwords are counted for each caller, so nobody can lock out the owner of an account from
    elsewhere. A changed or reset password starts new counts.
    """

    def __init__(self, passwords: Passwords) -> None:
        self._passwords = passwords
        self._by_caller = LoginLimiter()
        self._by_address = LoginLimiter(wrong_max=WRONG_PER_ADDRESS_MAX)

    async def matches(self, username: str, user: Credentials | None, password: str, caller: Caller) -> bool:
        """`user` is None for an unknown one. Raises LmsError LOCKED and TOO_MANY_LOGINS."""
        account = (username, digest(user.password_hash if user else ""))
        own, shared = (*account, caller), (*account, caller.address)
        async with self._by_caller.attempt(own) as attempt, self._by_address.attempt(shared) as among_all:
            if await self._passwords.verify(user, password):
                self._by_caller.right(own)
                self._by_address.right(shared)
                return True
            self._by_caller.wrong(attempt)
            self._by_address.wrong(among_all)
            return False


async def require_permission(
    reader: Reader, token_sha256: bytes, command: str, deadline: Deadline
) -> Principal:
    """Checks the author's role before expensive work. Apply checks it again.

    Raises LmsError SESSION_ENDED, WRONG_ROLE, NO_QUORUM."""
    principal = await reader.principal(token_sha256, deadline)
    COMMANDS[command].require_role(principal)
    return principal


class Sessions:
    def __init__(self, proposer: Proposer, reader: Reader, passwords: PasswordCheck) -> None:
        self._proposer = proposer
        self._reader = reader
        self._passwords = passwords
        self._link_attempts = LoginLimiter()

    async def login(self, request: lms.LoginRequest, caller: Caller, deadline: Deadline) -> lms.LoginResponse:
        """Raises LmsError BAD_CREDENTIALS for an unknown name and for a wrong password, LINK_USED,
        LINK_EXPIRED, ACCOUNT_DISABLED, LOCKED, NO_QUORUM."""
        if request.link_code:
            return await self._login_by_link(request, deadline)
        username = request.username
        if len(username) > USERNAME_CHARACTERS_MAX:
            raise lms_error("BAD_CREDENTIALS")
        await self._reader.barrier(deadline)
        known = self._reader.read_now(lambda: credentials_of(username))
        if not await self._passwords.matches(username, known, request.password, caller) or known is None:
            _log.info("login refused", known_user=known is not None, address=caller.address)
            raise lms_error("BAD_CREDENTIALS")
        if known.disabled:
            raise lms_error("ACCOUNT_DISABLED")
        session = CreateSession(username=username, password_hash_sha256=digest(known.password_hash))
        return await self._open(session, new_token(), deadline)

    async def _login_by_link(self, request: lms.LoginRequest, deadline: Deadline) -> lms.LoginResponse:
        """Wrong codes are counted separately from wrong passwords: guessing codes locks no account."""
        nonce = _nonce_of(request)
        if len(request.link_code) > LINK_CODE_CHARACTERS_MAX:
            raise lms_error("LINK_USED")
        code_sha256 = digest(request.link_code)
        token = token_for_link(request.link_code, nonce)
        async with self._link_attempts.attempt(code_sha256.hex()) as attempt:
            await self._reader.barrier(deadline)
            if not self._reader.read_now(lambda: may_sign_in_by_link(code_sha256, digest(token))):
                self._link_attempts.wrong(attempt)
                _log.info("sign-in by a link refused", wrong=attempt.wrong)
                raise lms_error("LINK_USED")
        return await self._open(CreateSession(link_code_sha256=code_sha256), token, deadline)

    async def login_by_launch(
        self, request: lms.LoginRequest, caller_sha256: bytes, deadline: Deadline
    ) -> lms.LoginResponse:
        """Raises LmsError LAUNCH_INVALID, LAUNCH_EXPIRED, CHAT_NOT_SIGNED_IN, NO_QUORUM."""
        launch, only_checks = verified(request.launch), request.launch.only_checks
        token = token_for_link(request.launch.init_data, _nonce_of(request))
        await self._reader.barrier(deadline)

        def check() -> lms.LoginResponse:
            parent = chat_session(launch)
            is_open = was_opened_from(parent, caller_sha256 if only_checks else digest(token))
            if not is_open:
                require_fresh(launch, parent, self._reader.now_ms())
            user = user_item(existing_user(parent.user_id)).user
            return lms.LoginResponse(user=user, is_already_open=is_open)

        checked = self._reader.read_now(check)
        return checked if only_checks else await self._open(CreateSession(launch=launch), token, deadline)

    async def _open(self, session: CreateSession, token: str, deadline: Deadline) -> lms.LoginResponse:
        session.token_sha256 = digest(token)
        accepted = await self._proposer.propose_new(Command(create_session=session), b"", deadline)
        _log.info("logged in", index=accepted.index)
        user = accepted.item.user
        return lms.LoginResponse(
            token=token,
            user=user,
            cursor=str(Cursor(accepted.index + 1, 0)),
            unseen_cursor=self._reader.read_now(lambda: unseen_cursor(user.username)),
            time_zone=self._reader.read_now(lambda: course_zone(self._reader.configured_zone)).key,
        )

    async def logout(
        self, token_sha256: bytes, deadline: Deadline, *, others: bool = False
    ) -> lms.LogoutResponse:
        """Afterwards every node refuses the token, or the user's others. Raises LmsError SESSION_ENDED."""
        await self._reader.principal(token_sha256, deadline)
        try:
            await self._proposer.propose_new(
                Command(end_session=EndSession(others=others)), token_sha256, deadline
            )
        except LmsError as refused:
            # The session existed just before: an earlier attempt of this proposal has ended it.
            if others or refused.reason != "SESSION_ENDED":
                raise
        _log.info("logged out")
        return lms.LogoutResponse()
