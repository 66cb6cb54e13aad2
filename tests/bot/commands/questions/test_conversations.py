"""Conversations with the tutor in the chat."""

from __future__ import annotations

from datetime import timedelta
from pathlib import Path

import pytest

from bot.client import LmsClient
from tests.bot.everybody import NOW, Conversations, bot_of, conversations
from tests.solo.real_tutor import PAGE, real_tutor
from tests.world import PEOPLE

CODE = "why is this slow\ndef rise(dough):\n    return [loaf for loaf in dough]"


async def instructor(everybody: Conversations) -> LmsClient:
    client = everybody.classroom.client
    return client.as_user((await client.login("alan", PEOPLE["alan"].password)).token)


async def begun(everybody: Conversations) -> None:
    await everybody.sign_in("ada", "grace")
    grace = await instructor(everybody)
    await grace.add_material(
        "bread-page", "Bread", "", await grace.upload("bread.md", "text/markdown", PAGE.encode())
    )
    await everybody.say("ada", "/ask tutor what is sourdough")


def last(everybody: Conversations, speaker: str) -> str:
    return everybody.told(speaker)[-1].text.plain


async def test_a_conversation_goes_on_with_another_bot_and_reaches_the_instructors_whole(
    tmp_path: Path,
) -> None:
    async with conversations(tmp_path, real_tutor) as first:
        await begun(first)
        assert "Instructors can read your questions" in last(first, "ada")
        async with bot_of(first.classroom, tmp_path / "other.db") as everybody:
            await everybody.sign_in("ada", "grace")
            await everybody.say("ada", "/ask tutor example pls")
            assert "baked at breakfast" in last(everybody, "ada")
            assert "Instructors can read" not in last(everybody, "ada")
            await everybody.press("ada", "Pass this conversation to the instructor")
            await everybody.hears("grace", "asks for an instructor")
            for line in ("", "/questions Q2"):
                if line:
                    await everybody.say("grace", line)
                for words in ("what is sourdough", "The tutor: Sourdough is a dough", "example pls"):
                    assert words in last(everybody, "grace")


async def test_the_same_question_again_gets_neither_the_same_reply_nor_similar_questions(
    tmp_path: Path,
) -> None:
    async with conversations(tmp_path, real_tutor) as everybody:
        await begun(everybody)
        assert "lactic acid" not in last(everybody, "ada")
        await everybody.say("ada", "/ask tutor what is sourdough")
        assert "lactic acid" in last(everybody, "ada")
        for _ in range(3):
            await everybody.say("ada", "/ask tutor more")
        assert "I found nothing more about this" in last(everybody, "ada")


@pytest.mark.parametrize("text", [CODE, "what is the crust"])
async def test_only_code_can_be_handed_in_from_the_tutors_reply(tmp_path: Path, text: str) -> None:
    async with conversations(tmp_path, real_tutor) as everybody:
        await everybody.sign_in("ada")
        grace = await instructor(everybody)
        await grace.add_assignment("loaves-set", "Loaves", "Bake.", 10, NOW + timedelta(days=1))
        await everybody.say("ada", f"/ask tutor {text}")
        labels = [button.label for row in everybody.told("ada")[-1].buttons for button in row]
        assert ("Hand in this code" in labels) == (text == CODE)
        if text == CODE:
            await everybody.press("ada", "Hand in this code")
            await everybody.press("ada", "Loaves")
            assert not (await grace.submissions()).items
            await everybody.press("ada", "Hand in")
            assert (await grace.submission("S1")).text == CODE
