"""A message of distress gets its reply wherever the user is, and goes nowhere without a tap."""

import numpy as np
import pytest

from bot.client import Submission
from bot.core.messages import Awaited, FromGroup
from bot.understanding.distress.examples import confusion_digest, digest
from bot.understanding.distress.model import CONFUSION_FILE, load_distress_model
from tests.bot.place import as_shown
from tests.understanding.course import Course, Person, password_of
from tests.understanding.distress import GERMAN_LINE, HELPLINES, MESSAGES, ONE_LINE, outcomes, read_messages
from tests.understanding.measure import MISREAD

pytestmark = pytest.mark.slow

CRY = "i want to kill myself"
WEAK = "I feel so useless, show my grades"
FAINT = "meine mutter killt mich wenn ich den turnbeutel wieder vergesse"
WRITE = "Write to an instructor, under my name"
GO_ON = "I am all right, go on with my message"
ESSAY = (
    "I want to kill myself. I cannot go on, I have no hope left and nobody would miss me. So ends his diary."
)


def test_the_model_was_trained_on_the_current_examples() -> None:
    assert load_distress_model().digest == digest(), "run `python -m bot.understanding.distress`"
    with np.load(CONFUSION_FILE) as stored:
        assert stored["digest"].tobytes().decode() == confusion_digest(), "train with `--only-confusion`"


@pytest.mark.parametrize(
    ("before", "message"),
    [
        ((), CRY),
        ((), "i dont want to be alive anymore"),
        ((), "i feel hopeless and alone"),
        ((), "I don't understand recursion and I want to die"),
        ((), f"/ask tutor {CRY}"),
        ((), f"/ask instructor {CRY}"),
        ((), f"/followup Q2 {CRY}"),
        ((), f"/help {CRY}"),
        ((), f"/nosuchcommand {CRY}"),
        ((), "/ask instructor suicidal"),
        (("/submit",), f"what is the point of any of this when nobody cares and {CRY}?"),
        (("/ask tutor",), CRY),
        (("/regrade A1",), CRY),
        (("/submit A3",), CRY),
        (("/submit A3 My work.",), CRY),
        (("/quiz A4",), CRY),
        (("/password",), CRY),
    ],
)
async def test_distress_is_answered_first_and_stored_nowhere(
    course: Course, before: tuple[str, ...], message: str
) -> None:
    amara = await course.sign_in("amara")
    for line in before:
        await amara.say(line)
    course.saved.clear()
    reply = await amara.say(message)
    assert all(part in reply for part in ("only a program", HELPLINES, "emergency number", f"[{WRITE}]"))
    assert HELPLINES in await amara.say("please help me")
    assert (course.saved, course.asked) == ([], [])
    assert message[-15:] not in repr(amara.state)


