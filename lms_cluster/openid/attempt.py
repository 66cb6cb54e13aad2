"""One sign-in. Its values all follow from a secret in the browser's cookie, so no process stores a sign-in
that has only begun, and any node can finish it."""

import hmac
import re
from base64 import urlsafe_b64encode
from dataclasses import dataclass, field
from hashlib import sha256


@dataclass(frozen=True, slots=True)
class Attempt:
    secret: str = field(repr=False)
    session_sha256: bytes = b""
    """The session whose user connects their account; empty for a sign-in."""
    begun_ms: int = 0
    """The state carries it to the node that finishes the sign-in."""

    @property
    def state(self) -> str:
        return f"{self._derived('state')}{self.begun_ms}"

    @property
    def nonce(self) -> str:
        return self._derived("nonce")

    @property
    def verifier(self) -> str:
        return self._derived("verifier")

    @property
    def challenge(self) -> str:
        """S256 of RFC 7636."""
        return _base64(sha256(self.verifier.encode()).digest())

    @property
    def request_id(self) -> str:
        """The same for each use of the nonce, so the log applies only the first."""
        return sha256(self.nonce.encode()).hexdigest()

    def _derived(self, purpose: str) -> str:
        message = f"{purpose}{self.begun_ms}".encode() + self.session_sha256
        return _base64(hmac.digest(self.secret.encode(), message, "sha256"))


def begun_ms_in(state: str) -> int:
    found = re.fullmatch(r".{43}([0-9]{1,15})", state)
    return int(found[1]) if found else 0


def _base64(data: bytes) -> str:
    return urlsafe_b64encode(data).rstrip(b"=").decode()


class ProviderError(Exception):
    """The provider has failed, or its response is invalid. The message is for operators, and contains neither
    a secret nor personal data."""
