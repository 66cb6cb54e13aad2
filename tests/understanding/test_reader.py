"""What the reader makes of given tags, also of wrong ones, which a trained tagger cannot be made to give."""

import re

import pytest

from bot.understanding.intents import NONE
from tests.understanding.course import Course, Person
from tests.understanding.given_readings import say

pytestmark = pytest.mark.slow

UNUSED = "these words: "
MISSING = ("students.outstanding", "who has not handed in [assignment: hw1]")
EXTENSION = ("extend", "give [student: bilal] until [due: 20 nov] for [assignment: hw2]")


@pytest.fixture
async def staff(course: Course) -> Person:
    person = await course.sign_in("okonkwo")
    await person.say('/sections "Lab B" add=carmen,freya')
    return person


async def test_what_has_no_tag_is_shown_unless_the_intent_implies_it(staff: Person) -> None:
    expected = {
        ("release", "release [item.assignment: hw1] on friday"): "friday",
        ("release", "release [item.assignment: hw1] and hw2"): "and hw2",
        ("release", "release [item.assignment: hw1] and five logs"): "and five logs",
        ("release", "release [item.assignment: hw1] next week"): "next week",
        ("release", "never release [item.assignment: hw1]"): "never release",
        ("release", "release [item.assignment: hw1] [unused: in silence]"): "in silence",
        ("stats", "statistics of [assignment: hw1] for Lab B"): "Lab B",
        ("stats", "statistics of [assignment: hw1] except [except: Bilal]"): "except Bilal",
        ("release", "could you release the [item.assignment: hw1] marks, thanks"): "",
        ("missing", "give 0 points for missing [assignment: hw1]"): "",
        MISSING: "",
    }
    found = {}
    for request in expected:
        found[request] = "".join(re.findall(f"{UNUSED}“(.*?)”", await say(staff, request)))
        await staff.say("/cancel")
    assert found == expected


async def test_a_name_without_a_tag_does_not_widen_a_write(staff: Person) -> None:
    for request in (
        ("changeassignment.due", "extend [assignment: hw2] for bilal by [due: two days]"),
        ("release", "release [item.assignment: hw1] for Lab B"),
        ("announce", "tell lab b [text: bring a pen]"),
    ):
        assert "more people than you mean" in await say(staff, request)
        assert staff.state.dialog is None
    assert f"{UNUSED}“lab b”" in await staff.press("Send an announcement")


async def test_a_name_that_nothing_replaces_is_an_exception(staff: Person) -> None:
    request = ("release", "release [item.assignment: hw1], not [old: Bilal's]")
    assert "I cannot make an exception" in await say(staff, request)


async def test_a_follow_up_narrows_the_list(staff: Person) -> None:
    await say(staff, MISSING)
    for follow_up, command in (
        ("and for [section: Lab B]?", "outstanding"),
        ("only those [extension=no: without an extension]", "students"),
    ):
        shown = await say(staff, ("correction", follow_up))
        assert [name for name in ("Freya", "Carmen", "Tavita") if name in shown] == ["Freya"]
        assert staff.course.begun[-1].command == command


async def test_a_second_request_refers_to_the_first_and_not_to_the_last_reply(staff: Person) -> None:
    await staff.say("/progress bilal")
    await say(staff, MISSING, ("extend", " and give [student=that: them] [due: a week]"))
    words = staff.state.dialog.words
    assert words["assignment"] == "A1"
    assert set(re.findall(r"\w+", words["student"])) == {"emeka", "freya", "mei", "tavita"}


async def test_releasing_it_after_a_grade_releases_no_other(staff: Person) -> None:
    grade = ("grade", "[submission.student: dmitri] gets [points: 12] in [submission.assignment: hw1]")
    await say(staff, grade, ("release", " and release [item=that: it]"))
    await staff.say("yes")
    assert staff.state.dialog.words["item"] in {"S4", "A1 dmitri"}


async def test_a_change_without_its_value_asks_for_that(staff: Person) -> None:
    for request, asked in (
        (("set_extratime", "[student: Bilal] gets longer in quizzes"), "factor"),
        (("set_regradewindow", "another regrade window"), "days"),
        (("change_settings.zone", "another time zone"), "zone"),
    ):
        await say(staff, request)
        assert staff.state.dialog.asking == asked
        await staff.say("/cancel")


async def test_a_reference_must_fit_the_number_of_those_shown(staff: Person) -> None:
    for words, asked in ("her", "students"), ("these three", "students"), ("these four", ""), ("them", ""):
        await say(staff, MISSING)
        await say(staff, ("excuse", f"excuse [students=that: {words}] from [assignment: hw1]"))
        assert staff.state.dialog.asking == asked
        await staff.say("/cancel")


