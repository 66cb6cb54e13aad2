"""Students who hand in files, and an administrator who erases one while another uploads the same bytes."""

import asyncio
import hashlib
from collections.abc import AsyncIterator, Callable, Coroutine
from functools import partial
from itertools import count
from random import Random
from typing import Any, Final

from lms_cluster.api.limits import Deadline
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.queries import get
from lms_cluster.classroom.rules_versions import RULES_VERSION
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from protos.command_pb2 import Command
from tests.lms_cluster.course import HASH, token
from tests.simulation.classroom import TIME_MS
from tests.simulation.cluster import Cluster, Violated
from tests.simulation.file_nodes import CALL_SECONDS, FileNodes, Services
from tests.simulation.node import SimulatedNode
from tests.storage.faults.own_copies import CHUNK_BYTES, chunks_of, intact_chunks

RACE: Final = "erasure beside an upload of the same bytes"
PASSING: Final = frozenset(
    {"NO_QUORUM", "OUTCOME_UNKNOWN", "OVERLOADED", "DISK_ALMOST_FULL", "TOO_MANY_UPLOADS", "UPLOAD_STALLED"}
    | {"FILE_INCOMPLETE"}  # an erasure has deleted a chunk of an upload that was not acknowledged
)
SECONDS_MAX: Final = 200.0


class FileUsers:
    def __init__(self, cluster: Cluster, nodes: FileNodes) -> None:
        self.nodes = nodes
        self.has_begun = False
        """The faults wait for this, or many seeds would end before their first upload."""
        self.handed_in: dict[str, bytes] = {}
        """The acknowledged files of the student who stays, by their submission."""
        self._cluster = cluster
        self._random = Random(f"{cluster.seed} file users")
        self._numbers = count()

    async def run(self) -> None:
        """Until the workload stops. Raises Violated."""
        await self._add("bob")
        while not self._cluster.workload.is_stopping:
            leaver, shared = f"leaver{next(self._numbers)}", self._content()
            await self._add(leaver)
            self.has_begun = True
            await asyncio.gather(self._hand_in(leaver, shared), self._hand_in(leaver, self._content()))
            self._cluster.fault(RACE)
            submission, _ = await asyncio.gather(self._hand_in("bob", shared), self._erase(leaver))
            self.handed_in[submission] = shared
            await self._download(self._random.choice(list(self.handed_in)))
            await asyncio.sleep(self._random.uniform(0.0, 2.0))

    async def judge(self, members: list[SimulatedNode]) -> None:
        """Each has the acknowledged files, and soon nothing of the erased ones. Raises Violated."""
        expected = set[str]().union(*map(chunks_of, self.handed_in.values()))
        for node in members:
            self.nodes.check_copies(node, "in the end")
            for submission in self.handed_in:
                await self._download(submission, node)
            end = self._cluster.loop.now + 20
            while wrong := intact_chunks(self.nodes.services[node.id].machine.files.path) ^ expected:
                if self._cluster.loop.now > end:
                    raise Violated(f"{node.id} lacks {wrong & expected}, and has kept {wrong - expected}")
                await asyncio.sleep(1)

    def _content(self) -> bytes:
        chunks = self._random.choice((0, 0, 1, 2))
        return self._random.randbytes(chunks * CHUNK_BYTES + self._random.randint(20, 2_000))

    async def _add(self, name: str) -> None:
        user = {"username": name, "display_name": name, "role": lms.ROLE_STUDENT, "password_hash": HASH}
        await self._post("root", add_user=user)
        await self._post("", create_session={"username": name, "token_sha256": token(name)})

    async def _hand_in(self, name: str, content: bytes) -> str:
        await self._hesitate()
        file = await self._insist(partial(_upload, name, content))
        await self._hesitate()
        return (await self._post(name, submit={"assignment_id": "A1", "files": [file]})).item.id

    async def _erase(self, name: str) -> None:
        async def preview(services: Services) -> lms.GetResponse:
            await services.reader.barrier(Deadline.after(CALL_SECONDS))
            request = lms.GetRequest(kind=lms.KIND_ERASURE, filter=lms.Filter(person=name))
            return await services.reader.read(lambda: get(request, principal_of(token("root")), TIME_MS))

        (item,) = (await self._insist(preview)).items
        await self._hesitate()
        await self._post("root", erase=item.erasure.request)

    async def _download(self, submission: str, node: SimulatedNode | None = None) -> None:
        async def download(services: Services) -> bytes:
            request = lms.DownloadRequest(item_id=submission)
            parts = services.transfers.download(request, token("bob"), Deadline.after(CALL_SECONDS))
            return b"".join([part.chunk async for part in parts])

        if await self._insist(download, node) != self.handed_in[submission]:
            raise Violated(f"{submission} is not the file that was handed in")

    async def _post(self, author: str, **data: Any) -> lms.PostResponse:
        command = Command(request_id=f"file-users-{next(self._numbers)}", version=RULES_VERSION, **data)
        command.token_sha256, command.time_ms = token(author) if author else b"", TIME_MS

        async def propose(services: Services) -> lms.PostResponse:
            return await services.proposer.propose(command, Deadline.after(CALL_SECONDS))

        return await self._insist(propose)

    async def _insist[T](
        self, work: Callable[[Services], Coroutine[Any, Any, T]], node: SimulatedNode | None = None
    ) -> T:
        """Through `node`, or through any that knows a leader."""
        end = self._cluster.loop.now + SECONDS_MAX
        while True:
            led = [n for n in self._cluster.running() if n.raft_node and n.raft_node.status().leader_id]
            try:
                chosen = node or self._random.choice(led or list(self._cluster.nodes.values()))
                return await self.nodes.call(chosen, work)
            except LmsError as error:
                if error.reason not in PASSING or self._cluster.loop.now > end:
                    raise Violated(f"a user of files was refused with {error.reason}: {error}") from error
            await asyncio.sleep(0.2)

    async def _hesitate(self) -> None:
        await asyncio.sleep(self._random.uniform(0.0, self._random.choice((0.02, 0.02, 0.5))))


async def _upload(name: str, content: bytes, services: Services) -> lms.File:
    """Continues where an earlier attempt has ended."""
    header = lms.UploadHeader(name="scan.bin", size=len(content), sha256=hashlib.sha256(content).hexdigest())
    deadline = Deadline.after(CALL_SECONDS)
    header.offset = (await services.transfers.check(header, token(name), deadline)).offset

    async def parts() -> AsyncIterator[lms.UploadRequest]:
        yield lms.UploadRequest(header=header)
        for start in range(header.offset, len(content), CHUNK_BYTES):
            yield lms.UploadRequest(chunk=content[start : start + CHUNK_BYTES])

    return (await services.transfers.upload(parts(), token(name), deadline)).file
