"""Threads. A Query is a thread with its first post, a FollowUp a student's reply, and an Answer a reply of
staff or the tutor. No view shows who a student is, unless the post is `named` or `shows_name`."""

from __future__ import annotations

from peewee import (
    AutoField,
    BigIntegerField,
    BlobField,
    BooleanField,
    CompositeKey,
    Expression,
    ForeignKeyField,
    IntegerField,
    TextField,
)
from playhouse.sqlite_ext import FTS5Model, RowIDField, SearchField

from protos import tutor_pb2
from protos.lms_pb2 import POST_STATE_SHOWN
from storage.state.columns import PastTimeField, since
from storage.state.connection import BaseModel, current_database
from storage.state.models.assignments import Assignment
from storage.state.models.files import StoredFile
from storage.state.models.people import User
from storage.state.personal import SHARED, Fate, Owned, impersonal, written

NO_TERM = -1
"""`Query.past_term` of an erased question, which nobody can read."""


class Tutoring(BaseModel):
    """How the tutor may answer. One row, or none as long as nobody has changed the default."""

    id = IntegerField(primary_key=True)
    policy = IntegerField()
    """lms.v1.TutorPolicy."""
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    set_ms = PastTimeField()
    code_check_off = since(9, BooleanField(default=False))
    protection_off = since(9, BooleanField(default=False))

    class Meta:
        personal = SHARED


class Query(BaseModel):
    number = AutoField()
    asker = ForeignKeyField(User, column_name="asker")
    asker_id: str
    text = written(TextField())
    """As typed."""
    recipient = IntegerField()
    """lms.v1.Recipient."""
    answered = BooleanField()
    """Set by the first answer."""
    delay_reported = BooleanField()
    """Set when the asker has been notified that the tutor is unavailable."""
    asked_ms = PastTimeField()
    private = BooleanField(default=False)
    """Not shown to classmates, not even anonymously."""
    resolved = BooleanField(default=False)
    past_term = since(7, IntegerField(default=0))
    """The number of the CourseTerm. 0 for the current one."""
    wording = since(7, written(TextField(default="")))
    """The question in the FAQ, if an instructor has reworded it."""
    dismissed = since(8, BooleanField(default=False))
    """An instructor has decided that it is no gap in the materials."""
    after_term = since(8, IntegerField(default=0))
    """The number of the last CourseTerm that had ended when the question was asked; 0 if none had."""
    conversation = since(8, IntegerField(default=0, index=True))
    """For a later turn of a conversation with the tutor, the number of its first question. Otherwise 0."""
    asker_only = since(8, BooleanField(default=False))
    """It waits for the tutor or is a later turn, and the asker has not passed it to the instructors."""
    named = since(9, BooleanField(default=False))
    """A personal message, which shows its asker to those who may read it."""
    corrected = since(9, written(TextField(default="")))
    """What the tutor reads instead: the text with corrected spelling, or the error in its code."""
    opened_id = since(9, impersonal(TextField(default="")))
    """The item that the asker was looking at. The tutor's answer clears it, unless the question is about
    it. For a personal message with a delayed answer: "quiz/version/question/attempt/choices"."""
    new_subject = since(9, BooleanField(default=False))
    """It continues no conversation, whatever its words are."""
    quotes_grade = since(11, BooleanField(default=False))
    """Its text has a comment of the grade in `opened_id`, which is therefore never cleared."""
    study = since(12, IntegerField(default=0))
    """lms.v1.Study. 0 for a plain question."""
    study_ids = since(12, impersonal(TextField(default="")))
    """NewQuery.study_ids, separated by spaces."""
    for_class = since(12, BooleanField(default=False))
    """The asker has chosen the class as the audience. It never changes."""
    shows_name = since(12, BooleanField(default=False))
    subject_id = since(12, impersonal(TextField(default="", index=True)))
    pinned = since(12, BooleanField(default=False, index=True))
    closed_by_asker = since(12, BooleanField(default=False))
    """For a resolved class thread: it still takes replies, and one of the asker reopens it."""
    merged_into = since(12, IntegerField(default=0))
    state = since(12, IntegerField(default=POST_STATE_SHOWN))
    """lms.v1.PostState."""
    edited_ms = since(12, PastTimeField(default=0))

    class Meta:
        personal = Owned("asker", Fate.EMPTIED)

    @property
    def text_for_tutor(self) -> str:
        return str(self.corrected or self.text)

    @classmethod
    def is_answer_to(cls, quiz_id: str) -> Expression:
        """Returns the condition for personal messages with a delayed answer to this quiz."""
        condition: Expression = cls.named & cls.opened_id.startswith(f"{quiz_id}/")
        return condition


