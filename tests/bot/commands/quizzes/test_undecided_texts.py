"""A message that may be for a quiz, or mean something else, through the whole bot."""

from __future__ import annotations

from datetime import timedelta

import pytest
import pytest_asyncio

from bot.core.messages import Moment, View
from tests.cards.course import FILES, mid_term

pytestmark = pytest.mark.slow

FIRST, SECOND = "Part one of my essay.", "And secondly, two majorities always share one server."
MORE_TIME = "I need more time to be sure, but majorities overlap"
NEW_SESSION = "/logout | /login ada | correct horse"
USE, NOTE = "Use it for the quiz", "had not said whether"


@pytest_asyncio.fixture
async def course(monkeypatch):
    monkeypatch.setitem(FILES, "essays.txt", b"Why? (10 points)\n[essay]\n\nHow? (5 points)\n[essay]\n")
    async with mid_term() as course:
        await course.play('grace: essays.txt /newquiz Quorum "2026-11-05 12:02" | [Confirm]')
        await course.play("ada: /quiz Quorum")
        yield course


async def said(course, script):
    return "\n".join(each.text.plain for each in await course.play(script))


def lms(course, username):
    return course.classroom.client.as_user(course.classroom.open_session(username))


def close(course):
    course.clock.pass_by(timedelta(minutes=5))
    course.classroom.run_scheduled()


async def drafts(course):
    return [(each.question, each.text) for each in (await lms(course, "ada").quiz("A8")).drafts]


DOUBTS = [(f"{FIRST} | {NEW_SESSION} | ", SECOND), (f"{NEW_SESSION} | ", SECOND), ("", MORE_TIME)]
DOUBTS += [(f"{FIRST} | {NEW_SESSION} | ", MORE_TIME)]


@pytest.mark.parametrize(("before", "text"), DOUBTS)
async def test_staff_learn_of_a_text_and_it_keeps_its_time_until_the_press(course, before, text):
    await course.play(f"ada: {before}{text}")
    use = course.button("ada", USE)
    await course.play("ada: /grades")
    close(course)
    work = await lms(course, "grace").submission("S6")
    assert (NOTE in work.text, work.held) == (True, FIRST not in before)
    assert text not in repr(course.rows())
    (zeros,) = [each for each in (await said(course, "grace: /missing A8")).split("\n") if "nothing" in each]
    assert "Ada" not in zeros
    await course.press("ada", use)
    await course.play("grace: /submissions accept=S7")
    work = await lms(course, "grace").submission("S8")
    assert (text in work.text, FIRST in work.text, work.late) == (True, FIRST in before, False)


async def test_a_press_just_before_the_nodes_close_the_quiz_leaves_one_submission(course):
    await course.play(f"ada: {MORE_TIME}\nclock: 5\nada: [{USE}]")
    close(course)
    assert "1 submission was sent earlier" in await said(course, "grace: /pending")


async def test_an_undecided_message_costs_no_attempt_and_no_answer_after_an_extension(course):
    await course.play(f"ada: {MORE_TIME}")
    close(course)
    await course.play('grace: /extend A8 ada "2026-11-05 12:07" | [Confirm]')
    await course.play(f"ada: /quiz Quorum | {FIRST} | [Save my answer] | {MORE_TIME}")
    close(course)
    await course.play(f"ada: [{USE}]")
    text = (await lms(course, "grace").submission("S8")).text
    assert (FIRST in text, MORE_TIME in text) == (True, True)


async def test_texts_keep_their_order_and_are_not_late_after_the_due_date(course):
    await course.play("grace: /changeassignment A8 cutoff 2026-11-08 | [Confirm]")
    await course.play(f"ada: {NEW_SESSION}")
    texts, buttons = [f"{SECOND} That is reason {number}." for number in range(5)], []
    for text in texts:
        await course.play(f"ada: {text}")
        buttons.append(course.button("ada", USE))
    await course.play("clock: 60")
    for use in reversed(buttons):
        assert "too long" not in (await course.press("ada", use))[0].text.plain
    await course.play("clock: 9000")
    close(course)
    work = await lms(course, "grace").submission("S6")
    assert ("\n\n".join(texts) in work.text, NOTE in work.text, work.late) == (True, False, False)


@pytest.mark.parametrize(
    "script", [f"{MORE_TIME} | [Ask for]", f"{NEW_SESSION} | {SECOND} | [Ask the tutor]"]
)
async def test_another_meaning_leaves_nothing_in_the_quiz(course, script):
    await course.play(f"ada: {script}")
    assert not [key for key in course.rows() if key[0].__name__ == "QuizAnswer"]


