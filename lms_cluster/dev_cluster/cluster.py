"""A cluster on this machine: a tutor and N nodes, described by one cluster.toml, and its web chat."""

import os
import shutil
import time
from collections.abc import Callable, Iterable
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Self

import grpc
from grpc_health.v1 import health_pb2, health_pb2_grpc

from lms_cluster.config import (
    CLUSTER_FILE,
    SECRET_FILE,
    ClusterConfig,
    ConfigError,
    add_node_table,
    load_config,
    remove_node_table,
    tutor_names,
    write_config,
    write_new_secret,
)
from lms_cluster.dev_cluster.local_runner import RUNNER, TOKEN_FILE, LocalRunner
from lms_cluster.dev_cluster.process import POLL_SECONDS, Process, free_ports, is_listening, stop_together
from lms_cluster.dev_cluster.web_chat import URL_VARIABLE, WEB, WebAddress, WebChat
from lms_cluster.node.data_dir import init_node
from lms_cluster.node.old_releases import obstacle_to_rolling
from lms_cluster.operator_client import OperationRefused, OperatorClient, leader_of, operator_client
from lms_cluster.runner.sandbox import SandboxError
from protos import lms_pb2 as lms
from protos.problems import NODE_DOWN
from protos.shared.host_ports import ID_IN_WORDS, NODE_ID
from protos.shared.tls import CLIENT, Certificate, open_blocking_channel

DEFAULT_TITLE = "Homeroom"
RUN_FOLDER = "run"
COMMAND = os.environ.get("HOMEROOM_COMMAND", "homeroom")
"""How the user calls the launcher, for messages."""
READY_SECONDS = 60.0
START_SECONDS = 300.0
"""For each step of a classroom's start. On a busy machine, loading the tutor's model takes minutes."""

CONTACT_SECONDS = 5.0
CATCH_UP_SECONDS = 600.0
"""A new node may have to receive gigabytes."""


class ClusterError(Exception):
    """The message says what is wrong and what to do."""


