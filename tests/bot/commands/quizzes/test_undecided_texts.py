"""A message that may be for a quiz, or mean something else, through the whole bot."""

import re
from hashlib import sha256

import pytest
import pytest_asyncio

from bot.client import Grade, LmsClient, LmsError, Quiz, Submission, User
from bot.core.dispatch.moves import after_move
from bot.core.messages import Moment, View
from bot.core.turn.repeatable import REPEATABLE_MAX
from tests.bot.client.intercepting import intercept
from tests.bot.commands.quizzes.quizzing import close, lms, said
from tests.cards.course import FILES, mid_term

pytestmark = pytest.mark.slow

FIRST, SECOND = "Part one of my essay.", "And secondly, two majorities always share one server."
MORE_TIME = "I need more time, please, but majorities overlap"
NEW_SESSION = "/logout | /login ada | correct horse"
USE, NOTE = "Use it for the quiz", "had not said whether"


@pytest_asyncio.fixture
async def course(monkeypatch):
    monkeypatch.setitem(FILES, "essays.txt", b"Why? (10 points)\n[essay]\n\nHow? (5 points)\n[essay]\n")
    async with mid_term() as course:
        await course.play('grace: essays.txt /newquiz Quorum "2026-11-05 12:02" | [Confirm]')
        await course.play("ada: /quiz Quorum")
        yield course


async def held_id(course, assignment):
    (held,) = await lms(course, "grace").get_all(Submission, assignment_id=assignment, sent_earlier=True)
    return held.id


async def drafts(course):
    return [(each.question, each.text) for each in (await lms(course, "ada").get(Quiz, "A8")).drafts]


DOUBTS = [(f"{FIRST} | {NEW_SESSION} | ", SECOND), (f"{NEW_SESSION} | ", SECOND), ("", MORE_TIME)]
DOUBTS += [(f"{FIRST} | {NEW_SESSION} | ", MORE_TIME)]


@pytest.mark.parametrize(("before", "text"), DOUBTS)
async def test_staff_learn_of_a_text_and_it_keeps_its_time_until_the_press(course, before, text):
    await course.play(f"ada: {before}{text}")
    use = course.button("ada", USE)
    await course.play("ada: /grades")
    close(course)
    work = await lms(course, "grace").get(Submission, "S6")
    assert (NOTE in work.text, work.held) == (True, FIRST not in before)
    assert text not in repr(course.rows())
    assert "Ada" not in await zeros(course)
    await course.press("ada", use)
    await course.play("grace: /submissions accept=S7")
    work = await lms(course, "grace").get(Submission, "S8")
    assert (text in work.text, FIRST in work.text, work.late) == (True, FIRST in before, False)


async def test_a_press_just_before_the_nodes_close_the_quiz_leaves_one_submission(course):
    await course.play(f"ada: {MORE_TIME}\nclock: 5\nada: [{USE}]")
    close(course)
    assert "1 submission waits for an instructor" in await said(course, "grace: /pending")


async def test_an_undecided_message_costs_no_attempt_and_no_answer_after_an_extension(course):
    await course.play(f"ada: {MORE_TIME}")
    close(course)
    await course.play('grace: /extend A8 ada "2026-11-05 12:07" | [Confirm]')
    await course.play(f"ada: /quiz Quorum | {FIRST} | [Save my answer] | {MORE_TIME}")
    close(course)
    await course.play(f"ada: [{USE}]")
    text = (await lms(course, "grace").get(Submission, "S8")).text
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
    work = await lms(course, "grace").get(Submission, "S6")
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
    for text in (
        "majorities overlap",
        "because of quorums",
        "one shared server",
        "Why one leader?",
        "how votes overlap",
    ):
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
    without_grade = await lms(course, "grace").get_all(User, enabled_role="student", without_work="A8")
    assert [each.username for each in without_grade] == ["ada"]


