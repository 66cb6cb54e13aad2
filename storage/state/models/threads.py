"""Threads and their posts, with their real authors. `questions/visibility.py` decides what a reader gets."""

from enum import IntEnum
from functools import cached_property
from typing import Any, Final, cast

from peewee import (
    AutoField,
    BooleanField,
    CompositeKey,
    Expression,
    Field,
    ForeignKeyField,
    IntegerField,
    NodeList,
    TextField,
    fn,
)

from protos import lms_pb2 as lms
from storage.state.columns import PastTimeField, since
from storage.state.connection import PARAMETER, BaseModel, CompiledSelect
from storage.state.models.files import StoredFile
from storage.state.models.people import User
from storage.state.personal import Fate, Owned, impersonal, written

NO_TERM: Final = -1
"""`Thread.past_term` of an erased thread, which nobody can read."""


class PostKind(IntEnum):
    """A reply keeps its kind when its author gets another role."""

    FIRST = 0
    STUDENT = 1
    STAFF = 2
    CORRECTION = 3
    """A reply of staff that corrects the tutor."""
    TUTOR = 4


class ShownAs(IntEnum):
    PSEUDONYM = 0
    NAME = 1
    IMPLIED_NAME = 2
    """The call for personal messages had no choice of a name. Only the state hash tells it from NAME."""


STAFF_KINDS: Final = (PostKind.STAFF, PostKind.CORRECTION)
ANSWER_KINDS: Final = (*STAFF_KINDS, PostKind.TUTOR)


class Thread(BaseModel):
    number = AutoField()
    asker = ForeignKeyField(User, column_name="asker")
    asker_id: str
    """The author of the first post, or the student with whom staff have begun a private thread."""
    audience = IntegerField()
    """lms.v1.ThreadAudience. It changes only between ASKER and STAFF, for a question to the tutor."""
    recipient = IntegerField(default=lms.RECIPIENT_INSTRUCTOR)
    """lms.v1.Recipient: who was asked first."""
    subject_id = impersonal(TextField(default="", index=True))
    answered = BooleanField(default=False)
    resolved = BooleanField(default=False)
    closed_by_asker = BooleanField(default=False)
    """For a resolved class thread: it still takes replies, and one of the asker reopens it."""
    pinned = BooleanField(default=False, index=True)
    merged_into = IntegerField(default=0)
    private = BooleanField(default=False)
    """Staff cannot publish the question in the FAQ, not even anonymously."""
    past_term = IntegerField(default=0)
    """The number of the CourseTerm. 0 for the current one."""
    after_term = IntegerField(default=0)
    """The number of the last CourseTerm that had ended when the thread began; 0 if none had."""
    wording = written(TextField(default=""))
    """The question in the FAQ, if an instructor has reworded it."""

    class Meta:
        since = 13
        personal = Owned("asker", Fate.EMPTIED)

    @property
    def for_class(self) -> bool:
        return self.audience == lms.THREAD_AUDIENCE_CLASS

    @property
    def is_personal(self) -> bool:
        return self.audience == lms.THREAD_AUDIENCE_INSTRUCTORS

    @cached_property
    def question(self) -> Post:
        """The first post."""
        (post,) = _first_post.rows(self.number)
        return post

    @property
    def faq_wording(self) -> str:
        return self.wording or self.question.text


class Suspension(IntEnum):
    """What an answer was, before an item that it quotes was unpublished or withdrawn."""

    NONE = 0
    ANSWER = 1
    REVIEWED_ENTRY = 2
    """It was in the FAQ, without KnownAnswer.published."""
    PUBLISHED_ENTRY = 3


class Post(BaseModel):
    thread = ForeignKeyField(Thread, column_name="thread")
    thread_id: int
    number = IntegerField()
    """From 0 within the thread, without gaps."""
    kind = IntegerField()
    """PostKind."""
    author = ForeignKeyField(User, column_name="author", null=True, index=False)
    author_id: str | None
    """None for the tutor."""
    shown_as = IntegerField()
    """ShownAs."""
    state = IntegerField(default=lms.POST_STATE_SHOWN)
    """lms.v1.PostState."""
    posted_ms = PastTimeField(index=True)
    edited_ms = PastTimeField(default=0)
    outdated = IntegerField(default=0)
    """lms.v1.Outdated: why an answer is outdated. 0 if it is not."""
    suspension = since(14, IntegerField(default=0))
    """A Suspension."""
    text = written(TextField())

    class Meta:
        since = 13
        primary_key = CompositeKey("thread", "number")
        personal = Owned("thread", Fate.DELETED)
        """The posts of class threads are erased by their authors instead, in `threads/deletion.py`."""

    @property
    def shows_name(self) -> bool:
        return self.shown_as != ShownAs.PSEUDONYM

    @classmethod
    def is_named(cls) -> Expression:
        """`shows_name` as a condition."""
        return cls.shown_as != ShownAs.PSEUDONYM

    @property
    def is_staff_reply(self) -> bool:
        return self.kind in STAFF_KINDS

    @property
    def is_answer(self) -> bool:
        """Whether it is a reply of staff or of the tutor."""
        return self.kind in ANSWER_KINDS


class PostFile(BaseModel):
    thread = ForeignKeyField(Thread, column_name="thread")
    thread_id: int
    place = IntegerField()
    """From 0 within the thread."""
    post = IntegerField()
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id")
    file_id: str
    name = written(TextField())
    media_type = impersonal(TextField())
    author = ForeignKeyField(User, column_name="author", null=True)
    author_id: str | None
    """Set only in a thread for the class."""

    class Meta:
        since = 13
        primary_key = CompositeKey("thread", "place")
        personal = Owned("thread", Fate.DELETED, rather_by="author")


IS_FOR_CLASS: Final = Thread.audience == lms.THREAD_AUDIENCE_CLASS
IS_PERSONAL: Final = Thread.audience == lms.THREAD_AUDIENCE_INSTRUCTORS
IS_QUESTION: Final = (Post.thread == Thread.number) & (Post.number == 0)
"""Joins a thread and its first post."""
IS_STUDENT_REPLY: Final = Post.kind == PostKind.STUDENT
IS_STAFF_REPLY: Final = Post.kind.in_(STAFF_KINDS)
IS_BY_TUTOR: Final = Post.kind == PostKind.TUTOR
IS_ANSWER: Final = Post.kind.in_(ANSWER_KINDS)

_first_post = CompiledSelect(Post.select().where(Post.thread == PARAMETER, Post.number == 0))


def of_question(column: Field) -> Any:
    """An expression on Thread: this column of its first post."""
    return NodeList([Post.select(column).where(IS_QUESTION)])


def has_post(*conditions: Expression) -> Expression:
    """A condition on Thread."""
    posts = Post.select(Post.number).where(Post.thread == Thread.number, *conditions)
    return cast("Expression", fn.EXISTS(posts))
