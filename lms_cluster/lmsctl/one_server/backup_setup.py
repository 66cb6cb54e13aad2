"""`install --backup-to`: gets access to the repository, tries it, and adds `[backup]` to cluster.toml.

The operator types the passphrase. A generated one would exist only on this server, and be lost with it.
"""

import getpass
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Final

from lms_cluster.config import CLUSTER_FILE, BucketAccess, RemoteBackupConfig, SshAccess, set_backup
from lms_cluster.lmsctl.errors import CommandFailed
from lms_cluster.lmsctl.remote_backups import ANOTHER_COURSE
from lms_cluster.lmsctl.restic import ANSWER_SECONDS, Restic, sftp_command
from protos.shared.backup_repository import Repository
from storage.files import write_atomically

PASSPHRASE_FILE: Final = "backup.passphrase"  # noqa: S105 -- its name
SECRET_FILE: Final = "backup.secret"  # noqa: S105 -- its name
SSH_KEY_FILE: Final = "backup-ssh.key"
KNOWN_HOSTS_FILE: Final = "backup.known_hosts"
PASSPHRASE_CHARACTERS_MIN: Final = 16
_ABOUT_PASSPHRASE: Final = f"""\
The backups are encrypted with a passphrase of at least {PASSPHRASE_CHARACTERS_MIN} characters. \
Without it, nobody can restore them.
Create it in your password manager, or enter the one that this repository already has."""
_NO_ACCESS: Final = """\
this server cannot log in to {host} yet: {cause}
Add this line to ~/.ssh/authorized_keys of {user} there, and run the command again:

restrict,command="internal-sftp" {public_key}"""


def set_up(folder: Path, repository: Repository, *, has_course: bool) -> None:
    """`folder` is the prepared one. Its settings and secrets change only if the new ones work. Raises
    CommandFailed, ConfigError, OSError."""
    table = {"repository": repository.address, "passphrase_file": PASSPHRASE_FILE}
    secrets: dict[str, str] = {}
    with TemporaryDirectory(dir=folder) as temporary:
        trial = Path(temporary)
        access: BucketAccess | SshAccess
        if repository.is_bucket:
            access = BucketAccess(_ask("The bucket's access key: "), trial / SECRET_FILE)
            secrets[SECRET_FILE] = _ask("Its secret key: ")
            table |= {"access_key": access.access_key, "secret_file": SECRET_FILE}
        else:
            access = _log_in(folder, repository)
            table |= {"ssh_key_file": SSH_KEY_FILE, "known_hosts_file": KNOWN_HOSTS_FILE}
        secrets[PASSPHRASE_FILE] = _ask_for_passphrase()
        for name, secret in secrets.items():
            write_atomically(trial / name, f"{secret}\n".encode(), mode=0o600)
        snapshots = Restic(RemoteBackupConfig(repository, trial / PASSPHRASE_FILE, access)).open()
        if snapshots and not has_course:
            raise CommandFailed(ANOTHER_COURSE.format(address=repository.address))
        for name in secrets:
            (trial / name).replace(folder / name)
    set_backup(folder / CLUSTER_FILE, table)


def _log_in(folder: Path, repository: Repository) -> SshAccess:
    """Creates this server's key, and stores that of the host. Raises CommandFailed if the login fails."""
    access = SshAccess(folder / SSH_KEY_FILE, folder / KNOWN_HOSTS_FILE)
    if not access.key_file.exists():
        _run(
            "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "homeroom-backup", "-f", str(access.key_file)
        )
    login = _run(*sftp_command(repository, access, learns_host=True))
    if login.returncode:
        public_key = _run("ssh-keygen", "-y", "-f", str(access.key_file)).stdout.strip()
        values = {"host": repository.host, "user": repository.user, "public_key": public_key}
        raise CommandFailed(_NO_ACCESS.format(cause=login.stderr.strip(), **values))
    return access


def _run(*words: str) -> subprocess.CompletedProcess[str]:
    try:
        return subprocess.run(  # noqa: S603
            words, input="", capture_output=True, text=True, timeout=ANSWER_SECONDS, check=False
        )
    except subprocess.TimeoutExpired:
        raise CommandFailed(f"{words[0]} has not finished after {ANSWER_SECONDS} seconds") from None


def _ask_for_passphrase() -> str:
    """Raises CommandFailed."""
    print(_ABOUT_PASSPHRASE, flush=True)
    passphrase = _ask("Passphrase: ")
    if len(passphrase) < PASSPHRASE_CHARACTERS_MIN:
        raise CommandFailed(
            f"the passphrase needs at least {PASSPHRASE_CHARACTERS_MIN} characters. Run the command again"
        )
    if sys.stdin.isatty() and _ask("Once more: ") != passphrase:
        raise CommandFailed("the two passphrases differ. Run the command again")
    return passphrase


def _ask(prompt: str) -> str:
    """Reads a secret from the terminal, or else a line of standard input. Raises CommandFailed."""
    try:
        answer = getpass.getpass(prompt) if sys.stdin.isatty() else sys.stdin.readline()
    except EOFError:
        answer = ""
    if not answer.strip():
        raise CommandFailed(f'no answer to "{prompt.strip()}". Run the command again, in a terminal')
    return answer.strip()
