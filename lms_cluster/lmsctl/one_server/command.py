"""The order of an installation: check the server, prepare a folder, deploy it, and print the link."""

import argparse
import shutil
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Final

from lms_cluster.api.auth import digest, new_token
from lms_cluster.config import CLUSTER_FILE, SECRET_FILE, load_config, set_backup
from lms_cluster.lmsctl import new_cluster
from lms_cluster.lmsctl.backups import BACKUPS
from lms_cluster.lmsctl.deploy.command import deploy
from lms_cluster.lmsctl.deploy.https import check_certificate, check_pair, read_account
from lms_cluster.lmsctl.deploy.installation import OWN_SERVER_FOLDER, Installation
from lms_cluster.lmsctl.deploy.machines import ACCOUNT_FILE, DEPLOY_FILE, HTTPS_FILES, plan, read_settings
from lms_cluster.lmsctl.deploy.remote import connect
from lms_cluster.lmsctl.errors import CommandFailed
from lms_cluster.lmsctl.one_server import backup_setup, requirements
from lms_cluster.operator_client import operator_client
from protos.limits import COURSE_TITLE_CHARACTERS_MAX
from protos.problems import Views, leader_of
from storage.files import write_atomically

_BACKED_UP: Final = """
An encrypted backup goes to {address} every day.
To restore it on a new server, you need that address and the passphrase: see docs/operators/backups.md."""
_NOT_BACKED_UP: Final = """
If this server is lost, the course is lost with it. To change that, run the command again with --backup-to."""
_COMMANDS: Final = """
sudo ./cluster.sh status    shows how the course is doing
sudo ./cluster.sh runner    tests students' programs on this server
sudo ./cluster.sh telegram  adds the Telegram bot
sudo ./cluster.sh upgrade   upgrades the course after git pull; install keeps its version"""
_LINK: Final = """
Open this link to create your course. It works once, for 24 hours, and whoever opens it is the administrator:

  {url}#start={code}"""
_EXISTS: Final = """
Your course is at {url}. If you cannot sign in, run:
  sudo ./cluster.sh lmsctl administrator reset USER"""


