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

Relative paths start at the file's folder. No library checks the file: with one, the rules between keys and
the plain error messages would need nearly as many lines.
"""

import os
import re
import secrets
import time
import tomllib
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from enum import Enum
from itertools import product
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

import tomli_w

from lms_cluster.backup_repository import Repository, parse_repository
from lms_cluster.push.services import KNOWN_SERVICES, is_service
from protos.limits import STORED_FILE_BYTES_MAX
from protos.rules.mail_addresses import is_mailable
from protos.shared.host_ports import host_of, is_address, port_of
from protos.shared.model_server import ModelServerConfig, model_server_in
from protos.shared.plaintext import is_encryption_off, require_tls_setting
from protos.shared.tls import CLIENT, Certificate
from protos.shared.web_addresses import is_loopback, normalized_web_url
from raft.runtime.secret import ClusterSecret

NODE_ID = re.compile(r"[a-z][a-z0-9-]{0,31}")
ID_IN_WORDS = 'up to 32 lower-case letters, digits and "-", a letter first'

CLUSTER_FILE = "cluster.toml"
SECRET_FILE = "cluster.secret"  # noqa: S105 -- its name
MAIL_AFTER_MINUTES = 10
MICROSOFT_SMTP_SCOPE = "https://outlook.office365.com/.default"
BUCKET_REGION = "us-east-1"
NODES_TABLE = "[[nodes]]"
_BACKUP_SETTING = re.compile(
    r"^[ \t]*(backup *= *false.*\n?|\[backup\].*\n?((?![ \t]*\[).*\n?)*)", re.MULTILINE
)
_ZONE_FILE = Path("/etc/localtime")
_ANY_TABLE = re.compile(r"^\s*\[", re.MULTILINE)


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


def is_provider_url(url: str, *, allows_local: bool) -> bool:
    """Whether it begins with https, or with `allows_local`, is on loopback."""
    try:
        parts = urlsplit(url)
        host = parts.hostname if parts.port != 0 else None
    except ValueError:
        return False
    is_plain = (
        url.isascii() and url.isprintable() and " " not in url and not (parts.fragment or parts.username)
    )
    is_local = allows_local and parts.scheme == "http" and is_loopback(host or "")
    return bool(host) and is_plain and (parts.scheme == "https" or is_local)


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
    """The authorities of the server's certificate; None for those of the system."""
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
    """The authorities of the server's certificate; None for the public ones."""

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
        table = tomllib.loads(path.read_text(encoding="utf-8-sig"))
    except OSError as error:
        raise ConfigError(f"{path}: {error.strerror or error}") from error
    except (UnicodeDecodeError, tomllib.TOMLDecodeError) as error:
        raise ConfigError(f"{path}: {error}") from error
    return _Table(str(path), table).cluster(path.resolve().parent)


