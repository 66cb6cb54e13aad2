"""Versions 6 and 7 of the schema of classroom.db, as SQL. They are released, and never change."""

from typing import Final

from peewee import Database

from raft import Membership

_TABLES: Final = """
CREATE TABLE applied (
  id INTEGER PRIMARY KEY CHECK (id = 1), log_index INTEGER NOT NULL, time_ms INTEGER NOT NULL,
  chain BLOB NOT NULL, term INTEGER NOT NULL DEFAULT 0, membership BLOB NOT NULL DEFAULT x'');
CREATE TABLE chain_checkpoint (
  log_index INTEGER NOT NULL PRIMARY KEY, chain BLOB NOT NULL);
CREATE INDEX chain_checkpoint_chain ON chain_checkpoint (chain);
CREATE TABLE stored_outcome (
  request_id TEXT NOT NULL, username TEXT NOT NULL, fingerprint BLOB NOT NULL, log_index INTEGER NOT NULL,
  outcome BLOB NOT NULL, PRIMARY KEY (request_id, username)) WITHOUT ROWID;
CREATE INDEX stored_outcome_log_index ON stored_outcome (log_index);
CREATE TABLE event (
  log_index INTEGER NOT NULL, place INTEGER NOT NULL, kind INTEGER NOT NULL, item_id TEXT NOT NULL,
  audience INTEGER NOT NULL, username TEXT NOT NULL, time_ms INTEGER NOT NULL,
  PRIMARY KEY (log_index, place)) WITHOUT ROWID;
CREATE INDEX event_username ON event (username);

CREATE TABLE user (
  username TEXT NOT NULL PRIMARY KEY, display_name TEXT NOT NULL, role INTEGER NOT NULL,
  password_hash TEXT NOT NULL, created_ms INTEGER NOT NULL, disabled INTEGER NOT NULL DEFAULT 0,
  sourced_id TEXT NOT NULL DEFAULT '') WITHOUT ROWID;
CREATE INDEX user_role ON user (role);
CREATE TABLE session (
  token_sha256 BLOB NOT NULL PRIMARY KEY, username TEXT NOT NULL REFERENCES user,
  started_ms INTEGER NOT NULL) WITHOUT ROWID;
CREATE INDEX session_username ON session (username);
CREATE TABLE link_code (
  code_sha256 BLOB NOT NULL PRIMARY KEY, username TEXT NOT NULL REFERENCES user,
  expires_ms INTEGER NOT NULL) WITHOUT ROWID;
CREATE INDEX link_code_username ON link_code (username);
CREATE TABLE audit (
  log_index INTEGER PRIMARY KEY, term INTEGER NOT NULL, username TEXT NOT NULL, deed TEXT NOT NULL,
  object TEXT NOT NULL, detail TEXT NOT NULL, time_ms INTEGER NOT NULL);
CREATE INDEX audit_username ON audit (username);
CREATE INDEX audit_object ON audit (object);

CREATE TABLE chunk (
  sha256 BLOB NOT NULL PRIMARY KEY, data BLOB NOT NULL);
CREATE TABLE stored_file (
  sha256 TEXT NOT NULL PRIMARY KEY, size INTEGER NOT NULL) WITHOUT ROWID;
CREATE INDEX stored_file_size ON stored_file (size);
CREATE TABLE file_chunk (
  file_sha256 TEXT NOT NULL REFERENCES stored_file, place INTEGER NOT NULL,
  chunk_sha256 BLOB NOT NULL REFERENCES chunk, PRIMARY KEY (file_sha256, place)) WITHOUT ROWID;
CREATE INDEX file_chunk_chunk_sha256 ON file_chunk (chunk_sha256);
CREATE TABLE file_owner (
  file_sha256 TEXT NOT NULL REFERENCES stored_file, username TEXT NOT NULL REFERENCES user,
  PRIMARY KEY (file_sha256, username)) WITHOUT ROWID;
CREATE INDEX file_owner_username ON file_owner (username);

CREATE TABLE material (
  number INTEGER PRIMARY KEY, title TEXT NOT NULL, topic TEXT NOT NULL,
  file_sha256 TEXT NOT NULL REFERENCES stored_file, file_name TEXT NOT NULL, media_type TEXT NOT NULL,
  author TEXT NOT NULL REFERENCES user, passages INTEGER NOT NULL, published_ms INTEGER NOT NULL,
  unquotable INTEGER NOT NULL DEFAULT 0);
CREATE INDEX material_file_sha256 ON material (file_sha256);
CREATE TABLE material_text (
  material INTEGER PRIMARY KEY REFERENCES material, text TEXT NOT NULL);
CREATE INDEX material_text_material ON material_text (material);
CREATE TABLE passage (
  number INTEGER PRIMARY KEY, material INTEGER NOT NULL REFERENCES material, place TEXT NOT NULL,
  heading TEXT NOT NULL, offset INTEGER NOT NULL, text TEXT NOT NULL);
CREATE INDEX passage_material ON passage (material);
CREATE VIRTUAL TABLE passage_index USING fts5 (
  heading, text, content='passage', content_rowid='number', tokenize='porter unicode61 remove_diacritics 2');
CREATE TABLE reading (
  username TEXT NOT NULL REFERENCES user, material INTEGER NOT NULL REFERENCES material,
  read_ms INTEGER NOT NULL, PRIMARY KEY (username, material)) WITHOUT ROWID;
CREATE INDEX reading_material ON reading (material);
CREATE TABLE announcement (
  number INTEGER PRIMARY KEY, text TEXT NOT NULL, author TEXT NOT NULL REFERENCES user,
  announced_ms INTEGER NOT NULL);
CREATE INDEX announcement_author ON announcement (author);
CREATE TABLE tutoring (
  id INTEGER PRIMARY KEY CHECK (id = 1), policy INTEGER NOT NULL, author TEXT NOT NULL REFERENCES user,
  set_ms INTEGER NOT NULL);
CREATE INDEX tutoring_author ON tutoring (author);

CREATE TABLE assignment (
  number INTEGER PRIMARY KEY, title TEXT NOT NULL, instructions TEXT NOT NULL, points INTEGER NOT NULL,
  due_ms INTEGER NOT NULL, author TEXT NOT NULL REFERENCES user, created_ms INTEGER NOT NULL,
  opens_ms INTEGER, cutoff_ms INTEGER, attempts_max INTEGER NOT NULL DEFAULT 0,
  late_percent INTEGER NOT NULL DEFAULT 0, late_interval_ms INTEGER NOT NULL DEFAULT 0,
  late_minimum_percent INTEGER NOT NULL DEFAULT 0, announced_ms INTEGER);
CREATE INDEX assignment_author ON assignment (author);
CREATE TABLE rubric_line (
  assignment INTEGER NOT NULL REFERENCES assignment, place INTEGER NOT NULL, criterion TEXT NOT NULL,
  points INTEGER NOT NULL, PRIMARY KEY (assignment, place)) WITHOUT ROWID;
CREATE INDEX rubric_line_points ON rubric_line (points);
CREATE TABLE assignment_file (
  assignment INTEGER NOT NULL REFERENCES assignment, place INTEGER NOT NULL,
  file_sha256 TEXT NOT NULL REFERENCES stored_file, name TEXT NOT NULL, media_type TEXT NOT NULL,
  PRIMARY KEY (assignment, place)) WITHOUT ROWID;
CREATE INDEX assignment_file_file_sha256 ON assignment_file (file_sha256);
CREATE TABLE extension (
  number INTEGER PRIMARY KEY, assignment INTEGER NOT NULL REFERENCES assignment,
  student TEXT NOT NULL REFERENCES user, due_ms INTEGER NOT NULL, author TEXT NOT NULL REFERENCES user,
  granted_ms INTEGER NOT NULL);
CREATE INDEX extension_student ON extension (student, assignment);
CREATE TABLE reminder (
  assignment INTEGER NOT NULL REFERENCES assignment, student TEXT NOT NULL, due_ms INTEGER NOT NULL,
  reminded_ms INTEGER NOT NULL, PRIMARY KEY (assignment, student, due_ms)) WITHOUT ROWID;
CREATE INDEX reminder_student ON reminder (student);
CREATE TABLE submission (
  number INTEGER PRIMARY KEY, assignment INTEGER NOT NULL REFERENCES assignment,
  student TEXT NOT NULL REFERENCES user, attempt INTEGER NOT NULL, text TEXT NOT NULL,
  late INTEGER NOT NULL, submitted_ms INTEGER NOT NULL, UNIQUE (assignment, student, attempt));
CREATE INDEX submission_student ON submission (student);
CREATE TABLE submission_file (
  submission INTEGER NOT NULL REFERENCES submission, place INTEGER NOT NULL,
  file_sha256 TEXT NOT NULL REFERENCES stored_file, name TEXT NOT NULL, media_type TEXT NOT NULL,
  PRIMARY KEY (submission, place)) WITHOUT ROWID;
CREATE INDEX submission_file_file_sha256 ON submission_file (file_sha256);
CREATE TABLE submission_receipt (
  submission INTEGER PRIMARY KEY REFERENCES submission, sha256 TEXT NOT NULL, log_index INTEGER NOT NULL,
  term INTEGER NOT NULL);
CREATE INDEX submission_receipt_log_index ON submission_receipt (log_index);
CREATE TABLE grade_version (
  submission INTEGER NOT NULL REFERENCES submission, version INTEGER NOT NULL, points INTEGER NOT NULL,
  feedback TEXT NOT NULL, grader TEXT NOT NULL REFERENCES user, graded_ms INTEGER NOT NULL,
  released_ms INTEGER, deducted_hundredths INTEGER NOT NULL DEFAULT 0,
  late_percent INTEGER NOT NULL DEFAULT 0, PRIMARY KEY (submission, version)) WITHOUT ROWID;
CREATE INDEX grade_version_grader ON grade_version (grader);
CREATE TABLE rubric_score (
  submission INTEGER NOT NULL REFERENCES submission, version INTEGER NOT NULL, place INTEGER NOT NULL,
  points INTEGER NOT NULL, PRIMARY KEY (submission, version, place)) WITHOUT ROWID;
CREATE INDEX rubric_score_points ON rubric_score (points);
CREATE TABLE feedback_file (
  submission INTEGER NOT NULL REFERENCES submission, version INTEGER NOT NULL, place INTEGER NOT NULL,
  file_sha256 TEXT NOT NULL REFERENCES stored_file, name TEXT NOT NULL, media_type TEXT NOT NULL,
  PRIMARY KEY (submission, version, place)) WITHOUT ROWID;
CREATE INDEX feedback_file_file_sha256 ON feedback_file (file_sha256);
CREATE TABLE regrade (
  number INTEGER PRIMARY KEY, submission INTEGER NOT NULL REFERENCES submission, resolved INTEGER NOT NULL,
  requested_ms INTEGER NOT NULL);
CREATE INDEX regrade_submission ON regrade (submission);
CREATE INDEX regrade_resolved ON regrade (resolved);
CREATE TABLE regrade_message (
  regrade INTEGER NOT NULL REFERENCES regrade, place INTEGER NOT NULL, author TEXT NOT NULL REFERENCES user,
  text TEXT NOT NULL, written_ms INTEGER NOT NULL, PRIMARY KEY (regrade, place)) WITHOUT ROWID;
CREATE INDEX regrade_message_author ON regrade_message (author);

CREATE TABLE query (
  number INTEGER PRIMARY KEY, asker TEXT NOT NULL REFERENCES user, text TEXT NOT NULL,
  recipient INTEGER NOT NULL, answered INTEGER NOT NULL, delay_reported INTEGER NOT NULL,
  asked_ms INTEGER NOT NULL, private INTEGER NOT NULL DEFAULT 0, resolved INTEGER NOT NULL DEFAULT 0);
CREATE INDEX query_asker ON query (asker);
CREATE INDEX query_waiting ON query (answered, recipient);
CREATE TABLE follow_up (
  query INTEGER NOT NULL REFERENCES query, place INTEGER NOT NULL, after_answers INTEGER NOT NULL,
  text TEXT NOT NULL, asked_ms INTEGER NOT NULL, PRIMARY KEY (query, place)) WITHOUT ROWID;
CREATE INDEX follow_up_asked_ms ON follow_up (asked_ms);
CREATE TABLE answer (
  query INTEGER NOT NULL REFERENCES query, place INTEGER NOT NULL, text TEXT NOT NULL,
  author TEXT REFERENCES user, model TEXT NOT NULL, abstained INTEGER NOT NULL, generated INTEGER NOT NULL,
  answered_ms INTEGER NOT NULL, correction INTEGER NOT NULL DEFAULT 0, hint INTEGER NOT NULL DEFAULT 0,
  PRIMARY KEY (query, place)) WITHOUT ROWID;
CREATE INDEX answer_author ON answer (author);
CREATE TABLE answer_citation (
  query INTEGER NOT NULL REFERENCES query, answer_place INTEGER NOT NULL, place INTEGER NOT NULL,
  material_id TEXT NOT NULL, material_title TEXT NOT NULL, material_place TEXT NOT NULL,
  quote TEXT NOT NULL, heading TEXT NOT NULL DEFAULT '', quote_start INTEGER NOT NULL DEFAULT 0,
  quote_end INTEGER NOT NULL DEFAULT 0, PRIMARY KEY (query, answer_place, place)) WITHOUT ROWID;
CREATE INDEX answer_citation_material_id ON answer_citation (material_id);
CREATE TABLE endorsement (
  query INTEGER PRIMARY KEY REFERENCES query, author TEXT NOT NULL REFERENCES user,
  endorsed_ms INTEGER NOT NULL);
CREATE INDEX endorsement_author ON endorsement (author);
CREATE TABLE answer_rating (
  query INTEGER PRIMARY KEY REFERENCES query, rating INTEGER NOT NULL, rated_ms INTEGER NOT NULL,
  doubted INTEGER NOT NULL);
CREATE INDEX answer_rating_rating ON answer_rating (rating);
CREATE TABLE known_answer (
  query INTEGER PRIMARY KEY REFERENCES query, question TEXT NOT NULL, answer TEXT NOT NULL,
  answer_place INTEGER NOT NULL, published INTEGER NOT NULL, known_ms INTEGER NOT NULL);
CREATE INDEX known_answer_published ON known_answer (published);
CREATE VIRTUAL TABLE known_answer_index USING fts5 (
  question, answer, content='known_answer', content_rowid='query',
  tokenize='porter unicode61 remove_diacritics 2');
"""


