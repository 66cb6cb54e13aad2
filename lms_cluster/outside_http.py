"""Requests to servers outside the cluster: with the proxy of the environment, a deadline and a limit on the
size. No redirect is followed."""

import asyncio
import json
import ssl
from email.utils import parsedate_to_datetime
from typing import Any, Final, NamedTuple
from urllib.parse import urlsplit

import httpx

from protos.shared.logs import keep_only_warnings_of
from protos.shared.tls_certificate import client_context
from protos.shared.web_addresses import is_loopback

RESPONSE_BYTES_MAX: Final = 256 * 1024

# It would log each address, and that of a push subscription is a secret.
keep_only_warnings_of("httpx")


class NoResponse(Exception):
    """The message names the address and the reason. It has no secret, nor the address of the proxy."""


class RefusedCertificate(NoResponse):
    """The server answers, but its certificate has expired or is not trusted."""


class Response(NamedTuple):
    status: int
    content: object
    """None unless it is JSON."""
    sent_at: float | None
    """The header Date: the time by the server's clock."""
    next_url: str = ""
    """The next page, from the header Link."""


class OutsideClient:
    """Call `close` at the end."""

    def __init__(self, server_url: str, seconds: float) -> None:
        """Each request may take `seconds`. A server on loopback is called without the proxy."""
        self._uses_proxy = not is_loopback(urlsplit(server_url).hostname or "")
        self._seconds = seconds
        self._tls = client_context()
        self._http: httpx.AsyncClient | None = None
        self.certificate_expires: float | None = None
        """That of the latest response over https, in Unix seconds."""

    async def close(self) -> None:
        if self._http is not None:
            await self._http.aclose()

    async def json(self, method: str, url: str, **options: Any) -> Response:
        """Raises NoResponse."""
        body = bytearray()
        try:
            async with (
                asyncio.timeout(self._seconds),
                self._client(url).stream(method, url, **options) as response,
            ):
                self.certificate_expires = _expiry_of_certificate(response)
                async for part in response.aiter_raw():
                    body += part
                    if len(body) > RESPONSE_BYTES_MAX:
                        raise NoResponse(f"the response of {url} is too large")
        except TimeoutError:
            raise NoResponse(f"{url} does not answer within {self._seconds:g} seconds") from None
        except httpx.ProxyError:
            raise NoResponse(f"the proxy in https_proxy refuses the connection to {url}") from None
        except (httpx.HTTPError, httpx.InvalidURL, ssl.SSLError) as error:  # SSLError: after the handshake
            if "certificate has expired" in str(error):
                raise RefusedCertificate(f"{url} has a certificate that has expired") from None
            if "CERTIFICATE_VERIFY_FAILED" in str(error):
                raise RefusedCertificate(
                    f"{url} has a certificate that this machine does not trust"
                ) from None
            raise NoResponse(f"{url} cannot be reached") from None
        try:
            content = json.loads(body)
        except ValueError, RecursionError:
            content = None
        try:
            sent_at = parsedate_to_datetime(response.headers.get("Date", "")).timestamp()
        except ValueError, OverflowError:
            sent_at = None
        return Response(response.status_code, content, sent_at, response.links.get("next", {}).get("url", ""))

    def _client(self, url: str) -> httpx.AsyncClient:
        """Created on first use, so that a node starts in spite of a wrong proxy setting."""
        try:
            self._http = self._http or httpx.AsyncClient(
                verify=self._tls,
                trust_env=self._uses_proxy,
                timeout=None,  # noqa: S113 -- `json` limits the whole request
                headers={"Accept": "application/json", "Accept-Encoding": "identity"},
            )
        except ValueError, ImportError, httpx.InvalidURL:  # ImportError: a SOCKS proxy
            raise NoResponse(
                f"{url} cannot be reached: https_proxy, http_proxy and all_proxy must be http://HOST:PORT, "
                "and no_proxy a list of hosts"
            ) from None
        return self._http


def _expiry_of_certificate(response: httpx.Response) -> float | None:
    tls = response.extensions["network_stream"].get_extra_info("ssl_object")
    return ssl.cert_time_to_seconds(tls.getpeercert()["notAfter"]) if tls else None
