"""Ratings of teammates. They name people, not teams, so a change of teams deletes none."""

from peewee import BooleanField, CompositeKey, ForeignKeyField, IntegerField, TextField

from storage.state.columns import PastTimeField, since
from storage.state.connection import BaseModel
from storage.state.models.assignments import Assignment
from storage.state.models.people import User
from storage.state.models.submissions import Submission
from storage.state.personal import Fate, Owned, written


class TeammateScore(BaseModel):
    """It belongs to the rater, so the export of the rated student lacks it. It outlasts an erasure, because
    the change of the teammates' factors would reveal it."""

    assignment = ForeignKeyField(Assignment, column_name="assignment", index=False)
    rater = ForeignKeyField(User, column_name="rater", backref="+")
    teammate = ForeignKeyField(User, column_name="teammate", backref="+")
    criterion = IntegerField()
    """Its place, from 0."""
    score = IntegerField()
    was_complete = BooleanField()
    """The rater has rated the whole team since, so the score also counts after somebody has joined."""

    class Meta:
        since = 13
        primary_key = CompositeKey("assignment", "rater", "teammate", "criterion")
        personal = Owned("rater", Fate.KEPT)


class TeamComment(BaseModel):
    """What a rater tells the staff about their team."""

    assignment = ForeignKeyField(Assignment, column_name="assignment", index=False)
    rater = ForeignKeyField(User, column_name="rater")
    text = written(TextField())

    class Meta:
        since = 13
        primary_key = CompositeKey("assignment", "rater")
        personal = Owned("rater", Fate.DELETED)


class RatingRequest(BaseModel):
    """The last notification that has asked students to rate."""

    assignment = ForeignKeyField(Assignment, column_name="assignment", primary_key=True)
    asked_ms = PastTimeField()

    class Meta:
        since = 13


class RatingGrading(BaseModel):
    """The settings with which an assignment's ratings last became grades."""

    assignment = ForeignKeyField(Assignment, column_name="assignment", backref="+")
    target = ForeignKeyField(Assignment, column_name="target", primary_key=True, backref="+")
    """The assignment that has got the grades: the rated one, or its column."""
    target_id: int
    cap_percent = IntegerField()
    weight_percent = IntegerField()

    class Meta:
        since = 13


class RatedGrade(BaseModel):
    """A grade that ratings have decided. It is not exported, because it can describe a draft."""

    submission = ForeignKeyField(Submission, column_name="submission", primary_key=True)
    submission_id: int
    base = IntegerField()
    """The points before the factor, in hundredths."""
    earned = IntegerField()
    """The points after the factor, in hundredths."""
    first_version = IntegerField()
    """The release of this or a later version tells the student their factor. 0 if no factor has counted."""
    factor_percent = since(15, IntegerField(null=True))
    """It stays once the student has got it. Null if no factor has counted."""

    class Meta:
        since = 13
        personal = Owned("submission", Fate.KEPT, exported=False)
