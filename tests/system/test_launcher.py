"""What the launcher's commands say when they cannot do what was asked: what is wrong, and what to do."""

import re
import socket
import sys
from pathlib import Path

import pytest

from demo import __main__ as demo
from demo import own_course
from demo.__main__ import main
from demo.classroom import load_accounts
from lms_cluster.dev_cluster import commands
from lms_cluster.dev_cluster.cluster import ClusterError, LocalCluster
from lms_cluster.dev_cluster.process import Process


def test_a_broken_configuration_is_named_with_its_place(tmp_path: Path) -> None:
    LocalCluster.create(tmp_path, node_count=3)
    path = tmp_path / "cluster.toml"
    path.write_text(path.read_text().replace('time_zone = "UTC"', 'time_zone = "Mars/Olympus"'))
    with pytest.raises(ClusterError, match=r"cluster\.toml: time_zone: 'Mars/Olympus'"):
        LocalCluster.open(tmp_path)


def test_what_is_left_of_a_cluster_is_not_made_into_another(tmp_path: Path) -> None:
    secret = LocalCluster.create(tmp_path, node_count=3).config.secret_file
    before = secret.read_text()
    (tmp_path / "cluster.toml").unlink()
    with pytest.raises(ClusterError, match=r"cluster\.toml is gone.*move the folder away"):
        LocalCluster.create(tmp_path, node_count=5)
    assert secret.read_text() == before
    assert not (tmp_path / "cluster.toml").exists()


