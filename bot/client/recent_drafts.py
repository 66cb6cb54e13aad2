"""The drafts that the nodes have last returned for each session."""

from __future__ import annotations

from cachetools import TTLCache

from bot.core.last_message import KEPT_SECONDS
from protos.lms_pb2 import SavedDrafts
from protos.shared.text_caches import clear_after_erasures

BYTES_MAX = 16_000_000
BYTES_EACH = 1_000
"""Counted for each session, besides its drafts."""


class RecentDrafts:
    """Their files need no upload, and the next version needs no read. Another process may have changed them
    since."""

    def __init__(self) -> None:
        self._by_token = TTLCache[str, bytes](
            BYTES_MAX, KEPT_SECONDS, getsizeof=lambda kept: len(kept) + BYTES_EACH
        )
        clear_after_erasures(self)

    def get(self, token: str) -> SavedDrafts | None:
        kept = self._by_token.get(token)
        return None if kept is None else SavedDrafts.FromString(kept)

    def keep(self, token: str, drafts: SavedDrafts) -> None:
        self._by_token[token] = drafts.SerializeToString()

    def cache_clear(self) -> None:
        self._by_token.clear()
