"""What differs on macOS, with its behaviour put in the place of this system's."""

import errno
import fcntl
import os
import shutil
import subprocess
import tomllib
from dataclasses import replace
from pathlib import Path

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

from lms_cluster import config
from lms_cluster.dev_cluster import process
from lms_cluster.dev_cluster.process import Process
from storage import files
from storage.state.connection import open_database

pytestmark = pytest.mark.quick

ROOT = Path(__file__).parents[2]
F_FULLFSYNC = 51


def script(path: Path, text: str) -> Path:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o700)
    return path


@pytest.mark.parametrize("has_proc", [True, False])
@pytest.mark.parametrize("folder", ["My Courses", "Übung  (2)", "a\\b"])
def test_a_process_is_found_whatever_its_path(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, folder: str, has_proc: bool
) -> None:
    if not has_proc:
        if not Path(process.PS).exists():
            pytest.skip("ps is not installed")
        monkeypatch.setattr(process, "PROC", tmp_path / "none")
    monkeypatch.setenv("COLUMNS", "20")
    monkeypatch.setenv("LC_ALL", "C")
    (tmp_path / "waits.py").write_text("import signal; print('up', flush=True); signal.pause()")
    waits = Process("n10", "waits", (str(tmp_path / folder), "--node", "n10"), tmp_path / folder)
    waits.start({"PYTHONPATH": str(tmp_path)})
    try:
        while not waits.last_lines(1):
            assert not waits.wait(process.POLL_SECONDS)
        assert waits.pid() is not None
        assert replace(waits, arguments=(str(tmp_path / folder), "--node", "n1")).pid() is None
        assert replace(waits, arguments=(str(tmp_path / "other"), "--node", "n10")).pid() is None
    finally:
        waits.stop()


@pytest.mark.parametrize(
    ("printed", "runs"),
    [
        ("Ss   /Library/Python.app/Contents/MacOS/Python -m waits /Users/zoM-CM-+/My Course", True),
        ("?Es  (Python)", True),
        ("Z    (Python)", False),
        ("Z    <defunct>", False),
        ("S    /usr/sbin/cfprefsd agent", False),
        ("", False),
    ],
)
def test_the_ps_of_macos_is_understood(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, printed: str, runs: bool
) -> None:
    monkeypatch.setattr(process, "PROC", tmp_path / "none")
    monkeypatch.setattr(process, "PS", str(script(tmp_path / "ps", f"echo '{printed}'")))
    (tmp_path / "n1.pid").write_text(str(os.getpid()))
    assert (Process("n1", "waits", ("/Users/zoë/My Course",), tmp_path).pid() is not None) == runs


def test_the_classroom_is_flushed_to_the_drive(tmp_path: Path) -> None:
    database = open_database(tmp_path / files.STATE_FILE, read_only=False)
    assert database.execute_sql("PRAGMA fullfsync").fetchone() == (1,)
    database.close()


@pytest.mark.parametrize("folder", ["zoneinfo", "tz/2026a.1.0/zoneinfo", "zoneinfo.default"])
def test_the_time_zone_of_the_machine_is_found(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, folder: str
) -> None:
    (tmp_path / "localtime").symlink_to(tmp_path / folder / "Europe/Berlin")
    monkeypatch.setattr(config, "_ZONE_FILE", tmp_path / "localtime")
    monkeypatch.delenv("TZ", raising=False)
    assert config.local_time_zone() == "Europe/Berlin"


@pytest.mark.parametrize(
    ("failure", "calls"), [(0, ["full"]), (errno.ENOTSUP, ["full", "fsync"]), (errno.EIO, ["full", "raised"])]
)
def test_files_are_flushed_to_the_drive_if_the_file_system_can(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, failure: int, calls: list[str]
) -> None:
    seen = []

    def control(_descriptor: int, command: int) -> None:
        assert command == F_FULLFSYNC
        seen.append("full")
        if failure:
            raise OSError(failure, os.strerror(failure))

    monkeypatch.setattr(fcntl, "F_FULLFSYNC", F_FULLFSYNC, raising=False)
    monkeypatch.setattr(fcntl, "fcntl", control)
    monkeypatch.setattr(os, "fsync", lambda _descriptor: seen.append("fsync"))
    try:
        files.sync(tmp_path)
    except OSError:
        seen.append("raised")
    assert seen == calls


@pytest.mark.parametrize(
    ("system", "machine"), [("linux", "x86_64"), ("darwin", "arm64"), ("darwin", "x86_64")]
)
def test_each_dependency_has_one_exact_version_within_its_range(system: str, machine: str) -> None:
    def applying(lines: list[str]) -> list[Requirement]:
        where = {"sys_platform": system, "platform_machine": machine}
        return [each for each in map(Requirement, lines) if not each.marker or each.marker.evaluate(where)]

    pins = applying((ROOT / "constraints.txt").read_text().splitlines())
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]
    for wanted in applying(project["dependencies"]):
        ((exact,),) = [
            pin.specifier for pin in pins if canonicalize_name(pin.name) == canonicalize_name(wanted.name)
        ]
        assert exact.version in wanted.specifier, wanted


