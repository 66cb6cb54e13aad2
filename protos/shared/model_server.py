"""The table [model_server] of cluster.toml, which both the nodes and the tutor read."""

from collections.abc import Mapping
from dataclasses import dataclass, fields
from hashlib import sha256
from pathlib import Path
from typing import Any, Final
from urllib.parse import urlsplit

from protos.shared.plaintext import is_encryption_off
from protos.shared.web_addresses import is_loopback

TABLE: Final = "model_server"
CONTEXT_LENGTH: Final = 4096
"""Tokens of prompt and reply together: Ollama's default on most machines."""
MAX_TOKENS: Final = 1024
"""The token limit of the reply. Three sentences are about 150 tokens; the rest is for models that reason
first."""
PROMPT_TOKENS_MIN: Final = 512
"""Enough for the task, a question and a passage."""
_NUMBERS: Final = ("explanations_per_day", "context_length", "max_tokens")
_NUMBER_MAX: Final = 10_000_000
_CHARACTERS_MAX: Final = 300


@dataclass(frozen=True, slots=True)
class ModelServerConfig:
    url: str
    model: str
    key_file: Path | None = None
    explanations_per_day: int = 20
    context_length: int = CONTEXT_LENGTH
    max_tokens: int = MAX_TOKENS
    reasoning_effort: str | None = None

    @property
    def id(self) -> str:
        """A check, an instructor's consent and a student's notice are valid only for this id."""
        return sha256(f"{self.url}\n{self.model}".encode()).hexdigest()[:16]

    @property
    def host(self) -> str:
        return urlsplit(self.url).hostname or ""


def model_server_in(cluster: Mapping[str, Any], folder: Path) -> ModelServerConfig | None:
    """`cluster` is the content of the cluster.toml in `folder`. Raises ValueError, whose message repeats no
    value, because that could be a misplaced key."""
    if (table := cluster.get(TABLE)) is None:
        return None
    if not isinstance(table, dict):
        raise ValueError(f"{TABLE}: expected a table, [{TABLE}]")
    values: dict[str, Any] = {"url": "", "model": "", **table}
    for key, value in values.items():
        _check(key, value)
    values["url"] = _base_url(values["url"], allows_http=is_encryption_off(cluster))
    if "key_file" in values:
        if values["key_file"].startswith(("~", "$")):
            raise ValueError(f"{TABLE}.key_file: ~ and $ are not expanded; write the full path")
        values["key_file"] = folder / values["key_file"]
    server = ModelServerConfig(**values)
    if server.context_length < (needed := server.max_tokens + PROMPT_TOKENS_MIN):
        raise ValueError(f"{TABLE}.context_length: expected at least {needed}, or lower max_tokens")
    return server


def _check(key: str, value: object) -> None:
    if key not in (known := [each.name for each in fields(ModelServerConfig)]):
        raise ValueError(f"{TABLE}: unknown key {key!r}; known are {', '.join(known)}")
    if key in _NUMBERS:
        if type(value) is not int or not 1 <= value <= _NUMBER_MAX:
            raise ValueError(f"{TABLE}.{key}: expected a whole number from 1 to {_NUMBER_MAX}")
    elif (
        not (isinstance(value, str) and value.strip() and value.isprintable()) or len(value) > _CHARACTERS_MAX
    ):
        raise ValueError(f"{TABLE}.{key}: expected a text of at most {_CHARACTERS_MAX} characters")


def _base_url(url: str, *, allows_http: bool) -> str:
    try:
        parts = urlsplit(url)
        host = parts.hostname if parts.port != 0 and parts.scheme in ("http", "https") else None
    except ValueError:
        host = None
    if not host or not url.isascii() or set(url) & set(" @?#\\"):
        raise ValueError(f'{TABLE}.url: expected an address such as "https://llm.example.edu", without a key')
    if parts.scheme == "http" and not (allows_http or is_loopback(host)):
        raise ValueError(
            f"{TABLE}.url: expected https, because questions would cross the network unencrypted"
        )
    return url.rstrip("/").removesuffix("/v1")
