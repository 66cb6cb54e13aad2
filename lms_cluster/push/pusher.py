"""Sends the due messages. Only the leader does, so the number of web chats does not matter.

Like a mail, a message is recorded after the service has accepted it. So only a leader that fails in between
repeats one, and the browser then replaces the first.
"""

import asyncio
import time
from collections.abc import Sequence
from functools import partial
from http import HTTPStatus
from typing import Final, NamedTuple

from lms_cluster.api.limits import Deadline
from lms_cluster.config import ClusterConfig
from lms_cluster.errors import LmsError, translatable
from lms_cluster.node.replication import Proposer, Reader
from lms_cluster.push.due import DuePushes, Push
from lms_cluster.push.keys import ServerKey
from lms_cluster.push.sender import Sender
from lms_cluster.push.services import origin_of, service_of
from protos.command_pb2 import Command, RecordPushes
from protos.lms_pb2 import Problem, Text
from protos.problems import PUSH, problem
from protos.shared.logs import Logger
from storage.state.models.push import PushSubscription

POLL_SECONDS = 5.0
RETRY_SECONDS_MIN = 30.0
RETRY_SECONDS_MAX = 900.0
FORGET_SECONDS: Final = 1_800.0
"""A failure that was not repeated in this time has no message left to send."""
PROPOSE_SECONDS: Final = 10.0

_log = Logger(__name__)


class _Failure(NamedTuple):
    at: float
    pause_seconds: float
    service: str
    text: Text


class Pusher:
    def __init__(self, reader: Reader, proposer: Proposer, config: ClusterConfig, key: ServerKey) -> None:
        self._reader, self._proposer, self._key = reader, proposer, key
        self._services = config.push_services
        self._due = DuePushes(config.title, config.time_zone)
        self._sender = Sender(key, config.push_services, config.web_url)
        self._unrecorded = RecordPushes()
        """Nothing else is sent until this is recorded, also without a quorum or with a full disk."""
        self._failures: dict[str, _Failure] = {}
        """By the endpoint that was refused, or the origin that has not answered."""
        self._working: set[str] = set()
        """The services that have accepted a message since they last did not answer."""

    def problems(self) -> list[Problem]:
        """One refused subscription is no problem of a service that works."""
        failures, found = list(self._failures.values()), []
        for service in self._services:
            texts = [failure.text for failure in failures if failure.service == service]
            if len(texts) > (1 if service in self._working else 0):
                found.append(problem(PUSH, service.partition("://")[2], texts[-1]))
        return found

    async def run(self) -> None:
        try:
            while True:
                await asyncio.sleep(POLL_SECONDS)
                try:
                    await self._work()
                except LmsError as error:
                    _log.info("push waits", reason=error.reason)
        finally:
            await self._sender.close()

    async def _work(self) -> None:
        oldest = time.monotonic() - FORGET_SECONDS
        self._failures = {target: each for target, each in self._failures.items() if each.at > oldest}
        await self._record()
        while self._proposer.leads and self._reader.read_now(lambda: PushSubscription.select().exists()):
            # An earlier leader may have recorded more.
            await self._reader.barrier(Deadline.after(PROPOSE_SECONDS))
            pushes = await self._reader.read(
                partial(self._due.find, self._reader.now_ms(), self._may_send_to)
            )
            if not pushes:
                return
            await self._send(pushes)
            await self._record()

    def _may_send_to(self, endpoint: str) -> bool:
        for target in (endpoint, origin_of(endpoint)):
            failure = self._failures.get(target)
            if failure and time.monotonic() < failure.at + failure.pause_seconds:
                return False
        # The operator may have removed the service since the browser has subscribed.
        return bool(service_of(endpoint, self._services))

    async def _send(self, pushes: Sequence[Push]) -> None:
        current = []
        for push in pushes:
            if push.subscription.server_key == self._key.public:
                current.append(push)
            else:
                self._unrecorded.expired.append(push.position.number)
        for push, result in zip(current, await self._sender.send(current), strict=True):
            self._note_result(push, result)

    def _note_result(self, push: Push, result: int | str) -> None:
        endpoint = push.subscription.endpoint
        service = service_of(endpoint, self._services)
        if isinstance(result, str):
            self._working.discard(service)
            self._back_off(origin_of(endpoint), service, translatable("PUSH_NO_REPLY", details=result))
            return
        self._failures.pop(origin_of(endpoint), None)
        if result in (HTTPStatus.NOT_FOUND, HTTPStatus.GONE):
            self._unrecorded.expired.append(push.position.number)
        elif result < HTTPStatus.MULTIPLE_CHOICES:
            self._unrecorded.sent.append(push.position)
            self._working.add(service)
        else:
            self._back_off(endpoint, service, translatable("PUSH_REFUSED", reply=f"HTTP {result}"))
            return
        self._failures.pop(endpoint, None)

    def _back_off(self, target: str, service: str, text: Text) -> None:
        pause_seconds = RETRY_SECONDS_MIN
        if earlier := self._failures.get(target):
            if time.monotonic() < earlier.at + earlier.pause_seconds:
                return  # messages that were sent together count as one attempt
            pause_seconds = min(2 * earlier.pause_seconds, RETRY_SECONDS_MAX)
        self._failures[target] = _Failure(time.monotonic(), pause_seconds, service, text)
        _log.warning("push failed", service=service, problem=text.english)

    async def _record(self) -> None:
        record = self._unrecorded
        if record.sent or record.expired:
            await self._proposer.propose_new(
                Command(record_pushes=record), b"", Deadline.after(PROPOSE_SECONDS)
            )
            _log.info("push recorded", sent=len(record.sent), expired=len(record.expired))
            self._unrecorded = RecordPushes()
