"""What a thread has besides its posts if the tutor was asked. The tutor answers a thread at most once."""

from functools import cached_property
from typing import Final

from peewee import (
    BigIntegerField,
    BlobField,
    BooleanField,
    CompositeKey,
    ForeignKeyField,
    IntegerField,
    TextField,
)

from protos import tutor_pb2
from storage.state.columns import PastTimeField, since
from storage.state.connection import PARAMETER, BaseModel, CompiledSelect
from storage.state.models.people import User
from storage.state.models.threads import IS_BY_TUTOR, Post, Thread
from storage.state.personal import SHARED, Fate, Owned, impersonal, written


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
    reuses_questions = since(13, BooleanField(default=False))

    class Meta:
        personal = SHARED


class TutorTurn(BaseModel):
    """A message to the tutor, as a turn of a conversation. Its text is the first post of its thread."""

    thread = ForeignKeyField(Thread, column_name="thread", primary_key=True)
    thread_id: int
    conversation = IntegerField(default=0, index=True)
    """For a later turn, the number of the thread with the first one. Otherwise 0."""
    new_subject = BooleanField(default=False)
    """It continues no conversation, whatever its words are. A question to staff can have it too."""
    corrected = written(TextField(default=""))
    """What the tutor reads instead: the text with corrected spelling, or the error in its code."""
    opened_id = impersonal(TextField(default=""))
    """The item that the asker was looking at. The answer clears it, unless the question is about it."""
    quotes_grade = BooleanField(default=False)
    """Its text has a comment of the grade in `opened_id`, which is therefore never cleared."""
    delay_reported = BooleanField(default=False)
    """Set when the asker has been notified that the tutor is unavailable."""

    class Meta:
        since = 13
        personal = Owned("thread", Fate.EMPTIED)


class StudyRequest(BaseModel):
    """A message that asks for help with studying, such as an outline, an example or a check of a result."""

    thread = ForeignKeyField(Thread, column_name="thread", primary_key=True)
    thread_id: int
    study = IntegerField(default=0)
    """lms.v1.Study."""
    item_ids = impersonal(TextField(default=""))
    """NewQuery.study_ids, separated by spaces."""

    class Meta:
        since = 13
        personal = Owned("thread", Fate.KEPT)


class TutorAnswer(BaseModel):
    """How the tutor has answered. The text is in its post."""

    thread = ForeignKeyField(Thread, column_name="thread", primary_key=True)
    thread_id: int
    model = impersonal(TextField(default=""))
    abstained = BooleanField(default=False)
    generated = BooleanField(default=False)
    hint = BooleanField(default=False)
    """Points to the relevant materials without quoting them."""
    study = IntegerField(default=0)
    """lms.v1.Study. 0 for a plain answer."""
    next_steps = impersonal(TextField(default=""))
    """Their kinds and positions. Only `questions/next_steps.py` knows the format."""
    next_term = written(TextField(default=""))

    class Meta:
        since = 13
        personal = Owned("thread", Fate.DELETED)

    @cached_property
    def post(self) -> Post:
        (post,) = _tutors_post.rows(self.thread_id)
        return post


_tutors_post = CompiledSelect(Post.select().where(Post.thread == PARAMETER, IS_BY_TUTOR))
IS_TUTORS_POST: Final = (Post.thread == TutorAnswer.thread) & IS_BY_TUTOR
"""Joins TutorAnswer and Post."""


class AnswerCitation(BaseModel):
    thread = ForeignKeyField(Thread, column_name="thread")
    thread_id: int
    place = IntegerField()
    material_id = impersonal(TextField(index=True))
    material_title = written(TextField())
    material_place = impersonal(TextField())
    quote = written(TextField())
    heading = written(TextField(default=""))
    quote_start = BigIntegerField(default=0)
    """In characters, from the start of the material's text."""
    quote_end = BigIntegerField(default=0)
    marks = impersonal(TextField(default=""))
    """The positions of the quote's best parts. Only `questions/highlights.py` knows their format."""

    class Meta:
        since = 13
        primary_key = CompositeKey("thread", "place")
        personal = Owned("thread", Fate.DELETED)


class AnswerPart(BaseModel):
    """The tutor's answer to one of several questions in a message."""

    thread = ForeignKeyField(Thread, column_name="thread")
    thread_id: int
    place = IntegerField()
    """From 0 within the tutor's answer."""
    question = written(TextField())
    abstained = BooleanField(index=True)
    hint = BooleanField()
    short_answer = written(TextField())
    citation_count = IntegerField()
    """Its citations follow those of the part before."""

    class Meta:
        since = 13
        primary_key = CompositeKey("thread", "place")
        personal = Owned("thread", Fate.DELETED)


class ShortAnswerSlot(BaseModel):
    """A short answer that the tutor has yet to write."""

    thread = ForeignKeyField(Thread, column_name="thread")
    thread_id: int
    place = IntegerField()
    """From 0 within the tutor's answer."""
    slot = written(BlobField(), tutor_pb2.ShortAnswerSlot)

    class Meta:
        since = 13
        primary_key = CompositeKey("thread", "place")
        personal = Owned("thread", Fate.DELETED, exported=False)


class Endorsement(BaseModel):
    """An instructor's approval of the tutor's answer. The first one counts."""

    thread = ForeignKeyField(Thread, column_name="thread", primary_key=True)
    thread_id: int
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    endorsed_ms = PastTimeField()

    class Meta:
        since = 13
        personal = Owned("thread", Fate.DELETED)


class AnswerRating(BaseModel):
    """The asker's rating of the tutor's answer. The newest one counts."""

    thread = ForeignKeyField(Thread, column_name="thread", primary_key=True)
    thread_id: int
    rating = IntegerField(index=True)
    """lms.v1.Rating."""
    rated_ms = PastTimeField()
    doubted = BooleanField()
    """Set when the answer was first rated as wrong, and the instructors were notified."""

    class Meta:
        since = 13
        personal = Owned("thread", Fate.DELETED)


class DismissedGap(BaseModel):
    """An instructor has decided that the question shows no gap in the materials."""

    thread = ForeignKeyField(Thread, column_name="thread", primary_key=True)
    thread_id: int

    class Meta:
        since = 13
        personal = Owned("thread", Fate.KEPT)
