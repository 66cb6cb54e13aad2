"""Whether the chat commands of a large class take longer than those of a small one: `python -m bench.growth`.

Runs the commands in three classes: 50 students with 500 submissions; ten times as many; and these after a
history of a million log entries, which takes minutes to create. A list shows ten rows in all of them. Prints
the time of each command and the CPU time of the bot and the node, sorted by growth.
"""

from __future__ import annotations

import argparse
import asyncio
import json
import shutil
import sys
import tempfile
import time
from collections.abc import Iterator
from itertools import islice
from pathlib import Path
from statistics import median
from typing import Any, NamedTuple

from argon2 import PasswordHasher
from google.protobuf.timestamp_pb2 import Timestamp

from bench.cluster import cpu_seconds
from bot.app import STORE_FILE, Classroom, open_classroom, run_adapter, sign_in
from bot.config import from_file
from bot.core.messages import Handler, Reply
from bot.store import BotStore
from bot.transcript import Line, Press
from bot.transcript_player import ScriptAdapter
from lms_cluster.api.auth import digest
from lms_cluster.classroom.state_machine import apply_command
from lms_cluster.config import CLUSTER_FILE
from lms_cluster.dev_cluster.cluster import LocalCluster
from lms_cluster.node.data_dir import restore_node
from protos import lms_pb2 as lms
from protos.command_pb2 import AddFirstAdministrator, AddUser, Command, CreateSession, Outcome
from raft import Entry, EntryKind
from storage.state import classroom as state

SMALL, TIMES = 50, 10
ASSIGNMENTS = 10
PASSWORD = "the password of everybody"
SPEAKERS = {"root": "administrator", "grace": "instructor", "student-1": "student"}
RUNS = 3
BATCH = 500
ENTRIES = 1_000_000
LINE_CHARS = 24
OTHER_READS = {
    "grace": (
        "/gradebook csv",
        "/pending A1",
        "/submissions A1",
        "/submissions S1",
        "/assignments A1",
        "/stats A1",
        "/questions Q1",
        "/faq part",
        "/materials leader",
    ),
    "root": ("/users student", "/audit student-2"),
}
WRITES = {
    "student-1": (
        "/submit A1 A leader is elected by a majority.",
        "/ask instructor When is a leader elected?",
        "/followup Q1 And part two?",
        "/resolve Q1",
    ),
    "grace": (
        "/grade S5 8 Clear and complete.",
        "/feedback S2 See my remarks on page 2.",
        "/release A3",
        "/download A4",
        '/extend A5 student-2 "in 3 days"',
        "/allowattempt A5 student-3",
        '/newassignment "Elections" 20 "in 3 days" Explain PreVote.',
        '/copyassignment A1 "Elections, part 2" in 3 days',
        "/changeassignment A6 due in 3 days",
        "/withdrawassignment A7",
        "/weights Homework 40: A1-A4; Exam 60: A5",
        "/answer Q2 A term has at most one leader.",
        "/rephrase Q3 part -> section",
        "/announce The lecture starts at 10:15.",
        "/tutor hint",
    ),
    "root": (
        "/rename student-4 ada",
        "/disable student-5",
        "/enable student-5",
        "/linkcode student-6",
        "/resetpassword student-7",
        "/reveal Q4 The dean asked.",
    ),
}
"""Each is sent once, and confirmed if the bot asks."""


class Figures(NamedTuple):
    milliseconds: float
    cpu_milliseconds: float
    reply: str


