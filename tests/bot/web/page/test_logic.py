"""Runs the tests of the page that need no browser, with Node's test runner."""

import re
import shutil
import subprocess
from pathlib import Path

import pytest

from tests.bot.web.browser.tabs import require

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("file", sorted(Path(__file__).parent.glob("*.test.mjs")), ids=lambda file: file.name)
def test_the_logic_of_the_page(file: Path) -> None:
    require(shutil.which("node"), "Node.js is not installed.")
    command = ["node", "--experimental-vm-modules", "--no-warnings", "--test-reporter=tap", str(file)]
    done = subprocess.run(command, capture_output=True, text=True, timeout=300, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    assert re.search(r"^# pass [1-9]", done.stdout, re.MULTILINE), done.stdout