class LocalCluster:
    """The cluster with its configuration, data and logs in `folder`."""

    poll_seconds = POLL_SECONDS
    """The pause between two questions to the nodes while it waits for them."""

    def __init__(self, folder: Path, config: ClusterConfig) -> None:
        self.folder = folder
        self.config = config
        self.nodes = {node.id: self._node_process(node.id) for node in config.nodes}
        self.tutors = {
            name: self._tutor_process(name, address) for name, address in tutor_names(config.tutors).items()
        }
        self.tutor = self.tutors["tutor"]
        """The first tutor."""
        self.web = WebChat(folder, folder / RUN_FOLDER)
        self.runner = LocalRunner(folder, folder / RUN_FOLDER)

    @property
    def size(self) -> str:
        return "1 node" if len(self.nodes) == 1 else f"{len(self.nodes)} nodes"

    def _tutor_process(self, name: str, address: str) -> Process:
        host, _, port = address.rpartition(":")
        options = ("--tls", str(self.config.tls)) if self.config.tls else ()
        return Process(
            name,
            "tutor",
            ("serve", "--host", host, "--port", port, *options),
            self.folder / RUN_FOLDER,
            further_arguments=("--config", str(self.folder / CLUSTER_FILE))
            if self.config.model_server
            else (),
        )

    @classmethod
    def open(cls, folder: Path) -> Self:
        """Raises ClusterError if there is no cluster or its configuration is invalid."""
        folder = folder.resolve()
        path = folder / CLUSTER_FILE
        if not path.exists():
            raise ClusterError(
                f"There is no classroom here yet. Start one: {COMMAND} demo, or {COMMAND} new."
            )
        try:
            return cls(folder, load_config(path))
        except ConfigError as error:
            raise ClusterError(str(error)) from None

    @classmethod
    def create(
        cls,
        folder: Path,
        node_count: int,
        title: str = DEFAULT_TITLE,
        submissions_per_hour: int | None = None,
        time_zone: str = "UTC",
    ) -> Self:
        """Creates a cluster on free local ports. Raises ClusterError for an invalid title or time zone, or if
        `folder` has a secret."""
        folder = folder.resolve()
        folder.mkdir(parents=True, exist_ok=True, mode=0o700)
        try:
            write_new_secret(folder / SECRET_FILE)
        except FileExistsError:
            raise ClusterError(
                f"{folder} has data of a cluster, but its cluster.toml is gone. "
                f"Restore the file, or move the folder away and start again."
            ) from None
        *addresses, tutor = [f"127.0.0.1:{port}" for port in free_ports(node_count + 1)]
        nodes = {f"n{number}": address for number, address in enumerate(addresses, start=1)}
        write_config(
            folder / CLUSTER_FILE, title, [tutor], SECRET_FILE, nodes, submissions_per_hour, time_zone
        )
        try:
            cluster = cls.open(folder)
        except ClusterError:
            (folder / CLUSTER_FILE).unlink()
            (folder / SECRET_FILE).unlink()
            raise
        for node_id in cluster.nodes:
            init_node(cluster.config, node_id)
        return cluster

    def start(self, *, with_tutor: bool = True) -> None:
        """Starts stopped processes and waits until they serve. Raises ClusterError."""
        for process in self.tutors.values() if with_tutor else ():
            process.start()  # it loads while the nodes elect a leader
        for process in self.nodes.values():
            process.start()
        self.wait_for_leader(START_SECONDS)
        if with_tutor:
            self.start_tutor()

    def announce_and_start(self, meanwhile: Callable[[], None] | None = None) -> None:
        """Calls `meanwhile` when the nodes serve, and the tutor may still be loading. Raises ClusterError."""
        print(f"Starting the tutor and {self.size} …", flush=True)
        if meanwhile:
            self.tutor.start()
            self.start(with_tutor=False)
            meanwhile()
        self.start()

    def start_tutor(self, seconds: float = START_SECONDS) -> None:
        """Starts the stopped tutors and waits until all nodes reach one. Raises ClusterError."""
        for process in self.tutors.values():
            process.start()
        self.wait_ready(list(self.tutors.values()), list(self.config.tutors), seconds)

        def is_reached() -> bool:
            return all(view is None or view.tutor_reachable for view in self.operator().statuses().values())

        self.wait_for(is_reached, "The nodes have not reached the tutor", seconds)

    def start_web(self) -> WebAddress:
        """Starts the web chat and waits until it serves. Raises ClusterError, ConfigError, OSError."""
        if WEB in self.nodes:
            raise ClusterError(f"A node has the id {WEB}. Replace it with {COMMAND} add and remove.")
        address, process = self.web.start(os.environ.get(URL_VARIABLE)), self.web.process

        def is_ready() -> bool:
            return address.get("/healthz") is not None

        self.wait_for(is_ready, f"{WEB} is not ready", START_SECONDS, process)
        self.web.remember(address)  # only now, so that a refused address is forgotten
        return address

    def try_to_start_web(self) -> WebAddress | None:
        """Prints an error instead of raising it, because the classroom works without the web chat."""
        try:
            return self.start_web()
        except (ClusterError, ConfigError, OSError) as error:
            print(
                f"The web chat did not start: {error}\nTo try again, run {COMMAND} restart {WEB}.", flush=True
            )
            return None

    def start_runner(self) -> None:
        """Raises ClusterError, which says how to get a working sandbox."""
        if RUNNER in self.nodes:
            raise ClusterError(f"A node has the id {RUNNER}. Replace it with {COMMAND} add and remove.")
        self.require_running()
        try:
            self.runner.start(self.config, partial(self.operator().add_runner, "local", START_SECONDS))
        except (SandboxError, OperationRefused) as error:
            raise ClusterError(f"Programs are not tested on this machine. {error}") from None

    def try_to_start_runner(self) -> bool:
        """Prints an error instead of raising it, because all else works without a runner."""
        try:
            self.start_runner()
        except ClusterError as error:
            print(error, flush=True)
            return False
        return True

    def stop(self) -> None:
        stop_together([*self.nodes.values(), *self.tutors.values(), self.web.process, self.runner.process])

    def delete(self) -> None:
        """Stops the processes, and deletes their logs and all that `create` has made."""
        self.stop()
        for folder in (*(node.data for node in self.config.nodes), self.tutor.folder):
            if folder.exists():
                shutil.rmtree(folder)
        (self.folder / TOKEN_FILE).unlink(missing_ok=True)
        (self.folder / SECRET_FILE).unlink()
        (self.folder / CLUSTER_FILE).unlink()

    def start_node(self, node_id: str, seconds: float = READY_SECONDS) -> None:
        """Waits until the node serves, and longer if it has a leader to copy from. Raises ClusterError."""
        process, address = self.node(node_id), self.address(node_id)
        process.start()
        try:
            self.wait_ready([process], [address], seconds)
        except ClusterError:
            if not (process.pid() and self.leader()):
                raise
            print(f"{node_id} is still catching up. {COMMAND} logs {node_id} shows the progress.", flush=True)
            self.wait_ready([process], [address], CATCH_UP_SECONDS)
        self.wait_in_contact()

    def start_joining(self, node_id: str) -> None:
        """Starts the node with --join."""
        joining = self._node_process(node_id, "--join")
        if joining.pid() is None:
            self.node(node_id).stop()
            joining.start()

    def node(self, node_id: str) -> Process:
        try:
            return self.nodes[node_id]
        except KeyError:
            raise ClusterError(f"There is no node {node_id}. Nodes: {', '.join(self.nodes)}.") from None

    def process(self, name: str) -> Process:
        """A node, a tutor, the web chat or the runner. Raises ClusterError."""
        if name in (WEB, RUNNER) and name not in self.nodes:
            return self.web.process if name == WEB else self.runner.process
        return self.tutors.get(name) or self.node(name)

    def address(self, node_id: str) -> str:
        return self.config.addresses[node_id]

    def require_running(self) -> None:
        """Raises ClusterError if no node runs."""
        if not any(process.pid() for process in self.nodes.values()):
            raise ClusterError(f"No node runs. Start them with {COMMAND} up.")

    def require_stopped(self) -> None:
        """Raises ClusterError if a process listens, for example one whose pid file is lost."""
        addresses = {**self.config.addresses, **tutor_names(self.config.tutors)}
        if web := self.web.address():
            addresses[WEB] = web.listen
        for name, address in addresses.items():
            if is_listening(address):
                raise ClusterError(
                    f"{name} still answers at {address}, but has no pid file. Stop that process yourself."
                )

    def status(self, node_id: str, *, with_state_hash: bool = False) -> lms.GetClusterStatusResponse | None:
        """The node's status, or None if it does not answer."""
        return self.operator().status(node_id, with_state_hash=with_state_hash)

    def operator(self) -> OperatorClient:
        return operator_client(self.config)

    def leader(self) -> str | None:
        leader = leader_of(self.operator().statuses())
        return leader.node_id if leader else None

    def wait_for[T](
        self, result_of: Callable[[], T | None], failure: str, seconds: float, *needed: Process
    ) -> T:
        """Polls for a true result. Raises ClusterError after `seconds`, or if a needed process has ended."""
        deadline = time.monotonic() + seconds
        while not (result := result_of()):
            self.check_alive(needed)
            if time.monotonic() > deadline:
                raise ClusterError(f"{failure} within {seconds:.0f} s. See {COMMAND} logs.")
            time.sleep(self.poll_seconds)
        return result

    def wait_for_leader(self, seconds: float = READY_SECONDS) -> str:
        """Raises ClusterError if there is no leader in time, or a node has ended."""
        return self.wait_for(self.leader, "No leader", seconds, *self.nodes.values())

    def wait_ready(
        self, processes: list[Process], addresses: list[str], seconds: float = READY_SECONDS
    ) -> None:
        """Waits until each address is SERVING. Raises ClusterError."""
        for process, address in zip(processes, addresses, strict=True):
            is_ready = partial(_serving, address, self.config.certificate(CLIENT))
            self.wait_for(is_ready, f"{process.name} is not ready", seconds, process)

    def wait_caught_up(self, node_id: str, seconds: float = READY_SECONDS) -> None:
        """Waits until the node has all entries that were committed before. Raises ClusterError."""
        process = self.node(node_id)
        self.wait_ready([process], [self.address(node_id)], seconds)
        leader = self.wait_for(lambda: leader_of(self.operator().statuses()), "No leader", seconds, process)

        def has_caught_up() -> bool:
            view = self.status(node_id)
            return bool(view and view.synced and view.applied_index >= leader.commit_index)

        self.wait_for(has_caught_up, f"{node_id} has not caught up", seconds, process)

    def wait_in_contact(self) -> None:
        """Gives the nodes that run some time to find their leader. Without a majority they find none."""
        client = self.operator()

        def are_in_contact() -> bool:
            views = client.statuses()
            survey = client.survey(views)
            return bool(leader_of(views)) and not any(views[n] and survey.has(NODE_DOWN, n) for n in views)

        with suppress(ClusterError):
            self.wait_for(are_in_contact, "No contact", CONTACT_SECONDS)

    def wait_equal_state(self, seconds: float = READY_SECONDS) -> str:
        """Waits until all nodes have the same state, and returns its hash. Raises ClusterError."""
        deadline = time.monotonic() + seconds
        while True:
            answers = [self.status(node_id, with_state_hash=True) for node_id in self.nodes]
            known = {(answer.applied_index, answer.state_hash) for answer in answers if answer}
            if None not in answers and len(known) == 1:
                return known.pop()[1]
            if time.monotonic() > deadline:
                raise ClusterError(f"The nodes have different states: {known}")
            time.sleep(self.poll_seconds)

    def _node_process(self, node_id: str, *more: str) -> Process:
        path = str(self.folder / CLUSTER_FILE)
        arguments = ("--config", path, "--node", node_id, *more)
        return Process(node_id, "lms_cluster", arguments, self.folder / RUN_FOLDER)

    def check_alive(self, processes: Iterable[Process]) -> None:
        """Raises ClusterError."""
        for process in processes:
            if process.pid() is None:
                raise ClusterError(f"{process.name} has ended. The end of its log:\n{process.last_lines(15)}")


