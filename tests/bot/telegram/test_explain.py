"""Telegram loads no address in a model's text."""

from pathlib import Path

import pytest

from tests.bot.telegram.chatting import Chatting
from tests.bot.telegram.course import enter
from tests.bot.telegram.people import Person
from tests.bot.telegram.running import running
from tests.bot.telegram.server import BotApiServer
from tests.solo.model_server import with_model

pytestmark = pytest.mark.slow


async def test_an_explanation_has_no_markup_and_no_link_preview(
    server: BotApiServer, ada: Person, tmp_path: Path
) -> None:
    async with with_model(tmp_path) as course:
        await course.prepare()
        url = f"{course.model.url}/yeast"
        course.model.reply = f"See {url} and <a href={url}>this</a>."
        async with running(Chatting(server, course.classroom.client, tmp_path / "bot.db").converse(), server):
            await enter(ada, "ada")
            ada.say("/ask tutor what is sourdough")
            ada.tap(await ada.hears("wild yeast"), "Explain")
            ada.tap(await ada.hears("to a language model?"), "Send and explain")
            await ada.hears(course.model.reply)
    with_url = [call.parameters for call in server.calls if url in str(call.parameters)]
    assert [each.get("link_preview_options") for each in with_url] == [{"is_disabled": True}]