class TimeRequest(BaseModel):
    """The part of a personal message that asks for a later due date."""

    query = ForeignKeyField(Query, column_name="query", primary_key=True)
    query_id: int
    assignment = ForeignKeyField(Assignment, column_name="assignment")
    assignment_id: int
    requested_due_ms = BigIntegerField()
    state = IntegerField()
    """lms.v1.TimeRequestState. A request that has lapsed is stored as waiting."""
    replaces = IntegerField(default=0)
    """The number of the question with the request that this one has replaced; 0 for none."""
    decided_by = ForeignKeyField(User, column_name="decided_by", null=True)
    decided_by_id: str | None
    granted_due_ms = BigIntegerField(null=True)

    class Meta:
        since = 9
        personal = Owned("query", Fate.DELETED)


class FollowUp(BaseModel):
    """A student's reply."""

    query = ForeignKeyField(Query, column_name="query")
    query_id: int
    place = IntegerField()
    """From 0 within the query."""
    after_answers = IntegerField()
    """The number of answers before it."""
    text = written(TextField())
    asked_ms = PastTimeField()
    author = since(12, ForeignKeyField(User, column_name="author", null=True))
    author_id: str | None
    """Set only in a thread for the class."""
    shows_name = since(12, BooleanField(default=False))
    state = since(12, IntegerField(default=POST_STATE_SHOWN))
    """lms.v1.PostState."""
    edited_ms = since(12, PastTimeField(default=0))

    class Meta:
        primary_key = CompositeKey("query", "place")
        personal = Owned("query", Fate.DELETED, rather_by="author")


class Answer(BaseModel):
    query = ForeignKeyField(Query, column_name="query")
    query_id: int
    place = IntegerField()
    """From 0 within the query."""
    text = written(TextField())
    author = ForeignKeyField(User, column_name="author", null=True)
    author_id: str | None
    """None for the tutor."""
    model = impersonal(TextField())
    abstained = BooleanField()
    generated = BooleanField()
    answered_ms = PastTimeField()
    correction = BooleanField(default=False)
    """An instructor's correction of the tutor's answer."""
    hint = BooleanField(default=False)
    """Points to the relevant materials without quoting them."""
    outdated = since(7, IntegerField(default=0))
    """lms.v1.Outdated: why the answer is outdated. 0 if it is not."""
    study = since(12, IntegerField(default=0))
    """lms.v1.Study. 0 for a plain answer."""
    next_steps = since(12, impersonal(TextField(default="")))
    """Their kinds and positions. Only `questions/next_steps.py` knows the format."""
    next_term = since(12, written(TextField(default="")))
    state = since(12, IntegerField(default=POST_STATE_SHOWN))
    """lms.v1.PostState."""
    edited_ms = since(12, PastTimeField(default=0))

    class Meta:
        primary_key = CompositeKey("query", "place")
        personal = Owned("query", Fate.DELETED)


class QuestionFile(BaseModel):
    """A file of a question, or of one of its follow-ups or answers."""

    query = ForeignKeyField(Query, column_name="query")
    query_id: int
    place = IntegerField()
    """From 0 within the query."""
    follow_up_place = IntegerField(null=True)
    answer_place = IntegerField(null=True)
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id")
    file_id: str
    name = written(TextField())
    media_type = impersonal(TextField())
    author = since(12, ForeignKeyField(User, column_name="author", null=True))
    author_id: str | None
    """Set only in a thread for the class."""

    class Meta:
        since = 9
        primary_key = CompositeKey("query", "place")
        personal = Owned("query", Fate.DELETED, rather_by="author")


