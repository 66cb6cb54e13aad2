"""What `lmsctl check` says about the sandbox for files and the backups."""

import asyncio

import pytest

from lms_cluster.lmsctl import check
from protos import lms_pb2 as lms
from tests.lms_cluster.cluster import RunningCluster

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]


@pytest.mark.parametrize("has_sandbox", [True, False])
async def test_it_names_the_nodes_without_a_sandbox(
    cluster: RunningCluster, has_sandbox: bool, monkeypatch, tmp_path
) -> None:
    monkeypatch.setattr("lms_cluster.api.admin_service.can_confine", lambda: has_sandbox)
    monkeypatch.setattr(check, "load_config", lambda _file: cluster.config)
    _state, line = await asyncio.to_thread(check.check, tmp_path)
    assert ("n1, n2, n3: files are decoded without a sandbox" in line) is not has_sandbox


async def test_it_says_when_no_backup_has_been_made() -> None:
    leader = lms.GetClusterStatusResponse(role=lms.NODE_ROLE_LEADER, clock_ms=10_000_000)
    assert check._last_backup({"n1": leader}) == "; there is no backup on another machine"
    leader.backups.remote_ms = 1
    assert check._last_backup({"n1": leader}) == "; the last backup on another machine is 2 h old"
