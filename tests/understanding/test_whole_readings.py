"""The course chooses among readings; answers, differences and reported speech. The tests give the tags.

A1 is past, and Bilal has 14 of its 20 points. The quizzes A4 and A5 close on 6 and 13 November.
"""

from datetime import timedelta

import pytest

from tests.understanding.course import NOW, Course, Person
from tests.understanding.marked import Say

pytestmark = pytest.mark.slow

CHANGE = "changeassignment"
EXTENSION = "give [student: Bilal] [due: two more days] for [assignment: hw3]"


@pytest.fixture
async def staff(course: Course) -> Person:
    person = await course.sign_in("okonkwo")
    course.saved.clear()
    return person


async def _save(person: Person, line: str) -> None:
    reply = await person.say(line)
    if person.state.dialog:
        reply = await person.press("Confirm") if "[Confirm]" in reply else await person.say("yes")
    assert person.state.dialog is None, reply


def _words(person: Person) -> dict[str, str]:
    assert person.state.dialog
    return person.state.dialog.words


async def test_the_quiz_is_the_open_one_and_the_other_is_a_button(staff: Person, say: Say) -> None:
    staff.course.clock.time = NOW + timedelta(days=4)
    await staff.say("/stats A4")
    card = await say("extend", "[student: Bilal] gets [due: ten more days] for the [assignment: quiz]")
    assert "Extend Raft basics" in card
    assert "Mon 23 Nov" in card
    card = await staff.press("For Replication check")
    assert "Extend Replication check" in card
    assert "Mon 16 Nov" in card


async def test_results_are_those_of_the_past_quiz(staff: Person, say: Say) -> None:
    staff.course.clock.time = NOW + timedelta(days=4)
    await say("stats", "how did the [assignment: quiz] go")
    assert staff.course.begun[-1].words == {"assignment": "A4"}


async def test_a_test_on_paper_is_not_the_quiz(staff: Person, say: Say) -> None:
    await _save(staff, "/withdrawassignment A4")
    await _save(staff, '/newassignment "Lost replies" 10 +3d paper=yes In class.')
    await say("extend", "[student: Bilal] gets [due: a week] for the [assignment: quiz]")
    assert _words(staff)["assignment"] == "A5"


async def test_a_word_of_a_title_beats_the_noun_after_it(staff: Person, say: Say) -> None:
    await say("stats", "how did the clocks [assignment: essay] go")
    assert staff.course.begun[-1].words == {"assignment": "A1"}


@pytest.mark.parametrize(("share", "command"), [(0.25, "pending"), (0.05, "stats")])
async def test_a_complete_reading_beats_one_that_is_not_much_likelier(
    staff: Person, say: Say, share: float, command: str
) -> None:
    await say({"stats.released": 1 - share, "pending": share}, "which marks are not out")
    assert (staff.state.dialog or staff.course.begun[-1]).command == command


async def test_a_better_fit_never_turns_a_read_into_a_write(staff: Person, say: Say) -> None:
    await say({"stats": 0.6, "undo": 0.4}, "how did that go")
    assert staff.state.dialog
    assert staff.state.dialog.command == "stats"


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("intents", "message", "command"),
    [
        ({"progress.total": 0.6, "grades": 0.4}, "what does it all add up to", "progress"),
        (
            {"tutor.weights": 0.95, "assignments.points": 0.05},
            "is the logs project a big one",
            "assignments",
        ),
        ({"tutor.weights": 1.0}, "how much does Five logs weigh", "assignments"),
        ({"tutor.weights": 1.0}, "how much do the exercises weigh", "progress"),
        ({"tutor.weights": 1.0}, "how much does the viva weigh", "ask"),
        ({"tutor.course_rules": 0.99, "grades": 0.01}, "may we use Java in the exercises", "ask"),
    ],
)
async def test_a_student_gets_the_record_if_the_course_has_it(
    staff: Person, say: Say, intents: dict[str, float], message: str, command: str
) -> None:
    await _save(staff, "/weights Exercises 100: A1 A2 A3 others=none")
    await say(intents, message, by=await staff.course.sign_in("amara"))
    assert staff.course.begun[-1].command == command


