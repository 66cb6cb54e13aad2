"""What counts as the answer of a class thread, for lists, the FAQ and the tutor.

The tutor quotes the endorsed reply. Without one it quotes the replies of staff, until the term ends.
"""

from collections.abc import Sequence
from dataclasses import replace

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.people.erased_users import ERASED
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.questions.faq import add_entry
from lms_cluster.classroom.questions.faq_copies import question_of_entry, retract_quotes
from lms_cluster.classroom.questions.posts import HIDDEN, PRIVATE, SHOWN, LoadedThread, load_thread
from lms_cluster.classroom.questions.visibility import CLASSMATE, seen_posts
from lms_cluster.classroom.rules_versions import REOPENED_THREADS_VERSION
from lms_cluster.classroom.threads.typed_names import TypedNames
from protos.limits import TEXT_CHARACTERS_MAX
from storage.state.models.faq import HiddenEntry, KnownAnswer
from storage.state.models.threads import Post, Thread
from storage.state.search import delete_known_answer, delete_known_answers, store_known_answer
from storage.state.sets import among, values


def public_replies(thread: LoadedThread) -> list[Post]:
    return [seen.post for seen in seen_posts(thread, CLASSMATE)[1:]]


def endorsed_texts(row: Thread, answer: str) -> tuple[str, str]:
    """Returns the question and the answer for the FAQ. The entry of a class thread has no names from the
    start, so staff see what later classes get."""
    question = row.question.text
    if row.for_class:
        question, answer = map(TypedNames(row.past_term).removed_from, (question, answer))
    return question_of_entry(row.wording or question, answer), answer


def endorse_reply(thread: LoadedThread, post: Post, context: ApplyContext) -> None:
    end_endorsements([thread.row.number])
    add_entry(post, *endorsed_texts(thread.row, post.text), context)


def renew_entry(thread: LoadedThread, post: Post, context: ApplyContext) -> None:
    """Stores the entry again after staff have edited one of its posts in front of the class."""
    question, answer = endorsed_texts(thread.row, post.text)
    store_known_answer(thread.row.number, question, answer, post.number, True, context.now_ms)


def end_endorsements(numbers: Sequence[int]) -> None:
    delete_known_answers(numbers)
    HiddenEntry.delete().where(among(HiddenEntry.thread, numbers)).execute()


def restore_entry(thread: LoadedThread, context: ApplyContext) -> None:
    """Puts a hidden entry back into the FAQ as staff have left it, if the class reads its posts again."""
    if (entry := thread.hidden_entry) and thread.endorsed in public_replies(thread):
        end_endorsements([entry.thread_id])
        store_known_answer(entry.thread_id, entry.question, entry.answer, entry.post, True, context.now_ms)


def delete_provisional_answers() -> None:
    """When a term ends, only the endorsed answers of its class threads stay with the tutor."""
    delete_known_answers(values(KnownAnswer.select(KnownAnswer.thread).where(KnownAnswer.provisional)))


def update_answer(number: int, context: ApplyContext) -> LoadedThread:
    """Call it after each change of a class thread. Returns the thread as it is stored."""
    thread = load_thread(number)
    row, replies, endorsed = thread.row, public_replies(thread), thread.endorsed
    if endorsed is None or endorsed not in replies:
        if entry := thread.entry:
            hidden = HiddenEntry.create(
                thread=number, question=entry.question, answer=entry.answer, post=entry.post
            )
            thread = replace(thread, entry=None, hidden_entry=hidden)
        # After an edit of the question, an earlier "Yes" may mean something else.
        _quote_staff(
            row, [each for each in replies if each.is_staff_reply and each.posted_ms > row.question.edited_ms]
        )
    thread.change(answered=is_answered(thread, context, is_by_staff=row.asker.role in STAFF))
    return load_thread(number)


def is_answered(thread: LoadedThread, context: ApplyContext, *, is_by_staff: bool) -> bool:
    row, replies = thread.row, public_replies(thread)
    if not row.question.text or (row.question.shows_name and is_by_staff):
        return True
    if context.version >= REOPENED_THREADS_VERSION and replies and _follows_up(thread, replies[-1]):
        return False
    if thread.entry is not None:
        return True
    if row.question.state == HIDDEN:
        # The asker still reads an endorsed reply, so only a private post after it can wait for the staff.
        read = [post for post in thread.posts if post.state in (SHOWN, PRIVATE)]
        deciding = [post for post in read if post.state == PRIVATE or thread.is_endorsed(post)]
        return any(post.is_staff_reply for post in read[-1:]) or any(map(thread.is_endorsed, deciding[-1:]))
    return any(post.is_staff_reply for post in replies) or any(
        post.author_id != row.asker_id for post in replies[-1:]
    )


def _follows_up(thread: LoadedThread, reply: Post) -> bool:
    """Whether the asker has written this reply, and staff have endorsed no answer since."""
    is_endorsed_since = thread.entry is not None and thread.entry.known_ms >= reply.posted_ms
    return reply.author_id == thread.row.asker_id and not (reply.is_staff_reply or is_endorsed_since)


def _quote_staff(row: Thread, replies: list[Post]) -> None:
    delete_known_answer(row.number)
    if replies and not row.past_term and row.question.text:
        text = "\n\n".join(post.text for post in reversed(replies))[:TEXT_CHARACTERS_MAX]
        newest = replies[-1]
        store_known_answer(row.number, row.faq_wording, text, newest.number, False, newest.posted_ms)
        KnownAnswer.update(provisional=True).where(KnownAnswer.thread == row.number).execute()


def remove_lost_quotes(thread: LoadedThread, context: ApplyContext) -> None:
    """Removes from the tutor's earlier answers what the class can no longer read in the thread."""
    row, entry = thread.row, thread.entry
    is_read = thread.is_public and not row.past_term  # a later class reads only the entry
    question = entry.question if entry else row.faq_wording if is_read else ""
    texts = [post.text for post in reversed(public_replies(thread)) if is_read]
    retract_quotes(
        row.number, question or ERASED, "\n\n".join([entry.answer, *texts] if entry else texts), context
    )
