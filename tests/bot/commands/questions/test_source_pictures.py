"""Quotes from slides, in a chat that shows pictures and in one that does not."""

from dataclasses import replace
from pathlib import Path

import pytest

from bot.client import NewMaterial, NewTutoring, TutorPolicy
from bot.commands.questions.source_pictures import SourcePicture
from tests.bot.commands.questions.asking import instructor
from tests.bot.everybody import conversations
from tests.documents.office_files import MOVING, deck
from tests.solo.real_tutor import real_tutor

pytestmark = pytest.mark.slow

QUESTION = "/ask tutor is it a problem of counting that herons move"


async def test_each_quote_has_its_page_and_its_picture_unless_the_tutor_may_not_quote(tmp_path: Path) -> None:
    async with conversations(tmp_path, real_tutor) as room:
        alan = await instructor(room)
        file = await alan.upload("herons.pdf", "application/pdf", deck())
        await alan.post("publish-herons", NewMaterial(title="Herons", file=file))
        await room.sign_in("ada", "linus", "edsger")

        async def reply(student: str):
            await room.say(student, QUESTION)
            return [each for each in room.told(student) if each.on_reply == "ask"][-1]

        shown = await reply("ada")
        quotes = {each.page: each.excerpt for each in shown.text.parts if isinstance(each, SourcePicture)}
        assert (MOVING in quotes[5], shown.files) == (True, ())
        assert f"Herons, “The ideal count”, page 5\n{MOVING}" in shown.text.plain
        await room.say("ada", "/source")
        opened = room.told("ada")[-1]
        assert "counting herons" in opened.text.plain
        assert [each.name for each in opened.files] == ["page.jpg"]

        room.place.capabilities = replace(room.place.capabilities, shows_pictures=True)
        assert [each.content[:2] for each in (await reply("linus")).files] == [b"\xff\xd8"] * len(quotes)

        await alan.post("only-hints", NewTutoring(policy=TutorPolicy.HINT))
        assert not (await reply("edsger")).files
