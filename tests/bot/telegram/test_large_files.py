"""Telegram gets the files that it takes, and links to the rest."""

import pytest

from documents.large_files import MB
from tests.bot.telegram.chatting import Chatting
from tests.bot.telegram.conftest import running
from tests.bot.telegram.course import enter
from tests.bot.web.documents import Course

pytestmark = pytest.mark.slow

WEB = "https://course.example.org/"


async def test_a_large_file_is_uploaded_once_and_a_larger_one_is_a_link(server, client, ada, grace, tmp_path):
    course, film = Course(client), bytes(51 * MB)
    sound, video = await course.publish("talk.mp3", film[: 21 * MB]), await course.publish("film.mp4", film)
    work = await course.hand_in("ada", task := await course.assign(), {"own.mp4": film, "a.py": "x = 1"})
    async with running(Chatting(server, client, tmp_path / "bot.db", web_url=WEB).converse(), server):
        await enter(ada, "ada")
        await enter(grace, "grace")
        for person in (ada, grace):
            person.say(f"/materials {sound}")
        for person in (ada, grace):
            person.say(f"/materials {video}")
            await person.hears("Get the rest in the browser:\nfilm.mp4, 51.0 MB")
        grace.say(f"/download {task}")
        await grace.hears("own.mp4, 51.0 MB")
    first, second, archive = (each for each in server.said if each.file_name)
    assert (len(first.content), first.file_id) == (21 * MB, second.file_id)
    assert b"x = 1" in archive.content and len(archive.content) < MB
    assert f"{WEB}#materials/{video}" in str(server.called("sendMessage"))
    assert f"{WEB}#submissions/{work}" in str(server.called("sendDocument")[-1])
