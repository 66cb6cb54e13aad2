"""cluster.toml: describes the whole cluster. Every node and every client reads the same file.

title = "Distributed Systems"
time_zone = "Asia/Kolkata"
tutor = "127.0.0.1:50060"         # or a list: several servers share the questions
secret_file = "cluster.secret"    # mode 0600, the same on every node
tls = "tls"                       # a folder with certificates, or false; optional if all are on loopback
plaintext = "accept"              # only while the cluster changes to TLS; see docs/operators/encryption.md
submissions_per_hour = 30         # optional: of one student
uploads_per_hour = 5000           # optional: of one user, in MB
student_file_mb = 100             # optional: the largest file of a student
staff_file_mb = 1024              # optional: the largest file of the staff
web_url = "https://class.example.org/"  # optional: the address of the web chat
check_web_url = false             # optional: if the nodes cannot reach that address
telegram_bot = "class_bot"        # optional: its user name, for the button that links Telegram
push_services = ["https://push.example.org"]  # optional: see docs/operators/push.md

[sign_in]                         # optional: see docs/operators/sign-in.md

[bucket]                          # optional: see docs/operators/bucket.md

[backup]                          # or backup = false; see docs/operators/backups.md

[model_server]                    # optional: see docs/model-server.md

[mail]                            # optional; see docs/operators/mail.md
server = "smtp.example.org:587"
from = "class@example.org"

[[nodes]]
id = "n1"
address = "127.0.0.1:50051"        # where the others find this node
listen = "0.0.0.0:50051"          # optional: where it listens, if that differs
data = "n1"                       # may be the same path on every machine
metrics = "127.0.0.1:9101"        # optional: where Prometheus finds this node

protos/shared/cluster_file.py reads and checks the file.
"""

import os
import re
import secrets
import time
from collections.abc import Iterator, Mapping, MutableMapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from enum import Enum
from pathlib import Path
from typing import Any
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

lazy import tomlkit

from lms_cluster.push.services import KNOWN_SERVICES
from protos.shared.backup_repository import Repository
from protos.shared.host_ports import host_of, port_of
from protos.shared.model_server import ModelServerConfig
from protos.shared.tls import CLIENT, Certificate
from protos.shared.web_addresses import is_loopback
from raft.runtime.secret import ClusterSecret
lazy from protos.shared import cluster_file

CLUSTER_FILE = "cluster.toml"
SECRET_FILE = "cluster.secret"  # noqa: S105 -- its name
MAIL_AFTER_MINUTES = 10
MICROSOFT_SMTP_SCOPE = "https://outlook.office365.com/.default"
BUCKET_REGION = "us-east-1"
_ZONE_FILE = Path("/etc/localtime")
_USUAL_CLAIMS = {"username": "preferred_username", "email": "email"}


class ConfigError(Exception):
    """The message names the file, the place and what was expected."""


class CertificateExpired(ConfigError):
    """The message says when, and what to do."""


class Plaintext(Enum):
    """Unencrypted connections of a cluster with certificates. While it changes to TLS, its processes accept
    both kinds, and connect in the old way until all accept both."""

    REFUSED = ""
    ACCEPTED = "accept"
    USED = "use"


@dataclass(frozen=True, slots=True)
class NodeConfig:
    id: str
    address: str
    """Where nodes and clients find the node, "host:port"."""
    data: Path
    metrics: str = ""
    """Where the node serves Prometheus metrics, "host:port"; empty for nowhere."""
    listen: str = ""
    """Where the node listens, "host:port"; empty for `address`."""

    @property
    def host(self) -> str:
        return host_of(self.address)

    @property
    def is_local(self) -> bool:
        """Whether its address is on loopback."""
        return is_loopback(self.host)


@dataclass(frozen=True, slots=True)
class HourlyLimits:
    """What one user can send within an hour."""

    submissions: int = 30
    upload_mb: int | None = None
    """None: as much as several of the user's largest files."""


@dataclass(frozen=True, slots=True)
class FileSizes:
    """The largest files, in MB."""

    student: int = 100
    staff: int = 1024


DEFAULT_LIMITS = HourlyLimits()
DEFAULT_SIZES = FileSizes()


class RosterField(Enum):
    USERNAME = "username"
    EMAIL = "email"
    STUDENT_NUMBER = "student_number"


