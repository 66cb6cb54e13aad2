""" "What happened at 10:42?": the records of all nodes around a time, and a summary in a few sentences."""

import time
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Final

import grpc

from lms_cluster.node.incidents import read_incidents
from lms_cluster.watch.collector import Access, Numbers
from lms_cluster.watch.recording import Event
from protos import lms_pb2 as lms

BEFORE_SECONDS: Final = 60.0
AFTER_SECONDS: Final = 120.0
ANSWER_SECONDS: Final = 2.0
SENTENCES: Final[Mapping[str, str]] = {
    "started": "{name} started {detail}",
    "stopped": "{name} stopped",
    "failed": "{name} ended: {detail}",
    "leader_lost": "{name} no longer heard the leader {peer}",
    "candidate": "{name} started an election for term {term} {detail}",
    "leader": "{name} became the leader of term {term}",
    "follower": "{name} followed the leader {peer} in term {term}",
    "stepped_down": "{name} no longer led",
    "peer_lost": "the leader {name} got no replies from {peer}",
    "peer_back": "the leader {name} got replies from {peer} again",
    "members": "{name} learned of a change: the voters are {detail}",
    "snapshot_sent": "the leader {name} sent a snapshot to {peer}",
    "older_copy": "{name} learned that it has an older copy of its data, and lost its vote",
    "snapshot_installed": "{name} replaced its state by a snapshot",
    "alarm": "alarm on {name}: {detail}",
    "alarm_ended": "end of an alarm on {name}: {detail}",
}
"""The sentence for each kind of Incident."""


@dataclass(frozen=True, slots=True)
class Records:
    """`folders` are the nodes' data folders, for the records of nodes on this machine that do not answer."""

    access: Access
    folders: Mapping[str, Path]

    def around(self, at: float) -> Event:
        """The events around a time in Unix seconds, with their summary: the page's reply to /incident."""
        begin, end = at - BEFORE_SECONDS, at + AFTER_SECONDS
        events, missing = self._read(end)
        inside = [event for event in events if event["at"] >= begin]
        summary = _summary(inside) or [_nothing(events)]
        if missing:
            summary.append(f"The record of {' and '.join(missing)} is missing, because it does not answer.")
        return {"from": begin, "to": end, "events": inside, "summary": summary}

    def _read(self, end: float) -> tuple[list[Event], list[str]]:
        """All events before `end`, and the nodes without a record."""
        numbers, until_ms = Numbers(list(self.access.addresses)), int(end * 1000)
        events: list[Event] = []
        missing: list[str] = []
        with ThreadPoolExecutor(len(numbers.by_id)) as threads:
            records = threads.map(lambda node_id: self._record(node_id, until_ms), numbers.by_id)
            for (node_id, number), record in zip(numbers.by_id.items(), records, strict=True):
                if record is None:
                    missing.append(node_id)
                events += [_event(node_id, number, incident) for incident in record or ()]
        return sorted(events, key=lambda event: float(event["at"])), missing

    def _record(self, node_id: str, until_ms: int) -> Sequence[lms.Incident] | None:
        request = lms.ListIncidentsRequest(until_ms=until_ms)
        with suppress(grpc.RpcError), self.access.stub(node_id) as stub:
            answer = stub.ListIncidents(request, timeout=ANSWER_SECONDS, metadata=self.access.metadata)
            return answer.incidents
        folder = self.folders.get(node_id)
        with suppress(OSError):
            return read_incidents(folder, until_ms) if folder and folder.exists() else None
        return None


def _event(node_id: str, number: int, incident: lms.Incident) -> Event:
    sentence = SENTENCES.get(incident.kind, "{name}: an event of a newer release")
    return {
        "at": incident.time_ms / 1000,
        "node": number,
        "name": node_id,
        "kind": incident.kind,
        "term": incident.term,
        "text": sentence.format(
            name=node_id, peer=incident.peer, term=incident.term, detail=incident.detail.rstrip(".")
        ).rstrip(),
    }


def _summary(events: Sequence[Event]) -> list[str]:
    """What a reader wants to know first: when there was no leader and why, who led next, and alarms."""
    sentences: list[tuple[float, str]] = []
    lost: Event | None = None
    leader = ""
    for event in events:
        at, text = event["at"], event["text"]
        if event["kind"] == "leader":
            leader = event["name"]
        match event["kind"]:
            case "stepped_down" if leader not in ("", event["name"]):
                pass  # a disconnected leader, which the others have replaced before
            case "leader_lost" | "stepped_down" if lost is None:
                lost = event
            case "leader" if lost is not None:
                seconds = at - lost["at"]
                elected = f"{event['name']} was elected in term {event['term']}, {seconds:.1f} s later"
                sentences.append((lost["at"], f"{lost['text']}. {elected}"))
                lost = None
            case "leader" | "started" | "stopped" | "failed" | "peer_lost" | "alarm" | "alarm_ended":
                sentences.append((at, text))
    if lost is not None:
        sentences.append((lost["at"], f"{lost['text']}. No node was elected in this time"))
    return [f"At {clock_time(at)}, {text}." for at, text in sorted(sentences)]


def _nothing(events: Sequence[Event]) -> str:
    if not events:
        return "The nodes have recorded nothing up to then."
    last = events[-1]
    day = time.strftime("%d %B, ", time.localtime(last["at"]))
    return f"Nothing happened. The last event before was on {day}{clock_time(last['at'])}: {last['text']}."


def clock_time(at: float) -> str:
    """ "10:42:07", in the time zone of this machine."""
    return time.strftime("%H:%M:%S", time.localtime(at))
