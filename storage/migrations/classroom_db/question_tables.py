"""What versions 8 to 12 of the schema added to the tables that version 13 replaces. It never changes."""

from collections.abc import Mapping
from typing import Final

from peewee import Database

from protos.lms_pb2 import RECIPIENT_TUTOR
from storage.state import thread_index

_ADDED: Final[Mapping[int, str]] = {
    8: """
ALTER TABLE query ADD COLUMN dismissed INTEGER NOT NULL DEFAULT 0;
ALTER TABLE query ADD COLUMN after_term INTEGER NOT NULL DEFAULT 0;
ALTER TABLE query ADD COLUMN conversation INTEGER NOT NULL DEFAULT 0;
ALTER TABLE query ADD COLUMN asker_only INTEGER NOT NULL DEFAULT 0;
CREATE INDEX query_conversation ON query (conversation);
CREATE TABLE answer_part (query INTEGER NOT NULL REFERENCES query, place INTEGER NOT NULL, question TEXT NOT
    NULL, abstained INTEGER NOT NULL, hint INTEGER NOT NULL, short_answer TEXT NOT NULL, citation_count
    INTEGER NOT NULL, PRIMARY KEY (query, place)) WITHOUT ROWID;
CREATE INDEX answer_part_abstained ON answer_part (abstained);
CREATE TABLE short_answer_slot (query INTEGER NOT NULL REFERENCES query, place INTEGER NOT NULL, slot BLOB
    NOT NULL, PRIMARY KEY (query, place)) WITHOUT ROWID;
CREATE INDEX short_answer_slot_place ON short_answer_slot (place);
""",
    9: """
ALTER TABLE query ADD COLUMN named INTEGER NOT NULL DEFAULT 0;
ALTER TABLE query ADD COLUMN corrected TEXT NOT NULL DEFAULT '';
ALTER TABLE query ADD COLUMN opened_id TEXT NOT NULL DEFAULT '';
ALTER TABLE query ADD COLUMN new_subject INTEGER NOT NULL DEFAULT 0;
CREATE TABLE time_request (query INTEGER NOT NULL REFERENCES query, assignment INTEGER NOT NULL REFERENCES
    assignment, requested_due_ms INTEGER NOT NULL, state INTEGER NOT NULL, replaces INTEGER NOT NULL DEFAULT
    0, decided_by TEXT REFERENCES user, granted_due_ms INTEGER, PRIMARY KEY (query));
CREATE INDEX time_request_assignment ON time_request (assignment);
CREATE INDEX time_request_decided_by ON time_request (decided_by);
CREATE TABLE question_file (query INTEGER NOT NULL REFERENCES query, place INTEGER NOT NULL, follow_up_place
    INTEGER, answer_place INTEGER, file_sha256 TEXT NOT NULL REFERENCES stored_file, name TEXT NOT NULL,
    media_type TEXT NOT NULL, PRIMARY KEY (query, place)) WITHOUT ROWID;
CREATE INDEX question_file_file_sha256 ON question_file (file_sha256);
""",
    11: """
ALTER TABLE query ADD COLUMN quotes_grade INTEGER NOT NULL DEFAULT 0;
ALTER TABLE answer_citation ADD COLUMN marks TEXT NOT NULL DEFAULT '';
""",
    12: """
ALTER TABLE query ADD COLUMN study INTEGER NOT NULL DEFAULT 0;
ALTER TABLE query ADD COLUMN study_ids TEXT NOT NULL DEFAULT '';
ALTER TABLE query ADD COLUMN for_class INTEGER NOT NULL DEFAULT 0;
ALTER TABLE query ADD COLUMN shows_name INTEGER NOT NULL DEFAULT 0;
ALTER TABLE query ADD COLUMN subject_id TEXT NOT NULL DEFAULT '';
ALTER TABLE query ADD COLUMN pinned INTEGER NOT NULL DEFAULT 0;
ALTER TABLE query ADD COLUMN closed_by_asker INTEGER NOT NULL DEFAULT 0;
ALTER TABLE query ADD COLUMN merged_into INTEGER NOT NULL DEFAULT 0;
ALTER TABLE query ADD COLUMN state INTEGER NOT NULL DEFAULT 1;
ALTER TABLE query ADD COLUMN edited_ms INTEGER NOT NULL DEFAULT 0;
CREATE INDEX query_subject_id ON query (subject_id);
CREATE INDEX query_pinned ON query (pinned);
ALTER TABLE follow_up ADD COLUMN author TEXT REFERENCES user;
ALTER TABLE follow_up ADD COLUMN shows_name INTEGER NOT NULL DEFAULT 0;
ALTER TABLE follow_up ADD COLUMN state INTEGER NOT NULL DEFAULT 1;
ALTER TABLE follow_up ADD COLUMN edited_ms INTEGER NOT NULL DEFAULT 0;
CREATE INDEX follow_up_author ON follow_up (author);
ALTER TABLE answer ADD COLUMN study INTEGER NOT NULL DEFAULT 0;
ALTER TABLE answer ADD COLUMN next_steps TEXT NOT NULL DEFAULT '';
ALTER TABLE answer ADD COLUMN next_term TEXT NOT NULL DEFAULT '';
ALTER TABLE answer ADD COLUMN state INTEGER NOT NULL DEFAULT 1;
ALTER TABLE answer ADD COLUMN edited_ms INTEGER NOT NULL DEFAULT 0;
ALTER TABLE question_file ADD COLUMN author TEXT REFERENCES user;
CREATE INDEX question_file_author ON question_file (author);
ALTER TABLE known_answer ADD COLUMN provisional INTEGER NOT NULL DEFAULT 0;
CREATE TABLE thread_mark (user TEXT NOT NULL REFERENCES user, query INTEGER NOT NULL REFERENCES query,
    read_ms INTEGER NOT NULL DEFAULT 0, follows INTEGER NOT NULL DEFAULT 0, me_too INTEGER NOT NULL DEFAULT
    0, edits INTEGER NOT NULL DEFAULT 0, PRIMARY KEY (user, query)) WITHOUT ROWID;
CREATE INDEX thread_mark_query ON thread_mark (query);
CREATE TABLE post_report (query INTEGER NOT NULL REFERENCES query, post INTEGER NOT NULL, reporter TEXT NOT
    NULL REFERENCES user, reason TEXT NOT NULL, reported_ms INTEGER NOT NULL, is_open INTEGER NOT NULL
    DEFAULT 1, PRIMARY KEY (query, post, reporter)) WITHOUT ROWID;
CREATE INDEX post_report_reporter ON post_report (reporter);
CREATE TABLE hidden_entry (query INTEGER NOT NULL REFERENCES query, question TEXT NOT NULL, answer TEXT NOT
    NULL, answer_place INTEGER NOT NULL, PRIMARY KEY (query));
CREATE INDEX hidden_entry_query ON hidden_entry (query);
CREATE INDEX query_held ON query (state) WHERE state = 2;
CREATE INDEX follow_up_held ON follow_up (state) WHERE state = 2;
CREATE INDEX thread_mark_me_too ON thread_mark (query, me_too) WHERE me_too = 1;
CREATE INDEX known_answer_newest ON known_answer (provisional, known_ms);
""",
}
_WATCHED: Final = (
    ("INSERT", "query", "new.number", f"new.recipient != {RECIPIENT_TUTOR}"),
    (
        "UPDATE",
        "query",
        "new.number",
        "(new.text, new.state, new.asked_ms) != (old.text, old.state, old.asked_ms)",
    ),
    ("INSERT", "follow_up", "new.query", "1"),
    ("UPDATE", "follow_up", "new.query", "1"),
    ("DELETE", "follow_up", "old.query", "1"),
    ("INSERT", "answer", "new.query", "new.author IS NOT NULL"),
    ("UPDATE", "answer", "new.query", "new.author IS NOT NULL"),
    ("DELETE", "answer", "old.query", "old.author IS NOT NULL"),
    ("INSERT", "answer_rating", "new.query", "new.doubted"),
    ("DELETE", "answer_rating", "old.query", "old.doubted"),
    ("INSERT", "endorsement", "new.query", "1"),
)
"""The event, the table, the thread's number, and the condition."""


def extend_questions(version: int, database: Database) -> None:
    for statement in _ADDED[version].split(";")[:-1]:
        database.execute_sql(statement)


def index_questions(database: Database) -> None:
    """Marks all questions. They are indexed when they have become threads."""
    thread_index.create(database)
    thread_index.watch(database, _WATCHED)
    database.execute_sql("INSERT INTO listed_thread SELECT number, ? FROM query", (thread_index.STALE,))
