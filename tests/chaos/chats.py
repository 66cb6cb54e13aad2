"""The chats of a run: students hand in texts and get announcements while web processes and bots die."""

import asyncio
import itertools
import signal
import time
from collections import Counter
from collections.abc import Awaitable, Callable, Mapping, Sequence
from contextlib import AsyncExitStack, suppress
from dataclasses import dataclass, field
from pathlib import Path
from random import Random

from bot.client import LmsClient, LmsError, NewAnnouncement
from tests.chaos import bot_turns
from tests.chaos.chat_processes import ORIGIN, WEBS, ChatProcesses, WatchedTelegram
from tests.chaos.chat_users import BalancedPage, BrowserUser, ChatUser, TelegramUser
from tests.chaos.chat_work import NEWS, ChatWork
from tests.chaos.classroom import GRADERS, STUDENTS, Classroom, add_assignment
from tests.chaos.record import Record
from tests.chaos.verdict import all_submissions, judge_times
from tests.waiting import eventually
from tests.world import PEOPLE

SECONDS_MAX = 180.0
"""For a process to start or to take over, and for the chats to catch up."""
ANNOUNCE_SECONDS = 3.0
CALM_SECONDS = (8.0, 20.0)
DOWN_SECONDS = (1.0, 8.0)
WEB_FAULTS = ("disk lost",)
BOT_FAULTS = ("SIGSTOP", "disk lost")
"""Every run begins with these, whatever its seed. So the bot that was paused has to take over again."""
ZONE = "Asia/Tokyo"
NOT_SAVED = "this change is lost if"

Note = Callable[[str, object], None]


@dataclass(slots=True)
class Figures:
    receipts: int = 0
    notifications: int = 0
    repeated: int = 0
    """Notifications that a user got again."""
    takeover_seconds: list[float] = field(default_factory=list)
    """From the fault to the other bot's first call, also while the nodes have no majority."""

    def __str__(self) -> str:
        takeovers = ", ".join(f"{each:.0f}" for each in self.takeover_seconds)
        return (
            f"chats: {self.receipts} receipts, {self.notifications} notifications, {self.repeated} of them "
            f"repeated; the other bot took over after {takeovers} s"
        )


