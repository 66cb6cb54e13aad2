"""Three whole nodes in this process, real gRPC clients to each, and people who are logged in."""

import asyncio
import hashlib
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING
from unittest.mock import patch
from uuid import uuid4
from zoneinfo import ZoneInfo

import grpc
from google.rpc.error_details_pb2 import BadRequest, ErrorInfo, RetryInfo
from google.rpc.status_pb2 import Status

from lms_cluster.api.auth import Passwords
from lms_cluster.config import ClusterConfig, HourlyLimits, NodeConfig, read_secret, write_new_secret
from lms_cluster.dev_cluster.process import free_ports
from lms_cluster.node import node
from lms_cluster.node.data_dir import init_node
from lms_cluster.node.health import FreeBytes, free_bytes
from lms_cluster.node.node import Node
from lms_cluster.operator_client import OperationRefused
from protos.lms_pb2 import (
    NODE_ROLE_LEADER,
    ROLE_INSTRUCTOR,
    ROLE_STUDENT,
    BootstrapRequest,
    DownloadRequest,
    File,
    GetClusterStatusRequest,
    GetRequest,
    GetResponse,
    LoginRequest,
    NewRoster,
    NewUser,
    PostRequest,
    PostResponse,
    Role,
    UploadHeader,
    UploadRequest,
)
from protos.lms_pb2_grpc import AdminServiceStub, LmsServiceStub
from storage.files import STATE_FILE
from tests.solo.classroom import QUICK
from tests.storage.copies import with_tables
from tests.waiting import eventually

if TYPE_CHECKING:
    from protos.lms_pb2_grpc import AdminServiceAsyncStub, LmsServiceAsyncStub


NODES = ("n1", "n2", "n3")
SECONDS = 60.0
CHUNK = 256 * 1024
PEOPLE: dict[str, Role.ValueType] = {
    "grace": ROLE_INSTRUCTOR,
    "ada": ROLE_STUDENT,
    "linus": ROLE_STUDENT,
}


async def transferred[T](transfer: Callable[[], Awaitable[T]]) -> T:
    """Repeats a transfer of leadership that was given up, as on a machine that stalls."""

    async def attempt() -> T | None:
        try:
            return await transfer()
        except (OperationRefused, grpc.aio.AioRpcError) as error:
            reason = (error if isinstance(error, OperationRefused) else Refusal(error)).reason
            if reason not in {"NOT_TRANSFERRED", "NOT_LEADER"}:
                raise
            return None

    return await eventually(attempt)


class Refusal(Exception):
    """What a client learns from a call that failed."""

    def __init__(self, error: grpc.aio.AioRpcError) -> None:
        super().__init__(f"{error.code().name}: {error.details()}")
        self.code = error.code().name
        self.message = error.details() or ""
        self.reason = self.domain = ""
        self.violations: dict[str, str] = {}
        self.retry_seconds = 0.0
        metadata = dict(error.trailing_metadata() or ())
        for detail in Status.FromString(metadata.get("grpc-status-details-bin", b"")).details:
            info, bad, retry = ErrorInfo(), BadRequest(), RetryInfo()
            if detail.Unpack(info):
                self.reason, self.domain = info.reason, info.domain
            elif detail.Unpack(bad):
                self.violations = {v.field: v.description for v in bad.field_violations}
            elif detail.Unpack(retry):
                self.retry_seconds = retry.retry_delay.ToTimedelta().total_seconds()


async def refusal(call: Awaitable[object]) -> Refusal:
    """What the call is refused with; a call that succeeds fails the test."""
    try:
        answer = await call
    except grpc.aio.AioRpcError as error:
        return Refusal(error)
    raise AssertionError(f"not refused: {answer}")


@dataclass(frozen=True, slots=True)
class Person:
    """Somebody logged in. Every call goes to the named node."""

    cluster: RunningCluster
    username: str
    token: str

    @property
    def metadata(self) -> tuple[tuple[str, str], ...]:
        return (("authorization", f"Bearer {self.token}"),)

    async def post(self, node_id: str = "n1", *, request_id: str = "", **data: object) -> PostResponse:
        request = PostRequest(request_id=request_id or uuid4().hex, **data)  # type: ignore[arg-type]
        return await self.cluster.lms(node_id).Post(request, timeout=SECONDS, metadata=self.metadata)

    async def get(self, node_id: str = "n1", **fields: object) -> GetResponse:
        request = GetRequest(**fields)  # type: ignore[arg-type]
        return await self.cluster.lms(node_id).Get(request, timeout=SECONDS, metadata=self.metadata)

    async def upload(
        self, content: bytes, node_id: str = "n1", *, name: str = "notes.txt", cut: int = CHUNK
    ) -> File:
        header = UploadHeader(name=name, size=len(content), sha256=hashlib.sha256(content).hexdigest())
        cuts = (content[at : at + cut] for at in range(0, len(content), cut))
        return await self.send(
            [UploadRequest(header=header), *(UploadRequest(chunk=c) for c in cuts)], node_id
        )

    async def send(self, parts: Iterable[UploadRequest], node_id: str = "n1") -> File:
        """Upload exactly these parts."""

        async def stream() -> AsyncIterator[UploadRequest]:
            for part in parts:
                yield part

        call = self.cluster.lms(node_id).Upload(stream(), timeout=60, metadata=self.metadata)
        return (await call).file

    async def download(self, item_id: str, node_id: str = "n1", sha256: str = "") -> tuple[File, bytes]:
        request = DownloadRequest(item_id=item_id, sha256=sha256)
        call = self.cluster.lms(node_id).Download(request, timeout=60, metadata=self.metadata)
        first, *rest = [part async for part in call]
        return first.file, b"".join(part.chunk for part in rest)


