"""Quizzes and students' answers."""

from peewee import AutoField, BlobField, BooleanField, CompositeKey, ForeignKeyField, IntegerField, TextField

from protos.lms_pb2 import NewQuiz
from storage.state.columns import PastTimeField, since
from storage.state.connection import BaseModel
from storage.state.models.assignments import Assignment
from storage.state.models.files import StoredFile
from storage.state.models.people import User
from storage.state.models.submissions import Submission
from storage.state.personal import Fate, Owned, impersonal, written


class Quiz(BaseModel):
    """The questions of an assignment that is a quiz."""

    assignment = ForeignKeyField(Assignment, column_name="assignment", primary_key=True)
    assignment_id: int
    content = written(BlobField(), NewQuiz)
    marking_rules = since(9, IntegerField(default=0))
    """The version of the rules at its first answer, by which all answers are marked. 0 before rules 10."""
    was_open_unnoted = since(11, BooleanField(default=False))
    """Students may have seen its first question, for a text, while the nodes could store no OpenQuestion."""
    zeros_given_ms = since(15, PastTimeField(default=0))
    """When it last gave zeros, was published, or came under rules 16. An earlier close gives none."""

    class Meta:
        since = 7


class QuizPicture(BaseModel):
    """Keeps a picture of any version of a quiz."""

    assignment = ForeignKeyField(Assignment, column_name="assignment")
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id")

    class Meta:
        since = 12
        primary_key = CompositeKey("assignment", "file")


class QuizAnswer(BaseModel):
    """A student's answer to one question of a quiz."""

    number = AutoField()
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    student = ForeignKeyField(User, column_name="student")
    student_id: str
    question = IntegerField()
    """Its index, from 0."""
    answer = impersonal(TextField())
    """The indexes of the choices, separated by commas, or a number. Empty for a short text. An item of a
    matching question that has no choice has -1."""
    answered_ms = PastTimeField()
    submission = ForeignKeyField(Submission, column_name="submission", null=True)
    submission_id: int | None
    """None until the attempt is finished."""
    text = since(8, written(TextField(default="")))
    received_ms = since(9, PastTimeField(default=0))
    """When the answer reached the nodes. 0 before rules 10."""
    is_draft = since(11, BooleanField(default=False))
    """The student has not confirmed the text. An unfinished attempt can have several for one question."""
    undecided_sha256 = since(11, written(TextField(default="")))
    """Instead of a draft's text, until the student has said that the message is an answer."""
    sent_ms = since(11, PastTimeField(default=0))
    """An earlier time than `answered_ms`, which an instructor can accept; or 0."""
    disclosed_ms = since(11, PastTimeField(default=0))
    """If students got something that can contain a solution between `sent_ms` and the arrival: when."""
    revision = since(11, IntegerField(default=0))
    """The index of the log entry that stored it. 0 before rules 12."""
    is_handed_in = since(11, BooleanField(null=True))
    """Whether the student has finished the attempt. None if the last answer was to finish it."""
    held_for = since(11, IntegerField(default=0))
    """The attempt for which this answer has arrived too late, or 0."""

    class Meta:
        since = 7
        personal = Owned("student", Fate.EMPTIED)

    @property
    def given(self) -> str:
        return self.answer or self.text

    @property
    def claimed_ms(self) -> int:
        return self.sent_ms or self.answered_ms


class OpenQuestion(BaseModel):
    """The question for a text that a student has seen last in a quiz, until they answer it."""

    assignment = ForeignKeyField(Assignment, column_name="assignment")
    student = ForeignKeyField(User, column_name="student")
    attempt = IntegerField()
    question = IntegerField()
    version = IntegerField()
    """The version of the assignment in which `question` is the index."""
    shown_ms = PastTimeField()
    is_left = since(14, BooleanField(default=False))

    class Meta:
        since = 11
        primary_key = CompositeKey("assignment", "student")
        personal = Owned("student", Fate.DELETED)


class HeldScore(BaseModel):
    """A finished attempt whose automatic points are hidden from its student until the quiz closes."""

    submission = ForeignKeyField(Submission, column_name="submission", primary_key=True)
    needs_staff = BooleanField(default=False)
    """The close leaves its grade a draft: it is accepted work that might lower a score."""

    class Meta:
        since = 12
        personal = Owned("submission", Fate.KEPT, exported=False)
