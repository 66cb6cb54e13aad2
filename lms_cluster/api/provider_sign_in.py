"""BeginProviderSignIn and FinishProviderSignIn. The node exchanges the code and verifies the ID token, so a
client can sign in only as the person whom the provider has confirmed. Nothing else reaches the log."""

import hmac
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from functools import partial
from typing import cast
from urllib.parse import parse_qsl

from lms_cluster.api.account_writes import has_stored_outcome
from lms_cluster.api.auth import digest
from lms_cluster.api.joining import require_secret_length
from lms_cluster.api.limits import Admission, Deadline, HourlyUse
from lms_cluster.classroom.invitations.introductions import username_for
from lms_cluster.classroom.invitations.join_requests import join_statuses
from lms_cluster.classroom.invitations.provider_sign_in import checked_user
from lms_cluster.classroom.people.authentications import require_own_authentication
from lms_cluster.classroom.people.provider_accounts import connected_user
from lms_cluster.classroom.people.reconnection import count_locked_out
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.times import DAY_MS
from lms_cluster.config import SignInConfig
from lms_cluster.errors import LmsError, lms_error, translatable
from lms_cluster.node.replication import Proposer, Reader, new_command
from lms_cluster.openid.attempt import Attempt, ProviderError, begun_ms_in
from lms_cluster.openid.claims import (
    Claims,
    details_in,
    identity_in,
    introduction_in,
    lacks_claim,
    name_in,
)
from protos import lms_pb2 as lms
from protos.command_pb2 import AskToJoin, Command
from protos.limits import DISPLAY_NAME_CHARACTERS_MAX
from protos.problems import SIGN_IN, SUBJECTS_CHANGED, problem
from protos.shared.logs import Logger
lazy from lms_cluster.openid.provider import Provider

EXCHANGES_MAX = 100
"""At once. Visitors with invented codes can make a node send no more requests than this to the provider."""
SIGN_INS_PER_HOUR = 30
"""Of one account at the provider."""

_log = Logger(__name__)


