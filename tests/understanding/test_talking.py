"""Plain messages within a conversation: cards, open dialogs, quizzes, passwords, groups."""

from datetime import timedelta
from unittest.mock import patch

import pytest

from bot.core.memory.known_passwords import COMPARE_SECONDS, KnownPasswords
from bot.core.messages import FromGroup
from lms_cluster.api.auth import Passwords
from tests.bot.place import as_shown
from tests.understanding.course import NOT_KEPT, Course, Person, password_of
from tests.understanding.measure import MISREAD

pytestmark = pytest.mark.slow


async def test_a_message_for_the_instructors_needs_a_tap(course: Course) -> None:
    amara = await course.sign_in("amara")
    course.saved.clear()
    card = await amara.say('tell the professor: my "final" PDF is  2 MB, x=1')
    assert card.startswith('Send this to the instructors without your name? my "final" PDF is 2 MB, x=1')
    assert amara.state.dialog.words["question"] == 'my "final" PDF is  2 MB, x=1'
    assert (await amara.say("sounds good")).startswith("Please confirm or cancel first.")
    course.restart()
    assert course.saved == []
    await amara.press("Send")
    assert course.saved == ["start_thread"]


async def test_a_sentence_below_the_card_of_a_regrade_is_added_to_its_reason(course: Course) -> None:
    amara, sentence = await course.sign_in("amara"), "My function returns the right value for empty lists."
    await amara.say("please regrade hw1: part 2 is right")
    course.saved.clear()
    assert (await amara.say(sentence)).startswith("Request a regrade?")
    assert (await amara.say("yes please send it")).startswith("Please confirm or cancel first.")
    assert course.saved == []
    await amara.press("Confirm")
    assert f"part 2 is right {sentence}" in await amara.press("Open the request")


