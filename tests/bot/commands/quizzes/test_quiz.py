"""/newquiz, /changequiz and /quiz."""

from datetime import timedelta

import pytest

from bot.client import LmsClient
from bot.commands.quizzes.new_quiz import _checked_text
from bot.core.bad_values import BadFiles, BadValue
from bot.core.declarations.confirmation import PREPARED, Card
from bot.core.errors import BadArgument
from bot.core.previews.effects import Preview, collecting_previews
from tests.bot.commands.chatting import Chat, labels
from tests.bot.commands.conftest import Clock
from tests.bot.commands.quizzes.quizzing import CLOSES, QUESTIONS, Chats, publish

pytestmark = pytest.mark.slow


async def answer(chat: Chat, question: int, words: str, attempt: int = 1) -> str:
    place = (question - 1, attempt)
    return (await chat.run("quiz", assignment="A1", question=place, answer=words)).text.plain


async def test_a_repeated_answer_goes_on_with_the_same_question(chat: Chats) -> None:
    await publish(chat)
    ada = await chat("ada")
    first = await ada.run("quiz", assignment="A1", question=(0, 1), answer="b")
    again = await ada.run_again("quiz", assignment="A1", question=(0, 1), answer="b")
    assert first.text == again.text
    assert "Question 2 of 2" in first.text.plain


async def test_right_answers_are_shown_after_the_quiz_has_closed(
    chat: Chats, client: LmsClient, clock: Clock
) -> None:
    await publish(chat)
    ada, linus = await chat("ada"), await chat("linus")
    await answer(ada, 1, "a")
    result = await answer(ada, 2, "2")
    assert "Question 1\nWho elects a leader?\nYour answer: the client\n• " in result
    assert "You will see the correct answers" in result
    clock.pass_by(timedelta(hours=3))
    taken, missed = [(await each.run("quiz", assignment="A1")).text.plain for each in (ada, linus)]
    assert "Wrong\nWho elects a leader?\nYour answer: the client\nRight answer: a majority" in taken
    assert "You have not taken this quiz" in missed
    assert "a majority" not in missed


async def test_a_survey_promises_no_right_answers(chat: Chats) -> None:
    await publish(chat, questions="The pace?\n[opinion]\n- slow\n- fast")
    result = await answer(await chat("ada"), 1, "a")
    assert "Question 1\nThe pace?\nYour answer: slow" in result
    assert "correct answers" not in result


async def test_a_topic_for_practice_cannot_be_as_long_as_an_essay(chat: Chats) -> None:
    with pytest.raises(BadValue, match="The limit is 2000 characters"):
        await (await chat("ada")).run("quiz", assignment="practice", answer="term " * 600)


async def test_answers_to_a_closed_quiz_are_refused_with_the_local_time(chat: Chats, clock: Clock) -> None:
    await publish(chat)
    ada = await chat("ada")
    await answer(ada, 1, "a")
    clock.pass_by(timedelta(hours=3))
    closed = "“Raft” closed on Tue 3 Nov 2026 15:00 CET."
    assert closed in (await ada.run("quiz", assignment="A1")).text.plain
    assert closed in await answer(ada, 2, "2")


async def test_a_quiz_shows_no_questions_before_it_opens(chat: Chats) -> None:
    await publish(chat, opens=CLOSES - timedelta(hours=1))
    ada = await chat("ada")
    shown = (await ada.run("quiz", assignment="A1")).text.plain
    assert "“Raft” opens on Tue 3 Nov 2026 14:00 CET." in shown
    assert "leader" not in shown
    with pytest.raises(BadValue, match="“Raft” opens on"):
        await answer(ada, 1, "a")


async def test_a_question_with_long_choices_is_no_poll(chat: Chats) -> None:
    await publish(chat, questions=f"Which?\n- a\n* {'b' * 101}")
    shown = await (await chat("ada")).run("quiz", assignment="A1")
    assert shown.poll is None
    assert labels(shown) == ["a", "b", "Review"]


async def test_questions_come_as_text_or_as_a_file(chat: Chats) -> None:
    grace = await chat("grace")
    values = {"title": "Raft", "closes": CLOSES}
    for encoding in ("utf-8-sig", "utf-16"):
        file = grace.attach("quiz.txt", QUESTIONS.replace(" ", "\xa0").encode(encoding))
        assert "2 questions, 2 points" in (await grace.card("newquiz", **values, files=(file,))).text.plain
    for content, why in ((b"\x89PNG\0\xff", "a plain text file"), (b"Why?", "has no answers")):
        with pytest.raises(BadFiles, match=why):
            await grace.card("newquiz", **values, files=(grace.attach("quiz.txt", content),))
    with pytest.raises(BadFiles, match="Please send the questions"):
        await grace.card("newquiz", **values)


async def test_a_correction_shows_what_changes_before_it_is_confirmed(chat: Chats) -> None:
    await publish(chat)
    ada, grace = await chat("ada"), await chat("grace")
    await answer(ada, 1, "a")
    await answer(ada, 2, "2")
    confirm = grace.preview("changequiz")
    corrected = QUESTIONS.replace("- the client", "* the client")
    shown = await confirm({"assignment": "A1", "questions": corrected, "only": None, "files": ()})
    assert isinstance(shown, Card)
    assert "1 attempt is regraded." in shown.reply.text.plain
    assert "How many" not in shown.reply.text.plain
    assert "Raft, 1 / 2" in (await ada.run("quiz", assignment="A1")).text.plain
    await grace.run("changequiz", **{PREPARED: shown.prepared})
    assert "Raft, 2 / 2" in (await ada.run("quiz", assignment="A1")).text.plain


