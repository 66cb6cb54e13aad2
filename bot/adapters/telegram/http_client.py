"""Sends the library's requests with aiohttp. With its own client, httpx, a request takes several times the
CPU time, and more with every open connection: in a full lecture hall, two fifths of the bot's work."""

from functools import cache
from http import HTTPStatus
from io import BytesIO
from urllib.parse import urlencode
from urllib.request import getproxies, proxy_bypass

import aiohttp
import httpx
from telegram.error import NetworkError, TimedOut
from telegram.request import BaseRequest, RequestData
from yarl import URL

from bot.adapters.telegram.permit import ALWAYS, Permit
from protos.shared.tls_certificate import client_context

CONNECTIONS_MAX = 256
CONNECT_SECONDS = 6.0
"""Including the wait for a free connection."""
READ_SECONDS = 5.0
BYTES_PER_SECOND_MIN = 50_000
"""An upload that is slower is given up."""
_PROXY_NEEDS_PASSWORD = (
    "the proxy needs a valid user name and password (407). "  # noqa: S105 -- a sentence
    "Give its address as http://USER:PASSWORD@HOST:PORT"
)
_FORM = "application/x-www-form-urlencoded"


class HttpClient(BaseRequest):
    """An HTTP client that follows HTTPS_PROXY, ALL_PROXY and NO_PROXY, as httpx does."""

    _session: aiohttp.ClientSession | None = None

    def __init__(self, permit: Permit = ALWAYS) -> None:
        self._permit = permit

    @property
    def read_timeout(self) -> float:
        return READ_SECONDS

    async def initialize(self) -> None:
        if self._session is None:
            connector = aiohttp.TCPConnector(limit=CONNECTIONS_MAX, ssl=client_context())
            self._session = aiohttp.ClientSession(
                connector=connector,
                headers={"User-Agent": self.USER_AGENT},
                cookie_jar=aiohttp.DummyCookieJar(),
            )

    async def shutdown(self) -> None:
        session, self._session = self._session, None
        if session is not None:
            await session.close()

    async def do_request(
        self,
        url: str,
        method: str,
        request_data: RequestData | None = None,
        read_timeout: object = None,
        write_timeout: object = None,
        connect_timeout: object = None,
        pool_timeout: object = None,
    ) -> tuple[int, bytes]:
        """Raises TimedOut and NetworkError, without aiohttp's error: that can contain the URL with the
        token."""
        if self._session is None:
            raise NetworkError("the bot is not running")
        headers, body = _encoded(request_data)
        read_seconds = read_timeout if isinstance(read_timeout, int | float) else READ_SECONDS
        timeout = aiohttp.ClientTimeout(
            total=CONNECT_SECONDS + len(body) / BYTES_PER_SECOND_MIN + read_seconds,
            connect=CONNECT_SECONDS,
            sock_read=read_seconds,
        )
        address = URL(url)
        if not await self._permit.until_held():
            raise NetworkError("another bot has taken over")
        try:
            async with self._session.request(
                method,
                address,
                # A large body is sent in pieces only from a stream.
                data=BytesIO(body) if request_data and request_data.contains_files else body or None,
                headers=headers,
                timeout=timeout,
                allow_redirects=False,
                proxy=_proxy(address.origin()),
            ) as response:
                if response.status == HTTPStatus.PROXY_AUTHENTICATION_REQUIRED:
                    raise NetworkError(_PROXY_NEEDS_PASSWORD)
                return response.status, await response.read()
        except TimeoutError:
            raise TimedOut from None
        except aiohttp.ClientError as failure:
            raise NetworkError(_cause(failure)) from None


def _cause(failure: aiohttp.ClientError) -> str:  # noqa: PLR0911 -- one for each cause
    """Describes a failure without the token and without the proxy's password."""
    match failure:
        case aiohttp.ClientHttpProxyError(status=HTTPStatus.PROXY_AUTHENTICATION_REQUIRED):
            return _PROXY_NEEDS_PASSWORD
        case aiohttp.ClientHttpProxyError():
            return f"the proxy refuses to connect ({failure.status}). Check its rules, or set NO_PROXY"
        case aiohttp.ClientProxyConnectionError():
            return f"the proxy at {failure.host}:{failure.port} does not answer. Check its address"
        case aiohttp.ClientConnectorError():
            return str(failure)
        case aiohttp.ClientConnectionError() | aiohttp.ClientPayloadError():
            return "the server or the proxy closed the connection before its answer was complete"
        case aiohttp.ClientResponseError():
            return "the answer is not HTTP. Check the addresses of the server and the proxy"
    return f"the request failed ({type(failure).__name__})"


def _encoded(data: RequestData | None) -> tuple[dict[str, str], bytes]:
    """The headers and the body."""
    if data is None:
        return {}, b""
    if not data.contains_files:
        return {"Content-Type": _FORM}, urlencode(data.json_parameters).encode()
    # aiohttp would percent-encode the names of files.
    form = httpx.Request("POST", "/", data=data.json_parameters, files=data.multipart_data)
    return {"Content-Type": form.headers["Content-Type"]}, form.read()


@cache
def _proxy(server: URL) -> URL | None:
    """The proxy for a server. It is cached: aiohttp would read the environment in a thread for each request.
    Raises NetworkError for a proxy that cannot be used."""
    proxies = getproxies()
    scheme = server.scheme if proxies.get(server.scheme) else "all"
    written, variable = proxies.get(scheme), f"{scheme.upper()}_PROXY"
    if not written or _is_exempt(server, proxies.get("no", "")):
        return None
    try:
        proxy = URL(written if "://" in written else f"http://{written}")
    except ValueError:
        raise NetworkError(f"{variable} is not an address. Write it as http://HOST:PORT") from None
    if proxy.scheme not in ("http", "https"):
        raise NetworkError(
            f"{variable} names a {proxy.scheme} proxy, but the bot can only use an HTTP proxy. "
            f"Set it to http://HOST:PORT, or add {server.host} to NO_PROXY"
        )
    return proxy


def _is_exempt(server: URL, no_proxy: str) -> bool:
    """Whether NO_PROXY names the server: by its host or domain, which can have a port, or as a URL."""
    hosts = (server.host or "", f"{server.host_subcomponent}:{server.port}")
    urls = {f"{scheme}://{host}" for scheme in (server.scheme, "all") for host in hosts}
    entries = {entry.strip().rstrip("/").lower() for entry in no_proxy.split(",")}
    return "*" in entries or not urls.isdisjoint(entries) or any(map(proxy_bypass, hosts))
