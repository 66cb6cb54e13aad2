"""An erasure under load with a node down: afterwards no file of any process has the person's markers."""

import asyncio
import itertools
from datetime import UTC, datetime, timedelta

import pytest

from bot.__main__ import main
from bot.client import LmsClient, LmsError, NewAnnouncement, NewRegrade, NewUser
from lms_cluster.config import CLUSTER_FILE
from lms_cluster.dev_cluster.cluster import LocalCluster
from lms_cluster.node.purge import PURGED_FILE
from tests import programs
from tests.markers import markers_below
from tests.waiting import eventually
from tests.world import sign_in

HER = "zqxuser"
PASSWORD = "correct horse battery"
SIGN_IN = f":as {HER}\n/login {HER}\n{PASSWORD}\n"
BEFORE = f"""{SIGN_IN}/ask instructor What is a zqxquestion?
/submit A1 zqxessay
:press 1
/whoami export
/submit A1 zqxdraft
:as root
/login root
correct horse root
"""


async def console(cluster: LocalCluster, state: str, lines: str) -> str:
    """Returns the output of a bot whose state is in the cluster's folder."""
    options = ("--config", str(cluster.folder / CLUSTER_FILE), "--state", str(cluster.folder / state))
    ended = await asyncio.to_thread(programs.run, main, "console", "--strict", *options, said=lines)
    assert ended.returncode == 0, ended.stdout + ended.stderr
    return ended.stdout + ended.stderr


async def write_until(stop: asyncio.Event, grace: LmsClient) -> int:
    """Returns the number of announcements."""
    for count in itertools.count():
        if stop.is_set():
            return count
        await grace.post(f"announcement-{count}", NewAnnouncement(text=f"Number {count}"))
        await asyncio.sleep(0.02)
    raise AssertionError


async def write_until_erased(her: LmsClient) -> None:
    """Keeps writing until the erased session has been refused more than 20 times."""
    refused = 0
    for count in itertools.count():
        try:
            await her.upload("zqxname.txt", "text/plain", b"zqxupload %d " % count * 5_000)
            await her.post(f"regrade-{count}", NewRegrade(assignment_id="A1", reason="zqxregrade"))
        except LmsError as error:
            refused += error.reason == "SESSION_ENDED"
        if refused > 20:
            return
        await asyncio.sleep(0.1)


@pytest.mark.long
async def test_no_file_has_a_person_who_was_erased_under_load_while_a_node_and_a_bot_were_down(
    cluster: LocalCluster, client: LmsClient
) -> None:
    root, grace = [client.as_user(await sign_in(client, username)) for username in ("root", "grace")]
    await root.post(
        "add-user", NewUser(username=HER, display_name="Zqxfirst Zqxlast", role="student", password=PASSWORD)
    )
    await grace.add_assignment("assignment", "Essay", "Write.", 10, datetime.now(UTC) + timedelta(days=1))
    assert "Your data" in await console(cluster, "bot", BEFORE)
    await console(cluster, "offline", SIGN_IN + "/submit A1 zqxoffline\n")
    stop = asyncio.Event()
    load = asyncio.create_task(write_until(stop, grace))
    hers = asyncio.create_task(write_until_erased(client.as_user((await client.login(HER, PASSWORD)).token)))
    down = await asyncio.to_thread(cluster.wait_for_leader)
    folders = [
        cluster.folder / "bot",
        cluster.folder / "offline",
        *(each.data for each in cluster.config.nodes),
    ]
    assert all(map(markers_below, folders))
    cluster.node(down).kill()

    assert "Erased 1 person" in await console(cluster, "bot", f":as root\n/erase {HER}\n:press Erase\n")
    await hers

    async def are_purged(*node_ids: str) -> bool:
        return all((cluster.config.node(each).data / PURGED_FILE).exists() for each in node_ids)

    await eventually(lambda: are_purged(*cluster.nodes.keys() - {down}), seconds=180)
    cluster.node(down).start()
    await console(cluster, "offline", "")
    await eventually(lambda: are_purged(down), seconds=180)
    stop.set()
    count = await load
    await asyncio.to_thread(cluster.wait_equal_state)
    assert list(cluster.folder.rglob("*.log"))
    assert markers_below(cluster.folder) == {}
    assert (await grace.post("last-one", NewAnnouncement(text="Done"))).item.id == f"N{count + 1}"
