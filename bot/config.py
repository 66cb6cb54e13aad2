"""The bot's configuration: the nodes, from cluster.toml or a list of addresses, and Telegram's environment
variables."""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import urlsplit
from zoneinfo import ZoneInfo

from bot.core.declarations.sign_in_ways import PASSWORDS_AND_LINKS, SignInWays
from protos.shared.host_ports import HOST_PORT, is_address
from protos.shared.plaintext import first_beyond_loopback
from protos.shared.tls import CLIENT, Certificate
lazy from protos.shared.cluster_file import read_cluster_file

TOKEN_VARIABLE = "TELEGRAM_BOT_TOKEN"  # noqa: S105 -- its name
BASE_URL_VARIABLE = "TELEGRAM_BASE_URL"
STANDBY_VARIABLE = "TELEGRAM_STANDBY"
FILE_LIMIT_VARIABLE = "TELEGRAM_FILE_LIMIT_MB"
WEBHOOK_URL_VARIABLE = "TELEGRAM_WEBHOOK_URL"
WEBHOOK_LISTEN_VARIABLE = "TELEGRAM_WEBHOOK_LISTEN"
FILE_LIMIT_DEFAULT = "20"
"""The limit of Telegram's own server."""
FILE_LIMIT_MAX = 2000
WEBHOOK_LISTEN_DEFAULT = "127.0.0.1:8443"

_TOKEN = re.compile(r"[0-9]+:[A-Za-z0-9_-]+")


class ConfigError(Exception):
    """The configuration is invalid; the message says where and why."""


@dataclass(frozen=True, slots=True)
class Config:
    nodes: Mapping[str, str]
    """Node ids to "host:port"."""
    time_zone: ZoneInfo
    """The time zone of the course, unless staff have set another."""
    certificate: Certificate | None = None
    """None: connections are not encrypted."""
    title: str = ""
    """The title of the course, unless staff have set another; empty if unknown."""
    web_url: str = ""
    """The public address of the web chat, which ends with a slash; empty if unknown."""
    ways: SignInWays = PASSWORDS_AND_LINKS


def from_file(path: Path) -> Config:
    """Read a cluster.toml. Raises ConfigError."""
    try:
        file = read_cluster_file(path)
        certificate = Certificate(file.tls, CLIENT) if file.tls and file.plaintext != "use" else None
    except OSError as error:
        raise ConfigError(f"{error.filename or path}: {error.strerror}") from None
    except ValueError as error:
        raise ConfigError(str(error)) from None
    provider, passwords = (file.sign_in.name, file.sign_in.passwords) if file.sign_in else ("", True)
    ways = SignInWays(provider, passwords, file.telegram_bot, file.mail is not None)
    nodes = {node.id: node.address for node in file.nodes}
    return Config(nodes, file.time_zone, certificate, file.title, file.web_url, ways)


def from_addresses(addresses: str) -> Config:
    """Parse "host:port,host:port,…"; the time zone is UTC. Raises ConfigError."""
    found = [address.strip() for address in addresses.split(",") if address.strip()]
    try:
        nodes = {f"n{number}": _address(address) for number, address in enumerate(found, start=1)}
    except ValueError as error:
        raise ConfigError(str(error)) from None
    if not nodes:
        raise ConfigError("--nodes: there are no nodes")
    if remote := first_beyond_loopback(nodes.values()):
        raise ConfigError(
            f"--nodes: {remote} is not a loopback address, and passwords would reach it unencrypted. Use "
            "--config with the course's cluster.toml"
        )
    return Config(nodes, ZoneInfo("UTC"))


def _address(value: str) -> str:
    if not is_address(value):
        raise ValueError(f'expected "host:port", got {value!r}')
    return value


@dataclass(frozen=True, slots=True)
class TelegramSettings:
    token: str
    base_url: str
    """The address of a Bot API server; empty for Telegram's own."""
    webhook_url: str
    """The public address of the webhook; empty for polling."""
    listen_host: str
    listen_port: int
    file_bytes_max: int
    """The largest file that the Bot API server passes on from users."""
    is_standby: bool = False
    """Another bot may be running, so this one never acts without the lease."""


def telegram_settings(environment: Mapping[str, str]) -> TelegramSettings:
    """The settings are environment variables, because other users can read a command line.

    Raises ConfigError, whose message names the variable but never contains the token.
    """
    # strip: a file that was edited on Windows has other line ends.
    token = environment.get(TOKEN_VARIABLE, "").strip()
    if not token:
        raise ConfigError(f"{TOKEN_VARIABLE} is not set; set it to the token from BotFather")
    if not _TOKEN.fullmatch(token):
        # The token is part of a URL: Telegram would answer another one with a misleading error.
        raise ConfigError(
            f"{TOKEN_VARIABLE} is not a valid token; BotFather's tokens look like 123456:ABC-DEF"
        )
    base_url = _url(
        environment, BASE_URL_VARIABLE, "the address of a Bot API server, for example http://127.0.0.1:8081"
    )
    webhook_url = _url(
        environment, WEBHOOK_URL_VARIABLE, "a public address, for example https://bot.example.org/telegram"
    )
    listen = environment.get(WEBHOOK_LISTEN_VARIABLE) or WEBHOOK_LISTEN_DEFAULT
    host, port = host_and_port(listen, WEBHOOK_LISTEN_VARIABLE, WEBHOOK_LISTEN_DEFAULT)
    limit = environment.get(FILE_LIMIT_VARIABLE) or FILE_LIMIT_DEFAULT
    if not re.fullmatch(r"[1-9][0-9]{0,3}", limit) or int(limit) > FILE_LIMIT_MAX:
        raise ConfigError(f"{FILE_LIMIT_VARIABLE} must be a number of megabytes from 1 to {FILE_LIMIT_MAX}")
    standby = environment.get(STANDBY_VARIABLE, "").strip()
    if standby not in {"", "0", "1"}:
        raise ConfigError(f"{STANDBY_VARIABLE} must be 1 or 0")
    return TelegramSettings(
        token, base_url, webhook_url, host, port, int(limit) * 1024 * 1024, standby == "1"
    )


def host_and_port(address: str, setting: str, example: str) -> tuple[str, int]:
    """An address to listen at. Raises ConfigError, which names the `setting`."""
    found = HOST_PORT.fullmatch(address)
    if found is None or int(found[2]) > 65535:
        raise ConfigError(f"{setting} must be HOST:PORT, for example {example}")
    return found[1].strip("[]"), int(found[2])


def _url(environment: Mapping[str, str], variable: str, expected: str) -> str:
    """The URL in a variable, which may be empty. The Bot API server may demand more, such as https."""
    url = environment.get(variable, "")
    try:
        parts = urlsplit(url)
        is_http = parts.scheme in {"http", "https"} and parts.hostname and parts.port != 0
    except ValueError:
        is_http = False
    if url and (not is_http or parts.query or parts.fragment or parts.username):
        raise ConfigError(f"{variable} must be {expected}")
    return url
