"""The bot asks where a wrong guess would reach another person, or take a word from a text."""

import pytest

from bot.client import Grade, NewTeamMembership, User
from bot.content.tables.student_rows import StudentRows
from bot.core.messages import Moment, View
from documents.language.name_search import Fit, fit
from documents.language.person_names.typed_names import candidates, person_fit
from tests.names.roster import NAMES, USERNAMES, completions
from tests.understanding.course import Course, Person

pytestmark = pytest.mark.slow

ZOE = USERNAMES["Zoë Brûlé"]


async def grades(person: Person) -> dict[str, str]:
    """The feedback for A1, by student."""
    lms = person.course.classroom.client.as_user(person.state.session.token)
    return {each.student: each.feedback for each in await lms.get_all(Grade, assignment_id="A1")}


@pytest.mark.parametrize(
    ("typed", "name"),
    [
        ("Lab 1", "Lab 12"),
        ("Lab 1.2", "Lab 12"),
        ("Yang Yang", "Yang Li"),
        ("ana", "Ivan Adams"),
        ("이", "임수"),
    ],
)
def test_another_name_does_not_fit(typed: str, name: str) -> None:
    assert fit(typed, name) is Fit.NONE


def test_a_row_of_a_table_needs_the_whole_name() -> None:
    rows = StudentRows(
        {}, [User(username=username, display_name=name) for name, username in USERNAMES.items()]
    )
    assert all(rows.called(name) == [USERNAMES[name]] for name in NAMES)
    assert rows.called("小明, 王") == [USERNAMES["王小明"]]
    assert rows.called("Zoë") == []
    assert len(rows.called("Le Ha")) == 2


async def test_a_grade_waits_until_the_student_is_certain_also_over_a_restart(course: Course) -> None:
    grace, saved = await course.sign_in("grace"), {}
    for typed, name, username in (
        ("Ann Lee", "Mary Ann Lee", "mlee"),
        ("Ben", "Ben Stone", "bstone"),
        ("Li Wei", "Wei Li", "weili"),
        ("Tom Ford", "Tom Ford", "tom2"),
        ("Le Ha", "Lê Hạ", USERNAMES["Lê Hạ"]),
        ("brul", "Zoë Brûlé", ZOE),
        ("小明", "王小明", USERNAMES["王小明"]),
    ):
        await grace.say(f"/grade clocks {typed} 12 {name} did well")
        assert await grades(grace) == saved
        course.restart()
        await grace.press(f"{name} ({username})")
        saved[username] = f"{name} did well"
        assert await grades(grace) == saved


async def test_a_grade_does_not_go_to_somebody_with_a_part_of_the_name(course: Course) -> None:
    grace = await course.sign_in("grace")
    for line in ("/grade A1 Zoe Smith 12", "/grade A1 Zoe Smith", "/grade A1 ben Smith 12", "/grade A1 O 12"):
        for each in (line, "12", "/cancel"):
            await grace.say(each)
    assert await grades(grace) == {}
    await grace.say("/grade A1 ben stone 12")
    await grace.say("/grade A1 Will 12 Good work")
    assert await grades(grace) == {"bstone": "", USERNAMES["Will Good"]: "Good work"}


async def test_a_question_survives_a_typo_and_no_other_command_asks_beside_it(course: Course) -> None:
    grace = await course.sign_in("grace")
    await grace.say("/grade A1 Ben 12 Well done")
    assert "Which one?" in await grace.say("Sotne")
    assert "Enter the whole command again" in await grace.say("/progress Tom")
    await grace.say("Stone")
    assert await grades(grace) == {"bstone": "Well done"}


async def test_a_name_takes_no_word_of_what_follows(course: Course) -> None:
    anna, june = USERNAMES["Anna May"], USERNAMES["June Carter"]
    chats = {name: await course.sign_in(name) for name in ("grace", "root", "ben")}
    for user, line, expected in (
        ("grace", "/extend A1 Anna May 5", {"student": anna, "due": "2027-05-05 23:59"}),
        ("grace", "/extend A1 Anna May June 5", {"student": anna, "due": "2027-06-05 23:59"}),
        ("grace", "/extend A1 June May 5", {"student": june, "due": "2027-05-05 23:59"}),
        ("grace", "give May until June 5 for clocks", {"student": anna, "due": "2027-06-05 23:59"}),
        ("grace", "/extend A1 Li Sun", {"student": "lisun", "due": None}),
        ("root", "/rename Zoe Brule Zoe Smith", {"username": ZOE, "name": "Zoe Smith"}),
        ("root", "/rename Brule Zoe Smith", {"username": ZOE, "name": None}),
        ("root", "/rename ben Stone Age", {"username": "ben", "name": "Stone Age"}),
        ("ben", "/submit Clocks are hard", {"assignment": None, "text": "Clocks are hard"}),
    ):
        await chats[user].say(line)
        words = chats[user].state.dialog.words
        assert {arg: words.get(arg) and words[arg][:16] for arg in expected} == expected, line
        await chats[user].say("/cancel")


async def test_a_question_about_one_name_keeps_the_rest_of_the_list(course: Course) -> None:
    grace = await course.sign_in("grace")
    await grace.say("/setteams A1 Zoe Brule Tom Ford, Lee + ben")
    await grace.press("Tom Ford (tom2)")
    await grace.say("Mary")
    assert grace.state.dialog.words["teams"] == f"{ZOE} tom2, mlee + ben"


