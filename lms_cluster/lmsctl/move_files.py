"""`lmsctl move-files`: into the S3 bucket, or back to the nodes' folders. The leader does the work."""

import argparse
import math
import time

from lms_cluster.config import ClusterConfig, load_config
from lms_cluster.lmsctl.errors import CommandFailed
from lms_cluster.node.health import Alarm
from lms_cluster.operator_client import OperatorClient, leader_of, operator_client
from protos import lms_pb2 as lms
from protos.problems import DISK_LOW, DISK_LOW_BYTES, in_english

POLL_SECONDS = 2.0
STALLED_SECONDS = 30.0
OBSTACLES = {
    DISK_LOW,
    Alarm.BUCKET_DOWN.value,
    Alarm.BUCKET_SHARED.value,
    Alarm.OBJECTS_LOST.value,
    Alarm.FILES_DAMAGED.value,
}


def add_commands(areas: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    command = areas.add_parser("move-files", help="move the course's files into an S3 bucket, or back")
    command.add_argument("--to", required=True, choices=("bucket", "nodes"), help="where they go")
    command.add_argument("--only-copy", action="store_true", help="every other copy of the course is gone")
    command.set_defaults(run=_run)


def _run(arguments: argparse.Namespace) -> None:
    move_files(
        load_config(arguments.config), to_bucket=arguments.to == "bucket", is_only_copy=arguments.only_copy
    )


def move_files(config: ClusterConfig, *, to_bucket: bool, is_only_copy: bool = False) -> None:
    """Starts the move unless it runs, and waits for its end. Raises CommandFailed, OperationRefused."""
    client = operator_client(config)
    views = client.statuses()
    state = client.move_files(lms.MoveFilesRequest(to_bucket=to_bucket))
    if state.shared and not is_only_copy:
        raise CommandFailed(
            "this would delete files that another copy of the course may need, such as the cluster before a "
            "recovery. If that is gone for good, add --only-copy; nothing was changed"
        )
    if state.to_bucket != to_bucket:
        for node_id, view in views.items():
            if obstacle := _obstacle(config, client, view, state):
                raise CommandFailed(f"{node_id} {obstacle}; nothing was changed")
    if state.to_bucket != to_bucket or state.shared:
        client.move_files(lms.MoveFilesRequest(to_bucket=to_bucket, start=True))
        print("The move has begun. It goes on if you end this command; run it again to see the progress.")
    prefix = state.prefix
    state = _wait(client, to_bucket)
    if to_bucket:
        print(f"The files are in the bucket {state.bucket}, below {state.prefix}")
        print("Each node frees its disk within five minutes.")
    else:
        print("The files are on the nodes. You can remove [bucket] from cluster.toml.")
        if prefix:
            _warn_of_versions(client, prefix)


def _warn_of_versions(client: OperatorClient, prefix: str) -> None:
    """The nodes no longer watch the bucket, so this is the last warning."""
    leader = leader_of(client.statuses())
    if leader and (failure := client.probe_bucket(leader.node_id).failure):
        print(f"The bucket may still have the files ({failure}).")
        print(f"Delete all versions below {prefix} with your provider's tools: no erasure reaches them.")


def _obstacle(
    config: ClusterConfig,
    client: OperatorClient,
    view: lms.GetClusterStatusResponse | None,
    state: lms.MoveFilesResponse,
) -> str:
    """Why this node is not ready for the files to leave their place; empty if it is."""
    if view is None:
        return "does not answer. Start it, or remove it from the cluster"
    if state.to_bucket:
        lacking = state.bytes_left + DISK_LOW_BYTES - view.disk_free
        return f"needs {_mib(lacking)} more on its disk" if lacking > 0 else ""
    if config.bucket is None:
        return "needs the table [bucket] in cluster.toml: see docs/operators/bucket.md"
    found = client.probe_bucket(view.node_id)
    if found.bucket != config.bucket.name:
        return "was started without this [bucket]. Give it the new cluster.toml, and restart it"
    if found.failure:
        return f"cannot use the bucket ({found.failure}). Check the bucket, or correct [bucket] and restart"
    return ""


def _wait(client: OperatorClient, to_bucket: bool) -> lms.MoveFilesResponse:
    left, changed_at = None, 0.0
    while True:
        state = client.move_files(lms.MoveFilesRequest(to_bucket=to_bucket))
        if state.to_bucket != to_bucket:
            raise CommandFailed("somebody has started a move in the other direction")
        if not state.bytes_left and (to_bucket or not state.prefix):
            return state
        if state.bytes_left != left:
            left, changed_at = state.bytes_left, time.monotonic()
            print(f"{_mib(left)} left" if left else "Deleting the course's objects in the bucket", flush=True)
        elif time.monotonic() - changed_at > STALLED_SECONDS:
            problems = client.survey(client.statuses()).problems
            if causes := in_english(each for each in problems if each.kind in OBSTACLES):
                raise CommandFailed(f"{'; '.join(causes)}. The move then goes on by itself")
        time.sleep(POLL_SECONDS)


def _mib(size: int) -> str:
    return f"{math.ceil(size / 2**20):,} MiB"
