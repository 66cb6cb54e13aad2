"""No input makes a parser fail, hang or run out of memory."""

import subprocess
import sys
from contextlib import suppress
from pathlib import Path

import pytest

from tests.parsers.targets import REFUSALS, parsers_named
from tests.seeds import seeds

pytestmark = pytest.mark.slow

CASES = 25


@pytest.mark.parametrize("seed", seeds(20))
def test_every_parser_reads_a_hostile_input_or_refuses_it_with_a_reason(seed: int) -> None:
    command = [sys.executable, "-m", "tests.parsers", f"--seed={seed * CASES}", f"--cases={CASES}"]
    ended = subprocess.run(
        command, cwd=Path(__file__).parents[2], capture_output=True, text=True, check=False
    )
    assert ended.returncode == 0, ended.stdout + ended.stderr


def test_no_typed_line_hangs_on_blanks_between_its_words() -> None:
    """A pattern that backtracks without end fails by the timeout of pytest."""
    for parser in parsers_named(["typed"]):
        words = parser.samples[0].split()
        for count in range(1, len(words) + 1):
            with suppress(*REFUSALS):
                parser.read(" ".join(words[:count]).ljust(parser.characters_max - 1) + "!")


@pytest.mark.timeout(120)  # backtracking would take several times as long
def test_no_choice_of_gift_hangs_on_blanks() -> None:
    (parser,) = parsers_named(["quiz-gift"])
    blanks = " " * 490_000
    assert parser.read(parser.pack(f"Who votes?{{\n~{blanks}leaders\n=followers\n}}"))
