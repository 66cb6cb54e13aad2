"""Handing in photos takes few messages of the bot, and only what is handed in is marked as saved."""

import re
from typing import Any

import pytest

from bot.client import LmsClient
from lms_cluster.api.lms_service import Reads
from protos.lms_pb2 import GetRequest, GetResponse
from tests.bot.telegram.chatting import Chatting
from tests.bot.telegram.course import enter, set_assignment, submissions
from tests.bot.telegram.people import Person
from tests.bot.telegram.protocol import BotMessage, Json
from tests.bot.telegram.server import BotApiServer

pytestmark = pytest.mark.slow


def marked(server: BotApiServer, person: Person) -> set[int]:
    return {message for chat, message, mark in server.reactions if chat == person.chat and mark == "👍"}


def shown(person: Person) -> list[BotMessage]:
    return [message for message in person.messages() if not message.deleted]


async def test_photos_take_one_card_which_becomes_the_receipt(
    chatting: Chatting, server: BotApiServer, client: LmsClient, ada: Person, grace: Person
) -> None:
    await set_assignment(grace)
    await enter(ada, "ada")

    async def hand_in(*photos: Json) -> int:
        """Returns how many messages the bot has sent for it, from the first photo to the receipt."""
        for photo in photos:
            await chatting.handled(photo)
        card = shown(ada)[-1]
        if "Elections" in card.labels:
            await chatting.handled(ada.tap(card, "Elections"))
        assert f"Remove photo {len(photos)}" in card.labels
        await chatting.handled(ada.tap(card, "Hand in"))
        assert card.text.startswith("Handed in Elections, attempt")
        return len(ada.messages())

    before = len(ada.messages())
    single = ada.send_photo(b"one")
    after_one = await hand_in(single)
    assert after_one - before == 1

    four = []
    for content in (b"1", b"2", b"3", b"4"):
        four.append(ada.send_photo(content))
        await chatting.handled(four[-1])
    after_four = await hand_in(*four)
    assert after_four - after_one == 2
    assert len(shown(ada)) == len(ada.messages()) - 1
    assert server.refused == []

    album = [ada.send_photo(content, album="7") for content in (b"a", b"b", b"c", b"d")]
    assert await hand_in(*album) - after_four == 1

    assert [len(names.split()) for names in await submissions(client)] == [1, 4, 4]
    saved = {update["message"]["message_id"] for update in (single, *four, album[0])}
    await server.until(lambda: marked(server, ada) == saved)


async def test_a_deleted_photo_is_not_marked_as_saved(
    chatting: Chatting, server: BotApiServer, ada: Person, grace: Person
) -> None:
    assignment = await set_assignment(grace)
    await enter(ada, "ada")
    photo = ada.send_photo(b"wrong", caption=f"/submit {assignment}")
    await chatting.handled(photo)
    await chatting.handled(ada.say("/cancel"))
    await chatting.handled(ada.tap(await ada.hears("Saved as a draft"), "Delete the draft"))
    marks = [(ada.chat, photo["message"]["message_id"], mark) for mark in ("👀", "")]
    await server.until(lambda: [each for each in server.reactions if each[0] == ada.chat] == marks)
    text = ada.say(f"/submit {assignment} Because a majority votes once.")
    await chatting.handled(text)
    await chatting.handled(ada.tap(shown(ada)[-1], "Hand in"))
    saved = {text["message"]["message_id"]}
    await server.until(lambda: marked(server, ada) == saved)


@pytest.mark.usefixtures("chatting")
async def test_a_file_that_is_too_large_leaves_the_card_below_the_error(
    server: BotApiServer, ada: Person, grace: Person
) -> None:
    assignment = await set_assignment(grace)
    await enter(ada, "ada")
    ada.send_photo(b"one", caption=f"/submit {assignment}")
    card = await ada.hears("Hand in")
    ada.send_file("film.mp4", b"", size=50 * 1024 * 1024)
    again = await ada.hears("the limit is 20 MB")
    assert "Hand in" in again.labels
    await server.until(lambda: card.deleted)


async def test_no_call_is_refused_around_a_question_with_buttons(
    chatting: Chatting, server: BotApiServer, ada: Person, grace: Person
) -> None:
    first, second = await set_assignment(grace), await set_assignment(grace)
    await enter(ada, "ada")
    await chatting.handled(ada.send_photo(b"one"))
    await chatting.handled(ada.send_sticker())
    assert "I can only read plain text, photos and files." in shown(ada)[-1].text
    await chatting.handled(ada.say(second))
    assert "Hand in Elections" in shown(ada)[-1].text
    await chatting.handled(ada.say("/cancel"))

    await chatting.handled(grace.say("/extend"))
    question = shown(grace)[-1]
    assert any(first in label for label in question.labels)
    await chatting.handled(grace.say(first))
    await server.until(lambda: question.rows_left == [])
    edited = [(call["chat_id"], call["message_id"]) for call in server.called("editMessageReplyMarkup")]
    assert len(edited) == len(set(edited))
    assert server.refused == []


async def test_nothing_is_read_twice_for_a_card(
    chatting: Chatting, ada: Person, grace: Person, monkeypatch: pytest.MonkeyPatch
) -> None:
    assignment = await set_assignment(grace)
    await enter(ada, "ada")
    asked: list[bytes] = []
    get = Reads.get

    async def counted(reads: Reads, request: GetRequest, *more: Any) -> GetResponse:
        asked.append(request.SerializeToString())
        return await get(reads, request, *more)

    monkeypatch.setattr(Reads, "get", counted)
    await chatting.handled(ada.send_file("essay.md", b"A majority.", caption=f"my work for {assignment}"))
    await ada.hears("Hand in")
    assert len(asked) == len(set(asked)) > 0


async def test_a_file_that_is_replaced_by_an_edit_is_replaced_in_the_work(
    chatting: Chatting, client: LmsClient, ada: Person, grace: Person
) -> None:
    await set_assignment(grace)
    await enter(ada, "ada")
    sent = ada.send_file("old.md", b"old", caption='/submit "Elections"')
    await chatting.handled(sent)
    await chatting.handled(ada.replace_file(sent, "new.md", b"new"))
    await chatting.handled(ada.say("hand in"))
    assert await submissions(client) == ["new.md"]
    ada.replace_file(sent, "late.md", b"late")
    await ada.hears("The old version stays saved")


async def test_all_captions_of_an_album_are_kept_and_each_part_can_be_edited(
    chatting: Chatting, ada: Person, grace: Person
) -> None:
    assignment = await set_assignment(grace)
    await enter(ada, "ada")
    captions = {"a.md": "One.", "b.md": f"/submit {assignment}", "c.md": "Two."}
    album = [ada.send_file(name, name.encode(), caption, album="7") for name, caption in captions.items()]
    await ada.hears("One.\n\nTwo.")
    await chatting.handled(ada.edit(album[2], "Three."))
    await chatting.handled(ada.replace_file(album[0], "d.md", b"d"))
    card = shown(ada)[-1].text
    assert "One.\n\nThree." in card
    assert re.findall(r"(\w)\.md", card) == ["d", "b", "c"]
