"""Who reads a thread, which of its posts, and under which names.

`reads_thread` selects the threads, and `seen_posts` decides the rest. Lists, searches, events, downloads,
writes and the tutor's quotes all go through them. Anybody else reads at most the thread's entry in the FAQ.

A personal message has its student's name, and may be about health. Only instructors read it, and a request
for more time also the assistants who may grant it. It never leaves its thread: the FAQ, the gaps, searches
and the tutor get their questions through `shared_question` and `is_shared`, which leave it out.

A question about the asker's feedback has quotes that the grader would recognise. Only the asker reads it.

While a student's time limit runs, they read no class thread and no entry of the FAQ with a text from after
their start. The whole thread waits, because its counts, its place in lists and searches would show the text.
"""

from typing import Final, NamedTuple

from peewee import Expression

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.past_terms import faq_existed_in
from lms_cluster.classroom.permissions import INSTRUCTOR, Principal
from lms_cluster.classroom.questions.posts import PRIVATE, REMOVED, SHOWN, LoadedThread, load_threads
from lms_cluster.classroom.questions.pseudonyms import pseudonym
from lms_cluster.classroom.questions.turns import turn_of
from lms_cluster.classroom.quizzes.forum_pause import forum_pause
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.events import Audience
from storage.state.models.faq import KnownAnswer
from storage.state.models.personal_messages import TimeRequest
from storage.state.models.threads import (
    IS_FOR_CLASS,
    IS_PERSONAL,
    IS_STUDENT_REPLY,
    NO_TERM,
    Post,
    ShownAs,
    Thread,
    has_post,
    of_question,
)

CLASSMATE: Final = Principal("", "", lms.ROLE_STUDENT)
"""A student who has written nothing."""


class SeenPost(NamedTuple):
    post: Post
    pseudonym: str
    """Empty if the author's name is shown."""


def is_anonymous() -> Expression:
    """A condition on Thread: it is neither a personal message nor a thread for the class."""
    return Thread.audience.in_((lms.THREAD_AUDIENCE_STAFF, lms.THREAD_AUDIENCE_ASKER))


def is_shared() -> Expression:
    """A condition on Thread: all staff read it, and may use it outside its thread."""
    return Thread.audience == lms.THREAD_AUDIENCE_STAFF


def is_staff_message() -> Expression:
    """A condition on Thread: staff have begun it with its student."""
    condition: Expression = Thread.private & (of_question(Post.author) != Thread.asker)
    return condition


def is_listed_for_staff() -> Expression:
    """A condition on Thread. A message to a whole class must not bury the questions, so each of its threads
    is listed only after a reply."""
    condition: Expression = ~is_staff_message() | has_post(IS_STUDENT_REPLY)
    return condition


def is_about_feedback(thread: Thread) -> bool:
    if thread.recipient != lms.RECIPIENT_TUTOR:
        return False
    turn = turn_of(thread)
    return turn.quotes_grade or ids.SUBMISSION.number(turn.opened_id) is not None


def show_to_staff(thread: Thread) -> None:
    """The only way in which a question to the tutor reaches the staff. The caller saves it. Raises LmsError
    ABOUT_FEEDBACK."""
    if is_about_feedback(thread):
        raise lms_error("ABOUT_FEEDBACK")
    if thread.audience == lms.THREAD_AUDIENCE_ASKER:
        thread.audience = lms.THREAD_AUDIENCE_STAFF


def staff_audience(thread: Thread) -> Audience:
    """The staff who are notified of the question. They must be those that `reads_thread` allows."""
    if not thread.is_personal:
        return Audience.INSTRUCTORS
    asks_for_time = TimeRequest.select().where(TimeRequest.thread == thread).exists()
    return Audience.MAY_EXTEND if asks_for_time else Audience.INSTRUCTORS_ONLY


def existing_question(query_id: str) -> Thread:
    """Raises LmsError NO_SUCH_ITEM."""
    thread = ids.QUERY.existing(Thread, query_id)
    if thread.past_term == NO_TERM:
        raise ids.QUERY.unknown(query_id)
    return thread


def require_anonymous(thread: Thread) -> None:
    """Raises LmsError PERSONAL_MESSAGE."""
    if thread.is_personal:
        raise lms_error("PERSONAL_MESSAGE")


def is_public() -> Expression:
    """A condition on Thread: the class of its term reads it."""
    return IS_FOR_CLASS & has_post(Post.number == 0, Post.state == SHOWN)


def reads_thread(reader: Principal, now_ms: int) -> Expression:
    """A condition on Thread. The caller restricts the term."""
    readable = _is_in_audience(reader)
    if pause := forum_pause(reader.username, now_ms):
        is_new = (Post.posted_ms >= pause.since_ms) | (Post.edited_ms >= pause.since_ms)
        readable &= ~(IS_FOR_CLASS & has_post(Post.state == SHOWN, is_new))
    return readable


def _is_in_audience(reader: Principal) -> Expression:
    """A condition on Thread. It is enough for writes, because their responses have no text of the class."""
    if reader.is_staff:
        return reads_private_thread(reader) | IS_FOR_CLASS
    return is_public() | (Thread.asker == reader.username)


