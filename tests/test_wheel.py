"""pip builds the wheel in an environment that has only what the build backend asks for."""

from __future__ import annotations

import subprocess
import sys

import pytest

LOAD_THE_MODEL = """
import sys
from bot.tools.build_backend import FOR_THE_MODEL

before = set(sys.modules)
from bot.understanding.current_model import load_model

load_model()
files = {name: getattr(sys.modules[name], "__file__", None) or "" for name in set(sys.modules) - before}
print(sorted({name.split(".")[0] for name in files if "site-packages" in files[name]} - {*FOR_THE_MODEL}))
"""


@pytest.mark.slow
def test_the_model_needs_only_the_packages_of_the_build() -> None:
    assert subprocess.check_output([sys.executable, "-c", LOAD_THE_MODEL], text=True, timeout=900) == "[]\n"
