"""What is done in a Telegram app reaches the core once, in order, and as what was meant."""

import asyncio
import gc
from pathlib import Path

import pytest

from bot.adapters.telegram import update_handler
from bot.core.messages import Button, Incoming, Reply
from bot.core.richtext import plain
from tests.bot.telegram.people import Person
from tests.bot.telegram.running import Listener, received
from tests.bot.telegram.server import BotApiServer


async def test_a_line_is_heard_with_its_chat_and_message(listener: Listener, ada: Person) -> None:
    update = ada.say("/help")
    await ada.hears("heard /help")
    (incoming,) = listener.heard
    assert incoming.adapter == "telegram"
    assert incoming.chat == str(ada.chat)
    assert incoming.text == "/help"
    assert incoming.message == str(update["message"]["message_id"])
    assert incoming.private


async def test_a_caption_is_the_text_of_its_file(listener: Listener, ada: Person) -> None:
    ada.send_file("essay.md", b"# Raft", caption="/submit A1")
    await ada.hears("heard /submit A1")
    (incoming,) = listener.heard
    (file,) = incoming.files
    assert (file.name, file.media_type, file.size) == ("essay.md", "text/markdown", 6)


async def test_a_link_under_words_is_heard_after_them(listener: Listener, ada: Person) -> None:
    ada.say_with_link("/submit A1 \N{ROCKET} ", "My repository", "https://git.example/ada", ", as asked")
    await ada.hears("heard")
    assert listener.heard[0].text == (
        "/submit A1 \N{ROCKET} My repository (https://git.example/ada), as asked"
    )


async def test_of_a_photo_the_largest_size_is_heard(listener: Listener, ada: Person) -> None:
    ada.send_photo(b"a large picture", caption="/submit A1")
    await ada.hears("heard /submit A1")
    ((photo,),) = (incoming.files for incoming in listener.heard)
    assert photo.media_type == "image/jpeg"
    assert await listener.adapter.fetch(photo) == b"a large picture"


async def test_a_file_without_name_or_type_gets_both(listener: Listener, ada: Person) -> None:
    update = ada.send_nameless_file(b"# Raft", caption="/submit A1")
    await ada.hears("heard /submit A1")
    ((file,),) = (incoming.files for incoming in listener.heard)
    assert file.name == f"file-{update['message']['message_id']}"
    assert (file.media_type, file.size) == ("application/octet-stream", 0)
    assert await listener.adapter.fetch(file) == b"# Raft"


async def test_a_name_that_is_no_name_is_made_readable(listener: Listener, ada: Person) -> None:
    ada.send_file("a\u202eb\nc\ud800.md", b"text")
    ada.send_file("x" * 500 + ".tar", b"text")
    ada.send_file("\n", b"text")
    for _ in range(3):
        await ada.hears("heard")
    odd, long, empty = (incoming.files[0].name for incoming in listener.heard)
    assert odd == "ab c?.md"
    assert len(long) == 200
    assert long.endswith("x.tar")
    assert empty.startswith("file-")


async def test_what_was_spoken_or_filmed_is_a_file(listener: Listener, ada: Person) -> None:
    ada.send_voice(b"spoken")
    ada.send_video_note(b"filmed")
    for _ in range(2):
        await ada.hears("heard")
    voice, note = (incoming.files[0] for incoming in listener.heard)
    assert (voice.media_type, note.media_type) == ("audio/ogg", "video/mp4")
    assert voice.name.endswith(".ogg")
    assert note.name.endswith(".mp4")
    assert await listener.adapter.fetch(voice) == b"spoken"


async def test_a_sticker_is_heard_as_nothing_said_so_that_somebody_answers(
    listener: Listener, ada: Person
) -> None:
    ada.send_sticker()
    await ada.hears("heard -")
    assert listener.heard[0].files == ()


async def test_a_message_of_an_unknown_kind_is_not_dropped(listener: Listener, ada: Person) -> None:
    ada.send_unknown_kind()
    await ada.hears("heard -")
    assert listener.heard[0].unreadable


async def test_what_telegram_tells_of_a_chat_is_not_said_by_anybody(listener: Listener, ada: Person) -> None:
    ada.pin_something()
    ada.say("/help")
    await ada.hears("heard /help")
    assert [incoming.text for incoming in listener.heard] == ["/help"]


async def test_a_forwarded_message_is_marked_as_one(listener: Listener, ada: Person) -> None:
    ada.say("/ask What is a term?", forwarded=True)
    await ada.hears("heard /ask What is a term?")
    assert listener.heard[0].chat == str(ada.chat)
    assert listener.heard[0].forwarded


