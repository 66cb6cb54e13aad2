"""Seeds that once failed, with the bug that each found. A change of the simulation changes what a seed does,
so important cases also have a scenario."""

import pytest

from tests.simulation.swarm import run_seed

pytestmark = pytest.mark.slow

FOUNDERS = "a wiped founder that was filled from the log's beginning never learned who the founders are"
REMOVED = "who is not in its own latest membership did not campaign, and nobody could win against its log"
SYNCED = "a refusal to a leader of an earlier term passed its sender for synced"
UNHEALED = "the simulator's: a change was under way that needed more than the quorum that was healed"
LATE = "the simulator's: who was elected late in an earlier term was held to what a later one had committed"
BROKEN = "the simulator's: streams from a leader outside the quorum broke at nearly every chunk"

SEEDS = {
    **dict.fromkeys((85, 183, 272, 274, 373, 379, 429, 494), FOUNDERS),
    102: REMOVED,
    10663: UNHEALED,
    1305: BROKEN,
    31884: LATE,
    **dict.fromkeys((111, 170, 173, 200, 240), SYNCED),
}


@pytest.mark.parametrize("seed", SEEDS)
def test_a_seed_that_failed_once_fails_no_more(seed: int) -> None:
    report = run_seed(seed, defer_commit_index=False, keeps_evidence=False)
    assert not report.violation, f"{SEEDS[seed]}\n{report.violation}"


def test_a_copy_of_another_disk_is_no_part_of_the_quorum_that_heals() -> None:
    """In this seed, it is put in place at the last moment."""
    assert not run_seed(142, keeps_evidence=False).violation


def test_the_change_of_a_joining_node_is_not_taken_for_that_of_a_refused_operator() -> None:
    """In this seed, the node dies while the leader works on its call, and an operator asks for the same."""
    assert not run_seed(4700326).violation
