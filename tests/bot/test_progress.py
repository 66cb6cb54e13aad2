"""Buttons disappear when their question is answered, waiting files are marked, and edits are noticed."""

from dataclasses import replace

import pytest

from bot.core.chat_state import ChatState, Dialog
from bot.core.declarations.running_chat import Host
from bot.core.messages import FileRef, Mark, Reply
from bot.core.richtext import plain
from bot.core.turn.conversation import ChatConversation
from bot.replies.several_messages import send_once
from tests.bot.place import Chatting, registry

pytestmark = pytest.mark.slow


async def test_a_typed_answer_removes_the_buttons_of_its_question(chatting: Chatting) -> None:
    await chatting.sign_in("grace")
    assert await chatting.say("/grade") == ["Which submission? [S1 by Ada] [S2 by Linus]"]
    question = chatting.place.ids[-1]
    await chatting.say("/show S1")
    assert chatting.place.without_buttons == []
    await chatting.say("S1")
    assert chatting.place.without_buttons == [question]
    await chatting.say("18")
    assert chatting.place.without_buttons == [question]


async def test_a_replaced_or_expired_question_loses_its_buttons(chatting: Chatting) -> None:
    await chatting.sign_in("grace")
    await chatting.say("/grade")
    first = chatting.place.ids[-1]
    await chatting.say("/grade")
    second = chatting.place.ids[-1]
    chatting.now += 601
    chatting.restart()
    await chatting.say("/show S1")
    assert chatting.place.without_buttons == [second]
    assert first != second


async def test_files_are_marked_while_they_wait(chatting: Chatting) -> None:
    """Not one that is too large."""
    await chatting.sign_in("ada")
    sent = [chatting.incoming("", name) for name in ("1.jpg", "2.jpg")]
    await chatting.say("/handin A1")
    for incoming in sent:
        await chatting.hear(incoming)
    large = FileRef("film.mp4", "video/mp4", chatting.place.capabilities.download_bytes_max + 1, "film")
    await chatting.hear(replace(chatting.incoming(), files=(large,)))
    assert chatting.place.marks == {each.message: Mark.RECEIVED for each in sent}
    await chatting.press("Remove 2.jpg")
    assert chatting.place.marks[sent[1].message] is Mark.NONE
    await chatting.say("/cancel")
    assert chatting.place.marks[sent[0].message] is Mark.RECEIVED
    await chatting.press("Delete the draft")
    assert chatting.place.marks[sent[0].message] is Mark.NONE


async def test_an_edit_is_pointed_out_if_the_old_text_was_saved(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    saved, other = chatting.incoming("/handin A1 Two."), chatting.incoming("/start")
    await chatting.hear(saved)
    await chatting.press("Confirm")
    await chatting.hear(other)
    chatting.restart()
    edited = [replace(each, request_id=f"{each.request_id} edited", edited=True) for each in (saved, other)]
    (reply,) = await chatting.hear(replace(edited[0], text="/handin A1 Three."))
    assert "The old version stays saved" in reply.text.plain
    assert await chatting.hear(replace(edited[1], text="/logout")) == []


async def test_an_edit_changes_the_text_of_a_draft(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    first, second = chatting.incoming("/handin A1 One.", "1.jpg"), chatting.incoming("Too.")
    await chatting.hear(first)
    await chatting.hear(second)

    async def edit(message: str, text: str) -> str:
        edited = replace(chatting.incoming(text), message=message, edited=True)
        (reply,) = await chatting.hear(edited)
        return reply.text.plain

    assert await edit(second.message, "Two.") == "A1 with 1.jpg, One.\n\nTwo.?"
    assert await edit(first.message, "/handin A1 First.") == "A1 with 1.jpg, First.\n\nTwo.?"
    assert "I could not apply your edit" in await edit(first.message, "/handin A2 First.")
    await chatting.say("/submit")
    assert await edit(second.message, "2.") == "A1 with 1.jpg, First.\n\n2.?"
    assert (await edit(second.message, "2" * 41)).startswith("At most 40 characters. I could not apply")
    assert await chatting.say("A2") == ["Send files, then Done. [Done]"]
    assert await chatting.press("Confirm") == ["Done: handin A1 First. 2. 1.jpg"]


async def test_a_sticker_is_answered_at_a_question(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    await chatting.say("/handin", "1.jpg")
    (reply,) = await chatting.hear(replace(chatting.incoming(), unreadable=True))
    assert (
        reply.text.plain == "I can only read plain text, photos and files.\nWhich assignment?\n1 file so far"
    )


async def test_several_messages_go_on_where_the_bot_stopped(chatting: Chatting) -> None:
    saved = [ChatState()]
    for count in (2, 3):  # the bot stops after the second message, and then runs the command again
        conversation = ChatConversation(
            registry(chatting.classroom),
            chatting.place,
            chatting.incoming("/show"),
            saved[-1],
            Host(saved.append),
        )
        conversation.running = Dialog("show", "0123", "grace", 0.0)
        for number in range(count):
            await send_once(conversation, number + 1, Reply(plain(f"Question {number + 1}")))
    said = [reply.text.plain for _, reply in chatting.place.said]
    assert said == ["Question 1", "Question 2", "Question 3"]
