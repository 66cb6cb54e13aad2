"""Whether the chat commands of a large class take longer than those of a small one: `python -m bench.growth`.

Runs the commands in three classes: 50 students with 13 assignments and 30 materials; 500 with 40 and 300; and
these after a history of a million log entries, which takes minutes to create. Prints the time of each command
and the CPU time of the bot and the node, sorted by growth. The overviews and the gradebook's panel of the web
chat are among them.
"""

import argparse
import asyncio
import json
import shutil
import tempfile
import time
from collections.abc import Awaitable, Callable
from dataclasses import replace
from functools import partial
from pathlib import Path
from statistics import median
from typing import NamedTuple
from zipfile import ZipFile

from bench.cluster import cpu_seconds
from bench.large_class import ASSIGNMENTS_MIN, OVERDUE, PASSWORD, QUIZ, TEAMWORK, Size, write_class
from bench.prepared_state import copy_contents
from bot.adapters.transcript import Press, parse_action
from bot.adapters.transcript_player import ScriptAdapter
from bot.adapters.web.drawing import as_json
from bot.app import STORE_FILE, Classroom, open_classroom, run_adapter, sign_in
from bot.commands.overview.source import begin
from bot.commands.places.views import PlaceRequest
from bot.config import from_file
from bot.core.declarations.actions import Action
from bot.core.dispatch.action_runner import ActionCall, run_action
from bot.core.messages import Frontend, Handler, Incoming, Reply
from bot.core.turn.conversation import ChatConversation
from bot.state.store import BotStore
from lms_cluster.config import CLUSTER_FILE
from lms_cluster.dev_cluster.cluster import LocalCluster
from lms_cluster.node.data_dir import restore_node

SMALL, TIMES = 50, 10
SPEAKERS = {"root": "administrator", "grace": "instructor", "student-1": "student"}
ASSIGNMENTS, MATERIALS = 40, 300
RUNS = 5
ENTRIES = 1_000_000
LINE_CHARS = 24
OTHER_READS = {
    "student-1": ("/assignments essay", "/grades search=essay", "/materials week3", "/materials gossip"),
    "grace": (
        "/pending search=miller",
        "/progress search=miller",
        "/regrades search=miller",
        "/inbox search=part",
        "/pending A1",
        "/submissions A1",
        "/submissions S1",
        "/assignments A1",
        "/stats A1",
        "/progress student-2",
        "/questions Q2",
        "/faq part",
        "/materials leader",
        f"/quiz {QUIZ}",
        f"/teams {TEAMWORK}",
    ),
    "root": ("/users student", "/audit student-2", "/cluster", "/start"),
}
WRITES = {
    "student-1": (
        "/submit A1 A leader is elected by a majority.",
        "/ask instructor When is a leader elected?",
        "/followup Q2 And part two?",
        "/resolve Q2",
        "/rate Q1 helpful",
        f"/quiz {QUIZ} | a",
        "/regrade A3 My proof is on page 2.",
    ),
    "grace": (
        "/grade S5 8 Clear and complete.",
        f"/grade {TEAMWORK} student-5 9 Well done.",
        "/feedback S2 See my remarks on page 2.",
        "/release A3",
        "/download A4",
        "/gradebook csv",
        '/extend A5 student-2 "in 3 days"',
        "/allowattempt A5 student-3",
        '/newassignment "Elections" 20 "in 3 days" Explain PreVote.',
        '/copyassignment A1 "Elections, part 2" in 3 days',
        "/changeassignment A6 due in 3 days",
        "/withdrawassignment A7",
        "/weights Homework 40: A1-A4; Exam 60: A5 others=none",
        "/answer Q3 A term has at most one leader.",
        "/rephrase Q4 part -> section",
        "/announce The lecture starts at 10:15.",
        "/tutor hint",
        "/edit N1 notify=no The lecture starts at 10:30.",
        "/publish Q6 faq=no",
        "/endorse Q1",
        "/correct Q1 A period with at most one leader.",
        f"/missing {OVERDUE}",
        "/setteams A8 up to 2",
        f"/setteams {TEAMWORK} student-2 student-3",
        ":file notes.md /upload Elections notify=no",
        "/draftquiz M1",
        "/withdrawmaterial M1",
        ':file quiz.txt /newquiz Terms "in 3 days"',
        f":file quiz.txt /changequiz {QUIZ}",
        ":file grades.csv /importgrades",
        ":file feedback.zip /importfeedback",
    ),
    "root": (
        "/rename student-4 ada",
        "/disable student-5",
        "/enable student-5",
        "/linkcode student-6",
        "/resetpassword student-7",
        "/reveal Q4 The dean asked.",
        "/adduser linus student Linus | -",
        ":file users.csv /importusers",
        "/teach",
        "/backup",
    ),
}
"""Each is sent once, and confirmed if the bot asks. " | " separates a command from the answer to the bot's
question."""
LAST_WRITES = (
    ("grace/class", "/linkgroup"),
    ("grace/class", f"/groupquiz {QUIZ}"),
    ("grace", "/poll Is it clear? yes / no"),
    ("student-1", "/vote a"),
    ("grace", "/gradeattendance 10"),
    ("student-1", "/team A8 student-2"),
    ("student-1", f"/password | {PASSWORD} | another long password"),
    ("student-1", "/logout"),
    ("student-1", "/login student-1 | another long password"),
    ("grace", "/newterm Spring +200d | -7d"),
)
"""Sent last, because they need the results of WRITES, or end a session or the term. "grace/class" speaks in
a group."""
FILES = {
    "notes.md": "# Elections\n\nA term is a period with at most one leader. A candidate needs a majority.\n",
    "quiz.txt": "1. Who elects a leader?\n* a majority\n- the client\n",
    "grades.csv": "username,A9\nstudent-5,8\nstudent-10,9\n",
    "users.csv": "username,role,name\ndora,student,Dora Dahl\n",
}


