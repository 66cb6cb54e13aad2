"""Checks the addresses of the web chat and of the services that nodes call."""

import re
from collections.abc import Mapping
from contextlib import suppress
from functools import lru_cache
from ipaddress import ip_address
from urllib.parse import urlencode, urlsplit

_PREFIX = re.compile(r"(/[\w~-][\w.~-]*)*", re.ASCII)
_HOST = re.compile(r"[a-z0-9_.-]+|[0-9a-f:]+")
_DEFAULT_PORTS = {"http": 80, "https": 443}
# Stricter than any parser of URLs, so that none can find another host in it.
PUSH_HOST = r"[a-z0-9-]{1,63}(?:\.[a-z0-9-]{1,63})*"
PUSH_PORT = r"(?::(?P<port>[0-9]{1,5}))?"
_PUSH_SERVICE = re.compile(rf"(?:https://(?:\*\.)?{PUSH_HOST}|http://(?P<plain_host>{PUSH_HOST})){PUSH_PORT}")


@lru_cache(64)
def is_loopback(host: str) -> bool:
    with suppress(ValueError):
        return ip_address(host).is_loopback
    return host == "localhost"


def normalized_web_url(url: str) -> str:
    """The address as browsers write it, with a slash at its end. Raises ValueError, whose message follows the
    name of the setting."""
    wrong = ValueError("must be an address such as https://class.example.org/algorithms/")
    try:
        parts = urlsplit(url)
        port, host = parts.port, (parts.hostname or "").encode("idna").decode()
    except ValueError:
        raise wrong from None
    prefix = parts.path.rstrip("/")
    if parts.scheme not in _DEFAULT_PORTS or not (_HOST.fullmatch(host) and _PREFIX.fullmatch(prefix)):
        raise wrong
    if parts.query or parts.fragment or parts.username or port == 0:
        raise wrong
    if parts.scheme == "http" and not is_loopback(host):
        raise ValueError("must begin with https, because users send their passwords to it")
    host = f"[{host}]" if ":" in host else host
    shown_port = "" if port in {None, _DEFAULT_PORTS[parts.scheme]} else f":{port}"
    return f"{parts.scheme}://{host}{shown_port}{prefix}/"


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


def with_query(endpoint: str, parameters: Mapping[str, str]) -> str:
    return f"{endpoint}{'&' if '?' in endpoint else '?'}{urlencode(parameters)}"


def is_push_service(text: str) -> bool:
    """Whether an operator can add it. Only a service on loopback needs no TLS."""
    match = _PUSH_SERVICE.fullmatch(text)
    if match is None or int(match["port"] or 0) > 65_535:
        return False
    return match["plain_host"] is None or is_loopback(match["plain_host"])