def reads_private_thread(reader: Principal) -> Expression:
    """A condition on Thread. The calls for questions promise their writers a private thread, so they use
    this one."""
    if not reader.is_staff:
        own: Expression = Thread.asker == reader.username
        return own & ~IS_FOR_CLASS
    readable = is_shared()
    if reader.role in INSTRUCTOR:
        readable |= IS_PERSONAL
    elif reader.may(lms.PERMISSION_EXTENSIONS):
        readable |= Thread.number.in_(TimeRequest.select(TimeRequest.thread))
    return readable


def reads_entry(reader: Principal, now_ms: int) -> Expression:
    """A condition on KnownAnswer: the reader finds it in the FAQ."""
    endorsed = (KnownAnswer.provisional == 0) & is_quotable_to(reader.username, now_ms)
    return endorsed & faq_existed_in(reader.left_term) if reader.left_term else endorsed


def is_quotable_to(username: str, now_ms: int) -> Expression:
    """A condition on KnownAnswer: it does not wait for the end of the user's time limit."""
    pause = forum_pause(username, now_ms)
    return KnownAnswer.known_ms < pause.since_ms if pause else KnownAnswer.thread.is_null(False)


def seen_posts(thread: LoadedThread, reader: Principal) -> list[SeenPost]:
    """The posts that a reader of the thread sees. A pseudonym hides its author from the staff too."""
    asker = thread.row.asker_id
    if not (thread.is_public or reader.is_staff or reader.username == asker):
        return []
    seen = []
    first_posts: dict[str | None, int] = {}
    for post in thread.posts:
        first = first_posts.setdefault(post.author_id, post.number)
        is_addressed = reader.username == (asker if post.state == PRIVATE else post.author_id)
        if post.state == SHOWN or (post.state != REMOVED and (reader.is_staff or is_addressed)):
            seen.append(SeenPost(post, pseudonym_of(post, first)))
    return seen


def pseudonym_of(post: Post, first_post: int = 0) -> str:
    """Returns what every reader of the post gets instead of a name; empty if they get the name. `first_post`
    is the number of the author's first post in the thread."""
    return pseudonym(post.thread_id, first_post) if post.shown_as == ShownAs.PSEUDONYM else ""


def names_student(student: str, reader: Principal) -> Expression:
    """A condition on Thread: the student has written in it under their name, or staff have written to them.
    It never holds for a classmate as the reader, who may not see that post."""
    if not (reader.is_staff or reader.username == student):
        return Thread.number.in_([])
    named = Post.select(Post.thread).where(Post.is_named(), Post.state != REMOVED)
    first_posts = named.join(Thread).where(Post.number == 0, Thread.asker == student)
    return Thread.number.in_(named.where(Post.author == student) + first_posts)


def _readable_row(thread_id: str, reader: Principal) -> Thread:
    row = existing_question(thread_id)
    if not Thread.select().where(Thread.number == row.number, _is_in_audience(reader)).exists():
        raise ids.QUERY.unknown(thread_id)
    return row


def readable_thread(thread_id: str, context: ApplyContext) -> LoadedThread:
    """Returns a thread for a write. Students get only those of this term. Raises LmsError NO_SUCH_ITEM."""
    row = _readable_row(thread_id, context.author)
    if row.past_term and not context.author.is_staff:
        raise ids.QUERY.unknown(thread_id)
    return load_threads([row])[0]


def readable_question(query_id: str, reader: Principal) -> Thread:
    """Returns the row for a call for questions that stays within the thread, such as an answer. Raises
    LmsError NO_SUCH_ITEM, CLASS_THREAD."""
    row = _readable_row(query_id, reader)
    if not (reader.is_staff or row.asker_id == reader.username):
        raise ids.QUERY.unknown(query_id)
    if row.for_class:
        raise lms_error("CLASS_THREAD", question=ids.QUERY.id(row.number))
    return row


def shared_question(query_id: str, staff: Principal) -> Thread:
    """Returns the question for any other action of staff, such as publishing it. Raises LmsError
    NO_SUCH_ITEM, PERSONAL_MESSAGE."""
    thread = readable_question(query_id, staff)
    require_anonymous(thread)
    return thread


def faq_question(query_id: str, staff: Principal) -> Thread:
    """Returns a `shared_question`, or a thread for the class that is in the FAQ."""
    thread = existing_question(query_id)
    if thread.for_class and KnownAnswer.get_or_none(thread=thread, provisional=False):
        return thread
    return shared_question(query_id, staff)


def readable_post(thread: LoadedThread, number: int, reader: Principal) -> Post:
    """Raises LmsError NO_SUCH_POST."""
    for seen in seen_posts(thread, reader):
        if seen.post.number == number:
            return seen.post
    raise lms_error("NO_SUCH_POST", question=thread.id)


def require_class_thread(thread: LoadedThread) -> None:
    """Raises LmsError NO_CLASS_THREAD."""
    if not thread.row.for_class:
        raise lms_error("NO_CLASS_THREAD", question=thread.id)
