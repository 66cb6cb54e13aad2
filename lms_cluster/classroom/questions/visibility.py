"""Who reads a question, and which questions may be used outside their thread.

A personal message has its student's name, and may be about health. Only instructors read it, and a request
for more time also the assistants who may grant it. It never leaves its thread: the FAQ, the gaps, searches
and the tutor get their questions through `shared_question` and `is_shared`, which leave it out.

A question about the asker's feedback has quotes that the grader would recognise. Only the asker reads it.

The calls for questions promise their writers a private thread, so they leave out threads for the class.
"""

from __future__ import annotations

from peewee import Expression

from lms_cluster.classroom import ids
from lms_cluster.classroom.permissions import INSTRUCTOR, Principal
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.events import Audience
from storage.state.models.questions import NO_TERM, KnownAnswer, Query, TimeRequest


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


def is_readable_by(staff: Principal) -> Expression:
    """A condition on Query: this member of the staff may read it."""
    if staff.role in INSTRUCTOR:
        return is_shared() | Query.named
    if staff.may(lms.PERMISSION_EXTENSIONS):
        return is_shared() | Query.number.in_(TimeRequest.select(TimeRequest.query))
    return is_shared()


def staff_audience(query: Query) -> Audience:
    """The staff who are notified of the question. They must be those that `is_readable_by` allows."""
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


def readable_question(query_id: str, staff: Principal) -> Query:
    """Returns the question for an action that stays within the thread, such as an answer. Raises LmsError
    NO_SUCH_ITEM, CLASS_THREAD."""
    query = existing_question(query_id)
    refuse_class_thread(query)
    if not Query.select().where((Query.number == query.number) & is_readable_by(staff)).exists():
        raise ids.QUERY.unknown(query_id)
    return query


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


def refuse_class_thread(query: Query) -> None:
    """Raises LmsError CLASS_THREAD."""
    if query.for_class:
        raise lms_error("CLASS_THREAD", question=ids.QUERY.id(query.number))


def require_anonymous(query: Query) -> None:
    """Raises LmsError PERSONAL_MESSAGE."""
    if query.named:
        raise lms_error("PERSONAL_MESSAGE")
