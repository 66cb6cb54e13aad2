"""The setting for class threads, what people have marked in threads, and the index for lists."""

from peewee import (
    BigIntegerField,
    BooleanField,
    CompositeKey,
    ForeignKeyField,
    IntegerField,
    TextField,
)
from playhouse.sqlite_ext import FTS5Model, RowIDField, SearchField

from protos import lms_pb2 as lms
from storage.state.columns import PastTimeField
from storage.state.connection import BaseModel, current_database
from storage.state.models.people import User
from storage.state.models.threads import Thread
from storage.state.personal import Fate, Owned, written


class Forum(BaseModel):
    """One row, or none as long as it has the defaults."""

    id = IntegerField(primary_key=True)
    mode = IntegerField(default=lms.FORUM_MODE_OPEN)
    disclosed_ms = PastTimeField(default=0)
    """When staff last showed a post to the class. It may have had a solution."""

    class Meta:
        since = 12


class ThreadMark(BaseModel):
    user = ForeignKeyField(User, column_name="user")
    user_id: str
    thread = ForeignKeyField(Thread, column_name="thread")
    thread_id: int
    read_ms = PastTimeField(default=0)
    """The user has read the posts up to this time."""
    follows = BooleanField(default=False)
    me_too = BooleanField(default=False)
    """Only this is counted in public. The number of followers would show who wrote under a pseudonym."""
    edits = IntegerField(default=0)

    class Meta:
        since = 13
        primary_key = CompositeKey("user", "thread")
        personal = Owned("user", Fate.DELETED)


class AllThreadsRead(BaseModel):
    user = ForeignKeyField(User, column_name="user", primary_key=True)
    user_id: str
    read_ms = PastTimeField()

    class Meta:
        since = 12
        personal = Owned("user", Fate.DELETED)


class PostReport(BaseModel):
    thread = ForeignKeyField(Thread, column_name="thread")
    thread_id: int
    post = IntegerField()
    """Post.number."""
    reporter = ForeignKeyField(User, column_name="reporter")
    reporter_id: str
    reason = written(TextField())
    reported_ms = PastTimeField()
    is_open = BooleanField(default=True)

    class Meta:
        since = 13
        primary_key = CompositeKey("thread", "post", "reporter")
        personal = Owned("reporter", Fate.DELETED)


class ListedThread(BaseModel):
    """A question that is more than a chat with the tutor. See `storage.state.thread_index`."""

    number = IntegerField(primary_key=True)
    active_ms = BigIntegerField(index=True)

    class Meta:
        since = 12
        derived = True


class ThreadIndex(FTS5Model):  # type: ignore[misc]
    """Full-text index of the listed threads; `rowid` is the thread's number."""

    rowid = RowIDField()
    question = SearchField()
    replies = SearchField()

    class Meta:
        database = current_database
        table_name = "thread_index"
