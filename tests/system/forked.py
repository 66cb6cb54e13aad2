"""Real nodes and bots, each forked from a process that has already imported what it needs."""

import asyncio
import re
import shutil
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Self
from unittest.mock import patch

from lms_cluster.config import CLUSTER_FILE
from lms_cluster.dev_cluster.cluster import LocalCluster
from lms_cluster.dev_cluster.process import Process
from lms_cluster.lmsctl.backups import receive
from lms_cluster.node.data_dir import restore_node
from lms_cluster.operator_client import OperatorClient
from raft.runtime.secret import ClusterSecret
from storage.sqlite import Schema
from tests.solo.classroom import seated
from tests.solo.raft_node import NODE_ID
from tests.system.fork_server import FOR_BOTS, MODULE, ForkServer

BACKUP_SECONDS = 60.0
NODE_SERVERS = 3
"""n1, n2 and n3 each have their own: as in processes that were not forked, the order of a set differs."""


@cache
def _server(name: str) -> ForkServer:
    return ForkServer(name)


class ForkedNode(Process):
    """`command` still gives the command line for a node that is not forked."""

    @property
    def server_name(self) -> str:
        return f"nodes{ord(self.name[-1]) % NODE_SERVERS}"

    def start(self, environment: Mapping[str, str] | None = None) -> None:
        if self.pid() is None:
            self.folder.mkdir(parents=True, exist_ok=True)
            pid = _server(self.server_name).fork(self.module, self.arguments, self.log, environment or {})
            self._pid_file.write_text(f"{pid}\n")

    def _pattern(self) -> str:
        """A forked process has the command line of its server."""
        return re.escape(f" -m {MODULE} {self.server_name}")


class ForkedBot(ForkedNode):
    @property
    def server_name(self) -> str:
        return FOR_BOTS


class ForkedCluster(LocalCluster):
    poll_seconds = 0.15
    """Each question opens a connection, and costs a node more than its other work while it starts."""

    @classmethod
    def with_people(cls, folder: Path) -> Self:
        """Three nodes, not started, whose classroom has the people of tests/world.py."""
        cluster = cls.create(folder, node_count=3, submissions_per_hour=1_000_000)
        backup = folder / "people.backup"
        backup.write_bytes(_backup_with_people())
        # The backup has the tables of this very code, and comparing them takes half of the time.
        with patch.object(Schema, "matches", return_value=True):
            for node in cluster.config.nodes:
                shutil.rmtree(node.data)
                restore_node(cluster.config, node.id, backup)
        return cluster

    def kill(self) -> None:
        for process in self.nodes.values():
            process.kill()

    def _node_process(self, node_id: str, *more: str) -> Process:
        arguments = ("--config", str(self.folder / CLUSTER_FILE), "--node", node_id, *more)
        return ForkedNode(node_id, "lms_cluster", arguments, self.folder / "run")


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
