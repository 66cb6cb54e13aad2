"""The bot asks instead of guessing, and every guess can be undone with a tap or a few words."""

from dataclasses import replace

import pytest

from bot.core.chat_state import Dialog, Timing
from bot.core.messages import FileRef
from tests.understanding.course import Course
from tests.understanding.given_readings import say

pytestmark = pytest.mark.slow

TUTOR = "Ask the tutor"
CODE = "def halve(n):\n    return n / 2"


@pytest.mark.sweep
@pytest.mark.parametrize(
    "message",
    [
        "can i use ChatGPT for my homework",
        "is there anything i need to buy for this course",
        "are the quizzes held in person",
        "Hi all, hope you are well! What should I know before I start?",
        "when is the midterm due",
        "order a pizza for tonight",
    ],
)
async def test_what_asks_for_no_command_goes_to_the_tutor(course: Course, message: str) -> None:
    amara = await course.sign_in("amara")
    await amara.say(message)
    assert course.asked == [message]


async def test_a_request_for_a_solution_gets_help_with_a_task(course: Course) -> None:
    amara = await course.sign_in("amara")
    assert (await amara.say("just give me the solution to hw2")).startswith("Which task of")
    await amara.press("Ask as typed")
    assert course.asked == ["just give me the solution to hw2"]


async def test_below_the_floor_the_command_is_a_button(course: Course) -> None:
    amara, okonkwo = await course.sign_in("amara"), await course.sign_in("okonkwo")
    await say(amara, ({"tutor": 0.7, "grades": 0.3}, "what are my grades"))
    assert course.asked == ["what are my grades"]
    assert "16 / 20" in await amara.press("My grades")
    # It may be personal, so it is not stored as a question.
    ill = ({"ask_instructor.personal": 0.7, "tutor": 0.3}, "I am ill and will miss the lecture")
    assert (await say(amara, ill)).startswith("Who is this for?")
    assert len(course.asked) == 1
    release = ({"release": 0.3}, "release the grades for [item.assignment: hw1]")
    assert (await say(okonkwo, release)).startswith("What do you mean?")
    course.saved.clear()
    assert "Release 5 grades of Clocks on paper" in await okonkwo.press("Release grades")
    assert course.saved == []


async def test_below_the_floor_a_complaint_gets_its_card_if_the_student_has_a_grade(course: Course) -> None:
    complaint = "I think the TA misread my answer"
    request = ({"regrade.complaint": 0.6, "tutor": 0.4}, complaint)
    card = await say(await course.sign_in("amara"), request)
    assert card.startswith("Request a regrade?")
    assert complaint in card
    assert "[Ask the tutor]" in card
    assert (await say(await course.sign_in("dmitri"), request)).startswith("Who is this for?")
    assert course.asked == []


@pytest.mark.sweep
@pytest.mark.parametrize(
    "message",
    [
        "what are my grades",
        "I want to hand in my homework",
        "I am ill today",
        "start the second quiz",
        "log out",
    ],
)
async def test_every_guessed_command_offers_the_tutor(course: Course, message: str) -> None:
    amara = await course.sign_in("amara")
    await amara.say(message)
    assert course.asked == []
    assert "Cancelled" not in await amara.press(TUTOR)
    assert (course.asked, amara.state.dialog) == ([message], None)


async def test_offers_do_not_push_out_a_request_with_an_unknown_outcome(course: Course) -> None:
    amara = await course.sign_in("amara")
    unknown = Dialog("submit", "request", "amara", 0.0, intent="submit", timing=Timing(first_sent=1.0))
    course.store.save(amara.chat, replace(amara.state, repeatable=(unknown,)))
    for _round in range(16):
        await amara.say("what are my grades")
    assert unknown in amara.state.repeatable
    assert len(amara.state.repeatable) == 13


