"""A question and a reply have room for a program and its traceback."""

from pathlib import Path

import pytest

from bot.client import FaqEntry, Thread
from tests.bot.commands.questions.asking import ask_about_sourdough, instructor, last_reply
from tests.bot.everybody import conversations
from tests.long_question import LONG_QUESTION, PROGRAM
from tests.solo.real_tutor import real_tutor

pytestmark = pytest.mark.slow


async def test_every_command_stores_it_whole_and_lists_and_notifications_stay_short(tmp_path: Path) -> None:
    async with conversations(tmp_path) as everybody:
        await everybody.sign_in("ada", "grace")
        await everybody.say("ada", f"/ask instructor {LONG_QUESTION}")
        for command in ("/post", "/personal"):
            await everybody.say("ada", f"{command} {LONG_QUESTION}")
            await everybody.say("ada", "yes")
        await everybody.hears("grace", "Personal message from Ada")
        for line in ("/inbox", "/questions", "/answer Q1 faq=yes Add the recipe.", "yes", "/faq"):
            await everybody.say("grace", line)
        (card,) = [reply.text.plain for reply in everybody.told("grace") if len(reply.text.plain) >= 2_500]
        assert "add it to the FAQ?" in card and LONG_QUESTION in card
        alan = await instructor(everybody)
        assert [thread.posts[0].text for thread in await alan.threads(10)] == 3 * [LONG_QUESTION]
        await everybody.say("grace", "/rephrase Q1 Why does my -> Why does this")
        await everybody.say("grace", "yes")
        assert (await alan.get(FaqEntry, "Q1")).question == LONG_QUESTION.replace("does my", "does this")


async def test_a_student_replies_with_it_and_the_notifications_stay_short(tmp_path: Path) -> None:
    async with conversations(tmp_path) as everybody:
        await everybody.sign_in("ada", "grace")
        await everybody.say("ada", "/ask instructor Why does my program fail?")
        for sender, command in (("ada", "/personal I am stuck."), ("grace", "/message ada Paste the error.")):
            await everybody.say(sender, command)
            await everybody.say(sender, "yes")
        alan = await instructor(everybody)
        headlines = {"Q1": "has a follow-up", "Q2": "adds to a personal message", "Q3": "has replied"}
        for thread_id, headline in headlines.items():
            await everybody.say("ada", f"/followup {thread_id} {LONG_QUESTION}")
            assert (await alan.get(Thread, thread_id)).posts[-1].text == LONG_QUESTION
            await everybody.hears("grace", headline)
        await everybody.say("grace", "/inbox")
        assert max(len(reply.text.plain) for reply in everybody.told("grace")) < 2_500


@pytest.mark.parametrize(
    ("question", "reply"),
    [
        (LONG_QUESTION, "I found nothing about this"),
        (f"{PROGRAM}\nWhat is sourdough?", "Sourdough is a dough"),
    ],
    ids=["traceback", "code"],
)
async def test_the_tutor_answers_a_pasted_one_and_the_staff_get_all_of_it(
    tmp_path: Path, question: str, reply: str
) -> None:
    async with conversations(tmp_path, real_tutor) as everybody:
        await ask_about_sourdough(everybody)
        await everybody.sign_in("linus")
        await everybody.say("linus", question)
        await everybody.press("linus", "Get help")
        assert reply in last_reply(everybody, "linus")
        await everybody.say("linus", "/ask tutor what is the crust")
        assert "brown outside" in last_reply(everybody, "linus")
        await everybody.say("linus", '/followup Q2 ""')
        await everybody.hears("grace", "asks for an instructor")
        assert (await (await instructor(everybody)).get(Thread, "Q2")).posts[0].text == question
