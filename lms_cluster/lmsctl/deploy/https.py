"""Checks what the operator supplies for HTTPS: a certificate, or the account at an authority."""

import re
import ssl
from datetime import UTC, datetime
from pathlib import Path
from typing import Final

from cryptography import x509

from lms_cluster.lmsctl.errors import CommandFailed

_ACCOUNT_LINE: Final = re.compile(r"(eab-kid|eab-hmac-key|email)\s*=\s*\S+")


def check_pair(chain: Path, key: Path) -> None:
    """Raises CommandFailed for a pair with which nginx would not start."""
    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(chain, key, password="")
    except ssl.SSLError:
        raise CommandFailed(
            f"{key} must be the key of {chain}, both in PEM and without a password; nothing was changed"
        ) from None


def check_certificate(chain: Path, host: str) -> None:
    """Raises CommandFailed for a certificate that every browser would refuse at this host, and OSError."""
    try:
        own, *issuers = x509.load_pem_x509_certificates(chain.read_bytes())
    except ValueError:
        raise CommandFailed(f"{chain} must have certificates in PEM; nothing was changed") from None
    names, now = _names(own), datetime.now(UTC)
    if not {host, f"*.{host.partition('.')[2]}"} & set(names):
        problem = f"is not for {host}, but for {', '.join(names) or 'no host name'}"
    elif own.not_valid_after_utc < now:
        problem = f"expired on {own.not_valid_after_utc:%Y-%m-%d}"
    elif own.not_valid_before_utc > now:
        problem = f"is valid only from {own.not_valid_before_utc:%Y-%m-%d %H:%M} UTC"
    else:
        # Only a warning, because a private authority may sign with its root.
        if own.issuer not in {each.subject for each in (own, *issuers)}:
            print(
                f"Warning: {chain} lacks the certificate of its issuer, {own.issuer.rfc4514_string()}. "
                "Unless that is a root, append it, or some phones refuse the connection."
            )
        return
    raise CommandFailed(f"{chain} {problem}; nothing was changed")


def _names(certificate: x509.Certificate) -> list[str]:
    """Browsers ignore the common name."""
    try:
        names = certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
    except x509.ExtensionNotFound:
        return []
    addresses = names.get_values_for_type(x509.IPAddress)
    return [str(each).lower() for each in (*names.get_values_for_type(x509.DNSName), *addresses)]


def read_account(file: Path) -> bytes:
    """An External Account Binding, as settings for certbot. Raises CommandFailed, OSError."""
    lines = [line.strip() for line in file.read_text("utf-8-sig", "replace").splitlines()]
    lines = [line for line in lines if line and not line.startswith("#")]
    keys = sorted(found[1] if (found := _ACCOUNT_LINE.fullmatch(line)) else "" for line in lines)
    if keys not in (["eab-hmac-key", "eab-kid"], ["eab-hmac-key", "eab-kid", "email"]):
        raise CommandFailed(
            f'{file} must have the lines "eab-kid = …" and "eab-hmac-key = …", and may have "email = …"; '
            "nothing was changed"
        )
    return "".join(f"{line}\n" for line in lines).encode()
