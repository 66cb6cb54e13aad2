"""The entries of the FAQ. Each has its own copy of a question and an answer."""

from typing import Final

from peewee import (
    BooleanField,
    ForeignKeyField,
    IntegerField,
    TextField,
)
from playhouse.sqlite_ext import FTS5Model, RowIDField, SearchField

from storage.state.columns import PastTimeField
from storage.state.connection import BaseModel, current_database
from storage.state.models.threads import Post, Thread
from storage.state.personal import SHARED, Fate, Owned, written


class KnownAnswer(BaseModel):
    """A question with an answer that an instructor published, endorsed or corrected. Everybody can see it,
    and the tutor uses it for later questions. It does not contain who asked."""

    thread = ForeignKeyField(Thread, column_name="thread", primary_key=True)
    thread_id: int
    question = written(TextField())
    answer = written(TextField())
    post = IntegerField()
    """The number of the post with the answer."""
    published = BooleanField()
    """False if the answer was only reviewed, and not published in the FAQ."""
    known_ms = PastTimeField()
    provisional = BooleanField(default=False)
    """The staff's replies in a class thread without an endorsed one: only for the tutor, in this term."""

    class Meta:
        since = 13
        personal = Owned("thread", Fate.DELETED)


IS_ENTRYS_POST: Final = (Post.thread == KnownAnswer.thread) & (Post.number == KnownAnswer.post)
"""Joins an entry and the post with its answer."""


class HiddenEntry(BaseModel):
    """The KnownAnswer of a class thread, while its question or its endorsed reply is hidden. In this table,
    neither the FAQ nor the tutor can find it. `threads/deletion.py` removes a person's words from it."""

    thread = ForeignKeyField(Thread, column_name="thread", primary_key=True)
    thread_id: int
    question = written(TextField())
    answer = written(TextField())
    post = IntegerField()

    class Meta:
        since = 13
        personal = SHARED


class KnownAnswerIndex(FTS5Model):  # type: ignore[misc]
    """Full-text index of KnownAnswer; `rowid` is the thread's number."""

    rowid = RowIDField()
    question = SearchField()
    answer = SearchField()

    class Meta:
        database = current_database
        table_name = "known_answer_index"
