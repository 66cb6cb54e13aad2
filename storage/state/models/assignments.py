"""Assignments, their earlier versions, extensions and reminders."""

from peewee import (
    AutoField,
    BigIntegerField,
    BlobField,
    BooleanField,
    CompositeKey,
    Expression,
    Field,
    ForeignKeyField,
    IntegerField,
    TextField,
)

from protos.lms_pb2 import NewAssignment
from storage.state.columns import PastTimeField, UsernameField, since
from storage.state.connection import BaseModel
from storage.state.models.files import StoredFile
from storage.state.models.people import User
from storage.state.personal import SHARED, Fate, Owned, impersonal, written


class Assignment(BaseModel):
    number = AutoField()
    title = written(TextField())
    instructions = written(TextField())
    points = IntegerField()
    due_ms = BigIntegerField()
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    created_ms = PastTimeField()
    opens_ms = BigIntegerField(null=True)
    cutoff_ms = BigIntegerField(null=True)
    attempts_max = IntegerField(default=0)
    """0 means unlimited."""
    late_percent = IntegerField(default=0)
    """Deducted for each started interval, as a share of the maximum points. 0 means no late penalty."""
    late_interval_ms = BigIntegerField(default=0)
    late_minimum_percent = IntegerField(default=0)
    announced_ms = PastTimeField(null=True)
    """When students were notified, also of a new due date. Null until the assignment first opens."""
    withdrawn_ms = since(7, PastTimeField(null=True))
    past_term = since(7, IntegerField(default=0))
    """The number of the CourseTerm. 0 for the current one."""
    team_max = since(7, IntegerField(default=0))
    """Students can form teams of up to this size. 0 or 1: they cannot."""
    hundredths = since(8, IntegerField(default=0))
    """In addition to `points`. Only a quiz has them."""
    on_paper = since(8, BooleanField(default=False))
    """It takes place at `due_ms`, and accepts no work."""
    best_attempt = since(8, BooleanField(default=False))
    """The attempt with the highest score counts, instead of the newest."""
    late_days_max = since(8, IntegerField(null=True))
    """The most late days that a student can spend on it. Null: as the course's rules say."""
    limit_minutes = since(12, IntegerField(default=0))
    """The time limit of a quiz, copied from its settings because students' dates depend on it."""
    pass_percent = since(13, IntegerField(default=0))
    """The share of the maximum that passes. 0 unless it is pass or fail."""
    final_grade = since(12, BooleanField(default=False))
    """A released grade ends its student's attempts."""
    rounds_once = since(13, BooleanField(default=False))
    """Its work was scaled, and each total is the exact sum of its parts. Earlier rules rounded each part."""
    awaited_week_id = since(13, impersonal(TextField(default="")))
    """The week of an unpublished assignment, for its item. Empty if it is published."""
    unpublished_ms = since(14, PastTimeField(null=True))
    """Since when students do not get it. Null if it is published."""
    reviews = since(13, IntegerField(default=0))
    """Each student reviews so many works of others."""
    reviews_until_ms = since(13, BigIntegerField(null=True))
    review_names = since(13, BooleanField(default=False))
    ratings_due_ms = since(13, BigIntegerField(null=True))
    """Teammates rate each other until then. Null: they do not."""
    rating_criteria = since(13, written(TextField(default="")))
    late_steps = since(13, impersonal(TextField(default="")))
    """JSON: the minutes and the percent of each step, or empty. With steps, `late_percent` is the highest."""

    @property
    def is_announced(self) -> bool:
        """Whether students know it, and so are notified of what happens to it."""
        return is_published(self) and self.announced_ms is not None

    @property
    def maximum(self) -> int:
        """In hundredths of a point."""
        return 100 * self.points + self.hundredths

    class Meta:
        personal = SHARED


IS_PUBLISHED = Assignment.unpublished_ms.is_null()
"""A condition on Assignment, for everything that students get."""


def is_published(assignment: Assignment) -> bool:
    """The same for a row. It is no property, because rows are also read as records."""
    return assignment.unpublished_ms is None


def is_of_published(assignment: Field) -> Expression:
    """The same for a column that refers to an assignment."""
    other = Assignment.alias()
    return assignment.not_in(other.select(other.number).where(other.unpublished_ms.is_null(False)))


class AssignmentVersion(BaseModel):
    """An earlier version of an assignment. The newest one is in the table `assignment`."""

    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    version = IntegerField()
    """From 0 for each assignment."""
    content = written(BlobField(), NewAssignment)
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    """Who replaced this version."""
    replaced_ms = PastTimeField()
    """When the next version replaced it."""
    log_index = BigIntegerField()
    """The log entry that replaced this version."""

    class Meta:
        since = 7
        primary_key = CompositeKey("assignment", "version")
        personal = SHARED


class AssignmentVersionFile(BaseModel):
    """Keeps the files of an earlier version."""

    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    version = IntegerField()
    place = IntegerField()
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id")
    file_id: str

    class Meta:
        since = 7
        primary_key = CompositeKey("assignment", "version", "place")


class RubricLine(BaseModel):
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    place = IntegerField()
    criterion = written(TextField())
    points = IntegerField()

    class Meta:
        primary_key = CompositeKey("assignment", "place")


class AssignmentFile(BaseModel):
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    place = IntegerField()
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id")
    file_id: str
    name = written(TextField())
    media_type = impersonal(TextField())

    class Meta:
        primary_key = CompositeKey("assignment", "place")


class Extension(BaseModel):
    """The newest extension of a student for an assignment applies."""

    number = AutoField()
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    student = ForeignKeyField(User, column_name="student")
    student_id: str
    due_ms = BigIntegerField()
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    granted_ms = PastTimeField()

    class Meta:
        personal = Owned("student", Fate.KEPT)


class ExtraAttempt(BaseModel):
    """A student's own limit of attempts at an assignment. The newest row applies."""

    number = AutoField()
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    student = ForeignKeyField(User, column_name="student")
    student_id: str
    attempts_max = IntegerField()
    """It applies only if it is higher than the assignment's limit."""
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    allowed_ms = PastTimeField()

    class Meta:
        since = 7
        personal = Owned("student", Fate.KEPT)


class Reminder(BaseModel):
    """A reminder that was sent: to everybody, or to one student with an extension."""

    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    student = UsernameField()
    """Empty for everybody without an extension."""
    due_ms = BigIntegerField()
    """The due date in the reminder."""
    reminded_ms = PastTimeField()

    class Meta:
        primary_key = CompositeKey("assignment", "student", "due_ms")
        personal = Owned("student", Fate.DELETED)
