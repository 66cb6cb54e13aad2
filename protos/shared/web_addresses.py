"""The public address of the web chat, in the one form that the nodes and the bots compare."""

import re
from contextlib import suppress
from functools import lru_cache
from ipaddress import ip_address
from urllib.parse import urlsplit

_PREFIX = re.compile(r"(/[\w~-][\w.~-]*)*", re.ASCII)
_HOST = re.compile(r"[a-z0-9_.-]+|[0-9a-f:]+")
_DEFAULT_PORTS = {"http": 80, "https": 443}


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
