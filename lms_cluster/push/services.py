"""The push services to which nodes send. An endpoint comes from a browser, so it could name any server.

The list is configuration, so the accepting node and the leader check it, and apply does not.
"""

import re
from collections.abc import Iterable
from fnmatch import fnmatchcase
from typing import Final

from protos.shared.web_addresses import PUSH_HOST, PUSH_PORT

KNOWN_SERVICES: Final = (
    "https://fcm.googleapis.com",
    "https://jmt17.google.com",  # Chromium, and previews of Chrome
    "https://*.push.apple.com",
    "https://*.push.services.mozilla.com",
    "https://*.notify.windows.com",
)

_ENDPOINT: Final = re.compile(rf"(?P<origin>https?://{PUSH_HOST}{PUSH_PORT})/[!-~]*")


def origin_of(endpoint: str) -> str:
    """The scheme, host and port; empty if the endpoint is malformed."""
    match = _ENDPOINT.fullmatch(endpoint)
    return match["origin"] if match else ""


def service_of(endpoint: str, services: Iterable[str]) -> str:
    """Empty if the endpoint belongs to none of the services."""
    origin = origin_of(endpoint)
    return next((service for service in services if fnmatchcase(origin, service)), "")
