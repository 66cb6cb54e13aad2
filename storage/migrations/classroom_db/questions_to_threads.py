"""Moves the questions of schema 12 into the tables of threads."""

from typing import Final

from peewee import Database

from protos import lms_pb2 as lms
from storage.sqlite import execute_many
from storage.state import thread_index
from storage.state.models.threads import PostKind, ShownAs

_SAME_COLUMNS: Final = (
    "answer_part",
    "answer_rating",
    "endorsement",
    "post_report",
    "short_answer_slot",
    "thread_mark",
    "time_request",
)
"""These keep their columns in their order, but refer to a thread."""
_REPLACED: Final = (
    *_SAME_COLUMNS,
    "answer_citation",
    "hidden_entry",
    "known_answer",
    "question_file",
    "answer",
    "follow_up",
    "query",
)

# As in known_answer.answer_place, the place of a follow-up is -1 - follow_up.place in `old_reply`.
_CONVERSION: Final = f"""
CREATE TABLE old_reply (query INTEGER, place INTEGER, post INTEGER, PRIMARY KEY (query, place));
INSERT INTO old_reply
SELECT query, place, row_number() OVER (PARTITION BY query ORDER BY after_answers, place >= 0, abs(place))
FROM (SELECT query, -1 - place AS place, after_answers FROM old_follow_up
    UNION ALL SELECT query, place, place FROM old_answer);

INSERT INTO thread (number, asker, recipient, subject_id, answered, resolved, closed_by_asker, pinned,
    merged_into, private, wording, past_term, after_term, audience)
SELECT number, asker, recipient, subject_id, answered, resolved, closed_by_asker, pinned,
    merged_into, private, wording, past_term, after_term,
    CASE WHEN for_class THEN {lms.THREAD_AUDIENCE_CLASS} WHEN named THEN {lms.THREAD_AUDIENCE_INSTRUCTORS}
        WHEN asker_only THEN {lms.THREAD_AUDIENCE_ASKER} ELSE {lms.THREAD_AUDIENCE_STAFF} END
FROM old_query;

INSERT INTO post (thread, number, kind, author, state, posted_ms, edited_ms, text, shown_as)
SELECT number, 0, {PostKind.FIRST}, asker, state, asked_ms, edited_ms, text,
    CASE WHEN shows_name THEN {ShownAs.NAME} WHEN named THEN {ShownAs.IMPLIED_NAME}
        ELSE {ShownAs.PSEUDONYM} END
FROM old_query;

INSERT INTO post (thread, number, kind, author, state, posted_ms, edited_ms, text, shown_as)
SELECT f.query, r.post, {PostKind.STUDENT}, coalesce(f.author, q.author), f.state, f.asked_ms, f.edited_ms,
    f.text, CASE WHEN f.shows_name OR (f.author IS NULL AND q.shown_as != {ShownAs.PSEUDONYM})
        THEN {ShownAs.NAME} ELSE {ShownAs.PSEUDONYM} END
FROM old_follow_up f CROSS JOIN old_reply r ON (r.query, r.place) = (f.query, -1 - f.place)
    CROSS JOIN post q ON (q.thread, q.number) = (f.query, 0);

INSERT INTO post (thread, number, author, shown_as, state, posted_ms, edited_ms, outdated, text, kind)
SELECT query, post, author, {ShownAs.NAME}, state, answered_ms, edited_ms, outdated, text,
    CASE WHEN author IS NULL THEN {PostKind.TUTOR} WHEN correction THEN {PostKind.CORRECTION}
        ELSE {PostKind.STAFF} END
FROM old_answer CROSS JOIN old_reply USING (query, place);

INSERT INTO post_file (thread, place, post, file_sha256, name, media_type, author)
SELECT f.query, f.place, CASE WHEN coalesce(answer_place, follow_up_place) IS NULL THEN 0 ELSE r.post END,
    file_sha256, name, media_type, author
FROM old_question_file f
    LEFT JOIN old_reply r ON (r.query, r.place) = (f.query, coalesce(answer_place, -1 - follow_up_place));

INSERT INTO tutor_turn (thread, conversation, new_subject, corrected, opened_id, quotes_grade, delay_reported)
SELECT number, conversation, new_subject, corrected, opened_id, quotes_grade, delay_reported
FROM old_query WHERE recipient = {lms.RECIPIENT_TUTOR} OR new_subject;

INSERT INTO study_request (thread, study, item_ids)
SELECT number, study, study_ids FROM old_query WHERE study OR study_ids != '';

INSERT INTO dismissed_gap (thread) SELECT number FROM old_query WHERE dismissed;

INSERT INTO tutor_answer (thread, model, abstained, generated, hint, study, next_steps, next_term)
SELECT query, model, abstained, generated, hint, study, next_steps, next_term
FROM old_answer WHERE author IS NULL;

INSERT INTO answer_citation (thread, place, material_id, material_title, material_place, quote, heading,
    quote_start, quote_end, marks)
SELECT query, place, material_id, material_title, material_place, quote, heading,
    quote_start, quote_end, marks
FROM old_answer_citation;

INSERT INTO known_answer (thread, question, answer, post, published, known_ms, provisional)
SELECT e.query, question, answer, post, published, known_ms, provisional
FROM old_known_answer e LEFT JOIN old_reply r ON (r.query, r.place) = (e.query, answer_place);

INSERT INTO hidden_entry (thread, question, answer, post)
SELECT e.query, question, answer, post
FROM old_hidden_entry e LEFT JOIN old_reply r ON (r.query, r.place) = (e.query, answer_place);

DROP TABLE old_reply;
CREATE VIRTUAL TABLE known_answer_index USING fts5 (question, answer,
    content='known_answer', content_rowid='thread', tokenize='porter unicode61 remove_diacritics 2');
INSERT INTO known_answer_index (known_answer_index) VALUES ('rebuild')
"""  # noqa: S608


def set_questions_aside(database: Database) -> None:
    """Frees the names of the tables, and of their indexes and triggers, which a renamed table would keep."""
    database.execute_sql("DROP TABLE known_answer_index")
    for table in _REPLACED:
        database.execute_sql(f"CREATE TABLE old_{table} AS SELECT * FROM {table}")  # noqa: S608
        database.execute_sql(f"DROP TABLE {table}")


def convert_questions(database: Database) -> None:
    for statement in _CONVERSION.split(";"):
        database.execute_sql(statement)
    for table in _SAME_COLUMNS:
        database.execute_sql(f"INSERT INTO {table} SELECT * FROM old_{table}")  # noqa: S608
    _convert_unmatched_answers(database)
    for table in _REPLACED:
        database.execute_sql(f"DROP TABLE old_{table}")
    thread_index.watch(database)
    thread_index.update(database)


def _convert_unmatched_answers(database: Database) -> None:
    """A personal message had them in its `opened_id`, such as "A3/1/0/1/2"."""
    messages = database.execute_sql("SELECT number, opened_id FROM old_query WHERE named AND opened_id != ''")
    execute_many(
        database,
        "INSERT INTO unmatched_answer (thread, assignment, version, question, attempt, choices) "
        "VALUES (?, ?, ?, ?, ?, ?)",
        [(number, *packed.removeprefix("A").split("/", 4)) for number, packed in messages.fetchall()],
    )