async def test_a_short_answer_between_backticks_keeps_its_time_too(course, monkeypatch):
    monkeypatch.setitem(FILES, "short.txt", b"Who elects?\n= most servers\n")
    await course.play('grace: short.txt /newquiz Short "2026-11-05 12:30" | [Confirm]')
    await course.play("grace: /changeassignment A9 cutoff 2026-11-08 | [Confirm]")
    await course.play(f"clock: 5\nada: /quiz Short\nada.2: `most servers`\nclock: 40\nada.2: [{USE}]")
    (draft,) = (await lms(course, "ada").get(Quiz, "A9")).drafts
    assert (draft.text, draft.late) == ("most servers", False)


HELD = {"distress": "I want to kill myself", "forwarded": SECOND, "moved": SECOND}
AGAIN = "The student says that they had sent this text in time"


async def hold(course, why, text):
    """Returns the button that goes on with the text."""
    now = course.clock().timestamp()
    if why == "moved":
        course.store.save("ada", after_move(course.store.load("ada"), now))
    await course._send("ada", text=text, forwarded=why == "forwarded", sent_at=now, message="7")
    buttons = [each for _, reply in course.place.said for row in reply.buttons for each in row]
    return buttons[-1]


async def zeros(course):
    """The students who would get 0 points."""
    return re.search(r"No submission\n((?:• .*\n)+)", await said(course, "grace: /missing A8"))[1]


async def unavailable(*_args, **_options):
    raise LmsError("UNAVAILABLE", "NO_QUORUM", "no majority")


@pytest.mark.parametrize("why", HELD)
async def test_a_held_text_leaves_the_same_note_whatever_the_reason(course, why):
    await hold(course, why, HELD[why])
    stored = repr(course.rows())
    assert HELD[why] not in stored
    assert sha256(HELD[why].encode()).hexdigest() not in stored
    assert course.store.load("ada").token.encode() not in course.classroom.state()
    close(course)
    assert NOTE in (await lms(course, "grace").get(Submission, "S6")).text
    assert "Ada" not in await zeros(course)


@pytest.mark.parametrize("why", HELD)
async def test_a_held_text_keeps_its_time(course, why):
    await course.play("grace: /changeassignment A8 cutoff 2026-11-08 | [Confirm]")
    go_on = await hold(course, why, HELD[why])
    await course.play("clock: 30")
    await course.press("ada", go_on)
    (draft,) = (await lms(course, "ada").get(Quiz, "A8")).drafts
    assert (draft.text, draft.late) == (HELD[why], False)


async def test_the_digest_of_a_text_depends_on_the_session(course):
    await course.play(f"ada: {MORE_TIME}\nada.2: {MORE_TIME}")
    assert len({row["undecided_sha256"] for row in course.rows().values() if "undecided_sha256" in row}) == 2


async def test_a_text_that_never_reached_the_nodes_is_no_zero_and_can_be_sent_again(course):
    with pytest.MonkeyPatch.context() as outage:
        outage.setattr(LmsClient, "_post", unavailable)
        assert "not available" in await said(course, f"ada: {FIRST}")
    close(course)
    assert "Ada" not in await zeros(course)
    await course.play(f"ada.2: /quiz Quorum | [Send a missing] | {FIRST} | [Send a missing] | {SECOND}")
    work = await lms(course, "grace").get(Submission, "S7")
    assert (FIRST in work.text, SECOND in work.text, AGAIN in work.text, work.held) == (True,) * 4


async def test_staff_can_give_a_zero_to_a_student_who_only_looked(course):
    close(course)
    await course.play("grace: /grade A8 ada 0")
    assert "Ada" not in await said(course, "grace: /missing A8")


