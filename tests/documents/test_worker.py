"""The process that reads untrusted files."""

from __future__ import annotations

import os
from concurrent.futures import ThreadPoolExecutor
from functools import partial

import pytest

from documents import worker
from documents.errors import CRASHED, TOO_BIG, ExtractionError


def test_a_worker_has_no_secrets_and_each_job_a_process_of_its_own(monkeypatch):
    monkeypatch.setenv("HOMEROOM_TOKEN", "secret")
    monkeypatch.setattr(worker, "_idle", {})
    assert worker.run(partial(os.getenv, "HOMEROOM_TOKEN")) is None
    assert len({worker.run(partial(os.getpid)) for _ in range(3)}) == 3
    assert len({worker.run(partial(os.getppid)) for _ in range(3)}) == 1


@pytest.mark.slow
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
    ],
)
def test_a_job_that_fails_names_the_reason_and_harms_no_other(job, reason):
    with pytest.raises(ExtractionError) as failure:
        worker.run(job)
    assert failure.value.reason == reason
    assert worker.run(partial(sum, [1, 2])) == 3
