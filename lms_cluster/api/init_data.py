"""Verifies the initData of a Mini App with Telegram's public key, so that only the bot needs its token.

The format is at https://core.telegram.org/bots/webapps#validating-data-for-third-party-use.
"""

import json
from base64 import urlsafe_b64decode
from urllib.parse import parse_qsl

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey

from lms_cluster.errors import lms_error
from protos.command_pb2 import VerifiedLaunch
from protos.lms_pb2 import MiniAppLaunch
from protos.rules.mini_app import bot_id_in, telegram_digest

TELEGRAM_KEY = bytes.fromhex("e7bf03a2fa4602af4580703d88dda5bb59f32ed8b02a56c187fe7d34caed242d")
FIELDS_MAX = 50


def verified(launch: MiniAppLaunch) -> VerifiedLaunch:
    """Raises LmsError LAUNCH_INVALID."""
    try:
        fields = _signed_fields(launch.init_data, bot_id_in(launch.bot_label))
        return VerifiedLaunch(
            telegram_sha256=telegram_digest(launch.bot_label, json.loads(fields["user"])["id"]),
            launched_ms=int(fields["auth_date"]) * 1000 + 999,
        )
    except InvalidSignature, KeyError, TypeError, ValueError:
        raise lms_error("LAUNCH_INVALID") from None


def _signed_fields(init_data: str, bot_id: str) -> dict[str, str]:
    fields = dict(parse_qsl(init_data, keep_blank_values=True, max_num_fields=FIELDS_MAX))
    fields.pop("hash", None)
    signature = urlsafe_b64decode(fields.pop("signature") + "==")
    lines = [f"{bot_id}:WebAppData", *(f"{name}={value}" for name, value in sorted(fields.items()))]
    if any("\n" in line for line in lines):
        raise ValueError("the signed text could be divided into other fields")
    Ed25519PublicKey.from_public_bytes(TELEGRAM_KEY).verify(signature, "\n".join(lines).encode())
    return fields
