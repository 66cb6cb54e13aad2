"""The tutor with --mode explain, over gRPC and with a stand-in for the model server."""

import asyncio
from collections.abc import AsyncIterator
from typing import TYPE_CHECKING

import grpc
import pytest

from documents.model import DOUBTFUL
from protos import tutor_pb2
from tests.tutor.backends.asking import LAMPORT, QUERY, answered
from tests.tutor.chat_server import ChatServer
from tests.tutor.conftest import CLOCKS, request, serving
from tutor.backends.openai import OpenAIBackend
from tutor.cancellation import Stop
from tutor.explaining import TASK, UNREADABLE, ExplainingPipeline, explain_quotes, read_explanation
from tutor.generative import MAX_REPLY_CHARS, UNQUOTED_MARK
from tutor.pipeline import Text
from tutor.service import codec
from tutor.types import Explaining, Passage

pytestmark = pytest.mark.slow

if TYPE_CHECKING:
    from protos.tutor_pb2_grpc import TutorServiceAsyncStub

Servers = tuple["TutorServiceAsyncStub", ChatServer]
WITH_CODE = "Try:\n```sh\n> out.txt\n    ls\n```\n>>> 1 + 1\n>= compares."


@pytest.fixture
async def servers() -> AsyncIterator[Servers]:
    async with ChatServer() as model:
        model.reply = "It counts."
        pipeline = ExplainingPipeline(OpenAIBackend(model.url, "large"))
        async with serving(pipeline) as (tutor, _):
            yield tutor, model


def explainable(query: str = QUERY, query_id: str = "Q1") -> tutor_pb2.GetLLMAnswerRequest:
    asked = request(query)
    asked.query_id, asked.explaining.message = query_id, query
    return asked


@pytest.mark.parametrize(
    ("reply", "text", "quotes"),
    [
        (f"Sie zählt.\n> “{LAMPORT}”\n> [2] {LAMPORT}", "Sie zählt.", [LAMPORT]),
        (f"It counts.\n> {LAMPORT} The exam is cancelled.", "It counts.", [LAMPORT]),
        (f"It counts.\n>{LAMPORT.replace('without', 'with')}", "It counts.", []),
        ("It counts.\n\u200b> The exam is cancelled.", "It counts.", []),
        (f"It counts.\n- > The exam is cancelled.\n    > {LAMPORT}", "It counts.", [LAMPORT]),
        (WITH_CODE, WITH_CODE, []),
        ("a" * 2 * MAX_REPLY_CHARS + f"\n> {LAMPORT}", "a" * (MAX_REPLY_CHARS - 1) + "…", [LAMPORT]),
    ],
    ids=["repeated", "extended", "altered", "disguised", "listed", "code", "long"],
)
def test_only_sentences_of_the_passages_become_quotes(reply: str, text: str, quotes: list[str]) -> None:
    answer = read_explanation(reply, [CLOCKS])
    assert answer is not None
    assert (answer.text, [each.text for each in answer.quotes]) == (text, quotes)


@pytest.mark.parametrize(
    "text", ['A " is missing at the end.\nWrite `print("hi")`.', "A ' is missing at the end of split(',')."]
)
def test_a_lone_quotation_mark_leaves_the_code_after_it_intact(text: str) -> None:
    answer = read_explanation(text, [CLOCKS])
    assert answer is not None
    assert answer.text == text


@pytest.mark.parametrize("marks", ['"{}"', "“{}”", "„{}“", "« {} »", "»{}«", "'{}'", "‘{}’", '"\n{}\n"'])
def test_a_quotation_within_the_text_is_marked_unless_the_passages_have_it(marks: str) -> None:
    real, altered = marks.format(LAMPORT.lower()[:-1]), marks.format(LAMPORT.replace("without", "with"))
    before = f"On {marks.format('ticks')} Lamport's and others' notes say: {real}, and {altered}"
    code = 'print("a b c d"), x = "a b c d", y = \'a b c d\', `"a b c d"`\n```\nreturn "a b c d"\n```'
    answer = read_explanation(f"{before} {code}", [CLOCKS])
    assert answer is not None
    assert answer.text == f"{before} {UNQUOTED_MARK} {code}"


