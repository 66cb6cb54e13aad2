"""The interface between the pipeline and its models, with the errors they raise and their number of
threads."""

import math
import os
import shlex
import sys
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import NamedTuple, Protocol

from tutor.cancellation import Stop
from tutor.errors import SetupError

RETRY_SECONDS = 5.0
CGROUPS = Path("/sys/fs/cgroup")
LEXICAL_MODEL_NAME = "words alone"
"""Reported as the model's name if no model was involved."""
TEST_QUERY = "What does a replicated log hold?"
TEST_PASSAGE = "A replicated log holds the same commands in the same order on every node."
"""A model gets this question and passage before the tutor reports that it is ready."""
TORCH_EXTRA = ("torch>=2.16,<3", "transformers>=5.0,<6")
INSTALL_TORCH = shlex.join((sys.executable, "-m", "pip", "install", *TORCH_EXTRA))
"""The command that installs the extra `torch` into this environment, also without the repository."""


class Relevance(NamedTuple):
    """Log odds for one text."""

    answers: float
    """The log odds that the text answers the query."""
    contradicts: float = -math.inf
    """The log odds that it contradicts a presupposition of the query."""
    explains: float | None = None
    """The log odds that it answers, if it is a whole paragraph. Not every reranker has this output."""

    @property
    def either(self) -> float:
        return max(self.answers, self.contradicts)

    @property
    def of_paragraph(self) -> float:
        return self.answers if self.explains is None else self.explains


def with_earlier_turn(earlier: str, message: str) -> str:
    """The query for `Relevance.explains`. `earlier`: the message that named the subject, or nothing."""
    return f"{earlier} [SEP] {message}" if earlier else message


class Reranker(Protocol):
    """A model that reads a query together with a text. Thread-safe."""

    name: str
    """The model's name in answers and in the status."""

    def rerank(self, query: str, texts: Sequence[str], stop: Stop) -> Sequence[Relevance]:
        """Deterministic, and independent of the other texts. Raises Stopped."""
        ...


class Generator(Protocol):
    """A language model, or the client of a model server."""

    concurrency: int
    """How many threads may use it at once."""

    name: str
    """The model's name in answers and in the status."""

    def generate(self, query: str, passages: Sequence[str], stop: Stop) -> Iterator[str]:
        """Streams a free answer of bounded length, greedily decoded. Raises Stopped.

        If the prompt is too long, the first passages are dropped.
        """
        ...


class ChatModel(Generator, Protocol):
    """A model that follows instructions."""

    @property
    def prompt_bytes(self) -> int:
        """The size of the longest prompt."""
        ...

    def explain(self, task: str, passages: Sequence[str], stop: Stop) -> str:
        """The reply to the passages followed by `task`. Otherwise like `generate`."""
        ...


class ModelUnusable(SetupError):
    """A model cannot be loaded from the given folder or hub name."""


class ServerFailed(Exception):
    """The model server failed. The message is ours, because the server's could repeat a key or a question."""

    def __init__(self, reason: str, retry_seconds: float = RETRY_SECONDS, is_transient: bool = False) -> None:
        super().__init__(reason)
        self.retry_seconds = retry_seconds
        self.is_transient = is_transient
        """An immediate retry may succeed."""


class ServerUnavailable(ServerFailed):
    """The server answers no question at the moment."""


class GenerationFailed(ServerFailed):
    """The server could not answer this question."""


def usable_threads() -> int:
    """The number of CPUs that this process may use: its affinity, limited by the container's quota."""
    affinity = getattr(os, "sched_getaffinity", None)
    return thread_count(len(affinity(0)) if affinity else os.cpu_count() or 1, cpu_quota())


def writer_threads() -> int:
    """The number of threads for short answers. GPT-2 cannot be interrupted, so one CPU stays free for the
    next question."""
    return max(1, usable_threads() - 1)


def thread_count(available: int, quota: float | None) -> int:
    """At least 1. Threads beyond the quota would only make the others wait."""
    return max(1, available if quota is None else min(available, int(quota)))


def cpu_quota(cgroups: Path = CGROUPS) -> float | None:
    """The CPUs that the control group (version 2 or 1) allows on average; None without a limit."""
    for names in (("cpu.max",), ("cpu/cpu.cfs_quota_us", "cpu/cpu.cfs_period_us")):
        try:
            allowed, period = " ".join((cgroups / name).read_text() for name in names).split()
            if allowed.isdecimal():
                return int(allowed) / int(period)
        except OSError, ValueError, ZeroDivisionError:
            continue
    return None
