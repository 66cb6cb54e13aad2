"""The operator adds Python packages. A script stands in for Python and pip."""

import sys
from pathlib import Path

import pytest

from lms_cluster.runner.packages import NotInstalled, add_packages

PROGRAM = """#!/bin/sh
if [ "$2" = venv ]; then mkdir -p "$3/bin" && cp "$0" "$3/bin/pip"; exit; fi
case "$*" in *mistyped*) exit 1 ;; esac
printf '%s\\n' "$@" >>"${0%/*}/installed"
"""


def test_a_failure_leaves_the_environment_as_it_was(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    python, folder = tmp_path / "python", tmp_path / "packages"
    python.write_text(PROGRAM)
    python.chmod(0o755)
    monkeypatch.setattr(sys, "executable", str(python))
    with pytest.raises(NotInstalled):
        add_packages(folder, ["mistyped"])
    assert not folder.exists()
    add_packages(folder, ["pandas==2.2.3"])
    with pytest.raises(NotInstalled):
        add_packages(folder, ["mistyped"])
    assert {"pytest", "numpy", "pandas==2.2.3"} < set((folder / "bin/installed").read_text().split())
