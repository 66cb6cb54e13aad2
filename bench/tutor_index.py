"""How long the tutor takes to index a book while it answers: `python -m bench.tutor_index`. Only on Linux.

Runs three nodes and the tutor with the demo course, and publishes pages of 400 words, made of the course's
sentences. Students ask one after the other until the index is complete. Downloads the tutor's models.
"""

import argparse
import asyncio
import json
import random
import re
import tempfile
import time
import uuid
from itertools import cycle
from pathlib import Path

from bench.cluster import connect, percentile
from bench.tutor import ask, indexed_passages, new_students, wait_for_models
from bot.client import NewMaterial
from demo.classroom import COURSE, first_account, load_accounts, load_course, open_or_create
from lms_cluster.dev_cluster.cluster import LocalCluster
from tutor.evaluation.dataset import read_questions
from tutor.text import sentences

PAGE_WORDS = 400
SECONDS_MAX = 900.0


def book(pages: int) -> str:
    texts = (each.read_text(encoding="utf-8") for each in sorted((COURSE / "materials").glob("*.md")))
    pool = [sentence.text for text in texts for sentence in sentences(text)]
    random_source, written = random.Random(0), []
    for number in range(pages):
        page = ""
        while len(page.split()) < PAGE_WORDS:
            page += " ".join(random_source.sample(pool, 4)) + "\n\n"
        written.append(f"# Page {number}\n\n{page}")
    return "".join(written)


async def measure(cluster: LocalCluster, pages: int) -> dict[str, float]:
    """Raises TimeoutError."""
    accounts, client = load_accounts(cluster.folder), connect(cluster)
    await load_course(cluster, client, accounts)
    teacher = first_account(accounts, "instructor")
    instructor = (await client.login(teacher.username, teacher.password)).token
    students = cycle(await new_students(client, accounts))
    print("Waiting for the tutor's models …", flush=True)
    await wait_for_models(client)
    start = time.perf_counter()
    file = await client.as_user(instructor).upload("book.md", "text/markdown", book(pages).encode())
    await client.as_user(instructor).post(uuid.uuid4().hex, NewMaterial(title="A book", file=file))
    questions = cycle(read_questions(COURSE / "questions.jsonl"))
    waits: list[float] = []
    async with asyncio.timeout(SECONDS_MAX):
        while not waits or indexed_passages(cluster) < pages * 2:
            waits.append((await ask(client, next(students), next(questions).text)).whole_seconds)
    seconds = time.perf_counter() - start
    await client.close()
    peak = re.findall(r"VmHWM:\s*(\d+)", Path(f"/proc/{cluster.tutor.pid()}/status").read_text("ascii"))  # noqa: ASYNC240
    return {
        "seconds": seconds,
        "questions": len(waits),
        "wait_p50_s": percentile(waits, 50),
        "wait_max_s": max(waits),
        "tutor_peak_mb": int(peak[0]) * 1024 / 1e6,
    }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--pages", type=int, default=600)
    pages = parser.parse_args().pages
    with tempfile.TemporaryDirectory() as folder:
        cluster = open_or_create(Path(folder))
        try:
            cluster.start()
            figures = asyncio.run(measure(cluster, pages))
        finally:
            cluster.stop()
    for name, value in figures.items():
        print(f"{name:>14}{value:>10.2f}")
    print(json.dumps(figures))


if __name__ == "__main__":
    main()