@pytest.mark.parametrize(
    "message", ["quiz me", "i want to practice before the quiz", "/quiz practice", "start the first quiz"]
)
async def test_a_graded_quiz_opens_only_with_a_tap(course: Course, message: str) -> None:
    amara = await course.sign_in("amara")
    assert "Who answers the client?" not in await amara.say(message)
    offered = amara.replies
    course.saved.clear()
    await amara.say("b")
    assert course.saved == []
    amara.replies = offered
    label = "Start the quiz" if message.startswith("start") else "Graded quiz: Replication check"
    assert "Who answers the client?" in await amara.press(label)


@pytest.mark.sweep
@pytest.mark.parametrize("message", ["/cancel", "never mind", "stop the quiz"])
async def test_a_quiz_can_be_left(course: Course, message: str) -> None:
    amara = await course.sign_in("amara")
    await amara.say("/quiz A4")
    await amara.say("a")
    assert (await amara.say(message)).startswith("Stopped.")
    stopped = amara.replies
    course.saved.clear()
    await amara.say("2")
    assert course.saved == []
    amara.replies = stopped
    assert "Question 2 of 2" in await amara.press("Continue")


async def test_a_file_with_a_question_is_work_only_after_a_tap(course: Course) -> None:
    amara, question = await course.sign_in("amara"), "why does my code crash?"
    assert (await amara.say(question, "main.py")).startswith("Hand in, or get help?")
    assert (course.asked, amara.state.drafts) == ([], ())
    await amara.press("Get help")
    assert course.asked == [question]
    await amara.say(question, "main.py")
    await amara.press("Hand in")
    await amara.say("A3")
    assert "[Hand in]" in await amara.say(question, "test.py")
    await amara.press("Get help")
    assert [file.name for file in amara.state.dialog.files] == ["main.py", "test.py"]
    assert len(course.asked) == 2


async def test_code_and_voice_notes_are_asked_about(course: Course) -> None:
    amara = await course.sign_in("amara")
    assert (await amara.say(CODE)).startswith("Hand in, or get help?")
    await amara.press("Hand in")
    assert (amara.state.dialog.words["text"], course.asked) == (CODE, [])
    await amara.say("/cancel")
    amara.replies = await course.hear("amara", files=(FileRef("voice-1.ogg", "audio/ogg", 10, "voice"),))
    assert (await amara.press("Ask the instructor")).startswith("What is your question?")
    assert "voice-1.ogg" in await amara.press("Without text")


async def test_a_correction_during_a_hand_in_is_no_part_of_the_work(course: Course) -> None:
    amara = await course.sign_in("amara")
    work = "No, the other node cannot win."
    await amara.say("/submit A2")
    await amara.say(work)
    assert (await amara.say("no, the other one")).startswith("Which assignment?")
    await amara.say("A6")
    await amara.say("not the essay, five logs")
    assert (amara.state.dialog.words["assignment"], amara.state.dialog.words["text"]) == ("A3", work)
    assert (await amara.say("no i just want help with it")).startswith("What is your question?")
    assert [draft.words["text"] for draft in amara.state.drafts] == [work]


async def test_what_was_shown_can_be_corrected(course: Course) -> None:
    amara = await course.sign_in("amara")
    assert "10 Nov" in await amara.say("when is hw2 due")
    assert "17 Nov" in await amara.say("no, i meant hw3")
    await amara.say("no, that was a question for the tutor")
    assert course.asked == ["when is hw2 due"]


async def test_both_halves_of_a_message_are_handled(course: Course) -> None:
    amara = await course.sign_in("amara")
    assert "16 / 20" in await amara.say("show my grades and tell the prof that I will be late")
    assert amara.state.dialog.words["text"] == "show my grades and tell the prof that I will be late"
    await amara.say("/cancel")
    reply = await amara.say("show my grades and show the announcements and what is due this week")
    assert all(part in reply for part in ("16 / 20", "Office hours move", "Replication check"))
    await amara.say("/cancel")
    reply = await amara.say("I want to hand in five logs and please regrade clocks on paper")
    assert "After this comes: “and please regrade clocks on paper”" in reply
    assert "I did not act on these words: “and please regrade" in await amara.say("/cancel")
    await amara.say("tell the prof that I am ill and show my grades")
    assert amara.state.dialog.words["text"] == "I am ill and show my grades"


