"""Where the cases are sent: what they need of a course, and a course in this process."""

import hashlib
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, NamedTuple, Protocol
from unittest.mock import patch

from google.protobuf.timestamp_pb2 import Timestamp

from lms_cluster.api.auth import digest
from lms_cluster.classroom import queries
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.rules_versions import RULES_VERSION
from lms_cluster.classroom.state_machine import apply_command
from lms_cluster.classroom.times import DAY_MS, timestamp
from protos import lms_pb2 as lms
from protos.command_pb2 import Command, Outcome, PutChunk, PutFile
from raft import Entry, EntryKind
from storage.sqlite import Connection, execute_many
from storage.state.blobs import CHUNK_BYTES_MAX
from storage.state.classroom import Classroom
from storage.state.connection import bound_to, open_database

CLUSTER = ""
"""The author of the cluster's own commands."""
TODAY = 20
"""The day of the course that is today."""
STEPS_AT_ONCE = 250
"""SQLite reports its steps in these units."""
_START_MS = (time.time_ns() // 1_000_000) - TODAY * DAY_MS


def day_ms(day: float) -> int:
    return _START_MS + round(day * DAY_MS)


def on_day(day: float) -> Timestamp:
    return timestamp(day_ms(day))


class Course(Protocol):
    """A user's session token is their username. `case` describes what is measured. Every method raises
    ValueError if the request is refused."""

    def send(self, author: str, case: str | None = "", **data: Any) -> lms.PostResponse:
        """`data` is one field of Command. Without `case`, it only prepares another command."""

    def get(self, reader: str, case: str, request: lms.GetRequest) -> lms.GetResponse: ...

    def upload(self, author: str, name: str, content: bytes) -> lms.File: ...


def name_of(kind: str, case: str) -> str:
    return f"{kind}: {case}" if case else kind


def name_of_read(request: lms.GetRequest, case: str) -> str:
    return name_of(f"get {lms.Kind.Name(request.kind).removeprefix('KIND_').lower()}", case)


class Cost(NamedTuple):
    cpu_ms: float
    statements: int
    steps: int
    """Instructions of SQLite's virtual machine."""


class LocalCourse:
    """Applies each command in a transaction of its own. Call `close` at the end."""

    def __init__(self, path: Path) -> None:
        self.classroom = Classroom(path, apply_command)
        self.now_ms = day_ms(0)
        self.costs: dict[str, Cost] = {}
        """By the name of the case."""
        self._path = path

    def send(
        self, author: str, case: str | None = "", *, version: int = RULES_VERSION, **data: Any
    ) -> lms.PostResponse:
        (kind,) = data.keys() - {"effects_digest"}
        index = self.classroom.applied().index + 1
        token = digest(author) if author else b""
        command = Command(
            request_id=f"request-{index}", token_sha256=token, time_ms=self.now_ms, version=version, **data
        )
        entry = Entry(1, index, EntryKind.COMMAND, command.SerializeToString())
        with self._measured(None if case is None else name_of(kind, case)):
            (response,) = self.classroom.apply([entry])
        outcome = Outcome.FromString(response)
        if outcome.HasField("refused"):
            raise ValueError(f"{kind} is refused: {outcome.refused.message}")
        return outcome.accepted

    def send_confirmed(self, author: str, **data: Any) -> lms.PostResponse:
        """Sends the command with the digest of its preview."""
        asking = Command(request_id="preview-1", token_sha256=digest(author), time_ms=self.now_ms, **data)
        asking.version, asking.preview_effects = RULES_VERSION, True
        shown = self.classroom.preview(asking).accepted.preview
        return self.send(author, effects_digest=shown.digest, **data)

    def get(self, reader: str, case: str, request: lms.GetRequest) -> lms.GetResponse:
        with self._measured(name_of_read(request, case)), self.classroom.reading():
            return queries.get(request, principal_of(digest(reader)), self.now_ms)

    def upload(self, author: str, name: str, content: bytes) -> lms.File:
        chunks = [content[at : at + CHUNK_BYTES_MAX] for at in range(0, len(content), CHUNK_BYTES_MAX)]
        for chunk in chunks:
            self.send(author, None, put_chunk=PutChunk(data=chunk))
        sha256, keys = hashlib.sha256(content).hexdigest(), [hashlib.sha256(each).digest() for each in chunks]
        self.send(author, None, put_file=PutFile(sha256=sha256, size=len(content), chunk_sha256=keys))
        return lms.File(sha256=sha256, name=name, size=len(content))

    @contextmanager
    def writing(self) -> Iterator[None]:
        """For rows that thousands of commands would take minutes to write."""
        database = open_database(self._path, read_only=False)
        with bound_to(database), database.atomic():
            yield
        database.close()

    def close(self) -> None:
        self.classroom.close()

    @contextmanager
    def _measured(self, name: str | None) -> Iterator[None]:
        counts: Counter[str] = Counter()

        def step() -> None:
            counts["steps"] += STEPS_AT_ONCE

        def counted(execute: Any) -> Any:
            def run(database: Any, *arguments: Any) -> Any:
                counts["statements"] += 1
                database.connection().set_progress_handler(step, STEPS_AT_ONCE)
                return execute(database, *arguments)

            return run

        with (
            patch.object(Connection, "execute_sql", counted(Connection.execute_sql)),
            patch("storage.state.sets.execute_many", counted(execute_many)),
        ):
            start = time.thread_time()
            yield
            if name is not None:
                self.costs[name] = Cost(
                    1000 * (time.thread_time() - start), counts["statements"], counts["steps"]
                )
