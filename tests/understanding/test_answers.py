"""The first line of a reply answers the question. It is Tuesday; the first homework was due yesterday."""

from datetime import timedelta

import pytest

from bot.client import AssignmentRules, NewQuizAnswer
from tests.understanding.course import NOW, Course, Person

pytestmark = pytest.mark.slow


async def first_line(person: Person, message: str) -> str:
    await person.say(message)
    return person.replies[0].text.plain.partition("\n")[0]


@pytest.mark.parametrize(
    ("user", "answers"),
    {
        "amara": {
            "did my homework arrive": "Yes. A counter that counts once arrived on Sun 1 Nov 2026 12:00 UTC.",
            "did you get my essay": "No. Essay: consistency in practice has not arrived.",
            "have I handed in hw3": "No. Five logs has not arrived.",
            "did my quiz go through": "No. Replication check has not arrived.",
            "was hw1 late": "Clocks on paper arrived on Sun 1 Nov 2026 12:00 UTC, on time.",
            "did hw9 arrive": "Handed in 2 of 6 assignments",
            "did my titration lab arrive": "Handed in 2 of 6 assignments",
            "did everything arrive": "Handed in 2 of 6 assignments",
            "show my submissions": "2 submissions",
            "what's left to do": "4 assignments are left to do",
            "what's left to do this week": "1 assignment is left to do this week",
            "what's due next week": "1 assignment is due next week",
            "was muss ich nächste woche machen": "1 assignment is left to do next week",
            "what do i have to hand in by friday": "1 assignment is due by Fri 6 Nov",
            "what is due on thursday": "Nothing is due on Thu 5 Nov.",
            "when is five logs due": "Five logs is due on Tue 17 Nov 2026 18:00 UTC.",
            "can i still hand in hw1": (
                "Clocks on paper still accepts late work. It was due yesterday at 18:00."
            ),
            "how many attempts are left on raft basics": "You have 1 attempt left for Raft basics.",
            "how many points is five logs worth": "Five logs is worth 50 points.",
            "is anything overdue": "Nothing is overdue.",
            "is hw1 graded yet": "Yes. Clocks on paper is graded: 16 / 20",
            "is hw2 graded yet": "No. A counter that counts once has no grade yet.",
            "am i failing": "16 of 20 points so far (80%)",
            "/assignments when=2026-11-02": "Nothing is left to do on Mon 2 Nov.",
            "/questions about=answered": "Yes. An instructor has answered “Is the exam open book?”.",
        },
        "bilal": {
            "is hw1 graded yet": "No. Clocks on paper has no grade yet.",
            "/questions about=answered": (
                "No. “Are handwritten diagrams accepted?” still waits for an instructor."
            ),
            "how am I doing": "2 of 2 points so far (100%)",
            "what's left to do this week": "Nothing is left to do this week.",
        },
        "freya": {
            "did my homework arrive": "No. Clocks on paper has not arrived.",
            "what do i need to do today": "Only overdue work is left to do today.",
            "is anything overdue": "1 assignment is overdue",
        },
        "okonkwo": {
            "did bilal hand in hw1": (
                "Yes. Bilal Hussain handed in Clocks on paper on Sun 1 Nov 2026 12:00 UTC."
            ),
            "has freya submitted hw1": "No. Freya Jónsdóttir has not handed in Clocks on paper.",
            "what's the average on hw1": "Clocks on paper: mean 14, median 14, of 20",
            "/stats A1 about=released": "Released grades for Clocks on paper: 2 of 4",
            "/stats A2 about=released": "No. No grade for A counter that counts once is released.",
            "/stats A4 about=released": "Yes. Released grades for Replication check: 1 of 1",
            "/approve request=list": "There are no requests to join.",
            "what did bilal get on hw1": "Bilal Hussain: Clocks on paper, 14 / 20, draft",
        },
    }.items(),
    ids=lambda value: value if isinstance(value, str) else "",
)
async def test_the_first_line_is_the_answer(course: Course, user: str, answers: dict[str, str]) -> None:
    person = await course.sign_in(user)
    assert {message: await first_line(person, message) for message in answers} == answers