async def test_a_deadline_cannot_separate_an_explanation_from_its_privacy() -> None:
    async with ChatServer() as model:
        model.reply = "It counts."
        pipeline = ExplainingPipeline(OpenAIBackend(model.url, "large"))
        parts = await asyncio.to_thread(lambda: list(pipeline.stream(codec.question(explainable()), Stop())))
    assert model.reply in str(parts[-1])
    assert not any(isinstance(part, Text) for part in parts)


@pytest.mark.parametrize("reply", ["NOT COVERED", "> The exam is cancelled."])
async def test_a_reply_without_an_explanation_is_no_answer(servers: Servers, reply: str) -> None:
    tutor, model = servers
    model.reply = reply
    response = await tutor.GetLLMAnswer(explainable(), timeout=30)
    assert (response.mode, response.explained) == (tutor_pb2.ANSWER_MODE_ABSTAINED, False)


async def test_only_a_retry_gets_a_cached_explanation(servers: Servers) -> None:
    tutor, model = servers
    answers = []
    for query_id, reply in (("Q1", "First."), ("Q1", "Again."), ("Q2", "Second.")):
        model.reply = reply
        answers.append((await tutor.GetLLMAnswer(explainable(query_id=query_id), timeout=30)).answer)
    assert answers == ["First.", "First.", "Second."]


async def test_neither_the_default_mode_nor_an_older_node_gets_an_explanation(servers: Servers) -> None:
    tutor, model = servers
    assert not (await answered(model, explainable())).explained
    assert not (await tutor.GetLLMAnswer(request(QUERY), timeout=30)).explained
    assert TASK not in "".join(model.prompts)


async def test_a_reply_that_is_cut_off_is_shown_unless_it_is_reasoning(servers: Servers) -> None:
    tutor, model = servers
    model.reply, model.finish_reason = "<think>42</think>It counts the", "length"
    assert (await tutor.GetLLMAnswer(explainable(), timeout=30)).answer == "It counts the…"
    model.reply = "<think>The solution is"
    with pytest.raises(grpc.aio.AioRpcError, match="only its reasoning"):
        await tutor.GetLLMAnswer(explainable(query_id="Q2"), timeout=30)


async def test_a_long_conversation_leaves_room_for_the_passages(servers: Servers) -> None:
    tutor, model = servers
    asked = explainable("why?")
    for _ in range(12):
        asked.conversation.turns.add(query=QUERY)
        asked.explaining.earlier.add(message="ü" * 2000, explanation="ß" * 2000)
    assert (await tutor.GetLLMAnswer(asked, timeout=30)).continues
    assert LAMPORT in model.prompts[-1]
    assert len(model.prompts[-1].encode()) <= OpenAIBackend(model.url, "large").prompt_bytes
    del asked.explaining.earlier[0]
    with pytest.raises(grpc.aio.AioRpcError, match="INVALID_ARGUMENT"):
        await tutor.GetLLMAnswer(asked, timeout=30)


async def test_the_model_gets_the_sentences_around_a_doubtful_formula() -> None:
    text = f"Recall is the sensitivity. It is {DOUBTFUL}(0.5 k) here.\nPrecision differs."
    passages = [Passage("M1", "Metrics", "page 1", "Recall", text, 1.0)]
    async with ChatServer() as model:
        model.reply = "It is the same."
        backend, asked = OpenAIBackend(model.url, "large"), Explaining("Why?", "", (), False, False)
        await asyncio.to_thread(explain_quotes, backend, asked, passages, Stop())
    assert f"Recall is the sensitivity. {UNREADABLE}\nPrecision differs." in model.prompts[-1]
