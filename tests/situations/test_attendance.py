"""Who is expected at a meeting after a late start, a move or an excuse. It begins on Monday, 2 November."""

import pytest

from bot.client import Grade, Lecture, Presence, Register, Selection, StudentList
from tests.situations import room as rooms

pytestmark = pytest.mark.slow


@pytest.fixture
async def room():
    async with rooms.opened() as opened:
        opened.join("ada ben cem dora")
        await opened.staff("/sections A add=ada,ben\n/sections B add=cem,dora")
        yield opened
        assert opened.failures == []


async def record(room, student):
    """The meetings attended and missed, on which staff's lists and the student's record must agree."""
    (row,) = (await room.client().get_only(StudentList, selection=Selection(usernames=(student,)))).rows
    own = (await room.ask("/attendance", student)).text.plain
    assert f"present: {row.present} · absent: {row.absences}" in own
    return row.present, row.absences


async def listed(room):
    staff = room.client()
    newest = max(await staff.lectures(), key=lambda each: int(each.id[1:]))
    return " ".join(each.student for each in (await staff.get(Lecture, newest.id)).attendees)


async def coming(room, username="grace"):
    (register,) = await room.client(username).get_all(Register)
    return [(each.student, f"{each.day:%a} {each.day.day}") for each in register.advance_excuses]


async def test_a_list_for_an_earlier_day_has_the_class_of_that_day(room):
    await room.do("root", "/disable ben")
    await room.wait_until("Wed 4 09:00")
    room.join("lars")
    await room.do("root", "/enable ben")
    await room.staff("/takeattendance ada section=all day=tue")
    assert await listed(room) == "ada cem dora"
    await room.staff("/takeattendance lars section=all day=tue")
    assert await record(room, "lars") == (1, 0), "he came before he had an account"


async def test_a_course_that_is_older_than_its_accounts_expects_its_first_class(room):
    await room.staff("/takeattendance ada section=A day=2026-10-20")
    assert await listed(room) == "ada ben"
    await room.wait_until("Tue 3 09:00")
    room.join("lars")
    await room.staff("/takeattendance ada section=all day=2026-10-21")
    assert await listed(room) == "ada ben cem dora"


async def test_a_list_for_an_earlier_day_has_the_section_of_that_day(room):
    await room.wait_until("Mon 16 09:00")
    await room.staff("/move ada B\n/takeattendance ben section=A day=2026-11-03")
    assert await listed(room) == "ada ben"
    await room.staff("/takeattendance ada,cem section=B day=2026-11-05")
    assert await record(room, "ada") == (1, 0), "as a guest, she has made up for it"


async def test_a_section_with_a_new_name_expects_its_members(room):
    await room.wait_until("Mon 16 09:00")
    await room.staff("/move ada,ben C\n/takeattendance ben section=C day=2026-11-03")
    assert await listed(room) == "ada ben"


@pytest.mark.parametrize("is_entered_later", [False, True])
@pytest.mark.parametrize(
    ("in_a", "in_b", "expected"),
    [
        ("present", "absent", (1, 0)),
        ("absent", "present", (1, 0)),
        ("present", "present", (1, 0)),
        ("excused", "absent", (0, 0)),
        ("absent", "absent", (0, 1)),
    ],
)
async def test_the_week_of_a_move_counts_once(room, in_a, in_b, expected, is_entered_later):
    first = f"/takeattendance {in_a}=ada rest=present section=A day=tue"
    await room.wait_until("Tue 3 12:00")
    if not is_entered_later:
        await room.staff(first)
    await room.wait_until("Wed 4 12:00")
    await room.staff("/move ada B")
    await room.wait_until("Thu 5 12:00")
    await room.staff(f"/takeattendance {in_b}=ada rest=present section=B")
    if is_entered_later:
        await room.staff(first)
    assert await record(room, "ada") == expected
    await room.wait_until("Thu 12 12:00")
    await room.staff("/takeattendance absent=ada rest=present section=B")
    assert await record(room, "ada") == (expected[0], expected[1] + 1)


async def test_visits_in_the_week_of_a_move_make_up_for_no_other_week(room):
    await room.staff("/takeattendance dora section=B")
    await room.wait_until("Tue 10 12:00")
    await room.staff("/takeattendance ada,cem section=A")
    await room.wait_until("Thu 12 12:00")
    await room.staff("/move cem A\n/takeattendance cem,dora section=B\n/gradeattendance 10 0")
    assert await record(room, "cem") == (1, 1)
    assert [grade.earned for grade in await room.client().get_all(Grade, student="cem")] == [500]


