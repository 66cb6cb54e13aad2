"""Answers in words, from the message to the classroom."""

import re
from dataclasses import replace
from datetime import timedelta

import pytest
import pytest_asyncio

from bot.client import Quiz, Submission
from bot.core.engine import Engine
from bot.core.parsing.stated_passwords import without_stated_passwords
from tests.bot.commands.quizzes.quizzing import CLOSES, publish
from tests.bot.place import Chatting, as_shown
from tests.solo.outdated import refuse_writes_as_outdated

pytestmark = pytest.mark.slow

QUESTIONS = "Why one leader? (10 points)\n[essay]\n\nWho sends heartbeats?\n= leader"
FIRST, SECOND = "Two majorities share a server.", "That server votes only once in a term."


async def sign_in(chatting, chat="c1"):
    await chatting.say("/login ada", chat=chat)
    await chatting.say("correct horse ada", chat=chat)


@pytest_asyncio.fixture
async def ada(chatting: Chatting, registry, clock, chat):
    await publish(chat, questions=QUESTIONS)
    chatting.engine = Engine(chatting.place, registry, chatting.store, lambda: clock().timestamp())
    await sign_in(chatting)
    await chatting.say("/quiz A1")
    return chatting


@pytest_asyncio.fixture
async def stored(chat):
    """Reads the texts of the answers and of the drafts."""
    lms = (await chat("ada")).lms

    async def read():
        quiz = await lms.get(Quiz, "A1")
        return [each.text for each in quiz.answers], [each.text for each in quiz.drafts]

    return read


async def test_every_message_is_stored_and_none_goes_to_the_tutor(ada, stored, classroom):
    texts = [FIRST, "Why can there not be two leaders?", "status", "Long. " * 900 + "End.", "draft=x"]
    for count, text in enumerate(texts, start=1):
        await ada.say(text)
        assert await stored() == ([], texts[:count])
    assert "Question 2 of 2" in (await ada.press("Save my answer"))[0]
    await ada.say("client")
    await ada.say("`leader`")
    assert "Handed in" in (await ada.press("Save my answer"))[0]
    assert await stored() == (["\n\n".join(texts), "leader"], [])
    assert not classroom.kinds["ask"]


async def test_a_question_that_is_sent_to_the_tutor_leaves_the_essay(ada, stored, classroom):
    await ada.say(FIRST)
    await ada.say("What is a quorum?")
    await ada.press("Ask the tutor")
    assert (await stored(), classroom.kinds["ask"]) == (([], [FIRST]), 1)
    await ada.say("thanks")
    await ada.press("Remove “thanks”")
    assert await stored() == ([], [FIRST])


async def test_a_reply_can_be_continued_and_an_old_button_saves_nothing(ada, stored):
    await ada.hear(replace(ada.incoming(FIRST), reply_to=ada.place.ids[-1]))
    old = ada.button("Save my answer")
    await ada.say(SECOND)
    (reply,) = as_shown(await ada.hear(replace(ada.incoming(), press=old.data)))
    assert "Your answer has changed" in reply
    assert await stored() == ([], [FIRST, SECOND])


async def test_a_message_that_is_delivered_again_after_a_crash_is_stored_once(ada, stored):
    before, message = ada.store.load("c1"), ada.incoming(FIRST)
    await ada.hear(message)
    ada.store.save("c1", before)
    assert await ada.hear(message)
    assert await stored() == ([], [FIRST])


@pytest.mark.parametrize("place", ["c1", "another device"])
async def test_an_essay_continues_in_a_new_session(ada, stored, classroom, place):
    await ada.say(FIRST)
    await ada.say("/logout")
    await sign_in(ada, place)
    (reply,) = await ada.say(SECOND, chat=place)
    assert "[Ask the tutor]" in reply
    await ada.press("Use it for the quiz", place)
    assert (await stored(), classroom.kinds["ask"]) == (([], [FIRST, SECOND]), 0)


async def test_an_essay_that_waited_for_the_bot_reaches_the_instructors(ada, clock, chat, classroom):
    clock.time = CLOSES + timedelta(hours=1)
    for text in (FIRST, SECOND):
        (reply,) = as_shown(await ada.hear(replace(ada.incoming(text), sent_at=CLOSES.timestamp() - 60)))
        assert "your instructors have what you wrote" in reply
    assert f"{FIRST}\n\n{SECOND}" in (await (await chat("grace")).lms.get(Submission, "S2")).text
    assert not classroom.kinds["ask"]
    await ada.say("Why can there not be two leaders?")
    assert classroom.kinds["ask"] == 1


