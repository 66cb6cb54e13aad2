"""E-mail: invitations, sign-in links, and unsubscribing."""

from collections.abc import Sequence
from dataclasses import dataclass

from bot.client.derived import User
from bot.client.types import from_message
from bot.client.writing import WRITE_SECONDS, Calls, post_request
from protos import lms_pb2


@dataclass(frozen=True, slots=True)
class MailedInvitations:
    count: int
    skipped: int
    """The people without an address of their own."""
    first_skipped: tuple[User, ...]


class MailCalls(Calls):
    async def mail_invitations(
        self, request_id: str, usernames: Sequence[str], language: str
    ) -> MailedInvitations:
        """Without usernames, for everybody who cannot sign in and has no invitation yet."""
        new = lms_pb2.NewMailInvitations(usernames=usernames, newcomers=not usernames, language=language)
        response = await self._post(post_request(request_id, new))
        skipped = tuple(from_message(User, item.user) for item in response.items)
        return MailedInvitations(response.added, response.unchanged, skipped)

    async def mail_sign_in_link(self, email: str, language: str, chat: str) -> None:
        request = lms_pb2.MailSignInLinkRequest(email=email, language=language)
        await self._call(
            lambda stub: stub.MailSignInLink, request, WRITE_SECONDS, self._from_chat(chat), writes=True
        )

    async def unsubscribe(self, code: str) -> None:
        request = lms_pb2.UnsubscribeRequest(code=code)
        await self._call(lambda stub: stub.Unsubscribe, request, WRITE_SECONDS, writes=True)
