"""How long students wait for the tutor, alone and thirty at once: `python -m bench.tutor`. Only on Linux.

Runs three nodes and the tutor with the demo course. Each student posts a question and waits for the event
with its answer, as the bot does. Downloads the tutor's models, unless HOMEROOM_QUOTES_ONLY=1.
Prints the waiting times, the CPU time for each question, and a line of JSON.
"""

from __future__ import annotations

import argparse
import asyncio
import json
import tempfile
import time
import uuid
from collections.abc import Mapping, Sequence
from contextlib import aclosing
from pathlib import Path

from bench.cluster import connect, cpu_seconds, percentile
from bot.client import LmsClient, Recipient, TutorWriter
from demo.classroom import COURSE, Account, first_account, load_accounts, load_course, open_or_create
from lms_cluster.dev_cluster.cluster import LocalCluster
from protos import lms_pb2
from tutor.evaluation.dataset import read_questions

STUDENTS = 30
PASSWORD = "the password of everybody"
ANSWER_SECONDS_MAX = 120.0
DOWNLOAD_SECONDS_MAX = 1_800.0
POLL_SECONDS = 1.0


async def ask(client: LmsClient, token: str, question: str) -> float:
    """Seconds until the answer arrives. Raises TimeoutError."""
    async with asyncio.timeout(ANSWER_SECONDS_MAX), aclosing(client.as_user(token).watch("")) as events:  # type: ignore[type-var]
        await anext(events)
        start = time.perf_counter()
        await client.as_user(token).ask(uuid.uuid4().hex, question, Recipient.TUTOR)
        while (await anext(events)).kind != lms_pb2.EVENT_KIND_QUERY_ANSWERED:
            pass
        return time.perf_counter() - start


async def take_turn(
    cluster: LocalCluster, client: LmsClient, asked: Sequence[tuple[str, str]], at_once: int
) -> dict[str, float]:
    """`asked`: the token and the question of each student."""

    def cpu() -> dict[str, float]:
        nodes = sum(cpu_seconds(node.pid()) for node in cluster.nodes.values())
        return {"tutor": cpu_seconds(cluster.tutor.pid()), "nodes": nodes, "client": time.process_time()}

    before = cpu()
    waits: list[float] = []
    for first in range(0, len(asked), at_once):
        waits += await asyncio.gather(*(ask(client, *each) for each in asked[first : first + at_once]))
    return {
        **{f"p{percent}_s": percentile(waits, percent) for percent in (50, 95)},
        **{f"{name}_cpu_s": (seconds - before[name]) / len(asked) for name, seconds in cpu().items()},
    }


async def wait_for_models(client: LmsClient) -> None:
    """Raises TimeoutError."""
    async with asyncio.timeout(DOWNLOAD_SECONDS_MAX):
        while any(node.tutor_writer is TutorWriter.LOADING for node in await client.status()):  # noqa: ASYNC110
            await asyncio.sleep(POLL_SECONDS)


async def new_students(client: LmsClient, accounts: Mapping[str, Account]) -> list[str]:
    """Their tokens."""
    administrator = first_account(accounts, "administrator")
    token = (await client.login(administrator.username, administrator.password)).token
    tokens = []
    for name in (f"student-{number}" for number in range(STUDENTS)):
        await client.as_user(token).add_user(uuid.uuid4().hex, name, name.title(), "student", PASSWORD)
        tokens.append((await client.login(name, PASSWORD)).token)
    return tokens


async def measure(cluster: LocalCluster) -> dict[int, dict[str, float]]:
    """By the number of students who ask at once."""
    accounts, client = load_accounts(cluster.folder), connect(cluster)
    await load_course(cluster, client, accounts)
    questions = (each.text for each in read_questions(COURSE / "questions.jsonl"))
    asked = list(zip(await new_students(client, accounts), questions, strict=False))
    print("Waiting for the tutor's models …", flush=True)
    await wait_for_models(client)
    figures = {at_once: await take_turn(cluster, client, asked, at_once) for at_once in (1, STUDENTS)}
    await client.close()
    return figures


def main() -> None:
    argparse.ArgumentParser(description=__doc__).parse_args()
    with tempfile.TemporaryDirectory() as folder:
        cluster = open_or_create(Path(folder))
        try:
            cluster.start()
            figures = asyncio.run(measure(cluster))
        finally:
            cluster.stop()
    print(f"{'at once':>8}" + "".join(f"{name:>14}" for name in figures[1]))
    for at_once, row in figures.items():
        print(f"{at_once:>8}" + "".join(f"{value:>14.3f}" for value in row.values()))
    print(json.dumps(figures))


if __name__ == "__main__":
    main()
