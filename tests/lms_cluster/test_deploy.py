"""`lmsctl deploy`. Its steps run with stand-ins for the programs that would change the machine."""

import hashlib
import shutil
import subprocess
from contextlib import nullcontext
from functools import partial
from pathlib import Path

import pytest

from lms_cluster.classroom.rules_versions import PREVIOUS_RULES_VERSION
from lms_cluster.lmsctl.check import State, check_restart
from lms_cluster.lmsctl.deploy import remote
from lms_cluster.lmsctl.deploy.command import refuse_losses
from lms_cluster.lmsctl.deploy.machines import File, Machine, plan
from lms_cluster.lmsctl.errors import CommandFailed
from protos import lms_pb2 as lms
from storage.files import LOG_FILE, STATE_FILE
from tests.lms_cluster.operating import NODES, output_of, prepare

pytestmark = pytest.mark.slow

PROGRAMS = ("homeroom-node", "homeroom-tutor", "homeroom-bot", "homeroom-runner", "homeroom", "lmsctl")
TABLES = """
[sign_in]
name = "Example"
issuer = "https://login.example.edu"
client_id = "homeroom"
secret_file = "sign-in.secret"
match = "username"

[mail]
server = "smtp.example.org:587"
from = "class@example.org"
user = "class"
password_file = "mail.password"
ca_file = "/etc/ssl/campus.pem"

[model_server]
url = "https://llm.example.edu"
model = "large"
key_file = "model.key"
"""


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    folder = tmp_path / "cluster"
    prepare(
        monkeypatch, folder, *NODES, "--web", "10.0.0.1", "--web", "10.0.0.7", "--url", "https://a.example"
    )
    with (folder / "cluster.toml").open("a") as file:
        file.write(TABLES)
    for name in ("sign-in.secret", "mail.password", "model.key", "unrelated.secret"):
        (folder / name).write_text("secret")
    shutil.copy(folder / "tls/runner.crt", folder / "fullchain.pem")
    shutil.copy(folder / "tls/runner.key", folder / "privkey.pem")
    return folder


def test_each_machine_gets_only_its_own_keys_and_services(folder: Path) -> None:
    machines = plan(folder)
    public = (".crt", ".service", ".timer", ".toml", ".conf", ".env", "fullchain.pem")
    keys = {
        machine.host: [file for path, file in machine.files.items() if not path.endswith(public)]
        for machine in machines
    }
    of_nodes = {"cluster.secret", "sign-in.secret", "mail.password", "client.key"}
    assert {host: {file.source.name for file in files} for host, files in keys.items()} == {
        "10.0.0.1": {*of_nodes, "n1.key", "privkey.pem"},
        "10.0.0.2": {*of_nodes, "n2.key"},
        "fd00::3": {*of_nodes, "n3.key"},
        "10.0.0.9": {"tutor.key", "model.key"},
        "10.0.0.7": {"client.key", "privkey.pem"},
    }
    assert {file.mode for files in keys.values() for file in files} == {"600"}
    assert [list(machine.services) for machine in machines] == [
        ["homeroom-node@n1", "homeroom-backup.timer", "homeroom-web", "nginx"],
        ["homeroom-node@n2"],
        ["homeroom-node@n3"],
        ["homeroom-tutor"],
        ["homeroom-web", "nginx"],
    ]


def test_only_the_nodes_get_the_client_secret_for_mail(folder: Path) -> None:
    file = folder / "cluster.toml"
    oauth = 'token_url = "https://a.example/token"\nclient_id = "a"\nsecret_file = "mail.secret"'
    file.write_text(file.read_text().replace('password_file = "mail.password"', oauth))
    (folder / "mail.secret").write_text("secret")
    given = [machine.files.get("/etc/homeroom/mail.secret") for machine in plan(folder)]
    assert given == [File(folder / "mail.secret", "homeroom", "600")] * 3 + [None] * 2


@pytest.mark.parametrize(
    ("name", "old", "new", "why"),
    [
        ("mail.password", "secret", "", "missing or empty: .*mail.password"),
        ("cluster.toml", '"n2"', '"n4"', "missing or empty: .*n4.crt"),
        ("cluster.toml", "mail.password", "../cluster-ca.key", "is outside of"),
        ("cluster.toml", "/var/lib/homeroom/n2", "n2", "must be in /var/lib/homeroom"),
        ("privkey.pem", "PRIVATE", "PUBLIC", "must be the key of"),
        ("deploy.toml", ":8080", "", "host:port"),
    ],
)
def test_a_mistake_is_found_before_any_connection(
    folder: Path, name: str, old: str, new: str, why: str
) -> None:
    (folder / name).write_text((folder / name).read_text().replace(old, new))
    with pytest.raises(CommandFailed, match=why):
        plan(folder)


