"""Which files of an assignment's tests pytest runs."""

import re
from typing import Final

PYTEST_FILE: Final = re.compile(r"tests?_(.*)\.py|(.*)_tests?\.py|tests\.py")
"""pytest's own names, and their plurals, which are common with unittest. A group has the rest of the name."""
PYTEST_SETTINGS: Final = frozenset(
    {"pytest.ini", ".pytest.ini", "pytest.toml", ".pytest.toml", "pyproject.toml", "tox.ini", "setup.cfg"}
)
