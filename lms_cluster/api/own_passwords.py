"""Keeps a password out of the questions. A chat takes what it does not understand for a question, and only
the nodes can always tell a password from one."""

from __future__ import annotations

import asyncio
import hmac
import secrets

from cachetools import LRUCache

from lms_cluster.api.auth import HASHES_AT_ONCE, Passwords
from lms_cluster.api.limits import Admission, Deadline, HourlyUse
from lms_cluster.classroom.people.accounts import Credentials
from lms_cluster.errors import lms_error
from protos.limits import PASSWORD_CHARACTERS_MAX, PASSWORD_CHARACTERS_MIN

GUESSES_PER_HOUR_MAX = 300
"""Whoever holds a session could test guesses, but no faster than by signing in. Nobody may ask so often."""
WAITING_MAX = 1_000
REMEMBERED_MAX = 10_000


class OwnPasswords:
    """A text that cannot be compared now is refused, never passed."""

    def __init__(self, passwords: Passwords) -> None:
        self._passwords = passwords
        self._compared = HourlyUse(GUESSES_PER_HOUR_MAX)
        self._waiting = Admission(WAITING_MAX, "NODE_BUSY")
        self._turn = asyncio.Semaphore(HASHES_AT_ONCE)
        """Texts wait here, so a sign-in does not wait for the questions of a lecture."""
        self._key = secrets.token_bytes(32)
        self._harmless = LRUCache[bytes, None](REMEMBERED_MAX)
        """Digests of texts that have passed, so that a retry costs nothing."""

    async def refuse(self, username: str, user: Credentials | None, text: str, deadline: Deadline) -> None:
        """Raises LmsError TEXT_IS_PASSWORD, TOO_MANY_TEXTS, QUESTIONS_WAITING and NODE_BUSY."""
        has_length = PASSWORD_CHARACTERS_MIN <= len(text) <= PASSWORD_CHARACTERS_MAX
        if not (user and user.password_hash and has_length):
            return
        digest = hmac.digest(self._key, f"{user.password_hash} {text}".encode(), "sha256")
        if digest in self._harmless:
            return
        try:
            with self._waiting.admitted():
                async with deadline.limit(), self._turn:
                    await self._compare(username, user, text)
        except TimeoutError:
            raise lms_error("QUESTIONS_WAITING", retry_seconds=1.0) from None
        self._harmless[digest] = None

    async def _compare(self, username: str, user: Credentials, text: str) -> None:
        spellings = {text, text[0].lower() + text[1:]}  # phones capitalise the first letter
        self._compared.spend(username, "TOO_MANY_TEXTS", len(spellings))
        for spelling in spellings:
            if await self._passwords.has_hash(spelling, user.password_hash):
                raise lms_error("TEXT_IS_PASSWORD")
