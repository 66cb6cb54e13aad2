"""Files under all faults. `python -m tests.simulation --files` runs more seeds."""

from collections import Counter

import pytest

from tests.simulation.file_nodes import FETCHED, FULL, POWER_LOSSES
from tests.simulation.file_users import RACE
from tests.simulation.swarm import run_file_seed

pytestmark = pytest.mark.slow


def test_every_node_has_every_acknowledged_file_and_no_erased_one() -> None:
    """Takes seeds until every kind of fault has happened twice."""
    wanted = Counter(dict.fromkeys([*POWER_LOSSES, FULL, FETCHED, RACE], 2))
    for seed in range(1, 30):
        report = run_file_seed(seed)
        assert not report.violation, f"--files --seed {seed} --seeds 1: {report.violation}"
        if not (wanted := wanted - report.faults):
            break
    assert not wanted


@pytest.mark.long
def test_a_seed_with_files_runs_alike_twice() -> None:
    assert run_file_seed(1) == run_file_seed(1)
