"""Upgrades nodes and a bot while cards are open. Each press must store what its card showed, at once or after
one new card. Like `course.py`, this script runs with the code of the earlier release."""

import asyncio
import json
import logging
import os
import sys
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from datetime import UTC, datetime
from functools import partial
from itertools import count
from pathlib import Path
from typing import NamedTuple

from mixed_cluster import CHECKOUT, WAIT_SECONDS, MixedCluster, faults_in

from bot.client import LmsClient
from demo.classroom import Account, add_users
from tests.classday.chat import CHECKS_MAX, ZONE, Unexpected

PASSWORD = "correct horse battery"
WORK = "Two majorities share a server."
EXTENDED = datetime(datetime.now(UTC).year + 2, 1, 15, 18, tzinfo=ZONE)
GROUPS = 7
"""Of cards. Each has a student and an instructor of its own."""


class Shown(NamedTuple):
    text: str
    buttons: dict[str, str]
    saved: bool

    @property
    def confirmation(self) -> str:
        found = (data for data in self.buttons.values() if data.startswith("confirm:"))
        return next(found, self.buttons.get("Save my answer", ""))


class BotProcess:
    def __init__(self, folder: Path, name: str) -> None:
        self._folders = folder, folder / name
        self._process: asyncio.subprocess.Process | None = None
        (folder / name).mkdir()

    async def start(self, *, upgraded: bool) -> None:
        self._process = await asyncio.create_subprocess_exec(
            sys.executable,
            Path(__file__).with_name("chat_process.py"),
            *self._folders,
            stdin=asyncio.subprocess.PIPE,
            stdout=asyncio.subprocess.PIPE,
            env={**os.environ, "PYTHONPATH": str(CHECKOUT)} if upgraded else None,
        )

    async def stop(self) -> None:
        if self._process and self._process.stdin:
            self._process.stdin.close()
            await asyncio.wait_for(self._process.wait(), WAIT_SECONDS)

    async def send(self, chat: str, text: str = "", press: str = "") -> Shown:
        """Presses "Check now" while a restart of the leader leaves the outcome unknown."""
        process = self._process
        if not (process and process.stdin and process.stdout):
            raise Unexpected("the bot is not running")
        for _ in range(CHECKS_MAX):
            process.stdin.write(f"{json.dumps([chat, text, press])}\n".encode())
            shown = Shown(*json.loads(await asyncio.wait_for(process.stdout.readline(), WAIT_SECONDS)))
            text, press = "", shown.buttons.get("Check now", "")
            if not press:
                break
        return shown

    async def sign_in(self, username: str, purpose: str) -> str:
        """Returns a new chat."""
        chat = f"{username}-{purpose}"
        await self.send(chat, f"/login {username}")
        await self.send(chat, PASSWORD)
        return chat

    async def do(self, chat: str, line: str) -> None:
        shown = await self.send(chat, line)
        for kind in ("done:", "confirm:"):
            if press := next((data for data in shown.buttons.values() if data.startswith(kind)), ""):
                shown = await self.send(chat, press=press)
        if not shown.saved:
            raise Unexpected(f"{line!r} saved nothing: {shown.text}")


@dataclass(frozen=True, slots=True)
class OpenCard:
    command: str
    bot: BotProcess
    chat: str
    shown: Shown
    is_stored: Callable[[], Awaitable[bool]]


