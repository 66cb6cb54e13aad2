"""Questions of a quiz are polls in Telegram, and votes are answers."""

import time

import pytest

from bot.client import Grade, LmsClient
from bot.client.writing import post_request
from tests.bot.telegram.course import enter
from tests.bot.telegram.markup import Entity
from tests.bot.telegram.people import Person
from tests.bot.telegram.protocol import Refusal
from tests.bot.telegram.server import BotApiServer
from tests.lms_cluster.classroom.quizzes.draws import drawn
from tests.world import sign_in

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("chatting")]

QUESTIONS = """
Who elects a leader?
- the client
* a majority
What does every term have?
[x] a number
[ ] two leaders
[x] at most one leader
How many of 5 servers can fail?
= 2"""


async def set_quiz(grace: Person, options: str = "") -> None:
    await enter(grace, "grace")
    grace.say(f'/newquiz "Raft basics" +2h {options}{QUESTIONS}')
    grace.tap(await grace.hears("Publish the quiz"), "Confirm")
    await grace.hears("Published")


async def test_each_vote_is_an_answer_and_the_right_one_stays_hidden(
    server: BotApiServer, ada: Person, grace: Person, client: LmsClient
) -> None:
    await set_quiz(grace)
    await enter(ada, "ada")
    ada.say("/quiz")
    first = await ada.hears("Who elects a leader?")
    assert (first.poll["type"], first.poll["is_anonymous"], first.poll["allows_revoting"]) == (
        "regular",
        False,
        False,
    )
    ada.vote(first, 1)
    second = await ada.hears("What does every term have?")
    assert second.poll["allows_multiple_answers"]
    ada.vote(second, 0, 2)
    await ada.hears("How many of 5 servers can fail?")
    ada.say("3")
    await ada.hears("Raft basics, 2 / 3")
    assert all("correct_option_ids" not in call for call in server.called("sendPoll"))
    (grade,) = await client.as_user(await sign_in(client, "ada")).get_all(Grade)
    assert grade.points == 2


async def test_a_button_below_a_poll_goes_back(ada: Person, grace: Person) -> None:
    await set_quiz(grace)
    await enter(ada, "ada")
    ada.say("/quiz")
    ada.vote(await ada.hears("Who elects a leader?"), 0)
    ada.tap(await ada.hears("What does every term have?"), "◀ Previous")
    ada.vote(await ada.hears("Your answer: the client"), 1)
    await ada.hears("Saved: a majority")


async def test_a_typed_answer_closes_its_poll_and_a_late_vote_answers_its_own_question(
    server: BotApiServer, ada: Person, grace: Person
) -> None:
    await set_quiz(grace)
    await enter(ada, "ada")
    ada.say("/quiz")
    first = await ada.hears("Who elects a leader?")
    ada.say("b")
    second = await ada.hears("What does every term have?")
    await server.until(lambda: first.poll["is_closed"])
    # The vote was sent before the poll was closed.
    ada.vote(first, 0)
    third = await ada.hears("Not saved: question 1 has an answer. To change it, go back to it.")
    await server.until(lambda: second.poll["is_closed"])
    ada.vote(third, 0, 2)
    await ada.hears("How many of 5 servers can fail?")
    ada.say("2")
    await ada.hears("Raft basics, 3 / 3")
    assert not third.poll["is_closed"]


async def test_a_practice_quiz_has_native_quiz_polls(ada: Person, grace: Person) -> None:
    await set_quiz(grace, "practice=yes ")
    await enter(ada, "ada")
    ada.say("/quiz")
    first = await ada.hears("Who elects a leader?")
    assert (first.poll["type"], first.poll["correct_option_ids"]) == ("quiz", [1])


async def test_a_poll_that_telegram_rejects_becomes_buttons(
    server: BotApiServer, ada: Person, grace: Person
) -> None:
    await set_quiz(grace)
    await enter(ada, "ada")
    server.fail("sendPoll", Refusal(400, "Bad Request: POLL_UNSUPPORTED"))
    ada.say("/quiz")
    question = await ada.hears("Who elects a leader?")
    ada.say("b")
    await ada.hears("What does every term have?")
    await server.until(lambda: question.rows_left == [])


async def toast(server: BotApiServer, text: str) -> None:
    await server.until(lambda: text in dict(server.notices).values())


async def test_the_polls_of_a_lecture_share_one_message_and_a_tap_adds_none(
    server: BotApiServer, ada: Person, grace: Person
) -> None:
    await enter(ada, "ada")
    await enter(grace, "grace")
    grace.say("/poll Who leads? one / all")
    message = await ada.hears("Who leads?")
    ada.tap(message, "b")
    await toast(server, "Your vote: b\nYou are marked present.")
    grace.say("/poll Who follows? one / all code=yes")
    await server.until(lambda: "Who follows?" in message.text)
    assert ada.messages()[-1] is message
    ada.tap(message, "a")
    await toast(server, "Your vote: a\nYou are marked present.")


async def test_attendance_is_ticked_in_one_message(server: BotApiServer, grace: Person) -> None:
    await enter(grace, "grace")
    grace.say("/takeattendance")
    message = await grace.hears("Choose those who are present")
    for name in ("Ada", "Ada", "Edsger"):  # faster than the message changes
        grace.tap(message, name)
    await server.until(lambda: "2 of 3 present" in message.text)
    grace.tap(message, "✅ Ada")
    await server.until(lambda: "1 of 3 present" in message.text)
    grace.tap(message, "Mark the rest present")
    await server.until(lambda: "2 of 3 present" in message.text)
    assert grace.messages()[-1] is message


