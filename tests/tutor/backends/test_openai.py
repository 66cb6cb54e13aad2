"""The client of OpenAI-compatible servers, tested over gRPC with a fake server."""

import asyncio
import signal
import subprocess
import sys
from collections.abc import AsyncIterator
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

import grpc
import pytest
from aiohttp import web
from google.rpc import error_details_pb2

from protos import tutor_pb2
from protos.tutor_pb2_grpc import TutorServiceStub
from tests.tutor.backends.asking import KEY, LAMPORT, QUERY, answered, tutoring
from tests.tutor.chat_server import (
    ChatServer,
    Play,
    cut_off,
    ended_early,
    endless,
    endless_comments,
    event,
    raw,
    silent,
)
from tests.tutor.conftest import CLOCKS, ELECTION, SURE, request, serving
from tests.tutor.service.inspecting import detail
from tests.waiting import DEADLINE_SECONDS, eventually
from tutor.__main__ import main
from tutor.backends import openai
from tutor.backends.base import LEXICAL_MODEL_NAME, GenerationFailed, ServerUnavailable
from tutor.backends.openai import Generation, OpenAIBackend, ServerUnusable, Timeouts
from tutor.backends.refusals import KEY_VARIABLE
from tutor.cancellation import Stop
from tutor.generative import MAX_REPLY_CHARS, UNQUOTED_MARK, GenerativePipeline

pytestmark = pytest.mark.slow

if TYPE_CHECKING:
    from protos.tutor_pb2_grpc import TutorServiceAsyncStub


@pytest.fixture(autouse=True)
def short_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(openai, "PAUSES_SECONDS", [pause / 10 for pause in openai.PAUSES_SECONDS])


@pytest.fixture
async def chat() -> AsyncIterator[ChatServer]:
    async with ChatServer() as server:
        yield server


async def refused(chat: ChatServer) -> grpc.aio.AioRpcError:
    async with tutoring(chat.url) as (stub, _):
        with pytest.raises(grpc.aio.AioRpcError) as failed:
            await stub.GetLLMAnswer(request(QUERY), timeout=30)
    assert KEY not in str(failed.value.details())
    return failed.value


def marked(response: tutor_pb2.GetLLMAnswerResponse) -> str:
    """Returns the only mark of an answer that quotes the paragraph on clocks."""
    (source,) = response.sources
    (mark,) = source.marks
    assert response.answer == source.quote == CLOCKS.text
    return source.quote[mark.start : mark.end]


def generated(chat: ChatServer) -> str:
    """Runs outside the event loop of `chat`."""
    return "".join(OpenAIBackend(chat.url, "large").generate(QUERY, [CLOCKS.text], Stop()))


async def test_copied_sentences_become_quotes_with_their_sources(chat: ChatServer) -> None:
    chat.reply = f"“{LAMPORT}”"
    response = await answered(chat, request(QUERY))
    assert (response.mode, marked(response), response.model) == (
        tutor_pb2.ANSWER_MODE_QUOTED,
        LAMPORT,
        "large",
    )
    (source,) = response.sources
    assert (source.material_id, source.place, source.quote) == ("M2", "page 4", CLOCKS.text)
    assert CLOCKS.text[source.start : source.end] == source.quote
    assert response.confidence >= SURE


async def test_added_sentences_are_marked_and_the_answer_is_free(chat: ChatServer) -> None:
    chat.reply = f"{LAMPORT} <b>It was invented by Leslie Lamport.</b>"
    response = await answered(chat, request(QUERY))
    assert response.mode == tutor_pb2.ANSWER_MODE_FREE
    assert response.answer == f"{LAMPORT}\n\n<b>It was invented by Leslie Lamport.</b> {UNQUOTED_MARK}"
    assert [source.quote for source in response.sources] == [LAMPORT]
    assert response.confidence == 0.0


async def test_a_reply_without_copied_sentences_has_no_sources(chat: ChatServer) -> None:
    chat.reply = "The exam is cancelled."
    response = await answered(chat, request(QUERY))
    assert (response.mode, response.confidence) == (tutor_pb2.ANSWER_MODE_FREE, 0.0)
    assert response.answer == f"The exam is cancelled. {UNQUOTED_MARK}"
    assert not response.sources


