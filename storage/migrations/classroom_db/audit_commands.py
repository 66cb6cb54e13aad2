"""Up to schema 7, the audit log stored an English phrase instead of the name of a command."""

from collections.abc import Mapping

from peewee import Database

from storage.state.models.course import OPERATOR

RELEASED_DEEDS: Mapping[str, str] = {
    "add_user": "add users",
    "allow_attempt": "allow another attempt",
    "announce": "announce",
    "answer": "answer questions",
    "ask": "ask questions",
    "change_assignment": "change assignments",
    "change_team_membership": "change their team",
    "correct": "correct answers",
    "create_assignment": "set assignments",
    "create_link_codes": "make sign-in links",
    "edit_announcement": "correct announcements",
    "edit_answer": "correct instructors' answers",
    "endorse": "endorse answers",
    "follow_up": "follow up on questions",
    "grade": "grade",
    "grade_team": "grade teams",
    "grant_extension": "grant extensions",
    "import_grades": "import grades",
    "import_roster": "import users",
    "link_group": "link group chats to the course",
    "publish_material": "publish materials",
    "rate": "rate answers",
    "record_backup": "make backups",
    "record_transfer": "transfer leadership",
    "release": "release grades",
    "rename_user": "rename users",
    "replace_material": "replace materials",
    "replace_password": "invalidate their exposed password",
    "reply_regrade": "answer regrade requests",
    "request_regrade": "ask for a regrade",
    "reset_administrator": "reset passwords",
    "reset_password": "reset passwords",
    "reset_time": "reset the classroom's time",
    "resolve": "resolve questions",
    "reveal": "learn who asked a question",
    "reword_question": "reword questions in the FAQ",
    "set_disabled": "disable and enable users",
    "set_grade_weights": "define the course total",
    "set_password": "change their password",
    "set_teams": "set teams",
    "set_tutoring": "set the tutor's policy",
    "start_teaching": "become an instructor as well",
    "start_term": "start a new term",
    "submit": "submit",
    "withdraw": "take answers out of the FAQ",
    "withdraw_assignment": "withdraw assignments",
    "withdraw_material": "withdraw materials",
}
"""The phrase of each command, as releases have stored and hashed it. This never changes."""


def name_audit_commands(database: Database) -> None:
    """Part of the migration to schema 8. Two commands had the same phrase; their authors differ."""
    commands = {deed: name for name, deed in RELEASED_DEEDS.items() if name != "reset_administrator"}
    database.execute_sql("ALTER TABLE audit RENAME COLUMN deed TO command")
    database.execute_sql(
        f"UPDATE audit SET command = CASE command {'WHEN ? THEN ? ' * len(commands)} ELSE command END",  # noqa: S608
        [value for pair in commands.items() for value in pair],
    )
    database.execute_sql(
        "UPDATE audit SET command = 'reset_administrator' WHERE command = 'reset_password' AND username = ?",
        [OPERATOR],
    )
