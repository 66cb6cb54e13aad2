"""Submissions. Work that was handed in never changes, but staff can correct a scanned paper."""

from peewee import (
    AutoField,
    BigIntegerField,
    BlobField,
    BooleanField,
    CompositeKey,
    Expression,
    ForeignKeyField,
    IntegerField,
    TextField,
)

from protos.lms_pb2 import NewSubmission
from storage.state.columns import PastTimeField, UsernameField, since
from storage.state.connection import BaseModel
from storage.state.models.assignments import Assignment
from storage.state.models.files import StoredFile
from storage.state.models.people import User
from storage.state.personal import Fate, Owned, impersonal, written


class Submission(BaseModel):
    number = AutoField()
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    student = ForeignKeyField(User, column_name="student")
    student_id: str
    attempt = IntegerField()
    """From 1 for each student and assignment. 0 if an instructor has recorded the submission, to grade oral
    work, work on paper or missing work. Negative for what is no attempt and has no grade that counts: held
    work, an attempt that is set aside, a recorded submission whose zero for missing work has ended, and one
    whose paper was another student's."""
    text = written(TextField())
    late = BooleanField()
    submitted_ms = PastTimeField()
    """The time by which lateness is judged. 0 for recorded and scanned work, which is never late."""
    team_submission = since(7, ForeignKeyField("self", column_name="team_submission", null=True))
    """For a member of a team: the submission of the member who handed in. Null for that submission itself."""
    team_submission_id: int | None
    sent_ms = since(8, PastTimeField(default=0))
    """When the student's client says that the work was sent; 0 if it says nothing. Held work has the time
    from which it would count, and 0 once newer work replaces it."""
    arrived_ms = since(8, PastTimeField(default=0))
    """If an instructor has accepted `sent_ms`: the earlier `submitted_ms`. Otherwise 0."""
    received_ms = since(9, PastTimeField(default=0))
    """When the work reached the nodes, whatever the client says. 0 before rules 10."""
    disclosed_ms = since(9, PastTimeField(default=0))
    """If students got something that can contain a solution between `sent_ms` and the arrival: when."""
    is_declined = since(11, BooleanField(default=False))
    """An instructor has turned `sent_ms` down. The work no longer waits, but can still be accepted."""
    deleted_version = since(12, IntegerField(default=0))
    """The last version of a draft grade that staff have deleted."""
    held_after = since(15, IntegerField(default=0))
    """The HeldAfter of late work that is held, or was until staff accepted it."""
    set_aside_attempt = since(15, IntegerField(default=0))
    """If staff have let an earlier attempt count: the former value of `attempt`. Otherwise 0."""
    set_aside_ms = since(15, PastTimeField(default=0))

    @property
    def is_held(self) -> bool:
        return self.attempt < 0 and not (self.is_recorded or self.is_set_aside)

    @property
    def is_set_aside(self) -> bool:
        return bool(self.set_aside_attempt)

    @property
    def ordinal(self) -> int:
        """The number of the attempt that people read. 0 if it is none."""
        return max(self.attempt, self.set_aside_attempt)

    @property
    def is_recorded(self) -> bool:
        return self.attempt <= 0 and not self.submitted_ms

    @property
    def is_scanned(self) -> bool:
        return self.attempt > 0 and not self.submitted_ms and self.received_ms > 0

    @property
    def is_ended_zero(self) -> bool:
        return self.attempt < 0 and self.is_recorded

    @classmethod
    def was_handed_in(cls) -> Expression:
        """The condition for rows that are not `is_recorded`."""
        return (cls.attempt > 0) | (cls.submitted_ms > 0)

    @classmethod
    def awaits_acceptance(cls) -> Expression:
        """The condition for held work that staff have neither accepted nor turned down."""
        is_held = (cls.attempt < 0) & (cls.sent_ms > 0) & (cls.set_aside_attempt == 0)
        return is_held & (cls.arrived_ms == 0) & ~cls.is_declined

    class Meta:
        personal = Owned("student", Fate.EMPTIED)


class SubmissionFile(BaseModel):
    submission = ForeignKeyField(Submission, column_name="submission")
    submission_id: int
    place = IntegerField()
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id")
    file_id: str
    name = written(TextField())
    media_type = impersonal(TextField())
    answer_places = since(12, written(BlobField(default=b""), NewSubmission))
    """The message has only the `answer_places` in this file."""

    class Meta:
        primary_key = CompositeKey("submission", "place")
        personal = Owned("submission", Fate.DELETED)


class SubmissionReceipt(BaseModel):
    """Where a submission is in the log, and a hash of its complete content."""

    submission = ForeignKeyField(Submission, column_name="submission", primary_key=True)
    submission_id: int
    sha256 = impersonal(TextField())
    log_index = BigIntegerField()
    term = BigIntegerField()
    handed_in_by = since(12, UsernameField(default=""))
    """The member of staff who handed in for the student. Empty if a student handed in."""

    class Meta:
        personal = Owned("submission", Fate.DELETED)