async def test_students_cannot_search_the_class_but_name_a_partner_in_any_spelling(course: Course) -> None:
    grace, ben = await course.sign_in("grace"), await course.sign_in("ben")
    await grace.say("/setteams A1 up to 3")
    await grace.press("Confirm")
    with_people = [
        name for name, each in course.registry.commands.items() if any(arg.people for arg in each.args)
    ]
    for line in (f"/{name} {item}brul" for name in (*with_people, "team", "users") for item in ("", "A1 ")):
        shown = f"{await completions(ben, line)} {await ben.say(line)}"
        assert not any(each in shown for each in ("Zoë", ZOE)), line
        await ben.say("/cancel")
    assert "Invited 王小明 and Jürgen Weiß" in await ben.say("/team A1 王 小明, Weiss, Juergen")


async def test_a_sign_in_link_needs_a_username_or_a_full_name(course: Course) -> None:
    root = await course.sign_in("root")
    assert "Does “stone” mean Ben Stone" in await root.say("/linkcode stone")
    await root.say("/cancel")
    for typed in ("bstone", "ben stone"):
        assert "A sign-in link for bstone" in await root.say(f"/linkcode {typed}")


async def test_two_partners_do_not_become_a_third_student(course: Course) -> None:
    for username, name in (("x1", "Ilka Roth"), ("x2", "Ilka Marsh"), ("x3", "Roth Quill")):
        course.classroom.seat(username, name, "student", "correct horse")
    grace, ben = await course.sign_in("grace"), await course.sign_in("ben")
    await grace.say("/setteams A1 up to 3")
    await grace.press("Confirm")
    assert "Invited" not in await ben.say("/team A1 Ilka, Roth")
    await ben.say("/cancel")
    assert "Invited Ilka Roth" in await ben.say("/team A1 Ilka Roth")


def test_the_fast_search_misses_nobody() -> None:
    names = {username: name for name, username in USERNAMES.items()}
    for name, spellings in NAMES.items():
        for typed in (name, name[1:-1], f"{name} ({USERNAMES[name]})", USERNAMES[name][:2], "-", *spellings):
            assert candidates(typed, names) >= {
                each for each in names if person_fit(typed, each, names[each])
            }


@pytest.mark.parametrize("lines", [["/grade A1 ben 12 Fine"], ["/grade A1 nobody 12 Fine", "ben"]])
async def test_a_person_who_types_a_username_is_asked_about_namesakes(
    course: Course, lines: list[str]
) -> None:
    grace, view = await course.sign_in("grace"), View(now := Moment(10**9, 10.0**10), now)
    shown = [await grace.say(line, view=view) for line in lines]
    assert "Ben Cho (ben); Ben Stone (bstone)" in shown[-1]
    assert await grades(grace) == {}
    await grace.say("ben", view=view)
    await grace.say("/grade A1 bstone 9", view=view)
    assert await grades(grace) == {"ben": "Fine", "bstone": ""}


@pytest.mark.parametrize("answer", ["Ben Stone", "A1 bstone"])
async def test_an_unknown_name_loses_no_feedback(course: Course, answer: str) -> None:
    grace = await course.sign_in("grace")
    for line in ("/grade A1 nobody 12 Nice work", "qqq", "qqqq", "qqqqq"):
        assert "There is no student" in await grace.say(line)
    await grace.say(answer)
    assert await grades(grace) == {"bstone": "Nice work"}


async def test_a_part_of_a_title_takes_no_word_of_a_name(course: Course) -> None:
    grace, ben = await course.sign_in("grace"), await course.sign_in("ben")
    await grace.say("/setteams A1 up to 3")
    await grace.press("Confirm")
    for person, line in ((ben, "/team clocks On Stone"), (grace, "/copyassignment clocks On fri 18:00")):
        await person.say(line)
        assert person.state.dialog.words == {"assignment": "A1"}
    assert "“Second”" in await grace.say('/copyassignment clocks on "Second" fri 18:00')


async def test_a_repeated_invitation_gets_its_outcome_after_the_class_has_changed(course: Course) -> None:
    grace, ben = await course.sign_in("grace"), await course.sign_in("ben")
    await grace.say("/setteams A1 up to 3")
    await grace.press("Confirm")
    lms = course.classroom.client.as_user(ben.state.session.token)
    first = await lms.post("the-same-request", NewTeamMembership(assignment_id="A1", invited=["obrien"]))
    course.classroom.seat("obrien", "Pat Miller", "student", "correct horse")
    assert (
        await lms.post("the-same-request", NewTeamMembership(assignment_id="A1", invited=["obrien"])) == first
    )


async def test_a_partner_with_a_capital_is_a_name(course: Course) -> None:
    course.classroom.seat("stone", "Pat Miller", "student", "correct horse")
    grace, ben = await course.sign_in("grace"), await course.sign_in("ben")
    await grace.say("/setteams A1 up to 3")
    await grace.press("Confirm")
    assert "2 students named Stone: type the full name" in await ben.say("/team A1 Stone")
    assert "Invited Ben Stone to" in await ben.say("Ben Stone")
    assert "Pat Miller" in await ben.say("/team A1 stone")


async def test_each_username_in_a_typed_list_is_asked_about_namesakes(course: Course) -> None:
    grace, view = await course.sign_in("grace"), View(now := Moment(10**9, 10.0**10), now)
    question = "Ben Cho (ben); Ben Stone (bstone)"
    assert question in await grace.say(f"/sections Lab add=ben,{ZOE},ben", view=view)
    assert question in await grace.press("Ben Cho (ben)")
    await grace.press("Ben Stone (bstone)")
    members = await grace.say("/sections Lab")
    assert all(name in members for name in ("Ben Cho", "Ben Stone", "Zoë"))
    assert question not in await grace.say(f"/sections Other add=ben,{ZOE}")  # a script
