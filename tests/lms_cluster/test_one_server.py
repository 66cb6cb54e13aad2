"""The commands on an installed server, and what an operator supplies for HTTPS. Small scripts stand in for
the programs that would change the machine."""

import io
import os
import re
import shutil
import subprocess
import sys
from datetime import UTC, datetime, timedelta
from pathlib import Path
from types import SimpleNamespace

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from lms_cluster.lmsctl import backups, commands
from lms_cluster.lmsctl.deploy import https, remote
from lms_cluster.lmsctl.deploy.command import inspect
from lms_cluster.lmsctl.deploy.installation import Installation
from lms_cluster.lmsctl.deploy.machines import File, plan
from lms_cluster.lmsctl.errors import CommandFailed
from lms_cluster.lmsctl.new_cluster import write_folder
from lms_cluster.lmsctl.one_server import services

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(sys.platform != "linux", reason="needs the tools of Linux"),
]

ROOT = Path(__file__).parents[2]
HOST = "class.example.org"


def script(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/bash\n{text}\n")
    path.chmod(0o755)


def write_certificate(folder: Path, name: str, days: tuple[int, int] = (-1, 9), issuer: str = "own") -> Path:
    key, now = ec.generate_private_key(ec.SECP256R1()), datetime.now(UTC)
    names = (x509.Name.from_rfc4514_string(f"CN={each}") for each in (issuer, "own"))
    times = (now + timedelta(each) for each in days)
    builder = x509.CertificateBuilder(*names, key.public_key(), 1, *times)
    signed = builder.add_extension(x509.SubjectAlternativeName([x509.DNSName(name)]), False).sign(
        key, hashes.SHA256()
    )
    pem = serialization.Encoding.PEM
    folder.mkdir(exist_ok=True)
    (folder / "privkey.pem").write_bytes(
        key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    )
    (folder / "fullchain.pem").write_bytes(signed.public_bytes(pem))
    return folder / "fullchain.pem"


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The prepared folder of a server whose /etc is in `tmp_path`."""
    folder = tmp_path / "deploy"
    options = "--title=T --node=n1=127.0.0.1:1 --tutor=127.0.0.1 --web=127.0.0.1 --local --no-tls"
    write_folder(folder, [*options.split(), f"--url=https://{HOST}/"])
    write_certificate(folder, HOST)
    script(
        tmp_path / "bin/systemctl",
        f'echo "$@" >>{tmp_path}/calls; [[ $* != *is-* ]] || grep -qx "${{@: -1}}" {tmp_path}/on',
    )
    script(tmp_path / "bin/journalctl", f'echo "$@" >>{tmp_path}/calls; cat {tmp_path}/journal')
    for name in ("on", "journal"):
        (tmp_path / name).touch()
    monkeypatch.setenv("PATH", str(tmp_path / "bin"), prepend=":")
    monkeypatch.delenv("TELEGRAM_BOT_TOKEN", raising=False)
    monkeypatch.setattr(Installation, "https_folder", str(tmp_path / "ssl"))
    monkeypatch.setattr(Installation, "nginx_file", str(tmp_path / "nginx.conf"))
    monkeypatch.setattr(remote, "CHECKSUMS", str(tmp_path / "checksums"))
    monkeypatch.setattr(remote, "SETTINGS", str(tmp_path))
    monkeypatch.setattr(services, "connect", remote.Remote)
    for name in ("INSTALLED", "OWN_SERVER_FOLDER"):
        monkeypatch.setattr(services, name, folder)
    return folder


def server(monkeypatch: pytest.MonkeyPatch, words: str, typed: str = "") -> None:
    monkeypatch.setattr(sys, "argv", ["lmsctl", "server", *words.split()])
    monkeypatch.setattr(sys, "stdin", io.StringIO(typed))
    commands.run()


def test_status_names_the_next_step_for_each_service(folder, tmp_path, monkeypatch, capsys) -> None:
    (tmp_path / "on").write_text("homeroom-web\nnginx\n")
    (folder / "deploy.toml").write_text("a mistake")
    server(monkeypatch, "status")
    said = capsys.readouterr().out
    assert "web: running" in said and "runner: off; add it with sudo ./cluster.sh runner" in said
    assert "tutor: stopped; read sudo ./cluster.sh logs tutor" in said
    assert f"after an edit, run sudo ./cluster.sh install {HOST}\n" in said
    server(monkeypatch, "logs n1")
    assert (tmp_path / "calls").read_text().endswith("--lines=100 --unit=homeroom-node@n1\n")
    with pytest.raises(SystemExit, match=r"no service n9\. Services: n1, tutor, web"):
        server(monkeypatch, "logs n9")


def test_restart_without_a_name_lists_the_services(folder, monkeypatch) -> None:
    with pytest.raises(SystemExit, match=r"name a service: n1, tutor, web, .* down, and then up"):
        server(monkeypatch, "restart")


def test_up_leaves_the_port_to_the_page_for_a_new_course(folder, tmp_path) -> None:
    (tmp_path / "on").write_text("homeroom-setup\n")
    (machine,) = plan(folder)
    machine.services = dict.fromkeys(machine.services, "")  # no port is awaited
    remote.Remote(machine).run("up")
    calls = (tmp_path / "calls").read_text()
    assert "restart homeroom-tutor" in calls and "restart homeroom-web" not in calls


@pytest.mark.parametrize(
    ("user", "owner", "becomes"), [(0, 900, [[], 90, 900]), (0, 1000, []), (0, 0, []), (900, 900, [])]
)
def test_root_writes_among_the_daily_backups_as_their_user(monkeypatch, user, owner, becomes) -> None:
    def of(uid: int) -> SimpleNamespace:
        return SimpleNamespace(stat=lambda: SimpleNamespace(st_uid=uid, st_gid=uid // 10))

    changes = []
    monkeypatch.setattr(os, "geteuid", lambda: user)
    for name in ("setgroups", "setgid", "setuid"):
        monkeypatch.setattr(os, name, changes.append)
    backups.become_owner(of(owner), of(900))
    assert changes == becomes


def test_a_runner_starts_only_with_a_sandbox_and_without_the_courses_files(folder, tmp_path) -> None:
    (machine,) = plan(folder)
    unit, token = tmp_path / "systemd/system/homeroom-runner.service", tmp_path / "homeroom-runner/token"
    machine.files[str(unit)] = machine.files["/etc/systemd/system/homeroom-runner.service"]
    machine.programs = str(tmp_path / "bin")
    without_owner = f'exec {shutil.which("install")} $(sed -E "s/-o \\S+//" <<<"$*")'
    stand_ins = {"dpkg-query": "echo installed", "id": "", "runuser": "exit 2", "install": without_owner}
    for name, text in (stand_ins | {"lmsctl": 'echo hush >"${@: -1}"'}).items():
        script(tmp_path / "bin" / name, text)
    (tmp_path / "journal").write_text('{"event": "started"}')
    with pytest.raises(CommandFailed):
        remote.Remote(machine).run("add_runner")
    assert not token.exists() and not (tmp_path / "calls").exists()

    script(tmp_path / "bin/runuser", "")
    remote.Remote(machine).run("add_runner")
    assert (token.read_text(), token.stat().st_mode & 0o777) == ("hush\n", 0o600)
    assert (tmp_path / "calls").read_text().endswith("enable --quiet homeroom-runner\n")
    assert "\nUser=homeroom-runner\n" in unit.read_text()
    hidden = Path(f"{unit}.d/shared-machine.conf").read_text().partition("InaccessiblePaths=")[2].split()
    places = "/etc/homeroom", "/etc/homeroom-deploy", "/var/lib/homeroom", "/var/lib/homeroom-bot"
    assert {f"-{place}" for place in (*places, "/var/lib/homeroom-backups")} <= set(hidden)


def test_the_first_remote_backup_is_made_by_its_service_and_a_failure_shows_its_log(folder, tmp_path, capfd):
    (machine,) = plan(folder)
    script(tmp_path / "bin/runuser", "")
    remote.Remote(machine).run("send_backup")
    assert (tmp_path / "calls").read_text() == "start homeroom-backup.service\n"
    script(tmp_path / "bin/systemctl", "exit 1")
    (tmp_path / "journal").write_text("wrong password\n")
    with pytest.raises(CommandFailed, match="send_backup"):
        remote.Remote(machine).run("send_backup")
    assert "wrong password" in capfd.readouterr().err


def test_a_token_stays_only_if_the_bot_starts_with_it(folder, tmp_path, monkeypatch, capsys) -> None:
    file, earlier = folder / "telegram.env", "TELEGRAM_BOT_TOKEN=1:old\nTELEGRAM_STANDBY=1\n"
    file.write_text(earlier)
    for typed, why in (("1:a\nPATH=/", "expected a token"), ("2:wrong\n", "has not started")):
        with pytest.raises(SystemExit, match=why):
            server(monkeypatch, "telegram", typed)
        assert file.read_text() == earlier
    (tmp_path / "journal").write_text("12:00 INFO the bot is at https://t.me/class_bot\n")
    server(monkeypatch, "telegram", "3:right\n")
    assert "The bot is at https://t.me/class_bot," in capsys.readouterr().out
    assert file.read_text() == "TELEGRAM_STANDBY=1\nTELEGRAM_BOT_TOKEN=3:right\n"
    assert file.stat().st_mode & 0o777 == 0o600
    calls = (tmp_path / "calls").read_text()
    assert calls.endswith("enable --quiet homeroom-telegram\n") and "right" not in calls


@pytest.mark.parametrize(
    ("name", "days", "why"),
    [
        ("other.example.org", (-1, 9), f"is not for {HOST}, but for other.example.org"),
        ("*.org", (-1, 9), "is not for"),
        (HOST, (-9, -1), "expired on"),
        ("*.example.org", (1, 9), "is valid only from"),
    ],
)
def test_a_certificate_that_browsers_refuse_reaches_no_server(folder, name, days, why) -> None:
    write_certificate(folder, name, days)
    with pytest.raises(CommandFailed, match=why):
        inspect([remote.Remote(each) for each in plan(folder)], folder, is_new=False)


def test_an_expired_certificate_is_no_obstacle_if_the_server_has_renewed_it(folder, tmp_path) -> None:
    write_certificate(folder, HOST, (-9, -1))
    write_certificate(tmp_path / "ssl", HOST)
    inspect([remote.Remote(each) for each in plan(folder)], folder, is_new=False)


def test_a_missing_intermediate_is_named(tmp_path, capsys) -> None:
    https.check_certificate(write_certificate(tmp_path, "*.Example.org", issuer="Campus"), HOST)
    assert "lacks the certificate of its issuer, CN=Campus" in capsys.readouterr().out


def test_an_account_binding_goes_to_the_server_and_carries_no_other_setting(folder) -> None:
    with (folder / "deploy.toml").open("a") as file:
        file.write('acme = "https://acme.example.edu/"\n')
    account, lines = folder / "eab.ini", "eab-kid = 7\r\n# from the portal\neab-hmac-key=c2VjcmV0\n"
    account.write_text(lines)
    assert plan(folder)[0].files["/etc/homeroom/eab.ini"] == File(account, "root", "600")
    for wrong in ("eab-kid = 7", lines + "pre-hook = reboot"):
        account.write_text(wrong)
        with pytest.raises(CommandFailed, match="must have the lines"):
            plan(folder)


def test_a_silent_step_shows_that_it_works() -> None:
    """The step ends only after the first report."""
    step = "source progress.sh; SILENCE_SECONDS=0.05; show_progress"
    options = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    with subprocess.Popen(["bash", "-c", step], cwd=remote.STEPS.parent, **options) as shown:
        assert shown.stdout.readline().startswith("  still working, after")
        lines = shown.communicate("One\nTwo", timeout=60)[0].splitlines()
    assert [line for line in lines if "still working" not in line] == ["One", "Two"]


@pytest.mark.parametrize(
    ("user", "words", "said"),
    [
        (0, "logs web", "lmsctl server logs web"),
        (0, "runner", "lmsctl server runner"),
        (0, "lmsctl backup b.db", "lmsctl --config /etc/homeroom/cluster.toml backup b.db"),
        (0, "sync term", "homeroom-bot sync --config /etc/homeroom/cluster.toml term"),
        (1000, "status", "run it with sudo: sudo ./cluster.sh status"),
        (1000, "upgrade", "run it with sudo: sudo ./cluster.sh upgrade"),
        (0, "demo", "This server has a course"),
        (0, "kill leader", "is for trials"),
    ],
)
def test_the_launcher_acts_on_the_installed_course(folder, tmp_path, user, words, said) -> None:
    script(tmp_path / "bin/id", f"echo {user}")
    for name in ("lmsctl", "homeroom-bot"):
        script(tmp_path / "bin" / name, f'echo {name} "$@"')
    assert said in launch(folder, tmp_path, words)


def launch(folder: Path, root: Path, words: str) -> str:
    """Runs cluster.sh from a clone that it must not write into. `root` stands for the server's folders."""
    clone = root / "clone"
    shutil.copytree(remote.STEPS.parent, clone / remote.STEPS.parent.relative_to(ROOT), dirs_exist_ok=True)
    text = (ROOT / "cluster.sh").read_text().replace("=/etc/homeroom-deploy", f"={folder}")
    text = re.sub(r"(?m)^(SERVER_(DATA|SERVICES))=.*", rf"\1={root}/\2", text)
    text = text.replace("=/var/log", f"={root}").replace("=/var/tmp", f"={root}")
    script(clone / "cluster.sh", text.replace("=/opt/homeroom", f"={root}"))
    done = subprocess.run([clone / "cluster.sh", *words.split()], capture_output=True, text=True, check=False)
    assert not (clone / ".venv").exists()
    return done.stdout + done.stderr


@pytest.mark.parametrize("words", [HOST, f"--acme https://ca.example {HOST}"])
@pytest.mark.parametrize(
    ("left", "version"),
    [("nothing", "new"), ("DATA/n1/classroom.db", "old"), ("SERVICES/homeroom-web.service", "old")],
)
def test_install_replaces_the_programs_until_a_course_has_started(folder, tmp_path, words, left, version):
    script(tmp_path / "bin/lmsctl", 'echo old "$@"')
    script(tmp_path / "new", 'echo new "$@"')
    # Like venv, it keeps the link that an attempt with an older Python has left.
    venv = f'[ "$2" != venv ] || [ -e "$3/bin/python" ] || cp {tmp_path}/python "$3/bin"'
    script(tmp_path / "bin/python3.15", f'[ "$1" != --version ] || echo Python 3.15.1; {venv}')
    script(tmp_path / "bin/python", "echo Python 3.11.2; exit 1")
    script(tmp_path / "python", f'[ "$2" != pip ] || cp {tmp_path}/new {tmp_path}/bin/lmsctl')
    (tmp_path / left).parent.mkdir(parents=True, exist_ok=True)
    (tmp_path / left).touch()
    assert f"{version} install {words}\n" in launch(folder, tmp_path, f"install {words}")


@pytest.mark.parametrize(
    ("words", "said"),
    [
        ("--help", "--certificate CHAIN KEY"),
        ("", "required: HOST"),
        (f"{HOST} --cret", "unrecognized arguments: --cret"),
        (f"--certificate cluster.toml kye.pem {HOST}", "cannot find the file kye.pem"),
    ],
)
def test_install_reads_its_arguments_before_it_downloads(folder, tmp_path, monkeypatch, words, said) -> None:
    monkeypatch.chdir(folder)
    script(tmp_path / "bin/lmsctl", "echo went on")
    python = f'[ "$2" != venv ] || exit 1; PYTHONPATH={ROOT} exec {sys.executable} -S "$@"'
    script(tmp_path / "bin/python3.15", f'[ "$1" != -c ] || exit 0; {python}')
    output = launch(folder, tmp_path, f"install {words}")
    assert said in output and "went on" not in output and "creating" not in output
