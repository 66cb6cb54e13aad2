"""Runs lmsctl against real processes, and damages a node's files."""

import subprocess
from pathlib import Path

from bot.client import LmsClient
from lms_cluster.dev_cluster.cluster import LocalCluster
from lms_cluster.lmsctl import main
from tests import programs
from tests.query_client import Queries
from tests.world import sign_in


def damage(path: Path) -> None:
    """As a bad disk does it: the file's second page is gone, and a stretch of its last one is something
    else."""
    content = bytearray(path.read_bytes())
    content[4096:8192] = bytes(4096)
    content[-2048:] = bytes(reversed(content[-2048:]))
    path.write_bytes(content)


def lmsctl(
    cluster: LocalCluster, *words: str, said: str = "", succeeds: bool = True
) -> subprocess.CompletedProcess[str]:
    """`said`: what the person at the terminal types."""
    done = programs.run(main, "--config", str(cluster.folder / "cluster.toml"), *words, said=said)
    assert (done.returncode == 0) is succeeds, done.stdout + done.stderr
    return done


async def ask(client: LmsClient, text: str) -> None:
    await Queries(client.as_user(await sign_in(client, "ada"))).ask_staff(f"request-{text}", text)


async def questions(client: LmsClient) -> list[str]:
    return [query.text for query in await Queries(client.as_user(await sign_in(client, "grace"))).queries()]
