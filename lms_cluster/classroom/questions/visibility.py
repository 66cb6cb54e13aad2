"""Who reads a thread, which of its posts, and under which names.

`reads_thread` selects the threads, and `seen_posts` decides the rest. Lists, searches, events, downloads,
writes and the tutor's quotes all go through them. Anybody else reads at most the thread's entry in the FAQ.

A personal message has its student's name, and may be about health. Only instructors read it, and a request
for more time also the assistants who may grant it. It never leaves its thread: the FAQ, the gaps, searches
and the tutor get their questions through `shared_question` and `is_shared`, which leave it out.

A question about the asker's feedback has quotes that the grader would recognise. Only the asker reads it.
"""

from __future__ import annotations

from typing import Final, NamedTuple

from peewee import Expression

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.past_terms import faq_existed_in
from lms_cluster.classroom.permissions import INSTRUCTOR, Principal
from lms_cluster.classroom.questions.posts import (
    PRIVATE,
    REMOVED,
    SHOWN,
    Post,
    Thread,
    first_post,
    load_threads,
)
from lms_cluster.classroom.questions.pseudonyms import pseudonym
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.events import Audience
from storage.state.models.questions import NO_TERM, KnownAnswer, Query, TimeRequest

CLASSMATE: Final = Principal("", "", lms.ROLE_STUDENT)
"""A student who has written nothing."""
_STAFF: Final = Principal("", "", lms.ROLE_INSTRUCTOR)


class SeenPost(NamedTuple):
    post: Post
    pseudonym: str
    """Empty if the author's name is shown."""


def is_anonymous() -> Expression:
    """A condition on Query: it is neither a personal message nor a thread for the class."""
    return (Query.named == 0) & (Query.for_class == 0)


def is_shared() -> Expression:
    """A condition on Query: all staff read it, and may use it outside its thread."""
    return is_anonymous() & (Query.asker_only == 0)


def is_about_feedback(query: Query) -> bool:
    return query.quotes_grade or ids.SUBMISSION.number(query.opened_id) is not None


def show_to_staff(query: Query) -> None:
    """The only way in which a question to the tutor reaches the staff. The caller saves it. Raises LmsError
    ABOUT_FEEDBACK."""
    if is_about_feedback(query):
        raise lms_error("ABOUT_FEEDBACK")
    query.asker_only = False


def staff_audience(query: Query) -> Audience:
    """The staff who are notified of the question. They must be those that `reads_thread` allows."""
    if not query.named:
        return Audience.INSTRUCTORS
    asks_for_time = TimeRequest.select().where(TimeRequest.query == query).exists()
    return Audience.MAY_EXTEND if asks_for_time else Audience.INSTRUCTORS_ONLY


def existing_question(query_id: str) -> Query:
    """Raises LmsError NO_SUCH_ITEM."""
    query = ids.QUERY.existing(Query, query_id)
    if query.past_term == NO_TERM:
        raise ids.QUERY.unknown(query_id)
    return query


def require_anonymous(query: Query) -> None:
    """Raises LmsError PERSONAL_MESSAGE."""
    if query.named:
        raise lms_error("PERSONAL_MESSAGE")


def is_public() -> Expression:
    """A condition on Query: the class of its term reads it."""
    return Query.for_class & (Query.state == SHOWN)


def reads_thread(reader: Principal, *, of_class: bool = True) -> Expression:
    """A condition on Query. The caller restricts the term. The calls for questions promise their writers a
    private thread, so they leave out those `of_class`."""
    if not reader.is_staff:
        own: Expression = Query.asker == reader.username
        return is_public() | own if of_class else own & ~Query.for_class
    readable = is_shared()
    if reader.role in INSTRUCTOR:
        readable |= Query.named
    elif reader.may(lms.PERMISSION_EXTENSIONS):
        readable |= Query.number.in_(TimeRequest.select(TimeRequest.query))
    return readable | Query.for_class if of_class else readable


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


def asker_pseudonym(row: Query) -> str:
    """Returns what `seen_posts` shows every reader of the question: empty for the asker's own name."""
    seen = seen_posts(Thread(row, [first_post(row)], None), _STAFF)
    return seen[0].pseudonym if seen else pseudonym(row.number)


def _readable_row(thread_id: str, reader: Principal) -> Query:
    row = existing_question(thread_id)
    if not Query.select().where(Query.number == row.number, reads_thread(reader)).exists():
        raise ids.QUERY.unknown(thread_id)
    return row


def readable_thread(thread_id: str, context: ApplyContext) -> Thread:
    """Returns a thread for a write. Students get only those of this term. Raises LmsError NO_SUCH_ITEM."""
    row = _readable_row(thread_id, context.author)
    if row.past_term and not context.author.is_staff:
        raise ids.QUERY.unknown(thread_id)
    return load_threads([row])[0]


def readable_question(query_id: str, reader: Principal) -> Query:
    """Returns the row for a call for questions that stays within the thread, such as an answer. Raises
    LmsError NO_SUCH_ITEM, CLASS_THREAD."""
    row = _readable_row(query_id, reader)
    if not (reader.is_staff or row.asker_id == reader.username):
        raise ids.QUERY.unknown(query_id)
    if row.for_class:
        raise lms_error("CLASS_THREAD", question=ids.QUERY.id(row.number))
    return row


def shared_question(query_id: str, staff: Principal) -> Query:
    """Returns the question for any other action of staff, such as publishing it. Raises LmsError
    NO_SUCH_ITEM, PERSONAL_MESSAGE."""
    query = readable_question(query_id, staff)
    require_anonymous(query)
    return query


def faq_question(query_id: str, staff: Principal) -> Query:
    """Returns a `shared_question`, or a thread for the class that is in the FAQ."""
    query = existing_question(query_id)
    if query.for_class and KnownAnswer.get_or_none(query=query, provisional=False):
        return query
    return shared_question(query_id, staff)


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
