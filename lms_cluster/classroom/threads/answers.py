"""What counts as the answer of a class thread, for lists, the FAQ and the tutor.

The tutor quotes the endorsed reply. Without one it quotes the replies of staff, until the term ends.
"""

from __future__ import annotations

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.people.erased_users import ERASED
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.questions.faq_copies import retract_quotes
from lms_cluster.classroom.threads.posts import (
    HIDDEN,
    PRIVATE,
    SHOWN,
    Post,
    Thread,
    load_thread,
    load_threads,
)
from lms_cluster.classroom.threads.visibility import CLASSMATE, seen_posts
from protos.limits import TEXT_CHARACTERS_MAX
from protos.lms_pb2 import ROLE_STUDENT
from protos.shared import fixed_unicode
from storage.state.models.people import User
from storage.state.models.questions import KnownAnswer, Query
from storage.state.search import delete_known_answer, delete_known_answers, store_known_answer
from storage.state.sets import records, tuples, values

_NAME = fixed_unicode.Pattern(r"\w{2,}")


def public_replies(thread: Thread) -> list[Post]:
    return [seen.post for seen in seen_posts(thread, CLASSMATE)[1:] if seen.post.text != ERASED]


def endorse_reply(thread: Thread, post: Post, context: ApplyContext) -> None:
    row = thread.row
    store_known_answer(
        row.number, row.wording or row.text, post.text, post.answer_place, True, context.now_ms
    )
    if row.for_class and row.past_term:
        _remove_names([load_thread(row.number)])


def carry_into_next_term(ended: int) -> None:
    """Of the class threads of this term, only the endorsed answers stay with the tutor and in the FAQ."""
    delete_known_answers(values(KnownAnswer.select(KnownAnswer.query).where(KnownAnswer.provisional)))
    endorsed = Query.select().join(KnownAnswer).where(Query.for_class, Query.past_term == ended)
    _remove_names(load_threads(records(endorsed.order_by(Query.number))))


def _remove_names(threads: list[Thread]) -> None:
    """Replaces the names under which students have written in a thread, as in "Thanks, Ben", in its entry."""
    students = dict(tuples(User.select(User.username, User.display_name).where(User.role == ROLE_STUDENT)))
    for thread in threads:
        shown = [seen.post.author for seen in seen_posts(thread, CLASSMATE) if not seen.pseudonym]
        names = {word for author in shown for word in _NAME.findall(students.get(author, ""))}
        if (entry := thread.entry) is not None and names:
            question, answer = _without(names, entry.question), _without(names, entry.answer)
            if (question, answer) != (entry.question, entry.answer):
                store_known_answer(entry.query_id, question, answer, entry.answer_place, True, entry.known_ms)


def _without(names: set[str], text: str) -> str:
    return _NAME.sub(lambda word: "[…]" if word[0] in names else word[0], text)


def update_answer(number: int) -> Thread:
    """Call it after each change of a class thread. Returns the thread as it is stored."""
    thread = load_thread(number)
    row, replies, endorsed = thread.row, public_replies(thread), thread.endorsed
    if endorsed is None or endorsed not in replies:
        endorsed = None
        # After an edit of the question, an earlier "Yes" may mean something else.
        _quote_staff(
            row, [each for each in replies if each.is_staff_reply and each.posted_ms > row.edited_ms]
        )
    if row.state == HIDDEN:
        last = [post for post in thread.posts if post.state in (SHOWN, PRIVATE)][-1:]
        is_answered = any(post.is_staff_reply for post in last)
    else:
        is_answered = any(post.is_staff_reply or post.author != row.asker_id for post in replies)
    is_note = row.shows_name and row.asker.role in STAFF
    thread.change(thread.posts[0], answered=is_answered or is_note or endorsed is not None)
    return load_thread(number)


def _quote_staff(row: Query, replies: list[Post]) -> None:
    delete_known_answer(row.number)
    if replies and not row.past_term and row.text != ERASED:
        text = "\n\n".join(post.text for post in reversed(replies))[:TEXT_CHARACTERS_MAX]
        newest = replies[-1]
        store_known_answer(row.number, row.wording or row.text, text, newest.place, False, newest.posted_ms)
        KnownAnswer.update(provisional=True).where(KnownAnswer.query == row.number).execute()


def remove_lost_quotes(thread: Thread, context: ApplyContext) -> None:
    """Removes from the tutor's earlier answers what the class can no longer read in the thread."""
    question = thread.row.wording or thread.row.text if thread.is_public else ERASED
    replies = "\n\n".join(post.text for post in reversed(public_replies(thread)))
    if thread.row.past_term:  # a later class reads only the entry
        question, replies = (thread.entry.question, thread.entry.answer) if thread.entry else (ERASED, "")
    retract_quotes(thread.row.number, question, replies, context)
