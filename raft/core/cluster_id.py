"""The id of a cluster, by which nodes of different clusters refuse each other."""

import json
from collections.abc import Collection
from dataclasses import dataclass
from typing import Final

from raft.core.types import Index, NodeId

RESTORED_AT: Final = "@"
"""In the number of a founder that begins with a backup, before the index of that backup."""
BEGINS_WITH: Final = "/"
"""In such a number, before a digest of the founder's first state. Release 0.5.0 did not record it."""


@dataclass(frozen=True, slots=True)
class ClusterId:
    """What a node knows of its cluster's id.

    Each founder is created on its own machine, without the others, so none of them can choose an id for all.
    Instead each draws a random number, and all numbers together are the id. A node starts with its own number
    and learns the others from its peers; a node that joins later learns all of them. Two nodes are of
    different clusters if they know different numbers of the same node, or different founders, or if their
    founders began with different states, or if one id replaces the other.
    """

    founders: tuple[NodeId, ...] = ()
    """Empty if unknown: version 0.1.0 did not record them."""
    numbers: tuple[tuple[NodeId, str], ...] = ()
    replaced: tuple[str, ...] = ()
    """The numbers that the cluster had before each recovery without a quorum."""

    def __bool__(self) -> bool:
        """Whether anything is known."""
        return bool(self.numbers)

    @property
    def restored_index(self) -> Index:
        """The last entry of the backup with which the cluster began; 0 if there is none."""
        indexes = (number.partition(RESTORED_AT)[2] for _node, number in self.numbers)
        return max((int(each) for each in indexes if each.isdecimal()), default=0)

    def is_among(self, numbers: Collection[str]) -> bool:
        return any(number in numbers for _node, number in self.numbers)

    def contradicts(self, other: ClusterId) -> bool:
        if self.is_among(other.replaced) or other.is_among(self.replaced):
            return True
        if len({number.partition(BEGINS_WITH)[2] for _node, number in self.numbers + other.numbers}) > 1:
            return True
        known = dict(self.numbers)
        return (bool(self.founders and other.founders) and self.founders != other.founders) or any(
            known.get(node, number) != number for node, number in other.numbers
        )

    def merged(self, other: ClusterId) -> ClusterId:
        """`other` must not contradict this id."""
        numbers = {**dict(self.numbers), **dict(other.numbers)}
        founders, replaced = self.founders or other.founders, self.replaced or other.replaced
        return ClusterId(founders, tuple(sorted(numbers.items())), replaced)

    def encode(self) -> str:
        """ASCII; empty if nothing is known."""
        if not self:
            return ""
        return json.dumps([self.founders, dict(self.numbers), *self.replaced], separators=(",", ":"))

    @classmethod
    def decode(cls, text: str) -> ClusterId:
        """Raises ValueError."""
        if not text:
            return cls()
        try:
            founders, numbers, *replaced = json.loads(text)
            if not all(isinstance(number, str) for number in replaced):
                raise ValueError("not a cluster id: a replaced number is no text")
            return cls(
                tuple(str(node) for node in founders),
                tuple(sorted((str(node), str(number)) for node, number in numbers.items())),
                tuple(replaced),
            )
        except (TypeError, AttributeError, RecursionError) as error:
            raise ValueError(f"not a cluster id: {error}") from error


UNKNOWN_CLUSTER: Final = ClusterId()