class RunningCluster:
    def __init__(self, folder: Path, tutor: str = "") -> None:
        *addresses, no_tutor = [f"127.0.0.1:{port}" for port in free_ports(len(NODES) + 1)]
        nodes = tuple(
            NodeConfig(node_id, address, folder / node_id)
            for node_id, address in zip(NODES, addresses, strict=True)
        )
        secret_file = folder / "cluster.secret"
        write_new_secret(secret_file)
        self.config = ClusterConfig(
            "Distributed Systems",
            ZoneInfo("UTC"),
            tuple((tutor or no_tutor).split()),
            secret_file,
            nodes,
            HourlyLimits(submissions=10_000, upload_mb=10_000),
        )
        for node_id in NODES:
            init_node(self.config, node_id)
            with_tables(self.config.node(node_id).data / STATE_FILE)
        self.nodes: dict[str, Node] = {}
        self._channels: dict[str, grpc.aio.Channel] = {}

    async def start(self) -> None:
        """All nodes, and wait for a leader."""
        for node_id in NODES:
            await self.start_node(node_id)
        await eventually(self.leader)

    async def start_node(self, node_id: str, measure_disk: FreeBytes = free_bytes) -> None:
        with patch.object(node, "Passwords", partial(Passwords, QUICK)):
            self.nodes[node_id] = Node(self.config, node_id, measure_disk=measure_disk)
        await self.nodes[node_id].start()

    async def stop_node(self, node_id: str) -> None:
        await self.nodes.pop(node_id).stop()

    async def stop(self) -> None:
        """All nodes at once, so none waits to hand over its leadership or for the calls of the others."""
        await asyncio.gather(*(channel.close() for channel in self._channels.values()))
        with patch.multiple(node, HAND_OVER_SECONDS=0.0, GRACE_SECONDS=0.0):
            await asyncio.gather(*(self.stop_node(node_id) for node_id in list(self.nodes)))

    def lms(self, node_id: str) -> LmsServiceAsyncStub:
        return LmsServiceStub(self.channel(node_id))

    def admin(self, node_id: str) -> AdminServiceAsyncStub:
        return AdminServiceStub(self.channel(node_id))

    def channel(self, node_id: str) -> grpc.aio.Channel:
        if node_id not in self._channels:
            address = self.config.node(node_id).address
            options = [("grpc.initial_reconnect_backoff_ms", 50), ("grpc.max_reconnect_backoff_ms", 200)]
            self._channels[node_id] = grpc.aio.insecure_channel(address, options=options)
        return self._channels[node_id]

    @property
    def secret(self) -> tuple[tuple[str, str], ...]:
        """What operators and nodes show with their calls."""
        return read_secret(self.config.secret_file).metadata

    async def leader(self) -> str:
        """The leader of the newest term among the running nodes; empty when there is none."""
        request = GetClusterStatusRequest()
        answers = [await self.admin(node_id).GetClusterStatus(request) for node_id in self.nodes]
        leaders = [answer for answer in answers if answer.role == NODE_ROLE_LEADER]
        return max(leaders, key=lambda answer: answer.term).node_id if leaders else ""

    async def followers(self) -> list[str]:
        leader = await eventually(self.leader)
        return [node_id for node_id in self.nodes if node_id != leader]

    async def bootstrap(self) -> None:
        await self.admin("n1").Bootstrap(
            BootstrapRequest(username="root", password="password of root"),
            timeout=SECONDS,
            metadata=self.secret,
        )

    async def populate(self, roster: NewRoster | None = None) -> dict[str, Person]:
        """The administrator "root" and PEOPLE, all logged in, through node n1, after the import."""
        await self.bootstrap()
        root = await self.login("root")
        for name, role in PEOPLE.items():
            new = NewUser(username=name, display_name=name.title(), role=role, password=f"password of {name}")
            await root.post(user=new)
        if roster:
            await root.post(roster=roster)
        return {"root": root, **{name: await self.login(name) for name in PEOPLE}}

    async def login(self, username: str, node_id: str = "n1") -> Person:
        request = LoginRequest(username=username, password=f"password of {username}")
        response = await self.lms(node_id).Login(request, timeout=SECONDS)
        return Person(self, username, response.token)
