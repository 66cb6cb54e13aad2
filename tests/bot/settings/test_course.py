"""What staff read about the course's settings before they are saved."""

import pytest

from tests.bot.commands.assignments.assigning import Chats
from tests.bot.course_folder.syncing import synced

pytestmark = pytest.mark.slow

CONTACT = "Student counselling, building 12, second floor, on weekdays from nine to five, phone 0123 456789"


async def test_a_sync_lists_each_value_whole_and_once(chat: Chats) -> None:
    grace = await chat("grace")
    text = f'contact = "{CONTACT}"\nlate_penalty = "10%/day"\nlate_penalty_min = "40%"\n'
    listed = await synced(grace, {"course.toml": text})
    assert (listed.count(CONTACT), listed.count("40%")) == (1, 1), listed


async def test_a_setting_that_returns_to_its_default_is_listed_as_a_change(chat: Chats) -> None:
    grace = await chat("grace")
    await synced(grace, {"course.toml": "tutor_code = false"})
    assert (await synced(grace, {"course.toml": "tutor_code = true"})).startswith("Change (1)")
