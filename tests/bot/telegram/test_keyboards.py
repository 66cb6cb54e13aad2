"""A reply shows about three actions, and loses those that are spent."""

from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path
from unittest.mock import Mock

import pytest

from bot.adapters.telegram import rate_limits, shown_messages
from bot.client import LivePoll, QuizQuestion
from bot.commands.polls import cards
from bot.core.blocks import Listing, Row
from bot.core.messages import Button, Delivery, Incoming, Reply
from bot.core.richtext import plain
from bot.replies import button, card, pager_buttons
from bot.replies.notices import notification_card
from tests.bot.telegram.people import Person
from tests.bot.telegram.protocol import BotMessage, flood
from tests.bot.telegram.running import Listener, adapter_for, running
from tests.bot.telegram.server import BotApiServer

ACTIONS = [button(name, name.lower(), "A1") for name in ("Grade", "Change", "Extend", "Export", "Withdraw")]
LABELS = [each.label for each in ACTIONS]
FOLDED = [*LABELS[:3], "More…"]
ESSAY = card("Essay", buttons=ACTIONS)


async def show(listener: Listener, person: Person, reply: Reply) -> BotMessage:
    await listener.adapter.send(str(person.chat), reply)
    return person.messages()[-1]


async def test_more_shows_all_actions_in_the_same_message(listener: Listener, ada: Person) -> None:
    message = await show(listener, ada, ESSAY)
    assert message.labels == FOLDED
    ada.tap(message, "More…")
    await ada.unfold(message)  # a second tap
    assert (message.labels, message.versions) == (LABELS, ["Essay"])
    ada.tap(message, "Withdraw")
    await ada.hears("heard withdraw:A1")
    assert len(listener.heard) == 1


async def test_only_plain_actions_are_hidden(listener: Listener, ada: Person) -> None:
    rows = Listing([Row(name, button=button(name, "open", name)) for name in "abcde"])
    answers = [Button("Confirm", "confirm:1"), Button("Cancel", "cancel:1"), Button("Undo", "undo:change=1")]
    buttons = [*ACTIONS[:4], ACTIONS[4].primary, *answers]
    message = await show(
        listener, ada, card("List", rows, buttons=buttons, pager=pager_buttons(1, True, "list"))
    )
    assert message.labels == [
        *"abcde",
        "Grade",
        "Change",
        "Withdraw",
        "Confirm",
        "Cancel",
        "Undo",
        "Next ▶",
        "More…",
    ]


@pytest.mark.parametrize(
    "reply",
    [card("Essay", buttons=ACTIONS[:4]), replace(ESSAY, is_notification=True), ESSAY.answered_by("quiz:A1")],
    ids=["four actions", "notification", "lasting question"],
)
async def test_these_replies_show_all_buttons(listener: Listener, ada: Person, reply: Reply) -> None:
    assert (await show(listener, ada, reply)).labels == LABELS[: len(reply.buttons)]


async def test_a_lecturer_sees_all_steps_of_a_poll(
    listener: Listener, ada: Person, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(cards, "page_address", lambda _chat: "https://course.example/")
    closed = LivePoll(
        id="L1",
        question=QuizQuestion(text="Who leads?", choices=("One", "All")),
        lecture_id="D1",
        closes_at=datetime(2027, 1, 4, tzinfo=UTC),
        has_code=True,
        hides_answer=True,
        next_question=2,
    )
    message = await show(listener, ada, cards.poll_card(Mock(), closed))
    assert message.labels == ["Projector view", *cards.steps_of(closed).values()]


async def test_after_a_restart_more_is_an_old_button_and_the_others_stay(
    server: BotApiServer, ada: Person, tmp_path: Path
) -> None:
    first, second = (Listener(adapter_for(server, tmp_path)) for _run in range(2))
    async with running(first.adapter.run(first.handle), server):
        message = await show(first, ada, ESSAY)
    async with running(second.adapter.run(second.handle), server):
        ada.tap(message, "More…")
        await ada.hears("heard unfold:")
        await server.until(lambda: message.labels_now == LABELS[:3])


async def test_more_outlasts_many_notifications(
    server: BotApiServer, ada: Person, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(shown_messages, "MESSAGES_MAX", 1)
    listener = Listener(adapter_for(server, tmp_path))
    async with running(listener.adapter.run(listener.handle), server):
        message = await show(listener, ada, ESSAY)
        await show(listener, ada, notification_card("News"))
        await ada.unfold(message)
    assert message.labels == LABELS


async def test_a_finished_reply_stays_unfolded(listener: Listener, ada: Person) -> None:
    message = await show(listener, ada, ESSAY)
    await ada.unfold(message)
    finished = replace(ESSAY, text=plain("In short"), delivery=Delivery(finishes=True))
    await listener.adapter.edit(str(ada.chat), str(message.id), finished)
    assert (message.text, message.labels) == ("In short", LABELS)


async def test_the_next_reply_removes_shortcuts_and_what_it_repeats(
    server: BotApiServer, listener: Listener, ada: Person
) -> None:
    news = await show(listener, ada, notification_card("News", buttons=((button("Grades", "grades"),),)))
    message = await show(listener, ada, card("Essay", buttons=[*ACTIONS[:2], button("Help", "help")]))
    await show(listener, ada, card("Next", buttons=ACTIONS[:1]))
    await server.until(lambda: message.labels_now == ["Change"])
    assert news.labels_now == ["Grades"]
    ada.tap(message, "Help")
    await ada.hears("heard help")


async def test_an_action_goes_once_it_has_saved_something(
    server: BotApiServer, listener: Listener, ada: Person
) -> None:
    async def answer(incoming: Incoming) -> None:
        await show(listener, ada, Reply(plain(incoming.press), saved=incoming.press == "change:A1"))

    listener.answer = answer
    message = await show(listener, ada, ESSAY)
    for label in ("Grade", "Change"):
        ada.tap(message, label)
        await ada.hears(label.lower())
    await server.until(lambda: message.labels_now == ["Grade", "Extend", "More…"])


async def test_a_busy_bot_leaves_spent_actions(
    listener: Listener, ada: Person, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def is_busy(self: object) -> bool:
        return False

    monkeypatch.setattr(rate_limits.RateLimiter, "admits_sign", is_busy)
    reply = card("Essay", buttons=[button("Help", "help")])
    message = await show(listener, ada, reply)
    await show(listener, ada, reply)
    await listener.adapter.edit(str(ada.chat), str(message.id), reply)  # it would wait for a removal
    assert (message.labels_now, message.versions) == (["Help"], ["Essay"])


async def test_a_delayed_removal_does_not_bring_back_the_buttons_of_an_earlier_page(
    server: BotApiServer, listener: Listener, ada: Person
) -> None:
    message = await show(listener, ada, card("Page 1", buttons=[ACTIONS[0], button("Help", "help")]))
    server.fail("editMessageReplyMarkup", flood(1))
    await show(listener, ada, card("Next"))
    await listener.adapter.edit(str(ada.chat), str(message.id), card("Page 2", buttons=ACTIONS[1:2]))
    await server.until(lambda: len(server.called("editMessageReplyMarkup")) == 2)
    assert message.labels_now == ["Change"]
