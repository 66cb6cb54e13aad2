"""A student asks the model server to explain an answer of the tutor. An answer has at most one explanation,
so the daily allowance counts rows, and no repetition counts twice."""

from enum import IntEnum

from peewee import ModelSelect, fn

from documents.model import DOUBTFUL
from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.events import declare_event
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.permissions import CLUSTER, STUDENT
from lms_cluster.classroom.questions.model_server import model_server
from lms_cluster.classroom.questions.next_steps import ABOUT_ITEMS
from lms_cluster.classroom.questions.turns import study_request_of, turn_of, tutor_answer
from lms_cluster.classroom.questions.tutoring import LOGISTICS_MODEL, tutor_policy
from lms_cluster.classroom.questions.visibility import is_about_feedback, readable_question
from lms_cluster.classroom.quizzes.attempt_rows import quiz_without_help
from lms_cluster.classroom.rules_versions import MODEL_CONTEXT_VERSION, RULES_VERSION
from lms_cluster.classroom.times import DAY_MS, HOUR_MS, timestamp
from lms_cluster.errors import LmsError, lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import RecordExplanation
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.events import Audience
from storage.state.models.explanations import Explanation, ModelServer
from storage.state.models.threads import Thread
from storage.state.models.tutor import AnswerCitation
from storage.state.sets import values

PENDING, WRITTEN = lms.EXPLANATION_STATE_PENDING, lms.EXPLANATION_STATE_WRITTEN
FAILED, NOT_COVERED = lms.EXPLANATION_STATE_FAILED, lms.EXPLANATION_STATE_NOT_COVERED
CHARACTERS_MAX = 2_000
ON_OWN_WORK = (lms.STUDY_TASK, lms.STUDY_OWN_RESULT, lms.STUDY_UNCLEAR)
"""A model can help with these even if the tutor has found nothing to quote."""


class Notice(IntEnum):
    """What a student has been told is sent. Each includes the one before."""

    CONVERSATION = 0
    LATEST_TURNS = 1
    EVERY_QUESTION = 2


_of_thread = CompiledSelect(Explanation.select().where(Explanation.thread == PARAMETER))
_oldest_pending = CompiledSelect(
    Explanation.select()
    .where(Explanation.state == PENDING)
    .order_by(Explanation.requested_ms, Explanation.thread)
    .limit(PARAMETER)
)

declare_event(lms.EVENT_KIND_EXPLANATION_ENDED, of=lms.KIND_QUERY, mail=None)


