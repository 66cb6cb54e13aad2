"""A small record of rare events on the node's disk, which answers "What happened at 10:42?" later.

Each event is a line of JSON. A separate thread appends it at once: so the record survives if the node is
killed, and a slow disk delays nothing. When a file is full, it replaces the file before it.
"""

import json
import time
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from queue import Full, Queue
from threading import Thread
from typing import Final

from google.protobuf.json_format import MessageToDict, ParseDict, ParseError

from protos.lms_pb2 import Incident
from raft import PeerProgress, ProgressState, Role, Status
from storage.files import exists

FILES: Final = ("incidents.1.jsonl", "incidents.jsonl")
"""The older one first."""
FILE_BYTES_MAX: Final = 256 << 10
"""About 3,000 events."""
WAITING_MAX: Final = 1_000
DETAIL_CHARACTERS_MAX: Final = 300
RETURNED_MAX: Final = 1_000
CLOSE_SECONDS: Final = 1.0
ENDS: Final = frozenset({"stopped", "failed"})


class IncidentLog:
    """Writes the incidents of one node to disk. `add` never waits. If the disk does not keep up, events are
    lost."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._waiting: Queue[Incident | None] = Queue(WAITING_MAX)
        self._thread = Thread(target=self._write_all, name="incidents", daemon=True)
        self._thread.start()

    def add(self, kind: str, term: int = 0, peer: str = "", detail: str = "") -> None:
        """Records an lms.v1.Incident. `detail` may contain a path, which may not be UTF-8."""
        incident = Incident(
            time_ms=time.time_ns() // 1_000_000,
            kind=kind,
            term=term,
            peer=peer,
            detail=detail[:DETAIL_CHARACTERS_MAX].encode(errors="replace").decode(),
        )
        with suppress(Full):
            self._waiting.put_nowait(incident)

    def close(self) -> None:
        """Writes what is left, unless the disk hangs."""
        with suppress(Full):
            self._waiting.put_nowait(None)
        self._thread.join(CLOSE_SECONDS)

    def _write_all(self) -> None:
        while (incident := self._waiting.get()) is not None:
            with suppress(OSError):  # such as a full disk, about which there is an alarm
                if incident.kind == "started" and self._has_crashed():
                    incident.detail = "after a crash or a kill"
                self._append(incident)

    def _has_crashed(self) -> bool:
        """A node that was killed could not record its end."""
        before = read_incidents(self._folder)
        return bool(before) and before[-1].kind not in ENDS

    def _append(self, incident: Incident) -> None:
        older, newest = (self._folder / name for name in FILES)
        line = json.dumps(MessageToDict(incident, preserving_proto_field_name=True), separators=(",", ":"))
        with newest.open("ab") as file:
            file.write(f"\n{line}".encode())  # the line before may have been cut off by a crash
            size = file.tell()
        if size > FILE_BYTES_MAX:
            newest.replace(older)


def read_incidents(folder: Path, until_ms: int = 0) -> list[Incident]:
    """The newest incidents, up to `until_ms` unless that is 0, oldest first. Raises OSError."""
    found = [incident for name in FILES for incident in _parse(folder / name)]
    return [incident for incident in found if not until_ms or incident.time_ms <= until_ms][-RETURNED_MAX:]


def _parse(file: Path) -> Iterator[Incident]:
    if not exists(file):
        return
    for line in file.read_bytes().splitlines():
        # Cut off, empty or corrupted.
        with suppress(ValueError, TypeError, RecursionError, ParseError):
            yield ParseDict(json.loads(line), Incident(), ignore_unknown_fields=True)


class StatusRecorder:
    """Records what has changed between two states of the Raft node."""

    def __init__(self, incidents: IncidentLog) -> None:
        self._incidents = incidents
        self._before: Status | None = None

    def update(self, status: Status) -> None:
        """Called once per tick."""
        before, self._before = self._before, status
        if before is None or status == before:
            return
        if (status.role, status.term, status.leader_id) != (before.role, before.term, before.leader_id):
            self._record_role(before, status)
        if status.membership != before.membership:
            members = status.membership
            learners = f"; learners: {' '.join(members.learners)}" if members.learners else ""
            self._incidents.add("members", status.term, detail=f"{' '.join(members.voters)}{learners}")
        if before.synced and not status.synced:
            self._incidents.add("older_copy", status.term)
        if status.first_index > before.last_index + 1:  # only a snapshot replaces the whole log
            self._incidents.add("snapshot_installed", status.term, status.leader_id or "")
        if status.peers and before.peers:
            known = {peer.node_id: peer for peer in before.peers}
            for peer in status.peers:
                if earlier := known.get(peer.node_id):
                    self._record_peer(status.term, earlier, peer)

    def _record_role(self, before: Status, status: Status) -> None:
        add, role, term = self._incidents.add, status.role, status.term
        is_transfer = status.campaigns_by_transfer > before.campaigns_by_transfer
        if before.role is Role.LEADER and role is not Role.LEADER:
            add("stepped_down", term)
        if before.role is Role.FOLLOWER and role is Role.CANDIDATE and before.leader_id and not is_transfer:
            add("leader_lost", before.term, before.leader_id)
        if role is Role.CANDIDATE and term > before.term:
            add("candidate", term, detail="because the leader asked for it" if is_transfer else "")
        elif role is Role.LEADER:
            add("leader", term)
        elif role is Role.FOLLOWER and status.leader_id:
            add("follower", term, status.leader_id)

    def _record_peer(self, term: int, before: PeerProgress, peer: PeerProgress) -> None:
        if peer.available != before.available and peer.synced and before.synced:
            self._incidents.add("peer_back" if peer.available else "peer_lost", term, peer.node_id)
        if peer.state is ProgressState.SNAPSHOT and before.state is not ProgressState.SNAPSHOT:
            self._incidents.add("snapshot_sent", term, peer.node_id)
