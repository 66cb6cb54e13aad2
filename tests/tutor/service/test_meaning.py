"""The gRPC calls that compare texts by meaning."""

from collections.abc import AsyncIterator, Sequence
from typing import TYPE_CHECKING

import grpc
import pytest
from google.protobuf.message import Message
from google.rpc import error_details_pb2

from protos.tutor_index import (
    INDEXED_AT_ONCE_MAX,
    INDEXED_CHARS_MAX,
    KEY_BYTES,
    KEYS_MAX,
    MATCHES_MAX,
    QUERY_CHARS_MAX,
    QUESTIONS_MAX,
    passage_key,
)
from protos.tutor_pb2 import (
    Context,
    FindSimilarQuestionsRequest,
    ForgetRequest,
    GetLLMAnswerRequest,
    GetTutorStatusRequest,
    GroupQuestionsRequest,
    IndexPassagesRequest,
    Passage,
    SearchPassagesRequest,
)
from tests.tutor.conftest import WordEmbedder, serving
from tests.tutor.service.inspecting import caches_with, detail
from tutor.index import Index
from tutor.pipeline import Pipeline

pytestmark = pytest.mark.slow

if TYPE_CHECKING:
    from protos.tutor_pb2_grpc import TutorServiceAsyncStub

TEXTS = ("The leader.", "The clock.", "Rain.")
LEADER, CLOCK, RAIN = (passage_key("", text) for text in TEXTS)
LONGEST = "a" * QUERY_CHARS_MAX
LONGEST_PASSAGE = Passage(heading="a", text="a" * (INDEXED_CHARS_MAX - 1))


@pytest.fixture
async def stub(pipeline: Pipeline) -> AsyncIterator[TutorServiceAsyncStub]:
    """The stub of a tutor whose index has TEXTS."""
    pipeline.index = Index(WordEmbedder())
    async with serving(pipeline) as (stub, _):
        await call(stub, IndexPassagesRequest(passages=[Passage(text=text) for text in TEXTS]))
        yield stub


async def call(stub: TutorServiceAsyncStub, request: Message) -> None:
    await getattr(stub, type(request).__name__.removesuffix("Request"))(request, timeout=60)


async def search(
    stub: TutorServiceAsyncStub, query: str, keys: Sequence[bytes], limit: int = MATCHES_MAX
) -> tuple[list[tuple[int, bool]], list[int]]:
    """The matches, and the missing keys."""
    found = await stub.SearchPassages(SearchPassagesRequest(query=query, keys=keys, limit=limit), timeout=60)
    return [(each.number, each.related) for each in found.matches], list(found.missing)


async def test_finds_the_closest_passages_and_says_which_are_related(stub: TutorServiceAsyncStub) -> None:
    assert await search(stub, "wat is the boss", [RAIN, LEADER]) == ([(1, True), (0, False)], [])
    assert await search(stub, "ticker", [LEADER, RAIN, CLOCK], 1) == ([(2, True)], [])


async def test_finds_only_the_passages_that_are_named(stub: TutorServiceAsyncStub) -> None:
    assert await search(stub, "boss", [CLOCK]) == ([(0, False)], [])
    assert await search(stub, "boss", []) == ([], [])


async def test_a_changed_passage_is_missing_until_it_is_added(stub: TutorServiceAsyncStub) -> None:
    changed = Passage(heading="Leader", text=TEXTS[0])
    keys = [passage_key(changed.heading, changed.text), CLOCK]
    assert await search(stub, "", keys, 0) == ([], [0])
    assert await search(stub, "boss", keys) == ([(1, False)], [0])
    await call(stub, IndexPassagesRequest(passages=[changed, changed]))
    assert await search(stub, "boss", keys) == ([(0, True), (1, False)], [])


async def test_the_id_of_the_index_changes_when_it_is_lost(
    stub: TutorServiceAsyncStub, pipeline: Pipeline
) -> None:
    ids = []
    for index in (pipeline.index, pipeline.index, None, Index(WordEmbedder())):
        pipeline.index = index
        ids.append((await stub.GetTutorStatus(GetTutorStatusRequest(), timeout=60)).index_id)
    first, again, without_index, rebuilt = ids
    assert (again, without_index) == (first, "")
    assert len({first, without_index, rebuilt}) == 3
    assert await search(stub, "boss", [LEADER]) == ([], [0])


