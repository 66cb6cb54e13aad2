"""The live view as lines of text, for a terminal or a log."""

import json
from collections.abc import Iterator, Mapping
from typing import Final

from cachetools import FIFOCache

from lms_cluster.watch.incident import clock_time
from lms_cluster.watch.recording import Event

ENTRIES_SHOWN: Final = 5
"""In one second; of more, only their number is shown."""
ENTRIES_REMEMBERED: Final = 1_000


class TextView:
    def __init__(self, names: Mapping[int, str]) -> None:
        """`names`: the nodes' ids by number."""
        self._names = dict(names)
        self._states: dict[int, Event] = {}
        self._labels = FIFOCache[int, str](ENTRIES_REMEMBERED)
        """Of entries that are not committed yet, by index."""
        self._committed = 0
        self._refused = 0
        """The newest such entry: each node reports it."""

    def lines(self, line: str) -> Iterator[str]:
        """What has changed with this event, which is in JSON."""
        event: Event = json.loads(line)
        for sentence in self._sentences(event):
            yield f"{clock_time(event['at'])}.{int(event['at'] * 10) % 10}  {sentence}"

    def _sentences(self, event: Event) -> Iterator[str]:
        match event["kind"]:
            case "baseline":
                yield from self._begin(event)
            case "state":
                yield from self._change(event)
            case "entry":
                if event["index"] > self._committed:
                    self._labels[event["index"]] = event["label"]
            case "refused" if event["index"] > self._refused:
                yield from self._refuse(event["index"])
            case "truncate":
                yield f"{self._name(event['node'])} removes its entries from {event['from']} on"
            case "message" if event.get("granted") and event["type"] == "vote":
                voter, candidate = self._name(event["from"]), self._name(event["to"])
                yield f"{voter} votes for {candidate} in term {event['term']}"
            case "link":
                what = "is cut" if event["cut"] else "works again"
                yield f"the link between {self._name(event['from'])} and {self._name(event['to'])} {what}"
            case "action":
                target = "" if event["node"] is None else f" {self._name(event['node'])}"
                yield f"{event['action']}{target}: {event['expected']}"
            case "rate":
                yield from self._commit(event)

    def _begin(self, event: Event) -> Iterator[str]:
        """A baseline also comes later, such as after a node was removed."""
        if not self._committed:
            self._committed = self._refused = max((state["commit"] for state in event["nodes"]), default=0)
        for state in event["nodes"]:
            yield from self._change(state)

    def _change(self, state: Event) -> Iterator[str]:
        before = self._states.get(state["node"])
        self._states[state["node"]] = state
        self._names[state["node"]] = state["name"]
        shown = ("role", "term", "leader", "pre_vote")
        if before is None or any(before[key] != state[key] for key in shown):
            yield _position(state, self._names.get(state["leader"], ""))

    def _refuse(self, index: int) -> Iterator[str]:
        """Says it together with the commit, if that is not printed yet."""
        self._refused = index
        if index in self._labels:
            self._labels[index] = f"refused: {self._labels[index]}"
        elif self._committed:
            yield f"entry {index} is refused by the classroom"

    def _commit(self, rate: Event) -> Iterator[str]:
        """The entries that were committed since the last second."""
        before = self._committed
        self._committed = max([before, *(state["commit"] for state in self._states.values())])
        count = self._committed - before
        indexes = [index for index in sorted(self._labels) if index <= self._committed]
        labels = [(index, self._labels.pop(index)) for index in indexes]
        if not before:
            return  # these were committed before the view began
        if count <= ENTRIES_SHOWN:
            for index, label in labels:
                yield f"entry {index} is committed: {label}"
        else:
            yield f"{count} entries are committed, up to {self._committed}{_latency(rate)}"

    def _name(self, node: int) -> str:
        return self._names.get(node, f"node {node}")


def _position(state: Event, leader: str = "") -> str:
    """What the node is doing."""
    name, term = state["name"], state["term"]
    match state["role"]:
        case "leader":
            return f"{name} leads in term {term}"
        case "candidate" if state["pre_vote"]:
            return f"{name} hears no leader, and asks whether it could win an election"
        case "candidate":
            return f"{name} asks for votes in term {term}"
        case "stopped" | "unreachable" as role:
            return f"{name} is {role}"
        case role:
            whose = f" of {leader}" if leader else ""
            return f"{name} is a {role}{whose} in term {term}"


def _latency(rate: Event) -> str:
    if rate["p50"] is None:
        return ""
    return f"; half of the writes took at most {1000 * rate['p50']:.0f} ms, 95 % {1000 * rate['p95']:.0f} ms"
