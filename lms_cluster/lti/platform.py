"""Requests to the platform: its keys, and the dynamic registration."""

import asyncio
import time
from collections.abc import Mapping
from contextlib import suppress
from typing import Any, Final
from urllib.parse import urlsplit

from joserfc.jwk import Key

from lms_cluster.lti.claims import SPEC
from lms_cluster.lti.services import GRADE_SCOPES, MEMBER_SCOPES
from lms_cluster.openid.attempt import ProviderError
from lms_cluster.openid.claims import Claims, line_in
from lms_cluster.openid.id_tokens import UnknownKey, signing_keys, verified_claims
from lms_cluster.openid.provider import FAILURE_SECONDS, METADATA_SECONDS, Json, is_token, json_object
from lms_cluster.outside_http import OutsideClient
from protos import lms_pb2 as lms
from protos.rules.lti import KEYS_PATH, LOGIN_PATH
from protos.shared.web_addresses import is_loopback, is_provider_url

REQUEST_SECONDS: Final = 8.0
_CANVAS: Final = "https://canvas.instructure.com/lti/"


class PlatformKeys:
    """Verifies ID tokens with the platform's published keys."""

    def __init__(self) -> None:
        self._fetching = asyncio.Lock()
        self._keys: list[Key] = []
        self._url, self._fetched_at = "", 0.0

    async def verified(self, token: str, platform: lms.LtiPlatform, nonce: str, now: int) -> Claims:
        """Raises ProviderError."""
        with suppress(UnknownKey):
            keys = await self._fetched(platform.keys_url, METADATA_SECONDS)
            return verified_claims(token, keys, platform.issuer, platform.client_id, nonce, now)
        keys = await self._fetched(platform.keys_url, FAILURE_SECONDS)
        return verified_claims(token, keys, platform.issuer, platform.client_id, nonce, now)

    async def _fetched(self, url: str, age_max: float) -> list[Key]:
        async with self._fetching:
            if url != self._url or time.monotonic() - self._fetched_at > age_max:
                self._keys = signing_keys(await _request("GET", url))
                self._url, self._fetched_at = url, time.monotonic()
            return self._keys


async def register(parameters: Mapping[str, str], web_url: str, title: str) -> lms.LtiPlatform:
    """Registers the tool, as LTI Dynamic Registration describes. Raises ProviderError."""
    url, token = parameters.get("openid_configuration", ""), parameters.get("registration_token", "")
    is_local = is_loopback(urlsplit(web_url).hostname or "")
    if not is_provider_url(url, allows_local=is_local):
        raise ProviderError("openid_configuration is not an https address")
    headers = {"Authorization": f"Bearer {token}"} if is_token(token) else {}
    document = await _request("GET", url, headers=headers)
    for name in "issuer", "authorization_endpoint", "token_endpoint", "jwks_uri", "registration_endpoint":
        if not is_provider_url(line_in(document.get(name)), allows_local=is_local):
            raise ProviderError(f"the platform's {name} is not an https address")
    if urlsplit(document["issuer"]).netloc != urlsplit(url).netloc:
        raise ProviderError("the platform's configuration is on another host than its issuer")
    request = _registration(web_url, title)
    registered = await _request("POST", document["registration_endpoint"], headers=headers, json=request)
    return lms.LtiPlatform(
        issuer=document["issuer"],
        client_id=line_in(registered.get("client_id")),
        authorization_url=document["authorization_endpoint"],
        token_url=document["token_endpoint"],
        keys_url=document["jwks_uri"],
        audience=line_in(document.get("authorization_server")),
    )


def _registration(web_url: str, title: str) -> Json:
    """In Canvas, the link is hidden in a course's navigation until an instructor enables it."""
    link = {
        "type": "LtiResourceLinkRequest",
        "label": "Homeroom",
        "placements": ["course_navigation"],
        f"{_CANVAS}course_navigation/default_enabled": False,
        f"{_CANVAS}display_type": "new_window",
    }
    return {
        "application_type": "web",
        "grant_types": ["client_credentials", "implicit"],
        "response_types": ["id_token"],
        "token_endpoint_auth_method": "private_key_jwt",
        "client_name": f"Homeroom: {title}",
        "initiate_login_uri": web_url + LOGIN_PATH,
        "redirect_uris": [web_url],
        "jwks_uri": web_url + KEYS_PATH,
        "scope": f"{GRADE_SCOPES} {MEMBER_SCOPES}",
        f"{SPEC}lti-tool-configuration": {
            "domain": urlsplit(web_url).netloc,
            "target_link_uri": web_url,
            "claims": ["iss", "sub", "name", "given_name", "family_name", "email", f"{SPEC}lti/claim/lis"],
            "messages": [link],
            f"{_CANVAS}privacy_level": "public",
        },
    }


async def _request(method: str, url: str, **options: Any) -> Json:
    client = OutsideClient(url, REQUEST_SECONDS)
    try:
        return (await json_object(client, method, url, **options))[0]
    finally:
        await client.close()
