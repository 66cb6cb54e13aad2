"""The process that reads untrusted files."""

import fcntl
import os
import shutil
import signal
import socket
import stat
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from pathlib import Path

import pytest

from documents import worker
from documents.confinement import can_confine
from documents.errors import CRASHED, TOO_BIG, TOO_SLOW, ExtractionError
from documents.worker.limits import Limits
from tests.waiting import DEADLINE_SECONDS

pytestmark = pytest.mark.slow

needs_sandbox = pytest.mark.skipif(not can_confine(), reason="needs Linux with Landlock")


def test_a_worker_has_no_secrets_and_each_job_a_process_of_its_own(monkeypatch):
    monkeypatch.setenv("HOMEROOM_TOKEN", "secret")
    monkeypatch.setattr(worker, "_idle", {})
    assert worker.run(partial(os.getenv, "HOMEROOM_TOKEN")) is None
    assert len({worker.run(partial(os.getpid)) for _ in range(3)}) == 3
    assert len({worker.run(partial(os.getppid)) for _ in range(3)}) == 1


def test_many_threads_share_a_few_workers(monkeypatch):
    monkeypatch.setattr(worker, "_idle", {})
    with ThreadPoolExecutor(12) as threads:
        assert len(set(threads.map(worker.run, [partial(os.getppid)] * 12))) <= worker.BLOCKING_JOBS_MAX


@pytest.mark.parametrize(
    ("job", "reason"),
    [
        (partial(int, "x"), CRASHED),
        (partial(partial, print), CRASHED),  # its result would name a function
        (partial(bytes, worker.RESPONSE_BYTES_MAX), CRASHED),
        (partial(bytearray, 2**31), TOO_BIG),
        (partial(os.abort), TOO_BIG),
    ],
)
def test_a_job_that_fails_names_the_reason_and_harms_no_other(job, reason):
    with pytest.raises(ExtractionError) as failure:
        worker.run(job)
    assert failure.value.reason == reason
    assert worker.run(partial(sum, [1, 2])) == 3


def succeeding(attempts: list[partial]) -> list[str]:
    succeeded = []
    for attempt in attempts:
        with suppress(OSError):
            attempt()
            succeeded.append(repr(attempt))
    return succeeded


@needs_sandbox
def test_a_job_has_neither_other_files_nor_other_processes_nor_a_network(tmp_path):
    (secret := tmp_path / "cluster.secret").write_text("herons")
    allowed = partial(Path.read_bytes, Path(worker.__file__))
    refused = [
        partial(Path.read_bytes, secret),
        partial(os.listdir, tmp_path),
        partial(Path.touch, tmp_path / "new"),
        partial(os.chmod, secret, 0o666),
        partial(os.unlink, secret),
        partial(os.open, worker.__file__, os.O_WRONLY),
        *(partial(os.open, f"/proc/{os.getpid()}/{name}", os.O_RDONLY) for name in ("environ", "fd/1")),
        partial(fcntl.fcntl, 0, fcntl.F_SETOWN, os.getpid()),
        partial(os.kill, os.getpid(), 0),
        *(partial(socket.socket, family) for family in (socket.AF_INET, socket.AF_UNIX)),
        partial(os.posix_spawn, "/bin/true", ["true"], {}),
    ]
    (succeeded,) = worker.run(partial(succeeding, [allowed, *refused]))
    assert worker.__file__ in succeeded


@needs_sandbox
def test_in_a_clone_a_job_reads_the_code_but_not_the_classroom_beside_it(tmp_path, monkeypatch):
    shutil.copytree(worker.ROOT / "documents", tmp_path / "documents")
    (secret := tmp_path / ".homeroom/cluster.secret").parent.mkdir()
    secret.write_text("herons")
    monkeypatch.setitem(worker._ENVIRONMENT, "PYTHONPATH", f"{tmp_path}{os.pathsep}{worker.ROOT}")
    monkeypatch.setattr(worker, "_idle", {})
    assert worker.run(partial(Path.read_text, tmp_path / "documents/errors.py"))
    with pytest.raises(ExtractionError):
        worker.run(partial(Path.read_text, secret))


@needs_sandbox
def test_a_job_empties_no_file_with_the_landlock_of_older_kernels(tmp_path, monkeypatch):
    system = tmp_path / "sitecustomize.py"
    system.write_text("from documents import confinement; confinement._landlock_version = lambda: 1")
    monkeypatch.setitem(worker._ENVIRONMENT, "PYTHONPATH", f"{tmp_path}{os.pathsep}{worker.ROOT}")
    monkeypatch.setattr(worker, "_idle", {})
    assert not worker.run(partial(succeeding, [partial(os.open, system, os.O_ACCMODE | os.O_TRUNC)]))
    assert system.read_text()


def open_channels() -> set[int]:
    inodes = set()
    for descriptor in range(100):
        with suppress(OSError):
            if not stat.S_ISCHR((facts := os.fstat(descriptor)).st_mode):
                inodes.add(facts.st_ino)
    return inodes


@needs_sandbox
def test_a_job_shares_no_pipe_with_the_next_one():
    first, second = (worker.run(partial(open_channels)) for _ in range(2))
    assert (len(first), first & second) == (2, set())


def wait_through_alarms() -> None:
    signal.signal(signal.SIGALRM, signal.SIG_IGN)
    threading.Event().wait(DEADLINE_SECONDS)


def test_a_job_cannot_extend_its_time():
    with pytest.raises(ExtractionError) as failure:
        worker.run(partial(wait_through_alarms), Limits(wall_seconds=0.5))
    assert failure.value.reason == TOO_SLOW


def test_a_system_without_a_sandbox_still_runs_jobs(tmp_path, monkeypatch):
    system = tmp_path / "sitecustomize.py"
    system.write_text("from documents import confinement; confinement._SECCOMP = 'libmissing.so'")
    monkeypatch.setitem(worker._ENVIRONMENT, "PYTHONPATH", f"{tmp_path}{os.pathsep}{worker.ROOT}")
    monkeypatch.setattr(worker, "_idle", {})
    assert worker.run(partial(Path.read_text, system)) == system.read_text()
