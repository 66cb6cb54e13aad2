"""A class downloads a file with one request for each chunk, and a busy bucket gets its pauses."""

import asyncio
import hashlib
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import pytest
from aiohttp import web
from aiohttp.test_utils import RawTestServer
from botocore.retries.standard import ExponentialBackoff

from lms_cluster.bucket import access, cache
from lms_cluster.bucket.client import BucketClient
from lms_cluster.errors import LmsError
from lms_cluster.node.health import Alarms
from tests.lms_cluster.api.uploads import header
from tests.lms_cluster.bucket.course import digests
from tests.lms_cluster.cluster import refusal
from tests.waiting import eventually_in_thread

pytestmark = pytest.mark.slow


@pytest.fixture
def fetched(monkeypatch):
    names, get = [], BucketClient.get
    monkeypatch.setattr(BucketClient, "get", lambda self, name: names.append(name) or get(self, name))
    monkeypatch.setattr(cache, "free_bytes", lambda _folder: 1 << 40)
    return names


async def test_each_chunk_is_fetched_once_and_leaves_with_an_erasure(course, bucket, fetched):
    await course.move("bucket")
    content = await course.hand_in("ada")
    kept = course.nodes["n2"]._services.reader.contents.cache
    await kept.clear()
    fetched.clear()
    for _round in range(2):
        downloads = await asyncio.gather(*(course.people["grace"].download("S1", "n2") for _ in range(3)))
        assert all(data == content for _file, data in downloads)
    # The bucket can have further objects of these chunks, if the upload has raced a sweep.
    assert sorted(Path(name).stem for name in fetched) == digests(content)
    file = kept._file
    await course.erase("ada")
    await eventually_in_thread(lambda: file.closed)


async def test_a_copy_in_the_cache_confirms_no_upload_of_a_lost_file(course, bucket, fetched):
    await course.move("bucket")
    await course.hand_in("ada", b"lost")
    await course.check_downloads()
    for name in course.objects(bucket):
        bucket.delete(name)
    known = course.people["ada"].send([header(b"lost", offset=4)])
    assert (await refusal(known)).reason == "FILE_INCOMPLETE"


async def test_the_cache_has_a_bound_and_gives_way(settings, bucket, fetched, tmp_path, monkeypatch):
    monkeypatch.setattr(cache, "BYTES_MAX", 2 * cache.CHUNK_BYTES_MAX)

    async def read(names):
        for name in names:
            bucket.put(name, name.encode())
            key = hashlib.sha256(name.encode()).digest()
            assert await kept.read({key: name}) == {key: name.encode()}

    with closing(access.Bucket(settings, Alarms())) as calls:
        kept = cache.ChunkCache(tmp_path, calls.read)
        await read("abacab")
        monkeypatch.setattr(cache, "free_bytes", lambda _folder: 1 << 30)
        await kept.give_way()
        await read("bb")
    assert "".join(fetched) == "abcb" + "bb"


@pytest.mark.parametrize(("code", "attempts"), [("SlowDown", 6), ("ServiceUnavailable", 2)])
async def test_only_a_busy_bucket_is_asked_many_times(settings, monkeypatch, code, attempts):
    bodies = []

    async def respond(request):
        bodies.append(await request.read())
        if len(bodies) > 5:
            return web.Response()
        return web.Response(status=503, text=f"<Error><Code>{code}</Code></Error>")

    monkeypatch.setattr(ExponentialBackoff, "delay_amount", lambda *_: 0.01)
    async with RawTestServer(respond) as server:
        busy = replace(settings, endpoint=f"http://127.0.0.1:{server.port}")
        with closing(access.Bucket(busy, Alarms())) as calls:
            (outcome,) = await asyncio.gather(calls.put("name", b"data"), return_exceptions=True)
    assert bodies == [b"data"] * attempts
    assert outcome is None if code == "SlowDown" else isinstance(outcome, LmsError)
