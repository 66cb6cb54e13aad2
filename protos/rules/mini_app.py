"""How the buttons of a Telegram bot name its chats for the nodes.

Anybody with a session can save a chat's record, and claim any Telegram user in it. So a chat is found by the
label of its bot too, which follows from a key that only this bot has.
"""

import hmac
from hashlib import sha256


def bot_label(bot_id: int, key: bytes) -> str:
    """`key` is that of the bot's records. The label gives no access, and is the same for all users."""
    return f"{bot_id}-{hmac.digest(key, b'homeroom: mini app', 'sha256').hex()[:32]}"


def bot_id_in(label: str) -> str:
    return label.partition("-")[0]


def telegram_digest(label: str, user_id: int) -> bytes:
    return sha256(f"{label} {user_id}".encode()).digest()