@command(
    "request_explanation",
    posted="explanation",
    roles=STUDENT,
    action="ask for explanations",
    label="a student asks for an explanation",
    has_effects=False,
    audit=AuditPolicy.NAMELESS,
)
def request_explanation(data: lms.NewExplanation, context: ApplyContext) -> lms.PostResponse:
    thread = readable_question(data.query_id, context.author)
    if data.ends_default:
        own = Thread.select(Thread.number).where(Thread.asker == context.author.username)
        agreed = Explanation.thread.in_(own) & (Explanation.notice == Notice.EVERY_QUESTION)
        Explanation.update(notice=Notice.LATEST_TURNS).where(agreed).execute()
        return context.accepted()
    server = _server_for(thread, context.now_ms, context.version)
    earlier = _explanation_of(thread.number)
    if earlier is not None and earlier.state != FAILED:
        return context.accepted()
    counted = _counted_times(thread.asker_id, context.now_ms)
    if len(counted) >= (most := server.explanations_per_day):
        wait_ms = counted[-most] + DAY_MS - context.now_ms
        raise lms_error("NO_EXPLANATIONS_LEFT", max=most, hours=(wait_ms + HOUR_MS - 1) // HOUR_MS)
    notice = _notice_seen(thread.asker_id, server)
    if context.version < MODEL_CONTEXT_VERSION:
        needed = told = Notice.CONVERSATION
    else:
        needed = Notice.EVERY_QUESTION if server.by_default else Notice.LATEST_TURNS
        told = Notice.EVERY_QUESTION if data.by_default else Notice.LATEST_TURNS
    if data.server_id == server.id:
        notice = max(notice or 0, told)
    elif notice is None or notice < needed:
        raise lms_error("MODEL_NOTICE_NEEDED")
    Explanation.delete().where(Explanation.thread == thread).execute()
    _add_request(thread, server, notice, earlier.attempt + 1 if earlier else 1, context.now_ms)
    return context.accepted()


def explain_by_default(thread: Thread, context: ApplyContext) -> None:
    """Requests the explanation of a new answer, if the course wants that and its asker has agreed."""
    server, now_ms = model_server(), context.now_ms
    if server is None or not server.by_default or not _usable_server_id(thread, now_ms, context.version):
        return
    has_allowance = len(_counted_times(thread.asker_id, now_ms)) < server.explanations_per_day
    if has_allowance and _notice_seen(thread.asker_id, server) == Notice.EVERY_QUESTION:
        _add_request(thread, server, Notice.EVERY_QUESTION, 1, now_ms)


def _add_request(thread: Thread, server: ModelServer, notice: int, attempt: int, now_ms: int) -> None:
    Explanation.create(
        thread=thread,
        state=PENDING,
        attempt=attempt,
        server_id=server.id,
        model=server.model,
        requested_ms=now_ms,
        notice=notice,
    )


@command(
    "record_explanation",
    roles=CLUSTER,
    action="record an explanation",
    label="the language model replies",
    once=False,
)
def record_explanation(data: RecordExplanation, context: ApplyContext) -> lms.PostResponse:
    """Keeps the first result of an attempt. It drops the text if, for example, an exam has begun since."""
    row = _explanation_of(ids.QUERY.number(data.query_id) or 0)
    if row is None or row.state != PENDING or row.attempt != data.attempt:
        return context.accepted()
    if data.failed or not is_still_allowed(row, context.now_ms, context.version):
        state, text = FAILED, ""
    else:
        state, text = WRITTEN if data.text else NOT_COVERED, data.text[:CHARACTERS_MAX]
    ended = Explanation.update(state=state, text=text, ended_ms=context.now_ms)
    ended.where(Explanation.thread == row.thread_id).execute()
    context.notify(lms.EVENT_KIND_EXPLANATION_ENDED, data.query_id, Audience.PERSON, row.thread.asker_id)
    return context.accepted()


def pending_explanations(limit: int) -> list[Explanation]:
    return list(_oldest_pending.rows(limit))


def is_still_allowed(row: Explanation, now_ms: int, version: int = RULES_VERSION) -> bool:
    return _usable_server_id(row.thread, now_ms, version) == row.server_id


def add_explanation(query: lms.Query, thread: Thread, now_ms: int) -> None:
    """Completes a question for its asker."""
    row, server = _explanation_of(thread.number), model_server()
    if server and (row is None or row.state == FAILED):
        query.explainable = bool(_usable_server_id(thread, now_ms))
    if row is not None:
        allowed = server.explanations_per_day if server else 0
        explanation = lms.Explanation(
            state=lms.ExplanationState.ValueType(row.state),
            text=row.text,
            model=row.model,
            ended_at=timestamp(row.ended_ms) if row.ended_ms else None,
            left=max(0, allowed - len(_counted_times(thread.asker_id, now_ms))),
            by_default=bool(server and server.by_default) and row.notice == Notice.EVERY_QUESTION,
        )
        query.explanation.CopyFrom(explanation)


def _explanation_of(thread: int) -> Explanation | None:
    return next(iter(_of_thread.rows(thread)), None)


def _usable_server_id(thread: Thread, now_ms: int, version: int = RULES_VERSION) -> str:
    try:
        return _server_for(thread, now_ms, version).id
    except LmsError:
        return ""


def _server_for(thread: Thread, now_ms: int, version: int) -> ModelServer:
    """Raises LmsError EXPLANATIONS_OFF, TUTOR_PAUSED, NOTHING_TO_EXPLAIN."""
    server = model_server()
    if server is None or not server.is_on or tutor_policy() != lms.TUTOR_POLICY_QUOTE:
        raise lms_error("EXPLANATIONS_OFF")
    if quiz := quiz_without_help(thread.asker_id, now_ms):
        raise lms_error("TUTOR_PAUSED", assignment=quiz)
    if thread.past_term or thread.asker.role not in STUDENT or not _has_explainable_answer(thread, version):
        raise lms_error("NOTHING_TO_EXPLAIN")
    return server


def _has_explainable_answer(thread: Thread, version: int) -> bool:
    """Outlines, feedback and doubtful formulas are only quoted. So is the FAQ, because it has the
    words of classmates."""
    answer = tutor_answer(thread)
    if answer is None or answer.generated or answer.hint or answer.model == LOGISTICS_MODEL:
        return False
    study = study_request_of(thread).study
    is_own_work = version >= MODEL_CONTEXT_VERSION and study in ON_OWN_WORK
    if answer.post.outdated or is_about_feedback(thread) or (study in ABOUT_ITEMS and not is_own_work):
        return False
    cited = list(AnswerCitation.select().where(AnswerCitation.thread == thread))
    if not cited:
        return is_own_work or bool(turn_of(thread).conversation)
    quotes = [each.quote for each in cited if each.quote and ids.QUERY.number(each.material_id) is None]
    sound = [each for each in quotes if DOUBTFUL not in each]
    # In an unsure reply, the doubtful formula may have nothing to do with the question.
    return bool(sound) and (sound == quotes or (answer.abstained and version >= MODEL_CONTEXT_VERSION))


def _request_times(student: str) -> ModelSelect[Explanation]:
    return Explanation.select(Explanation.requested_ms).join(Thread).where(Thread.asker == student)


def _notice_seen(student: str, server: ModelServer) -> int | None:
    """None before their first request to this server."""
    requests = _request_times(student).where(Explanation.server_id == server.id)
    notice: int | None = requests.select(fn.MAX(Explanation.notice)).scalar()
    return notice


def _counted_times(student: str, now_ms: int) -> list[int]:
    """The times of the requests that count for the allowance, oldest first."""
    recent = _request_times(student).where(Explanation.requested_ms > now_ms - DAY_MS)
    return sorted(values(recent.where(Explanation.state.not_in((FAILED, NOT_COVERED)))))
