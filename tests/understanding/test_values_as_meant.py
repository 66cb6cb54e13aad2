"""Sentences of a whole term whose tags, taken literally, would put another value or item on the card."""

import pytest

from tests.understanding.course import Course, Person
from tests.understanding.measure import MISREAD

pytestmark = pytest.mark.slow


async def _with_assignments(course: Course, *titles: str) -> Person:
    """Their ids begin with A7."""
    staff = await course.sign_in("okonkwo")
    for title in titles:
        await staff.say(f'/newassignment "{title}" 10 2026-11-20 Do it.')
        await staff.press("Confirm")
    return staff


def _words(person: Person) -> dict[str, str]:
    assert person.state.dialog is not None
    return dict(person.state.dialog.words)


async def test_a_label_in_a_title_wins_over_the_same_id_except_in_a_command(course: Course) -> None:
    staff = await _with_assignments(course, "A3 Data exploration", "A21 Plots", "A2.1 Joins")
    assert "Change A3 Data exploration?" in await staff.say("move A3 to 26 November")
    await staff.press("Cancel")
    for line, meant in (("move A2 to 26 November", "A2"), ("/changeassignment A3 due 2026-11-26", "A3")):
        await staff.say(line)
        assert _words(staff)["assignment"] == meant
        await staff.press("Cancel")
    student = await course.sign_in("dmitri")
    assert "A3 Data exploration is due" in await student.say("when is A3 due?")
    for caption, name in (("here is my A3", "a.txt"), ("A3", "essay.txt"), ("", "a3_dmitri.txt")):
        assert "Hand in A3 Data exploration" in await student.say(caption, name)
        await student.press("Cancel")
        await student.press("Delete the draft")


async def test_files_are_for_the_assignment_that_they_surely_name(course: Course) -> None:
    await _with_assignments(course, "Final report", "Lab 2")
    student = await course.sign_in("dmitri")
    for names, expected in (
        (["FinalReport.txt"], "Hand in Final report"),
        (["lab2.txt", "notes.txt"], "Hand in Lab 2"),
        (["report.txt"], "Which assignment?"),
        (["a2.txt"], "Which assignment?"),
        (["lab_2.txt", "final-report.txt"], "Which assignment?"),
    ):
        assert expected in await student.say("", *names), names
        await student.say("/cancel")
        if expected.startswith("Hand in"):
            await student.press("Delete the draft")


async def test_a_label_of_several_titles_never_falls_back_to_the_id(course: Course) -> None:
    staff = await _with_assignments(course, "A3 Data", "A3 Reflection")
    student = await course.sign_in("dmitri")
    await staff.say("/assignments")  # otherwise the sentence is about the one that was just created
    for person, *message in (
        (staff, "move A3 to 26 November"),
        (staff, "release the grades for A3"),
        (student, "here is my A3", "a.txt"),
        (student, "A3", "a.txt"),
    ):
        reply = await person.say(*message)
        assert "[A3 Data" in reply, reply
        assert "[A3 Reflection" in reply, reply
        await person.say("/cancel")
    assert "Which students?" in await staff.say("message everyone who has not handed in A3: please hurry")


@pytest.mark.long
async def test_a_label_as_the_whole_caption_means_its_title_whatever_the_file_is_called(
    course: Course,
) -> None:
    await _with_assignments(course, "A3 Data", "Lab 2")
    student = await course.sign_in("dmitri")
    assert "Hand in A3 Data" in await student.say("A3", "lab2.txt")


