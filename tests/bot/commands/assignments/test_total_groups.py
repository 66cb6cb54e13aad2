"""An assignment's group in the course total, the reasons for a missing total, and the dates of copies."""

from datetime import datetime, timedelta

import pytest

from bot.arguments.total_groups import likely_group
from bot.client import (
    Assignment,
    AssignmentRules,
    GradeGroup,
    GradeWeights,
    LmsError,
    NewSectionDue,
    NewSections,
    Placement,
)
from bot.commands.gradebook import new_columns
from bot.commands.places.gradebook import WhichRows, gradebook_rows
from bot.core.declarations.confirmation import PREPARED
from bot.core.errors import BadArgument
from tests.bot.commands.assignments.assigning import (
    DAY,
    DUE,
    Chats,
    confirmed,
    create,
    groups_of,
    score,
    total,
    weighted,
)
from tests.bot.commands.conftest import Clock
from tests.bot.course_folder.syncing import check_export, request_id, synced

pytestmark = pytest.mark.slow

NO_GROUP = "It does not count in the course total."
QUESTIONS = "Who?\n* a leader\n- nobody"


@pytest.mark.parametrize(
    ("title", "is_quiz", "group"),
    [
        ("Lab 4", False, "Practical"),
        ("lab 12: Exam questions", False, "Practical"),
        ("HW3", False, "Homework"),
        ("Final exam", False, "Exams"),
        ("Trees", True, "Checks"),
        ("Trees", False, ""),
        ("Exam resit", False, ""),
        ("Homework for the exam", False, "Homework"),
        ("Exam or homework", False, ""),
        ("42", False, ""),
    ],
)
def test_the_likely_group(title: str, is_quiz: bool, group: str) -> None:
    def work(title: str, group: str, questions: int = 0) -> Assignment:
        rules = AssignmentRules(group=group)
        return Assignment(
            title=title, rules=rules, everybodys_due=DUE, questions=questions, placement=Placement()
        )

    known = [
        work("Lab 1: Lists", "Practical"),
        work("Roles", "Checks", 3),
        work("Homework for the exam", "Homework"),
    ]
    names = ("Practical", "Checks", "Homework", "Exams")
    weights = GradeWeights(groups=tuple(GradeGroup(name=name) for name in names), set_at=DUE)
    assert likely_group(title, weights, known, is_quiz=is_quiz) == group


async def test_new_work_gets_the_group_that_its_card_shows(chat: Chats) -> None:
    grace = await weighted(chat)
    assert "Counts in: Labs" in await create(grace, "Lab 1")
    assert "Counts in: Exams" in await create(grace, "Lab test", group="exam")
    assert NO_GROUP in await create(grace, "Lab 0", group="none")
    with pytest.raises(BadArgument, match="Choose a group, or that it does not count"):
        await create(grace, "Survey")
    await create(grace, "Survey", points=0)
    quiz = {"closes": DUE, "questions": QUESTIONS}
    assert "Counts in: Labs" in (await confirmed(grace, "newquiz", title="Lab 2", **quiz))[0]
    await confirmed(grace, "newquiz", title="Lab 3", practice=True, **quiz)
    columns = await new_columns.preview(grace, ["Lab 5", "Piazza"], "10")
    assert "counts in Labs" in columns.reply.text.plain
    assert "needs a group before its grades are released" in columns.reply.text.plain
    await new_columns.create(grace, columns.prepared)
    expected = {"Lab 1": "Labs", "Lab test": "Exams", "Lab 2": "Labs", "Lab 5": "Labs"}
    assert await groups_of(grace) == expected | dict.fromkeys(("Lab 0", "Survey", "Lab 3", "Piazza"), "")
    assignments = await grace.lms.get_all(Assignment)
    assert [each.title for each in assignments if each.rules.uncounted] == ["Lab 0"]
    assert [each.title for each in assignments if each.needs_group] == ["Piazza"]


async def test_a_copy_keeps_the_group_or_the_choice_not_to_count(chat: Chats) -> None:
    grace = await weighted(chat)
    await create(grace, "Lab 1")
    await create(grace, "Survey", group="none")
    await confirmed(grace, "copyassignment", assignment="A1", title="Trees", due=DUE)
    await confirmed(grace, "copyassignment", assignment="A2", title="Lab survey", due=DUE)
    assert await groups_of(grace) == {"Lab 1": "Labs", "Survey": "", "Trees": "Labs", "Lab survey": ""}
    assert (await grace.lms.grade_weights()).need_group == ()


