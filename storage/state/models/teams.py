"""Teams for an assignment."""

from peewee import AutoField, BooleanField, CompositeKey, ForeignKeyField, TextField

from storage.state.columns import PastTimeField, since
from storage.state.connection import BaseModel
from storage.state.models.assignments import Assignment
from storage.state.models.people import User
from storage.state.personal import Fate, Owned, written


class Team(BaseModel):
    """Rows are never deleted, so that an invitation never leads to another team."""

    number = AutoField()
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    fixed = BooleanField()
    """Set by an instructor: students cannot change it."""
    name = since(14, written(TextField(default="")))
    """It never changes: another name makes another team, so that an undo restores the earlier one."""

    class Meta:
        since = 7


class TeamMember(BaseModel):
    """A student has joined at most one team for each assignment."""

    team = ForeignKeyField(Team, column_name="team")
    team_id: int
    student = ForeignKeyField(User, column_name="student")
    student_id: str
    joined = BooleanField()
    """False for somebody who is invited."""
    since_ms = PastTimeField()
    """The time of the invitation, or when an instructor set the team."""

    class Meta:
        since = 7
        primary_key = CompositeKey("team", "student")
        personal = Owned("student", Fate.KEPT)
