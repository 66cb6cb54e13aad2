"""A node's calls of the bucket, with their deadline and their alarms."""

import asyncio
import hashlib
import secrets
from collections.abc import Callable, Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Final

from lms_cluster.bucket.client import (
    CONNECTIONS,
    NO_ANSWER,
    BucketClient,
    BucketFailed,
    Version,
    VersionsRefused,
)
from lms_cluster.config import BucketConfig
from lms_cluster.errors import LmsError, lms_error, translatable
from lms_cluster.node.health import Alarm, Alarms
from protos.shared.logs import Logger
from storage.state.bucket_chunks import ROOT

CALL_SECONDS = 8.0
BUSY_CALL_SECONDS: Final = 40.0
"""While the bucket asks for pauses. It covers the client's BACK_OFF_SECONDS and its last pause."""
RETRY_SECONDS: Final = 2.0

_log = Logger(__name__)


class Bucket:
    """Calls raise LmsError BUCKET_DOWN. After one without an answer, they do so at once until a `probe`
    succeeds. They have their own threads, so that a bucket that hangs delays nothing else."""

    def __init__(self, config: BucketConfig | None, alarms: Alarms) -> None:
        """Raises ConfigError. Call `close` at the end."""
        self.name = config.name if config else ""
        self.failure = ""
        """Why a call has failed since the last probe that succeeded."""
        self.lost: set[bytes] = set()
        """The chunks whose objects were missing or damaged."""
        self.versions_refusal = ""
        """Why versions of a deleted object were kept. The sweep that tries them again resets it."""
        self._has_versioning = False
        self._client = BucketClient(config) if config else None
        self._alarms = alarms
        self._threads = ThreadPoolExecutor(CONNECTIONS, thread_name_prefix="bucket")
        self._free_threads = asyncio.Semaphore(CONNECTIONS)
        self._probing = asyncio.Lock()
        self._probe_name = f"{ROOT}probe-{secrets.token_hex(8)}"

    async def put(self, name: str, data: bytes) -> None:
        await self._call(lambda client: client.put(name, data))

    async def read(self, objects: Mapping[bytes, str]) -> dict[bytes, bytes | None]:
        """A few chunks by their digests, with None for one that is missing or damaged."""

        def verified(key: bytes, client: BucketClient) -> bytes | None:
            data = client.get(objects[key])
            return data if data and hashlib.sha256(data).digest() == key else None

        found = await asyncio.gather(*(self._call(partial(verified, key)) for key in objects))
        return dict(zip(objects, found, strict=True))

    async def delete(self, name: str) -> None:
        """Also deletes the object's versions, or sets `versions_refusal`."""
        if await self._call(lambda client: client.delete(name)):
            self._has_versioning = True
            await self.delete_versions(name)

    async def delete_versions(self, name: str) -> str:
        """Deletes a hidden object for good. Returns the cause of a refusal, or an empty text."""
        try:
            versions = [version for version in await self._versions(name) if version.name == name]
            # The marker is last: after an interruption, the object must still be hidden.
            for version in sorted(versions, key=lambda each: each.hides_object):
                await self._call(partial(BucketClient.delete_version, version=version))
        except VersionsRefused as refusal:
            self.versions_refusal = str(refusal)
            return str(refusal)
        return ""

    async def hidden(self, prefix: str) -> set[str]:
        """The names of deleted objects that still have versions."""
        try:
            return {version.name for version in await self._versions(prefix) if version.hides_object}
        except VersionsRefused as refusal:
            if self._has_versioning:  # otherwise the key does not need this permission
                self.versions_refusal = str(refusal)
            return set()

    async def _versions(self, prefix: str) -> list[Version]:
        versions: list[Version] = []
        place: dict[str, str] = {}
        while True:
            page, place = await self._call(partial(BucketClient.version_page, prefix=prefix, place=place))
            versions += page
            if not place:
                return versions

    async def sizes(self, prefix: str) -> dict[str, int]:
        """The sizes of the objects whose names begin with the prefix."""
        sizes: dict[str, int] = {}
        token = ""
        while True:
            page, token = await self._call(partial(BucketClient.page, prefix=prefix, token=token))
            sizes |= page
            if not token:
                return sizes

    async def probe(self) -> str:
        """Tries every kind of call. Returns the cause of a failure, or an empty text. It ends an outage even
        if versions cannot be deleted."""
        async with self._probing:
            try:
                has_versioning = await self._run(lambda client: client.try_all_calls(self._probe_name))
                self.note_failure("")
                if has_versioning and (refusal := await self.delete_versions(self._probe_name)):
                    return f"it has versioning, and the key cannot list or delete old versions: {refusal}"
            except BucketFailed as failure:
                if self.failure:
                    self.note_failure(str(failure))
                return str(failure)
            except LmsError:
                return self.failure
        return ""

    def require_no_failure(self) -> None:
        if self.failure:
            raise _down()

    def require_answers(self) -> None:
        if self.failure == NO_ANSWER:
            raise _down()

    def note_failure(self, cause: str) -> None:
        """An empty cause ends the alarm."""
        self.failure = cause
        if cause:
            self._alarms.start(Alarm.BUCKET_DOWN, translatable("BUCKET_FAILS", cause=cause))
        else:
            self._alarms.end(Alarm.BUCKET_DOWN)

    def note_lost(self, tried: Iterable[bytes], lost: Mapping[bytes, str]) -> None:
        for key in lost.keys() - self.lost:
            _log.error("an object in the bucket is missing or damaged", object=lost[key])
        self.lost.difference_update(tried)
        self.lost.update(lost)
        if self.lost:
            self._alarms.start(Alarm.OBJECTS_LOST, translatable("OBJECTS_LOST"))
        else:
            self._alarms.end(Alarm.OBJECTS_LOST)

    def close(self) -> None:
        self._threads.shutdown(wait=False, cancel_futures=True)
        if self._client:
            self._client.close()

    async def _call[T](self, call: Callable[[BucketClient], T]) -> T:
        self.require_answers()
        async with self._free_threads:  # waiting behind other calls is no failure of the bucket
            self.require_answers()
            try:
                return await self._run(call)
            except VersionsRefused:
                raise  # uploads and downloads still work
            except BucketFailed as failure:
                self.note_failure(str(failure))
                raise _down() from None

    async def _run[T](self, call: Callable[[BucketClient], T]) -> T:
        if self._client is None:
            raise BucketFailed("the node was started without [bucket]")
        slow_downs = self._client.slow_downs
        running = asyncio.get_running_loop().run_in_executor(self._threads, call, self._client)
        try:
            await asyncio.wait([running], timeout=CALL_SECONDS)
            if self._client.slow_downs > slow_downs:
                await asyncio.wait([running], timeout=BUSY_CALL_SECONDS - CALL_SECONDS)
            if not running.done():
                raise BucketFailed(NO_ANSWER)
            return running.result()
        finally:
            running.cancel()


def _down() -> LmsError:
    return lms_error("BUCKET_DOWN", retry_seconds=RETRY_SECONDS)
