"""`homeroom-node`: runs one node until it is stopped."""

import gc

GARBAGE_OBJECTS = 20_000
"""The minimum number of new objects between two garbage collections. With Python's 700, the objects of every
waiting call are scanned again and again, and so are those of the imports below."""
gc.set_threshold(max(GARBAGE_OBJECTS, gc.get_threshold()[0]))

# ruff: noqa: E402
import argparse
import asyncio
import os
import signal
import sys
from collections.abc import Coroutine
from pathlib import Path
from threading import Timer
from typing import Any

from structlog.tracebacks import ExceptionDictTransformer  # noqa: TID251

from lms_cluster.config import ClusterConfig, ConfigError, load_config
from lms_cluster.node.data_dir import DataDirError
from lms_cluster.node.membership import RemovedFromCluster
from lms_cluster.node.node import Node
from lms_cluster.node.old_releases import require_no_old_peer
from lms_cluster.node.recovery import is_recoverable, quarantine_data, recovery_advice, wait_for_stable_leader
from protos.shared.logs import Logger, log_to_stderr
from raft import RaftError

STOP_SECONDS_MAX = 8.0
"""A disk that does not respond must not keep the process from ending."""
RECOVERIES_MAX = 1
"""A disk that damages data twice gets no third copy."""
SWITCH_SECONDS = 0.0005
"""How long the event loop waits for a thread that holds the GIL. One call has dozens of such waits."""
_log = Logger(__name__)


def log_structured_lines(node_id: str) -> None:
    """Logs one JSON object a line to standard error, with the node's id."""
    # Without local variables, which may contain tokens and passwords.
    log_to_stderr(describe_exception=ExceptionDictTransformer(show_locals=False), node=node_id)


async def run(config: ClusterConfig, node_id: str, *, join: bool = False) -> int:
    """Returns the exit status: 0 after a signal or the removal from the cluster, 1 after a failure. Corrupted
    data is replaced by a copy from the other nodes, once."""
    stop = asyncio.Event()
    for number in (signal.SIGTERM, signal.SIGINT):
        asyncio.get_running_loop().add_signal_handler(number, stop.set)
    await asyncio.to_thread(require_no_old_peer, config, node_id)
    recoveries = 0
    while (why := await _run_once(config, node_id, stop, join=join, recoveries=recoveries)) is not None:
        if isinstance(why, RemovedFromCluster):
            _log.warning("this node was removed from the cluster and stops", why=str(why))
            return 0
        if not is_recoverable(why, config) or recoveries == RECOVERIES_MAX:
            _log.critical("the node failed and stops", why=str(why), advice=recovery_advice(why, config))
            return 1
        if not await _completes_before(wait_for_stable_leader(config, node_id), stop):
            return 1
        quarantine_data(config.node(node_id).data, why)
        recoveries += 1
    return 0


async def _run_once(
    config: ClusterConfig, node_id: str, stop: asyncio.Event, *, join: bool, recoveries: int
) -> BaseException | None:
    """Returns why the node ended; None after a signal. Raises ConfigError, DataDirError and OSError if it
    cannot start."""
    try:
        node = Node(config, node_id, join=join, times_set_aside=recoveries)
    except RaftError as failure:
        return failure
    waiting = asyncio.create_task(stop.wait())
    try:
        await node.start()
        either: list[asyncio.Future[Any]] = [waiting, node.ended]
        await asyncio.wait(either, return_when=asyncio.FIRST_COMPLETED)
    finally:
        waiting.cancel()
        timer = _exit_after(STOP_SECONDS_MAX)
        await node.stop()
        timer.cancel()
    return node.ended.result() if node.ended.done() else None


async def _completes_before(work: Coroutine[None, None, None], stop: asyncio.Event) -> bool:
    """Cancels the work and returns False if the process has to stop first."""
    working, waiting = asyncio.create_task(work), asyncio.create_task(stop.wait())
    either: list[asyncio.Future[Any]] = [working, waiting]
    await asyncio.wait(either, return_when=asyncio.FIRST_COMPLETED)
    waiting.cancel()
    if not working.done():
        working.cancel()
        return False
    await working
    return True


async def _run_process(config: ClusterConfig, node_id: str, join: bool) -> int:
    """Runs the node. Afterwards the process ends even if a thread is blocked by the disk."""
    try:
        return await run(config, node_id, join=join)
    finally:
        _exit_after(STOP_SECONDS_MAX)


def _exit_after(seconds: float) -> Timer:
    """Ends the process unless the timer is cancelled. Threads that wait for a disk cannot be cancelled."""

    def end() -> None:
        _log.critical("stopping takes too long; the process exits now", seconds=seconds)
        os._exit(1)

    timer = Timer(seconds, end)
    timer.daemon = True
    timer.start()
    return timer


def main() -> None:
    parser = argparse.ArgumentParser(prog="homeroom-node", description="Run one node of the classroom.")
    parser.add_argument("--config", type=Path, default=Path("cluster.toml"), help="cluster.toml by default")
    parser.add_argument(
        "--node", required=True, metavar="ID", help="the id of this node in the configuration"
    )
    parser.add_argument("--join", action="store_true", help="join the running cluster")
    arguments = parser.parse_args()
    log_structured_lines(arguments.node)
    gc.freeze()  # no collection has to look at the modules again
    sys.setswitchinterval(SWITCH_SECONDS)
    try:
        status = asyncio.run(_run_process(load_config(arguments.config), arguments.node, arguments.join))
    except (ConfigError, DataDirError, RaftError, OSError) as error:
        _log.critical("the node cannot start", why=str(error))
        status = 1
    sys.exit(status)


if __name__ == "__main__":
    main()
