"""The meter, on a folder in the place of a run's /proc."""

import os
from pathlib import Path

import pytest

from lms_cluster.runner.limits import Limit, Limits, Meter


@pytest.mark.parametrize(("has_ended", "exceeded"), [(True, None), (False, Limit.MEMORY)])
def test_a_process_without_a_share_of_memory_counts_in_full_unless_it_has_ended(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, has_ended: bool, exceeded: Limit | None
) -> None:
    (tmp_path / "proc/2/task/2").mkdir(parents=True)
    paths: list[str] = []

    def read(_meter: Meter, path: str) -> bytes:
        is_gone = has_ended and any(each.endswith("smaps_rollup") for each in paths)
        paths.append(path)
        return b"RssAnon: 9000 kB" if path.endswith("status") and not is_gone else b""

    monkeypatch.setattr(Meter, "_read", read)
    monkeypatch.setattr(Meter, "is_disk_full", lambda _meter: False)
    root = os.open(tmp_path, os.O_RDONLY)
    meter = Meter(root, Limits(seconds=10_000, memory_mb=8))
    assert meter.exceeded() is None
    paths.clear()
    assert meter.exceeded() is exceeded
    os.close(root)
