"""The table [model_server] of cluster.toml, which both the nodes and the tutor read."""

from dataclasses import dataclass
from hashlib import sha256
from pathlib import Path
from typing import Final
from urllib.parse import urlsplit

TABLE: Final = "model_server"
CONTEXT_LENGTH: Final = 4096
"""Tokens of prompt and reply together: Ollama's default on most machines."""
MAX_TOKENS: Final = 1024
"""The token limit of the reply. Three sentences are about 150 tokens; the rest is for models that reason
first."""
PROMPT_TOKENS_MIN: Final = 512
"""Enough for the task, a question and a passage."""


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
