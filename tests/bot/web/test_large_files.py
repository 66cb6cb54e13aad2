"""Large files arrive whole despite interruptions, are screened like small ones, and make nobody late."""

import asyncio
import io
import time
import tracemalloc
import zipfile
from random import Random
from types import SimpleNamespace

import pytest
from pptx import Presentation

from bot.adapters.web.arrivals import Arrivals
from bot.client import LmsError, Material, failover
from bot.commands.submissions import work_upload
from bot.core.files.file_content import content_at
from bot.core.messages import MB
from bot.state import attempts
from lms_cluster.api.files import FileTransfers
from lms_cluster.errors import lms_error
from protos.limits import CHUNK_BYTES
from tests.bot.web.client import Refused, text_of
from tests.bot.web.documents import Course
from tests.bot.web.handing_in import SCAN, begin, closing_soon, is_in_time, send_part, sent
from tests.bot.web.room import announce, handed_in
from tests.bot.web.timely_notes import (
    HOUR,
    room,  # noqa: F401 -- a fixture
)
from tests.waiting import eventually

# ruff: noqa: F811
pytestmark = pytest.mark.slow


def zipped(files: dict[str, bytes]) -> bytes:
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        for path, content in files.items():
            archive.writestr(path, content)
    return packed.getvalue()


def deck_with_notes(film: bytes) -> bytes:
    deck, saved = Presentation(), io.BytesIO()
    slide = deck.slides.add_slide(deck.slide_layouts[1])
    slide.shapes.title.text = "Leader election"
    slide.placeholders[1].text = "A candidate needs the votes of a majority."
    slide.shapes.add_movie(io.BytesIO(film), 0, 0, 100, 100, mime_type="video/mp4")
    slide.notes_slide.notes_text_frame.text = "The answer to the exam's first question is three."
    deck.save(saved)
    return saved.getvalue()


@pytest.mark.parametrize(("user", "megabytes", "limit"), [("ada", 100, "100 MB"), ("grace", 1024, "1 GB")])
async def test_the_refusal_comes_before_the_content(room, user, megabytes, limit):
    page = await room.open(user)
    assert page.chat["limits"]["fileBytes"] == megabytes * MB
    assert page.chat["limits"]["syncs"] == (user == "grace")
    await begin(page, "film.mp4", megabytes * MB)
    with pytest.raises(Refused, match=f"413: film.mp4 is too large: the limit is {limit}"):
        await begin(page, "film.mp4", megabytes * MB + 1)


async def test_the_limit_is_that_of_the_nodes(room, monkeypatch):
    monkeypatch.setattr(FileTransfers, "_bytes_max", lambda *_: 2 * MB)
    with pytest.raises(Refused, match="the limit is 2 MB"):
        await begin(await room.open("ada"), "scan.pdf", len(SCAN))


async def test_an_upload_continues_after_a_restart_and_no_part_changes_what_has_arrived(room):
    await closing_soon(room)
    ada, linus = await room.open("ada"), await room.open("linus")
    key = await begin(ada, "scan.pdf", len(SCAN))
    await send_part(ada, key, 0, SCAN[:1000])
    await room.restart()
    assert await send_part(ada, key, 0, b"") == 1000
    for page, offset, part, status in (linus, 1000, b"x", 410), (ada, 1001, b"x", 400), (ada, 1, SCAN, 400):
        with pytest.raises(Refused, match=str(status)):
            await send_part(page, key, offset, part)
    with pytest.raises(Refused, match="410"):
        await ada.say("/submit A1", files=[key])
    rest = bytes(500) + SCAN[1000:]
    assert await asyncio.gather(*(send_part(ada, key, 500, rest) for _ in range(2))) == [len(SCAN)] * 2
    await ada.say("/submit A1", files=[key])
    await ada.press("Hand in")
    assert await handed_in(room.classroom.client) == [("", [SCAN])]


async def test_the_bot_sends_the_nodes_only_what_they_lack_and_holds_little_of_it(
    room, tmp_path, monkeypatch
):
    path, size = tmp_path / "film.mp4", 60 * MB
    path.write_bytes(Random(2).randbytes(size))
    ada, upload, offsets = await Course(room.classroom.client).of("ada"), FileTransfers.upload, []

    async def cut_off(requests):
        count = 0
        async for request in requests:
            offsets.extend([request.header.offset] if request.HasField("header") else [])
            if (count := count + 1) > 50:
                raise lms_error("UPLOAD_STALLED")
            yield request

    monkeypatch.setattr(
        FileTransfers, "upload", lambda self, parts, *rest: upload(self, cut_off(parts), *rest)
    )
    monkeypatch.setattr(failover, "RETRY_SECONDS", 0.06)  # each call ends, but the upload gets on
    tracemalloc.start()
    try:
        file = await ada.upload(path.name, "video/mp4", content_at(path))
        assert tracemalloc.get_traced_memory()[1] < size / 2
    finally:
        tracemalloc.stop()
    assert offsets == sorted(set(offsets))
    assert offsets[-1] >= size - 50 * CHUNK_BYTES
    await ada.submit("film-hand-in", await Course(room.classroom.client).assign(), "", (file,))


async def test_a_file_that_changes_during_its_upload_is_refused(room, tmp_path):
    path, ada = tmp_path / "scan.pdf", await Course(room.classroom.client).of("ada")
    path.write_bytes(SCAN)
    content = content_at(path)
    path.write_bytes(SCAN[:MB])
    with pytest.raises(LmsError, match="has changed during its upload"):
        await ada.upload(path.name, "", content)


