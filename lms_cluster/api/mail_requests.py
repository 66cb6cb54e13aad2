"""MailSignInLink and Unsubscribe: the calls about e-mail that need no session."""

from __future__ import annotations

from functools import partial

from lms_cluster.api.auth import Caller
from lms_cluster.api.limits import Deadline, HourlyUse
from lms_cluster.classroom.mail.addresses import owner_of_address
from lms_cluster.classroom.mail.notifications import is_unsubscribed, owner_of_unsubscribe_code
from lms_cluster.classroom.mail.outbox import require_mail
from lms_cluster.errors import lms_error
from lms_cluster.mail.letters import known_language
from lms_cluster.node.replication import Proposer, Reader
from protos import lms_pb2 as lms
from protos.command_pb2 import Command, RequestMailLink, Unsubscribe

REQUESTS_PER_CHAT_MAX = 5
REQUESTS_PER_ADDRESS_MAX = 2_000
"""Both limits count the requests of the last hour. A whole class comes through one bot's network address."""


class MailRequests:
    def __init__(self, proposer: Proposer, reader: Reader, *, mails_links: bool) -> None:
        """`mails_links` is false where passwords are off: a link on request would bypass the provider."""
        self._proposer = proposer
        self._reader = reader
        self._mails_links = mails_links
        self._by_chat = HourlyUse(REQUESTS_PER_CHAT_MAX)
        self._by_address = HourlyUse(REQUESTS_PER_ADDRESS_MAX)

    async def mail_link(self, request: lms.MailSignInLinkRequest, caller: Caller, deadline: Deadline) -> None:
        """Does the same work for a known and an unknown address. Raises LmsError."""
        await self._reader.barrier(deadline)
        self._reader.read_now(require_mail)
        if not self._mails_links:
            raise lms_error("MAIL_SIGN_IN_OFF")
        limits = (self._by_chat, str(caller)), (self._by_address, caller.address)
        if seconds := max(limit.seconds_until(key, 1) for limit, key in limits):
            raise lms_error("TOO_MANY_MAIL_REQUESTS", retry_seconds=max(1.0, seconds))
        for limit, key in limits:
            limit.add(key, 1)
        username = await self._reader.read(partial(owner_of_address, request.email))
        data = RequestMailLink(username=username, language=known_language(request.language))
        await self._proposer.propose_new(Command(request_mail_link=data), b"", deadline)

    async def unsubscribe(self, request: lms.UnsubscribeRequest, deadline: Deadline) -> None:
        """Only a change reaches the log. Raises LmsError."""
        await self._reader.barrier(deadline)
        username = self._reader.read_now(partial(owner_of_unsubscribe_code, request.code))
        if not self._reader.read_now(partial(is_unsubscribed, username)):
            await self._proposer.propose_new(
                Command(unsubscribe=Unsubscribe(username=username)), b"", deadline
            )
