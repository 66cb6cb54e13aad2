"""What the servers cost while nobody works: `python -m bench.idle [--against CHECKOUT ...]`.

Three nodes and the web chat have the course of `bench.apply`, and no tutor. An administrator, an instructor
and some students sign in, write commands and sentences, and close their pages. Then it prints the CPU time as
a share of one core, and the memory. Only on Linux.

A CHECKOUT has 0.9.0 or later, installed in its `.venv`. It runs this file with its own servers, which are
idle at the same time as ours. So the imports below must exist there too.
"""

import argparse
import asyncio
import json
import os
import re
import subprocess
import sys
import tempfile
import time
import uuid
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from functools import partial
from pathlib import Path
from random import Random

from bench.apply.history import ADMINISTRATOR, INSTRUCTOR, Size
from bench.apply.nodes import on_three_nodes
from bench.cluster import connect, cpu_seconds
from bench.frequent_writes import prepared_course
from bench.lecture.page import Page, Traffic
from bench.lecture.students import Step, Student
from bot.client import NewLinkCodes
from lms_cluster.dev_cluster.cluster import LocalCluster

SECONDS = 60.0
SETTLE_SECONDS = 30.0
"""After a start, a node verifies its database."""
STUDENTS, VISITORS = 200, 5
MESSAGES = (
    "/assignments",
    "/materials",
    "/grades",
    "what is due this week?",
    "I am so confused by the proof, I can't go on like this",
    "/cancel",
)
"""The sentences make the web chat load all of its models."""

Servers = dict[str, list[int]]
"""The ids of the processes, by their kind."""


async def use(url: str, username: str, code: str) -> None:
    page = Page(Traffic(), Random(0))
    person = Student(page, 0, username, "")
    page.on_shown = person.show
    async with page.opened(url, ()):
        await person.take(Step("", 0, partial(page.say, f"/start {code}"), "Signed in as"))
        for text in MESSAGES:
            page.say(text)
        await person.take(Step("", 0, partial(page.say, "/whoami"), re.escape(username)))


async def serve() -> None:
    """Prints its servers after their use, and stops them at the end of the input."""
    size = Size(STUDENTS)
    with (
        tempfile.TemporaryDirectory() as folder,
        on_three_nodes(Path(folder, "cluster"), prepared_course(Path(folder), size)),
    ):
        cluster = LocalCluster.open(Path(folder, "cluster"))
        client, people = connect(cluster), [ADMINISTRATOR, INSTRUCTOR, *size.usernames[:VISITORS]]
        links = await client.as_user(ADMINISTRATOR).post(uuid.uuid4().hex, NewLinkCodes(usernames=people))
        await client.close()
        url = cluster.start_web().url
        for link in links.item:
            await use(url, link.username, link.code)
        nodes = [node.pid() for node in cluster.nodes.values()]
        print(json.dumps({"three nodes": nodes, "web chat": [cluster.web.process.pid()]}), flush=True)
        await asyncio.to_thread(sys.stdin.read)


@contextmanager
def used_servers(checkout: Path) -> Iterator[Servers]:
    command = [str(checkout / ".venv/bin/python"), "-P", __file__, "--serve"]
    environment = {**os.environ, "PYTHONPATH": str(checkout)}
    with subprocess.Popen(
        command, cwd=checkout, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as process:
        assert process.stdout is not None
        servers: Servers = json.loads(process.stdout.readline() or sys.exit(f"{checkout} has failed."))
        yield {**servers, "all": [pid for pids in servers.values() for pid in pids]}


def megabytes(pids: Iterable[int]) -> float:
    """The resident memory of the processes. A library that they share counts once."""
    private_kb, shared_kb = 0, Counter[str]()
    for pid in pids:
        of_files, file = Counter[str](), ""
        for name, value, *rest in map(str.split, Path(f"/proc/{pid}/smaps").read_text().splitlines()):
            if not name.endswith(":"):
                file = rest[-1]
            elif name == "Rss:":
                of_files[file] += int(value)
            elif name == "Anonymous:":
                of_files[file] -= int(value)
                private_kb += int(value)
        shared_kb |= of_files
    return (private_kb + shared_kb.total()) * 1024 / 1e6


def compare(others: Sequence[Path], seconds: float = SECONDS) -> None:
    checkouts = [Path(__file__).parents[1], *(each.resolve() for each in others)]
    with ExitStack() as running:
        servers = [running.enter_context(used_servers(each)) for each in checkouts]
        time.sleep(SETTLE_SECONDS)
        before = {pid: cpu_seconds(pid) for each in servers for pid in each["all"]}
        time.sleep(seconds)
        percent = {pid: 100 * (cpu_seconds(pid) - cpu) / seconds for pid, cpu in before.items()}
        print(f"{'idle':13}{'checkout':20}{'% of a core':>12}{'ours / its':>12}{'MB':>6}{'ours / its':>12}")
        for kind in servers[0]:
            cpus = [sum(percent[pid] for pid in each[kind]) for each in servers]
            sizes = [megabytes(each[kind]) for each in servers]
            for checkout, cpu, size in zip(checkouts, cpus, sizes, strict=True):
                figures = f"{cpu:12.2f}{cpus[0] / cpu:12.2f}{size:6.0f}{sizes[0] / size:12.2f}"
                print(f"{kind:13}{checkout.name:20}{figures}")


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--against", type=Path, nargs="+", default=[], metavar="CHECKOUT")
    parser.add_argument("--seconds", type=float, default=SECONDS)
    parser.add_argument("--serve", action="store_true", help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    if arguments.serve:
        asyncio.run(serve())
    else:
        compare(arguments.against, arguments.seconds)


if __name__ == "__main__":
    main()