@pytest.mark.parametrize(
    "reply", ["NOT COVERED", "Not covered.", "**NOT COVERED**\n\nThe passages are about clocks."]
)
async def test_abstains_if_the_model_finds_no_answer(chat: ChatServer, reply: str) -> None:
    chat.reply = reply
    response = await answered(chat, request(QUERY))
    assert response.mode == tutor_pb2.ANSWER_MODE_ABSTAINED
    first = response.sources[0]
    assert (first.heading, first.quote) == ("Logical clocks", CLOCKS.text)
    assert [first.quote[mark.start : mark.end] for mark in first.marks] == [LAMPORT]


@pytest.mark.parametrize(
    ("reply", "mode"),
    [
        (f"{LAMPORT} And more.", tutor_pb2.ANSWER_MODE_HINT),
        ("It is a kind of counter.", tutor_pb2.ANSWER_MODE_ABSTAINED),
    ],
)
async def test_a_hint_shows_nothing_of_the_reply(
    chat: ChatServer, reply: str, mode: tutor_pb2.AnswerMode.ValueType
) -> None:
    chat.reply = reply
    asked = request(QUERY)
    asked.policy = tutor_pb2.POLICY_HINT
    response = await answered(chat, asked)
    assert response.mode == mode
    assert response.sources[0].heading == "Logical clocks"
    assert not any(source.quote for source in response.sources)
    assert "counter" not in response.answer


async def test_streams_sources_then_text_then_the_complete_answer(chat: ChatServer) -> None:
    chat.reply = LAMPORT
    asked = tutor_pb2.StreamLLMAnswerRequest(query_id="Q1", query=QUERY, context=request(QUERY).context)
    async with tutoring(chat.url) as (stub, _):
        parts = [part async for part in stub.StreamLLMAnswer(asked, timeout=30)]
    assert [part.WhichOneof("part") for part in parts][-3:] == ["sources", "text", "answer"]


async def test_the_request_has_the_key_the_numbered_passages_and_the_question(chat: ChatServer) -> None:
    """Everything is one user message, because some models reject a system message. The best passage is
    last."""
    chat.reply = LAMPORT
    await answered(chat, request(QUERY))
    (asked,) = chat.asked
    assert chat.authorized == [f"Bearer {KEY}"]
    assert (asked["model"], asked["stream"], asked["temperature"]) == ("large", True, 0)
    assert [message["role"] for message in asked["messages"]] == ["user"]
    (prompt,) = chat.prompts
    assert prompt.index(f"[1] {ELECTION.heading}") < prompt.index("[2] Logical clocks") < prompt.index(QUERY)


@pytest.mark.parametrize("effort", [None, "none"])
async def test_the_reasoning_effort_is_sent_only_if_given(chat: ChatServer, effort: str | None) -> None:
    """Some servers reject unknown fields."""
    chat.reply = LAMPORT
    backend = OpenAIBackend(chat.url, "large", generation=Generation(reasoning_effort=effort))
    await asyncio.to_thread(backend.load, Stop())
    assert chat.asked[0].get("reasoning_effort") == effort
    assert ("reasoning_effort" in chat.asked[0]) is (effort is not None)


def reasoning(field: str) -> Play:
    """Reasoning in its own field, from a server that knows the model's tags."""
    return raw(
        event({"role": "assistant", "content": None, field: "Clocks? "})
        + event({field: f"{LAMPORT} No."})
        + event({"content": LAMPORT}, "stop")
    )


def in_content(text: str, finish_reason: str = "stop") -> Play:
    """One character per event, so that every tag is split."""
    pieces = b"".join(event({"content": character}) for character in text)
    return raw(pieces + event({}, finish_reason) + b"data: [DONE]\n\n")


PARTS = [
    {"type": "thinking", "thinking": [{"type": "text", "text": "Clocks?"}]},
    {"type": "text", "text": LAMPORT},
]


@pytest.mark.parametrize(
    "play",
    [
        reasoning("reasoning_content"),
        reasoning("reasoning"),
        raw(event({"content": PARTS[:1]}) + event({"content": PARTS[1:]}, "stop")),
        in_content(f"<think>\nClocks? They tick.\n</think>\n\n{LAMPORT}"),
        in_content(f"<think>\n\n</think>\n\n{LAMPORT}"),
        in_content(f"Clocks? They tick.</think>{LAMPORT}"),
        in_content(f"They <think> tick. </think> Do they?</think>{LAMPORT}"),
        in_content(f"<Thinking>Clocks?</Thinking>{LAMPORT}<think>Was that right?"),
        in_content(f"<seed:think>Clocks?</seed:think>{LAMPORT}"),
        in_content(f"[THINK]Clocks?[/THINK]{LAMPORT}"),
        in_content(f"<|channel>thought\nClocks?<channel|>{LAMPORT}"),
        in_content(
            "<|channel|>analysis<|message|>Clocks?<|end|><|start|>assistant<|channel|>final<|message|>"
            + LAMPORT
        ),
    ],
)
async def test_reasoning_is_removed(chat: ChatServer, play: Play) -> None:
    chat.plays = [play]
    assert await asyncio.to_thread(generated, chat) == LAMPORT


