"""Builds the Thread of a private thread. This is the only module of the bot that reads a Query.

The nodes send a Query inside each private Thread, and without a Thread in events, receipts and `tutor_turn`.
"""

from collections.abc import Sequence
from dataclasses import replace

from bot.client.derived import Answer, Thread, ThreadPost, TutorConversation
from bot.client.types import from_message
from bot.client.values import PostState, Recipient
from bot.client.values.questions import FollowUp, Query, QueryState
from protos import lms_pb2


def thread_in(item: lms_pb2.Item) -> Thread:
    """The item has a Thread or a Query."""
    if item.HasField("query"):
        return thread_of(from_message(Query, item.query, id=item.id))
    thread = from_message(Thread, item.thread, id=item.id)
    if not item.thread.HasField("query"):
        return thread
    return _completed(thread, from_message(Query, item.thread.query))


def thread_of(query: Query) -> Thread:
    """The fields that do not follow from a Query keep their defaults. The docstring of Thread lists them."""
    posts = _posts(query)
    by_staff = [each for each in posts[1:] if each.by_staff]
    thread = Thread(
        id=query.id,
        reply_count=sum(bool(each.text) for each in posts[1:]),
        answered_by_staff=bool(by_staff),
        staff_reply=next((each for each in reversed(by_staff) if each.text), None),
        endorsed=query.published,
        closed=query.state is QueryState.RESOLVED,
        own=query.own,
        time_request=query.time_request,
    )
    return _with_private_fields(thread, query, posts)


def _completed(thread: Thread, query: Query) -> Thread:
    """Adds the details of the answers. A Thread in a list also lacks its replies and files."""
    posts = _posts(query)
    for sent in thread.posts:
        known = posts[sent.number]
        posts[sent.number] = replace(sent, files=known.files, details=known.details)
    return _with_private_fields(thread, query, posts)


def _with_private_fields(thread: Thread, query: Query, posts: Sequence[ThreadPost]) -> Thread:
    return replace(
        thread,
        posts=tuple(posts),
        started_in_private=True,
        to_tutor=query.recipient is Recipient.TUTOR,
        awaits_answer=query.state is QueryState.PENDING,
        is_private=query.private,
        faq_wording=query.wording,
        student=query.student,
        student_name=query.pseudonym if query.student else "",
        tutor=TutorConversation(
            rating=query.rating,
            ahead=query.ahead,
            continues=query.continues,
            earlier=query.earlier,
            spelling_corrected=query.spelling_corrected,
            about_id=query.about_id,
            study_ids=query.study_ids,
            explainable=query.explainable,
            explanation=query.explanation,
        ),
    )


def _posts(query: Query) -> list[ThreadPost]:
    """The question, the answers and the follow-ups, in the order in which they were written."""
    replies: list[Answer | FollowUp] = [*query.answers]
    for follow_ups_before, each in enumerate(query.follow_ups):
        replies.insert(each.after_answers + follow_ups_before, each)
    return [
        _question_post(query),
        *(
            _answer_post(number, each) if isinstance(each, Answer) else _follow_up_post(number, each, query)
            for number, each in enumerate(replies, start=1)
        ),
    ]


def _question_post(query: Query) -> ThreadPost:
    return ThreadPost(
        text=query.text,
        author=query.sender or query.pseudonym,
        by_staff=bool(query.sender),
        posted_at=query.asked_at,
        files=query.files,
        state=PostState.SHOWN,
    )


def _follow_up_post(number: int, follow_up: FollowUp, query: Query) -> ThreadPost:
    return ThreadPost(
        number=number,
        text=follow_up.text,
        author=query.pseudonym,
        posted_at=follow_up.asked_at,
        files=follow_up.files,
        state=PostState.SHOWN,
    )


def _answer_post(number: int, answer: Answer) -> ThreadPost:
    return ThreadPost(
        number=number,
        text=answer.text,
        author=answer.author,
        by_staff=not answer.by_tutor,
        by_tutor=answer.by_tutor,
        posted_at=answer.answered_at,
        files=answer.files,
        state=PostState.SHOWN,
        citations=answer.citations,
        details=answer,
    )
