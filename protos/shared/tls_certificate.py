"""The certificate of a process, which follows its files: a renewed one is used without a restart."""

import asyncio
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final
lazy import ssl

lazy import certifi
lazy from cryptography import x509
lazy from cryptography.exceptions import InvalidSignature
lazy from cryptography.hazmat.primitives.serialization import load_pem_private_key

from protos.lms_pb2 import Problem
from protos.problems import Expiry, day_of, in_english
from protos.shared.logs import Logger

log = Logger(__name__)

AUTHORITY: Final = "ca"
WATCH_SECONDS: Final = 2.0


class CertificateUnusable(OSError):
    """Like other errors of a file, it has `filename` and `strerror`."""

    def __init__(self, file: Path, why: str) -> None:
        super().__init__(0, why, str(file))

    def __str__(self) -> str:
        return f"{self.filename}: {self.strerror}"


@dataclass(frozen=True, slots=True)
class Issued:
    """The contents of the three files, in PEM format. They belong together."""

    authority: bytes
    certificate: bytes
    key: bytes = field(repr=False)
    valid_from: float
    """In Unix seconds."""
    expiry: Expiry

    def is_valid(self, now: float) -> bool:
        return self.valid_from <= now and not self.expiry.has_passed(now)


class Certificate:
    """The certificate in the files `ca.crt`, `NAME.crt` and `NAME.key`. Any thread can use it."""

    def __init__(self, folder: Path, name: str) -> None:
        """Raises OSError."""
        self.name = name
        self.file = folder / f"{name}.crt"
        self._files = (folder / f"{AUTHORITY}.crt", self.file, folder / f"{name}.key")
        self._used = self._read(None)
        self._refusal = ""
        """Why the files are not used."""

    def current(self) -> Issued:
        """Reads the files, for a new connection. They are copied one by one and by hand, so the earlier
        certificate stays in use until they fit together and are valid."""
        used = self._used
        try:
            found = self._read(used)
            if found is not used and not found.is_valid(time.time()):
                raise CertificateUnusable(self.file, "expired, or not valid yet by this machine's clock")
        except OSError as error:
            self._refusal = f"{error.filename}: {error.strerror}"
            return used
        self._used, self._refusal = found, ""
        return found

    @property
    def expiry(self) -> Expiry:
        """The expiry dates of the certificate in use. It does not read the files again."""
        return self._used.expiry

    def problems(self) -> list[Problem]:
        return self.expiry.problems(self.name, time.time())

    async def watch(self) -> None:
        """Logs each renewal and each problem once, until it is cancelled."""
        used, logged = self._used, set[str]()
        while True:
            if (found := await asyncio.to_thread(self.current)) != used:
                used = found
                log.info(f"{self.file} was renewed, and is valid until {day_of(used.expiry.own)}")
            warnings = set(in_english(self.problems()))
            if self._refusal:
                warnings.add(f"{self._refusal}. The earlier certificate stays in use")
            for warning in sorted(warnings - logged):
                log.warning(warning)
            logged = warnings
            await asyncio.sleep(WATCH_SECONDS)

    def _read(self, known: Issued | None) -> Issued:
        """Returns `known` if the files have not changed. Raises OSError."""
        authority, certificate, key = (file.read_bytes() for file in self._files)
        if known and (authority, certificate, key) == (known.authority, known.certificate, known.key):
            return known
        authority_file, file, key_file = self._files
        chain = _certificates(file, certificate)
        _require_key(key_file, key, chain[0])
        issuers = [each for each in _certificates(authority_file, authority) if _has_signed(each, chain[-1])]
        if not issuers:
            raise CertificateUnusable(file, f"not signed by the authority in {authority_file.name}")
        issuer = max(issuers, key=lambda each: each.not_valid_after_utc)
        valid_from = max(each.not_valid_before_utc for each in (*chain, issuer)).timestamp()
        own_end = min(each.not_valid_after_utc for each in chain).timestamp()
        expiry = Expiry(own_end, issuer.not_valid_after_utc.timestamp())
        return Issued(authority, certificate, key, valid_from, expiry)


# Processes without encryption start faster if they do not import `cryptography`.


def _certificates(file: Path, data: bytes) -> list[x509.Certificate]:
    """Raises CertificateUnusable."""
    try:
        return x509.load_pem_x509_certificates(data)
    except ValueError:
        raise CertificateUnusable(file, "not a complete certificate") from None


def _require_key(file: Path, data: bytes, certificate: x509.Certificate) -> None:
    """Raises CertificateUnusable."""
    try:
        key = load_pem_private_key(data, None)
    except TypeError, ValueError:
        raise CertificateUnusable(file, "not a complete key without a password") from None
    if key.public_key() != certificate.public_key():
        raise CertificateUnusable(file, f"not the key of {file.with_suffix('.crt').name}")


def _has_signed(authority: x509.Certificate, certificate: x509.Certificate) -> bool:
    try:
        certificate.verify_directly_issued_by(authority)
    except InvalidSignature, TypeError, ValueError:
        return False
    return True


def client_context(ca_file: Path | None = None) -> ssl.SSLContext:
    """The policy for every server outside the cluster. Raises OSError.

    It trusts only `ca_file`, or else the public authorities and the system's, which SSL_CERT_FILE can name.
    It verifies the chain, the dates and the name. Python's default would also refuse an authority without the
    extension for key usage, which `openssl req -x509` does not add."""
    context = ssl.create_default_context(cafile=ca_file)
    if ca_file is None:
        context.load_verify_locations(certifi.where())
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    return context
