"""Random seeds find the faults that mistakes of operators once showed. Each test puts one of them back.

After a change of the simulation, a seed does something else. Then look for another one that finds it."""

from collections.abc import Callable

import pytest

from lms_cluster.node.membership import ClusterJoin
from lms_cluster.operator_client import Attempts, OperationRefused
from raft.core.membership_change import MembershipChanges
from tests.simulation import node
from tests.simulation.swarm import run_seed

pytestmark = pytest.mark.slow


def changes_without_an_available_quorum(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(MembershipChanges, "_refusal", lambda changes, change, membership: "")


def last_refusal_counts(patch: pytest.MonkeyPatch) -> None:
    def failed(attempts: Attempts, reason: str, message: str) -> None:
        attempts.result = OperationRefused(reason, message)

    patch.setattr(Attempts, "failed", failed)


def old_vote_counts(patch: pytest.MonkeyPatch) -> None:
    def has_vote(join: ClusterJoin) -> bool:
        return join.node_id in join.raft_node.status().membership.voters

    patch.setattr(ClusterJoin, "_has_vote", has_vote)


def folders_have_no_owner(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(node, "check_owner", lambda store, own: store.claim(own.id))


FAULTS: dict[Callable[[pytest.MonkeyPatch], None], tuple[int, str]] = {
    changes_without_an_available_quorum: (3, "too many disks are incomplete"),
    last_refusal_counts: (11, "an operator was told that"),
    old_vote_counts: (77, "have a vote"),
    folders_have_no_owner: (679, "leader completeness"),
}


@pytest.mark.parametrize("fault", FAULTS, ids=lambda fault: fault.__name__)
def test_a_seed_finds_the_fault(
    fault: Callable[[pytest.MonkeyPatch], None], monkeypatch: pytest.MonkeyPatch
) -> None:
    seed, violation = FAULTS[fault]
    assert not run_seed(seed, defer_commit_index=False, keeps_evidence=False).violation
    fault(monkeypatch)
    assert violation in run_seed(seed, defer_commit_index=False, keeps_evidence=False).violation
