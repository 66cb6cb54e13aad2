"""A provider on loopback that signs whatever a test asks for, also what no real one would."""

import json
import secrets
import time
from base64 import urlsafe_b64encode
from collections import Counter
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from dataclasses import dataclass, field, replace
from email.utils import formatdate
from hashlib import sha256
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, quote_plus, urlencode, urlsplit

from aiohttp import encode_basic_auth, web
from joserfc import jwt
from joserfc.jwk import ECKey

from bot.client import LmsClient
from bot.client.provider import ProviderSignIn
from lms_cluster.config import RosterField, SignInConfig

CLIENT_ID = "homeroom"
CLIENT_SECRET = "a secret: with + signs"
WEB_URL = "https://class.example.org/"
"""Nothing connects to it."""
Json = dict[str, Any]
Signer = Callable[[Json], str]


def base64(data: bytes) -> str:
    return urlsafe_b64encode(data).rstrip(b"=").decode()


def new_key() -> ECKey:
    return ECKey.generate_key("P-256", auto_kid=True)


def signed_by(key: ECKey, kid: str | None = None) -> Signer:
    return lambda claims: jwt.encode({"alg": "ES256", "kid": kid or key.kid}, claims, key)


def unsigned(claims: Json) -> str:
    return f"{base64(json.dumps({'alg': 'none'}).encode())}.{base64(json.dumps(claims).encode())}."


def sign_in_config(folder: Path, issuer: str, **changes: Any) -> SignInConfig:
    file = folder / "sign-in.secret"
    file.touch(0o600)
    file.write_text(CLIENT_SECRET + "\n")
    config = SignInConfig(issuer, CLIENT_ID, file, WEB_URL, RosterField.USERNAME, "preferred_username")
    return replace(config, **changes)


def parameters_of(url: str) -> dict[str, str]:
    return dict(parse_qsl(urlsplit(url).query))


@dataclass(frozen=True)
class Return:
    """What a browser has when it comes back."""

    secret: str
    response: dict[str, str]
    token: str = field(default_factory=secrets.token_urlsafe)

    async def finish(self, client: LmsClient) -> ProviderSignIn:
        return await client.finish_provider_sign_in(self.secret, urlencode(self.response), self.token)


class ScriptedProvider:
    """Its codes work any number of times, so that only the nodes can refuse a replay."""

    issuer: str

    def __init__(self) -> None:
        self.key = new_key()
        self.discovery: Json = {}
        """Replaces fields of the discovery document."""
        self.user_info: Json = {}
        self.seconds_ahead = 0
        self.is_entra = False
        """Entra ID dates iat and nbf five minutes back. With max_age=0, its token expires at once:
        https://github.com/keycloak/keycloak/issues/46078"""
        self.date: str | None = None
        """Replaces the header Date of the token endpoint."""
        self.before_token: Callable[[], Awaitable[object]] | None = None
        self.requests: Counter[str] = Counter()
        self._grants: dict[str, tuple[dict[str, str], str]] = {}

    def now(self) -> int:
        return int(time.time()) + self.seconds_ahead

    def authorize(self, url: str, claims: Json, sign: Signer | None = None) -> dict[str, str]:
        """The response for somebody who signs in at this address. A claim that is None is left out."""
        asked, now, code = parameters_of(url), self.now(), secrets.token_hex(8)
        usual = {"iss": self.issuer, "aud": CLIENT_ID, "iat": now, "exp": now + 3600, "nonce": asked["nonce"]}
        if self.is_entra:
            usual |= {"iat": now - 300, "nbf": now - 300, "exp": now}
        claims = {name: value for name, value in (usual | claims).items() if value is not None}
        self._grants[code] = asked, (sign or signed_by(self.key))(claims)
        return {"code": code, "state": asked["state"], "iss": self.issuer}

    async def visit(self, client: LmsClient, claims: Json, sign: Signer | None = None) -> Return:
        secret = secrets.token_hex(32)
        return Return(secret, self.authorize(await client.begin_provider_sign_in(secret), claims, sign))

    async def sign_in(self, client: LmsClient, claims: Json) -> ProviderSignIn:
        return await (await self.visit(client, claims)).finish(client)

    async def answer(self, request: web.Request) -> web.Response:
        self.requests[request.path] += 1
        match request.path:
            case "/.well-known/openid-configuration":
                names = ("authorization_endpoint", "token_endpoint", "userinfo_endpoint", "jwks_uri")
                usual = {name: f"{self.issuer}/{name.partition('_')[0]}" for name in names}
                own = {"issuer": self.issuer, "authorization_response_iss_parameter_supported": True}
                return web.json_response(usual | own | self.discovery)
            case "/jwks":
                return web.json_response({"keys": [{"kty": "RSA"}, self.key.as_dict(private=False)]})
            case "/token":
                return await self._token(request)
            case "/userinfo":
                return web.json_response(self.user_info)
            case "/moved":
                raise web.HTTPTemporaryRedirect("/token")
            case "/huge":
                return web.json_response({"keys": "k" * 300_000})
        raise web.HTTPNotFound

    async def _token(self, request: web.Request) -> web.Response:
        form = await request.post()
        if "token_endpoint_auth_methods_supported" in self.discovery:
            is_client = (form.get("client_id"), form.get("client_secret")) == (CLIENT_ID, CLIENT_SECRET)
        else:
            is_client = request.headers["Authorization"] == encode_basic_auth(
                CLIENT_ID, quote_plus(CLIENT_SECRET)
            )
        if not is_client:
            return web.json_response({"error": "invalid_client"}, status=401)
        asked, token = self._grants.get(str(form["code"]), ({}, ""))
        sent = base64(sha256(str(form["code_verifier"]).encode()).digest()), form["redirect_uri"]
        if sent != (asked.get("code_challenge"), asked.get("redirect_uri")):
            return web.json_response({"error": "invalid_grant"}, status=400)
        if self.before_token:
            await self.before_token()
        tokens = {"id_token": token, "access_token": "access", "token_type": "Bearer"}
        return web.json_response(tokens, headers={"Date": self.date or formatdate(self.now(), usegmt=True)})


@asynccontextmanager
async def scripted_provider() -> AsyncIterator[ScriptedProvider]:
    provider, app = ScriptedProvider(), web.Application()
    app.router.add_route("*", "/{path:.*}", provider.answer)
    runner = web.AppRunner(app, access_log=None, shutdown_timeout=0.1)
    await runner.setup()
    try:
        await web.TCPSite(runner, "127.0.0.1", 0).start()
        provider.issuer = f"http://127.0.0.1:{runner.addresses[0][1]}"
        yield provider
    finally:
        await runner.cleanup()


def person(username: str, **claims: Any) -> Json:
    return {
        "sub": f"subject of {username}",
        "preferred_username": username,
        "name": username.title(),
        **claims,
    }
