"""Which tests a run has: the quick tier, the slow tier, and the slices of a commit."""

import os
import re
from collections.abc import Iterable, Mapping
from pathlib import Path
from statistics import fmean

import pytest

from tests import areas
from tests.scheduling import WITH_PYTORCH

SLOW_PATHS = ("tests/system/", "tests/bot/web/browser/", *WITH_PYTORCH)
"""Their tests need no mark to be slow."""
SLICES = 64
TIMES_THE_MEAN_MAX = 40
"""For the duration of a quick test. A limit in seconds would depend on the machine."""
_SLOW_FILE = re.compile(r"^pytestmark = \[?pytest\.mark\.slow\b", re.MULTILINE)


def slice_for(commit: str, nodeids: Iterable[str]) -> set[str]:
    """The slice of the tests that a commit's hash selects. Neighbours are in different slices, so that each
    slice has tests of many files."""
    return set(sorted(nodeids)[int(commit, 16) % SLICES :: SLICES])


def is_quick_run(config: pytest.Config) -> bool:
    """Whether no argument selects tests. Those that do select from both tiers."""
    has_paths = config.args_source is pytest.Config.ArgsSource.ARGS
    return not (has_paths or any(config.getoption(name, None) for name in ("markexpr", "keyword", "lf")))


def is_slow_run(config: pytest.Config) -> bool:
    """Whether the arguments select the slow tier, and name no tests in it."""
    has_paths = config.args_source is pytest.Config.ArgsSource.ARGS
    return config.getoption("markexpr") == "slow" and not (has_paths or config.getoption("keyword"))


def slicing_commit() -> str:
    """The hash that chooses the slices. `.ci/run` sets it."""
    return os.environ.get("HOMEROOM_TEST_SLICE", "")


def has_only_slow_tests(path: Path, root: Path) -> bool:
    """Whether the text of a file shows that, without its import."""
    if not path.match("test_*.py"):
        return False
    source = path.read_text("utf-8")
    if _SLOW_FILE.search(source):
        return True
    return path.relative_to(root).as_posix().startswith(SLOW_PATHS) and "mark.quick" not in source


def selected(config: pytest.Config, items: list[pytest.Item]) -> list[pytest.Item]:
    """Adds the marks `slow` and `in_slice`, and returns the tests from which `-m` and `-k` may select."""
    long_tests = {item.nodeid for item in items if item.get_closest_marker("long")}
    commit = slicing_commit()
    in_slice = slice_for(commit, long_tests) if commit else set()
    for item in items:
        has_slow_path = item.nodeid.startswith(SLOW_PATHS) and not item.get_closest_marker("quick")
        if has_slow_path or item.nodeid in long_tests:
            item.add_marker("slow")
        if item.nodeid in in_slice:
            item.add_marker("in_slice")
    if is_quick_run(config):
        return [item for item in items if not item.get_closest_marker("slow")]
    left_out = set() if "long" in config.getoption("markexpr") else long_tests - in_slice
    if commit and is_slow_run(config):
        files = set(areas.left_out(config.rootpath, commit, {_file(item) for item in items}))
        left_out |= {item.nodeid for item in items if _file(item) in files} - in_slice
    return [item for item in items if item.nodeid not in left_out]


def _file(item: pytest.Item) -> str:
    return item.nodeid.partition("::")[0]


def too_slow(seconds: Mapping[str, float]) -> list[str]:
    """The tests that took too long for the quick tier, the slowest first."""
    limit = TIMES_THE_MEAN_MAX * fmean(seconds.values() or [0.0])
    return sorted((test for test in seconds if seconds[test] > limit), key=seconds.__getitem__, reverse=True)
