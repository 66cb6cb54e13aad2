"""A cluster whose nodes run the code of an earlier release until they are upgraded to this checkout."""

import runpy
import sqlite3
import sys
from collections.abc import Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

from lms_cluster.classroom.rules_versions import RULES_VERSION as OLD_RULES
from lms_cluster.config import CLUSTER_FILE
from lms_cluster.dev_cluster.process import Process
from protos.command_pb2 import Command
from raft import EntryKind
from storage.files import LOG_FILE, STATE_FILE
from storage.log.store import SqliteLogStore
from tests.classday import run

CHECKOUT = Path(__file__).resolve().parents[2]
NEW_RULES = runpy.run_path(str(CHECKOUT / "lms_cluster/classroom/rules_versions.py"))["RULES_VERSION"]
HAS_NEW_RULES = NEW_RULES > OLD_RULES
WAIT_SECONDS = 120.0
# The package `tests` is that of the earlier release, which may lack this module.
_WAITING = runpy.run_path(str(CHECKOUT / "tests/waiting.py"))
eventually, wait_until = _WAITING["eventually"], _WAITING["wait_until"]
FAULTS = (
    "history is not the cluster's",
    "histories_differ",
    "could not be applied",
    "data is damaged",
    "files_repaired",
    "files_damaged",
)
"""In a node's log. A node that differs replaces its data, so equal hashes alone would not show it."""

upgraded: dict[str, str] = {}
"""The interpreter of each node that runs this checkout."""


@dataclass(frozen=True, slots=True)
class NodeProcess(Process):
    def command(self) -> Sequence[str]:
        return [upgraded.get(self.name, sys.executable), "-m", self.module, *self.arguments]

    def start(self, environment: Mapping[str, str] | None = None) -> None:
        Process.start(self, {"PYTHONPATH": str(CHECKOUT)} if self.name in upgraded else None)


class MixedCluster(run.SimulatedCluster):
    def _node_process(self, node_id: str, *more: str) -> Process:
        arguments = (str(self._clock_file), "--config", str(self.folder / CLUSTER_FILE), "--node", node_id)
        return NodeProcess(node_id, "tests.classday.node", (*arguments, *more), self.folder / "run")

    def upgrade(self, node_id: str, python: str = sys.executable) -> None:
        self.node(node_id).stop()
        upgraded[node_id] = python
        self.node(node_id).start()
        self.wait_caught_up(node_id, WAIT_SECONDS)

    def uses_new_rules(self) -> bool:
        """Whether every node has applied a command by the new rules. They begin with the first write after
        the nodes have heard of each other's versions."""
        return all(_rules_in_use(self.config.node(node_id).data) >= NEW_RULES for node_id in self.nodes)


def _rules_in_use(folder: Path) -> int:
    with closing(sqlite3.connect(f"{(folder / STATE_FILE).as_uri()}?mode=ro", uri=True)) as state:
        return state.execute("SELECT rules_version FROM applied").fetchone()[0]


def commands_in(folder: Path) -> list[Command]:
    """Those in the log of a stopped node."""
    with closing(SqliteLogStore(folder / LOG_FILE)) as log:
        entries = log.entries(log.base().index + 1, log.last_index() + 1, sys.maxsize)
    return [Command.FromString(entry.data) for entry in entries if entry.kind is EntryKind.COMMAND]


def faults_in(folder: Path) -> list[str]:
    """What the logs of a stopped cluster show to be wrong after its upgrade."""
    wrong = []
    if commands_in(folder / "n1")[-1].version < NEW_RULES:
        wrong.append("the cluster still uses the old rules")
    for log in sorted((folder / "run").glob("n*.log")):
        wrong += [f"{log.name}: {fault}" for fault in FAULTS if fault in log.read_text(errors="replace")]
    return wrong
