"""The steps that create raft.db and bring it up to date. `storage.log.schema` describes its tables.

No step changes an entry: the history hash covers its bytes, and all nodes must have the same ones. So each
command names its version of the rules, and `lms_cluster/classroom/old_logs/` keeps those rules.
"""

from typing import Final

from peewee import Database

from raft import UNKNOWN_CLUSTER, HardState, Membership
from storage.log.schema import CHAIN_START, base_crc, head_crc
from storage.sqlite import Schema


def _create_tables(database: Database) -> None:
    """Create the tables with the head of a new node: no term, no vote, no entries, not synced."""
    database.execute_sql(
        "CREATE TABLE entries (log_index INTEGER PRIMARY KEY, term INTEGER NOT NULL, kind INTEGER NOT NULL,"
        " data BLOB NOT NULL, crc INTEGER NOT NULL)"
    )
    database.execute_sql(
        "CREATE TABLE head (id INTEGER PRIMARY KEY CHECK (id = 1), term INTEGER NOT NULL, vote TEXT,"
        " last_index INTEGER NOT NULL, last_crc INTEGER NOT NULL, crc INTEGER NOT NULL,"
        " synced INTEGER NOT NULL DEFAULT 0, base_index INTEGER NOT NULL DEFAULT 0,"
        " base_term INTEGER NOT NULL DEFAULT 0, base_chain_crc INTEGER NOT NULL DEFAULT 0,"
        " base_membership BLOB NOT NULL DEFAULT x'')"
    )
    members = Membership().encode()
    base = base_crc(0, 0, CHAIN_START, members)
    crc = head_crc(base, HardState(synced=False), 0, CHAIN_START, "", UNKNOWN_CLUSTER)
    database.execute_sql(
        "INSERT INTO head (id, term, last_index, last_crc, crc, base_chain_crc, base_membership)"
        " VALUES (1, 0, 0, ?, ?, ?, ?)",
        (CHAIN_START, crc, CHAIN_START, members),
    )


def _add_ids(database: Database) -> None:
    """The node records them when it starts."""
    database.execute_sql("ALTER TABLE head ADD COLUMN node_id TEXT NOT NULL DEFAULT ''")
    database.execute_sql("ALTER TABLE head ADD COLUMN cluster_id TEXT NOT NULL DEFAULT ''")


def _add_evidence(database: Database) -> None:
    database.execute_sql(
        "CREATE TABLE evidence (id INTEGER PRIMARY KEY CHECK (id = 1), data BLOB NOT NULL,"
        " crc INTEGER NOT NULL)"
    )


SCHEMA: Final = Schema(
    first_version=2,  # release 0.1.0
    create=_create_tables,
    migrations=(
        _add_ids,  # 0.2.0
        _add_evidence,  # 0.3.0
    ),
)