async def test_finds_and_groups_questions_that_ask_the_same(stub: TutorServiceAsyncStub) -> None:
    known = ["What is a clock?", "Who is the leader?", "wat is a ticker", ""]
    asked = FindSimilarQuestionsRequest(question="who is the boss", known=known)
    assert list((await stub.FindSimilarQuestions(asked, timeout=60)).numbers) == [1]
    assert list((await stub.GroupQuestions(GroupQuestionsRequest(questions=known), timeout=60)).groups) == [
        0,
        1,
        0,
        3,
    ]


EMPTY = [
    IndexPassagesRequest(),
    SearchPassagesRequest(),
    FindSimilarQuestionsRequest(),
    GroupQuestionsRequest(),
]


async def test_empty_requests_and_those_at_the_limits_are_accepted(stub: TutorServiceAsyncStub) -> None:
    for request in (
        *EMPTY,
        IndexPassagesRequest(passages=[LONGEST_PASSAGE] * INDEXED_AT_ONCE_MAX),
        SearchPassagesRequest(query=LONGEST, keys=[bytes(KEY_BYTES)] * KEYS_MAX, limit=MATCHES_MAX),
        FindSimilarQuestionsRequest(question=LONGEST, known=["a"] * QUESTIONS_MAX),
        GroupQuestionsRequest(questions=[LONGEST]),
    ):
        await call(stub, request)


@pytest.mark.parametrize(
    ("bad", "field"),
    [
        (IndexPassagesRequest(passages=[Passage()] * (INDEXED_AT_ONCE_MAX + 1)), "passages"),
        (IndexPassagesRequest(passages=[Passage(heading="ab", text=LONGEST_PASSAGE.text)]), "passages"),
        (SearchPassagesRequest(query=f"{LONGEST}a"), "query"),
        (SearchPassagesRequest(keys=[LEADER] * (KEYS_MAX + 1)), "keys"),
        (SearchPassagesRequest(keys=[LEADER[1:]]), "keys"),
        (SearchPassagesRequest(keys=[b"?" + LEADER]), "keys"),
        (SearchPassagesRequest(limit=MATCHES_MAX + 1), "limit"),
        (FindSimilarQuestionsRequest(question=f"{LONGEST}a"), "question"),
        (FindSimilarQuestionsRequest(known=[f"{LONGEST}a"]), "known"),
        (FindSimilarQuestionsRequest(known=["a"] * (QUESTIONS_MAX + 1)), "known"),
        (GroupQuestionsRequest(questions=[f"{LONGEST}a"]), "questions"),
        (GroupQuestionsRequest(questions=["a"] * (QUESTIONS_MAX + 1)), "questions"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
async def test_an_invalid_field_is_rejected_by_name(
    stub: TutorServiceAsyncStub, bad: Message, field: str
) -> None:
    with pytest.raises(grpc.aio.AioRpcError) as refused:
        await call(stub, bad)
    assert refused.value.code() is grpc.StatusCode.INVALID_ARGUMENT
    found = detail(refused.value, error_details_pb2.BadRequest())
    assert [violation.field for violation in found.field_violations] == [field]


async def test_the_calls_fail_without_the_embedding_model(pipeline: Pipeline) -> None:
    async with serving(pipeline) as (stub, _):
        for request in EMPTY:
            with pytest.raises(grpc.aio.AioRpcError) as refused:
                await call(stub, request)
            assert refused.value.code() is grpc.StatusCode.FAILED_PRECONDITION
            assert detail(refused.value, error_details_pb2.ErrorInfo()).reason == "NO_INDEX"


async def test_after_an_erasure_only_the_named_passages_stay(stub: TutorServiceAsyncStub) -> None:
    await stub.Forget(ForgetRequest(kept_keys=[CLOCK]))
    assert (await stub.SearchPassages(SearchPassagesRequest(keys=[LEADER, CLOCK, RAIN]))).missing == [0, 2]


async def test_after_an_erasure_no_cache_has_the_words_of_a_question(stub: TutorServiceAsyncStub) -> None:
    context = Context(passages=[Passage(material_id="Q1", text="The leader is zqxbrother.")])
    await stub.GetLLMAnswer(
        GetLLMAnswerRequest(query_id="Q2", query="Is zqxbrother the leader?", context=context)
    )
    assert caches_with("zqxbrother")
    await stub.Forget(ForgetRequest())
    assert caches_with("zqxbrother") == set()
