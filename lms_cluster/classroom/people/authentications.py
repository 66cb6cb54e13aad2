"""After a sign-out, the session that the OpenID provider still has with a browser opens no account."""

from __future__ import annotations

from typing import Final

from peewee import fn

from lms_cluster.errors import lms_error
from protos.command_pb2 import ProviderIdentity
from storage.state.models.people import ProviderAccount

LEEWAY_MS: Final = 120_000
"""How far the provider's clock may be behind."""
RECENT_MS: Final = 600_000


def note_sign_out(username: str, now_ms: int) -> None:
    """The authentication of the latest sign-in ends whatever the clocks say."""
    ended = fn.MAX(ProviderAccount.authenticated_ms, now_ms - LEEWAY_MS)
    ProviderAccount.update(signed_out_ms=ended).where(ProviderAccount.user == username).execute()


def note_sign_in(username: str, identity: ProviderIdentity) -> None:
    """The first one of a connection, or after a restore, ends all earlier authentications: their sign-outs
    are unknown."""
    is_first = ProviderAccount.is_restored | (ProviderAccount.authenticated_ms == 0)
    until_ms = fn.MAX(ProviderAccount.signed_out_ms, identity.authenticated_ms - 1)
    ended = ProviderAccount.update(signed_out_ms=until_ms, is_restored=False)
    ended.where(ProviderAccount.user == username, is_first).execute()


def require_new_authentication(account: ProviderAccount, identity: ProviderIdentity, now_ms: int) -> None:
    """A provider that has told the time before must tell it again, because a visitor can remove the request
    for it from the address. Raises LmsError."""
    if not account.authenticated_ms:
        require_recent_authentication(identity, now_ms)
    signed_out_ms = account.signed_out_ms
    if account.is_restored:
        signed_out_ms = max(account.authenticated_ms, now_ms - LEEWAY_MS)
    if 0 < identity.authenticated_ms <= signed_out_ms:
        raise lms_error("NOT_AUTHENTICATED_ANEW")
    has_told = account.authenticated_ms and account.issuer == identity.issuer
    if signed_out_ms and has_told and not identity.authenticated_ms:
        raise lms_error("CLAIM_MISSING", claim="auth_time")


def require_recent_authentication(identity: ProviderIdentity, now_ms: int) -> None:
    """An older one may be that of the last person at this computer. Raises LmsError."""
    if 0 < identity.authenticated_ms < now_ms - RECENT_MS:
        raise lms_error("NOT_AUTHENTICATED_ANEW")