@dataclass(frozen=True, slots=True)
class _Table:
    """A TOML table, with its place for error messages."""

    place: str
    values: dict[str, Any]

    def cluster(self, folder: Path) -> ClusterConfig:
        self._only(
            "title",
            "time_zone",
            "tutor",
            "secret_file",
            "tls",
            "plaintext",
            "submissions_per_hour",
            "uploads_per_hour",
            "student_file_mb",
            "staff_file_mb",
            "web_url",
            "check_web_url",
            "telegram_bot",
            "push_services",
            "sign_in",
            "mail",
            "bucket",
            "backup",
            "model_server",
            "nodes",
        )
        tables = self.values.get("nodes")
        if not isinstance(tables, list) or not tables or not all(isinstance(table, dict) for table in tables):
            raise ConfigError(f"{self.place}: expected at least one [[nodes]]")
        nodes = tuple(
            _Table(f"{self.place}: nodes[{number}]", table).node(folder)
            for number, table in enumerate(tables)
        )
        self._require_distinct(nodes)
        secret_file = self._path("secret_file", folder)
        hourly = HourlyLimits(
            self._count("submissions_per_hour", DEFAULT_LIMITS.submissions),
            self._count("uploads_per_hour", 0) if "uploads_per_hour" in self.values else None,
        )
        tutors = self._addresses("tutor")
        tls = self._tls(folder, nodes, tutors)
        web_url = self._web_url()
        expects_backups = self.values.get("backup") is not False
        backup = self.table("backup") if expects_backups else None
        return ClusterConfig(
            self._text("title"),
            self._zone(),
            tutors,
            secret_file,
            nodes,
            hourly,
            tls,
            self._plaintext(tls),
            web_url=web_url,
            checks_web_url=self._is_on("check_web_url") and web_url.startswith("https://"),
            push_services=self._push_services(),
            model_server=self._model_server(folder),
            backup=backup.backup(folder) if backup else None,
            expects_backups=expects_backups,
            file_mb=FileSizes(
                self._file_mb("student_file_mb", DEFAULT_SIZES.student),
                self._file_mb("staff_file_mb", DEFAULT_SIZES.staff),
            ),
            sign_in=sign_in.sign_in(folder, web_url) if (sign_in := self.table("sign_in")) else None,
            mail=mail.mail(folder, self._text("title"), web_url) if (mail := self.table("mail")) else None,
            bucket=bucket.bucket(folder, is_encryption_off(self.values))
            if (bucket := self.table("bucket"))
            else None,
        )

    def sign_in(self, folder: Path, web_url: str) -> SignInConfig:
        self._only(
            *("name", "issuer", "client_id", "secret_file", "match"),
            *("claim", "pattern", "scopes", "passwords", "sign_out_url"),
        )
        self._text("name")
        if not web_url:
            raise ConfigError(f"{self.place}: needs web_url, above the first table")
        if "?" in (issuer := self._provider_url("issuer")):
            raise self._error("issuer", "expected an address that begins with https")
        fields = {each.value: each for each in RosterField}
        if (match := fields.get(self._text("match"))) is None:
            raise self._error("match", f"expected one of {', '.join(fields)}")
        usual = {RosterField.USERNAME: "preferred_username", RosterField.EMAIL: "email"}.get(match)
        if (pattern := self._text("pattern", "{}")).count("{}") != 1:
            raise self._error("pattern", 'expected a text with one {}, such as "{}@example.edu"')
        return SignInConfig(
            issuer,
            self._text("client_id"),
            self._path("secret_file", folder),
            web_url,
            match,
            self._text("claim", usual),
            pattern,
            tuple(dict.fromkeys(["openid", *self._text("scopes", "profile email").split()])),
            self._is_on("passwords"),
            self._provider_url("sign_out_url") if "sign_out_url" in self.values else "",
        )

    def table(self, key: str) -> _Table | None:
        """The table [key]; None if there is none."""
        values = self.values.get(key)
        if values is not None and not isinstance(values, dict):
            raise self._error(key, f"expected a table, [{key}]")
        return None if values is None else _Table(f"{self.place}: {key}", values)

    def _web_url(self) -> str:
        try:
            return normalized_web_url(self._text("web_url")) if "web_url" in self.values else ""
        except ValueError as error:
            raise self._error("web_url", str(error)) from None

    def _model_server(self, folder: Path) -> ModelServerConfig | None:
        try:
            return model_server_in(self.values, folder)
        except ValueError as error:
            raise ConfigError(f"{self.place}: {error}") from None

    def _push_services(self) -> tuple[str, ...]:
        added = self.values.get("push_services", [])
        if added is False:
            return ()
        if not isinstance(added, list):
            raise self._error("push_services", "expected a list of addresses, or false")
        for service in added:
            if not (isinstance(service, str) and is_service(service.rstrip("/"))):
                why = f'expected an address such as "https://push.example.org", got {service!r}'
                raise self._error("push_services", why)
        return tuple(dict.fromkeys([*KNOWN_SERVICES, *(service.rstrip("/") for service in added)]))

    def mail(self, folder: Path, course: str, web_url: str) -> MailConfig:
        if not web_url:
            raise ConfigError(f"{self.place}: needs web_url, to which every mail has a link")
        of_oauth = ("token_url", "client_id", "secret_file", "scope")
        self._only("server", "from", "user", "password_file", *of_oauth, "tls", "ca_file", "after_minutes")
        server, sender = self._address("server"), self._text("from")
        if not is_mailable(sender):
            raise self._error("from", f"expected an address without a name, got {sender!r}")
        tls = self.values.get("tls", "implicit" if server.endswith(":465") else "starttls")
        if tls not in ("starttls", "implicit"):
            raise self._error("tls", f'expected "starttls" or "implicit", got {tls!r}')
        user, secret_file, oauth = "", None, None
        if self.values.keys() & of_oauth:
            oauth, secret_file = self._mail_oauth(), self._path("secret_file", folder)
            user = self._text("user", sender)
        elif self.values.keys() & {"user", "password_file"}:
            user, secret_file = self._text("user"), self._path("password_file", folder)
        return MailConfig(
            server,
            sender,
            course,
            web_url,
            tls == "implicit",
            user,
            secret_file,
            self._path("ca_file", folder) if "ca_file" in self.values else None,
            self._count("after_minutes", MAIL_AFTER_MINUTES),
            oauth,
        )

    def bucket(self, folder: Path, allows_http: bool) -> BucketConfig:
        self._only("endpoint", "name", "access_key", "secret_file", "region", "ca_file")
        endpoint = self._text("endpoint")
        checked = endpoint.replace("http:", "https:", 1) if allows_http else endpoint
        if not is_provider_url(checked, allows_local=True):
            raise self._error("endpoint", "expected an address that begins with https")
        if not re.fullmatch(r"[\w.-]{3,255}", name := self._text("name"), re.ASCII):
            raise self._error("name", f"expected only the bucket's name, got {name!r}")
        return BucketConfig(
            endpoint,
            name,
            self._text("access_key"),
            self._path("secret_file", folder),
            self._text("region", BUCKET_REGION),
            self._path("ca_file", folder) if "ca_file" in self.values else None,
        )

    def backup(self, folder: Path) -> RemoteBackupConfig:
        try:
            repository = parse_repository(self._text("repository"))
        except ValueError as error:
            raise self._error("repository", str(error)) from None
        access: BucketAccess | SshAccess
        if repository.is_bucket:
            self._only("repository", "passphrase_file", "access_key", "secret_file")
            access = BucketAccess(self._text("access_key"), self._path("secret_file", folder))
        else:
            self._only("repository", "passphrase_file", "ssh_key_file", "known_hosts_file")
            access = SshAccess(self._path("ssh_key_file", folder), self._path("known_hosts_file", folder))
        return RemoteBackupConfig(repository, self._path("passphrase_file", folder), access)

    def _mail_oauth(self) -> MailOAuth:
        if "password_file" in self.values:
            raise ConfigError(f"{self.place}: expected either password_file, or token_url with secret_file")
        url = self._provider_url("token_url")
        return MailOAuth(url, self._text("client_id"), self._text("scope", MICROSOFT_SMTP_SCOPE))

    def _require_distinct(self, nodes: Sequence[NodeConfig]) -> None:
        owners: dict[object, str] = {}
        for name, node in product(("id", "address", "listen", "data", "metrics"), nodes):
            value = getattr(node, name)
            # Two machines can have the same folder, and the same local address.
            key = (name, value) if name in ("id", "address") else (name, value, node.host)
            if value and key in owners:
                raise ConfigError(
                    f"{self.place}: {owners[key]} and {node.id} have the same {name}; each needs its own"
                )
            owners[key] = node.id
        for node, other in product(nodes, nodes):
            if node.host == other.host and node.metrics == (other.listen or other.address):
                raise ConfigError(
                    f"{self.place}: {other.id} listens on {node.metrics}; use another metrics port"
                )

    def _tls(self, folder: Path, nodes: Sequence[NodeConfig], tutors: Sequence[str]) -> Path | None:
        if self.values.get("tls", False) is not False:
            return self._path("tls", folder)
        of_nodes = (address for node in nodes for address in (node.address, node.listen) if address)
        try:
            require_tls_setting(self.values, [*of_nodes, *tutors])
        except ValueError as error:
            raise ConfigError(f"{self.place}: {error}") from None
        return None

    def _plaintext(self, tls: Path | None) -> Plaintext:
        if (value := self.values.get("plaintext")) is None:
            return Plaintext.REFUSED
        if value not in ("accept", "use"):
            raise self._error("plaintext", f"expected accept or use, got {value!r}")
        if tls is None:
            raise self._error("plaintext", "only with tls")
        return Plaintext(value)

    def node(self, folder: Path) -> NodeConfig:
        self._only("id", "address", "listen", "data", "metrics")
        node_id = self._text("id")
        if not NODE_ID.fullmatch(node_id):
            raise self._error("id", f"expected {ID_IN_WORDS}, got {node_id!r}")
        metrics, listen = (self._address(key) if key in self.values else "" for key in ("metrics", "listen"))
        return NodeConfig(node_id, self._address("address"), self._path("data", folder), metrics, listen)

    def _error(self, key: str, why: str) -> ConfigError:
        return ConfigError(f"{self.place}.{key}: {why}")

    def _only(self, *known: str) -> None:
        if unknown := sorted(self.values.keys() - set(known)):
            raise ConfigError(f"{self.place}: unknown key {unknown[0]!r}; known are {', '.join(known)}")

    def _text(self, key: str, default: str | None = None) -> str:
        value = self.values.get(key, default)
        if not isinstance(value, str) or not value.strip():
            raise self._error(key, "expected a text")
        return value

    def _path(self, key: str, folder: Path) -> Path:
        """Refuses what only a shell would expand, unless a file or folder really has that name."""
        value = self._text(key)
        if value.startswith(("~", "$")) and not (folder / value).exists():
            raise self._error(key, f"~ and $ are not expanded; write the full path of {value}")
        return folder / value

    def _is_on(self, key: str) -> bool:
        if type(value := self.values.get(key, True)) is not bool:
            raise self._error(key, "expected true or false")
        return value

    def _count(self, key: str, default: int) -> int:
        value = self.values.get(key, default)
        if type(value) is not int or value < 1:
            raise self._error(key, f"expected a whole number from 1, got {value!r}")
        return value

    def _file_mb(self, key: str, default: int) -> int:
        if (value := self._count(key, default)) > STORED_FILE_BYTES_MAX >> 20:
            raise self._error(key, f"expected at most {STORED_FILE_BYTES_MAX >> 20}, got {value}")
        return value

    def _provider_url(self, key: str) -> str:
        if not is_provider_url(url := self._text(key), allows_local=True):
            raise self._error(key, "expected an address that begins with https")
        return url

    def _address(self, key: str) -> str:
        value = self._text(key)
        if not is_address(value):
            raise self._error(key, f'expected "host:port", got {value!r}')
        return value

    def _addresses(self, key: str) -> tuple[str, ...]:
        """One address, or a list of them."""
        values = self.values.get(key)
        if not isinstance(values, list):
            return (self._address(key),)
        entries = _Table(self.place, {f"{key}[{number}]": value for number, value in enumerate(values)})
        addresses = tuple(map(entries._address, entries.values))
        if not addresses or len(set(addresses)) < len(addresses):
            raise self._error(key, "expected at least one address, and each only once")
        return addresses

    def _zone(self) -> ZoneInfo:
        name = self._text("time_zone")
        try:
            return ZoneInfo(name)
        except (ZoneInfoNotFoundError, ValueError, OSError) as error:
            # OSError: "Europe" is a folder of zones.
            raise self._error("time_zone", f"{name!r} is not a known time zone") from error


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
    settings = _as_toml(
        title=title,
        time_zone=time_zone,
        tutor=tutors[0] if len(tutors) == 1 else tutors,
        secret_file=secret_file,
        tls=False if tls == "" else tls,
        web_url=web_url or None,
        submissions_per_hour=submissions_per_hour,
    )
    tables = (
        _node_table(node_id, address, data_folder, metrics[node_id] if metrics else None)
        for node_id, address in addresses.items()
    )
    path.write_text(settings + "".join(tables), encoding="utf-8")


