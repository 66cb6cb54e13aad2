"""Checks whether a history of operations is linearizable (Herlihy and Wing): each operation appears to take
effect at one instant between its invocation and its return.

Uses the search of Wing and Gong with Lowe's cache of visited states. An operation may come next if no
remaining operation returned before it was invoked. Objects are checked separately, which is sufficient."""

from collections.abc import Hashable, Sequence
from dataclasses import dataclass
from enum import Enum
from typing import Any, Final, Protocol


class Outcome(Enum):
    UNKNOWN = "unknown"


UNKNOWN: Final = Outcome.UNKNOWN
"""The output of an operation whose client got no definite result."""


@dataclass(frozen=True, slots=True)
class Operation:
    """An operation of one client. Times are in any unit, but from one clock. An operation that returns at the
    moment when another is invoked counts as concurrent.

    If the outcome is unknown, `returned_at` is None and `output` is UNKNOWN: the operation may take effect at
    any later time, or never. Omit reads without a result, and writes that were refused."""

    client: str
    invoked_at: float
    returned_at: float | None
    input: Any
    output: Any = UNKNOWN


class Model[Input, State: Hashable](Protocol):
    """The sequential behaviour of one object."""

    def key(self, input: Input) -> Hashable:  # noqa: A002 - the field of Operation
        """The object that the operation uses."""
        ...

    def initial(self, key: Any) -> State: ...

    def step(self, state: State, input: Input) -> tuple[State, object]:  # noqa: A002
        """Returns the new state and the output."""
        ...


@dataclass(frozen=True, slots=True)
class Violation:
    """No order explains the operations on `key`. `prefix` is the longest valid order found, and `stuck` an
    operation that cannot follow it."""

    key: Hashable
    operations: tuple[Operation, ...]
    prefix: tuple[Operation, ...]
    stuck: Operation

    def __str__(self) -> str:
        lines = [f"not linearizable: key {self.key!r}, {len(self.operations)} operations"]
        lines += [f"  ok     {_told(operation)}" for operation in self.prefix[-12:]]
        lines.append(f"  stuck  {_told(self.stuck)}")
        return "\n".join(lines)


def check(history: Sequence[Operation], model: Model[Any, Any]) -> Violation | None:
    """Returns the first object whose history is not linearizable, or None. Exponential in the number of
    concurrent operations per object, at worst."""
    by_key: dict[Hashable, list[Operation]] = {}
    for operation in history:
        by_key.setdefault(model.key(operation.input), []).append(operation)
    for key, operations in by_key.items():
        if (violation := _check_one(key, operations, model)) is not None:
            return violation
    return None


class _Event:
    """An invocation or a return, in a doubly linked list from which operations are temporarily removed."""

    __slots__ = ("bit", "following", "operation", "previous", "return_", "twin")

    def __init__(self, operation: Operation, bit: int) -> None:
        self.operation = operation
        self.bit = bit
        self.return_: _Event | None = None
        """The return that belongs to this invocation. None for returns, and for invocations without one."""
        self.twin = 0
        """If the outcome is unknown: the bit of the last such operation with the same input. That one was
        invoked earlier, so it can always take effect first."""
        self.previous: _Event | None = None
        self.following: _Event | None = None


def _check_one(key: Hashable, operations: Sequence[Operation], model: Model[Any, Any]) -> Violation | None:
    head, invocations = _events(operations)
    to_explain = sum(operation.returned_at is not None for operation in operations)
    state = model.initial(key)
    done = 0
    been: set[tuple[int, Hashable]] = set()
    path: list[tuple[_Event, Any]] = []
    best: tuple[Operation, ...] = ()
    stuck = operations[0]
    event = head.following
    while to_explain:
        assert event is not None, "a completed operation has a return in the list"
        if event in invocations:
            operation = event.operation
            after, output = model.step(state, operation.input)
            # An operation with an unknown outcome and no effect can be left out here.
            fits = after != state if operation.output is UNKNOWN else output == operation.output
            fits = fits and done & event.twin == event.twin
            if fits and path and path[-1][0].operation.output is UNKNOWN:
                # So can one whose effect this operation neither sees nor keeps.
                without, its_output = model.step(path[-1][1], operation.input)
                fits = without != after or (operation.output is not UNKNOWN and its_output != output)
            if fits and (place := (done | event.bit, after)) not in been:
                been.add(place)
                path.append((event, state))
                done, state = place
                to_explain -= operation.returned_at is not None
                _lift(event)
                event = head.following
            else:
                event = event.following
            continue
        if len(path) >= len(best):
            best, stuck = tuple(step.operation for step, _ in path), event.operation
        if not path:
            return Violation(key, tuple(operations), best, stuck)
        event, state = path.pop()
        done ^= event.bit
        to_explain += event.operation.returned_at is not None
        _put_back(event)
        event = event.following
    return None


def _events(operations: Sequence[Operation]) -> tuple[_Event, set[_Event]]:
    """Returns the head of the list, ordered by time, and the invocations."""
    timed: list[tuple[float, bool, int, _Event]] = []
    invocations: set[_Event] = set()
    for number, operation in enumerate(operations):
        invocation = _Event(operation, 1 << number)
        invocations.add(invocation)
        timed.append((operation.invoked_at, False, number, invocation))
        if operation.returned_at is not None:
            if operation.returned_at < operation.invoked_at:
                raise ValueError(f"returned before it was invoked: {operation}")
            invocation.return_ = _Event(operation, 0)
            timed.append((operation.returned_at, True, number, invocation.return_))
    timed.sort(key=lambda each: each[:3])
    head = last = _Event(operations[0], 0)
    unknown: list[_Event] = []
    for *_, event in timed:
        if event.operation.returned_at is None:
            twins = [each.bit for each in unknown if each.operation.input == event.operation.input]
            event.twin = twins[-1] if twins else 0
            unknown.append(event)
        last.following, event.previous = event, last
        last = event
    return head, invocations


def _lift(invocation: _Event) -> None:
    for event in (invocation, invocation.return_):
        if event is not None:
            assert event.previous is not None
            event.previous.following = event.following
            if event.following is not None:
                event.following.previous = event.previous


def _put_back(invocation: _Event) -> None:
    """Must run in the reverse order of `_lift`."""
    for event in (invocation.return_, invocation):
        if event is not None:
            assert event.previous is not None
            event.previous.following = event
            if event.following is not None:
                event.following.previous = event


def _told(operation: Operation) -> str:
    until = "…" if operation.returned_at is None else f"{operation.returned_at:.6g}"
    output = "?" if operation.output is UNKNOWN else repr(operation.output)
    return f"{operation.invoked_at:.6g}-{until} {operation.client}: {operation.input!r} → {output}"
