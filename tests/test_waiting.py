"""Tests wait for conditions, and sleep only where the time itself is the point."""

import re
from pathlib import Path

import pytest

from tests.waiting import eventually, wait_until

TESTS = Path(__file__).parent
SLEEP = re.compile(r"\b(?:sleep|wait_for_timeout)\((?!0\))|\bsetTimeout\(\w+,|\bsetTimeout\(\(")
"""`sleep(0)` and `setTimeout(resolve)` only let other tasks run."""
SIMULATED_TIME = "simulation/"
SLEEPS = {
    # The interval between two probes.
    "waiting.py": 2,
    # The pace of faults.
    "chaos/chats.py": 4,
    "chaos/faults.py": 6,
    "chaos/members.py": 3,
    "chaos/run.py": 2,
    "classday/run.py": 1,
    # The pace of users and watchers who work beside the faults. Nothing waits for them.
    "chaos/chat_users.py": 1,
    "chaos/chat_work.py": 1,
    "chaos/cluster.py": 1,
    "chaos/files.py": 2,
    "chaos/progress.py": 1,
    "chaos/workload.py": 1,
    "system/test_erasure.py": 2,
    "system/test_membership.py": 1,
    "system/test_tls.py": 1,
    # A slow network, disk, server or program. A longer sleep does not fail the test.
    "bot/telegram/delivery.py": 1,
    "bot/telegram/server.py": 2,
    "chaos/proxies.py": 2,
    "lms_cluster/mail/test_server.py": 1,
    "lms_cluster/node/test_slow_apply.py": 1,
    "lms_cluster/runner/test_sandbox.py": 1,
    "raft/runtime/test_disk.py": 1,
    "raft/runtime/test_snapshots.py": 1,
    "tutor/chat_server.py": 1,
    # Tools that record screens and replies for a person to judge.
    "pictures/__main__.py": 5,
    "pictures/roles.py": 1,
    "pictures/screens.py": 1,
    "tutor/study/__main__.py": 1,
    "tutor/study/classroom.py": 1,
}


def test_only_the_listed_files_sleep():
    """Instead of a new sleep, use `tests/waiting.py`, an event, or a clock that the test moves."""
    found = {}
    for path in (*TESTS.rglob("*.py"), *TESTS.rglob("*.mjs")):
        name = path.relative_to(TESTS).as_posix()
        if not name.startswith(SIMULATED_TIME) and (sleeps := SLEEP.findall(path.read_text("utf-8"))):
            found[name] = len(sleeps)
    assert found == SLEEPS


async def test_a_wait_returns_the_first_true_result():
    results = iter([None, 0.0, "sync", [], "async", False, "blocking"])

    async def probe():
        return next(results)

    assert await eventually(results.__next__) == "sync"
    assert await eventually(probe) == "async"
    assert wait_until(results.__next__) == "blocking"


async def test_a_wait_ends_at_its_deadline():
    with pytest.raises(TimeoutError):
        await eventually(lambda: False, seconds=0)
    with pytest.raises(TimeoutError):
        wait_until(lambda: False, seconds=0)
