"""The people, the time zone and the assignments of a new course, as its lecturer describes them."""

import re

import pytest

from bot.understanding.values.families import family
from documents.language.names import Item
from tests.understanding.course import Course, Person
from tests.understanding.marked import Say


@pytest.fixture
async def staff(course: Course) -> Person:
    return await course.sign_in("okonkwo")


@pytest.fixture
async def admin(course: Course) -> Person:
    return await course.sign_in("admin")


@pytest.mark.slow
async def test_each_person_gets_their_own_user_name(admin: Person, say: Say) -> None:
    meant = {
        "[display_name: Ann Lee, Bo Park and Dr. Cy Roe]": "ann.lee bo.park cy.roe",
        "[display_name: Al Li], [display_name: Bo] b2@x.example, [display_name: Cy Ro]": "al.li b2 cy.ro",
        "[display_name: Ann Lee al@x.example] [display_name: Bo Park] [username: bp]@x.example": "al bp",
        "[username: al] for [display_name: Ann Lee], [username: bp] for [display_name: Bo Park]": "al bp",
        "[display_name: Ann Lee] ([username: ALee], al@x.example)": "alee",
        "[display_name: Ann Lee], username al": "al",
        "account [display_name: al] for [display_name: Ann Lee]": "al",
        "[display_name: Ann Lee], who needs a login now": "ann.lee",
        "[display_name: Ann Lee] and send me her login link": "ann.lee",
        "[display_name: Ann Lee] with login details": "ann.lee",
        "[display_name: Ann Lee and Bo Park] (al@x.example, bp@x.example)": "al bp",
        "al@x.example and bp@x.example, [display_name: Ann Lee and Bo Park]": "al bp",
        "al@x.example [display_name: Ann Lee]": "al",
    }
    for people, usernames in meant.items():
        card = await say("adduser", f"add [role=student: students] {people}", admin)
        assert re.findall(r"User name: (\S+)", card) == usernames.split(), card
        await admin.say("/cancel")


@pytest.mark.slow
async def test_an_address_is_stored_and_nobody_gets_a_second_account(admin: Person, say: Say) -> None:
    people = "[display_name: Ann Lee] <al@x.example> and [display_name: Bo Park]"
    assert (await say("adduser", f"[role=assistant: TAs] {people}", admin)).count("al@x.example") == 1
    await admin.press("Confirm")
    shown = await admin.say("/users al")
    assert "E-mail: al@x.example" in shown and "Role: assistant" in shown
    assert "E-mail" not in await admin.say("/users bo.park")
    assert "already a user al" in await say("adduser", "add [display_name: Ann Lee]", admin)


@pytest.mark.slow
async def test_an_address_that_may_be_somebody_else_s_is_not_stored(admin: Person, say: Say) -> None:
    for people in (
        "[display_name: Ann Lee] al@x.example and Bo bp@x.example",
        "[display_name: Ann Lee, Bo Park and Cy Roe], al@x.example, bp@x.example",
    ):
        card = await say("adduser", f"add [role=student: students] {people}", admin)
        assert "E-mail" not in card and "User name: ann.lee" in card, card
        await admin.say("/cancel")


@pytest.mark.slow
async def test_a_single_name_is_no_user_name(admin: Person, say: Say) -> None:
    card = await say("rename", "call [username=me: me] [name: Sam]", admin)
    assert "→ Sam" in card and "User name" not in card


@pytest.mark.slow
async def test_a_zone_is_named_by_a_place(staff: Person, say: Say) -> None:
    meant = {
        "Boston": "America/New_York",
        "Toronto time": "America/Toronto",
        "Waco, Texas": "America/Chicago",
        "Italy": "Europe/Rome",
        "India": "Asia/Kolkata",
        "Deutschland": "Europe/Berlin",
    }
    for place, zone in meant.items():
        assert zone in await say("change_course.zone", f"we go by [zone: {place}]")
        await staff.say("/cancel")


