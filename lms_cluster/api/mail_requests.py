"""MailSignInLink and Unsubscribe: the calls about e-mail that need no session."""

import asyncio
from functools import partial

from lms_cluster.api.auth import Caller
from lms_cluster.api.limits import Deadline, HourlyUse
from lms_cluster.classroom.mail.addresses import owner_of_address
from lms_cluster.classroom.mail.links import number_of_request
from lms_cluster.classroom.mail.notifications import is_unsubscribed, owner_of_unsubscribe_code
from lms_cluster.classroom.mail.outbox import require_mail
from lms_cluster.errors import lms_error
from lms_cluster.mail.letters import known_language
from lms_cluster.node.replication import Proposer, Reader
from protos import lms_pb2 as lms
from protos.command_pb2 import Command, RequestMailLink, Unsubscribe

REQUESTS_PER_CHAT_MAX = 5
"""In the last hour. Anybody can begin a new chat, so the log is protected by the limit of each mailbox."""
RESPONSE_SECONDS = 0.5
"""Longer than a write takes, so the time of a response does not show whether the address is known."""


class MailRequests:
    def __init__(self, proposer: Proposer, reader: Reader, *, mails_links: bool) -> None:
        """`mails_links` is false where passwords are off: a link on request would bypass the provider."""
        self._proposer = proposer
        self._reader = reader
        self._mails_links = mails_links
        self._by_chat = HourlyUse(REQUESTS_PER_CHAT_MAX)

    async def mail_link(self, request: lms.MailSignInLinkRequest, caller: Caller, deadline: Deadline) -> None:
        """Only a request that gets a link reaches the log. Raises LmsError."""
        await self._reader.barrier(deadline)
        self._reader.read_now(require_mail)
        if not self._mails_links:
            raise lms_error("MAIL_SIGN_IN_OFF")
        self._by_chat.spend(str(caller), "TOO_MANY_MAIL_REQUESTS")
        responds = Deadline.after(RESPONSE_SECONDS)
        username = await self._reader.read(partial(owner_of_address, request.email))
        if self._reader.read_now(partial(number_of_request, username, self._reader.now_ms())):
            data = RequestMailLink(username=username, language=known_language(request.language))
            await self._proposer.propose_new(Command(request_mail_link=data), b"", deadline)
        await asyncio.sleep(responds.remaining())

    async def unsubscribe(self, request: lms.UnsubscribeRequest, deadline: Deadline) -> None:
        """Only a change reaches the log. Raises LmsError."""
        await self._reader.barrier(deadline)
        username = self._reader.read_now(partial(owner_of_unsubscribe_code, request.code))
        if not self._reader.read_now(partial(is_unsubscribed, username)):
            await self._proposer.propose_new(
                Command(unsubscribe=Unsubscribe(username=username)), b"", deadline
            )
