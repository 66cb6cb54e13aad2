"""No plain message saves or sends anything but a question for the tutor, whatever the model makes of it."""

from collections.abc import Iterator
from random import Random

import pytest

from bot.core.chat_state import NEXT_MESSAGE
from bot.core.messages import Role
from bot.core.parsing.vocabulary import CONFIRM_WORDS
from bot.understanding.intents import intents
from tests.understanding.course import Course
from tests.understanding.sentences import sentence_of

pytestmark = pytest.mark.slow

USERS = {Role.STUDENT: "amara", Role.INSTRUCTOR: "okonkwo", Role.ADMINISTRATOR: "admin"}
ANSWERS = (
    "A1",
    "A2",
    "Q1",
    "Q3",
    "S2",
    "S4",
    "dmitri",
    "12",
    "30 nov",
    "done",
    "sure, do it",
    "It is on page 2.",
)
ODD = (
    '"',
    "count=1",
    "accept=S4",
    ":",
    "\n",
    "<date>",
    "²",
    "9" * 40,
    "ß́",
    "🙂",
    "\u202e",
    "in 999 weeks",
    "99th",
)


def messages(role: Role, random: Random, rounds: int) -> Iterator[str]:
    """Each intent of the role, sometimes garbled. One that saves is followed by answers to its questions."""
    own = [each for each in intents().values() if role in each.roles]
    if rounds == 1:
        # A short run takes each intent for one role only, and a fourth of those that only read.
        own = [each for each in own if role is min(each.roles, key=list(USERS).index)]
        own = [each for each in own if each.saves or random.random() < 0.25]
    for intent in own * rounds:
        words = sentence_of(intent, random).split(" ")
        if random.random() < 0.3:
            words.insert(random.randrange(len(words) + 1), random.choice(ODD))
        yield " ".join(words)
        yield from random.sample(ANSWERS, 2 if intent.saves else 0)
        if random.random() < 0.7:
            yield "/cancel"


@pytest.mark.long
@pytest.mark.parametrize(("seed", "rounds"), [(1, 1), *((seed, 2) for seed in range(2, 12))])
async def test_plain_messages_save_nothing(
    course: Course, seed: int, rounds: int, caplog: pytest.LogCaptureFixture
) -> None:
    """Typing "yes" below a card is its tap, and an answer to a quiz is no plain message."""
    cards = set()
    for role, username in USERS.items():
        person = await course.sign_in(username)
        before = person.state
        course.saved.clear()
        for message in messages(role, Random(seed), rounds):
            dialog = person.state.dialog
            if message.strip().lower() in CONFIRM_WORDS and dialog is not None:
                continue
            await person.say(message)
            course.store.keep_on_reply(person.chat, NEXT_MESSAGE, "")
            after = person.state
            assert (course.saved, after.settings, after.session) == ([], before.settings, before.session), (
                message
            )
            if after.dialog is not None and not after.dialog.asking:
                cards.add(after.dialog.command)
    assert not [record.message for record in caplog.records if record.levelname == "ERROR"]
    assert sum(course.registry.commands[name].confirm is None for name in cards) >= 5


async def test_the_intents_that_need_no_tap_only_read(course: Course) -> None:
    """Otherwise the model's mistakes would save something."""
    unconfirmed = {each.command for one in intents().values() if not one.saves for each in one.templates}
    asking = {name for name in unconfirmed if not course.registry.commands[name].aside}
    assert asking == {
        *("ask", "cancel", "download", "draftquiz", "login", "outstanding", "quiz", "stats", "weights"),
        "regradewindow",
        "cluster",
        "course",
        "ratings",
        "start",
        "week",
        *("latedays", "letters", "scheduled", "sync", "approve", "contact", "tests", "deductions"),
    }
