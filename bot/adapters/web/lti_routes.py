"""The addresses that the university's LMS calls. None of them trusts its request: the nodes check it.

A request from the LMS carries none of the chat's cookies. So a launch only returns the page, which sends it
back as a message, like the response of the OpenID provider.
"""

import secrets
from base64 import b64encode
from hashlib import sha256
from html import escape
from urllib.parse import parse_qsl, urlencode

from aiohttp import web

from bot.adapters.web.provider_routes import LAUNCH, SECRET_BYTES, keep_attempt
from bot.adapters.web.responses import bytes_of, text_page
from bot.adapters.web.static import file_at
from bot.adapters.web.visitors import ADAPTER
from bot.client import LmsError
from bot.core.i18n import _
from protos.rules.lti import KEYS_PATH, LOGIN_PATH, REGISTRATION_PATH

_CLOSE = '(opener || parent).postMessage({subject: "org.imsglobal.lti.close"}, "*")'
"""Tells the platform that the registration has ended."""
_POLICY = (
    "default-src 'none'; style-src 'self'; base-uri 'none'; "
    f"script-src 'sha256-{b64encode(sha256(_CLOSE.encode()).digest()).decode()}'"
)
"""Any site may show these pages in a frame. They know no session."""


def add_routes(routes: web.RouteTableDef) -> None:
    routes.get(f"/{KEYS_PATH}")(_keys)
    routes.get(f"/{REGISTRATION_PATH}{{code}}", allow_head=False)(_register)
    routes.get(f"/{LOGIN_PATH}")(_login)
    routes.post(f"/{LOGIN_PATH}")(_login)
    routes.post("/")(_launch)


async def _keys(request: web.Request) -> web.Response:
    return web.json_response(text=await request.app[ADAPTER].client.lti_keys())


async def _register(request: web.Request) -> web.Response:
    adapter, parameters = request.app[ADAPTER], await _parameters(request)
    if "openid_configuration" not in parameters:
        return _page(_("Register Homeroom"), _("Enter this address in your LMS, where it adds an LTI tool."))
    try:
        code = request.match_info["code"]
        await adapter.client.register_lti_tool(code, urlencode(parameters), adapter.settings.url)
    except LmsError as error:
        return _page(_("Homeroom was not registered"), str(error), status=400)
    return _page(_("Homeroom is registered"), _("You can close this window."), f"<script>{_CLOSE}</script>")


async def _login(request: web.Request) -> web.Response:
    """In a frame, the chat would get no cookies. So it offers to repeat the request in a new window."""
    adapter, query = request.app[ADAPTER], urlencode(await _parameters(request))
    if request.headers.get("Sec-Fetch-Dest") in {"iframe", "frame", "object", "embed"}:
        label = escape(_("Open Homeroom"))
        link = f'<a class="button primary" href="?{escape(query)}" target="_blank">{label}</a>'
        return _page("Homeroom", _("The course opens in a new window."), link)
    secret = secrets.token_hex(SECRET_BYTES)
    try:
        url = await adapter.client.begin_lti_launch(secret, query, adapter.settings.url)
    except LmsError as error:
        return _page(_("You are not signed in"), str(error), status=400)
    response = web.Response(status=303, headers={"Location": url})
    keep_attempt(request, response, secret, url)
    return response


async def _launch(request: web.Request) -> web.Response:
    parameters = await _parameters(request)
    query = urlencode({LAUNCH: 1, **{name: parameters.get(name, "") for name in ("state", "id_token")}})
    page = file_at("index.html").content.replace(b"<html ", f'<html data-launch="{escape(query)}" '.encode())
    return web.Response(body=page, content_type="text/html", charset="utf-8")


async def _parameters(request: web.Request) -> dict[str, str]:
    form = (await bytes_of(request)).decode(errors="replace")
    return dict(parse_qsl(form or request.rel_url.raw_query_string))


def _page(title: str, text: str, html: str = "", status: int = 200) -> web.Response:
    response = text_page(title, text, status, form=html)
    response.headers["Content-Security-Policy"] = _POLICY
    response.headers["Cross-Origin-Resource-Policy"] = "cross-origin"
    response.headers["Cross-Origin-Opener-Policy"] = "unsafe-none"
    return response
