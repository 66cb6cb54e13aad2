"""Removes people's posts from class threads, and leaves those of the others readable.

A student who deletes their posts and an erasure leave the same thread, without an event or an audit record
of it. Otherwise whoever knows who was erased would learn whose the pseudonym was.
"""

from collections.abc import Sequence
from typing import Any

from peewee import ModelSelect, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.people.erased_users import ERASED
from lms_cluster.classroom.permissions import STAFF, STUDENT
from lms_cluster.classroom.questions.faq_copies import question_of_entry, replace_copies
from lms_cluster.classroom.questions.posts import HELD, HIDDEN, PRIVATE, REMOVED, load_threads
from lms_cluster.classroom.questions.visibility import readable_thread, require_class_thread, seen_posts
from lms_cluster.classroom.threads.answers import end_endorsements, is_answered, remove_lost_quotes
from lms_cluster.classroom.threads.forum import is_reported
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.models.course import TextVersion
from storage.state.models.faq import HiddenEntry, KnownAnswer
from storage.state.models.forum import PostReport, ThreadMark
from storage.state.models.log import Event
from storage.state.models.people import User
from storage.state.models.threads import (
    IS_FOR_CLASS,
    IS_STAFF_REPLY,
    IS_STUDENT_REPLY,
    NO_TERM,
    Post,
    PostFile,
    Thread,
    has_post,
    of_question,
)
from storage.state.models.tutor import AnswerCitation
from storage.state.search import delete_known_answers, store_known_answer
from storage.state.sets import among, delete_rows, records, rows_by_key, tuples, update_rows, values


def class_threads() -> ModelSelect[Thread]:
    return Thread.select(Thread.number).where(IS_FOR_CLASS)


@command(
    "delete_posts",
    posted="post_deletion",
    roles=STUDENT,
    action="delete their posts",
    label="somebody changes a thread",
    has_effects=False,
    audit=AuditPolicy.NOT,
)
def delete_posts(data: lms.NewPostDeletion, context: ApplyContext) -> lms.PostResponse:
    thread, author = readable_thread(data.thread_id, context), context.author.username
    require_class_thread(thread)
    number, seen = thread.row.number, [each.post for each in seen_posts(thread, context.author)]
    own = [post.number for post in seen if post.author_id == author and post.text]
    if not own:
        raise lms_error("NO_SUCH_POST", question=thread.id)
    if any(post.state in (HIDDEN, PRIVATE) for post in seen) or is_reported(thread, own):
        raise lms_error("POSTS_WITH_STAFF")
    context.take_back(thread.id, readers=None if thread.is_public else [author])
    remove_posts([author], [number], context)
    ThreadMark.update(follows=False, me_too=False).where(
        ThreadMark.user == author, ThreadMark.thread == number
    ).execute()
    return context.accepted(lms.Item(id=thread.id))


def remove_posts(authors: Any, threads: Any, context: ApplyContext) -> None:
    """Takes lists or queries of usernames and of the numbers of class threads. A post keeps its row, so that
    the later ones keep their numbers. A thread without posts disappears."""
    asked = class_threads().where(Thread.number.in_(threads), Thread.asker.in_(authors))
    questions = sorted(values(asked.where(of_question(Post.text) != "")))
    own = IS_STUDENT_REPLY & Post.thread.in_(threads) & Post.author.in_(authors) & (Post.state != REMOVED)
    changed = sorted({*questions, *values(Post.select(Post.thread).where(own))})
    for entry in (KnownAnswer, HiddenEntry):
        is_endorsed = (entry.thread == Post.thread) & (entry.post == Post.number)
        end_endorsements(values(Post.select(Post.thread).join(entry, on=is_endorsed).where(own)))
    Post.update(text=ERASED, state=REMOVED).where(own).execute()
    PostFile.delete().where(PostFile.thread.in_(threads), PostFile.author.in_(authors)).execute()
    _remove_private_answers(asked)
    if questions:
        _remove_questions(questions, context)
    _update_threads(changed, context)
    is_empty = (of_question(Post.text) == "") & ~has_post(Post.number > 0, Post.state != REMOVED)
    Thread.update(past_term=NO_TERM).where(Thread.number.in_(threads), is_empty).execute()


def _remove_private_answers(asked: ModelSelect[Thread]) -> None:
    """What the staff wrote in private to an asker is that person's data."""
    is_private = Post.thread.in_(asked) & IS_STAFF_REPLY & (Post.state == PRIVATE)
    has_file = (Post.thread == PostFile.thread) & (Post.number == PostFile.post)
    PostFile.delete().where(fn.EXISTS(Post.select().where(is_private, has_file))).execute()
    Post.update(text=ERASED, state=REMOVED).where(is_private).execute()


def _remove_questions(numbers: Sequence[int], context: ApplyContext) -> None:
    """An endorsed answer stays in the FAQ. It keeps its question only if staff have reworded that."""
    own, item_ids = among(Thread.number, numbers), list(map(ids.QUERY.id, numbers))
    in_faq = KnownAnswer.select(KnownAnswer.thread).where(~KnownAnswer.provisional)
    not_endorsed = own & Thread.number.not_in(in_faq + HiddenEntry.select(HiddenEntry.thread))
    Thread.update(wording="").where(not_endorsed).execute()
    wordings = dict(tuples(Thread.select(Thread.number, Thread.wording).where(own)))
    replace_copies({number: wordings[number] or ERASED for number in numbers}, context)
    delete_known_answers(values(Thread.select(Thread.number).where(own, Thread.number.not_in(in_faq))))
    _keep_only_answers([number for number in numbers if not wordings[number]])
    Event.delete().where(among(Event.item_id, item_ids)).execute()
    is_question = among(Post.thread, numbers) & (Post.number == 0)
    Post.update(text="").where(is_question).execute()
    Post.update(state=HIDDEN).where(is_question, Post.state == HELD).execute()


def _keep_only_answers(numbers: Sequence[int]) -> None:
    for entry in records(KnownAnswer.select().where(among(KnownAnswer.thread, numbers))):
        question = question_of_entry("", entry.answer)
        store_known_answer(entry.thread_id, question, entry.answer, entry.post, True, entry.known_ms)
    hidden = HiddenEntry.select(HiddenEntry.thread, HiddenEntry.answer).where(
        among(HiddenEntry.thread, numbers)
    )
    questions = [(question_of_entry("", answer), number) for number, answer in tuples(hidden)]
    update_rows([HiddenEntry.question], [HiddenEntry.thread], questions)


def _update_threads(numbers: Sequence[int], context: ApplyContext) -> None:
    cited = AnswerCitation.select(AnswerCitation.material_id).distinct()
    cited = cited.where(among(AnswerCitation.material_id, map(ids.QUERY.id, numbers)))
    cited_ids, threads = set(values(cited)), load_threads(list(rows_by_key(Thread, numbers).values()))
    for thread in threads:
        if thread.id in cited_ids:
            remove_lost_quotes(thread, context)
    # An earlier wording can be the deleted question, or the reply that stood for it.
    without_question = [each.id for each in threads if not each.row.question.text]
    TextVersion.delete().where(among(TextVersion.item_id, without_question)).execute()
    staff = set(values(User.select(User.username).where(User.role.in_(sorted(STAFF)))))
    answered = [
        (is_answered(each, context, is_by_staff=each.row.asker_id in staff), each.row.number)
        for each in threads
    ]
    update_rows([Thread.answered], [Thread.number], answered)
    removed = [
        (each.row.number, post.number)
        for each in threads
        for post in each.posts
        if post.state == REMOVED or not post.text
    ]
    delete_rows((PostReport.thread, PostReport.post), removed)
