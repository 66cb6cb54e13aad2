"""The modules that need PyTorch. Only tests that use them import it, because that takes seconds."""

from types import ModuleType

import pytest


@pytest.fixture(scope="session")
def answer_finder() -> ModuleType:
    from training import answer_finder  # noqa: PLC0415

    return answer_finder


@pytest.fixture(scope="session")
def embedder() -> ModuleType:
    from training import embedder  # noqa: PLC0415

    return embedder


@pytest.fixture(scope="session")
def reranker() -> ModuleType:
    from training import reranker  # noqa: PLC0415

    return reranker


@pytest.fixture(scope="session")
def short_answers() -> ModuleType:
    from training import short_answers  # noqa: PLC0415

    return short_answers