async def test_an_answer_can_give_an_option_in_place_of_names(staff: Person, say: Say) -> None:
    await staff.say("/setteams A3")
    assert "Drawn at random" in await say("correction", "random teams of [random: 4]")


async def test_an_answer_is_read_as_the_rest_of_the_request(staff: Person) -> None:
    await staff.say("make teams for five logs")
    assert "4 teams of 2" in await staff.say("random pairs")


async def test_an_item_with_its_article_answers_the_question(staff: Person, say: Say) -> None:
    await staff.say("/extend")
    await say({"assignments": 0.8, "correction": 0.2}, "the [assignment: essay thing]")
    assert _words(staff) == {"assignment": "A6"}


async def test_a_sentence_corrects_a_typed_field(staff: Person, say: Say) -> None:
    await staff.say("/changeassignment A3 due 18 Nov 17:00")
    assert "→ Thu 19 Nov 2026 17:00" in await say("correction", "no, [due: thursday]")


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("intent", "message"),
    [("correction", "on second thought don't"), ("correction", "ach, doch nicht"), ("undo", "undo that")],
)
async def test_taking_a_card_back_cancels_it(staff: Person, say: Say, intent: str, message: str) -> None:
    await say("extend", EXTENSION)
    assert "Cancelled /extend" in await say(intent, message)


async def test_words_that_the_last_request_cannot_take_are_a_new_one(staff: Person) -> None:
    await staff.say("/assignments A3")
    card = await staff.say("make it three days later")
    assert "→ Fri 20 Nov" in card
    assert "did not use" not in card


@pytest.mark.parametrize(
    ("marked", "points"),
    [
        (
            "give [submission.student: Bilal] [points: 2] points back on [submission.assignment: hw1]",
            "14 → 16",
        ),
        (
            "[points: +][points.more: 2] for [submission.student: Bilal] on [submission.assignment: hw1]",
            "14 → 16",
        ),
        ("set [submission.student: Bilal] back to [points: 2] on [submission.assignment: hw1]", "14 → 2"),
    ],
)
async def test_the_card_has_the_old_and_the_new_points(say: Say, marked: str, points: str) -> None:
    assert f"Points: {points}" in await say("grade", marked)


async def test_points_change_also_for_work_that_was_not_handed_in(staff: Person, say: Say) -> None:
    await _save(staff, "/grade A1 mei 9")
    marked = "[points.less: one] off [submission.student: Mei] on [submission.assignment: hw1]"
    assert "Points: 9 → 8" in await say("grade", marked)


@pytest.mark.parametrize("tag", ["cutoff", "cutoff.after"])
async def test_by_so_many_days_never_shortens_a_late_period(staff: Person, say: Say, tag: str) -> None:
    await _save(staff, '/changeassignment A3 cutoff="22 Nov 18:00"')
    card = await say(CHANGE, f"extend late work on [assignment: hw3] by up to [{tag}: 2 days]")
    assert "→ Tue 24 Nov" in card


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("intent", "order", "text"),
    [
        ("message", "let [students: Emeka] know that", "he has to bring his card"),
        ("message", "tell [students: Emeka] to", "bring his card"),
        ("message", "ask [students: Freya]", "if the talk is ready"),
        ("message", "Schreib [students: Mei], dass", "die Arbeit angekommen ist"),
        ("announce", "tell everyone to", "bring their laptops"),
        ("announce", "tell the class about", "the new room"),
    ],
)
async def test_reported_speech_is_only_suggested(
    staff: Person, say: Say, intent: str, order: str, text: str
) -> None:
    assert text in await say(intent, f"{order} [text: {text}]")
    assert "text" not in _words(staff)
    await staff.press("Use these words")
    assert _words(staff)["text"].endswith(text)
    assert staff.course.saved == []


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("intent", "order", "text"),
    [
        ("message", "tell [students: Emeka]:", "he is my co-author, ask him"),
        ("message", "tell [students: Emeka] that", "the room has changed"),
        ("announce", "announce that", "the essays are marked, and they are in my office"),
        ("announce", "tell everyone", "if you are ill, stay at home"),
    ],
)
async def test_words_that_stand_on_their_own_are_the_text(
    staff: Person, say: Say, intent: str, order: str, text: str
) -> None:
    await say(intent, f"{order} [text: {text}]")
    assert _words(staff)["text"] == text