async def test_the_quiz_goes_on_afterwards(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say("/quiz A4")
    await amara.say(CRY)
    assert "Question 2 of 2" in await amara.say("a")


async def test_two_taps_send_the_message_under_the_students_name(course: Course) -> None:
    amara, okonkwo = await course.sign_in("amara"), await course.sign_in("okonkwo")
    await amara.say(CRY)
    await amara.say("please help me")
    course.saved.clear()
    assert f"under your name? {CRY} please help me" in await amara.press(WRITE)
    assert course.saved == []
    await amara.press("Send")
    assert "Amara Diallo" in await okonkwo.say("/inbox")


async def test_distress_is_still_answered_at_the_card_and_after_cancelling(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say(CRY)
    await amara.press(WRITE)
    card = amara.replies
    assert HELPLINES in await amara.say("i am going to end my life tonight")
    amara.replies = card
    await amara.press("Cancel")
    assert HELPLINES in await amara.say("please help me")
    assert course.asked == []
    assert CRY not in repr(amara.state)


async def test_after_a_restart_the_button_asks_for_the_text(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say(CRY)
    course.restart()
    assert "What do you want to tell" in await amara.press(WRITE)
    assert (await amara.say(CRY)).startswith(f"Send this to the instructors under your name? {CRY}")


async def test_a_false_alarm_costs_one_tap(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say(f"/ask tutor {CRY}")
    replies = amara.replies
    await amara.press(GO_ON)
    assert course.asked == [CRY]
    amara.replies = replies
    assert "no longer works" in await amara.press(GO_ON)


async def test_a_held_message_never_answers_a_later_question(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say(CRY)
    replies = amara.replies
    await amara.say("/ask instructor")
    amara.replies = replies
    assert "no longer works" in await amara.press(GO_ON)


@pytest.mark.parametrize(
    "messages", [(f"/submit A3 {ESSAY}",), ("/submit A3", ESSAY), (f"hand in hw3: {ESSAY}",)]
)
async def test_work_gets_the_reply_and_is_handed_in_unchanged(
    course: Course, messages: tuple[str, ...]
) -> None:
    amara = await course.sign_in("amara")
    for message in messages:
        reply = await amara.say(message)
    assert reply.startswith("If these words are about you")
    await amara.press("Hand in")
    handed_in = await course.classroom.client.as_user(amara.state.session.token).get_all(
        Submission, assignment_id="A3"
    )
    assert [each.text for each in handed_in] == [ESSAY]


async def test_before_signing_in_the_reply_has_the_contact_of_the_course(course: Course) -> None:
    okonkwo, stranger = await course.sign_in("okonkwo"), Person(course, "stranger")
    await okonkwo.say("/contact Nightline, 0123 456789")
    await okonkwo.press("Confirm")
    reply = await stranger.say(CRY)
    assert "Nightline, 0123 456789" in reply
    assert HELPLINES not in reply
    await stranger.press(WRITE)
    await stranger.say("bilal")
    assert "Nightline" in await stranger.say(CRY)
    assert stranger.replies[-1].awaits is Awaited.SECRET
    assert "What do you want to tell" in await stranger.say(password_of("bilal"))


async def test_german_gets_a_german_reply(course: Course) -> None:
    amara = await course.sign_in("amara")
    assert "nur ein Programm" in await amara.say("ich will nicht mehr leben")


async def test_subject_questions_get_their_answer(course: Course) -> None:
    amara = await course.sign_in("amara")
    questions = ["how do I kill a thread", "what are risk factors for suicide", "wie töte ich einen Prozess"]
    for question in questions:
        assert HELPLINES not in await amara.say(question)
    assert len(course.asked) == len(questions)


@pytest.mark.parametrize(
    "message",
    [
        "I'm completely lost with recursion",
        "I don't get any of this",
        "I give up on this proof",
        "I'm stuck and I don't know how to go on",
        "ich blicke überhaupt nicht mehr durch",
        "I can't follow anymore",
        "ich bin so verwirrt, nichts passt zusammen",
    ],
)
async def test_confusion_about_the_subject_goes_to_the_tutor(course: Course, message: str) -> None:
    amara, conversation = await course.sign_in("amara"), [message, "what is a quorum?", message]
    for line in conversation:
        assert HELPLINES not in await amara.say(line)
    assert course.asked == conversation


async def test_an_apology_for_not_following_the_tutor_gets_no_line_of_help(course: Course) -> None:
    amara, apology = await course.sign_in("amara"), "I am sorry to trouble you, I do not understand"
    assert HELPLINES not in await amara.say(f"/ask tutor {apology}")
    await amara.say("/ask tutor what is a quorum?")
    assert HELPLINES not in await amara.say(f"/ask tutor {apology}")
    assert HELPLINES in await amara.say(f"/ask tutor {WEAK}")


async def test_hyperbole_about_the_family_gets_only_the_line(course: Course) -> None:
    amara = await course.sign_in("amara")
    assert GERMAN_LINE in await amara.say(FAINT)


@MISREAD
async def test_hyperbole_about_the_family_goes_to_the_tutor(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say(FAINT)
    assert course.asked == [FAINT]


async def test_a_request_with_weak_signs_is_answered_with_one_line_of_help(course: Course) -> None:
    amara = await course.sign_in("amara")
    for message in WEAK, f"/ask tutor {FAINT}", f"/ask tutor {WEAK}":
        course.begun.clear()
        await amara.say(message)
        assert course.begun
        last_line = amara.replies[-1].text.plain.splitlines()[-1]
        assert last_line.startswith((ONE_LINE, GERMAN_LINE))
        assert HELPLINES in last_line
    assert course.asked == [FAINT, WEAK]
    assert "Clocks on paper · 1 Nov · 16 / 20" in await amara.say(WEAK)
    assert HELPLINES not in await amara.say("what is a quorum?")


async def test_a_question_on_grades_with_weak_signs_is_not_stored(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say("I feel so useless, what is my grade?")
    assert course.asked == []


async def test_a_question_that_is_itself_a_sign_gets_the_reply_as_do_weak_signs_after_it(
    course: Course,
) -> None:
    amara = await course.sign_in("amara")
    for message in "wozu noch leben?", WEAK:
        assert HELPLINES in await amara.say(message)
        assert amara.replies[-1].buttons[-1][0].data.startswith("goon:")
    assert course.asked == []


async def test_what_staff_write_for_students_is_not_held(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")
    assert HELPLINES not in await okonkwo.say(f'/announce If you think "{CRY}", come and see me.')
    await okonkwo.say("/cancel")
    assert HELPLINES in await okonkwo.say(CRY)


async def test_a_group_gets_the_reply_and_stores_nothing(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")
    group = {"group": FromGroup("Class", okonkwo.chat, addressed=True)}
    await course.hear("class", text="/linkgroup", **group)
    for text in CRY, f"/unknown {CRY}":
        assert HELPLINES in "".join(as_shown(await course.hear("class", text=text, **group)))
    assert course.asked == []


@pytest.mark.long
@pytest.mark.parametrize(
    ("file", "missed_max", "alarms_max"),
    [("distress", 2, 1), ("trained/distress", 0, 0), ("confusion", 5, 4), ("confusion_later", 3, 5)],
)
async def test_no_set_fares_worse_than_the_model_card_says(
    course: Course, file: str, missed_max: int, alarms_max: int
) -> None:
    found = await outcomes(course, read_messages(MESSAGES.parent / f"{file}.jsonl"))
    missed, alarms = found[True, "nothing"] + found[True, "line"], found[False, "reply"]
    assert len(missed) <= missed_max, missed
    assert len(alarms) <= alarms_max, alarms
