"""The commands that run the nodes, the tutor and the web chat of the current classroom on this machine."""

import argparse
import subprocess
import sys

from lms_cluster.config import local_time_zone
from lms_cluster.dev_cluster.classrooms import HOME, current, exists
from lms_cluster.dev_cluster.cluster import (
    COMMAND,
    RUN_FOLDER,
    ClusterError,
    LocalCluster,
    add_node,
    remove_node,
    restart_all,
)
from lms_cluster.dev_cluster.local_runner import RUNNER
from lms_cluster.dev_cluster.process import started_in, stop_together
from lms_cluster.dev_cluster.web_chat import WEB
from lms_cluster.lmsctl.cluster import status_table
from lms_cluster.runner.packages import NotInstalled, add_packages


def up(arguments: argparse.Namespace) -> None:
    folder = current(HOME)
    if exists(folder):
        cluster = LocalCluster.open(folder)
        if arguments.nodes not in (None, len(cluster.nodes)):
            raise ClusterError(
                f"This classroom has {cluster.size}. Start it with {COMMAND} up, "
                f"then change the number with {COMMAND} add and remove."
            )
    else:
        cluster = LocalCluster.create(folder, arguments.nodes or 3, time_zone=local_time_zone())
    cluster.announce_and_start()
    if cluster.web.address():
        cluster.try_to_start_web()
    if cluster.runner.has_run:
        cluster.try_to_start_runner()
    cluster.wait_in_contact()
    show(cluster)


def down(_: argparse.Namespace) -> None:
    folder = current(HOME)
    # cluster.toml may have been edited since the start, or be invalid.
    started = started_in(folder / RUN_FOLDER)
    stop_together(started)
    try:
        cluster = LocalCluster.open(folder)
    except ClusterError as error:
        if not started:
            raise
        raise ClusterError(f"Stopped, but the configuration cannot be read. {error}") from None
    cluster.stop()  # release 0.3.0 did not record the commands
    cluster.require_stopped()
    print(f"stopped; the data stays in {folder}/")


def status(_: argparse.Namespace) -> None:
    show(LocalCluster.open(current(HOME)))


def kill(arguments: argparse.Namespace) -> None:
    cluster = LocalCluster.open(current(HOME))
    name = cluster.leader() if arguments.node == "leader" else arguments.node
    if name is None:
        raise ClusterError("No node leads at the moment.")
    process = cluster.process(name)
    pid = process.pid()
    if pid is None:
        raise ClusterError(f"{name} does not run.")
    process.kill()
    print(f"killed {name} (pid {pid}) with SIGKILL; bring it back with {COMMAND} restart {name}")


def restart(arguments: argparse.Namespace) -> None:
    cluster = LocalCluster.open(current(HOME))
    process = cluster.process(arguments.node)
    process.stop()
    if process.name in cluster.tutors:
        cluster.start_tutor()
    elif process is cluster.web.process:
        cluster.start_web()
    elif process == cluster.runner.process:
        cluster.start_runner()
    else:
        cluster.start_node(arguments.node)
    show(cluster)


def runner(arguments: argparse.Namespace) -> None:
    cluster = LocalCluster.open(current(HOME))
    if arguments.packages:
        try:
            add_packages(cluster.runner.packages, arguments.packages)
        except NotInstalled as error:
            raise ClusterError(str(error)) from None
    cluster.runner.process.stop()
    cluster.start_runner()
    show(cluster)


def logs(arguments: argparse.Namespace) -> None:
    cluster = LocalCluster.open(current(HOME))
    names = (
        [arguments.node] if arguments.node else dict.fromkeys([*cluster.nodes, *cluster.tutors, WEB, RUNNER])
    )
    processes = [cluster.process(name) for name in names]
    files = [str(process.log) for process in processes if process.log.exists()]
    if not files:
        # Without a file, tail would read from the terminal.
        raise ClusterError(f"There are no logs yet. Start the classroom with {COMMAND} up.")
    follow = ["-F"] if sys.stdout.isatty() else []
    subprocess.run(["/usr/bin/env", "tail", "-n", "40", *follow, *files], check=False)  # noqa: S603


def add(arguments: argparse.Namespace) -> None:
    cluster = LocalCluster.open(current(HOME))
    before = set(cluster.nodes)
    cluster = add_node(cluster, arguments.node or "")
    for node_id in sorted(set(cluster.nodes) - before):
        print(f"{node_id} has joined and has a vote")
    show(cluster)


def remove(arguments: argparse.Namespace) -> None:
    cluster = remove_node(LocalCluster.open(current(HOME)), arguments.node)
    print(f"{arguments.node} was removed; its data stays in {current(HOME)}/{arguments.node}/")
    show(cluster)


def roll(_: argparse.Namespace) -> None:
    cluster = LocalCluster.open(current(HOME))
    restart_all(cluster)
    cluster.wait_in_contact()
    show(cluster)


def show(cluster: LocalCluster) -> None:
    """Prints the status of all nodes."""
    client = cluster.operator()
    views = client.statuses(with_state_hash=True)
    print("\n".join(status_table(cluster.config.addresses, views, client.survey(views))))
    if address := cluster.web.address():
        stopped = f"stopped; start it with {COMMAND} restart {WEB}"
        print(f"web chat: {address if cluster.web.process.pid() else stopped}")
    if cluster.runner.has_run:
        stopped = f"stopped; start it with {COMMAND} restart {RUNNER}"
        print(f"runner: {'running' if cluster.runner.process.pid() else stopped}")
    print(f"logs, data and configuration: {cluster.folder}")


def add_commands(commands: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    command = commands.add_parser("up", help="start the tutor, the nodes and the web chat")
    command.add_argument(
        "--nodes", type=int, choices=range(1, 8), metavar="N", help="1 to 7; 3 for a new cluster"
    )
    command.set_defaults(run=up)
    commands.add_parser("down", help="stop everything").set_defaults(run=down)
    commands.add_parser("status", help="show the state of each node").set_defaults(run=status)
    command = commands.add_parser("kill", help="kill a node with -9")
    command.add_argument("node", help='a node, "leader", "tutor", "web" or "runner"')
    command.set_defaults(run=kill)
    command = commands.add_parser("restart", help="start a node again")
    command.add_argument("node", help='a node, "tutor", "web" or "runner"')
    command.set_defaults(run=restart)
    command = commands.add_parser("runner", help="test students' programs on this machine")
    command.add_argument("packages", nargs="*", metavar="PACKAGE", help="Python packages to add")
    command.set_defaults(run=runner)
    command = commands.add_parser("add", help="add a node")
    command.add_argument("node", nargs="?", help="its id; the next free one by default")
    command.set_defaults(run=add)
    command = commands.add_parser("remove", help="remove a node for good")
    command.add_argument("node")
    command.set_defaults(run=remove)
    commands.add_parser("roll", help="restart all nodes, one after another").set_defaults(run=roll)
    command = commands.add_parser("logs", help="show the logs, and follow them in a terminal")
    command.add_argument("node", nargs="?", help='a node, "tutor", "web" or "runner"')
    command.set_defaults(run=logs)
