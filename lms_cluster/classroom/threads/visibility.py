"""Who reads a thread, which of its posts, and under which names.

`reads_thread` selects the threads, and `seen_posts` decides the rest. Lists, searches, events, downloads,
writes and the tutor's quotes all go through them. Anybody else reads at most the thread's entry in the FAQ.
"""

from __future__ import annotations

from typing import Final, NamedTuple

from peewee import Expression

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.past_terms import faq_existed_in
from lms_cluster.classroom.permissions import Principal
from lms_cluster.classroom.questions.questions import pseudonym
from lms_cluster.classroom.questions.visibility import existing_question, is_readable_by
from lms_cluster.classroom.threads.posts import PRIVATE, REMOVED, SHOWN, Post, Thread, load_threads
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.models.questions import KnownAnswer, Query

CLASSMATE: Final = Principal("", "", lms.ROLE_STUDENT)
"""A student who has written nothing."""


class SeenPost(NamedTuple):
    post: Post
    pseudonym: str
    """Empty if the author's name is shown."""


def is_public() -> Expression:
    """A condition on Query: the class of its term reads it."""
    return Query.for_class & (Query.state == SHOWN)


def reads_thread(reader: Principal) -> Expression:
    """A condition on Query. The caller restricts the term."""
    if reader.is_staff:
        return is_readable_by(reader) | Query.for_class
    return is_public() | (Query.asker == reader.username)


def reads_entry(reader: Principal) -> Expression:
    """A condition on KnownAnswer: the reader finds it in the FAQ."""
    endorsed = KnownAnswer.provisional == 0
    return endorsed & faq_existed_in(reader.left_term) if reader.left_term else endorsed


def seen_posts(thread: Thread, reader: Principal) -> list[SeenPost]:
    """The posts that a reader of the thread sees. A pseudonym hides its author from the staff too."""
    asker = thread.row.asker_id
    if not (thread.is_public or reader.is_staff or reader.username == asker):
        return []
    seen = []
    first_posts: dict[str | None, int] = {}
    for post in thread.posts:
        first = first_posts.setdefault(post.author, post.number)
        is_addressed = reader.username == (asker if post.state == PRIVATE else post.author)
        if post.state == SHOWN or (post.state != REMOVED and (reader.is_staff or is_addressed)):
            name = "" if post.shows_name else pseudonym(thread.row.number, first)
            seen.append(SeenPost(post, name))
    return seen


def readable_thread(thread_id: str, context: ApplyContext) -> Thread:
    """Returns a thread for a write. Students get only those of this term. Raises LmsError NO_SUCH_ITEM."""
    row = existing_question(thread_id)
    readable = Query.select().where(Query.number == row.number, reads_thread(context.author))
    if not readable.exists() or (row.past_term and not context.author.is_staff):
        raise ids.QUERY.unknown(thread_id)
    return load_threads([row])[0]


def readable_post(thread: Thread, number: int, reader: Principal) -> Post:
    """Raises LmsError NO_SUCH_POST."""
    for seen in seen_posts(thread, reader):
        if seen.post.number == number:
            return seen.post
    raise lms_error("NO_SUCH_POST", question=thread.id)


def require_class_thread(thread: Thread) -> None:
    """Raises LmsError NO_CLASS_THREAD."""
    if not thread.row.for_class:
        raise lms_error("NO_CLASS_THREAD", question=thread.id)
