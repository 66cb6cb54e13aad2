"""Requests to the provider: discovery, its keys, the exchange of a code, and UserInfo."""

import asyncio
import re
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any, Final
from urllib.parse import quote_plus, urlsplit

from joserfc.jwk import Key

from lms_cluster.config import RosterField, SignInConfig
from lms_cluster.openid.attempt import Attempt, ProviderError
from lms_cluster.openid.claims import GOOGLE, ISSUED_AT, Claims, name_in
from lms_cluster.openid.id_tokens import ALGORITHMS, UnknownKey, signing_keys, time_of_issue, verified_claims
from lms_cluster.outside_http import NoResponse, OutsideClient
from protos.shared.web_addresses import is_loopback, is_provider_url, with_query

REQUEST_SECONDS: Final = 4.0
METADATA_SECONDS: Final = 600.0
"""A key that the provider has withdrawn is accepted for at most this long."""
FAILURE_SECONDS: Final = 3.0
"""A failed discovery is not repeated for this long, however many visitors ask."""

_ERROR_CODE = re.compile(r"[a-z_]{1,40}")
_ACCESS_TOKEN = re.compile(r"[!-~]+")
Json = dict[str, Any]


class Refused(ProviderError):
    """A response with an error status. `error` is its code of RFC 6749; it may be empty."""

    def __init__(self, url: str, status: int, error: str) -> None:
        super().__init__(f"{url} answers with status {status} {error}".strip())
        self.status, self.error = status, error

    @property
    def is_about_client(self) -> bool:
        """Whether the token endpoint refuses the client's id or secret."""
        is_unauthorized = self.status == 401 and self.error != "invalid_grant"
        return is_unauthorized or self.error in ("invalid_client", "unauthorized_client")


@dataclass(frozen=True, slots=True)
class Metadata:
    document: Json
    """The discovery document, with valid endpoints."""
    keys: list[Key]

    def lacks(self, name: str, *values: str) -> bool:
        """Whether the document has this list, and none of the values in it."""
        listed = self.document.get(name)
        return isinstance(listed, list) and not any(each in listed for each in values)


