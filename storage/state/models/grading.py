"""Grades, regrade requests and the course total. A version of a grade never changes."""

from enum import IntEnum

from peewee import (
    AutoField,
    BigIntegerField,
    BlobField,
    BooleanField,
    CompositeKey,
    ForeignKeyField,
    IntegerField,
    TextField,
)

from protos.lms_pb2 import Mark, NewGradeWeights
from storage.state.columns import PastTimeField, since
from storage.state.connection import BaseModel
from storage.state.models.assignments import Assignment
from storage.state.models.files import StoredFile
from storage.state.models.people import User
from storage.state.models.submissions import Submission
from storage.state.personal import SHARED, Fate, Owned, impersonal, written


class GradeVersion(BaseModel):
    submission = ForeignKeyField(Submission, column_name="submission")
    submission_id: int
    version = IntegerField()
    points = IntegerField()
    """Whole points; `hundredths` has the rest."""
    feedback = written(TextField())
    """The grader's own words. The version's marks are in GradeMark."""
    grader = ForeignKeyField(User, column_name="grader")
    grader_id: str
    graded_ms = PastTimeField()
    released_ms = PastTimeField(null=True)
    """Null for a draft, also after staff have taken its release back."""
    deducted_hundredths = IntegerField(default=0)
    """The late penalty that was applied, in hundredths of a point."""
    late_percent = IntegerField(default=0)
    """The late penalty by the policy, as a share of the maximum points."""
    hundredths = since(7, IntegerField(default=0))
    """0 to 99."""
    excused = since(7, BooleanField(default=False))
    """There are no points."""
    late_days = since(8, IntegerField(default=0))
    """The free late days with which the late penalty was calculated."""
    for_student = since(9, BooleanField(default=False))
    """Given to the student, not to an attempt: the grades of earlier attempts no longer count."""
    by_tests = since(10, BooleanField(default=False))
    """The points, or those of the autograder's criterion, are the tests' and follow them."""
    calculated = since(15, BooleanField(default=False))
    """The points come from the source of the assignment's Calculation, and follow it."""
    rating_adjustment = since(15, IntegerField(null=True))
    """The hundredths of a point that the ratings of teammates have added. Null if the grade follows none."""
    automatic_zero = since(15, BooleanField(default=False))
    """A zero for missing work that a release or the close of a quiz has given. Nobody has entered it."""

    @property
    def earned(self) -> int:
        """Before the late penalty, in hundredths of a point."""
        return 100 * self.points + self.hundredths

    class Meta:
        primary_key = CompositeKey("submission", "version")
        personal = Owned("submission", Fate.EMPTIED)


class HiddenFor(IntEnum):
    """Whose grades staff have asked to hide."""

    NOBODY = 0
    """They have undone the release."""
    STUDENT = 1
    CLASS = 2


class FormerRelease(BaseModel):
    """Staff have taken back the release of a version. The row stays, also if the version is deleted, because
    the student may have seen it. Like a draft, it is not exported."""

    number = AutoField()
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    submission = ForeignKeyField(Submission, column_name="submission")
    submission_id: int
    version = IntegerField()
    released_ms = PastTimeField()
    was_seen = BooleanField()
    """A chat had shown the student their grade."""
    log_index = BigIntegerField()
    """The entry that has taken it back."""
    hidden_ms = PastTimeField()
    hidden_for = IntegerField()
    """A HiddenFor."""
    restored_ms = PastTimeField(null=True)
    """When the hiding was undone."""

    class Meta:
        since = 14
        personal = Owned("submission", Fate.KEPT, exported=False)


IS_HIDING = (FormerRelease.hidden_for != HiddenFor.NOBODY) & FormerRelease.restored_ms.is_null()
"""Staff have hidden the grade, and have not undone that."""


