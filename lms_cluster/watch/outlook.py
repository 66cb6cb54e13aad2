"""What a cluster will do next, by the rules of Raft."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace
from typing import Self

from lms_cluster.watch.recording import Event

DOWN = frozenset({"stopped", "unreachable"})
ELECTION = "A node that reaches a majority will be elected within about a second."
Link = tuple[int, int]


@dataclass(frozen=True, slots=True)
class Situation:
    names: Mapping[int, str]
    """Of the nodes with a vote."""
    running: frozenset[int]
    leader: int | None
    cut: frozenset[Link]
    """The lower number first."""

    @classmethod
    def of(cls, states: Mapping[int, Event], cut: Collection[Link]) -> Self:
        voters = {node: state for node, state in states.items() if state["role"] != "learner"}
        leaders = [node for node, state in voters.items() if state["role"] == "leader"]
        return cls(
            {node: state["name"] for node, state in voters.items()},
            frozenset(node for node, state in voters.items() if state["role"] not in DOWN),
            max(leaders, key=lambda node: voters[node]["term"], default=None),
            frozenset(cut),
        )

    @property
    def majority(self) -> int:
        return len(self.names) // 2 + 1

    def reachable(self, node: int) -> frozenset[int]:
        """The running nodes that exchange messages with `node`, and itself."""
        return frozenset(
            other for other in self.running if (min(node, other), max(node, other)) not in self.cut
        )

    def can_lead(self, node: int) -> bool:
        return node in self.running and len(self.reachable(node)) >= self.majority

    def candidates(self) -> list[int]:
        return [node for node in sorted(self.running) if self.can_lead(node)]

    def without(self, node: int) -> Self:
        leader = None if node == self.leader else self.leader
        return replace(self, running=self.running - {node}, leader=leader)


def after_kill(before: Situation, node: int) -> str:
    after, name = before.without(node), before.names.get(node, "It")
    if before.leader != node:
        return _without_follower(after, name)
    if not after.candidates():
        return f"{name} led. {_no_majority(after)}"
    return (
        f"{name} led. One of the others will start an election within about a second, since the leader's "
        "heartbeats stop."
    )


def after_stop(before: Situation, node: int) -> str:
    after, name = before.without(node), before.names.get(node, "It")
    if before.leader != node:
        return _without_follower(after, name)
    if not after.candidates():
        return f"{name} leads. {_no_majority(after)}"
    return (
        f"{name} leads. Before it stops, it lets the node with the longest log start an election, "
        "so nobody waits for a timeout."
    )


def after_restart(before: Situation, node: int) -> str:
    after, name = replace(before, running=before.running | {node}), before.names.get(node, "It")
    if before.leader == node:
        return f"{name} hands over its leadership, stops, and returns as a follower of the new leader."
    if after.leader is not None and node in after.reachable(after.leader):
        leader = after.names[after.leader]
        return f"{name} returns as a follower, and the leader {leader} sends it the entries that it lacks."
    if after.candidates():
        return f"With {name} there is a majority again, so the nodes elect a leader within about a second."
    return f"{name} returns as a follower. {_no_majority(after)}"


def after_cut(before: Situation, links: Collection[Link]) -> str:
    after = replace(before, cut=before.cut | set(links))
    leader = after.leader
    if leader is None:
        return ELECTION if after.candidates() else _no_majority(after)
    name = after.names[leader]
    if not after.can_lead(leader):
        next_ = "The others elect a new one." if after.candidates() else _no_majority(after)
        return (
            f"The leader {name} no longer reaches a majority, so it steps down within about a second. {next_}"
        )
    lost = sorted(before.reachable(leader) - after.reachable(leader))
    if not lost:
        return f"Nothing changes: followers only talk in elections, and all of them still hear {name}."
    names = " and ".join(after.names[node] for node in lost)
    return (
        f"{names} will ask for votes in vain, because the others still hear the leader {name}. "
        "So the term stays the same."
    )


def after_heal(before: Situation, links: Collection[Link]) -> str:
    after = replace(before, cut=before.cut - set(links))
    if after.leader is None or not after.can_lead(after.leader):
        return ELECTION if after.candidates() else _no_majority(after)
    name = after.names[after.leader]
    back = sorted(after.reachable(after.leader) - before.reachable(after.leader))
    if not back:
        return f"Nothing changes: the followers hear the leader {name} as before."
    names = " and ".join(after.names[node] for node in back)
    return f"The leader {name} reaches {names} again, and replaces whatever differs from its own log there."


def during_load(before: Situation) -> str:
    if before.leader is None or not before.can_lead(before.leader):
        return "Nothing can be written: without a leader that reaches a majority, no entry is committed."
    name = before.names[before.leader]
    return (
        f"For five seconds, students open materials. The leader {name} appends an entry each time, and "
        f"commits it when {before.majority} of {len(before.names)} nodes have it on disk."
    )


def _without_follower(after: Situation, name: str) -> str:
    if after.leader is None:
        return ELECTION if after.candidates() else _no_majority(after)
    leader = after.names[after.leader]
    if after.can_lead(after.leader):
        return f"{leader} still leads a majority, so entries are committed as before. {name} gets them later."
    return (
        f"The leader {leader} no longer reaches a majority, so it commits nothing more and steps down within "
        "about a second."
    )


def _no_majority(after: Situation) -> str:
    return (
        f"Now no node reaches a majority ({after.majority}): nobody can be elected, and nothing is committed."
    )
