"""Upgrades three nodes that are too old for a rolling upgrade, with an operator's mistakes on the way. Like
`course`, this script runs with the code of the earlier release."""

import asyncio
import logging
import sys
from pathlib import Path
from random import Random

from mixed_cluster import WAIT_SECONDS, MixedCluster, faults_in, upgraded, wait_until

from bot.client import LmsClient
from tests.chaos.classroom import GRADERS, Classroom, furnish, hand_in

FILE_BYTES = 600_000


class Upgrade:
    def __init__(self, cluster: MixedCluster, client: LmsClient, classroom: Classroom) -> None:
        self._cluster, self._client, self._classroom = cluster, client, classroom
        self._random = Random(1)
        self._files: dict[str, bytes] = {}

    async def run(self) -> None:
        cluster = self._cluster
        await self._hand_in()
        await asyncio.to_thread(self._try_rolling_upgrade)
        await asyncio.to_thread(cluster.node("n3").stop)
        await self._hand_in()  # n3 will get entries with the old rules from an upgraded leader
        await asyncio.to_thread(self._upgrade_majority)
        await self._hand_in()
        await asyncio.to_thread(self._start_forgotten_node)
        await self._hand_in()
        await asyncio.to_thread(cluster.upgrade, "n3")
        while not await asyncio.to_thread(cluster.uses_new_rules):
            assert len(self._files) < 20, "the cluster still uses the old rules"
            await self._hand_in()
        await asyncio.to_thread(cluster.wait_equal_state, WAIT_SECONDS)
        for node_id in cluster.nodes:
            await self._check_files(node_id)

    def _try_rolling_upgrade(self) -> None:
        node = self._cluster.node("n1")
        node.stop()
        upgraded["n1"] = sys.executable
        node.start()
        wait_until(lambda: "Stop all nodes" in node.log.read_text() and not node.pid(), WAIT_SECONDS)
        del upgraded["n1"]
        node.start()
        self._cluster.wait_caught_up("n1", WAIT_SECONDS)
        print("An upgraded node has refused to start beside the others, and the old release opens its data.")

    def _upgrade_majority(self) -> None:
        for node_id in ("n1", "n2"):
            self._cluster.node(node_id).stop()
            upgraded[node_id] = sys.executable
        for node_id in upgraded:
            self._cluster.node(node_id).start()
        for node_id in upgraded:
            self._cluster.wait_caught_up(node_id, WAIT_SECONDS)

    def _start_forgotten_node(self) -> None:
        cluster = self._cluster
        cluster.node("n3").start()
        status = wait_until(lambda: cluster.status("n3"), WAIT_SECONDS)
        wait_until(lambda: "RELEASE_TOO_OLD" in str(cluster.operator().statuses()), WAIT_SECONDS)
        assert cluster.status("n3").last_index == status.last_index, "the old node has received entries"
        print("A node with the old release is reported, and gets no entries.")

    async def _hand_in(self) -> None:
        content = self._random.randbytes(FILE_BYTES)
        submission = await hand_in(self._client, self._classroom, f"scan-{len(self._files)}", content)
        self._files[submission] = content

    async def _check_files(self, node_id: str) -> None:
        client = LmsClient({node_id: self._cluster.address(node_id)})
        for submission, expected in self._files.items():
            _, content = await client.as_user(self._classroom.tokens[GRADERS[0]]).download(submission)
            assert content == expected, f"{submission} through {node_id}"
        await client.close()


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
    if wrong := faults_in(folder):
        raise SystemExit("\n".join(f"WRONG {sentence}" for sentence in wrong))
    print("The upgraded nodes have equal states, and each serves all files.")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
