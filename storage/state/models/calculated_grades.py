"""The assignments whose grades follow peer reviews, attendance or ratings, and what has changed since."""

from enum import IntEnum

from peewee import BigIntegerField, CompositeKey, ForeignKeyField, IntegerField, TextField

from storage.state.columns import PastTimeField
from storage.state.connection import BaseModel
from storage.state.models.assignments import Assignment
from storage.state.models.people import User
from storage.state.personal import Fate, Owned, impersonal


class Source(IntEnum):
    """In the order of calculation: ratings can multiply the median of a team's reviews."""

    ATTENDANCE = 1
    REVIEWS = 2
    RATINGS = 3


class Calculation(BaseModel):
    """The grades of `target` follow a source. Its settings are in the tables of that source."""

    target = ForeignKeyField(Assignment, column_name="target", backref="+")
    target_id: int
    source = IntegerField()
    """A Source."""
    origin = IntegerField()
    """The number of the register, or of the reviewed or rated assignment."""
    basis = impersonal(TextField(default=""))
    """The facts that all its grades depend on, as they were at the last update."""
    expires_ms = BigIntegerField(null=True)
    """From this time on, any of its grades may be outdated. It can be in the future."""

    class Meta:
        since = 15
        primary_key = CompositeKey("target", "source")


class ChangedSource(BaseModel):
    """The source of this student's calculated grade has changed, and the grade waits for its update."""

    target = ForeignKeyField(Assignment, column_name="target", backref="+")
    student = ForeignKeyField(User, column_name="student", backref="+")
    changed_ms = PastTimeField()

    class Meta:
        since = 15
        primary_key = CompositeKey("target", "student")
        personal = Owned("student", Fate.DELETED, exported=False)