@pytest.mark.parametrize(
    ("typed", "meant"),
    [
        ("all problem sets", "1 2 3"),
        ("a problem set", "1 2 3"),
        ("every pset", "1 2 3"),
        ("sets 2 to 7", "2 3"),
        ("problem sets 1 and 3", "1 3"),
        ("PS1-PS2", "1 2"),
        ("the first two problem sets", "1 2"),
        ("the last 2 problem sets", "2 3"),
        ("the remaining problem sets", "2 3"),
        ("two problem sets", ""),
        ("the weekly check-ins", "4"),
        ("all reading quizzes", "5"),
        ("all quizzes", "5 6"),
        ("the exams", "7"),
        ("all journals", ""),
        ("every journal", ""),
        ("a reflection", ""),
        ("every one of the problem sets", "1 2 3"),
        ("every due date", "1 2 3 4 5 6 7"),
        ("everything", "1 2 3 4 5 6 7"),
        ("all assignments", "1 2 3 4"),
        ("all deadlines", "1 2 3 4 5 6 7"),
    ],
)
def test_a_family_has_only_its_members(typed: str, meant: str) -> None:
    titles = "Problem set 1|Problem set 2|Problem set 3|Weekly check-in 2|Reading quiz 2|Syllabus quiz|Exam 2"
    items = [Item(str(at), title, due_in=at - 1.5) for at, title in enumerate(titles.split("|"), 1)]
    assert family(typed, items) == meant.split()


def test_only_the_number_after_the_noun_counts() -> None:
    titles = ["Lab 1: Two pointers", "Lab 2", "Week 9 lab 3", "Lab 7, part 2", "Week 2 lab 8"]
    assert family("labs 2 to 3", [Item(title, title) for title in titles]) == ["Lab 2", "Week 9 lab 3"]


@pytest.mark.slow
async def test_a_release_of_unknown_work_is_not_for_all(staff: Person, say: Say) -> None:
    for work in "all journals", "every journal", "everything", "all draft grades":
        await say("release", f"release [item=all: {work}]")
        words = staff.course.begun[-1].words if staff.state.dialog is None else staff.state.dialog.words
        assert (words.get("item") == "*") != ("journal" in work), work
        await staff.say("/cancel")


@pytest.mark.slow
async def test_a_write_reaches_only_the_family_wherever_its_tags_are(staff: Person, say: Say) -> None:
    for number in 1, 2, 3:
        await staff.say(f'/newassignment "Case study {number}" 10 +7d Solve.')
        await staff.press("Confirm")
    meant = {
        "[assignment=all: all] case studies": "123",
        "[assignment=all: all of] the case [unused: studies]": "123",
        "the [assignment: case studies]": "123",
        "[assignment: case studies 2] to [assignment: 3]": "23",
        "[assignment=all: case studies] 1-2": "12",
        "[assignment: case studies] 1 and 3": "13",
        "[assignment=all: all] case studies but [except: case study 2]": "13",
        "[assignment=all: all] journals": "",
    }
    for work, numbers in meant.items():
        card = await say("changeassignment", f"allow [attempts: 2] attempts on {work}")
        assert re.findall(r"Change (.+?)\?", card) == [f"Case study {each}" for each in numbers], work
        await staff.say("/cancel")


@pytest.mark.slow
async def test_a_description_creates_what_is_new_and_changes_the_rest(staff: Person, say: Say) -> None:
    await say("changeassignment", "[assignment: Exam 2]: [opens: 1 Dec] to [cutoff: 5 Dec], [points: 50]")
    dialog = staff.state.dialog
    assert (dialog.command, dialog.words["title"], dialog.words["points"]) == (
        "newassignment",
        "Exam 2",
        "50",
    )
    assert (dialog.words["opens"][:10], dialog.words["due"]) == ("2026-12-01", "2026-12-05 23:59")
    await staff.say("/cancel")
    assert "Which assignment?" in await say("changeassignment", "move [assignment: Lab 9] to [due: 5 Dec]")
    await staff.say("/cancel")
    assert "Change Five logs?" in await say("newassignment", "[title: Five logs] is due [due: 5 Dec]")