class Cards:
    def __init__(self, staff: LmsClient) -> None:
        self._staff = staff
        self._groups = count()
        self.wrong: list[str] = []

    async def open(self, bot: BotProcess) -> list[OpenCard]:
        """Opens a card of each kind, in chats and for assignments of their own."""
        group = next(self._groups)
        student, teacher = f"student{group}", f"teacher{group}"
        work, extended, graded, changed, quiz = (f"A{5 * group + place}" for place in range(1, 6))
        chat = await bot.sign_in(teacher, "preparation")
        for title in ("Work", "Extended", "Graded", "Changed"):
            await bot.do(chat, f"/newassignment {title}{group} 20 +2d Why?")
        await bot.do(chat, f"/newquiz Quiz{group} +2d Why one leader?\n[essay]")
        await bot.do(await bot.sign_in(student, "preparation"), f"/submit {graded} {WORK}")
        await bot.do(chat, f"/grade {graded} {student} 17")
        cards = []
        for username, lines, check, id_ in (
            (student, [f"/submit {work} {WORK}"], self._has_work, work),
            (student, [f"/quiz {quiz}", WORK], self._has_work, quiz),
            (
                teacher,
                [f"/extend {extended} {student} {EXTENDED:%F %R}"],
                partial(self._is_extended, student),
                extended,
            ),
            (teacher, [f"/release {graded}"], self._is_released, graded),
            (teacher, [f"/changeassignment {changed} points 30"], self._is_changed, changed),
            (teacher, [f"/weights Part{group} 100: {work}"], self._has_weights, f"Part{group}"),
        ):
            command = lines[0].split()[0]
            chat = await bot.sign_in(username, command[1:])
            for line in lines:
                shown = await bot.send(chat, line)
            if not shown.confirmation or await check(id_):
                raise Unexpected(f"{command} opened no card: {shown.text}")
            cards.append(OpenCard(command, bot, chat, shown, partial(check, id_)))
        return cards

    async def press(self, when: str, cards: list[OpenCard]) -> None:
        again = []
        for card in cards:
            shown = await card.bot.send(card.chat, press=card.shown.confirmation)
            if shown.confirmation and not await card.is_stored():
                again.append(card.command)
                shown = await card.bot.send(card.chat, press=shown.confirmation)
            if not (shown.saved and await card.is_stored()):
                self.wrong.append(f"{when}: {card.command}: {shown.text}")
        print(f"{when}: {len(cards)} cards pressed; shown again: {' '.join(again) or 'none'}")

    async def _has_work(self, id_: str) -> bool:
        return [each.text.count(WORK) for each in await self._staff.submissions(id_)] == [1]

    async def _is_extended(self, student: str, id_: str) -> bool:
        own = self._staff.as_user((await self._staff.login(student, PASSWORD)).token)
        return (await own.assignment(id_)).extended_due == EXTENDED

    async def _is_released(self, id_: str) -> bool:
        return [(each.points, each.released) for each in await self._staff.grades(id_)] == [(17, True)]

    async def _is_changed(self, id_: str) -> bool:
        return (await self._staff.assignment(id_)).points == 30

    async def _has_weights(self, name: str) -> bool:
        weights = await self._staff.grade_weights()
        return weights is not None and [each.name for each in weights.groups] == [name]


async def _upgrade(cluster: MixedCluster, cards: Cards, old: BotProcess, new: BotProcess) -> None:
    await asyncio.gather(old.start(upgraded=False), new.start(upgraded=False))
    of_old = [await cards.open(old) for _ in range(3)]
    inherited = [await cards.open(new) for _ in range(2)]
    await asyncio.to_thread(cluster.operator().transfer_leadership, "n1")
    await asyncio.gather(
        asyncio.to_thread(cluster.upgrade, "n1"), cards.press("old bot, during an upgrade", of_old.pop())
    )
    await asyncio.to_thread(cluster.operator().transfer_leadership, "n1")
    await cards.press("old bot, mixed nodes", of_old.pop())
    await new.stop()
    await new.start(upgraded=True)
    await cards.press("old cards in the new bot, mixed nodes", inherited.pop())
    of_new = [await cards.open(new) for _ in range(2)]
    await asyncio.to_thread(cluster.upgrade, "n2")
    await cards.press("new bot, mixed nodes", of_new.pop())
    await asyncio.to_thread(cluster.upgrade, "n3")
    await cards.press("old bot, new nodes", of_old.pop())
    await cards.press("old cards in the new bot, new nodes", inherited.pop())
    await cards.press("cards of mixed nodes in the new bot, new nodes", of_new.pop())
    await asyncio.to_thread(cluster.wait_equal_state, WAIT_SECONDS)


async def _play(cluster: MixedCluster) -> list[str]:
    roles = {"root": "administrator"}
    for group in range(GROUPS):
        roles |= {f"student{group}": "student", f"teacher{group}": "instructor"}
    client = LmsClient(cluster.config.addresses)
    old, new = BotProcess(cluster.folder, "old-bot"), BotProcess(cluster.folder, "upgraded-bot")
    try:
        await add_users(cluster, client, {name: Account(name, name, roles[name], PASSWORD) for name in roles})
        cards = Cards(client.as_user((await client.login("teacher0", PASSWORD)).token))
        await _upgrade(cluster, cards, old, new)
    finally:
        await asyncio.gather(old.stop(), new.stop(), client.close())
    return cards.wrong


def main(folder: Path) -> None:
    logging.disable(logging.WARNING)
    cluster = MixedCluster.create(folder, 3, time_zone=ZONE.key)
    try:
        cluster.start()
        wrong = asyncio.run(_play(cluster))
    finally:
        cluster.stop()
    if wrong := wrong + faults_in(folder):
        raise SystemExit("\n".join(f"WRONG {sentence}" for sentence in wrong))
    print("Every open card has stored what it showed.")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