class Figures(NamedTuple):
    milliseconds: float
    cpu_milliseconds: float
    reply: str


class TimedAdapter(ScriptAdapter):
    """Sends the commands, and measures how long the bot takes to answer each."""

    def __init__(
        self, classroom: Classroom, store: BotStore, folder: Path, node: int | None, *, only_lists: bool
    ) -> None:
        super().__init__((), folder, lambda line: None)
        self.figures: dict[str, Figures] = {}
        """By line and speaker."""
        self._commands = classroom.registry.commands
        self._registry = classroom.registry
        self._store = store
        self._only_lists = only_lists
        self._node = node
        self._folder = folder
        self._replies: dict[str, Reply] = {}
        """The last one in each chat."""

    async def send(self, chat: str, reply: Reply) -> tuple[str, ...]:
        self._replies[chat] = reply
        return await super().send(chat, reply)

    async def run(self, handle: Handler) -> None:
        async def as_in_page(incoming: Incoming) -> None:
            await handle(replace(incoming, frontend=Frontend.PAGE))

        await super().run(as_in_page if self._only_lists else handle)
        await self._measure_screens()
        for speaker, role in SPEAKERS.items():
            allowed = [each for each in self._commands.values() if role in {one.value for one in each.roles}]
            for line in (*(f"/{each.name}" for each in allowed if each.aside), *OTHER_READS.get(speaker, ())):
                await self._measure(speaker, line, RUNS)
            for each in allowed:  # the first question of each dialog
                if not (each.aside or self._only_lists) and any(arg.required for arg in each.args):
                    await self._measure(speaker, f"/{each.name} | /cancel", RUNS)
        if self._only_lists:
            return
        for speaker, lines in WRITES.items():
            for line in lines:
                await self._measure(speaker, line, 1)
        for speaker, line in LAST_WRITES:
            await self._measure(speaker, line, 1)

    async def _measure_screens(self) -> None:
        chats = {
            speaker: ChatConversation(
                self._registry, self, Incoming(self.name, speaker, ""), self._store.load(speaker)
            )
            for speaker in SPEAKERS
        }

        async def overview(chat: ChatConversation) -> str:
            return (await begin(chat).screen(chat, {})).reply.text.plain

        async def place(chat: ChatConversation, query: Action) -> str:
            reply = (await run_action(chat, ActionCall(query, PlaceRequest()))).reply
            return reply.text.plain or f"{len(json.dumps(as_json(reply.result)))} bytes"

        for speaker, chat in chats.items():
            await self._time(f"overview ({speaker})", partial(overview, chat), RUNS)
            chat.incoming = replace(chat.incoming, frontend=Frontend.PAGE)
            for name, query in self._registry.actions.items():
                if query.request_type is PlaceRequest and chat.roles & query.roles:
                    await self._time(f"#{name} ({speaker})", partial(place, chat, query), RUNS)

    async def _measure(self, speaker: str, line: str, runs: int) -> None:
        chat = speaker.rpartition("/")[2]

        async def converse() -> str:
            for message in line.split(" | "):
                await self.say(speaker, parse_action(message))
            labels = [button.label for row in self._replies[chat].buttons for button in row]
            if runs == 1 and len(labels) > 1 and "Cancel" in labels:
                await self.say(speaker, Press(labels[0]))
            return self._replies[chat].text.plain

        command = line[line.index("/") :][:LINE_CHARS]
        await self._time(f"{command} ({speaker})", converse, runs)

    async def _time(self, name: str, step: Callable[[], Awaitable[str]], runs: int) -> None:
        times, cpu_times, reply = [], [], ""
        for _ in range(runs):
            start, cpu = time.perf_counter(), self._cpu()
            reply = await step()
            times.append(1000 * (time.perf_counter() - start))
            cpu_times.append(1000 * (self._cpu() - cpu))
        self.figures[name] = Figures(median(times), median(cpu_times), " ".join(reply.split()))

    def _cpu(self) -> float:
        return time.process_time() + cpu_seconds(self._node)


