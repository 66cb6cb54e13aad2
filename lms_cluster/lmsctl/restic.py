"""Runs restic, which encrypts the remote backups and transfers them. It uses only what restic 0.14 has,
the version of Debian 12. Secrets reach restic in files and in its environment, never in its arguments."""

import json
import os
import shlex
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from lms_cluster.config import BucketAccess, RemoteBackupConfig, SshAccess, read_private
from lms_cluster.lmsctl.errors import CommandFailed
from protos.shared.backup_repository import Repository

ANSWER_SECONDS: Final = 120
TRANSFER_SECONDS: Final = 20 * 3600
"""A transfer ends before the next daily backup begins."""
_ERROR_CHARACTERS_MAX: Final = 500
_INHERITED: Final = frozenset({"path", "tmpdir", "https_proxy", "no_proxy", "ssl_cert_file"})
"""Other variables could name another repository, passphrase or account."""


@dataclass(frozen=True, slots=True)
class Snapshot:
    """One backup in the repository."""

    id: str
    tags: frozenset[str]


@dataclass(frozen=True, slots=True)
class Restic:
    """All methods raise CommandFailed and ConfigError."""

    config: RemoteBackupConfig

    def open(self) -> list[Snapshot]:
        """Creates the repository if there is none. Returns its snapshots, the oldest first."""
        try:
            rows = json.loads(self.run("snapshots", "--json", "--no-lock", seconds=ANSWER_SECONDS))
        except CommandFailed as not_opened:
            # Up to 0.16, the exit status does not tell the cause. restic never replaces a repository.
            try:
                self.run("init", seconds=ANSWER_SECONDS)
            except CommandFailed as not_created:
                raise CommandFailed(
                    f"{self.config.repository.address} can be neither opened nor created. Check its address, "
                    f"the access to it, and the passphrase.\n{not_opened}\n{not_created}"
                ) from None
            return []
        return [Snapshot(row["id"], frozenset(row.get("tags") or ())) for row in rows or ()]

    def run(self, command: str, *words: str, seconds: int = TRANSFER_SECONDS, cwd: Path | None = None) -> str:
        """Returns the output."""
        options = ["--no-cache", "--quiet"]
        if isinstance(access := self.config.access, SshAccess):
            options.append(
                f"--option=sftp.command={shlex.join(sftp_command(self.config.repository, access))}"
            )
        try:
            done = subprocess.run(  # noqa: S603
                ["restic", command, *options, *words],  # noqa: S607
                env=self._environment(),
                cwd=cwd,
                stdin=subprocess.DEVNULL,
                capture_output=True,
                encoding="utf-8",
                errors="replace",
                timeout=seconds,
                check=False,
            )
        except FileNotFoundError:
            raise CommandFailed(
                "remote backups need restic. Install it, as with apt install restic"
            ) from None
        except subprocess.TimeoutExpired:
            raise CommandFailed(f"restic {command} has not finished after {seconds // 60} minutes") from None
        if done.returncode:
            raise CommandFailed(f"restic {command}: {' '.join(done.stderr.split())[-_ERROR_CHARACTERS_MAX:]}")
        return done.stdout

    def _environment(self) -> dict[str, str]:
        environment = {name: value for name, value in os.environ.items() if name.lower() in _INHERITED}
        environment["RESTIC_REPOSITORY"] = self.config.repository.address
        environment["RESTIC_PASSWORD"] = _secret(self.config.passphrase_file, "the backups' passphrase")
        if isinstance(access := self.config.access, BucketAccess):
            environment["AWS_ACCESS_KEY_ID"] = access.access_key
            environment["AWS_SECRET_ACCESS_KEY"] = _secret(access.secret_file, "the backups' secret key")
        return environment


def _secret(file: Path, what: str) -> str:
    """Without a secret key, restic would look for the machine's own keys for AWS."""
    if secret := read_private(file, what):
        return secret
    raise CommandFailed(f"{file} is empty. Put {what} into it")


def sftp_command(repository: Repository, access: SshAccess, *, learns_host: bool = False) -> list[str]:
    """The command that opens an SFTP session. With `learns_host`, it stores the key of an unknown host."""
    settings = {
        "IdentityFile": str(access.key_file).replace(" ", r"\ "),
        "UserKnownHostsFile": str(access.known_hosts_file).replace(" ", r"\ "),
        "StrictHostKeyChecking": "accept-new" if learns_host else "yes",
        "UpdateHostKeys": "no",  # the deployment owns that file
        "CheckHostIP": "no",
        "IdentitiesOnly": "yes",
        "BatchMode": "yes",
        "ConnectTimeout": "20",
        "ServerAliveInterval": "20",
        "Port": repository.port or "22",
    }
    options = [f"-o{name}={value}" for name, value in settings.items()]
    return ["ssh", "-F", "none", *options, "-s", f"{repository.user}@{repository.host}", "sftp"]