async def test_a_fragment_does_not_reach_the_tutor_after_an_outage_or_the_end_of_a_session(course):
    with pytest.MonkeyPatch.context() as outage:
        intercept(outage, "get", Quiz, unavailable)
        await course.play("ada.2: Why one leader?")
    await course.play("ada.2: [Try again]")
    assert course.button("ada.2", USE)
    await course.classroom.client.as_user(course.store.load("ada.2").token).logout()
    await course.play("ada.2: Why one leader? | /login ada | correct horse")
    assert not course.classroom.kinds["ask"]


@pytest.mark.parametrize(
    ("leaving", "chat"),
    [
        ("ada: /cancel", "ada"),
        ("ada: /cancel", "ada.2"),
        (f"ada: /cancel | {NEW_SESSION}", "ada"),
        ("clock: 1\nada: /grades", "ada"),
        ("clock: 61", "ada"),
        (f"ada.2: {SECOND} | [Ask the tutor]", "ada.2"),
    ],
)
async def test_a_quiz_that_was_left_keeps_its_text_and_catches_no_question(course, leaving, chat):
    await course.play(f"grace: /changeassignment A8 due 2026-11-08 | [Confirm]\nada: {FIRST}\n{leaving}")
    asked = course.classroom.kinds["ask"]
    await course.play(f"{chat}: What is a quorum? | what is a leader")
    assert (course.classroom.kinds["ask"] - asked, await drafts(course)) == (2, [(0, FIRST)])
    paragraph = " ".join([SECOND] * 4)
    await course.play(f"{chat}: {paragraph} | [{USE}] | /quiz Quorum")
    await course.play("ada.3: Why one leader?")
    assert course.button("ada.3", USE)
    assert await drafts(course) == [(0, FIRST), (0, paragraph)]


async def test_without_an_open_question_the_tutor_answers_at_once(course):
    await course.play(f"ada: {FIRST} | [Save my answer]\n" * 2)
    await course.play("ada: What is a quorum?\nlinus: What is a quorum?")
    assert course.classroom.kinds["ask"] == 2


@pytest.mark.parametrize("begun", ["/grades", f"{FIRST} | [Save my answer]"])
@pytest.mark.parametrize(
    ("chat", "loss"),
    [
        ("ada", f"ada: {NEW_SESSION}"),
        ("ada", "clock: 14400"),
        ("ada", f"ada: {MORE_TIME} too\n" * REPEATABLE_MAX),
        ("ada.2", "clock: 0"),
    ],
    ids=["sign-out", "ten days", "many offers", "another bot"],
)
async def test_a_button_that_has_lost_its_text_asks_for_it_and_staff_decide(course, begun, chat, loss):
    await course.play(f"ada: {begun} | {MORE_TIME}")
    use = course.button("ada", USE)
    await course.play(loss)
    close(course)
    assert "send it again now" in (await course.press(chat, use))[0].text.plain
    await course.play(f"{chat}: {MORE_TIME} | [{USE}]")
    grace = lms(course, "grace")
    await course.play(f"grace: /submissions accept={await held_id(course, 'A8')}")
    newest = (await grace.get_all(Submission, assignment_id="A8", student="ada"))[-1]
    work = await grace.get(Submission, newest.id)
    assert (MORE_TIME in work.text, AGAIN in work.text, work.late, work.graded) == (True, True, False, False)
    assert (FIRST in work.text) == (FIRST in begun)


async def test_a_text_that_is_sent_again_before_the_cut_off_is_marked_and_not_late(course):
    await course.play(f"grace: /changeassignment A8 cutoff 2026-11-08 | [Confirm]\nada.2: {SECOND}")
    await course.play("clock: 60")
    assert "send it again" in (await course.press("ada", course.button("ada.2", USE)))[0].text.plain
    await course.play(f"ada: {SECOND}\nclock: 9000")
    assert course.button("ada", "Save, and make the quiz late")
    close(course)
    work = await lms(course, "grace").get(Submission, "S6")
    assert (f"due date:] {SECOND}" in work.text, NOTE in work.text, work.late) == (True, True, False)


