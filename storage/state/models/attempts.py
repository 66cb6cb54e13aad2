"""Attempts at quizzes, hand-ins and polls, their entries, and extra time."""

from enum import IntEnum
from typing import cast

from peewee import (
    AutoField,
    BigIntegerField,
    BlobField,
    BooleanField,
    ForeignKeyField,
    IntegerField,
    TextField,
)

from protos import lms_pb2 as lms
from storage.state.columns import PastTimeField
from storage.state.connection import BaseModel
from storage.state.models.assignments import Assignment
from storage.state.models.files import StoredFile
from storage.state.models.people import User
from storage.state.models.polls import Lecture, Poll
from storage.state.models.submissions import Submission
from storage.state.personal import Fate, Owned, impersonal, written


class Attempt(BaseModel):
    """A student has at most one open attempt at a quiz. An attempt at a hand-in is a draft.

    One with neither an assignment nor a key has the student's votes: those of one lecture, or all in groups.
    """

    number = AutoField()
    assignment = cast(
        "ForeignKeyField[Assignment]", ForeignKeyField(Assignment, column_name="assignment", null=True)
    )
    """Null for votes, and for a draft whose assignment is not chosen yet. Both are read as tuples."""
    assignment_id: int
    lecture = ForeignKeyField(Lecture, column_name="lecture", null=True, index=False)
    student = ForeignKeyField(User, column_name="student", index=False)
    """The schema has one index for this and `lecture`."""
    student_id: str
    key = impersonal(TextField(default=""))
    """lms.v1.Draft.key. Only a draft has one."""
    ordinal = IntegerField(default=0)
    """At a quiz: lms.v1.Quiz.attempt, by which requests name it."""
    started_ms = PastTimeField()
    deadline_ms = BigIntegerField(default=0)
    """The end of its time limit, with the minutes that staff have added. 0 without a limit."""
    added_time_ms = BigIntegerField(default=0)
    """The time that staff have added. It stays on top of a limit that grows afterwards."""
    due_ms = BigIntegerField(default=0)
    """The student's due date, if added minutes have moved it. Otherwise 0."""
    lost_ms = BigIntegerField(default=0)
    """For how much of its time the cluster or the bot was down, until staff have decided about that."""
    recovered_ms = PastTimeField(default=0, index=True)
    """When the last of these outages ended."""
    draw = impersonal(TextField(default=""))
    """The student's own questions and their order. Empty for all questions as they were written."""
    ended_ms = PastTimeField(default=0, index=True)
    """0 while it is open."""
    submission = ForeignKeyField(Submission, column_name="submission", null=True)
    """What it has become."""
    submission_id: int | None

    class Meta:
        since = 12
        personal = Owned("student", Fate.DELETED)


OUTSIDE_LECTURES = Attempt.lecture.is_null()
"""With this condition, a search for a student's quizzes or drafts skips their lectures in the index."""


class Slot(IntEnum):
    VOTE = 1
    FILE = 2
    TEXT = 3
    REMOVED = 4
    CARD = 5


class Entry(BaseModel):
    """A part of a draft, or a vote."""

    number = AutoField()
    attempt = ForeignKeyField(Attempt, column_name="attempt")
    attempt_id: int
    slot = IntegerField()
    """A Slot."""
    place = BigIntegerField(default=0)
    """Orders the parts."""
    key = impersonal(TextField(default=""))
    """lms.v1.DraftEntry.key, or the id of the poll."""
    content = written(BlobField(default=b""), lms.DraftEntry)
    card = impersonal(BlobField(default=b""))
    """An lms.v1.DraftCard, in the one row whose slot is CARD."""
    removed_index = BigIntegerField(default=0)
    """The log entry that has removed it."""
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id", null=True)
    file_id: str | None
    poll = ForeignKeyField(Poll, column_name="poll", null=True)
    answer = impersonal(TextField(default=""))
    """Of a vote. This and `text` are as in QuizAnswer."""
    text = written(TextField(default=""))
    received_ms = PastTimeField()

    class Meta:
        since = 12
        personal = Owned("attempt", Fate.DELETED)


class ExtraTime(BaseModel):
    """Rows are only added, so that a change moves no date that has passed."""

    number = AutoField()
    student = ForeignKeyField(User, column_name="student")
    student_id: str
    percent = IntegerField()
    """The student's share of every time limit, such as 150."""
    set_ms = PastTimeField()

    class Meta:
        since = 12
        personal = Owned("student", Fate.KEPT)


class LateAnswer(BaseModel):
    """An answer that came after the end of its attempt, or fits no question. Staff decide about it."""

    number = AutoField()
    attempt = ForeignKeyField(Attempt, column_name="attempt")
    attempt_id: int
    request = written(BlobField(), lms.NewQuizAnswer)
    """It always names the version of its question."""
    claimed_ms = PastTimeField()
    """When the client says that it was given."""
    received_ms = PastTimeField()
    revision = IntegerField()
    """As QuizAnswer.revision."""
    submission = ForeignKeyField(Submission, column_name="submission", null=True)
    """The held or accepted work that has it. Null if the student has answered again in time."""
    submission_id: int | None
    is_unmatched = BooleanField(default=False)
    """That work has no question for it."""
    overtime_ms = BigIntegerField(default=0)
    """How long after the end of the time limit it was given, by `claimed_ms`."""

    class Meta:
        since = 12
        personal = Owned("attempt", Fate.DELETED)

    @property
    def data(self) -> lms.NewQuizAnswer:
        return lms.NewQuizAnswer.FromString(bytes(self.request))


class Uptime(BaseModel):
    """One row: when the cluster last noted that it was up, for time limits."""

    id = IntegerField(primary_key=True)
    marked_ms = PastTimeField()

    class Meta:
        since = 12