def _serving(address: str, certificate: Certificate | None) -> bool:
    with open_blocking_channel(address, certificate) as channel:
        try:
            answer = health_pb2_grpc.HealthStub(channel).Check(health_pb2.HealthCheckRequest(), timeout=2)
        except grpc.RpcError:
            return False
        return bool(answer.status == health_pb2.HealthCheckResponse.SERVING)


def add_node(cluster: LocalCluster, node_id: str = "") -> LocalCluster:
    """Adds a node and waits until it has a vote. Idempotent. Returns the cluster with the new node. Raises
    ClusterError."""
    node_id = node_id or _free_id(cluster)
    if not NODE_ID.fullmatch(node_id):
        raise ClusterError(f"A node's id has {ID_IN_WORDS}, not {node_id!r}.")
    if node_id in ("leader", WEB, RUNNER, *cluster.tutors):
        raise ClusterError(f"{node_id} has another meaning in {COMMAND} kill. Choose another id.")
    cluster.require_running()
    if node_id not in cluster.nodes:
        (port,) = free_ports(1)
        add_node_table(cluster.folder / CLUSTER_FILE, node_id, f"127.0.0.1:{port}")
        cluster = cluster.open(cluster.folder)
    if not has_vote(cluster, node_id):
        cluster.start_joining(node_id)
        wait_for_vote(cluster, node_id)
    return cluster


