"""Uploading and downloading through any node."""

import asyncio
import hashlib
import time
from collections.abc import AsyncIterator

import pytest
from google.protobuf.timestamp_pb2 import Timestamp

from lms_cluster.api import errors
from lms_cluster.api.files import UPLOADS_PER_USER_MAX
from protos.limits import UPLOADS_MAX
from protos.lms_pb2 import (
    CheckUploadRequest,
    DownloadRequest,
    NewAssignment,
    NewSubmission,
    UploadHeader,
    UploadRequest,
)
from tests.lms_cluster.api.uploads import header, noise, submitted
from tests.lms_cluster.cluster import CHUNK, NODES, Person, Refusal, RunningCluster, refusal
from tests.waiting import eventually

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]

LIMIT = 100 * 1024 * 1024


@pytest.mark.long
async def test_the_largest_file_comes_back_byte_for_byte_from_another_node(
    grace: Person, ada: Person
) -> None:
    content = noise(LIMIT)
    work = await submitted(grace, ada, content)
    for node_id in NODES:
        file, downloaded = await grace.download(work, node_id)
        assert (file.size, downloaded == content) == (LIMIT, True)


async def checked(person, request, node_id="n1"):
    asked = CheckUploadRequest(header=request.header)
    return await person.cluster.lms(node_id).CheckUpload(asked, metadata=person.metadata)


async def test_one_byte_more_is_refused_before_the_content_with_the_limit_named(grace, ada):
    for person, mb in ((ada, 100), (grace, 1024)):
        assert (await checked(person, header(b"", size=mb << 20))).bytes_max == mb << 20
        larger = header(b"", size=(mb << 20) + 1)
        for refused in (await refusal(checked(person, larger)), await refusal(person.send([larger], "n2"))):
            assert (refused.code, refused.reason) == ("INVALID_ARGUMENT", "FILE_TOO_LARGE")
            assert f"{mb} MB" in refused.message
            assert f"{mb << 20:,} bytes" in refused.violations["file"]


async def test_an_interrupted_upload_continues_on_another_node_and_only_for_its_user(grace, ada):
    content = noise(3 * CHUNK + 7, seed=90)
    chunks = [UploadRequest(chunk=content[at : at + CHUNK]) for at in range(0, len(content), CHUNK)]
    call = ada.cluster.lms("n1").Upload(metadata=ada.metadata)
    for part in (header(content), *chunks[:2]):
        await call.write(part)

    async def has_two_chunks():
        return (await checked(ada, header(content), "n2")).offset == 2 * CHUNK

    await eventually(has_two_chunks)
    call.cancel()
    rest = [header(content, offset=2 * CHUNK), *chunks[2:]]
    assert (await refusal(grace.send(rest))).reason == "FILE_INCOMPLETE"
    for offset in (1, 3 * CHUNK, len(content), 2**63):
        assert (await refusal(ada.send([header(content, offset=offset)]))).reason == "FILE_INCOMPLETE"
    assert "sha256" in (await refusal(ada.send([rest[0], chunks[0], chunks[3]]))).violations
    file = await ada.send(rest, "n2")
    assert [(await checked(each, header(content))).offset for each in (ada, grace)] == [len(content), 0]
    assert await ada.send([header(content, offset=len(content))], "n3") == file
    assert (await refusal(grace.send([header(content, offset=len(content))]))).reason == "FILE_INCOMPLETE"
    assert (await grace.download(await submitted(grace, ada, content), "n3"))[1] == content


async def test_any_range_of_a_file_can_be_read(grace, ada):
    content = noise(2 * CHUNK + 7, seed=91)
    work = await submitted(grace, ada, content)
    for offset in (0, 1, CHUNK - 1, CHUNK, len(content) - 1, len(content), 2**63):
        for length in (0, 1, CHUNK, 2**63):
            request = DownloadRequest(item_id=work, offset=offset, length=length)
            first, *rest = [
                each async for each in ada.cluster.lms("n2").Download(request, metadata=ada.metadata)
            ]
            assert first.file.size == len(content)
            assert b"".join(each.chunk for each in rest) == content[offset:][: length or None]


async def test_an_empty_file_is_refused(ada: Person) -> None:
    assert (await refusal(ada.upload(b""))).violations == {"file": "must not be empty"}


async def test_a_file_cut_fine_is_stored_all_the_same(grace: Person, ada: Person) -> None:
    content = noise(CHUNK + 1234, seed=1)
    await ada.upload(content, "n3", cut=1000)
    work = await submitted(grace, ada, content)
    assert (await ada.download(work, "n2"))[1] == content


