"""Sends the owed mails. Only the leader does.

A mail is recorded after the server has accepted it. So none is lost, and only a leader that fails in between
repeats one. A mail that the server is slow to answer keeps its connection, and the others get a new one.
"""

import asyncio
import math
import secrets
import threading
import time
from collections.abc import Callable, Coroutine, Sequence
from concurrent.futures import Future
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from typing import Any, Final

from lms_cluster.api.auth import digest, new_token
from lms_cluster.api.limits import Deadline
from lms_cluster.classroom.mail.outbox import (
    REFUSED_DAYS,
    due_mails,
    has_given_up,
    mailed_since,
    refusal_codes,
)
from lms_cluster.config import MailConfig
from lms_cluster.errors import LmsError, translatable
from lms_cluster.mail.composing import ComposedMail, compose_mail
from lms_cluster.mail.credentials import Credentials
from lms_cluster.mail.problems import ServerProblem, refusal_problems
from lms_cluster.mail.smtp import Connection, ConnectionSpent, MailRefused
from lms_cluster.mail.unseen import UnseenEvents
from lms_cluster.node.replication import Proposer, Reader
from protos.command_pb2 import Command, IssueMailLink, RecordMail, SwitchMail
from protos.lms_pb2 import Problem, Text
from protos.problems import MAIL, problem
from protos.shared.logs import Logger
from storage.state.models.mail import OwedMail

POLL_SECONDS = 1.0
UNSEEN_SECONDS = 30.0
"""How often the leader looks for unseen notifications."""
RETRY_SECONDS_MIN = 5.0
RETRY_SECONDS_MAX = 300.0
OFF_SECONDS = 3_600.0
"""A leader without [mail] turns mail off after this time: in a rolling restart, others may have it."""
PROPOSE_SECONDS: Final = 10.0
FINISH_SECONDS: Final = 3.0
"""A node that stops waits this long for the mail that it is sending."""
MAILS_AT_ONCE: Final = 20
"""Over one connection. A sign-in link waits for no more than these."""
SLOW_SECONDS = 3.0
"""How long the other mails wait for the server's reply to one. A mail keeps its connection for at most
STEP_SECONDS, so this also limits the waiting connections, to 20."""

_log = Logger(__name__)


@dataclass(frozen=True, slots=True)
class _Attempt:
    owed: OwedMail
    refusal: asyncio.Task[MailRefused | None]