class ProviderSignIn:
    def __init__(
        self, proposer: Proposer, reader: Reader, config: SignInConfig | None, clock: Callable[[], float]
    ) -> None:
        """Raises ConfigError if the client secret cannot be read."""
        self._proposer = proposer
        self._reader = reader
        self._exchanges = Admission(EXCHANGES_MAX, "TOO_MANY_LOGINS")
        self._by_subject = HourlyUse(SIGN_INS_PER_HOUR)
        self._changed: dict[bytes, tuple[bytes, int]] = {}
        """By profile: the new subject for which this node has refused a connected person, and when."""
        self._configured: tuple[SignInConfig, Provider] | None = None
        if config is not None:
            self._configured = config, Provider(config, config.read_secret(), clock)

    async def close(self) -> None:
        if self._configured:
            await self._configured[1].close()

    def problems(self, node_id: str) -> list[lms.Problem]:
        """Each node has its own copy of the client secret."""
        found = []
        if self._configured and self._configured[1].refuses_client:
            found.append(problem(SIGN_IN, node_id, translatable("CLIENT_SECRET_REFUSED")))
        now_ms = self._reader.now_ms()
        recent = {profile: new for profile, (new, at_ms) in self._changed.items() if now_ms - at_ms < DAY_MS}
        if recent and (count := self._reader.read_now(partial(count_locked_out, recent, now_ms))):
            found.append(problem(SUBJECTS_CHANGED, node_id, translatable("SUBJECTS_CHANGED", count=count)))
        return found

    async def begin(
        self, request: lms.BeginProviderSignInRequest, session_sha256: bytes, deadline: Deadline
    ) -> lms.BeginProviderSignInResponse:
        """`session_sha256` is empty unless a user connects their account. Raises LmsError."""
        _config, provider = self._require_provider()
        require_secret_length("secret", request.secret)
        if session_sha256:
            await self._reader.principal(session_sha256, deadline)
        begun_ms = self._reader.now_ms()
        with reported():
            async with deadline.limit():
                url = await provider.authorization_url(Attempt(request.secret, session_sha256, begun_ms))
                return lms.BeginProviderSignInResponse(url=url, sign_out_url=await provider.sign_out_url())

    async def finish(
        self, request: lms.FinishProviderSignInRequest, session_sha256: bytes, deadline: Deadline
    ) -> lms.FinishProviderSignInResponse:
        """Raises LmsError."""
        config, provider = self._require_provider()
        require_secret_length("token", request.token)
        response = parameters_in(request.response)
        attempt = attempt_of(response, request.secret, session_sha256)
        if response.get("error") == "access_denied":
            raise lms_error("PROVIDER_DENIED")
        await self._reader.barrier(deadline)
        result = lms.FinishProviderSignInResponse(connected=bool(attempt.session_sha256))
        # After a lost response the code is used up, but the token has its session.
        if not self._reader.read_now(partial(_is_used, attempt)):
            with self._exchanges.admitted(), reported():
                async with deadline.limit():
                    claims = await provider.claims(attempt, response)
            command = self._command(attempt, claims, config, digest(request.token))
            result.ended_others = bool((await propose_once(self._proposer, command, deadline)).changed)
        token_sha256 = attempt.session_sha256 or digest(request.token)
        (status,) = self._reader.read_now(partial(join_statuses, [token_sha256]))
        if not (status.id or status.session.user.connected):
            raise lms_error("SIGN_IN_OUTDATED")
        result.status.CopyFrom(status)
        return result

    def _require_provider(self) -> tuple[SignInConfig, Provider]:
        if self._configured is None:
            raise lms_error("NO_PROVIDER")
        return self._configured

    def _command(
        self, attempt: Attempt, claims: Claims, config: SignInConfig, token_sha256: bytes
    ) -> Command:
        """Raises LmsError for a sign-in that apply would refuse, an old authentication, and at the limit."""
        identity, version = identity_in(claims, config), self._proposer.rules_version()
        identity.MergeFrom(details_in(claims, config))
        identity.begun_ms = attempt.begun_ms
        subject = identity.subject_sha256.hex()
        self._by_subject.spend(subject, "TOO_MANY_SIGN_INS")
        command = new_command(attempt.request_id, attempt.session_sha256)
        # So a token is also refused if it is older than the oldest request id that the nodes remember.
        command.first_sent_ms = int(cast("float", claims["iat"]) * 1000)
        if attempt.session_sha256:
            command.connect_provider.identity.CopyFrom(identity)
            return command
        if lacks_claim(claims, config) and self._reader.read_now(partial(connected_user, identity)) is None:
            _log.warning("the provider has not sent the claim; check claim and scopes", claim=config.claim)
            raise lms_error("CLAIM_MISSING", claim=config.claim)
        try:
            user = self._reader.read_now(partial(checked_user, identity, version, self._reader.now_ms()))
        except LmsError as error:
            if error.reason == "SUBJECT_CHANGED":
                self._changed[identity.profile_sha256] = identity.subject_sha256, self._reader.now_ms()
            raise
        if user and identity.authenticated_ms:
            # Apply knows only of sign-outs here, but another site may have left the provider's session open.
            require_own_authentication(identity, self._reader.now_ms())
        request = AskToJoin(token_sha256=token_sha256)
        request.introduction = introduction_in(claims, config)
        request.display_name = name_in(claims) or request.introduction[:DISPLAY_NAME_CHARACTERS_MAX].strip()
        request.username = username_for(request.display_name)
        command.sign_in_by_provider.identity.CopyFrom(identity)
        command.sign_in_by_provider.request.CopyFrom(request)
        return command


async def propose_once(proposer: Proposer, command: Command, deadline: Deadline) -> lms.PostResponse:
    """Raises LmsError, SIGN_IN_OUTDATED if its nonce was used or may have been."""
    try:
        return await proposer.propose(command, deadline)
    except LmsError as error:
        if error.reason in ("REQUEST_ID_REUSED", "REQUEST_TOO_OLD"):
            raise lms_error("SIGN_IN_OUTDATED") from error
        raise


def parameters_in(query: str) -> dict[str, str]:
    """Raises LmsError SIGN_IN_OUTDATED if one is repeated, which RFC 6749 forbids."""
    pairs = parse_qsl(query)
    if len(dict(pairs)) < len(pairs):
        raise lms_error("SIGN_IN_OUTDATED")
    return dict(pairs)


def attempt_of(response: Mapping[str, str], secret: str, session_sha256: bytes) -> Attempt:
    """Raises LmsError SIGN_IN_OUTDATED unless the browser with this secret has begun the sign-in."""
    require_secret_length("secret", secret)
    state = response.get("state", "")
    for session in b"", session_sha256:
        attempt = Attempt(secret, session, begun_ms_in(state))
        if hmac.compare_digest(attempt.state.encode(), state.encode()):
            return attempt
    raise lms_error("SIGN_IN_OUTDATED")


def _is_used(attempt: Attempt) -> bool:
    author = principal_of(attempt.session_sha256).username if attempt.session_sha256 else ""
    return has_stored_outcome(author, attempt.request_id)


@contextmanager
def reported() -> Iterator[None]:
    try:
        yield
    except (ProviderError, TimeoutError) as error:
        _log.warning("sign-in at the provider failed", why=str(error) or "it took too long")
        raise lms_error("PROVIDER_FAILED") from None
