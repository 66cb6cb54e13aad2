"""Which work is expected of a student, in the cases that the table of situations has no student for."""

from datetime import timedelta

import pytest

from bot.client import (
    Announcement,
    BehindLimits,
    CellState,
    MinimumState,
    Progress,
    Selection,
    StudentList,
    TeamRatings,
    User,
)
from protos import lms_pb2 as lms
from storage.state.models.log import Event
from tests.situations import room as rooms

pytestmark = pytest.mark.slow


@pytest.fixture
async def room():
    async with rooms.opened() as opened:
        opened.join("ada ben cem")
        await opened.staff("""
            /newassignment Sheet 10 "2026-11-04 18:00" Solve.
            /newassignment Exam 10 "2026-11-05 10:00" paper=yes Room 1.
            /newassignment Retake 10 "2026-11-20 18:00" Try again.
        """)
        yield opened
        assert opened.failures == []


async def selected(room, **conditions):
    rows = (await room.client().get_only(StudentList, selection=Selection(**conditions))).rows
    return " ".join(row.username for row in rows)


async def minimum(room, student):
    (row,) = (await room.client().get_only(StudentList, selection=Selection(usernames=(student,)))).rows
    return row.minimums[0]


async def test_an_extension_makes_earlier_work_expected_of_a_late_joiner(room):
    await room.hand_in("Sheet", "ada ben")
    await room.wait_until("Fri 6 09:00")
    room.join("lars")
    missing = (CellState.MISSING,)
    assert await selected(room, states=missing) == "cem"
    assert "Due before you joined" in (await room.ask("/assignments", "lars")).text.plain
    await room.staff("/missing Sheet")
    assert "before they joined: Lars" in (await room.ask("/missing Sheet")).text.plain
    await room.ask("/cancel")
    await room.staff('/extend Sheet lars "2026-11-09 18:00"')
    await room.wait_until("Tue 10 09:00")
    assert await selected(room, states=missing) == "cem lars"


async def test_only_expected_work_counts_in_the_share_that_is_missing(room):
    for number in range(5):
        await room.staff(f'/newassignment Drill{number} 1 "2026-11-04 18:00" Solve.')
        await room.hand_in(f"Drill{number}", "ada ben cem")
    await room.wait_until("Fri 6 09:00")
    room.join("lars")
    await room.hand_in("Retake", "ada ben cem")
    await room.hand_in("Sheet", "ada ben cem")
    await room.wait_until("Sat 21 09:00")
    assert await selected(room, behind=BehindLimits(quiet_days=300)) == "lars"
    assert (await room.client().get_all(Progress, student="lars"))[0].assignments == 1


async def test_work_is_expected_of_a_student_who_joins_in_its_last_minute(room):
    await room.wait_until("Wed 4 18:00")
    room.clock.time += timedelta(seconds=30)
    room.join("lars")
    await room.wait_until("Thu 5 09:00")
    assert await selected(room, states=(CellState.MISSING,)) == "ada ben cem lars"


async def test_a_late_joiner_stays_one_when_others_drop_the_course(room):
    await room.wait_until("Fri 6 09:00")
    room.join("dora emil finn")
    await room.do("root", "/disable ben")
    assert await selected(room, states=(CellState.MISSING,)) == "ada cem"


async def test_nobody_fails_a_number_of_passes_for_work_that_was_not_expected(room):
    await room.wait_until("Fri 6 09:00")
    room.join("lars")
    await room.staff("""
        /weights All 100: "Sheet" "Exam" "Retake" rules="passed All: 2"
        /letters A 80, F 0
        /excuse Sheet ada
        /excuse Exam ada
    """)
    await room.grade("Retake", 10, "ada ben lars")
    await room.grade("Sheet", 0, "ben")
    await room.grade("Exam", 0, "ben")
    await room.wait_until("Sat 21 09:00")
    assert await selected(room, passed=False, pass_mark="A") == "ben"
    assert await selected(room, passed=True, pass_mark="A") == ""


async def test_an_excuse_does_not_make_an_unfinished_rating_count(room):
    room.join("dora")
    await room.staff('/changeassignment Sheet ratings="2026-11-13 18:00"\n/setteams Sheet ada ben cem dora')
    await room.rate("ada cem dora")
    await room.rate("ben", ada=0, dora=None)
    await room.staff("/excuse Sheet dora\n/release Sheet")
    (team,) = (await room.client().get_first(TeamRatings, assignment_id=await room.id_of("Sheet"))).teams
    assert {each.username: each.factor_percent for each in team.members} == {
        "ada": 100,
        "ben": 100,
        "cem": 100,
    }


async def test_work_is_expected_of_a_class_that_joins_after_its_date(room):
    await room.wait_until("Fri 6 09:00")
    room.join("dora emil finn gus")
    assert await selected(room, states=(CellState.MISSING,)) == "ada ben cem dora emil finn gus"


async def test_work_that_is_entered_afterwards_is_expected_of_the_present_class(room):
    await room.wait_until("Fri 6 09:00")
    room.join("lars")
    await room.wait_until("Sat 7 09:00")
    await room.staff('/newassignment Test 10 "2026-11-03 10:00" paper=yes Room 1.')
    outstanding = {"assignment_id": await room.id_of("Test"), "states": (CellState.OUTSTANDING,)}
    assert await selected(room, **outstanding) == "ada ben cem lars"


