"""The CSV file of /download has the rubric's scores, and the imports read them."""

from datetime import timedelta

import pytest

from bot.client import AssignmentRules, Grade, RubricLine
from bot.commands.grading.rubric_input import parse_marks
from bot.content.files.archives import ArchiveWriter
from bot.core.bad_values import BadValue
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock
from tests.bot.commands.submissions.handing_in import Chats, rows, unpacked
from tests.bot.tables.sending import saved, send

pytestmark = pytest.mark.slow

FIRST, SECOND = "Stil & Größe (max 8)", "points (max 12)"


@pytest.fixture
async def grace(chat: Chats, clock: Clock) -> Chat:
    """Ada (S1) has 6 and 9 points, Linus (S2) no grade, and Edsger has handed in nothing."""
    grace = await chat("grace")
    rules = AssignmentRules(
        rubric=(RubricLine(criterion="Stil & Größe", points=8), RubricLine(criterion="points", points=12))
    )
    await grace.lms.add_assignment("a" * 32, "Clocks", "Why?", 20, clock() + timedelta(days=1), rules)
    for student in ("ada", "linus"):
        await (await chat(student)).run("submit", assignment="A1", text="Ticks.")
    await grace.run("grade", submission="S1", points=parse_marks("6 9"))
    return grace


async def exported(grace: Chat, **values: object) -> list[dict[str, str]]:
    return rows(unpacked((await grace.run("download", assignment="A1", **values)).files)["A1-grades.csv"])


@pytest.mark.parametrize(
    ("row", "edit", "expected"),
    [
        (1, {FIRST: "7,5", SECOND: "12"}, ("7.5", "12", "19.5")),
        (2, {FIRST: "1", SECOND: "2", "points": "3"}, ("1", "2", "3")),
        (1, {FIRST: "7", SECOND: "9", "points": "17"}, ("7", "9", "17")),
        (0, {FIRST: "3", SECOND: "4", "points": "8"}, ("3", "4", "8")),
        (0, {SECOND: "13"}, ("6", "13", "19")),
        (0, {FIRST: "7", SECOND: "8"}, ("7", "8", "15")),
        (0, {"points": "17"}, ("6", "9", "17")),
        (0, {"feedback": "Good."}, ("6", "9", "15")),
    ],
)
async def test_what_was_edited_counts_once(
    grace: Chat, row: int, edit: dict[str, str], expected: tuple[str, ...]
) -> None:
    sheet = await exported(grace)
    sheet[row] |= edit
    file = (grace.attach("A1.csv", saved(sheet)),)
    await send(grace, "importgrades", file=file)
    after = (await exported(grace))[row]
    assert (after[FIRST], after[SECOND], after["points"]) == expected
    with pytest.raises(BadValue, match="Nothing to import"):
        await send(grace, "importgrades", file=file)


@pytest.mark.parametrize(
    ("edit", "problem"),
    [
        ({FIRST: "7"}, "points: the score is missing"),
        ({FIRST: "7", SECOND: "ok"}, "“ok” is not a number"),
    ],
)
async def test_scores_that_do_not_fit_name_their_line(
    grace: Chat, edit: dict[str, str], problem: str
) -> None:
    sheet = await exported(grace)
    sheet[1] |= edit
    with pytest.raises(BadValue, match=f"(?i)line 3: .*{problem}"):
        await send(grace, "importgrades", file=(grace.attach("A1.csv", saved(sheet)),))


async def test_a_share_comes_back_with_its_feedback_files(grace: Chat, clock: Clock) -> None:
    await grace.run("pending", assignment="A1", divide="Alan, grace")
    (linus,) = await exported(grace, mine=True)
    archive = ArchiveWriter()
    archive.add("A1-grades.csv", saved([linus | {FIRST: "8", SECOND: "10"}]), clock())
    archive.add(f"{linus['folder']}/notes.txt", b"See line 2.", clock())
    await send(grace, "importfeedback", files=(grace.attach("back.zip", archive.finish()),))
    grade = await grace.lms.get(Grade, "S2")
    assert ([score.points for score in grade.rubric], len(grade.files)) == ([8, 10], 1)