def add_commands(areas: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    command = areas.add_parser("install", help="install a course with HTTPS on this server")
    requirements.add_arguments(command)
    command.set_defaults(run=_install)


def _install(arguments: argparse.Namespace) -> None:
    """Raises CommandFailed, ConfigError, OSError."""
    name, installation = requirements.checked_name(arguments), Installation()
    account = read_account(arguments.eab) if arguments.eab else b""
    requirements.require(name)
    requirements.require_backup_choice(arguments)
    url, has_data = f"https://{name}/", requirements.has_course()
    if has_data:
        _require_same_course(url)
    else:
        refuse_earlier_course(Path(installation.default_data))
    if foreign := [
        address for address in requirements.addresses_of(name) if not requirements.is_own(address)
    ]:
        print(
            f"{name} leads to {', '.join(foreign)}. Unless your provider forwards that to this server, "
            "correct its DNS records."
        )
    if not has_data:
        _prepare(name, arguments)
    elif arguments.certificate and read_settings(OWN_SERVER_FOLDER / DEPLOY_FILE).acme:
        raise CommandFailed(
            f"certbot renews this course's certificate. To use your own, delete acme from {DEPLOY_FILE} in "
            f"{OWN_SERVER_FOLDER}, and name {installation.https_folder} in the nginx.conf beside it"
        )
    if arguments.certificate:
        store_certificate(OWN_SERVER_FOLDER, name, *arguments.certificate)
    if account:
        write_atomically(OWN_SERVER_FOLDER / ACCOUNT_FILE, account, mode=0o600)
    _choose_backups(arguments, has_course=has_data)
    server = connect(plan(OWN_SERVER_FOLDER)[0])
    server.run("close_setup")
    state = deploy([server], OWN_SERVER_FOLDER, is_new=not has_data)
    config = load_config(OWN_SERVER_FOLDER / CLUSTER_FILE)
    print(_BACKED_UP.format(address=config.backup.repository.address) if config.backup else _NOT_BACKED_UP)
    print(_COMMANDS)
    if has_users(operator_client(config).statuses()):
        print(_EXISTS.format(url=url))
    else:
        code = new_token()
        server.run("open_setup", digest(code).hex())
        print(_LINK.format(url=url, code=code))
    if not state.startswith("HOMEROOM OK"):
        raise CommandFailed("all services have started, but the check above has found a problem")


def _choose_backups(arguments: argparse.Namespace, *, has_course: bool) -> None:
    """Without either option, the course keeps its setting. Raises CommandFailed, ConfigError, OSError."""
    if arguments.no_backup:
        set_backup(OWN_SERVER_FOLDER / CLUSTER_FILE, None)
    elif arguments.backup_to:
        connect(plan(OWN_SERVER_FOLDER)[0]).run("install_restic")
        backup_setup.set_up(OWN_SERVER_FOLDER, arguments.backup_to, has_course=has_course)


def has_users(views: Views) -> bool:
    """Raises CommandFailed if the nodes cannot tell: the page for a new course would replace the web chat."""
    if any(view and view.users for view in views.values()):
        return True
    if leader_of(views) is None:
        raise CommandFailed("no node leads. Read sudo ./cluster.sh logs, and run the command again")
    return False


def refuse_earlier_course(data: Path) -> None:
    """Raises CommandFailed if a course without data has left backups. A new one would replace its settings,
    and delete these backups within two weeks."""
    backups = data.with_name(f"{data.name}-backups")
    if any(backups.glob(f"{BACKUPS}*")):
        raise CommandFailed(
            f"{data} has no course, but {backups} has backups. If a disk is missing, mount it. Otherwise "
            "restore one, as in docs/operators/one-server.md, or move them away; nothing was changed"
        )


def store_certificate(folder: Path, host: str, chain: Path, key: Path) -> None:
    """Only a valid pair replaces the folder's. Raises CommandFailed, OSError."""
    contents = chain.read_bytes(), key.read_bytes()
    check_pair(chain, key)
    check_certificate(chain, host)
    for name, content in zip(HTTPS_FILES, contents, strict=True):
        write_atomically(folder / name, content, mode=0o600)


def _require_same_course(url: str) -> None:
    if not OWN_SERVER_FOLDER.exists():
        raise CommandFailed("this server has a course that was installed in another way; nothing was changed")
    if (present := load_config(OWN_SERVER_FOLDER / CLUSTER_FILE).web_url) != url:
        raise CommandFailed(
            f"this server has a course at {present}. To change its name, see docs/operators/one-server.md"
        )


def _prepare(name: str, arguments: argparse.Namespace) -> None:
    """A further attempt may have another name or certificate. It keeps the secret, by which a deployment
    recognises its own files."""
    options = [
        f"--title={name[:COURSE_TITLE_CHARACTERS_MAX]}",
        f"--url=https://{name}/",
        "--tutor=127.0.0.1",
        "--web=127.0.0.1",
    ]
    options += [f"--node={node_id}=127.0.0.1:{port}" for node_id, port in requirements.NODE_PORTS.items()]
    options += ["--local", "--no-tls"]
    if not arguments.certificate:
        options.append(f"--acme={arguments.acme}")
    with TemporaryDirectory() as temporary:
        prepared = Path(temporary, "cluster")
        new_cluster.write_folder(prepared, options)
        if (OWN_SERVER_FOLDER / SECRET_FILE).exists():
            (prepared / SECRET_FILE).unlink()
        OWN_SERVER_FOLDER.mkdir(mode=0o700, exist_ok=True)
        (OWN_SERVER_FOLDER / ACCOUNT_FILE).unlink(missing_ok=True)
        shutil.copytree(prepared, OWN_SERVER_FOLDER, dirs_exist_ok=True)
