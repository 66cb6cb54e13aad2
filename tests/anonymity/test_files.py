"""One file goes every way, in any order. Nothing that describes it under a pseudonym is seen elsewhere."""

import csv
import gzip
from collections import Counter
from dataclasses import replace
from datetime import timedelta
from io import BytesIO, StringIO
from pathlib import Path
from random import Random
from zipfile import ZipFile

import grpc
import pytest

from bot.client import AssignmentRules, File, LmsClient, LmsError, NewReply, NewThread, Thread, ThreadAudience
from documents.without_metadata import without_metadata
from lms_cluster.api.anonymous_files import padded_end
from lms_cluster.api.limits import HourlyUse
from protos import lms_pb2 as lms
from storage.state.blobs import CHUNK_BYTES_MAX
from tests.bot.web.client import Page
from tests.bot.web.serving import serving
from tests.documents.signed_files import signed_mp4, signed_ogg, signed_pdf, signed_picture
from tests.query_client import Queries
from tests.secrecy.hidden_places import Client
from tests.seeds import seeds
from tests.solo.classroom import seated, time_of_day
from tests.world import PEOPLE

SIZES = (9, CHUNK_BYTES_MAX - 1, 2 * CHUNK_BYTES_MAX + 5, CHUNK_BYTES_MAX, CHUNK_BYTES_MAX + 900)
WAYS = [
    *(
        (way, named)
        for way in ("class", "staff", "reply", "second reply", "follow-up")
        for named in (False, True)
    ),
    ("ask", False),
    ("from the tutor", False),
    ("instructors", True),
    ("hand-in", True),
]


async def token_of(client: LmsClient, name: str) -> str:
    return (await client.login(name, PEOPLE[name].password)).token


async def send(ada: LmsClient, grace: LmsClient, way: str, named: bool, files: list[File]) -> str:
    """Returns the id of the item. A second call repeats the same requests."""
    first, second, last = (f"request {way} {named} {step}" for step in range(3))
    match way:
        case "hand-in":
            return (await ada.submit(last, "A1", "", files)).item.id
        case "ask":
            return (await Queries(ada).ask_staff(last, "Why?", files=files)).item.id
        case "from the tutor":
            asked = (await ada.ask_tutor(first, "Why?")).item.id
            return (await Queries(ada).follow_up(last, asked, "Look.", files)).item.id
        case "follow-up":
            asked = (
                await ada.post(first, NewThread(text="Why?", audience=ThreadAudience.STAFF, named=named))
            ).item
            return (await Queries(ada).follow_up(last, asked, "Look.", files)).item.id
        case "reply" | "second reply":
            asked, chosen = (
                (await grace.post(first, NewThread(text="Why?", audience=ThreadAudience.CLASS))).item,
                named if way == "reply" else None,
            )
            if chosen is None:
                await ada.post(second, NewReply(thread_id=asked, text="Wait.", named=named))
            return (
                await ada.post(last, NewReply(thread_id=asked, text="Look.", named=chosen, files=files))
            ).item
    is_ticked = named and way != "instructors"
    return (
        await ada.post(
            last, NewThread(text="Why?", audience=ThreadAudience(way), named=is_ticked, files=files)
        )
    ).item


@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(20, in_every_run=3))
async def test_a_file_under_a_pseudonym_is_like_no_other(tmp_path: Path, seed: int) -> None:
    random = Random(seed)
    content = b"%PDF" + random.randbytes(SIZES[seed % len(SIZES)] - 4)
    async with seated() as room, serving(room.client, tmp_path) as served, Page(served.url) as page:
        ada, grace = [room.client.as_user(await token_of(room.client, name)) for name in ("ada", "grace")]
        await page.sign_in("grace")
        due = time_of_day() + timedelta(days=2)
        await grace.add_assignment("assignment", "Herons", "Count them.", 5, due, AssignmentRules())
        original = await ada.upload("ada.pdf", "application/pdf", content)
        seen, anonymous, sizes = Counter[str](), [], set()
        for way, named in random.sample(WAYS, len(WAYS)):
            item = await send(ada, grace, way, named, [original])
            assert await send(ada, grace, way, named, [original]) == item
            file, received = await grace.download(item)  # it verifies the digest
            which = {"item": item, "sha256": file.sha256}
            response, body = await page.send("GET", "api/view/download", params=which)
            assert body == received
            seen.update(signs := {file.sha256, response.headers["ETag"]})
            if named:
                assert (file, received) == (original, content)
                continue
            anonymous += signs
            sizes.add(file.size)
            assert (file.name, received.removeprefix(content).isspace()) == ("file-1.pdf", True)
            assert original.sha256 not in repr(await grace.get(Thread, item))
            with pytest.raises(LmsError) as guess:
                await grace.download(item, original.sha256)
            assert guess.value.reason == "NO_SUCH_FILE"
    assert {seen[each] for each in anonymous} == {1}
    assert original.size not in sizes
    assert len(sizes) > 1


