"""The marks of each version of a grade."""

from peewee import BlobField, CompositeKey, ForeignKeyField, IntegerField, TextField

from protos.lms_pb2 import Mark
from storage.state.columns import since
from storage.state.connection import BaseModel
from storage.state.models.grading_queue import Comment
from storage.state.models.submissions import Submission
from storage.state.personal import Fate, Owned, written


class GradeMark(BaseModel):
    submission = ForeignKeyField(Submission, column_name="submission")
    submission_id: int
    version = IntegerField()
    place = IntegerField()
    comment = ForeignKeyField(Comment, column_name="comment", null=True)
    """Null if the comment is only for this work."""
    comment_id: int | None
    content = written(BlobField(), Mark)
    """The words, the points and the places, as they were when the version was written."""

    class Meta:
        since = 11
        primary_key = CompositeKey("submission", "version", "place")
        personal = Owned("submission", Fate.DELETED)


class MissedInTests(BaseModel):
    """The points that the tests had not given when a version with marks was written. The student must not
    learn of a later result before its release."""

    submission = ForeignKeyField(Submission, column_name="submission")
    version = IntegerField()
    amount = IntegerField()
    """In hundredths of a point."""
    criterion = written(TextField())
    """Empty if the tests give all points."""
    remainder = since(13, IntegerField(default=0))
    divisor = since(13, IntegerField(default=1))
    """In a scaled assignment, the exact amount is `amount + remainder / divisor`."""

    class Meta:
        since = 11
        primary_key = CompositeKey("submission", "version")
        personal = Owned("submission", Fate.DELETED)
