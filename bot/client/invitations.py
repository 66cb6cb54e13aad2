"""The invitation of the class, requests to join, and their approval."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from bot.client.errors import unexpected_answer
from bot.client.reading import READ_SECONDS
from bot.client.types import Receipt, from_message
from bot.client.values import JoinStatus
from bot.client.writing import WRITE_SECONDS, Calls, post_request, receipt
from protos import lms_pb2
from protos.limits import JOIN_CHECKS_MAX


@dataclass(frozen=True, slots=True)
class Decisions:
    approved: int
    rejected: int
    skipped: int


class InvitationCalls(Calls):
    async def check_invitation(self, code: str, chat: str) -> None:
        """Raises LmsError if nobody can join with the code."""
        await self._ask(lms_pb2.AskToJoinRequest(code=code), chat)

    async def ask_to_join(self, code: str, introduction: str, token: str, chat: str) -> JoinStatus:
        """`token` is a new secret. The approval makes it the token of a session."""
        return await self._ask(
            lms_pb2.AskToJoinRequest(code=code, introduction=introduction, token=token), chat
        )

    async def withdraw_join_request(self, token: str, chat: str) -> None:
        await self._ask(lms_pb2.AskToJoinRequest(token=token, withdraw=True), chat)

    async def _ask(self, request: lms_pb2.AskToJoinRequest, chat: str) -> JoinStatus:
        response = await self._call(
            lambda stub: stub.AskToJoin,
            request,
            WRITE_SECONDS,
            self._from_chat(chat),
            writes=bool(request.token),
        )
        return status_with_token(response, request.token)

    async def join_statuses(self, tokens: Sequence[str]) -> list[JoinStatus]:
        """Returns the status of each token's request, in the same order."""
        statuses: list[JoinStatus] = []
        for first in range(0, len(tokens), JOIN_CHECKS_MAX):
            request = lms_pb2.CheckJoinRequestsRequest(tokens=tokens[first : first + JOIN_CHECKS_MAX])
            response = await self._call(lambda stub: stub.CheckJoinRequests, request, READ_SECONDS)
            if len(response.statuses) != len(request.tokens):
                raise unexpected_answer()
            statuses += map(status_with_token, response.statuses, request.tokens, strict=False)
        return statuses

    async def approve(
        self,
        request_id: str,
        approvals: Iterable[Sequence[str]],
        *,
        take_over: bool = False,
        bring_back: bool = False,
        code: str = "",
    ) -> Receipt[Decisions]:
        """`approvals`: pairs of a request's id and a user name, which is empty for a new account. `code`
        is the confirmation code of a single request."""
        messages = [
            lms_pb2.JoinApproval(id=id_, username=name, take_over=take_over, bring_back=bring_back, code=code)
            for id_, name in approvals
        ]
        return await self._decide(request_id, lms_pb2.NewJoinDecisions(approvals=messages))

    async def reject(self, request_id: str, ids: Iterable[str]) -> Receipt[Decisions]:
        return await self._decide(request_id, lms_pb2.NewJoinDecisions(rejections=ids))

    async def _decide(self, request_id: str, new: lms_pb2.NewJoinDecisions) -> Receipt[Decisions]:
        response = await self._post(post_request(request_id, new))
        return receipt(response, Decisions(response.added, response.changed, response.unchanged))


def status_with_token(message: lms_pb2.JoinStatus, token: str) -> JoinStatus:
    status = from_message(JoinStatus, message)
    return replace(status, session=status.session and replace(status.session, token=token))