def create_version_6(database: Database) -> None:
    for statement in _TABLES.split(";\n"):
        if statement.strip():
            database.execute_sql(statement)
    database.execute_sql("INSERT INTO applied VALUES (1, 0, 0, zeroblob(32), 0, ?)", (Membership().encode(),))


_ADDED_IN_7: Final = (
    # Administrators who teach
    "ALTER TABLE user ADD COLUMN teaching_since INTEGER NOT NULL DEFAULT 0",
    # Assignment versions
    "ALTER TABLE assignment ADD COLUMN withdrawn_ms INTEGER",
    "CREATE TABLE assignment_version (assignment INTEGER NOT NULL REFERENCES assignment, "
    "version INTEGER NOT NULL, content BLOB NOT NULL, author TEXT NOT NULL REFERENCES user, "
    "replaced_ms INTEGER NOT NULL, log_index INTEGER NOT NULL, "
    "PRIMARY KEY (assignment, version)) WITHOUT ROWID",
    "CREATE INDEX assignment_version_log_index ON assignment_version (log_index)",
    "CREATE TABLE assignment_version_file (assignment INTEGER NOT NULL REFERENCES assignment, "
    "version INTEGER NOT NULL, place INTEGER NOT NULL, file_sha256 TEXT NOT NULL REFERENCES stored_file, "
    "PRIMARY KEY (assignment, version, place)) WITHOUT ROWID",
    "CREATE INDEX assignment_version_file_file_sha256 ON assignment_version_file (file_sha256)",
    # Material versions
    "ALTER TABLE material ADD COLUMN withdrawn INTEGER NOT NULL DEFAULT 0",
    "ALTER TABLE material ADD COLUMN version INTEGER NOT NULL DEFAULT 1",
    "ALTER TABLE answer ADD COLUMN outdated INTEGER NOT NULL DEFAULT 0",
    """CREATE TABLE material_version (
          material INTEGER NOT NULL REFERENCES material, version INTEGER NOT NULL, title TEXT NOT NULL,
          topic TEXT NOT NULL, file_sha256 TEXT NOT NULL REFERENCES stored_file, file_name TEXT NOT NULL,
          media_type TEXT NOT NULL, author TEXT NOT NULL REFERENCES user, published_ms INTEGER NOT NULL,
          unquotable INTEGER NOT NULL, text TEXT NOT NULL, PRIMARY KEY (material, version)) WITHOUT ROWID""",
    "CREATE INDEX material_version_file_sha256 ON material_version (file_sha256)",
    # Terms
    "ALTER TABLE user ADD COLUMN left_term INTEGER NOT NULL DEFAULT 0",
    "ALTER TABLE announcement ADD COLUMN past_term INTEGER NOT NULL DEFAULT 0",
    "ALTER TABLE assignment ADD COLUMN past_term INTEGER NOT NULL DEFAULT 0",
    "ALTER TABLE material ADD COLUMN only_term INTEGER NOT NULL DEFAULT 0",
    "ALTER TABLE query ADD COLUMN past_term INTEGER NOT NULL DEFAULT 0",
    "CREATE TABLE course_term (number INTEGER PRIMARY KEY, name TEXT NOT NULL, "
    "starts_ms INTEGER NOT NULL, ended_ms INTEGER)",
    "CREATE INDEX course_term_ended_ms ON course_term (ended_ms)",
    "CREATE TABLE term_student (term INTEGER NOT NULL REFERENCES course_term, "
    "student TEXT NOT NULL REFERENCES user, PRIMARY KEY (term, student)) WITHOUT ROWID",
    "CREATE INDEX term_student_student ON term_student (student)",
    # Quizzes
    "CREATE TABLE quiz (assignment INTEGER PRIMARY KEY REFERENCES assignment, content BLOB NOT NULL)",
    "CREATE INDEX quiz_assignment ON quiz (assignment)",
    "CREATE TABLE quiz_answer (number INTEGER PRIMARY KEY, "
    "assignment INTEGER NOT NULL REFERENCES assignment, student TEXT NOT NULL REFERENCES user, "
    "question INTEGER NOT NULL, answer TEXT NOT NULL, answered_ms INTEGER NOT NULL, "
    "submission INTEGER REFERENCES submission)",
    "CREATE INDEX quiz_answer_student ON quiz_answer (assignment, student)",
    "CREATE INDEX quiz_answer_submission ON quiz_answer (submission)",
    # Teams
    "ALTER TABLE assignment ADD COLUMN team_max INTEGER NOT NULL DEFAULT 0",
    "ALTER TABLE submission ADD COLUMN team_submission INTEGER REFERENCES submission",
    "CREATE INDEX submission_team_submission ON submission (team_submission)",
    "CREATE TABLE team (number INTEGER PRIMARY KEY, assignment INTEGER NOT NULL REFERENCES assignment, "
    "fixed INTEGER NOT NULL)",
    "CREATE INDEX team_assignment ON team (assignment)",
    "CREATE TABLE team_member (team INTEGER NOT NULL REFERENCES team, "
    "student TEXT NOT NULL REFERENCES user, joined INTEGER NOT NULL, since_ms INTEGER NOT NULL, "
    "PRIMARY KEY (team, student)) WITHOUT ROWID",
    "CREATE INDEX team_member_student ON team_member (student)",
    # Extra attempts
    "CREATE TABLE extra_attempt (number INTEGER PRIMARY KEY, "
    "assignment INTEGER NOT NULL REFERENCES assignment, student TEXT NOT NULL REFERENCES user, "
    "attempts_max INTEGER NOT NULL, author TEXT NOT NULL REFERENCES user, allowed_ms INTEGER NOT NULL)",
    "CREATE INDEX extra_attempt_student ON extra_attempt (student, assignment)",
    # Corrections
    "ALTER TABLE query ADD COLUMN wording TEXT NOT NULL DEFAULT ''",
    "CREATE TABLE text_version (item_id TEXT NOT NULL, answer INTEGER NOT NULL, "
    "version INTEGER NOT NULL, text TEXT NOT NULL, author TEXT NOT NULL REFERENCES user, "
    "replaced_ms INTEGER NOT NULL, PRIMARY KEY (item_id, answer, version)) WITHOUT ROWID",
    "CREATE INDEX text_version_author ON text_version (author)",
    "CREATE TABLE former_username (name TEXT NOT NULL PRIMARY KEY, "
    "username TEXT NOT NULL REFERENCES user) WITHOUT ROWID",
    "CREATE INDEX former_username_username ON former_username (username)",
    "CREATE INDEX user_display_name ON user (display_name COLLATE NOCASE)",
    # Exact grades
    "ALTER TABLE grade_version ADD COLUMN hundredths INTEGER NOT NULL DEFAULT 0",
    "ALTER TABLE grade_version ADD COLUMN excused INTEGER NOT NULL DEFAULT 0",
    "ALTER TABLE rubric_score ADD COLUMN hundredths INTEGER NOT NULL DEFAULT 0",
    "CREATE TABLE grade_weights (number INTEGER PRIMARY KEY, content BLOB NOT NULL, "
    "author TEXT NOT NULL REFERENCES user, set_ms INTEGER NOT NULL, "
    "past_term INTEGER NOT NULL DEFAULT 0)",
    "CREATE INDEX grade_weights_past_term ON grade_weights (past_term)",
    # Groups
    "CREATE TABLE course_group (number INTEGER PRIMARY KEY, username TEXT NOT NULL REFERENCES user, "
    "author TEXT NOT NULL REFERENCES user)",
    "CREATE INDEX course_group_username ON course_group (username)",
    "CREATE INDEX course_group_author ON course_group (author)",
)


def migrate_to_7(database: Database) -> None:
    for statement in _ADDED_IN_7:
        database.execute_sql(statement)
