"""Reads from verified claims what the classroom gets to know of a person."""

import json
from collections.abc import Mapping
from hashlib import sha256
from typing import cast

from lms_cluster.config import RosterField, SignInConfig
from protos.command_pb2 import ProviderIdentity
from protos.limits import DISPLAY_NAME_CHARACTERS_MAX, EMAIL_CHARACTERS_MAX, INTRODUCTION_CHARACTERS_MAX

Claims = Mapping[str, object]
GOOGLE = "https://accounts.google.com"
ISSUED_AT = "homeroom_issued_at"
"""The node adds this to the claims: when the ID token was really issued, by the provider's clock."""


def identity_in(claims: Claims, config: SignInConfig) -> ProviderIdentity:
    subject = f"{config.issuer}\n{claims['sub']}".encode(errors="surrogatepass")
    identity = ProviderIdentity(issuer=config.issuer, subject_sha256=sha256(subject).digest())
    if config.claim == "email" and not _has_verified_email(claims, config):
        identity.has_unverified_email = True
    elif value := _roster_value(claims, config):
        match config.match:
            case RosterField.USERNAME:
                identity.username = _lower(value)
            case RosterField.EMAIL:
                identity.email = value
            case RosterField.STUDENT_NUMBER:
                identity.sourced_id = value
    return identity


def lacks_claim(claims: Claims, config: SignInConfig) -> bool:
    return not any(_values(claims, config))


def profile_in(claims: Claims, config: SignInConfig) -> bytes:
    """A digest by which the person is recognised if their subject changes. The claim alone could have been
    given to somebody else. Empty without a usable claim."""
    if lacks_claim(claims, config) or identity_in(claims, config).has_unverified_email:
        return b""
    values = sorted(map(_lower, _values(claims, config)))
    return sha256(
        json.dumps([values, name_in(claims), _lower(line_in(claims.get("email")))]).encode()
    ).digest()


def authentication_ms(claims: Claims, config: SignInConfig) -> int:
    """The claim auth_time; 0 without it, and for Google, which cannot be asked to authenticate anew."""
    return 0 if config.issuer == GOOGLE else int(cast("float", claims.get("auth_time") or 0) * 1000)


def details_in(claims: Claims, config: SignInConfig) -> ProviderIdentity:
    """What apply needs to tell whose account it is, and whether the authentication is new."""
    email = _lower(line_in(claims.get("email")))[:EMAIL_CHARACTERS_MAX]
    vouched = [email] if _has_verified_email(claims, config) else []
    if config.claim != "email" and (value := _roster_value(claims, config)):
        vouched.append(_lower(config.pattern.replace("{}", value)))
    return ProviderIdentity(
        profile_sha256=profile_in(claims, config),
        authenticated_ms=authentication_ms(claims, config),
        issued_ms=int(cast("float", claims[ISSUED_AT]) * 1000),
        addresses=[each for each in vouched if "@" in each],
        stated_address=email,
        display_name=name_in(claims),
    )


def name_in(claims: Claims) -> str:
    """May be empty. At many providers, people choose it themselves."""
    parts = (line_in(claims.get("given_name")), line_in(claims.get("family_name")))
    return (line_in(claims.get("name")) or " ".join(parts))[:DISPLAY_NAME_CHARACTERS_MAX].strip()


def introduction_in(claims: Claims, config: SignInConfig) -> str:
    """The text of a request to join: "Ada Lovelace (alovelace)"."""
    value = _roster_value(claims, config) or ", ".join(filter(None, map(line_in, _values(claims, config))))
    name = name_in(claims)
    text = f"{name} ({value})" if name and value else name or value or "?"
    return text[:INTRODUCTION_CHARACTERS_MAX]


def _has_verified_email(claims: Claims, config: SignInConfig) -> bool:
    """Entra ID has `xms_edov` instead of `email_verified`. Some providers send a string. Google verifies an
    address that it does not host only once, so it may be somebody else's by now."""
    if config.issuer == GOOGLE and not (claims.get("hd") or str(claims.get("email")).endswith("@gmail.com")):
        return False
    verified = claims.get("email_verified", claims.get("xms_edov"))
    return verified is True or verified == "true"


def _values(claims: Claims, config: SignInConfig) -> list[str]:
    claim = claims.get(config.claim)
    return [str(each) for each in (claim if isinstance(claim, list) else [claim]) if type(each) in (str, int)]


def _roster_value(claims: Claims, config: SignInConfig) -> str:
    """The part of the claim in the place of the pattern's {}. Empty unless exactly one value fits."""
    prefix, suffix = map(_lower, config.pattern.split("{}"))
    fitting = {
        each[len(prefix) : len(each) - len(suffix)]
        for each in _values(claims, config)
        if _lower(each).startswith(prefix) and _lower(each).endswith(suffix)
    }
    value = fitting.pop() if len(fitting) == 1 else ""
    return value if value.isprintable() and len(value) <= EMAIL_CHARACTERS_MAX else ""


def _lower(text: str) -> str:
    """Only ASCII: `str.lower` would turn the Kelvin sign into the k of somebody else's name."""
    return "".join(each.lower() if each.isascii() else each for each in text)


def line_in(claim: object) -> str:
    text = claim if isinstance(claim, str) else ""
    return " ".join("".join(each if each.isprintable() else " " for each in text).split())