@pytest.mark.parametrize("why", ["", "forwarded", "moved", "outage"])
async def test_a_message_with_a_stated_password_is_replaced_in_the_chat(course, monkeypatch, why):
    text = f"{SECOND} My password is ••• btw"
    if why == "outage":
        intercept(monkeypatch, "get", Quiz, unavailable)
    await hold(course, why, text.replace("•••", "hunter2xyz"))
    assert len(course.place.deleted) == 1
    assert text in [reply.text.plain for _, reply in course.place.said]
    assert "hunter2xyz" not in repr((course.place.said, course.store.load("ada"), course.rows()))


@pytest_asyncio.fixture
async def short(course, monkeypatch):
    """Ada has opened A9, which is due in two minutes and takes late work."""
    monkeypatch.setitem(FILES, "short.txt", b"Who elects? (10 points)\n= most servers\n")
    await course.play('grace: short.txt /newquiz Short "2026-11-05 12:02" | [Confirm]')
    for change in ("cutoff 2026-11-08", "late 10%/day"):
        await course.play(f"grace: /changeassignment A9 {change} | [Confirm]")
    await course.play("ada: /quiz Short")


@pytest.mark.parametrize("down", ["bot", "nodes"])
@pytest.mark.parametrize(
    ("command", "then"),
    [("", "[Save my answer]"), ("", "/grades"), ("", "hello there"), ("/quiz A9 question=1/1 ", "/grades")],
)
async def test_staff_can_accept_the_time_of_an_answer_that_an_outage_has_made_late(
    course, short, down, command, then
):
    message = {"text": f"{command}most servers", "sent_at": course.clock().timestamp() + 30}
    if down == "bot":
        await course.play("clock: 60")
        await course._send("ada", **message)
    else:
        await course.play("clock: 1")
        with pytest.MonkeyPatch.context() as outage:
            outage.setattr(LmsClient, "_post", unavailable)
            await course._send("ada", **message)
        await course.play("clock: 60\nada: [Try again]")
    await course.play(f"ada: {then}\nclock: 9000")
    close(course)
    assert "Sent in time" in await said(course, "ada: /quiz Short")
    assert "1 submission waits for an instructor" in await said(course, "grace: /pending")
    assert (await lms(course, "grace").get(Submission, "S6")).late
    await course.play(
        "grace: /submissions accept=S6 | [Confirm]"
        if then != "hello there"
        else "grace: /submissions accept=S6"
    )
    work = await lms(course, "grace").get(Submission, "S6")
    assert ("most servers" in work.text, work.late) == (True, False)
    assert "due date:] hello" in work.text or "Short, 10 / 10" in await said(course, "ada: /quiz Short")


async def test_a_late_answer_does_not_get_the_time_of_a_delayed_one(course):
    await course.play("grace: /changeassignment A8 cutoff 2026-11-08 | [Confirm]")
    sent_at = course.clock().timestamp() + 30
    await course.play(f"clock: 60\nada.2: /quiz A8 question=2/1 {SECOND}\nclock: 5")
    await course._send("ada", text=f"/quiz A8 question=1/1 {FIRST}", sent_at=sent_at)
    work = await lms(course, "grace").get(Submission, "S6")
    assert (work.late, work.if_accepted) == (True, None)


@pytest.mark.parametrize(
    ("is_reply", "text"),
    [
        (True, "My password is hunter2xyz"),
        (False, "My password is hunter2xyz"),
        (False, "It is correct horse"),
    ],
)
async def test_a_final_answer_with_a_password_becomes_a_draft_without_it(course, short, is_reply, text):
    await course.play(f"ada: {NEW_SESSION} | /quiz Short")
    deleted = len(course.place.deleted)
    if is_reply:
        await course._send("ada", text=text, reply_to=course.place.ids[-1], message="7")
    else:
        await course._send("ada", text=f"/quiz A9 question=1/1 {text}", message="7")
    (draft,) = (await lms(course, "ada").get(Quiz, "A9")).drafts
    assert (draft.text[-6:], len(course.place.deleted)) == ("is •••", deleted + 1)
    assert text[-10:] not in repr((course.place.said, course.store.load("ada"), course.rows()))