class AnswerCitation(BaseModel):
    query = ForeignKeyField(Query, column_name="query")
    query_id: int
    answer_place = IntegerField()
    place = IntegerField()
    material_id = impersonal(TextField())
    material_title = written(TextField())
    material_place = impersonal(TextField())
    quote = written(TextField())
    heading = written(TextField(default=""))
    quote_start = BigIntegerField(default=0)
    """In characters, from the start of the material's text."""
    quote_end = BigIntegerField(default=0)
    marks = since(11, impersonal(TextField(default="")))
    """The positions of the quote's best parts. Only `questions/quote_marks.py` knows their format."""

    class Meta:
        primary_key = CompositeKey("query", "answer_place", "place")
        personal = Owned("query", Fate.DELETED)


class AnswerPart(BaseModel):
    """The tutor's answer to one of several questions in a message."""

    query = ForeignKeyField(Query, column_name="query")
    query_id: int
    place = IntegerField()
    """From 0 within the tutor's answer."""
    question = written(TextField())
    abstained = BooleanField(index=True)
    hint = BooleanField()
    short_answer = written(TextField())
    citation_count = IntegerField()
    """Its citations follow those of the part before."""

    class Meta:
        since = 8
        primary_key = CompositeKey("query", "place")
        personal = Owned("query", Fate.DELETED)


class ShortAnswerSlot(BaseModel):
    """A short answer that the tutor has yet to write."""

    query = ForeignKeyField(Query, column_name="query")
    query_id: int
    place = IntegerField()
    """From 0 within the tutor's answer."""
    slot = written(BlobField(), tutor_pb2.ShortAnswerSlot)

    class Meta:
        since = 8
        primary_key = CompositeKey("query", "place")
        personal = Owned("query", Fate.DELETED, exported=False)


class Endorsement(BaseModel):
    """An instructor's approval of the tutor's answer. The first one counts."""

    query = ForeignKeyField(Query, column_name="query", primary_key=True)
    query_id: int
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    endorsed_ms = PastTimeField()

    class Meta:
        personal = Owned("query", Fate.DELETED)


class AnswerRating(BaseModel):
    """The asker's rating of the tutor's answer. The newest one counts."""

    query = ForeignKeyField(Query, column_name="query", primary_key=True)
    query_id: int
    rating = IntegerField()
    """lms.v1.Rating."""
    rated_ms = PastTimeField()
    doubted = BooleanField()
    """Set when the answer was first rated as wrong, and the instructors were notified."""

    class Meta:
        personal = Owned("query", Fate.DELETED)


class KnownAnswer(BaseModel):
    """A question with an answer that an instructor published, endorsed or corrected. Everybody can see it,
    and the tutor uses it for later questions. It does not contain who asked."""

    query = ForeignKeyField(Query, column_name="query", primary_key=True)
    query_id: int
    question = written(TextField())
    answer = written(TextField())
    answer_place = IntegerField()
    """Answer.place, or for a student's reply -1 - FollowUp.place."""
    published = BooleanField()
    """False if the answer was only reviewed, and not published in the FAQ."""
    known_ms = PastTimeField()
    provisional = since(12, BooleanField(default=False))
    """The staff's replies in a class thread without an endorsed one: only for the tutor, in this term."""

    class Meta:
        personal = Owned("query", Fate.DELETED)


class KnownAnswerIndex(FTS5Model):  # type: ignore[misc]
    """Full-text index of KnownAnswer; `rowid` is the query's number."""

    rowid = RowIDField()
    question = SearchField()
    answer = SearchField()

    class Meta:
        database = current_database
        table_name = "known_answer_index"
