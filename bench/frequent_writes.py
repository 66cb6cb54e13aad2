"""The writes that a whole class causes: `python -m bench.frequent_writes [--against CHECKOUT ...]`.

Three nodes have the course of `bench.apply`. In each turn there is an announcement, a hand-in and a grade for
every student, and everybody answers a quiz. Prints the writes per second, and the CPU time of all nodes for
one write, as medians of the turns. Only on Linux.

A CHECKOUT has 0.5.0 or later, installed in its `.venv`. It runs this file with its own nodes, in alternating
turns, so the imports below must exist there too.
"""

import argparse
import asyncio
import json
import os
import subprocess
import sys
import tempfile
import time
import uuid
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, ExitStack, closing, contextmanager
from copy import copy
from dataclasses import dataclass
from pathlib import Path
from statistics import median
from typing import TYPE_CHECKING

import grpc

from bench.apply.course import TODAY, LocalCourse, on_day
from bench.apply.history import INSTRUCTOR, Size, begin, essay, prose
from bench.apply.nodes import on_three_nodes
from bench.cluster import cpu_seconds
from lms_cluster.dev_cluster.cluster import LocalCluster
from protos import lms_pb2 as lms
from protos.lms_pb2_grpc import LmsServiceStub

if TYPE_CHECKING:
    from protos.lms_pb2_grpc import LmsServiceAsyncStub

ANSWERS = ("quiz answer", "last quiz answer")
"""The last one also hands in the quiz, and grades it."""
POST_SECONDS = 60.0
REST_SECONDS = 0.2
"""After each kind of write, followers apply the last ones."""
HAS_DIGEST = "effects_digest" in lms.PostRequest.DESCRIPTOR.fields_by_name

Post = tuple[str, lms.PostRequest]
"""The author and the request."""
Figures = dict[str, tuple[float, float]]
"""By the kind of write: writes per second, and milliseconds of CPU time for each."""


@dataclass
class Turn:
    stub: LmsServiceAsyncStub
    students: Sequence[str]
    at_once: int
    measured: Callable[[str, int], AbstractContextManager[None]]
    """Surrounds the writes of one kind. It gets their name and their number."""

    async def run(self) -> None:
        homework, quiz = await self._new_assignments()
        news = lms.PostRequest(announcement=lms.NewAnnouncement(text="The lab is at ten."))
        await self._send("announcement", [await self._confirmed(INSTRUCTOR, news)] * len(self.students))
        work = lms.PostRequest(submission=lms.NewSubmission(assignment_id=homework, text=prose(400, seed=6)))
        ids = await self._send("hand-in", [await self._confirmed(name, work) for name in self.students])
        for place, kind in enumerate(ANSWERS):
            answer = lms.NewQuizAnswer(assignment_id=quiz, attempt=1, question=place, choices=[0], version=1)
            await self._send(kind, [(name, lms.PostRequest(quiz_answer=answer)) for name in self.students])
        scores = [
            lms.RubricScore(criterion="proof", points=4),
            lms.RubricScore(criterion="clarity", points=3),
        ]
        grades = [lms.NewGrade(submission_id=id_, points=7, rubric=scores, feedback="Clear.") for id_ in ids]
        await self._send(
            "grade", [await self._confirmed(INSTRUCTOR, lms.PostRequest(grade=g)) for g in grades]
        )

    async def _new_assignments(self) -> list[str]:
        number, due = time.time_ns(), on_day(TODAY + 7)
        questions = [
            lms.QuizQuestion(text=f"Question {place}?", points=1, choices=["a", "b"], right=[0])
            for place in range(len(ANSWERS))
        ]
        quiz = lms.NewAssignment(
            title=f"Quiz {number}",
            points=len(ANSWERS),
            due=due,
            cutoff=due,
            quiz=lms.NewQuiz(questions=questions),
        )
        requests = [lms.PostRequest(assignment=new) for new in (essay(number, TODAY + 7), quiz)]
        return [(await self._post(INSTRUCTOR, each)).item.id for each in requests]

    async def _confirmed(self, author: str, request: lms.PostRequest) -> Post:
        """Adds the digest of the card, as the bot does, so that apply has to compare the effects."""
        if not HAS_DIGEST:
            return author, request
        preview, confirmed = copy(request), copy(request)
        preview.preview_effects = True
        confirmed.effects_digest = (await self._post(author, preview)).preview.digest
        return author, confirmed

    async def _send(self, kind: str, posts: Sequence[Post]) -> list[str]:
        """Returns the ids of the new items."""
        waiting = iter(posts)

        async def client() -> list[str]:
            return [(await self._post(*post)).item.id for post in waiting]

        with self.measured(kind, len(posts)):
            clients = await asyncio.gather(*(client() for _ in range(self.at_once)))
        return [id_ for ids in clients for id_ in ids]

    async def _post(self, author: str, request: lms.PostRequest) -> lms.PostResponse:
        sent = lms.PostRequest(request_id=uuid.uuid4().hex)
        sent.MergeFrom(request)
        return await self.stub.Post(
            sent, timeout=POST_SECONDS, metadata=(("authorization", f"Bearer {author}"),)
        )


