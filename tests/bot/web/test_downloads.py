"""Files leave the web chat as streams: in ranges, as one archive, and page by page."""

import gc
import io
import struct
import zipfile
import zlib
from datetime import UTC, datetime, timedelta
from random import Random

import aiohttp
import pytest
from PIL import Image

from bot.client import AssignmentRules, LmsError, Material
from bot.content.files.sent_archives import streamed_archive
from bot.core.messages import ArchiveMember, StoredFile
from documents.large_files import MB
from lms_cluster.api.files import FileTransfers
from lms_cluster.api.student_copies import StudentCopies, StudentCopy
from lms_cluster.errors import lms_error
from lms_cluster.node.contents import Contents
from protos.shared.text_caches import clear_text_caches
from tests.bot.web.client import Refused, text_of
from tests.bot.web.documents import Course
from tests.bot.web.panels import content, download, parts_of, read
from tests.bot.web.room import Room
from tests.documents.sample_texts import SOLVED_CODE, with_member
from tests.lms_cluster.course_files import zipped

pytestmark = pytest.mark.slow

LARGE = Random(1).randbytes(21 * MB + 5)
SMALL = LARGE[: 2 * MB + 5]


@pytest.fixture
def course(room: Room) -> Course:
    return Course(room.classroom.client)


@pytest.fixture
def node(monkeypatch: pytest.MonkeyPatch) -> list:
    """Its functions get the request and each response of a download, before the node sends that."""
    original, hooks = FileTransfers.download, []

    async def hooked(self, request, *others):
        async for response in original(self, request, *others):
            for hook in hooks:
                hook(request, response)
            yield response

    monkeypatch.setattr(FileTransfers, "download", hooked)
    return hooks


@pytest.mark.parametrize("source", ["small", "large", "own message"])
async def test_a_player_gets_the_ranges_that_it_asks_for(room: Room, course: Course, source) -> None:
    ada, film = await room.open("ada"), LARGE if source == "large" else SMALL
    if source == "own message":
        await ada.say(files=[await ada.upload("film.mp4", film)])
        sent = next(each for each in ada.messages.values() if each["own"] and each["files"])
        view = await content(ada, message=sent["id"], file=0)
    else:
        view = await read(ada, await course.publish("film.mp4", film))
    address, size = view["view"]["root"]["address"], len(film)
    response, body = await ada.send("GET", address)
    assert (response.content_type, body == film) == ("video/mp4", True)
    tag = response.headers["ETag"]
    ranges = {"0-1": (0, 2), "262143-1500000": (262143, 1500001), "-7": (size - 7, size), "9-": (9, size)}
    for asked, (start, end) in (ranges | {f"{size - 1}-{2 * size}": (size - 1, size)}).items():
        response, body = await ada.send("GET", address, {"Range": f"bytes={asked}", "If-Range": tag})
        assert (response.status, body == film[start:end]) == (206, True)
        assert response.headers["Content-Range"] == f"bytes {start}-{end - 1}/{size}"
    assert (await ada.send("GET", address, {"Range": f"bytes={size}-"}))[0].status == 416
    for headers in ({"Range": "bytes=1-2,5-6"}, {"Range": "bytes=1-2", "If-Range": '"older"'}):
        response, body = await ada.send("GET", address, headers)
        assert (response.status, body == film) == (200, True)


async def test_a_download_goes_on_after_the_node_was_away(room: Room, course: Course) -> None:
    pieces = (await course.of("ada")).read(StoredFile(await course.publish("data.bin", SMALL)))
    first = await anext(pieces)
    await room.classroom.stop_serving()
    await room.classroom.serve(room.classroom.address)
    assert len(first) < len(SMALL)
    assert first + b"".join([piece async for piece in pieces]) == SMALL


