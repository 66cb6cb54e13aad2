"""Encrypts and signs a message with pywebpush, and posts it to the push service (RFC 8030)."""

import asyncio
import time
from base64 import urlsafe_b64encode
from collections.abc import Sequence
from typing import Any, Final
from urllib.parse import urlsplit

from cachetools import TTLCache
lazy from py_vapid import Vapid02
lazy from pywebpush import WebPusher

from lms_cluster.outside_http import NoResponse, OutsideClient
from lms_cluster.push.due import Push
from lms_cluster.push.keys import ServerKey
from lms_cluster.push.services import origin_of, service_of

REQUEST_SECONDS = 10.0
TOKEN_SECONDS: Final = 12 * 3_600
"""A token is used for half of this time, because Apple wants a new one at most once an hour."""
TOKENS_MAX: Final = 100


class Sender:
    """Call `close` at the end."""

    def __init__(self, key: ServerKey, services: Sequence[str], web_url: str) -> None:
        self._key, self._services = key, services
        self._web_host = urlsplit(web_url).hostname
        self._tokens = TTLCache[tuple[str, str], str](TOKENS_MAX, TOKEN_SECONDS / 2, time.time)
        self._clients: dict[str, OutsideClient] = {}

    async def close(self) -> None:
        for client in self._clients.values():
            await client.close()

    async def send(self, pushes: Sequence[Push]) -> list[int | str]:
        """Returns for each the HTTP status, or else why there is none."""
        requests = await asyncio.to_thread(lambda: [self._prepare(push) for push in pushes])
        return await asyncio.gather(*(self._post(*request) for request in requests))

    def _prepare(self, push: Push) -> tuple[str, str, dict[str, Any]]:
        subscription, endpoint = push.subscription, push.subscription.endpoint
        service, origin = service_of(endpoint, self._services), origin_of(endpoint)
        if service not in self._clients:
            self._clients[service] = OutsideClient(origin, REQUEST_SECONDS)
        contact = f"https://{self._web_host or subscription.web_host}"
        if (token := self._tokens.get((origin, contact))) is None:
            claims = {"aud": origin, "sub": contact, "exp": int(time.time()) + TOKEN_SECONDS}
            # Its strict check refuses a host name without a dot.
            signer = Vapid02(self._key.private, conf={"no-strict": True})
            token = self._tokens[origin, contact] = signer.sign(claims)["Authorization"]
        keys = {
            "p256dh": urlsafe_b64encode(subscription.browser_key),
            "auth": urlsafe_b64encode(subscription.auth_secret),
        }
        body = WebPusher({"endpoint": endpoint, "keys": keys}).encode(push.message)["body"]
        headers = {
            "Authorization": token,
            "Content-Encoding": "aes128gcm",
            "Content-Type": "application/octet-stream",
            "TTL": str(push.kept_seconds),
            "Urgency": "high" if push.is_urgent else "normal",
        }
        return service, endpoint, {"content": body, "headers": headers}

    async def _post(self, service: str, endpoint: str, options: dict[str, Any]) -> int | str:
        try:
            return (await self._clients[service].json("POST", endpoint, **options)).status
        except NoResponse as error:
            return str(error).replace(endpoint, service)  # the endpoint is a secret
        except UnicodeError:  # a host name that is not valid Punycode
            return f"{service} cannot be reached"