def prepared_course(folder: Path, size: Size) -> Path:
    """Returns a snapshot of the course."""
    with closing(LocalCourse(folder / "state.db")) as course:
        begin(course, size)
        course.classroom.write_snapshot(folder / "state.backup")
    return folder / "state.backup"


async def take_turn(cluster: LocalCluster, size: Size, at_once: int) -> Figures:
    figures: Figures = {}
    pids = [node.pid() for node in cluster.nodes.values()]

    @contextmanager
    def measured(kind: str, count: int) -> Iterator[None]:
        cpu, start = sum(map(cpu_seconds, pids)), time.perf_counter()
        yield
        seconds = time.perf_counter() - start
        time.sleep(REST_SECONDS)
        figures[kind] = count / seconds, 1000 * (sum(map(cpu_seconds, pids)) - cpu) / count

    async with grpc.aio.insecure_channel(cluster.address(cluster.wait_for_leader())) as channel:
        await Turn(LmsServiceStub(channel), size.usernames, at_once, measured).run()
    return figures


async def serve(size: Size, at_once: int) -> None:
    """Takes a turn for each line of the input, and prints its figures."""
    with (
        tempfile.TemporaryDirectory() as folder,
        on_three_nodes(Path(folder, "cluster"), prepared_course(Path(folder), size)),
    ):
        cluster = LocalCluster.open(Path(folder, "cluster"))
        for _ in sys.stdin:
            print(json.dumps(await take_turn(cluster, size, at_once)), flush=True)


@contextmanager
def turns_of(checkout: Path) -> Iterator[Callable[[], Figures]]:
    command = [str(checkout / ".venv/bin/python"), "-P", __file__, "--serve", *sys.argv[1:]]
    environment = {**os.environ, "PYTHONPATH": str(checkout)}
    with subprocess.Popen(
        command, cwd=checkout, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as process:

        def turn() -> Figures:
            assert process.stdout is not None
            print(file=process.stdin, flush=True)
            figures: Figures = json.loads(process.stdout.readline() or sys.exit(f"{checkout} has failed."))
            return figures

        turn()  # warms up
        yield turn


def compare(others: Sequence[Path], rounds: int) -> None:
    checkouts = [Path(__file__).parents[1], *(each.resolve() for each in others)]
    with ExitStack() as running:
        turns = [running.enter_context(turns_of(each)) for each in checkouts]
        figures = [[turn() for turn in turns] for _ in range(rounds)]
    print(f"{'write':18}{'checkout':20}{'per s':>7}{'CPU ms':>8}{'our rate / its':>16}")
    for kind in figures[0][0]:
        for place, checkout in enumerate(checkouts):
            rate, cpu_ms = map(median, zip(*(each[place][kind] for each in figures), strict=True))
            ratio = median(each[0][kind][0] / each[place][kind][0] for each in figures)
            print(f"{kind:18}{checkout.name:20}{rate:7.0f}{cpu_ms:8.2f}{ratio:16.2f}")


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--against", type=Path, nargs="+", default=[], metavar="CHECKOUT")
    parser.add_argument("--students", type=int, default=200)
    parser.add_argument("--at-once", type=int, default=32)
    parser.add_argument("--turns", type=int, default=9)
    parser.add_argument("--serve", action="store_true", help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    if arguments.serve:
        asyncio.run(serve(Size(arguments.students), arguments.at_once))
    else:
        compare(arguments.against, arguments.turns)


if __name__ == "__main__":
    main()
