"""Prints a line for each running exam and near deadline in a node's database.

An upgrade runs this on a machine whose release cannot be asked for them. So it needs only the standard
library, and skips the tables that an earlier release lacks.
"""

import sqlite3
import sys
import time
from collections.abc import Iterator
from contextlib import closing

MINUTE_MS = 60_000
NEAR_MS = 120 * MINUTE_MS
_RUNNING = """SELECT title, count(*) FROM attempt JOIN assignment ON assignment.number = attempt.assignment
    WHERE ended_ms = 0 AND deadline_ms > :now GROUP BY assignment.number"""
_DATES = (
    ("is due", "SELECT number, due_ms FROM assignment"),
    ("closes", "SELECT number, cutoff_ms FROM assignment WHERE cutoff_ms > due_ms"),
    ("opens with a time limit", "SELECT number, opens_ms FROM assignment WHERE limit_minutes"),
    ("is due for a section", "SELECT assignment, due_ms FROM section_due"),
    ("is due for a student with an extension", "SELECT assignment, due_ms FROM extension"),
    ("ends its peer review", "SELECT number, reviews_until_ms FROM assignment"),
    ("ends its ratings of teammates", "SELECT number, ratings_due_ms FROM assignment"),
)
_NEAR = """WITH dates(item, at_ms) AS ({}) SELECT title, min(at_ms) FROM dates
    JOIN assignment ON number = item
    WHERE withdrawn_ms IS NULL AND at_ms BETWEEN :now AND :now + :near GROUP BY item"""


def warnings(database: sqlite3.Connection, now_ms: int) -> Iterator[str]:
    def rows(query: str) -> list[tuple[str, int]]:
        try:
            return database.execute(query, {"now": now_ms, "near": NEAR_MS}).fetchall()
        except sqlite3.OperationalError as error:
            if not str(error).startswith("no such"):
                raise
            return []

    for title, count in rows(_RUNNING):
        yield f"{title!r} is being written with a time limit, by {count} of the students"
    for event, dates in _DATES:
        for title, at_ms in rows(_NEAR.format(dates)):
            yield f"{title!r} {event} in {(at_ms - now_ms) // MINUTE_MS} min"


if __name__ == "__main__":
    with closing(sqlite3.connect(f"file:{sys.argv[1]}?mode=ro", uri=True)) as opened:
        for warning in warnings(opened, int(time.time() * 1000)):
            print(warning)
