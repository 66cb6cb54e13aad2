"""The effects of starting a thread, and of replying, editing and moderating in it."""

from collections.abc import Iterator

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadlines.time_requests import waiting_request
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.questions.answers import review_publishes
from lms_cluster.classroom.questions.effects import entry_texts, faq_entry_effects, newest_answers
from lms_cluster.classroom.questions.gaps import named_questions
from lms_cluster.classroom.questions.posts import HELD, HIDDEN
from lms_cluster.classroom.questions.visibility import (
    existing_question,
    readable_post,
    readable_question,
    readable_thread,
    shared_question,
)
from lms_cluster.classroom.rules_versions import FAQ_MODERATION_VERSION, SHOWN_FIRST_VERSION
from lms_cluster.classroom.threads.answers import endorsed_texts
from lms_cluster.classroom.threads.query_answers import as_reply
from lms_cluster.classroom.times import utc
from protos import lms_pb2 as lms
from protos.effects import POST_FOR_CLASS
from storage.state.models.threads import Thread


@effects_of("start_thread")
def _start_thread_effects(data: lms.NewThread, context: ApplyContext) -> Iterator[Effect]:
    yield from time_request_effects(data.time_request.assignment_id, context)


def time_request_effects(assignment_id: str, context: ApplyContext) -> Iterator[Effect]:
    if earlier := waiting_request(ids.ASSIGNMENT.number(assignment_id) or 0, context.author.username):
        yield Effect("REPLACES_TIME_REQUEST", when=utc(earlier.requested_due_ms))


@effects_of("answer")
def _answer_effects(data: lms.NewAnswer, context: ApplyContext) -> Iterator[Effect]:
    yield from _replying_as_staff(readable_question(data.query_id, context.author), as_reply(data), context)


def _replying_as_staff(thread: Thread, data: lms.NewReply, context: ApplyContext) -> Iterator[Effect]:
    if data.endorse:
        answer = data.text if data.text or data.files else None
        yield from faq_entry_effects(thread, context, wording=data.gap.wording, answer=answer)
    if data.text:
        questions = [thread, *named_questions("same_query_ids", data.gap.same_query_ids)]
        for number, text in newest_answers([each.number for each in questions if each.answered]).items():
            yield Effect("ALREADY_ANSWERED", question=ids.QUERY.id(number), text=text)


@effects_of("reply_in_thread")
def _reply_in_thread_effects(data: lms.NewReply, context: ApplyContext) -> Iterator[Effect]:
    if not context.author.is_staff:
        return
    row = existing_question(data.thread_id)
    endorses = data.endorse and context.version >= SHOWN_FIRST_VERSION
    if row.for_class:
        if endorses and not data.private and readable_thread(data.thread_id, context).is_public:
            yield from entry_texts(*endorsed_texts(row, data.text))
    elif data.corrects_tutor and not endorses:
        yield from correction_effects(shared_question(data.thread_id, context.author), context)
    else:
        yield from _replying_as_staff(readable_question(data.thread_id, context.author), data, context)


@effects_of("moderate_thread")
def _moderate_thread_effects(data: lms.NewModeration, context: ApplyContext) -> Iterator[Effect]:
    """Only the steps that give the class a text have effects. Every other step can be undone."""
    if data.action == lms.MODERATION_PUBLISH and context.version >= FAQ_MODERATION_VERSION:
        yield from faq_entry_effects(readable_question(data.thread_id, context.author), context)
    if context.version < SHOWN_FIRST_VERSION:
        return
    thread = readable_thread(data.thread_id, context)
    post = readable_post(thread, data.post, context.author)
    if data.action == lms.MODERATION_ENDORSE and post.author_id is not None and post != thread.endorsed:
        yield from entry_texts(*endorsed_texts(thread.row, post.text))
    if data.action == lms.MODERATION_SHOW and post.state in (HELD, HIDDEN) and data.text != post.text:
        yield Effect(POST_FOR_CLASS, text=post.text)


def correction_effects(thread: Thread, context: ApplyContext) -> Iterator[Effect]:
    if review_publishes(thread, context):
        yield from faq_entry_effects(thread, context, answer="")


@effects_of("edit_post")
def _edit_post_effects(data: lms.NewPostEdit, context: ApplyContext) -> Iterator[Effect]:
    thread = readable_thread(data.thread_id, context)
    post = readable_post(thread, data.post, context.author)
    if post.is_staff_reply and context.author.is_staff:
        yield Effect("CURRENT_TEXT", text=post.text)
        if thread.entry is not None and post == thread.endorsed:
            yield Effect("EDITS_FAQ")