@pytest.mark.slow
async def test_only_its_owner_gets_a_copy_of_a_file_and_a_released_client_none() -> None:
    async with seated() as room, grpc.aio.insecure_channel(room.address) as channel:
        tokens = [await token_of(room.client, name) for name in ("ada", "linus")]
        ada, linus = map(room.client.as_user, tokens)
        file = await ada.upload("a.py", "", b"print(1)")
        for who, sent in ((linus, file), (ada, replace(file, size=3))):
            with pytest.raises(LmsError) as refusal:
                await who.post(
                    "a request", NewThread(text="Why?", audience=ThreadAudience.CLASS, files=[sent])
                )
            assert refusal.value.reason == "INVALID_FIELD"
        released, files = Client(channel, tokens[0]), [{"sha256": file.sha256, "name": "a.py"}]
        await released.post(query={"text": "Why?", "recipient": lms.RECIPIENT_INSTRUCTOR, "files": files})
        assert await released.download(item_id="Q1", sha256=file.sha256) == b"print(1)"


@pytest.mark.slow
async def test_copies_have_an_hourly_limit_that_spares_retries_and_uploads(monkeypatch) -> None:
    monkeypatch.setattr("lms_cluster.api.files.HourlyUse", lambda _: HourlyUse(10 * CHUNK_BYTES_MAX))
    async with seated() as room:
        ada = room.client.as_user(await token_of(room.client, "ada"))
        files = [await ada.upload("a.log", "", b"a" * (4 * CHUNK_BYTES_MAX + 99))]
        for number in (1, 1, 2, 2):
            assert (
                await ada.post(
                    f"request {number}", NewThread(text="Why?", audience=ThreadAudience.CLASS, files=files)
                )
            ).item == f"Q{number}"
        with pytest.raises(LmsError) as refusal:
            await ada.post("request 3", NewThread(text="Why?", audience=ThreadAudience.CLASS, files=files))
        assert refusal.value.reason == "UPLOADS_PER_HOUR"
        await ada.upload("a.py", "", b"print(1)")


def padded(name: str, content: bytes) -> bytes:
    return padded_end(b"\1\0\2", name, content, content)


@pytest.mark.parametrize("line_end", ["\n", "\r\n"])
@pytest.mark.parametrize("encoding", ["utf-8", "cp1252", "utf-16", "utf-16-le", "utf-16-be", "utf-32"])
def test_a_text_gets_blank_lines_and_a_table_no_record(encoding: str, line_end: str) -> None:
    text = f"größe,n{line_end}1,2"
    code, table = (padded(name, text.encode(encoding)).decode(encoding) for name in ("a.py", "a.CSV"))
    assert code == text + "\n \n\n  \n".replace("\n", line_end)
    assert table != text
    assert list(csv.DictReader(StringIO(table))) == [{"größe": "1", "n": "2"}]


def test_every_cleaned_file_is_padded_and_no_unknown_format() -> None:
    sounds = signed_mp4(), signed_ogg(), b"RIFF\0\0\0\0WAVEdata\2\0\0\0ab", b"\xff\xfb\x90".ljust(417, b"\0")
    for signed in (*sounds, signed_pdf(), signed_picture("PNG"), signed_picture("JPEG")):
        _type, bare = without_metadata(signed)
        assert len(padded("a", bare)) > len(bare) > 0
    assert gzip.decompress(padded("a.gz", gzip.compress(b"data", mtime=0))) == b"data"


def test_the_padding_of_an_archive_is_its_comment() -> None:
    with ZipFile(packed := BytesIO(), "w") as archive:
        archive.writestr("a.py", "")
    assert (
        ZipFile(BytesIO(padded_end(b"\1\0\2", "a.zip", b"PK", packed.getvalue()))).comment == b"\n \n\n  \n"
    )
    ends = (padded_end(bytes([each]) * 32, "a.zip", b"PK", packed.getvalue()[-22:]) for each in range(256))
    assert max(map(len, ends)) <= 512, "LibreOffice searches no further"
