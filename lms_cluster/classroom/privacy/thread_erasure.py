"""Erases people's posts from class threads, and leaves those of the others readable.

No post is marked as erased: whoever knows who has left would learn whose the pseudonym was.
"""

from __future__ import annotations

from peewee import ModelSelect, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.people.erased_users import ERASED, erased_usernames
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.threads.answers import is_answered, remove_lost_quotes
from lms_cluster.classroom.threads.posts import HELD, HIDDEN, PRIVATE, REMOVED, load_threads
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
from storage.state.models.threads import PostReport
from storage.state.search import delete_known_answers
from storage.state.sets import among, delete_rows, rows_by_key, update_rows, values


def class_threads() -> ModelSelect[Query]:
    return Query.select(Query.number).where(Query.for_class)


def erase_replies(context: ApplyContext) -> None:
    """An erased reply keeps its row, so that the later posts keep their numbers. What the staff wrote in
    private to an erased asker is erased too."""
    own = FollowUp.author.in_(erased_usernames())
    changed = values(FollowUp.select(FollowUp.query).where(own, FollowUp.state != REMOVED).distinct())
    FollowUp.update(text=ERASED, state=REMOVED).where(own, FollowUp.state != REMOVED).execute()
    is_endorsed = (KnownAnswer.query == FollowUp.query) & (KnownAnswer.answer_place == -1 - FollowUp.place)
    delete_known_answers(values(FollowUp.select(FollowUp.query).join(KnownAnswer, on=is_endorsed).where(own)))
    cited = AnswerCitation.select(AnswerCitation.material_id).distinct()
    cited = cited.where(among(AnswerCitation.material_id, map(ids.QUERY.id, changed)))
    cited_ids, threads = set(values(cited)), load_threads(list(rows_by_key(Query, sorted(changed)).values()))
    for thread in threads:
        if thread.id in cited_ids:
            remove_lost_quotes(thread, context)
    staff = set(values(User.select(User.username).where(User.role.in_(sorted(STAFF)))))
    answered = [
        (is_answered(each, is_by_staff=each.row.asker_id in staff), each.row.number) for each in threads
    ]
    update_rows([Query.answered], [Query.number], answered)
    removed = [
        (each.row.number, post.number) for each in threads for post in each.posts if post.state == REMOVED
    ]
    delete_rows((PostReport.query, PostReport.post), removed)
    asked = class_threads().where(Query.asker.in_(erased_usernames()))
    is_private = Answer.query.in_(asked) & (Answer.state == PRIVATE)
    has_file = (Answer.query == QuestionFile.query) & (Answer.place == QuestionFile.answer_place)
    QuestionFile.delete().where(fn.EXISTS(Answer.select().where(is_private, has_file))).execute()
    Answer.update(text=ERASED, state=REMOVED).where(is_private).execute()


def close_class_threads() -> None:
    """A thread of an erased asker waits for nothing, and disappears unless somebody else has replied."""
    own = Query.for_class & Query.asker.in_(erased_usernames())
    Query.update(answered=True).where(own).execute()
    Query.update(state=HIDDEN).where(own, Query.state == HELD).execute()
    Query.update(text=Query.wording).where(own).execute()
    without_replies = [
        ~fn.EXISTS(table.select().where(table.query == Query.number, table.state != REMOVED))
        for table in (FollowUp, Answer)
    ]
    Query.update(past_term=NO_TERM).where(own, *without_replies).execute()
