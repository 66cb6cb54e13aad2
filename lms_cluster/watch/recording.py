"""The events of a cluster, the state that results from them, and a bounded recording of both.

Every event is a JSON object with `at`, in Unix seconds, and `kind`. A `baseline` has the whole state, so a
replay can start from any of them.
"""

import json
import time
from collections import deque
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from queue import Empty, Full, Queue
from threading import Lock
from typing import Any, Final

Event = dict[str, Any]

LOG_ENTRIES: Final = 50
"""Of each node, in a baseline."""
BASELINE_SECONDS: Final = 10.0
RECORDED_CHARACTERS_MAX: Final = 32 << 20
"""About an hour for three nodes."""
WAITING_EVENTS_MAX: Final = 5_000
"""For one follower."""


class Recording:
    """Can be used by several threads."""

    def __init__(self, cluster: str, controls: list[str], clock: Callable[[], float] = time.time) -> None:
        """`controls`: the actions that are possible."""
        self._cluster = cluster
        self._controls = controls
        self._clock = clock
        self._lock = Lock()
        self._states: dict[int, Event] = {}
        self._logs: dict[int, deque[Event]] = {}
        self._cut: set[tuple[int, int]] = set()
        self._followers: set[Follower] = set()
        self._events: deque[tuple[float, str, bool]] = deque()
        """When, the event as JSON, and whether it is a baseline."""
        self._characters = 0
        self._next_baseline = 0.0

    def publish(self, kind: str, /, at: float | None = None, **facts: object) -> None:
        event: Event = {"at": round(self._clock() if at is None else at, 6), "kind": kind, **facts}
        with self._lock:
            if self._clock() >= self._next_baseline:
                self._next_baseline = self._clock() + BASELINE_SECONDS
                self._record(self._baseline())
            self._update(event)
            line = self._record(event)
            for follower in self._followers:
                follower.add(line)

    def remove_nodes(self, remaining: set[int]) -> None:
        """Forgets nodes that do not belong to the cluster any more."""
        with self._lock:
            for node in self._states.keys() - remaining:
                del self._states[node]
                self._logs.pop(node, None)
            self._cut = {pair for pair in self._cut if remaining >= set(pair)}
            line = self._record(self._baseline())
            for follower in self._followers:
                follower.add(line)

    def states(self) -> Mapping[int, Event]:
        """The latest `state` of each node."""
        with self._lock:
            return dict(self._states)

    def cut_links(self) -> list[tuple[int, int]]:
        with self._lock:
            return sorted(self._cut)

    @contextmanager
    def followed(self) -> Iterator[Follower]:
        """From now on, the follower gets a baseline and then every event."""
        with self._lock:
            follower = Follower(self)
            follower.add(_line(self._baseline()))
            self._followers.add(follower)
        try:
            yield follower
        finally:
            with self._lock:
                self._followers.discard(follower)

    def between(self, begin: float, end: float) -> list[str]:
        """The recorded events as JSON. The first is the last baseline before `begin`, or the oldest one."""
        with self._lock:
            events = list(self._events)
        baselines = [place for place, (_, _, is_baseline) in enumerate(events) if is_baseline]
        earlier = [place for place in baselines if events[place][0] <= begin]
        first = earlier[-1] if earlier else next(iter(baselines), len(events))
        return [line for at, line, _ in events[first:] if at <= end]

    def restart(self, follower: Follower) -> str:
        """Replaces the follower's waiting events by a new baseline."""
        with self._lock:
            follower.clear()
            return _line(self._baseline())

    def _baseline(self) -> Event:
        return {
            "at": round(self._clock(), 6),
            "kind": "baseline",
            "cluster": self._cluster,
            "controls": self._controls,
            "nodes": [self._states[node] for node in sorted(self._states)],
            "logs": {str(node): list(entries) for node, entries in sorted(self._logs.items())},
            "links": [list(pair) for pair in sorted(self._cut)],
        }

    def _update(self, event: Event) -> None:
        match event["kind"]:
            case "state":
                self._states[event["node"]] = event
            case "entry":
                self._logs.setdefault(event["node"], deque(maxlen=LOG_ENTRIES)).append(event)
            case "refused":
                for entry in self._logs.get(event["node"], ()):
                    if entry["index"] == event["index"]:
                        entry["refused"] = True
            case "truncate":
                entries = self._logs.get(event["node"], deque())
                while entries and entries[-1]["index"] >= event["from"]:
                    entries.pop()
            case "link":
                pair = (min(event["from"], event["to"]), max(event["from"], event["to"]))
                (self._cut.add if event["cut"] else self._cut.discard)(pair)

    def _record(self, event: Event) -> str:
        line = _line(event)
        self._events.append((event["at"], line, event["kind"] == "baseline"))
        self._characters += len(line)
        while self._characters > RECORDED_CHARACTERS_MAX:
            self._characters -= len(self._events.popleft()[1])
        return line


class Follower:
    """Gets every event. One that is too slow gets a new baseline instead of the events that it has missed."""

    def __init__(self, recording: Recording) -> None:
        self._recording = recording
        self._events: Queue[str] = Queue(WAITING_EVENTS_MAX)
        self._is_behind = False

    def add(self, line: str) -> None:
        """Never blocks."""
        try:
            self._events.put_nowait(line)
        except Full:
            self._is_behind = True

    def next(self, seconds: float) -> str | None:
        """An event as JSON; None if there is none within `seconds`."""
        if self._is_behind:
            return self._recording.restart(self)
        try:
            return self._events.get(timeout=seconds)
        except Empty:
            return None

    def clear(self) -> None:
        while not self._events.empty():
            self._events.get_nowait()
        self._is_behind = False


def _line(event: Event) -> str:
    return json.dumps(event, separators=(",", ":"))