@pytest.mark.slow
async def test_an_exam_keeps_its_hours(staff: Person, say: Say) -> None:
    meant = {
        "[due: 4 Dec] from [due: 6pm] to 7:20pm": ("2026-12-04 18:00", "2026-12-04 19:20"),
        "[opens: 4 Dec 8]-[due: 10pm]": ("2026-12-04 20:00", "2026-12-04 22:00"),
        "[due: 11-1pm on 4 Dec]": ("2026-12-04 11:00", "2026-12-04 13:00"),
        "[due: 4 Dec, 9:00-10:30] [paper=yes: in class]": (None, "2026-12-04 09:00"),
        "[due: Dec 4 - 6pm]": (None, "2026-12-04 18:00"),
    }
    for when, dates in meant.items():
        await say("newassignment", f"[title: Midterm] {when}, [points: 100] points")
        words = staff.state.dialog.words
        assert (words.get("opens"), words.get("due")) == dates, when
        await staff.say("/cancel")


@pytest.mark.slow
async def test_a_series_gets_a_date_for_each_member(staff: Person, say: Say) -> None:
    await staff.say('/newassignment "Lab 1" 10 "13 Nov" Solve.')
    await staff.press("Confirm")
    meant = {
        "[title: labs 2] to 4 are due [due: every Friday]": "Lab 2 20 Nov, Lab 3 27 Nov, Lab 4 4 Dec",
        "[title: two journals], every other week from [due: 9 Nov]": "Journal 1 9 Nov, Journal 2 23 Nov",
        "[title: Exercises 1-5] due [due: 9 Nov]": "Exercises 1-5 9 Nov",
        "[title: Exercises 1-5] due [due: 9 Nov], in a few days": "Exercises 1-5 9 Nov",
        "[title: Exercises 1-5] due [due: 9 Nov], in a week, for every student": "Exercises 1-5 9 Nov",
        "[title: sheets 1-2], due on Mondays from [due: 9 Nov]": "Sheet 1 9 Nov, Sheet 2 16 Nov",
    }
    for work, members in meant.items():
        card = await say("newassignment", f"{work}, [points: 20] points")
        found = re.findall(r"“([^”]+)”\?.*?(\d+ (?:Nov|Dec))", card, re.DOTALL)
        assert ", ".join(map(" ".join, found)) == members, card
        await staff.say("/cancel")


@pytest.mark.slow
async def test_a_title_in_several_parts_is_one_title(staff: Person, say: Say) -> None:
    for gap in (", ", ": ", " - ", " "):
        await say("change_course.title", f"this is [title: GEO 12]{gap}[title: Rivers], [title: Fall 2031]")
        dialog = staff.state.dialog
        assert (dialog.words["title"], dialog.batch) == (f"GEO 12{gap}Rivers, Fall 2031", None)
        await staff.say("/cancel")


@pytest.mark.slow
async def test_points_for_everybody_else_replace_no_grade_and_no_excuse(staff: Person, say: Say) -> None:
    await staff.say("/excuse A1 freya")
    await staff.press("Confirm")
    for rest in ("[submission.student=all: everyone] else", "[submission.student=all: all the others]"):
        card = await say("grade", f"give {rest} [points: 9] for [submission.assignment: hw1]")
        assert "Dmitri" in card and "Emeka" in card
        assert not re.search("Amara|Bilal|Carmen|Freya|did not use", card), card
        await staff.say("/cancel")
    card = await say(
        "grade", "give [submission.student=all: everyone] [points: 9] for [submission.assignment: hw1]"
    )
    assert "Amara" in card
