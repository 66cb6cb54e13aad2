"""The steps of a dialog share one message, and nothing that the user may need later is replaced."""

from dataclasses import replace

import pytest

from bot.adapters.telegram import double_taps, last_replies
from bot.core.declarations.understanding import Signs
from bot.understanding import lazy_reader
from tests.bot.telegram.chatting import Chatting
from tests.bot.telegram.course import enter, set_assignment
from tests.bot.telegram.people import Person
from tests.bot.telegram.protocol import BotMessage, Refusal
from tests.bot.telegram.server import BotApiServer

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("chatting")]


async def announcement_card(grace: Person) -> BotMessage:
    await enter(grace, "grace")
    grace.say("/announce The lab starts at ten.")
    return await grace.hears("Send this announcement")


async def confirms_below(server: BotApiServer, grace: Person, card: BotMessage) -> None:
    grace.tap(card, "Confirm")
    assert await grace.hears("Sent announcement") is not card
    await server.until(lambda: card.rows_now == [])
    assert len(card.versions) == 1


async def test_pressed_steps_share_a_message_and_a_typed_answer_begins_the_next(grace: Person) -> None:
    await set_assignment(grace)
    published = grace.messages()[-1]
    grace.say("/changeassignment Elections")
    question = await grace.hears("What do you want to change?")
    assert "More…" not in question.labels
    grace.tap(question, "Points")
    assert await grace.hears("How many points") is question
    grace.say("12")
    card = await grace.hears("Change Elections?")
    grace.tap(card, "Confirm")
    assert await grace.hears("Changed Elections") is card
    assert grace.messages()[-3:] == [published, question, card]
    assert (len(published.versions), "Undo" in card.labels_now) == (2, True)


async def test_a_second_tap_on_the_earlier_step_leaves_the_buttons_of_the_next(
    server: BotApiServer, chatting: Chatting, grace: Person
) -> None:
    await set_assignment(grace)
    grace.say("/changeassignment Elections")
    question = await grace.hears("What do you want to change?")
    as_first_shown = replace(question)
    await chatting.handled(grace.tap(question, "Late penalty"))
    assert question.rows not in ([], as_first_shown.rows)
    await chatting.handled(grace.tap(as_first_shown, "Late penalty"))
    await server.until(lambda: [text for _, text in server.notices if "no longer works" in text])
    grace.say("/whoami")
    await grace.hears("Signed in as grace")
    assert question.rows_now == question.rows


async def test_a_double_tap_does_not_press_a_button_that_has_just_appeared(
    chatting: Chatting, grace: Person, monkeypatch: pytest.MonkeyPatch
) -> None:
    card = await announcement_card(grace)
    monkeypatch.setattr(double_taps, "DOUBLE_TAP_SECONDS", 3600.0)
    await chatting.handled(grace.tap(card, "Confirm"))
    messages = len(grace.messages())
    grace.tap(card, "Undo")
    await chatting.handled(grace.say("/whoami"))
    assert (len(grace.messages()), "Undo" in card.labels_now) == (messages + 1, True)
    monkeypatch.setattr(double_taps, "DOUBLE_TAP_SECONDS", 0.0)
    await chatting.handled(grace.tap(card, "Undo"))
    assert len(grace.messages()) > messages + 1


async def test_quick_taps_on_buttons_that_were_there_before_all_count(
    chatting: Chatting, ada: Person, monkeypatch: pytest.MonkeyPatch
) -> None:
    await enter(ada, "ada")
    ada.say("/settings")
    settings = await ada.hears("Settings of this chat")
    ada.say("/post What is a term?")
    card = await ada.hears("What is a term?")
    monkeypatch.setattr(double_taps, "DOUBLE_TAP_SECONDS", 3600.0)
    await chatting.handled(ada.tap(card, "Cancel"))
    ada.tap(settings, "Mute")
    await ada.hears("Changed the settings")


async def test_an_old_button_does_not_replace_the_result(chatting: Chatting, grace: Person) -> None:
    card = await announcement_card(grace)
    as_first_shown = replace(card)
    for label in ("Confirm", "Cancel", "Confirm"):
        await chatting.handled(grace.tap(as_first_shown, label))
    await chatting.handled(grace.tap(card, "Undo"))
    assert [each.split()[0] for each in card.versions] == ["Send", "Sent"]


async def test_a_card_that_cannot_be_edited_gets_a_new_message(server: BotApiServer, grace: Person) -> None:
    server.fail("editMessageText", Refusal(400, "Bad Request: message can't be edited"))
    await confirms_below(server, grace, await announcement_card(grace))


async def test_a_result_comes_below_a_later_notification(
    server: BotApiServer, ada: Person, grace: Person
) -> None:
    card = await announcement_card(grace)
    await enter(ada, "ada")
    ada.say("/ask instructor Is a term a period?")
    await grace.hears("Is a term a period?")
    await confirms_below(server, grace, card)


async def test_a_slow_result_is_a_new_message(
    server: BotApiServer, grace: Person, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(last_replies, "WATCHING_SECONDS", 0.0)
    await confirms_below(server, grace, await announcement_card(grace))


async def test_a_card_with_the_tutors_passage_stays(ada: Person, grace: Person) -> None:
    await enter(grace, "grace")
    page = b"# Elections\n\nA leader is elected by a majority of the servers in a term.\n"
    grace.send_file("raft.md", page, caption="/upload notify=no")
    await grace.hears("Published")
    await enter(ada, "ada")
    ada.say("/ask instructor How is a leader elected by a majority?")
    card = await ada.hears("The tutor found this in the course")
    ada.tap(card, "Cancel")
    await ada.hears("Cancelled")
    assert "majority of the servers" in card.text


async def test_a_card_with_a_helpline_stays(ada: Person, monkeypatch: pytest.MonkeyPatch) -> None:
    await enter(ada, "ada")
    monkeypatch.setattr(lazy_reader, "_signs_in", lambda *_args: Signs("en", are_weak=True))
    ada.say("/post This week is too much for me.")
    card = await ada.hears("findahelpline.com")
    ada.tap(card, "Cancel")
    await ada.hears("Cancelled")
    assert "findahelpline.com" in card.text


async def test_a_switch_leaves_its_buttons_to_the_new_settings(server: BotApiServer, ada: Person) -> None:
    await enter(ada, "ada")
    ada.say("/settings")
    before = await ada.hears("Settings of this chat")
    ada.tap(before, "Mute")
    assert "Unmute" in (await ada.hears("Changed the settings")).labels
    await server.until(lambda: before.rows_now == [])
