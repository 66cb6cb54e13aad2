"""Which tests the arguments of a run select."""

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from tests import areas
from tests.scheduling import FIRST, LAST
from tests.tiers import SLICES, SLOW_PATHS, slice_for, too_slow

ROOT = Path(__file__).parents[1]
FILES = {
    "tests/conftest.py": "from tests.conftest import *",
    "tests/test_unit.py": """
from pytest import mark
def test_plain(): ...
@mark.slow
def test_marked(): ...
@mark.long
def test_in_first_slice(): ...
@mark.long
@mark.slow
def test_in_second_slice(): ...
""",
    "tests/test_model.py": "import pytest\npytestmark = pytest.mark.slow\ndef test_in_slow_file(): ...",
    "tests/system/test_nodes.py": """
from pytest import mark
def test_in_slow_folder(): ...
@mark.quick
def test_failover(): ...
""",
}
QUICK = {"plain", "failover"}
SLOW = {"marked", "in_slow_file", "in_slow_folder", "in_first_slice"}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        ("--durations 1 -n auto --maxprocesses 1", QUICK),
        ("-m slow", SLOW),
        ("tests", QUICK | SLOW),
        ("-m long", {"in_first_slice", "in_second_slice"}),
    ],
)
def test_the_arguments_select_a_tier(tmp_path: Path, arguments: str, expected: set[str]) -> None:
    (tmp_path / "tests/system").mkdir(parents=True)
    (tmp_path / "pyproject.toml").symlink_to(ROOT / "pyproject.toml")
    for name, text in FILES.items():
        (tmp_path / name).write_text(text)
    variables = {name: value for name, value in os.environ.items() if not name.startswith("PYTEST_")}
    variables |= {"PYTHONPATH": str(ROOT), "HOMEROOM_TEST_SLICE": "0"}
    command = [sys.executable, "-m", "pytest", "-vv", "-rp", *arguments.split()]

    output = subprocess.check_output(command, cwd=tmp_path, env=variables, text=True)

    assert set(re.findall(r"(?m)^PASSED .*::test_(\w+)", output)) == expected
    assert ("[gw0]" in output) == ("-n auto" in arguments)


def test_the_paths_that_decide_about_tiers_and_workers_exist():
    assert [path for path in (*SLOW_PATHS, *FIRST, *LAST) if not (ROOT / path).exists()] == []


def test_a_test_is_too_slow_in_comparison_with_the_others():
    usual = {f"test_{number}": 1.0 for number in range(1000)}

    assert too_slow(usual | {"slow": 60.0, "slower": 90.0, "tolerable": 20.0}) == ["slower", "slow"]
    assert too_slow({}) == []


def test_every_long_test_is_in_exactly_one_slice():
    tests = [f"test_{number}" for number in range(3 * SLICES + 5)]
    slices = [slice_for(f"{0xFBB7B968 + step:x}", tests) for step in range(SLICES)]

    assert sorted(test for each in slices for test in each) == sorted(tests)
    assert {len(each) for each in slices} == {3, 4}


TUTOR_TESTS = [f"tests/tutor/test_{number}.py" for number in range(2 * areas.SLICES + 3)]
EVERY_RUN = ["tests/tutor/test_saying_less.py", "tests/raft/test_elections.py"]


@pytest.fixture
def recorded(tmp_path: Path) -> Path:
    for name in ("tutor/answer.py", "tests/tutor/test_0.py", "raft/node.py", areas.DEPENDENCIES):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text("before")
    areas.record(tmp_path)
    return tmp_path


def files_of_run(root: Path, commit: int) -> set[str]:
    files = {*TUTOR_TESTS, *EVERY_RUN}
    return files - set(areas.left_out(root, f"{commit:x}", files))


def test_every_file_of_an_unchanged_area_is_in_exactly_one_slice(recorded: Path):
    (recorded / "raft/node.py").write_text("after")
    (recorded / "tutor/__pycache__").mkdir()
    (recorded / "tutor/__pycache__/answer.pyc").write_text("compiled")

    runs = [files_of_run(recorded, 0xFBB7B968 + step) for step in range(areas.SLICES)]

    assert sorted(file for run in runs for file in run) == sorted(TUTOR_TESTS + EVERY_RUN * areas.SLICES)


@pytest.mark.parametrize(
    "name", ["tutor/answer.py", "tutor/new.npz", "tests/tutor/test_0.py", "constraints.txt"]
)
def test_a_changed_area_runs_all_its_tests(recorded: Path, name: str):
    (recorded / name).write_text("after")

    assert files_of_run(recorded, 0) == {*TUTOR_TESTS, *EVERY_RUN}


@pytest.mark.parametrize(
    ("name", "changed"),
    [
        ("bot/core/date_reader/day_ranges.py", ["sentences", "page"]),
        ("documents/language/person_names/guesses.py", ["sentences"]),
        ("documents/language/words.py", ["sentences", "tutor"]),
    ],
)
def test_an_area_includes_the_readers_that_it_shares(recorded: Path, name: str, changed: list[str]):
    (recorded / name).parent.mkdir(parents=True)
    (recorded / name).write_text("after")

    assert [area.name for area in areas.changed(recorded)] == changed


@pytest.mark.parametrize("area", areas.AREAS, ids=lambda area: area.name)
def test_the_paths_of_an_area_exist(area: areas.Area):
    names = [file.name for path in area.tests for file in (ROOT / path).rglob("test_*.py")]

    assert [path for path in (*area.sources, *area.tests) if not any(ROOT.glob(path))] == []
    assert [start for start in area.always if not any(name.startswith(start) for name in names)] == []
