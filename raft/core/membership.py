"""The members of the cluster, the quorums that they form, and the history of both in the log.

Any two majorities share a node, and the proofs of the paper rest on that. During joint consensus a majority
of the old and a majority of the new voters must agree (paper §6, thesis §4.3), so every decision shares a
node with every majority of either.
"""

import json
from bisect import bisect_left, bisect_right
from collections.abc import Container, Iterable, Mapping
from dataclasses import dataclass, replace

from raft.core.types import Entry, EntryKind, Index, LocalMistake, LogStore, NodeId


@dataclass(frozen=True, slots=True)
class Membership:
    """The data of a MEMBERSHIP entry, and part of every snapshot.

    While `outgoing` is not empty, the cluster is in joint consensus between `outgoing` and `voters`.
    `learners` receive the log but do not vote. All fields are sorted, so that equal memberships have equal
    encodings.
    """

    voters: tuple[NodeId, ...] = ()
    outgoing: tuple[NodeId, ...] = ()
    learners: tuple[NodeId, ...] = ()
    addresses: tuple[tuple[NodeId, str], ...] = ()

    @property
    def is_joint(self) -> bool:
        return bool(self.outgoing)

    @property
    def electors(self) -> tuple[NodeId, ...]:
        """All nodes whose votes count."""
        return tuple(sorted({*self.voters, *self.outgoing})) if self.outgoing else self.voters

    @property
    def members(self) -> tuple[NodeId, ...]:
        """All nodes that receive the log."""
        return tuple(sorted({*self.voters, *self.outgoing, *self.learners}))

    def changed(self, change: MembershipChange) -> Membership:
        """The membership to append for `change`: a joint one if the voters change. Raises ValueError if the
        change is empty, names a node twice, does not fit this membership or leaves no voter, or if this
        membership is joint."""
        added = [node for node, _ in change.add_learners]
        named = [*added, *change.promote, *change.remove]
        if self.is_joint or not named or len(set(named)) < len(named) or not all(named):
            raise ValueError(f"{change} is not a single change of {self}")
        if not (
            set(added).isdisjoint(self.members)
            and set(change.promote) <= set(self.learners)
            and set(change.remove) <= set(self.members)
        ):
            raise ValueError(f"{change} does not apply to {self}")
        voters = tuple(sorted({*self.voters, *change.promote} - {*change.remove}))
        if not voters:
            raise ValueError(f"{change} leaves no voters")
        changed = Membership(
            voters,
            outgoing=self.voters if voters != self.voters else (),
            learners=tuple(sorted({*self.learners, *added} - {*change.promote, *change.remove})),
        )
        return changed._with_addresses({**dict(self.addresses), **dict(change.add_learners)})

    def final(self) -> Membership:
        """The membership that follows this joint one."""
        return Membership(self.voters, learners=self.learners)._with_addresses(dict(self.addresses))

    def _with_addresses(self, addresses: dict[NodeId, str]) -> Membership:
        known = [(member, addresses[member]) for member in self.members if member in addresses]
        return replace(self, addresses=tuple(known))

    def encode(self) -> bytes:
        return json.dumps(
            {
                "voters": self.voters,
                "outgoing": self.outgoing,
                "learners": self.learners,
                "addresses": dict(self.addresses),
            },
            separators=(",", ":"),
            sort_keys=True,
        ).encode()

    @classmethod
    def decode(cls, data: bytes) -> Membership:
        """Raises ValueError if `data` is not an encoded membership."""
        try:
            fields = json.loads(data)
            return cls(
                _node_ids(fields["voters"]),
                _node_ids(fields["outgoing"]),
                _node_ids(fields["learners"]),
                tuple(sorted((str(node), str(at)) for node, at in fields["addresses"].items())),
            )
        except (KeyError, TypeError, AttributeError, UnicodeDecodeError) as error:
            raise ValueError(f"not a membership: {error}") from error