def write_files(folder: Path) -> None:
    """Writes the files that the commands send. They are equally small in all classes."""
    for name, content in FILES.items():
        (folder / name).write_text(content, encoding="utf-8")
    with ZipFile(folder / "feedback.zip", "w") as archive:
        archive.writestr("Yusuf Özdemir (student-2) S2/remarks.md", "See page 2.")


async def measure(size: Size, *, only_lists: bool) -> dict[str, Figures]:
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        write_files(folder)
        write_class(folder / "state.backup", size)
        cluster = LocalCluster.create(folder / "cluster", 1)
        shutil.rmtree(cluster.config.node("n1").data)
        copy_contents(folder / "state.backup", cluster.config.node("n1").data)
        restore_node(cluster.config, "n1", folder / "state.backup")
        store = BotStore(folder / STORE_FILE, ScriptAdapter.name)
        try:
            cluster.start(with_tutor=False)
            async with open_classroom(from_file(cluster.folder / CLUSTER_FILE)) as classroom:
                for speaker in SPEAKERS:
                    await sign_in(classroom.client, store, speaker, speaker, PASSWORD)
                adapter = TimedAdapter(
                    classroom, store, folder, cluster.node("n1").pid(), only_lists=only_lists
                )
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
    parser.add_argument(
        "--lists", action="store_true", help="only reads, as a page of the web chat gets them"
    )
    arguments = parser.parse_args()
    little = Size(arguments.students, ASSIGNMENTS_MIN, MATERIALS // TIMES)
    large = Size(TIMES * arguments.students, ASSIGNMENTS, MATERIALS)
    sizes = {f"{size.students} students": size for size in (little, large)}
    if arguments.entries:
        sizes["with history"] = large._replace(history=arguments.entries)
    classes = {name: asyncio.run(measure(size, only_lists=arguments.lists)) for name, size in sizes.items()}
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
