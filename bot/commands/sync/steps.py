"""The steps of a plan, and how the items of a folder are paired with those of the course."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Awaitable, Callable, Hashable, Iterable, Sequence
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import TypeVar

New = TypeVar("New")
Old = TypeVar("Old")


class Action(Enum):
    """In the order in which they are shown."""

    HIDE = auto()
    """A published material is withdrawn until its date."""
    CHANGE = auto()
    PUBLISH = auto()
    SCHEDULE = auto()
    WITHDRAW = auto()


@dataclass(frozen=True, slots=True)
class Step:
    action: Action
    name: str
    place: str
    """The file or the line that it comes from, for errors."""
    run: Callable[[str], Awaitable[object]]
    """Gets a request id."""
    details: Sequence[str] = ()


@dataclass(slots=True)
class Plan:
    changes: list[Step] = field(default_factory=list)
    withdrawals: list[Step] = field(default_factory=list)
    """Of what the course has and the folder lacks. They are confirmed separately."""
    left_out: list[str] = field(default_factory=list)


def paired(
    new: Sequence[New],
    old: Sequence[Old],
    keys_of_new: Callable[[New], Sequence[Hashable]],
    keys_of_old: Callable[[Old], Sequence[Hashable]],
) -> tuple[list[tuple[New, Old | None]], list[Old]]:
    """Each new item with its old one, and the old ones that remain.

    Items have several keys, the surest first. Equal first keys pair in order. Another key pairs only if no
    other item has it, and not if it is None.
    """
    new_keys, old_keys = dict(enumerate(map(keys_of_new, new))), dict(enumerate(map(keys_of_old, old)))
    pairs: dict[int, Old] = {}
    for rank in range(len(new_keys.get(0, ()))):
        olds = _by_key(old_keys.items(), rank)
        for key, news in _by_key(new_keys.items(), rank).items():
            if rank == 0 or (key is not None and len(news) == len(olds[key]) == 1):
                for one, other in zip(news, olds[key], strict=False):
                    pairs[one] = old[other]
                    del new_keys[one], old_keys[other]
    return [(each, pairs.get(place)) for place, each in enumerate(new)], [old[place] for place in old_keys]


def _by_key(items: Iterable[tuple[int, Sequence[Hashable]]], rank: int) -> dict[Hashable, list[int]]:
    places = defaultdict(list)
    for place, keys in items:
        places[keys[rank]].append(place)
    return places
