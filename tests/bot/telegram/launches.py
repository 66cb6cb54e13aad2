"""The whole Telegram bot with a Mini App, and initData that a key of the test has signed."""

import json
import time
from base64 import urlsafe_b64encode
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from unittest.mock import patch
from urllib.parse import quote, urlencode
from zoneinfo import ZoneInfo

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

from bot import app
from bot.client import LmsClient
from bot.config import Config, telegram_settings
from lms_cluster.api import init_data
from tests.bot.telegram.people import Person
from tests.bot.telegram.protocol import BOT, BotMessage
from tests.bot.telegram.running import running
from tests.bot.telegram.server import TOKEN, BotApiServer

PUBLIC = "https://class.example.org/class/"
"""Nothing connects to it."""
KEY = Ed25519PrivateKey.generate()


@asynccontextmanager
async def telegram_bot(client: LmsClient, folder: Path, web_url: str = PUBLIC) -> AsyncIterator[BotApiServer]:
    config = Config(client._nodes.addresses, ZoneInfo("UTC"), web_url=web_url)
    with (
        patch.object(init_data, "TELEGRAM_KEY", KEY.public_key().public_bytes_raw()),
        patch.object(app, "_collect_less_garbage"),
    ):
        async with BotApiServer() as server:
            settings = telegram_settings({"TELEGRAM_BOT_TOKEN": TOKEN, "TELEGRAM_BASE_URL": server.url})
            async with running(app.run_telegram(config, folder / "telegram", settings), server):
                yield server


def signed(
    person: Person, *, later_seconds: int = 0, bot_id: int = BOT["id"], key: Ed25519PrivateKey = KEY
) -> str:
    user = json.dumps({"id": person.chat, "first_name": "Zoë + & = /"}, ensure_ascii=False)
    date = int(time.time()) + later_seconds
    text = f"{bot_id}:WebAppData\nauth_date={date}\nquery_id=AAH\nuser={user}"
    signature = urlsafe_b64encode(key.sign(text.encode())).rstrip(b"=")
    fields = {"query_id": "AAH", "user": user, "auth_date": date, "signature": signature, "hash": "0" * 64}
    return urlencode(fields, quote_via=quote)


def app_buttons(message: BotMessage) -> dict[str, str]:
    """Their URLs by their labels."""
    return {label: url for row in message.rows for label, url in row if "/telegram/open?" in url}