def _as_toml(**settings: object) -> str:
    """Leaves out the settings that are None."""
    return tomli_w.dumps({key: value for key, value in settings.items() if value is not None})


def _node_table(node_id: str, address: str, data_folder: str = "", metrics: str | None = None) -> str:
    data = f"{data_folder}/{node_id}" if data_folder else node_id
    return f"\n{NODES_TABLE}\n{_as_toml(id=node_id, address=address, data=data, metrics=metrics)}"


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
    line = _as_toml(**{key: value}).rstrip("\n")
    _replace_file(path, re.sub(rf"(?m)^{key} *=.*", lambda _: line, path.read_text(encoding="utf-8-sig")))


def set_backup(path: Path, table: Mapping[str, str] | None) -> None:
    """Replaces `[backup]`. None writes `backup = false`. Raises ConfigError for an invalid table."""
    rest = _BACKUP_SETTING.sub("", path.read_text(encoding="utf-8-sig")).strip("\n") + "\n"
    _replace_file(path, f"{rest}\n{_as_toml(backup=table)}" if table else _as_toml(backup=False) + rest)


def add_node_table(path: Path, node_id: str, address: str) -> None:
    """Raises ConfigError if the id or the address is in use."""
    _replace_file(path, path.read_text(encoding="utf-8").rstrip("\n") + "\n" + _node_table(node_id, address))


def remove_node_table(path: Path, node_id: str) -> None:
    """Idempotent. Raises ConfigError for the last node."""
    text = path.read_text(encoding="utf-8")
    starts = [match.start() for match in _ANY_TABLE.finditer(text)]
    for start, end in zip(starts, [*starts[1:], len(text)], strict=True):
        table = text[start:end]
        is_node = table.lstrip().startswith(NODES_TABLE)
        if is_node and re.search(rf'^\s*id\s*=\s*["\']{re.escape(node_id)}["\']', table, re.MULTILINE):
            _replace_file(path, text[:start].rstrip("\n") + "\n" + text[end:])
            return


def _replace_file(path: Path, text: str) -> None:
    """Replaces the file only if the new text is a valid configuration."""
    new = path.with_name(path.name + ".new")
    new.write_text(text, encoding="utf-8")
    try:
        load_config(new)
        new.replace(path)
    finally:
        new.unlink(missing_ok=True)
