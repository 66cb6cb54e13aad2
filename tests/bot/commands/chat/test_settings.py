"""The settings of a chat."""

import re
from collections.abc import Awaitable, Callable
from datetime import datetime, timedelta
from zoneinfo import ZoneInfo

import pytest

from bot.client import TutorPolicy
from bot.commands.chat.settings import _LANGUAGE_WORDS as LANGUAGE_WORDS
from bot.core.bad_values import BadValue
from bot.core.chat_state import Settings
from bot.core.command import Command
from bot.core.i18n import LANGUAGES
from bot.core.parsing import parser
from tests.bot.commands.chatting import Chat

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]


def parsed(command: Command, name: str, word: str) -> object:
    return next(arg for arg in command.args if arg.name == name).parse(word)


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("name", "word", "value"),
    [
        ("quiet", "22:00-07:00", ("22:00", "07:00")),
        ("quiet", "22-7", ("22:00", "07:00")),
        ("quiet", "9.30-10", ("09:30", "10:00")),
        ("quiet", "OFF", ("", "")),
        ("digest", "18", "18:00"),
        ("digest", "off", ""),
        ("zone", "europe/berlin", "Europe/Berlin"),
        ("zone", "America/New York", "America/New_York"),
        ("zone", "course", "course"),
        ("zone", "auto", ""),
        ("language", "DE", "de"),
        ("language", "german", "de"),
        ("language", "Deutsch", "de"),
        ("language", "English", "en"),
        ("language", "englisch", "en"),
        ("language", "auto", ""),
        ("mute", "none", ()),
        ("mute", "Nichts", ()),
        ("quiet", "aus", ("", "")),
        ("digest", "aus", ""),
        ("zone", "kurs", "course"),
        ("mute", "grades, materials", ("materials", "grades")),
    ],
)
async def test_a_setting_is_read_as_people_write_it(chat: Chats, name: str, word: str, value: object) -> None:
    ada = await chat("ada")
    assert parsed(ada.command("settings"), name, word) == value


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("line", "policy"),
    [
        ("quote", TutorPolicy.QUOTE),
        ("quotes", TutorPolicy.QUOTE),
        ("Zitate", TutorPolicy.QUOTE),
        ("hints", TutorPolicy.HINT),
        ("hints only", TutorPolicy.HINT),
        ("nur Hinweise", TutorPolicy.HINT),
        ("aus", TutorPolicy.OFF),
    ],
)
async def test_the_tutors_policy_is_read_as_people_write_it(
    chat: Chats, line: str, policy: TutorPolicy
) -> None:
    command = (await chat("grace")).command("tutor")
    assert (
        parsed(command, "policy", parser.parse_arguments(line, command.args).words["policy"]) == policy.value
    )


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("name", "word", "said"),
    [
        ("quiet", "22:00", "22:00-07:00"),
        ("quiet", "22-22", "22:00-07:00"),
        ("quiet", "25-7", "22:00-07:00"),
        ("digest", "noon", "18:00"),
        ("zone", "Berlin", "Europe/Berlin"),
        ("zone", "Mars/Olympus", "Europe/Berlin"),
        ("zone", "localtime", "no time zone"),
        ("zone", "UTC+20", "no time zone “UTC\\+20”. Use a name such as"),
        ("zone", "UTC+3:17", "no time zone “UTC\\+3:17”. Use a name such as"),
        ("language", "tlh", "en, de"),
        ("mute", "gossip", "announcements"),
    ],
)
async def test_what_cannot_be_set_is_refused_with_what_can(
    chat: Chats, name: str, word: str, said: str
) -> None:
    ada = await chat("ada")
    with pytest.raises(BadValue, match=said):
        parsed(ada.command("settings"), name, word)


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("offset", "hours"),
    [
        ("GMT+1", 1),
        ("utc+01:00", 1),
        ("UTC-5", -5),
        ("+14", 14),
        ("UTC+0", 0),
        ("-9:30", -9.5),
        ("+4:30", 4.5),
        ("UTC+5:30", 5.5),
        ("GMT+0545", 5.75),
        ("+6:30", 6.5),
        ("+8:45", 8.75),
        ("+9:30", 9.5),
    ],
)
async def test_for_an_offset_a_zone_is_named_that_keeps_it_all_year(
    chat: Chats, offset: str, hours: float
) -> None:
    ada = await chat("ada")
    with pytest.raises(BadValue) as refused:
        parsed(ada.command("settings"), "zone", offset)
    named = re.search(r"use (\S+)\. A city", str(refused.value))
    assert named is not None
    zone = ZoneInfo(named[1])
    assert {datetime(2026, month, 1, tzinfo=zone).utcoffset() for month in range(1, 13)} == {
        timedelta(hours=hours)
    }


def test_every_language_is_known_by_its_name() -> None:
    assert set(LANGUAGE_WORDS) == set(LANGUAGES)


@pytest.mark.sweep
@pytest.mark.parametrize("hours", ["22:00 - 07:00", "22:00- 7", "22 -7"])
async def test_a_setting_may_have_spaces_in_it(chat: Chats, hours: str) -> None:
    command = (await chat("ada")).command("settings")
    given = parser.parse_arguments(f"quiet={hours} mute=grades, answers reminders digest=18", command.args)
    assert not given.surplus
    assert {name: parsed(command, name, word) for name, word in given.words.items()} == {
        "quiet": ("22:00", "07:00"),
        "mute": ("grades", "answers", "reminders"),
        "digest": "18:00",
    }


async def test_one_setting_leaves_the_others_alone(chat: Chats) -> None:
    ada = await chat("ada")
    await ada.run("settings", quiet=("22:00", "07:00"))
    await ada.run("settings", zone="Asia/Kolkata")
    assert ada.settings == Settings(time_zone="Asia/Kolkata", quiet_from="22:00", quiet_until="07:00")


async def test_without_a_word_nothing_changes_and_everything_is_shown(chat: Chats) -> None:
    ada = await chat("ada")
    reply = await ada.run("settings")
    assert ada.settings == Settings()
    shown = reply.text.plain
    assert "Time zone: Europe/Berlin, as for the course" in shown
    assert "Notifications: all are on" in shown
    assert "Quiet hours: off" in shown