async def test_a_tap_asks_for_the_room_code(ada: Person, grace: Person) -> None:
    await enter(ada, "ada")
    await enter(grace, "grace")
    grace.say("/poll Who leads? one / all code=yes")
    code = (await grace.hears("Room code")).text[-4:]
    ada.tap(await ada.hears("Who leads?"), "a")
    await ada.hears("type the room code")
    ada.say("0000")
    await ada.hears("That is not the room code.")
    for _again in range(2):
        ada.say(code)
        await ada.hears("You are marked present.")


async def test_in_a_group_a_practice_quiz_is_asked_anonymously(
    server: BotApiServer, ada: Person, grace: Person
) -> None:
    await enter(ada, "ada")
    await set_quiz(grace, "practice=yes")
    in_group = Person(server, 1002, group=-77)
    in_group.say("/linkgroup")
    await in_group.hears("now linked")
    in_group.say("/groupquiz A1")
    await in_group.hears("Nobody sees who chose what")
    said = in_group.messages()
    voter, asked = (
        Person(server, ada.chat, group=-77),
        next(each for each in said if "Who elects" in each.text),
    )
    voter.tap(asked, "b", expired=True)
    voter.tap(asked, "a")
    await toast(server, "Your vote: a\na 100% · b 0% ✓")
    assert in_group.messages() == said
    assert not any("Who elects" in each.text for each in ada.messages())
    (number,) = [message for message in in_group.messages() if "How many of 5" in message.text]
    assert Entity("spoiler", "2") in number.entities


async def test_a_group_gets_no_question_that_students_draw_or_start(
    server: BotApiServer, grace: Person, client: LmsClient
) -> None:
    for minutes in (0, 10):
        new = drawn(limit_minutes=minutes)
        new.quiz.practice = True
        new.due.seconds = new.cutoff.seconds = int(time.time()) + 3600
        await client.as_user(await sign_in(client, "grace"))._post(
            post_request(f"practice {minutes}", new, "quiz")
        )
    await enter(grace, "grace")
    in_group = Person(server, 1002, group=-77)
    for message, reply in (
        ("/linkgroup", "now linked"),
        ("/groupquiz A1", "left out"),
        ("/groupquiz A2", "after its close"),
    ):
        in_group.say(message)
        await in_group.hears(reply)
    asked = [each.text for each in in_group.messages() if "Answer:" in each.text]
    assert [text[-4:] for text in asked] == ["<a>0", "<b>0"]
    assert any(f"a) {text[-4:]}" not in text for text in asked)


async def test_a_group_gets_the_answer_as_a_spoiler(server: BotApiServer, grace: Person) -> None:
    await set_quiz(grace, "practice=yes\nName a role.\n* leader\n* follower\n- owner")
    in_group = Person(server, 1002, group=-77)
    in_group.say("/linkgroup")
    await in_group.hears("now linked")
    in_group.say("/groupquiz A1")
    assert Entity("spoiler", "leader; follower") in (await in_group.hears("Name a role.")).entities
    assert Entity("spoiler", "a majority") in (await in_group.hears("Who elects")).entities


async def test_an_edit_that_is_not_applied_gets_advice_that_fits(ada: Person, grace: Person) -> None:
    await set_quiz(grace)
    await enter(ada, "ada")
    ada.say("/quiz")
    await ada.hears("Who elects a leader?")
    answer = ada.say("a")
    await ada.hears("What does every term have?")
    ada.edit(answer, "b")
    assert (await ada.hears("You edited")).text.endswith("The old version stays saved.")
    announcement = grace.say("/announce Room 5")
    await grace.hears("Send this announcement")
    grace.edit(announcement, "/announce Room 6")
    await grace.hears("I cannot apply your edit")


async def test_code_has_a_fixed_width_font_everywhere_and_half_points_count(
    ada: Person, grace: Person
) -> None:
    loop = "for i in range(2):\n    print(i**2, i**3)"
    await enter(grace, "grace")
    grace.say(f"/newquiz Loops +2h What is printed last? (0.5 points)\n```\n{loop}\n```\n* `1 1`\n- `4 8`")
    card = await grace.hears("1 question, 0.5 points")
    grace.tap(card, "Confirm")
    await grace.hears("Published")
    await enter(ada, "ada")
    ada.say("/quiz")
    question = await ada.hears("What is printed last?")
    assert not question.poll
    ada.tap(question, "a")
    result = await ada.hears("Loops, 0.5 / 0.5")
    grace.say("/quiz A1")
    for message in (card, question, result, await grace.hears("Results of Loops")):
        assert {Entity("code", loop), Entity("code", "1 1")} <= set(message.entities)


async def test_a_vote_is_not_taken_for_the_choice_whose_text_is_its_letter(
    ada: Person, grace: Person
) -> None:
    await set_quiz(grace, "\nWhich runs on a virtual machine?\n- Go\n- C\n* Java")
    await enter(ada, "ada")
    ada.say("/quiz")
    poll = await ada.hears("virtual machine")
    ada.say("c")
    await ada.hears("is ambiguous")
    ada.vote(poll, 2)
    await ada.hears("Saved: Java")