def test_a_chat_needs_a_cluster_that_runs(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(demo, "HOME", tmp_path)
    with pytest.raises(ClusterError, match=r"no classroom here yet.*homeroom new"):
        demo.open_chat(None)
    LocalCluster.create(tmp_path, node_count=3)
    with pytest.raises(ClusterError, match=r"No node runs.*homeroom up"):
        demo.open_chat(None)


def test_a_demo_user_needs_the_demo_course(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(demo, "HOME", tmp_path)
    monkeypatch.setattr(LocalCluster, "require_running", lambda cluster: None)
    LocalCluster.create(tmp_path, node_count=3)
    with pytest.raises(ClusterError, match=r"(?s)without the users of the demo.*homeroom demo"):
        demo.open_chat("amara")


def test_the_demo_names_three_things_to_try_for_each_role(tmp_path: Path, capsys) -> None:
    demo.print_welcome(load_accounts(tmp_path), None)
    offers = re.findall(r"As the (\w+) \(.* chat (\w+)\), try:\n(?:  .+\n){3}\n", capsys.readouterr().out)
    assert offers == [("student", "amara"), ("instructor", "okonkwo"), ("administrator", "admin")]


@pytest.mark.parametrize(
    ("lost", "words", "said"),
    [
        ("cluster.secret", "status", r"cluster\.secret: the cluster's secret cannot be read"),
        ("run", "logs", r"There are no logs yet.*homeroom up"),
        ("run", "kill tutor", r"^tutor does not run"),
        ("run", "add tutor", r"^tutor has another meaning"),
        ("run", "add leader", r"^leader has another meaning"),
        ("run", "roll", r"No node runs.*homeroom up"),
        ("run", "kill n9", r"There is no node n9\. Nodes: n1, n2, n3\."),
    ],
)
def test_what_the_launcher_lacks_is_said_in_a_sentence(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, lost: str, words: str, said: str
) -> None:
    monkeypatch.setattr(commands, "HOME", tmp_path)
    monkeypatch.setattr(sys, "argv", ["homeroom", *words.split()])
    LocalCluster.create(tmp_path, node_count=3)
    (tmp_path / lost).unlink(missing_ok=True)
    with pytest.raises(SystemExit, match=said):
        main()


def test_down_reports_a_server_that_it_could_not_stop(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(commands, "HOME", tmp_path)
    monkeypatch.setattr(sys, "argv", ["homeroom", "down"])
    host, port = LocalCluster.create(tmp_path, node_count=1).address("n1").split(":")
    with socket.create_server((host, int(port))), pytest.raises(SystemExit, match="n1 still answers"):
        main()
    main()


def test_a_folder_that_is_a_file_is_said_in_a_sentence(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "home").touch()
    monkeypatch.setattr(commands, "HOME", tmp_path / "home")
    monkeypatch.setattr(sys, "argv", ["homeroom", "up"])
    with pytest.raises(SystemExit, match="File exists"):
        main()


def test_the_chat_passes_on_the_options_for_scripts(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(demo, "HOME", tmp_path)
    monkeypatch.setattr(LocalCluster, "require_running", lambda cluster: None)
    monkeypatch.setattr("os.execv", lambda program, words: sys.exit(" ".join(words)))
    monkeypatch.setattr(sys, "argv", ["homeroom", "chat", "--user", "ada", "--json", "--strict"])
    LocalCluster.create(tmp_path, node_count=1)
    with pytest.raises(SystemExit, match=r"bot console .* --json --strict --user ada$"):
        main()


def test_down_stops_the_processes_although_the_configuration_has_an_error(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(commands, "HOME", tmp_path)
    monkeypatch.setattr(sys, "argv", ["homeroom", "down"])
    (tmp_path / "cluster.toml").write_text("title = Soil")
    waiting = Process("n1", "timeit", ("import signal; signal.pause()",), tmp_path / "run")
    waiting.start()
    try:
        assert waiting.pid()
        with pytest.raises(SystemExit, match=r"^Stopped, but .*line 1"):
            main()
        assert waiting.pid() is None
    finally:
        waiting.kill()


def test_up_uses_the_time_zone_of_the_machine(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(commands, "HOME", tmp_path)
    monkeypatch.setattr(LocalCluster, "start", lambda cluster: sys.exit(cluster.config.time_zone.key))
    monkeypatch.setattr(sys, "argv", ["homeroom", "up", "--nodes", "1"])
    monkeypatch.setattr("os.environ", {"TZ": "Asia/Tokyo"})
    with pytest.raises(SystemExit, match="Asia/Tokyo"):
        main()


@pytest.mark.parametrize(
    ("has_users", "said", "title"), [(True, "already have a course", "Homeroom"), (False, "--user", "Rain")]
)
def test_new_changes_the_title_only_until_the_classroom_has_users(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, has_users: bool, said: str, title: str
) -> None:
    monkeypatch.setattr(demo, "HOME", tmp_path)
    monkeypatch.setattr(LocalCluster, "start", lambda cluster: None)
    monkeypatch.setattr(own_course, "has_users", lambda cluster: has_users)
    monkeypatch.setattr("os.execv", lambda program, words: sys.exit("the chat opens"))
    LocalCluster.create(tmp_path, node_count=1)
    for typed in ("Soil", "Rain"):
        monkeypatch.setattr(sys, "argv", ["homeroom", "new", "--title", typed])
        with pytest.raises(SystemExit, match=said):
            main()
    assert LocalCluster.open(tmp_path).config.title == title


def test_the_web_chat_keeps_its_address_unless_its_port_is_taken(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    def homeroom(*words: str) -> str:
        monkeypatch.setattr(sys, "argv", ["homeroom", *words])
        main()
        return capfd.readouterr().out

    monkeypatch.setattr(commands, "HOME", tmp_path)
    for without_nodes in ("start", "wait_in_contact"):
        monkeypatch.setattr(LocalCluster, without_nodes, lambda cluster: None)
    web, public = LocalCluster.create(tmp_path, node_count=1).web, "https://class.example.org/soils/"
    assert "web chat" not in homeroom("up")
    try:
        monkeypatch.setenv("HOMEROOM_WEB_URL", public)
        assert f"web chat: {public}, through" in homeroom("restart", "web")
        monkeypatch.delenv("HOMEROOM_WEB_URL")
        address = web.address()
        assert "killed web" in homeroom("kill", "web")
        assert "web chat: stopped" in homeroom("status")
        assert f"web chat: {address}" in homeroom("up")
        assert f"the web chat is at {public}" in homeroom("logs", "web")
        homeroom("down")
        assert web.process.pid() is None
        with socket.create_server(("127.0.0.1", address.port)):
            assert "another program listens" in homeroom("up")
            assert web.start("").port != address.port
    finally:
        web.process.kill()
