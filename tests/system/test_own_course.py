"""`homeroom new`: one's own course, beside the demo."""

import json
import os
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from demo.__main__ import main
from lms_cluster.dev_cluster.classrooms import current, exists
from lms_cluster.dev_cluster.cluster import LocalCluster
from tests import programs
from tests.bot import terminal

PYTHONPATH = os.pathsep.join((str(Path(__file__).parents[2]), os.environ["PYTHONPATH"]))


class Shell:
    """An empty folder in which somebody calls homeroom."""

    def __init__(self, folder: Path) -> None:
        self.home = folder / ".homeroom"
        self._folder = folder

    def homeroom(self, *words: str, typed: str = "", **variables: str) -> str:
        """What the command printed. `typed` is its input. Raises CalledProcessError."""
        done = programs.run(
            main,
            *words,
            said=typed,
            cwd=self._folder,
            PYTHONPATH=PYTHONPATH,
            HOMEROOM_QUOTES_ONLY="1",
            **variables,
        )
        done.check_returncode()
        return done.stdout


@pytest.fixture
def shell(tmp_path: Path) -> Iterator[Shell]:
    shell = Shell(tmp_path)
    yield shell
    for folder in (shell.home, shell.home / "course"):
        if exists(folder):
            LocalCluster.open(folder).stop()


def test_a_course_of_ones_own_begins_beside_the_demo(shell: Shell) -> None:
    LocalCluster.create(shell.home, 3, "Distributed systems")
    (shell.home / "accounts.json").touch()
    said = shell.homeroom(
        *("new", "--title", "Soil science", "--user", "ada"),
        typed="/whoami\n/invite\n/teach\n:press Confirm\n",
        HOMEROOM_ADMIN_PASSWORD="correct horse battery",
    )
    assert "“Soil science” is open, and you are its administrator." in said
    assert "You can now teach" in said.partition("Teach this course, too?")[2]
    web = LocalCluster.open(shell.home / "course").web.address()
    assert f"in your browser: {web.url}\nThis address works only on this computer." in said
    assert f"In a browser: {web.url}#start=join-" in said
    assert json.loads(web.get("/api/chat"))["accounts"] == []
    assert "administrator" in said.partition("run homeroom down.")[2]
    assert current(shell.home) == shell.home / "course"
    with pytest.raises(subprocess.CalledProcessError) as failed:
        shell.homeroom("new", "--title", "Another")
    assert "You already have a course, “Soil science”" in failed.value.stderr


@pytest.mark.long
async def test_who_creates_a_course_at_a_terminal_teaches_it(
    shell: Shell, monkeypatch: pytest.MonkeyPatch
) -> None:
    LocalCluster.create(shell.home, 1)
    monkeypatch.chdir(shell.home.parent)
    monkeypatch.setenv("PYTHONPATH", PYTHONPATH)
    monkeypatch.setenv("HOMEROOM_QUOTES_ONLY", "1")
    monkeypatch.setenv("HOMEROOM_ADMIN_PASSWORD", "correct horse battery")
    monkeypatch.setattr(terminal, "PATIENCE_SECONDS", programs.SECONDS_MAX)
    async with terminal.TerminalProcess("new", "--title", "Soil", "--user", "ada", module="demo") as process:
        await process.shows("Welcome to Soil")
        await process.prompts("ada>")
        assert "Publish materials and assignments" in process.written
        assert "/teach" not in process.written


def test_a_title_that_is_refused_leaves_nothing_behind(shell: Shell) -> None:
    for _ in range(2):
        with pytest.raises(subprocess.CalledProcessError) as failed:
            shell.homeroom("new", "--title", " ", "--user", "ada", HOMEROOM_ADMIN_PASSWORD="correct horse")
        assert "title: expected a text" in failed.value.stderr


def test_a_password_that_is_refused_leaves_no_course_and_keeps_the_demo(shell: Shell) -> None:
    LocalCluster.create(shell.home, 3, "Distributed systems")
    (shell.home / "accounts.json").touch()
    with pytest.raises(subprocess.CalledProcessError) as failed:
        shell.homeroom("new", "--title", "Soil science", "--user", "ada", HOMEROOM_ADMIN_PASSWORD="short")
    assert "password" in failed.value.stderr
    assert not any((shell.home / "course").iterdir())
    assert current(shell.home) == shell.home
    assert exists(shell.home)


@pytest.mark.parametrize("given", [(), ("--title", "Soil"), ("--title", "Soil", "--user", "ada")])
def test_without_a_terminal_nothing_is_created_unless_everything_is_given(
    shell: Shell, given: tuple[str, ...]
) -> None:
    with pytest.raises(subprocess.CalledProcessError) as failed:
        shell.homeroom("new", *given)
    assert "HOMEROOM_ADMIN_PASSWORD" in failed.value.stderr
    assert not shell.home.exists()


@pytest.mark.long
def test_the_empty_classroom_of_up_becomes_ones_own_course(shell: Shell) -> None:
    LocalCluster.create(shell.home, 1)
    with pytest.raises(subprocess.CalledProcessError):
        shell.homeroom("new")
    said = shell.homeroom(
        *("new", "--title", "Soil", "--user", "ada"),
        typed="/whoami\n",
        HOMEROOM_ADMIN_PASSWORD="correct horse",
        HOMEROOM_WEB_URL="http://example.org/",
    )
    assert "“Soil” is open, and you are its administrator." in said
    # The console opens although the web chat cannot start.
    assert "The web chat did not start" in said
    assert "must begin with https" in said
    assert "Signed in as ada" in said
    assert LocalCluster.open(shell.home).web.address() is None
    assert list(LocalCluster.open(shell.home).nodes) == ["n1"]
