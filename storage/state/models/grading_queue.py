"""Who grades which work, and the comments that graders use again."""

from peewee import AutoField, BooleanField, CompositeKey, ForeignKeyField, IntegerField, TextField

from storage.state.columns import PastTimeField, since
from storage.state.connection import BaseModel
from storage.state.models.assignments import Assignment
from storage.state.models.people import User
from storage.state.models.submissions import Submission
from storage.state.personal import Fate, Owned, impersonal, written


class EvenGrader(BaseModel):
    """One of the graders among whom the work is divided evenly. Without such rows, it is divided by
    section."""

    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    place = IntegerField()
    grader = ForeignKeyField(User, column_name="grader")
    grader_id: str

    class Meta:
        since = 8
        primary_key = CompositeKey("assignment", "place")
        personal = Owned("grader", Fate.DELETED)


class Region(BaseModel):
    """Where every paper has the answer to a question, or the name. The units are those of MarkPlace."""

    assignment = ForeignKeyField(Assignment, column_name="assignment")
    criterion = written(TextField())
    """Empty for the name field."""
    page = IntegerField()
    x = IntegerField()
    y = IntegerField()
    width = IntegerField()
    height = IntegerField()
    on_every_page = since(13, BooleanField(default=False))

    class Meta:
        since = 12
        primary_key = CompositeKey("assignment", "criterion")


class Claim(BaseModel):
    """A grader is working on a submission, or has skipped it."""

    submission = ForeignKeyField(Submission, column_name="submission")
    """For a team: that of the member who handed in."""
    submission_id: int
    grader = ForeignKeyField(User, column_name="grader")
    grader_id: str
    renewed_ms = PastTimeField()
    skipped = BooleanField(default=False)
    part = since(11, written(TextField(default="")))
    """Empty for the whole piece."""
    next_piece = since(11, IntegerField(default=0))
    """The piece that was announced to the grader as their next one, or 0."""
    sections = since(12, impersonal(TextField(default="")))
    """The sections that the grader has chosen instead of their share, with commas between them."""

    class Meta:
        since = 8
        primary_key = CompositeKey("submission", "grader")
        personal = Owned("grader", Fate.DELETED)


class GraderPosition(BaseModel):
    """The part of an assignment that a grader has last chosen. Unlike a claim, it outlasts a break."""

    grader = ForeignKeyField(User, column_name="grader")
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    part = written(TextField())
    """Empty for whole pieces."""
    sections = impersonal(TextField())
    """As in Claim."""
    is_latest = BooleanField()
    """The grader has not turned to another assignment since."""
    hides_names = BooleanField()
    """The same in all rows of a grader."""

    class Meta:
        since = 13
        primary_key = CompositeKey("grader", "assignment")
        personal = Owned("grader", Fate.DELETED)


class Comment(BaseModel):
    number = AutoField()
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    text = written(TextField())
    uses = IntegerField(default=0)
    """The number of pieces whose grade got it only as text, before grades had marks."""
    forgotten = BooleanField(default=False)
    """The row stays, so that an old button never chooses another comment with the same number."""
    kept = since(11, BooleanField(default=False))
    """It is from an earlier term or was edited, so it stays in the list although no work has it."""

    class Meta:
        since = 8


class Deduction(BaseModel):
    comment = ForeignKeyField(Comment, column_name="comment")
    comment_id: int
    place = IntegerField()
    criterion = written(TextField())
    """Empty for a deduction from the total."""
    amount = IntegerField()
    """In hundredths of a point. Negative for a bonus."""
    remainder = since(12, IntegerField(default=0))
    divisor = since(12, IntegerField(default=0))
    """If scaling has rounded the amount, its exact size is abs(amount) + remainder / divisor."""

    class Meta:
        since = 8
        primary_key = CompositeKey("comment", "place")


class ChosenComment(BaseModel):
    """A comment that the working copy of a submission has."""

    submission = ForeignKeyField(Submission, column_name="submission")
    """Before rules 12, a team has rows only for the member who handed in."""
    submission_id: int
    comment = ForeignKeyField(Comment, column_name="comment")
    comment_id: int

    class Meta:
        since = 8
        primary_key = CompositeKey("submission", "comment")
        personal = Owned("submission", Fate.DELETED, exported=False)
