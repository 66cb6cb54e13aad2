"""AskToJoin and CheckJoinRequests: the calls of people who have no session yet.

Only a request with the right code, and within the limits, reaches the log. The limits of an address are
wide, because a whole class comes through one bot.
"""

import secrets
from functools import partial

from lms_cluster.api.auth import Caller, digest
from lms_cluster.api.limits import Deadline, HourlyUse, LoginLimiter
from lms_cluster.classroom.invitations.introductions import read_introduction
from lms_cluster.classroom.invitations.invitation import plain_code, valid_invitation
from lms_cluster.classroom.invitations.join_requests import checked_invitation, is_repeated, join_statuses
from lms_cluster.classroom.rules_versions import RULES_VERSION
from lms_cluster.errors import LmsError, invalid_field, lms_error
from lms_cluster.node.replication import Proposer, Reader, new_command
from protos import lms_pb2 as lms
from protos.command_pb2 import AskToJoin
from protos.limits import INTRODUCTION_CHARACTERS_MAX

WRONG_CODES_PER_ADDRESS_MAX = 2_000
REQUESTS_PER_CHAT_MAX = 5
REQUESTS_PER_ADDRESS_MAX = 2_000
"""Both limits count the requests of the last hour."""
TOKEN_CHARACTERS_MIN = 43
TOKEN_CHARACTERS_MAX = 64


class Joining:
    def __init__(self, proposer: Proposer, reader: Reader) -> None:
        self._proposer = proposer
        self._reader = reader
        self._wrong_by_chat = LoginLimiter()
        self._wrong_by_address = LoginLimiter(wrong_max=WRONG_CODES_PER_ADDRESS_MAX)
        self._asked_by_chat = HourlyUse(REQUESTS_PER_CHAT_MAX)
        self._asked_by_address = HourlyUse(REQUESTS_PER_ADDRESS_MAX)

    async def ask(self, request: lms.AskToJoinRequest, caller: Caller, deadline: Deadline) -> lms.JoinStatus:
        """Raises LmsError."""
        await self._reader.barrier(deadline)
        command, token_sha256 = new_command(secrets.token_hex(16), b""), digest(request.token)
        if request.withdraw:
            command.withdraw_join_request.token_sha256 = token_sha256
            if self._status(token_sha256).state == lms.JOIN_STATE_WAITING:
                await self._proposer.propose(command, deadline)
        elif not request.introduction:
            await self._check_code(plain_code(request.code), caller)
        elif not self._reader.read_now(partial(is_repeated, data := _as_command(request))):
            await self._check_code(data.code, caller)
            self._reader.read_now(partial(checked_invitation, data, self._reader.now_ms(), RULES_VERSION))
            self._count_request(caller)
            command.ask_to_join.CopyFrom(data)
            await self._proposer.propose(command, deadline)
        return self._status(token_sha256)

    async def check(
        self, request: lms.CheckJoinRequestsRequest, deadline: Deadline
    ) -> lms.CheckJoinRequestsResponse:
        """Raises LmsError NO_QUORUM."""
        await self._reader.barrier(deadline)
        statuses = await self._reader.read(partial(join_statuses, [digest(each) for each in request.tokens]))
        return lms.CheckJoinRequestsResponse(statuses=statuses)

    def _status(self, token_sha256: bytes) -> lms.JoinStatus:
        return self._reader.read_now(lambda: join_statuses([token_sha256]))[0]

    async def _check_code(self, code: str, caller: Caller) -> None:
        """Raises LmsError INVITATION_UNKNOWN, INVITATION_CLOSED, TOO_MANY_WRONG_CODES."""
        by_chat, by_address = self._wrong_by_chat, self._wrong_by_address
        reason = "TOO_MANY_WRONG_CODES"
        async with (
            by_chat.attempt(caller, reason) as own,
            by_address.attempt(caller.address, reason) as shared,
        ):
            try:
                self._reader.read_now(partial(valid_invitation, code, self._reader.now_ms()))
            except LmsError as error:
                if error.reason == "INVITATION_UNKNOWN":
                    by_chat.wrong(own)
                    by_address.wrong(shared)
                raise

    def _count_request(self, caller: Caller) -> None:
        """Raises LmsError TOO_MANY_JOIN_REQUESTS."""
        limits = (self._asked_by_chat, str(caller)), (self._asked_by_address, caller.address)
        if seconds := max(limit.seconds_until(key, 1) for limit, key in limits):
            raise lms_error("TOO_MANY_JOIN_REQUESTS", retry_seconds=max(1.0, seconds))
        for limit, key in limits:
            limit.add(key, 1)


def require_secret_length(field: str, secret: str) -> None:
    """For a secret that the client has chosen. Raises LmsError INVALID_FIELD."""
    low, high, sent = TOKEN_CHARACTERS_MIN, TOKEN_CHARACTERS_MAX, len(secret)
    if not low <= sent <= high:
        raise invalid_field(field, "LENGTH_OUT_OF_RANGE", min=low, max=high, sent=sent)


def _as_command(request: lms.AskToJoinRequest) -> AskToJoin:
    """Raises LmsError INVALID_FIELD."""
    require_secret_length("token", request.token)
    introduction = read_introduction(request.introduction[:INTRODUCTION_CHARACTERS_MAX])
    return AskToJoin(
        code=plain_code(request.code),
        token_sha256=digest(request.token),
        introduction=request.introduction,
        display_name=introduction.display_name,
        username=introduction.username,
    )
