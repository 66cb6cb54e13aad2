"""A request is done whole, or the reply says what was not done."""

import re
from dataclasses import replace

import pytest

from bot.core.messages import FromGroup
from bot.understanding.intents import QUESTION, family, intents
from tests.bot.place import as_shown
from tests.understanding.course import USERS, Course
from tests.understanding.measure import MISREAD

pytestmark = pytest.mark.slow

NOT_DONE = "I did not act on these words: "


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("message", "form"),
    [
        ("export grades for canvas", "canvas"),
        pytest.param("export the grades as csv for canvs", "canvas", marks=MISREAD),
        ("noten für moodle exportieren", "moodle"),
        ("export the grades as csv", "csv"),
        ("export the grades, one row per grade", "long"),
        ("export the grades to excel", "xlsx"),
    ],
)
async def test_an_export_has_the_form_that_was_asked_for(course: Course, message: str, form: str) -> None:
    staff = await course.sign_in("okonkwo")
    assert NOT_DONE not in await staff.say(message)
    assert course.begun[-1].words == {"form": form}


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("user", "message", "words"),
    [
        ("okonkwo", "who hasn't handed in hw1 except freya", "except freya"),
        ("okonkwo", "export grades as pdf", "as pdf"),
        pytest.param("okonkwo", "export the old grades", "old grades", marks=MISREAD),
        pytest.param("okonkwo", "download the new submissions of hw1", "new submissions", marks=MISREAD),
        ("amara", "what is not due this week", "not due"),
        ("okonkwo", "export anonymized grades", "anonymized"),
        ("okonkwo", "who submitted hw1 yesterday", "yesterday"),
        pytest.param("okonkwo", "thanks a lot, that was great. print it", "print it", marks=MISREAD),
        pytest.param("amara", "remind me tomorrow when hw2 is due", "tomorrow", marks=MISREAD),
    ],
)
async def test_a_reply_says_what_was_not_done(course: Course, user: str, message: str, words: str) -> None:
    person = await course.sign_in(user)
    assert f"{NOT_DONE}“{words}”" in await person.say(message)
    assert person.state.dialog is None


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("user", "message"),
    [
        ("okonkwo", "show the submissions from <last week>"),
        ("okonkwo", "show the questions from <last week>"),
        pytest.param("okonkwo", "who changed what <this week>", marks=MISREAD),
        pytest.param("okonkwo", "who changed what <recently>", marks=MISREAD),
        ("okonkwo", "release the hw1 grades <next week>"),
        ("okonkwo", "release the hw1 grades <next week>|Release grades"),
        ("okonkwo", "zeig die abgaben von <letzter woche>"),
        ("amara", "show my grades from <last week>|My grades"),
        ("amara", "my grades from <last month>|My grades"),
        ("amara", "I need my grades from <last week>|My grades"),
        ("amara", "what has been announced <this week>"),
        ("amara", "show <last week>'s slides"),
        ("amara", "announcements of the past <few days>|Announcements"),
    ],
)
async def test_a_span_of_time_is_not_dropped(course: Course, user: str, message: str) -> None:
    """If the request is only offered, the label of its button follows the message."""
    before, span, after, *offer = re.split("[<>|]", message)
    person = await course.sign_in(user)
    shown = await person.say(before + span + after)
    if offer and f"[{offer[0]}]" in shown:
        shown = await person.press(offer[0])
    assert span in shown.partition("these words: ")[2], shown


@pytest.mark.long
async def test_a_wish_that_a_command_can_take_reaches_it(course: Course) -> None:
    staff, amara = await course.sign_in("okonkwo"), await course.sign_in("amara")
    await staff.say("export grades for canvas and moodle")
    assert [each.words["form"] for each in course.begun[-2:]] == ["canvas", "moodle"]
    for person, message, words in (
        (staff, "export grades without drafts", "can leave out draft grades"),
        (amara, "send me the slides in french", "french”"),
        (amara, "what was due last week", "between Mon 26 Oct and Sun 1 Nov"),
    ):
        assert words in await person.say(message), message
        await person.say("/cancel")


