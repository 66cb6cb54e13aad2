"""Tests import helpers, not other tests."""

import ast
import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parent.parent
_TEST_MODULE = re.compile(r"(tests|)\.(\w+\.)*test_")


def imported_tests(source: str) -> list[str]:
    names = []
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import):
            names += [alias.name for alias in node.names]
        elif isinstance(node, ast.ImportFrom):
            package = "." * bool(node.level) + (f"{node.module}." if node.module else "")
            names += [package + alias.name for alias in node.names]
    return [name for name in names if _TEST_MODULE.match(name)]


@pytest.mark.parametrize(
    ("source", "found"),
    [
        ("from tests.bot.test_console import Terminal", ["tests.bot.test_console.Terminal"]),
        ("from tests.bot import place, test_console as console", ["tests.bot.test_console"]),
        ("def late():\n    import tests.test_logs", ["tests.test_logs"]),
        ("from . import test_logs", [".test_logs"]),
        ("from aiohttp.test_utils import RawTestServer", []),
    ],
)
def test_each_form_of_an_import_is_found(source: str, found: list[str]) -> None:
    assert imported_tests(source) == found


def test_no_module_imports_a_test() -> None:
    suspect = re.compile(r"^ *(from|import) .*\btest_|^ +test_\w+( as \w+)?,", re.MULTILINE)
    found = [
        f"{path.relative_to(ROOT)}: {name}"
        for folder in ("tests", "bench", "demo")
        for path in sorted((ROOT / folder).rglob("*.py"))
        if suspect.search(source := path.read_text("utf-8", errors="replace"))
        for name in imported_tests(source)
    ]
    assert not found, "Move what these files import into a helper module, or a fixture into conftest.py."