class Chats:
    _classroom: Classroom

    def __init__(self, folder: Path, nodes: Mapping[str, str], record: Record, seed: int) -> None:
        self.figures = Figures()
        self._record = record
        self._seed = seed
        self._client = LmsClient(nodes)
        self._telegram = WatchedTelegram()
        self._processes = ChatProcesses(folder, nodes, self._telegram)
        self._users: list[ChatUser] = []
        self._work: list[ChatWork] = []
        self._announced: list[str] = []
        self._pauses: list[bot_turns.Pause] = []
        self._following: list[asyncio.Task[None]] = []
        self._open = AsyncExitStack()

    async def start(self, classroom: Classroom) -> None:
        """Signs everybody in, for the only time. Raises TimeoutError."""
        self._classroom = classroom
        await self._open.enter_async_context(self._telegram)
        await self._telegram.listen_for_each()
        for name in self._processes.all:
            await asyncio.to_thread(self._processes.start, name)  # the first waits for the fork server
        urls = [f"http://{address}/" for address in self._processes.addresses.values()]
        async with asyncio.timeout(SECONDS_MAX):
            await asyncio.gather(*(self._processes.until_listening(name, SECONDS_MAX) for name in WEBS))
            for number, username in enumerate(STUDENTS[:2]):
                page = await self._open.enter_async_context(
                    BalancedPage(urls[number:] + urls[:number], ORIGIN)
                )
                in_browser = BrowserUser(f"browser-{number}", username, page)
                self._following.append(asyncio.create_task(in_browser.follow()))
                self._users += [
                    in_browser,
                    TelegramUser(f"phone-{number}", username, self._telegram, 1 + number),
                ]
            for user in self._users:
                assignment = await add_assignment(self._client, classroom.tokens[GRADERS[0]], user.name)
                self._work.append(ChatWork(user, assignment))
            for user in self._users:
                await user.ask(f"/login {user.username}", "password", SECONDS_MAX)
                await user.ask(PEOPLE[user.username].password, "Welcome", SECONDS_MAX)
                await user.ask(f"/settings zone={ZONE}", ZONE, SECONDS_MAX)
                while NOT_SAVED in next(each for each in reversed(user.shown) if ZONE in each):
                    await user.ask("/settings zone=Europe/Oslo", "Europe/Oslo", SECONDS_MAX)
                    await user.ask(f"/settings zone={ZONE}", ZONE, SECONDS_MAX)

    async def close(self) -> None:
        for task in self._following:
            task.cancel()
        await asyncio.gather(*map(self._processes.kill, self._processes.all))
        for ended in await asyncio.gather(*self._following, return_exceptions=True):
            if isinstance(ended, Exception):
                self._record.accuse(f"a page has stopped reading: {ended!r}")
        await self._open.aclose()
        await self._client.close()

    async def disturb(self, seconds: float, faults: Counter[str], note: Note) -> None:
        """Continues after `seconds` until WEB_FAULTS and BOT_FAULTS have happened."""
        ends = time.monotonic() + seconds

        async def repeat(
            target: str, kinds: Sequence[str], fault: Callable[[str, Random], Awaitable[None]]
        ) -> None:
            random = Random(f"{target} {self._seed}")
            missing = list(kinds)
            while True:
                await asyncio.sleep(min(random.uniform(*CALM_SECONDS), ends - time.monotonic()))
                if not missing and time.monotonic() >= ends:
                    return
                kind = missing.pop(0) if missing else random.choice((*kinds, "kill -9"))
                name = f"{target}: {kind}"
                note("begins", name)
                try:
                    async with asyncio.timeout(SECONDS_MAX):
                        await fault(kind, random)
                except TimeoutError:
                    self._record.accuse(f"{name}: no process has continued after {SECONDS_MAX:.0f} s")
                    return
                faults[name] += 1
                note("over", name)
                if not all(await asyncio.gather(*(self._gets_receipt(work, name) for work in self._work))):
                    return

        working = [asyncio.create_task(work.keep_handing_in(self._seed)) for work in self._work]
        working.append(asyncio.create_task(self._announce()))
        try:
            await asyncio.gather(
                repeat("web", WEB_FAULTS, self._break_web),
                repeat("bot", BOT_FAULTS, self._break_bot),
            )
        finally:
            for task in working:
                task.cancel()
            for ended in await asyncio.gather(*working, return_exceptions=True):
                if isinstance(ended, Exception):
                    self._record.accuse(f"a user of the chat has failed: {ended!r}")

    async def _gets_receipt(self, work: ChatWork, after: str) -> bool:
        known = len(work.receipts)
        try:
            await eventually(lambda: len(work.receipts) != known, SECONDS_MAX)
        except TimeoutError:
            replies = [reply.text for reply in work.replies[-6:]]
            self._record.accuse(f"{work.user.name} has got no receipt after {after}: {replies}")
            return False
        return True

    async def _break_web(self, kind: str, random: Random) -> None:
        name = random.choice(WEBS)
        await self._processes.kill(name, loses_disk=kind == "disk lost")
        await asyncio.sleep(random.uniform(*DOWN_SECONDS))
        self._processes.start(name)
        await self._processes.until_listening(name, SECONDS_MAX)

    async def _break_bot(self, kind: str, random: Random) -> None:
        name = self._telegram.acting
        if kind == "SIGSTOP":
            self._processes.all[name].signal(signal.SIGSTOP)
        else:
            await self._processes.kill(name, loses_disk=kind == "disk lost")
        since = time.monotonic()
        try:
            await eventually(lambda: self._telegram.acting != name, SECONDS_MAX)
            self.figures.takeover_seconds.append(time.monotonic() - since)
            await asyncio.sleep(random.uniform(*DOWN_SECONDS))
            if kind == "SIGSTOP":
                self._pauses.append(bot_turns.Pause(name, ended_at=time.monotonic()))
        finally:
            self._processes.all[name].signal(signal.SIGCONT)
            self._processes.start(name)

    async def _announce(self) -> None:
        instructor = self._client.as_user(self._classroom.tokens[GRADERS[0]])
        for number in itertools.count():
            with suppress(LmsError):
                await instructor.post(f"chaos-news-{number}", NewAnnouncement(text=f"News {number}."))
                self._announced.append(f"News {number}.")
            await asyncio.sleep(ANNOUNCE_SECONDS)

    async def judge(self) -> None:
        """When all faults are over. Raises LmsError."""
        for name, process in self._processes.all.items():
            if process.pid() is None:
                self._record.accuse(f"{name} ended by itself. Its last words:\n{process.last_lines(15)}")
        for violation in bot_turns.violations(self._telegram.requests, self._pauses):
            self._record.accuse(violation)
        await asyncio.gather(*map(self._judge_user, self._users))
        await asyncio.gather(*map(self._judge_work, self._work))

    async def _judge_work(self, work: ChatWork) -> None:
        work.read_replies()
        tokens = self._classroom.tokens
        # Drafts are read first, because a last hand-in can still move their texts into a submission.
        found = await self._client.as_user(tokens[work.user.username]).drafts()
        in_drafts = [entry.text for draft in found.own.drafts for entry in draft.entries]
        submissions = await all_submissions(self._client, tokens[GRADERS[0]], work.assignment)
        self.figures.receipts += len(work.receipts)
        for violation in work.violations(submissions, in_drafts):
            self._record.accuse(f"{work.user.name}: {violation}")
        self._record.violations += judge_times(submissions, self._classroom.opened_at)

    async def _judge_user(self, user: ChatUser) -> None:
        if not await user.ask("/whoami", f"Signed in as {user.username}", SECONDS_MAX):
            self._record.accuse(f"{user.name} is no longer signed in: {user.shown[-3:]}")
        if not await user.ask("/settings", f"Time zone: {ZONE}", SECONDS_MAX):
            self._record.accuse(f"{user.name} has lost the settings: {user.shown[-3:]}")

        def news() -> Counter[str]:
            return Counter(NEWS.findall("\n".join(user.shown)))

        with suppress(TimeoutError):
            await eventually(lambda: news().keys() >= set(self._announced), SECONDS_MAX)
        got = news()
        missing = [each for each in self._announced if each not in got]
        self.figures.notifications += len(got)
        self.figures.repeated += sum(times > 1 for times in got.values())
        if missing:
            self._record.accuse(f"{user.name} has not got the notifications {missing}")