async def test_the_button_after_the_close_says_that_the_text_is_kept(ada, clock, stored):
    await ada.say(FIRST)
    clock.time = CLOSES + timedelta(seconds=90)
    assert "is kept" in (await ada.press("Save my answer"))[0]
    assert await stored() == ([], [FIRST])


async def test_the_student_learns_where_a_long_essay_was_cut(ada, stored):
    await ada.say("One")
    assert "not saved from here on: “End.”" in (await ada.say("word " * 3_999 + "End."))[0]
    assert await stored() == ([], ["One", "word " * 3_999])


async def test_an_essay_with_distress_is_stored_but_a_cry_for_help_is_not(ada, stored):
    await ada.say("I want to kill myself")
    essay = (
        "I want to kill myself. " + "With these words the narrator begins the second chapter. " * 4 + "End."
    )
    help_, card = await ada.say(essay)
    assert "talk to a person" in help_
    assert "is stored, and graders will see it unless you remove it" in card
    assert await stored() == ([], [essay])
    await ada.press(card.rpartition("[")[2].rstrip("]"))
    assert await stored() == ([], [])


@pytest.mark.parametrize("is_reply", [True, False])
async def test_a_text_waits_until_the_nodes_are_upgraded(ada, stored, monkeypatch, is_reply):
    with monkeypatch.context() as upgrade:
        refuse_writes_as_outdated(upgrade)
        message = replace(ada.incoming(FIRST), reply_to=ada.place.ids[-1] if is_reply else "")
        assert "need an upgrade. Nothing was saved" in as_shown(await ada.hear(message))[0]
    await ada.press("Try again")
    assert await stored() == ([], [FIRST])


MORE_TIME = "I am in hospital for my chemotherapy, can I get more time"


@pytest.mark.parametrize("is_essay", [True, False])
@pytest.mark.parametrize("text", [MORE_TIME, "ask the instructor anonymously: is this quiz unfair"])
async def test_a_message_for_an_instructor_is_stored_only_after_a_press(ada, stored, text, is_essay):
    if not is_essay:
        await ada.say(FIRST)
        await ada.press("Save my answer")
    assert "Not saved" in (await ada.say(text))[0]
    await ada.say("leader")
    await ada.say(text)
    assert (await stored())[1] == ["leader"]
    (reply,) = await ada.press("Use it for the quiz")
    assert (await stored())[1] == ["leader", text]
    assert is_essay or "replaced texts are kept" in reply


async def test_an_answer_that_looks_like_a_password_or_a_command_is_stored(ada, stored):
    await ada.say(FIRST)
    await ada.press("Save my answer")
    texts = ["sha256sum", "x^2+2*x+1", "login shell script", "password hashing", "show my grades"]
    for text in texts:
        await ada.say(text)
    assert await stored() == ([FIRST], texts)


async def test_a_text_is_stored_without_the_password_in_it(ada, stored):
    long = f"{SECOND} " * 6
    texts = {
        "my password is •••": "hunter2xyz",
        f"{long}My password is ••• btw": "hunter2xyz",
        f"{long}••• {FIRST}": "correct horse ada",
    }
    for text, password in texts.items():
        assert "in place of a password" in (await ada.say(text.replace("•••", password)))[-1]
        assert password not in repr(ada.store.load("c1"))
    assert "I did not keep it" in (await ada.say("correct horse ada"))[0]
    assert await stored() == ([], list(texts))


@pytest.mark.parametrize(
    "text",
    [
        "login ada <blue sky river>",
        "log in as bob with password <hunter2xyz>",
        "Mein Passwort lautet <blauer Himmel>",
        "pw: <hunter>",
        "pwd: <hunter2xyz>",
        "pwd: prints the working directory",
        "pass: does nothing",
        "Oh, <hunter2xyz> is my password.",
        "If my password is hashed, nobody can read it.",
        "My password is hashed with a salt, so a table does not help.",
        "password = sha256(word)",
        "Say my password is `123456`.",
        "`my password is 123456`",
    ],
)
def test_only_a_stated_password_is_hidden(text):
    assert without_stated_passwords(re.sub("[<>]", "", text), "ada") == re.sub("<.*>", "•••", text)