@pytest.mark.parametrize(
    ("play", "says"),
    [
        (raw(event({"reasoning_content": "Clocks?"}) + event({}, "stop")), "only its reasoning"),
        (raw(event({"content": PARTS[:1]}, "stop")), "only its reasoning"),
        (in_content("<think>Clocks?</think>\n"), "only its reasoning"),
        (in_content("<think>Clocks?"), "only its reasoning"),
        (in_content(""), "an empty reply"),
        (raw(event({"reasoning": "Clocks?"}) + event({}, "length")), "cut off"),
        (in_content("<think>Clocks?", "length"), "cut off"),
        (in_content("Clocks? They tick.", "length"), "cut off"),
    ],
)
async def test_the_error_for_a_reply_without_an_answer_names_the_options(
    chat: ChatServer, play: Play, says: str
) -> None:
    """An error instead of "I found nothing". In the last case, the chat template has the opening tag."""
    chat.plays = [play] * 9
    with pytest.raises(GenerationFailed, match=f"{says}.*--max-tokens"):
        await asyncio.to_thread(generated, chat)
    assert len(chat.asked) == 1


async def test_an_untagged_reply_is_reasoning_if_the_chat_template_opens_it(
    chat: ChatServer,
) -> None:
    """The reply ends in the middle of the reasoning. The test question has shown how the template works."""
    backend = OpenAIBackend(chat.url, "large")
    chat.plays = [in_content(f"Clocks?</think>{LAMPORT}"), in_content("Clocks? They tick.")]
    await asyncio.to_thread(backend.load, Stop())
    with pytest.raises(GenerationFailed, match="only its reasoning"):
        await asyncio.to_thread(lambda: list(backend.generate(QUERY, [CLOCKS.text], Stop())))


LONG = tuple(
    replace(
        ELECTION, material_id=f"M{number}", heading=f"Section {number}", text=ELECTION.text * 4, score=number
    )
    for number in range(1, 25)
)
"""As many passages as a node sends, but longer."""


async def test_a_prompt_fits_into_4096_tokens(chat: ChatServer) -> None:
    """At 3 bytes per token, with a reply of 1,024 tokens. The first passages are dropped, never the task."""
    chat.reply = LAMPORT
    await answered(chat, request(QUERY, (*LONG, replace(CLOCKS, score=99.0))))
    (prompt,) = chat.prompts
    assert len(prompt.encode()) < 3 * (4096 - 1024)
    assert "Section 24" in prompt
    assert "Section 1\n" not in prompt
    assert (
        prompt.index("[1] Section")
        < prompt.index(CLOCKS.text)
        < prompt.index("Copy the")
        < prompt.index(QUERY)
    )


async def test_a_long_passage_is_truncated_after_a_sentence(chat: ChatServer) -> None:
    chat.reply = LAMPORT
    await answered(chat, request(QUERY, [replace(CLOCKS, text=f"{LAMPORT} " * 500)]))
    (prompt,) = chat.prompts
    assert len(prompt.encode()) < 3 * (4096 - 1024)
    assert prompt.count("A Lamport clock") == prompt.count(LAMPORT) > 50


async def test_a_rejected_prompt_is_retried_with_fewer_passages(chat: ChatServer) -> None:
    chat.reply, chat.context_bytes = LAMPORT, 2_500
    response = await answered(chat, request(QUERY, (*LONG, replace(CLOCKS, score=99.0))))
    assert marked(response) == LAMPORT
    assert len(chat.prompts) > 2
    assert [len(prompt) for prompt in chat.prompts] == sorted(map(len, chat.prompts), reverse=True)
    assert all(CLOCKS.text in prompt and QUERY in prompt for prompt in chat.prompts)


async def test_retries_with_fewer_passages_are_limited(chat: ChatServer) -> None:
    chat.context_bytes = 0
    async with tutoring(chat.url) as (stub, _):
        with pytest.raises(grpc.aio.AioRpcError) as failed:
            await stub.GetLLMAnswer(request(QUERY, LONG), timeout=30)
    assert failed.value.code() is INTERNAL
    assert "--context-length" in str(failed.value.details())
    assert len(chat.asked) < 10