async def test_the_language_of_a_person_is_heard_in_words_and_taps(
    listener: Listener, server: BotApiServer
) -> None:
    jana = Person(server, 1003, language="de-AT")
    await listener.adapter.send(str(jana.chat), Reply(plain("Next?"), ((Button("Open", "materials:M1"),),)))
    jana.say("/help")
    jana.tap(jana.messages()[0], "Open")
    await jana.hears("heard materials:M1")
    assert [incoming.language for incoming in listener.heard] == ["de-AT", "de-AT"]


@pytest.mark.slow
async def test_an_update_delivered_again_has_the_same_request_id(
    listener: Listener, server: BotApiServer, ada: Person, tmp_path: Path
) -> None:
    ada.say("/submit A1")
    await ada.hears("heard")
    await server.until(lambda: not received(tmp_path))
    ada.redeliver()
    await ada.hears("heard")
    first, again = listener.heard
    assert first.request_id == again.request_id


async def test_a_tap_is_heard_as_the_buttons_data_and_answered(
    listener: Listener, server: BotApiServer, ada: Person
) -> None:
    await listener.adapter.send(str(ada.chat), Reply(plain("Next?"), ((Button("Open", "materials:M1"),),)))
    ada.tap(ada.messages()[0], "Open")
    await ada.hears("heard materials:M1")
    assert listener.heard[0].press == "materials:M1"
    assert not listener.heard[0].text
    await server.until(lambda: server.answered_queries)


async def test_a_tap_too_old_to_be_answered_is_heard_all_the_same(
    listener: Listener, ada: Person, caplog: pytest.LogCaptureFixture
) -> None:
    await listener.adapter.send(str(ada.chat), Reply(plain("Next?"), ((Button("Open", "materials:M1"),),)))
    ada.tap(ada.messages()[0], "Open", expired=True)
    await ada.hears("heard materials:M1")
    ada.say("still there?")
    await ada.hears("heard still there?")
    assert "could not be answered" not in caplog.text


@pytest.mark.slow
async def test_a_tap_without_its_message_is_ignored(
    listener: Listener, server: BotApiServer, ada: Person, caplog: pytest.LogCaptureFixture
) -> None:
    sender = {"id": 1001, "is_bot": False, "first_name": "Ada"}
    server.deliver({"callback_query": {"id": "1", "from": sender, "chat_instance": "1", "data": "done:1"}})
    ada.say("hello")
    await ada.hears("heard hello")
    gc.collect()
    assert "never retrieved" not in caplog.text


async def test_an_edit_is_heard_as_one(listener: Listener, ada: Person) -> None:
    ada.edit(ada.say("/submit A1 Two"), "/submit A1 Three")
    await ada.hears("heard /submit A1 Three")
    ada.edit(ada.send_file("essay.md", b"text", caption="/submit A1"), "/submit A2")
    await ada.hears("heard /submit A2")
    assert [incoming.edited for incoming in listener.heard] == [False, True, False, True]
    assert [file.name for file in listener.heard[-1].files] == ["essay.md"]


async def test_an_edit_that_changes_nothing_is_not_heard(listener: Listener, ada: Person) -> None:
    for said in (ada.say("One"), ada.send_file("essay.md", b"text", caption="One")):
        for text in ("One", "Two", "Two", "One"):
            ada.edit(said, text)
    ada.say("Done")
    await ada.hears("heard Done")
    assert [each.text for each in listener.heard if each.edited] == ["Two", "One"] * 2


async def test_a_reply_names_the_message_it_answers(listener: Listener, ada: Person) -> None:
    ada.say("hello")
    said = await ada.hears("heard hello")
    ada.say("a term is a period", reply_to=said)
    await ada.hears("heard a term is a period")
    assert listener.heard[-1].reply_to == str(said.id)


async def test_a_group_is_told_apart_from_a_private_chat(listener: Listener, server: BotApiServer) -> None:
    member = Person(server, 1001, group=-77)
    member.say("/help@homeroom_bot")
    await member.hears("heard")
    assert not listener.heard[0].private
    assert listener.heard[0].chat == "-77"


async def test_a_command_for_another_bot_of_the_group_is_not_heard(
    listener: Listener, server: BotApiServer
) -> None:
    member = Person(server, 1001, group=-77)
    member.say("/help@weather_bot")
    member.say("/help")
    await member.hears("heard /help")
    assert [incoming.text for incoming in listener.heard] == ["/help"]