def remove_node(cluster: LocalCluster, node_id: str) -> LocalCluster:
    """Removes the node and stops it; its data stays. Returns the cluster without it. Raises ClusterError,
    ConfigError."""
    process = cluster.node(node_id)
    if len(cluster.nodes) == 1:
        raise ClusterError(f"{node_id} is the only node; {COMMAND} down stops it.")
    try:
        cluster.operator().change_membership(lms.ChangeMembershipRequest(remove=[node_id]))
    except OperationRefused as refused:
        is_unknown = refused.reason == "OUTCOME_UNKNOWN"
        what = f"removing {node_id}" if is_unknown else f"{node_id} could not be removed"
        raise ClusterError(f"{what}: {refused}") from None
    process.wait(seconds=10)  # it stops itself after its removal
    process.stop()
    remove_node_table(cluster.folder / CLUSTER_FILE, node_id)
    return cluster.open(cluster.folder)


def restart_all(cluster: LocalCluster) -> None:
    """Restarts one node after another: first those that do not answer, so that a majority stays up, and the
    leader last, so that leadership moves once. Raises ClusterError."""
    cluster.require_running()
    leader = cluster.wait_for_leader()
    views = cluster.operator().statuses()
    if obstacle := obstacle_to_rolling(views):
        raise ClusterError(f"Nothing was changed: {obstacle}. Run {COMMAND} down, and then {COMMAND} up.")
    for node_id in sorted(views, key=lambda node_id: (views[node_id] is not None, node_id == leader)):
        print(f"restarting {node_id} …", flush=True)
        cluster.node(node_id).stop()
        cluster.node(node_id).start()
        cluster.wait_caught_up(node_id)


def has_vote(cluster: LocalCluster, node_id: str) -> bool:
    view = cluster.status(node_id)
    return bool(view and view.synced and node_id in view.membership.voters and not view.membership.outgoing)


def wait_for_vote(cluster: LocalCluster, node_id: str) -> None:
    """Raises ClusterError."""
    is_voter = partial(has_vote, cluster, node_id)
    cluster.wait_for(is_voter, f"{node_id} has got no vote", CATCH_UP_SECONDS, cluster.node(node_id))


def _free_id(cluster: LocalCluster) -> str:
    """An id without a node or an old data folder."""
    number = len(cluster.nodes) + 1
    while f"n{number}" in cluster.nodes or (cluster.folder / f"n{number}").exists():
        number += 1
    return f"n{number}"
