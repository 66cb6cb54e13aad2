"""`lmsctl deploy` for two courses on one machine: a sandbox with its own users and folders, a real nginx, and
no network. Its programs count as installed, and no service starts."""

import os
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import urlsplit

import pytest

from lms_cluster.lmsctl import main
from lms_cluster.lmsctl.deploy.command import refuse_losses
from lms_cluster.lmsctl.errors import CommandFailed
from tests.mail_server import self_signed

pytestmark = pytest.mark.slow

HOST = "127.0.0.1"
SOILS = ("--name", "soils", "--port-offset", "100", "--url", "https://soils.example")


@dataclass
class Server:
    root: Path
    monkeypatch: pytest.MonkeyPatch

    def lmsctl(self, *words: str | Path) -> None:
        self.monkeypatch.setattr(sys, "argv", ["lmsctl", *map(str, words)])
        main()

    def prepare(self, title: str, *options: str) -> Path:
        folder = self.root.parent / title
        places = ("--node", f"n1={HOST}", "--tutor", HOST, "--web", HOST)
        self.lmsctl("prepare", folder, "--title", title, *places, *options)
        url = dict(zip(options[::2], options[1::2], strict=True))["--url"]
        pair = self_signed(self.root.parent, urlsplit(url).hostname or "", 90)
        for name in ("fullchain.pem", "privkey.pem"):
            shutil.copy(pair, folder / name)
        return folder

    def succeeds(self, command: str) -> bool:
        return subprocess.run([self.root / "opt/ssh", command], check=False).returncode == 0

    def course_files(self) -> dict[Path, tuple[int, int]]:
        paths = [each for each in self.root.rglob("*") if "homeroom" in str(each.relative_to(self.root))]
        return {each: (each.stat().st_ino, each.stat().st_ctime_ns) for each in paths}


