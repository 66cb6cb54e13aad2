"""The late days and letter grades of a course."""

from peewee import BlobField, CompositeKey, ForeignKeyField, IntegerField, TextField

from storage.state.connection import BaseModel
from storage.state.models.people import User
from storage.state.personal import Fate, Owned, impersonal, written


class CourseRules(BaseModel):
    past_term = IntegerField(primary_key=True)
    """The number of the CourseTerm. 0 for the current one."""
    content = impersonal(BlobField())
    """A serialized lms.v1.CourseRules."""

    class Meta:
        since = 8


class ExtraLateDays(BaseModel):
    """A student's late days in addition to the budget of the course."""

    past_term = IntegerField()
    """The number of the CourseTerm. 0 for the current one."""
    student = ForeignKeyField(User, column_name="student")
    student_id: str
    days = IntegerField()

    class Meta:
        since = 8
        personal = Owned("student", Fate.KEPT)
        primary_key = CompositeKey("past_term", "student")


class FinalGrade(BaseModel):
    """A letter or a total that an instructor has set in the place of the calculated one."""

    past_term = IntegerField()
    """The number of the CourseTerm. 0 for the current one."""
    student = ForeignKeyField(User, column_name="student")
    student_id: str
    letter = written(TextField())
    percent_hundredths = IntegerField(null=True)
    reason = written(TextField())

    class Meta:
        since = 12
        personal = Owned("student", Fate.DELETED)
        primary_key = CompositeKey("past_term", "student")