async def test_prompts_respect_the_context_length_that_ollama_reports(chat: ChatServer) -> None:
    """Ollama truncates silently, and reports its limit once the model is loaded."""
    chat.reply, chat.context_length = LAMPORT, 2048
    backend = OpenAIBackend(chat.url, "large", KEY)
    await asyncio.to_thread(backend.load, Stop())
    async with serving(GenerativePipeline(backend)) as (stub, _):
        await stub.GetLLMAnswer(request(QUERY, LONG), timeout=30)
    assert 1_500 < len(chat.prompts[-1].encode()) < 3 * (2048 - 1024)


async def test_a_loading_model_gets_one_request_and_questions_are_rejected(chat: ChatServer) -> None:
    """Ollama stops loading if the request is cancelled, for example because the caller has disconnected."""
    chat.reply = LAMPORT
    chat.loaded.clear()
    async with tutoring(chat.url) as (stub, _):
        call = stub.GetLLMAnswer(request(QUERY), timeout=30)
        await eventually(lambda: len(chat.asked) == 1)
        call.cancel()
        await eventually(lambda: len(chat.asked) == 2)
        for _ in range(2):
            with pytest.raises(grpc.aio.AioRpcError, match="loading the model") as failed:
                await stub.GetLLMAnswer(request(QUERY), timeout=30)
            assert failed.value.code() is UNAVAILABLE
        assert [QUERY in prompt for prompt in chat.prompts] == [True, False]
        chat.loaded.set()
        assert marked(await until_answered(stub)) == LAMPORT


async def test_an_ignored_question_succeeds_once_the_model_is_loaded(
    chat: ChatServer,
) -> None:
    chat.loaded.clear()
    backend = OpenAIBackend(chat.url, "large", timeouts=Timeouts(reply=0.2))
    with pytest.raises(ServerUnavailable, match="may be loading"):
        await asyncio.to_thread(lambda: list(backend.generate(QUERY, [CLOCKS.text], Stop())))
    await eventually(lambda: any(QUERY not in prompt for prompt in chat.prompts))
    chat.loaded.set()


async def until_answered(stub: TutorServiceAsyncStub) -> tutor_pb2.GetLLMAnswerResponse:
    """Like a node, which retries while the tutor is unavailable."""

    async def answer() -> tutor_pb2.GetLLMAnswerResponse | None:
        try:
            return await stub.GetLLMAnswer(request(QUERY), timeout=30)
        except grpc.aio.AioRpcError as error:
            assert error.code() is UNAVAILABLE
            return None

    return await eventually(answer)


async def test_a_slow_model_is_replaced_by_the_lexical_answer(chat: ChatServer) -> None:
    chat.plays = [silent]
    async with tutoring(chat.url, Timeouts(reply=0.5)) as (stub, _):
        response = await stub.GetLLMAnswer(request(QUERY), timeout=30)
    assert (response.model, marked(response)) == (LEXICAL_MODEL_NAME, LAMPORT)


UNAVAILABLE, INTERNAL = grpc.StatusCode.UNAVAILABLE, grpc.StatusCode.INTERNAL


@pytest.mark.parametrize(
    ("status", "code", "says", "attempts"),
    [
        (401, UNAVAILABLE, KEY_VARIABLE, 1),
        (404, UNAVAILABLE, "no model 'large'", 1),
        (302, UNAVAILABLE, "another address", 1),
        (429, UNAVAILABLE, "busy", 3),
        (503, UNAVAILABLE, "busy", 3),
        (400, INTERNAL, "HTTP 400", 1),
        (500, INTERNAL, "HTTP 500", 3),
    ],
)
async def test_http_errors_are_explained(
    chat: ChatServer, status: int, code: grpc.StatusCode, says: str, attempts: int
) -> None:
    chat.statuses = [(status, {})] * 9
    error = await refused(chat)
    assert error.code() is code
    assert says in str(error.details())
    assert len(chat.asked) == attempts


async def test_retry_after_is_passed_on(chat: ChatServer) -> None:
    chat.statuses = [(429, {"Retry-After": "17"})] * 9
    error = await refused(chat)
    assert error.code() is UNAVAILABLE
    assert detail(error, error_details_pb2.RetryInfo()).retry_delay.seconds == 17
    assert len(chat.asked) == 1


