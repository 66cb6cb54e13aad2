"""A term's files: `python -m bench.files [--gb 0.5 5] [--video-mb 1024]`.

Students hand in scans until three nodes have each of the sizes. At each size it times a start, an erasure and
a daily backup after a day's work. Then an instructor uploads a video, alone and beside small writes. Only on
Linux. The temporary folder must be on a disk, with room for four times the size and six videos.
"""

import argparse
import hashlib
import itertools
import os
import random
import subprocess
import sys
import tempfile
import time
import uuid
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from statistics import median
from typing import Any

import grpc

from bench.cluster import percentile
from lms_cluster.config import CLUSTER_FILE, read_secret
from lms_cluster.dev_cluster.cluster import LocalCluster
from protos import lms_pb2 as lms
from protos.lms_pb2_grpc import AdminServiceStub, LmsServiceStub
from storage.state.blobs import CHUNK_BYTES_MAX

MB = 1 << 20
SCAN_MB = 5
SCANS_EACH = 12
ROUNDS = 3
CALL_SECONDS = 600.0
WRITES_ALONE = 100
WRITE_PAUSE_SECONDS = 0.1
PASSWORD = uuid.uuid4().hex
_NOISE = os.urandom(CHUNK_BYTES_MAX - 32)


class Content:
    """A file in which no chunk is like any other."""

    def __init__(self, mb: int) -> None:
        self._seed, self._size = os.urandom(24), mb * MB
        digest = hashlib.sha256()
        for chunk in self.chunks():
            digest.update(chunk)
        self.header = lms.UploadHeader(name="file.bin", size=self._size, sha256=digest.hexdigest())

    def chunks(self) -> Iterator[bytes]:
        return (self._seed + place.to_bytes(8) + _NOISE for place in range(self._size // CHUNK_BYTES_MAX))


class Course:
    def __init__(self, cluster: LocalCluster, channel: grpc.Channel) -> None:
        self.cluster = cluster
        self.students: list[str] = []
        self.memory_mb = 0
        self._stub = LmsServiceStub(channel)
        self._tokens: dict[str, str] = {}
        first = lms.BootstrapRequest(username="root", password=PASSWORD)
        AdminServiceStub(channel).Bootstrap(first, metadata=read_secret(cluster.config.secret_file).metadata)
        self._sign_in("root")
        self._add("grace", lms.ROLE_INSTRUCTOR)
        due = {"seconds": int(time.time()) + 86_400}
        sheets = ({"title": f"Sheet {number}", "points": 10, "due": due} for number in range(SCANS_EACH))
        self._sheets = [self.post("grace", assignment=each).item.id for each in sheets]

    def post(self, author: str, **data: Any) -> Any:
        return self._call(self._stub.Post, lms.PostRequest(request_id=uuid.uuid4().hex, **data), author)

    def upload(self, author: str, content: Content) -> Any:
        chunks = (lms.UploadRequest(chunk=chunk) for chunk in content.chunks())
        parts = itertools.chain([lms.UploadRequest(header=content.header)], chunks)
        return self._call(self._stub.Upload, parts, author).file

    def add_student_with_work(self) -> None:
        name = f"student{len(self._tokens)}"
        self._add(name, lms.ROLE_STUDENT)
        self.students.append(name)
        for sheet in self._sheets:
            self.post(
                name, submission={"assignment_id": sheet, "files": [self.upload(name, Content(SCAN_MB))]}
            )

    def start(self) -> float:
        """From the start of a follower's process until it has caught up."""
        self.note_memory()
        follower = next(each for each in self.cluster.nodes if each != self.cluster.leader())
        self.cluster.node(follower).stop()
        return _timed(self.cluster.node(follower).start, partial(self.cluster.wait_caught_up, follower))

    def erasure(self) -> float:
        """Until all nodes have purged a student with all their work."""
        self.add_student_with_work()
        asked = lms.GetRequest(kind=lms.KIND_ERASURE, filter=lms.Filter(person=self.students.pop()))
        (shown,) = self._call(self._stub.Get, asked, "root").items
        logs = [self.cluster.node(each).log for each in self.cluster.nodes]

        def purges() -> int:
            return min(log.read_text().count("erased data is purged") for log in logs)

        before, started = purges(), time.perf_counter()
        self.post("root", erasure=shown.erasure.request)
        while purges() == before:
            assert time.perf_counter() - started < CALL_SECONDS, "the purge does not end"
            time.sleep(0.05)
        return time.perf_counter() - started

    def backup(self) -> float:
        """The daily backup, after another student has handed in."""
        self.add_student_with_work()
        folder = self.cluster.folder / "daily"
        folder.mkdir(exist_ok=True)
        command = [
            sys.executable,
            "-m",
            "lms_cluster.lmsctl",
            "--config",
            str(self.cluster.folder / CLUSTER_FILE),
        ]
        command += ["backup", "--incremental", "--keep", "14", str(folder)]
        return _timed(partial(subprocess.run, command, check=True, capture_output=True))

    def write_ms(self) -> float:
        time.sleep(random.uniform(0, 2 * WRITE_PAUSE_SECONDS))
        return 1000 * _timed(partial(self.post, "grace", announcement={"text": "The lab is at ten."}))

    def note_memory(self) -> None:
        for node in self.cluster.nodes:
            status = Path(f"/proc/{self.cluster.node(node).pid()}/status").read_text()
            self.memory_mb = max(self.memory_mb, int(status.partition("VmHWM:")[2].split()[0]) // 1024)

    def _add(self, name: str, role: int) -> None:
        self.post("root", user={"username": name, "display_name": name, "role": role, "password": PASSWORD})
        self._sign_in(name)

    def _sign_in(self, name: str) -> None:
        self._tokens[name] = self._stub.Login(lms.LoginRequest(username=name, password=PASSWORD)).token

    def _call(self, method: Any, request: object, author: str) -> Any:
        metadata = (("authorization", f"Bearer {self._tokens[author]}"),)
        return method(request, timeout=CALL_SECONDS, metadata=metadata)


def _timed(*steps: Callable[[], object]) -> float:
    started = time.perf_counter()
    for step in steps:
        step()
    return time.perf_counter() - started


def _measure_upkeep(course: Course, sizes: list[float]) -> None:
    first: dict[str, float] = {}
    for gb in sizes:
        while len(course.students) * SCANS_EACH * SCAN_MB < gb * 1024:
            course.add_student_with_work()
        print(f"{gb} GB: backup of all new files {course.backup():.1f} s", flush=True)
        for name, step in (
            ("start", course.start),
            ("erasure", course.erasure),
            ("next backup", course.backup),
        ):
            seconds = median(step() for _ in range(ROUNDS))
            print(
                f"{gb} GB: {name} {seconds:.2f} s, {seconds / first.setdefault(name, seconds):.2f} times",
                flush=True,
            )


def _copy_three_times(content: Content, folder: Path) -> float:
    copies = [folder / f"copy-{number}" for number in range(3)]
    started = time.perf_counter()
    for path in copies:
        with path.open("wb", buffering=0) as file:
            file.writelines(content.chunks())
            os.fsync(file.fileno())
    seconds = time.perf_counter() - started
    for path in copies:
        path.unlink()
    return seconds


def _measure_video(course: Course, mb: int) -> None:
    video = Content(mb)
    copied, uploaded = (
        _copy_three_times(video, course.cluster.folder),
        _timed(partial(course.upload, "grace", video)),
    )
    print(
        f"upload {mb / uploaded:.0f} MB/s, three copies {mb / copied:.0f} MB/s, share {copied / uploaded:.2f}"
    )
    alone, beside = [course.write_ms() for _ in range(WRITES_ALONE)], []
    with ThreadPoolExecutor(1) as thread:
        upload = thread.submit(_timed, partial(course.upload, "grace", Content(mb)))
        while not upload.done():
            beside.append(course.write_ms())
    print(f"upload beside small writes {mb / upload.result():.0f} MB/s")
    for percent in (50, 95):
        usual, slowed = percentile(alone, percent), percentile(beside, percent)
        print(f"write p{percent}: {usual:.1f} ms alone, {slowed:.1f} ms beside, {slowed / usual:.1f} times")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--gb", type=float, nargs="*", default=[0.5, 5])
    parser.add_argument("--video-mb", type=int, default=1024)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        cluster = LocalCluster.create(Path(folder), 3)
        try:
            cluster.start(with_tutor=False)
            leader = cluster.wait_for_leader()
            before = cluster.status(leader)
            with grpc.insecure_channel(cluster.address(leader)) as channel:
                course = Course(cluster, channel)
                _measure_upkeep(course, options.gb)
                _measure_video(course, options.video_mb)
            course.note_memory()
            after = cluster.status(leader)
            assert before
            assert after
            print(f"most memory of a node {course.memory_mb} MB, elections {after.term - before.term}")
        finally:
            cluster.stop()


if __name__ == "__main__":
    main()
