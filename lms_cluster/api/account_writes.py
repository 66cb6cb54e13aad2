"""Posts about accounts, for which the accepting node hashes a password or creates one-time codes."""

from collections.abc import Iterable
from dataclasses import KW_ONLY, dataclass
from functools import partial

from lms_cluster.api.auth import Caller, PasswordCheck, Passwords, digest, new_token, require_permission
from lms_cluster.api.limits import Deadline
from lms_cluster.classroom.chats.leases import is_bot_known
from lms_cluster.classroom.mail.links import signs_in_by_mail
from lms_cluster.classroom.operations import POSTS
from lms_cluster.classroom.people.accounts import credentials_of, is_connected
from lms_cluster.classroom.people.authentications import require_recent_sign_in
from lms_cluster.classroom.people.sign_in_links import LINK_MS, links_in_force, users_without_access
from lms_cluster.classroom.permissions import Principal
from lms_cluster.errors import LmsError, invalid_field, lms_error
from lms_cluster.node.replication import Proposer, Reader
from protos import lms_pb2 as lms
from protos.command_pb2 import (
    AddUser,
    Command,
    CreateLinkCodes,
    CreateOwnLink,
    LinkCodeDigest,
    ResetPassword,
    SetPassword,
)
from protos.limits import LINK_CODES_MAX, PASSWORD_CHARACTERS_MIN
from storage.state.history import applied_index
from storage.state.idempotency import find_outcome

ACCOUNT_POSTS = ("user", "password", "link_codes", "password_reset", "password_replacement", "own_link")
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

    async def post(
        self, kind: str, request: lms.PostRequest, token_sha256: bytes, deadline: Deadline
    ) -> lms.PostResponse:
        """`kind` is one of ACCOUNT_POSTS. Raises LmsError."""
        author = await require_permission(self.reader, token_sha256, POSTS[kind].name, deadline)
        codes: Codes = {}
        match kind:
            case "user":
                data = Command(add_user=await self._new_user(request.user))
            case "password":
                data = Command(set_password=await self._new_password(request, author, token_sha256))
            case "link_codes":
                data = Command(create_link_codes=await self._link_codes(request.link_codes, codes))
            case "password_reset":
                data = Command(reset_password=_reset(request.password_reset.username, codes))
            case "password_replacement":
                # The new link gives the whole account, so the caller must have just shown the exposed secret.
                self._require_recent_sign_in(token_sha256)
                data = Command(replace_password=_reset(author.username, codes))
            case "own_link":
                data = Command(create_own_link=self._own_link(author, codes))
        command = self.proposer.command_for(request, token_sha256)
        command.MergeFrom(data)
        response = await self.proposer.propose(command, deadline)
        if codes:
            self._add_codes(response, codes)
        if bot_name := request.own_link.bot_name:
            for link in response.link_codes:
                link.is_bot_known = self.reader.read_now(partial(is_bot_known, bot_name))
        return response

    async def refuse_own_password(self, text: str, token_sha256: bytes, deadline: Deadline) -> None:
        """Raises LmsError TEXT_IS_PASSWORD. Whoever holds a session could test guesses here, so an account's
        questions count like the sign-ins from one address. Beyond that limit, they pass uncompared."""
        username = (await self.reader.principal(token_sha256, deadline)).username
        known = self.reader.read_now(partial(credentials_of, username))
        if not (known and known.password_hash) or len(text) < PASSWORD_CHARACTERS_MIN:
            return
        caller = Caller("questions", chat=new_token())
        try:
            # Phones capitalise the first letter.
            for spelling in dict.fromkeys((text, text[0].lower() + text[1:])):
                if await self.check.matches(username, known, spelling, caller):
                    raise lms_error("TEXT_IS_PASSWORD")
        except LmsError as error:
            if error.reason != "LOCKED":
                raise

    async def _new_user(self, new: lms.NewUser) -> AddUser:
        user = AddUser(username=new.username, display_name=new.display_name, role=new.role)
        if new.password:
            user.password_hash = await self.passwords.hash(new.password, "password", frozenset({new.role}))
        return user

    async def _link_codes(self, new: lms.NewLinkCodes, codes: Codes) -> CreateLinkCodes:
        usernames: Iterable[str] = new.usernames
        if new.newcomers:
            # At most one batch; a further request creates codes for the rest.
            newcomers = await self.reader.read(partial(users_without_access, self.reader.now_ms()))
            usernames = newcomers[:LINK_CODES_MAX]
        digests = [_new_code(username, codes) for username in usernames]
        return CreateLinkCodes(codes=digests, lifetime_ms=LINK_MS, newcomers=new.newcomers)

    def _own_link(self, author: Principal, codes: Codes) -> CreateOwnLink:
        return CreateOwnLink(
            code_sha256=_new_code(author.username, codes).code_sha256,
            lifetime_ms=OWN_LINK_MS,
            passwords_off=not self.passwords.allowed_for(author.roles),
        )

    async def _new_password(
        self, request: lms.PostRequest, author: Principal, token_sha256: bytes
    ) -> SetPassword:
        new = request.password
        password_hash = await self.passwords.hash(new.new_password, "new_password", author.roles)
        is_retry = self.reader.read_now(partial(has_stored_outcome, author.username, request.request_id))
        if not is_retry:  # after the first attempt, the old password is no longer valid
            await self._check_old(author.username, new.old_password, token_sha256)
            if new.old_password == new.new_password:
                raise invalid_field("new_password", "PASSWORD_UNCHANGED")
        return SetPassword(password_hash=password_hash)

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

    def _add_codes(self, response: lms.PostResponse, codes: Codes) -> None:
        """A retry gets the first outcome, in which its own codes are not valid."""
        digests = {username: digest(code) for username, code in codes.items()}
        in_force = self.reader.read_now(lambda: links_in_force(list(digests.values())))
        for link in response.link_codes:
            if digests.get(link.username) in in_force:
                link.code = codes[link.username]


def has_stored_outcome(username: str, request_id: str) -> bool:
    return find_outcome(username, request_id, applied_index()) is not None


def _new_code(username: str, codes: Codes) -> LinkCodeDigest:
    """Adds a one-time code to `codes`, and returns its digest for the log."""
    codes[username] = new_token()
    return LinkCodeDigest(username=username, code_sha256=digest(codes[username]))


def _reset(username: str, codes: Codes) -> ResetPassword:
    return ResetPassword(code=_new_code(username, codes), lifetime_ms=LINK_MS)
