"""A platform that signs whatever a test says, and has dynamic registration, which Open edX lacks."""

import time
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from functools import cache
from typing import Any

from aiohttp import web
from aiohttp.test_utils import TestServer
from joserfc import jwt
from joserfc.jwk import RSAKey

CLAIM = "https://purl.imsglobal.org/spec/lti/claim/"
ROLE = "http://purl.imsglobal.org/vocab/lis/v2/"
REGISTRATION_TOKEN = "for-one-registration"


@cache
def rsa_key(name: str) -> RSAKey:
    return RSAKey.generate_key(2048, {"kid": name})


class ScriptedPlatform:
    def __init__(self) -> None:
        self.issuer = ""
        self.key = rsa_key("first")
        self.configuration: dict[str, str] = {}
        self.paths: list[str] = []
        """Of the requests that it has got."""
        self.registration: dict[str, Any] = {}

    def registration_query(self) -> dict[str, str]:
        return {
            "openid_configuration": f"{self.issuer}/configuration",
            "registration_token": REGISTRATION_TOKEN,
        }

    def id_token(self, request: dict[str, str], changes: dict[str, Any], key: RSAKey | None = None) -> str:
        """The token of an instructor. A change to None removes the claim."""
        now = int(time.time())
        claims = {"iss": self.issuer, "aud": "tool", "sub": "7", "name": "Leslie Lamport", "iat": now}
        claims |= {"exp": now + 60, "nonce": request["nonce"]}
        of_lti = {"version": "1.3.0", "message_type": "LtiResourceLinkRequest", "deployment_id": "1"}
        of_lti |= {"resource_link": {"id": "1"}, "context": {"id": "c1", "title": "Raft"}}
        of_lti |= {"roles": [f"{ROLE}membership#Instructor"]}
        claims |= {CLAIM + name: value for name, value in of_lti.items()} | changes
        sent = {name: value for name, value in claims.items() if value is not None}
        return jwt.encode({"alg": "RS256", "kid": self.key.kid}, sent, key or self.key)

    async def answer(self, request: web.Request) -> web.Response:
        self.paths.append(request.path)
        if request.path == "/keys":
            return web.json_response({"keys": [self.key.as_dict(private=False)]})
        if request.headers.get("Authorization") != f"Bearer {REGISTRATION_TOKEN}":
            raise web.HTTPUnauthorized
        if request.path == "/register":
            self.registration = await request.json()
            return web.json_response({"client_id": "tool"}, status=201)
        endpoints = {"authorization_endpoint": "authorize", "token_endpoint": "token", "jwks_uri": "keys"}
        endpoints["registration_endpoint"] = "register"
        document = {name: f"{self.issuer}/{path}" for name, path in endpoints.items()}
        return web.json_response({"issuer": self.issuer, **document, **self.configuration})


@asynccontextmanager
async def scripted_platform() -> AsyncIterator[ScriptedPlatform]:
    platform, app = ScriptedPlatform(), web.Application()
    app.router.add_route("*", "/{path}", platform.answer)
    async with TestServer(app, host="127.0.0.1") as server:
        platform.issuer = f"http://127.0.0.1:{server.port}"
        yield platform
