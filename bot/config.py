"""The bot's configuration: the nodes, from cluster.toml or a list of addresses, and Telegram's environment
variables."""

import re
import tomllib
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from bot.core.declarations.sign_in_ways import PASSWORDS_AND_LINKS, SignInWays
from protos.shared.host_ports import HOST_PORT, is_address
from protos.shared.plaintext import first_beyond_loopback, require_tls_setting
from protos.shared.tls import CLIENT, Certificate
from protos.shared.web_addresses import normalized_web_url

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

_BOT_NAME = re.compile(r"[A-Za-z0-9_]{0,32}")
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
        table = tomllib.loads(path.read_text("utf-8-sig"))
        nodes = {node["id"]: _address(node["address"]) for node in table["nodes"]}
        time_zone = _zone(table["time_zone"])
        require_tls_setting(table, nodes.values())
        is_encrypted = table.get("tls") and table.get("plaintext") != "use"
        certificate = Certificate(path.parent / table["tls"], CLIENT) if is_encrypted else None
        web_url = _web_url(str(table["web_url"])) if "web_url" in table else ""
        ways = _ways(table)
    except OSError as error:
        raise ConfigError(f"{error.filename or path}: {error.strerror}") from None
    except KeyError as error:
        raise ConfigError(f"{path}: {error.args[0]} is missing") from None
    except (TypeError, ValueError) as error:
        raise ConfigError(f"{path}: {error}") from None
    if not nodes:
        raise ConfigError(f"{path}: there are no nodes")
    return Config(nodes, time_zone, certificate, str(table.get("title", "")), web_url, ways)


def _ways(table: Mapping[str, Any]) -> SignInWays:
    bot, sign_in = str(table.get("telegram_bot", "")).removeprefix("@"), dict(table.get("sign_in", {}))
    if not _BOT_NAME.fullmatch(bot):
        raise ValueError('telegram_bot must be the user name of the bot, such as "class_bot"')
    provider = str(sign_in["name"]) if sign_in else ""
    return SignInWays(provider, sign_in.get("passwords") is not False, bot, "mail" in table)


def _web_url(url: str) -> str:
    try:
        return normalized_web_url(url)
    except ValueError as error:
        raise ValueError(f"web_url {error}") from None


def _zone(name: str) -> ZoneInfo:
    try:
        return ZoneInfo(name)
    except ZoneInfoNotFoundError, OSError:
        raise ValueError(f"{name} is not a time zone") from None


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
