"""Upgrades three nodes whose databases hold large files. Each is killed again and again while it converts,
and a student hands in meanwhile. Like `course`, this script runs with the code of the earlier release."""

import asyncio
import hashlib
import logging
import shutil
import sys
from pathlib import Path
from random import Random

from mixed_cluster import WAIT_SECONDS, MixedCluster, faults_in, upgraded, wait_until

from bot.client import LmsClient
from tests.chaos.classroom import GRADERS, Classroom, furnish, hand_in

CHUNK_BYTES = 256 * 1024
LARGE_FILES = 8
"""Of 20 MB: the logs are compacted, so a node without data needs a snapshot."""
KILLS = 2
CHUNKS_BETWEEN_KILLS = 150
DATABASE_BYTES_MAX = 16 << 20


class Upgrade:
    def __init__(self, cluster: MixedCluster, client: LmsClient, classroom: Classroom) -> None:
        self._cluster, self._client, self._classroom = cluster, client, classroom
        self._random = Random(1)
        self._files: dict[str, str] = {}
        self._chunks: set[str] = set()

    async def run(self) -> None:
        for _ in range(LARGE_FILES):
            await self._hand_in(20_000_000)
        await self._step("n1", "converts its own data")
        await self._step("n1", "converts a snapshot of the old release", leader="n3")
        await self._step("n2", "converts its own data")
        await self._step("n3", "converts its own data")
        await self._step("n2", "fetches the converted files", leader="n1")

    async def _step(self, node_id: str, what: str, leader: str = "") -> None:
        """With a `leader`, the node loses its disk first. Otherwise it leads until its upgrade."""
        cluster, data = self._cluster, self._cluster.config.node(node_id).data
        await asyncio.to_thread(cluster.operator().transfer_leadership, leader or node_id)
        await asyncio.to_thread(cluster.node(node_id).stop)
        if leader:
            shutil.rmtree(data)
        upgrade = asyncio.create_task(asyncio.to_thread(self._upgrade, node_id, data))
        while not upgrade.done():
            await self._hand_in(CHUNK_BYTES + 1_000)
            await asyncio.sleep(1)
        killed_at = await upgrade
        await asyncio.to_thread(cluster.wait_equal_state, WAIT_SECONDS)
        await self._check(node_id)
        print(f"{node_id} {what}, killed with {killed_at} of {len(self._chunks)} chunks in its folder")

    def _upgrade(self, node_id: str, data: Path) -> list[int]:
        upgraded[node_id] = sys.executable
        node, counts = self._cluster.node(node_id), [0]
        for _ in range(KILLS):
            node.start()
            wait_until(lambda: len(_chunks_in(data)) >= counts[-1] + CHUNKS_BETWEEN_KILLS, WAIT_SECONDS)
            node.kill()
            counts.append(len(_chunks_in(data)))
        node.start()
        self._cluster.wait_caught_up(node_id, WAIT_SECONDS)
        wait_until(lambda: (data / "classroom.db").stat().st_size < DATABASE_BYTES_MAX, WAIT_SECONDS)
        return counts[1:]

    async def _hand_in(self, size: int) -> None:
        content = self._random.randbytes(size)
        submission = await hand_in(self._client, self._classroom, f"scan-{len(self._files)}", content)
        self._files[submission] = _digest(content)
        self._chunks |= {_digest(content[at : at + CHUNK_BYTES]) for at in range(0, size, CHUNK_BYTES)}

    async def _check(self, node_id: str) -> None:
        """The folders come first, because a download would repair them."""
        for each in upgraded:
            paths = _chunks_in(self._cluster.config.node(each).data)
            assert self._chunks == {_digest(path.read_bytes()) for path in paths}, f"the folder of {each}"
        client = LmsClient({node_id: self._cluster.address(node_id)})
        for submission, sha256 in self._files.items():
            _, content = await client.as_user(self._classroom.tokens[GRADERS[0]]).download(submission)
            assert _digest(content) == sha256, f"{submission} through {node_id}"
        await client.close()


def _digest(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()


def _chunks_in(data: Path) -> list[Path]:
    return [path for path in data.glob("files/*/*") if not path.suffix]


async def play(cluster: MixedCluster) -> None:
    client = LmsClient(cluster.config.addresses)
    try:
        await Upgrade(cluster, client, await furnish(cluster, client, 0)).run()
    finally:
        await client.close()


def main(folder: Path) -> None:
    logging.disable(logging.WARNING)
    cluster = MixedCluster.create(folder, 3, submissions_per_hour=1_000_000)
    try:
        cluster.start(with_tutor=False)
        asyncio.run(play(cluster))
    finally:
        cluster.stop()
    wrong = faults_in(folder)
    logs = {node_id: (folder / "run" / f"{node_id}.log").read_text() for node_id in upgraded}
    wrong += [
        f"{node_id} has shown no progress" for node_id, log in logs.items() if '"converting"' not in log
    ]
    if wrong:
        raise SystemExit("\n".join(f"WRONG {sentence}" for sentence in wrong))
    print("Each upgraded node had its own copy of every file, and served it.")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
