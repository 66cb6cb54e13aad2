"""Text extraction without starting a process, for tests that only need a material."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

import pytest

from documents.extraction import answer_for
from lms_cluster.api import extractor as sandbox
from protos.material_formats import Format

BYTES_MAX = 20_000
TEXTS = (Format.MARKDOWN, Format.TEXT, Format.HTML, Format.CSV, Format.CODE, Format.NOTEBOOK)


@pytest.fixture(scope="module", autouse=True)
def short_texts_in_process() -> Iterator[None]:
    """Starting the process takes longer than most tests. Other files may need its limits, and get one."""
    ask_process = sandbox._ask_process

    async def ask(format_: Format, content: bytes, limits: sandbox.Limits) -> dict[str, Any]:
        if format_ in TEXTS and len(content) <= BYTES_MAX:
            return json.loads(answer_for(format_, content))
        return await ask_process(format_, content, limits)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(sandbox, "_ask_process", ask)
        yield
