"""Which tests the arguments of a run select."""

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from tests.fixed_set import SAMPLED, beyond_the_sample
from tests.scheduling import FIRST, LAST
from tests.tiers import SLOW_PATHS, too_slow

ROOT = Path(__file__).parents[1]
FILES = {
    "tests/conftest.py": "from tests.conftest import *",
    "tests/test_unit.py": """
from pytest import mark
def test_plain(): ...
@mark.slow
def test_marked(): ...
@mark.long
def test_measurement(): ...
@mark.slow
@mark.sweep
@mark.parametrize("form", ["pdf", "docx", "odt"])
def test_format(form): ...
""",
    "tests/test_model.py": "import pytest\npytestmark = pytest.mark.slow\ndef test_in_slow_file(): ...",
    "tests/tutor/test_costly.py": """
from pytest import mark
@mark.slow
@mark.parametrize("number", [1, 2, 3, 4])
def test_costly(number): ...
""",
    "tests/system/test_nodes.py": """
from pytest import mark
def test_in_slow_folder(): ...
@mark.quick
def test_failover(): ...
""",
}
QUICK = {"plain", "failover"}
SLOW = {"marked", "in_slow_file", "in_slow_folder", "format[pdf]", "costly[1]", "costly[2]", "costly[3]"}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        ("--durations 1 -n auto --maxprocesses 1", QUICK),
        ("-m slow", SLOW),
        ("tests", QUICK | SLOW | {"costly[4]"}),
        ("-m long", {"measurement", "format[docx]", "format[odt]", "costly[4]"}),
    ],
)
def test_the_arguments_select_a_tier(tmp_path: Path, arguments: str, expected: set[str]) -> None:
    (tmp_path / "tests/system").mkdir(parents=True)
    (tmp_path / "tests/tutor").mkdir()
    (tmp_path / "pyproject.toml").symlink_to(ROOT / "pyproject.toml")
    for name, text in FILES.items():
        (tmp_path / name).write_text(text)
    variables = {name: value for name, value in os.environ.items() if not name.startswith("PYTEST_")}
    variables |= {"PYTHONPATH": str(ROOT)}
    command = [sys.executable, "-m", "pytest", "-vv", "-rp", *arguments.split()]

    output = subprocess.check_output(command, cwd=tmp_path, env=variables, text=True)

    assert set(re.findall(r"(?m)^PASSED .*::test_(\S+)", output)) == expected
    assert ("[gw0]" in output) == ("-n auto" in arguments)


def test_the_paths_that_decide_about_tiers_and_workers_exist():
    assert [path for path in (*SLOW_PATHS, *FIRST, *LAST) if not (ROOT / path).exists()] == []


def test_the_paths_of_the_fixed_set_exist():
    paths = [path for area in SAMPLED for path in (area.path, *area.whole_paths())]
    assert [path for path in paths if not any(ROOT.glob(f"{path}*"))] == []


def test_a_file_of_secrecy_or_grades_keeps_all_its_tests():
    files = ["bot/web/test_retractions", "secrecy/test_ways", "raft/core/test_votes", "bot/web/test_zones"]
    tests = [f"tests/{file}.py::test_{number}" for file in files for number in range(4)]
    assert beyond_the_sample(tests) == {"tests/bot/web/test_zones.py::test_3"}


def test_a_test_is_too_slow_in_comparison_with_the_others():
    usual = {f"test_{number}": 1.0 for number in range(1000)}

    assert too_slow(usual | {"slow": 60.0, "slower": 90.0, "tolerable": 20.0}) == ["slower", "slow"]
    assert too_slow({}) == []
