"""The warning about space, over a term in simulated hours."""

from __future__ import annotations

from pathlib import Path

import pytest

from lms_cluster.node.disk_growth import FILE, DiskGrowth
from protos.problems import DAY_SECONDS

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
