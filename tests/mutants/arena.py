"""Runs the tests against each mutant in a copy of the source tree."""

import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from tests.mutants.mutant import Mutant

ROOT: Final = Path(__file__).parents[2]
COPIED: Final = (
    "raft",
    "documents",
    "storage",
    "protos",
    "lms_cluster",
    "bot",
    "demo",
    "tutor",
    "tests",
    "pyproject.toml",
)
SECONDS_MAX: Final = 900
"""For one run of pytest. Each test has the usual time limit, so a busy machine does not fail it."""

PROFILES: Final = {
    "lms_cluster/classroom/": ("tests/cards",),
    "lms_cluster/node/": ("tests/accounts",),
    "storage/": ("tests/storage", "tests/raft/core"),
    "raft/runtime/": ("tests/raft/runtime", "tests/raft/core", "tests/simulation"),
    "raft/core/": ("tests/raft/core", "tests/raft/interaction", "tests/simulation"),
}
"""The tests that must detect a mutant, by its location. Those that simulate time are preferred, because
others may fail on a busy machine without detecting anything."""


@dataclass(frozen=True, slots=True)
class Verdict:
    """`killer` is the failed test, or the path that hung, or None if all tests passed. `is_sound`: it passes
    without the mutant."""

    killer: str | None
    is_sound: bool
    seconds: float


class Arena:
    def __init__(self, root: Path) -> None:
        self._root = root

    @classmethod
    @contextmanager
    def open(cls) -> Iterator[Arena]:
        with tempfile.TemporaryDirectory(prefix="mutants-") as folder:
            for name in COPIED:
                source, target = ROOT / name, Path(folder) / name
                if source.is_dir():
                    # The bytecode saves most of a run's time. Other processes may be writing some of it.
                    shutil.copytree(source, target, ignore=shutil.ignore_patterns("*.pyc.*"))
                else:
                    shutil.copy(source, target)
            yield cls(Path(folder))

    def test(self, mutant: Mutant) -> Verdict:
        """Raises DoesNotApply."""
        began = time.monotonic()
        mutated = mutant.applied_to(self._root)
        file = self._root / mutant.file
        original = file.read_text()
        profile = next(PROFILES[place] for place in PROFILES if mutant.file.startswith(place))
        file.write_text(mutated)
        try:
            failures = map(self._first_failure, [mutant.first, *profile])
            killer = next((failure for failure in failures if failure is not None), None)
        finally:
            file.write_text(original)
        is_sound = killer is None or self._first_failure(killer) is None
        return Verdict(killer, is_sound, time.monotonic() - began)

    def _first_failure(self, path: str) -> str | None:
        arguments = ["-x", "-q", "--tb=no", "-p", "no:cacheprovider", path]
        # Python identifies cached bytecode by the time and size of its source, which may be the same for two
        # mutants.
        environment = {**os.environ, "PYTHONDONTWRITEBYTECODE": "1"}
        try:
            done = subprocess.run(
                [sys.executable, "-m", "pytest", *arguments],
                cwd=self._root,
                env=environment,
                capture_output=True,
                text=True,
                timeout=SECONDS_MAX,
                check=False,
            )
        except subprocess.TimeoutExpired:
            return path
        if done.returncode == 0:
            return None
        failed = re.search(r"^(?:FAILED|ERROR) (.+?)(?: - |$)", done.stdout, re.MULTILINE)
        return failed[1] if failed else path
