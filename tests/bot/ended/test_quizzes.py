"""Only a message that can have been on its way becomes a late answer."""

from datetime import timedelta

import pytest

from bot.client import NewAddedTime, NewQuizHandIn, Quiz, QuizQuestion, Submission
from tests.bot.web.timed_quizzes import QUESTIONS, publish
from tests.solo.outdated import refuse_writes_as_outdated

pytestmark = pytest.mark.slow
in_chats = pytest.mark.parametrize("service", ["console", "telegram"])
in_any_chat = pytest.mark.parametrize(
    "service", ["console", pytest.param("telegram", marks=pytest.mark.long)]
)
"""For rules that do not depend on how a service dates its messages."""

ESSAY = QuizQuestion(text="Why one leader?", points=5, essay=True)
NUMBER = QuizQuestion(text="How many can fail?", points=1, number="2")
FIRST, SECOND = "Two majorities share a server.", "That server votes only once in a term."
REQUEST, ITS_ANSWER = "what do I need on the final for a B", "have not defined a course total"
ENDS = (10, True), (120, True), (120, False)
"""How many seconds ago the quiz has ended, and whether by a time limit."""
LONG_QUESTION = (
    "That went much worse than I had hoped, although I read the chapter on elections twice and did all the "
    "exercises of the last three weeks. If I get half the points here, what do I need on the final for a B?"
)


@pytest.fixture
def run_out(ada, staff, clock, classroom):
    """Ada opens a quiz. The clock then stands `seconds` after its time limit, or else after its close."""

    async def run(seconds: int, question: QuizQuestion = ESSAY, *, is_timed: bool = True) -> None:
        closes = clock().replace(second=0) + timedelta(minutes=120 if is_timed else 19)
        await publish(staff, closes, 20 if is_timed else 0, [question])
        await ada.say("/quiz Raft")
        if is_timed:
            await ada.press("Start")
        await ada.say("/materials")
        clock.skip(minutes=20, seconds=seconds)
        classroom.run_scheduled()

    return run


async def late_texts(staff) -> list[str]:
    held = await staff.get_all(Submission, assignment_id="A1", sent_earlier=True)
    return [(await staff.get(Submission, submission.id)).text for submission in held]


@pytest.mark.parametrize(
    ("service", "seconds", "is_timed"),
    [
        pytest.param(service, *end, marks=() if service == "console" or end == ENDS[0] else pytest.mark.long)
        for service in ("console", "script", "telegram", "page")
        for end in ENDS
    ],
)
async def test_a_question_after_another_command_is_answered(ada, staff, run_out, seconds, is_timed):
    await run_out(seconds, is_timed=is_timed)
    await ada.say("/grades")
    assert ITS_ANSWER in await ada.say(REQUEST)
    assert "Raft" not in await ada.say("explain quorums")
    assert not await late_texts(staff)


@in_any_chat
@pytest.mark.parametrize("is_timed", [False, True])
async def test_paragraphs_that_are_too_late_do_not_go_to_the_tutor(ada, run_out, classroom, is_timed):
    await run_out(3600, is_timed=is_timed)
    for paragraph in (FIRST, f"{FIRST} {SECOND} " * 3):
        assert "I have not used this message" in await ada.say(paragraph)
    assert not classroom.kinds["ask"]


@in_any_chat
async def test_a_hand_in_on_another_device_ends_the_essay(ada, staff, run_out, clock, classroom):
    await run_out(-900)
    await ada.say(FIRST)
    laptop = classroom.client.as_user(classroom.open_session("ada"))
    await laptop.post(
        "handed-in-on-the-laptop",
        NewQuizHandIn(assignment_id="A1", attempt=1, revisions=(await laptop.get(Quiz, "A1")).revisions),
    )
    clock.skip(minutes=16)
    assert "I have not used this message" in await ada.say(SECOND)
    assert not await late_texts(staff)


@in_chats
@pytest.mark.parametrize("seconds", [10, 3600])
async def test_an_old_choice_becomes_a_late_answer_only_on_purpose(ada, staff, run_out, seconds):
    await run_out(seconds, QUESTIONS[0])
    reply = await ada.say("/quiz A1 question=1/1 b")  # the call of a button, a vote or a reply
    if seconds > 300:
        assert not await late_texts(staff)
        reply = await ada.press("Send it as a late answer")
    assert "counts only if an instructor accepts it" in reply
    assert len(await late_texts(staff)) == 1