async def test_a_students_indirect_question_is_only_suggested(staff: Person, say: Say) -> None:
    amara = await staff.course.sign_in("amara")
    assert "[Use these words]" in await say(
        "post", "[order: ask the others] whether task 2 is clear", by=amara
    )
    assert "Is task 2 clear?" in await amara.say("Is task 2 clear?")
    assert _words(amara)["text"] == "Is task 2 clear?"


async def test_a_pronoun_is_no_announcement(staff: Person, say: Say) -> None:
    assert await say("announce", "tell the class about [text: it]") == "What is the announcement?"


@pytest.mark.parametrize(
    ("intent", "first", "is_dropped"),
    [(CHANGE, "move [assignment: hw3] to [due: 20 Nov]", True), ("extend", EXTENSION, False)],
)
async def test_nobody_is_told_what_the_first_request_tells_them(
    staff: Person, say: Say, intent: str, first: str, is_dropped: bool
) -> None:
    await say(intent, f"{first} and tell the class about [text: it]", second="and tell", then="announce")
    assert ("What is the announcement?" not in await staff.press("Confirm")) == is_dropped


async def test_a_second_request_falls_with_a_refused_one(staff: Person, say: Say) -> None:
    marked = "release [item.assignment: hw3] and announce: [text: the grades are out]"
    reply = await say("release", marked, second="and announce", then="announce")
    assert "I did not act on these words: “and announce: the grades are out”" in reply
    assert (staff.state.dialog, staff.state.later) == (None, ())


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("intent", "marked", "shown"),
    [
        ("change_course.title", "call the course [title: Systems II]", "→ Systems II"),
        ("change_course.zone", "the course runs on [zone: Tokyo] time", "→ Asia/Tokyo"),
        ("change_course.title", "rename the course", "What is the title of the course?"),
        (
            "changeassignment.due",
            "end [assignment: Raft basics] [due.word=now: at once]",
            "→ Tue 3 Nov 2026 12:00",
        ),
    ],
)
async def test_the_new_settings_can_be_said(
    staff: Person, say: Say, intent: str, marked: str, shown: str
) -> None:
    assert shown in await say(intent, marked)
    assert staff.course.saved == []


BACK = "give [submission.student: Bilal] [points: 2] points back on [submission.assignment: hw1]"
ADDITION = "add to the feedback for [submission.student: Bilal] on [submission.assignment: hw1]: [text: Neat]"


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("order", "points"),
    [
        ("give [submission.student: Bilal] back [points: 2] points", "14 → 16"),
        ("give [points: 2] points back to [submission.student: Bilal]", "14 → 16"),
        ("take [points: 2] points back from [submission.student: Bilal]", "14 → 12"),
    ],
)
async def test_points_are_given_or_taken_back(say: Say, order: str, points: str) -> None:
    assert f"Points: {points}" in await say("grade", f"{order} on [submission.assignment: hw1]")


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("correction", "points"),
    [
        ("no, [submission.student: Mei]", "9 → 11"),
        ("[submission.student: Mei] too", "9 → 11"),
        ("no, [points.more: 3] more", "14 → 17"),
        ("raise it by [points.more: one]", "14 → 17"),
    ],
)
async def test_a_corrected_difference_stays_one(
    staff: Person, say: Say, correction: str, points: str
) -> None:
    await _save(staff, "/grade A1 mei 9")
    await say("grade", BACK)
    assert f"Points: {points}" in await say("correction", correction)


