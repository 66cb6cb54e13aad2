"""A course on three real nodes, in which somebody reads continuously while the cases are sent."""

import hashlib
import time
import uuid
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from statistics import median
from threading import Event
from typing import Any, NamedTuple

import grpc

from bench.apply.course import name_of, name_of_read
from bench.apply.history import ASSISTANT
from bench.prepared_state import install_state
from lms_cluster.classroom.operations import COMMANDS
from lms_cluster.dev_cluster.cluster import LocalCluster
from protos import lms_pb2 as lms
from protos.lms_pb2_grpc import LmsServiceStub
from storage.state.blobs import CHUNK_BYTES_MAX

SECONDS_MAX = 60.0
READS_ALONE = 300
PAUSE_SECONDS = 0.005
"""Between two reads, so that the reader does not take a core from the nodes."""
AFTERWARDS_SECONDS = 0.2
SMALL_READ = lms.GetRequest(kind=lms.KIND_ANNOUNCEMENT, page_size=1)


class Waits(NamedTuple):
    reply_ms: float
    longest_read_ms: float


class CourseOnNodes:
    """Requests and reads go to the node that was the leader at the start."""

    def __init__(self, cluster: LocalCluster, stub: LmsServiceStub) -> None:
        self.waits: dict[str, Waits] = {}
        """By the name of the case."""
        self._cluster = cluster
        self._stub = stub
        self.alone_ms = median(self._read() for _ in range(READS_ALONE))

    def send(self, author: str, case: str | None = "", **data: Any) -> lms.PostResponse:
        ((kind, message),) = data.items()
        posted = {COMMANDS[kind].posted[-1]: _as_posted(kind, message)}
        request = lms.PostRequest(request_id=uuid.uuid4().hex, **posted)
        if case is None:
            return self._post(author, request)
        with self._beside_reads(name_of(kind, case)):
            return self._post(author, request)

    def get(self, reader: str, case: str, request: lms.GetRequest) -> lms.GetResponse:
        with self._beside_reads(name_of_read(request, case)):
            return self._get(reader, request)

    def upload(self, author: str, name: str, content: bytes) -> lms.File:
        header = lms.UploadHeader(name=name, size=len(content), sha256=hashlib.sha256(content).hexdigest())
        parts = [lms.UploadRequest(header=header)]
        for at in range(0, len(content), CHUNK_BYTES_MAX):
            parts.append(lms.UploadRequest(chunk=content[at : at + CHUNK_BYTES_MAX]))
        file: lms.File = _call(self._stub.Upload, iter(parts), author).file
        return file

    def _post(self, author: str, request: lms.PostRequest) -> lms.PostResponse:
        response: lms.PostResponse = _call(self._stub.Post, request, author)
        return response

    def _get(self, reader: str, request: lms.GetRequest) -> lms.GetResponse:
        response: lms.GetResponse = _call(self._stub.Get, request, reader)
        return response

    def _read(self) -> float:
        """Sends a small read, and returns its time in milliseconds."""
        time.sleep(PAUSE_SECONDS)
        start = time.perf_counter()
        self._get(ASSISTANT, SMALL_READ)
        return 1000 * (time.perf_counter() - start)

    @contextmanager
    def _beside_reads(self, name: str) -> Iterator[None]:
        """Also covers the time in which the other nodes finish the command."""
        done = Event()

        def longest_read() -> float:
            longest = self._read()
            while not done.is_set():
                longest = max(longest, self._read())
            return longest

        with ThreadPoolExecutor(1) as thread:
            reading, start = thread.submit(longest_read), time.perf_counter()
            try:
                yield
                reply_ms = 1000 * (time.perf_counter() - start)
                time.sleep(AFTERWARDS_SECONDS)
            finally:
                done.set()
            self.waits[name] = Waits(reply_ms, reading.result())
        for node_id in self._cluster.nodes:
            self._cluster.wait_caught_up(node_id)


def _call(method: Any, request: object, username: str) -> Any:
    try:
        return method(request, timeout=SECONDS_MAX, metadata=[("authorization", f"Bearer {username}")])
    except grpc.RpcError as error:
        raise ValueError(f"a request of {username} is refused: {error.details()}") from error


def _as_posted(kind: str, data: Any) -> Any:
    """The client's request for a command, without the fields that the accepting node adds."""
    match kind:
        case "publish_material":
            return data.material
        case "replace_material":
            return lms.NewMaterialVersion(material_id=data.material_id, material=data.version.material)
        case "create_link_codes":
            return lms.NewLinkCodes(usernames=[code.username for code in data.codes])
    return data


@contextmanager
def on_three_nodes(folder: Path, backup: Path) -> Iterator[CourseOnNodes]:
    cluster = LocalCluster.create(folder, 3)
    install_state(cluster.config, backup)
    try:
        cluster.start(with_tutor=False)
        with grpc.insecure_channel(cluster.address(cluster.wait_for_leader())) as channel:
            yield CourseOnNodes(cluster, LmsServiceStub(channel))
    finally:
        cluster.stop()