@dataclass(frozen=True, slots=True)
class SignInConfig:
    """The OpenID provider."""

    issuer: str
    client_id: str
    secret_file: Path
    redirect_uri: str
    match: RosterField
    claim: str
    pattern: str = "{}"
    """The form of the claim, with {} for the value in the roster."""
    scopes: tuple[str, ...] = ("openid", "profile", "email")
    passwords: bool = True
    """False: only administrators have passwords."""
    sign_out_url: str = ""
    """Replaces the provider's end_session_endpoint."""

    def read_secret(self) -> str:
        """Raises ConfigError."""
        if secret := read_private(self.secret_file, "the client secret"):
            return secret
        raise ConfigError(f"{self.secret_file}: the client secret is empty")


@dataclass(frozen=True, slots=True)
class MailOAuth:
    """The client that gets access tokens for the SMTP server."""

    token_url: str
    client_id: str
    scope: str = MICROSOFT_SMTP_SCOPE


@dataclass(frozen=True, slots=True)
class MailConfig:
    server: str
    """The SMTP server, "host:port"."""
    sender: str
    course: str
    """The title in cluster.toml. It is the sender's name, unless staff have set another."""
    web_url: str
    has_implicit_tls: bool = False
    """TLS from the first byte, instead of STARTTLS."""
    user: str = ""
    password_file: Path | None = None
    """Has the user's password, or with `oauth`, the client secret."""
    ca_file: Path | None = None
    """The authorities of the server's certificate; None for the usual ones."""
    after_minutes: int = MAIL_AFTER_MINUTES
    """How long a notification stays unseen before it is mailed."""
    oauth: MailOAuth | None = None

    @property
    def host(self) -> str:
        return host_of(self.server)

    @property
    def port(self) -> int:
        return port_of(self.server)

    def password(self) -> str:
        """Empty without a user. Raises ConfigError."""
        if self.password_file is None:
            return ""
        what = "the client secret for mail" if self.oauth else "the mail server's password"
        if not (password := read_private(self.password_file, what)):
            raise ConfigError(f"{self.password_file}: expected {what}")
        return password


@dataclass(frozen=True, slots=True)
class BucketConfig:
    """An S3 bucket for the contents of files."""

    endpoint: str
    name: str
    access_key: str
    secret_file: Path
    region: str = BUCKET_REGION
    ca_file: Path | None = None
    """The authorities of the server's certificate; None for the usual ones."""

    def read_secret(self) -> str:
        """Raises ConfigError."""
        if secret := read_private(self.secret_file, "the bucket's secret key"):
            return secret
        raise ConfigError(f"{self.secret_file}: the bucket's secret key is empty")


@dataclass(frozen=True, slots=True)
class BucketAccess:
    access_key: str
    secret_file: Path


@dataclass(frozen=True, slots=True)
class SshAccess:
    key_file: Path
    known_hosts_file: Path


@dataclass(frozen=True, slots=True)
class RemoteBackupConfig:
    """The encrypted repository for backups, on another machine or in a bucket."""

    repository: Repository
    passphrase_file: Path
    access: BucketAccess | SshAccess


@dataclass(frozen=True, slots=True)
class ClusterConfig:
    title: str
    time_zone: ZoneInfo
    tutors: tuple[str, ...]
    """The "host:port" of each tutor server."""
    secret_file: Path
    """Has the secret with which nodes and operators authenticate."""
    nodes: tuple[NodeConfig, ...]
    hourly: HourlyLimits = DEFAULT_LIMITS
    tls: Path | None = None
    """The folder with the certificates; None: connections are not encrypted."""
    plaintext: Plaintext = Plaintext.REFUSED
    """What remains unencrypted in spite of `tls`."""
    web_url: str = ""
    """The public address of the web chat, which ends with a slash; empty if unknown."""
    checks_web_url: bool = False
    """Whether the leader and `lmsctl check` open that address."""
    sign_in: SignInConfig | None = None
    mail: MailConfig | None = None
    file_mb: FileSizes = DEFAULT_SIZES
    bucket: BucketConfig | None = None
    push_services: tuple[str, ...] = KNOWN_SERVICES
    """Empty if Web Push is off."""
    model_server: ModelServerConfig | None = None
    backup: RemoteBackupConfig | None = None
    expects_backups: bool = True
    """False if the operator has refused remote backups, so that their absence is no problem."""

    @property
    def allows_passwords(self) -> bool:
        """For others than administrators."""
        return self.sign_in is None or self.sign_in.passwords

    @property
    def addresses(self) -> dict[str, str]:
        """Node ids to "host:port"."""
        return {node.id: node.address for node in self.nodes}

    def peers_of(self, node_id: str) -> dict[str, str]:
        """The addresses of the other nodes."""
        return {other: address for other, address in self.addresses.items() if other != node_id}

    def certificate(self, name: str) -> Certificate | None:
        """The certificate with which a node, or CLIENT, connects. None if connections are not encrypted.
        Raises ConfigError if it cannot be read, and CertificateExpired for CLIENT: a command cannot wait for
        the renewal, as a node does."""
        own = None if self.plaintext is Plaintext.USED else self.server_certificate(name)
        if own and name == CLIENT and own.expiry.has_passed(time.time()):
            raise CertificateExpired(f"{own.file}: {own.problems()[0].text.english}")
        return own

    def server_certificate(self, name: str) -> Certificate | None:
        """The certificate with which a node accepts connections. Raises ConfigError."""
        if self.tls is None:
            return None
        try:
            return Certificate(self.tls, name)
        except OSError as error:
            raise ConfigError(
                f"{error.filename}: {error.strerror}. Create it with lmsctl certificates, or copy it"
            ) from None

    def node(self, node_id: str) -> NodeConfig:
        """Raises ConfigError for an unknown node."""
        for node in self.nodes:
            if node.id == node_id:
                return node
        known = ", ".join(node.id for node in self.nodes)
        raise ConfigError(f"no node {node_id!r} in the cluster; its nodes are {known}")


