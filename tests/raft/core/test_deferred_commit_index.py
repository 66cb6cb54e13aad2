"""With `defer_commit_index`, a new commit index has no message of its own unless somebody waits for it."""

from collections.abc import Iterable

import pytest

from raft import AppendEntries, Config, MembershipChange, Message, Proposal, ProposeRequest
from tests.raft.core.lone import Lone, only


def commit_indexes(messages: Iterable[Message]) -> dict[str, int]:
    return {each.to: each.commit_index for each in only(AppendEntries, messages)}


@pytest.fixture
def leader() -> Lone:
    """All three nodes know that entry 1 is committed."""
    lone = Lone(config=Config("a", heartbeat_ticks=5, defer_commit_index=True))
    lone.lead()
    lone.say(lone.acknowledgement("b", 1), lone.acknowledgement("c", 1))
    assert commit_indexes(lone.tick()) == {"b": 1, "c": 1}
    return lone


def test_it_travels_with_the_next_entries(leader: Lone) -> None:
    leader.propose(b"first")
    assert leader.acknowledge("b", 2) == []
    assert leader.applied[-1].data == b"first"
    assert commit_indexes(leader.propose(b"second")) == {"b": 2, "c": 2}
    assert leader.tick() == []


def test_it_waits_for_one_tick_at_most(leader: Lone) -> None:
    leader.propose(b"only")
    leader.acknowledge("b", 2)
    assert commit_indexes(leader.tick()) == {"b": 2, "c": 2}
    assert leader.tick() == []


def test_a_follower_that_has_forwarded_the_proposal_gets_it_at_once(leader: Lone) -> None:
    leader.say(ProposeRequest("c", "a", leader.term, (Proposal(1, b"forwarded"),)))
    leader.tick()
    assert commit_indexes(leader.acknowledge("b", 2)) == {"c": 2}


def test_a_read_brings_it_along(leader: Lone) -> None:
    leader.propose(b"written")
    leader.acknowledge("b", 2)
    leader.node.read_index(1)
    assert commit_indexes(leader.run()) == {"b": 2, "c": 2}


def test_a_membership_change_does_not_wait(leader: Lone) -> None:
    leader.node.change_membership(1, MembershipChange(add_learners=(("d", "its address"),)))
    leader.run()
    assert commit_indexes(leader.acknowledge("b", 2)) == {"b": 2, "c": 2}
