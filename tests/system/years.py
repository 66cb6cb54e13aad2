"""Years of a cluster with encryption, run by an operator who follows docs/operators/encryption.md.

test_years.py starts it with libfaketime, so that all processes and their TLS libraries take the date from
one file. It ends with an exception at the first call that fails.
"""

import asyncio
import os
import shutil
import sys
import time
from contextlib import redirect_stdout, suppress
from functools import partial
from io import StringIO
from pathlib import Path

from bot.app import open_classroom
from bot.client import Announcement, LmsClient, NewAnnouncement
from bot.config import from_file
from lms_cluster import lmsctl
from lms_cluster.config import CLUSTER_FILE
from lms_cluster.dev_cluster.cluster import LocalCluster
from lms_cluster.lmsctl.check import State, check
from lms_cluster.operator_client import OperationRefused
from protos.problems import CERTIFICATE, DAY_SECONDS, NO_BACKUP
from tests.system.forked import ForkedCluster
from tests.waiting import eventually_in_thread
from tests.world import sign_in

DAYS = (*range(30, 3 * 365 + 30, 30), 1380, 2070, 2760, 3450, 3700)
"""Three years by the month, then from warning to warning, until the first authority has expired."""
RESTART_DAYS = (750, 3700)
"""Connections outlive their certificates. After a restart of n3, the other processes need new connections, as
servers and as clients, although the certificates with which they started have expired."""
WAIT_SECONDS = 120


def set_day(day: int) -> None:
    file = Path(os.environ["FAKETIME_TIMESTAMP_FILE"])
    new = file.with_suffix(".new")
    new.write_text(f"+{day}d\n")
    new.replace(file)


def run(*words: object) -> None:
    sys.argv = ["lmsctl", *map(str, words)]
    with redirect_stdout(StringIO()):
        lmsctl.main()


def issue(operators: Path, machines: Path) -> None:
    run("certificates", operators)
    shutil.copytree(operators / "tls", machines / "tls", dirs_exist_ok=True)


async def live(cluster: LocalCluster, client: LmsClient, operators: Path) -> None:
    config, backups = cluster.folder / CLUSTER_FILE, operators / "backups"
    backups.mkdir()
    renewed = []

    def kinds() -> set[str]:
        operator = cluster.operator()
        return {each.kind for each in operator.survey(operator.statuses()).problems}

    def has_day_begun(day: int) -> bool:
        """Each process reads the date once a second."""
        views = cluster.operator().statuses().values()
        clocks = [time.time(), *(view.clock_ms / 1000 if view else 0 for view in views)]
        return min(clocks) > began + day * DAY_SECONDS and kinds() - {CERTIFICATE} == {NO_BACKUP}

    began = time.time()
    for day in DAYS:
        set_day(day)
        await eventually_in_thread(partial(has_day_begun, day), WAIT_SECONDS)
        if day in RESTART_DAYS:
            await restart(cluster, "n3")
        grace, ada = await sign_in(client, "grace"), await sign_in(client, "ada")
        made = await client.as_user(grace).post(
            f"announcement {day}", NewAnnouncement(text=f"It is day {day}.")
        )
        assert made.item in await client.as_user(ada).get_all(Announcement)
        await asyncio.to_thread(run, "--config", config, "backup", "--keep", 2, backups)
        _, line = await asyncio.to_thread(check, config)
        print(day, line, flush=True)
        if "certificate" in line:
            await eventually_in_thread(
                lambda: "client, n1, n2, n3, tutor: the certificate expires on" in check(config)[1],
                WAIT_SECONDS,
            )
            await eventually_in_thread(partial(have_warned, cluster, len(renewed) + 1), WAIT_SECONDS)
            issue(operators, cluster.folder)
            renewed.append(day)
        await eventually_in_thread(lambda: check(config)[0] is State.OK, WAIT_SECONDS)
    assert renewed == [690, 1380, 2070, 2760, 3450]
    await asyncio.to_thread(cluster.tutor.stop)
    await asyncio.to_thread(cluster.start_tutor)
    assert not any(node.error for node in await client.status())
    await asyncio.to_thread(cluster.wait_equal_state)


def have_warned(cluster: LocalCluster, times: int) -> bool:
    logs = [process.log.read_text() for process in (*cluster.nodes.values(), cluster.tutor)]
    return all(log.count("the certificate expires on") == times for log in logs)


async def restart(cluster: LocalCluster, node_id: str) -> None:
    await asyncio.to_thread(cluster.node(node_id).stop)
    cluster.node(node_id).start()
    await asyncio.to_thread(cluster.wait_caught_up, node_id)

    def has_become_leader() -> bool:
        with suppress(OperationRefused):  # a transfer is given up after one election timeout
            cluster.operator().transfer_leadership(node_id)
        return cluster.wait_for_leader() == node_id

    await eventually_in_thread(has_become_leader, WAIT_SECONDS)


async def main(folder: Path) -> None:
    machines, operators = folder / "machines", folder / "cluster"
    await asyncio.to_thread(ForkedCluster.with_people, machines)
    config = machines / CLUSTER_FILE
    config.write_text(config.read_text().replace("[[nodes]]", 'tls = "tls"\n\n[[nodes]]', 1))
    operators.mkdir()
    shutil.copy(config, operators)
    issue(operators, machines)
    cluster = LocalCluster.open(machines)
    try:
        await asyncio.to_thread(cluster.start)
        async with open_classroom(from_file(config)) as classroom:
            await live(cluster, classroom.client, operators)
    finally:
        cluster.stop()


if __name__ == "__main__":
    asyncio.run(main(Path(sys.argv[1])))
