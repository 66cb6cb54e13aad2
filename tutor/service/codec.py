"""Converts between protobuf messages and the tutor's types, and validates requests."""

import hashlib
import math
from collections.abc import Iterable, Sequence
from dataclasses import asdict, fields

from google.protobuf.message import Message

from documents.language.typed_text import question_key
from protos import tutor_pb2
from protos.tutor_index import (
    CONVERSATION_PASSAGES_MAX,
    INDEXED_AT_ONCE_MAX,
    INDEXED_CHARS_MAX,
    KEY_BYTES,
    KEYS_MAX,
    MATCHES_MAX,
    OPENED_PASSAGES_MAX,
    QUERY_CHARS_MAX,
    QUESTIONS_MAX,
    TURNS_MAX,
)
from tutor.backends.base import LEXICAL_MODEL_NAME
from tutor.service.loading import WriterState
from tutor.types import (
    Answer,
    Basis,
    Exchange,
    Explaining,
    Mode,
    Passage,
    Place,
    Policy,
    Question,
    Quote,
    Step,
    Study,
    Turn,
)
from tutor.wording import expand_shorthand, queries_in

MAX_CONTEXT_BYTES = 1024 * 1024
MAX_PASSAGES = 64
MAX_QUERY_ID_CHARS = 128
MAX_OFFSET = 2**31 - 1
MAX_TEXTS = 16
MAX_PLACES = 20

MODES = {each: tutor_pb2.AnswerMode.Value(f"ANSWER_MODE_{each.name}") for each in Mode}
POLICIES = {
    tutor_pb2.POLICY_UNSPECIFIED: Policy.QUOTE,
    tutor_pb2.POLICY_QUOTE: Policy.QUOTE,
    tutor_pb2.POLICY_HINT: Policy.HINT,
}
STUDIES = {tutor_pb2.Study.Value(f"STUDY_{each.name}"): each for each in Study}
WRITER_STATES = {each: tutor_pb2.WriterState.Value(f"WRITER_STATE_{each.name}") for each in WriterState}

Request = tutor_pb2.GetLLMAnswerRequest | tutor_pb2.StreamLLMAnswerRequest


def violations(request: Request) -> dict[str, str]:
    """The problem of each invalid field."""
    found = {}
    if not 0 < len(request.query_id) <= MAX_QUERY_ID_CHARS:
        found["query_id"] = f"must have 1 to {MAX_QUERY_ID_CHARS} characters"
    if not request.query.strip():
        found["query"] = "must not be empty"
    elif len(request.query) > QUERY_CHARS_MAX:
        found["query"] = f"must have at most {QUERY_CHARS_MAX:,} characters"
    found |= _passage_violations("context", request.context, MAX_PASSAGES)
    found |= _passage_violations("opened", request.opened, OPENED_PASSAGES_MAX)
    if request.policy not in POLICIES:
        found["policy"] = "must be one that this tutor knows"
    if request.HasField("explaining"):
        found |= _explaining_violations(request.explaining)
        if len(request.explaining.earlier) != len(request.conversation.turns):
            found["explaining.earlier"] = "must be as many as the turns of the conversation"
    return found | _conversation_violations(request.conversation)


def _conversation_violations(conversation: tutor_pb2.Conversation) -> dict[str, str]:
    found = list_violations("conversation.turns", [turn.query for turn in conversation.turns], TURNS_MAX)
    if any(max(len(turn.quoted), len(turn.marked)) > MAX_PLACES for turn in conversation.turns):
        found["conversation.turns.quoted"] = f"must be at most {MAX_PLACES}"
    return found | _passage_violations("conversation", conversation, CONVERSATION_PASSAGES_MAX)


def _passage_violations(
    field: str, message: tutor_pb2.Context | tutor_pb2.Conversation, most: int
) -> dict[str, str]:
    if message.ByteSize() > MAX_CONTEXT_BYTES:
        return {field: "must be at most 1 MB"}
    if len(message.passages) > most:
        return {f"{field}.passages": f"must be at most {most}"}
    if not all(math.isfinite(passage.score) for passage in message.passages):
        return {f"{field}.passages.score": "must be finite"}
    if any(passage.offset > MAX_OFFSET for passage in message.passages):
        return {f"{field}.passages.offset": f"must be at most {MAX_OFFSET:,}"}
    return {}


def explain_violations(request: tutor_pb2.ExplainRequest) -> dict[str, str]:
    found = _explaining_violations(request.explaining)
    return found | _passage_violations("context", request.context, MAX_PASSAGES)


def _explaining_violations(given: tutor_pb2.Explaining) -> dict[str, str]:
    texts = [text for each in given.earlier for text in (each.message, each.explanation, each.quoted)]
    return list_violations("explaining", [given.message, given.task, *given.open_work, *texts])


def text_violations(request: tutor_pb2.ScoreTextsRequest) -> dict[str, str]:
    """The problem of each invalid field."""
    if not request.texts:
        return {"texts": "must not be empty"}
    return list_violations("texts", request.texts, MAX_TEXTS)


def basis_violations(request: tutor_pb2.WriteShortAnswersRequest) -> dict[str, str]:
    if not 0 < len(request.bases) <= MAX_TEXTS:
        return {"bases": f"must be 1 to {MAX_TEXTS}"}
    if not all(0.0 <= each.confidence <= 1.0 for each in request.bases):
        return {"bases": "must have a confidence of 0 to 1"}
    texts = [text for each in request.bases for text in (each.question, each.heading, each.text)]
    return list_violations("bases", texts, characters=INDEXED_CHARS_MAX)


