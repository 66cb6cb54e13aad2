"""Administrators are notified once when a problem begins, and once when it ends."""

from collections.abc import AsyncIterator
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path
from zoneinfo import ZoneInfo

import pytest

from bot.client import LmsClient
from bot.core.chat_state import ChatState, Session, Settings
from bot.core.dates import Calendar
from bot.core.messages import Role
from bot.notifications.alerts import Alerts, alert
from bot.state.store import BotStore
from lms_cluster.config import CLUSTER_FILE, write_config
from protos.lms_pb2 import Problem, Text
from protos.problems import Survey
from protos.shared.tls import CLIENT, Certificate
from tests.bot.place import Place, as_shown
from tests.certificates import issue
from tests.solo.classroom import SoloClassroom, seated
from tests.transcripts.quoting_tutor import quoting_tutor
from tests.unreachable import UNREACHABLE
from tests.world import sign_in

pytestmark = pytest.mark.slow

NO_TUTOR = "🔔 The course servers have a problem tutor: does not answer [Course servers]"


class Bot:
    """The alerts of a bot, with a clock that the test moves."""

    def __init__(self, classroom: SoloClassroom, file: Path) -> None:
        self.classroom, self.place, self._file = classroom, Place(), file
        self.seconds = 0.0
        self.store = BotStore(file, "place")
        self.restart()

    def restart(self, client: LmsClient | None = None) -> None:
        self.store.close()
        self.store = BotStore(self._file, "place")
        calendar = Calendar(lambda: datetime(2027, 1, 1, 3, tzinfo=UTC), ZoneInfo("UTC"))
        client = client or self.classroom.client
        self._alerts = Alerts(client, self.place, self.store, calendar, steady=lambda: self.seconds)

    def change(self, **settings: str) -> None:
        self.store.save("root", replace(self.store.load("root"), settings=Settings(**settings)))

    async def after(self, seconds: float) -> list[str]:
        """The messages of a check now and one after that time."""
        await self._alerts.check()
        self.seconds += seconds
        await self._alerts.check()
        said, self.place.said[:] = list(self.place.said), []
        assert {chat for chat, _reply in said} <= {"root"}
        return as_shown([reply for _chat, reply in said])


@pytest.fixture
async def bot(tmp_path: Path) -> AsyncIterator[Bot]:
    """The tutor is down."""
    async with seated() as classroom:
        classroom.set_tutor(None)
        bot = Bot(classroom, tmp_path / "bot.db")
        for name, role in (("root", Role.ADMINISTRATOR), ("grace", Role.INSTRUCTOR)):
            bot.store.save(name, ChatState(Session(await sign_in(classroom.client, name), name, role)))
        yield bot
        bot.store.close()


async def test_a_problem_that_lasts_has_one_message_and_its_end_another_in_spite_of_restarts(
    bot: Bot,
) -> None:
    assert await bot.after(119) == []
    assert await bot.after(1) == [NO_TUTOR]
    bot.restart()
    assert await bot.after(1_000) == []
    bot.classroom.set_tutor(quoting_tutor)
    bot.restart()
    assert await bot.after(5) == []
    assert await bot.after(15) == ["🔔 Resolved on the course servers tutor: answers again [Course servers]"]
    bot.restart()
    assert await bot.after(1_000) == []


async def test_the_bot_notices_a_missing_majority_by_itself_also_in_the_quiet_hours(bot: Bot) -> None:
    assert await bot.after(120) == [NO_TUTOR]
    bot.change(language="de", quiet_from="22:00", quiet_until="07:00")
    cut_off = LmsClient({"n1": UNREACHABLE})
    bot.restart(cut_off)
    (message,) = await bot.after(120)
    await cut_off.close()
    assert "kritisches Problem kein Kursserver antwortet" in message
    assert "antwortet nicht" not in message  # a warning waits for the morning
    bot.restart()
    (message,) = await bot.after(120)
    assert "wieder eine Mehrheit" in message
    assert "tutor" not in message  # it was down all the time


async def test_a_certificate_is_named_again_when_it_becomes_urgent(bot: Bot, tmp_path: Path) -> None:
    folder = tmp_path / "cluster"
    folder.mkdir()
    write_config(folder / CLUSTER_FILE, "Soils", ["127.0.0.1:2"], "secret", {"n1": UNREACHABLE}, tls="tls")
    for days, count in ((61, 0), (59, 1), (30, 0), (6, 1), (5, 0), (-1, 1), (-2, 0)):
        client = LmsClient({"n1": UNREACHABLE}, Certificate(issue(folder, days), CLIENT))
        bot.restart(client)
        assert "".join(await bot.after(120)).count("client: the certificate expire") == count, days
        await client.close()


async def test_an_administrator_whose_session_has_ended_is_told_nothing(bot: Bot) -> None:
    session = bot.store.load("root").session
    assert session
    await bot.classroom.client.as_user(session.token).logout()
    assert await bot.after(120) == []


@pytest.mark.parametrize(
    ("kind", "subject", "ending"),
    [
        ("web_down", "web", "web: students can open the course again"),
        ("web_certificate", "web", "web: the certificate was renewed"),
        ("push", "push.example.org", "push.example.org: no longer applies: it fails"),
        ("node_down", "n4", "n4: is no longer a member of the cluster"),
    ],
)
def test_only_a_node_can_leave_the_cluster(kind: str, subject: str, ending: str) -> None:
    ended = Problem(kind=kind, subject=subject, text=Text(english="it fails"))
    assert alert([], [ended], Survey((), frozenset({"n1"}))).text.plain.endswith(ending)