class KeptPenalty(BaseModel):
    """An earlier release stored this grade with another late penalty than the rules give. The row has what
    they gave at the upgrade."""

    submission = ForeignKeyField(Submission, column_name="submission")
    earned = IntegerField()
    """In hundredths of a point. A draft can have other points than the released version."""
    late_percent = IntegerField()
    deducted_hundredths = IntegerField()
    late_days = IntegerField()

    class Meta:
        since = 9
        primary_key = CompositeKey("submission", "earned")
        personal = Owned("submission", Fate.KEPT, exported=False)


class MissingWorkZero(BaseModel):
    """This recorded submission was graded with 0 points because work was missing. The other columns have the
    facts that the state machine saw last: only a change of these ends the zero."""

    submission = ForeignKeyField(Submission, column_name="submission", primary_key=True)
    due_ms = BigIntegerField()
    """The student's own due date."""
    attempts = IntegerField()

    class Meta:
        since = 10
        personal = Owned("submission", Fate.KEPT, exported=False)


class ExactDeadlines(BaseModel):
    """One row, from the first entry whose rules let a deadline last its minute."""

    id = IntegerField(primary_key=True)
    until_ms = PastTimeField()
    """Work up to this time is as late as before the upgrade. 0 once an instructor has corrected that."""

    class Meta:
        since = 10


class GradeReview(BaseModel):
    """One row if the grades were compared with the rules after the last entry of an earlier release."""

    id = IntegerField(primary_key=True)
    rules_version = since(10, IntegerField(default=10))

    class Meta:
        since = 9


class RubricScore(BaseModel):
    """`place` is that of the rubric line."""

    submission = ForeignKeyField(Submission, column_name="submission")
    submission_id: int
    version = IntegerField()
    place = IntegerField()
    points = IntegerField()
    hundredths = since(7, IntegerField(default=0))
    """0 to 99, in addition to `points`."""

    class Meta:
        primary_key = CompositeKey("submission", "version", "place")
        personal = Owned("submission", Fate.KEPT)


class FeedbackFile(BaseModel):
    submission = ForeignKeyField(Submission, column_name="submission")
    submission_id: int
    version = IntegerField()
    place = IntegerField()
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id")
    file_id: str
    name = written(TextField())
    media_type = impersonal(TextField())

    class Meta:
        primary_key = CompositeKey("submission", "version", "place")
        personal = Owned("submission", Fate.DELETED)


class Regrade(BaseModel):
    """A request to review a grade. A student has at most one open request for each assignment."""

    number = AutoField()
    submission = ForeignKeyField(Submission, column_name="submission")
    submission_id: int
    resolved = BooleanField()
    requested_ms = PastTimeField()
    withdrawn = since(12, BooleanField(default=False))

    class Meta:
        personal = Owned("submission", Fate.KEPT)


class RegradeMessage(BaseModel):
    regrade = ForeignKeyField(Regrade, column_name="regrade")
    regrade_id: int
    place = IntegerField()
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    text = written(TextField())
    written_ms = PastTimeField()

    class Meta:
        primary_key = CompositeKey("regrade", "place")
        personal = Owned("regrade", Fate.EMPTIED)


class RegradeMark(BaseModel):
    """The mark that the message at `place` is about, as the student saw it."""

    regrade = ForeignKeyField(Regrade, column_name="regrade")
    place = IntegerField()
    content = written(BlobField(), Mark)

    class Meta:
        since = 11
        primary_key = CompositeKey("regrade", "place")
        personal = Owned("regrade", Fate.DELETED)


class GradeWeights(BaseModel):
    """A definition of the course total. The newest one of a term applies."""

    number = AutoField()
    content = written(BlobField(), NewGradeWeights)
    """Without groups, there is no course total."""
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    set_ms = PastTimeField()
    past_term = IntegerField(default=0)
    """The number of the CourseTerm. 0 for the current one."""
    reviewed = since(8, BooleanField(default=False))
    """False for a definition of an earlier release, until instructors were told which totals have changed."""

    class Meta:
        since = 7
        personal = SHARED