async def test_a_group_must_exist_and_be_able_to_take_the_work(chat: Chats) -> None:
    grace = await chat("grace")
    with pytest.raises(BadArgument, match="no groups yet"):
        await create(grace, "Final", group="Labs")
    await create(grace, "Final")
    rules = "bonus Goodwill; admission Labs: 50% for A1"
    await weighted(chat, "Labs 40:; Exams 60: A1; Goodwill +1:", rules)
    with pytest.raises(BadArgument, match=r"There is no group “Posters”. .* Labs, Exams.$"):
        await create(grace, "Poster", group="Posters")
    for group, why in (("Posters", "must be a group"), ("Goodwill", "fixed bonus")):
        with pytest.raises(LmsError, match=why):
            await grace.lms.add_assignment(request_id(), "Poster", "", 1, DUE, AssignmentRules(group=group))
    with pytest.raises(BadArgument, match="admit to itself"):
        await grace.card("changeassignment", assignment="A1", field="group", value="Labs")
    assert await groups_of(grace) == {"Final": "Exams"}


async def test_a_move_shows_the_totals_and_other_changes_leave_the_group(chat: Chats) -> None:
    grace = await weighted(chat)
    for title, points in (("Lab 1", 10), ("Exam", 5), ("Lab 2", 0)):
        await create(grace, title)
        await score(grace, (await grace.lms.get_all(Assignment))[-1].id, points)
    assert await total(grace) == 5000
    renaming = await grace.preview("changeassignment")({"assignment": "A3", "title": "Test"})
    card, _saved = await confirmed(grace, "changeassignment", assignment="A3", group="Exams")
    assert "Counts in: Labs → Exams" in card
    assert "higher for 1, lower for 0" in card
    assert await total(grace) == 5500
    await grace.run("changeassignment", **{PREPARED: renaming.prepared})
    assert (await groups_of(grace))["Test"] == "Exams"
    card, _saved = await confirmed(grace, "changeassignment", assignment="A3", group="none", attempts="2")
    assert "Exams → does not count" in card
    assert await total(grace) == 7000
    assert (await grace.lms.get(Assignment, "A3")).rules.attempts_max == 2
    own = (await (await chat("ada")).run("progress")).text.plain
    assert "Does not count: Test" in own


async def test_the_rules_of_an_empty_group_apply_as_its_work_arrives(chat: Chats) -> None:
    grace = await weighted(chat, "Labs 100 drop 2:", "equal Labs; minimum Labs: 50%")
    await check_export(grace)
    totals = [await total(grace)]
    for number, points in enumerate((2, 6, 4, 10), 1):
        await create(grace, f"Lab {number}")
        await score(grace, f"A{number}", points)
        totals.append(await total(grace))
    assert totals == [None, 2000, 6000, 6000, 8000]


@pytest.mark.parametrize(
    ("group", "points", "why"),
    [
        ("none", 5, "the graded work does not count"),
        ("Bonus", 5, "the graded work is extra credit or has no weight"),
        ("Labs", "excused", "excused from all graded work"),
    ],
)
async def test_staff_and_the_student_read_why_a_total_is_missing(
    chat: Chats, group: str, points: int | str, why: str
) -> None:
    grace, ada = await weighted(chat, "Labs 100:; Bonus +5:"), await chat("ada")
    await create(grace, "Poster", group=group)
    assert "Course total: no grades yet" in (await ada.run("progress")).text.plain
    await score(grace, "A1", points)
    for reader, command in ((ada, "progress"), (ada, "grades"), (grace, "gradebook")):
        assert why in (await reader.run(command)).text.plain, command
    grid = await gradebook_rows(grace, WhichRows(("ada",)))
    assert [row.total_notes for row in grid.rows] == [[why]]


def dates_of(assignment: Assignment) -> list[datetime | None]:
    rules = assignment.rules
    of_sections = [moment for each in assignment.section_dues for moment in (each.due, each.cutoff)]
    return [rules.opens, assignment.due, rules.cutoff, rules.reviews_until, rules.ratings_due, *of_sections]


async def test_copies_resits_and_new_terms_move_all_dates_by_the_clock(chat: Chats, clock: Clock) -> None:
    """Summer time begins on 28 March 2027, between the new due date and the dates after it."""
    grace = await weighted(chat)
    later = {"cutoff": DUE + 2 * DAY, "reviewsuntil": DUE + 5 * DAY, "ratings": DUE + 4 * DAY}
    await create(grace, "Lab 1", opens=DUE - DAY, reviews=1, **later)
    zone, span = grace.calendar.course_zone, timedelta(weeks=20)
    expected = [each.astimezone(zone) + span for each in dates_of(await grace.lms.get(Assignment, "A1"))]
    clock.pass_by(20 * DAY)
    grace = await chat("grace")
    copy = {"assignment": "A1", "due": DUE + span}
    assert "Counts in: Labs" in (await confirmed(grace, "copyassignment", title="Trees", **copy))[0]
    card, _saved = await confirmed(grace, "copyassignment", title="Lab 1 again", resit=500, **copy)
    assert NO_GROUP not in card
    with pytest.raises(BadArgument, match="A resit has no group"):
        await grace.card("copyassignment", title="Again", resit=500, group="Labs", **copy)
    groups = {"Lab 1": "Labs", "Trees": "Labs", "Lab 1 again": ""}
    assert await groups_of(grace) == groups
    assert [dates_of(await grace.lms.get(Assignment, each)) for each in ("A2", "A3")] == [expected] * 2
    began = DUE - 30 * DAY
    await confirmed(grace, "newterm", term="Spring", starts=began + span, began=began)
    assert dates_of((await grace.lms.get_all(Assignment))[0]) == expected
    assert await groups_of(grace) == groups


