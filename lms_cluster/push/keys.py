"""The course's VAPID key (RFC 8292), and the check of a browser's keys (RFC 8291)."""

from typing import Final

from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from raft.runtime.secret import ClusterSecret

_CURVE: Final = ec.SECP256R1()
_POINT_BYTES: Final = 65
_AUTH_SECRET_BYTES: Final = 16


class ServerKey:
    """It is derived from the cluster's secret. So all nodes have it from the set-up on, and neither the log
    nor a backup does. A change of the derivation would end all subscriptions."""

    def __init__(self, secret: ClusterSecret) -> None:
        number = int(secret.sign("web push key"), 16) % (_CURVE.group_order - 1) + 1
        self.private = ec.derive_private_key(number, _CURVE)
        self.public = self.private.public_key().public_bytes(Encoding.X962, PublicFormat.UncompressedPoint)


def are_browser_keys(browser_key: bytes, auth_secret: bytes) -> bool:
    try:
        ec.EllipticCurvePublicKey.from_encoded_point(_CURVE, browser_key)
    except ValueError:
        return False
    return (len(browser_key), len(auth_secret)) == (_POINT_BYTES, _AUTH_SECRET_BYTES)