@pytest.mark.parametrize("rule", ["minimum Exam: 50%", "passed Exams: all", "passed Exams: 1"])
@pytest.mark.parametrize(("points", "state"), [(4, MinimumState.UNMET), (5, MinimumState.MET)])
async def test_a_resit_in_place_of_an_excuse_decides_the_minimum(room, rule, points, state):
    await room.wait_until("Fri 6 09:00")
    await room.staff(
        f'/weights Exams 100: "Exam" rules="resit Exam: Retake; {rule}" others=none\n/excuse Exam ada'
    )
    before = await minimum(room, "ada")
    assert (before.state, before.without_work) == (MinimumState.OPEN, False)
    assert before.needed == (500 if rule.startswith("minimum") else 1)
    await room.grade("Retake", points, "ada")
    assert (await minimum(room, "ada")).state is state


async def test_a_minimum_is_not_met_while_a_resit_for_an_excuse_can_lower_it(room):
    await room.wait_until("Fri 6 09:00")
    await room.staff("""
        /weights All 100: "Sheet" "Exam" rules="resit Exam: Retake; minimum All: 50%"
        /excuse Exam ada
        /grade Sheet ada 8
    """)
    found = await minimum(room, "ada")
    assert (found.state, found.needed, found.open_ids) == (
        MinimumState.OPEN,
        200,
        (await room.id_of("Retake"),),
    )


@pytest.mark.parametrize("letters", ["passmark=C A 80, C 50, D 30, E 0", "A 80, C 50, F 0"])
async def test_the_course_result_follows_minimums_excuses_and_final_grades(room, letters):
    room.join("dora emil finn")
    await room.wait_until("Fri 6 09:00")
    await room.staff(
        '/weights Exams 50: "Exam"; Sheets 50: "Sheet" rules="minimum Exam: 50%" others=none\n'
        f"/letters {letters}"
    )
    await room.grade("Sheet", 10, "ada ben cem dora emil")
    await room.grade("Exam", 4, "ada dora")
    await room.grade("Exam", 5, "ben")
    await room.staff("/excuse Exam cem\n/finalgrade dora C Passed the oral exam.")
    assert (await minimum(room, "cem")).without_work
    card = (await room.card("/excuse Exam emil")).text.plain
    assert "does not meet its minimum" in card
    await room.ask("/cancel")
    for sentence, expected in [
        ("/students passed=no", "Ada"),
        ("who is failing the course?", "Ada"),
        ("who has failed?", "Ada"),
        ("/students passed=yes", "Ben Dora"),
        ("how many passed the course", "Ben Dora"),
    ]:
        text = (await room.ask(sentence)).text.plain
        assert " ".join(each for each in map(str.title, room.students) if each in text) == expected, sentence


async def test_nobody_misses_a_resit_and_only_those_who_need_it_are_chased(room):
    await room.wait_until("Fri 6 09:00")
    await room.staff('/weights Exams 100: "Exam" rules="resit Exam: Retake below 50%" others=none')
    await room.grade("Exam", 9, "ada")
    await room.grade("Exam", 2, "ben")
    await room.staff("/excuse Exam cem\n/release Exam")
    retake = await room.id_of("Retake")
    assert await selected(room, assignment_id=retake, states=(CellState.OUTSTANDING,)) == "ben cem"
    assert [
        each.username
        for each in await room.client().get_all(User, enabled_role="student", without_work=retake)
    ] == ["ben", "cem"]
    await room.staff('/announce outstanding=Retake Do not forget it.\n/weights rules="resit Exam: Retake"')
    assert [len(await room.client(each).get_all(Announcement)) for each in room.students] == [0, 1, 1]
    await room.wait_until("Sat 21 09:00")
    assert await selected(room, assignment_id=retake, states=(CellState.MISSING,)) == ""


async def test_an_alternate_exam_is_expected_only_of_the_excused(room):
    await room.wait_until("Fri 6 09:00")
    await room.staff('/weights Exams 100: "Exam" rules="replace excused Exam: Retake" others=none')
    await room.grade("Exam", 2, "ada ben")
    await room.staff("/excuse Exam cem\n/release Exam")
    retake = await room.id_of("Retake")
    assert await selected(room, assignment_id=retake, states=(CellState.OUTSTANDING,)) == "cem"


async def test_the_column_of_ratings_follows_an_excuse_in_both_directions(room):
    await room.staff('/changeassignment Sheet ratings="2026-11-13 18:00"\n/setteams Sheet ada ben cem')
    await room.hand_in("Sheet", "ada")
    await room.rate("ada ben cem")
    for command, excused in (
        ("/grade Sheet ada 8\n/ratinggrades Sheet column=10", ""),
        ("/excuse Sheet cem", "cem"),
        ("/grade Sheet cem 7 replaces=v1", ""),
    ):
        await room.staff(command)
        column = await room.id_of("Teamwork: Sheet")
        assert await selected(room, assignment_id=column, states=(CellState.EXCUSED,)) == excused


async def test_a_calculated_column_is_no_exam_that_one_can_miss_or_be_reminded_of(room):
    await room.staff('/changeassignment Sheet ratings="2026-11-13 18:00"\n/setteams Sheet ada ben')
    await room.rate("ada ben")
    await room.staff("/ratinggrades Sheet column=10")
    await room.wait_until("Fri 6 09:00")
    column = await room.id_of("Teamwork: Sheet")
    assert await selected(room, assignment_id=column, states=(CellState.MISSED_EXAM,)) == ""
    with room.classroom.reading():
        reminded = {each.item_id for each in Event.select().where(Event.kind == lms.EVENT_KIND_DUE_SOON)}
    assert reminded == {await room.id_of("Sheet"), await room.id_of("Exam")}