@dataclass(frozen=True, slots=True)
class MembershipChange:
    """A change in one step: new learners (id, address), learners to promote to voters, and members to
    remove."""

    add_learners: tuple[tuple[NodeId, str], ...] = ()
    promote: tuple[NodeId, ...] = ()
    remove: tuple[NodeId, ...] = ()


def _node_ids(value: object) -> tuple[NodeId, ...]:
    if not isinstance(value, list) or not all(isinstance(node, str) for node in value):
        raise TypeError("expected a list of node ids")
    return tuple(sorted(set(value)))


@dataclass(frozen=True, slots=True)
class Majority:
    voters: tuple[NodeId, ...]

    def agrees(self, nodes: Container[NodeId]) -> bool:
        """Whether more than half of the voters are in `nodes`, which may contain other nodes."""
        agreeing = sum(voter in nodes for voter in self.voters)
        return 2 * agreeing > len(self.voters)

    def reached(self, values: Mapping[NodeId, int]) -> int:
        """The largest value that more than half of the voters have reached. `values` contains every voter."""
        ascending = sorted([values[voter] for voter in self.voters])
        return ascending[(len(ascending) - 1) // 2]


@dataclass(frozen=True, slots=True)
class Joint:
    incoming: Majority
    outgoing: Majority

    def agrees(self, nodes: Container[NodeId]) -> bool:
        return self.incoming.agrees(nodes) and self.outgoing.agrees(nodes)

    def reached(self, values: Mapping[NodeId, int]) -> int:
        return min(self.incoming.reached(values), self.outgoing.reached(values))


def quorum_of(membership: Membership) -> Majority | Joint:
    """A membership without voters never agrees."""
    if membership.is_joint:
        return Joint(Majority(membership.voters), Majority(membership.outgoing))
    return Majority(membership.voters)


class MembershipHistory:
    """The memberships in the log. The latest one is in force, committed or not (paper §6); if it is
    truncated, the one before it is again.

    `_memberships[0]` is in force at the log's base, `_memberships[i + 1]` from `_indexes[i]` on.
    """

    __slots__ = (
        "_base_index",
        "_indexes",
        "_memberships",
        "latest",
        "latest_index",
        "quorum",
    )

    def __init__(self, store: LogStore) -> None:
        """Raises LocalMistake if a stored entry contains no membership."""
        base = store.base()
        self._base_index = base.index
        self._indexes: list[Index] = []
        self._memberships: list[Membership] = [base.membership]
        self.latest: Membership
        self.latest_index: Index
        self.quorum: Majority | Joint
        try:
            self.append(store.membership_entries())
        except ValueError as error:
            raise LocalMistake(f"invalid entry in the log: {error}") from error
        self._take_latest()

    def append(self, entries: Iterable[Entry]) -> None:
        """Record the memberships among newly appended entries. Raises ValueError if one cannot be decoded."""
        kind = EntryKind.MEMBERSHIP
        for entry in [entry for entry in entries if entry.kind is kind]:
            self._memberships.append(Membership.decode(entry.data))
            self._indexes.append(entry.index)
            self._take_latest()

    def truncate(self, index: Index) -> None:
        """The entries from `index` on were removed."""
        keep = bisect_left(self._indexes, index)
        if keep < len(self._indexes):
            del self._indexes[keep:], self._memberships[keep + 1 :]
            self._take_latest()

    def at(self, index: Index) -> Membership:
        """The membership in force at `index`, which must not be before the base."""
        return self._memberships[bisect_right(self._indexes, index)]

    def compact(self, index: Index) -> None:
        """The log now starts after `index`."""
        gone = bisect_right(self._indexes, index)
        del self._indexes[:gone], self._memberships[:gone]
        self._base_index = index
        self.latest_index = max(self.latest_index, index)

    def restore(self, index: Index, membership: Membership) -> None:
        """The log is now empty and starts after `index`, where `membership` is in force."""
        self._indexes.clear()
        self._memberships = [membership]
        self._base_index = index
        self._take_latest()

    def _take_latest(self) -> None:
        self.latest = self._memberships[-1]
        self.latest_index = self._indexes[-1] if self._indexes else self._base_index
        self.quorum = quorum_of(self.latest)
