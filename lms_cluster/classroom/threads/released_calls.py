"""The writes for questions that the writes for threads have replaced. Released clients and old log entries
still have them. Each is translated, and keeps its response: the whole thread as a `Query`."""

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.permissions import STAFF, STUDENT
from lms_cluster.classroom.questions.answers import (
    correct_tutor,
    edit_staff_reply,
    endorse_tutor,
    reply_as_staff,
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
from lms_cluster.classroom.validation import post_characters_max, require_text
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import TEXT_CHARACTERS_MAX
from storage.state.models.threads import ANSWER_KINDS, Post, ShownAs, Thread


@command(
    "send_personal_message",
    posted="personal_message",
    roles=STUDENT,
    action="send personal messages",
    label="somebody asks a question",
    audit=AuditPolicy.NAMELESS,
    since=10,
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
    posted="follow_up",
    roles=STUDENT,
    action="follow up on questions",
    label="a student adds to a question",
    has_effects=False,
    audit=AuditPolicy.NAMELESS,
    new_fields={"NewFollowUp.files": 10, "NewFollowUp.with_earlier": 13},
)
def follow_up(data: lms.NewFollowUp, context: ApplyContext) -> lms.PostResponse:
    thread = own_question(data.query_id, context)
    reply = lms.NewReply(text=data.text, files=data.files)
    reply.handover.with_earlier = data.with_earlier
    reply_as_asker(thread, reply, context)
    return context.accepted(question_item(thread, own=True))


@command(
    "answer",
    posted="answer",
    roles=STAFF,
    action="answer questions",
    label="{author} answers a question",
    correctable=True,
    new_fields={"NewAnswer.same_query_ids": 9, "NewAnswer.wording": 9, "NewAnswer.files": 10},
)
def answer(data: lms.NewAnswer, context: ApplyContext) -> lms.PostResponse:
    thread = readable_question(data.query_id, context.author)
    reply_as_staff(thread, as_reply(data), context)
    return context.accepted(question_item(thread))


def as_reply(data: lms.NewAnswer) -> lms.NewReply:
    reply = lms.NewReply(text=data.text, files=data.files, endorse=data.publish)
    reply.gap.same_query_ids.extend(data.same_query_ids)
    reply.gap.wording = data.wording
    return reply


@command(
    "correct",
    posted="correction",
    roles=STAFF,
    action="correct answers",
    label="{author} corrects the tutor",
    correctable=True,
    new_fields={"NewCorrection.files": 10},
)
def correct(data: lms.NewCorrection, context: ApplyContext) -> lms.PostResponse:
    thread = readable_question(data.query_id, context.author)
    correct_tutor(thread, lms.NewReply(text=data.text, files=data.files, corrects_tutor=True), context)
    return context.accepted(question_item(thread))


@command(
    "edit_answer",
    posted="answer_edit",
    roles=STAFF,
    action="correct instructors' answers",
    label="{author} corrects an answer",
    correctable=True,
    since=8,
)
def edit_answer(data: lms.NewAnswerEdit, context: ApplyContext) -> lms.PostResponse:
    thread = readable_question(data.query_id, context.author)
    post = staff_answer_at(thread, data.answer)
    if post is None:
        raise lms_error("NOT_AN_INSTRUCTORS_ANSWER", question=ids.QUERY.id(thread.number))
    require_text("text", data.text, TEXT_CHARACTERS_MAX)
    edit_staff_reply(
        thread, post, lms.NewPostEdit(text=data.text, edits=data.edits, silent=data.silent), context
    )
    return context.accepted(question_item(thread))


def staff_answer_at(thread: Thread, place: int) -> Post | None:
    """Returns the post that has this index in `Query.answers`, unless it is the tutor's."""
    answers = posts_of(thread, *ANSWER_KINDS)
    return answers[place] if 0 <= place < len(answers) and answers[place].is_staff_reply else None


@command(
    "endorse",
    posted="endorsement",
    roles=STAFF,
    action="endorse answers",
    label="{author} endorses an answer",
    correctable=True,
    # The tutor answers once, and a corrected or outdated answer is refused.
    has_effects=False,
)
def endorse(data: lms.NewEndorsement, context: ApplyContext) -> lms.PostResponse:
    thread = shared_question(data.query_id, context.author)
    endorse_tutor(thread, context)
    return context.accepted(question_item(thread))


@command(
    "withdraw",
    posted="withdrawal",
    roles=STAFF,
    action="take answers out of the FAQ",
    label="{author} withdraws an answer",
    correctable=True,
    has_effects=False,
)
def withdraw(data: lms.NewWithdrawal, context: ApplyContext) -> lms.PostResponse:
    thread = faq_question(data.query_id, context.author)
    unpublish(thread, context)
    return context.accepted(question_item(thread))
