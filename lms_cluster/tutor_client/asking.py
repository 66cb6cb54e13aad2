"""Asks the tutor one pending question, with its passages and the asker's conversation."""

from lms_cluster.classroom import ids
from lms_cluster.classroom.meaning import Meaning
from lms_cluster.classroom.questions.conversations import conversation_for
from lms_cluster.classroom.questions.explanations import explaining_for
from lms_cluster.classroom.questions.highlights import MARKS_MAX
from lms_cluster.classroom.questions.opened_items import opened_passages
from lms_cluster.classroom.questions.study_passages import study_request
from lms_cluster.classroom.questions.tutoring import (
    PendingQuery,
    passages_for,
    pending_tutor_queries,
    tutor_policy,
)
from lms_cluster.tutor_client.client import TutorClient, TutorFailed
from lms_cluster.tutor_client.meaning_search import Read
from protos import lms_pb2 as lms
from protos.command_pb2 import RecordTutorAnswer
from protos.tutor_index import abridged
from protos.tutor_pb2 import (
    ANSWER_MODE_ABSTAINED,
    ANSWER_MODE_FREE,
    ANSWER_MODE_HINT,
    POLICY_HINT,
    POLICY_QUOTE,
    Context,
    GetLLMAnswerRequest,
    GetLLMAnswerResponse,
    Passage,
)


async def ask_tutor(
    read: Read, tutor: TutorClient, query: PendingQuery, meaning: Meaning, now_ms: int
) -> RecordTutorAnswer | None:
    """Uses the current passages and policy. None if an instructor has answered in the meantime. Raises
    what `TutorClient.answer` raises."""

    def view() -> GetLLMAnswerRequest | None:
        if all(each.query_id != query.query_id for each in pending_tutor_queries()):
            return None
        passages = passages_for(abridged(query.text), now_ms, meaning, query.asker)
        step, passages = study_request(query.query_id, now_ms, passages) if query.study else (None, passages)
        conversation = conversation_for(query.query_id, now_ms, passages)
        opened = opened_passages(query.query_id, now_ms, passages)
        return GetLLMAnswerRequest(
            query_id=query.query_id,
            query=query.text,
            context=Context(passages=passages),
            opened=Context(passages=opened) if opened else None,
            policy=POLICY_HINT if tutor_policy() == lms.TUTOR_POLICY_HINT else POLICY_QUOTE,
            conversation=conversation,
            step=step,
            quotes_first=True,
            explaining=explaining_for(query.query_id, now_ms),
        )

    if (request := await read(view)) is None:
        return None
    _abridge(request)
    hint = request.policy == POLICY_HINT
    response = await tutor.answer(request)
    quotes = any(source.quote for source in response.sources)
    if hint and (quotes or response.mode not in (ANSWER_MODE_HINT, ANSWER_MODE_ABSTAINED)):
        raise TutorFailed("it quoted where it may give hints only")
    answer = answer_of(response)
    answer.study = lms.Study.ValueType(response.study)
    return RecordTutorAnswer(
        query_id=query.query_id,
        answer=answer,
        continues=response.continues,
        slots=response.slots,
        about_opened=_is_about(list(request.opened.passages), response),
        explained=response.explained,
        next_steps=response.next_steps,
    )


def _abridge(request: GetLLMAnswerRequest) -> None:
    """Shortens the student's messages to the length that the tutor accepts."""
    request.query = abridged(request.query)
    for turn in request.conversation.turns:
        turn.query = abridged(turn.query)
    if request.HasField("explaining"):
        request.explaining.message = abridged(request.explaining.message)
        for exchange in request.explaining.earlier:
            exchange.message = abridged(exchange.message)


def _is_about(opened: list[Passage], response: GetLLMAnswerResponse) -> bool:
    """A question that names its subject and is answered from a material is an ordinary one. Quotes of other
    items are not for the whole class, nor are later turns, whose answers may repeat the earlier ones."""
    if not opened:
        return False
    if response.refers_to_opened or response.continues:
        return True
    item_id = opened[0].material_id
    is_cited = any(source.material_id == item_id for source in response.sources)
    return is_cited and ids.MATERIAL.number(item_id) is None


def answer_of(response: GetLLMAnswerResponse) -> lms.Answer:
    return lms.Answer(
        text=response.answer,
        by_tutor=True,
        citations=[
            lms.Citation(
                material_id=source.material_id,
                material_title=source.material_title,
                place=source.place,
                quote=source.quote,
                heading=source.heading,
                start=source.start,
                end=source.end,
                marks=[lms.QuoteMark(start=each.start, end=each.end) for each in source.marks[:MARKS_MAX]],
            )
            for source in response.sources
        ],
        model=response.model,
        abstained=response.mode == ANSWER_MODE_ABSTAINED,
        generated=response.mode == ANSWER_MODE_FREE or response.wrong_language,
        hint=response.mode == ANSWER_MODE_HINT,
        parts=[
            lms.AnswerPart(
                question=part.question,
                abstained=part.mode == ANSWER_MODE_ABSTAINED,
                hint=part.mode == ANSWER_MODE_HINT,
                short_answer=part.short_answer,
                citation_count=part.source_count,
            )
            for part in response.parts
        ],
    )
