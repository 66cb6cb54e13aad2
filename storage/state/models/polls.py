"""Lectures, their polls, and attendance. A vote is an entry of an attempt."""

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

from protos.lms_pb2 import QuizQuestion
from storage.state.columns import PastTimeField, since
from storage.state.connection import BaseModel
from storage.state.models.assignments import Assignment
from storage.state.models.people import User
from storage.state.personal import SHARED, Fate, Owned, impersonal, written

FIRST_REGISTER = 1
"""Every course has it. It gets a row only when staff change it."""


class Register(BaseModel):
    """A series of meetings, such as the labs. It belongs to no term, so the next class has it too."""

    number = AutoField()
    name = written(TextField())
    by_section = BooleanField(default=False)
    right_percent = IntegerField(default=0)
    is_removed = BooleanField(default=False)
    """The row stays for the meetings of past terms."""

    class Meta:
        since = 13


class Lecture(BaseModel):
    """A meeting of the class or of one section."""

    number = AutoField()
    past_term = IntegerField(default=0)
    section = impersonal(TextField())
    """Empty for the whole class."""
    started_ms = PastTimeField()
    code = impersonal(TextField())
    has_code = BooleanField(default=False)
    is_left_out = BooleanField(default=False)
    register = since(13, IntegerField(default=FIRST_REGISTER))
    day_ends_ms = since(13, BigIntegerField(default=0))
    """If a list has begun the meeting, polls join it until then. Otherwise 0."""
    entered_ms = since(14, PastTimeField(default=0))
    """When a list was begun for an earlier day. Otherwise 0."""

    class Meta:
        since = 12


class PreparedPoll(BaseModel):
    """It belongs to no term, so the next class can be asked too."""

    number = AutoField()
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    content = written(BlobField(), QuizQuestion)
    is_removed = BooleanField(default=False)
    """The row stays without its content, so that an old button never opens another poll."""

    class Meta:
        since = 13
        personal = SHARED

    @property
    def question(self) -> QuizQuestion:
        return QuizQuestion.FromString(bytes(self.content))


class Poll(BaseModel):
    number = AutoField()
    past_term = IntegerField(default=0)
    lecture = ForeignKeyField(Lecture, column_name="lecture", null=True)
    """Null for the poll of a group."""
    lecture_id: int | None
    content = written(BlobField(), QuizQuestion)
    quiz = ForeignKeyField(Assignment, column_name="quiz", null=True)
    """Where the question is from. The quiz keeps its pictures."""
    quiz_id: int | None
    next_question = IntegerField(default=0)
    repeats = IntegerField(default=0)
    """The number of the poll that it asks again, or 0."""
    closes_ms = BigIntegerField()
    is_closed = BooleanField(default=False)
    """Staff have closed it, so no node's clock matters."""
    shows_answer = BooleanField(default=False)
    revision = BigIntegerField()
    prepared = since(13, IntegerField(default=0))
    """The number of the prepared poll that it was opened from, or 0."""
    is_graded = since(13, BooleanField(default=False))
    """Students were told that a right answer counts."""
    marking_rules = since(15, IntegerField(default=13))
    """The version of the rules by which its votes are marked. 13 before rules 16."""

    class Meta:
        since = 12

    @property
    def question(self) -> QuizQuestion:
        return QuizQuestion.FromString(bytes(self.content))

    def is_open(self, now_ms: int) -> bool:
        return not (self.is_closed or self.past_term) and now_ms < self.closes_ms


class Attendance(BaseModel):
    """A lecture begins with a row for each of its students, so one who joins later has not missed it."""

    lecture = ForeignKeyField(Lecture, column_name="lecture")
    student = ForeignKeyField(User, column_name="student")
    knows_code = BooleanField(default=False)
    """Also true for a student who voted in a poll before the one that first required the code."""
    wrong_codes = IntegerField(default=0)
    correction = IntegerField(default=0)
    """The lms.v1.Presence that staff have set, or 0."""
    is_guest = since(13, BooleanField(default=False))
    """The student came from another section, and was not expected."""

    class Meta:
        since = 12
        primary_key = CompositeKey("lecture", "student")
        personal = Owned("student", Fate.DELETED)


class AdvanceExcuse(BaseModel):
    """The student is excused from each meeting of the register that begins on this day."""

    number = AutoField()
    past_term = IntegerField(default=0)
    register = IntegerField()
    day_ms = BigIntegerField()
    """When the day begins."""
    student = ForeignKeyField(User, column_name="student")

    class Meta:
        since = 14
        personal = Owned("student", Fate.DELETED)


class AttendanceGrading(BaseModel):
    """Each time that staff have made grades from attendance. The last settings apply."""

    number = AutoField()
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    free_absences = IntegerField()
    graded_ms = PastTimeField()
    polls_percent = IntegerField(default=0)
    register = since(13, IntegerField(default=FIRST_REGISTER))

    class Meta:
        since = 12
