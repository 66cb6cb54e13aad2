"""Validates an ID token, as section 3.1.3.7 of OpenID Connect Core requires."""

from contextlib import suppress
from typing import Any, Final

from joserfc import jwt
from joserfc.errors import (
    ClaimError,
    ExpiredTokenError,
    JoseError,
    UnsupportedAlgorithmError,
)
from joserfc.jwk import Key, RSAKey, import_key
from joserfc.jws import JWSRegistry

from lms_cluster.openid.attempt import ProviderError
from lms_cluster.openid.claims import GOOGLE

ALGORITHMS: Final = (
    *(f"{family}{bits}" for family in ("RS", "PS", "ES") for bits in (256, 384, 512)),
    *("EdDSA", "Ed25519"),
)
"""Neither "none", nor HMAC, whose key the verifier could take from a public key."""
LEEWAY_SECONDS: Final = 120
"""How far the provider's clock may differ."""
AGE_SECONDS_MAX: Final = 600
KEYS_MAX: Final = 50
RSA_BITS_MIN: Final = 2048
_MALFORMED: Final = (JoseError, ValueError, TypeError, KeyError, AssertionError, RecursionError)


class UnknownKey(ProviderError):
    """The provider may have rotated its keys."""


def signing_keys(key_set: dict[str, Any]) -> list[Key]:
    """The keys that can verify signatures. Skips the others, as RFC 7517 asks, and weak ones."""
    entries, keys = key_set.get("keys"), list[Key]()
    for entry in entries[:KEYS_MAX] if isinstance(entries, list) else ():
        if isinstance(entry, dict) and entry.get("kty") != "oct" and entry.get("use", "sig") == "sig":
            with suppress(*_MALFORMED):
                key = import_key(entry)
                if not isinstance(key, RSAKey) or key.public_key.key_size >= RSA_BITS_MIN:
                    keys.append(key)
    return keys


def verified_claims(
    token: str, keys: list[Key], issuer: str, client_id: str, nonce: str, now: int
) -> dict[str, Any]:
    """Raises ProviderError."""
    claims = _signed_claims(token, keys)
    # Google's tokens may name it without the scheme.
    issuers = [issuer, *([GOOGLE.removeprefix("https://")] if issuer == GOOGLE else [])]
    rules = jwt.JWTClaimsRegistry(
        now,
        LEEWAY_SECONDS,
        iss={"essential": True, "values": issuers},
        aud={"essential": True, "value": client_id},
        sub={"essential": True},
        exp={"essential": True},
        iat={"essential": True},
    )
    try:
        rules.validate(claims)
    except ExpiredTokenError:
        raise ProviderError("the ID token has expired; compare the clocks") from None
    except ClaimError as error:
        raise _wrong(error.claim) from None
    # The library accepts a list that contains the expected value.
    if claims["aud"] not in (client_id, [client_id]):
        raise _wrong("aud")
    if claims.get("azp", client_id) != client_id:
        raise _wrong("azp")
    if claims.get("nonce") != nonce:
        raise _wrong("nonce")
    if claims["iat"] < now - AGE_SECONDS_MAX:
        raise _wrong("iat")
    # Always set, so that UserInfo cannot add it.
    authenticated = claims["auth_time"] = claims.get("auth_time") or 0
    if type(authenticated) not in (int, float) or not 0 <= authenticated <= now + LEEWAY_SECONDS:
        raise _wrong("auth_time")
    return claims


def time_of_issue(iat: float, sent_at: float) -> float:
    """Entra ID dates iat five minutes back, but not auth_time, so an old authentication would look new. A
    plausible iat goes before the time of the response, which may be that of a proxy's clock."""
    return iat if iat >= sent_at - LEEWAY_SECONDS else sent_at


def _signed_claims(token: str, keys: list[Key]) -> dict[str, Any]:
    """Tries each key, because a token need not name one."""
    registry = JWSRegistry(algorithms=ALGORITHMS, strict_check_header=False)
    for key in keys:
        try:
            return jwt.decode(token, key, registry=registry).claims
        except UnsupportedAlgorithmError:
            raise ProviderError("the ID token is not signed with a public key; choose RS256") from None
        except _MALFORMED:
            continue
    raise UnknownKey("the ID token has no valid signature of the provider; it must not be encrypted")


def _wrong(claim: str) -> ProviderError:
    return ProviderError(f"the claim {claim} of the ID token is missing or wrong")
