"""/importfeedback attaches what its card shows, and the same archive can be sent again."""

import hashlib
import io
import zipfile
from collections.abc import Awaitable, Callable
from datetime import timedelta
from typing import Any

import pytest

from bot.client import File, Grade, LmsClient, LmsError, team_change
from bot.commands.grading.rubric_input import Marks
from bot.content.tables import csv_files
from bot.content.tables.workbooks import write_workbook
from bot.core.bad_values import BadFiles, BadValue
from bot.core.declarations.confirmation import PREPARED, Card
from bot.core.messages import Reply
from tests.bot.commands.chatting import Chat, labels
from tests.bot.commands.conftest import Clock
from tests.bot.commands.grading.feedback import packed

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]
ADA, LINUS = "Ada (ada) S1", "Linus (linus) S2"


@pytest.fixture
async def grace(chat: Chats, clock: Clock) -> Chat:
    """Ada (S1) and Linus (S2) have handed in A1; Ada has 8 of 10 points, Linus has no grade."""
    grace = await chat("grace")
    await grace.run("newassignment", title="Clocks", points=10, due=clock() + timedelta(days=1))
    for student in ("ada", "linus"):
        await (await chat(student)).run("submit", assignment="A1", text=f"Ticks of {student}.")
    await grace.run("grade", submission="S1", points=Marks(800))
    return grace


async def downloaded(grace: Chat) -> dict[str, bytes]:
    (file,) = (await grace.run("download", assignment="A1")).files
    with zipfile.ZipFile(io.BytesIO(file.content)) as archive:
        return {name: archive.read(name) for name in archive.namelist()}


async def card_of(chat: Chat, files: dict[str, Any]) -> Card:
    confirm = chat.preview("importfeedback")
    shown = await confirm({"files": (chat.attach("back.zip", packed(files)),)})
    assert isinstance(shown, Card)
    return shown


async def import_(chat: Chat, files: dict[str, Any], basis: str = "") -> Reply:
    values = {"files": (chat.attach("back.zip", packed(files)),)}
    return await chat.run(
        "importfeedback", **values, **{PREPARED: basis or (await card_of(chat, files)).prepared}
    )


async def attached(client: LmsClient, grace: Chat) -> dict[str, list[str]]:
    grades = await client.as_user(grace.token).get_all(Grade)
    return {grade.id: [file.name for file in grade.files] for grade in grades}


async def test_new_and_changed_files_in_a_folder_are_feedback(grace: Chat, client: LmsClient) -> None:
    files = await downloaded(grace) | {f"{ADA}/remarks.pdf": b"pdf", f"{ADA}/text.txt": b"Ticks of ada. Why?"}
    card = await card_of(grace, files)
    assert card.reply.text.plain.splitlines() == [
        "Attach 2 feedback files for 1 student?",
        "• Ada · text.txt · remarks.pdf",
        "1 unchanged file of a student is ignored.",
    ]
    reply = await import_(grace, files)
    assert reply.saved
    assert reply.text.plain.startswith("Attached 2 feedback files for 1 student\n")
    assert labels(reply) == ["Release 1 grade of Clocks"]
    assert await attached(client, grace) == {"S1": ["text.txt", "remarks.pdf"]}


async def test_points_in_the_sheet_are_the_grade_that_feedback_needs(grace: Chat, client: LmsClient) -> None:
    files = await downloaded(grace)
    files[f"{LINUS}/remarks.pdf"] = b"pdf"
    with pytest.raises(BadFiles) as caught:
        await card_of(grace, files)
    assert str(caught.value).splitlines() == [
        "This archive contains no new feedback.",
        "No grade yet, so the feedback has to wait:",
        "• Linus",
        "Enter the points in the CSV file, or use /grade. Then send the archive again.",
        "2 unchanged files of students are ignored.",
    ]
    files["A1-grades.csv"] = files["A1-grades.csv"].replace(b"13:00,no,,0,", b"13:00,no,7,0,Fine")
    card = await card_of(grace, files)
    assert "1 feedback file for 1 student" in card.reply.text.plain
    assert "Linus, Clocks · New · 7 / 10" in card.reply.text.plain
    reply = await import_(grace, files)
    assert "Imported 1 grade" in reply.text.plain
    grade = await client.as_user(grace.token).get(Grade, "S2")
    assert (grade.points, grade.feedback, [file.name for file in grade.files]) == (7, "Fine", ["remarks.pdf"])


async def test_an_archive_that_is_sent_again_changes_nothing(grace: Chat, client: LmsClient) -> None:
    files = {f"A1/{ADA}/remarks.pdf": b"pdf"}
    card = await card_of(grace, files)
    await import_(grace, files, card.prepared)
    values = {"files": (grace.attach("back.zip", packed(files)),), PREPARED: card.prepared}
    again = await grace.run_again("importfeedback", **values)
    assert again.text.plain.startswith("Attached 1 feedback file")
    assert (await client.as_user(grace.token).get(Grade, "S1")).version == 2
    with pytest.raises(BadFiles, match="1 file is attached already"):
        await card_of(grace, files)