async def test_an_unfinished_attempt_that_is_better_at_its_time_of_sending_is_not_discarded(
    course, monkeypatch
):
    monkeypatch.setitem(FILES, "sums.txt", b"1 + 1? (20 points)\n= 2\n\n2 + 2? (19 points)\n= 4\n")
    await course.play('grace: sums.txt /newquiz Sums "2026-11-05 12:02" | [Confirm]')
    for change in ("cutoff 2026-11-08", "late 10%/day", "attempts 2"):
        await course.play(f"grace: /changeassignment A9 {change} | [Confirm]")
    sent_at = course.clock().timestamp() + 30
    await course.play("ada: /quiz Sums | 3 | 4 | [Try again]\nclock: 60")
    await course._send("ada", text="2", sent_at=sent_at)
    await course.play("clock: 9000")
    close(course)
    work = await lms(course, "grace").get(Submission, "S7")
    assert (work.held_unfinished, work.if_accepted.late) == (True, False)


@pytest.mark.parametrize(
    "release",
    ["/release S6", "/release A8", "/release A8 count=1", "[Release to]", "/pending A8 | [Release 1]"],
)
async def test_staff_are_asked_before_a_grade_is_released_while_a_fuller_text_waits(course, release):
    await course.play(f"ada: {FIRST} | {NEW_SESSION} | {SECOND}")
    close(course)
    await course.play(f"ada: [{USE}]\ngrace: /grade S6 3")
    card = (await course.play(f"grace: {release}"))[-1]
    assert (card.text.plain.count("nobody has accepted"), card.refused) == (1, False)
    assert not (await lms(course, "grace").get(Grade, "S6")).released
    await course.press("grace", card.buttons[0][0])
    assert (await lms(course, "grace").get(Grade, "S6")).released


@pytest.mark.parametrize(("key", "words"), [("= 4", "4"), ("- 3\n* 4", "/quiz A9 question=2/1 b")])
async def test_a_choice_or_number_that_has_waited_for_the_bot_is_held(course, monkeypatch, key, words):
    monkeypatch.setitem(FILES, "sums.txt", f"1 + 1?\n= 2\n\n2 + 2?\n{key}\n".encode())
    await course.play('grace: sums.txt /newquiz Sums "2026-11-05 12:02" | [Confirm]')
    sent_at = course.clock().timestamp() + 30
    await course.play("ada: /quiz Sums | 2\nclock: 60")
    close(course)
    await course._send("ada", text=words, sent_at=sent_at)
    held = await held_id(course, "A9")
    assert "the right answers of the quiz" in await said(course, f"grace: /submissions {held}")
    assert "Turned down" in await said(course, "grace: [Turn down]")
    assert "No work waits" in await said(course, "grace: /submissions waiting=yes")
    assert "Grade: 2 / 2" in await said(course, f"grace: /submissions accept={held}")
    assert "Sums, 2 / 2" in await said(course, "ada: /quiz Sums")


async def test_an_answer_that_arrives_while_a_new_unit_is_confirmed_brings_the_card_back(course, monkeypatch):
    for name, key in (("ms.txt", "50 ms"), ("s.txt", "0.05 s")):
        monkeypatch.setitem(FILES, name, f"How often?\n= {key}\n\n2 + 2?\n= 4\n".encode())
    await course.play('grace: ms.txt /newquiz Sums "2026-11-05 12:02" | [Confirm]')
    assert "another unit" not in await said(course, "grace: s.txt /changequiz Sums")
    await course.play("ada: /quiz Sums | 50")
    assert "Question 1 gets another unit" in await said(course, "grace: [Confirm]")
    assert (await lms(course, "grace").get(Quiz, "A9")).questions[0].unit == "ms"