async def test_a_card_takes_an_unsure_correction_but_no_second_request(staff: Person) -> None:
    await say(staff, EXTENSION)
    assert "21 Nov" in await say(staff, ({"correction": 0.3, NONE: 0.2}, "[due: 21 nov] suits him better"))
    assert "22 Nov" in await say(staff, ("extend", "extend it until [due: 22 nov]"))
    words = staff.state.dialog.words
    assert "could not tell what to change" in await say(staff, ("correction", "make it Thursday"))
    assert "23 Nov" in await say(staff, ("extend", "give [student: carmen] until [due: 23 nov]"))
    assert staff.state.dialog.words["student"] == "carmen"
    await staff.press("Go back to it")
    assert staff.state.dialog.words == words


async def test_one_word_replaces_a_sentence_only_if_it_is_set_off(staff: Person) -> None:
    await staff.say("/announce We begin at 4pm today.")
    for correction, text in (
        ("send it [text: to] [section: Lab B]", "We begin at 4pm today."),
        ("sorry, [text: 5pm]", "We begin at 5pm today."),
        ("just write: [text: Cancelled]", "Cancelled"),
    ):
        await say(staff, ("correction", correction))
        assert staff.state.dialog.words["text"] == text


async def test_the_card_of_a_new_assignment_comes_at_once_and_takes_instructions(staff: Person) -> None:
    request = ("newassignment", "add [title: Locks], [points: 15] points, due [due: 23 nov]")
    assert "[Confirm]" in await say(staff, request)
    await say(staff, ({"upload": 0.6, NONE: 0.4}, "Upload two pages."))
    assert staff.state.dialog.words["instructions"] == "Upload two pages."


async def test_a_write_that_may_be_talk_is_only_offered(staff: Person) -> None:
    text = "spare [students: bilal] [assignment: hw2]"
    for shares in {"excuse": 0.3, "extend": 0.2}, {NONE: 0.7, "excuse": 0.2}, {"excuse": 0.6, NONE: 0.3}:
        assert "What do you mean?" in await say(staff, (shares, text))
        assert staff.state.dialog is None
    assert "Excuse Bilal" in await staff.press("Excuse")
    await staff.say("/cancel")
    assert "Excuse Bilal" in await say(staff, ({"excuse": 0.6, NONE: 0.1}, text))


async def test_a_card_says_what_its_values_do(staff: Person) -> None:
    for request, beginning in (
        (("change_settings.mute", "mute [mute=grades: grades]"), "Change your settings?"),
        (
            ("change_settings.mute", "mute [mute=none: nothing] [quiet=22-7: by day]"),
            "Turn notifications on?",
        ),
        (
            ("takeattendance", "[present: bilal] came to [section=all: class]"),
            "Take attendance? Present: Bilal",
        ),
    ):
        assert (await say(staff, request)).startswith(beginning)
        await staff.say("/cancel")


async def test_a_password_beside_a_request_is_not_kept(course: Course) -> None:
    admin = await course.sign_in("admin")
    for requests in (
        [("resetpassword", "reset the password of [username: bilal] to Tr0ub4dor&3")],
        [("users", "list the users"), ("secret", " and let me in with Tr0ub4dor&3")],
    ):
        assert "ub4dor" not in await say(admin, *requests) + repr(admin.state)


async def test_points_that_the_tagger_has_read_from_an_answer_get_a_card(staff: Person) -> None:
    staff.course.saved.clear()
    for answer, feedback in ("[points: 7], see me, please", "see me, please"), ("make it [points: 7]", None):
        await staff.say("/grade S4")
        await say(staff, ("correction", answer))
        assert (staff.course.saved, staff.state.dialog.words.get("feedback")) == ([], feedback)
        await staff.say("/cancel")


@pytest.mark.parametrize(
    ("intent", "text", "starts"),
    [
        ("materials", "what materials are there?", True),
        ("announcements", "any new announcements?", True),
        ("grades", "what are my grades?", True),
        ("materials", "what materials are ductile?", False),
        ("ask_instructor", "can i send this to you?", False),
        ("grades", "😭", False),
    ],
)
async def test_a_likely_request_without_a_term_of_the_subject_needs_no_floor(
    course: Course, intent: str, text: str, starts: bool
) -> None:
    student = await course.sign_in("amara")
    course.begun.clear()
    await say(student, ({intent: 0.6, "tutor.course_rules": 0.4}, text))
    assert any(each.command == intent for each in course.begun) == starts
    assert not (starts and course.asked[-1:] == [text])


@pytest.mark.parametrize(
    ("text", "is_offered"), [("are there any assignments?", True), ("are assignments curved?", False)]
)
async def test_an_unlikely_request_is_offered_if_it_has_no_term_of_the_subject(
    course: Course, text: str, is_offered: bool
) -> None:
    student = await course.sign_in("amara")
    shown = await say(student, ({"tutor.course_rules": 0.97, "assignments": 0.03}, text))
    assert ("[Assignments]" in shown) == is_offered


async def test_a_line_that_a_command_passes_on_to_the_core_is_tagged_once(staff: Person) -> None:
    await staff.say("/gradenext A1")
    shown = await say(staff, ("extend", "give [student: bilal] until [due: 20 nov] for [assignment: hw2]"))
    assert "It is for this student" in shown
