"""Names the cause of a model server's error in our words: its own could repeat the key or the question.

The status is not enough. For used-up credit, OpenAI sends 429 and Anthropic 400, and Gemini sends 400 for a
wrong key. Some have the cause only in their message.
"""

import re
from collections.abc import Container, Mapping
from typing import Any

from tutor.backends.base import RETRY_SECONDS, GenerationFailed, ServerFailed, ServerUnavailable

KEY_VARIABLE = "HOMEROOM_TUTOR_API_KEY"
MESSAGE_CHARS = 300
"""Only the beginning of a message is read, because the rest may repeat the prompt."""
QUICK_RETRY_SECONDS = 1.0
"""If the server asks for a longer pause, the caller has to retry."""
RETRY_SECONDS_MAX = 300.0


class Busy(ServerUnavailable):
    """Waiting helps."""


class Misconfigured(ServerUnavailable):
    """The operator has to correct a setting."""


class NoSuchModel(Misconfigured):
    """The model's name or the address is wrong."""


class Crashed(GenerationFailed):
    """The server has an internal error, which may not recur."""


class PromptRejected(GenerationFailed):
    """A shorter prompt may succeed."""


class ParameterRefused(ServerFailed):
    """The request may succeed without the parameter that is the message."""


_OPTIONAL = ("max_tokens", "temperature", "stream")
_ANY, _INVALID = range(1000), (400, 413, 422)
_TOO_LONG = "context.(length|size|window)|too long|token count"
_NO_CREDIT = "the account's credit or spending limit is used up"
_NO_MODEL = "it has no model {model!r}, or --base-url is wrong"
_CAUSES: list[tuple[Container[int], str, type[ServerFailed], str]] = [
    ([402], "", ServerUnavailable, _NO_CREDIT),
    (_ANY, "insufficient_quota|credit.balance|credits are depleted", ServerUnavailable, _NO_CREDIT),
    (_ANY, "(spend|spending|usage).(limit|cap)", ServerUnavailable, _NO_CREDIT),
    (_ANY, "content.(filter|policy)|flagged|guardrail", GenerationFailed, "its content filter has objected"),
    (_INVALID, _TOO_LONG, PromptRejected, "the prompt is too long: lower --context-length"),
    (_INVALID, "max_completion_tokens", Misconfigured, "the model does not support this --max-tokens"),
    (_INVALID, "reasoning|thinking", Misconfigured, "the model does not support this --reasoning-effort"),
    (_INVALID, "api.key", Misconfigured, "{key}"),
    (_INVALID, "model_not_found|valid model", NoSuchModel, _NO_MODEL),
    (_INVALID, "", PromptRejected, "the cause is unknown; --context-length may be more than the model's"),
    ([401], "", Misconfigured, "{key}"),
    ([403], "", Misconfigured, "{key}, or the account may not use this model from here"),
    ([404], "", NoSuchModel, _NO_MODEL),
    ([429], "", Busy, "it is busy, or the account has reached a rate limit"),
    ([408, 425, 502, 503, 504, 529], "", Busy, "it is busy or starting"),
    (range(300, 400), "", Misconfigured, "it redirects to another address than --base-url"),
    (range(400, 500), "", Misconfigured, "--base-url may be wrong"),
    (_ANY, "", Crashed, "its log or status page may say why"),
]
"""Statuses, a pattern for the error in lower case, and our error. The first match counts."""


def refusal(
    status: int, body: object, request: Mapping[str, object], has_key: bool, retry_after: str
) -> ServerFailed:
    """The error for a response's JSON. `status` is 200 if the reply had begun."""
    error = _error_in(body)
    fields = {
        name: str(error.get(name))[:MESSAGE_CHARS].lower() for name in ("code", "type", "param", "message")
    }
    text = " ".join(fields.values())
    what = f"refuses (HTTP {status})"
    if status == 200:
        what = "ended its reply with an error"
        status = error["code"] if error.get("code") in range(400, 600) else 500
    if status in _INVALID and not re.search(_TOO_LONG, text):  # vLLM's message about that names max_tokens
        for name in _OPTIONAL:
            if name in request and (fields["param"] == name or re.search(rf"['\"`]{name}['\"`]", text)):
                return ParameterRefused(name)
    kind, why = next(
        (kind, why)
        for statuses, pattern, kind, why in _CAUSES
        if status in statuses and re.search(pattern, text)
    )
    why = why.format(model=request["model"], key=f"{KEY_VARIABLE} is {'wrong' if has_key else 'not set'}")
    seconds = min(float(retry_after), RETRY_SECONDS_MAX) if retry_after.isdecimal() else 0
    is_transient = kind in (Busy, Crashed) and seconds <= QUICK_RETRY_SECONDS
    return kind(f"the model server {what}: {why}", seconds or RETRY_SECONDS, is_transient)


def _error_in(body: object) -> dict[str, Any]:
    match body:
        case [dict(first), *_]:  # Gemini
            return _error_in(first)
        case {"error": {"metadata": {"raw": raw}} as error}:  # OpenRouter, with its provider's error
            return {**error, "message": raw}
        case {"error": dict(error)}:
            return error
        case {"error": str(message)}:
            return {"message": message}
    return body if isinstance(body, dict) else {}