class Provider:
    """All methods raise ProviderError. Call `close` at the end."""

    def __init__(self, config: SignInConfig, secret: str, clock: Callable[[], float] = time.time) -> None:
        self._config = config
        self._secret = secret
        self._clock = clock
        self._is_local = is_loopback(urlsplit(config.issuer).hostname or "")
        self._http = OutsideClient(config.issuer, REQUEST_SECONDS)
        self._discovering = asyncio.Lock()
        self._discovered: Metadata | str = ""
        """The result of the last discovery, or why it failed."""
        self._valid_until = 0.0
        self.refuses_client = False
        """From a refusal of the client's id or secret until an exchange succeeds."""

    async def close(self) -> None:
        await self._http.close()

    async def authorization_url(self, attempt: Attempt) -> str:
        """Always has the provider ask who signs in, since nothing in a browser proves that nobody has signed
        out there. `max_age` obliges it to send auth_time. Google supports neither."""
        is_google = self._config.issuer == GOOGLE
        parameters = {
            "response_type": "code",
            "client_id": self._config.client_id,
            "redirect_uri": self._config.redirect_uri,
            "scope": " ".join(self._config.scopes),
            "state": attempt.state,
            "nonce": attempt.nonce,
            "code_challenge": attempt.challenge,
            "code_challenge_method": "S256",
            **({"prompt": "select_account"} if is_google else {"prompt": "login", "max_age": "0"}),
        }
        return with_query((await self.metadata()).document["authorization_endpoint"], parameters)

    async def sign_out_url(self) -> str:
        """Where a browser ends its session at the provider; empty if that is unknown."""
        if self._config.sign_out_url:
            return self._config.sign_out_url
        if self._config.issuer == GOOGLE:
            return f"{GOOGLE}/Logout"
        endpoint = (await self.metadata()).document.get("end_session_endpoint")
        if isinstance(endpoint, str) and is_provider_url(endpoint, allows_local=self._is_local):
            return with_query(endpoint, {"client_id": self._config.client_id})
        return ""

    async def claims(self, attempt: Attempt, response: Mapping[str, str]) -> Claims:
        """The verified claims of the person. `response` has the parameters with which the browser came
        back."""
        config, metadata = self._config, await self.metadata()
        # RFC 9207
        names_itself = metadata.document.get("authorization_response_iss_parameter_supported") is True
        if response.get("iss", "" if names_itself else config.issuer) != config.issuer:
            raise ProviderError("the parameter iss of the response is missing or wrong")
        if "code" not in response:
            raise ProviderError(f"the response has no code: {_error_code(response) or 'no reason'}")
        try:
            tokens, sent_at = await self.exchange(response["code"], attempt)
        except Refused as refused:
            self.refuses_client |= refused.is_about_client
            raise
        self.refuses_client = False
        token, now = tokens.get("id_token"), int(self._clock())
        if not isinstance(token, str):
            raise ProviderError("the token endpoint has sent no ID token")
        try:
            claims = verified_claims(
                token, metadata.keys, config.issuer, config.client_id, attempt.nonce, now
            )
        except UnknownKey:
            metadata = await self.metadata(outdated=metadata)
            claims = verified_claims(
                token, metadata.keys, config.issuer, config.client_id, attempt.nonce, now
            )
        claims[ISSUED_AT] = time_of_issue(claims["iat"], sent_at or now)
        has_claim = config.claim in claims
        # The name and the address tell a person from a namesake.
        lacks_address = "email" in config.scopes and "email" not in claims
        is_complete = name_in(claims) and not (lacks_address and config.match is RosterField.USERNAME)
        if (has_claim and is_complete) or "userinfo_endpoint" not in metadata.document:
            return claims
        try:
            return await self._with_user_info(claims, metadata, tokens.get("access_token"))
        except ProviderError:
            if has_claim:
                return claims  # the provider may sign its UserInfo, or offer none to this client
            raise

    async def exchange(self, code: str, attempt: Attempt) -> tuple[Json, float | None]:
        """The tokens, and the time of the response by the provider's clock."""
        metadata, client_id = await self.metadata(), self._config.client_id
        url = metadata.document["token_endpoint"]
        form = {
            "grant_type": "authorization_code",
            "code": code,
            "redirect_uri": self._config.redirect_uri,
            "code_verifier": attempt.verifier,
        }
        if metadata.lacks("token_endpoint_auth_methods_supported", "client_secret_basic"):
            form |= {"client_id": client_id, "client_secret": self._secret}
            return await json_object(self._http, "POST", url, data=form)
        credentials = quote_plus(client_id), quote_plus(self._secret)
        return await json_object(self._http, "POST", url, data=form, auth=credentials)

    async def _with_user_info(self, claims: Json, metadata: Metadata, access_token: object) -> Claims:
        """Shibboleth and others leave the claims of scopes out of the ID token."""
        if not is_token(access_token):
            raise ProviderError("the token endpoint has sent no access token")
        bearer = {"Authorization": f"Bearer {access_token}"}
        info = await self._get(metadata.document["userinfo_endpoint"], headers=bearer)
        if info.get("sub") != claims["sub"]:
            raise ProviderError("UserInfo is about another subject than the ID token")
        # An address counts as verified only by the source that names it.
        source = claims if "email" in claims else info
        of_email = {name: source[name] for name in ("email_verified", "xms_edov") if name in source}
        others = {k: v for k, v in (info | claims).items() if k not in ("email_verified", "xms_edov")}
        return others | of_email

    async def metadata(self, outdated: Metadata | None = None) -> Metadata:
        """Asks the provider again if the result is old, or is `outdated`."""
        async with self._discovering:
            if time.monotonic() >= self._valid_until or self._discovered is outdated:
                try:
                    self._discovered, seconds = await self._discover(), METADATA_SECONDS
                except ProviderError as error:
                    self._discovered, seconds = str(error), FAILURE_SECONDS
                self._valid_until = time.monotonic() + seconds
        if isinstance(self._discovered, str):
            raise ProviderError(self._discovered)
        return self._discovered

    async def _discover(self) -> Metadata:
        issuer = self._config.issuer
        document = await self._get(f"{issuer.rstrip('/')}/.well-known/openid-configuration")
        if document.get("issuer") != issuer:
            named = repr(document.get("issuer"))[:200]
            raise ProviderError(f"the provider calls itself {named}; issuer must be exactly the same")
        optional = ["userinfo_endpoint"] if "userinfo_endpoint" in document else []
        for name in ("authorization_endpoint", "token_endpoint", "jwks_uri", *optional):
            url = document.get(name)
            if not (isinstance(url, str) and is_provider_url(url, allows_local=self._is_local)):
                raise ProviderError(f"the provider's {name} is not an https address")
        metadata = Metadata(document, signing_keys(await self._get(document["jwks_uri"])))
        if not metadata.keys or metadata.lacks("id_token_signing_alg_values_supported", *ALGORITHMS):
            raise ProviderError("the provider has no public key for signatures; choose RS256 with 2048 bits")
        if metadata.lacks("code_challenge_methods_supported", "S256"):
            raise ProviderError("the provider does not offer PKCE with S256")
        return metadata

    async def _get(self, url: str, **options: Any) -> Json:
        return (await json_object(self._http, "GET", url, **options))[0]


async def json_object(
    client: OutsideClient, method: str, url: str, **options: Any
) -> tuple[Json, float | None]:
    """Returns the response, and its time by the server's clock. Raises ProviderError."""
    try:
        response = await client.json(method, url, **options)
    except NoResponse as error:
        raise ProviderError(str(error)) from None
    content = response.content
    if response.status not in (200, 201):
        raise Refused(url, response.status, _error_code(content) if isinstance(content, dict) else "")
    if not isinstance(content, dict):
        raise ProviderError(f"the response of {url} is not a JSON object")
    return content, response.sent_at


def is_token(text: object) -> bool:
    """Whether it can be sent in a header."""
    return isinstance(text, str) and _ACCESS_TOKEN.fullmatch(text) is not None


def _error_code(response: Mapping[str, object]) -> str:
    """Only the code: a description can contain anything."""
    error = str(response.get("error", ""))
    return error if _ERROR_CODE.fullmatch(error) else ""