@pytest.mark.long
@pytest.mark.parametrize(
    ("caption", "name", "expected"),
    [
        ("I reused my parser from lab 2", "lab3.txt", "Which assignment?"),
        ("this is not lab 2", "x.txt", "Which assignment?"),
        ("for the essay", "lab2.txt", "Which assignment?"),
        ("here is my homework", "lab2.txt", "Hand in Lab 2"),
        ("here is lab 2", "lab2.txt", "Hand in Lab 2"),
        ("the essay, not the lab", "lab2.txt", "Which assignment?"),
        ("lab 2? no, the other one", "lab2.txt", "Which assignment?"),
        ("for the other lab", "lab2.txt", "Which assignment?"),
        ("all tests pass", "lab2.txt", "Hand in Lab 2"),
        ("my lab report", "lab2.txt", "Hand in Lab 2"),
        ("lab 2 without the bonus", "lab2.txt", "Hand in Lab 2"),
    ],
)
async def test_a_caption_that_contradicts_the_file_leaves_the_choice_to_the_student(
    course: Course, caption: str, name: str, expected: str
) -> None:
    await _with_assignments(course, "Lab 2", "Lab 3")
    student = await course.sign_in("dmitri")
    reply = await student.say(caption, name)
    if "or get help" in reply:
        reply = await student.press("Hand in")
    assert expected in reply


@pytest.mark.long
@pytest.mark.parametrize(
    ("line", "day"),
    [
        ("accept late work for A2 for 2 more days", "17 Nov"),
        ("accept late work for A2 for 2 days longer", "17 Nov"),
        ("extend the cut-off of A2 for another 2 days", "17 Nov"),
        ("extend the late period of A2 for 2 days", "17 Nov"),
        ("accept late work for A2 for 2 additional days", "17 Nov"),
        ("postpone the cut-off of A2 for 2 days", "17 Nov"),
        ("verspätete Abgaben für A2 für 2 zusätzliche Tage annehmen", "17 Nov"),
        pytest.param("grant an extension of the cutoff of A2 for 2 days", "17 Nov", marks=MISREAD),
        ("the cutoff of A2 should be delayed for 2 days", "17 Nov"),
        ("accept late work for A2 for 2 days extra", "17 Nov"),
        ("extend the cutoff for A2, but only for 2 days", "17 Nov"),
        ("extend the A2 cutoff, just for 2 days", "17 Nov"),
        ("postpone the cutoff of A2 again, this time for 2 days", "17 Nov"),
        ("accept late work for A2 a bit longer, for 2 days", "17 Nov"),
        ("accept more late work for A2 for 2 days", "17 Nov"),
        ("extend the cutoff of A2 and keep it open for 2 days", "17 Nov"),
        ("extend the cutoff of A2 for 2 days to allow for the outage", "17 Nov"),
        ("extend the cutoff of A2 from 15 November for 2 days", "17 Nov"),
        ("extend the cutoff of A2 at 5% a day for 2 days", "17 Nov"),
        ("extend the cutoff of A2 to allow late work for 2 days", "17 Nov"),
        ("extend the cutoff of A2 so students can submit late work for 2 days", "17 Nov"),
        ("extend the cutoff of A2, so students can hand in late work for 2 days", "17 Nov"),
        ("no extensions for A2 - just accept late work for 2 days", "12 Nov"),
        ("no more extensions, late work for A2 only for 2 days", "12 Nov"),
        ("instead of extending A2, take late work for 2 days", "12 Nov"),
        ("accept late work for A2, but no longer than for 2 days", "12 Nov"),
        ("students asked for more time, so take late work for A2 for 7 days", "17 Nov"),
        ("shorten the late period of A2 to 2 days", "12 Nov"),
        ("extend the late period of A2 to 7 days", "17 Nov"),
        ("extend the cutoff and the late period of A2 for 2 days", "17 Nov"),
        ("change the cutoff of A2 to 48 hours", "12 Nov"),
        ("move the cutoff of A2 to 2 days later", "17 Nov"),
        ("move the cutoff of A2 to 2 days earlier", "13 Nov"),
        ("extend A2 to 12 November with late work for 2 days", "14 Nov"),
        ("postpone A2 to 20 November with late work accepted for 2 days", "22 Nov"),
        ("accept late work for A2 for 2 days without further penalty", "12 Nov"),
        ("accept late work for A2 for 2 days", "12 Nov"),
        ("don't extend A2, but accept late work for 2 days", "12 Nov"),
        ("no more extensions, accept late work for A2 for 2 days", "12 Nov"),
        ("A2 nicht verschieben, aber verspätete Abgaben für 2 Tage annehmen", "12 Nov"),
        ("accept late work for A2 for 2 days so nobody needs an extension", "12 Nov"),
        ("accept delayed submissions for A2 for 2 days", "12 Nov"),
        ("A2 nur noch für 2 Tage verspätet annehmen", "12 Nov"),
        ("extend A2 to 12 November and accept late work for 2 days", "14 Nov"),
        ("give A2 one more day and accept late work for 2 days", "13 Nov"),
    ],
)
async def test_added_days_never_shorten_the_late_period(course: Course, line: str, day: str) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say("/changeassignment A2 cutoff 2026-11-15")
    await staff.press("Confirm")
    _old, new, *_others = (await staff.say(line)).partition("Late work accepted until")[2].split("→")
    assert day in new


