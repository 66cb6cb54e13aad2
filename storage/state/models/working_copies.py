"""What graders have entered for a piece of work. Each member of a team has rows of their own."""

from peewee import BlobField, BooleanField, CompositeKey, ForeignKeyField, IntegerField, TextField

from protos.command_pb2 import StoredSheets
from storage.state.connection import BaseModel
from storage.state.models.people import User
from storage.state.models.submissions import Submission
from storage.state.personal import Fate, Owned, written


class WorkingCopy(BaseModel):
    """Marks and feedback that are in no grade yet. Like a draft, they are not exported."""

    submission = ForeignKeyField(Submission, column_name="submission", primary_key=True)
    submission_id: int
    content = written(BlobField(), StoredSheets)

    class Meta:
        since = 11
        personal = Owned("submission", Fate.DELETED, exported=False)


class GradedPart(BaseModel):
    """A grader has saved a criterion or an essay. The row stays for the statistics."""

    submission = ForeignKeyField(Submission, column_name="submission")
    submission_id: int
    part = written(TextField())
    grader = ForeignKeyField(User, column_name="grader")
    grader_id: str
    maximum = IntegerField()
    """In hundredths of a point. If it changes before the work has a grade, the part is graded again."""
    adjustment = IntegerField()
    """The part's share of the adjustment, which a grade without scores of a rubric does not tell."""
    whole_adjustment = IntegerField()
    """If the grade has another one, somebody has set its points since, and the share no longer applies."""
    in_grade = BooleanField()
    """False until the last part is saved."""
    first_grader = ForeignKeyField(User, column_name="first_grader", null=True, backref="+")
    """Who has graded the part for the first grade. Students read this, so no later draft changes it."""
    first_grader_id: str | None

    class Meta:
        since = 11
        primary_key = CompositeKey("submission", "part")
        personal = Owned("submission", Fate.DELETED, exported=False)
