"""The buttons of the live view: they disturb a cluster on this machine, to show how it recovers."""

import signal
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from threading import Event, Lock, Thread
from typing import Final

import grpc

from lms_cluster.api.link_cuts import CUTS_ALLOWED_FILE
from lms_cluster.config import ConfigError
from lms_cluster.dev_cluster.cluster import ClusterError, LocalCluster
from lms_cluster.dev_cluster.process import Process
from lms_cluster.watch import outlook
from lms_cluster.watch.collector import Access, Numbers
from lms_cluster.watch.outlook import Link, Situation
from lms_cluster.watch.recording import Recording
from lms_cluster.watch.server import ActionRefused
from protos import lms_pb2 as lms

CONTROLS: Final = ("kill", "stop", "restart", "cut", "heal")
LOAD: Final = "load"
RETRY_SECONDS: Final = 0.1
TRY_SECONDS: Final = 2.0
"""A node that does not answer by then drops the messages as soon as it does."""


@dataclass(eq=False, repr=False)
class LocalActions:
    """`load` causes a burst of writes, and returns when it is over. None: there is nobody who could write."""

    folder: Path
    load_access: Callable[[], Access]
    recording: Recording
    load: Callable[[], None] | None

    def __post_init__(self) -> None:
        self._is_loading = Lock()
        self._running = Lock()
        self._cuts: dict[Link, Cut] = {}

    def close(self) -> None:
        """Heals all links. The nodes no longer allow to cut them."""
        for cut in self._cuts.values():
            cut.heal()
        for permit in self._permits():
            permit.unlink(missing_ok=True)

    def _allow_cuts(self) -> None:
        """Permits the nodes to cut links for the next seconds. Raises ConfigError and OSError."""
        for permit in self._permits():
            permit.touch()

    def _permits(self) -> list[Path]:
        """The files with which nodes allow to cut their links."""
        return [node.data / CUTS_ALLOWED_FILE for node in LocalCluster.open(self.folder).config.nodes]

    def run(self, action: str, node: int | None, other: int | None) -> str:
        with self._running:
            before = Situation.of(self.recording.states(), self.recording.cut_links())
            try:
                expected = self._start(action, node, other, before)
            except (ClusterError, ConfigError, OSError) as error:
                raise ActionRefused(str(error)) from None
        self.recording.publish("action", action=action, node=node, other=other, expected=expected)
        return expected

    def _start(self, action: str, node: int | None, other: int | None, before: Situation) -> str:
        """Returns what happens next. Raises ActionRefused, ClusterError, ConfigError and OSError."""
        if action == LOAD:
            self._start_load()
            return outlook.during_load(before)
        if action in ("cut", "heal"):
            links = self._links(node, other)
            if action == "cut":
                self._cut(links)
                return outlook.after_cut(before, links)
            self._heal(links)
            return outlook.after_heal(before, links)
        if action not in CONTROLS or node is None:
            raise ActionRefused("Choose an action and a node.")
        cluster = LocalCluster.open(self.folder)
        process = cluster.node(Numbers(list(cluster.nodes)).ids.get(node, str(node)))
        if action == "restart":
            Thread(target=_restart, args=(process,), name="restart", daemon=True).start()
            return outlook.after_restart(before, node)
        if process.pid() is None:
            raise ActionRefused(f"{process.name} does not run. Restart it first.")
        process.signal(signal.SIGKILL if action == "kill" else signal.SIGTERM)
        return outlook.after_kill(before, node) if action == "kill" else outlook.after_stop(before, node)

    def _links(self, node: int | None, other: int | None) -> list[Link]:
        """The link between both, or all links of `node`. Raises ActionRefused."""
        known = self.recording.states()
        if node is None or node == other or not {node, other} <= {*known, None}:
            raise ActionRefused("Choose two different nodes of the cluster.")
        others = [other] if other is not None else [each for each in known if each != node]
        return [(min(node, each), max(node, each)) for each in others]

    def _cut(self, links: list[Link]) -> None:
        """Raises ActionRefused."""
        access = self.load_access()
        for link in links:
            if link not in self._cuts:
                self._cuts[link] = Cut(access, link, self._allow_cuts)
                self.recording.publish("link", **{"from": link[0], "to": link[1]}, cut=True)

    def _heal(self, links: list[Link]) -> None:
        for link in links:
            if cut := self._cuts.pop(link, None):
                cut.heal()
                self.recording.publish("link", **{"from": link[0], "to": link[1]}, cut=False)

    def _start_load(self) -> None:
        """Raises ActionRefused."""
        if self.load is None:
            raise ActionRefused("Only the demo course has students who can cause load.")
        if not self._is_loading.acquire(blocking=False):
            raise ActionRefused("The last burst is not over yet.")
        load = self.load

        def run() -> None:
            try:
                load()
            finally:
                self._is_loading.release()

        Thread(target=run, name="load", daemon=True).start()


class Cut:
    """A link that is cut until `heal`, or until this process ends. Both nodes drop the messages, so that one
    of them can restart meanwhile."""

    def __init__(self, access: Access, link: Link, allow: Callable[[], None]) -> None:
        """Returns when the running nodes drop the messages. Raises ActionRefused and the errors of `allow`,
        which is called before each attempt."""
        allow()
        self._access = access
        self._allow = allow
        self._healed = Event()
        self._calls: dict[str, grpc.Call] = {}
        self._refusal = ""
        ids = Numbers(list(access.addresses)).ids
        first, second = (ids[node] for node in link)
        tried = {first: Event(), second: Event()}
        for node_id, peer in ((first, second), (second, first)):
            Thread(target=self._hold, args=(node_id, peer, tried[node_id]), name="cut", daemon=True).start()
        for each in tried.values():
            each.wait(TRY_SECONDS)
        if self._refusal:
            self.heal()
            raise ActionRefused(self._refusal)

    def heal(self) -> None:
        self._healed.set()
        for call in list(self._calls.values()):
            call.cancel()

    def _hold(self, node_id: str, peer: str, tried: Event) -> None:
        request = lms.CutLinksRequest(node_ids=[peer])
        with self._access.stub(node_id) as stub:
            while not self._healed.is_set():
                with suppress(ConfigError, OSError):  # such as a folder that is being replaced
                    self._allow()
                try:
                    call = stub.CutLinks(request, metadata=self._access.metadata)
                    self._calls[node_id] = call
                    if self._healed.is_set():
                        call.cancel()
                    for _ in call:
                        tried.set()
                except grpc.RpcError as error:
                    if error.code() is grpc.StatusCode.FAILED_PRECONDITION:
                        self._refusal = error.details() or ""
                tried.set()
                self._healed.wait(RETRY_SECONDS)


def _restart(process: Process) -> None:
    process.stop()
    process.start()