@pytest.mark.parametrize("place", ["c1", "another device"])
async def test_the_first_paragraph_of_a_quiz_is_no_question_in_a_new_session(ada, stored, classroom, place):
    await ada.say("/logout")
    await sign_in(ada, place)
    await ada.say("explain quorums", chat=place)
    await ada.press("Ask the tutor", place)
    await ada.say("What is a quorum?", chat=place)  # she has left the quiz with that press
    assert classroom.kinds["ask"] == 2
    await ada.say(FIRST, chat=place)
    await ada.press("Use it for the quiz", place)
    assert (await stored(), classroom.kinds["ask"]) == (([], [FIRST]), 2)


async def test_a_paragraph_that_finds_the_session_ended_is_stored_after_the_sign_in(ada, stored, client):
    await client.as_user(ada.store.load("c1").token).logout()
    await ada.say(FIRST)
    await sign_in(ada)
    await ada.say(SECOND)
    assert await stored() == ([], [FIRST, SECOND])


async def test_the_button_says_so_if_it_makes_a_timely_text_late(ada, clock):
    await ada.say("/login grace", chat="staff")
    await ada.say("correct horse grace", chat="staff")
    await ada.say(f"/changeassignment A1 cutoff {CLOSES + timedelta(days=2):%F}", chat="staff")
    await ada.press("Confirm", "staff")
    await ada.say(FIRST)
    clock.time = CLOSES + timedelta(hours=1)
    (reply,) = await ada.say("thanks")
    assert "[Save, and make the quiz late]" in reply
    assert "Save my answer" not in reply
    await ada.press("Remove “thanks”")
    assert "A further answer makes the whole quiz late" in (await ada.press("Save my answer"))[0]
    assert "[Save, and make the quiz late]" in (await ada.say("leader"))[0]


async def test_a_quiz_that_closes_after_its_due_date_names_both_before_the_first_answer(ada, clock):
    warning = "If you answer after the due date, the whole quiz counts as late."
    assert warning not in (await ada.say("/quiz A1"))[-1]
    await ada.say("/login grace", chat="staff")
    await ada.say("correct horse grace", chat="staff")
    await ada.say(f"/changeassignment A1 cutoff {CLOSES + timedelta(days=2):%F}", chat="staff")
    await ada.press("Confirm", "staff")
    clock.time = CLOSES + timedelta(hours=3)
    reply = (await ada.say("/quiz A1"))[-1]
    assert f"(3 hours ago) {warning}" in " ".join(reply.split())


async def test_a_request_has_its_own_button(ada, stored):
    await ada.say(MORE_TIME)
    _, reply = await ada.press("Ask for more time")
    assert reply.startswith("For Raft Until when?")
    assert await stored() == ([], [])


@pytest.mark.parametrize(
    ("sentence", "gets_help"),
    [("I do not want to live any more.", True), ("I kill the leader, and my followers time out.", False)],
)
async def test_distress_in_the_middle_of_an_essay_gets_help(ada, stored, sentence, gets_help):
    essay = " ".join([*[FIRST] * 20, sentence, *[SECOND] * 20])
    assert ("talk to a person" in "".join(await ada.say(essay))) == gets_help
    assert await stored() == ([], [essay])


async def test_a_long_cry_for_help_is_no_short_answer(ada, stored):
    await ada.say(FIRST)
    await ada.press("Save my answer")
    await ada.say("I want to kill myself. " + "I have not slept, and everything is too much for me. " * 4)
    assert await stored() == ([FIRST], [])


async def test_the_first_answer_after_the_due_date_needs_consent(ada, chat, clock):
    await publish(chat, questions="One?\n= 1\n\nTwo?\n= 2\n\nThree?\n= 3")
    await ada.say("/login grace", chat="staff")
    await ada.say("correct horse grace", chat="staff")
    await ada.say(f"/changeassignment A2 cutoff {CLOSES + timedelta(days=2):%F}", chat="staff")
    await ada.press("Confirm", "staff")
    clock.time = CLOSES - timedelta(minutes=2)
    await ada.say("/quiz A2")
    await ada.say("1")
    clock.time = CLOSES + timedelta(minutes=5)
    await ada.say("2")
    lms = (await chat("ada")).lms
    assert len((await lms.get(Quiz, "A2")).answers) == 1
    await ada.press("Save, and make the quiz late")
    await ada.say("3")
    assert [each.number for each in (await lms.get(Quiz, "A2")).answers] == ["1", "2", "3"]
