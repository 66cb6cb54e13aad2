"""Replaces the data of a button by a token if it is too long for Telegram, and expands that at the press.

Data that fits is sent as it is, so it costs no write, and works after another bot has taken over.
"""

from collections.abc import Iterable, Mapping
from hashlib import sha256
from typing import Protocol

DATA_BYTES_MAX = 64
_PREFIX = "long:"
"""It is no command, so the core says that the button no longer works if it gets a token."""


class LongButtons(Protocol):
    """Stores the data of each chat's tokens for a limited time."""

    def long_button(self, chat: str, token: str) -> str:
        """Returns the data, or nothing if the chat has no such token."""
        ...

    def keep_long_buttons(self, chat: str, data_by_token: Mapping[str, str]) -> None: ...


def shortened(data: str) -> str:
    """Returns what Telegram gets for the data. A token is a digest, so it never stands for other data, not
    even in another bot."""
    if len(data.encode()) <= DATA_BYTES_MAX:
        return data
    return _PREFIX + sha256(data.encode()).hexdigest()[:32]


class ButtonTokens:
    def __init__(self, store: LongButtons) -> None:
        self._store = store

    def keep(self, chat: str, all_data: Iterable[str]) -> None:
        """Stores the data that needs a token. Call it before the chat gets the buttons."""
        data_by_token = {}
        for data in all_data:
            token = shortened(data)
            if token != data:
                data_by_token[token] = data
        if data_by_token:
            self._store.keep_long_buttons(chat, data_by_token)

    def expanded(self, chat: str, sent: str) -> str:
        """Returns the data for what Telegram has sent back. An unknown token stays as it is."""
        if not sent.startswith(_PREFIX):
            return sent
        return self._store.long_button(chat, sent) or sent
