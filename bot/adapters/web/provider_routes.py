"""The ways out of the page: to the OpenID provider, and to Telegram. The way back from the provider is a
message, which `returned` makes."""

import re
import secrets
from dataclasses import replace
from urllib.parse import parse_qsl, urlsplit

from aiohttp import web

from bot.adapters.web.responses import Refusal, bad_request, body_of, field_of, json_response
from bot.adapters.web.visitors import ADAPTER, browser_of, cookie_attributes, cookie_name, signed_in
from bot.core.i18n import _
from bot.core.messages import Incoming, ProviderResponse
from protos.limits import PROVIDER_RESPONSE_CHARACTERS_MAX

SECRET_BYTES = 32
ATTEMPTS_MAX = 5
"""That a browser can have open, each in a tab."""
LAUNCH = "launch"
"""This parameter marks a response of the university's LMS."""
_ATTEMPT = re.compile(r"([0-9a-f]{64}):([\w-]{1,64})", re.ASCII)


def add_routes(routes: web.RouteTableDef) -> None:
    routes.post("/api/provider")(_begin)
    routes.post("/api/provider/sign-out")(_sign_out)
    routes.get("/api/telegram", allow_head=False)(_link_telegram)


def _cookie_name(request: web.Request) -> str:
    return f"{cookie_name(request.app[ADAPTER].settings)}-provider"


def _attempts(request: web.Request) -> list[tuple[str, str]]:
    """The secret and the state of the sign-ins that this browser has begun, the latest first."""
    return _ATTEMPT.findall(request.cookies.get(_cookie_name(request), ""))


def _state_in(query: str) -> str:
    return dict(parse_qsl(query)).get("state", "")


async def _begin(request: web.Request) -> web.Response:
    browser_of(request)
    adapter, connects = request.app[ADAPTER], field_of(await body_of(request), "connect", False)
    client = signed_in(request).lms if connects else adapter.client
    secret = secrets.token_hex(SECRET_BYTES)
    url = await client.begin_provider_sign_in(secret)
    response = json_response({"url": url})
    keep_attempt(request, response, secret, url)
    return response


def keep_attempt(request: web.Request, response: web.Response, secret: str, url: str) -> None:
    """Adds the sign-in that continues at `url` to the browser's cookie."""
    attempts = [(secret, _state_in(urlsplit(url).query)), *_attempts(request)][:ATTEMPTS_MAX]
    attributes = cookie_attributes(request.app[ADAPTER].settings)
    response.set_cookie(_cookie_name(request), ".".join(map(":".join, attempts)), **attributes)


async def _sign_out(request: web.Request) -> web.Response:
    browser_of(request)
    if url := await request.app[ADAPTER].client.provider_sign_out_url():
        return json_response({"url": url})
    raise Refusal(
        409,
        _("I know no page for that. Sign out on the university's site, or delete this browser's cookies."),
    )


def returned(request: web.Request, incoming: Incoming, query: str) -> Incoming:
    """The message that finishes the sign-in of this browser. Raises Refusal."""
    if len(query) > PROVIDER_RESPONSE_CHARACTERS_MAX or not query.isascii():
        raise bad_request()
    if not (attempts := _attempts(request)):
        raise Refusal(
            400, _("This sign-in was already used, or began in another browser. Please sign in again.")
        )
    # The nodes check the state. If none fits, their refusal comes with a button to try again.
    secret, _state = max(attempts, key=lambda attempt: attempt[1] == _state_in(query))
    response = ProviderResponse(query, is_launch=LAUNCH in dict(parse_qsl(query)))
    return replace(incoming, text=f"/start {secret}", credential=response)


async def _link_telegram(request: web.Request) -> web.Response:
    """A GET, so that one tap opens it in a new tab. The guard refuses it from other sites."""
    chat = signed_in(request)
    if not chat.ways.telegram_bot:
        raise web.HTTPNotFound
    link = (await chat.lms.own_link(secrets.token_hex(16), chat.ways.telegram_bot)).item
    if address := chat.ways.telegram_link(link.code, is_bot_known=link.is_bot_known):
        raise web.HTTPSeeOther(address)
    # A tab shows this, so it is not JSON.
    why = _("I cannot find this course's Telegram bot. Please ask an administrator to check telegram_bot.")
    return web.Response(status=409, text=why)
