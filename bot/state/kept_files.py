"""Files that the bot keeps for a while: uploads, and files that it has made for a reply.

The database has a row for each, and the content is in a folder beside it. A file without a row is garbage.
"""

import json
import os
import secrets
import sqlite3
from collections.abc import Collection, Container
from pathlib import Path
from shutil import disk_usage
from tempfile import SpooledTemporaryFile
from typing import IO, BinaryIO

from bot.core.files.file_content import content_at
from bot.core.messages import FileRef
from documents.large_files import Content
from protos.limits import FILES_MAX

USER_BYTES_MAX = 1024 * 1024 * 1024
USER_FILES_MAX = 500
"""Beyond these limits, a new file replaces the user's oldest ones. The files of one message always fit."""
FREE_BYTES_MIN = 256 * 1024 * 1024
"""The disk keeps so much room for the databases."""
IN_MEMORY_BYTES_MAX = 64 * 1024


class NoRoom(Exception):
    """The disk is almost full, or the user's drafts need all of their room."""


class KeptFiles:
    """The key of a file is the `handle` of its FileRef."""

    def __init__(self, database: sqlite3.Connection, adapter: str, folder: Path) -> None:
        self._database = database
        self._adapter = adapter
        self._folder = folder

    def add(self, chat: str, username: str, file: FileRef, now: float, in_use: Container[str]) -> str:
        """Makes room for the file, and returns the key for `create`. The files `in_use` stay. Raises
        NoRoom."""
        self._folder.mkdir(mode=0o700, exist_ok=True)
        self.require_room(file.size)
        query = "SELECT key, size FROM kept_file WHERE username = ? ORDER BY kept_at"
        sizes: dict[str, int] = dict(self._database.execute(query, (username,)).fetchall())
        unused = (key for key in list(sizes) if key not in in_use)
        bytes_max = max(USER_BYTES_MAX, FILES_MAX * max([file.size, *sizes.values()]))
        while len(sizes) >= USER_FILES_MAX or sum(sizes.values()) + file.size > bytes_max:
            if (oldest := next(unused, None)) is None:
                raise NoRoom
            self.remove(oldest)
            del sizes[oldest]
        key = secrets.token_hex(16)
        self._database.execute(
            "INSERT INTO kept_file VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)",
            (key, self._adapter, chat, username, file.name, file.media_type, file.size, file.photo, now),
        )
        return key

    def require_room(self, size: int) -> None:
        """Raises NoRoom."""
        if disk_usage(self._folder).free - size < FREE_BYTES_MIN:
            raise NoRoom

    def create(self, key: str) -> BinaryIO:
        """Opens the new file for writing. It may be called in any thread."""
        return os.fdopen(os.open(self._folder / key, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb")

    def append_to(self, key: str) -> BinaryIO:
        """Opens an unfinished upload. Raises FileNotFoundError."""
        return os.fdopen(os.open(self._folder / key, os.O_WRONLY | os.O_APPEND), "ab")

    def received(self, key: str) -> int:
        """How many bytes of the file are there."""
        try:
            return (self._folder / key).stat().st_size
        except FileNotFoundError:
            return 0

    def content(self, key: str) -> Content:
        """Raises FileNotFoundError if the file is no longer kept."""
        return content_at(self._folder / key)

    def open(self, key: str) -> BinaryIO:
        """Raises FileNotFoundError if the file is no longer kept."""
        return (self._folder / key).open("rb")

    def has(self, key: str) -> bool:
        return self._database.execute("SELECT 1 FROM kept_file WHERE key = ?", (key,)).fetchone() is not None

    def temporary(self, content: bytes) -> IO[bytes]:
        """A file with the content, which has no name and is gone when it is closed."""
        file = SpooledTemporaryFile(IN_MEMORY_BYTES_MAX, dir=str(self._folder.parent))  # noqa: SIM115
        file.write(content)
        file.seek(0)
        return file

    def chats_of(self, username: str) -> list[str]:
        query = "SELECT DISTINCT chat FROM kept_file WHERE username = ?"
        return [chat for (chat,) in self._database.execute(query, (username,))]

    def find(self, key: str, username: str) -> FileRef | None:
        query = "SELECT name, media_type, size, photo FROM kept_file WHERE key = ? AND username = ?"
        row = self._database.execute(query, (key, username)).fetchone()
        return row and FileRef(row[0], row[1], row[2], key, photo=bool(row[3]))

    def remove(self, key: str) -> None:
        self._database.execute("DELETE FROM kept_file WHERE key = ?", (key,))
        (self._folder / key).unlink(missing_ok=True)

    def expire(self, file: FileRef) -> None:
        self._database.execute("UPDATE kept_file SET kept_at = 0 WHERE key = ?", (file.handle,))

    def kept_before(self, seconds: float, bytes_min: int = 0) -> set[str]:
        """The keys of the files from before this time since the epoch."""
        query = "SELECT key FROM kept_file WHERE adapter = ? AND kept_at < ? AND size >= ?"
        return {key for (key,) in self._database.execute(query, (self._adapter, seconds, bytes_min))}

    def keep_only(self, usernames: Collection[str], in_use: Collection[str]) -> None:
        """Forgets the files of everybody else, of all adapters, unless they are in use."""
        self._database.execute(
            "DELETE FROM kept_file WHERE username NOT IN (SELECT value FROM json_each(?))"
            " AND key NOT IN (SELECT value FROM json_each(?))",
            (json.dumps(list(usernames)), json.dumps(list(in_use))),
        )

    def remove_forgotten(self) -> None:
        """Removes the files that have no row."""
        # In this order, because another process may be adding a file: its row comes first.
        paths = list(self._folder.glob("?" * 32))
        keys = {key for (key,) in self._database.execute("SELECT key FROM kept_file")}
        for path in paths:
            if path.name not in keys:
                path.unlink(missing_ok=True)
