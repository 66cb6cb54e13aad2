"""How long students wait for the tutor, alone and thirty at once: `python -m bench.tutor`. Only on Linux.

Runs three nodes and the tutor. Each student posts a question, and waits for the event with its quotes and
for that with GPT-2's line, as the bot does. Every round has new students and a new tutor process, so nothing
is cached. Downloads the tutor's models, unless HOMEROOM_QUOTES_ONLY=1. The last line of the output is JSON.
"""

import argparse
import asyncio
import json
import re
import tempfile
import time
import uuid
from collections.abc import Mapping, Sequence
from contextlib import aclosing
from dataclasses import dataclass
from pathlib import Path
from random import Random

from bench.cluster import connect, cpu_seconds, percentile
from bot.client import Answer, LmsClient, NewMaterial, NewUser, Thread, TutorWriter
from bot.commands.questions.answers import short_answers
from demo.classroom import COURSE, Account, add_users, first_account, load_accounts, open_or_create
from lms_cluster.dev_cluster.cluster import LocalCluster
from tutor.evaluation.dataset import read_questions

STUDENTS = 30
HALL = (10, 6, 4, 3, 2, 1, 1, 1, 1, 1)
"""In a hall that has just heard the same lecture: how many students ask each question."""
PASSWORD = "the password of everybody"
ANSWER_SECONDS_MAX = 120.0
DOWNLOAD_SECONDS_MAX = 1_800.0
POLL_SECONDS = 0.2
PAUSE_SECONDS = 0.1
"""Before each question, so that a lone asker does not wait for what the previous one has left to do."""
ALONE, TOGETHER, IN_A_HALL = "one by one", "thirty different", "a hall"
_COMPLETED = re.compile(r"^(?=.*index completed).*passages\W+(\d+)", re.MULTILINE)


@dataclass(frozen=True, slots=True)
class Asked:
    quotes_seconds: float
    whole_seconds: float
    answer: Answer
    lines: int


async def ask(client: LmsClient, token: str, question: str) -> Asked:
    """Raises TimeoutError."""
    async with asyncio.timeout(ANSWER_SECONDS_MAX), aclosing(client.as_user(token).watch("")) as events:  # type: ignore[type-var]
        await anext(events)
        start, quotes_seconds = time.perf_counter(), 0.0
        await client.as_user(token).ask_tutor(uuid.uuid4().hex, question)
        while True:
            item = (await anext(events)).item
            if isinstance(item, Thread) and (answer := item.tutor_answer):
                seconds = time.perf_counter() - start
                quotes_seconds = quotes_seconds or seconds
                if not answer.short_answer_pending:
                    return Asked(quotes_seconds, seconds, answer, len(short_answers(question, answer)))


async def play_round(
    cluster: LocalCluster, client: LmsClient, asked: Sequence[tuple[str, str]], at_once: int
) -> tuple[dict[str, float], list[Answer]]:
    """`asked`: the token and the question of each student. Returns the figures and the answers."""

    def cpu() -> dict[str, float]:
        nodes = sum(cpu_seconds(node.pid()) for node in cluster.nodes.values())
        return {"tutor": cpu_seconds(cluster.tutor.pid()), "nodes": nodes, "client": time.process_time()}

    before = cpu()
    results: list[Asked] = []
    for first in range(0, len(asked), at_once):
        await asyncio.sleep(PAUSE_SECONDS)
        results += await asyncio.gather(*(ask(client, *each) for each in asked[first : first + at_once]))
    return {
        **{f"quotes_p{p}_s": percentile([each.quotes_seconds for each in results], p) for p in (50, 95)},
        **{f"whole_p{p}_s": percentile([each.whole_seconds for each in results], p) for p in (50, 95)},
        "lines": sum(each.lines for each in results),
        **{f"{name}_cpu_s": (seconds - before[name]) / len(asked) for name, seconds in cpu().items()},
    }, [each.answer for each in results]


async def wait_for_models(client: LmsClient) -> bool:
    """Returns whether the tutor has them. Raises TimeoutError."""
    async with asyncio.timeout(DOWNLOAD_SECONDS_MAX):
        while TutorWriter.LOADING in (states := {node.tutor_writer for node in await client.status()}):  # noqa: ASYNC110
            await asyncio.sleep(POLL_SECONDS)
    return TutorWriter.READY in states


def indexed_passages(cluster: LocalCluster) -> int:
    """So many have the leaders sent to the tutor."""
    logs = (node.log.read_text(errors="replace") for node in cluster.nodes.values())
    return sum(int(count) for log in logs for count in _COMPLETED.findall(log))


