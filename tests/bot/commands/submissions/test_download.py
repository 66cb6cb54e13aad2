"""/download sends the submissions of an assignment in folders that people and /importfeedback can match."""

from datetime import timedelta

import pytest

from bot.commands.grading.rubric_input import Marks
from bot.commands.submissions import download
from bot.content.files.archives import ArchiveWriter
from bot.content.tables import csv_files
from bot.core.bad_values import BadValue
from bot.core.declarations.confirmation import PREPARED, Card
from bot.core.messages import Reply
from tests.bot.commands.chatting import Chat, labels
from tests.bot.commands.conftest import Clock
from tests.bot.commands.submissions.handing_in import Chats, rows, unpacked

pytestmark = pytest.mark.slow


@pytest.fixture
async def grace(chat: Chats, clock: Clock) -> Chat:
    """Ada (S1) has handed in a text, and Linus (S2) two files of one name; Edsger has not handed in A1."""
    grace = await chat("grace")
    await grace.run("newassignment", title="Clocks", points=10, due=clock() + timedelta(days=1))
    ada, linus = await chat("ada"), await chat("linus")
    await ada.run("submit", assignment="A1", text="Ticks.")
    files = (linus.attach("Essay.pdf", b"one"), linus.attach("essay.pdf", b"two"))
    await linus.run("submit", assignment="A1", files=files)
    return grace


async def test_each_student_has_a_folder_with_the_newest_attempt(grace: Chat) -> None:
    reply = await grace.run("download", assignment="A1")
    assert [file.name for file in reply.files] == ["A1-submissions.zip"]
    files = unpacked(reply.files)
    sheet = files.pop("A1-grades.csv")
    assert files == {
        "Ada (ada) S1/text.txt": b"Ticks.",
        "Linus (linus) S2/Essay.pdf": b"one",
        "Linus (linus) S2/essay (2).pdf": b"two",
    }
    ada, edsger, linus = rows(sheet)
    assert ada == {
        "folder": "Ada (ada) S1",
        "name": "Ada",
        "username": "ada",
        "assignment": "A1",
        "submission": "S1",
        "attempt": "1",
        "submitted_at": "2026-11-03 13:00",
        "late": "no",
        "points": "",
        "version": "0",
        "feedback": "",
    }
    assert linus["folder"] == "Linus (linus) S2"
    assert (edsger["username"], edsger["submission"], edsger["folder"]) == ("edsger", "", "")


async def test_the_sheet_has_the_current_grades_and_can_be_imported(grace: Chat, chat: Chats) -> None:
    await grace.run("grade", submission="S1", points=Marks(800), feedback="=Good")
    sheet = unpacked((await grace.run("download", assignment="A1")).files)["A1-grades.csv"]
    ada = rows(sheet)[0]
    assert (ada["points"], ada["version"], ada["feedback"]) == ("8", "1", "'=Good")
    edited = sheet.replace(b"13:00,no,,0,", b"13:00,no,7,0,")
    shown = await grace.card("importgrades", file=(grace.attach("A1-grades.csv", edited),))
    assert "Linus, Clocks · New · 7 / 10" in shown.text.plain


async def test_the_sheet_takes_points_for_work_that_was_not_handed_in(grace: Chat) -> None:
    sheet = unpacked((await grace.run("download", assignment="A1")).files)["A1-grades.csv"]
    for points in ("4.5", "5"):
        _ada, edsger, _linus = rows(sheet)
        assert edsger["username"] == "edsger"
        lines = [edsger.keys(), (edsger | {"points": points}).values()]
        file = grace.attach("A1-grades.csv", csv_files.write([list(line) for line in lines]))
        confirm = grace.preview("importgrades")
        card = await confirm({"file": (file,)})
        assert isinstance(card, Card)
        await grace.run("importgrades", file=(file,), **{PREPARED: card.prepared})
        sheet = unpacked((await grace.run("download", assignment="A1")).files)["A1-grades.csv"]
        assert rows(sheet)[1]["points"] == points


async def test_earlier_attempts_are_sent_on_request(grace: Chat, chat: Chats) -> None:
    await (await chat("ada")).run("submit", assignment="A1", text="Tocks.")
    newest = unpacked((await grace.run("download", assignment="A1")).files)
    assert newest["Ada (ada) S3/text.txt"] == b"Tocks."
    everything = unpacked((await grace.run("download", assignment="A1", attempts=True)).files)
    assert everything.keys() - newest.keys() == {"Ada (ada) S3/attempt 1 (S1)/text.txt"}


async def test_large_downloads_come_in_several_archives(grace: Chat, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("bot.content.files.sent_archives.ARCHIVE_BYTES_MAX", 800)
    monkeypatch.setattr(download, "ANNOUNCED_BYTES_MIN", 1)
    reply = await grace.run("download", assignment="A1")
    announced, *parts = [said for said in grace.said if isinstance(said, Reply)]
    assert "2 zip archives come in a moment" in announced.text.plain
    sent = [file for part in (*parts, reply) for file in part.files]
    assert [file.name for file in sent] == ["A1-submissions-1-of-2.zip", "A1-submissions-2-of-2.zip"]
    assert len(unpacked(sent)) == 4
    assert all(len(file.content) <= 800 for file in sent)


async def test_a_download_over_the_limit_can_be_continued(
    grace: Chat, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(download, "DOWNLOAD_BYTES_MAX", 6)
    first = await grace.run("download", assignment="A1")
    assert "1 student is left: choose Continue." in first.text.plain
    assert labels(first) == ["Continue"]
    assert first.buttons[0][0].data == "download:A1:after=ada"
    rest = await grace.run("download", assignment="A1", after="ada")
    sheets = [rows(unpacked(reply.files)["A1-grades.csv"]) for reply in (first, rest)]
    assert [[row["username"] for row in sheet] for sheet in sheets] == [["ada"], ["edsger", "linus"]]
    with pytest.raises(BadValue, match="no submissions after linus"):
        await grace.run("download", assignment="A1", after="linus")


async def test_an_assignment_without_submissions_has_nothing_to_download(grace: Chat, clock: Clock) -> None:
    await grace.run("newassignment", title="Locks", points=10, due=clock() + timedelta(days=1))
    with pytest.raises(BadValue, match="Nobody has handed in Locks yet"):
        await grace.run("download", assignment="A2")


def test_an_archive_is_the_same_for_the_same_files(clock: Clock) -> None:
    """So a chat service that has it already need not get it again."""

    def written() -> bytes:
        writer = ArchiveWriter()
        writer.add("Zoë (zoe) S1/text.txt", b"Ticks.", clock())
        return writer.finish()

    assert written() == written()
