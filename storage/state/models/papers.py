"""Scanned exams. The copier's file is not stored, only the papers that were cut from it."""

from peewee import AutoField, BlobField, ForeignKeyField, IntegerField, TextField

from storage.state.connection import BaseModel
from storage.state.models.assignments import Assignment
from storage.state.models.files import StoredFile
from storage.state.models.people import User
from storage.state.models.submissions import Submission
from storage.state.personal import Fate, Owned, impersonal, written


class Stack(BaseModel):
    number = AutoField()
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    sha256 = impersonal(TextField())
    name = written(TextField())
    page_count = IntegerField()
    exam_pages = IntegerField()
    pages_read = IntegerField(default=0)
    repeated_papers = IntegerField(default=0)

    class Meta:
        since = 12


class Paper(BaseModel):
    number = AutoField()
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    stack = ForeignKeyField(Stack, column_name="stack")
    stack_id: int
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id")
    file_id: str
    first_sha256 = impersonal(TextField())
    """Of the file before any correction, to notice the same pages in another stack."""
    position = IntegerField()
    """Orders the papers of a stack."""
    pages = impersonal(BlobField())
    """The message Paper, with only its `pages` and `checked`."""
    student = ForeignKeyField(User, column_name="student", null=True)
    student_id: str | None
    submission = ForeignKeyField(Submission, column_name="submission", null=True)
    """Without a student: the ended submission of a wrong match, which has the marks until the next match."""
    submission_id: int | None

    class Meta:
        since = 12
        personal = Owned("student", Fate.DELETED, exported=False)
