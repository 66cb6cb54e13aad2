"""Which tests a run has: the quick, the slow or the long tier."""

import re
from collections.abc import Mapping
from pathlib import Path
from statistics import fmean

import pytest

from tests.fixed_set import beyond_the_sample
from tests.scheduling import WITH_PYTORCH

SLOW_PATHS = ("tests/system/", "tests/lti/", "tests/bot/web/browser/", *WITH_PYTORCH)
"""Their tests need no mark to be slow."""
TIMES_THE_MEAN_MAX = 40
"""For the duration of a quick test. A limit in seconds would depend on the machine."""
_SLOW_FILE = re.compile(r"^pytestmark = \[?pytest\.mark\.(slow|long)\b", re.MULTILINE)


def is_quick_run(config: pytest.Config) -> bool:
    """Whether no argument selects tests. Those that do select from both tiers."""
    has_paths = config.args_source is pytest.Config.ArgsSource.ARGS
    return not (has_paths or any(config.getoption(name, None) for name in ("markexpr", "keyword", "lf")))


def has_only_slow_tests(path: Path, root: Path) -> bool:
    """Whether the text of a file shows that, without its import."""
    if not path.match("test_*.py"):
        return False
    source = path.read_text("utf-8")
    if _SLOW_FILE.search(source):
        return True
    return path.relative_to(root).as_posix().startswith(SLOW_PATHS) and "mark.quick" not in source


def add_marks(items: list[pytest.Item]) -> None:
    """Adds `long` to the further cases of a sweep, and `slow` to whatever is not quick."""
    begun = set()
    for item in items:
        if item.get_closest_marker("sweep") and not item.get_closest_marker("long"):
            test = item.nodeid.partition("[")[0]
            if test in begun:
                item.add_marker("long")
            begun.add(test)
        has_slow_path = item.nodeid.startswith(SLOW_PATHS) and not item.get_closest_marker("quick")
        if has_slow_path or item.get_closest_marker("long"):
            item.add_marker("slow")


def sample_costly_files(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Adds `long` to the tests beyond the fixed set. A run of a path or a word keeps them, since its author
    wants to see these tests."""
    expression = config.getoption("markexpr")
    has_paths = config.args_source is pytest.Config.ArgsSource.ARGS
    is_slow_tier = expression == "slow" and not (has_paths or config.getoption("keyword"))
    if not (is_slow_tier or "long" in expression):
        return
    slow = [item for item in items if item.get_closest_marker("slow") and not item.get_closest_marker("long")]
    beyond = beyond_the_sample(item.nodeid for item in slow)
    for item in slow:
        if item.nodeid in beyond:
            item.add_marker("long")


def selected(config: pytest.Config, items: list[pytest.Item]) -> list[pytest.Item]:
    """The tests from which `-m` and `-k` may select."""
    if "long" in config.getoption("markexpr"):
        return items
    left_out = "slow" if is_quick_run(config) else "long"
    return [item for item in items if not item.get_closest_marker(left_out)]


def too_slow(seconds: Mapping[str, float]) -> list[str]:
    """The tests that took too long for the quick tier, the slowest first."""
    limit = TIMES_THE_MEAN_MAX * fmean(seconds.values() or [0.0])
    return sorted((test for test in seconds if seconds[test] > limit), key=seconds.__getitem__, reverse=True)
