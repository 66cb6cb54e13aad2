"""A user of the chat hands in one text after another. The cards and receipts are checked afterwards."""

import asyncio
import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from hashlib import sha256
from random import Random

from bot.client import Submission
from tests.chaos.chat_users import ChatUser, Shown
from tests.waiting import eventually

REPLY_SECONDS = 30.0
THINK_SECONDS = (1.0, 2.5)
NEXT_STEPS = ("Hand in", "Add to the draft", "Check now")
"""The labels of the buttons that lead to a receipt."""
NOT_STORED = "could not store all of your drafts"
NEWS = re.compile(r"News \d+\.")
_OFFERED = re.compile(r"Hand in .*, attempt (\d+)\?")
_REPLACED = re.compile(r"This replaces your attempt (\d+)")
_RECEIPT = re.compile(r"Handed in [^\n]*?, attempt (\d+).*Receipt:? (S\d+)-", re.DOTALL)


class ChatWork:
    """Nobody else may hand in for `assignment`."""

    def __init__(self, user: ChatUser, assignment: str) -> None:
        self.user = user
        self.assignment = assignment
        self.replies: list[Shown] = []
        """Every version of a message that the user has read, without the announcements."""
        self.receipts: dict[str, int] = {}
        """The number of the attempt, by the id of its submission."""
        self._attempts_before: dict[str, int] = {}
        """For each text, the newest attempt with a receipt when the text was sent."""

    async def keep_handing_in(self, seed: int) -> None:
        """Until it is cancelled."""
        random = Random(f"{self.user.name} {seed}")
        while True:
            with suppress(TimeoutError):
                async with asyncio.timeout(REPLY_SECONDS):
                    await self.take_next_step()
                    await eventually(self._unread, REPLY_SECONDS)
            await asyncio.sleep(random.uniform(*THINK_SECONDS))

    async def take_next_step(self) -> None:
        """Answers the newest unread card or question, or else hands in a new text, mostly on the sheet."""
        for reply in reversed(self.read_replies()):
            for label, _data in reply.buttons:
                if label in NEXT_STEPS:
                    await self.user.press(reply, label)
                    return
        text = f"text {self.user.name}-{len(self._attempts_before)}"
        self._attempts_before[text] = max(self.receipts.values(), default=0)
        uses_sheet = len(self._attempts_before) % 3 > 0
        if not (uses_sheet and await self.user.hand_in_on_sheet(self.assignment, text)):
            await self.user.say(f"/submit {self.assignment} {text}")

    def read_replies(self) -> list[Shown]:
        """Returns those that are new or changed."""
        unread = self._unread()
        self.replies += unread
        for reply in unread:
            if receipt := _RECEIPT.search(reply.text):
                self.receipts[receipt[2]] = int(receipt[1])
        return unread

    def _unread(self) -> list[Shown]:
        read = set(self.replies)
        return [each for each in self.user.messages if each not in read and not NEWS.search(each.text)]

    def violations(self, submissions: Sequence[Submission], in_drafts: Iterable[str]) -> Iterator[str]:
        attempts = {each.id: each.attempt for each in submissions}
        for submission_id, attempt in self.receipts.items():
            if attempts.get(submission_id) != attempt:
                yield f"has a receipt, and is lost: {submission_id}, attempt {attempt}"
        handed_in = Counter(text for each in submissions for text in each.text.split("\n\n"))
        for text, times in handed_in.items():
            if times > 1:
                yield f"applied twice: {text}"
            if text not in self._attempts_before:
                yield f"never handed in: {text}"
        for each in submissions:
            if any(file.sha256 != sha256(each.text.encode()).hexdigest() for file in each.files):
                yield f"has the file of other work: {each.id}"
        stored = {*handed_in, *in_drafts}
        for reply in self.replies:
            if offered := _OFFERED.search(reply.text):
                yield from self._card_violations(reply.text, int(offered[1]), stored)

    def _card_violations(self, card: str, attempt: int, stored: set[str]) -> Iterator[str]:
        replaced = _REPLACED.search(card)
        if replaced and int(replaced[1]) != attempt - 1:
            yield f"a card contradicts itself: {card!r}"
        for text in sorted(self._attempts_before.keys() & card.splitlines()):
            if attempt <= self._attempts_before[text]:
                yield f"a stale card after the receipt for attempt {self._attempts_before[text]}: {card!r}"
            if text not in stored and NOT_STORED not in card:
                yield f"on a card, and lost: {text}"
