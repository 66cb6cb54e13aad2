"""A node that is started with an older copy of its disk: who notices, and what happens if nobody does."""

from dataclasses import replace

import pytest

from raft import (
    Acknowledgement,
    AppendEntries,
    AppendEntriesReply,
    CommittedEntry,
    Config,
    Entry,
    EntryKind,
    Evidence,
    HardState,
    InstallSnapshot,
    Membership,
    Message,
    Node,
    PeerMistake,
    RequestVote,
    RequestVoteReply,
    Role,
    Snapshot,
    TermSpan,
)
from tests.raft.core.disk import Disk, log_of_terms
from tests.raft.core.lone import Lone, only, vote_request

ABC = Membership(("a", "b", "c"))
MORE = (Acknowledgement("a", term=2, index=5, log_term=2),)
"""More than `older` has."""


def older(config: Config | None = None) -> Lone:
    lone = Lone(log=log_of_terms(1, 2, 2), term=2, applied_index=1, config=config)
    lone.disk.is_older_copy = True
    return lone


def heartbeat(term: int, prev: tuple[int, int], known: tuple[Acknowledgement, ...] = ()) -> AppendEntries:
    return AppendEntries("b", "a", term, *prev, commit_index=0, acknowledgements=known)


def is_granted(lone: Lone, request: RequestVote) -> bool:
    (reply,) = only(RequestVoteReply, lone.say(request))
    return reply.vote_granted


# The node with the older copy


@pytest.mark.parametrize(
    "message",
    [
        heartbeat(2, (5, 2), MORE),
        heartbeat(3, (3, 2), MORE),
        RequestVote("b", "a", 3, 3, 2, pre_vote=True, acknowledgements=MORE),
        RequestVote("b", "a", 3, 3, 2, acknowledgements=MORE),
        RequestVoteReply("b", "a", 2, vote_granted=False, acknowledgements=MORE),
        heartbeat(4, (3, 2), (Acknowledgement("a", term=3, index=3, log_term=2),)),
        heartbeat(3, (3, 3), (Acknowledgement("a", term=2, index=2, log_term=1),)),
    ],
    ids=["same leader", "new leader", "pre-vote", "vote", "refused vote", "forgotten term", "outdated tail"],
)
def test_a_node_stops_voting_when_a_peer_shows_that_it_has_lost_entries(message: Message) -> None:
    lone = older()
    sent = lone.say(message)
    assert not lone.disk.hard_state().synced
    assert all(reply.unsynced_run for reply in only(AppendEntriesReply, sent))
    assert not any(reply.vote_granted for reply in only(RequestVoteReply, sent))
    assert not only(RequestVote, lone.tick(40))


def test_a_candidate_does_not_count_the_vote_that_shows_its_loss() -> None:
    lone = older()
    lone.run_for_office()
    lone.say(RequestVoteReply("b", "a", 3, vote_granted=True, acknowledgements=MORE))
    assert (lone.node.status().role, lone.node.status().synced) == (Role.FOLLOWER, False)


def test_a_vote_that_was_not_sent_yet_is_taken_back() -> None:
    lone = older()
    refusal = RequestVoteReply("c", "a", 2, vote_granted=False, acknowledgements=MORE)
    assert not lone.say(vote_request("b", 3, (3, 2)), refusal)


def test_what_it_still_has_and_what_others_have_acknowledged_is_no_loss() -> None:
    lone = older()
    lone.say(heartbeat(2, (9, 2), (Acknowledgement("a", 2, 3, 2), Acknowledgement("c", 2, 9, 2))))
    assert lone.node.status().synced


def test_after_a_start_it_votes_once_all_peers_have_spoken_or_the_time_is_up() -> None:
    config, request = Config("a", startup_ticks=5), vote_request("b", 3, (3, 2), pre_vote=True)
    heard, waited = older(config), older(config)
    assert not is_granted(heard, request)
    heard.say(RequestVoteReply("c", "a", 2, vote_granted=False))
    assert is_granted(heard, request)
    waited.tick(4)
    assert not is_granted(waited, request)
    waited.tick()
    assert is_granted(waited, request)