@pytest.mark.long
@pytest.mark.parametrize("titles", ["A2 and A7", "A7, A2", "A2 and the lab 2"])
async def test_days_are_added_to_the_late_period_of_each_assignment(course: Course, titles: str) -> None:
    staff = await _with_assignments(course, "Lab 2")
    for assignment, cutoff in (("A2", "2026-11-15"), ("A7", "2026-11-25")):
        await staff.say(f"/changeassignment {assignment} cutoff {cutoff}")
        await staff.press("Confirm")
    card = await staff.say(f"extend the late period of {titles} for 2 days")
    assert "17 Nov" in card
    assert "27 Nov" in card


@pytest.mark.long
@pytest.mark.parametrize(
    ("line", "text"),
    [
        ("give Bilal 15 for A1 with a short comment saying well done", "well done"),
        ("answer Q1 for me please, yes they are", "yes they are"),
        ("send Bilal a message saying come to my office", "come to my office"),
        ("post a reminder saying A2 is due Friday", "A2 is due Friday"),
        ("answer Q1 for me saying yes they are", "yes they are"),
        ("announce the mail saying class is cancelled is fake", "the mail saying class is cancelled is fake"),
        ("tell Bilal the note saying you failed was a mistake", "the note saying you failed was a mistake"),
        (
            "give Bilal 15 for A1, thanks for saying where you got stuck",
            "thanks for saying where you got stuck",
        ),
        (
            "tell the class ignore the email saying the exam is cancelled",
            "ignore the email saying the exam is cancelled",
        ),
        (
            "tell the class disregard the email saying the exam is cancelled",
            "disregard the email saying the exam is cancelled",
        ),
        (
            "announce that a mail saying class is cancelled is fake",
            "a mail saying class is cancelled is fake",
        ),
        (
            "answer Q1, a note from your doctor saying you were ill is enough",
            "a note from your doctor saying you were ill is enough",
        ),
        (
            "answer Q1, just send me an email saying which day suits you",
            "just send me an email saying which day suits you",
        ),
    ],
)
async def test_the_text_begins_where_its_order_ends(course: Course, line: str, text: str) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say(line)
    assert text in _words(staff).values()


@pytest.mark.long
@pytest.mark.parametrize("caption", ["A2, a bit late", "why does my code for A2 crash?", "wrong file, sorry"])
async def test_each_button_below_files_has_its_own_dialog(course: Course, caption: str) -> None:
    amara = await course.sign_in("amara")
    await amara.say(caption, "main.py")
    data = [button.data for reply in amara.replies for row in reply.buttons for button in row]
    assert len(data) == len(set(data))


@pytest.mark.parametrize(
    ("line", "points"),
    [
        ("raise Amara's A1 to 18", "18"),
        ("lower Amara's A1 to 3", "3"),
        ("raise Amara's A1 by 2", "18"),
        ("lower Amara's A1 by 3", "13"),
    ],
)
async def test_to_names_the_new_points_and_by_the_difference(course: Course, line: str, points: str) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say(line)
    assert _words(staff)["points"] == points