def list_violations(
    field: str, texts: Sequence[str], most: int = QUESTIONS_MAX, characters: int = QUERY_CHARS_MAX
) -> dict[str, str]:
    if len(texts) > most:
        return {field: f"must be at most {most:,}"}
    if any(len(text) > characters for text in texts):
        return {field: f"must have at most {characters:,} characters each"}
    return {}


def index_violations(request: tutor_pb2.IndexPassagesRequest) -> dict[str, str]:
    texts = [passage.heading + passage.text for passage in request.passages]
    return list_violations("passages", texts, INDEXED_AT_ONCE_MAX, INDEXED_CHARS_MAX)


def search_violations(request: tutor_pb2.SearchPassagesRequest) -> dict[str, str]:
    found = list_violations("query", [request.query])
    if len(request.keys) > KEYS_MAX or any(len(key) != KEY_BYTES for key in request.keys):
        found["keys"] = f"must be at most {KEYS_MAX:,} of {KEY_BYTES} bytes each"
    if request.limit > MATCHES_MAX:
        found["limit"] = f"must be at most {MATCHES_MAX}"
    return found


def question(request: Request) -> Question:
    return Question(
        expand_shorthand(request.query.strip()),
        values(Passage, [*request.context.passages, *request.conversation.passages]),
        POLICIES[request.policy],
        tuple(
            Turn(
                expand_shorthand(turn.query.strip()),
                values(Place, turn.quoted),
                turn.sure,
                values(Place, turn.marked),
                STUDIES.get(turn.study),
            )
            for turn in request.conversation.turns
        ),
        len(request.conversation.passages),
        values(Passage, request.opened.passages),
        explaining(request.explaining, request.query) if request.HasField("explaining") else None,
        _step(request.step),
    )


def _step(step: tutor_pb2.Step) -> Step | None:
    """A kind from a later release counts as a plain question."""
    if step.study not in STUDIES:
        return None
    return Step(STUDIES[step.study], values(Place, [step.place])[0] if step.HasField("place") else None)


def _study_number(study: Study | None) -> tutor_pb2.Study.ValueType:
    return tutor_pb2.Study.Value(f"STUDY_{study.name if study else 'UNSPECIFIED'}")


def explaining(given: tutor_pb2.Explaining, query: str = "") -> Explaining:
    return Explaining(
        message=given.message or query,
        searched_for="" if given.message == query else query,
        earlier=values(Exchange, given.earlier),
        hints_only=given.hints_only,
        with_opened=given.with_opened,
        open_work=tuple(given.open_work),
        task=given.task,
    )


def values[Value: (Basis, Exchange, Passage, Place)](
    kind: type[Value], messages: Iterable[Message]
) -> tuple[Value, ...]:
    """Converts messages whose fields have the same names as those of `kind`."""
    names = [field.name for field in fields(kind)]
    return tuple(kind(*(getattr(message, name) for name in names)) for message in messages)


def cache_key(request: Request) -> bytes:
    """Equal for the same question with equal passages, conversation and policy, in either kind of request.
    The reply to several questions repeats their wording, so that has to be equal."""
    has_parts = len(queries_in(expand_shorthand(request.query.strip()))) > 1
    digest = hashlib.sha256()
    for part in (
        (request.query if has_parts else question_key(request.query)).encode(),
        request.context.SerializeToString(deterministic=True),
        request.conversation.SerializeToString(deterministic=True),
        request.opened.SerializeToString(deterministic=True),
        request.step.SerializeToString(deterministic=True),
        POLICIES[request.policy].value.encode(),
    ):
        digest.update(len(part).to_bytes(8, "big"))
        digest.update(part)
    return digest.digest()


def retry_key(request: Request) -> bytes:
    """Equal only for the same request with the same `query_id`."""
    return hashlib.sha256(request.SerializeToString(deterministic=True)).digest()


def sources(quotes: tuple[Quote, ...], question: Question) -> list[tutor_pb2.Source]:
    return [
        tutor_pb2.Source(
            material_id=question.quotable[quote.passage].material_id,
            material_title=question.quotable[quote.passage].material_title,
            place=question.quotable[quote.passage].place,
            quote=quote.text,
            heading=question.quotable[quote.passage].heading,
            start=quote.start,
            end=quote.end,
            marks=[tutor_pb2.Mark(start=start, end=end) for start, end in quote.marks],
        )
        for quote in quotes
    ]


def response(query_id: str, answer: Answer, question: Question, model: str) -> tutor_pb2.GetLLMAnswerResponse:
    """`model`: the reranker's name."""
    models = [LEXICAL_MODEL_NAME if answer.lexical_only else model, answer.writer]
    return tutor_pb2.GetLLMAnswerResponse(
        query_id=query_id,
        answer=f"{answer.short_answer}\n\n{answer.text}" if answer.short_answer else answer.text,
        sources=sources(answer.quotes, question),
        model=", ".join(filter(None, models)),
        mode=MODES[answer.mode],
        confidence=answer.confidence,
        short_answer=answer.short_answer,
        wrong_language=answer.wrong_language,
        continues=answer.continues,
        explained=answer.explained,
        study=_study_number(answer.study),
        next_steps=[
            tutor_pb2.Step(
                study=_study_number(each.study),
                place=tutor_pb2.Place(**asdict(each.place)) if each.place else None,
                term=each.term,
            )
            for each in answer.next_steps
        ],
        refers_to_opened=answer.refers_to_opened,
        parts=[
            tutor_pb2.AnswerPart(
                question=part.question,
                mode=MODES[part.mode],
                short_answer=part.short_answer,
                source_count=part.quotes,
            )
            for part in answer.parts
        ],
        slots=[tutor_pb2.ShortAnswerSlot(**asdict(slot)) for slot in answer.slots],
    )
