"""The conversations in docs/ are current, and use every command."""

import asyncio
import os
from pathlib import Path

import pytest

from bot.tools.generate import full_registry
from tests.docs.conversations import (
    TRANSCRIPTS,
    replies_of,
    stored_replies,
    transcript_of,
    typed_commands,
    with_conversations,
)
from tests.docs.pages import DOCS, PAGES, README


@pytest.mark.slow
@pytest.mark.parametrize("page", [README, *PAGES], ids=lambda page: os.path.relpath(page, DOCS))
async def test_the_conversations_of_a_page_are_current(page: Path, time_to_correct: None) -> None:
    text = await asyncio.to_thread(page.read_text, "utf-8")
    updated, replies = await with_conversations(page, text)
    assert text == updated, "run `python -m tests.docs`"
    assert stored_replies(page) == replies, "if the new replies are right, run `python -m tests.docs`"


@pytest.mark.slow
async def test_a_page_without_the_sections_of_its_transcript_is_rejected() -> None:
    with pytest.raises(ValueError, match="questions"):
        await with_conversations(DOCS / "students" / "questions.md", "# Nothing is shown here")


def test_every_transcript_has_a_page() -> None:
    assert set(TRANSCRIPTS.rglob("*.txt")) <= {transcript_of(page) for page in [README, *PAGES]}
    assert set(TRANSCRIPTS.rglob("*.replies")) <= {replies_of(page) for page in PAGES}


def test_every_command_has_an_example() -> None:
    typed = {name for page in PAGES for name in typed_commands(page.read_text("utf-8"))}
    missing = full_registry().commands.keys() - typed
    assert not missing, "type them in a transcript in tests/docs/, and run `python -m tests.docs`"


def test_only_typed_commands_of_conversations_are_examples() -> None:
    page = (
        "ada> /grades\n<!-- played: Examples -->\n```text\n"
        "ada> :file essay.md :file data.csv /submit A1\nSee /help or /teams\n"
        "ada> :press Helpful\nada> /source Q1\n```\n"
    )
    assert typed_commands(page) == {"submit", "source"}