@pytest.mark.long
async def test_work_without_drafts_is_not_replaced_by_the_only_work_with_drafts(course: Course) -> None:
    staff = await _with_assignments(course, "Lab 1")
    student = await course.sign_in("bilal")
    await student.say("/submit A7 Mine.")
    await student.press("Hand in")
    assert "Lab 1 has no draft grades" in await staff.say("publish the lab scores")


@pytest.mark.long
async def test_no_name_of_a_list_vanishes(course: Course) -> None:
    staff = await _with_assignments(course, "Lab 1", "Lab 2")
    reply = await staff.say("release the grades for A1, A2, lab 1, lab 2 and the essay")
    assert "gets 14 / 20" in reply


@pytest.mark.long
async def test_a_plural_means_all_of_its_kind_and_a_penalty_needs_no_period(course: Course) -> None:
    staff = await _with_assignments(course, "Lab 1", "Lab 2")
    reply = await staff.say("Labs are accepted up to 5 days late with a 25% penalty")
    assert reply.count("25% of the points at once") == reply.count("Change Lab") == 2
    await staff.press("Confirm")
    assert "→ Fri 27 Nov" in await staff.say("accept late work for Lab 2 for 7 days")
    await staff.press("Cancel")
    for work in ("Assignments", "Assignments and labs"):
        reply = await staff.say(f"{work} are accepted up to 2 days late with a 10% penalty")
        assert ("Change Lab 1" in reply) == ("Change Lab 2" in reply)
        assert "Change Raft basics" not in reply
        await staff.say("/cancel")


@pytest.mark.long
async def test_all_missing_work_needs_no_assignment(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    assert "zeros for missing work?" in await staff.say("give zeros for all missing work")


@pytest.mark.long
@pytest.mark.parametrize("groups", ["assignments 60%, labs 40%", "labs 40%, assignments 60%"])
async def test_work_goes_to_the_group_with_the_narrowest_name(course: Course, groups: str) -> None:
    staff = await _with_assignments(course, "Lab 1", "Lab 2")
    assert "does “Replication check” count?" in await staff.say(f"Grading: {groups}")
    assert "does “Raft basics” count?" in await staff.press("assignments")
    assert "labs · 40% · Lab 1, Lab 2" in await staff.press("assignments")


@pytest.mark.long
async def test_further_values_are_no_further_request(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    assert "Points: 2" in await staff.say("add a second lab, D2, also 2 points, due January 13")
    assert staff.state.later == ()


@pytest.mark.long
@pytest.mark.parametrize(
    "lines",
    [
        ["Teams for the essay:\nAmara, Bilal, Carmen\nDmitri, Emeka"],
        ["/teams A6", "Put Amara, Bilal and Carmen in team Pandas, and Dmitri and Emeka in team Seaborn"],
        ["/setteams A6", "Amara, Bilal, Carmen\nDmitri, Emeka"],
        ["/setteams A6", "Amara Bilal Carmen, Dmitri Emeka"],
    ],
)
async def test_commas_within_a_team_do_not_divide_it(course: Course, lines: list[str]) -> None:
    staff = await course.sign_in("okonkwo")
    for line in lines:
        reply = await staff.say(line)
    assert "Set 2 teams" in reply
    assert [line.count(",") + line.count(" and ") for line in reply.split("•")[1:2]] == [2]


@pytest.mark.long
async def test_a_semicolon_ends_a_team(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    assert "Set 3 teams" in await staff.say("/setteams A6 amara; bilal\ncarmen dmitri")
    await staff.say("/cancel")
    assert "Set 2 teams" in await staff.say("/setteams A6 amara, bilal;\ncarmen, dmitri")


@pytest.mark.long
async def test_several_materials_keep_their_own_names(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    reply = await staff.say("these are the pandas notebook and its data for week 2", "a.txt", "b.txt")
    assert "[Publish and notify]" in reply