@pytest.mark.parametrize("chat", ["ada", "ada.2"])
@pytest.mark.parametrize(
    "text",
    [
        "my grade for Clocks is wrong, the second part was right",
        "I think my proof about clocks was right and should not have lost a point",
    ],
)
async def test_a_dispute_is_offered_as_a_regrade_request(course, chat, text):
    await course.play(f"grace: /release S1\nada: {FIRST}")
    (reply,) = await course.play(f"{chat}: {text}")
    (regrade,) = [each for (each,) in reply.buttons if "regrade" in each.label]
    await course.press(chat, regrade)
    assert course.store.load(chat).dialog.command == "regrade"
    assert await drafts(course) == [(0, FIRST)]


async def test_fragments_for_a_first_question_do_not_reach_the_tutor(course):
    await course.play(f"ada: {NEW_SESSION}")
    for text in ("majorities overlap", "because of quorums", "one shared server"):
        await course.play(f"ada: {text}")
        assert course.button("ada", USE)
    assert not course.classroom.kinds["ask"]


@pytest.mark.parametrize("before", ["/grades", FIRST])
async def test_a_text_that_waited_for_another_bot_is_offered_for_the_closed_quiz(course, before):
    await course.play(f"ada: {before}")
    sent_at = course.clock().timestamp() + 1
    close(course)
    await course._send("ada.2", text=SECOND, sent_at=sent_at)
    assert "your instructors have what you wrote" in await said(course, f"ada.2: [{USE}]")


@pytest.mark.parametrize("saved", [1, 2])
async def test_a_text_for_a_question_that_another_tab_has_saved_gets_working_buttons(course, saved):
    now = course.clock().timestamp()
    view = View(
        Moment(10**6, now + 60), Moment(course.store.load("ada").prompts[-1].message, now), frozenset()
    )
    await course.play("clock: 1\n" + f"ada: {FIRST} | [Save my answer]\n" * saved)
    (reply,) = await course._send("ada", text=SECOND, view=view)
    assert "already saved your answer to question 1" in reply.text.plain
    letter = course.button("ada", "Send it to an instructor")
    if saved == 1:
        await course.play("ada: [Use it for question 2]")
        assert await drafts(course) == [(1, SECOND)]
    assert SECOND in (await course.press("ada", letter))[0].text.plain


@pytest.mark.parametrize("before", ["/submit Diary", "/personal", "/grades"])
async def test_the_words_around_a_password_are_given_back(course, before):
    text = f"{SECOND} ••• {SECOND}"
    await course.play(f"ada: {NEW_SESSION} | {before}")
    deleted = len(course.place.deleted)
    assert text in await said(course, "ada: " + text.replace("•••", "correct horse"))
    assert len(course.place.deleted) == deleted + 1
    assert "correct horse" not in repr((course.place.said, course.store.load("ada"), course.rows()))


async def test_the_question_about_a_held_line_does_not_quote_its_password(course):
    await course.play(f"ada: {NEW_SESSION} | /personal")
    now = course.clock().timestamp()
    view = View(
        Moment(10**6, now + 60), Moment(course.store.load("ada").prompts[-1].message, now), frozenset()
    )
    await course.play("clock: 1\nada: /cancel | /quiz Quorum")
    question, *_ = await course._send("ada", text="It is correct horse", view=view)
    assert "I have not used “It is •••”" in question.text.plain
    await course.press("ada", question.buttons[-1][0])
    assert await drafts(course) == [(0, "It is •••")]
    assert "correct horse" not in repr((course.place.said, course.store.load("ada"), course.rows()))


@pytest.mark.parametrize("sent", [FIRST, f"{FIRST} | [Save my answer]", MORE_TIME])
async def test_a_student_who_has_begun_is_offered_no_zero_before_the_nodes_close_the_quiz(course, sent):
    card = await said(course, f"ada: {sent}\nclock: 5\ngrace: /missing A8")
    assert ("have begun the quiz: Ada." in card, card.count("Ada")) == (True, 1)
    await course.play("grace: [Give 0 points]")
    without_grade = await lms(course, "grace").students_without_work("A8")
    assert [each.username for each in without_grade.items] == ["ada"]


async def test_a_short_answer_between_backticks_keeps_its_time_too(course, monkeypatch):
    monkeypatch.setitem(FILES, "short.txt", b"Who elects?\n= most servers\n")
    await course.play('grace: short.txt /newquiz Short "2026-11-05 12:30" | [Confirm]')
    await course.play("grace: /changeassignment A9 cutoff 2026-11-08 | [Confirm]")
    await course.play(f"clock: 5\nada.2: `most servers`\nclock: 40\nada.2: [{USE}]")
    (draft,) = (await lms(course, "ada").quiz("A9")).drafts
    assert (draft.text, draft.late) == ("most servers", False)
