"""Authentication between the nodes of a cluster by a shared secret, which is sent with every call.

It protects against callers who can reach the port, but not against those who can read the network traffic.
That would take mutual TLS.
"""

import hmac
from collections.abc import Iterable
from typing import Final

HEADER: Final = "homeroom-cluster-secret"
CHARACTERS_MIN: Final = 32


class ClusterSecret:
    """At least CHARACTERS_MIN printable ASCII characters. `repr` hides them, so that they reach no log."""

    __slots__ = ("_value",)

    def __init__(self, value: str) -> None:
        """Raises ValueError, without the value in its message."""
        if len(value) < CHARACTERS_MIN or not all("!" <= character <= "~" for character in value):
            raise ValueError(f"a cluster secret needs at least {CHARACTERS_MIN} printable ASCII characters")
        self._value = value

    def __repr__(self) -> str:
        return "ClusterSecret(…)"

    @property
    def metadata(self) -> tuple[tuple[str, str], ...]:
        """The gRPC metadata to send with a call."""
        return ((HEADER, self._value),)

    def sign(self, statement: str) -> str:
        """A signature that only holders of the secret can make or check."""
        return hmac.new(self._value.encode(), statement.encode(), "sha256").hexdigest()

    def is_in(self, metadata: Iterable[tuple[str, str | bytes]]) -> bool:
        """Whether a caller's metadata contains the secret. Takes constant time."""
        shown = next((value for key, value in metadata if key == HEADER), "")
        shown_bytes = shown if isinstance(shown, bytes) else shown.encode()
        return hmac.compare_digest(shown_bytes, self._value.encode())
