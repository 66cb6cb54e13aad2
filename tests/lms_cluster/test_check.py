"""What `lmsctl check` says about the sandbox for files."""

from __future__ import annotations

import asyncio

import pytest

from lms_cluster.lmsctl import check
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
