"""Graded work has a group or does not count, also after withdrawing, and a resit counts once."""

from typing import Any

import pytest

from bot.arguments.total_rules import Names, parse_rules
from bot.client import (
    Assignment,
    AssignmentRules,
    GradeGroup,
    LmsError,
    NewAssignmentWithdrawal,
    NewScores,
    Progress,
    ScoreEdit,
    WhyNoTotal,
    weights_change,
)
from bot.commands.assignments.staff_tasks import staff_tasks
from bot.commands.gradebook.left_out_work import parse_answers
from bot.core.errors import BadArgument
from bot.replies import total_group
from tests.bot.commands.assignments.assigning import (
    DAY,
    DUE,
    NO_GRADE,
    Chats,
    confirmed,
    create,
    groups_of,
    score,
    total,
    weighted,
)
from tests.bot.commands.chatting import Chat, labels
from tests.bot.course_folder.syncing import check_export, request_id, synced

pytestmark = pytest.mark.slow


async def question(chat: Chat, **given: Any) -> tuple[str, list[str]] | None:
    """Returns what /weights asks next, and the labels of the choices."""
    others, values = (
        chat.command("weights").arg("others"),
        {"groups": None, "rules": None, "others": None} | given,
    )
    if (asked := await others.parts(chat, values)) is None:
        return None
    return str(asked.prompt), [each.label for each in await others.choices(chat, values)]


async def withdraw(chat: Chat, assignment: str) -> None:
    await chat.lms.post(request_id(), NewAssignmentWithdrawal(assignment_id=assignment))


async def add_without_choice(chat: Chat, title: str) -> str:
    """Adds work as a program can, through the API."""
    return (await chat.lms.add_assignment(request_id(), title, "", 10, DUE)).item.id


async def test_grades_are_not_released_before_the_choice(chat: Chats) -> None:
    grace = await weighted(chat)
    await add_without_choice(grace, "Poster")
    edit = ScoreEdit(assignment_id="A1", student="ada", value=500, seen_value=NO_GRADE, seen_maximum=1000)
    await grace.lms.post(request_id(), NewScores(edits=[edit]))
    for release in (grace.lms.release(request_id(), "A1"), grace.lms.release_grade(request_id(), "S1")):
        with pytest.raises(LmsError, match="has no group in the course total yet"):
            await release
    assert labels(await grace.run("release", item="A1")) == ["Choose a group for Poster"]
    tasks = await staff_tasks(grace, await grace.lms.get_all(Assignment))
    assert tasks[0].line == "1 assignment needs a group"
    card, _saved = await confirmed(grace, "changeassignment", assignment="A1", group="none")
    assert "no group → does not count" in card
    assert (await grace.lms.release(request_id(), "A1")).item == 1


async def test_no_total_leaves_out_a_score_that_needs_a_group(chat: Chats) -> None:
    grace = await weighted(chat)
    for title, points in (("Lab 1", 10), ("Exam", 5)):
        await create(grace, title)
        await score(grace, (await grace.lms.get_all(Assignment))[-1].id, points)
    only_labs = [GradeGroup(name="Labs", weight=100, assignment_ids=("A1",))]
    await grace.lms.set_grade_weights(request_id(), weights_change(only_labs))
    (progress,) = await (await chat("ada")).lms.get_all(Progress)
    assert (progress.total.percent_hundredths, progress.total.why_missing) == (None, WhyNoTotal.NEEDS_GROUP)
    await grace.lms.set_grade_weights(request_id(), weights_change(only_labs, uncounted=["A2"]))
    assert await total(grace) == 10_000


async def test_new_weights_place_what_fits_and_ask_about_the_rest(chat: Chats) -> None:
    grace = await chat("grace")
    for title in ("Lab 1", "Lab 2", "Poster", "Survey"):
        await create(grace, title)
    groups = "Labs 40: A1; Exams 60:"
    assert await question(grace, groups=groups) == (
        "In which group of the course total does “Poster” count?",
        ["Labs", "Exams", "Does not count"],
    )
    assert "“Survey”" in (await question(grace, groups=groups, others={"A3": "Exams"}))[0]
    answers = parse_answers("A3: Exams\nA4: none")
    assert await question(grace, groups=groups, others=answers) is None
    assert await question(grace, groups=groups, others=parse_answers("none")) is None
    assert "Does not count: Survey" in (await confirmed(grace, "weights", groups=groups, others=answers))[0]
    assert await groups_of(grace) == {"Lab 1": "Labs", "Lab 2": "Labs", "Poster": "Exams", "Survey": ""}
    assert await question(grace, groups="Labs 50: A1 A2; Exams 50: A3") is None
    assert "“Poster”" in (await question(grace, groups="Labs 100: A1 A2"))[0]


@pytest.mark.parametrize(
    ("groups", "name"), [("Labs 50: A1; Exams 50:", "Labs"), ("Practicals 50: A1; Exams 50:", "Practicals")]
)
async def test_withdrawn_work_keeps_its_group_its_rules_and_its_choice(
    chat: Chats, groups: str, name: str
) -> None:
    grace = await weighted(chat)
    await create(grace, "Lab 1")
    await create(grace, "Lab 2")
    await create(grace, "Survey", group="none")
    await confirmed(grace, "copyassignment", assignment="A1", title="Again", due=DUE + DAY, resit=800)
    for assignment, points in (("A1", 2), ("A2", 6), ("A3", 0), ("A4", 10)):
        await score(grace, assignment, points)
    for assignment in ("A2", "A3", "A4"):
        await withdraw(grace, assignment)
    await confirmed(grace, "weights", groups=groups, rules="equal Exams")
    assert await total(grace) == 2000
    for assignment in ("A2", "A3", "A4"):
        await grace.run("publish", item=assignment)
    assert await groups_of(grace) == {"Lab 1": name, "Lab 2": name, "Survey": "", "Again": ""}
    assert await total(grace) == 7000