@pytest.mark.parametrize(
    ("play", "code", "says", "attempts"),
    [
        (cut_off, UNAVAILABLE, "broke", 3),
        (ended_early, UNAVAILABLE, "ended the stream", 3),
        (endless, INTERNAL, "too long", 1),
        (endless_comments, INTERNAL, "too long", 1),
        (raw(b"data: {not json}\n\n"), INTERNAL, "no chat completion", 1),
        (raw(b'data: {"choices": [{"delta": {"content": 7}}]}\n\n'), INTERNAL, "no text", 1),
        (raw(b'data: {"choices": [[]]}\n\n'), INTERNAL, "no chat completion", 1),
        (raw(b"data: " + b"[" * 50_000 + b"\n\n"), INTERNAL, "no chat completion", 1),
        (raw(b'data: {"error": {"message": "sk-secret"}}\n\n'), INTERNAL, "with an error", 3),
        (raw(b"data: " + b"a" * 3_000_000), INTERNAL, "too long", 1),
    ],
)
async def test_a_broken_or_malformed_stream_is_an_error(
    chat: ChatServer, play: Play, code: grpc.StatusCode, says: str, attempts: int
) -> None:
    chat.plays = [play] * 9
    error = await refused(chat)
    assert error.code() is code
    assert says in str(error.details())
    assert len(chat.asked) == attempts


@pytest.mark.parametrize("play", [cut_off, ended_early])
async def test_an_interrupted_stream_is_retried(chat: ChatServer, play: Play) -> None:
    chat.plays, chat.reply = [play], LAMPORT
    assert marked(await answered(chat, request(QUERY))) == LAMPORT


async def test_a_long_reply_is_truncated_after_a_sentence(chat: ChatServer) -> None:
    written = [f"Clock number {number} agrees with the others." for number in range(100)]
    chat.reply = " ".join(written)
    shown = (await answered(chat, request(QUERY))).answer.split("\n\n")
    assert shown == [f"{sentence} {UNQUOTED_MARK}" for sentence in written[: len(shown)]]
    assert MAX_REPLY_CHARS - 100 < sum(map(len, written[: len(shown)])) < MAX_REPLY_CHARS


async def test_lone_surrogates_in_a_reply_are_replaced(chat: ChatServer) -> None:
    whole = event({"content": "It is \ud83d half."}) + b"data: [DONE]\n\n"
    chat.plays = [raw(whole)]
    assert (await answered(chat, request(QUERY))).answer == f"It is ? half. {UNQUOTED_MARK}"


async def test_the_error_says_that_nothing_listens(chat: ChatServer) -> None:
    async with ChatServer() as gone:
        pass
    error = await refused(gone)
    assert error.code() is UNAVAILABLE
    assert "cannot be reached: nothing listens at --base-url" in str(error.details())


async def test_questions_are_sent_concurrently(chat: ChatServer) -> None:
    """None is answered before all have been sent."""
    all_asked = asyncio.Event()

    async def together(response: web.StreamResponse) -> None:
        if len(chat.asked) == 4:
            all_asked.set()
        await all_asked.wait()
        await response.write(event({"content": LAMPORT}) + b"data: [DONE]\n\n")

    chat.plays = [together] * 4
    async with tutoring(chat.url) as (stub, _):
        requests = [request(f"{QUERY} ({number})") for number in range(4)]
        answers = await asyncio.gather(*(stub.GetLLMAnswer(each, timeout=30) for each in requests))
    assert set(map(marked, answers)) == {LAMPORT}


async def test_concurrent_failures_are_retried_one_at_a_time(chat: ChatServer) -> None:
    chat.reply, chat.one_at_a_time = LAMPORT, True
    backend = OpenAIBackend(chat.url, "large")
    asks = [asyncio.to_thread(lambda: list(backend.generate(QUERY, [CLOCKS.text], Stop()))) for _ in range(4)]
    assert await asyncio.gather(*asks) == [[LAMPORT]] * 4
    assert len(chat.asked) > 4


async def test_cancelling_a_call_closes_the_connection_to_the_server(chat: ChatServer) -> None:
    chat.plays = [silent]
    async with tutoring(chat.url) as (stub, _):
        call = stub.GetLLMAnswer(request(QUERY), timeout=30)
        async with asyncio.timeout(DEADLINE_SECONDS):
            await eventually(lambda: len(chat.asked) == 1)
            call.cancel()
            await chat.closed.wait()


@pytest.mark.parametrize(
    "url",
    ["", "127.0.0.1:8000", "ftp://here", "http://", "http://a:b", "http://me:sk-secret@here", "http://h/?q"],
)
def test_an_invalid_address_is_rejected_without_repeating_it(url: str) -> None:
    with pytest.raises(ServerUnusable) as wrong:
        OpenAIBackend(url, "large")
    assert KEY not in str(wrong.value)


