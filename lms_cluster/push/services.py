"""The push services to which nodes send. An endpoint comes from a browser, so it could name any server.

The list is configuration, so the accepting node and the leader check it, and apply does not.
"""

import re
from collections.abc import Iterable
from fnmatch import fnmatchcase
from typing import Final

from protos.shared.web_addresses import is_loopback

KNOWN_SERVICES: Final = (
    "https://fcm.googleapis.com",
    "https://jmt17.google.com",  # Chromium, and previews of Chrome
    "https://*.push.apple.com",
    "https://*.push.services.mozilla.com",
    "https://*.notify.windows.com",
)

# Stricter than any parser of URLs, so that none can find another host in it.
_HOST: Final = r"[a-z0-9-]{1,63}(?:\.[a-z0-9-]{1,63})*"
_PORT: Final = r"(?::(?P<port>[0-9]{1,5}))?"
_ENDPOINT: Final = re.compile(rf"(?P<origin>https?://{_HOST}{_PORT})/[!-~]*")
_SERVICE: Final = re.compile(rf"(?:https://(?:\*\.)?{_HOST}|http://(?P<plain_host>{_HOST})){_PORT}")


def origin_of(endpoint: str) -> str:
    """The scheme, host and port; empty if the endpoint is malformed."""
    match = _ENDPOINT.fullmatch(endpoint)
    return match["origin"] if match else ""


def service_of(endpoint: str, services: Iterable[str]) -> str:
    """Empty if the endpoint belongs to none of the services."""
    origin = origin_of(endpoint)
    return next((service for service in services if fnmatchcase(origin, service)), "")


def is_service(text: str) -> bool:
    """Whether an operator can add it. Only a service on loopback needs no TLS."""
    match = _SERVICE.fullmatch(text)
    if match is None or int(match["port"] or 0) > 65_535:
        return False
    return match["plain_host"] is None or is_loopback(match["plain_host"])
