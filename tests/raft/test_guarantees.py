"""All tests named in GUARANTEES.md exist."""

import re
from pathlib import Path

import pytest

pytestmark = pytest.mark.slow

TESTS = Path(__file__).parents[1]
ROWS = [row for row in (TESTS / "raft" / "GUARANTEES.md").read_text().splitlines() if row.startswith("| ")]
NAMED = sorted({found for row in ROWS for found in re.findall(r"`(\w+)\.(\w+)`", row)})


def test_the_table_is_read() -> None:
    assert len(NAMED) > 80


@pytest.mark.parametrize(("file", "name"), NAMED)
def test_a_named_test_exists(file: str, name: str) -> None:
    homes = list(TESTS.glob(f"**/test_{file}.py"))
    assert any(re.search(rf"^(async )?def test_{name}\(", home.read_text(), re.MULTILINE) for home in homes)


def test_no_test_of_a_known_bug_of_other_implementations_is_removed() -> None:
    text = "\n".join(path.read_text() for path in sorted(TESTS.glob("raft/core/test_mistakes_*.py")))
    assert text.count("def test_") >= 24
