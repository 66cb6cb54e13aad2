"""Runs the tests of the page that need no browser, with Vitest."""

import pytest

from tests.bot.web.page.tools import run_tool

pytestmark = pytest.mark.slow


def test_the_logic_of_the_page() -> None:
    done = run_tool("vitest", "run", "--no-file-parallelism")
    assert done.returncode == 0, done.stdout + done.stderr
