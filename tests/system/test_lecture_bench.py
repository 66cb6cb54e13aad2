"""`bench.lecture` still fits the bot, and calculates the least waits correctly."""

import subprocess
import sys
from pathlib import Path

import pytest

from bench.lecture.hall import open_hall
from bench.lecture.least import least_waits
from bench.lecture.scenes import quiz
from bench.lecture.students import Step, Student
from bench.lecture.web import Web
from bot.client import LmsClient
from tests.bot.telegram.people import Person
from tests.bot.telegram.server import BotApiServer
from tests.waiting import eventually


def test_the_least_waits_are_those_of_thirty_messages_in_any_second() -> None:
    server = BotApiServer()
    script = [Step("first", 0.0, lambda: None, ""), Step("second", 0.5, lambda: None, "")]
    waits = least_waits({Student(Person(server, chat), chat, "", ""): script for chat in range(1, 41)})
    assert waits["first"] == [0.0] * 30 + [1.0] * 10
    assert waits["second"] == [0.5] * 20 + [1.5] * 10 + [0.5] * 10


@pytest.mark.long
@pytest.mark.parametrize("service", [[], ["--web", "--timed"]], ids=["telegram", "web"])
def test_a_small_hall_loses_nothing(service: list[str]) -> None:
    scenes = ["--invitation", "--quiz", "--deadline", "--rush", "--announcement"]
    subprocess.run([sys.executable, "-m", "bench.lecture", "--students", "10", *service, *scenes], check=True)


@pytest.mark.long
async def test_the_quiz_goes_on_if_its_notification_overtakes_the_response_to_the_write(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    add_quiz = LmsClient.add_quiz

    async def with_late_response(*arguments):
        created = await add_quiz(*arguments)
        await eventually(lambda: hall.students[0].count("New quiz"))  # `sees` would mark it as read
        return created

    async with open_hall(tmp_path, Web(), 3, 1, signed_in=True, with_tutor=False) as hall:
        monkeypatch.setattr(LmsClient, "add_quiz", with_late_response)
        assert not (await quiz(hall)).faults
        assert {each.count("New quiz") for each in hall.everybody} == {1}