@pytest.fixture
def server(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> remote.Remote:
    """A machine in `tmp_path`, whose sudo needs a password. Its settings are older than the operator's."""
    if not shutil.which("sha256sum"):
        pytest.skip("needs the tools of Linux")
    programs = {
        "ssh": f'echo "$@" >>"{tmp_path}/commands"; exec sh -c "${{@: -1}}"',
        "sudo": '[ "$1" = -kS ] && read -r line && [ "$line" = "hush sudo" ] && exec "${@:4}"',
        "systemctl": f'echo "$@" >>"{tmp_path}/services"',
        "runuser": f'cat "{tmp_path}/check"; grep -q OK "{tmp_path}/check"',
        "id": "echo 1000",
    }
    for name, script in programs.items():
        (tmp_path / name).write_text(f"#!/bin/bash\n{script}\n")
        (tmp_path / name).chmod(0o755)
    (tmp_path / "temporary").mkdir()
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    monkeypatch.setenv("TMPDIR", str(tmp_path / "temporary"))
    monkeypatch.setattr(remote.getpass, "getpass", lambda _: "hush sudo")
    monkeypatch.setattr(remote, "CHECKSUMS", str(tmp_path / "checksums"))
    monkeypatch.setattr(remote, "SETTINGS", str(tmp_path))
    source, secret, settings = (tmp_path / name for name in ("source", "secret", "it's settings"))
    source.write_text("hush")
    secret.write_text("hush")
    settings.write_text("earlier")
    (tmp_path / "checksums").write_text(f"{hashlib.sha256(b'earlier').hexdigest()}  {settings}\n")
    files = {str(each): File(source) for each in (secret, settings)}
    here = str(tmp_path)
    return remote.connect(Machine("server.invalid", here, here, files, {"n1": here}, secret_file=str(secret)))


def test_secrets_reach_no_command_line_and_leave_no_copy(server: remote.Remote, tmp_path: Path) -> None:
    assert server.run("inspect") == ["ours"]
    assert "hush" not in (tmp_path / "commands").read_text()
    assert not list((tmp_path / "temporary").iterdir())


@pytest.mark.parametrize(
    ("name", "why"),
    [(STATE_FILE, "already has a classroom"), ("secret", "another cluster"), ("it's settings", "has edited")],
)
def test_nothing_on_a_machine_is_lost(server: remote.Remote, tmp_path: Path, name: str, why: str) -> None:
    (tmp_path / name).write_text("its own")
    with pytest.raises(CommandFailed, match=why):
        refuse_losses({"empty": [], "server": server.run("inspect")}, tmp_path, is_new=True)


@pytest.mark.parametrize(("name", "is_new"), [(LOG_FILE, True), (STATE_FILE, False)])
def test_a_deployment_can_be_repeated(server: remote.Remote, tmp_path: Path, name: str, is_new: bool) -> None:
    (tmp_path / name).touch()
    refuse_losses({"server": server.run("inspect")}, tmp_path, is_new=is_new)


@pytest.mark.parametrize(
    ("nodes", "waits"),
    [
        ("up leads up", False),
        ("up leads down", True),
        ("leads up unsynced", True),
        ("down leads up", False),
        ("up down down", False),
        ("leads", False),
        ("up leads", False),
        ("up leads up up down", False),
        ("up leads up down down", True),
    ],
)
def test_a_restart_waits_for_the_nodes_that_the_majority_needs(nodes: str, waits: bool) -> None:
    states = {f"n{number}": state for number, state in enumerate(nodes.split(), 1)}
    view = partial(lms.GetClusterStatusResponse, rules_version=PREVIOUS_RULES_VERSION)
    views = {
        "up": view(),
        "down": None,
        "leads": view(role=lms.NODE_ROLE_LEADER, membership={"voters": list(states)}),
        "unsynced": view(problems=[lms.Problem(kind="unsynced")]),
    }
    state, _ = check_restart({node: views[each] for node, each in states.items()}, "n1")
    assert state is (State.WARNING if waits else State.OK)


@pytest.mark.parametrize("state", State)
def test_no_node_restarts_after_that_warning(
    server: remote.Remote, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, state: State
) -> None:
    (tmp_path / "steps.sh").write_text(
        remote.STEPS.read_text().replace("START_SECONDS=120", "START_SECONDS=0")
    )
    monkeypatch.setattr(remote, "STEPS", tmp_path / "steps.sh")
    (tmp_path / "check").write_text(f"HOMEROOM {state.name} - why")
    server.machine.services["homeroom-node@n1"] = ""
    with pytest.raises(CommandFailed) if state is State.WARNING else nullcontext():
        server.run("start")
    assert ("restart homeroom-node@n1" in (tmp_path / "services").read_text()) == (state is not State.WARNING)


def test_an_upgrade_deletes_only_its_own_unused_releases(server: remote.Remote, tmp_path: Path) -> None:
    server.machine.programs = str(tmp_path / "bin")
    (tmp_path / "bin").mkdir()
    (tmp_path / "releases/other-software").mkdir(parents=True)
    for release in ("1", "2", "3"):
        (folder := tmp_path / "releases" / release / "bin").mkdir(parents=True)
        for name in PROGRAMS:
            (folder / name).touch()
        server.run("finish", release)
    assert {each.name for each in (tmp_path / "releases").iterdir()} == {"2", "3", "other-software"}
    assert (tmp_path / "previous/bin/lmsctl").resolve() == tmp_path / "releases/2/bin/lmsctl"


def test_the_first_release_stays_while_it_is_the_way_back(
    server: remote.Remote, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    steps = [tmp_path / each.name for each in remote.FURTHER_STEPS]
    for copy, original in zip(steps, remote.FURTHER_STEPS, strict=True):
        copy.write_text(original.read_text().replace("/opt/", f"{tmp_path}/opt/"))
    monkeypatch.setattr(remote, "FURTHER_STEPS", steps)
    first = tmp_path / "opt/homeroom"
    server.machine.programs = str(first / "bin")
    for folder in (first, first / "releases/1", first / "releases/2"):
        for part in ("bin", "lib"):
            (folder / part).mkdir(parents=True)
        for name in PROGRAMS:
            (folder / "bin" / name).touch()
    (first / "releases/2").rename(tmp_path / "later")
    for _attempt in range(2):
        server.run("finish", "1")
        assert (first / "lib").exists()
    (tmp_path / "later").rename(first / "releases/2")
    server.run("finish", "2")
    assert not (first / "lib").exists() and (first / "releases/1/lib").exists()


@pytest.mark.parametrize(
    ("versions", "chosen"),
    [
        ({"a/python3": "3.13", "b/python3.15": "3.15"}, "b/python3.15"),
        ({"a/python3": "3.11", "b/python3": "3.16"}, "b/python3"),
        ({"a/python3": "3.16", "b/python3.15": "3.15"}, "b/python3.15"),
        ({"home/python3.15": "3.15", "b/python3.15": "3.15"}, "b/python3.15"),
        ({"home/python3.15": "3.15", "a/python3.15": "a link to it"}, None),
        ({"a/python3": "3.14"}, None),
    ],
)
def test_a_server_uses_a_new_python_that_its_services_can_read(tmp_path: Path, versions, chosen) -> None:
    for folder in (folders := [tmp_path / name for name in ("home", "a", "b")]):
        folder.mkdir()
    (tmp_path / "b/readlink").symlink_to(shutil.which("readlink"))
    for name, version in versions.items():
        if "link" in version:
            (tmp_path / name).symlink_to(tmp_path / "home/python3.15")
        else:
            (tmp_path / name).write_text(f"#!/bin/sh\necho Python {version}.1")
            (tmp_path / name).chmod(0o700)
    steps = remote.STEPS.with_name("python.sh").read_text().replace("/(root|home)/", f"{tmp_path}/home/")
    found = subprocess.run(
        [shutil.which("bash"), "-euc", f"{steps}\nserver_python"],
        env={"PATH": ":".join(map(str, folders))},
        capture_output=True,
        text=True,
        check=False,
    )
    assert (found.returncode, found.stdout) == ((0, f"{tmp_path / chosen}\n") if chosen else (1, ""))
    assert ("needs Python 3.15" in found.stderr) == (not chosen)


@pytest.mark.skipif(not shutil.which("shellcheck"), reason="needs shellcheck")
def test_shellcheck_accepts_the_steps() -> None:
    output_of("shellcheck", str(remote.STEPS), *map(str, remote.FURTHER_STEPS))