async def test_an_interrupted_import_is_completed_by_a_retry(
    grace: Chat, client: LmsClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    await grace.run("grade", submission="S2", points=Marks(500))
    files = {f"{ADA}/a.pdf": b"a", f"{LINUS}/b.pdf": b"b"}
    card = await card_of(grace, files)
    upload = LmsClient.upload

    async def broken(lms: LmsClient, name: str, media_type: str, content: bytes) -> File:
        if name == "b.pdf":
            raise LmsError("RESOURCE_EXHAUSTED", "UPLOADS_PER_HOUR", "You can upload 1 MB.", retry_after=90)
        return await upload(lms, name, media_type, content)

    monkeypatch.setattr(LmsClient, "upload", broken)
    with pytest.raises(LmsError) as caught:
        await import_(grace, files, card.prepared)
    assert caught.value.code == "UNAVAILABLE"
    assert "I stopped before the feedback for Linus: You can upload 1 MB." in str(caught.value.message)
    assert await attached(client, grace) == {"S1": [], "S2": []}
    uploaded = []

    async def working(lms: LmsClient, name: str, media_type: str, content: bytes) -> File:
        uploaded.append(name)
        return await upload(lms, name, media_type, content)

    monkeypatch.setattr(LmsClient, "upload", working)
    values = {"files": (grace.attach("back.zip", packed(files)),), PREPARED: card.prepared}
    again = await grace.run_again("importfeedback", **values)
    assert again.text.plain.startswith("Attached 2 feedback files for 2 students")
    assert ("a.pdf" in uploaded, "b.pdf" in uploaded) == (False, True)
    assert await attached(client, grace) == {"S1": ["a.pdf"], "S2": ["b.pdf"]}
    assert (await client.as_user(grace.token).get(Grade, "S1")).version == 2


async def test_files_that_match_no_newest_attempt_are_skipped_with_the_reason(
    grace: Chat, chat: Chats
) -> None:
    await (await chat("ada")).run("submit", assignment="A1", text="Tocks.")
    files = {f"{ADA}/a.pdf": b"a", "Edsger/b.pdf": b"b", "Eve (eve) S99/c.pdf": b"c"}
    with pytest.raises(BadFiles) as caught:
        await card_of(grace, files)
    assert str(caught.value).splitlines()[1:] == [
        "Skipped:",
        "• Ada: there is a newer attempt. Use /feedback S3",
        "• S99: there is no such submission",
        "• b.pdf: not in the folder of a student",
    ]


async def test_more_files_than_a_grade_can_have_are_skipped(grace: Chat) -> None:
    files = {f"{ADA}/{number}.txt": str(number) for number in range(11)}
    with pytest.raises(BadFiles, match="more than 10 files"):
        await card_of(grace, files)


async def test_another_archive_than_the_one_checked_is_not_imported(grace: Chat) -> None:
    card = await card_of(grace, {f"{ADA}/a.pdf": b"a"})
    with pytest.raises(BadValue, match="has changed since I checked it"):
        await import_(grace, {f"{ADA}/a.pdf": b"b"}, card.prepared)


async def test_errors_in_the_sheet_are_listed_by_line(grace: Chat) -> None:
    sheet = csv_files.write([["username", "assignment", "points"], ["ada", "A1", "1100"]])
    with pytest.raises(BadFiles, match="line 2: points: must be 0 to 1000, you sent 1100"):
        await card_of(grace, {"A1-grades.csv": sheet, f"{ADA}/a.pdf": b"a"})


async def test_the_members_of_a_team_get_the_same_feedback(
    grace: Chat, chat: Chats, clock: Clock, client: LmsClient
) -> None:
    await grace.run("newassignment", title="Locks", points=10, due=clock() + timedelta(days=1))
    change = team_change("A2", [["ada", "linus"]], None)
    await client.as_user(grace.token).set_teams("0" * 32, change)
    await (await chat("linus")).run("submit", assignment="A2", text="Ours.")
    (file,) = (await grace.run("download", assignment="A2")).files
    with zipfile.ZipFile(io.BytesIO(file.content)) as archive:
        files = {name: archive.read(name) for name in archive.namelist()}
    folder = "Linus, Ada (linus) S3"
    assert files.keys() == {"A2-grades.csv", f"{folder}/text.txt"}
    files["A2-grades.csv"] = files["A2-grades.csv"].replace(b"13:00,no,,0,", b"13:00,no,7,0,")
    files[f"{folder}/remarks.pdf"] = b"pdf"
    card = await card_of(grace, files)
    assert "Attach 1 feedback file for 2 students?" in card.reply.text.plain
    await import_(grace, files, card.prepared)
    found = await attached(client, grace)
    assert (found["S3"], found["S4"]) == (["remarks.pdf"], ["remarks.pdf"])


@pytest.mark.parametrize(("again", "other"), [("ada", "Linus"), ("linus", "Ada")])
async def test_a_member_who_has_handed_in_again_without_the_team_is_named(
    grace: Chat, chat: Chats, clock: Clock, client: LmsClient, again: str, other: str
) -> None:
    await grace.run("newassignment", title="Locks", points=10, due=clock() + timedelta(days=1))
    await client.as_user(grace.token).set_teams("0" * 32, team_change("A2", [["ada", "linus"]], None))
    await (await chat("linus")).run("submit", assignment="A2", text="Ours.")
    await client.as_user(grace.token).set_teams("1" * 32, team_change("A2", [[again]], None))
    await (await chat(again)).run("submit", assignment="A2", text="Mine.")
    with pytest.raises(BadFiles) as bad:
        await card_of(grace, {"Linus, Ada (linus) S3/remarks.pdf": b"pdf"})
    assert f"has to wait:\n• {other}\n" in str(bad.value)
    assert f"{again.capitalize()}: there is a newer attempt. Use /feedback S5" in str(bad.value)


async def test_a_sheet_can_be_saved_as_a_workbook(grace: Chat, client: LmsClient) -> None:
    files = await downloaded(grace)
    sheet = csv_files.read(files["A1-grades.csv"])
    changed = [
        ["7" if name == "points" else cell for name, cell in zip(sheet.columns, row.cells, strict=True)]
        for row in sheet.rows
    ]
    files["A1-grades.xlsx"] = write_workbook("grades", [sheet.columns, *changed[2:]])
    card = await card_of(grace, files)
    assert "Linus, Clocks · New · 7 / 10" in card.reply.text.plain
    await import_(grace, files, card.prepared)
    assert (await client.as_user(grace.token).get(Grade, "S2")).earned == 700


async def test_work_that_was_handed_in_since_the_card_keeps_all_out_and_is_named_on_the_next(
    grace: Chat, chat: Chats, client: LmsClient
) -> None:
    sheet = "username,assignment,submission,points\nada,A1,S1,8\nlinus,A1,S2,7\n"
    files = {f"{ADA}/a.pdf": b"a", f"{LINUS}/b.pdf": b"b", "A1-grades.csv": sheet}
    card = await card_of(grace, files)
    await (await chat("ada")).run("submit", assignment="A1", text="Tocks.")
    with pytest.raises(LmsError, match="nothing was imported") as caught:
        await import_(grace, files, card.prepared)
    assert (caught.value.code, await attached(client, grace)) == ("ABORTED", {"S1": []})
    files["A1-grades.csv"] = sheet.replace("S1,8", "S1,9")
    shown = (await card_of(grace, files)).reply.text.plain
    assert "Ada: there is a newer attempt. Use /feedback S3" in shown
    assert "line 2: the grade is for an earlier attempt, and ada has handed in again: use /grade S3" in shown
    await import_(grace, files)
    assert await attached(client, grace) == {"S1": [], "S2": ["b.pdf"]}


async def test_several_archives_can_be_sent_together(grace: Chat, client: LmsClient) -> None:
    await grace.run("grade", submission="S2", points=Marks(5))
    sent = ({f"{ADA}/a.pdf": b"a", f"{LINUS}/b.pdf": b"b"}, {f"{ADA}/a.pdf": b"other"})
    files = tuple(grace.attach(f"{place}.zip", packed(files)) for place, files in enumerate(sent))
    confirm = grace.preview("importfeedback")
    card = await confirm({"files": files})
    assert isinstance(card, Card)
    assert "Attach 3 feedback files for 2 students?" in card.reply.text.plain
    await grace.run("importfeedback", files=files, **{PREPARED: card.prepared})
    assert await attached(client, grace) == {"S1": ["a.pdf", "a (2).pdf"], "S2": ["b.pdf"]}
    assert (await client.as_user(grace.token).download("S1", hashlib.sha256(b"other").hexdigest()))[
        1
    ] == b"other"


async def test_a_sheet_that_comes_back_neither_doubles_nor_drops_comments(grace: Chat) -> None:
    await grace.run("gradenext", submission="S2", text="-2 = is not <, “really”")
    await grace.run("gradenext", submission="S2", save=800)
    await grace.run("feedback", submission="S2", text="Fine.", replaces=1)
    files, line = await downloaded(grace), "= is not <, “really” (−2)"
    with pytest.raises(BadFiles, match="no new feedback"):
        await card_of(grace, files)
    files["A1-grades.csv"] = files["A1-grades.csv"].replace(b",8,2,", b",9,2,").replace(b"Fine.", b"Good.")
    assert "Feedback: “Good.” instead of “Fine.”" in (await card_of(grace, files)).reply.text.plain
    await import_(grace, files)
    assert (await grace.lms.get(Grade, "S2")).feedback == f"{line}\nAdjustment (+1)\nGood."
    files = await downloaded(grace)
    files["A1-grades.csv"] = files["A1-grades.csv"].replace(b",9,3,", b",8,3,")
    await import_(grace, files)
    assert (await grace.lms.get(Grade, "S2")).feedback == f"{line}\nGood."