async def test_a_draft_has_not_arrived_until_it_is_handed_in(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say("/submit A2 A better counter.")
    shown = await amara.say("/submissions about=arrived latest=any")
    assert shown.startswith("No. Your draft for A counter that counts once is not handed in yet. An earlier")
    await amara.press("Hand in")
    await amara.press("Hand in")
    await amara.say("/settings language=de zone=Europe/Berlin")
    arrived = "Ja. A counter that counts once ist heute um 13:00 angekommen."
    assert await first_line(amara, "ist meine hausaufgabe angekommen") == arrived


async def test_an_unfinished_quiz_has_not_arrived(course: Course) -> None:
    amara = await course.sign_in("amara")
    lms = course.classroom.client.as_user(amara.state.session.token)
    await lms.post(
        "an-answer-of-amara", NewQuizAnswer(assignment_id="A5", attempt=1, question=0, choices=(0,))
    )
    unfinished = "No. Raft basics is not finished: you have answered 1 of 2 questions."
    assert await first_line(amara, "did my quiz go through") == unfinished


async def test_the_work_of_a_team_has_arrived_for_each_member(course: Course) -> None:
    okonkwo, amara, bilal = [await course.sign_in(name) for name in ("okonkwo", "amara", "bilal")]
    await okonkwo.say("/setteams A6 amara bilal")
    await okonkwo.say("yes")
    await bilal.say("/submit A6 Our essay.")
    await bilal.press("Hand in")
    assert (await amara.say("did you get my essay")).startswith(
        "Yes. Essay: consistency in practice arrived today at 12:00. "
        "Bilal Hussain handed it in for your team."
    )


async def test_held_work_waits_for_an_instructor(course: Course) -> None:
    okonkwo, amara = await course.sign_in("okonkwo"), await course.sign_in("amara")
    await okonkwo.say("/newassignment Sockets 5 +1h cutoff=+1h Connect.")
    await okonkwo.press("Confirm")
    course.clock.time += timedelta(hours=2)
    await amara.say("/submit A7 Connected.", sent_at=NOW.timestamp())
    await amara.press("Hand in")
    held = "No. Sockets does not count yet: it waits for an instructor."
    assert await first_line(amara, "did my homework arrive") == held
    assert "1 submission waits for an instructor" in await okonkwo.say("what do i need to do")

    await okonkwo.say("/extend A7 amara +1d")
    await okonkwo.press("Confirm")
    await amara.say("/submit A7 Connected again.")
    await amara.press("Hand in")
    assert await first_line(amara, "did my homework arrive") == "Yes. Sockets arrived today at 14:00."


async def test_a_draft_without_an_assignment_says_nothing_about_a_quiz(course: Course) -> None:
    bilal = await course.sign_in("bilal")
    await bilal.say("/submit My counter counts.")
    not_yet = "No. What you sent is not handed in yet."
    assert await first_line(bilal, "/submissions about=arrived latest=homework") == not_yet
    assert (await bilal.say("/submissions about=arrived latest=quiz")).startswith("Yes. Replication check")


async def test_a_question_waits_again_after_a_follow_up(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say("/followup Q2 And may we bring notes?")
    assert (await amara.say("/questions about=answered")).startswith(
        "No. “Is the exam open book?” still waits"
    )


async def test_nobody_is_told_to_hand_in_an_exam_on_paper(course: Course) -> None:
    okonkwo, amara = await course.sign_in("okonkwo"), await course.sign_in("amara")
    lms = course.classroom.client.as_user(okonkwo.state.session.token)
    await lms.add_assignment("an-exam-on-paper", "Exam", "", 10, NOW, AssignmentRules(on_paper=True))
    assert await amara.say("/grades A7 about=graded") == "No. Exam has no grade yet. [My grades]"


async def test_old_work_is_not_taken_for_the_homework_that_is_due(course: Course) -> None:
    course.clock.time += timedelta(days=6)
    carmen = await course.sign_in("carmen")
    shown = await carmen.say("did my homework arrive")
    assert shown.startswith("No. A counter that counts once has not arrived.")
    assert "Clocks on paper arrived on Sun 1 Nov" in shown


async def test_days_are_those_of_the_users_time_zone(course: Course) -> None:
    freya = await course.sign_in("freya")
    assert await first_line(freya, "what is due on friday") == "1 assignment is due on Fri 6 Nov"
    await freya.say("/settings zone=Asia/Tokyo")
    shown = await freya.say("what is due on friday")
    assert shown.startswith("Nothing is due on Fri 6 Nov. Overdue, but still accepted • Clocks on paper")
    assert "Due next • Replication check · due Sat 7 Nov" in shown


async def test_staff_get_what_waits_for_them_as_far_as_they_may_do_it(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")
    assert await okonkwo.say("what do i need to do today") == (
        "6 things wait for you • 3 submissions to grade • 1 draft grade to release · Clocks on paper "
        "• 1 question to answer • 1 regrade request "
        "[To grade] [Start grading] [Release Clocks on paper] [Inbox] [Regrade requests] [Assignments]"
    )
    admin = await course.sign_in("admin")
    await admin.say("/adduser tom assistant Tom")
    await admin.say("purple walrus tom")
    shown = await (await course.sign_in("tom")).say("what do i need to do")
    assert "3 submissions to grade" in shown
    assert "elease" not in shown


async def test_explanations_without_a_model_server_are_refused_before_any_card(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    for message in ("turn on explanations", "turn on explanations in the tutor"):
        assert "The page “Model servers”" in await first_line(staff, message)
