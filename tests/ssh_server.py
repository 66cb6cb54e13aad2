"""A real sshd for tests, on loopback and without privileges."""

import os
import pwd
import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest

from lms_cluster.dev_cluster.process import free_ports, is_listening
from tests.waiting import wait_until

SETTINGS = """\
ListenAddress 127.0.0.1:{port}
HostKey {folder}/host.key
AuthorizedKeysFile {folder}/authorized_keys
PidFile none
StrictModes no
PasswordAuthentication no
KbdInteractiveAuthentication no
Subsystem sftp internal-sftp
"""


def require_program(name: str) -> str:
    """Returns its path. Skips the test if it is not installed. In CI, it fails instead."""
    if not (path := shutil.which(name)):
        (pytest.fail if os.environ.get("CI") == "true" else pytest.skip)(f"{name} is not installed.")
    return path


class SshServer:
    def __init__(self) -> None:
        program = require_program("sshd")
        # As root, sshd would need a user and a folder of its own. Others cannot enter pytest's folders.
        account = pwd.getpwuid(os.geteuid()) if os.geteuid() else pwd.getpwnam("daemon")
        self.folder = Path(tempfile.mkdtemp(prefix="sshd", dir="/tmp"))
        (port,) = free_ports(1)
        self.repository = f"sftp://{account.pw_name}@127.0.0.1:{port}/{self.folder}/repository"
        (self.folder / "settings").write_text(SETTINGS.format(port=port, folder=self.folder))
        subprocess.run(
            ["ssh-keygen", "-q", "-ted25519", "-N", "", "-f", self.folder / "host.key"], check=True
        )
        for path in (self.folder, *self.folder.iterdir()):
            os.chown(path, account.pw_uid, -1)
        command = [program, "-D", "-e", "-f", self.folder / "settings"]
        self._process = subprocess.Popen(command, user=account.pw_uid, cwd=self.folder)
        wait_until(lambda: is_listening(f"127.0.0.1:{port}"))

    def authorize(self, line: str) -> None:
        (self.folder / "authorized_keys").write_text(f"{line}\n")
        (self.folder / "authorized_keys").chmod(0o644)

    def stop(self) -> None:
        self._process.terminate()
        self._process.wait()

    def close(self) -> None:
        self.stop()
        shutil.rmtree(self.folder)