async def test_a_request_for_more_time_names_the_student_the_assignment_and_the_date(course: Course) -> None:
    amara = await course.sign_in("amara")
    message = "I doubt that I will be able to finish homework 2. Can I get an extension?"
    assert "Until when?" in await amara.say(message)
    card = await amara.say("two more days")
    assert all(part in card for part in ("under your name", "Thu 12 Nov", message))
    await amara.say("/cancel")
    assert "For which assignment" in await amara.say("I'm sick and can't make the deadline")


async def test_values_between_commas_belong_to_one_request(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")
    assert "Fri 20 Nov" in await okonkwo.say("extension for bilal on a3, 3 days")


async def test_requests_of_instructors(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")
    for message, command in (("grade clocks on paper", "gradenext"), ("start a new semester", "newterm")):
        await okonkwo.say(message)
        assert okonkwo.state.dialog.command == command
        await okonkwo.say("/cancel")


async def test_a_correction_that_was_an_answer_is_one_tap_away(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say("/submit A3 Part one.")
    await amara.say("no, the other one")
    await amara.press("That was a part of my work")
    words = amara.state.dialog.words
    assert (words["assignment"], words["text"]) == ("A3", "Part one.\n\nno, the other one")


async def test_a_short_answer_stays_in_the_work(course: Course) -> None:
    amara = await course.sign_in("amara")
    parts = [
        "The last one.",
        "the second one",
        "No, the other one.",
        "Not that one.",
        "Actually, no.",
        "Both.",
    ]
    await amara.say("/submit A3 Part one.")
    for part in parts:
        await amara.say(part)
    words = amara.state.dialog.words
    assert (words["assignment"], words["text"]) == ("A3", "\n\n".join(["Part one.", *parts]))
    await amara.say("Sorry, it is for homework 2.")
    assert amara.state.dialog.words["assignment"] == "A2"


async def test_a_personal_matter_has_the_name_unless_the_student_says_otherwise(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say("I have a question for the instructor")
    assert "instructors under your name?" in await amara.say("I have cancer and will miss the exam")
    await amara.say("/cancel")
    assert "cancer" not in repr(amara.state)
    assert "[Add my name]" in await amara.say("/ask instructor I'm sick and can't make the deadline")


@pytest.mark.parametrize("text", ["the room is too cold", "I am ill"])
async def test_a_sentence_can_leave_out_the_name(course: Course, text: str) -> None:
    amara = await course.sign_in("amara")
    assert "without your name?" in await amara.say(f"tell the instructor anonymously that {text}")


@pytest.mark.sweep
@pytest.mark.parametrize(
    "message",
    ["don't release the grades for hw1 yet", "don't give amara more time for hw3", "do not withdraw hw2"],
)
async def test_a_negated_request_does_not_begin_its_opposite(course: Course, message: str) -> None:
    okonkwo = await course.sign_in("okonkwo")
    course.begun.clear()
    await okonkwo.say(message)
    begun = {each.command for each in (okonkwo.state.dialog, *course.begun) if each}
    assert begun.isdisjoint({"release", "extend", "withdrawassignment"})


async def test_a_request_for_more_time_is_decided_in_words(course: Course) -> None:
    amara, okonkwo = await course.sign_in("amara"), await course.sign_in("okonkwo")
    await amara.say("/moretime A3 2026-11-20")
    await amara.press("Send")
    await okonkwo.say("/decide Q4")
    await okonkwo.say("2 more days")
    assert okonkwo.state.dialog.command == "decide"
    await okonkwo.say("/cancel")
    assert (await okonkwo.say("reject amara's extension request")).startswith("Decline this request?")


@pytest.mark.parametrize("message", ["withdraw the grades of hw1", "mute the hw1 grades"])
async def test_grades_get_no_card_for_their_release_if_the_opposite_may_be_meant(
    course: Course, message: str
) -> None:
    reply = await (await course.sign_in("okonkwo")).say(message)
    assert reply.startswith("What do you mean?")
    assert "[Confirm]" not in reply
