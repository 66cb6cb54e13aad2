"""Terms, announcements, and the audit log."""

from peewee import (
    AutoField,
    BigIntegerField,
    BooleanField,
    CompositeKey,
    ForeignKeyField,
    IntegerField,
    TextField,
)

from storage.state.columns import PastTimeField, UsernameField, since
from storage.state.connection import BaseModel
from storage.state.models.people import User
from storage.state.personal import SHARED, Fate, Owned, impersonal, special, written

OPERATOR = "(operator)"
"""The author of what was done with the cluster's secret. No username contains parentheses."""


class CourseTerm(BaseModel):
    """There are none before the first `start_term`, then the past ones and the current one."""

    number = AutoField()
    name = written(TextField())
    """Empty for a first term without a name."""
    starts_ms = BigIntegerField()
    """0 for the first term."""
    ended_ms = PastTimeField(null=True)
    """Null for the current term."""

    class Meta:
        since = 7


class TermStudent(BaseModel):
    """A student who was in the class when the term ended."""

    term = ForeignKeyField(CourseTerm, column_name="term")
    term_id: int
    student = ForeignKeyField(User, column_name="student")
    student_id: str

    class Meta:
        since = 7
        primary_key = CompositeKey("term", "student")
        personal = Owned("student", Fate.KEPT)


class Announcement(BaseModel):
    number = AutoField()
    text = written(TextField())
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    announced_ms = PastTimeField()
    unpublished = since(14, BooleanField(default=False, index=True))
    """Only staff see it."""
    past_term = since(7, IntegerField(default=0))
    """The number of the CourseTerm. 0 for the current one."""

    class Meta:
        personal = SHARED


class TextVersion(BaseModel):
    """An earlier text of an announcement, of an instructor's answer, or of a question in the FAQ."""

    item_id = impersonal(TextField())
    """Such as N1 or Q1."""
    answer = IntegerField()
    """The answer's place in the query. -1 for the text of the item itself."""
    version = IntegerField()
    """From 0 for each text."""
    text = written(TextField())
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    """Who replaced this version."""
    replaced_ms = PastTimeField()
    """When the next version replaced it."""

    class Meta:
        since = 7
        primary_key = CompositeKey("item_id", "answer", "version")
        personal = SHARED


class Audit(BaseModel):
    """Each log entry writes at most one record."""

    log_index = BigIntegerField(primary_key=True)
    term = BigIntegerField()
    username = UsernameField()
    """Empty if it would reveal who asked a question. OPERATOR for operators."""
    command = impersonal(TextField())
    """The field of Command."""
    object = special(TextField())
    """The id of an item, or a username."""
    detail = special(TextField())
    time_ms = PastTimeField()

    class Meta:
        personal = Owned("username", Fate.KEPT)
