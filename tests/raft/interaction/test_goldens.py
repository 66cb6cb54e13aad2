"""Runs every scenario in this folder and compares the output with the recorded one.

REWRITE_GOLDENS=1 records the current output instead. Review the difference as carefully as code."""

import os
from pathlib import Path

import pytest

from tests.raft.interaction.language import Interpreter

SCENARIOS = sorted(Path(__file__).parent.glob("*.txt"))
SEPARATOR = "----"


def played(text: str) -> str:
    """The scenario with the current output. Each command is one line, followed by the separator and the
    output up to an empty line. Lines that start with # are comments."""
    interpreter = Interpreter()
    paragraphs = [_answered(paragraph, interpreter) for paragraph in text.strip("\n").split("\n\n")]
    return "\n\n".join(paragraphs) + "\n"


def _answered(paragraph: str, interpreter: Interpreter) -> str:
    question = paragraph.split(f"\n{SEPARATOR}", maxsplit=1)[0]
    commands = [line for line in question.splitlines() if not line.startswith("#")]
    if not commands:
        return question
    answers = [interpreter.run(command) for command in commands]
    told = [answer for answer in answers if answer]
    return "\n".join([question, SEPARATOR, *(told or ["ok"])])


def test_there_are_scenarios() -> None:
    assert len(SCENARIOS) >= 25


@pytest.mark.parametrize("path", SCENARIOS, ids=lambda path: path.stem)
def test_the_protocol_runs_as_the_scenario_says(path: Path) -> None:
    written = path.read_text()
    answered = played(written)
    if os.environ.get("REWRITE_GOLDENS"):
        path.write_text(answered)
    else:
        assert answered == written
