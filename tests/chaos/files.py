"""Faults that must strike at one moment of a file's life, and the check of every node's own copies."""

import asyncio
import time
from collections import Counter
from collections.abc import Awaitable, Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from itertools import count
from random import Random

from bot.client import LmsClient, LmsError, NewUser
from lms_cluster.node.health import Alarm
from raft import NodeId
from storage.files import FILES_FOLDER
from tests.chaos.classroom import STUDENTS, Classroom
from tests.chaos.cluster import ChaosCluster, State
from tests.chaos.node import DIES_BEFORE_ROW, DIES_BEFORE_SYNC, FULL
from tests.chaos.record import Record
from tests.storage.faults.own_copies import CHUNK_BYTES, chunks_of, intact_chunks
from tests.waiting import eventually_in_thread

RETRY_SECONDS = 0.2
SECONDS_MAX = 120.0
ERASURE_PAUSE_SECONDS = 30.0
PASSWORD = "correct horse of a leaver"


class FileFaults:
    """`faults` counts those that have struck."""

    def __init__(
        self,
        cluster: ChaosCluster,
        client: LmsClient,
        classroom: Classroom,
        record: Record,
        faults: Counter[str],
        seed: int,
    ) -> None:
        self._cluster = cluster
        self._client = client
        self._classroom = classroom
        self._record = record
        self._faults = faults
        self._random = Random(f"{seed} files")
        self._numbers = count()
        self._is_full = False

    async def erase_until(self, stop: asyncio.Event) -> None:
        while not stop.is_set():
            await self._erase_beside_upload()
            with suppress(TimeoutError):
                await asyncio.wait_for(stop.wait(), ERASURE_PAUSE_SECONDS)

    async def strike(self) -> None:
        """Each kind once, while no other fault is active."""
        await self._interrupt_snapshot()
        await self._fill_disk()
        await self._cut_power(DIES_BEFORE_SYNC, "power lost in a chunk")
        await self._cut_power(DIES_BEFORE_ROW, "power lost before a row")

    async def _erase_beside_upload(self) -> None:
        """A new student hands in two files, and is erased while another one uploads one of these."""
        name, root = f"leaver{next(self._numbers)}", self._client.as_user(self._classroom.tokens["root"])
        await self._insist(
            lambda: root.post(
                f"chaos-add-{name}",
                NewUser(username=name, display_name=name, role="student", password=PASSWORD),
            )
        )
        token = (await self._insist(lambda: self._client.login(name, PASSWORD))).token
        shared, own = self._content(), self._content()
        for content in shared, own:
            await self._submit(token, content)
        erasure = await self._insist(lambda: root.preview_erasure(username=name))
        assert erasure is not None
        async with asyncio.TaskGroup() as group:
            group.create_task(self._hand_in(shared))
            await asyncio.sleep(self._random.uniform(0.0, 0.05))
            await self._insist(lambda: root.erase(f"chaos-erase-{name}", erasure.request))
        self._record.erased_chunks |= chunks_of(own)
        self._faults["erasure beside an upload"] += 1

    async def _interrupt_snapshot(self) -> None:
        """A node is away until the others have compacted their logs, which an erasure causes. It loses power
        when it has fetched the first chunks of its snapshot."""
        cluster = self._cluster
        victim, *others = self._random.sample(cluster.members, len(cluster.members))
        await cluster.kill(victim)
        await self._hand_in(self._random.randbytes(20 * CHUNK_BYTES))
        missed = max([status.commit_index for each in others if (status := await cluster.status(each))])
        await self._erase_beside_upload()
        await eventually_in_thread(
            lambda: all(_has_compacted(cluster, other, missed) for other in others), SECONDS_MAX
        )
        with self._armed([victim], DIES_BEFORE_ROW):
            cluster.launch(victim)
            await self._deaths([victim])
        await self._restart([victim], "power lost in a snapshot")

    async def _fill_disk(self) -> None:
        """Of a follower, which gets chunks whether it has room or not, and then stops."""
        cluster = self._cluster
        leader = await asyncio.to_thread(cluster.local.wait_for_leader)
        victim = self._random.choice([each for each in cluster.members if each != leader])
        self._is_full = True
        with self._armed([victim], FULL):
            await self._hand_in(self._content())
            await self._deaths([victim])
        self._is_full = False
        cluster.excused |= {line for line in cluster.critical_lines() if "space" in line}
        await self._restart([victim], "disk full")

    async def _cut_power(self, moment: str, kind: str) -> None:
        """Of all nodes, during an upload that then goes on."""
        nodes = self._cluster.members
        async with asyncio.TaskGroup() as group:
            with self._armed(nodes, moment):
                group.create_task(self._hand_in(self._content()))
                await self._deaths(nodes)
            await self._restart(nodes, kind)

    @contextmanager
    def _armed(self, nodes: Sequence[NodeId], suffix: str) -> Iterator[None]:
        flags = [self._cluster.local.folder / f"{node_id}{suffix}" for node_id in nodes]
        self._cluster.states.update(dict.fromkeys(nodes, State.STARTING))
        for flag in flags:
            flag.touch()
        yield
        for flag in flags:
            flag.unlink()

    async def _deaths(self, nodes: Sequence[NodeId]) -> None:
        """Waits for half of them, without which the others may commit nothing more."""
        await eventually_in_thread(
            lambda: 2 * sum(not self._cluster.local.node(each).pid() for each in nodes) >= len(nodes),
            SECONDS_MAX,
        )

    async def _restart(self, nodes: Sequence[NodeId], kind: str) -> None:
        await asyncio.gather(*map(self._cluster.kill, nodes))
        await asyncio.gather(*map(self._cluster.start_node, nodes))
        await self._cluster.wait_equal_state(SECONDS_MAX)
        self._faults[kind] += 1

    def _content(self) -> bytes:
        return self._random.randbytes(3 * CHUNK_BYTES + 1_000)

    async def _hand_in(self, content: bytes) -> None:
        self._record.handed_in(await self._submit(self._classroom.tokens[STUDENTS[1]], content), content)

    async def _submit(self, token: str, content: bytes) -> str:
        student, request_id = self._client.as_user(token), f"chaos-files-{next(self._numbers)}"
        file = await self._insist(lambda: student.upload("scan.bin", "application/octet-stream", content))
        assignment = self._classroom.files_assignment
        return (await self._insist(lambda: student.submit(request_id, assignment, "", (file,)))).item.id

    async def _insist[T](self, call: Callable[[], Awaitable[T]]) -> T:
        """Raises an LmsError that no fault explains. The phase has the deadline."""
        while True:
            since = time.monotonic()
            try:
                return await call()
            except LmsError as error:
                is_full = self._is_full and error.reason == "DISK_ALMOST_FULL"
                if not (is_full or self._record.is_explained(error, since)):
                    raise
            await asyncio.sleep(RETRY_SECONDS)


