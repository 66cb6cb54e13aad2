"""What a personal message can have besides its text."""

from peewee import (
    BigIntegerField,
    Expression,
    ForeignKeyField,
    IntegerField,
    TextField,
)

from storage.state.connection import BaseModel
from storage.state.models.assignments import Assignment
from storage.state.models.people import User
from storage.state.models.threads import Thread
from storage.state.personal import Fate, Owned, impersonal


class TimeRequest(BaseModel):
    """The part of a personal message that asks for a later due date."""

    thread = ForeignKeyField(Thread, column_name="thread", primary_key=True)
    thread_id: int
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    requested_due_ms = BigIntegerField()
    state = IntegerField()
    """lms.v1.TimeRequestState. A request that has lapsed is stored as waiting."""
    replaces = IntegerField(default=0)
    """The number of the question with the request that this one has replaced; 0 for none."""
    decided_by = ForeignKeyField(User, column_name="decided_by", null=True)
    decided_by_id: str | None
    granted_due_ms = BigIntegerField(null=True)

    class Meta:
        since = 13
        personal = Owned("thread", Fate.DELETED)


class UnmatchedAnswer(BaseModel):
    """A delayed answer that fitted no question of its quiz any more. Release 0.6.0 made it a message."""

    thread = ForeignKeyField(Thread, column_name="thread", primary_key=True)
    thread_id: int
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    version = IntegerField()
    """The version of the quiz that the student saw."""
    question = IntegerField()
    attempt = IntegerField()
    choices = impersonal(TextField())
    """Empty for a typed answer, which is in the message."""

    class Meta:
        since = 13
        personal = Owned("thread", Fate.DELETED)


def with_unmatched_answers(assignment: int) -> Expression:
    """A condition on Thread: it is a message with an answer to this quiz."""
    answers = UnmatchedAnswer.select(UnmatchedAnswer.thread).where(UnmatchedAnswer.assignment == assignment)
    return Thread.number.in_(answers)
