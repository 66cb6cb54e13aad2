"""/whoami export."""

import io
import json
import zipfile
from collections.abc import Awaitable, Callable
from dataclasses import replace
from datetime import timedelta

import pytest

from bot.core.chat_state import Dialog
from bot.core.messages import Reply
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock

pytestmark = pytest.mark.slow

ChatOf = Callable[[str], Awaitable[Chat]]
CONTENTS = {"text.txt": b"a" * 3_000, "CON.pdf": b"b" * 3_000}


async def handed_in(chat: ChatOf, clock: Clock) -> Chat:
    grace, ada = await chat("grace"), await chat("ada")
    await grace.lms.add_assignment("assignment-1", "Essay", "Write.", 10, clock() + timedelta(days=1))
    files = [await ada.lms.upload(name, "text/plain", content) for name, content in CONTENTS.items()]
    await ada.lms.submit("submission-1", "A1", "Größe", files)
    return ada


def unpacked(*replies: object) -> dict[str, bytes]:
    files = [file for reply in replies if isinstance(reply, Reply) for file in reply.files]
    archives = [zipfile.ZipFile(io.BytesIO(file.content)) for file in files]
    return {name: archive.read(name) for archive in archives for name in archive.namelist()}


async def test_one_archive_has_the_rows_the_files_and_the_drafts(chat: ChatOf, clock: Clock) -> None:
    ada = await handed_in(chat, clock)
    ada.state = replace(ada.state, drafts=(Dialog("submit", "request", "ada", 0.0, {"text": "Not sent"}),))
    files = unpacked(await ada.run("whoami", export=True))
    data = json.loads(files["data.json"])
    assert {row["name"]: files[row["path"]] for row in data["submission_file"]} == CONTENTS
    assert files["submissions/A1-S1/text.txt"].decode() == "Größe"
    assert data["chat_draft"][0]["text"] == "Not sent"


async def test_large_files_come_in_several_archives(
    chat: ChatOf, clock: Clock, monkeypatch: pytest.MonkeyPatch
) -> None:
    ada = await handed_in(chat, clock)
    whole = unpacked(await ada.run("whoami", export=True))
    monkeypatch.setattr("bot.content.files.sent_archives.ARCHIVE_BYTES_MAX", 4_000)
    last = await ada.run("whoami", export=True)
    assert ada.said
    assert unpacked(*ada.said, last) == whole
