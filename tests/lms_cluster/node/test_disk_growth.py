"""The warning about space, over a term in simulated hours."""

import time
from pathlib import Path

import pytest

from lms_cluster.node.disk_growth import FILE, DiskGrowth
from lms_cluster.node.health import RESERVE_BYTES
from protos.lms_pb2 import GetClusterStatusRequest
from protos.problems import DAY_SECONDS, DISK_FILLING
from tests.lms_cluster.cluster import RunningCluster
from tests.waiting import eventually

GB = 1 << 30


@pytest.mark.parametrize("hours_between", [1, 24, 7 * 24, 14 * 24])
@pytest.mark.parametrize("disk", [15 * GB, 30 * GB, 47 * GB])
def test_one_warning_comes_one_to_three_weeks_ahead(tmp_path: Path, hours_between: int, disk: int) -> None:
    growth, burst = DiskGrowth(tmp_path), 4 * GB * hours_between // (7 * 24)
    warns = []
    for hour in range((disk // burst + 1) * hours_between):
        temporary = GB // 5 if hour % 24 == 3 else 0
        growth.record(disk - hour // hours_between * burst - temporary, hour * 3600)
        warns.append(growth.is_running_out)
    assert warns == sorted(warns)
    assert 7 <= sum(warns) / 24 <= 21


@pytest.mark.parametrize(
    ("room", "day", "warns"), [(4, 105, True), (9, 105, False), (4, 120, False), (4, 1, False)]
)
def test_the_warning_survives_a_restart_and_ends_with_room_or_rest(
    tmp_path: Path, room: int, day: int, warns: bool
) -> None:
    (tmp_path / FILE).write_text("[[1")
    DiskGrowth(tmp_path).record(10 * GB, 100 * DAY_SECONDS)
    growth = DiskGrowth(tmp_path)
    growth.record(4 * GB, 104 * DAY_SECONDS)
    assert (growth.is_running_out, growth.used) == (True, 6 * GB)
    growth.record(room * GB, day * DAY_SECONDS)
    assert growth.is_running_out == warns


@pytest.mark.slow
async def test_a_node_warns_while_gigabytes_are_free(tmp_path: Path) -> None:
    cluster = RunningCluster(tmp_path)
    DiskGrowth(tmp_path / "n1").record(15 * GB - RESERVE_BYTES, time.time() - 10 * DAY_SECONDS)

    async def warnings() -> list[dict[str, str]]:
        status = await cluster.admin("n1").GetClusterStatus(GetClusterStatusRequest())
        return [dict(each.text.metadata) for each in status.problems if each.kind == DISK_FILLING]

    try:
        await cluster.start_node("n1", lambda _: 7 * GB)
        assert await eventually(warnings) == [{"used": "8192", "free": "7168"}]
    finally:
        await cluster.stop()