@pytest.mark.parametrize("fault", ["corrupted", "deleted", "replaced"])
async def test_a_failed_download_never_looks_complete(room: Room, course: Course, node, fault: str) -> None:
    def spoil(request, response) -> None:
        if request.offset and fault == "deleted":
            raise lms_error("FILE_DELETED")
        if request.offset and fault == "corrupted" and response.chunk:
            response.chunk = bytes(len(response.chunk))
        if request.offset and fault == "replaced" and not response.chunk:
            response.file.sha256 = "0" * 64

    node.append(spoil)
    with pytest.raises(aiohttp.ClientPayloadError):
        await download(await room.open("ada"), item=await course.publish("data.bin", SMALL))


async def test_submissions_and_exports_are_one_archive_of_which_the_bot_keeps_no_copy(
    room: Room, course: Course, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.content.files.sent_archives.ARCHIVE_BYTES_MAX", MB)
    monkeypatch.setattr("bot.commands.submissions.download.DOWNLOAD_BYTES_MAX", MB)
    task = await course.assign(files={"sheet.bin": LARGE})
    await course.hand_in("ada", task, {"Übung.pdf": LARGE}, "Done.")
    await course.hand_in("linus", task, {"scan.pdf": SMALL})
    grace, ada = await room.open("grace"), await room.open("ada")
    for page, command, expected in (
        (grace, f"/download {task}", {LARGE, SMALL, b"Done."}),
        (grace, "/sync export", {LARGE}),
        (ada, "/whoami export", {LARGE, b"Done."}),
    ):
        (file,) = (await page.say(command))["files"]
        await room.restart()
        packed = await page.download(file)
        with zipfile.ZipFile(io.BytesIO(packed)) as archive:
            assert len(expected - set(map(archive.read, archive.namelist()))) == 0
        assert len(packed) == file["size"]
    assert sum(each.stat().st_size for each in room.folder.rglob("*")) < len(LARGE)


@pytest.mark.parametrize("limit", [100, 1_000, 2_500, zipfile.ZIP64_LIMIT])
async def test_an_archive_has_the_announced_size_also_with_zip64(limit: int, monkeypatch) -> None:
    monkeypatch.setattr(zipfile, "ZIP64_LIMIT", limit)
    members = [
        ArchiveMember(f"ü/{n}", datetime.now(UTC), bytes(n))
        for n in (0, 990, 1_000, 1_001, 7, 65_535, 200_000)
    ]
    file = streamed_archive(None, "all.zip", members)
    packed = b"".join([piece async for piece in file.pieces()])
    assert len(packed) == file.size
    assert zipfile.ZipFile(io.BytesIO(packed)).testzip() is None
    for member in members:  # as a program that reads a stream, without the directory
        packed = packed[packed.index(b"PK\3\4") :]
        inflater, header = zlib.decompressobj(-15), 30 + sum(struct.unpack_from("<HH", packed, 26))
        assert (inflater.decompress(packed[header:]), inflater.eof) == (member.content, True)
        packed = inflater.unused_data


async def test_the_pages_of_a_scan_cost_one_download_and_each_needs_permission(room, course, node) -> None:
    pages = [Image.frombytes("L", (1000, 1400), Random(n).randbytes(1_400_000)) for n in range(8)]
    pages[0].save(saved := io.BytesIO(), "PDF", save_all=True, append_images=pages[1:])
    work = await course.hand_in("ada", await course.assign(), {"scan.pdf": saved.getvalue()})
    grace, sent = await room.open("grace"), []
    node.append(lambda _, response: sent.append(len(response.chunk)))
    for number in (*range(1, 9), 1):
        assert (await read(grace, work, page=number, pixels=300))["view"]["root"]["number"] == number
    assert 4 * MB < sum(sent) < len(saved.getvalue()) + 100
    with pytest.raises(Refused):
        await content(await room.open("linus"), item=work, sha256=(await parts_of(grace, work))[0]["sha256"])
    sent.clear()
    clear_text_caches()
    await read(grace, work)
    assert sum(sent) > 100_000


async def test_a_large_archive_reaches_students_only_as_a_copy_which_an_erasure_drops(
    room: Room, course: Course, monkeypatch: pytest.MonkeyPatch
) -> None:
    def copies() -> int:
        gc.collect()
        return sum(type(each) is StudentCopy and each.size > len(LARGE) for each in gc.get_objects())

    original = with_member(with_member(zipped({}), "birds.npy", LARGE), "a.py", SOLVED_CODE)
    ada = await course.of("ada")
    with monkeypatch.context() as full_disk:
        full_disk.setattr(Contents, "has_room", lambda self, size: False)
        lab = await course.publish("lab.zip", original)
        with pytest.raises(LmsError, match="no room to prepare"):
            await ada.download(lab)
    copy = await download(page := await room.open("ada"), item=lab)
    assert (b"zebra" in original, b"zebra" in copy) == (True, False)
    assert zipfile.ZipFile(io.BytesIO(copy)).read("birds.npy") == LARGE
    assert (await ada.get(Material, lab)).file.size == len(copy)
    shown = str(await read(page, lab, member=0))
    assert "answer" in shown and "zebra" not in shown
    grace = await room.open("grace")
    assert "copy: 1 solution" in str(await grace.say(f"/materials {lab}"))
    assert await download(grace, item=lab) == original
    await room.server.aclose()
    assert copies() == 1
    await room.classroom._services.forget_erased()
    assert copies() == 0


async def test_a_download_waits_for_a_node_that_prepares_its_copy(room, course, node, monkeypatch) -> None:
    def prepare(request, response) -> None:
        if request.offset in waits_at and refusals:
            raise lms_error("PREPARING_COPY", file=refusals.pop(), retry_seconds=0.01)

    monkeypatch.setattr("bot.client.failover.WORKING_SECONDS", 0)
    ada, lab = await room.open("ada"), await course.publish("data.bin", SMALL)
    waits_at, refusals = range(1), ["data.bin"] * 4
    node.append(prepare)
    with pytest.raises(Refused, match="is being prepared"):
        await download(ada, item=lab)
    waits_at = range(1, len(SMALL))
    assert (await download(ada, item=lab) == SMALL, refusals) == (True, [])


@pytest.mark.parametrize(
    ("reason", "is_page"),
    [
        ("BUCKET_DOWN", False),
        ("FILE_NOT_CHECKED", False),
        ("NO_ROOM_FOR_COPY", False),
        ("PREPARING_COPY", False),
        ("PREPARING_COPY", True),
    ],
)
async def test_an_assignment_opens_while_its_file_cannot_be_had(
    room, course, monkeypatch, reason, is_page
) -> None:
    async def refuse(_copies, file):
        raise lms_error(reason, file=file.name, retry_seconds=0.1)

    # A page's card stops waiting for the copy by itself. A program's waits until the client gives up.
    monkeypatch.setattr("bot.replies.COPY_SECONDS", 0.1 if is_page else 3600)
    monkeypatch.setattr("bot.client.failover.WORKING_SECONDS", 3600 if is_page else 0)
    ada, grace, due = await room.open("ada"), await course.of("grace"), datetime.now(UTC) + timedelta(days=2)
    rules = AssignmentRules(files=(await grace.upload("lab.py", "", SOLVED_CODE.encode()),))
    with monkeypatch.context() as outage:
        outage.setattr(StudentCopies, "copy_of", refuse)
        await grace.add_assignment("with-a-file", "Lab", "Count the herons.", 10, due, rules)
        assert "Count the herons." in text_of(await ada.say("/assignments A1", blocks=is_page))
    await ada.press("lab.py")
    assert [file["name"] for each in ada.messages.values() for file in each["files"]] == ["lab.py"]


async def test_texts_can_be_read_while_the_bucket_is_down(room, course, monkeypatch):
    async def refuse(*_, **_options):
        raise lms_error("BUCKET_DOWN", retry_seconds=0.1)

    ada, grace, due = await room.open("ada"), await course.of("grace"), datetime.now(UTC) + timedelta(days=2)
    rules = AssignmentRules(files=(await grace.upload("map.png", "", SMALL),))
    await grace.add_assignment("with-a-map", "Lab", "Count the herons.\n\n![](map.png)", 10, due, rules)
    monkeypatch.setattr("lms_cluster.node.contents.Contents.copies", refuse)
    assert "Count the herons." in text_of(await ada.say("/assignments A1"))
