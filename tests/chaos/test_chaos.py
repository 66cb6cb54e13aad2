"""S46: a short run with a real cluster and real faults. `./cluster.sh chaos` runs longer."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.chaos.run import ChaosRun


async def test_a_cluster_under_faults_loses_repeats_and_contradicts_nothing(tmp_path: Path) -> None:
    told: list[str] = []
    run = ChaosRun(tmp_path / "classroom", seed=107, seconds=5.0, node_count=3)
    run.outcome.record.violations.append("planted")
    outcome = await run.run(told.append)
    assert outcome.record.violations == ["planted"]
    command, *verdict = (tmp_path / "classroom" / "verdict.txt").read_text().splitlines()
    assert "--seed 107" in command
    assert verdict == ["VIOLATION planted", str(outcome)]
    assert outcome.record.acknowledged.total() > 0
    assert outcome.faults.total() > 0
    assert told


@pytest.mark.long
async def test_chats_lose_no_work_and_no_notification_when_their_processes_die(tmp_path: Path) -> None:
    """With this seed, a bot and a web process lose their disks. No bot is paused: the pause could hit it just
    after it has checked its lease."""
    run = ChaosRun(tmp_path / "classroom", seed=134, seconds=20.0, node_count=3, with_chats=True)
    outcome = await run.run(lambda line: None)
    assert outcome.record.violations == []
    assert outcome.chats is not None
    assert outcome.faults["bot: disk lost"]
    assert outcome.faults["web: disk lost"]
    assert outcome.chats.notifications