async def restart_tutor(cluster: LocalCluster, client: LmsClient) -> None:
    """Returns when the new process has its models and its index. Raises TimeoutError."""
    cluster.tutor.stop()
    async with asyncio.timeout(DOWNLOAD_SECONDS_MAX):
        while any(node.tutor_reachable for node in await client.status()):  # noqa: ASYNC110
            await asyncio.sleep(POLL_SECONDS)
        before = indexed_passages(cluster)
        await asyncio.to_thread(cluster.start_tutor)
        has_models = await wait_for_models(client)
        while has_models and indexed_passages(cluster) == before:  # noqa: ASYNC110
            await asyncio.sleep(POLL_SECONDS)


async def new_students(client: LmsClient, accounts: Mapping[str, Account]) -> list[str]:
    """Their tokens."""
    administrator = first_account(accounts, "administrator")
    token = (await client.login(administrator.username, administrator.password)).token
    tokens = []
    for name in (f"student-{uuid.uuid4().hex[:8]}" for _ in range(STUDENTS)):
        await client.as_user(token).post(
            uuid.uuid4().hex,
            NewUser(username=name, display_name=name.title(), role="student", password=PASSWORD),
        )
        tokens.append((await client.login(name, PASSWORD)).token)
    return tokens


async def add_materials(client: LmsClient, instructor: Account, files: Mapping[str, bytes]) -> None:
    lms = client.as_user((await client.login(instructor.username, instructor.password)).token)
    for name, content in files.items():
        file = await lms.upload(name, "application/octet-stream", content)
        await lms.post(uuid.uuid4().hex, NewMaterial(title=Path(name).stem, file=file))


def in_a_hall(questions: Sequence[str]) -> list[str]:
    """As different students type them, in any order."""
    repeated = [question for question, count in zip(questions, HALL, strict=False) for _ in range(count)]
    Random(0).shuffle(repeated)
    return [(text, text.lower(), text.lower().rstrip("?"))[at % 3] for at, text in enumerate(repeated)]


async def measure(
    cluster: LocalCluster, files: Mapping[str, bytes], questions: Sequence[str]
) -> dict[str, dict[str, float]]:
    """By the name of the round."""
    accounts, client = load_accounts(cluster.folder), connect(cluster)
    await add_users(cluster, client, accounts)
    await add_materials(client, first_account(accounts, "instructor"), files)
    student = first_account(accounts, "student")
    early = (await client.login(student.username, student.password)).token
    figures, answers = {}, {}
    for name, texts, at_once in (
        (ALONE, questions, 1),
        (TOGETHER, questions, STUDENTS),
        (IN_A_HALL, in_a_hall(questions), STUDENTS),
    ):
        print(f"Starting the tutor for the round “{name}” …", flush=True)
        tokens, _ = await asyncio.gather(new_students(client, accounts), restart_tutor(cluster, client))
        await ask(client, early, "What is this course about?")  # the first call of a model is slow
        asked = list(zip(tokens, texts, strict=False))
        figures[name], answers[name] = await play_round(cluster, client, asked, at_once)
        figures[name]["ratio"] = figures[name]["quotes_p50_s"] / figures[ALONE]["quotes_p50_s"]
    pairs = zip(answers[ALONE], answers[TOGETHER], strict=True)
    figures[TOGETHER]["same_replies"] = sum(alone.text == together.text for alone, together in pairs)
    await client.close()
    return figures


def report(figures: Mapping[str, Mapping[str, float]]) -> None:
    print(f"{'':16}" + "".join(f"{name:>18}" for name in figures))
    for figure in figures[ALONE]:
        print(f"{figure:16}" + "".join(f"{round(row[figure], 3):>18}" for row in figures.values()))
    alone, together = figures[ALONE], figures[TOGETHER]
    print(
        f"Thirty different questions wait {together['ratio']:.1f} times as long for their quotes as one. "
        f"They get {together['lines']} lines, one by one {alone['lines']}; "
        f"{together['same_replies']} replies are the same. The hall asks {len(HALL)} different questions."
    )
    print(json.dumps(figures))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--course", type=Path, default=COURSE / "materials", help="a folder of materials")
    parser.add_argument(
        "--questions",
        type=Path,
        default=COURSE / "questions.jsonl",
        help=f"as for `homeroom-tutor evaluate`; the first {STUDENTS} are asked",
    )
    arguments = parser.parse_args()
    files = {file.name: file.read_bytes() for file in sorted(arguments.course.iterdir()) if file.is_file()}
    questions = [each.text for each in read_questions(arguments.questions)][:STUDENTS]
    with tempfile.TemporaryDirectory() as folder:
        cluster = open_or_create(Path(folder))
        try:
            cluster.start(with_tutor=False)
            figures = asyncio.run(measure(cluster, files, questions))
        finally:
            cluster.stop()
    report(figures)


if __name__ == "__main__":
    main()