async def test_a_delayed_letter_means_the_choice_that_the_student_saw(course, monkeypatch):
    for name, choices in (("old.txt", "- 3\n* 4"), ("new.txt", "* 4\n- 3")):
        monkeypatch.setitem(FILES, name, f"1 + 1?\n= 2\n\n2 + 2?\n{choices}\n".encode())
    await course.play('grace: old.txt /newquiz Sums "2026-11-05 12:02" | [Confirm]')
    sent_at = course.clock().timestamp() + 30
    await course.play("ada: /quiz Sums | 2\ngrace: new.txt /changequiz Sums | [Confirm]\nclock: 60")
    close(course)
    for words in ("b)", "4"):
        await course._send("ada", text=f"/quiz A9 question=2/1/0 {words}", sent_at=sent_at)
    assert "Grade: 2 / 2" in await said(course, f"grace: /submissions accept={await held_id(course, 'A9')}")


EARLIER_QUIZ = b"Who?\n- me\n* you\n\nFar?\n= 5 km\n\nName?\n= Bo\n\nLast?\n= 1"
DELAYED = (
    ("you", "5 km", "ask=yes Bo", "1"),
    ("b)", "5", "Bo", "1"),
)


async def delayed_past_change(course, monkeypatch, new: bytes, answers) -> list[str]:
    """Returns the reply to each answer."""
    monkeypatch.setitem(FILES, "old.txt", EARLIER_QUIZ)
    monkeypatch.setitem(FILES, "new.txt", new)
    await course.play('grace: old.txt /newquiz Sums "2026-11-05 12:02" | [Confirm]')
    sent_at = course.clock().timestamp() + 30
    await course.play("ada: /quiz Sums\ngrace: new.txt /changequiz Sums | [Confirm]\nclock: 60")
    close(course)
    sent = [f"/quiz A9 question={number}/1/0 {words}" for number, words in enumerate(answers, start=1)]
    return [(await course._send("ada", text=each, sent_at=sent_at))[-1].text.plain for each in sent]


@pytest.mark.parametrize("answers", DELAYED)
async def test_delayed_answers_move_past_an_added_question(course, monkeypatch, answers):
    await delayed_past_change(course, monkeypatch, b"New?\n= 2 m\n\n" + EARLIER_QUIZ, answers)
    text = (await lms(course, "grace").get(Submission, await held_id(course, "A9"))).text
    assert text.startswith("1. –")
    assert all(each in text for each in ("2. you", "3. 5 km", "4. Name?\nBo", "5. 1"))


@pytest.mark.parametrize("answers", DELAYED)
async def test_delayed_answers_that_fit_no_question_reach_the_instructors(course, monkeypatch, answers):
    replies = await delayed_past_change(course, monkeypatch, b"Far?\n= 5000 m\n\nTown?\n= Rome", answers)
    assert all("Your instructors have the whole answer" in each for each in replies)
    text = (await lms(course, "grace").get(Submission, await held_id(course, "A9"))).text
    for question, words in (("b) you", "b)"), ("Far?\nUnit: km", "5"), ("Name?", "Bo"), ("Last?", "1")):
        assert (text.count(question), f"Answer: {words}" in text) == (1, True)


async def test_an_unmatched_answer_prevents_a_zero_and_is_named_before_a_release(course, monkeypatch):
    """With an essay, the close gives no zeros."""
    await delayed_past_change(course, monkeypatch, b"Far?\n= 5 km\n\nWhy?\n[essay]", ["b)"])
    assert "Ada" in (await said(course, "grace: /missing A9")).partition("Left out")[2]
    await course.play("grace: /cancel | /grade A9 ada 0")
    assert "Ada has work that nobody has accepted" in await said(course, "grace: /release A9 count=1")
    assert "Released 5 grades of Sums\nThat includes 4 zeros" in await said(course, "grace: [Confirm]")
