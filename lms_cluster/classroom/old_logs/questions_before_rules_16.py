"""The writes for questions that only stored logs have. Each is translated into a step of a thread, and keeps
its response: the whole thread as a `Query`."""

from collections.abc import Iterator

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.permissions import STAFF, STUDENT
from lms_cluster.classroom.questions.answers import (
    correct_tutor,
    edit_staff_reply,
    endorse_tutor,
)
from lms_cluster.classroom.questions.faq import unpublish
from lms_cluster.classroom.questions.personal_messages import add_time_request
from lms_cluster.classroom.questions.posts import posts_of
from lms_cluster.classroom.questions.query_items import question_item
from lms_cluster.classroom.questions.questions import (
    notify_instructors,
    own_question,
    reply_as_asker,
    require_below_limit,
    store_question,
)
from lms_cluster.classroom.questions.visibility import faq_question, readable_question, shared_question
from lms_cluster.classroom.threads.effects import correction_effects, time_request_effects
from lms_cluster.classroom.validation import post_characters_max, require_text
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import TEXT_CHARACTERS_MAX
from storage.state.models.faq import KnownAnswer
from storage.state.models.threads import ANSWER_KINDS, Post, ShownAs, Thread


@command(
    "send_personal_message",
    only_in_old_logs=True,
    roles=STUDENT,
    action="send personal messages",
    label="somebody asks a question",
    audit=AuditPolicy.NAMELESS,
)
def send_personal_message(data: lms.NewPersonalMessage, context: ApplyContext) -> lms.PostResponse:
    """With an assignment and a date, it is a request for more time."""
    asks_for_time = bool(data.assignment_id) or data.HasField("due")
    require_text("text", data.text, post_characters_max(context.version), optional=asks_for_time)
    require_below_limit(lms.RECIPIENT_INSTRUCTOR, context, named=True)
    thread = store_question(
        data, context, audience=lms.THREAD_AUDIENCE_INSTRUCTORS, private=True, shown_as=ShownAs.IMPLIED_NAME
    )
    if asks_for_time:
        add_time_request(thread, data, context)
    notify_instructors(lms.EVENT_KIND_QUERY_ASKED, thread, context)
    return context.accepted(question_item(thread, own=True))


@command(
    "follow_up",
    only_in_old_logs=True,
    roles=STUDENT,
    action="follow up on questions",
    label="a student adds to a question",
    has_effects=False,
    audit=AuditPolicy.NAMELESS,
)
def follow_up(data: lms.NewFollowUp, context: ApplyContext) -> lms.PostResponse:
    thread = own_question(data.query_id, context)
    reply = lms.NewReply(text=data.text, files=data.files)
    reply.handover.with_earlier = data.with_earlier
    reply_as_asker(thread, reply, context)
    return context.accepted(question_item(thread, own=True))


@command(
    "correct",
    only_in_old_logs=True,
    roles=STAFF,
    action="correct answers",
    label="{author} corrects the tutor",
)
def correct(data: lms.NewCorrection, context: ApplyContext) -> lms.PostResponse:
    thread = readable_question(data.query_id, context.author)
    correct_tutor(thread, lms.NewReply(text=data.text, files=data.files, corrects_tutor=True), context)
    return context.accepted(question_item(thread))


@command(
    "edit_answer",
    only_in_old_logs=True,
    roles=STAFF,
    action="correct instructors' answers",
    label="{author} corrects an answer",
)
def edit_answer(data: lms.NewAnswerEdit, context: ApplyContext) -> lms.PostResponse:
    thread = readable_question(data.query_id, context.author)
    post = _staff_answer_at(thread, data.answer)
    if post is None:
        raise lms_error("NOT_AN_INSTRUCTORS_ANSWER", question=ids.QUERY.id(thread.number))
    require_text("text", data.text, TEXT_CHARACTERS_MAX)
    edit_staff_reply(
        thread, post, lms.NewPostEdit(text=data.text, edits=data.edits, silent=data.silent), context
    )
    return context.accepted(question_item(thread))


def _staff_answer_at(thread: Thread, place: int) -> Post | None:
    """Returns the post that has this index in `Query.answers`, unless it is the tutor's."""
    answers = posts_of(thread, *ANSWER_KINDS)
    return answers[place] if 0 <= place < len(answers) and answers[place].is_staff_reply else None


@command(
    "endorse",
    only_in_old_logs=True,
    roles=STAFF,
    action="endorse answers",
    label="{author} endorses an answer",
    # The tutor answers once, and a corrected or outdated answer is refused.
    has_effects=False,
)
def endorse(data: lms.NewEndorsement, context: ApplyContext) -> lms.PostResponse:
    thread = shared_question(data.query_id, context.author)
    endorse_tutor(thread, context)
    return context.accepted(question_item(thread))


@command(
    "withdraw",
    only_in_old_logs=True,
    roles=STAFF,
    action="take answers out of the FAQ",
    label="{author} withdraws an answer",
    has_effects=False,
)
def withdraw(data: lms.NewWithdrawal, context: ApplyContext) -> lms.PostResponse:
    thread = faq_question(data.query_id, context.author)
    unpublish(thread, context)
    return context.accepted(question_item(thread))


@effects_of("send_personal_message")
def _personal_message_effects(data: lms.NewPersonalMessage, context: ApplyContext) -> Iterator[Effect]:
    yield from time_request_effects(data.assignment_id, context)


@effects_of("correct")
def _correct_effects(data: lms.NewCorrection, context: ApplyContext) -> Iterator[Effect]:
    yield from correction_effects(shared_question(data.query_id, context.author), context)


@effects_of("edit_answer")
def _edit_answer_effects(data: lms.NewAnswerEdit, context: ApplyContext) -> Iterator[Effect]:
    thread = readable_question(data.query_id, context.author)
    if given := _staff_answer_at(thread, data.answer):
        yield Effect("CURRENT_TEXT", text=given.text)
        if KnownAnswer.get_or_none(KnownAnswer.thread == thread, KnownAnswer.post == given.number):
            yield Effect("EDITS_FAQ")
