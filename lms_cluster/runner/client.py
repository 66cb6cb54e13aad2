"""The runner's calls to the cluster. Only the leader answers them."""

import asyncio
import hashlib
from collections.abc import Awaitable, Callable, Sequence
from typing import TYPE_CHECKING, Any, Final

import grpc
from google.rpc.error_details_pb2 import ErrorInfo
from google.rpc.status_pb2 import Status

from protos import lms_pb2 as lms
from protos import runner_pb2 as api
from protos.runner_pb2_grpc import RunnerServiceStub
from protos.shared.keepalive import KEEPALIVE_OPTIONS
from protos.shared.logs import Logger
from protos.shared.tls import Certificate, open_channel

if TYPE_CHECKING:
    from protos.runner_pb2_grpc import RunnerServiceAsyncStub


CALL_SECONDS: Final = 30.0
DOWNLOAD_SECONDS: Final = 120.0
PAUSE_SECONDS: Final = 0.1
PAUSE_SECONDS_MAX: Final = 2.0
_OPTIONS: Final = (*KEEPALIVE_OPTIONS, ("grpc.max_reconnect_backoff_ms", 2000))
_FINAL: Final = (grpc.StatusCode.INVALID_ARGUMENT, grpc.StatusCode.NOT_FOUND)

log = Logger(__name__)


class ClaimLost(Exception):
    """The cluster offers the run again."""


class NotAdmitted(Exception):
    """The cluster does not accept the token."""


class Refused(Exception):
    """The same call would be refused again."""


class ClusterClient:
    """Each call is repeated until a leader answers it, so its caller sets the deadline. All raise ClaimLost,
    NotAdmitted and Refused."""

    def __init__(self, addresses: Sequence[str], token: str, certificate: Certificate | None) -> None:
        self._addresses = list(addresses)
        self._leader = addresses[0]
        self._metadata = (("authorization", f"Bearer {token}"),)
        self._certificate = certificate
        self._channels: dict[str, grpc.aio.Channel] = {}
        self._has_contact = True

    async def close(self) -> None:
        for channel in self._channels.values():
            await channel.close()

    async def claim(self, environments: Sequence[api.Environment]) -> api.Run | None:
        request = api.ClaimRunRequest(environments=environments, knows_exercises=True)
        response = await self._call(lambda stub: stub.ClaimRun(request, **self._options()))
        return response.run if response.HasField("run") else None

    async def renew(self, claim: str) -> None:
        await self._call(lambda stub: stub.RenewClaim(api.RenewClaimRequest(claim=claim), **self._options()))

    async def report(self, claim: str, report: lms.TestReport) -> None:
        request = api.ReportRunRequest(claim=claim, report=report)
        await self._call(lambda stub: stub.ReportRun(request, **self._options()))

    async def download(self, claim: str, sha256: str) -> bytes:
        request = api.DownloadRunFileRequest(claim=claim, sha256=sha256)

        async def receive(stub: RunnerServiceAsyncStub) -> bytes:
            parts = stub.DownloadRunFile(request, **self._options(DOWNLOAD_SECONDS))
            return b"".join([part.chunk async for part in parts])

        content = await self._call(receive)
        if hashlib.sha256(content).hexdigest() != sha256:
            raise Refused("A downloaded file is corrupted.")
        return content

    def _options(self, seconds: float = CALL_SECONDS) -> dict[str, Any]:
        return {"metadata": self._metadata, "timeout": seconds}

    async def _call[T](self, method: Callable[[RunnerServiceAsyncStub], Awaitable[T]]) -> T:
        pause = 0.0
        while True:
            address = self._leader
            if address not in self._channels:
                self._channels[address] = open_channel(address, self._certificate, _OPTIONS)
            try:
                response = await method(RunnerServiceStub(self._channels[address]))
            except grpc.aio.AioRpcError as error:
                self._after_failure(address, error)
                if pause == PAUSE_SECONDS_MAX and self._has_contact:
                    log.warning("no leader answers", address=address, error=error.details())
                    self._has_contact = False
            else:
                if not self._has_contact:
                    log.info("the leader answers", address=address)
                self._has_contact = True
                return response
            await asyncio.sleep(pause)
            pause = min(PAUSE_SECONDS_MAX, 1.5 * pause + PAUSE_SECONDS)

    def _after_failure(self, address: str, error: grpc.aio.AioRpcError) -> None:
        """Chooses the node for the next attempt, if one can succeed."""
        info = _error_info(error)
        if info.reason == "CLAIM_LOST":
            raise ClaimLost
        if info.reason == "UNKNOWN_RUNNER":
            raise NotAdmitted
        if error.code() in _FINAL:
            raise Refused(error.details())
        leader = info.metadata.get("address")
        if leader and leader not in self._addresses:
            self._addresses.append(leader)  # it has joined the cluster since the runner was set up
        if self._leader == address:
            following = (self._addresses.index(address) + 1) % len(self._addresses)
            self._leader = leader or self._addresses[following]


def _error_info(error: grpc.aio.AioRpcError) -> ErrorInfo:
    info = ErrorInfo()
    for key, value in tuple(error.trailing_metadata() or ()):
        if key == "grpc-status-details-bin" and isinstance(value, bytes):
            for detail in Status.FromString(value).details:
                detail.Unpack(info)
    return info
