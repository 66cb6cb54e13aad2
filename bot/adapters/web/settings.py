"""The settings of the web chat, from the command line and the environment."""

import argparse
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import urlsplit

from bot.config import ConfigError, host_and_port
from protos.shared.web_addresses import is_loopback, normalized_web_url

URL_VARIABLE = "HOMEROOM_WEB_URL"
LISTEN_DEFAULT = "127.0.0.1:8080"
HISTORY_DAYS_DEFAULT = 180
HISTORY_DAYS_MAX = 3_650


@dataclass(frozen=True, slots=True)
class DemoAccount:
    username: str
    name: str
    role: str
    password: str = field(repr=False)
    examples: Sequence[str] = ()
    """Messages that the page offers to send from this account."""


@dataclass(frozen=True, slots=True)
class WebSettings:
    url: str
    """The address that users open, as `normalized_url` returns it."""
    host: str
    port: int
    certificate: Path | None = None
    key: Path | None = None
    history_days: int = HISTORY_DAYS_DEFAULT
    demo_accounts: tuple[DemoAccount, ...] = ()

    @property
    def origin(self) -> str:
        return self.url.removesuffix(f"{self.prefix}/")

    @property
    def prefix(self) -> str:
        """The path of the page without its last slash; it may be empty."""
        return urlsplit(self.url).path.rstrip("/")

    @property
    def is_encrypted(self) -> bool:
        return self.url.startswith("https:")

    @property
    def is_behind_proxy(self) -> bool:
        return self.is_encrypted and self.certificate is None

    @property
    def is_local(self) -> bool:
        """Whether only users of this machine can open the page."""
        return is_loopback(self.host) and is_loopback(urlsplit(self.url).hostname or "")


def add_arguments(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--url", metavar="ADDRESS", help=f"the address that users open (default: {URL_VARIABLE}, web_url)")
    add("--listen", metavar="HOST:PORT", default=LISTEN_DEFAULT, help=f"default: {LISTEN_DEFAULT}")
    add("--certificate", type=Path, metavar="FILE", help="for TLS without a proxy: the chain, in PEM")
    add("--key", type=Path, metavar="FILE", help="the private key of the certificate, in PEM")
    add(
        "--history-days",
        type=int,
        default=HISTORY_DAYS_DEFAULT,
        metavar="N",
        help=f"how long messages are kept (default: {HISTORY_DAYS_DEFAULT})",
    )
    add(
        "--demo-accounts", type=Path, metavar="FILE", help="accounts that open with a click; on loopback only"
    )


def url_from(environment: Mapping[str, str]) -> str:
    """The web chat's address; empty if it is not set. Raises ConfigError."""
    url = environment.get(URL_VARIABLE, "").strip()
    return url and normalized_url(url, URL_VARIABLE)


def from_arguments(arguments: argparse.Namespace, default_url: str) -> WebSettings:
    """Raises ConfigError."""
    host, port = host_and_port(arguments.listen, "--listen", LISTEN_DEFAULT)
    certificate, key = arguments.certificate, arguments.key
    if (certificate is None) != (key is None):
        raise ConfigError("--certificate and --key must be given together")
    url = normalized_url(arguments.url, "--url") if arguments.url else default_url
    if not url and not (is_loopback(host) and port):
        raise ConfigError(f"with --listen {arguments.listen}, set --url to the https address that users open")
    url = url or normalized_url(f"{'https' if certificate else 'http'}://{arguments.listen}", "--listen")
    if not 1 <= arguments.history_days <= HISTORY_DAYS_MAX:
        raise ConfigError(f"--history-days must be from 1 to {HISTORY_DAYS_MAX}")
    accounts = _demo_accounts(arguments.demo_accounts) if arguments.demo_accounts else ()
    settings = WebSettings(url, host, port, certificate, key, arguments.history_days, accounts)
    if certificate and not settings.is_encrypted:
        raise ConfigError(f"with --certificate, the address must begin with https, but it is {url}")
    if accounts and (not settings.is_local or settings.is_behind_proxy):
        raise ConfigError(
            "--demo-accounts lets everybody in, so it works only on loopback and without a proxy"
        )
    return settings


def normalized_url(url: str, setting: str) -> str:
    """The address as browsers write it, with a slash at its end. Raises ConfigError."""
    try:
        return normalized_web_url(url)
    except ValueError as error:
        raise ConfigError(f"{setting} {error}") from None


def _demo_accounts(path: Path) -> tuple[DemoAccount, ...]:
    try:
        return tuple(DemoAccount(**each) for each in json.loads(path.read_text("utf-8")))
    except TypeError, ValueError:
        raise ConfigError(f"{path} must be a JSON list with username, name, role and password") from None
