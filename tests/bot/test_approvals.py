"""Those who wait for approval, when the bot stops in between, and when they get in by another way."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import replace
from pathlib import Path
from zoneinfo import ZoneInfo

import pytest

from bot.client import Admission, Invitation, JoinRequest, LmsClient, NewInvitation
from bot.commands.registry import build_registry
from bot.core.dates import Calendar
from bot.core.engine import Engine
from bot.core.memory.shown_answers import ShownAnswers
from bot.core.messages import Incoming, Reply
from bot.notifications.approvals import Approvals
from bot.state.store import BotStore
from tests.bot.everybody import NOW
from tests.bot.place import Place
from tests.solo.classroom import seated
from tests.world import PEOPLE, sign_in

pytestmark = pytest.mark.slow


class Bot:
    """A bot that has a single chat."""

    def __init__(self, client: LmsClient, database: Path) -> None:
        self.place = Place()
        self.store = BotStore(database, self.place.name)
        registry = build_registry(client, Calendar(lambda: NOW, ZoneInfo("UTC")), ShownAnswers())
        self._engine = Engine(self.place, registry, self.store, NOW.timestamp)
        self.approvals = Approvals(client, self.store, self._engine)

    async def say(self, line: str) -> str:
        await self._engine.handle(Incoming(self.place.name, "chat", line, text=line))
        return self.place.said[-1][1].text.plain


@asynccontextmanager
async def invited(folder: Path, admission: Admission) -> AsyncIterator[tuple[Bot, LmsClient, str]]:
    """The bot, the client of an instructor, and the code."""
    async with seated(lambda: NOW) as classroom:
        staff = classroom.client.as_user(await sign_in(classroom.client, "grace"))
        bot = Bot(classroom.client, folder / "bot.db")
        try:
            yield bot, staff, (await staff.post("invitation", NewInvitation(admission=admission))).item.code
        finally:
            bot.store.close()


async def test_a_bot_that_was_down_at_the_approval_signs_the_student_in_once(tmp_path: Path) -> None:
    async with invited(tmp_path, Admission.APPROVAL) as (stopped, staff, code):
        await stopped.say(f"/join {code} cleo park")
        await staff.approve("approval", [("J1", "")])
        bot = Bot(staff.as_user(""), tmp_path / "bot.db")
        for _ in range(2):
            await bot.approvals.check("chat")
        assert [reply.text.plain.splitlines()[0] for _, reply in bot.place.said] == ["🔔 Welcome, Cleo Park"]
        assert "Signed in as cleo.park, student" in await bot.say("/whoami")
        bot.store.close()


@pytest.mark.parametrize("admission", [Admission.APPROVAL, Admission.OPEN])
async def test_a_message_that_is_delivered_again_asks_once(
    tmp_path: Path, admission: Admission, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def killed(chat: str, reply: Reply) -> tuple[str, ...]:
        raise asyncio.CancelledError

    async with invited(tmp_path, admission) as (bot, staff, code):
        before = await staff.get_first(Invitation)
        with monkeypatch.context() as patch:
            patch.setattr(bot.place, "send", killed)
            with pytest.raises(asyncio.CancelledError):
                await bot.say(f"/join {code} Cleo Park")
        await bot.say(f"/join {code} Cleo Park")
        assert before is not None
        is_open = admission is Admission.OPEN
        expected = replace(before, students=before.students + 1) if is_open else replace(before, waiting=1)
        assert await staff.get_first(Invitation) == expected
        assert (bot.store.load("chat").session is not None) == is_open


async def test_who_signs_in_by_another_way_no_longer_waits(tmp_path: Path) -> None:
    async with invited(tmp_path, Admission.APPROVAL) as (bot, staff, code):
        for line in (f"/join {code} Ada", "/login ada", PEOPLE["ada"].password):
            await bot.say(line)
        await bot.approvals.check("chat")
        assert await staff.get_all(JoinRequest) == []
        assert bot.store.join_tokens() == []


async def test_nobody_waits_for_a_request_that_the_nodes_no_longer_have(tmp_path: Path) -> None:
    async with invited(tmp_path, Admission.APPROVAL) as (bot, staff, code):
        await bot.say(f"/join {code} Cleo Park")
        await staff.withdraw_join_request(bot.store.load("chat").join_token, "chat")
        await bot.approvals.check("chat")
        assert bot.store.join_tokens() == []


async def test_outside_a_browser_no_button_of_a_request_signs_out_after_the_approval(tmp_path: Path) -> None:
    async with invited(tmp_path, Admission.APPROVAL) as (bot, staff, code):
        await bot.say(f"/join {code} Cleo Park")
        assert [each.label for row in bot.place.said[-1][1].buttons for each in row] == ["Correct my name"]
        assert "withdrawn" in await bot.say("/logout")
        assert await staff.get_all(JoinRequest) == []