async def test_a_number_that_replaces_a_difference_is_none(staff: Person, say: Say) -> None:
    await _save(staff, "/grade A1 mei 9")
    await say("grade", BACK)
    await say("correction", "no, make it [points: 18]")
    assert "Points: 9 → 18" in await say("correction", "no, [submission.student: Mei]")


async def test_the_same_for_somebody_else_is_the_same_difference(staff: Person, say: Say) -> None:
    await _save(staff, "/grade A1 mei 9")
    await say("grade", BACK)
    await staff.press("Save 16")
    assert "Points: 9 → 11" in await say("correction", "same for [submission.student: Mei]")


async def test_without_a_grade_to_add_to_the_points_are_asked_for(staff: Person, say: Say) -> None:
    await say("grade", BACK)
    await say("correction", "no, [submission.student: Mei]")
    assert "points" not in _words(staff)


async def test_more_days_count_from_the_date_of_the_corrected_item(say: Say) -> None:
    await say("extend", EXTENSION)
    assert "Sun 15 Nov" in await say("correction", "no, [assignment: Raft basics]")


async def test_feedback_is_added_to_and_stays_with_its_student(staff: Person, say: Say) -> None:
    await say(
        "feedback", "comment for [submission.student: Bilal] on [submission.assignment: hw1]: [text: Fine]"
    )
    await staff.press("Replace the feedback")
    assert "Replace the feedback" not in await say("feedback", ADDITION)
    assert _words(staff)["text"] == "Fine\nNeat"
    await say("correction", "say instead: [text: Very neat]")
    assert _words(staff)["text"] == "Fine\nVery neat"
    await say("correction", "no, [submission.student: Amara]")
    assert "Fine" not in _words(staff)["text"]
    assert _words(staff)["text"].endswith("Very neat")


async def test_a_text_that_was_asked_for_can_end_with_a_negation(staff: Person, say: Say) -> None:
    await say("message", "write to [students: Emeka]")
    await say("correction", "no, it does not")
    assert _words(staff)["text"] == "no, it does not"


async def test_a_correction_only_suggests_reported_speech_and_yes_takes_it(staff: Person, say: Say) -> None:
    await say("message", "tell [students: Emeka]: [text: please come to my office]")
    assert "[Use these words]" in await say("correction", "no, tell him that [text: he has to wait]")
    await staff.say("yes")
    assert (_words(staff)["text"], staff.course.saved) == ("he has to wait", [])


async def test_a_second_request_for_a_message_of_its_own_stays(staff: Person, say: Say) -> None:
    await say("extend", f"{EXTENSION} and write to [students: Bilal]", second="and write", then="message")
    assert "What is your message?" in await staff.press("Confirm")


async def test_a_second_id_is_no_feedback(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say("12 points for S1, S2, good work")
    assert staff.state.dialog.words["feedback"] == "good work"


async def test_a_range_of_days_does_not_lose_its_first(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    assert "9 nov" in (await staff.say("mark Mei excused from 9 November to 12 November")).lower()


@pytest.mark.parametrize(
    ("message", "points"),
    [
        ("half a point more for bilal on hw1", "14.5"),
        ("half a point less for bilal on hw1", "13.5"),
        ("half a point for bilal on hw1", "0.5"),
        ("half marks for bilal on hw1", "10"),
    ],
)
async def test_half_a_point_is_not_half_of_the_points(course: Course, message: str, points: str) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say(message)
    assert staff.state.dialog.words["points"] == points


@pytest.mark.parametrize(
    ("follow_up", "feedback"), [("and dmitri 10", ""), ("same for dmitri", "good effort")]
)
async def test_the_next_grade_has_no_feedback_of_the_last(
    course: Course, follow_up: str, feedback: str
) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say("bilal hw1 9 good effort")
    await staff.say("yes")
    assert "Dmitri" in await staff.say(follow_up)
    assert staff.state.dialog.words.get("feedback", "") == feedback
