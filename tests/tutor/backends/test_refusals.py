"""Errors and finish reasons in the forms that the providers send. The messages are shortened."""

import asyncio
import json
from collections.abc import AsyncIterator

import pytest

from tests.tutor.backends.asking import KEY, LAMPORT, QUERY
from tests.tutor.chat_server import ChatServer, event, raw
from tutor.backends import openai
from tutor.backends.base import GenerationFailed, ServerFailed, ServerUnavailable
from tutor.backends.openai import Generation, OpenAIBackend, ServerUnusable
from tutor.cancellation import Stop

pytestmark = pytest.mark.slow

PASSAGES = [f"{LAMPORT} " * 10] * 4
PRIVATE = f"{KEY} {QUERY}"


@pytest.fixture
async def chat(monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[ChatServer]:
    monkeypatch.setattr(openai, "PAUSES_SECONDS", (0, 0))
    async with ChatServer() as server:
        server.reply = LAMPORT
        yield server


def error(message: str, **fields: object) -> dict[str, object]:
    return {"error": {"message": f"{message} {PRIVATE}", **fields}}


def backend_of(chat: ChatServer) -> OpenAIBackend:
    return OpenAIBackend(chat.url, "large", KEY, Generation(reasoning_effort="none"))


async def explained(backend: OpenAIBackend) -> str:
    return await asyncio.to_thread(backend.explain, QUERY, PASSAGES, Stop())


async def failure(chat: ChatServer) -> ServerFailed:
    with pytest.raises(ServerFailed) as failed:
        await explained(backend_of(chat))
    assert KEY not in str(failed.value)
    assert "Lamport" not in str(failed.value)
    return failed.value


PERMANENT: dict[str, dict[str, tuple[int, object]]] = {
    "credit or spending limit": {
        "OpenAI": (429, error("No credits.", type="insufficient_quota", code="credit_balance_exhausted")),
        "OpenAI's limit": (429, error("", code="project_spend_limit_exceeded")),
        "Anthropic": (400, error("Your credit balance is too low", type="invalid_request_error")),
        "OpenRouter": (402, error("Insufficient credits", code=402)),
    },
    "content filter": {
        "Azure": (400, error("The response was filtered", code="content_filter", param="prompt")),
        "OpenAI": (400, error("Your prompt was flagged", code="invalid_prompt")),
        "OpenRouter": (403, error("Your input was flagged", code=403, metadata={"flagged_input": QUERY})),
    },
    "does not support this --reasoning-effort": {
        "OpenAI": (400, error("Unsupported value", code="unsupported_value", param="reasoning_effort")),
        "Ollama": (400, error('"large" does not support thinking', type="api_error")),
        "OpenRouter": (400, error("Provider returned error", metadata={"raw": "Reasoning is mandatory"})),
    },
    "_KEY is wrong": {
        "Gemini": (400, [error("API key not valid.", code=400, status="INVALID_ARGUMENT")]),
        "vLLM": (401, {"error": "Unauthorized"}),
    },
    "from here": {"OpenAI": (403, error("", code="unsupported_country_region_territory"))},
    "no model 'large'": {
        "Azure": (404, error("", code="DeploymentNotFound")),
        "OpenRouter": (400, error("large is not a valid model ID", code=400)),
    },
}


@pytest.mark.parametrize(
    ("cause", "provider"), [(cause, provider) for cause in PERMANENT for provider in PERMANENT[cause]]
)
async def test_a_lasting_cause_is_named_after_one_request(
    chat: ChatServer, cause: str, provider: str
) -> None:
    chat.errors = {"model": PERMANENT[cause][provider]}
    assert cause in str(await failure(chat))
    assert len(chat.asked) == 1


@pytest.mark.parametrize(
    ("status", "body", "cause"),
    [
        (429, [error("You exceeded your current quota", status="RESOURCE_EXHAUSTED")], "rate limit"),
        (529, error("Overloaded", type="overloaded_error"), "busy"),
        (500, error("Context size has been exceeded.", code=500), "its log"),
        (500, None, "its log"),
    ],
    ids=["Gemini", "Anthropic", "llama.cpp", "no error"],
)
async def test_a_passing_cause_is_retried(chat: ChatServer, status: int, body: object, cause: str) -> None:
    chat.errors = {"model": (status, body)}
    assert cause in str(await failure(chat))
    assert chat.prompts == chat.prompts[:1] * 3


@pytest.mark.parametrize(
    "body",
    [
        error("", code="context_length_exceeded", param="messages"),
        error("prompt is too long", type="invalid_request_error"),
        error("", code=400, type="exceed_context_size_error"),
        error("'max_tokens' is too large: 8000. This model's maximum context length is 4096", code=400),
    ],
    ids=["OpenAI", "Anthropic", "llama.cpp", "vLLM"],
)
async def test_a_long_prompt_is_shortened(chat: ChatServer, body: object) -> None:
    chat.errors = {"model": (400, body)}
    assert "the prompt is too long" in str(await failure(chat))
    assert len(chat.prompts[-1]) < len(chat.prompts[0])
    assert "max_tokens" in chat.asked[-1]


async def test_a_repeated_prompt_is_not_taken_for_the_cause(chat: ChatServer) -> None:
    chat.errors = {"model": (400, error(f"Invalid: {PASSAGES[0]} What is a credit balance, or 'stream'?"))}
    assert "unknown" in str(await failure(chat))
    assert chat.asked[-1]["stream"]


async def test_refused_parameters_are_left_out_from_then_on(chat: ChatServer) -> None:
    chat.errors = {
        "max_tokens": (
            400,
            error("Use 'max_completion_tokens'", code="unsupported_parameter", param="max_tokens"),
        ),
        "temperature": (400, error("`temperature` is deprecated for this model.")),
        "stream": (
            400,
            error("Your organization must be verified", code="unsupported_value", param="stream"),
        ),
    }
    backend = backend_of(chat)
    for requests in (4, 5):
        assert await explained(backend) == LAMPORT
        assert len(chat.asked) == requests
    assert chat.asked[-1]["max_completion_tokens"] == chat.asked[0]["max_tokens"]
    chat.finish_reason = "content_filter"
    assert "content filter" in str(await failure(chat))


async def test_too_many_tokens_for_the_model_are_named(chat: ChatServer) -> None:
    names = ("max_tokens", "max_completion_tokens")
    chat.errors = {name: (400, error("Too large", code="invalid_value", param=name)) for name in names}
    assert "does not support this --max-tokens" in str(await failure(chat))


async def test_the_start_waits_for_credit_but_not_for_a_setting(chat: ChatServer) -> None:
    for cause, provider, raised in (
        ("credit or spending limit", "Anthropic", ServerUnavailable),
        ("does not support this --reasoning-effort", "OpenAI", ServerUnusable),
    ):
        chat.errors = {"model": PERMANENT[cause][provider]}
        with pytest.raises(raised, match=cause):
            await asyncio.to_thread(backend_of(chat).load, Stop())


@pytest.mark.parametrize(
    ("ending", "cause", "requests"),
    [
        (event({}, "content_filter"), "content filter", 1),
        (event({}, "content_filter: RECITATION"), "content filter", 1),
        (event({}, "refusal"), "content filter", 1),
        (event({"refusal": "I cannot help."}) + event({}, "stop"), "content filter", 1),
        (event({}, "stop") + event({}, "content_filter"), "content filter", 1),
        (event({}, "abort"), "broken off", 3),
        (event({}, "error"), "broken off", 3),
        (event({}, "a reason of the future"), "broken off", 3),
        (f"data: {json.dumps(error('', code=402))}\n\n".encode(), "credit", 1),
        (f"data: {json.dumps(error('Blocked by content filtering'))}\n\n".encode(), "content filter", 1),
    ],
)
async def test_a_stopped_text_is_not_shown(
    chat: ChatServer, ending: bytes, cause: str, requests: int
) -> None:
    chat.plays = [raw(event({"content": "A clock is harmless"}) + ending + b"data: [DONE]\n\n")] * 9
    assert cause in str(await failure(chat))
    assert len(chat.asked) == requests


@pytest.mark.parametrize(
    ("reason", "ending"),
    [("stop", ""), ("STOP", ""), ("eos", ""), ("", ""), ("length", "…"), ("model_length", "…")],
)
async def test_a_text_at_the_token_limit_ends_with_an_ellipsis(
    chat: ChatServer, reason: str, ending: str
) -> None:
    chat.finish_reason = reason
    assert await explained(backend_of(chat)) == LAMPORT + ending


async def test_a_filtered_text_is_not_quoted(chat: ChatServer) -> None:
    chat.finish_reason = "content_filter"
    with pytest.raises(GenerationFailed, match="content filter"):
        await asyncio.to_thread(lambda: list(backend_of(chat).generate(QUERY, PASSAGES, Stop())))


async def test_the_token_limit_is_named_if_hidden_reasoning_has_used_it_up(chat: ChatServer) -> None:
    chat.reply, chat.finish_reason = "", "length"
    assert "cut off at the token limit" in str(await failure(chat))