@pytest.mark.parametrize("key", ["sk secret", "sk-secret\n", "sk-sécret"])
def test_an_invalid_key_is_rejected_without_repeating_it(key: str) -> None:
    with pytest.raises(ServerUnusable) as wrong:
        OpenAIBackend("http://127.0.0.1:1", "large", key)
    assert key not in str(wrong.value)


REMOTE = ["--backend", "openai", "--base-url", "http://127.0.0.1:1", "--model", "large"]


@pytest.mark.parametrize(
    "options",
    [
        ["--backend", "openai", "--model", "large"],
        ["--backend", "openai", "--base-url", "http://127.0.0.1:1"],
        ["--backend", "openai", "--base-url", "http://127.0.0.1:1", "--model", "large", "--mode", "free"],
        [*REMOTE, "--context-length", "1200"],
        [*REMOTE, "--max-tokens", "4096"],
        [*REMOTE, "--max-tokens", "0"],
        ["--base-url", "http://127.0.0.1:1"],
        ["--context-length", "8192"],
        ["--max-tokens", "2048"],
        ["--reasoning-effort", "none"],
    ],
)
def test_incompatible_options_are_a_usage_error(options: list[str]) -> None:
    with pytest.raises(SystemExit) as wrong:
        main(["serve", "--port=0", *options])
    assert wrong.value.code == 2


async def test_waits_for_the_model_server_serves_and_ends_on_sigterm(
    chat: ChatServer, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv(KEY_VARIABLE, KEY)
    chat.statuses = [(503, {})]
    chat.reply = LAMPORT
    options = ["--port", "0", "--backend", "openai", "--base-url", f"{chat.url}/v1", "--model", "large"]
    log = tmp_path / "log"
    with log.open("w") as stderr:
        tutor = await asyncio.create_subprocess_exec(
            *(sys.executable, "-m", "tutor", "serve", *options), stdout=subprocess.PIPE, stderr=stderr
        )
    try:
        assert tutor.stdout is not None
        ready = (await tutor.stdout.readline()).decode()
        address = ready.removeprefix("tutor ready on ").split(" ")[0]
        async with grpc.aio.insecure_channel(address) as channel:
            answer = await TutorServiceStub(channel).GetLLMAnswer(request(QUERY), timeout=30)
        tutor.send_signal(signal.SIGTERM)
        assert await tutor.wait() == 0
    finally:
        if tutor.returncode is None:
            tutor.kill()
            await tutor.wait()
    assert marked(answer) == LAMPORT
    logged = log.read_text()
    assert "HTTP 503" in logged
    assert KEY not in logged
    assert "Lamport" not in logged


@pytest.mark.parametrize(
    ("status", "says"),
    [
        (401, f"{KEY_VARIABLE} is wrong"),
        (404, "no model 'large', or --base-url is wrong; its models: large"),
        (400, "--context-length"),
        (302, "redirects"),
    ],
)
async def test_a_configuration_error_ends_the_start(chat: ChatServer, status: int, says: str) -> None:
    """Checked with a question, because llama.cpp lists its models without a key."""
    chat.statuses = [(status, {})]
    with pytest.raises(ServerUnusable) as wrong:
        await asyncio.to_thread(OpenAIBackend(chat.url, "large", KEY).load, Stop())
    assert says in str(wrong.value)
    assert KEY not in str(wrong.value)


def test_a_configuration_error_is_one_line_of_output(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv(KEY_VARIABLE, "sk secret")
    assert main(["serve", "--port=0", *REMOTE]) == 1
    assert capsys.readouterr().err == f"tutor: {KEY_VARIABLE} must be printable ASCII without spaces\n"


async def test_sigterm_ends_the_wait_for_the_model_server(chat: ChatServer, tmp_path: Path) -> None:
    chat.statuses = [(503, {})] * 1000
    options = ["--port", "0", "--backend", "openai", "--base-url", chat.url, "--model", "large"]
    with (tmp_path / "log").open("w") as stderr:
        tutor = await asyncio.create_subprocess_exec(
            *(sys.executable, "-m", "tutor", "serve", *options), stderr=stderr
        )
    try:
        await eventually(lambda: chat.authorized)
        tutor.send_signal(signal.SIGTERM)
        assert await tutor.wait() == 0
    finally:
        if tutor.returncode is None:
            tutor.kill()
            await tutor.wait()