@pytest.mark.parametrize("service", ["page"])
async def test_a_sentence_an_hour_later_is_not_offered_to_the_quiz(ada, run_out):
    await run_out(3600)
    assert "Use it for the quiz" not in await ada.say(FIRST)


@pytest.mark.parametrize("service", ["telegram"])
async def test_a_number_is_kept_although_its_date_is_ahead(ada, staff, run_out, clock):
    await run_out(10, NUMBER)
    await ada.say("4711", sent=clock() + timedelta(minutes=10))
    assert await late_texts(staff)


async def test_a_question_an_hour_later_is_answered(ada, run_out):
    await run_out(3600)
    assert ITS_ANSWER in await ada.say(REQUEST)


@pytest.mark.parametrize(
    "text",
    [
        "What is a quorum?",
        "I am in hospital for my chemotherapy, can I get more time",
        pytest.param(LONG_QUESTION, id="long"),
    ],
)
async def test_graders_get_nothing_of_a_request_right_after_the_end(ada, staff, run_out, text):
    await run_out(10)
    assert "Not saved yet" in await ada.say(text)
    assert not await late_texts(staff)


@in_chats
async def test_the_text_that_was_being_typed_is_kept_and_the_next_needs_a_press(ada, staff, run_out, clock):
    await run_out(120)
    assert "counts only if an instructor accepts it" in await ada.say(FIRST)
    assert "Not saved yet" in await ada.say(SECOND)
    assert SECOND not in (await late_texts(staff))[0]
    clock.skip(minutes=6)
    await ada.press("Use it for the quiz")
    assert f"{FIRST}\n\n{SECOND}" in (await late_texts(staff))[0]


@pytest.mark.parametrize("service", ["telegram"])
async def test_texts_that_have_waited_for_the_bot_are_kept(ada, staff, run_out, clock):
    await run_out(3600)
    end = clock() - timedelta(hours=1)
    for seconds, text in ((-60, "/materials"), (-30, "Why not two?"), (20, FIRST), (40, SECOND)):
        await ada.say(text, sent=end + timedelta(seconds=seconds))
    assert ITS_ANSWER in await ada.say(REQUEST)
    assert any(f"Why not two?\n\n{FIRST}\n\n{SECOND}" in text for text in await late_texts(staff))


@in_chats
@pytest.mark.parametrize("seconds", [-30, 30])
async def test_a_text_that_the_nodes_could_not_store_keeps_its_time(
    ada, staff, run_out, clock, classroom, monkeypatch, seconds
):
    await run_out(seconds)
    with monkeypatch.context() as upgrade:
        refuse_writes_as_outdated(upgrade)
        assert "Nothing was saved" in await ada.say(FIRST)
    clock.skip(minutes=8)
    classroom.run_scheduled()
    assert ITS_ANSWER in await ada.say(REQUEST)
    await ada.press("Try again")
    assert FIRST in (await late_texts(staff))[0]


@in_chats
@pytest.mark.parametrize(
    ("seconds", "before", "kept"), [(10, [], 1), (10, ["/grades"], 0), (24 * 3600, [], 0)]
)
async def test_a_number_is_kept_only_right_after_the_end(ada, staff, run_out, seconds, before, kept):
    await run_out(seconds, NUMBER)
    for line in before:
        await ada.say(line)
    assert ("has ended" in await ada.say("4711")) != kept
    assert len(await late_texts(staff)) == kept


@in_any_chat
async def test_the_question_for_a_missing_text_ends_too(ada, staff, run_out):
    await run_out(3600, is_timed=False)
    await ada.say("/quiz Raft")
    await ada.press("Send a missing text again")
    await ada.say("/grades")
    assert ITS_ANSWER in await ada.say(REQUEST)
    assert not await late_texts(staff)


@in_any_chat
async def test_the_essay_goes_on_with_added_time(ada, staff, run_out):
    await run_out(10)
    await ada.say("/grades")
    await ada.say(REQUEST)
    await staff.post("five-more-minutes-for-ada", NewAddedTime(assignment_id="A1", student="ada", minutes=5))
    await ada.say(FIRST)
    assert "I have your answer" in await ada.press("Use it for the quiz")