@pytest.mark.long
async def test_the_work_of_one_student_is_downloaded_alone(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    assert "Bilal Hussain" in await staff.say("download bilal's hw1")


@pytest.mark.long
async def test_it_says_so_after_a_question_too(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say("download the submissions from yesterday")
    assert "yesterday”" in (await staff.say("A1")).partition(NOT_DONE)[2]


@pytest.mark.long
@pytest.mark.parametrize(
    "message",
    [
        "remind those who have not handed in A1",
        "erinnere alle, die hw1 noch nicht abgegeben haben",
        "who hasn't handed in hw1? remind them",
    ],
)
async def test_a_reminder_is_for_those_who_have_not_handed_in(course: Course, message: str) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say(message)
    assert set(re.findall(r"\w+", staff.state.dialog.words["students"])) == {
        "emeka",
        "freya",
        "mei",
        "tavita",
    }


@pytest.mark.long
@pytest.mark.parametrize("addition", [" except quokkas", " and print quokkas", " for quokkas"])
async def test_no_intent_that_only_reads_drops_an_addition(course: Course, addition: str) -> None:
    people, checked = {role: await course.sign_in(user) for role, user in USERS.items()}, 0
    reading = {
        name: each
        for name, each in intents().items()
        # Words beside a password or a sign-in code are never repeated.
        if each.templates and not each.saves and family(name) not in {QUESTION, "login", "start"}
    }
    for intent in reading.values():
        person = next(people[role] for role in USERS if role in intent.roles)
        course.begun.clear()
        shown = await person.say(intent.label + addition)
        if intent.name in {each.intent for each in person.state.repeatable}:
            course.begun.clear()
            shown = await person.press(intent.label)
        if course.begun and course.begun[0].intent in reading and not person.replies[-1].refused:
            assert "quokkas" in f"{shown} {course.begun[0].words}", (intent.label, shown)
            checked += 1
        course.store.save(person.chat, replace(person.state, dialog=None, repeatable=()))
        await person.say("/cancel")
    assert checked >= 20


@pytest.mark.long
async def test_a_group_is_told_too(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    group = {"group": FromGroup("Class", staff.chat, addressed=True)}
    await course.hear("class", text="/linkgroup", **group)
    replies = await course.hear("class", text="remind me tomorrow when hw2 is due", **group)
    assert NOT_DONE in "".join(as_shown(replies))


@pytest.mark.long
async def test_a_remark_after_a_request_is_passed_over(course: Course) -> None:
    amara = await course.sign_in("amara")
    assert NOT_DONE not in await amara.say("when is hw2 due? i am on the train")
    assert course.asked == []


@pytest.mark.long
async def test_an_ordinary_reply_has_no_such_line(course: Course) -> None:
    amara = await course.sign_in("amara")
    for message in (
        "hey, what's due this week please",
        "remind me when hw2 is due",
        "what is due next week",
        "was ist nächste woche fällig",
        "what do we have to do for a2",
        "what happened since yesterday",
        "show my grades, thanks",
    ):
        assert NOT_DONE not in await amara.say(message), message
    assert course.asked == []


@pytest.mark.parametrize(
    ("message", "points"),
    [
        ("dmitri lost 3 points on hw1", None),
        ("take 3 points off bilal's hw1", "11"),
        ("give bilal 2 more points on hw1", "16"),
        ("give bilal 2 bonus points for hw1", "14+2"),
        ("raise bilal's hw1 grade by 2", "16"),
        ("zieh dmitri 3 punkte bei hw1 ab", None),
        ("make hw3 worth 5 more points", "55"),
        ("raise bilal's hw1 grade to 16", "16"),
        ("dmitri lost 3 points on hw1, so 17", "17"),
        ("dmitri gets 17 on hw1, lost 3 points for the proof", "17"),
    ],
)
async def test_a_difference_is_not_the_points(course: Course, message: str, points: str | None) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say(message)
    dialog = staff.state.dialog
    assert dialog.words.get("points", dialog.words.get("value")) == points
    assert (bool(dialog.asking) and not dialog.asks_on_card) == (points is None)


async def test_a_request_after_a_grade_is_no_feedback(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    assert "“and release it”" in await staff.say("give dmitri 12 for hw1 and release it")
    assert "feedback" not in staff.state.dialog.words


@pytest.mark.long
@pytest.mark.parametrize(
    "feedback",
    [pytest.param("and add tests", marks=MISREAD), pytest.param("then show your results", marks=MISREAD)],
)
async def test_feedback_may_look_like_a_request(course: Course, feedback: str) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say(f"give dmitri 12 for hw1, {feedback}")
    assert staff.state.dialog.words["feedback"] == feedback


@pytest.mark.long
@pytest.mark.parametrize(
    "message",
    [
        "i got 0 on exercise 2 although i solved it",
        "the TA cut 5 marks for formatting, thats ridiculous",
        "my proof is valid and you gave me nothing for it",
        "meine skizze wurde nicht gewertet",
        "wieso krieg ich für nummer 4 nichts, das ergebnis passt",
    ],
)
async def test_a_dispute_is_offered_a_regrade_and_not_sent_to_the_tutor(course: Course, message: str) -> None:
    amara = await course.sign_in("amara")
    await amara.say(message)
    assert "regrade" in {each.command for each in (amara.state.dialog, *amara.state.repeatable) if each}
    assert course.asked == []


@pytest.mark.long
@pytest.mark.parametrize(
    ("message", "command"),
    [
        pytest.param("hw1 summary", "stats", marks=MISREAD),
        ("could I add one more week to the course", "week"),
        ("all my assignments", "assignments"),
        ("show the progress of the class", "progress"),
        ("Ask the class: Which is older, Raft or Paxos?", "poll"),
        ("new quzi", "newquiz"),
        ("show me Amara's grades", "progress"),
    ],
)
async def test_staff_may_write_loosely(course: Course, message: str, command: str) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say(message)
    assert (staff.state.dialog or course.begun[-1]).command == command


@pytest.mark.long
@pytest.mark.parametrize("verb", ["list", "show"])
async def test_a_student_asks_for_the_assignments(course: Course, verb: str) -> None:
    amara = await course.sign_in("amara")
    await amara.say(f"{verb} my assignments")
    assert course.begun[-1].command == "assignments"


@pytest.mark.long
@pytest.mark.parametrize(
    "message",
    [
        "the quiz says I'm wrong but the primary does answer the client",
        "how is a majority of 3 wrong? that cost me two points",
    ],
)
async def test_a_dispute_in_the_terms_of_the_subject_is_offered_a_regrade(
    course: Course, message: str
) -> None:
    amara = await course.sign_in("amara")
    assert "[Request a regrade]" in await amara.say(message)
    assert "regrade" not in await amara.say("what is wrong with my vector clock?")


async def test_taking_grades_back_is_no_release(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    for message in ("Take back the grades", "undo the release of hw1", "nimm die noten für hw1 zurück"):
        await staff.say(message)
        assert staff.state.dialog.command == "hidegrades"
        await staff.say("/cancel")
    assert "I did not use" not in await staff.say("hand back hw1")
    assert staff.state.dialog.command == "release"
    await staff.say("/cancel")
    shown = await staff.say("release the grades for hw1 later")
    card = shown if staff.state.dialog else await staff.press("Release grades")
    assert "I did not use these words: “later”" in card


async def test_a_write_with_an_exception_is_not_started(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    for message in (
        "release the hw1 grades except Bilal's",
        "release the hw1 grades, but not Bilal's",
        "release hw1, not Bilal's",
        "release the hw1 grades with the exception of Bilal's",
        "release the hw1 grades, but make an exception for Bilal",
        "release the hw1 grades. Make an exception for Bilal",
        "release the hw1 grades, exception: Bilal",
        "release hw1 but don't release Bilal's grade",
        "release the hw1 grades other than S2",
        "release hw1 without Amara and Bilal's grade",
        "release hw1 except for section b",
        "gib die noten für hw1 frei außer die von Bilal",
        "gib die noten für hw1 frei, aber die von Bilal nicht",
    ):
        assert "I cannot make an exception" in await staff.say(message), message
        assert not (staff.state.dialog or staff.state.repeatable), message
    await staff.say("give dmitri 12 for hw1: all good except the clocks")
    assert staff.state.dialog.words["feedback"] == "all good except the clocks"


@pytest.mark.long
async def test_an_exception_that_can_be_made_is_made(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    assert "Clocks on paper" not in await staff.say("release all grades apart from hw1")
    await staff.say("/cancel")
    assert "Dmitri" not in await staff.say("give everyone except Dmitri 12 points for hw1")


@pytest.mark.long
async def test_an_extension_for_all_but_one_leaves_that_one_out(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    shown = await staff.say("extend hw2 by two days for everyone but Bilal")
    assert "I cannot make an exception" in shown or ("for 7 students" in shown and "Bilal" not in shown)


@pytest.mark.long
async def test_a_list_is_not_about_the_one_who_is_left_out(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    assert f"{NOT_DONE}“apart from Bilal" in await staff.say(
        "show the submissions for hw1 apart from Bilal's"
    )
    assert course.begun[-1].words == {"assignment": "A1"}


@pytest.mark.long
async def test_the_question_for_points_names_the_unused_difference(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    shown = await staff.say("Dmitri lost 3 points on hw1")
    assert "I did not use these words: “lost 3" in shown
    assert shown.startswith("For Dmitri")


@pytest.mark.long
async def test_an_addition_does_not_hide_the_request(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    assert "don't notify anyone”" in await staff.say("move logs to next Friday and don't notify anyone")
    assert staff.state.dialog.intent == "changeassignment.due"


@pytest.mark.long
async def test_each_of_two_students_gets_the_extension(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    card = await staff.say("extend hw2 for Amara and Bilal by two days")
    assert "for 2 students" in card
    assert all(part in card for part in ("Amara Diallo", "Bilal Hussain", "12 Nov 2026 18:00"))
    await staff.press("Confirm")
    assert "Take back the extension" in await staff.say("take back Amara's extension for hw2")
    assert "10 Nov" in await staff.press("Confirm")
    assert not staff.replies[-1].refused


@pytest.mark.long
async def test_a_claim_to_points_does_not_go_to_the_tutor_unasked(course: Course) -> None:
    amara = await course.sign_in("amara")
    for message in "my points dont add up", "I put a lot of effort into this project, I deserve more than 10":
        assert "regrade" in await amara.say(message)
        await amara.say("/cancel")
    assert course.asked == []


@pytest.mark.long
async def test_a_favour_that_is_called_an_exception_leaves_nobody_out(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    for opening in (
        "as an exception",
        "exceptionally",
        "Make an exception for Bilal,",
        "please make an exception:",
    ):
        shown = await staff.say(f"{opening} give Bilal two more days for hw2")
        assert "I cannot make an exception" not in shown
        if staff.state.dialog is None:
            await staff.press("Grant an extension")
        assert staff.state.dialog.words["student"] == "bilal"
        await staff.say("/cancel")


@pytest.mark.long
@pytest.mark.parametrize("before", ["What is partial failure?", "quiz me on herons", "quiz me on Raft"])
async def test_practice_keeps_what_is_left_out_after_another_request(course: Course, before: str) -> None:
    student = await course.sign_in("amara")
    for message, topic in (
        ("Quiz me on Raft, but not on elections", "Raft except elections"),
        ("Give me practice questions on replication, without failover", "replication except failover"),
        ("Quiz me on everything except Raft", "except Raft"),
    ):
        await student.say(before)
        assert NOT_DONE not in await student.say(message)
        assert course.begun[-1].words["answer"].endswith(topic)
