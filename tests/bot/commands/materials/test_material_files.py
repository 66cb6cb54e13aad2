"""No part of a material's file is left out or unreadable without a word."""

import io
import zipfile
from collections.abc import Awaitable, Callable

import pytest

from bot.core.richtext import Span, Style
from tests.bot.commands.chatting import Chat, first_id

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]


def archive(*names: str) -> bytes:
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as written:
        for name in names:
            written.writestr(name, "Clocks drift.")
    return content.getvalue()


async def test_the_files_of_an_archive_that_were_not_read_are_named(chat: Chats) -> None:
    grace = await chat("grace")
    file = grace.attach("lab.zip", archive("notes.md", "lab/sort.pyc", "broken.pdf"))
    reply = await grace.run("upload", notify=False, file=(file,))
    assert "do not use them:\nbroken.pdf\nlab/sort.pyc" in reply.text.plain
    material = first_id(reply)

    file = grace.attach("lab.zip", archive("notes.md", *(f"{number}.png" for number in range(70))))
    reply = await grace.run("upload", notify=False, file=(file,), replaces=material)
    assert reply.text.plain.count(".png") == 20
    assert "… and 50 more." in reply.text.plain


async def test_source_code_is_shown_as_written_and_found_by_the_words_of_a_name(chat: Chats) -> None:
    grace, source = await chat("grace"), "class Sorting {\n    int findMax(int[] a) { return *a; }\n}"
    await grace.run("upload", notify=False, file=(grace.attach("Sorting.java", source.encode()),))
    assert "\n• Sorting.java · " in (await grace.run("materials", which="find max")).text.plain
    assert Span(source, Style.CODE) in (await grace.run("materials", which="M1")).text.spans
