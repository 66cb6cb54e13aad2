"""The steps that create classroom.db and bring it up to date. Snapshots and backups take the same steps.

A step must leave the state hash equal to that of the last release, whose nodes still run during an upgrade.
These conversions are therefore elsewhere, in `lms_cluster`:

classroom/old_logs/conversion.py  Changes of replicated rows. All nodes make them at the same log entry.
classroom/old_logs/               The rules of earlier releases, and the conditions on `context.version` in
                                  today's rules. Stored log entries must give their original results.
node/file_upkeep.py               Moves inline chunks into files/. It would delay the start.
node/reextractor.py               Reads the files of materials again. Its results go through the log.

storage/DESIGN.md, under "Migrations", also lists the old forms that cannot be converted.
"""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import Final

from peewee import Database

from protos.lms_pb2 import POST_STATE_HELD
from storage.migrations.classroom_db.audit_commands import name_audit_commands
from storage.migrations.classroom_db.declared import additions
from storage.migrations.classroom_db.first_tables import create_version_6, migrate_to_7
from storage.migrations.classroom_db.question_tables import extend_questions, index_questions
from storage.migrations.classroom_db.questions_to_threads import convert_questions, set_questions_aside
from storage.sqlite import Migration, Schema, execute_many
from storage.state import sheet_index, unspaced_index
from storage.state.columns import version_of
from storage.state.connection import FIRST_SCHEMA_VERSION
from storage.state.models import MODELS
from storage.state.models.undo import value_name


@dataclass(frozen=True, slots=True)
class Step:
    """What a version does besides adding the tables and columns that the models declare for it."""

    before: Sequence[Migration] = ()
    indexes: Mapping[str, str] = field(default_factory=dict)
    """The indexes that no model declares, by name."""
    after: Sequence[Migration] = ()


def _infer_rules_version(database: Database) -> None:
    """Release 0.3.0 did not store the version in use. Only its rules, version 9, record who has signed in."""
    database.execute_sql(
        "UPDATE applied SET rules_version = 9 WHERE EXISTS (SELECT 1 FROM user WHERE arrived)"
    )


def _date_unpublished_assignments(database: Database) -> None:
    database.execute_sql("UPDATE assignment SET unpublished_ms = created_ms WHERE awaited_week_id != ''")


def _list_changed_values(database: Database) -> None:
    for index, changes in database.execute_sql("SELECT log_index, changes FROM reversal"):
        names = {value_name(kind, key) for kind, rows in json.loads(changes) for key, _, _ in rows}
        rows = [(name, index) for name in sorted(names)]
        execute_many(database, "INSERT INTO changed_value (name, reversal) VALUES (?, ?)", rows)


_STEPS: Final[Mapping[int, Step]] = {
    # Versions 6 (release 0.1.0) and 7 (0.2.0) are plain SQL, in `first_tables`.
    8: Step(  # 0.3.0
        before=[partial(extend_questions, 8)],
        indexes={
            # Late days follow from few rows of large tables.
            "submission_time": "submission (assignment, submitted_ms)",
            "grade_version_late_days": "grade_version (late_days) WHERE late_days > 0",
            "grade_version_excused": "grade_version (excused) WHERE excused = 1",
            # Before it deletes a user, SQLite looks for rows that refer to them.
            "quiz_answer_user": "quiz_answer (student)",
            "extension_author": "extension (author)",
        },
        after=[name_audit_commands],
    ),
    9: Step(before=[partial(extend_questions, 9)], after=[_infer_rules_version]),  # 0.4.0
    10: Step(),  # 0.5.0
    11: Step(before=[partial(extend_questions, 11)], after=[unspaced_index.create]),  # 0.6.0
    12: Step(  # 0.7.0
        before=[partial(extend_questions, 12)],
        indexes={"attempt_student": "attempt (student, lecture)"},
        after=[index_questions],
    ),
    13: Step(  # 0.8.0
        before=[set_questions_aside],
        indexes={
            "thread_waiting": "thread (answered, recipient)",
            "post_author": "post (author, posted_ms)",
            "post_held": f"post (state) WHERE state = {POST_STATE_HELD}",
            "thread_mark_me_too": "thread_mark (thread, me_too) WHERE me_too = 1",
            "known_answer_newest": "known_answer (provisional, known_ms)",
        },
        after=[convert_questions, sheet_index.create],
    ),
    14: Step(  # 0.9.0
        indexes={"announcement_time": "announcement (announced_ms)"}, after=[_date_unpublished_assignments]
    ),
    15: Step(after=[_list_changed_values]),
}
"""By the version to which they lead. A version that only adds what the models declare needs no entry."""


def _migrate(version: int, database: Database) -> None:
    step = _STEPS.get(version, Step())
    for migration in step.before:
        migration(database)
    for model in MODELS:
        for statement in additions(model, version):
            database.execute_sql(statement)
    for name, definition in step.indexes.items():
        database.execute_sql(f"CREATE INDEX {name} ON {definition}")
    for migration in step.after:
        migration(database)


_NEWEST: Final = max(
    *_STEPS, *(version_of(column) for model in MODELS for column in model._meta.sorted_fields)
)
SCHEMA: Final = Schema(
    first_version=FIRST_SCHEMA_VERSION,
    create=create_version_6,
    migrations=(migrate_to_7, *(partial(_migrate, version) for version in range(8, _NEWEST + 1))),
    digest="04ff041aeabe2a720a55071fcca44bf2736d170aef705eff6e5ab5b856bcdf42",
)