def tutor_names(addresses: Sequence[str]) -> dict[str, str]:
    """The addresses by the names of their processes and services: tutor, tutor2, and so on."""
    return {f"tutor{number if number > 1 else ''}": each for number, each in enumerate(addresses, start=1)}


def load_config(path: Path) -> ClusterConfig:
    """Raises ConfigError."""
    try:
        file = cluster_file.read_cluster_file(path)
    except ValueError as error:
        raise ConfigError(str(error)) from error.__cause__
    services = () if file.push_services is False else (*KNOWN_SERVICES, *file.push_services)
    return ClusterConfig(
        file.title,
        file.time_zone,
        tuple(file.tutor),
        file.secret_file,
        tuple(NodeConfig(**each.given()) for each in file.nodes),
        HourlyLimits(file.submissions_per_hour or DEFAULT_LIMITS.submissions, file.uploads_per_hour),
        file.tls or None,
        Plaintext(file.plaintext or ""),
        web_url=file.web_url,
        checks_web_url=file.check_web_url and file.web_url.startswith("https://"),
        sign_in=_sign_in(file.sign_in, file.web_url) if file.sign_in else None,
        mail=_mail(file.mail, file.title, file.web_url) if file.mail else None,
        file_mb=FileSizes(
            file.student_file_mb or DEFAULT_SIZES.student, file.staff_file_mb or DEFAULT_SIZES.staff
        ),
        bucket=BucketConfig(**file.bucket.given()) if file.bucket else None,
        push_services=tuple(dict.fromkeys(services)),
        model_server=file.model_server.config() if file.model_server else None,
        backup=_backup(file.backup) if file.backup else None,
        expects_backups=file.backup is not False,
    )


def _sign_in(table: cluster_file.SignInTable, web_url: str) -> SignInConfig:
    return SignInConfig(
        redirect_uri=web_url,
        match=RosterField(table.match),
        claim=table.claim or _USUAL_CLAIMS[table.match],
        scopes=tuple(dict.fromkeys(["openid", *table.scopes.split()])),
        **table.given("issuer", "client_id", "secret_file", "pattern", "passwords", "sign_out_url"),
    )


def _mail(table: cluster_file.MailTable, course: str, web_url: str) -> MailConfig:
    oauth = MailOAuth(**table.given("token_url", "client_id", "scope")) if table.token_url else None
    return MailConfig(
        course=course,
        web_url=web_url,
        has_implicit_tls=table.tls == "implicit" if table.tls else table.server.endswith(":465"),
        user=table.user or (table.sender if oauth else ""),
        password_file=table.password_file or table.secret_file,
        oauth=oauth,
        **table.given("server", "sender", "ca_file", "after_minutes"),
    )


def _backup(table: cluster_file.BackupTable) -> RemoteBackupConfig:
    keys = table.given("access_key", "secret_file", "ssh_key_file", "known_hosts_file")
    access = (BucketAccess if table.repository.is_bucket else SshAccess)(*keys.values())
    return RemoteBackupConfig(table.repository, table.passphrase_file, access)


def read_private(path: Path, what: str) -> str:
    """The text of a file that only its owner can read, without surrounding space. Raises ConfigError."""
    try:
        mode = path.stat().st_mode
        text = path.read_text(encoding="utf-8-sig")
    except (OSError, UnicodeDecodeError) as error:
        why = error.strerror if isinstance(error, OSError) else "not UTF-8"
        raise ConfigError(f"{path}: {what} cannot be read ({why}); copy the file from another node") from None
    if mode & 0o077:
        raise ConfigError(f"{path}: other users can read {what}; run chmod 600 on it")
    return text.strip()


