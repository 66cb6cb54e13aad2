"""A short run with a real cluster and real faults. `./cluster.sh chaos` runs longer."""

import asyncio
from pathlib import Path

import pytest

from tests.chaos.files import judge_copies
from tests.chaos.run import ChaosRun


@pytest.mark.slow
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


@pytest.mark.slow
async def test_every_node_keeps_every_acknowledged_file(tmp_path: Path) -> None:
    run = ChaosRun(tmp_path / "classroom", seed=1, seconds=0.0, node_count=3, with_files=True)
    outcome = await run.run(lambda line: None)
    assert outcome.record.violations == []
    assert len(outcome.faults) == 5
    lost = min(outcome.record.chunks)
    (tmp_path / "classroom/n2/files" / lost[:2] / lost).write_bytes(b"planted")
    await judge_copies(run.cluster, outcome.record)
    (violation,) = outcome.record.violations
    assert "n2 lacks 1 chunks" in violation


async def test_a_run_that_hangs_has_a_verdict_and_says_where(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    run = ChaosRun(tmp_path, seed=1, seconds=1.0, node_count=3)
    monkeypatch.setattr("tests.chaos.run.PHASE_SECONDS_MAX", 0.0)
    monkeypatch.setattr(run.cluster, "start", asyncio.Event().wait)
    await run.run(lambda line: None)
    assert "the start took over 0 s" in (tmp_path / "verdict.txt").read_text()
    assert "> Event.wait" in (tmp_path / "chaos.log").read_text()


@pytest.mark.slow
async def test_chats_lose_no_work_and_no_notification_when_their_processes_die(tmp_path: Path) -> None:
    run = ChaosRun(tmp_path / "classroom", seed=107, seconds=20.0, node_count=3, with_chats=True)
    outcome = await run.run(lambda line: None)
    assert outcome.record.violations == []
    assert set(outcome.faults) > {"bot: SIGSTOP", "bot: disk lost", "web: disk lost"}
    assert outcome.chats is not None
    # Each of four users, after each of two takeovers.
    assert outcome.chats.receipts >= 8
    assert outcome.chats.notifications >= 8