async def test_a_new_name_in_mid_week_is_no_move(room):
    await room.staff("/takeattendance ben section=A")
    await room.wait_until("Thu 5 12:00")
    await room.staff("/move ada,ben C\n/takeattendance ada,ben section=C")
    assert (await record(room, "ada"), await record(room, "ben")) == ((1, 1), (2, 0))


async def test_sections_that_meet_twice_a_week_expect_two_visits_in_the_week_of_a_move(room):
    await room.staff("/takeattendance rest=present section=A")
    await room.wait_until("Mon 2 18:00")
    await room.staff("/move ada B")
    for day, section in ("Tue 3", "B"), ("Wed 4", "A"), ("Thu 5", "B"):
        await room.wait_until(f"{day} 12:00")
        await room.staff(f"/takeattendance {'ben' if section == 'A' else 'cem'} section={section}")
    assert await record(room, "ada") == (1, 1)


async def test_an_excuse_for_a_coming_day_holds_in_any_section_and_can_be_removed(room):
    await room.wait_until("Thu 5 12:00")
    await room.staff("/takeattendance rest=present section=A")
    await room.wait_until("Mon 9 12:00")
    await room.staff('/takeattendance excused=ada,ben day="next thu"')
    assert await coming(room) == [("ada", "Thu 12"), ("ben", "Thu 12")]
    assert (await coming(room, "ada"), await coming(room, "cem")) == ([("ada", "Thu 12")], [])
    assert not (await room.ask('/takeattendance excused=ada day="12 nov"')).saved
    assert not (await room.ask('/takeattendance absent=cem day="12 nov"')).saved
    await room.staff('/takeattendance unexcuse="K1 2026-11-12 ben"\n/move ada,ben B')
    await room.wait_until("Thu 12 12:00")
    await room.staff("/takeattendance cem section=B")
    assert (await record(room, "ada"), await record(room, "ben")) == ((1, 0), (1, 1))
    await room.wait_until("Fri 13 12:00")
    assert await coming(room) == []


@pytest.mark.parametrize(
    ("sentence", "day"),
    [
        ("Ada is excused from class next Thursday", "Thu 12"),
        ("Ada will be away on Thursday, excuse that absence", "Thu 12"),
        ("mark Ada excused for this Thursday", "Thu 12"),
        ("mark Ada excused for Thursday", "Thu 12"),
        ("mark Ada excused in 3 days", "Thu 12"),
        ("Ada will be away on the 19th, mark her excused", "Thu 19"),
        ("mark Ada as excused tomorrow", "Tue 10"),
        ("excuse Ada's absence on 19 November", "Thu 19"),
        ("Ada ist nächsten Donnerstag entschuldigt", "Thu 12"),
    ],
)
async def test_a_sentence_about_a_coming_meeting_leaves_the_last_one_alone(room, sentence, day):
    await room.wait_until("Thu 5 12:00")
    await room.staff("/takeattendance rest=present section=all")
    await room.wait_until("Mon 9 12:00")
    await room.staff(sentence)
    assert await coming(room) == [("ada", day)]
    assert await record(room, "ada") == (1, 0)


async def test_the_list_of_a_coming_day_asks_who_is_excused(room):
    assert "Who is excused?" in (await room.ask("/takeattendance day=tomorrow")).text.plain
    await room.staff("Ada")
    assert await coming(room) == [("ada", "Tue 3")]


async def test_a_sentence_takes_a_coming_excuse_back(room):
    await room.wait_until("Mon 9 12:00")
    await room.staff("excuse Ada from thursdays class")
    assert await coming(room) == [("ada", "Thu 12")]
    reply = await room.ask("remove Ada's excuse for thursday")
    assert "Thu 12 Nov: Remove the excuse" in [each.label for row in reply.buttons for each in row]
    await room.staff("mark Ada present on thursday")
    assert (await coming(room), await room.client().lectures()) == ([], [])


@pytest.mark.parametrize(
    "sentence",
    [
        "mark Ada excused for Thursday",
        "Ada will bring a note, mark her excused for last Thursday",
        "Ada was ill on Thursday, mark her excused, she'll bring a note",
        "mark Ada excused for 5 November, she will bring a note",
        "I will mark Ada excused for Thursday",
        "mark Ada excused for 4 days ago",
    ],
)
async def test_a_sentence_about_a_missed_meeting_excuses_that(room, sentence):
    await room.wait_until("Thu 5 12:00")
    await room.staff("/takeattendance absent=ada rest=present section=all")
    await room.wait_until("Mon 9 12:00")
    await room.staff(sentence)
    (meeting,) = await room.client().lectures("ada")
    assert (meeting.attendees[0].presence, await coming(room)) == (Presence.EXCUSED, [])