def test_after_a_start_it_does_not_win_a_pre_vote_before_the_last_peer_has_answered() -> None:
    lone = older(Config("a", startup_ticks=40))
    lone.campaign()
    assert not lone.say(RequestVoteReply("b", "a", 3, vote_granted=True, pre_vote=True))
    assert only(RequestVote, lone.say(RequestVoteReply("c", "a", 3, vote_granted=True, pre_vote=True)))


# Its peers


def test_a_leader_tells_everybody_which_committed_entries_each_member_has() -> None:
    lone = Lone(voters="abcde")
    lone.lead()
    lone.propose(b"x", b"y")
    lone.acknowledge("b", 3)
    lone.acknowledge("c", 2)
    lone.acknowledge("d", 1)
    # Entry 3 is not committed, so a later leader may rightly remove it from b.
    expected = tuple(
        Acknowledgement(name, 1, index, 1) for name, index in zip("abcd", (2, 2, 2, 1), strict=True)
    )
    told = {append.to: append.acknowledgements for append in only(AppendEntries, lone.tick(2))}
    assert told == dict.fromkeys("bcde", expected)


def test_a_node_passes_on_the_newest_that_it_has_heard_also_after_a_restart() -> None:
    lone = older()
    lone.say(heartbeat(2, (3, 2), (Acknowledgement("c", 2, 9, 2), Acknowledgement("stranger", 2, 9, 2))))
    lone.say(heartbeat(3, (3, 2), (Acknowledgement("c", 3, 4, 2),)))
    lone.node = Node(lone.config, lone.disk, 1, lone.random, lone.node.evidence)
    sent = [*only(RequestVoteReply, lone.say(vote_request("b", 3))), *only(RequestVote, lone.campaign())]
    assert {message.acknowledgements for message in sent} == {(Acknowledgement("c", 3, 9, 2),)}


def test_a_candidate_asks_for_votes_with_what_it_has_learned_in_the_pre_vote() -> None:
    lone, known = older(), (Acknowledgement("c", 2, 9, 2),)
    lone.campaign()
    sent = lone.say(RequestVoteReply("b", "a", 3, True, pre_vote=True, acknowledgements=known))
    assert [request.acknowledgements for request in only(RequestVote, sent)] == [known, known]


@pytest.mark.parametrize("acknowledgement", [Acknowledgement("a", 2, 0, 1), Acknowledgement("a", 2, 9, 3)])
def test_an_impossible_acknowledgement_is_a_mistake_of_the_peer(acknowledgement: Acknowledgement) -> None:
    with pytest.raises(PeerMistake):
        older().node.step(heartbeat(2, (3, 2), (acknowledgement,)))


# When it is too late


def test_the_node_with_the_lost_entries_neither_takes_a_vote_away_nor_gets_one() -> None:
    lone = Lone(log=log_of_terms(1, 2, 2, 3), term=3, applied_index=4)
    assert not is_granted(lone, RequestVote("b", "a", 5, 9, 4, acknowledgements=MORE))
    assert lone.node.status().synced


def test_a_node_that_follows_a_leader_keeps_its_vote_whatever_a_candidate_knows() -> None:
    lone = older()
    lone.follow("c", 2, (3, 2))
    lone.say(RequestVote("b", "a", 3, 9, 2, pre_vote=True, acknowledgements=MORE))
    assert lone.node.status().synced


def test_a_loss_that_may_be_of_another_history_takes_no_vote_away_until_its_witness_answers() -> None:
    lone, ahead = older(Config("a", startup_ticks=40)), CommittedEntry(5, 2)
    lone.tick(40)
    lone.say(RequestVote("b", "a", 3, 5, 2, pre_vote=True, acknowledgements=MORE, committed=ahead))
    assert lone.node.status().synced
    assert not is_granted(lone, vote_request("c", 3, (3, 2), pre_vote=True))
    lone.say(RequestVoteReply("b", "a", 2, False, pre_vote=True, acknowledgements=MORE, committed=ahead))
    assert not lone.node.status().synced