@pytest.fixture
def server(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Server:
    """Has a course without a name."""
    root = tmp_path / "machine"
    for folder in ("etc/nginx/conf.d", "var/lib/nginx", "var/log/nginx"):
        (root / folder).mkdir(parents=True)
    mounts = " ".join(f"--bind {root / each} /{each}" for each in ("etc", "var", "opt"))
    programs = {
        "ssh": f"exec bwrap --ro-bind / / {mounts} --dev /dev --tmpfs /tmp --unshare-net --chdir / "
        '--unsetenv TMPDIR --setenv PATH "/opt:$PATH" sh -c "${@: -1}"',
        "systemctl": 'echo "$@" >>/var/log/services',
        "dpkg-query": "echo installed",
        "homeroom/bin/lmsctl": "",
        "homeroom_soils/bin/lmsctl": "",
    }
    for name, script in programs.items():
        (program := root / "opt" / name).parent.mkdir(parents=True, exist_ok=True)
        program.write_text(f"#!/bin/bash\n{script}\n")
        program.chmod(0o755)
    if nginx := shutil.which("nginx"):
        shutil.copy(nginx, root / "opt")  # the sandbox hides /tmp, where a checkout may have unpacked it
    (root / "etc/passwd").write_text("root:x:0:0::/:/bin/sh\n")
    (root / "etc/group").write_text("root:x:0:\n")
    (root / "etc/nginx/nginx.conf").write_text(
        "user root; pid /tmp/pid; events {} http { include /etc/nginx/conf.d/*.conf; }"
    )
    server = Server(root, monkeypatch)
    if os.geteuid() or not server.succeeds("chown 900 /tmp && nginx -v"):
        pytest.skip("needs root, bubblewrap and nginx")
    monkeypatch.setenv("PATH", str(root / "opt"), prepend=":")
    server.lmsctl("deploy", server.prepare("first", "--url", "https://first.example", "--metrics", "9101"))
    return server


def test_a_second_course_neither_changes_nor_reads_the_first(server: Server) -> None:
    before = server.course_files()
    (services := server.root / "var/log/services").unlink()
    server.lmsctl("deploy", server.prepare("soils", *SOILS))
    assert server.course_files().items() > before.items()
    assert "homeroom-" not in services.read_text()
    for user in ("homeroom", "homeroom_soils"):
        as_user = f"setpriv --reuid {user} --regid {user} --clear-groups"
        for course in ("homeroom", "homeroom_soils"):
            for path in ("/etc/{}/cluster.secret", "/etc/{}/tls/client.key", "/var/lib/{}"):
                assert server.succeeds(f"{as_user} test -r {path.format(course)}") == (user == course)
    for title in ("first", "soils"):
        server.lmsctl("deploy", server.root.parent / title)


@pytest.mark.parametrize("days_newer", [1, -1])
def test_of_two_renewed_certificates_the_newer_one_stays(server: Server, days_newer: int) -> None:
    folder, on_server = server.root.parent / "first", server.root / "etc/ssl/homeroom"
    pairs = {}
    for place, age_days in ((folder, 5), (on_server, 5 - days_newer)):
        pairs[place] = self_signed(server.root, "first.example", 90, age_days).read_text()
        for name in ("fullchain.pem", "privkey.pem"):
            (place / name).write_text(pairs[place])
    for _deployment in range(2):
        server.lmsctl("deploy", folder)
        assert {file.read_text() for file in on_server.iterdir()} == {
            pairs[on_server if days_newer > 0 else folder]
        }


def test_the_services_of_a_named_course_use_only_its_own_names(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    folder = Server(tmp_path / "machine", monkeypatch).prepare("soils", *SOILS, "--web", "127.0.0.2")
    for file in (*folder.glob("homeroom*"), folder / "nginx.conf", folder / "cluster.toml"):
        text = file.name + file.read_text()
        assert "homeroom" not in text.replace("homeroom_soils", "").replace("/bin/homeroom-", "")


@pytest.mark.parametrize(
    ("options", "why"),
    [
        (("--name", ""), "under the same name"),
        (("--port-offset", "0"), "homeroom has port 8080"),
        (("--port-offset", "9"), "port 50060"),
        (("--port-offset", "-9"), "port 50051"),
        (("--metrics", "9101"), "port 9101"),
        (("--url", "https://soils.example:8080"), "port 8080"),
        (("--url", "https://First.example/soils/"), "host name first.example"),
        (("--data", "/var/lib/homeroom"), "folder /var/lib/homeroom"),
        (("--data", "/var/lib/x/../homeroom-backups/soils"), "folder /var/lib/homeroom-backups"),
    ],
)
def test_a_course_takes_nothing_from_another(server: Server, options: tuple[str, ...], why: str) -> None:
    before = server.course_files()
    with pytest.raises(SystemExit, match=why):
        server.lmsctl("deploy", server.prepare("soils", *SOILS, *options))
    assert server.course_files() == before


def test_a_mistake_of_one_course_does_not_stop_nginx(server: Server) -> None:
    folder = server.prepare("soils", *SOILS)
    right = (folder / "nginx.conf").read_text()
    for deployment in ("first", "later"):
        (folder / "nginx.conf").write_text("mistake;")
        with pytest.raises(SystemExit, match='"install" failed'):
            server.lmsctl("deploy", folder)
        assert server.succeeds("nginx -qt")
        assert server.succeeds("nginx -qT | grep -q soils.example") == (deployment == "later")
        (folder / "nginx.conf").write_text(f"{right}# {deployment}\n")
        server.lmsctl("deploy", folder)


def test_a_new_course_does_not_replace_the_tutor_of_another(tmp_path: Path) -> None:
    with pytest.raises(CommandFailed, match="tutor has another cluster"):
        refuse_losses({"node": [], "tutor": ["deployed"]}, tmp_path, is_new=True)
    refuse_losses({"node": ["deployed", "ours"], "tutor": ["deployed"]}, tmp_path, is_new=True)
