"""Records the tutor's answer to a question, or that it is delayed."""

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.events import declare_event
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import CLUSTER
from lms_cluster.classroom.questions.answers import mark_answered, notify_asker
from lms_cluster.classroom.questions.conversations import continue_conversation
from lms_cluster.classroom.questions.explanation_requests import explain_by_default
from lms_cluster.classroom.questions.faq_copies import (
    require_current_wording,
)
from lms_cluster.classroom.questions.highlights import stored_marks
from lms_cluster.classroom.questions.next_steps import ABOUT_ITEMS, REPLIES, step_columns
from lms_cluster.classroom.questions.outdated_answers import (
    require_current,
)
from lms_cluster.classroom.questions.posts import add_reply, posts_of
from lms_cluster.classroom.questions.query_items import (
    question_item,
)
from lms_cluster.classroom.questions.short_answers import add_slots
from lms_cluster.classroom.questions.turns import (
    change_turn,
    study_request_of,
    turn_of,
    tutor_answer,
)
from lms_cluster.classroom.questions.tutoring import tutor_policy
from lms_cluster.classroom.questions.visibility import (
    existing_question,
    show_to_staff,
)
from lms_cluster.classroom.rules_versions import (
    MARKED_QUOTES_VERSION,
    PRIVATE_QUESTIONS_VERSION,
    PRIVATE_TURNS_VERSION,
    UNSURE_ANSWERS_VERSION,
)
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import RecordTutorAnswer, ReportTutorDelay
from protos.limits import QUESTION_CHARACTERS_MAX, TEXT_CHARACTERS_MAX
from protos.tutor_index import INDEXED_CHARS_MAX
from storage.state.events import Audience
from storage.state.models.threads import (
    STAFF_KINDS,
    PostKind,
    Thread,
)
from storage.state.models.tutor import AnswerCitation, AnswerPart, TutorAnswer, TutorTurn

CITATIONS_MAX = 20
PARTS_MAX = 10
QUOTE_MAX = 2_000

declare_event(lms.EVENT_KIND_TUTOR_DELAYED, of=lms.KIND_QUERY, mail=None)


@command(
    "record_tutor_answer",
    roles=CLUSTER,
    action="record the tutor's answer",
    label="the tutor answers {query_id}",
    once=False,
)
def record_tutor_answer(data: RecordTutorAnswer, context: ApplyContext) -> lms.PostResponse:
    """Records the first answer only, and none after an instructor's. Long answers are cut: refusing them
    would leave the question pending for ever."""
    thread = existing_question(data.query_id)
    _require_for_tutor(thread)
    _require_policy(data.answer, context)
    if tutor_answer(thread) is not None:
        raise lms_error("TUTOR_ANSWER_EXISTS", question=data.query_id)
    if posts_of(thread, *STAFF_KINDS):
        raise lms_error("INSTRUCTOR_ANSWER_EXISTS", question=data.query_id)
    require_current(data.answer)
    turn = turn_of(thread)
    if data.about_opened and not turn.opened_id:
        raise lms_error("ANSWER_OUTDATED")  # it was passed to the instructors while the tutor read feedback
    if data.explained and data.continues and turn.new_subject:
        raise lms_error("ANSWER_OUTDATED")  # it has left its conversation, which the model's text may repeat
    if context.version >= PRIVATE_QUESTIONS_VERSION:
        require_current_wording(data.answer, context)
    _store_tutor_answer(thread, turn, data, context)
    if (
        data.explained
        or study_request_of(thread).study in ABOUT_ITEMS
        or (data.continues and context.version >= PRIVATE_TURNS_VERSION)
    ):
        thread.private = True
    if data.continues:
        continue_conversation(thread, is_with_instructors=_is_handed_over(thread))
    elif data.about_opened or turn.quotes_grade:
        thread.private = True
    else:
        if turn.opened_id:
            change_turn(thread, opened_id="")
        show_to_staff(thread)
    thread.save()
    explain_by_default(thread, context)
    if _is_handed_over(thread):
        notify_asker(thread, context, lms.EVENT_KIND_QUERY_ANSWERED)
    else:
        mark_answered(thread, context, lms.EVENT_KIND_QUERY_ANSWERED)
    return context.accepted(question_item(thread))


