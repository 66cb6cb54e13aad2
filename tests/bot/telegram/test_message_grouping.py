"""What Telegram makes several messages of reaches the core as one: albums, and long texts."""

import pytest

from bot.adapters.telegram import incoming
from bot.core.messages import Reply
from bot.core.richtext import plain
from tests.bot.telegram.people import Person
from tests.bot.telegram.running import Listener
from tests.bot.telegram.server import BotApiServer

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("captioned", [0, 1, 2], ids=["first", "middle", "last"])
async def test_the_command_of_an_album_gets_all_its_files(
    captioned: int, listener: Listener, ada: Person
) -> None:
    for number in range(3):
        caption = "/submit A1" if number == captioned else ""
        ada.send_file(f"page-{number}.md", b"text", caption=caption, album="7")
    await ada.hears("heard /submit A1")
    (incoming,) = listener.heard
    assert [file.name for file in incoming.files] == ["page-0.md", "page-1.md", "page-2.md"]
    assert incoming.text == "/submit A1"


async def test_an_album_and_what_is_said_after_it_keep_their_order(listener: Listener, ada: Person) -> None:
    ada.send_file("1.md", b"one", caption="/submit A1", album="7")
    ada.say("done")
    ada.send_file("2.md", b"two", album="7")
    await ada.hears("heard done")
    album, word = listener.heard
    assert [file.name for file in album.files] == ["1.md", "2.md"]
    assert word.text == "done"


async def test_two_albums_are_told_apart(
    listener: Listener, server: BotApiServer, ada: Person, grace: Person
) -> None:
    ada.send_file("1.md", b"one", album="7")
    grace.send_file("A.md", b"one", album="7")
    ada.send_file("I.md", b"one", album="8")
    ada.send_file("2.md", b"two", album="7")
    await server.until(lambda: len(listener.heard) == 3)
    heard = [(incoming.chat, [file.name for file in incoming.files]) for incoming in listener.heard]
    assert sorted(heard) == sorted(
        [(str(ada.chat), ["1.md", "2.md"]), (str(grace.chat), ["A.md"]), (str(ada.chat), ["I.md"])]
    )


async def test_the_largest_album_is_heard_at_once(
    listener: Listener, ada: Person, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(incoming, "TOGETHER_SECONDS", 3600.0)
    for number in range(incoming.ALBUM_FILES_MAX):
        ada.send_file(f"{number}.md", b"text", album="7")
    await ada.hears("heard")
    assert len(listener.heard[0].files) == incoming.ALBUM_FILES_MAX


async def test_many_albums_at_once_lose_no_file(
    listener: Listener, server: BotApiServer, ada: Person
) -> None:
    for number in range(60):
        ada.send_file(f"{number}.md", b"text", album=f"{number // 10}")
    await server.until(lambda: len(listener.heard) == 6)
    assert [len(incoming.files) for incoming in listener.heard] == [10] * 6


async def test_a_part_that_comes_late_is_heard_by_itself(listener: Listener, ada: Person) -> None:
    ada.send_file("1.md", b"one", caption="/submit A1", album="7")
    await ada.hears("heard /submit A1")
    ada.send_file("2.md", b"two", album="7")
    await ada.hears("heard -")
    assert [file.name for incoming in listener.heard for file in incoming.files] == ["1.md", "2.md"]


@pytest.mark.parametrize(
    ("pieces", "whole"),
    [
        (
            ["One. " * 500, "Two. " * 800, "Three. " * 50],
            f"{'One. ' * 499}One.\n{'Two. ' * 799}Two.\n{'Three. ' * 49}Three.",
        ),
        (["x" * 4096, "yz"], "x" * 4096 + "yz"),
    ],
    ids=["between sentences", "in a word"],
)
async def test_a_text_cut_because_of_its_length_is_heard_whole(
    pieces: list[str], whole: str, listener: Listener, server: BotApiServer, ada: Person
) -> None:
    # Telegram takes away the space at both ends.
    updates = [ada.say(piece.strip()) for piece in pieces]
    ada.say("/submissions")
    await server.until(lambda: len(listener.heard) == 2)
    text, line = listener.heard
    assert text.text == whole
    assert text.parts == tuple(str(update["update_id"]) for update in updates)
    assert line.text == "/submissions"


async def test_what_was_said_after_a_long_text_is_no_part_of_it(
    listener: Listener, server: BotApiServer, ada: Person
) -> None:
    ada.say("x" * 4000)
    ada.say("/submissions", later=60)
    await server.until(lambda: len(listener.heard) == 2)
    assert [len(incoming.text) for incoming in listener.heard] == [4000, len("/submissions")]


@pytest.mark.parametrize(
    "following",
    ["done", "/answer Q2" + " Get well." * 300],
    ids=["what would have fitted into the same message", "a command"],
)
async def test_what_is_no_piece_of_a_text_is_heard_by_itself(
    following: str, listener: Listener, server: BotApiServer, ada: Person
) -> None:
    ada.say("x" * 3000)
    ada.say(following)
    await server.until(lambda: len(listener.heard) == 2)
    assert [incoming.text for incoming in listener.heard] == ["x" * 3000, following]


async def test_long_replies_sent_at_once_stay_with_what_they_answer(
    listener: Listener, server: BotApiServer, grace: Person
) -> None:
    for question in ("Q1", "Q2"):
        await listener.adapter.send(str(grace.chat), Reply(plain(question)))
    first, second = grace.messages()
    grace.say("x" * 3000, reply_to=first)
    grace.say("y" * 3000, reply_to=second)
    await server.until(lambda: len(listener.heard) == 2)
    assert [(incoming.text[0], incoming.reply_to) for incoming in listener.heard] == [
        ("x", str(first.id)),
        ("y", str(second.id)),
    ]


@pytest.mark.parametrize("named", [True, False], ids=["each piece", "the first piece alone"])
async def test_a_long_reply_is_heard_whole(named: bool, listener: Listener, grace: Person) -> None:
    await listener.adapter.send(str(grace.chat), Reply(plain("Q1")))
    (question,) = grace.messages()
    grace.say("x" * 4096, reply_to=question)
    grace.say("y" * 500, reply_to=question if named else None)
    await grace.hears("heard")
    (incoming,) = listener.heard
    assert (len(incoming.text), incoming.reply_to) == (4596, str(question.id))


async def test_a_text_in_very_many_pieces_is_heard_whole(listener: Listener, ada: Person) -> None:
    for _ in range(15):
        ada.say("x" * 4096)
    await ada.hears("heard")
    assert [len(incoming.text) for incoming in listener.heard] == [15 * 4096]


async def test_a_text_ends_where_its_writer_does_something_else(
    listener: Listener, server: BotApiServer
) -> None:
    server.privacy_mode = False
    ada, grace = (Person(server, number, group=-77) for number in (1001, 1002))
    ada.say("/" + "x" * 4095)
    grace.say("/help")
    ada.say("x" * 3000)
    ada.send_file("essay.md", b"text", caption="/submit")
    ada.say("/" + "y" * 2999)
    await server.until(lambda: len(listener.heard) == 4)
    heard = [(len(incoming.text), len(incoming.files)) for incoming in listener.heard]
    assert heard == [(7096, 0), (5, 0), (7, 1), (3000, 0)]
