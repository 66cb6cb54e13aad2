"""The checksums of the rows of raft.db, and the statements that read and write its tables.

The checksum (CRC-32C) of an entry continues that of the previous entry. So a corrupted, missing, misplaced or
outdated entry breaks the chain at its index.

entries   The log. Rows up to the base's index are compacted entries: they are ignored, and deleted later.
head      A single row: the hard state, the base, the end of the log, and the ids of the node and the cluster.
          Without the end, a page that fell back to an older version would only make the log look shorter.
evidence  At most one row, with a `raft.Evidence`.
"""

import json
import struct
from dataclasses import astuple
from typing import Final

from google_crc32c import extend

from raft import (
    Acknowledgement,
    ClusterId,
    Evidence,
    HardState,
    Index,
    NodeId,
    Term,
    TermSpan,
)

CHAIN_START: Final = 0
"""The checksum that the first entry continues."""

_ENTRY: Final = struct.Struct("<QQB")
_BASE: Final = struct.Struct("<QQI")
_HEAD: Final = struct.Struct("<QQI??")


def entry_crc(previous: int, term: Term, index: Index, kind: int, data: bytes) -> int:
    """`previous` is the checksum of the entry before."""
    crc: int = extend(extend(previous, _ENTRY.pack(term, index, kind)), data)
    return crc


def base_crc(index: Index, term: Term, chain_crc: int, membership: bytes) -> int:
    """`chain_crc` is the checksum of the entry at `index`, which the first entry after the base continues."""
    crc: int = extend(0, _BASE.pack(index, term, chain_crc) + membership)
    return crc


def head_crc(
    base: int, state: HardState, last_index: Index, last_crc: int, node_id: NodeId, cluster_id: ClusterId
) -> int:
    """Continues the checksum of the base, over the hard state, the end of the log and the ids."""
    # Without the flag, "no vote" and a vote for "" would be equal.
    fixed = _HEAD.pack(state.term, last_index, last_crc, state.synced, state.vote is not None)
    crc: int = extend(base, fixed + (state.vote or "").encode())
    if node_id or cluster_id:  # a migrated head has neither, and keeps its checksum
        crc = extend(crc, f"\0{node_id}\0{cluster_id.encode()}".encode())
    return crc


def encode_evidence(evidence: Evidence) -> tuple[bytes, int]:
    """The data, and its checksum."""
    data = json.dumps(astuple(evidence), separators=(",", ":")).encode()
    return data, extend(0, data)


def decode_evidence(data: bytes, crc: int) -> Evidence | None:
    """None if the checksum does not match."""
    if extend(0, data) != crc:
        return None
    acknowledgements, spans, diverged_at = json.loads(data)
    return Evidence(
        tuple(Acknowledgement(*each) for each in acknowledgements),
        tuple(TermSpan(*span) for span in spans),
        diverged_at,
    )


INSERT_ENTRY: Final = "INSERT INTO entries (log_index, term, kind, data, crc) VALUES (?, ?, ?, ?, ?)"
DELETE_FROM: Final = "DELETE FROM entries WHERE log_index >= ?"
DELETE_UP_TO: Final = "DELETE FROM entries WHERE log_index <= ?"
DELETE_ALL: Final = "DELETE FROM entries"
SELECT_SIZES: Final = (
    "SELECT log_index, length(data) FROM entries WHERE log_index <= ? ORDER BY log_index LIMIT ?"
)
SELECT_ENTRIES: Final = (
    "SELECT log_index, term, kind, data, crc FROM entries WHERE log_index >= ? AND log_index < ?"
    " ORDER BY log_index"
)
SELECT_CRC: Final = "SELECT crc FROM entries WHERE log_index = ?"

UPDATE_HEAD: Final = (
    "UPDATE head SET term = ?, vote = ?, synced = ?, last_index = ?, last_crc = ?, crc = ?, node_id = ?,"
    " cluster_id = ?"
)
UPDATE_BASE: Final = "UPDATE head SET base_index = ?, base_term = ?, base_chain_crc = ?, base_membership = ?"
SELECT_HEAD: Final = (
    "SELECT term, vote, synced, last_index, last_crc, crc, node_id, cluster_id,"
    " base_index, base_term, base_chain_crc, base_membership FROM head"
)

REPLACE_EVIDENCE: Final = "INSERT OR REPLACE INTO evidence (id, data, crc) VALUES (1, ?, ?)"
SELECT_EVIDENCE: Final = "SELECT data, crc FROM evidence"
