"""Removes people's posts from class threads, and leaves those of the others readable.

A student who deletes their posts and an erasure leave the same thread, without an event or an audit record
of it. Otherwise whoever knows who was erased would learn whose the pseudonym was.
"""

from __future__ import annotations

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
from storage.state.models.log import Event
from storage.state.models.people import User
from storage.state.models.questions import (
    NO_TERM,
    Answer,
    AnswerCitation,
    FollowUp,
    KnownAnswer,
    Query,
    QuestionFile,
)
from storage.state.models.threads import HiddenEntry, PostReport, ThreadMark
from storage.state.search import delete_known_answers, store_known_answer
from storage.state.sets import among, delete_rows, records, rows_by_key, tuples, update_rows, values


def class_threads() -> ModelSelect[Query]:
    return Query.select(Query.number).where(Query.for_class)


@command(
    "delete_posts",
    posted="post_deletion",
    roles=STUDENT,
    action="delete their posts",
    label="somebody changes a thread",
    audit=AuditPolicy.NOT,
    since=13,
)
def delete_posts(data: lms.NewPostDeletion, context: ApplyContext) -> lms.PostResponse:
    thread, author = readable_thread(data.thread_id, context), context.author.username
    require_class_thread(thread)
    number, seen = thread.row.number, [each.post for each in seen_posts(thread, context.author)]
    own = [post.number for post in seen if post.author == author and post.text]
    if not own:
        raise lms_error("NO_SUCH_POST", question=thread.id)
    if any(post.state in (HIDDEN, PRIVATE) for post in seen) or is_reported(thread, own):
        raise lms_error("POSTS_WITH_STAFF")
    remove_posts([author], [number], context)
    ThreadMark.update(follows=False, me_too=False).where(
        ThreadMark.user == author, ThreadMark.query == number
    ).execute()
    return context.accepted(lms.Item(id=thread.id))


def remove_posts(authors: Any, threads: Any, context: ApplyContext) -> None:
    """Takes lists or queries of usernames and of the numbers of class threads. A post keeps its row, so that
    the later ones keep their numbers. A thread without posts disappears."""
    asked = class_threads().where(Query.number.in_(threads), Query.asker.in_(authors))
    questions = sorted(values(asked.where(Query.text != "")))
    own = FollowUp.query.in_(threads) & FollowUp.author.in_(authors) & (FollowUp.state != REMOVED)
    changed = sorted({*questions, *values(FollowUp.select(FollowUp.query).where(own))})
    for entry in (KnownAnswer, HiddenEntry):
        is_endorsed = (entry.query == FollowUp.query) & (entry.answer_place == -1 - FollowUp.place)
        end_endorsements(values(FollowUp.select(FollowUp.query).join(entry, on=is_endorsed).where(own)))
    FollowUp.update(text=ERASED, state=REMOVED).where(own).execute()
    QuestionFile.delete().where(QuestionFile.query.in_(threads), QuestionFile.author.in_(authors)).execute()
    _remove_private_answers(asked)
    if questions:
        _remove_questions(questions, context)
    _update_threads(changed, context)
    without_replies = [
        ~fn.EXISTS(table.select().where(table.query == Query.number, table.state != REMOVED))
        for table in (FollowUp, Answer)
    ]
    Query.update(past_term=NO_TERM).where(
        Query.number.in_(threads), Query.text == "", *without_replies
    ).execute()


def _remove_private_answers(asked: ModelSelect[Query]) -> None:
    """What the staff wrote in private to an asker is that person's data."""
    is_private = Answer.query.in_(asked) & (Answer.state == PRIVATE)
    has_file = (Answer.query == QuestionFile.query) & (Answer.place == QuestionFile.answer_place)
    QuestionFile.delete().where(fn.EXISTS(Answer.select().where(is_private, has_file))).execute()
    Answer.update(text=ERASED, state=REMOVED).where(is_private).execute()


def _remove_questions(numbers: Sequence[int], context: ApplyContext) -> None:
    """An endorsed answer stays in the FAQ. It keeps its question only if staff have reworded that."""
    own, item_ids = among(Query.number, numbers), list(map(ids.QUERY.id, numbers))
    in_faq = KnownAnswer.select(KnownAnswer.query).where(~KnownAnswer.provisional)
    not_endorsed = own & Query.number.not_in(in_faq + HiddenEntry.select(HiddenEntry.query))
    Query.update(wording="").where(not_endorsed).execute()
    wordings = dict(tuples(Query.select(Query.number, Query.wording).where(own)))
    replace_copies({number: wordings[number] or ERASED for number in numbers}, context)
    delete_known_answers(values(Query.select(Query.number).where(own, Query.number.not_in(in_faq))))
    _keep_only_answers([number for number in numbers if not wordings[number]])
    Event.delete().where(among(Event.item_id, item_ids)).execute()
    Query.update(text="").where(own).execute()
    Query.update(state=HIDDEN).where(own, Query.state == HELD).execute()


def _keep_only_answers(numbers: Sequence[int]) -> None:
    for entry in records(KnownAnswer.select().where(among(KnownAnswer.query, numbers))):
        question = question_of_entry("", entry.answer)
        store_known_answer(entry.query_id, question, entry.answer, entry.answer_place, True, entry.known_ms)
    hidden = HiddenEntry.select(HiddenEntry.query, HiddenEntry.answer).where(
        among(HiddenEntry.query, numbers)
    )
    questions = [(question_of_entry("", answer), number) for number, answer in tuples(hidden)]
    update_rows([HiddenEntry.question], [HiddenEntry.query], questions)


def _update_threads(numbers: Sequence[int], context: ApplyContext) -> None:
    cited = AnswerCitation.select(AnswerCitation.material_id).distinct()
    cited = cited.where(among(AnswerCitation.material_id, map(ids.QUERY.id, numbers)))
    cited_ids, threads = set(values(cited)), load_threads(list(rows_by_key(Query, numbers).values()))
    for thread in threads:
        if thread.id in cited_ids:
            remove_lost_quotes(thread, context)
    # An earlier wording can be the deleted question, or the reply that stood for it.
    without_question = [each.id for each in threads if not each.row.text]
    TextVersion.delete().where(among(TextVersion.item_id, without_question)).execute()
    staff = set(values(User.select(User.username).where(User.role.in_(sorted(STAFF)))))
    answered = [
        (is_answered(each, is_by_staff=each.row.asker_id in staff), each.row.number) for each in threads
    ]
    update_rows([Query.answered], [Query.number], answered)
    removed = [
        (each.row.number, post.number)
        for each in threads
        for post in each.posts
        if post.state == REMOVED or not post.text
    ]
    delete_rows((PostReport.query, PostReport.post), removed)