async def test_work_is_in_time_however_long_the_nodes_take_for_its_file(room, monkeypatch):
    await closing_soon(room)
    ada, grace = await room.open("ada"), await room.open("grace")
    upload, is_free = FileTransfers.upload, asyncio.Event()

    async def slow(*arguments):
        await is_free.wait()
        return await upload(*arguments)

    monkeypatch.setattr(FileTransfers, "upload", slow)
    monkeypatch.setattr(attempts, "UPLOAD_SECONDS", 0.1)
    monkeypatch.setattr(work_upload, "PATIENCE_SECONDS", 0.1)
    assert "Keep your own copy" in text_of(
        await ada.say("/submit A1", files=await sent(ada, "scan.pdf", SCAN))
    )
    pressing = asyncio.create_task(ada.press("Hand in"))
    await ada.until(lambda: room.classroom.kinds["submit"] and "Storing scan.pdf" in str(ada.chat["writing"]))
    room.ahead_seconds += HOUR
    await announce(grace, "The solution is 42.")
    is_free.set()
    await pressing
    await ada.shows("Receipt")
    assert await is_in_time(room)
    assert await handed_in(room.classroom.client) == [("", [SCAN])]


@pytest.mark.parametrize("way", ["button", "draft", "more work"])
async def test_work_keeps_its_time_while_files_cannot_be_stored(room, monkeypatch, way):
    await closing_soon(room)
    ada = await room.open("ada")

    def refuse(*_arguments):
        raise lms_error("BUCKET_DOWN", retry_seconds=2)

    with monkeypatch.context() as outage:
        outage.setattr(FileTransfers, "_require_room", refuse)
        await ada.say("/submit A1", files=await sent(ada, "scan.pdf", SCAN))
        assert "not available at the moment.\nYour work is not handed in yet" in text_of(
            await ada.press("Hand in")
        )
        assert "Scan" in text_of(await ada.say("/assignments"))
        room.ahead_seconds += 3 * HOUR
        await ada.press("Try again")
        await ada.shows("It keeps its time")
    if way == "button":
        await ada.press("Try again")
    else:
        await ada.say("/submit A1")
        if way == "more work":
            await ada.say(files=await sent(ada, "solution.txt", b"42"))
        await ada.press("Hand in")
    if way == "more work":
        assert not await handed_in(room.classroom.client)
    else:
        assert await is_in_time(room)


async def test_the_time_for_which_the_bot_holds_up_an_upload_does_not_count(room):
    await closing_soon(room)
    ada = await room.open("ada")
    files = await sent(ada, "scan.pdf", SCAN)
    room.served.adapter.arrivals.note_upload(files[0], 200)
    room.ahead_seconds += 12 * 60
    await ada.say("/submit A1", files=files)
    await ada.press("Hand in")
    assert await is_in_time(room)


async def test_a_blocked_bot_counts_as_a_delay_of_the_upload(room, monkeypatch):
    ada = await room.open("ada")
    key, adapter = await begin(ada, "scan.pdf", 2), room.served.adapter

    async def body():
        yield b"a"
        await eventually(lambda: adapter.store.files.received(key))
        # A loop that was blocked sees the same jump.
        later = SimpleNamespace(monotonic=lambda: time.monotonic() + 100)
        monkeypatch.setattr(adapter.arrivals, "_clock", later.monotonic)
        monkeypatch.setattr("bot.adapters.web.upload_routes.time", later)
        yield b"b"

    await ada.request("POST", f"api/uploads/{key}?offset=0", data=body(), headers={"Content-Length": "2"})
    assert adapter.arrivals.take_delay([key]) > 50


def test_a_delay_counts_once_and_only_while_the_user_waits_for_it():
    now = [0.0]
    arrivals = Arrivals(lambda: now[0])
    arrivals.age_seconds = lambda: 0.0
    arrivals.note_upload("a", 20)
    arrivals.note_upload("b", 10)
    now[0] += 12
    assert [arrivals.take_delay("ab"), arrivals.take_delay("ab")] == [18, 0]


async def test_a_large_deck_is_screened_in_an_upload(room):
    grace, deck = await room.open("grace"), deck_with_notes(Random(3).randbytes(21 * MB))
    card = await grace.say("/upload Slides notify=no", files=await sent(grace, "slides.pptx", deck))
    assert "speaker notes" in text_of(card)
    await grace.press("Publish anyway")
    (material,) = await (await Course(room.classroom.client).of("ada")).get_all(Material)
    assert (material.file.size, bool(material.passages)) == (len(deck), True)


async def test_large_files_of_a_folder_are_published_screened_and_filtered(room):
    grace, film = await room.open("grace"), Random(4).randbytes(21 * MB)
    code = b"def f():\n    ### BEGIN SOLUTION\n    return 4711\n    ### END SOLUTION\n"
    folder = {
        "lectures/film.mp4": film,
        "lectures/slides.pptx": deck_with_notes(film),
        "lectures/code.zip": zipped({"data.bin": film, "sort.py": code}),
        "lectures/more.zip": zipped({"data.bin": film, "solutions/sort.py": b"pass"}),
    }
    await grace.say("/sync", files=await sent(grace, "course.zip", zipped(folder)))
    await grace.say("publish lectures/")
    listed = text_of(await grace.say("list"))
    assert all(words in listed for words in ("speaker notes", "solutions/sort.py", "1 solution")), listed
    await grace.press("Confirm")
    ada = await Course(room.classroom.client).of("ada")
    got = {each.file.name: (await ada.download(each.id))[1] for each in await ada.get_all(Material)}
    assert got.keys() == {"film.mp4", "code.zip"}
    assert got["film.mp4"] == film
    assert b"4711" not in zipfile.ZipFile(io.BytesIO(got["code.zip"])).read("sort.py")
