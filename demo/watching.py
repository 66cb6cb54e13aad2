"""`homeroom watch`: the live view of the current classroom's nodes, with buttons that disturb them."""

import argparse
import asyncio
import time
import uuid
from contextlib import closing, nullcontext
from typing import Final

from bot.client import LmsClient, LmsError, Material, NewReading
from demo.classroom import has_course, load_accounts
from lms_cluster.config import CLUSTER_FILE
from lms_cluster.dev_cluster.classrooms import HOME, current, is_own
from lms_cluster.dev_cluster.cluster import LocalCluster
from lms_cluster.watch.actions import CONTROLS, LOAD, LocalActions
from lms_cluster.watch.collector import Access
from lms_cluster.watch.command import add_options, operator_access, run
from lms_cluster.watch.recording import Recording
from protos.shared.tls import CLIENT

BURST_SECONDS: Final = 5.0
STUDENTS: Final = 4
CALLS_EACH: Final = 4
PAUSE_SECONDS: Final = 0.1


def watch(arguments: argparse.Namespace) -> None:
    """Raises ClusterError, ConfigError and OSError."""
    folder = current(HOME)
    cluster = LocalCluster.open(folder)

    def load_access() -> Access:
        return operator_access(cluster.folder / CLUSTER_FILE)

    is_page = not arguments.text and arguments.at is None
    has_buttons = is_page and (arguments.buttons or not is_own(folder))
    load = (lambda: asyncio.run(_burst(cluster))) if has_buttons and has_course(cluster) else None
    controls = [*CONTROLS, *([LOAD] if load else [])] if has_buttons else []
    recording = Recording(cluster.config.title, controls)
    buttons = LocalActions(cluster.folder, load_access, recording, load)
    with closing(buttons) if has_buttons else nullcontext() as actions:
        run(cluster.config, load_access, arguments, recording, actions)


def add_command(commands: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    command = commands.add_parser("watch", help="show what the nodes do, in the browser or as text")
    add_options(command)
    command.add_argument(
        "--buttons", action="store_true", help="also in your own course, allow to kill and disconnect nodes"
    )
    command.set_defaults(run=watch)


async def _burst(cluster: LocalCluster) -> None:
    """Students of the demo course open materials, as fast as the cluster records it. Nothing else changes."""
    students = [each for each in load_accounts(cluster.folder).values() if each.role == "student"]
    client = LmsClient(cluster.config.addresses, cluster.config.certificate(CLIENT))
    try:
        sessions = [await client.login(each.username, each.password) for each in students[:STUDENTS]]
        materials = await client.as_user(sessions[0].token).get_all(Material)
        until = time.monotonic() + BURST_SECONDS

        async def read(token: str) -> None:
            while time.monotonic() < until:
                try:
                    await client.as_user(token).post(
                        uuid.uuid4().hex, NewReading(material_id=materials[0].id)
                    )
                except LmsError:
                    await asyncio.sleep(PAUSE_SECONDS)  # there is no leader at the moment

        await asyncio.gather(*(read(each.token) for each in sessions for _ in range(CALLS_EACH)))
        for each in sessions:
            await client.as_user(each.token).logout()
    except LmsError:
        return  # the cluster cannot write: the page shows why
    finally:
        await client.close()