async def test_a_new_unit_is_asked_about_and_can_be_confirmed(chat: Chats) -> None:
    await publish(chat, questions="How often?\n= 50 ms")
    ada, grace = await chat("ada"), await chat("grace")
    await answer(ada, 1, "60")
    for key in ("60 ms", "0.06 s", "0.06", "60 msec"):
        values = {"assignment": "A1", "questions": f"How often?\n= {key}", "only": None, "files": ()}
        with collecting_previews() as previews:
            shown = await grace.preview("changequiz")(values)
        assert isinstance(shown, Card)
        listed = [str(each.text) for each in Preview.sum_of(previews).effects if each.listed]
        assert ("Question 1 gets another unit" in "".join(listed)) == (key != "60 ms")
    await grace.run("changequiz", **{PREPARED: shown.prepared})
    assert "Raft, 1 / 1" in (await ada.run("quiz", assignment="A1")).text.plain


async def test_a_short_text_is_confirmed_kept_secret_and_graded_again(chat: Chats, clock: Clock) -> None:
    questions = "Who sends heartbeats?\n= leader\n\nHow often?\n= 5e1 ms ± 10%"
    await publish(chat, questions=questions)
    ada, linus, grace = await chat("ada"), await chat("linus"), await chat("grace")
    plain_message = {"assignment": "A1", "question": (0, 1), "ask": True, "answer": "thanks"}
    assert "I have “thanks”" in (await ada.run("quiz", **plain_message)).text.plain
    assert "Saved: the  Chief" in await answer(ada, 1, "the  Chief")
    refusal = await ada.run("quiz", **plain_message)
    assert refusal.refused
    assert "already saved your answer to question 1" in refusal.text.plain
    with pytest.raises(BadValue, match="Type a number in ms"):
        await answer(ada, 2, "0.05 s")
    result = await answer(ada, 2, "55 ms")
    assert "1 / 2" in result
    assert "leader" not in result
    await answer(linus, 1, "The chief.")
    assert "Most frequent: “The chief.” (2)" in (await grace.run("quiz", assignment="A1")).text.plain

    values = {"assignment": "A1", "only": None, "files": ()}
    with pytest.raises(BadArgument, match="the kind of question 1 "):
        await grace.preview("changequiz")({**values, "questions": questions.replace("leader", "1")})
    lenient = questions.replace("leader", "leader\n= the chief")
    shown = await grace.preview("changequiz")({**values, "questions": lenient})
    assert isinstance(shown, Card)
    await grace.run("changequiz", **{PREPARED: shown.prepared})
    assert "Raft, 2 / 2" in (await ada.run("quiz", assignment="A1")).text.plain
    clock.pass_by(timedelta(hours=3))
    with pytest.raises(BadValue, match="closed on"):
        await linus.run("quiz", **plain_message)


async def test_a_moved_quiz_has_one_new_date(chat: Chats) -> None:
    await publish(chat)
    grace = await chat("grace")
    confirm = grace.preview("changeassignment")
    shown = await confirm({"assignment": "A1", "field": "due", "value": "+5h", "files": ()})
    assert isinstance(shown, Card)
    (moved,) = [line for line in shown.reply.text.plain.splitlines() if "→" in line]
    assert moved == "Due: Tue 3 Nov 2026 15:00 CET → Tue 3 Nov 2026 18:00 CET"


async def test_a_letter_that_is_the_text_of_another_choice_is_not_guessed(chat: Chats) -> None:
    await publish(chat, questions="Which runs on a virtual machine?\n- Go\n- C\n* Java")
    ada = await chat("ada")
    third = (await ada.run("quiz", assignment="A1")).buttons[0][2]
    with pytest.raises(BadValue, match=r"Type b\) for the choice with this text, or else c\)"):
        await answer(ada, 1, "c")
    assert "Raft, 1 / 1" in await answer(ada, 1, third.data.rpartition(":")[2])


async def test_a_copy_opens_as_long_before_its_close_as_the_original(chat: Chats) -> None:
    await publish(chat, opens=CLOSES - timedelta(hours=1))
    grace, ada = await chat("grace"), await chat("ada")
    copy = {"assignment": "A1", "title": "Resit", "due": CLOSES + timedelta(days=7)}
    await grace.run("copyassignment", **copy, basis=(await grace.preview("copyassignment")(copy)).prepared)
    shown = (await ada.run("quiz", assignment="A2")).text.plain
    assert "“Resit” opens on Tue 10 Nov 2026 14:00 CET." in shown
    assert "leader" not in shown


@pytest.mark.parametrize(("best", "rule"), [(False, "even if it is worse"), (True, "cannot lower")])
async def test_a_student_is_told_which_attempt_counts(chat: Chats, best: bool, rule: str) -> None:
    await publish(chat, questions="How many?\n= 2", attempts=2, best=best)
    ada = await chat("ada")
    await answer(ada, 1, "2")
    assert rule in (await ada.run("quiz", assignment="A1", question=(0, 2))).text.plain
    assert ("does not count" in await answer(ada, 1, "3", attempt=2)) == best


async def test_an_extension_warns_if_the_student_has_no_attempt_left(chat: Chats) -> None:
    await publish(chat, questions="How many?\n= 2")
    await answer(await chat("ada"), 1, "2")
    grace = await chat("grace")
    for student in ("ada", "linus"):
        shown = await grace.card("extend", assignment="A1", student=student, due=CLOSES + timedelta(days=1))
        assert ("has no attempts left" in shown.text.plain) == (student == "ada")


async def test_a_part_of_many_typed_questions_can_be_chosen(chat: Chats) -> None:
    questions = _checked_text("How many?\n= 2\n" * 60)
    with pytest.raises(BadArgument, match="you sent 60"):
        await publish(chat, questions=questions)
    assert "3 questions" in (await publish(chat, questions=questions, only=range(51, 54))).text.plain