async def test_a_slow_answer_delays_nobody_else(listener: Listener, ada: Person, grace: Person) -> None:
    slow = asyncio.Event()

    async def answer(incoming: Incoming) -> None:
        if incoming.chat == str(ada.chat):
            await slow.wait()
        await listener.echo(incoming)

    listener.answer = answer
    ada.say("a question for the tutor")
    grace.say("/inbox")
    await grace.hears("heard /inbox")
    assert not ada.messages()
    slow.set()
    await ada.hears("heard a question for the tutor")


async def test_one_chat_is_handed_over_in_the_order_it_spoke(listener: Listener, ada: Person) -> None:
    lines = [f"line {number}" for number in range(20)]
    for line in lines:
        ada.say(line)
    for _ in lines:
        await ada.hears("heard")
    assert [incoming.text for incoming in listener.heard] == lines


@pytest.mark.parametrize("groups", [0, 3], ids=["in private", "in several groups"])
async def test_who_floods_the_bot_cannot_claim_every_place(
    groups: int, listener: Listener, server: BotApiServer, grace: Person
) -> None:
    places = [Person(server, 1001, group=-number) for number in range(1, groups + 1)] or [
        Person(server, 1001)
    ]
    slow = asyncio.Event()

    async def answer(incoming: Incoming) -> None:
        if incoming.chat == str(grace.chat):
            await listener.echo(incoming)
        else:
            await slow.wait()

    listener.answer = answer
    for number in range(3 * update_handler.MESSAGES_PER_SENDER_MAX):
        places[number % len(places)].say(f"/line {number}")
    grace.say("/inbox")
    await grace.hears("heard /inbox")
    assert len(listener.heard) == update_handler.MESSAGES_PER_SENDER_MAX + 1
    slow.set()


async def test_one_busy_group_cannot_claim_every_place(
    listener: Listener, server: BotApiServer, grace: Person
) -> None:
    slow = asyncio.Event()

    async def answer(incoming: Incoming) -> None:
        if incoming.chat == str(grace.chat):
            await listener.echo(incoming)
        else:
            await slow.wait()

    listener.answer = answer
    members = [
        Person(server, 1001 + number, group=-7) for number in range(update_handler.MESSAGES_PER_SENDER_MAX)
    ]
    for number in range(3):
        for member in members:
            member.say(f"/line {number}")
    grace.say("/inbox")
    await grace.hears("heard /inbox")
    assert len(listener.heard) == update_handler.MESSAGES_PER_SENDER_MAX + 1
    slow.set()


async def test_typing_is_shown_again_and_again_while_an_answer_takes_long(
    listener: Listener, server: BotApiServer, ada: Person, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(update_handler, "TYPING_INTERVAL_SECONDS", 0.01)
    slow = asyncio.Event()

    async def answer(incoming: Incoming) -> None:
        await slow.wait()
        await listener.echo(incoming)

    listener.answer = answer
    ada.say("a question for the tutor")
    await server.until(lambda: len(server.called("sendChatAction")) >= 3)
    shown = server.called("sendChatAction")[-1]
    assert (int(shown["chat_id"]), shown["action"]) == (ada.chat, "typing")
    slow.set()
    await ada.hears("heard")


async def test_an_answer_that_breaks_ends_nothing_else(listener: Listener, ada: Person) -> None:
    async def answer(incoming: Incoming) -> None:
        if incoming.text == "break":
            raise RuntimeError("broken")
        await listener.echo(incoming)

    listener.answer = answer
    ada.say("break")
    ada.say("hello")
    await ada.hears("heard hello")


@pytest.mark.slow
async def test_a_button_that_is_pressed_again_before_the_reply_is_heard_once(
    listener: Listener, server: BotApiServer, ada: Person
) -> None:
    may_answer = asyncio.Event()

    async def slowly(incoming: Incoming) -> None:
        await may_answer.wait()
        await listener.echo(incoming)

    listener.answer = slowly
    await listener.adapter.send(str(ada.chat), Reply(plain("S1"), ((Button("A", "a"), Button("B", "b")),)))
    (card,) = ada.messages()
    for label in "AAB":
        ada.tap(card, label)
    await server.until(lambda: len(listener.heard) > 1)
    card.text = "S1, changed"
    ada.tap(card, "B")
    await server.until(lambda: len(listener.heard) > 2)
    may_answer.set()
    await server.until(lambda: len(server.answered_queries) == 4)
    ada.tap(card, "A")
    await server.until(lambda: len(ada.messages()) == 5)
    assert [incoming.press for incoming in listener.heard] == ["a", "b", "b", "a"]
