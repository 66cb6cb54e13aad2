"""The users of the chat get their receipts from the real bot, and each kind of violation is detected."""

from dataclasses import replace

import pytest

from bot.client import Submission
from bot.core.messages import Button
from tests.cards.course import mid_term
from tests.chaos.chat_users import ChatUser, Shown
from tests.chaos.chat_work import ChatWork

pytestmark = pytest.mark.slow


class Ada(ChatUser):
    def __init__(self, course):
        super().__init__("ada", "ada")
        self._course = course

    @property
    def messages(self):
        return [
            Shown(
                number,
                reply.text.plain,
                tuple((each.label, each.data) for row in reply.buttons for each in row),
            )
            for number, (chat, reply) in enumerate(self._course.place.said)
            if chat == "ada"
        ]

    async def say(self, text):
        await self._course.play(f"ada: {text}")

    async def press(self, message, label):
        await self._course.press("ada", Button(label, dict(message.buttons)[label]))


async def test_a_user_whose_press_is_refused_presses_again():
    async with mid_term() as course:
        work = ChatWork(Ada(course), "A7")
        await work.take_next_step()
        await course.play("ada.2: /submit A7 From the phone. | [Hand in]")
        for _press in range(2):
            await work.take_next_step()
        work.read_replies()
        assert list(work.receipts.values()) == [2]


async def test_lost_or_repeated_work_and_wrong_cards_are_reported():
    async with mid_term() as course:
        work = ChatWork(Ada(course), "A7")
        for _step in range(5):
            await work.take_next_step()
        (card,) = work.read_replies()
        ada = course.classroom.client.as_user(course.classroom.open_session("ada"))
        first, second = await ada.get_all(Submission, assignment_id="A7")

    def reported(submissions=(first, second), in_drafts=("text ada-2",)):
        return [violation.partition(":")[0] for violation in work.violations(submissions, in_drafts)]

    assert reported() == []
    assert reported(in_drafts=[]) == ["on a card, and lost"]
    assert reported([first]) == ["has a receipt, and is lost", "on a card, and lost"]
    assert reported([first, replace(second, text=f"{first.text}\n\n{second.text}")]) == ["applied twice"]
    assert reported([first, second, replace(second, text="other")]) == ["never handed in"]
    work.replies[-1] = replace(card, text=card.text.replace("attempt 2", "attempt 6"))
    assert reported() == ["a card contradicts itself"]
    stale = card.text.replace("attempt 2", "attempt 1").replace("attempt 3", "attempt 2")
    work.replies[-1] = replace(card, text=stale)
    assert reported() == ["a stale card after the receipt for attempt 2"]