def launch(folder: Path, command: str, python: str) -> subprocess.CompletedProcess[str]:
    """Runs a copy of cluster.sh on a Mac with an Intel processor. `python` is the script in its place."""
    for name in ("pyproject.toml", "constraints.txt"):
        shutil.copy(ROOT / name, folder)
    for name in ("uname", ".venv/bin/pip", ".venv/bin/python"):
        script(folder / name, "echo Darwin x86_64" if name == "uname" else python)
    environment = {"PATH": f"{folder}:{os.environ['PATH']}", "BASH_COMPAT": "3.2"}
    launcher = shutil.copy(ROOT / "cluster.sh", folder)
    return subprocess.run([launcher, command], env=environment, capture_output=True, text=True, check=False)


def test_the_launcher_installs_once_in_a_folder_with_a_space(tmp_path: Path) -> None:
    (folder := tmp_path / "My Courses").mkdir()
    installed, started = launch(folder, "demo", 'echo "$@"').stdout.splitlines()
    assert installed.endswith("-c constraints.txt -e .")
    assert started == "-m demo demo"
    assert launch(folder, "telegram", 'echo "$@"').stdout == "-m demo telegram\n"


def test_the_launcher_says_what_cannot_be_installed(tmp_path: Path) -> None:
    tests = launch(tmp_path, "test", "echo installing")
    assert (tests.returncode, tests.stdout) == (1, "")
    assert "Macs with Intel processors" in tests.stderr
    for _ in range(2):
        failed = launch(tmp_path, "demo", "exit 1")
        assert failed.returncode == 1
        assert "The installation failed" in failed.stderr


@pytest.mark.parametrize(
    ("versions", "chosen", "is_pinned"),
    [
        ({"python3": "3.99"}, "3.99", False),
        ({"python3": "3.99", "python3.15": "3.15"}, "3.15", True),
        ({"python3": "3.9", "python3.99": "3.99"}, "3.99", False),
        ({"python3": "3.14", "python3.15": "3.15"}, "3.15", True),
        ({"python3": "3.15", "../.venv/bin/python": "3.11", "../.venv/bin/pip": "3.11"}, "3.15", True),
    ],
)
def test_the_launcher_prefers_a_python_for_which_the_pins_exist(
    tmp_path: Path, versions: dict[str, str], chosen: str, is_pinned: bool
) -> None:
    installed, started = launch_with(tmp_path, versions).stdout.splitlines()
    assert started == f"{chosen} -m demo demo"
    assert ("constraints.txt" in installed) == is_pinned


def test_the_launcher_refuses_an_older_python_and_keeps_its_environment(tmp_path: Path) -> None:
    refused = launch_with(
        tmp_path, {"python3": "3.14", "../.venv/bin/python": "3.11", "../.venv/bin/pip": "3.11"}
    )
    assert (refused.returncode, refused.stdout) == (1, "")
    assert "needs Python 3.15 or newer" in refused.stderr
    assert "3.11" in (tmp_path / ".venv/bin/python").read_text()


def test_all_files_require_the_same_python() -> None:
    version = (ROOT / ".python-version").read_text().strip()
    minor = version.removeprefix("3.")
    for name, text in {
        "pyproject.toml": f'requires-python = ">={version}"',
        "cluster.sh": f"\nMINOR={minor}\n",
        "lms_cluster/lmsctl/deploy/python.sh": f"\nSERVER_MINOR={minor}\n",
        "lms_cluster/lmsctl/templates/Dockerfile": f"FROM python:{version}-slim",
    }.items():
        assert text in (ROOT / name).read_text(), name


def launch_with(tmp_path: Path, versions: dict[str, str]) -> subprocess.CompletedProcess[str]:
    """Runs a copy of cluster.sh with only these Pythons, given by their paths from the folder on the PATH."""
    for name, version in versions.items():
        script(
            tmp_path / "bin" / name,
            f'case "$*" in --version) echo Python {version}.0 ;; '
            '"-m venv"*) mkdir -p .venv/bin; cp "$0" .venv/bin/python ;; '
            f'*) echo {version} "$@" ;; esac',
        )
    for tool in ("bash", "cat", "cksum", "cp", "cut", "dirname", "grep", "mkdir", "rm", "sort", "touch"):
        (tmp_path / "bin" / tool).symlink_to(str(shutil.which(tool)))
    for name in ("pyproject.toml", "constraints.txt", "cluster.sh"):
        shutil.copy(ROOT / name, tmp_path)
    command = [tmp_path / "cluster.sh", "demo"]
    return subprocess.run(
        command, env={"PATH": tmp_path / "bin"}, capture_output=True, text=True, check=False
    )


@pytest.mark.parametrize(
    ("log", "cause"),
    [
        ("The user requested (constraint) numpy==2.4.6", "no usable numpy==2.4.6"),
        ("ERROR: No matching distribution found for torch<3", "no usable torch<3"),
        ("Could not fetch URL x: connection error\nNo matching distribution found for lxml", "network"),
        ("Could not fetch URL x: Max retries exceeded CERTIFICATE_VERIFY_FAILED", "certificate"),
        ("OSError: [Errno 28] No space left on device", "disk is full"),
        ("ERROR: Failed building wheel for lxml", "lxml has no ready-made package"),
        ("something else", "install.log"),
    ],
)
def test_a_failed_installation_names_its_cause(tmp_path: Path, log: str, cause: str) -> None:
    failed = launch(tmp_path, "demo", f"echo '{log}' >.venv/install.log; exit 1")
    assert cause in failed.stderr
    assert ("network" in failed.stderr) == (cause == "network")
