"""The decisions of `lmsctl install` and `upgrade`. TESTING.md says how to try them on real servers."""

import os
import socket
import sqlite3
import subprocess
import sys
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

import pytest

from lms_cluster.config import load_config
from lms_cluster.lmsctl.check import check_restart
from lms_cluster.lmsctl.deploy import busy_times, service_files, upgrade
from lms_cluster.lmsctl.deploy.machines import Machine, plan
from lms_cluster.lmsctl.errors import CommandFailed
from lms_cluster.lmsctl.new_cluster import write_folder
from lms_cluster.lmsctl.one_server import command, requirements
from lms_cluster.node.data_dir import restore_node
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.quizzes.quizzing import CLOSES
from tests.lms_cluster.classroom.quizzes.timed import publish, start

pytestmark = pytest.mark.slow


@pytest.fixture
def folder(tmp_path):
    nodes = [f"--node=n{number}=127.0.0.{number}" for number in (1, 2, 3)]
    others = "--title=T --tutor=127.0.0.3 --web=127.0.0.1 --url=https://a.example --acme"
    write_folder(tmp_path / "cluster", [*nodes, *others.split()])
    return tmp_path / "cluster"


def test_a_host_name_can_be_pasted_but_carries_nothing_into_nginx():
    assert requirements.host_name("https://Class.Example.org/") == "class.example.org"
    for wrong in (
        "class",
        "127.0.0.1",
        "a.org; root /",
        "a.org/soils",
        "-a.org",
        "a.org:8443",
        "a." * 126 + "org",
    ):
        with pytest.raises(CommandFailed, match="expected a host name"):
            requirements.host_name(wrong)


@pytest.mark.parametrize("is_ours", [True, False])
def test_all_obstacles_are_named_at_once(monkeypatch, is_ours):
    monkeypatch.setattr(requirements, "MEMORY_GB", 10**6)
    monkeypatch.setattr(requirements, "DISK_GB", 10**9)
    monkeypatch.setattr(requirements, "_is_running", lambda _service: is_ours)
    with socket.create_server(("127.0.0.1", 0)) as other:
        ports = {other.getsockname()[1]: "nginx"}
        text = " ".join(requirements.obstacles("localhost", ports, is_installed=False))
    assert [words in text for words in ("DNS", "uses port", "memory", "disk")] == [
        False,
        not is_ours,
        True,
        True,
    ]