async def test_a_file_cut_into_single_bytes_is_refused_soon(ada: Person) -> None:
    """The client sends nothing after the chunk that is too many, because gRPC reports a write to a refused
    call as INTERNAL."""
    content = noise(1_500)
    header = UploadHeader(name="notes.txt", size=len(content), sha256=hashlib.sha256(content).hexdigest())
    call = ada.cluster.lms("n1").Upload(timeout=60, metadata=ada.metadata)
    await call.write(UploadRequest(header=header))
    for at in range(1_001):
        await call.write(UploadRequest(chunk=content[at : at + 1]))
    refused = await refusal(call)
    assert (refused.code, refused.violations) == (
        "INVALID_ARGUMENT",
        {"chunk": "must be at least 4,096 bytes, except for 1,000 smaller ones"},
    )


async def test_several_files_are_told_apart_by_their_digest(grace: Person, ada: Person) -> None:
    work = await submitted(grace, ada, b"one", b"two")
    assert (await ada.download(work, sha256=hashlib.sha256(b"two").hexdigest()))[1] == b"two"
    assert (await refusal(ada.download(work))).code == "INVALID_ARGUMENT"


@pytest.mark.parametrize(
    ("parts", "field"),
    [
        ([], "header"),
        ([UploadRequest(chunk=b"abc")], "header"),
        ([UploadRequest()], "header"),
        ([header(b"abc"), header(b"abc")], "part"),
        ([header(b"abc"), UploadRequest(chunk=b"abcd")], "size"),
        ([header(b"abc"), UploadRequest(chunk=b"ab")], "size"),
        ([header(b"abc"), UploadRequest(chunk=b"xyz")], "sha256"),
        ([header(b"abc", sha256="ABC"), UploadRequest(chunk=b"abc")], "sha256"),
        ([header(bytes(CHUNK + 1)), UploadRequest(chunk=bytes(CHUNK + 1))], "chunk"),
        ([UploadRequest.FromString(header(b"abc").SerializeToString() + b"\x9a\x06\x03abc")], "field 99"),
    ],
)
async def test_an_upload_that_is_not_what_it_says_is_refused(
    ada: Person, parts: list[UploadRequest], field: str
) -> None:
    refused = await refusal(ada.send(parts, "n2"))
    assert (refused.code, list(refused.violations)) == ("INVALID_ARGUMENT", [field])


async def test_who_stalls_keeps_nobody_else_from_handing_in(
    cluster: RunningCluster, grace: Person, ada: Person, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(errors, "DRAIN_SECONDS", 0.1)
    told = asyncio.Event()

    async def stalled() -> AsyncIterator[UploadRequest]:
        yield header(b"words")
        await told.wait()

    async def upload() -> Refusal:
        return await refusal(cluster.lms("n1").Upload(stalled(), timeout=60, metadata=ada.metadata))

    stalling = {asyncio.create_task(upload()) for _ in range(UPLOADS_MAX)}
    turned_away: set[asyncio.Task[Refusal]] = set()
    while len(turned_away) < UPLOADS_MAX - UPLOADS_PER_USER_MAX:
        done, _ = await asyncio.wait(stalling - turned_away, return_when=asyncio.FIRST_COMPLETED)
        turned_away |= done
    assert {task.result().reason for task in turned_away} == {"TOO_MANY_UPLOADS"}
    assert (await grace.upload(b"words")).size == 5
    told.set()
    assert {(await task).reason for task in stalling - turned_away} == {"INVALID_FIELD"}
    assert (await ada.upload(b"words")).size == 5


async def test_a_stranger_uploads_nothing(cluster: RunningCluster) -> None:
    stranger = Person(cluster, "nobody", "forged")
    assert (await refusal(stranger.upload(b"abc"))).reason == "SESSION_ENDED"


async def test_a_file_of_somebody_else_is_as_one_that_is_not_there(
    grace: Person, ada: Person, linus: Person
) -> None:
    work = await submitted(grace, ada, b"private")
    others, nobodys = await refusal(linus.download(work)), await refusal(linus.download("S999"))
    assert (others.code, others.message.replace(work, "S999")) == ("NOT_FOUND", nobodys.message)


async def test_knowing_a_digest_is_not_owning_the_file(grace: Person, ada: Person, linus: Person) -> None:
    due = Timestamp(seconds=int(time.time()) + 86_400)
    assigned = await grace.post(assignment=NewAssignment(title="Steal", points=1, due=due))
    file = await ada.upload(b"ada's own work")
    stolen = NewSubmission(assignment_id=assigned.item.id, files=[file])
    assert (await refusal(linus.post(submission=stolen))).code == "INVALID_ARGUMENT"
