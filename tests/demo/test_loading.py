"""The demo course is loaded only into a classroom without other users."""

from pathlib import Path

import pytest

from demo import classroom
from demo.classroom import load_accounts, load_course, require_course
from lms_cluster.dev_cluster.cluster import ClusterError, LocalCluster
from tests.solo.classroom import seated

ADVICE = "your own course.*homeroom demo"


async def test_a_classroom_with_other_users_is_explained(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    cluster = LocalCluster.create(tmp_path, 1)
    monkeypatch.setattr(classroom, "add_first_administrator", lambda cluster, account: None)
    async with seated() as own:
        with pytest.raises(ClusterError, match=f"(?s){ADVICE}"):
            await load_course(cluster, own.client, load_accounts(tmp_path))
    with pytest.raises(ClusterError, match=f"(?s){ADVICE}"):
        require_course(cluster)
