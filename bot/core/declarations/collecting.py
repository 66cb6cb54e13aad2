"""How a command collects files and texts from several messages in a draft."""

from __future__ import annotations

from typing import Final

SENT_AT: Final = "sent_at"
"""Among the values of a command that `collects`: when the chat service got the last part of the text and
the files, in seconds since the epoch. Missing if unknown."""