async def test_what_is_missing_is_asked_for_and_the_card_can_be_corrected(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")
    assert "Which assignment?" in await okonkwo.say("Carmen needs an extension")
    assert "When is it due" in await okonkwo.say("for the logs one")
    assert "3 submissions to grade" in await okonkwo.say("what is left to grade")
    card = await okonkwo.say("two more days please")
    assert all(part in card for part in ("Five logs", "Carmen Quispe", "Thu 19 Nov 2026 18:00"))
    assert "Fri 20 Nov 2026" in await okonkwo.say("no, until friday")
    assert (await okonkwo.say("never mind")).startswith("Cancelled /extend")


async def test_more_days_count_from_the_date_that_the_student_has(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")
    await okonkwo.say("/sections Lab add=carmen")
    await okonkwo.say("/extend A3 Lab 2026-11-20 18:00")
    await okonkwo.press("Confirm")
    for day in ("Sun 22 Nov", "Tue 24 Nov"):
        assert f"({day} 2026 18:00" in await okonkwo.say("give Carmen two more days for five logs")
        await okonkwo.press("Confirm")


async def test_a_date_is_read_completely_or_asked_for(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")
    await okonkwo.say("/settings zone=Europe/Berlin")
    expected = {
        "until midnight friday": "2026-11-20 23:59",
        "until 5pm on the 20th": "2026-11-20 17:00",
        "until nov 20 5pm cet": "2026-11-20 17:00",
        "until 5pm UTC nov 20": "2026-11-20 18:00",
        "until 10:30 pst nov 20": None,
        "until nov 20 9am utc+02": None,
        "until 7pm nov 20 Asia/Tokyo": None,
        "until friday 5pm London time": None,
        "until 12:00 midnight nov 20": None,
        "until friday at 5": "2026-11-20 17:00",
        "until the last friday of january": None,
        "until thuesday": None,
        "until a week from friday": None,
        "by a week and two days": "2026-11-26 19:00",
        "by half a day": "2026-11-18 07:00",
        "bis Freitag 8 Uhr abends": "2026-11-20 20:00",
        "bis Freitag nachmittags um 5 Uhr": "2026-11-20 17:00",
        "bis Freitag Morgen 8 Uhr": "2026-11-20 08:00",
        "bis Freitag früh": "2026-11-20 09:00",
        "bis Freitag um 13 Uhr 20": "2026-11-20 13:20",
        "bis Freitag halb 9": None,
        "bis übernächsten Freitag": None,
        "by a day and a half": "2026-11-19 07:00",
        "by 2h15m": None,
        "by twenty four hours": "2026-11-18 19:00",
        "by two days at 5pm": "2026-11-19 17:00",
        "until nov 20 at 7p": None,
        "until nov 20 around five": None,
        "until friday or monday": None,
        "until the day before friday": None,
        "until the 20th in january": None,
        "until friday, thanks": "2026-11-20 23:59",
    }
    dates = {}
    for words in expected:
        await okonkwo.say(f"extend five logs for Carmen {words}")
        dates[words] = okonkwo.state.dialog.words.get("due")
        await okonkwo.say("/cancel")
    assert dates == expected
    card = await okonkwo.say("extend five logs for Carmen until friday after the exam")
    assert "I did not use these words: “after the exam”" in card


async def test_a_span_of_hours_is_no_due_date(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")
    await okonkwo.say("extend five logs for Carmen until nov 20 9am - 1pm")
    assert okonkwo.state.dialog.words.get("due") is None


async def test_a_yes_with_another_value_corrects_the_card(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")
    await okonkwo.say("give Carmen two more days for five logs")
    await okonkwo.say("yes but until nov 27")
    assert okonkwo.state.dialog.words["due"] == "2026-11-27 18:00"


async def test_a_time_zone_does_not_become_a_part_of_the_instructions(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")
    await okonkwo.say("/settings zone=Europe/Berlin")
    for zone, due in (("UTC", "2026-11-20 19:00"), ("PST", None), ("PDF", "2026-11-20 18:00")):
        await okonkwo.say(f"/newassignment Quorums 20 nov 20 18:00 {zone} only.")
        assert okonkwo.state.dialog.words.get("due") == due
        await okonkwo.say("/cancel")


async def test_a_percentage_or_a_deduction_is_not_taken_for_the_points(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")
    for words, points in (("8 points", "8"), ("8%", "1.6"), ("-3 points", None)):
        await okonkwo.say(f"grade Amara's clocks on paper with {words}")
        assert okonkwo.state.dialog.words.get("points") == points
        await okonkwo.say("/cancel")


async def test_a_request_is_not_taken_for_the_name_of_a_student(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")
    await okonkwo.say("/extend A3")
    assert "Did you mean bilal?" in await okonkwo.say("the student is called Bilal")
    assert "The most important commands" in await okonkwo.say("help")
    assert (await okonkwo.say("never mind")).startswith("Cancelled /extend. Nothing")


async def test_a_text_that_sounds_like_cancelling_is_not_sent_without_a_tap(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say("/ask instructor")
    course.saved.clear()
    assert "[Cancel]" in await amara.say("I changed my mind")
    assert course.saved == []
    await amara.press("Send")
    assert course.saved == ["start_thread"]


async def test_a_mistyped_date_is_not_taken_for_a_password(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")
    await okonkwo.say("/extend A3 carmen")
    for date in ("31.02.2027", "2026-13-01"):
        assert date in await okonkwo.say(date)


async def test_muting_a_topic_keeps_the_others_as_they_are(course: Course) -> None:
    amara = await course.sign_in("amara")
    for message in ("mute the grade notifications", "mute notifications about materials"):
        assert (await amara.say(message)).startswith("Change your settings? Muted"), message
        await amara.press("Confirm")
    assert amara.state.settings.muted == ("materials", "grades")


async def test_questions_during_a_hand_in_are_answered_and_are_no_part_of_the_work(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say("I want to hand in five logs")
    await amara.say("S1 can win, because its log is the newest.")
    assert "17 Nov" in await amara.say("when is five logs due")
    await amara.say("what is a quorum?")
    assert await amara.say("thanks a lot") == "You are welcome."
    assert "[Hand in]" in await amara.say("hand it in")
    assert amara.state.dialog.words["text"] == "S1 can win, because its log is the newest."
    assert course.asked[-1] == "what is a quorum?"


async def test_a_yes_or_no_to_the_tutor_does_not_decide_about_the_draft(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say("/submit A3 S1 can win.")
    for answer in ("no", "never mind", "yes"):
        await amara.say("what is a quorum?")
        assert (await amara.say(answer)).startswith("Did you mean this draft?")
        assert [draft.words["text"] for draft in amara.state.drafts] == ["S1 can win."]
    assert (await amara.say("no")).startswith("Saved as a draft")


async def test_no_card_takes_a_yes_or_no_after_something_else(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say("/announce No class today.")
    for between, answer in (("/assignments", "yes"), ("/asignments", "yes"), ("/submit", "no")):
        await staff.say(between)
        asked = await staff.say(answer)
        assert asked.startswith("Did you mean /announce?")
        assert "No class today." in asked
    assert "announce" not in course.saved
    await staff.say("yes")
    assert "announce" in course.saved


async def test_a_yes_in_reply_to_the_card_needs_no_question(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say("/announce No class today.")
    card = course.place.ids[-1]
    await staff.say("/assignments")
    await staff.say("yes", reply_to=card)
    assert "announce" in course.saved


async def test_a_forwarded_message_can_be_work_but_decides_nothing(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say("/submit A3")
    await amara.say("S1 can win.", forwarded=True)
    for command in ("/logout", "/cancel", "/start logout", "/login bilal hunter2"):
        assert "forwarded command" in await amara.say(command, forwarded=True)
    assert "forwarded command" in await amara.say("/help", forwarded=True, group=FromGroup())
    for _again in range(2):
        assert (await amara.say("yes", forwarded=True)).startswith("Did you mean this draft?")
    assert [draft.words["text"] for draft in amara.state.drafts] == ["S1 can win."]
    assert (await amara.say("yes")).startswith("Handed in")


async def test_the_start_of_a_text_is_kept_and_changes_neither_student_nor_points(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    for address, text, *values in (
        ("give dmitri 12 for hw1,", "see me about question 2", "S4", "12"),
        ("give dmitri 12 for hw1, feedback:", "well done", "S4", "12"),
        ("answer bilal's question Q1:", "yes they are", "Q1"),
        ("tell the class:", "that homework is optional"),
    ):
        await staff.say(f"{address} {text}")
        assert staff.state.dialog is not None
        assert {text, *values} <= set(staff.state.dialog.words.values())
        await staff.say("/cancel")


@pytest.mark.parametrize(
    ("address", "text"),
    [
        ("give S4 12 points,", "Amara, your partner, did more"),
        ("give S4 12 points,", "hw2: do better there"),
        pytest.param("give dmitri 12 points,", "Friday: come and see me", marks=MISREAD),
        ("give dmitri 12 for hw1,", "3 of 4, the last is missing"),
    ],
)
async def test_feedback_can_begin_like_a_value(course: Course, address: str, text: str) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say(f"{address} {text}")
    assert {text, "S4", "12"} <= set(staff.state.dialog.words.values())


@MISREAD
async def test_a_season_with_a_question_mark_goes_to_the_tutor(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say("sommer2026?")
    assert course.asked == ["sommer2026?"]


async def test_a_question_mark_alone_is_not_sent_without_a_card(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say("/ask instructor")
    assert "[Cancel]" in await amara.say("?")


async def test_a_caption_says_what_a_file_is_for(course: Course) -> None:
    amara = await course.sign_in("amara")
    assert "Hand in Five logs" in await amara.say("here is my solution for five logs", "logs.pdf")
    assert "text" not in amara.state.dialog.words


async def test_a_quiz_takes_its_answers_and_lets_other_messages_through(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say("start the second quiz")
    assert "Question 1 of 2" in await amara.press("Start the quiz")
    assert (await amara.say("z")).startswith("Type one letter")
    assert "16 / 20" in await amara.say("what are my grades")
    assert "Question 2 of 2" in await amara.say("the primary")
    assert "2 / 2" in await amara.say("2")
    assert (await amara.say("2")).startswith("I did not understand")
    assert course.asked == []


async def test_a_late_answer_is_not_sent_to_the_tutor(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say("I want a regrade for clocks on paper")
    course.clock.time += timedelta(minutes=11)
    assert "expired" in await amara.say("the second diagram has all eleven events")
    assert course.asked == []


async def test_a_question_that_is_too_long_leaves_no_dialog_open(course: Course) -> None:
    amara = await course.sign_in("amara")
    shown = await amara.say("why does the leader crash " * 400 + "?")
    assert shown.startswith("The limit is 10000 characters")
    assert "[Hand in]" in shown
    assert amara.state.dialog is None


async def test_a_password_at_the_wrong_moment_is_deleted_and_stored_nowhere(course: Course) -> None:
    amara = await course.sign_in("amara")
    own = password_of("amara")

    async def is_refused(message: str) -> bool:
        deleted = len(course.place.deleted)
        return (await amara.say(message)).startswith(NOT_KEPT) and len(course.place.deleted) == deleted + 1

    for message in (own, own.capitalize(), f"is it {own}?", "Tr0ub4dor&3", "my password is swordfish"):
        assert await is_refused(message), message
    await amara.say("/ask tutor")
    assert await is_refused(own)
    await amara.say("/cancel")
    course.restart()
    for message in (own, "correct horse battery staple", "xkqzvbnwpl", "sommer2026"):
        assert await is_refused(message), message
    for message in (
        "my password is Zqxother71! and I cannot sign in with it on my phone any more",
        "Why does the leader refuse my homework although Zqxother71! is my password on all the servers?",
    ):
        assert "Zqxother71" not in await amara.say(message)
    assert course.asked == []
    assert "walrus" not in repr(amara.state)
    questions = ["linearizability", "raft election timeout", "IndexError", "xkqzvbnwpl?"]
    for message in questions:
        await amara.say(message)
    assert len(course.asked) == len(questions)


async def test_a_stranger_is_welcomed_and_can_sign_in(course: Course) -> None:
    stranger = Person(course, "stranger")
    assert "[Sign in]" in await stranger.say("what is a quorum")
    assert await stranger.say("log in as bilal") == "What is your password?"


async def test_an_instructors_question_searches_the_materials(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")
    assert "Transactions" in await okonkwo.say("what is write skew")
    assert "Transactions" in await okonkwo.say("why is write skew such a nasty anomaly")


async def test_a_group_is_answered_only_if_it_names_the_bot_and_shows_nothing_private(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")

    async def say(text: str, *, addressed: bool = True) -> str:
        group = FromGroup("Class", okonkwo.chat, addressed)
        return "\n".join(as_shown(await course.hear("class", text=text, group=group)))

    await say("/linkgroup")
    course.saved.clear()
    assert "17 Nov" in await say("when is five logs due")
    assert await say("when is five logs due", addressed=False) == await say("thanks") == ""
    assert "only works in a private chat" in await say("what are my grades")
    await say("tell the professor that I am ill")
    await say("what is a quorum")
    assert (course.saved, course.asked) == ([], ["what is a quorum"])


@pytest.mark.parametrize("password", ["what is a quorum", "apa itu session timeout", "why do leaders fail?"])
async def test_a_password_that_reads_like_a_question_is_not_stored_after_a_restart(
    course: Course, password: str
) -> None:
    amara = await course.sign_in("amara")
    for line in ("/password", password_of("amara"), password, password):
        await amara.say(line)
    deleted = len(course.place.deleted)
    assert (await amara.say(f"/ask {password}")).startswith(NOT_KEPT)
    assert len(course.place.deleted) == deleted + 1
    course.restart()
    course.asked.clear()
    await amara.say(f"/ask {password}")
    (typed_first,) = course.store.load("amara").dialog.texts
    assert await amara.say("instructor") == "That is your password, so it was not saved."
    assert course.place.deleted[-1] == typed_first.message
    for typed in (password, password.capitalize(), f"/ask tutor {password}"):
        deleted = len(course.place.deleted)
        assert await amara.say(typed) == "That is your password, so it was not saved."
        assert len(course.place.deleted) == deleted + 1
        assert password not in repr(course.store.load("amara")).lower()
    await amara.say("what is a heartbeat")
    assert course.asked == ["what is a heartbeat"]


async def test_a_question_is_compared_with_the_password_only_shortly_after_a_sign_in(course: Course) -> None:
    amara, later = await course.sign_in("amara"), timedelta(seconds=COMPARE_SECONDS)

    async def hashes(question: str = "What is a quorum?") -> tuple[bool, int]:
        """Whether the bot has made a digest, and the node's number of hashes."""
        with (
            patch.object(KnownPasswords, "_digest", autospec=True, side_effect=KnownPasswords._digest) as bot,
            patch.object(Passwords, "_matches", autospec=True, side_effect=Passwords._matches) as node,
        ):
            await amara.say(question)
        assert course.asked.pop() == question
        return bot.called, node.call_count

    assert await hashes() == (True, 0)
    course.clock.time += later
    assert await hashes() == (False, 0)
    await amara.say("/login amara")
    await amara.say("/cancel")
    course.restart()
    assert await hashes() == (False, 2)
    assert (
        await amara.say(f"/ask tutor {password_of('amara')}") == "That is your password, so it was not saved."
    )
    course.clock.time += later
    for question in ("What is a quorum?", "homomorphism", "выборы лидера и кворум"):
        assert await hashes(question) == (False, 0)


async def test_a_question_in_any_language_reaches_the_tutor_and_a_password_does_not(course: Course) -> None:
    amara = await course.sign_in("amara")
    course.restart()  # The bot has to guess what a password is.
    course.asked.clear()
    course.saved.clear()
    questions = [
        *("5个服务器需要几票？", "什么是Raft算法的选举", "リーダーはどう選ばれますか", "ใครเป็นผู้เลือกผู้นำ"),
        *(
            "كيف يتم انتخاب القائد؟",
            "Ποιος εκλέγει τον ηγέτη;",
            "Что такое commit",
            "리더는 어떻게 선출되나요",
        ),
        *("apa itu session timeout", "lider nasıl seçilir", "Wozu dienen logische Uhren"),
    ]
    for question in questions:
        await amara.say(question)
    for password in (
        *(
            "пароль2024!",
            "лошадь батарея скрепка верно",
            "我的密码是hunter2024",
            "que-pasa-99",
            "Hunter2024？",
        ),
        *(
            "ik hou van kaas",
            "viva la vida 2024",
            "como agua para chocolate",
            "我爱你1314520",
            "κωδικός2024;",
        ),
        *("лошадь и батарея скрепка", "حصان بطارية دبوس صحيح"),
    ):
        assert NOT_KEPT in await amara.say(password), password
    assert (course.asked, course.saved) == (questions, [])
    assert (await amara.say("что такое login")).startswith("What do you mean?")
    assert "我生病了" in await amara.say("tell the professor: 我生病了，不能来上课")
    assert course.saved == []


@pytest.mark.slow
@pytest.mark.parametrize("message", ["sign in as amara", "log me in as amara"])
async def test_a_user_name_is_one_word(course: Course, message: str) -> None:
    person = await course.sign_in("amara")
    await person.say("/logout")
    await person.say(message)
    assert person.state.dialog.words == {"username": "amara"}
