"""The tour: plays `transcript.txt` with the real bot on a real cluster, and kills the leader in between."""

import asyncio
import re
import shutil
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path

from bot.adapters import transcript
from bot.adapters.transcript_player import ScriptAdapter, Transcript, TranscriptFailed
from bot.app import STORE_FILE, open_classroom, run_adapter
from bot.config import from_file
from bot.state.store import BotStore
from demo.classroom import Account, open_or_create, start
from lms_cluster.config import CLUSTER_FILE
from lms_cluster.dev_cluster.classrooms import exists
from lms_cluster.dev_cluster.cluster import COMMAND, ClusterError, LocalCluster

TRANSCRIPT = Path(__file__).parent / "transcript.txt"
WITH_RUNNER = TRANSCRIPT.with_name("programs.txt")
"""Follows where the runner's sandbox works."""
_PASSWORD = re.compile(r"\{password of ([\w.-]+)\}")


def run(home: Path) -> bool:
    """Starts a cluster, plays the tour and stops the cluster. Returns False if a reply was not as expected.
    Raises ClusterError."""
    folder = unused_folder(home)
    if folder != home:
        print(f"{home} already contains a classroom. The tour uses its own, in {folder}.", flush=True)
    cluster = open_or_create(folder)
    try:
        return asyncio.run(play(cluster, start(cluster)))
    finally:
        cluster.stop()


def unused_folder(home: Path) -> Path:
    """Returns `home` if it has no classroom, else `home/tour`, whose old classroom is deleted."""
    if not exists(home):
        return home
    folder = home / "tour"
    if exists(folder):
        LocalCluster.open(folder).stop()
        shutil.rmtree(folder)
    return folder


async def play(cluster: LocalCluster, accounts: Mapping[str, Account]) -> bool:
    """Plays the transcript and prints the conversation. Returns False if a reply was not as expected."""
    with tempfile.TemporaryDirectory(prefix="homeroom-tour-") as folder:
        state = Path(folder)
        store = BotStore(state / STORE_FILE, ScriptAdapter.name)
        actions = ClusterActions(cluster)
        script = read_transcript(
            [TRANSCRIPT, WITH_RUNNER] if cluster.runner.has_run else [TRANSCRIPT], accounts
        )
        adapter = ScriptAdapter([script], state / "downloads", _print, actions.run)
        try:
            async with open_classroom(from_file(cluster.folder / CLUSTER_FILE)) as classroom:
                await run_adapter(adapter, classroom, store)
        except TranscriptFailed as failed:
            print(f"\nThe tour failed.\n{failed}", flush=True)
            return False
        finally:
            store.close()
    print("\nThe tour is complete: no acknowledged write was lost, and all nodes agree.", flush=True)
    return True


class ClusterActions:
    """Runs the lines of the transcript that start with `!`."""

    def __init__(self, cluster: LocalCluster) -> None:
        self._cluster = cluster
        self._killed = ""

    async def run(self, action: str) -> None:
        """Raises TranscriptFailed."""
        actions = {
            "kill the leader with -9": self._kill_leader,
            "bring the killed node back": self._restart_killed,
            "compare the state of all nodes": self._compare_states,
            "start the web chat": self._start_web,
        }
        if action not in actions:
            raise TranscriptFailed(f"unknown action: {action}")
        try:
            _print(f"  {await asyncio.to_thread(actions[action])}")
        except ClusterError as error:
            raise TranscriptFailed(str(error)) from None

    def _kill_leader(self) -> str:
        self._killed = self._cluster.wait_for_leader()
        process = self._cluster.node(self._killed)
        pid = process.pid()
        process.kill()
        return f"killed {self._killed}, the leader (pid {pid})"

    def _restart_killed(self) -> str:
        process = self._cluster.node(self._killed)
        process.start()
        self._cluster.wait_ready([process], [self._cluster.address(self._killed)])
        return f"{self._killed} is running again"

    def _start_web(self) -> str:
        address = self._cluster.start_web()
        if b"<html" not in (address.get("/") or b""):
            raise ClusterError(f"The web chat does not serve its page at {address.url}.")
        return (
            f"it serves its page at {address.url}; to use it after the tour, run {COMMAND} demo in a terminal"
        )

    def _compare_states(self) -> str:
        return f"all {len(self._cluster.nodes)} nodes have the same state: {self._cluster.wait_equal_state()}"


def read_transcript(parts: Sequence[Path], accounts: Mapping[str, Account]) -> Transcript:
    """Reads a transcript, and inserts the generated passwords of the demo accounts."""
    text = "".join(part.read_text(encoding="utf-8") for part in parts)
    text = _PASSWORD.sub(lambda match: accounts[match[1]].password, text)
    return Transcript(transcript.parse(parts[0].name, text), parts[0].parent)


def _print(line: str) -> None:
    print(line, flush=True)
