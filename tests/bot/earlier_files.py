"""Makes a bot.db in the version of an earlier release."""

import json
import sqlite3
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

from bot.core.chat_state import ChatState
from bot.state.migrations import STEPS, take_step
from bot.state.store import BotStore


@contextmanager
def file_of(version: int, path: Path) -> Iterator[sqlite3.Connection]:
    with closing(sqlite3.connect(path, isolation_level=None)) as database:
        database.execute("PRAGMA synchronous=OFF")
        for each in range(min(STEPS), version + 1):
            take_step(database, each)
        yield database


def add_chat(database: sqlite3.Connection, chat: str = "1", **fields: Any) -> None:
    state = {"dialogue": None, "waiting": None, "repeatable": [], "wrong_passwords": 0, **fields}
    database.execute(
        "INSERT INTO chat VALUES ('web', ?, 'token', 'ada', 'student', ?)", (chat, json.dumps(state))
    )


def loaded(path: Path, chat: str = "1") -> ChatState:
    with closing(BotStore(path, "web")) as store:
        return store.load(chat)
