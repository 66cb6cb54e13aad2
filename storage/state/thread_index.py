"""The order and the words of threads, for lists and searches. Apply writes this index, but never reads it.

Triggers mark a thread whose posts change, by any version of the rules. The index has only the posts that all
readers of the thread see, so a held or hidden reply changes neither a list nor a search.
"""

from collections import defaultdict
from collections.abc import Iterable
from typing import Final

from peewee import Database

from protos import lms_pb2 as lms
from storage.sqlite import execute_many
from storage.state.unspaced_index import spaced

STALE: Final = -1
"""ListedThread.active_ms until the end of the transaction."""
_WATCHED: Final = (
    ("INSERT", "thread", "new.number", f"new.recipient != {lms.RECIPIENT_TUTOR}"),
    ("INSERT", "post", "new.thread", "new.number > 0 AND new.author IS NOT NULL"),
    (
        "UPDATE",
        "post",
        "new.thread",
        "new.author IS NOT NULL "
        "AND (new.text, new.state, new.posted_ms) != (old.text, old.state, old.posted_ms)",
    ),
    ("DELETE", "post", "old.thread", "old.author IS NOT NULL"),
    ("INSERT", "answer_rating", "new.thread", "new.doubted"),
    ("DELETE", "answer_rating", "old.thread", "old.doubted"),
    ("INSERT", "endorsement", "new.thread", "1"),
)
"""The event, the table, the thread's number, and the condition."""
_QUESTIONS: Final = """
SELECT t.number, text, posted_ms, state, recipient != ?
  OR EXISTS (SELECT 1 FROM answer_rating WHERE thread = t.number AND doubted)
  OR EXISTS (SELECT 1 FROM endorsement WHERE thread = t.number)
FROM listed_thread CROSS JOIN thread t USING (number) CROSS JOIN post p
WHERE active_ms = ? AND p.thread = t.number AND p.number = 0
"""
_REPLIES: Final = """
SELECT thread, text, posted_ms, state FROM post
WHERE thread IN (SELECT number FROM listed_thread WHERE active_ms = ?) AND number > 0 AND author IS NOT NULL
"""


def create(database: Database) -> None:
    database.execute_sql(
        "CREATE VIRTUAL TABLE thread_index USING fts5 (question, replies, "
        "tokenize=\"porter unicode61 remove_diacritics 2 categories 'L* N* Co M*'\")"
    )


def watch(database: Database, changes: Iterable[tuple[str, str, str, str]] = _WATCHED) -> None:
    """Creates the triggers."""
    for event, table, number, condition in changes:
        database.execute_sql(
            f"CREATE TRIGGER list_{table}_{event.lower()} AFTER {event} ON {table} WHEN {condition} "  # noqa: S608
            f"BEGIN INSERT OR REPLACE INTO listed_thread VALUES ({number}, {STALE}); END"
        )


def update(database: Database) -> None:
    """Indexes the marked threads again."""
    marked = database.execute_sql(_QUESTIONS, (lms.RECIPIENT_TUTOR, STALE)).fetchall()
    if not marked:
        return
    posts, times, words = defaultdict(list), [], []
    for number, *post in database.execute_sql(_REPLIES, (STALE,)):
        posts[number].append(post)
    for number, question, asked_ms, state, is_listed in marked:
        seen = {lms.POST_STATE_SHOWN}
        if state == lms.POST_STATE_HIDDEN:
            seen.add(lms.POST_STATE_PRIVATE)
        replies = [(text, at_ms) for text, at_ms, its in posts[number] if its in seen]
        if is_listed or replies:
            times.append((max([asked_ms, *(at_ms for _, at_ms in replies)]), number))
            words.append((number, spaced(question), spaced("\n".join(text for text, _ in replies))))
    execute_many(database, "DELETE FROM thread_index WHERE rowid = ?", [each[:1] for each in marked])
    execute_many(database, "INSERT INTO thread_index (rowid, question, replies) VALUES (?, ?, ?)", words)
    execute_many(database, "UPDATE listed_thread SET active_ms = ? WHERE number = ?", times)
    database.execute_sql("DELETE FROM listed_thread WHERE active_ms = ?", (STALE,))


def rebuild(database: Database) -> None:
    """Drops the words of erased posts, which are otherwise only marked as deleted."""
    update(database)
    database.execute_sql("INSERT INTO thread_index (thread_index) VALUES ('rebuild')")