def read_secret(path: Path) -> ClusterSecret:
    """Raises ConfigError."""
    try:
        return ClusterSecret(read_private(path, "the cluster's secret"))
    except ValueError as error:
        raise ConfigError(f"{path}: {error}") from None


def should_test_secret(config: ClusterConfig, file: Path | None) -> bool:
    """Monitoring runs without secrets. For a user who has the cluster's, a missing file is a problem."""
    return file is None or any(os.access(each, os.R_OK) for each in (file, config.secret_file))


def write_new_secret(path: Path) -> None:
    """Raises FileExistsError; an existing secret is never replaced."""
    descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    with os.fdopen(descriptor, "w", encoding="ascii") as file:
        file.write(secrets.token_urlsafe(32) + "\n")


def write_config(
    path: Path,
    title: str,
    tutors: Sequence[str],
    secret_file: str,
    addresses: Mapping[str, str],
    submissions_per_hour: int | None = None,
    time_zone: str = "UTC",
    data_folder: str = "",
    tls: str | None = None,
    metrics: Mapping[str, str] | None = None,
    web_url: str = "",
) -> None:
    """`addresses`, `metrics`: node ids to "host:port". Each node's data folder has its id as name, in
    `data_folder` or next to the file. An empty `tls` turns encryption off."""
    settings = _given(
        title=title,
        time_zone=time_zone,
        tutor=tutors[0] if len(tutors) == 1 else list(tutors),
        secret_file=secret_file,
        tls=False if tls == "" else tls,
        web_url=web_url or None,
        submissions_per_hour=submissions_per_hour,
        nodes=[
            _node_table(node_id, address, data_folder, metrics[node_id] if metrics else None)
            for node_id, address in addresses.items()
        ],
    )
    path.write_text(tomlkit.dumps(settings), encoding="utf-8")


def _given(**settings: object) -> dict[str, object]:
    return {key: value for key, value in settings.items() if value is not None}


def _node_table(
    node_id: str, address: str, data_folder: str = "", metrics: str | None = None
) -> dict[str, object]:
    data = f"{data_folder}/{node_id}" if data_folder else node_id
    return _given(id=node_id, address=address, data=data, metrics=metrics)


def local_time_zone() -> str:
    """The name of this machine's time zone, or UTC if it has none."""
    # macOS also has a folder zoneinfo.default.
    found = re.search(r"zoneinfo[^/]*/(?:posix/|right/)?(.+)$", str(_ZONE_FILE.resolve()))
    for name in (os.environ.get("TZ", ""), found[1] if found else ""):
        with suppress(ZoneInfoNotFoundError, ValueError, OSError):
            return ZoneInfo(name).key
    return "UTC"


def set_text(path: Path, key: str, value: str) -> None:
    """Changes the title or the time zone. Raises ConfigError for an invalid value."""
    with _edited(path) as settings:
        settings[key] = value


def set_backup(path: Path, table: Mapping[str, str] | None) -> None:
    """Replaces `[backup]`. None writes `backup = false`. Raises ConfigError for an invalid table."""
    with _edited(path) as settings:
        settings.pop("backup", None)
        if table:
            settings["backup"] = dict(table)
            settings["backup"].trivia.indent = "\n"  # a blank line above it
        else:
            settings["backup"] = False


def add_node_table(path: Path, node_id: str, address: str) -> None:
    """Raises ConfigError if the id or the address is in use."""
    with _edited(path) as settings:
        settings["nodes"].append(_node_table(node_id, address))


def remove_node_table(path: Path, node_id: str) -> None:
    """Idempotent. Raises ConfigError for the last node."""
    with _edited(path) as settings:
        ids = [node["id"] for node in settings["nodes"]]
        if node_id in ids:
            del settings["nodes"][ids.index(node_id)]


@contextmanager
def _edited(path: Path) -> Iterator[MutableMapping[str, Any]]:
    """Keeps the comments, and replaces the file only if it stays valid. Raises ConfigError."""
    text = path.read_text(encoding="utf-8-sig")
    try:
        settings = tomlkit.parse(text)
    except tomlkit.exceptions.TOMLKitError as error:
        raise ConfigError(f"{path}: {error}") from None
    yield settings
    new = path.with_name(path.name + ".new")
    new.write_text(settings.as_string(), encoding="utf-8")
    try:
        load_config(new)
        new.replace(path)
    finally:
        new.unlink(missing_ok=True)