def test_the_server_is_checked_without_any_installed_package():
    words = [sys.executable, "-S", "-m", requirements.__name__, "class"]
    done = subprocess.run(words, cwd=Path(__file__).parents[2], capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (
        1,
        "lmsctl: expected a host name such as class.example.org, got 'class'\n",
    )


def test_ctrl_c_while_lmsctl_loads_prints_no_traceback():
    program = """import sys, lms_cluster.lmsctl
def interrupt(event, arguments):
    if event == "import" and arguments[0] == "grpc":
        raise KeyboardInterrupt
sys.addaudithook(interrupt)
lms_cluster.lmsctl.main()"""
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (130, "")


def test_only_a_leader_without_users_lets_the_setup_page_replace_the_web_chat():
    view = lms.GetClusterStatusResponse
    assert command.has_users({"n1": None, "n2": view(users=200)})
    assert not command.has_users({"n1": None, "n2": view(role=lms.NODE_ROLE_LEADER)})
    with pytest.raises(CommandFailed, match="no node leads"):
        command.has_users({"n1": None, "n2": view()})


def test_no_new_course_begins_beside_the_backups_of_an_earlier_one(tmp_path):
    command.refuse_earlier_course(tmp_path / "homeroom")
    (tmp_path / "homeroom-backups/classroom-20260101-000000").mkdir(parents=True)
    with pytest.raises(CommandFailed, match="has backups"):
        command.refuse_earlier_course(tmp_path / "homeroom")


def test_a_wrong_key_replaces_no_certificate(folder):
    chain, key, stored = folder / "tls/n1.crt", folder / "tls/n1.key", folder / "privkey.pem"
    command.store_certificate(folder, "127.0.0.1", chain, key)
    with pytest.raises(CommandFailed, match="must be the key of"):
        command.store_certificate(folder, "127.0.0.1", chain, folder / "tls/n2.key")
    assert (stored.read_bytes(), stored.stat().st_mode & 0o777) == (key.read_bytes(), 0o600)


def test_an_upgrade_brings_new_lines_and_keeps_the_operators_edits(folder):
    def replace(file, old, new):
        assert old in file.read_text()
        file.write_text(file.read_text().replace(old, new))

    merged, conflicting, nginx = (
        folder / name for name in ("homeroom-web.service", "homeroom-tutor.service", "nginx.conf")
    )
    current = {file: file.read_text() for file in (merged, conflicting, nginx)}
    replace(merged, "RestartSec=2", "RestartSec=9")
    replace(conflicting, "RestartSec=2", "RestartSec=9")
    replace(nginx, "101m", "11m")
    installed = [f"{file.name}:{line}" for file in current for line in file.read_text().splitlines()]
    replace(merged, "65536", "99999")
    replace(conflicting, "RestartSec=9", "RestartSec=7")
    for _attempt in range(2):
        (new_file,) = service_files.update(folder, installed)
        assert (new_file.read_text(), nginx.read_text()) == (current[conflicting], current[nginx])
        assert merged.read_text() == current[merged].replace("65536", "99999")
        assert "RestartSec=7" in conflicting.read_text()


STOPPED = [f"stopped homeroom-node@n{number}" for number in (1, 2, 3)]


@dataclass
class NotingRemote:
    machine: Machine
    steps: list[str]
    progress: list[str]
    failing: str
    check: str = "HOMEROOM OK - a restart of n1 need not wait for another node"

    def announce(self, doing):
        pass

    def run(self, step, *arguments):
        if step == "start_node":
            self.steps.append(f"start-{arguments[-1].rpartition('@')[2]}")
        if step in ("backup", "upgrade"):
            self.steps.append(arguments[-1].rpartition("@")[2] if step == "upgrade" else step)
            if self.steps[-1] == self.failing:
                raise CommandFailed("unhealthy")
        outputs = {"name_backup": ["/the/backup"], "service_files": ["homeroom-tutor.service:Earlier"]}
        return {"progress": self.progress, "check_restart": [self.check], **outputs}.get(step, [])


@pytest.mark.parametrize(
    ("progress", "expected"),
    [
        ([], "backup n1 n2 n3 homeroom-tutor homeroom-backup.timer homeroom-web nginx"),
        ([], "backup n1 n2"),
        (["begun", "upgraded homeroom-node@n2", "stopped homeroom-node@n3"], "n3 n2 n1"),
        (["backed up", *STOPPED], "start-n1 start-n2 start-n3 n1 n2 n3"),
        (["begun", "upgraded homeroom-node@n1", *STOPPED[1:]], "start-n1 start-n2 start-n3 n2 n3 n1"),
    ],
)
def test_an_upgrade_keeps_its_order_and_ends_at_the_first_failure(folder, progress, expected):
    steps = []
    remotes = [NotingRemote(machine, steps, progress, expected.split()[-1]) for machine in plan(folder)]
    with pytest.raises(CommandFailed, match=r"(?s)unhealthy.*To go on.*To go back.*/the/backup"):
        upgrade.change_to("1.0", remotes, folder)
    assert steps == expected.split()


def test_running_nodes_that_are_too_old_get_a_backup_and_no_other_change(folder):
    state, line = check_restart({"n2": lms.GetClusterStatusResponse(rules_version=14)}, "n1")
    steps, before = [], set(folder.iterdir())
    remotes = [NotingRemote(each, steps, [], "", f"HOMEROOM {state.name} - {line}") for each in plan(folder)]
    with pytest.raises(CommandFailed, match=r"(?s)^a rolling .* 0\.9\.0.* n2\..* stop 'homeroom-node@\*'"):
        upgrade.change_to("1.0", remotes, folder)
    assert (steps, set(folder.iterdir())) == (["backup"], before)


def test_stopped_nodes_are_not_upgraded_without_a_backup(folder):
    steps = []
    with pytest.raises(CommandFailed, match=r"no backup can be made\. Start the nodes"):
        upgrade.change_to("1.0", [NotingRemote(each, steps, STOPPED, "") for each in plan(folder)], folder)
    assert not steps


def test_a_stopped_upgrade_keeps_the_earlier_units_of_services_that_it_has_not_reached(folder):
    (folder / "homeroom-tutor.service").write_text("Earlier\n")
    for _attempt in range(2):
        with pytest.raises(CommandFailed, match="unhealthy"):
            upgrade.change_to("1.0", [NotingRemote(each, [], [], "n1") for each in plan(folder)], folder)
    assert "ExecStart" in (folder / "homeroom-tutor.service").read_text()
    assert (folder / "before-1.0/homeroom-tutor.service").read_text() == "Earlier\n"


def test_a_running_exam_and_a_near_deadline_are_found(course, tmp_path):
    publish(course, title="Exam")
    with closing(sqlite3.connect(tmp_path / "classroom.db")) as database:
        for _event, dates in busy_times._DATES:  # `warnings` would skip a renamed table
            database.execute(dates)
        assert not list(busy_times.warnings(database, CLOSES - 3 * 3_600_000))
        start(course, "ann")
        assert list(busy_times.warnings(database, course.now_ms)) == [
            "'Exam' is being written with a time limit, by 1 of the students",
            "'Exam' is due in 60 min",
        ]
        assert list(busy_times.warnings(database, CLOSES - 600_000)) == ["'Exam' is due in 10 min"]
        database.execute("UPDATE assignment SET reviews_until_ms = 60000, ratings_due_ms = 120000")
        assert list(busy_times.warnings(database, 0))[-2:] == [
            "'Exam' ends its peer review in 1 min",
            "'Exam' ends its ratings of teammates in 2 min",
        ]


@pytest.mark.skipif(os.geteuid() != 0, reason="needs root")
def test_a_restore_as_root_leaves_its_files_to_the_nodes_user(course, tmp_path):
    write_folder(tmp_path / "one", ["--title=T", "--node=n1=127.0.0.1", "--tutor=127.0.0.1", "--data=data"])
    config, data = load_config(tmp_path / "one/cluster.toml"), tmp_path / "one/data"
    os.chown(config.secret_file, 4321, -1)
    course.classroom.write_snapshot(tmp_path / "backup.db")
    restore_node(config, "n1", tmp_path / "backup.db")
    assert {path.stat().st_uid for path in (data, data / "n1/classroom.db", *data.rglob("*"))} == {4321}
