"""An import changes the cells that were edited, and keeps grades that are newer than its file."""

import csv
import io
from datetime import timedelta
from uuid import uuid4

import pytest
from openpyxl import load_workbook

from bot.client import Grade, NewName, NewReviewClaim, team_change
from bot.commands.grading.rubric_input import Marks
from bot.content.tables.exported_scores import COLUMN
from bot.core.bad_values import BadValue
from bot.core.declarations.confirmation import PREPARED
from bot.core.messages import Reply
from tests.bot.commands.chatting import Chat, labels
from tests.bot.commands.conftest import Clock
from tests.bot.commands.submissions.handing_in import Chats, unpacked

pytestmark = pytest.mark.slow

WITH_AGE = ["csv", "xlsx", "long", "download"]
Rows = list[list[str]]


@pytest.fixture
async def grace(chat: Chats, clock: Clock) -> Chat:
    """Grace has given Ada (S1) and Linus (S2) 10 of 20 points."""
    grace = await chat("grace")
    await grace.run("newassignment", title="Clocks", points=20, due=clock() + timedelta(days=1))
    for number, student in enumerate(("ada", "linus"), start=1):
        await (await chat(student)).run("submit", assignment="A1", text="Ticks.")
        await grace.run("grade", submission=f"S{number}", points=Marks(1000))
    return grace


async def regrade_ada(chat: Chats, grader: str = "alan", version: int = 1) -> None:
    await (await chat(grader)).run("grade", submission="S1", points=Marks(1600), replaces=version)


async def exported(grace: Chat, form: str, assignment: str = "A1") -> Rows:
    if form == "download":
        files = (await grace.run("download", assignment=assignment)).files
        content = unpacked(files)[f"{assignment}-grades.csv"]
    else:
        content = (await grace.run("gradebook", form=form, drafts=True)).files[0].content
    if form == "xlsx":
        cells = load_workbook(io.BytesIO(content)).active.iter_rows(values_only=True)
        return [["" if each is None else str(each) for each in row] for row in cells]
    return list(csv.reader(io.StringIO(content.decode("utf-8-sig"))))


def saved(rows: Rows, **points: str) -> bytes:
    """Edits the rows, sorts them, and saves them as a German Excel does."""
    head, *others = [[*row] for row in rows]
    column = next(at for at, name in enumerate(head) if name == "points" or name.startswith("Clocks"))
    for row in others:
        row[column] = next((points[cell] for cell in row if cell in points), row[column]).replace(".", ",")
    out = io.StringIO()
    csv.writer(out, delimiter=";").writerows([head, *reversed(others)])
    return out.getvalue().encode("cp1252")


async def send(grace: Chat, content: bytes, **values: object) -> Reply:
    """Presses the main button. Returns the card, or the result if there is none."""
    values["file"] = (grace.attach("grades.csv", content),)
    card = await grace.preview("importgrades")(values)
    result = await grace.run("importgrades", **values, **{PREPARED: card.prepared})
    return getattr(card, "reply", result)


async def points(grace: Chat, assignment: str = "A1") -> dict[str, float]:
    grades = await grace.lms.get_all(Grade, assignment_id=assignment)
    return {each.student: each.earned / 100 for each in grades}


@pytest.mark.parametrize("form", [*WITH_AGE, "canvas", "moodle"])
async def test_a_cell_that_nobody_has_edited_changes_nothing(grace: Chat, chat: Chats, form: str) -> None:
    rows = await exported(grace, form)
    await regrade_ada(chat)
    await send(grace, saved(rows, linus="12.5"))
    assert await points(grace) == {"ada": 16, "linus": 12.5}


@pytest.mark.parametrize("form", WITH_AGE)
@pytest.mark.parametrize("is_graded_since", [False, True])
async def test_a_median_that_was_removed_after_the_export_does_not_return(
    chat: Chats, clock: Clock, form: str, is_graded_since: bool
) -> None:
    grace, ada, linus = await chat("grace"), await chat("ada"), await chat("linus")
    await grace.run("newassignment", title="Clocks", points=20, due=clock() + timedelta(days=1), reviews=1)
    for student in ada, linus:
        await student.run("submit", assignment="A1", text="Ticks.")
    clock.pass_by(timedelta(days=2))
    for reviewer in linus, ada:
        dealt = await reviewer.lms.post(uuid4().hex, NewReviewClaim(assignment_id="A1"))
        await reviewer.lms.write_review(uuid4().hex, dealt.item, [("", 400)], "Weak.")
    await grace.run("reviewgrades", assignment="A1", kind="median")
    rows = await exported(grace, form)
    await grace.run("hidereview", review="B1")
    if is_graded_since:
        await (await chat("alan")).run("grade", submission="S1", points=Marks(1600))
    await send(grace, saved(rows, linus="12"))
    assert await points(grace) == {"linus": 12} | ({"ada": 16} if is_graded_since else {})


