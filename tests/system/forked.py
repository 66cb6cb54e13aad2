"""A cluster of real nodes, each forked from a process that has already imported what nodes need."""

from __future__ import annotations

import asyncio
import shutil
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Self

from lms_cluster.config import CLUSTER_FILE
from lms_cluster.dev_cluster.cluster import LocalCluster
from lms_cluster.dev_cluster.process import Process
from lms_cluster.lmsctl.backups import receive
from lms_cluster.node.data_dir import restore_node
from lms_cluster.operator_client import OperatorClient
from raft.runtime.secret import ClusterSecret
from tests.solo.classroom import seated
from tests.solo.raft_node import NODE_ID
from tests.system.fork_server import MODULE, ForkServer

BACKUP_SECONDS = 60.0


@cache
def server_of(node_id: str) -> ForkServer:
    """One for each node: as in processes that were not forked, the order of a set differs between nodes."""
    return ForkServer(node_id)


@dataclass(frozen=True, slots=True)
class ForkedNode(Process):
    """Identified by the command line of its fork server; `node_arguments` are the node's own."""

    node_arguments: tuple[str, ...]

    def start(self, environment: Mapping[str, str] | None = None) -> None:
        assert environment is None
        if self.pid() is None:
            self.folder.mkdir(parents=True, exist_ok=True)
            pid = server_of(self.name).fork(str(self.log), *self.node_arguments)
            self._pid_file.write_text(f"{pid}\n")


class ForkedCluster(LocalCluster):
    @classmethod
    def with_people(cls, folder: Path) -> Self:
        """Three nodes, not started, whose classroom has the people of tests/world.py."""
        cluster = cls.create(folder, node_count=3, submissions_per_hour=1_000_000)
        backup = folder / "people.backup"
        backup.write_bytes(_backup_with_people())
        for node in cluster.config.nodes:
            shutil.rmtree(node.data)
            restore_node(cluster.config, node.id, backup)
        return cluster

    def kill(self) -> None:
        for process in self.nodes.values():
            process.kill()

    def _node_process(self, node_id: str, *more: str) -> Process:
        arguments = ("--config", str(self.folder / CLUSTER_FILE), "--node", node_id, *more)
        return ForkedNode(node_id, MODULE, (node_id,), self.folder / "run", arguments)


@cache
def _backup_with_people() -> bytes:
    """The passwords in it are hashed quickly, which makes every sign-in quick."""

    async def back_up(file: Path) -> None:
        async with seated() as classroom:
            operator = OperatorClient({NODE_ID: classroom.address}, ClusterSecret(classroom.secret))
            await asyncio.to_thread(receive, operator.backup(NODE_ID, BACKUP_SECONDS), file)

    # In a thread, because the first caller may be a test with a running event loop.
    with TemporaryDirectory(prefix="people-") as folder, ThreadPoolExecutor(1) as thread:
        file = Path(folder) / "backup"
        thread.submit(asyncio.run, back_up(file)).result(BACKUP_SECONDS)
        return file.read_bytes()