def test_requests_from_another_history_do_not_keep_a_restarted_node_from_voting() -> None:
    disk = Disk(HardState(2), log_of_terms(1, 1, 1, 2, 2, 2)[4:], base=Snapshot(4, 2, ABC))
    lone = Lone(config=Config("a", startup_ticks=40), disk=disk, applied_index=6)
    lost = CommittedEntry(5, 1)
    records = (Acknowledgement("a", 1, 5, 1),)
    for _ in range(3):
        lone.tick(20)
        lone.say(RequestVote("b", "a", 3, 5, 1, pre_vote=True, acknowledgements=records, committed=lost))
    assert is_granted(lone, vote_request("c", 3, (6, 2), pre_vote=True))


def with_lost_entries() -> Lone:
    """Entries 4 to 6 are of term 2, and committed. Up to 4 they are compacted."""
    log = log_of_terms(1, 1, 1, 2, 2, 2)[4:]
    return Lone(disk=Disk(HardState(2), log, base=Snapshot(4, 2, ABC)), applied_index=6)


OTHER = Entry(2, 5, EntryKind.COMMAND, b"of a second leader of term 2")


@pytest.mark.parametrize(
    ("message", "index"),
    [
        (heartbeat(3, (5, 3)), 5),
        (heartbeat(3, (2, 3)), 2),
        (heartbeat(3, (9, 1)), 6),
        (AppendEntries("b", "a", 3, 4, 2, 0, (Entry(3, 5, EntryKind.NOOP),)), 5),
        (replace(heartbeat(3, (900, 3)), compacted_terms=(TermSpan(4, 5, 2), TermSpan(6, 800, 3))), 6),
        (InstallSnapshot("b", "a", 3, Snapshot(800, 1, ABC)), 6),
        (replace(heartbeat(2, (5, 2)), prev_checksum=OTHER.checksum), 5),
        (AppendEntries("b", "a", 2, 4, 2, 0, (OTHER,)), 5),
    ],
    ids=["probe", "compacted", "beyond", "entry", "leader's compacted", "snapshot", "checksum", "same term"],
)
def test_a_node_whose_history_differs_from_the_leaders_keeps_it_and_takes_no_part(
    message: Message, index: int
) -> None:
    lone = with_lost_entries()
    log = lone.disk.log[:]
    assert not lone.say(message)
    assert lone.node.status().diverged_at == index
    snapshot = InstallSnapshot("b", "a", 9, Snapshot(900, 9, ABC))
    for node in (lone.node, Node(lone.config, lone.disk, 6, lone.random, lone.node.evidence)):
        lone.node = node
        assert not lone.say(snapshot, vote_request("c", 9, (900, 9))) + lone.tick(40)
    assert (lone.disk.log, lone.installed, lone.disk.hard_state()) == (log, [], HardState(2))


def test_a_leader_of_an_earlier_term_may_have_another_history() -> None:
    lone = with_lost_entries()
    assert lone.say(heartbeat(1, (5, 1)))
    assert not lone.node.status().diverged_at


def test_a_leader_probes_with_a_checksum_and_with_the_terms_that_it_has_compacted() -> None:
    log = log_of_terms(1, 1, 2, 2, 2, 3)
    lone = Lone(log=log, term=3, applied_index=5)
    for index in (3, 3, 4):
        lone.disk.compact(lone.node.compact(index))
    spans = (TermSpan(1, 2, 1), TermSpan(3, 4, 2))
    assert lone.node.evidence == Evidence(compacted_terms=spans)
    probe = only(AppendEntries, lone.lead())[0]
    assert (probe.prev_checksum, probe.compacted_terms) == (log[-1].checksum, spans)
