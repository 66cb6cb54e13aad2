"""The steps that create bot.db and bring it up to date, when the bot opens it.

A release gets a new version also if only the JSON documents change, so that earlier releases refuse the file.
A released step never changes, and so it uses no class of the bot.

Two conversions need the nodes and a user's session, so they cannot run at the opening:

cluster_drafts.py          The drafts that 0.6.0 has stored in the cluster, when their student reads them.
adapters/web/retention.py  The end of a session from before version 13, in the background.

bot/state/DESIGN.md, under "Migrations", also lists the old forms that cannot be converted.
"""

import sqlite3
from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager
from typing import Final

from bot.state.migrations import tables
from bot.state.migrations.chats import convert_chats
from bot.state.migrations.messages import (
    convert_quiz_pages,
    convert_unfinished_replies,
    note_proofs,
    note_turns,
)

type Change = str | Callable[[sqlite3.Connection], None]
"""SQL statements, or a function that converts documents."""

STEPS: Final[Mapping[int, Sequence[Change]]] = {
    5: [tables.CHATS],  # release 0.1.0
    6: [tables.TOPICS],  # 0.2.0
    7: [tables.ALERTS_AND_ERASURES],  # 0.3.0 and 0.4.0
    8: [tables.WEB_CHAT_AND_STANDBY],  # 0.5.0
    9: [tables.RESTORES],  # 0.6.0
    10: [tables.TIME_LIMITS],  # 0.7.0
    11: [],  # 0.8.0
    12: [],  # 0.9.0
    13: [
        "ALTER TABLE browser ADD COLUMN ends_at REAL",
        tables.LONG_BUTTONS,
        convert_chats,
        convert_quiz_pages,
        note_proofs,
        note_turns,
        convert_unfinished_replies,
    ],
}
"""By the version to which they lead."""


def migrate(database: sqlite3.Connection, transaction: Callable[[], AbstractContextManager[None]]) -> None:
    """Each step is one transaction, with its version. Raises DatabaseError for a file of another version."""
    found = _version(database)
    if found and found not in STEPS:
        raise sqlite3.DatabaseError(f"it was written by another version of Homeroom (schema {found})")
    for version in (each for each in STEPS if each > found):
        with transaction():
            if _version(database) < version:  # another bot that shares the file may have been faster
                take_step(database, version)


def take_step(database: sqlite3.Connection, version: int) -> None:
    for change in STEPS[version]:
        if isinstance(change, str):
            for statement in change.split(";"):
                database.execute(statement)
        else:
            change(database)
    database.execute(f"PRAGMA user_version={version}")


def _version(database: sqlite3.Connection) -> int:
    return int(database.execute("PRAGMA user_version").fetchone()[0])