async def test_restored_work_whose_group_is_gone_needs_one(chat: Chats) -> None:
    grace = await weighted(chat)
    await create(grace, "Lab 1")
    await withdraw(grace, "A1")
    await confirmed(grace, "weights", groups="Exams 100:")
    assert "Choose a group for Lab 1" in labels(await grace.run("publish", item="A1"))


async def lab_and_its_copy(chat: Chats) -> Chat:
    grace = await weighted(chat, "Labs 100 drop 1:")
    await create(grace, "Lab 1", instructions="Measure.")
    await confirmed(grace, "copyassignment", assignment="A1", title="Second chance", due=DUE + DAY)
    await score(grace, "A1", 6)
    await score(grace, "A2", 10)
    return grace


async def test_a_resit_leaves_the_group_of_its_first_try(chat: Chats) -> None:
    grace, rule = await lab_and_its_copy(chat), "resit A1: A2 share 80%"
    assert await question(grace, rules=rule) is None
    await confirmed(grace, "weights", rules=rule)
    assert await total(grace) == 9200
    with pytest.raises(BadArgument, match="a resit counts in place of its first try"):
        await grace.card("changeassignment", assignment="A2", field="group", value="Labs")
    await withdraw(grace, "A1")
    await confirmed(grace, "changeassignment", assignment="A2", group="Labs")
    await grace.run("publish", item="A1")
    assert (await grace.lms.grade_weights()).rules == ()


@pytest.mark.parametrize(("answer", "expected"), [("none", 9200), ("Labs", 10_000)])
async def test_the_bot_asks_whether_a_replacing_score_is_a_resit(
    chat: Chats, answer: str, expected: int
) -> None:
    grace, rule = await lab_and_its_copy(chat), "replace lower A1: A2 share 80%"
    assert (await question(grace, rules=rule))[1] == ["Only as a resit", "Also in Labs"]
    await confirmed(grace, "weights", rules=rule, others={"A2": answer})
    assert await total(grace) == expected
    assert await question(grace, rules=f"{rule}; equal Labs") is None


@pytest.mark.parametrize("replaces", ["lower", "lower-or-excused"])
async def test_a_final_exam_that_replaces_the_midterm_still_counts(chat: Chats, replaces: str) -> None:
    grace, rule = await weighted(chat, "Exams 100:"), f"replace {replaces} A1: A2"
    await create(grace, "Midterm")
    await create(grace, "Final")
    assert await question(grace, rules=rule) is None
    await confirmed(grace, "weights", rules=rule)
    assert await groups_of(grace) == {"Midterm": "Exams", "Final": "Exams"}


async def test_the_nodes_take_a_resit_with_a_cap_out_of_the_group(chat: Chats) -> None:
    grace = await lab_and_its_copy(chat)
    rules = parse_rules("replace lower A1: A2 max 80%", Names())
    await grace.lms.set_grade_weights(
        request_id(), weights_change((await grace.lms.grade_weights()).groups, rules)
    )
    assert await groups_of(grace) == {"Lab 1": "Labs", "Second chance": ""}


async def test_work_cannot_both_count_and_not_count(chat: Chats) -> None:
    grace = await weighted(chat)
    with pytest.raises(LmsError, match="work in a group counts"):
        await grace.lms.add_assignment(
            request_id(), "Lab", "", 1, DUE, AssignmentRules(group="Labs", uncounted=True)
        )


async def test_a_calculated_column_joins_the_group_that_fits(chat: Chats) -> None:
    grace = await weighted(chat, "Attendance 10:; Exams 90:")
    fitting, other = [await add_without_choice(grace, title) for title in ("Attendance", "Teamwork: Poster")]
    proposals = [
        await total_group.for_column(grace, "", title) for title in ("Attendance", "Teamwork: Poster")
    ]
    assert proposals == ["Attendance", ""]
    assert await total_group.place_column(grace, fitting, "Attendance") == (["It counts in Attendance."], [])
    assert len((await total_group.place_column(grace, other, ""))[1]) == 1
    assert await groups_of(grace) == {"Attendance": "Attendance", "Teamwork: Poster": ""}


async def test_a_new_term_keeps_the_choice(chat: Chats) -> None:
    grace = await weighted(chat)
    await create(grace, "Survey", group="none")
    await add_without_choice(grace, "Poster")
    await confirmed(grace, "newterm", term="Spring", starts=DUE + 100 * DAY, began=DUE - 30 * DAY)
    copies = await grace.lms.get_all(Assignment)
    assert [(each.rules.uncounted, each.needs_group) for each in copies] == [(True, False), (False, True)]


async def test_a_sync_gives_work_the_group_that_fits_and_exports_the_choice(chat: Chats) -> None:
    def folder(**groups: str) -> dict[str, str]:
        entry = '[[assignment]]\ntitle = "{}"\npoints = 5\ndue = "2026-12-01 12:00"\n{}\n'
        entries = (entry.format(title, group and f'group = "{group}"') for title, group in groups.items())
        return {"course.toml": "".join(entries)}

    grace = await weighted(chat)
    assert "counts in Labs" in await synced(grace, folder(Lab="", Survey="none", Poster=""))
    assert await groups_of(grace) == {"Lab": "Labs", "Survey": "", "Poster": ""}
    (waiting,) = (await grace.lms.grade_weights()).need_group
    assert (await grace.lms.get(Assignment, waiting)).title == "Poster"
    await synced(grace, folder(Lab="", Survey="none", Poster="none"))
    assert (await grace.lms.grade_weights()).need_group == ()
    await check_export(grace)
