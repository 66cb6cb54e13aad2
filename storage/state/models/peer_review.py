"""Reviews that students write of each other's work."""

from peewee import (
    AutoField,
    BigIntegerField,
    BooleanField,
    CompositeKey,
    ForeignKeyField,
    IntegerField,
    TextField,
)

from storage.state.columns import PastTimeField, since
from storage.state.connection import BaseModel
from storage.state.models.assignments import Assignment
from storage.state.models.people import User
from storage.state.models.submissions import Submission
from storage.state.personal import Fate, Owned, written


class PeerReview(BaseModel):
    """A row links a reviewer to an author, so the export has the reviews as a Get returns them."""

    number = AutoField()
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    piece = ForeignKeyField(Submission, column_name="piece")
    """For a team: the submission of the member who handed in."""
    piece_id: int
    reviewer = ForeignKeyField(User, column_name="reviewer")
    reviewer_id: str
    dealt_ms = PastTimeField()
    is_sent = BooleanField(default=False)
    is_hidden = BooleanField(default=False)
    earned = IntegerField(default=0)
    maximum = IntegerField(default=0)
    """The assignment's when the review was written. Both are in hundredths of a point."""
    feedback = written(TextField(default=""))
    due_ms = since(15, BigIntegerField(default=0))
    """If staff have asked for this review, it can be sent until then. Otherwise 0."""

    class Meta:
        since = 13
        personal = Owned("reviewer", Fate.EMPTIED, exported=False)


class ReviewScore(BaseModel):
    """It has a copy of its criterion, so that a change of the rubric changes no review."""

    review = ForeignKeyField(PeerReview, column_name="review")
    review_id: int
    place = IntegerField()
    criterion = written(TextField())
    earned = IntegerField()
    maximum = IntegerField()

    class Meta:
        since = 13
        primary_key = CompositeKey("review", "place")
        personal = Owned("review", Fate.KEPT, exported=False)


class ReviewerLimit(BaseModel):
    """The student or a teammate has got work to review. This replaces their other limits of attempts."""

    assignment = ForeignKeyField(Assignment, column_name="assignment")
    student = ForeignKeyField(User, column_name="student")
    attempts_max = IntegerField()

    class Meta:
        since = 13
        primary_key = CompositeKey("assignment", "student")
        personal = Owned("student", Fate.KEPT)


class ReviewGrading(BaseModel):
    """Each time that staff have made grades from reviews."""

    number = AutoField()
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    target = ForeignKeyField(Assignment, column_name="target", backref="+")
    """The same assignment for medians, or the column with the points for reviewing."""
    graded_ms = PastTimeField()

    class Meta:
        since = 13