def _store_tutor_answer(
    thread: Thread, turn: TutorTurn, data: RecordTutorAnswer, context: ApplyContext
) -> None:
    add_reply(thread, PostKind.TUTOR, data.answer.text[:TEXT_CHARACTERS_MAX], context)
    TutorAnswer.create(
        thread=thread,
        model=data.answer.model[:TEXT_CHARACTERS_MAX],
        abstained=data.answer.abstained,
        generated=data.answer.generated,
        hint=data.answer.hint,
        study=data.answer.study if data.answer.study in REPLIES else 0,
        **step_columns(() if data.about_opened or turn.quotes_grade else data.next_steps),
    )
    quote_max = INDEXED_CHARS_MAX if context.version >= MARKED_QUOTES_VERSION else QUOTE_MAX
    for order, citation in enumerate(data.answer.citations[:CITATIONS_MAX]):
        quote = citation.quote[:quote_max]
        AnswerCitation.create(
            thread=thread,
            place=order,
            material_id=citation.material_id[:QUOTE_MAX],
            material_title=citation.material_title[:QUOTE_MAX],
            material_place=citation.place[:QUOTE_MAX],
            quote=quote,
            marks=stored_marks(quote, citation.marks),
            heading=citation.heading[:QUOTE_MAX],
            quote_start=citation.start,
            quote_end=citation.end,
        )
    for order, part in enumerate(data.answer.parts[:PARTS_MAX]):
        AnswerPart.create(
            thread=thread,
            place=order,
            question=part.question[:QUESTION_CHARACTERS_MAX],
            abstained=part.abstained,
            hint=part.hint,
            short_answer=part.short_answer[:QUOTE_MAX],
            citation_count=part.citation_count,
        )
    add_slots(thread, data.slots)


@command(
    "report_tutor_delay",
    roles=CLUSTER,
    action="report that the tutor is away",
    label="the tutor's answer is delayed",
    once=False,
)
def report_tutor_delay(data: ReportTutorDelay, context: ApplyContext) -> lms.PostResponse:
    """Notifies the asker once, if only the tutor can answer."""
    thread = existing_question(data.query_id)
    _require_for_tutor(thread)
    if thread.answered or thread.resolved or turn_of(thread).delay_reported or _is_handed_over(thread):
        raise lms_error("NO_TUTOR_DELAY", question=data.query_id)
    change_turn(thread, delay_reported=True)
    context.notify(
        lms.EVENT_KIND_TUTOR_DELAYED, ids.QUERY.id(thread.number), Audience.PERSON, thread.asker_id
    )
    return context.accepted(question_item(thread))


def _is_handed_over(thread: Thread) -> bool:
    return bool(posts_of(thread, PostKind.STUDENT))


def _require_for_tutor(thread: Thread) -> None:
    if thread.recipient != lms.RECIPIENT_TUTOR:
        raise lms_error("NOT_ASKED_OF_TUTOR", question=ids.QUERY.id(thread.number))


def _require_policy(given: lms.Answer, context: ApplyContext) -> None:
    """The policy may have changed since the tutor was asked. Raises LmsError TUTOR_DISABLED,
    TUTOR_HINTS_ONLY."""
    policy = tutor_policy()
    if policy == lms.TUTOR_POLICY_OFF:
        raise lms_error("TUTOR_DISABLED")
    quotes = context.version >= UNSURE_ANSWERS_VERSION and any(each.quote for each in given.citations)
    if policy == lms.TUTOR_POLICY_HINT and (quotes or not (given.hint or given.abstained)):
        raise lms_error("TUTOR_HINTS_ONLY")
