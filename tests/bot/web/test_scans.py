"""Uploading a copier's files."""

from io import BytesIO
from uuid import uuid4

import pytest
from pypdf import PdfWriter

from bench.copier import Copier, blank_exam, stack_of
from bot.client import NewPaperMatch, Stack, Submission
from bot.commands.scans import reading
from bot.state.erased_people import ErasedPeople
from protos.lms_pb2 import NewPaper
from tests.bot.web.client import text_of
from tests.bot.web.scans import stored_scans, uploaded, with_exam

pytestmark = pytest.mark.slow


def scans_of(papers: int) -> list[bytes]:
    copier = Copier(blank_exam(2), 50)
    return [copier.scan(sheet) for _ in range(papers) for sheet in copier.paper("Ada")]


def encrypted(pdf: bytes, password: str) -> bytes:
    writer = PdfWriter(BytesIO(pdf))
    writer.encrypt(password, "owner", algorithm="AES-128")
    writer.write(output := BytesIO())
    return output.getvalue()


async def test_unreadable_and_repeated_files_are_named_and_the_others_are_kept(room) -> None:
    grace, scans = await with_exam(room.classroom), scans_of(4)
    scans[5] = scans[5][:2000]
    stack = stack_of(scans[:6])
    files = {
        "locked.pdf": encrypted(stack, "secret"),
        "cut.pdf": stack[:9000],
        "a.pdf": stack,
        "b.pdf": stack,
    }
    files |= {"part.pdf": stack_of(scans[2:4]), "no-printing.pdf": encrypted(stack_of(scans[6:]), "")}
    found = await uploaded(await room.open("grace"), files)
    assert [each["failure"] for each in found["readings"]] == [
        "locked.pdf is protected by a password. Save it without one, and upload it again.",
        "cut.pdf is damaged, or is no PDF. Scan these pages again.",
        "b.pdf was uploaded before, as a.pdf. Nothing was added.",
    ]
    assert [each["repeatedPapers"] for each in found["stacks"]] == [0, 1, 0]
    assert found["papers"][2]["pages"][1]["finding"] == "damaged"
    assert await stored_scans(grace, scans) == [[0, 1], [2, 3], [4, 5], [6, 7]]


async def test_an_interrupted_stack_continues_and_an_erasure_leaves_no_copy_of_it(room, monkeypatch) -> None:
    grace, scans, page = await with_exam(room.classroom), scans_of(10), await room.open("grace")
    upload, room_for = reading.upload, iter(range(7))

    async def until_disk_fails(*arguments):
        if next(room_for, None) is None:
            raise OSError
        return await upload(*arguments)

    with monkeypatch.context() as patched:
        patched.setattr(reading, "upload", until_disk_fails)
        found = await uploaded(page, {"a.pdf": stack_of(scans)})
    assert (len(found["papers"]), "again to continue" in found["readings"][0]["failure"]) == (6, True)
    assert not (await uploaded(page, {"a.pdf": stack_of(scans)}))["readings"]
    assert await stored_scans(grace, scans) == [[at, at + 1] for at in range(0, 20, 2)]

    def is_kept() -> bool:
        return any(scans[0] in each.read_bytes() for each in room.folder.rglob("*") if each.is_file())

    await grace.post(
        uuid4().hex, NewPaperMatch(id="X1", seen_sha256=(await grace.paper("X1")).file.sha256, student="ada")
    )
    assert is_kept()
    root = await room.open("root")
    assert "9 scanned papers have no student" in text_of(await root.say("/erase ada"))
    await root.press("Erase")
    monkeypatch.setattr("bot.state.erased_people.CHECK_SECONDS_MAX", None)
    await ErasedPeople(
        room.classroom.client, room.served.adapter.store, room.folder / "history"
    ).check_briefly()
    assert not is_kept()
    assert (await stored_scans(grace, scans))[0] == [2, 3]


async def test_a_paper_with_an_extra_page_is_not_released_until_it_is_checked(room) -> None:
    grace, page = await with_exam(room.classroom), await room.open("grace")
    sha256 = await reading.upload(grace, blank_exam(2))
    paper = {"sha256": sha256, "pages": [{"scan": 1}, {"scan": 2, "finding": "PAGE_FINDING_EXTRA"}]}
    stack = Stack(id="", sha256=sha256, name="a.pdf", page_count=2, exam_pages=1)
    await grace.add_papers(uuid4().hex, "A1", stack, [NewPaper(**paper)])
    await grace.post(uuid4().hex, NewPaperMatch(id="X1", seen_sha256=sha256, student="ada"))
    await grace.put_grade(uuid4().hex, "S1", 17, "", 0)
    why = "may have a page of another student: 1."
    assert why in text_of(await page.say("/release *")).partition("Left out")[2]
    for command in ("/release A1", "/release A1 count=1", "/release S1"):
        assert why in text_of(await page.say(command))
        await page.say("/cancel")
    ada = room.classroom.client.as_user(room.classroom.open_session("ada"))
    assert not await ada.get_all(Submission)
    await grace.change_papers(uuid4().hex, [NewPaper(id="X1", seen_sha256=sha256, checked=True, **paper)])
    card = text_of(await page.say("/release A1"))
    assert "Release 1 grade" in card
    await page.press("Release")
    assert [each.id for each in await ada.get_all(Submission)] == ["S1"]