class Mailer:
    def __init__(self, reader: Reader, proposer: Proposer, config: MailConfig | None) -> None:
        self._reader = reader
        self._proposer = proposer
        self._config = config
        self._credentials = Credentials()
        self._unrecorded: RecordMail | None = None
        """Nothing else is sent until this is recorded, also without a quorum or with a full disk."""
        self._attempts: dict[Connection, _Attempt] = {}
        """The mails whose reply has not been handled yet."""
        self._begin_to_lead()

    def _begin_to_lead(self) -> None:
        self._since = time.monotonic()
        self._unseen, self._look_at = UnseenEvents(self._reader.configured_zone), 0.0
        self._failure: Text | None = None
        self._retry_at, self._retry_seconds = 0.0, 0.0
        self._check_at = 0.0
        """When the server is tried also without a mail. Never, while it is known to work."""
        self._refusals: list[Problem] = []

    def problems(self) -> list[Problem]:
        if self._failure is None:
            return self._refusals
        return [problem(MAIL, MAIL, self._failure), *(each for each in self._refusals if each.kind != MAIL)]

    async def run(self) -> None:
        try:
            await self._run()
        finally:
            await self._end_attempts()

    async def _end_attempts(self) -> None:
        try:
            with suppress(TimeoutError, LmsError):
                async with asyncio.timeout(FINISH_SECONDS):
                    while replies := [each.refusal for each in self._attempts.values()]:
                        await asyncio.wait(replies, return_when=asyncio.FIRST_COMPLETED)
                        await self._record_late_replies()
        finally:
            for connection, attempt in self._attempts.items():
                attempt.refusal.cancel()
                connection.abort()
            await asyncio.gather(*(in_thread(each.close) for each in self._attempts))
            self._attempts.clear()

    async def _run(self) -> None:
        while True:
            try:
                await _finish(self._record_late_replies())
                if not self._proposer.leads:
                    self._begin_to_lead()
                elif self._config is None:
                    await self._turn_off()
                elif await self._work(self._config):
                    continue
            except LmsError as error:
                _log.info("mail waits", reason=error.reason)
            await asyncio.sleep(POLL_SECONDS)

    async def _turn_off(self) -> None:
        is_on = self._reader.read_now(mailed_since)
        node = self._proposer.raft_node.status().node_id
        self._failure = translatable("MAIL_NOT_CONFIGURED", node=node) if is_on else None
        if is_on and time.monotonic() - self._since >= OFF_SECONDS:
            await self._propose(Command(switch_mail=SwitchMail(on=False)))

    async def _work(self, mail: MailConfig) -> bool:
        """Returns whether more mails may be due."""
        if not self._reader.read_now(mailed_since):
            await self._propose(Command(switch_mail=SwitchMail(on=True)))
        if time.monotonic() >= self._look_at:
            await self._queue_unseen(mail)
            self._look_at = time.monotonic() + UNSEEN_SECONDS
        if time.monotonic() < self._retry_at:
            return False
        due = await self._due(mail)
        if due or time.monotonic() >= self._check_at:
            await self._use_server(mail, due)
        return bool(due)

    async def _due(self, mail: MailConfig) -> list[OwedMail]:
        now_ms = self._reader.now_ms()
        due, codes, gave_up = await self._reader.read(
            lambda: (due_mails(now_ms), refusal_codes(), has_given_up())
        )
        self._refusals = refusal_problems(mail, codes, REFUSED_DAYS, has_given_up=gave_up)
        # Mails that got no reply before are repeated one at a time, because servers limit the connections.
        waiting = {each.owed.number for each in self._attempts.values()}
        return [
            each
            for each in due
            if each.number not in waiting and not (waiting and each.refusals and not each.reply_code)
        ]

    async def _queue_unseen(self, mail: MailConfig) -> None:
        queue = await self._reader.read(partial(self._unseen.due, self._reader.now_ms(), mail.after_minutes))
        if queue.recipients:
            queue.seed = secrets.token_bytes(32)
            await self._propose(Command(queue_notification_mails=queue))

    async def _use_server(self, mail: MailConfig, due: Sequence[OwedMail]) -> None:
        connection = Connection(mail, self._credentials)
        try:
            await in_thread(connection.open)
            if due:
                await self._send_some(connection, mail, due)
            self._failure = None if due else await in_thread(connection.check_sender)
        except ServerProblem as failure:
            _log.warning("mail cannot be sent", problem=failure.text.english)
            self._failure, self._check_at = failure.text, 0.0
            self._back_off()
        except BaseException:
            if connection not in self._attempts:
                connection.abort()
            self._back_off()
            raise
        else:
            self._retry_seconds = 0.0
            self._check_at = time.monotonic() + RETRY_SECONDS_MAX if self._failure else math.inf
        finally:
            if connection not in self._attempts:
                await in_thread(connection.close)

    def _back_off(self) -> None:
        self._retry_seconds = min(max(2 * self._retry_seconds, RETRY_SECONDS_MIN), RETRY_SECONDS_MAX)
        self._retry_at = time.monotonic() + self._retry_seconds

    async def _send_some(self, connection: Connection, mail: MailConfig, due: Sequence[OwedMail]) -> None:
        with suppress(ConnectionSpent):
            for _ in range(MAILS_AT_ONCE):
                if connection in self._attempts or not (due and connection.is_open and self._proposer.leads):
                    return
                is_done = await _finish(self._send(connection, mail, due[0]))
                due = due[1:] if is_done else await self._due(mail)

    async def _send(self, connection: Connection, mail: MailConfig, owed: OwedMail) -> bool:
        """Returns False if the mail is still owed. Raises ServerProblem, ConnectionSpent and LmsError."""
        # An earlier leader may have recorded it.
        await self._reader.barrier(Deadline.after(PROPOSE_SECONDS))
        code = new_token()
        composed = await self._reader.read(
            partial(compose_mail, owed.number, code, mail, self._reader.now_ms())
        )
        if composed is None:
            self._unrecorded = RecordMail(number=owed.number)
            await self._record()
            return True
        if composed.has_link:
            link = IssueMailLink(number=owed.number, code_sha256=digest(code))
            await self._propose(Command(issue_mail_link=link))
        await in_thread(partial(connection.begin, SLOW_SECONDS))
        refusal = asyncio.create_task(_refusal_of(connection, composed))
        self._attempts[connection] = _Attempt(owed, refusal)
        await asyncio.wait([refusal], timeout=SLOW_SECONDS)
        return refusal.done() and await self._record_reply(self._attempts.pop(connection))

    async def _record_late_replies(self) -> None:
        await self._record()
        for connection in [each for each, attempt in self._attempts.items() if attempt.refusal.done()]:
            try:
                await self._record_reply(self._attempts.pop(connection))
            finally:
                await in_thread(connection.close)
                self._retry_at = 0.0  # the server may have refused a further connection

    async def _record_reply(self, attempt: _Attempt) -> bool:
        """Returns False for a refusal."""
        owed, record = attempt.owed, RecordMail(number=attempt.owed.number)
        if refusal := attempt.refusal.result():
            _log.warning(
                "mail refused",
                number=owed.number,
                kind=owed.kind,
                code=refusal.code,
                cause=refusal.cause.value,
            )
            record.refusal, record.reply_code = owed.refusals + 1, refusal.code
            record.cause = refusal.cause.value
        else:
            _log.info("mail sent", number=owed.number, kind=owed.kind)
            self._failure, self._retry_seconds = None, 0.0
        self._unrecorded = record
        await self._record()
        return not record.refusal

    async def _record(self) -> None:
        if self._unrecorded is not None:
            await self._propose(Command(record_mail=self._unrecorded))
            self._unrecorded = None

    async def _propose(self, command: Command) -> None:
        await self._proposer.propose_new(command, b"", Deadline.after(PROPOSE_SECONDS))


async def _refusal_of(connection: Connection, composed: ComposedMail) -> MailRefused | None:
    """Sends the mail."""
    try:
        await in_thread(partial(connection.send, composed.recipient, composed.message))
    except MailRefused as refusal:
        return refusal
    return None


async def in_thread[T](call: Callable[[], T]) -> T:
    """Not in an executor, for whose threads the process would wait when it ends."""
    result: Future[T] = Future()
    result.set_running_or_notify_cancel()

    def run() -> None:
        try:
            value = call()
        except Exception as error:
            result.set_exception(error)
        else:
            result.set_result(value)

    threading.Thread(target=run, name="mail", daemon=True).start()
    return await asyncio.wrap_future(result)


async def _finish[T](work: Coroutine[Any, Any, T]) -> T:
    """Runs the work, which gets FINISH_SECONDS more after a cancellation."""
    task = asyncio.create_task(work)
    try:
        return await asyncio.shield(task)
    except asyncio.CancelledError:
        await asyncio.wait([task], timeout=FINISH_SECONDS)
        task.cancel()
        await asyncio.gather(task, return_exceptions=True)
        raise
