"""A student's Grades begins with grades, and says a minimum once."""

from datetime import timedelta

import pytest

from bot.commands.places.grades import CALCULATION, grades
from bot.commands.places.views import PlaceRequest
from bot.core.blocks import Badge, Listing, Tone
from tests.bot.commands.assignments.assigning import DUE, Chats, confirmed, create, score
from tests.bot.commands.chatting import Chat, labels
from tests.bot.commands.conftest import Clock

pytestmark = pytest.mark.slow


async def course(chat: Chats, rules: str, *scores: int) -> Chat:
    """Returns the chat of Ada, who has these scores in the first of three sheets. They are due on three days
    in a row, and the exam a week later."""
    grace = await chat("grace")
    for title, days in ("One", 0), ("Two", 1), ("Three", 2), ("Exam", 9):
        await create(grace, title, due=DUE + timedelta(days=days))
    await confirmed(grace, "weights", groups="Sheets 40: A1 A2 A3; Finals 60: A4", rules=rules)
    for number, points in enumerate(scores, start=1):
        await score(grace, f"A{number}", points)
    return await chat("ada")


async def shown(student: Chat) -> str:
    return (await student.run("grades")).text.plain


async def test_the_grades_come_first_and_the_calculation_is_one_press_away(chat: Chats) -> None:
    ada = await course(chat, "full Sheets: 90%; minimum Exam: 50%", 9, 8)
    reply = await ada.run("grades")
    assert [line.split(" · ")[0] for line in reply.text.plain.splitlines()] == [
        "Course total: 94.44%",
        *("Graded", "• One", "• Two"),
        *("Still to come", "• Three", "• Exam", "To pass the course, you need 5 of 10 points."),
    ]
    assert labels(reply) == ["One", "Two", "How is this calculated?", "Progress"]
    assert reply.buttons[2][0].data == "progress:about=total"
    calculation = (await ada.run("progress", about="total")).text.plain
    assert all(words in calculation for words in ("94.44%", "Formula", "Full credit at 90%", "Minimums"))


@pytest.mark.parametrize(
    ("rule", "scores", "warning", "sentence"),
    [
        ("minimum Sheets: 50%", (), "", "To pass the course, you need 50% on each remaining assignment"),
        ("minimum Sheets: 50%", (5,), "", "you need 50% on each remaining assignment, or the equivalent."),
        ("minimum Sheets: 50%", (4, 4), "At risk", "you need 7 of 10 points on Three."),
        ("minimum Sheets: 50% else 45%", (5,), "", "To get a better grade than 45%, you need 50% on"),
        ("minimum Sheets: 50%", (1, 1), "Minimum missed", "at least 50%. That is out of reach now."),
        ("admission Sheets: 50% for Exam", (9,), "", "For admission to Exam, you need 30% on each"),
        ("admission Sheets: 50% for Exam", (9, 9), "", "You have enough for admission to Exam."),
        ("passed Sheets: all", (9,), "", "you need a pass on 2 more assignments."),
        ("passed Sheets: 1", (1,), "", "you need a pass on 1 more assignment."),
        ("passed Sheets: 2", (1,), "At risk", "you need a pass on 2 more assignments."),
        ("passed Sheets: all", (1,), "Minimum missed", "you need a pass on every assignment."),
        ("missed Sheets: 1", (9,), "", "you need points on 1 more assignment."),
        ("missed Sheets: 1", (0,), "At risk", "you need points on 2 more assignments."),
        ("missed Sheets: 1", (0, 0), "Minimum missed", "you need points on all but 1 assignment."),
    ],
)
async def test_a_minimum_is_said_once_and_at_the_top_only_if_it_is_in_danger(
    chat: Chats, rule: str, scores: tuple[int, ...], warning: str, sentence: str
) -> None:
    text = await shown(await course(chat, rule, *scores))
    assert text.count("\n• Sheets") == text.count(sentence) == 1, text
    if warning:
        assert text.splitlines()[1].startswith(f"• Sheets · {warning}"), text
    else:
        assert text.index("Still to come") < text.index(sentence), text


async def test_a_weighted_minimum_names_no_sum_of_points(chat: Chats) -> None:
    """Full points on the sheets are 30 of 40 points, but only 40%."""
    ada = await course(chat, "minimum Sheets, Finals: 70%")
    assert "you need 70% on each remaining assignment" in await shown(ada)
    calculation = (await ada.run("progress", about="total")).text.plain
    assert "needs 70% on each open assignment" in calculation and "28 of" not in calculation


async def test_a_minimum_that_is_met_is_left_to_the_calculation(chat: Chats) -> None:
    assert "Sheets" not in await shown(await course(chat, "minimum Sheets: 50%", 9, 9))


async def test_missing_work_is_listed_and_can_put_a_minimum_at_risk(chat: Chats, clock: Clock) -> None:
    await course(chat, "minimum Sheets: 50%", 6)
    clock.pass_by(DUE + timedelta(days=1, hours=1) - clock())
    text = await shown(await chat("ada"))
    if_missed = "If the work that is not handed in here gets 0 points, you will have 30%."
    assert text.startswith(f"Course total: 60%\n{if_missed}")
    assert "• Sheets · At risk · 60%" in text and "\nPast due, no grade yet\n• Two" in text
    assert text.count("• Two") == 1
    await (await chat("grace")).lms.put_grade("from-elsewhere", "A2 ada", 9, "", 0)
    assert await shown(await chat("ada")) == text


async def test_no_number_of_points_has_a_colour(chat: Chats) -> None:
    ada = await course(chat, "full Sheets: 90%", 0, 10)
    view = await grades(ada, PlaceRequest())
    replies = await ada.run("progress", about="total"), await ada.run("assignments")
    for parts in view.groups, *(reply.text.parts for reply in replies):
        badges = {row.badge for part in parts if isinstance(part, Listing) for row in part.rows}
        assert {Badge("0 / 10", Tone.SCORE), Badge("10 / 10", Tone.SCORE)} <= badges


async def test_after_the_term_nothing_is_to_come_and_the_total_is_final(chat: Chats) -> None:
    ada = await course(chat, "minimum Exam: 50%", 9)
    assert "Total so far" in (await grades(ada, PlaceRequest())).details.content.plain
    grace = await chat("grace")
    await confirmed(grace, "newterm", term="Next", starts=DUE + timedelta(weeks=20), began=DUE)
    ada = await chat("ada")
    view = await grades(ada, PlaceRequest())
    assert view.details.content.plain == "Course total: 90%"
    assert [group.heading for group in view.groups] == ["Graded"]
    assert "Formula" in (await grades(ada, PlaceRequest(CALCULATION))).details.content.plain