def commands(students: int, history: int) -> Iterator[Command]:
    """A class in which each student has submitted every assignment and asked a question. Four of five
    submissions are graded, and half of the grades are released. `history`: the number of announcements before
    all that."""
    password_hash = PasswordHasher(time_cost=1, memory_cost=8, parallelism=1).hash(PASSWORD)
    now_ms = int(time.time() * 1000)
    names = [f"student-{number}" for number in range(1, students + 1)]
    first = AddFirstAdministrator(username="root", display_name="Root", password_hash=password_hash)
    yield Command(add_first_administrator=first)
    yield _session("root")
    for name, role in (("grace", lms.ROLE_INSTRUCTOR), *((name, lms.ROLE_STUDENT) for name in names)):
        user = AddUser(username=name, display_name=name.title(), role=role, password_hash=password_hash)
        yield _by("root", name, add_user=user)
        yield _session(name)
    for number in range(history):
        announcement = lms.NewAnnouncement(text=f"This is announcement {number}.")
        yield _by("grace", f"history-{number}", now_ms, announce=announcement)
    for number in range(1, ASSIGNMENTS + 1):
        due = Timestamp(seconds=now_ms // 1000 + 86_400)
        new = lms.NewAssignment(title=f"Essay {number}", instructions="Write.", points=10, due=due)
        yield _by("grace", f"assignment-{number}", now_ms, create_assignment=new)
    submissions = [(name, number) for number in range(1, ASSIGNMENTS + 1) for name in names]
    for name, number in submissions:
        work = lms.NewSubmission(assignment_id=f"A{number}", text=f"An essay by {name}. " * 20)
        yield _by(name, f"submission-{number}", now_ms, submit=work)
    for place in range(1, len(submissions) + 1):
        if place % 5:
            grade = lms.NewGrade(submission_id=f"S{place}", points=7, release=place % 2 == 0)
            yield _by("grace", f"grade-{place}", now_ms, grade=grade)
    for place, name in enumerate(names, start=1):
        question = lms.NewQuery(text=f"What is meant by part {place}?", recipient=lms.RECIPIENT_INSTRUCTOR)
        yield _by(name, "question", now_ms, ask=question)
        if place % 2:
            answer = lms.NewAnswer(query_id=f"Q{place}", text="Part one.", publish=True)
            yield _by("grace", f"answer-{place}", now_ms, answer=answer)


def _session(username: str) -> Command:
    session = CreateSession(username=username, token_sha256=digest(username))
    return Command(request_id=f"session-{username}", create_session=session)


def _by(author: str, request_id: str, time_ms: int = 0, **data: Any) -> Command:
    return Command(
        request_id=f"{author}-{request_id}", token_sha256=digest(author), time_ms=time_ms, version=8, **data
    )


def write_class(path: Path, students: int, history: int) -> None:
    """The state of the class as a new file. Raises ValueError if a command is refused."""
    working = path.with_name("working.db")
    classroom = state.Classroom(working, apply_command)
    entries = (
        Entry(1, index, EntryKind.COMMAND, command.SerializeToString())
        for index, command in enumerate(commands(students, history), start=1)
    )
    while batch := list(islice(entries, BATCH)):
        print(f"\r{students} students: {batch[-1].index:,} entries", end="", file=sys.stderr, flush=True)
        for response in classroom.apply(batch):
            if (outcome := Outcome.FromString(response)).HasField("refused"):
                raise ValueError(outcome.refused.message)
    print(file=sys.stderr)
    classroom.write_snapshot(path)
    classroom.close()


class TimedAdapter(ScriptAdapter):
    """Sends the commands, and measures how long the bot takes to answer each."""

    def __init__(self, classroom: Classroom, folder: Path, node: int | None) -> None:
        super().__init__((), folder, lambda line: None)
        self.figures: dict[str, Figures] = {}
        """By line and speaker."""
        self._commands = classroom.registry.commands
        self._node = node
        self._replies: dict[str, Reply] = {}
        """The last one in each chat."""

    async def send(self, chat: str, reply: Reply) -> tuple[str, ...]:
        self._replies[chat] = reply
        return await super().send(chat, reply)

    async def run(self, handle: Handler) -> None:
        await super().run(handle)
        for speaker, role in SPEAKERS.items():
            allowed = [each for each in self._commands.values() if role in {one.value for one in each.roles}]
            for line in (*(f"/{each.name}" for each in allowed if each.aside), *OTHER_READS.get(speaker, ())):
                await self._measure(speaker, line, RUNS)
        for speaker, lines in WRITES.items():
            for line in lines:
                await self._measure(speaker, line, 1)

    async def _measure(self, speaker: str, line: str, runs: int) -> None:
        times, cpu_times = [], []
        for _ in range(runs):
            start, cpu = time.perf_counter(), self._cpu()
            await self.say(speaker, Line(line))
            labels = [button.label for row in self._replies[speaker].buttons for button in row]
            if runs == 1 and len(labels) > 1 and "Cancel" in labels:
                await self.say(speaker, Press(labels[0]))
            times.append(1000 * (time.perf_counter() - start))
            cpu_times.append(1000 * (self._cpu() - cpu))
        reply = " ".join(self._replies[speaker].text.plain.split())
        self.figures[f"{line[:LINE_CHARS]} ({speaker})"] = Figures(median(times), median(cpu_times), reply)

    def _cpu(self) -> float:
        return time.process_time() + cpu_seconds(self._node)


async def measure(students: int, history: int = 0) -> dict[str, Figures]:
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        write_class(folder / "state.backup", students, history)
        cluster = LocalCluster.create(folder / "cluster", 1)
        shutil.rmtree(cluster.config.node("n1").data)
        restore_node(cluster.config, "n1", folder / "state.backup")
        store = BotStore(folder / STORE_FILE, ScriptAdapter.name)
        try:
            cluster.start(with_tutor=False)
            async with open_classroom(from_file(cluster.folder / CLUSTER_FILE)) as classroom:
                for speaker in SPEAKERS:
                    await sign_in(classroom.client, store, speaker, speaker, PASSWORD)
                adapter = TimedAdapter(classroom, folder, cluster.node("n1").pid())
                await run_adapter(adapter, classroom, store, active_only=True)
        finally:
            store.close()
            cluster.stop()
    return adapter.figures


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0] if __doc__ else None)
    parser.add_argument("--students", type=int, default=SMALL, help="in the small class")
    parser.add_argument(
        "--entries", type=int, default=ENTRIES, help="of the history; 0 leaves that class out"
    )
    arguments = parser.parse_args()
    large = TIMES * arguments.students
    classes = {f"{size} students": asyncio.run(measure(size)) for size in (arguments.students, large)}
    if arguments.entries:
        classes["with history"] = asyncio.run(measure(large, arguments.entries))
    small, *others = classes.values()
    growth = {
        line: max(each[line].cpu_milliseconds for each in others) / figures.cpu_milliseconds
        for line, figures in small.items()
    }
    print(f"{'command':38}" + "".join(f"{name:>14}  CPU" for name in classes) + "     x  reply")
    for line in sorted(growth, key=lambda line: growth[line], reverse=True):
        row = [each[line] for each in classes.values()]
        cells = "".join(f"{each.milliseconds:>11.0f} ms{each.cpu_milliseconds:>5.0f}" for each in row)
        print(f"{line:38}{cells}{growth[line]:>6.1f}  {row[-1].reply[: LINE_CHARS * 2]}")
    print(json.dumps({name: {line: row[:2] for line, row in rows.items()} for name, rows in classes.items()}))


if __name__ == "__main__":
    main()
