"""Encrypts a chat's token for the cluster, with a secret that the cluster never gets: the Telegram bot's
token, or a browser's cookie."""

import hmac
import json
from dataclasses import asdict, dataclass, field

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESSIV


@dataclass(frozen=True, slots=True)
class Content:
    chat: str
    token: str = field(repr=False)
    """That of the session, or of the request to join."""
    has_draft: bool = False
    issued_at: float = 0.0
    """Of a cookie, in seconds since the epoch."""
    secrets_until: float = 0.0
    """Until this time, the chat's next message may be a password."""
    ends_at: float | None = None
    """As `Browser.ends_at` of the web chat."""


class Seal:
    """`secret` must be random. The same content gives the same bytes, so that saving it again writes
    nothing."""

    def __init__(self, secret: str) -> None:
        known = secret.encode(errors="replace")
        self.key = hmac.digest(known, b"homeroom: find a chat", "sha256")
        """Finds the records, and cannot open them."""
        self._cipher = AESSIV(hmac.digest(known, b"homeroom: seal a chat", "sha512"))

    def close(self, content: Content) -> bytes:
        return self._cipher.encrypt(json.dumps(asdict(content)).encode(), None)

    def open(self, sealed: bytes) -> Content | None:
        """None for what another secret has sealed. Ignores the fields of later releases."""
        try:
            document = json.loads(self._cipher.decrypt(sealed, None))
        except InvalidTag, ValueError:
            return None
        return Content(**{name: document[name] for name in Content.__slots__ if name in document})
