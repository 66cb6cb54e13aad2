"""The effects of deciding a request for more time, closing a question, and rewording an entry of the FAQ."""

from collections.abc import Iterator, Sequence

from lms_cluster.classroom.amendments.effects import extended_students, later_date_effects, team_effects
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadlines.due_dates import due_ms_for
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.questions.faq import newest_for_faq, text_in_faq, text_to_reword
from lms_cluster.classroom.questions.personal_messages import undecided_request
from lms_cluster.classroom.questions.posts import posts_of
from lms_cluster.classroom.questions.visibility import faq_question, readable_question
from lms_cluster.classroom.rules_versions import SHOWN_FIRST_VERSION
from lms_cluster.classroom.times import instant_ms, utc
from protos import lms_pb2 as lms
from protos.effects import FAQ_ANSWER, FAQ_QUESTION
from storage.state.models.faq import KnownAnswer
from storage.state.models.threads import IS_STAFF_REPLY, Post, PostKind, Thread
from storage.state.sets import among, tuples


@effects_of("decide_time_request")
def _decide_time_request_effects(data: lms.NewTimeDecision, context: ApplyContext) -> Iterator[Effect]:
    """A request never changes, and granting it takes no time away."""
    query = readable_question(data.query_id, context.author)
    request = undecided_request(query)
    due_ms = instant_ms(data.due) or request.requested_due_ms
    current_ms = due_ms_for(request.assignment, query.asker_id)
    if data.grant and due_ms > current_ms:
        students = extended_students(request.assignment, query.asker_id, due_ms)
        yield from team_effects(students)
        yield from later_date_effects(request.assignment, students, due_ms, context)
    elif data.grant and due_ms < current_ms:
        yield Effect("HAS_TIME", student=query.asker_id, when=utc(current_ms))


@effects_of("resolve")
def _resolve_effects(data: lms.NewResolution, context: ApplyContext) -> Iterator[Effect]:
    if data.dismissed_ids or not context.author.is_staff:
        return
    thread = readable_question(data.query_id, context.author)
    last = next(reversed(posts_of(thread, PostKind.STUDENT)), None)
    if last is not None and last.text and not thread.answered:
        yield Effect("CLOSES_FOLLOW_UP", text=last.text)


@effects_of("reword_question")
def _reword_question_effects(data: lms.NewWording, context: ApplyContext) -> Iterator[Effect]:
    thread = faq_question(data.query_id, context.author)
    yield Effect("CURRENT_TEXT", text=text_to_reword(thread, data))
    if data.publish:
        yield from faq_entry_effects(thread, context, wording=data.text)


def faq_entry_effects(
    thread: Thread, context: ApplyContext, *, wording: str = "", answer: str | None = None
) -> Iterator[Effect]:
    """For a private thread. `answer` is the text of a new reply; without it, the newest is published."""
    if context.version < SHOWN_FIRST_VERSION:
        yield Effect("PUBLISHES_QUESTION", text=thread.faq_wording)
        for text in newest_answers([thread.number] if answer is None else []).values():
            yield Effect("PUBLISHES_ANSWER", text=text)
    elif answer is not None:
        yield from entry_texts(wording or thread.faq_wording, answer)
    elif newest := newest_for_faq(thread, context):
        yield from entry_texts(wording or thread.faq_wording, text_in_faq(newest, context))
    if known := KnownAnswer.get_or_none(KnownAnswer.thread == thread):
        yield Effect("REPLACES_FAQ_ANSWER", text=known.answer)


def entry_texts(question: str, answer: str) -> Iterator[Effect]:
    yield Effect(FAQ_QUESTION, text=question)
    yield Effect(FAQ_ANSWER, text=answer)


def newest_answers(questions: Sequence[int]) -> dict[int, str]:
    """The text of the newest answer of an instructor, by question."""
    rows = Post.select(Post.thread, Post.text).order_by(Post.thread, Post.number)
    return dict(tuples(rows.where(among(Post.thread, questions), IS_STAFF_REPLY)))