@pytest.mark.parametrize("form", WITH_AGE)
async def test_a_conflict_keeps_the_colleagues_grade_until_it_is_overwritten(
    grace: Chat, chat: Chats, form: str
) -> None:
    edited = saved(await exported(grace, form), ada="11", linus="12")
    await regrade_ada(chat)
    for _attempt in ("with another change", "alone"):
        shown = await send(grace, edited)
        assert "Ada, Clocks · Kept · 16 / 20 (Alan, " in shown.text.plain
        assert labels(shown) == ["Overwrite 1 later grade…"]
        assert await points(grace) == {"ada": 16, "linus": 12}
    await send(grace, edited, overwrite=True)
    assert await points(grace) == {"ada": 11, "linus": 12}


@pytest.mark.parametrize("form", WITH_AGE)
async def test_overwriting_leaves_the_cells_that_nobody_has_edited(
    grace: Chat, chat: Chats, form: str
) -> None:
    edited = saved(await exported(grace, form), linus="12")
    await regrade_ada(chat)
    await send(grace, edited, overwrite=True)
    assert await points(grace) == {"ada": 16, "linus": 12}


@pytest.mark.parametrize("form", [*WITH_AGE, "canvas"])
async def test_an_earlier_value_can_be_typed_again(grace: Chat, chat: Chats, form: str) -> None:
    await regrade_ada(chat)
    await send(grace, saved(await exported(grace, form), ada="10"), overwrite=form == "canvas")
    assert await points(grace) == {"ada": 10, "linus": 10}


async def test_one_table_can_be_corrected_but_undoes_no_own_regrade(grace: Chat, chat: Chats) -> None:
    rows = await exported(grace, "xlsx")
    await send(grace, saved(rows, ada="12"))
    await send(grace, saved(rows, ada="13"))
    assert await points(grace) == {"ada": 13, "linus": 10}
    await regrade_ada(chat, "grace", version=3)
    await send(grace, saved(rows, ada="13", linus="9"))
    assert await points(grace) == {"ada": 16, "linus": 9}


async def test_the_exported_scores_follow_their_student(grace: Chat, chat: Chats) -> None:
    rows = await exported(grace, "csv")
    assert rows[0][-1] == COLUMN
    rows[2][-1], rows[3][-1] = rows[3][-1], rows[2][-1]
    await regrade_ada(chat, "grace")
    await (await chat("root")).lms.post("rename-ada", NewName(username="ada", new_username="lovelace"))
    with pytest.raises(BadValue, match="1 grade has changed since the export"):
        await send(grace, saved(rows))


@pytest.mark.parametrize("form", ["csv", "download"])
async def test_a_first_grade_given_since_stays(grace: Chat, chat: Chats, form: str) -> None:
    edited = saved(await exported(grace, form), edsger="3")
    await (await chat("alan")).lms.put_grade("for-edsger", "A1 edsger", 14, "", 0)
    await send(grace, edited)
    assert (await points(grace))["edsger"] == 14


@pytest.mark.parametrize("form", ["csv", "download"])
@pytest.mark.parametrize(("is_typed", "expected"), [(False, 13), (True, 0)])
async def test_points_replace_the_zero_of_a_later_release_but_no_typed_one(
    grace: Chat, chat: Chats, clock: Clock, form: str, is_typed: bool, expected: int
) -> None:
    edited, alan = saved(await exported(grace, form), edsger="13"), await chat("alan")
    if is_typed:  # before the due date, so that it is no zero for missing work
        await grace.lms.put_grade("for-edsger", "A1 edsger", 0, "", 0)
    clock.pass_by(timedelta(days=2))
    await grace.lms.release("release-clocks", "A1")
    assert (await points(grace))["edsger"] == 0
    await send(alan, edited)
    assert (await points(grace))["edsger"] == expected


@pytest.mark.parametrize(
    ("given", "expected"),
    [
        ({"ada": "7"}, {"ada": 7, "linus": 7, "edsger": 7}),
        ({"ada": "7", "linus": "5"}, {"ada": 7, "linus": 5}),
        ({"ada": "excused"}, {"ada": 0}),
    ],
)
async def test_a_teams_first_grade_is_for_all_members(
    grace: Chat, chat: Chats, clock: Clock, given: dict[str, str], expected: dict[str, int]
) -> None:
    await grace.run("newassignment", title="Locks", points=10, due=clock() + timedelta(days=1))
    await grace.lms.set_teams("0" * 32, team_change("A2", [["ada", "linus", "edsger"]], None))
    await (await chat("linus")).run("submit", assignment="A2", text="Ours.")
    await send(grace, saved(await exported(grace, "download", "A2"), **given))
    assert await points(grace, "A2") == expected
    await send(grace, b"username,Locks\nada,9\n")
    assert await points(grace, "A2") == expected | {"ada": 9}
