"""What is taken back leaves the history of each browser."""

from __future__ import annotations

import json

import pytest

from tests.bot.web.client import Page
from tests.bot.web.retractions import SCENES, SECRET, Stage
from tests.bot.web.room import Room

pytestmark = pytest.mark.slow


def shows(page: Page, word: str = SECRET) -> bool:
    """Whether any field of the bot's messages has the word."""
    return word in json.dumps([each for each in page.messages.values() if not each["own"]])


async def staged(room: Room) -> Stage:
    return Stage(room.classroom.client, await room.open("grace"), await room.open("ada"))


@pytest.mark.parametrize("name", SCENES)
async def test_it_leaves_an_open_page_a_closed_one_and_one_that_was_signed_out(room: Room, name: str) -> None:
    scene, stage = SCENES[name], await staged(room)
    is_open, is_closed, is_signed_out = [await room.open("ada") for _ in range(3)]
    await scene.show(stage)
    for page in (is_open, is_closed, is_signed_out):
        if scene.notifies:
            await page.shows(SECRET)
        for line in scene.views:
            assert SECRET in json.dumps(await page.say(line)), line
    await is_signed_out.say("/logout")

    await scene.take_back(stage)

    await is_closed.load()
    assert not shows(is_closed)
    await is_open.until(lambda: not shows(is_open))
    another = await room.open("ada")
    await another.load()
    assert not shows(another)