async def test_a_resit_is_not_published_if_its_rule_is_refused(chat: Chats) -> None:
    grace = await weighted(chat)
    await create(grace, "Lab 1", group="Labs")
    await create(grace, "Lab 2", group="Labs")
    await confirmed(grace, "weights", groups="Labs 40: A1 A2; Exams 60:", rules="extra A2")
    resit = {"title": "Again", "due": DUE + DAY, "resit": 500}
    with pytest.raises(LmsError, match="extra credit"):
        await confirmed(grace, "copyassignment", assignment="A2", **resit)
    assert await groups_of(grace) == {"Lab 1": "Labs", "Lab 2": "Labs"}
    await confirmed(grace, "copyassignment", assignment="A1", **resit)
    _extra, rule = (await grace.lms.grade_weights()).rules
    assert (*rule.work.assignment_ids, *rule.source.assignment_ids, rule.cap) == ("A1", "A3", 5000)


async def test_the_due_dates_of_sections_move_with_a_copy(chat: Chats) -> None:
    grace = await chat("grace")
    await grace.lms.post(request_id(), NewSections(usernames=["ada"], sections=["Tuesday"]))
    await create(grace, "Lab 1", cutoff=DUE + DAY)
    await grace.lms.post(
        request_id(),
        NewSectionDue(assignment_id="A1", sections=["Tuesday"], due=DUE + 4 * DAY, cutoff=DUE + 6 * DAY),
    )
    card, _saved = await confirmed(grace, "copyassignment", assignment="A1", title="Lab 2", due=DUE + 7 * DAY)
    assert "Due for Tuesday: Tue 17 Nov" in card
    assert dates_of(await grace.lms.get(Assignment, "A2"))[-2:] == [DUE + 11 * DAY, DUE + 13 * DAY]


async def test_a_copy_does_not_open_before_its_original(chat: Chats) -> None:
    grace = await chat("grace")
    await create(grace, "Exam", opens=DUE, due=DUE + 9 * DAY)
    await confirmed(grace, "copyassignment", assignment="A1", title="Early", due=DUE + DAY)
    assert (await grace.lms.get(Assignment, "A2")).rules.opens == DUE
    past = grace.command("copyassignment").arg("opens").parse("2026-01-01")
    await confirmed(grace, "copyassignment", assignment="A1", title="Now", due=DUE, opens=past)
    assert (await grace.lms.get(Assignment, "A3")).has_opened


@pytest.mark.parametrize(
    ("until", "due", "end", "line"),
    [
        (None, "2026-11-08 18:00", None, "begin on Sun 8 Nov 2026 18:00 CET, and end on Sun 15 Nov"),
        (5, "2026-11-08 18:00", 5, "begin on Sun 8 Nov 2026 18:00 CET, and still end on Wed 11 Nov"),
        (5, "2026-11-13 18:00", 12, "begin on Fri 13 Nov 2026 18:00 CET, and end on Wed 18 Nov"),
        (None, "2026-10-01 18:00", None, "The time for peer reviews has then ended: Thu 8 Oct"),
    ],
)
async def test_a_card_says_what_a_new_due_date_does_to_peer_reviews(
    chat: Chats, until: int | None, due: str, end: int | None, line: str
) -> None:
    grace = await chat("grace")
    await create(grace, "Essay", reviews=2, reviewsuntil=until and DUE + until * DAY)
    assert line in (await confirmed(grace, "changeassignment", assignment="A1", field="due", value=due))[0]
    assert (await grace.lms.get(Assignment, "A1")).rules.reviews_until == (end and DUE + end * DAY)


async def test_a_course_file_can_name_the_groups_of_the_course(chat: Chats) -> None:
    def folder(*groups: str) -> dict[str, str]:
        entry = '[[assignment]]\ntitle = "Task {}"\npoints = 5\ndue = "2026-12-01 12:00"\n{}\n'
        keys = (group and f'group = "{group}"' for group in groups)
        return {"course.toml": "".join(entry.format(*each) for each in enumerate(keys, 1))}

    grace = await weighted(chat)
    plan = await synced(grace, folder("Labs", ""))
    assert plan.count("counts in Labs") == 2
    assert "Task 1: Labs → Exams" in await synced(grace, folder("Exams", ""))
    assert await groups_of(grace) == {"Task 1": "Exams", "Task 2": "Labs"}
    await confirmed(grace, "changeassignment", assignment="A1", group="Labs")
    await synced(grace, folder("Exams", ""))
    assert await groups_of(grace) == {"Task 1": "Labs", "Task 2": "Labs"}
    await check_export(grace)
