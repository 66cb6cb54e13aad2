"""Recognises a password that a chat has just used, if it is typed again at the wrong moment."""

import hmac
import re
import secrets

COMPARE_SECONDS = 600.0
"""After the last step of a sign-in."""
PASSWORDS_PER_CHAT_MAX = 4
MASK = "•••"
"""Replaces a password in a text that is kept."""


class KnownPasswords:
    """Keeps only digests, in memory, under a key of this process."""

    def __init__(self) -> None:
        self._key = secrets.token_bytes(32)
        self._known: dict[str, list[tuple[int, bytes]]] = {}
        """By chat: the length and the digest."""

    def add(self, chat: str, password: str) -> None:
        if len(password) > 1:
            known = (len(password), self._digest(password))
            others = [each for each in self._known.get(chat, ()) if each != known]
            self._known[chat] = [*others, known][-PASSWORDS_PER_CHAT_MAX:]

    def forget(self, chat: str) -> None:
        self._known.pop(chat, None)

    def has_any(self, chat: str) -> bool:
        return chat in self._known

    def occurs_in(self, chat: str, line: str) -> bool:
        return bool(self._found_in(chat, line))

    def masked(self, chat: str, line: str) -> str:
        for password in sorted(self._found_in(chat, line), key=len, reverse=True):
            line = line.replace(password, MASK)
        return line

    def _found_in(self, chat: str, line: str) -> set[str]:
        """A password that is an ordinary word counts only if it is the whole line."""
        starts = [found.start() for found in re.finditer(r"(?<!\w)\S", line)]
        return {
            part
            for length, digest in self._known.get(chat, ())
            for part in (line[start : start + length] for start in starts)
            if self._digest(part) == digest and (part == line or not part.isalpha())
        }

    def _digest(self, text: str) -> bytes:
        """Ignores case, because phones capitalise the first letter."""
        return hmac.digest(self._key, text.lower().encode(errors="replace"), "sha256")
