"""Files live on a majority: what a student hands in through the console is there when the leader is gone."""

import asyncio
import random
import re
from datetime import UTC, datetime, timedelta
from pathlib import Path

from bot.__main__ import main
from bot.client import LmsClient, Submission
from bot.client.uploads import STUDENT_BYTES_DEFAULT
from lms_cluster.dev_cluster.cluster import LocalCluster
from tests import programs
from tests.world import PEOPLE, sign_in


async def console(cluster: LocalCluster, state: Path, username: str, *lines: str) -> str:
    """What the console bot answers to these lines, as `username` would pipe them in."""
    options = ("--user", username, "--state", str(state), "--config", str(cluster.folder / "cluster.toml"))
    said, password = "\n".join(lines) + "\n", PEOPLE[username].password
    ended = await asyncio.to_thread(
        programs.run, main, "console", *options, said=said, HOMEROOM_PASSWORD=password
    )
    assert ended.stdout, ended.stderr
    return ended.stdout


async def new_assignment(client: LmsClient) -> str:
    grace = await sign_in(client, "grace")
    due = datetime.now(UTC) + timedelta(days=7)
    return (
        await client.as_user(grace).add_assignment("files-assignment", "Essay", "Write.", 10, due)
    ).item.id


async def test_the_largest_file_comes_back_byte_for_byte_after_the_leader_is_killed(
    cluster: LocalCluster, client: LmsClient, tmp_path: Path
) -> None:
    assignment = await new_assignment(client)
    essay = tmp_path / "essay.bin"
    essay.write_bytes(random.Random(20).randbytes(STUDENT_BYTES_DEFAULT))
    handing_in = [f"/submit {assignment}", f":file {essay}", ":press Hand in"]
    answered = await console(cluster, tmp_path / "ada", "ada", *handing_in)
    receipt = re.search(r"Receipt: (S\d+)", answered)
    assert receipt is not None, answered

    cluster.node(cluster.wait_for_leader()).kill()
    await console(
        cluster, tmp_path / "grace", "grace", f"/submissions {receipt[1]}", ":press essay.bin, 100.0 MB"
    )
    (received,) = (tmp_path / "grace" / "downloads").iterdir()
    assert received.read_bytes() == essay.read_bytes()


async def test_one_byte_more_is_refused_with_the_limit_named(
    cluster: LocalCluster, client: LmsClient, tmp_path: Path
) -> None:
    assignment = await new_assignment(client)
    essay = tmp_path / "essay.bin"
    essay.write_bytes(bytes(STUDENT_BYTES_DEFAULT + 1))
    answered = await console(cluster, tmp_path / "ada", "ada", f"/submit {assignment}", f":file {essay}")
    assert "100 MB" in answered
    assert await client.as_user(await sign_in(client, "ada")).get_all(Submission) == []