async def judge_copies(cluster: ChaosCluster, record: Record) -> None:
    """Call it when the states are equal, and before any download, which would repair a copy."""
    folders = {each: cluster.local.config.node(each).data / FILES_FOLDER for each in cluster.members}

    def erased() -> list[str]:
        paths = (path for folder in folders.values() for path in folder.glob("*/*"))
        return [str(path) for path in paths if path.stem in record.erased_chunks]

    for node_id, folder in folders.items():
        if lost := record.chunks - await asyncio.to_thread(intact_chunks, folder):
            record.accuse(f"{node_id} lacks {len(lost)} chunks of acknowledged files, such as {min(lost)}")
    for log in cluster.local.folder.glob("run/n*.log"):
        if any(alarm.value in log.read_text() for alarm in (Alarm.FILES_REPAIRED, Alarm.FILES_DAMAGED)):
            record.accuse(f"{log.stem} has found a chunk missing or damaged")
    try:
        await eventually_in_thread(lambda: not erased(), SECONDS_MAX)
    except TimeoutError:
        record.accuse(f"chunks of erased students are left: {erased()}")


def _has_compacted(cluster: ChaosCluster, node_id: NodeId, index: int) -> bool:
    status = cluster.local.status(node_id)
    return status is not None and status.first_index > index
