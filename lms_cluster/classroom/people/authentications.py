"""Whoever finds a session open, here or at the OpenID provider, gets no lasting way into the account.

A sign-out is recorded with the account, so that it depends on no cookie. Apply compares the ID token's
`auth_time` with it, which keeps out the next person who finds the provider's session open.
"""

from typing import Final

from peewee import fn

from lms_cluster.errors import lms_error
from protos.command_pb2 import ProviderIdentity
from storage.state.models.people import ProviderAccount, Session

LEEWAY_MS: Final = 120_000
"""How far the provider's clock may be behind."""
ROUNDING_MS: Final = 1_000
"""An ID token has whole seconds."""
CONSENT_MS: Final = 120_000
"""How long the provider's pages after the authentication may take."""
RECENT_SIGN_IN_MINUTES: Final = 5


def note_sign_out(username: str, now_ms: int) -> None:
    """The authentication of the latest sign-in ends whatever the clocks say."""
    ended = ProviderAccount.update(signed_out_ms=now_ms, ended_ms=ProviderAccount.authenticated_ms)
    ended.where(ProviderAccount.user == username).execute()


def note_sign_in(username: str, identity: ProviderIdentity) -> None:
    """The first one of a connection, or after a restore, ends all earlier authentications: their sign-outs
    are unknown."""
    is_first = ProviderAccount.is_restored | (ProviderAccount.authenticated_ms == 0)
    until_ms = fn.MAX(ProviderAccount.ended_ms, identity.authenticated_ms - 1)
    ended = ProviderAccount.update(ended_ms=until_ms, is_restored=False)
    ended.where(ProviderAccount.user == username, is_first).execute()


def require_new_authentication(account: ProviderAccount, identity: ProviderIdentity, now_ms: int) -> None:
    """Raises LmsError."""
    if not (identity.authenticated_ms and account.authenticated_ms) or account.is_restored:
        require_own_authentication(identity, now_ms)
    ended_ms = account.authenticated_ms if account.is_restored else account.ended_ms
    # The token was issued just now, which shows how far the provider's clock is behind ours.
    behind_ms = min(now_ms - identity.issued_ms + ROUNDING_MS, LEEWAY_MS)
    if 0 < identity.authenticated_ms <= max(ended_ms, account.signed_out_ms - behind_ms):
        raise lms_error("NOT_AUTHENTICATED_ANEW")


def require_own_authentication(identity: ProviderIdentity, now_ms: int) -> None:
    """One from before this sign-in may be that of the last person at the computer. A provider that has told
    the time for anybody must tell it again, because a visitor can remove the request for it from the address.
    Raises LmsError."""
    if not identity.authenticated_ms:
        has_told = (ProviderAccount.issuer == identity.issuer) & (ProviderAccount.authenticated_ms != 0)
        if ProviderAccount.select().where(has_told).exists():
            raise lms_error("CLAIM_MISSING", claim="auth_time")
        return
    # Two durations, so the provider's clock need not agree with ours.
    age_ms = (identity.issued_ms or now_ms) - identity.authenticated_ms
    if age_ms > min(max(0, now_ms - identity.begun_ms) + ROUNDING_MS, CONSENT_MS):
        raise lms_error("NOT_AUTHENTICATED_ANEW")


def require_recent_sign_in(token_sha256: bytes, now_ms: int) -> None:
    """The owner may have left an older session unattended. Raises LmsError."""
    is_recent = ~Session.is_added_device & (Session.started_ms >= now_ms - RECENT_SIGN_IN_MINUTES * 60_000)
    if not Session.select().where(Session.token_sha256 == token_sha256, is_recent).exists():
        raise lms_error("SIGN_IN_NOT_RECENT", minutes=RECENT_SIGN_IN_MINUTES)
